#include "topology/drill/drill_run.hpp"

#include "common/client/admin.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/drill/drill_clients.hpp"
#include "topology/drill/drill_moves.hpp"
#include "topology/drill/drill_notes.hpp"
#include "topology/drill/far_drill.hpp"
#include "topology/drill/report.hpp"
#include "topology/drill/stored_probes.hpp"
#include "topology/links/kafka_standby.hpp"
#include "topology/links/link_fence.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/model/far_standby.hpp"
#include "topology/recovery/failover.hpp"
#include "topology/recovery/switchover.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kSetupLimit{30s};
constexpr Duration kLossLimit = 1h;  // whoever ends the primary by hand takes his time
constexpr Duration kFirstProbeLimit = 10s;
constexpr ResponseTimeout kMoveLimit{60s};
constexpr ResponseTimeout kResumeLimit{60s};
constexpr ResponseTimeout kCleanUpLimit{10s};
constexpr Duration kWatchStandbyEvery = 50ms;
constexpr Duration kLookForAbortEvery = 1s;
constexpr ResponseTimeout kLastLookForAbort{5s};

Error moved_meanwhile(const std::string& what) {
    return {kPrimaryHasMoved, what + ", so the drill has nothing to measure and cannot continue"};
}

Opened opened_at(const LinkStatus& state) {
    Opened opened;
    for (const kafka::MirrorLinkEnd& end : state.ends)
        opened.push_back(
            TopicPartition{end.topic, end.partition_index}.to_string() +
            (state.kept ? " from the source's offset " : " from offset ") +
            std::to_string(end.end_offset.value)
        );
    return opened;
}

class DrillSession {
 public:
    DrillSession(
        ClusterPool& pool,
        const Link& link,
        client::ClusterClient& primary,
        client::ClusterClient& standby,
        DrillResult state,
        DrillHooks hooks
    )
        : world_(primary.world()),
          pool_(pool),
          link_(link),
          primary_(primary),
          standby_(standby),
          hooks_(std::move(hooks)),
          result_(std::move(state)),
          notes_(standby, result_),
          background_(world_),
          has_opened_(world_.waits()),
          switching_(world_),
          losing_(world_),
          clients_(world_, result_.plan.probes, result_.log, [this] { return note_probes(); }) {}

    Task<Result<DrillResult>> run() {
        if (result_.plan.probes_follow_pair()) {
            const Pair* const pair = pool_.topology().find_pair(result_.plan.pair);
            if (pair == nullptr)
                co_return fail(
                    ErrorCode::kBadConfig, "the topology has no pair " + result_.plan.pair
                );
            clients_.use_pair(
                pair_client_options(pool_.topology(), *pair, hooks_.login),
                [pair, primary = pair->index_of(result_.plan.primary)](BrokerId node) {
                    return side_of_node(*pair, node) == primary;
                }
            );
        }
        if (result_.started_at_ms == 0) {
            result_.started_at_ms = world_.wall().ms;
            result_.log.times.start = world_.now();
            result_.log.times.killed = world_.now();
            result_.log.is_played = result_.plan.scope == DrillScope::kProbes &&
                                    result_.plan.move == DrillMove::kFailover;
        } else {
            ++result_.runs;
            is_begun_ = true;
            if (result_.phase == DrillPhase::kSettle && !result_.log.times.failback_ordered)
                co_await add_unwatched_outage();
            mark("the drill resumes: " + std::string(name_of(result_.phase)));
            if (result_.phase != DrillPhase::kSetUp)
                co_await learn_sent_probes(standby_, result_.plan.probes, result_.log);
            // Probes must be in flight when the fault strikes, or none could be lost.
            if (result_.phase == DrillPhase::kFault && loses_primary() &&
                co_await answers(primary_))
                result_.phase = DrillPhase::kBaseline;
        }
        Status status = co_await phases_until_dismissed();
        co_await clients_.stop();
        co_await switching_.join();
        co_await losing_.join();
        co_await background_.join();
        (void)co_await notes_.check_not_dismissed(kLastLookForAbort);
        if (is_dismissed()) status = co_await withdraw();
        if (status) {
            result_.findings = analyze(result_.log);
            status = co_await notes_.close(primary_, report_json(result_));
        }
        co_await notes_.stop();
        if (!status) co_return fail(status.error());
        co_return std::move(result_);
    }

 private:
    Task<Status> phases() {
        SEALANE_CO_CHECK(co_await begin_phase());
        SEALANE_CO_CHECK(co_await check_first_run(standby_, result_, world_.now() + kSetupLimit));
        while (result_.phase != DrillPhase::kEnded) {
            // While nobody can write, nothing waits for notes, except for the one that tells a
            // resumed drill that the failover was its own.
            const bool hurries = result_.phase == DrillPhase::kGoOn ||
                                 (result_.phase == DrillPhase::kMove && !orders_failover());
            if (hurries) {
                background_.spawn([this]() -> Task<void> { (void)co_await notes_.note(); });
            } else {
                SEALANE_CO_CHECK(co_await begin_phase());
            }
            if (hooks_.interrupted()) co_return fail(Error::stopped());
            SEALANE_CO_CHECK(co_await check_primary_unchanged());
            SEALANE_CO_CHECK(co_await run_phase());
            is_begun_ = false;
            result_.phase = static_cast<DrillPhase>(static_cast<int>(result_.phase) + 1);
        }
        co_return Status{};
    }

    // An abort stores its request, reads the phase, and raises the link's epoch. This takes the
    // opposite order, so the run sees the request, or the standby refuses the run's late order.
    Task<Status> begin_phase() {
        SEALANE_CO_CHECK(co_await notes_.note());
        if (result_.may_order_move()) {
            SEALANE_CO_TRY(
                const LinkStatus state,
                co_await link_state(pool_, link_, world_.now() + kSetupLimit)
            );
            link_epoch_ = state.epoch;
        }
        co_return co_await notes_.check_not_dismissed(kSetupLimit);
    }

    [[nodiscard]] bool is_dismissed() const { return !notes_.dismissal().empty(); }

    Task<Status> phases_until_dismissed() {
        is_signalled_ =
            std::exchange(hooks_.interrupted, [this] { return is_dismissed() || is_signalled_(); });
        runtime::TaskGroup watch(world_);
        watch.spawn([this, &watch]() -> Task<void> {
            while (!is_dismissed() && co_await watch.sleep(kLookForAbortEvery))
                (void)co_await notes_.check_not_dismissed(kLastLookForAbort);
            if (is_dismissed()) co_await cut_waits_short();
        });
        const Status ended = co_await phases();
        co_await watch.stop_and_join();
        co_return ended;
    }

    // The run may be waiting for a probe topic that no longer exists. An order that it has given
    // runs to its end.
    Task<void> cut_waits_short() {
        hooks_.tell("the drill " + notes_.dismissal() + " by another command; stopping");
        co_await background_.join();
        (void)co_await notes_.check_not_dismissed(kLastLookForAbort);
        (void)co_await notes_.withdraw();
        if (!switchover_ && !failover_ && !result_.log.times.failback_ordered)
            co_await pool_.stop();
    }

    Task<Status> withdraw() {
        (void)co_await notes_.withdraw();
        co_return fail(
            kDrillWasDismissed,
            result_.plan.probes.topic + " " + notes_.dismissal() + " by another command"
        );
    }

    [[nodiscard]] bool loses_primary() const {
        return result_.plan.scope == DrillScope::kEverything &&
               result_.plan.move == DrillMove::kFailover;
    }
    [[nodiscard]] bool orders_failover() const {
        return loses_primary() && !result_.plan.awaits_takeover();
    }

    [[nodiscard]] Error moved_by_operator() const {
        return moved_meanwhile(
            "an operator has ordered a switchover or a failover to " + result_.plan.standby
        );
    }

    // The witness's consent to the standby's present epoch. A switchover has none, and neither has
    // a link without a witness.
    Task<Result<std::optional<kafka::FailoverGrant>>> grant_of(std::int32_t epoch) {
        if (link_.pair.empty() || !link_.witness) co_return std::nullopt;
        const auto report = co_await standby_report(pool_, link_, world_.now() + kSetupLimit);
        if (!report)
            co_return fail(ErrorCode::kDeadlineExceeded, result_.plan.standby + " does not answer");
        if (report->takeover.grant.claim.authority_epoch != epoch) co_return std::nullopt;
        co_return report->takeover.grant;
    }

    // Whether an earlier run of this drill can have made the standby the primary.
    Task<Result<bool>> may_be_own_move(std::int32_t epoch) {
        if (!is_begun_ || result_.phase < DrillPhase::kFault) co_return false;
        SEALANE_CO_TRY(const auto grant, co_await grant_of(epoch));
        if (!loses_primary()) co_return !grant;
        if (result_.phase == DrillPhase::kFault) co_return false;
        if (result_.plan.awaits_takeover()) co_return grant && grant->automatic;
        co_return grant || !co_await answers(primary_);
    }

    Task<Status> check_primary_unchanged() {
        const bool is_due =
            result_.phase == DrillPhase::kFault || result_.phase > DrillPhase::kGoOn || is_begun_;
        if (result_.plan.standby_is_far && link_.from != result_.plan.primary)
            co_return fail(
                moved_meanwhile(link_.from.value + " has replaced " + result_.plan.primary)
            );
        if (result_.plan.scope == DrillScope::kProbes || !is_due ||
            result_.log.times.failback_ordered)
            co_return Status{};
        SEALANE_CO_TRY(
            const LinkStatus state, co_await link_state(pool_, link_, world_.now() + kSetupLimit)
        );
        if (result_.phase > DrillPhase::kMove) {
            if (!state.target_follows() && state.role() != ClusterRole::kFenced) co_return Status{};
            co_return fail(moved_meanwhile("an operator has failed back to " + result_.plan.primary)
            );
        }
        epoch_before_fault_ = state.authority_epoch;
        if (!state.is_taken() && !state.switching_over) co_return Status{};
        SEALANE_CO_TRY(const bool is_own, co_await may_be_own_move(state.authority_epoch));
        // Only the witness's grant of an automatic failover proves that no operator ordered it.
        result_.has_missed_order = !result_.plan.awaits_takeover();
        if (is_own) co_return Status{};
        if (!state.is_taken()) co_return fail(moved_by_operator());
        co_return fail(
            moved_meanwhile(result_.plan.standby + " took over while the drill was not watching")
        );
    }

    Task<Status> run_phase() {
        switch (result_.phase) {
            case DrillPhase::kSetUp:
                return set_up();
            case DrillPhase::kBaseline:
                return baseline();
            case DrillPhase::kFault:
                return fault();
            case DrillPhase::kMove:
                return move();
            case DrillPhase::kGoOn:
                return go_on();
            case DrillPhase::kSettle:
                return settle();
            case DrillPhase::kCount:
                return count();
            case DrillPhase::kCleanUp:
                return clean_up();
            case DrillPhase::kEnded:
            case DrillPhase::kAborted:
                break;
        }
        return nothing();
    }
    static Task<Status> nothing() { co_return Status{}; }

    // What is not noted now is noted with the next commit.
    Task<void> note_probes() { (void)co_await notes_.note_probes(); }

    void mark(std::string what) {
        hooks_.tell(what);
        result_.events.push_back({world_.now(), std::move(what)});
    }

    Task<Status> set_up() {
        const ProbePlan& probes = result_.plan.probes;
        hooks_.tell("creating topic " + probes.topic + " in " + result_.plan.primary);
        if (result_.plan.move == DrillMove::kSwitchover)
            SEALANE_CO_CHECK(
                co_await declare_if_kafka(pool_, link_.from.value, world_.now() + kSetupLimit)
            );
        client::Admin admin(primary_);
        client::NewTopic topic;
        topic.name = probes.topic;
        topic.partitions = probes.partitions;
        const Status made = co_await admin.create_topic(topic, world_.now() + kSetupLimit);
        if (!made && made.error().code() != ErrorCode::kTopicAlreadyExists) co_return made;
        hooks_.tell("waiting until the link replicates " + probes.topic);
        const Instant limit = world_.now() + kSetupLimit;
        client::Admin there(standby_);
        while (true) {
            const auto found = co_await there.describe_topic(probes.topic, limit);
            if (found && found->partitions.size() == static_cast<std::size_t>(probes.partitions))
                break;
            if (hooks_.interrupted()) co_return fail(Error::stopped());
            if (world_.now() >= limit) {
                co_return fail(
                    ErrorCode::kDeadlineExceeded,
                    "link " + result_.plan.link + " does not replicate topic " + probes.topic +
                        "; is it running, and do its topics include it?"
                );
            }
            co_await world_.sleep(100ms);
        }
        co_return Status{};
    }

    Task<Status> baseline() {
        const DrillPlan& plan = result_.plan;
        mark(
            "baseline: probes to " +
            (plan.probes_follow_pair() ? "pair " + plan.pair : plan.primary)
        );
        SEALANE_CO_CHECK(co_await clients_.begin(
            primary_.options(), standby_.options(), world_.now() + kSetupLimit
        ));
        const Instant end = world_.now() + result_.plan.baseline;
        const auto has_delivered = [this] {
            return clients_.writer().acknowledged() > 0 && clients_.reader().delivered() > 0;
        };
        while (world_.now() < (has_delivered() ? end : end + kFirstProbeLimit)) {
            if (hooks_.interrupted()) co_return fail(Error::stopped());
            co_await world_.sleep(50ms);
        }
        if (!has_delivered()) {
            co_return fail(
                ErrorCode::kDeadlineExceeded,
                "no probe was delivered before the fault; the primary was not stopped"
            );
        }
        result_.log.times.killed = world_.now();  // as far as anybody knows who goes on
        co_return Status{};
    }

    Task<Status> fault() {
        const DrillPlan& plan = result_.plan;
        DrillTimes& times = result_.log.times;
        if (!is_begun_) times.killed = world_.now();
        if (plan.move == DrillMove::kSwitchover) {
            mark(plan.primary + " begins the switchover");
            // The probes have the mirror's login, which Kafka's fence spares.
            if (link_.from_kafka && !is_begun_)
                co_await clients_.writer().finish(world_.now() + kSetupLimit);
            co_return Status{};
        }
        if (plan.awaits_takeover()) co_return co_await await_takeover_claim();
        if (result_.log.is_played) {
            mark("the probes' clients lose " + plan.primary);
            co_await clients_.lose_primary();
            co_await world_.sleep(plan.detection.silence);
        } else {
            SEALANE_CO_TRY(std::string done, co_await hooks_.lose_primary());
            mark(std::move(done));
            SEALANE_CO_CHECK(co_await await_silence());
            pool_.set_silent(plan.primary, {ErrorCode::kDeadlineExceeded, "it does not answer"});
            SEALANE_CO_CHECK(co_await plan_the_failover());
        }
        times.detected = world_.now();
        mark("detected the loss of " + plan.primary);
        co_return Status{};
    }

    [[nodiscard]] Instant outage_start() const {
        return start_of_outage(result_.log)
            .value_or(is_begun_ ? result_.log.times.killed : world_.now());
    }

    // Probes that waited while no run was sending them show no outage.
    void add_outages_between(Instant from, Instant to) {
        result_.log.times.other_outages +=
            stalled_between(result_.log, std::max(from, run_began_), to);
    }

    // If the new primary has elected leaders since it took over, it has failed while no run was
    // watching, or has ended the last run. All of that time then counts.
    Task<void> add_unwatched_outage() {
        const Instant limit = world_.now() + kSetupLimit;
        const TopicPartition probes{result_.plan.probes.topic, PartitionId(0)};
        const auto state = co_await link_state(pool_, link_, limit);
        if (!state || !result_.log.times.first_write) co_return;
        const auto opened =
            std::ranges::find(state->ends, probes.topic, &kafka::MirrorLinkEnd::topic);
        const auto leader = co_await standby_.leader(probes, limit);
        if (opened == state->ends.end() || opened->leader_epoch == kNoLeaderEpoch || !leader ||
            leader->epoch <= opened->leader_epoch)
            co_return;
        Instant watched = *result_.log.times.first_write;
        for (const Probe& probe : result_.log.probes)
            watched = std::max(watched, probe.acked.value_or(watched));
        result_.log.times.other_outages += world_.now() - watched;
        mark(
            result_.plan.standby +
            " has changed its leaders while the drill was not watching, so " +
            duration_text(world_.now() - watched) + " count as an outage"
        );
    }

    // The primary may have failed and recovered several times since the fault began.
    void note_last_outage() {
        const Instant start = outage_start();
        add_outages_between(std::exchange(result_.log.times.killed, start), start);
    }

    // A primary that has accepted no probe for this long should have been replaced.
    [[nodiscard]] bool is_overdue(Instant watched_since) const {
        const DrillPlan& plan = result_.plan;
        return world_.now() - watched_since >= kLossLimit ||
               world_.now() - std::max(outage_start(), watched_since) >=
                   plan.detection.silence + plan.lease + Duration(kMoveLimit);
    }

    Task<Status> await_silence() {
        const DrillPlan& plan = result_.plan;
        for (const Instant since = world_.now(); !is_overdue(since);) {
            const bool is_lost =
                co_await stays_silent(primary_, plan.detection, hooks_.interrupted);
            if (hooks_.interrupted()) co_return fail(Error::stopped());
            const auto state = co_await link_state(pool_, link_, world_.now() + kSetupLimit);
            if (state && (state->switching_over || state->authority_epoch != epoch_before_fault_))
                co_return fail(moved_by_operator());
            if (state && is_lost) {
                note_last_outage();
                co_return Status{};
            }
            co_await world_.sleep(plan.detection.interval);
        }
        co_return fail(
            ErrorCode::kDeadlineExceeded,
            "no failover was started, because " + plan.primary + " still answers or " +
                plan.standby +
                " does not. Only automatic failover replaces a primary that has failed in part"
        );
    }

    [[nodiscard]] Error no_takeover() const {
        return {
            ErrorCode::kDeadlineExceeded,
            result_.plan.standby + " has not taken over by itself; to see why, run: " +
                SuggestedCommand{"status", {result_.plan.pair}}.text()
        };
    }

    Task<void> lose_primary() {
        auto done = co_await hooks_.lose_primary();
        lose_outcome_ = done ? Status{} : fail(done.error());
        if (done) {
            mark(*std::move(done));
        } else if (result_.phase > DrillPhase::kFault) {
            mark(done.error().detail());
        }
    }

    // The primary may answer throughout, as it does when it is isolated or its disks are full. The
    // hook may outlast the takeover, in order to repair the fault.
    Task<Status> await_takeover_claim() {
        const DrillPlan& plan = result_.plan;
        losing_.spawn([this] { return lose_primary(); });
        hooks_.tell(
            "waiting until " + plan.standby + " takes over by itself; the lease of " +
            plan.primary + " lasts " + duration_text(plan.lease)
        );
        for (const Instant since = world_.now(); !is_overdue(since);) {
            co_await world_.sleep(kWatchStandbyEvery);
            if (hooks_.interrupted()) co_return fail(Error::stopped());
            SEALANE_CO_CHECK(lose_outcome_.value_or(Status{}));
            const auto state = co_await link_state(pool_, link_, world_.now() + kSetupLimit);
            if (!state || state->authority_epoch == epoch_before_fault_) continue;
            const auto grant = co_await grant_of(state->authority_epoch);
            if (!grant) continue;
            if (!*grant || !(*grant)->automatic) co_return fail(moved_by_operator());
            note_last_outage();
            result_.log.times.detected = world_.now();
            mark(plan.standby + " has detected the loss of " + plan.primary);
            co_return Status{};
        }
        co_return fail(no_takeover());
    }

    Task<Result<Opened>> await_takeover() {
        const Instant limit = world_.now() + result_.plan.lease + Duration(kMoveLimit);
        while (world_.now() < limit) {
            if (hooks_.interrupted()) co_return fail(Error::stopped());
            const auto state = co_await link_state(pool_, link_, limit);
            if (state && state->writes_at_target()) co_return opened_at(*state);
            co_await world_.sleep(kWatchStandbyEvery);
        }
        co_return fail(no_takeover());
    }

    // Fails if the link's mirrors still hear the primary: then only this machine has lost it.
    Task<Status> plan_the_failover() {
        SEALANE_CO_TRY(
            failover_, co_await plan_failover(pool_, link_, {}, world_.now() + kMoveLimit)
        );
        co_return Status{};
    }

    [[nodiscard]] Status check_own_order(bool is_ordered_already) const {
        if (is_ordered_already && !result_.has_missed_order) return fail(moved_by_operator());
        return {};
    }

    Task<Result<Opened>> fail_over() {
        if (!failover_) SEALANE_CO_CHECK(co_await plan_the_failover());
        SEALANE_CO_CHECK(check_own_order(failover_->has_begun));
        failover_->expected_epoch = link_epoch_;
        SEALANE_CO_TRY(
            const FailoverOutcome outcome,
            co_await run_failover(pool_, *failover_, world_.now() + kMoveLimit)
        );
        co_return outcome.promoted ? opened_partitions(*outcome.promoted) : Opened{};
    }

    // Returns when the standby accepts writes. The old primary rejoins while the probes move.
    Task<Result<Opened>> switch_over() {
        SEALANE_CO_TRY(
            switchover_, co_await plan_switchover(pool_, link_, world_.now() + kMoveLimit)
        );
        if (result_.phase == DrillPhase::kMove)
            SEALANE_CO_CHECK(check_own_order(switchover_->has_begun));
        switchover_->expected_epoch = link_epoch_;
        switching_.spawn([this] { return finish_switchover(); });
        while (!opened_) co_await has_opened_.wait_until(Instant::never());
        co_return *opened_;
    }

    Task<void> finish_switchover() {
        SwitchoverHooks hooks;
        // After an abort, an ordered switchover still needs its rejoin.
        hooks.interrupted = is_signalled_;
        hooks.opened = [this](const SwitchoverOutcome& outcome) {
            opened_ = opened_at(outcome.state);
            has_opened_.notify_all();
        };
        const auto outcome =
            co_await run_switchover(pool_, *switchover_, kMoveLimit, std::move(hooks));
        if (!outcome) opened_ = fail(outcome.error());
        has_opened_.notify_all();
        result_.primary_follows = outcome && outcome->source_follows;
    }

    Task<Status> move() {
        const DrillPlan& plan = result_.plan;
        Result<Opened> opened = fail(ErrorCode::kNone);
        if (plan.scope == DrillScope::kProbes) {
            const DrillClusters clusters{primary_, standby_, hooks_.interrupted};
            opened = co_await move_probes(
                clusters, plan.link, plan.probes.topic, world_.now() + kMoveLimit
            );
        } else if (plan.move == DrillMove::kSwitchover) {
            opened = co_await switch_over();
        } else if (plan.awaits_takeover()) {
            opened = co_await await_takeover();
        } else {
            opened = co_await fail_over();
        }
        if (!opened) co_return fail(opened.error());
        result_.promoted = *std::move(opened);
        result_.log.times.promoted = world_.now();
        mark(
            plan.awaits_takeover() ? plan.standby + " has taken over" : "promoted " + plan.standby
        );
        co_return Status{};
    }

    Task<Status> go_on() {
        const Instant limit = world_.now() + kResumeLimit;
        SEALANE_CO_CHECK(co_await clients_.move(standby_.options(), limit));
        DrillTimes& times = result_.log.times;
        while (!times.first_write || !times.first_read) {
            if (!times.first_write && clients_.writer().first_ack_by_standby()) {
                times.first_write = clients_.writer().first_ack_by_standby();
                // A pair's clients can find the new primary before the drill does.
                if (times.promoted) times.promoted = std::min(*times.promoted, *times.first_write);
                mark("producers resume at " + result_.plan.standby);
            }
            if (!times.first_read && clients_.reader().first_new()) {
                times.first_read = clients_.reader().first_new();
                mark("consumers resume at " + result_.plan.standby);
            }
            if (is_dismissed()) co_return fail(Error::stopped());
            if (world_.now() >= limit) {
                co_return fail(
                    ErrorCode::kDeadlineExceeded,
                    "clients did not resume at " + result_.plan.standby + " within a minute"
                );
            }
            co_await world_.sleep(2ms);
        }
        co_return Status{};
    }

    Task<void> let_probes_run() {
        const Instant end = world_.now() + result_.plan.after;
        while (world_.now() < end && !hooks_.interrupted()) co_await world_.sleep(50ms);
    }

    Task<Status> fail_back() {
        const DrillPlan& plan = result_.plan;
        DrillTimes& times = result_.log.times;
        if (!times.failback_ordered) {
            if (!switchover_) SEALANE_CO_CHECK(co_await switch_over());
            co_await switching_.join();
            result_.refused = co_await refuses_writers(primary_, plan.probes.topic);
        }
        mark(plan.standby + " begins the failback");
        SEALANE_CO_CHECK(
            co_await switch_back_from_far(pool_, link_, result_, notes_, hooks_.interrupted)
        );
        const std::vector<Probe>& probes = result_.log.probes;
        const std::size_t next = probes.size();
        const Instant limit = world_.now() + kResumeLimit;
        while (probes.size() <= next || !probes[next].acked) {
            if (hooks_.interrupted()) co_return fail(Error::stopped());
            if (world_.now() >= limit)
                co_return fail(
                    ErrorCode::kDeadlineExceeded,
                    "clients did not resume at " + plan.primary + " within a minute"
                );
            co_await world_.sleep(20ms);
        }
        times.failback_ended = probes[next].acked;
        mark("producers resume at " + plan.primary);
        co_await let_probes_run();
        co_return Status{};
    }

    Task<Status> settle() {
        SEALANE_CO_CHECK(co_await clients_.move(standby_.options(), world_.now() + kResumeLimit));
        co_await let_probes_run();
        if (result_.plan.fails_back()) SEALANE_CO_CHECK(co_await fail_back());
        co_await losing_.join();
        if (is_dismissed()) co_return fail(Error::stopped());
        hooks_.tell("waiting for the last acknowledgements");
        co_await clients_.writer().finish(world_.now() + kResumeLimit);
        const DrillTimes& times = result_.log.times;
        add_outages_between(
            times.first_write.value_or(run_began_), times.failback_ordered.value_or(world_.now())
        );
        if (times.failback_ended) add_outages_between(*times.failback_ended, world_.now());
        // The reader has until its position reaches the end; then everything is counted.
        const Instant limit = world_.now() + kResumeLimit;
        while (world_.now() < limit && !all_acknowledged_since_the_move_are_delivered())
            co_await world_.sleep(20ms);
        co_return Status{};
    }

    [[nodiscard]] bool all_acknowledged_since_the_move_are_delivered() const {
        for (const Probe& probe : result_.log.probes) {
            const bool is_kept = !probe.acked_by_primary || result_.plan.fails_back();
            if (probe.acked && is_kept && probe.delivered == 0) return false;
        }
        return true;
    }

    Task<Status> count() {
        const DrillPlan& plan = result_.plan;
        hooks_.tell("reading every probe on " + (plan.fails_back() ? plan.primary : plan.standby));
        SEALANE_CO_TRY(
            result_.log.stored,
            co_await read_stored_probes(
                plan.fails_back() ? primary_ : standby_, plan.probes, world_.now() + kResumeLimit
            )
        );
        if (plan.can_refuse && !plan.fails_back())
            result_.refused = co_await refuses_writers(primary_, plan.probes.topic);
        result_.log.times.end = world_.now();
        mark("verified");
        co_return Status{};
    }

    Task<Result<bool>> has_rejoined() {
        const Instant limit = world_.now() + kCleanUpLimit;
        SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool_, link_, limit));
        co_return co_await follows_target(pool_, link_, state, limit);
    }

    Task<Status> clean_up() {
        const DrillPlan& plan = result_.plan;
        if (const Pair* const pair = pool_.topology().find_pair(link_.far_pair)) {
            co_await remove_probes_of_members(
                pool_, *pair, plan.probes.topic, world_.now() + kSetupLimit
            );
            co_return Status{};
        }
        const bool swaps_roles =
            plan.scope == DrillScope::kEverything && plan.move == DrillMove::kSwitchover;
        // A resumed drill reruns the switchover, which then only lets the old primary rejoin.
        if (swaps_roles && !switchover_) SEALANE_CO_CHECK(co_await switch_over());
        co_await switching_.join();
        const bool has_survived = plan.awaits_takeover() && co_await answers(primary_);
        if (has_survived) result_.primary_follows = (co_await has_rejoined()).value_or(false);
        if (plan.leaves_topic) co_return Status{};
        // The new primary goes first, or the reverse link would replicate the topic again.
        const bool is_reversed = swaps_roles || has_survived;
        co_await remove_probes(
            is_reversed ? standby_ : primary_,
            is_reversed ? primary_ : standby_,
            plan.probes.topic,
            world_.now() + kCleanUpLimit
        );
        co_return Status{};
    }

    runtime::World& world_;
    ClusterPool& pool_;
    const Link& link_;
    client::ClusterClient& primary_;
    client::ClusterClient& standby_;
    DrillHooks hooks_;
    DrillResult result_;
    DrillNotes notes_;
    runtime::TaskGroup background_;
    std::optional<FailoverPlan> failover_;
    std::optional<SwitchoverPlan> switchover_;
    std::optional<Result<Opened>> opened_;  // by the switchover
    runtime::Event has_opened_;
    runtime::TaskGroup switching_;
    std::optional<Status> lose_outcome_;  // nothing: the hook has not returned
    runtime::TaskGroup losing_;
    std::int32_t epoch_before_fault_ = 0;
    Instant run_began_ = world_.now();
    DrillClients clients_;
    std::int32_t link_epoch_ = -1;
    std::function<bool()> is_signalled_;  // hooks_.interrupted also reports a dismissal
    bool is_begun_ = false;               // the phase, by an earlier run of the tool
};

}  // namespace

Task<Result<DrillResult>> run_drill(
    ClusterPool& pool, const Link& link, DrillResult state, DrillHooks hooks
) {
    if (!state.plan.standby_is_far && far_link_of(pool.topology(), link) != nullptr)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "drills support a far standby only if its pair names it with far_standby. Nothing was "
            "changed"
        );
    // The pair's other cluster would not be fenced. No application writes the probe topic.
    if (const Pair* const pair = source_pair_of(pool.topology(), link);
        pair != nullptr && !is_far_link(link) && state.plan.scope != DrillScope::kProbes)
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + link.name.value + " reads only one cluster of pair " + pair->name.value +
                ", so a drill cannot move its topics. Nothing was changed. To test it, run: " +
                SuggestedCommand{"drill run", {}, {{"link", link.name.value}, {"rehearse"}}}.text()
        );
    SEALANE_CO_TRY(client::ClusterClient* const primary, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const standby, pool.get(link.to.value));
    DrillSession drill(pool, link, *primary, *standby, std::move(state), std::move(hooks));
    co_return co_await drill.run();
}

}  // namespace sealane::topology
