#pragma once
// What is known about a link, as a plain value, with the findings that follow from it.

#include "common/failover/role.hpp"
#include "common/kafka/messages/mirror_scope.hpp"
#include "common/kafka/messages/mirror_turns.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/link/link_state.hpp"
#include "topology/judge/loss_count.hpp"
#include "topology/judge/status_finding.hpp"
#include "topology/model/topology.hpp"

#include <functional>
#include <set>

namespace sealane::topology {

using ClusterRole = failover::Role::Kind;

struct LinkMirror {
    std::string host;
    bool carries = false;
    bool is_worker = false;  // it replicates the partitions that the leading mirror gives it
};

struct StrandedGroup {
    std::string name;
    // False: it has no members, but has committed further than at the new primary. Consumers that
    // assign their partitions themselves look like this.
    bool has_members = false;
    // ACLs hide whether it uses the topics at all. The status has a warning instead of the group.
    bool is_hidden = false;
    friend bool operator==(const StrandedGroup&, const StrandedGroup&) = default;
};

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
    bool holds = false;  // its clients cannot write
    LossCount lost;      // what the target never got
};

struct LeaseStatus {
    std::string state;  // held, expired, alone, waived, unknown
    std::string words;
    std::int32_t target_left_ms = 0;
    std::int32_t witness_left_ms = 0;
    std::optional<SuggestedCommand> remedy = std::nullopt;  // the command that `words` names
    std::optional<FindingKind> fault = FindingKind::kLeaseUnknown;  // empty while the lease is held

    [[nodiscard]] bool has_expired() const {
        return fault && catalogue_row(*fault).writes == Writes::kNo;
    }
};

struct LinkStatus {
    std::string link;
    LinkKind kind = LinkKind::kReplica;
    std::string from;  // the cluster that it reads now
    std::string to;    // the cluster that it writes now
    LinkState state = LinkState::kUnknown;
    std::int32_t epoch = -1;
    // By rank. Change them with add() and drop(), which derive the next three members.
    StatusFindings findings;
    LinkHealth verdict = LinkHealth::kUnreachable;
    std::string cause;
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
    // The standbys of a pair at either end whose mirrors report that they would take the link over.
    std::set<std::string> ready_standbys;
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
    std::optional<std::int64_t> line_rate;    // bytes per second between the mirrors
    std::optional<std::int64_t> catch_up_ms;  // until the backlog is replicated; 0: the link is OK
    std::vector<std::string> warnings;
    std::vector<std::string> tls_warnings;  // those of them about the TLS files of a mirror
    // Topics that were deleted at the source while the link replicates others. Their copies remain,
    // and each has a warning.
    std::vector<std::string> deleted;
    void add(StatusFinding finding);
    void drop(const std::function<bool(const StatusFinding&)>& is_void);
    // Derives the verdict, the cause and the remedy. A link without findings is OK.
    void conclude();
    [[nodiscard]] bool has(FindingKind wanted) const {
        return first_finding(findings, wanted) != nullptr;
    }
    [[nodiscard]] bool runs() const {
        return verdict == LinkHealth::kOk || verdict == LinkHealth::kLagging;
    }

    [[nodiscard]] std::int64_t lag() const;
    // "STALLED, the mirror process ... does not answer"
    [[nodiscard]] std::string verdict_and_cause() const;
    // Whether the target has taken the right to write, or is about to.
    [[nodiscard]] bool is_taken() const { return AuthorityEpoch{authority_epoch}.target_writes(); }
    // The target's role, as far as it has heard. Empty if it is silent or does not have the link.
    [[nodiscard]] std::optional<ClusterRole> role() const;
    [[nodiscard]] bool is_taking_over() const { return role() == ClusterRole::kTakingOver; }
    [[nodiscard]] bool writes_at_target() const { return role() == ClusterRole::kPrimary; }
    [[nodiscard]] bool has_taken_over() const { return is_taking_over() || writes_at_target(); }
    // The target is taking over, detaching or rejoining.
    [[nodiscard]] bool is_changing_role() const;
    // The target may have records of its own: it is the primary, detached or fenced.
    [[nodiscard]] bool has_opened() const;
    [[nodiscard]] bool has_left_source() const { return is_changing_role() || has_opened(); }
    [[nodiscard]] bool is_abandoned() const { return !closed.empty(); }
    // The target was the primary of topics that this link does not replicate yet.
    [[nodiscard]] bool lacks_moved_topics() const { return awaits_rejoin; }
    [[nodiscard]] bool target_follows() const {
        return state == LinkState::kRunning || state == LinkState::kPaused;
    }
    [[nodiscard]] bool binds(const std::string& source_topic) const;
    // Whether the file's link or the running pair selects the topic. The file may be outdated.
    [[nodiscard]] bool covers(const Link& declared, const std::string& source_topic) const;
    // Whether the topic was removed from the running link while the target still has its copy.
    [[nodiscard]] bool has_dropped(const std::string& source_topic) const;
    // False if a finding says that the target's topic is no copy of what the source has now.
    [[nodiscard]] bool is_comparable(const std::string& source_topic) const;
    // Each of two clusters with links in both directions may have its own salvage of that name.
    [[nodiscard]] bool may_be_own_salvage(const std::string& topic) const;
};

// Whether a link with this scope no longer replicates a topic of which its target has a copy.
[[nodiscard]] bool scope_has_dropped(
    const kafka::TopicScope& scope, const std::string& source_topic
);

}  // namespace sealane::topology
