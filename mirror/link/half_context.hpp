#pragma once
// HalfContext: what the process gives to a source side, a target side or a witness. It holds the
// client of one cluster only, and reaches the other side only as a stream of frames.

#include "common/client/cluster_client.hpp"
#include "mirror/config/mirror_config.hpp"
#include "mirror/transport/dial.hpp"

namespace sealane::mirror {

class OfferedStreams;

struct HalfContext {
    runtime::World& world;
    const MirrorConfig& config;
    HalfConfig half;
    client::ClusterClient& cluster;
    NearHalves& near;
    OfferedStreams* offers = nullptr;  // set for a target side that its source dials
};

}  // namespace sealane::mirror
