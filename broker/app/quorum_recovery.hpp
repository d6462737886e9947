#pragma once
// sealane-broker --recover_quorum: makes a stopped node the only voter of a new generation of the
// metadata quorum (broker/quorum/generation.hpp), with the metadata that this node holds.

#include "broker/log/directory/log_store.hpp"
#include "broker/peers/peers.hpp"
#include "broker/quorum/quorum.hpp"

namespace sealane::broker {

// `confirm` gets the report for the operator. kStopped: it returned false. kInvalidRequest: the
// quorum is not lost, or another node is the better survivor. kCorrupt: no metadata is readable.
// None of these errors changes the metadata.
[[nodiscard]] runtime::Task<Status> recover_quorum(
    runtime::World& world,
    LogStore& store,
    Peers& peers,
    quorum::QuorumConfig config,
    std::function<bool(const std::string&)> confirm
);

}  // namespace sealane::broker
