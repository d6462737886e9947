#pragma once
// The pages of ops/docs. The console serves them, so that alerts can link to their remedies.

#include <vector>

namespace sealane::topology {

struct ManualFile {
    const char* path;  // as in the source tree, after a slash
    const char* markdown;
};

[[nodiscard]] std::vector<ManualFile> manual_files();
// ops/prometheus/sealane.rules.yml, for `sealane explain`.
[[nodiscard]] const char* alert_rules_file();

}  // namespace sealane::topology
