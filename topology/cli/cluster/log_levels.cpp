#include "topology/cli/cluster/log_levels.hpp"

#include "common/base/text.hpp"
#include "common/kafka/messages/configs.hpp"
#include "topology/cli/output.hpp"

#include <cctype>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int8_t kBrokerLoggerResource = 8;
constexpr std::string_view kLoggerSettingPrefix = "log.level.";

std::string logger_of_setting(const std::string& setting) {
    return setting.starts_with(kLoggerSettingPrefix) ? setting.substr(kLoggerSettingPrefix.size())
                                                     : "root";
}

std::string log4j_level(std::string level) {
    for (char& letter : level)
        letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    return level == "WARNING" ? "WARN" : level;
}

Task<Status> send_log_levels(
    ClusterSession& session, BrokerId broker, const std::vector<client::ConfigChange>& changes
) {
    kafka::IncrementalAlterConfigsRequest request;
    auto& resource = request.resources.emplace_back();
    resource.resource_type = kBrokerLoggerResource;
    resource.resource_name = std::to_string(broker.value);
    for (const client::ConfigChange& change : changes)
        resource.configs.push_back(
            {logger_of_setting(change.key),
             static_cast<std::int8_t>(change.operation),
             change.value.transform(log4j_level)}
        );
    SEALANE_CO_TRY(
        const auto response,
        co_await session.cluster.send_to(broker, client::Lane::kControl, request, session.deadline)
    );
    for (const auto& one : response.responses)
        if (one.error_code != ErrorCode::kNone)
            co_return fail(one.error_code, one.error_message.value_or(""));
    co_return Status{};
}

}  // namespace

bool is_log_level(const std::string& setting) {
    return setting == "log.level" || setting.starts_with(kLoggerSettingPrefix);
}

Task<Result<client::ConfigEntry>> read_log_level(
    ClusterSession& session, BrokerId broker, std::string setting
) {
    const std::string logger = logger_of_setting(setting);
    kafka::DescribeConfigsRequest request;
    request.resources.push_back({kBrokerLoggerResource, std::to_string(broker.value), std::nullopt}
    );
    SEALANE_CO_TRY(
        const auto response,
        co_await session.cluster.send_to(broker, client::Lane::kControl, request, session.deadline)
    );
    for (const auto& result : response.results) {
        if (result.error_code != ErrorCode::kNone)
            co_return fail(result.error_code, result.error_message.value_or(""));
        for (const auto& one : result.configs)
            if (one.name == logger)
                co_return client::ConfigEntry{.value = one.value, .changed_live = true};
    }
    co_return fail(ErrorCode::kInvalidConfig, "brokers have no logger '" + logger + "'");
}

Task<Result<ExitCode>> change_log_levels(
    ClusterSession& session, std::vector<client::ConfigChange> changes
) {
    if (!std::ranges::all_of(changes, is_log_level, &client::ConfigChange::key))
        co_return fail(
            ErrorCode::kBadConfig, "change log levels and other settings with separate commands"
        );
    const Invocation& invocation = session.context.invocation;
    client::Admin admin(session.cluster);
    SEALANE_CO_TRY(const auto cluster, co_await admin.describe_cluster(session.deadline));
    for (const client::BrokerInfo& broker : cluster.brokers) {
        if (invocation.has("broker") && invocation.number("broker") != broker.id.value) continue;
        const std::string name = concat("broker ", broker.id.value);
        const Status done = co_await send_log_levels(session, broker.id, changes);
        if (!done) co_return fail(done.error().in(name));
        for (const client::ConfigChange& change : changes)
            note(concat(
                name,
                " in ",
                session.name,
                ": ",
                change.key,
                change.value ? "=" + *change.value : " is unset",
                " until it restarts"
            ));
    }
    co_return ExitCode::kOk;
}

}  // namespace sealane::topology
