#pragma once
// The log levels of one node as the configuration resource BROKER_LOGGER (KIP-412). A logger is a
// module of the log, or "root" for all. Changes are not stored: they end with the process.

#include "broker/api/configs/config_decisions.hpp"
#include "common/runtime/log.hpp"

namespace sealane::broker {

inline constexpr std::int8_t kLoggerResource = 8;

// kInvalidRequest unless `resource_name` is the id of this node.
[[nodiscard]] Status check_logger_resource(BrokerId self, const std::string& resource_name);

[[nodiscard]] std::vector<DescribedConfig> describe_loggers(
    const runtime::LogSink& sink, const DescribeOptions& options
);

// Applies all edits or none. kInvalidConfig: an unknown logger or level. kInvalidRequest: an
// operation other than set and delete, or deleting the level of root.
[[nodiscard]] Status alter_loggers(
    runtime::LogSink& sink, const std::vector<ConfigEdit>& edits, bool validate_only
);

}  // namespace sealane::broker
