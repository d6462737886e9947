#pragma once
// Decides which of two replica links in opposite directions replicates a topic: only the link that
// leads away from the primary. The other one is idle and changes nothing at its target. A core.
//
// No setting names the primary. The link that pins the first topic makes its target the standby for
// all names in its scope, and only a switchover or failover changes that.

#include "common/kafka/messages/mirror.hpp"
#include "mirror/transport/frames.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::mirror {

// On the source side: adds what the source cluster's links say about `topics`. `scope` is this
// link's, and `target_id` is the id of its target cluster.
void add_reverse_links(
    const kafka::MirrorLinksResponse& at_source,
    const std::string& target_id,
    const kafka::TopicScope& scope,
    Topics& topics
);

// What the link's target has.
struct TargetTopics {
    std::set<std::string> pinned;                   // to this link
    std::vector<kafka::TopicScope> reverse_scopes;  // as last reported with kLinkStandBy
    std::set<std::string> topics;      // that exist and that this link's patterns select
    std::set<std::string> moved = {};  // see split_topics()
    // A Kafka standby adopts empty topics, so the topology says which link begins.
    bool is_first_primary = false;
    bool has_waves = false;  // so topics may flow in both directions
};

enum class AclReach : std::uint8_t {
    kNone,          // the link is idle, or it is not known yet which cluster is the primary
    kPinnedTopics,  // the reverse link replicates other topics at the same time
    kAll,
};

struct LinkDirection {
    std::set<std::string> held_back;  // topics of the source that the link must not replicate
    std::vector<kafka::TopicScope> reverse_scopes;  // for kLinkStandBy
    AclReach acls = AclReach::kNone;
    bool awaits_rejoin = false;  // the source has taken over, and the target does not follow yet
    std::string notice;          // for the link's status; empty when the link simply replicates
};
[[nodiscard]] LinkDirection decide_direction(const Topics& source, const TargetTopics& target);

// The topics that a wave or a drill has taken out of the link, and that have not returned.
[[nodiscard]] std::set<std::string> split_topics(
    const kafka::MirrorLinksResponse& at_target, const std::string& link
);

// A promoted link still lists the topics that it made writable. Once one of them has moved to other
// links, their fence would look like a failback of the promoted link. Returns the requests that
// unpin such topics, if `source` has a copy of them and so does not accept writes to them.
[[nodiscard]] std::vector<kafka::AlterMirrorLinkRequest> outdated_pins(
    const kafka::MirrorLinksResponse& at_target, const std::string& source_id, const Topics& source
);

}  // namespace sealane::mirror
