#pragma once
// Everything that a drill needs to go on, and its evidence: the plan, how far it is, what was
// observed. Kept in the clusters while it runs (drill_journal.hpp), so it survives the tool.

#include "topology/drill/loss_detector.hpp"
#include "topology/drill/probe_log.hpp"
#include "topology/drill/probe_writer.hpp"
#include "topology/model/topology.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::topology {

enum class DrillMove : std::uint8_t { kFailover, kSwitchover };
enum class DrillScope : std::uint8_t {
    kEverything,  // the link's real topics move
    kProbes,      // the probe topic alone, by a link of its own
};

struct DrillPlan {
    std::string link;
    std::string primary;
    std::string standby;
    ProbePlan probes;  // its topic names the drill
    DetectionPlan detection;
    Duration lease{0};  // that a failover has to wait for
    Duration baseline = 5s;
    Duration after = 5s;
    Objectives objectives;
    DrillMove move = DrillMove::kFailover;
    DrillScope scope = DrillScope::kEverything;
    bool leaves_topic = false;  // the probe topic, for whoever wants to look at it
    bool can_refuse = true;     // Apache Kafka takes writers whenever it answers
    std::string by;             // who ordered it, from where
    std::string pair;           // that is drilled; empty: the link, through the ordinary listeners
    bool pair_is_automatic = false;
    bool is_rehearsal = false;
    std::string subject = {};    // the pair of the link, or else the link
    std::string principal = {};  // of the credentials that the standby has accepted
    std::string version = {};    // of this program
    bool standby_is_far = false;

    // A pair has one primary for all its topics, so its clients cannot follow the probe topic
    // alone.
    [[nodiscard]] bool probes_follow_pair() const {
        return !pair.empty() && scope == DrillScope::kEverything;
    }
    // A far standby is no place for applications to stay, so its drill also switches back.
    [[nodiscard]] bool fails_back() const { return standby_is_far && probes_follow_pair(); }
    // The drill only loses the primary, and watches.
    [[nodiscard]] bool awaits_takeover() const {
        return pair_is_automatic && probes_follow_pair() && move == DrillMove::kFailover;
    }
};
// How the probes' clients found the new primary of a pair, in one sentence. Empty for a link.
[[nodiscard]] std::string clients_text(const DrillPlan& plan);

// In this order. A phase that broke off is begun again, so each does only what is not done yet.
enum class DrillPhase : std::uint8_t {
    kSetUp,
    kBaseline,
    kFault,
    kMove,
    kGoOn,
    kSettle,
    kCount,
    kCleanUp,
    kEnded,
    kAborted,
};
[[nodiscard]] std::string_view name_of(DrillPhase phase);
[[nodiscard]] std::string_view name_of(DrillMove move);

struct DrillEvent {
    Instant at;
    std::string what;
};

// One thing that a rehearsal looked at.
struct ReadinessCheck {
    enum class Verdict : std::uint8_t { kOk, kWarning, kFailed, kUnknown };
    std::string name;
    Verdict verdict = Verdict::kOk;
    std::string what;  // that was seen
    std::string mend;  // empty: nothing to mend
};
[[nodiscard]] std::string_view name_of(ReadinessCheck::Verdict verdict);

struct DrillResult {
    DrillPlan plan;
    DrillLog log;
    DrillFindings findings;
    std::vector<DrillEvent> events = {};
    std::int64_t started_at_ms = 0;          // wall clock
    std::vector<std::string> promoted = {};  // "topic-0 from offset 12, leader epoch 3"
    DrillPhase phase = DrillPhase::kSetUp;
    int runs = 1;              // of the tool
    std::string host = {};     // where it runs, or ran last
    std::int64_t process = 0;  // there
    int notes = 0;             // texts of probes that the journal has
    // Whether the old primary refused a record after the move; nothing: it did not answer.
    std::optional<bool> refused = {};
    std::vector<ReadinessCheck> checks = {};
    bool primary_follows = false;  // the old primary has rejoined after a switchover
    // A resumed run found the switchover or failover ordered, by an earlier run or by an operator.
    bool has_missed_order = false;

    // Whether a run in this phase may be about to change the primary of the link's real topics.
    [[nodiscard]] bool may_order_move() const {
        return plan.scope == DrillScope::kEverything && !plan.awaits_takeover() &&
               phase >= DrillPhase::kFault;
    }
};

// The state without the probes, as JSON; and back. Times are kept from the start on, so that
// another process, whose clock began elsewhere, goes on with them.
[[nodiscard]] std::string state_json(const DrillResult& state);
[[nodiscard]] Result<DrillResult> read_state(std::string_view json, Instant now, WallTime wall);

// Probes from number `from` on that differ from what was noted before, in texts of a size that a
// record may have; and back into the log.
[[nodiscard]] std::vector<std::string> probes_json(
    const DrillLog& log, const std::vector<Probe>& noted, std::size_t from
);
[[nodiscard]] Status read_probes(std::string_view json, DrillLog& log);

}  // namespace sealane::topology
