#include "common/telemetry/configuration_file.hpp"

#include "common/config/text_file.hpp"
#include "common/config/yaml.hpp"

#include <filesystem>

namespace sealane::telemetry {

Result<std::string> ConfigurationFile::read() const {
    if (path_.empty())
        return fail(ErrorCode::kBadConfig, "--config=FILE is needed; --help shows all flags");
    auto text = config::read_text_file(path_, config::kYamlBytesMax);
    if (!text) return fail(ErrorCode::kBadConfig, "cannot read " + text.error().detail());
    return text;
}

void ConfigurationFile::use(std::string text) {
    config::Problems problems("");
    const config::Node root = config::parse_yaml(text, problems);
    digest_ = problems.empty() ? digest_of_configuration(root) : ConfigurationDigest();
    used_ = std::move(text);
    refused_.reset();
}

ConfigurationDigest ConfigurationFile::digest() const {
    ConfigurationDigest digest = digest_;
    digest.has_refused_file = refused_ && read().value_or("") == *refused_;
    return digest;
}

bool ConfigurationFile::is_outdated() const {
    std::error_code missing;
    if (std::filesystem::file_size(path_, missing) != used_.size() || missing) return true;
    const auto now = read();
    return !now || *now != used_;
}

void ConfigurationFile::collect(runtime::MetricSink& sink) const {
    sink.gauge(
        "sealane_configuration_outdated",
        "1: the program's configuration file says something else than what it runs with.",
        is_outdated() ? 1 : 0
    );
}

}  // namespace sealane::telemetry
