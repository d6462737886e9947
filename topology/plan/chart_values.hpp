#pragma once
// Helm releases for the clusters and mirrors that run on Kubernetes: values for the chart in
// ops/helm, and the Secrets that they name. A pod gets the files that a host would have in
// /etc/sealane. Pure: reading the keys and writing the files is the caller's.

#include "topology/plan/host_folders.hpp"

#include <functional>

namespace sealane::topology {

struct ChartSecret {
    std::string name;
    std::vector<CopiedFile> files;  // `to` is the key in the Secret
};

struct ChartRelease {
    std::string name;  // "korea", "mirror-korea"
    std::string namespace_name;
    std::string values;  // YAML, without any key
    std::vector<ChartSecret> secrets;
    std::string values_file;  // both below the folder that is rendered into
    std::string secrets_file;
};

// `folders` are the host_folders() of `topology`.
[[nodiscard]] std::vector<ChartRelease> chart_releases(
    const Topology& topology, const std::vector<HostFolder>& folders
);

// One release for each cluster, which also holds the mirrors that run beside it. It creates the
// same objects as their separate `releases`, which are the chart_releases() of `topology`.
[[nodiscard]] std::vector<ChartRelease> site_releases(
    const Topology& topology, const std::vector<ChartRelease>& releases
);

// The release of the job that runs `sealane apply`. `text` is the file that `topology` was loaded
// from. The job has no key of a broker, a mirror or a CA, so it cannot deploy to hosts.
[[nodiscard]] Result<ChartRelease> apply_release(const Topology& topology, std::string_view text);

// The manifests of a release's Secrets. Returns the first error of `read`.
[[nodiscard]] Result<std::string> secret_manifests(
    const ChartRelease& release, const std::function<Result<std::string>(const CopiedFile&)>& read
);

}  // namespace sealane::topology
