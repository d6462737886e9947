#pragma once
// The words of a link's configuration.

#include "common/config/link_options.hpp"
#include "common/kafka/messages/mirror_types.hpp"

#include <cstdint>
#include <string_view>

namespace sealane::mirror {

// replica: offsets, leader epochs and batches preserved, one source. aggregate: many sources into
// one topic, offsets mapped.
enum class LinkKind : std::int8_t {
    kReplica = kafka::kReplicaLink,
    kAggregate = kafka::kAggregateLink,
};

// consumer: reads the source cluster and listens on the link's socket. producer: connects to that
// socket, writes the target cluster and drives the link. witness: answers both for a third cluster,
// which has a vote on who may write.
enum class HalfRole { kConsumer, kProducer, kWitness };

using OnGap = config::OnGap;

[[nodiscard]] constexpr std::string_view name_of(LinkKind kind) {
    return kind == LinkKind::kReplica ? "replica" : "aggregate";
}

}  // namespace sealane::mirror
