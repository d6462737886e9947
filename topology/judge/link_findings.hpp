#pragma once
// Turns the facts about a link into findings. Each function adds all that it finds.

#include "common/kafka/messages/mirror_lease.hpp"
#include "topology/judge/link_facts.hpp"

#include <map>

namespace sealane::topology {

inline constexpr const char* kMissedRecordsRemedy = "let it read them before it moves";

// The topics that the link selects at its source.
struct LinkTopicFacts {
    std::string source_cluster_id;
    std::map<std::string, Uuid> at_source = {};
    std::set<std::string> at_target = {};  // those names that the target has too
};

void judge_link_topics(const Link& link, const LinkTopicFacts& facts, LinkStatus& status);
void judge_link_offsets(const Link& link, LinkStatus& status);
void judge_link_state(LinkStatus& status);
void judge_skipped_records(LinkStatus& status);
// A link without an RPO objective becomes LAGGING if records wait for long, however few they are.
void judge_age_of_lag(const Link& link, LinkStatus& status);
// A running link becomes LAGGING if `lag_ms` exceeds the objective.
void judge_rpo(const Link& link, LinkStatus& status);

// `held` is the shortest lease among the source's brokers.
[[nodiscard]] LeaseStatus judge_held_lease(
    const Topology& topology, const Link& link, const kafka::MirrorLeaseResponse& held
);

// The command that an operator types: "sealane link rejoin 'korea->tokyo'". `flags` are switches,
// written as a literal: " --abort --force".
[[nodiscard]] std::string link_command(
    std::string_view verb, const std::string& link, std::string_view flags = ""
);

// The commands for a link name its pair, if it has one. `verb` is "failover" or "switchover".
[[nodiscard]] SuggestedCommand takeover_command(const std::string& verb, const Link& link);
[[nodiscard]] SuggestedCommand suggested_rejoin(const Link& link);
// How to fail over to the link's target if its witness cannot consent. It continues "If ..., ".
[[nodiscard]] std::string override_advice(const Link& link);
// `pair` is empty for a link that belongs to none.
[[nodiscard]] SuggestedCommand drill_abort_command(
    const std::string& link, const std::string& pair
);

}  // namespace sealane::topology
