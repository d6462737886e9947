#include "tests/simulation/scenario/operations.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "tests/simulation/scenario/forked_trial.hpp"
#include "tests/simulation/scenario/operations_judge.hpp"
#include "tests/simulation/scenario/operations_sites.hpp"
#include "tests/simulation/scenario/recovery_commands.hpp"
#include "tests/simulation/scenario/topology_servers.hpp"
#include "topology/rules/rules.hpp"

#include <algorithm>

namespace sealane::simulation {
namespace {

using runtime::Task;
using Place = Administrator::Place;

// Faults and outages end within 25 s of a round's start.
constexpr Duration kJobLimit = 90s;
constexpr Duration kTrialLimit = 30s;
constexpr Duration kAgreementLimit = 45s;
// Longer than the 2 s after which a mirror looks at the topics of its source again.
constexpr Duration kLinksLookAgain = 3s;

OperationsPlan operations_plan(std::uint64_t seed, const ScenarioOptions& options) {
    OperationsPlan plan = draw_operations(seed, options.brokers, options.faults);
    plan.omit(Omissions::parse(options.without).value_or(Omissions{}));
    return plan;
}

// A cluster is the standby only once its mirror has learned of the reverse links. Until then it is
// the target of a one-way link, which may create any topic.
Task<Status> expect_standby(client::ClusterClient& cluster) {
    SEALANE_CO_TRY(
        const auto known,
        co_await cluster.send_any(kafka::MirrorLinksRequest{}, cluster.world().now() + 10s)
    );
    for (const auto& link : known.links)
        if (link.kind == kafka::kReplicaLink && link.reverse_scopes.empty())
            co_return fail(ErrorCode::kBusy, "link " + link.name + " has no reverse link");
    co_return Status{};
}

// The first violation ends a run: after it, every step does nothing.
class OperationsRun {
 public:
    OperationsRun(std::uint64_t seed, const ScenarioOptions& options)
        : plan_(operations_plan(seed, options)), sites_(seed, plan_, options) {
        result_.seed = seed;
        result_.plan = plan_.describe();
        result_.notes = std::to_string(plan_.rounds.size()) + " rounds, " + result_.plan.front();
        for (const std::string& name : plan_.teams) teams_[name].name = name;
    }

    ScenarioResult run() {
        set_up();
        for (const Round& round : plan_.rounds) {
            if (!failed()) play(round);
            if (!failed()) quiet_moment(round);
        }
        // A link may damage a cluster some seconds after both clusters agreed.
        if (!failed()) sites_.simulator().run_for(kLinksLookAgain);
        await_agreement();
        result_.acknowledged = sites_.acknowledged();
        sites_.finish(result_);
        return std::move(result_);
    }

 private:
    using AdminAction = std::function<Task<Status>(Administrator&)>;

    [[nodiscard]] bool failed() const { return !result_.violations.empty(); }
    void violation(std::string kind, std::string detail) {
        result_.violations.push_back({std::move(kind), std::move(detail)});
    }
    void run_jobs(const std::vector<Job>& jobs, const char* property = "no-progress") {
        if (failed()) return;
        const Status done = sites_.run(jobs, in_trial_ ? kTrialLimit : kJobLimit);
        if (!done) violation(in_trial_ ? "no-failover" : property, done.error().detail());
    }

    Job client_job(
        const std::string& what,
        const std::string& cluster,
        std::function<Task<Status>(client::ClusterClient&)> action
    ) {
        client::ClientOptions options = client_of(sites_.topology(), cluster);
        // A request that was given up must not take effect after a later one.
        options.request_timeout = 30s;
        auto attempt = [options, action = std::move(action)](SimWorld& world) -> Task<Status> {
            client::ClusterClient client(world, options);
            const Status status = co_await action(client);
            co_await client.stop();
            co_return status;
        };
        return {what + " at " + cluster, kAdminHost, std::move(attempt)};
    }
    Job admin_job(
        const std::string& what,
        const std::string& cluster,
        AdminAction action,
        Place place = Place::kPrimary
    ) {
        return client_job(
            what,
            cluster,
            [this, place, action = std::move(action)](client::ClusterClient& client
            ) -> Task<Status> {
                Administrator administrator(client, ledger_, place);
                const Status status = co_await action(administrator);
                co_return place == Place::kUnsure ? Status{} : status;
            }
        );
    }
    Job work_job(const Work& work, Place place = Place::kPrimary) {
        Job job = admin_job(
            to_string(work),
            teams_.at(team_of(work.topic)).primary,
            [work](Administrator& administrator) { return administrator.perform(work); },
            place
        );
        job.delay = work.pause;
        return job;
    }
    // `report` receives the outcome of the attempt that succeeds.
    Job command_job(RecoveryCommand command, const std::string& link, CommandReport& report) {
        auto attempt = [this, command, link, &report](SimWorld& world) -> Task<Status> {
            const topology::Topology& topology = sites_.topology();
            SEALANE_CO_TRY(
                report,
                co_await run_recovery_command(world, topology, *topology.find_link(link), command)
            );
            co_return Status{};
        };
        return {std::string(name_of(command)) + " " + link, kOperatorHost, std::move(attempt)};
    }
    CommandReport run_command(
        RecoveryCommand command, const std::string& link, std::vector<Job> beside = {}
    ) {
        CommandReport report;
        beside.push_back(command_job(command, link, report));
        run_jobs(beside, command == RecoveryCommand::kStatus ? "unhealthy-link" : "refused");
        return report;
    }

    void set_up() {
        for (const topology::Finding& finding : topology::judge(sites_.topology()))
            if (finding.severity == topology::Severity::kError)
                violation("refused", to_string(finding, sites_.topology().file));
        const auto create = [](const std::string& topic) {
            return Work{Work::Kind::kCreate, 0, topic, "", 1};
        };
        for (const std::string& team : plan_.teams) {
            run_jobs({work_job(create(log_topic(team)))});
            run_jobs({work_job(create(compacted_topic(team)))});
        }
        if (plan_.has_edge) {
            ledger_.model.change({kEdgeTopic}, 1);
            run_jobs({client_job("create", "edge", [](client::ClusterClient& edge) -> Task<Status> {
                client::Admin admin(edge);
                co_return co_await admin.create_topic(
                    {kEdgeTopic, 1, 1, {}}, edge.world().now() + 10s
                );
            })});
        }
        sites_.start_groups();
        await_agreement();
        run_jobs({client_job("wait for the reverse links", "beta", expect_standby)}, "two-writers");
    }

    // Fixes the partition count that kGrow asks for, so that a repeated attempt asks for the same.
    Work resolved(Work work) const {
        if (work.kind == Work::Kind::kGrow)
            work.value =
                std::max<std::int64_t>(*ledger_.model.possible({work.topic}).rbegin(), 1) + 1;
        return work;
    }
    // Runs `beside` at the same time as the first request of the work.
    void do_work(
        Work work,
        bool standby_follows,
        std::vector<Job> beside = {},
        const std::function<void()>& after_beside = [] {}
    ) {
        TeamState& team = teams_.at(team_of(work.topic));
        if (work.kind == Work::Kind::kWriteToStandby) return write_to_standby(team, work.topic);
        const bool recreates = work.kind == Work::Kind::kRecreate;
        if (recreates) work.kind = Work::Kind::kDelete;
        beside.push_back(work_job(resolved(work)));
        run_jobs(beside, "refused");
        after_beside();
        if (work.kind != Work::Kind::kDelete) return;
        team.stale_copies.insert(work.topic);
        if (recreates) {
            work.kind = Work::Kind::kCreate;
            run_jobs({work_job(work)}, "refused");
        }
        if (standby_follows && work.value == 1) delete_stale_copies(team);
    }
    // A link never deletes a topic: it stops, and asks the operator to delete the copy.
    void delete_stale_copies(TeamState& team) {
        for (const std::string& topic : std::exchange(team.stale_copies, {}))
            run_jobs(
                {admin_job(
                    "delete the copy of " + topic,
                    team.standby(),
                    [topic](Administrator& admin) { return admin.delete_copy(topic); }
                )},
                "refused"
            );
    }
    void expect_refusal(const TeamState& team, const std::string& topic) {
        run_jobs({admin_job(
            "try to write to " + topic,
            team.standby(),
            [this, topic](Administrator& admin) -> Task<Status> {
                if (co_await admin.accepts_record(topic))
                    violation("two-writers", "the standby has accepted a record for " + topic);
                co_return Status{};
            }
        )});
    }
    void write_to_standby(TeamState& team, const std::string& topic) {
        expect_refusal(team, topic);
        sites_.simulator().run_for(kLinksLookAgain);
        team.stale_copies.insert(topic);
        delete_stale_copies(team);
    }
    void expect_writable(const TeamState& team) {
        run_jobs(
            {admin_job(
                "write to every partition of team " + team.name,
                team.primary,
                [&team](Administrator& admin) { return admin.write_everywhere(team.name); }
            )},
            "read-only"
        );
    }

    void swap_roles(TeamState& team) {
        team.primary = team.standby();
        sites_.move_groups(team.name, team.primary);
    }
    void fail_over(TeamState& team, std::vector<Job> beside = {}) {
        const std::string link = replica_link(team.name, team.primary);
        team.exact_loss =
            run_command(RecoveryCommand::kFailover, link, std::move(beside)).exact_loss;
        ++team.failovers;
        // Those copies are the primary's topics now.
        team.stale_copies.clear();
        ledger_.model.failed_over(team.name);
        swap_roles(team);
    }
    // Returns whether the team's old primary still has to rejoin.
    bool recover(const Round& round, TeamState& team, std::vector<Job> beside) {
        if (round.kind == Round::Kind::kFailover || round.kind == Round::Kind::kFailoverAndBack) {
            fail_over(team, std::move(beside));
            return true;
        }
        delete_stale_copies(team);
        const std::string link = replica_link(team.name, team.primary);
        if (round.kind == Round::Kind::kRehearsal ||
            round.kind == Round::Kind::kProbeFailoverDrill) {
            const bool rehearses = round.kind == Round::Kind::kRehearsal;
            run_command(
                rehearses ? RecoveryCommand::kRehearsal : RecoveryCommand::kProbeFailoverDrill,
                link,
                std::move(beside)
            );
            return false;
        }
        const bool drills = round.kind == Round::Kind::kSwitchoverDrill;
        const CommandReport report = run_command(
            drills ? RecoveryCommand::kSwitchoverDrill : RecoveryCommand::kSwitchover,
            link,
            std::move(beside)
        );
        swap_roles(team);
        if (!report.source_follows && !drills && round.faults.empty() && !failed())
            violation("not-following", "the old primary does not follow after switchover " + link);
        return !report.source_follows;
    }

    // Returns the links that need a rejoin, by team. The administrator cannot know which cluster
    // received the work that overlapped the operation, and repeats it at the new primary.
    std::map<std::string, std::string> run_operation(const Round& round) {
        std::vector<Work> overlapping;
        std::vector<Job> beside;
        for (const Work& work : round.during) {
            overlapping.push_back(resolved(work));
            beside.push_back(work_job(overlapping.back(), Place::kUnsure));
        }
        std::map<std::string, std::string> rejoins;
        for (const std::string& name : round.teams) {
            if (round.kind == Round::Kind::kNone) break;
            TeamState& team = teams_.at(name);
            const std::string link = replica_link(name, team.primary);
            if (recover(round, team, std::exchange(beside, {}))) rejoins[name] = link;
        }
        for (const Work& work : overlapping) run_jobs({work_job(work)}, "refused");
        return rejoins;
    }
    void play(const Round& round) {
        std::map<std::string, std::string> primaries;
        for (const auto& [name, team] : teams_) primaries[name] = team.primary;
        const std::string struck = primaries.at(round.teams.front());
        const bool isolates = round.outage == Round::Outage::kIsolated;
        sites_.start_writers(primaries);
        sites_.start_faults(round.faults);
        sites_.simulator().run_for(500ms);
        if (isolates) sites_.start_outage(struck, round.outage, round.outage_lasts);
        for (const Work& work : round.before) do_work(work, true);
        if (!isolates && round.outage != Round::Outage::kNone)
            sites_.start_outage(struck, round.outage, round.outage_lasts);

        const auto rejoins = run_operation(round);
        for (const Work& work : round.after) do_work(work, !rejoins.contains(team_of(work.topic)));
        if (round.kind == Round::Kind::kFailoverAndBack) {
            for (const std::string& name : round.teams) {
                fail_over(teams_.at(name));
                teams_.at(name).ever_abandoned_standby = true;
            }
        }
        std::deque<CommandReport> reports;
        std::vector<Job> jobs;
        for (const auto& [name, link] : rejoins)
            jobs.push_back(command_job(RecoveryCommand::kRejoin, link, reports.emplace_back()));
        // A rejoin ends between the two steps of a recreation, and may create the topic first.
        const auto note_rejoins = [this, &rejoins] {
            for (const auto& [name, link] : rejoins) ledger_.model.rejoined(name);
        };
        for (const Work& work : round.during_rejoin)
            do_work(work, false, std::exchange(jobs, {}), note_rejoins);
        run_jobs(jobs, "refused");
        note_rejoins();
    }

    void quiet_moment(const Round& round) {
        sites_.wait_until_faults_end();
        sites_.say("QUIET");
        for (auto& [name, team] : teams_) {
            delete_stale_copies(team);
            expect_writable(team);
            expect_refusal(team, log_topic(name));
        }
        if (const Status stopped = sites_.stop_writers(); !stopped)
            violation("no-progress", stopped.error().detail());
        await_agreement();
        for (const auto& [name, team] : teams_)
            run_command(RecoveryCommand::kStatus, replica_link(name, team.primary));
        if (failed()) return;
        result_.violations = run_forked([this, &round] {
            try_both_failovers(round.trial_rejoins);
            return result_.violations;
        });
    }
    // Runs in a forked copy of the simulation.
    void try_both_failovers(bool rejoins) {
        in_trial_ = true;
        sites_.say("TRIAL");
        for (auto& [name, team] : teams_) {
            const std::string link = replica_link(name, team.primary);
            fail_over(team);
            expect_writable(team);
            if (rejoins) run_command(RecoveryCommand::kRejoin, link);
            fail_over(team);
            expect_writable(team);
        }
        sites_.say("END OF TRIAL");
    }

    // Returns what is wrong now. If nothing is, the model takes this state as its new basis.
    std::vector<checker::Violation> compare_with_model() {
        std::map<std::string, Facts> facts;
        for (const std::string cluster : {"alpha", "beta"})
            run_jobs(
                {client_job(
                    "describe everything",
                    cluster,
                    [this, &out = facts[cluster]](client::ClusterClient& client) -> Task<Status> {
                        SEALANE_CO_TRY(out, co_await read_facts(client, plan_.teams));
                        co_return Status{};
                    }
                )},
                "unreadable"
            );
        const auto records = sites_.read_records();
        if (!records) violation("unreadable", records.error().detail());
        if (failed()) return {};
        const QuietMoment moment{*records, sites_.writers(), sites_.groups(), ledger_};
        checker::Report report;
        std::map<std::string, std::set<std::string>> left_behind;
        for (const auto& [name, team] : teams_) {
            ledger_.model.judge(name, facts[team.primary], facts[team.standby()], report);
            left_behind[name] = judge_team_records(team, moment, report);
        }
        if (!report.empty()) return report.take();
        for (auto& [name, team] : teams_) {
            ledger_.model.settle(name, facts[team.primary], facts[team.standby()]);
            team.left_behind = std::move(left_behind[name]);
            team.failovers = 0;
        }
        return {};
    }
    void await_agreement() {
        const Instant limit = sites_.simulator().now() + kAgreementLimit;
        for (Duration pause = 1s; !failed(); pause += 1s) {
            auto wrong = compare_with_model();
            if (wrong.empty()) return;
            if (sites_.simulator().now() >= limit) result_.violations = std::move(wrong);
            if (!failed()) sites_.simulator().run_for(pause);
        }
    }

    OperationsPlan plan_;
    OperationsSites sites_;
    WorkLedger ledger_;
    std::map<std::string, TeamState> teams_;
    bool in_trial_ = false;
    ScenarioResult result_;
};

}  // namespace

ScenarioResult run_operations(std::uint64_t seed, const ScenarioOptions& options) {
    return OperationsRun(seed, options).run();
}

std::vector<std::string> describe_operations(std::uint64_t seed, const ScenarioOptions& options) {
    return operations_plan(seed, options).describe();
}

}  // namespace sealane::simulation
