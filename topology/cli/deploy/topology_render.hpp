#pragma once
// The part of `sealane topology render` that a renewal of certificates needs.

#include "common/base/result.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

struct RenderedSecrets {
    // The files by release. Together they have the Secrets of all processes.
    std::map<std::string, std::string> releases;
    std::string apply_job;  // empty if the topology can have no such job
};

// Writes the Secrets of all Helm releases below the folder `into`, and leaves their values alone.
[[nodiscard]] Result<RenderedSecrets> render_secrets(
    const Topology& topology, const std::string& into
);

}  // namespace sealane::topology
