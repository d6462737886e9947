#pragma once
// The value of Kafka's sasl.jaas.config: `LoginModule required name="value" ...;`.

#include <map>
#include <string>
#include <string_view>

namespace sealane::config {

// The options by name, without their quotes. Text that is not name=value is skipped.
[[nodiscard]] std::map<std::string, std::string> jaas_options(std::string_view login);

}  // namespace sealane::config
