#pragma once
// How the links of a topology stand, asked from the target clusters (link state, positions) and
// the source clusters (log ends): the truth without the mirror's word, so that a dead mirror shows.

#include "common/client/cluster_client.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/kafka/messages/mirror_scope.hpp"
#include "common/kafka/messages/mirror_turns.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/link/link_health.hpp"
#include "common/link/link_order.hpp"
#include "common/link/link_state.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/links/cluster_pool.hpp"
#include "topology/links/link_mirrors.hpp"
#include "topology/links/stranded_groups.hpp"
#include "topology/model/topology.hpp"

#include <optional>
#include <set>

namespace sealane::topology {

struct LinkPartitionStatus {
    TopicPartition source;
    Offset source_end = kNoOffset;
    Offset next = kNoOffset;  // source offset that the target continues from
    Offset source_start = kNoOffset;
    Uuid topic_id = {};  // at the source
    [[nodiscard]] std::int64_t lag() const { return source_end - next; }
};

// The source of a link that has failed over, once it is back.
struct SourceFenceStatus {
    bool holds = false;        // its clients cannot write
    std::int64_t records = 0;  // that the target never got
};

struct LeaseStatus {
    std::string state;  // held, expired, alone, waived, unknown
    std::string words;
    std::int32_t target_left_ms = 0;
    std::int32_t witness_left_ms = 0;
    std::optional<SuggestedCommand> remedy = std::nullopt;  // the command that `words` names
};

struct LinkStatus {
    std::string link;
    LinkKind kind = LinkKind::kReplica;
    std::string from;  // the cluster that it reads now
    std::string to;    // the cluster that it writes now
    LinkState state = LinkState::kUnknown;
    std::int32_t epoch = -1;
    LinkHealth verdict = LinkHealth::kUnreachable;
    std::string cause;
    // The command that the cause names as its remedy. It is never taken from a mirror's text.
    std::optional<SuggestedCommand> remedy;
    bool lag_is_known = false;  // both clusters have answered
    // As the mirror knew it last, while it is not known.
    std::optional<std::int64_t> last_lag;
    std::int64_t last_lag_age_ms = 0;
    // The age of the oldest record that is not replicated, as the mirror knows it.
    std::optional<std::int64_t> lag_ms;
    std::vector<LinkPartitionStatus> partitions;
    std::int64_t backup_partitions = 0;  // a backup link reports only their number
    // Who has paused or resumed it last, in words, and when.
    std::string changed_by;
    WallTime changed_at;
    std::vector<kafka::MirrorLinkTopic> bound;  // source topics and the ids the link holds on to
    kafka::TopicScope scope;                    // as a replica link's mirror has registered it
    std::string source_cluster_id;              // that the target expects; empty if it accepts any
    // What was carried, where the target keeps no links (Apache Kafka).
    std::optional<kafka::LinkPositions> kept;
    std::set<std::string> drilled;     // topics that a drill or a wave has taken out of the link
    bool has_kafka = false;            // as in Link
    std::int32_t authority_epoch = 0;  // even: the source may write, odd: the target
    bool switching_over = false;
    std::vector<kafka::MirrorLinkEnd> ends;  // where the target's own records begin
    // The link over which the source has taken the topics back since; empty: it has not.
    std::string taken_back_by;
    std::string followed_over;  // the reverse link, once the source has rejoined as the standby
    // Of a target that the source has gone on without: its own topics, which are closed.
    std::vector<kafka::MirrorLinkTopic> closed;
    // The way back: its source has taken topics over from its target, which does not follow yet.
    bool awaits_rejoin = false;
    bool rejoined = false;             // its target was the primary once, and has followed since
    bool awaits_witness = false;       // promoting
    std::optional<LeaseStatus> lease;  // with on_isolation: stop, while it is the source's turn
    std::optional<SourceFenceStatus> fence;
    // Consumer groups that still use the source although the target is the primary. Nothing: the
    // source is the primary, or a cluster did not say.
    std::optional<std::vector<StrandedGroup>> stranded;
    std::int64_t expired = 0;                        // records at the source, not carried before
    bool rests = false;                              // the way back, not used yet
    std::optional<std::vector<LinkMirror>> mirrors;  // of a link that several hosts may carry
    std::optional<std::size_t> rights;  // access rights that it has set; nothing: none follow
    std::string rights_trouble;         // why they do not follow now, as the mirror says
    // As the mirror of the target reports them.
    std::optional<std::int64_t> bandwidth_limit;  // bytes per second
    std::optional<bool> throttled;
    std::vector<std::string> warnings;
    // Topics that were deleted at the source while the link replicates others. Their copies remain,
    // and each has a warning.
    std::vector<std::string> deleted;
    [[nodiscard]] std::int64_t lag() const;
    // "STALLED, the mirror process ... does not answer"
    [[nodiscard]] std::string verdict_and_cause() const;
    // Whether the target has taken the right to write, or is about to.
    [[nodiscard]] bool is_taken() const { return AuthorityEpoch{authority_epoch}.target_writes(); }
    [[nodiscard]] bool is_taking_over() const {
        return state == LinkState::kPromoting && is_taken();
    }
    // As far as the target has heard.
    [[nodiscard]] bool writes_at_target() const {
        return state == LinkState::kPromoted && is_taken() && taken_back_by.empty();
    }
    [[nodiscard]] bool target_follows() const {
        return state == LinkState::kRunning || state == LinkState::kPaused;
    }
    [[nodiscard]] bool binds(const std::string& source_topic) const;
    // Whether the file's link or the running pair selects the topic. The file may be outdated.
    [[nodiscard]] bool covers(const Link& declared, const std::string& source_topic) const;
    // Whether the topic was removed from the running link while the target still has its copy.
    [[nodiscard]] bool has_dropped(const std::string& source_topic) const;
};

// Never fails: what cannot be reached is UNREACHABLE with the reason as its cause.
[[nodiscard]] runtime::Task<LinkStatus> link_status(
    ClusterPool& pool, const Link& link, Instant deadline
);

// State, epoch and bound topics only, as the target has them.
[[nodiscard]] runtime::Task<Status> read_link_state(
    client::ClusterClient& target, const Link& link, LinkStatus& status, Instant deadline
);
[[nodiscard]] runtime::Task<Result<LinkStatus>> link_state(
    ClusterPool& pool, const Link& link, Instant deadline
);

[[nodiscard]] runtime::Task<void> count_rights(
    client::ClusterClient& target, const Link& link, LinkStatus& status, Instant deadline
);

// The command that an operator types: "sealane link rejoin 'korea->tokyo'". `flags` are switches,
// written as a literal: " --abort --force".
[[nodiscard]] std::string link_command(
    std::string_view verb, const std::string& link, std::string_view flags = ""
);

// `pair` is empty for a link that belongs to none.
[[nodiscard]] SuggestedCommand drill_abort_command(
    const std::string& link, const std::string& pair
);

using client::send_link_order;

// One AlterMirrorLink at the link's target; a refusal is an error. A pause or resume goes to both
// targets of a link that has two, so that it outlasts a failover.
[[nodiscard]] runtime::Task<Result<kafka::AlterMirrorLinkResponse>> alter_link(
    ClusterPool& pool, const Link& link, kafka::AlterMirrorLinkRequest request, Instant deadline
);

}  // namespace sealane::topology
