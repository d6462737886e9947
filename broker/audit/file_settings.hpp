#pragma once
// Records how a node's configuration file has changed since its last start.

#include "broker/audit/audit_writer.hpp"

namespace sealane::broker {

// A line "name=value" for each setting that does not have its default.
[[nodiscard]] std::string file_settings_text(const BrokerConfig& config);

// Compares that text with the one in the data directory, and then stores it there.
[[nodiscard]] runtime::Task<void> record_file_settings(
    Services& services, AuditWriter& writer, std::string settings
);

}  // namespace sealane::broker
