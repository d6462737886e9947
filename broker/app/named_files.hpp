#pragma once
// The files that a configuration names: certificates, keys, revocation lists, users, public keys.

#include "broker/config/broker_config.hpp"

namespace sealane::broker {

// Reads all of them as a start would. Blocks; for --check_config. The error names the listener, the
// file and the way to mend it.
[[nodiscard]] Status check_named_files(const BrokerConfig& config);

// Returns a warning for each secret file with characters that an editor does not show.
[[nodiscard]] std::vector<std::string> secret_file_warnings(const BrokerConfig& config);

}  // namespace sealane::broker
