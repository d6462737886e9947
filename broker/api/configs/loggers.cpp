#include "broker/api/configs/loggers.hpp"

#include <algorithm>
#include <array>

namespace sealane::broker {

namespace {

using runtime::LogLevel;

constexpr std::string_view kRootLogger = "root";
constexpr auto kLoggers = std::to_array<std::string_view>({
    kRootLogger,
    "access",
    "broker",
    "broker.audit",
    "broker.cleaner",
    "broker.controller",
    "broker.housekeeping",
    "broker.lifecycle",
    "broker.metadata",
    "broker.mirrored",
    "broker.produce",
    "broker.quorum",
    "broker.replication",
    "broker.replication.scrub",
    "broker.sasl",
    "broker.server",
    "broker.transactions",
    "group",
    "log",
    "mirrored",
    "quotas",
    "telemetry.admin",
    "tls",
    "transactions",
});

// Log4j's names. The first four are reported; the other two are accepted for the nearest level.
struct Log4jLevel {
    std::string_view name;
    LogLevel level;
};
constexpr auto kLog4jLevels = std::to_array<Log4jLevel>({
    {"DEBUG", LogLevel::kDebug},
    {"INFO", LogLevel::kInfo},
    {"WARN", LogLevel::kWarning},
    {"ERROR", LogLevel::kError},
    {"TRACE", LogLevel::kDebug},
    {"FATAL", LogLevel::kError},
});

std::string_view module_of_logger(std::string_view logger) {
    return logger == kRootLogger ? std::string_view() : logger;
}

// The level that an edit sets; empty if it deletes the level.
Result<std::optional<LogLevel>> level_after(const ConfigEdit& edit) {
    if (std::ranges::find(kLoggers, edit.key) == kLoggers.end()) {
        return fail(ErrorCode::kInvalidConfig, "Logger " + edit.key + " does not exist");
    }
    const auto kind = static_cast<ConfigEdit::Kind>(edit.kind);
    if (kind == ConfigEdit::Kind::kDelete && edit.key != kRootLogger)
        return std::optional<LogLevel>();
    if (kind != ConfigEdit::Kind::kSet) {
        return fail(
            ErrorCode::kInvalidRequest,
            "A log level can only be set or deleted, and the level of root can only be set"
        );
    }
    const std::string name = edit.value.value_or("");
    const auto* found = std::ranges::find(kLog4jLevels, name, &Log4jLevel::name);
    if (found != kLog4jLevels.end()) return found->level;
    return fail(
        ErrorCode::kInvalidConfig,
        "'" + name + "' is not a log level: use TRACE, DEBUG, INFO, WARN, ERROR or FATAL"
    );
}

}  // namespace

Status check_logger_resource(BrokerId self, const std::string& resource_name) {
    const std::string own = std::to_string(self.value);
    if (resource_name == own) return {};
    return fail(
        ErrorCode::kInvalidRequest,
        "Unexpected broker id, expected " + own + ", not " + resource_name
    );
}

std::vector<DescribedConfig> describe_loggers(
    const runtime::LogSink& sink, const DescribeOptions& options
) {
    constexpr std::int8_t kLoggerSource = 6;  // DYNAMIC_BROKER_LOGGER_CONFIG
    std::vector<DescribedConfig> loggers;
    for (const std::string_view name : kLoggers) {
        if (!options.keys.empty() && std::ranges::find(options.keys, name) == options.keys.end())
            continue;
        const auto* lowest = std::ranges::find_if(kLog4jLevels, [&](const Log4jLevel& one) {
            return one.level == LogLevel::kError || sink.enabled(one.level, module_of_logger(name));
        });
        DescribedConfig& logger = loggers.emplace_back();
        logger.name = name;
        logger.value = lowest->name;
        logger.config_source = kLoggerSource;
        logger.documentation.reset();
    }
    return loggers;
}

Status alter_loggers(
    runtime::LogSink& sink, const std::vector<ConfigEdit>& edits, bool validate_only
) {
    for (const ConfigEdit& edit : edits) SEALANE_CHECK(level_after(edit));
    if (validate_only) return {};
    for (const ConfigEdit& edit : edits) {
        if (!sink.set_level(module_of_logger(edit.key), *level_after(edit)))
            return fail(ErrorCode::kInvalidRequest, "The log levels of this process are fixed");
        runtime::Log(sink, "broker")
            .warning(
                "log level changed", {{"logger", edit.key}, {"level", edit.value.value_or("unset")}}
            );
    }
    return {};
}

}  // namespace sealane::broker
