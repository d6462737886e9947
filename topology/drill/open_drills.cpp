// Drills that the clusters know: one that goes on, and how it is given up.

#include "common/client/admin.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/drill/drill_notes.hpp"
#include "topology/drill/drill_run.hpp"
#include "topology/drill/far_drill.hpp"
#include "topology/drill/stored_probes.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/link_lease.hpp"
#include "topology/links/pair_status.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/switchover.hpp"

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr Duration kLongestWaitForWrites = 10s;
constexpr ResponseTimeout kStatusTimeout{3s};
constexpr Duration kReadStatusEvery = 500ms;

bool is_open_drill_of(const std::string& link, const DrillResult& state) {
    return state.plan.link == link && state.phase != DrillPhase::kEnded &&
           state.phase != DrillPhase::kAborted;
}

// Returns a run that was open when `own` entered the journal.
std::optional<DrillResult> earlier_run(
    const std::vector<DrillJournal::Entry>& entries, const DrillResult& own, runtime::World& world
) {
    std::map<std::string, DrillResult> open;
    for (const auto& [key, text] : entries) {
        if (key.contains('/')) continue;
        open.erase(key);
        auto state = read_state(text.value_or(""), world.now(), world.wall());
        if (!state || !is_open_drill_of(own.plan.link, *state)) continue;
        if (key != own.plan.probes.topic) {
            open.emplace(key, *std::move(state));
        } else if (state->runs == own.runs) {
            if (state->host != own.host || state->process != own.process) return *std::move(state);
            break;
        }
    }
    if (open.empty() || own.phase != DrillPhase::kSetUp) return std::nullopt;
    return open.begin()->second;
}

}  // namespace

Task<Status> check_first_run(
    client::ClusterClient& standby, const DrillResult& state, Instant deadline
) {
    DrillJournal journal(standby);
    Offset from = kNoOffset;
    const auto entries = co_await journal.read_on(from, deadline);
    const auto other = entries ? earlier_run(*entries, state, standby.world()) : std::nullopt;
    if (other && other->plan.probes.topic != state.plan.probes.topic) {
        std::vector<DrillJournal::Entry> removal{{state.plan.probes.topic, std::nullopt}};
        (void)co_await journal.write(std::move(removal), deadline);
    }
    co_await journal.stop();
    if (!entries) co_return fail(entries.error());
    if (!other) co_return Status{};
    co_return fail(
        kOtherDrillRuns,
        other->plan.probes.topic + " is already running, in process " +
            std::to_string(other->process) + " on " + other->host
    );
}

Task<Result<std::optional<DrillResult>>> find_open_drill(
    client::ClusterClient& standby, std::string link, Instant deadline
) {
    runtime::World& world = standby.world();
    DrillJournal journal(standby);
    const auto entries = co_await journal.read(deadline);
    co_await journal.stop();
    if (!entries) co_return fail(entries.error());
    std::string newest;
    std::int64_t begun = 0;
    for (const auto& [key, text] : *entries) {
        if (key.contains('/')) continue;
        const auto state = read_state(text, world.now(), world.wall());
        const bool open = state && is_open_drill_of(link, *state);
        if (!open || state->started_at_ms < begun) continue;
        newest = key;
        begun = state->started_at_ms;
    }
    if (newest.empty()) co_return std::nullopt;
    co_return drill_from(*entries, newest, world.now(), world.wall());
}

namespace {

// Returns the drill's state from after the request, which every later phase of a live run sees.
Task<Result<DrillResult>> request_abort(
    DrillJournal& journal, runtime::World& world, std::string drill, Instant deadline
) {
    std::vector<DrillJournal::Entry> request{{abort_key(drill), "{}"}};
    SEALANE_CO_CHECK(co_await journal.write(std::move(request), deadline));
    SEALANE_CO_TRY(const auto entries, co_await journal.read(deadline));
    SEALANE_CO_TRY(auto state, drill_from(entries, drill, world.now(), world.wall()));
    if (state && state->phase < DrillPhase::kEnded) co_return *std::move(state);
    co_return fail(
        ErrorCode::kInvalidRequest,
        drill + " has ended meanwhile; see: " + SuggestedCommand{"drill list"}.text()
    );
}

// Returns what the abort cannot prevent, or an empty text.
Task<Result<std::string>> void_drill_orders(
    ClusterPool& pool, const Link& link, const DrillResult& drill, Instant deadline
) {
    if (!drill.may_order_move()) co_return "";
    const auto voided = co_await order_link(pool, link, kafka::kLinkVoidOrders, deadline);
    if (voided) co_return "";
    if (voided.error().code() != ErrorCode::kInvalidRequest) co_return fail(voided.error());
    co_return "; " + link.to.value + " runs an earlier version, so a suspended run on " +
        drill.host + " can still change the primary";
}

// Returns the link's state without a switchover in progress. The standby may open first.
Task<Result<LinkStatus>> end_drill_switchover(
    ClusterPool& pool,
    const Link& link,
    const DrillResult& drill,
    bool source_answers,
    Instant deadline
) {
    SEALANE_CO_TRY(LinkStatus state, co_await link_state(pool, link, deadline));
    // An earlier abort may have ended the switchover at the standby, but not lifted the fence.
    const bool may_be_fenced = drill.may_order_move() &&
                               drill.plan.move == DrillMove::kSwitchover && source_answers &&
                               state.role() == ClusterRole::kStandby;
    if (!(state.switching_over || may_be_fenced) || drill.plan.scope == DrillScope::kProbes)
        co_return state;
    const auto aborted = co_await abort_switchover(pool, link, {}, deadline);
    SEALANE_CO_TRY(state, co_await link_state(pool, link, deadline));
    const bool must_accept_writes = source_answers && !state.has_taken_over();
    if (!aborted && (state.switching_over || must_accept_writes)) co_return fail(aborted.error());
    co_return state;
}

// Synchronous writes at the new primary wait for the switchover's rejoin.
Task<void> finish_drill_switchover(ClusterPool& pool, const Link& link, Instant deadline) {
    const auto plan = co_await plan_switchover(pool, link, deadline);
    if (plan && plan->has_begun)
        (void)co_await run_switchover(pool, *plan, (deadline - pool.world().now()) / 3);
}

// Returns nothing unless the primary reports that it replicates synchronously.
Task<std::optional<kafka::SyncPhase>> sync_phase_at(
    client::ClusterClient& primary, const Link& link, Instant deadline
) {
    const auto pair = co_await primary.send_any(kafka::DescribePairRequest{link.pair}, deadline);
    if (!pair || pair->error_code != ErrorCode::kNone || !pair->sync.state.is_on())
        co_return std::nullopt;
    co_return pair->sync.state.phase();
}

// Reports outlive a mirror by seconds, so this waits for the standby as an offset commit does.
Task<bool> standby_confirms(client::ClusterClient& primary, const Link& link) {
    kafka::DescribePairRequest request{link.pair};
    request.awaited.push_back({kafka::kOffsetsCommitted});
    const auto response =
        co_await primary.send_any(std::move(request), primary.world().now() + kStatusTimeout);
    co_return response && response->error_code == ErrorCode::kNone;
}

// A primary needs its lease. In a synchronous pair it also needs its standby, unless it is alone.
Task<bool> acknowledges_writes(ClusterPool& pool, const Link& outward) {
    const Instant limit = pool.world().now() + kStatusTimeout;
    if (outward.lease && (co_await lease_status(pool, outward, limit)).has_expired())
        co_return false;
    if (outward.synchronous.include.empty()) co_return true;
    client::ClusterClient& primary = **pool.get(outward.from.value);
    const auto phase = co_await sync_phase_at(primary, outward, limit);
    if (phase == kafka::SyncPhase::kInSync) co_return co_await standby_confirms(primary, outward);
    co_return phase == kafka::SyncPhase::kAlone;
}

// `link` leads from the primary.
Task<AbortedDrill> with_write_check(
    ClusterPool& pool, const Link& link, std::string text, Instant deadline
) {
    runtime::World& world = pool.world();
    const Instant limit =
        world.now() + std::min<Duration>(kLongestWaitForWrites, (deadline - world.now()) / 3);
    for (;;) {
        if (co_await acknowledges_writes(pool, link)) co_return AbortedDrill{text};
        if (world.now() >= limit) break;
        co_await world.sleep(kReadStatusEvery);
    }
    co_return AbortedDrill{
        text + ", but the standby is not seen to confirm writes, so they may wait; see: " +
            SuggestedCommand{"status"}.text(),
        true
    };
}

Task<Result<AbortedDrill>> settle_takeover(
    ClusterPool& pool,
    const Link& link,
    const DrillResult& drill,
    bool source_answers,
    Instant deadline
) {
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    const bool is_switchover = drill.may_order_move() && drill.plan.move == DrillMove::kSwitchover;
    if (is_switchover && source_answers) co_await finish_drill_switchover(pool, link, deadline);
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    if (!state.writes_at_target())
        co_return AbortedDrill{
            to + " has not finished taking over; see: " + SuggestedCommand{"status"}.text(), true
        };
    const std::string moved = "clients write to " + to + ", which had taken over; ";
    if (source_answers && (co_await follows_target(pool, link, state, deadline)).value_or(false)) {
        // The new primary goes first, or the reverse link would replicate the topic again.
        co_await remove_probes(**pool.get(to), **pool.get(from), drill.plan.probes.topic, deadline);
        co_return co_await with_write_check(
            pool, *reverse_link(pool.topology(), link), moved + from + " follows it", deadline
        );
    }
    const std::string rejoin = "to let " + from + " follow: " + suggested_rejoin(link).text();
    if (link.synchronous.include.empty() ||
        co_await sync_phase_at(**pool.get(to), link, deadline) == kafka::SyncPhase::kAlone)
        co_return AbortedDrill{moved + rejoin};
    co_return AbortedDrill{
        to + " has taken over, but its synchronous writes wait for " + from + " (see " +
            SuggestedCommand{"status"}.text() + "); " + rejoin,
        true
    };
}

// Aborts what can be aborted, and says which cluster is the primary.
Task<Result<AbortedDrill>> settle_link(
    ClusterPool& pool, const Link& link, const DrillResult& drill, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    const bool source_answers = co_await answers(*source);
    const std::string stays = source_answers
                                  ? "clients write to " + link.from.value + " as before"
                                  : link.from.value + " is still the primary, but does not answer";
    SEALANE_CO_TRY(
        const LinkStatus state,
        co_await end_drill_switchover(pool, link, drill, source_answers, deadline)
    );
    if (state.has_taken_over())
        co_return co_await settle_takeover(pool, link, drill, source_answers, deadline);
    const bool may_be_down = drill.plan.scope == DrillScope::kEverything &&
                             drill.plan.move == DrillMove::kFailover &&
                             drill.phase >= DrillPhase::kFault;
    AbortedDrill end{stays, !link.synchronous.include.empty()};
    if (source_answers) end = co_await with_write_check(pool, link, stays, deadline);
    if (may_be_down)
        end.text +=
            "; start it again if the drill has stopped it. The abort does not end a --lose "
            "command that still runs";
    co_return end;
}

}  // namespace

Task<Result<AbortedDrill>> abort_drill(
    ClusterPool& pool, const Link& link, std::string drill, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const primary, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const standby, pool.get(link.to.value));
    DrillJournal journal(*standby);
    auto state = co_await request_abort(journal, pool.world(), drill, deadline);
    co_await journal.stop();
    SEALANE_CO_CHECK(state);
    const Link& ordered =
        state->log.times.failback_ordered ? *reverse_link(pool.topology(), link) : link;
    SEALANE_CO_TRY(const auto risk, co_await void_drill_orders(pool, ordered, *state, deadline));
    SEALANE_CO_TRY(AbortedDrill end, co_await settle_link(pool, ordered, *state, deadline));
    if (const Pair* const pair = pool.topology().find_pair(link.far_pair)) {
        co_await remove_probes_of_members(pool, *pair, drill, deadline);
        if ((co_await pair_direction(pool, *pair, deadline)).far_writes)
            end.text +=
                ". To fail back, run: " +
                SuggestedCommand{"pair switchover", {link.far_pair, link.from.value}}.text();
    } else {
        co_await remove_probes(*primary, *standby, drill, deadline);
    }
    state->phase = DrillPhase::kAborted;
    state->events.push_back({pool.world().now(), end.text + risk});
    DrillNotes notes(*standby, *state);
    const Status closed = co_await notes.close(*primary, "");
    co_await notes.stop();
    SEALANE_CO_CHECK(closed);
    end.text = drill + " is aborted: " + end.text + risk;
    client::Admin admin(*standby);
    const auto topic = co_await admin.describe_topic(drill, deadline);
    const bool is_gone = !topic && topic.error().code() == ErrorCode::kUnknownTopicOrPartition;
    if (is_gone && co_await answers(*primary)) co_return end;
    const std::string& holder = is_gone ? link.from.value : link.to.value;
    end.text += std::string("\nIts probe topic ") + (topic ? "remains" : "may remain") +
                ". When both clusters work, run: " +
                SuggestedCommand{
                    "topic delete",
                    {drill},
                    {link.pair.empty() ? CommandFlags::value_type{"cluster", holder}
                                       : CommandFlags::value_type{"pair", link.pair}}
                }.text();
    co_return end;
}

}  // namespace sealane::topology
