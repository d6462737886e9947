#include "tests/simulation/scenario/moves.hpp"

#include "tests/simulation/scenario/fault_injector.hpp"
#include "tests/simulation/scenario/moves_judge.hpp"

#include <algorithm>
#include <fcntl.h>
#include <unistd.h>
#include <utility>

namespace sealane::simulation {
namespace {

constexpr Duration kHealed = 180s;  // within which everything must be well again
constexpr const char* kOperator = "op";

// The commands print for people.
class Silence {
 public:
    Silence() : output_(::dup(STDOUT_FILENO)), errors_(::dup(STDERR_FILENO)) {
        const int nowhere = ::open("/dev/null", O_WRONLY | O_CLOEXEC);
        ::dup2(nowhere, STDOUT_FILENO);
        ::dup2(nowhere, STDERR_FILENO);
        ::close(nowhere);
    }
    Silence(const Silence&) = delete;
    Silence& operator=(const Silence&) = delete;
    ~Silence() {
        ::dup2(output_, STDOUT_FILENO);
        ::dup2(errors_, STDERR_FILENO);
        ::close(output_);
        ::close(errors_);
    }

 private:
    int output_;
    int errors_;
};

class MovesRun {
 public:
    MovesRun(std::uint64_t seed, OnIsolation policy, const ScenarioOptions& options)
        : policy_(policy),
          options_(options),
          simulator_(seed, options.verbose, options.shards),
          network_(simulator_),
          faults_(simulator_, network_, servers_),
          plan_(draw_moves(simulator_.rng(), policy)) {
        result_.seed = seed;
        for (const Move& move : plan_.moves) result_.plan.push_back(to_string(move));
        for (auto& planned : plan_.servers)
            servers_.push_back(make_process(planned.host, std::move(planned.program)));
        for (std::int32_t i = 0; i < kMovedPartitions + 1; ++i) {
            MovingWriter client;
            client.name = "w" + std::to_string(i);
            client.partition = {kTopic, PartitionId(i % kMovedPartitions)};
            clients_.push_back(std::move(client));
        }
        // One stays with each side, as where a name still leads to the old one.
        for (const std::string cluster : {"alpha", "beta"}) {
            MovingWriter client = clients_[1];
            client.name = "w" + std::to_string(clients_.size());
            client.clusters = {cluster};
            clients_.insert(clients_.end() - 1, std::move(client));
        }
        group_.partition = clients_[1].partition;
    }

    ScenarioResult run() {
        for (auto& server : servers_) server->start();
        if (set_up()) {
            start_clients();
            schedule_faults();
            operate();
            const bool moved = simulator_.run_until(
                [this] { return state_.next == plan_.moves.size(); },
                std::max(simulator_.now(), faults_end_) + kHealed * 2
            );
            if (!moved)
                violation("no-progress", "not done: " + to_string(plan_.moves[state_.next]));
            faults_.heal();
            if (moved) finish_clients();
            if (moved) count_writers();
            if (moved) converge();
        }
        return finish();
    }

 private:
    std::unique_ptr<SimProcess> make_process(const std::string& host, SimProcess::Factory program) {
        return std::make_unique<SimProcess>(simulator_, network_, host, std::move(program));
    }
    void violation(std::string kind, std::string detail) {
        result_.violations.push_back({std::move(kind), std::move(detail)});
    }
    bool set_up() {
        bool made = false;
        const auto maker = make_process("setup", topic_program("alpha", kTopic, made));
        maker->start();
        simulator_.run_until([&made] { return made; }, simulator_.now() + 60s);
        if (!made) violation("no-progress", "the topic cannot be made");
        // Until the links have carried it there is nothing to move to.
        simulator_.run_for(5s);
        return made;
    }
    void start_clients() {
        for (std::size_t i = 0; i < clients_.size(); ++i) {
            clients_[i].transactional = i + 1 == clients_.size();
            processes_.push_back(make_process(
                "c" + std::to_string(i),
                moving_writer_program(plan_.topology, clients_[i], simulator_)
            ));
            processes_.back()->start();
        }
        processes_.push_back(make_process("group", moving_group_program(plan_.topology, group_)));
        processes_.back()->start();
    }
    void schedule_faults() {
        Rng& rng = simulator_.rng();
        const Instant from = simulator_.now() + 200ms;
        faults_end_ = from + std::chrono::seconds(rng.between(5, 30));
        FaultTargets targets;
        for (const auto& server : servers_) targets.servers.push_back(server->host());
        for (const std::string cluster : {"alpha", "beta", "region"}) {
            targets.links.emplace_back("m-" + cluster, cluster);
            targets.links.emplace_back(
                "m-" + cluster, cluster == "region" ? "m-alpha" : "m-region"
            );
            targets.links.emplace_back(kOperator, cluster);
        }
        targets.links.emplace_back("m-alpha", "m-beta");
        auto kinds = mirrored_kinds();
        kinds.push_back(FaultKind::kPause);
        kinds.push_back(FaultKind::kIsolate);
        kinds.push_back(FaultKind::kClockJump);
        const auto plan = draw_faults(
            rng, from, faults_end_, targets, draw_kinds(rng, kinds), rng.between(500, 5'000)
        );
        if (options_.faults) faults_.schedule(plan);
        if (options_.faults) result_.faults = static_cast<int>(plan.size());
        faults_.supervise();
    }
    // From the standby and the operator, and at times from the third site too. Then a voter may
    // restart, and has to keep what it has promised.
    void cut_off(const Move& move) {
        Rng& rng = simulator_.rng();
        const std::string mirror = "m-" + move.source();
        std::vector<std::pair<std::string, std::string>> ways{
            {mirror, "m-" + move.target()}, {move.source(), kOperator}
        };
        if (rng.chance(1, 2)) ways.emplace_back(mirror, "m-region");
        const Instant end = simulator_.now() + std::chrono::seconds(rng.between(3, 25));
        for (const auto& [one, other] : ways) {
            network_.cut(one, other);
            network_.cut(other, one);
            simulator_.schedule(end, [this, one, other] {
                network_.mend(one, other);
                network_.mend(other, one);
            });
        }
        if (!rng.chance(1, 3)) return;
        const std::string voter = rng.chance(1, 2) ? move.target() : "region";
        simulator_.schedule(
            simulator_.now() + std::chrono::seconds(rng.between(0, 7)),
            [this, voter] { faults_.bounce(voter, 100ms); }
        );
    }
    // Planned moves never let two clusters acknowledge at once, and with leases no move does.
    void count_writers() {
        if (policy_ == OnIsolation::kWrite && !plan_.only_planned) return;
        const auto moves = std::ranges::count(plan_.moves, Move::Kind::kRejoin, &Move::kind);
        const std::size_t changes = changes_of_writer(clients_);
        if (std::cmp_greater(changes, moves))
            violation(
                "two-writers",
                std::to_string(changes) + " changes in " + std::to_string(moves) + " moves"
            );
    }
    // The tool is killed now and then, wherever it is, and typed again.
    void operate() {
        state_.on_done = [this](const Move& move) {
            if (move.kind == Move::Kind::kRejoin) return;
            group_.cluster = move.kind == Move::Kind::kFailBack ? move.source() : move.target();
        };
        state_.on_first_try = [this](const Move& move) {
            if (move.cuts_source) cut_off(move);
            if (!move.kills_source) return;
            const std::string source = move.source();
            const Duration away(simulator_.rng().between(500'000'000, 15'000'000'000));
            simulator_.schedule(simulator_.now(), [this, source, away] {
                faults_.bounce(source, away);
            });
        };
        operator_ = make_process(kOperator, mover_program(plan_, state_));
        operator_->start();
        if (options_.faults) kill_operator_later();
    }
    void kill_operator_later() {
        const Duration after(simulator_.rng().between(50'000'000, 8'000'000'000));
        simulator_.schedule(simulator_.now() + after, [this] {
            const bool over = simulator_.now() > faults_end_ || state_.next == plan_.moves.size();
            if (over || operator_ == nullptr) return;
            operator_->crash();
            operator_->start();
            kill_operator_later();
        });
    }
    void finish_clients() {
        simulator_.run_for(1s);
        for (MovingWriter& client : clients_) client.stop = true;
        const bool finished = simulator_.run_until(
            [this] { return std::ranges::all_of(clients_, &MovingWriter::finished); },
            simulator_.now() + 60s
        );
        if (!finished) violation("no-progress", "a writer does not end");
        for (const MovingWriter& client : clients_)
            result_.acknowledged += static_cast<std::int64_t>(client.acknowledged.size());
    }
    WholeCluster read(const std::string& cluster) {
        WholeCluster whole;
        const auto reader = make_process(
            "r" + std::to_string(readers_++), whole_reader_program(plan_.topology, cluster, whole)
        );
        reader->start();
        simulator_.run_until([&whole] { return whole.done; }, simulator_.now() + 60s);
        return whole;
    }
    void converge() {
        const Instant limit = simulator_.now() + kHealed;
        std::vector<checker::Violation> last;
        do {
            const WholeCluster writer = read(plan_.writer);
            const WholeCluster standby = read(plan_.writer == "alpha" ? "beta" : "alpha");
            const WholeCluster region = read("region");
            last = {{"unreadable", "not every cluster can be read"}};
            if (writer.done && standby.done && region.done)
                last = judge_moves(
                    {writer, standby, region, clients_, group_, plan_.only_planned, plan_.gives_up}
                );
            if (last.empty()) return;
            simulator_.run_for(2s);
        } while (simulator_.now() < limit);
        std::ranges::move(last, std::back_inserter(result_.violations));
    }
    ScenarioResult finish() {
        result_.crashes = faults_.crashes();
        result_.notes = std::to_string(plan_.moves.size()) + " commands";
        take_trace(result_, simulator_);
        describe_servers(result_, servers_);
        return std::move(result_);
    }

    OnIsolation policy_;
    ScenarioOptions options_;
    Simulator simulator_;
    SimNetwork network_;
    ScenarioResult result_;
    FaultInjector::Servers servers_;
    FaultInjector faults_;
    MovesPlan plan_;
    MoverState state_;
    std::vector<MovingWriter> clients_;
    MovingGroup group_;
    std::vector<std::unique_ptr<SimProcess>> processes_;
    std::unique_ptr<SimProcess> operator_;
    Instant faults_end_;
    int readers_ = 0;
};

}  // namespace

ScenarioResult run_moves(std::uint64_t seed, OnIsolation policy, ScenarioOptions options) {
    if (options.verbose) return MovesRun(seed, policy, options).run();
    const Silence silence;
    return MovesRun(seed, policy, options).run();
}

}  // namespace sealane::simulation
