#pragma once
// ConfigurationFile: a program's file, and as sealane_configuration_outdated whether the program
// runs with what the file says now.

#include "common/base/result.hpp"
#include "common/runtime/metrics.hpp"
#include "common/telemetry/configuration_digest.hpp"

#include <optional>
#include <string>

namespace sealane::telemetry {

class ConfigurationFile final : public runtime::MetricSource {
 public:
    explicit ConfigurationFile(std::string path) : path_(std::move(path)) {}

    // What it says now. Blocks for one small file.
    [[nodiscard]] Result<std::string> read() const;
    // From now on the program runs with this.
    void use(std::string text);
    // The program has tried to reload this, and continues with what it had.
    void refuse(std::string text) { refused_ = std::move(text); }
    [[nodiscard]] ConfigurationDigest digest() const;
    // Also when there is no such file any more.
    [[nodiscard]] bool is_outdated() const;
    void collect(runtime::MetricSink& sink) const override;

 private:
    std::string path_;
    std::string used_;
    ConfigurationDigest digest_;
    std::optional<std::string> refused_;
};

}  // namespace sealane::telemetry
