#pragma once
// Fences the old primary of a replica link, and lifts a fence. The link's mirrors do the same
// whenever they reach both clusters.

#include "topology/links/link_status.hpp"

#include <limits>

namespace sealane::topology {

struct FenceOutcome {
    bool fenced = false;  // false: clients of the source may still be writing
    std::string text;     // "korea is fenced", or why it is not
    // All fenced topics that the source has. Older brokers do not report them.
    std::vector<kafka::MirrorLinkTopic> topics = {};
    bool is_manual =
        false;  // Kafka has recorded the takeover, and the operator stops its producers
};

// The link's patterns, as a fence stores them.
[[nodiscard]] kafka::TopicScope scope_of(const Link& link);

// Sends the target's authority epoch to the source, which persists it.
[[nodiscard]] runtime::Task<FenceOutcome> fence_source(
    ClusterPool& pool, const Link& link, Instant deadline
);

// The same for a takeover whose `state` was just read, at a target that the pool is connected to.
[[nodiscard]] runtime::Task<FenceOutcome> fence_source(
    ClusterPool& pool, const Link& link, const LinkStatus& state, Instant deadline
);

// The same where the source may have been away and the target may not have taken over: it is asked.
[[nodiscard]] runtime::Task<void> tell_of_move(
    ClusterPool& pool, const Link& link, Instant deadline
);

// Fences the link's target if the source has abandoned it and it has not heard of that yet. Returns
// whether that was so. `taken`: the authority epoch in which the target took over.
[[nodiscard]] runtime::Task<Result<bool>> fence_abandoned_target(
    ClusterPool& pool, const Link& link, std::int32_t taken, Instant deadline
);

// The target's takeovers that are given up: those with a lower authority epoch than this.
struct GivenUpTakeovers {
    std::int32_t below_epoch;
    // Whether one may have begun under the fence of a switchover. If not, clients have never left.
    bool may_continue_switchover = true;
};
inline constexpr GivenUpTakeovers kNoTakeover{0};
inline constexpr GivenUpTakeovers kEveryTakeover{std::numeric_limits<std::int32_t>::max()};

// Gives a switchover up at the source, whose clients write again. A target that is off hears of it
// when it is back. kInvalidRequest: it has taken over, and that takeover is not given up.
[[nodiscard]] runtime::Task<Status> take_back(
    ClusterPool& pool, const Link& link, GivenUpTakeovers given_up, Instant deadline
);

}  // namespace sealane::topology
