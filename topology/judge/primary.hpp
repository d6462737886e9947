#pragma once
// Finds the cluster that applications write to.

#include "topology/judge/inquiry.hpp"

namespace sealane::topology {

struct Primary {
    // Empty in the middle of a switchover. It is a silent cluster if the other one reports that it
    // is not the primary, and the original primary if both are silent.
    std::string cluster;
    // The link that leads away from the original primary. A far link begins at the primary of its
    // pair.
    Link forward;
    PairDirection direction = {};  // the source of `forward` has the index 0
    StatusFindings doubts = {};    // the clusters that respond, and have not reported their roles
};

// Among the clusters that hold the topics of `link` at its source: one cluster, the two ends of a
// replica link, a pair, or a pair and its far standby. A link and its reverse link agree.
[[nodiscard]] Primary find_primary(Inquiry& inquiry, const Link& link);

// Adds what the members of a pair with a far standby report about the far link.
void add_far_turn(Inquiry& inquiry, const Pair& pair, PairDirection& direction);

// The steps of find_primary(), for callers that must not wait for the other clusters.

struct ActiveEnds {
    // With the primaries as its `from` and `to`. If no target reports that it is the primary, `to`
    // is one that does not respond.
    Link link;
    bool lacks_primary = false;  // both targets respond, and neither is the primary
    StatusFindings doubts = {};
};
[[nodiscard]] ActiveEnds find_active_ends(Inquiry& inquiry, const Link& asked);

// The roles of a cluster that keeps no links are empty.
struct PairReports {
    Result<ClusterRoles> source;
    Result<ClusterRoles> target;
};
[[nodiscard]] std::optional<std::string> current_primary(
    const Topology& topology, const Link& link, const PairReports& reports
);

// Whether the witness of a pair's link knows that the target has taken over, and the source has not
// heard of that. False if either of the two does not respond.
[[nodiscard]] bool is_takeover_unheard(Inquiry& inquiry, const Link& link);

// A pair's links name its coordinator logs in their scope. Empty for any other link.
[[nodiscard]] std::string pair_of_stored_link(const ClusterRoles::Link& link);
// A link's name is the key of its stored role, so under another name the primary is unknown.
// `report` is that of the pair's cluster with the index `side`.
[[nodiscard]] bool has_renamed_link(const Pair& pair, std::size_t side, const ClusterRoles& report);
[[nodiscard]] std::string renamed_links_text(const Pair& pair);

}  // namespace sealane::topology
