#pragma once
// What happens to a pair if its primary is lost now, judged from what its clusters and its witness
// report. judge_pair() takes the facts from a survey.

#include "common/failover/loss.hpp"
#include "common/kafka/messages/pair_sync.hpp"
#include "common/kafka/messages/pair_witness.hpp"
#include "topology/judge/link_facts.hpp"
#include "topology/model/topology.hpp"

#include <array>
#include <optional>
#include <string>
#include <vector>

namespace sealane::topology {

enum class SyncHealth : std::uint8_t {
    kUnknown,
    kAsynchronous,  // the pair has no synchronous topics
    kInSync,
    kLeaving,  // writes wait until the witness has recorded that the standby is out of sync
    kAlone,
    kJoining,
};

// As the primary reports it.
struct PairSync {
    SyncHealth state = SyncHealth::kUnknown;
    std::optional<WallTime> since;
    std::string reason;                         // why the standby is not in sync
    std::optional<Duration> added_latency_p99;  // none: unknown, or nothing was written lately
};

enum class Recovery : std::uint8_t {
    kUnknown,
    kAutomatic,
    kManual,
    kNone,  // there is no standby to fail over to
};
enum class Loss : std::uint8_t {
    kUnknown,
    kNothing,
    kAsynchronousTopics,  // only the topics that are not synchronous may lose records
    kUnreplicated,        // any topic may lose the records that are not replicated yet
};

struct LossForecast {
    Recovery recovery = Recovery::kUnknown;
    Loss loss = Loss::kUnknown;
    std::optional<std::int32_t> synchronous_topics;  // as the standby counts them
    std::optional<Duration> takeover_time;           // of an automatic failover
    std::string text = "the outcome is unknown";     // continues "if korea is lost now, "
};

struct PairHold {
    WallTime since;
    std::string by;
    std::string reason;
};

// A failover that the pair's witness has granted.
struct PairFailover {
    std::string from;
    std::string to;
    bool automatic = false;
    bool in_sync = false;   // as in failover::LossVerdict
    bool lossless = false;  // nothing that was acknowledged in a synchronous topic was lost
    std::optional<std::int64_t> missing_records;  // once the rejoin has counted them
    WallTime at;
    // From the old primary's last lease renewal until clients could write; none: unknown.
    std::optional<Duration> outage;
    std::string text;
};

struct PairProtection {
    PairSync sync;
    LossForecast if_lost;
    std::optional<PairHold> hold;
    std::optional<PairFailover> last_failover;
    // add() also files the text of each finding in one of the three lists, by its level.
    StatusFindings findings;
    // Why clients are not served now, or might not follow. Each is a sentence with its remedy.
    std::vector<std::string> problems;
    // Why the pair protects less than its topology says. Each is a sentence with its remedy.
    std::vector<std::string> risks;
    std::vector<std::string> warnings;  // possible mistakes that put no existing topic at risk

    void add(StatusFinding finding);
    [[nodiscard]] bool has(FindingKind kind) const {
        return first_finding(findings, kind) != nullptr;
    }
    [[nodiscard]] bool is_protected() const { return risks.empty(); }
};

// An empty member means that the cluster has not responded.
struct PairFacts {
    std::array<bool, 2> is_impaired = {};    // by the pair's clusters: partitions cannot commit
    std::size_t primary = 0;                 // in Pair::clusters
    std::vector<kafka::SyncReport> reports;  // of the primary's brokers
    bool standby_responds = false;
    ClusterRole standby_role = ClusterRole::kStandby;  // see role_of_standby()
    bool has_lost_data = false;                        // the primary says so
    bool standby_is_empty = false;  // it is new or rebuilt, and nothing is replicated to it yet
    std::optional<kafka::SyncState> noted_at_standby;  // it counts only without a witness
    std::optional<kafka::StandbyReport> at_standby;    // of the link from the primary
    std::optional<kafka::StandbyReport> at_primary;    // of the reverse link
    std::optional<kafka::WitnessAnswer> at_witness;
    std::int32_t authority_epoch = 0;  // of the link from the primary

    [[nodiscard]] bool standby_must_rejoin() const {
        return standby_role == ClusterRole::kFenced || standby_role == ClusterRole::kPrimary;
    }
    // What the witness says now, or else what it last said to the standby's mirror. May be null.
    [[nodiscard]] const kafka::WitnessAnswer* witness() const;
    // The newest state in `reports`. May be null.
    [[nodiscard]] const kafka::SyncState* primary_state() const;
    // The risk, if the primary was waived and the witness still has the standby as in sync.
    [[nodiscard]] std::string unheard_waiver(const Link& link) const;
    [[nodiscard]] failover::LossFacts for_loss(const Link& link) const;
};

void judge_protection(
    const Topology& topology, const Pair& pair, const PairFacts& facts, PairProtection& status
);

// "in sync", "automatic", "nothing"; as in the JSON of `sealane pair status`.
[[nodiscard]] std::string_view name_of(SyncHealth state);
[[nodiscard]] std::string_view name_of(Recovery recovery);
[[nodiscard]] std::string_view name_of(Loss loss);

}  // namespace sealane::topology
