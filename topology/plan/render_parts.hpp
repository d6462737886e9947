#pragma once
// Pieces of YAML that the files of brokers and mirrors share. Only the render*.cpp files use them.

#include "common/config/yaml.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/plan/render.hpp"

namespace sealane::topology::rendering {

using config::yaml_quote;

[[nodiscard]] inline std::string resolved(const std::string& path, const RenderOptions& options) {
    if (options.base_dir.empty() || path.starts_with('/')) return path;
    return options.base_dir + "/" + path;
}

// "[a, b]"
[[nodiscard]] inline std::string list_of(const std::vector<std::string>& values) {
    std::string out = "[";
    for (const std::string& value : values) out += (out == "[" ? "" : ", ") + yaml_quote(value);
    return out + "]";
}

[[nodiscard]] inline std::string list_of(const std::vector<Text>& values) {
    std::vector<std::string> plain;
    for (const Text& value : values) plain.push_back(value.value);
    return list_of(plain);
}

// The lines of a "tls:" mapping, each indented by `indent`.
[[nodiscard]] inline std::string tls_block(
    const Domain& domain,
    const IdentityFiles& files,
    const std::string& indent,
    const RenderOptions& options
) {
    const auto file = [&](const std::string& path) { return yaml_quote(resolved(path, options)); };
    return indent + "tls:\n" +  //
           indent + "  domain: " + yaml_quote(domain.name.value) + "\n" + indent +
           "  ca: " + file(files.ca) + "\n" + indent + "  certificate: " + file(files.certificate) +
           "\n" + indent + "  key: " + file(files.key) + "\n";
}

[[nodiscard]] inline std::string selection(
    const std::vector<Text>& include, const std::vector<Text>& exclude
) {
    return "{include: " + list_of(include) + ", exclude: " + list_of(exclude) + "}\n";
}

// An item of a mirror's `backups`.
[[nodiscard]] std::string backup_block(
    const Topology& topology,
    const BackupLink& link,
    const BackupStore& store,
    const RenderOptions& options
);

}  // namespace sealane::topology::rendering
