#pragma once
// The words of a link's configuration.

#include "common/config/link_options.hpp"
#include "common/kafka/messages/mirror_types.hpp"

#include <cstdint>
#include <string_view>

namespace sealane::mirror {

// replica: offsets, leader epochs and batches preserved, one source. aggregate: many sources into
// one topic, offsets mapped. groups: only group offsets, between two aggregates of the same
// sources.
enum class LinkKind : std::int8_t {
    kReplica = kafka::kReplicaLink,
    kAggregate = kafka::kAggregateLink,
    kGroups = 95,
};

// The target stores a groups link as an aggregate link without topics, with this in place of the
// source's cluster ID. Positions in roots stay valid when the source is replaced.
inline constexpr const char* kSiblingSourceId = "sibling-aggregate";

// consumer: reads the source cluster and listens on the link's socket. producer: connects to that
// socket, writes the target cluster and drives the link. witness: answers both for a third cluster,
// which has a vote on who may write.
enum class HalfRole { kConsumer, kProducer, kWitness };

using OnGap = config::OnGap;

[[nodiscard]] constexpr std::string_view name_of(LinkKind kind) {
    if (kind == LinkKind::kGroups) return "groups";
    return kind == LinkKind::kReplica ? "replica" : "aggregate";
}

}  // namespace sealane::mirror
