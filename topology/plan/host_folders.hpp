#pragma once
// What lies in /etc/sealane of the hosts: a folder for each process of the topology, with its
// configuration and the keys that it may have. Folders of processes that share a host are copied
// into one. Pure: which files, and which to copy from where; writing them is the caller's.

#include "topology/plan/render.hpp"

#include <string>
#include <vector>

namespace sealane::topology {

struct CopiedFile {
    std::vector<std::string> from;  // as the topology has it; several are put one after the other
    std::string to;                 // below the folder
    bool secret = false;            // nobody but its owner may read it
    friend auto operator<=>(const CopiedFile&, const CopiedFile&) = default;
};

struct HostFolder {
    std::string name;            // "korea-1", "mirror-korea"
    RenderedFile configuration;  // "broker.yaml", "mirror/korea.yaml"
    std::vector<CopiedFile> keys;
    std::string domain;   // whose keys they are
    bool in_pod = false;  // Helm installs it (chart_values.hpp), and no host has it
    std::string data_dir;
};

// Brokers of Sealane clusters, then mirrors. Addresses must be known (kBadConfig otherwise).
[[nodiscard]] Result<std::vector<HostFolder>> host_folders(
    const Topology& topology, const RenderOptions& options = {}
);

}  // namespace sealane::topology
