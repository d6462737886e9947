#include "tests/simulation/scenario/active_active.hpp"

#include "common/client/committed_offsets.hpp"
#include "common/client/list_offsets.hpp"
#include "tests/simulation/scenario/cluster_plan.hpp"
#include "tests/simulation/scenario/fault_injector.hpp"
#include "tests/simulation/scenario/programs.hpp"

#include <algorithm>
#include <array>
#include <deque>
#include <set>

namespace sealane::simulation {
namespace active_active {
namespace {

using checker::LogContent;
using checker::Violation;
using runtime::Task;

constexpr Duration kHealedLimit = 180s;
constexpr Duration kOffsetsArrive = 30s;
constexpr std::int64_t kEverything = INT64_MAX;
constexpr std::array<const char*, 2> kSites{"east", "west"};

std::string other_than(const std::string& site) {
    return site == kSites[0] ? kSites[1] : kSites[0];
}

// One stay of the group at one cluster.
struct Visit {
    std::string site;
    std::vector<TopicPartition> partitions;
    std::int64_t most = 0;          // records of each partition
    client::CommittedOffset style;  // the epoch and metadata of its commits
    bool resets = false;            // it commits offset 0 as a tool does, and reads nothing
    std::map<TopicPartition, Offset> resumed = {};
    std::map<TopicPartition, std::vector<std::string>> read = {};
    bool done = false;
};

class Visitor final : public Program {
 public:
    Visitor(SimWorld& world, Visit& visit)
        : world_(world), visit_(visit), cluster_(world, options_for(visit.site)) {}

    Task<Status> run() override {
        const auto committed =
            co_await client::fetch_committed(cluster_, kGroup, std::nullopt, world_.now() + 3s);
        if (committed)
            for (const auto& [partition, commit] : *committed)
                visit_.resumed[partition] = commit.offset;
        for (const TopicPartition& partition : visit_.partitions) {
            if (visit_.resets) co_await commit(partition, {Offset(0), kNoLeaderEpoch, ""});
            if (committed && visit_.most > 0) co_await read(partition);
        }
        visit_.done = true;
        co_return Status{};
    }

 private:
    static client::ClientOptions options_for(const std::string& site) {
        client::ClientOptions options;
        options.bootstrap = {broker_at(site)};
        return options;
    }
    Task<void> read(TopicPartition partition) {
        const Instant deadline = world_.now() + (visit_.most == kEverything ? 20s : 1s);
        const auto end =
            co_await client::list_offset(cluster_, partition, client::StartAt::latest(), deadline);
        if (!end) co_return;
        const Offset from =
            visit_.resumed.contains(partition) ? visit_.resumed[partition] : Offset(0);
        Offset next = from;
        std::vector<std::string>& values = visit_.read[partition];
        client::Consumer consumer(cluster_, {.max_wait = 20ms});
        consumer.assign(partition, client::StartAt::at(from));
        while (next < end->offset && std::ssize(values) < visit_.most && world_.now() < deadline) {
            const auto records = co_await consumer.poll(world_.now() + 100ms);
            if (!records) break;
            for (const client::ConsumerRecord& one : *records) {
                if (std::ssize(values) == visit_.most) break;
                values.emplace_back(one.record.value->text());
                next = one.record.offset + 1;
            }
            if (std::ssize(values) < visit_.most)
                next = consumer.position(partition).value_or(next);
        }
        co_await consumer.stop();
        if (next != from)
            co_await commit(partition, {next, visit_.style.leader_epoch, visit_.style.metadata});
    }
    Task<void> commit(TopicPartition partition, client::CommittedOffset offset) {
        const std::map<TopicPartition, client::CommittedOffset> offsets{{partition, offset}};
        while (!co_await client::commit_offsets(cluster_, kGroup, offsets, {}, world_.now() + 10s))
            co_await world_.sleep(200ms);
        world_.log("group").info(
            "committed",
            {{"cluster", visit_.site},
             {"partition", partition.to_string()},
             {"offset", offset.offset}}
        );
    }

    SimWorld& world_;
    Visit& visit_;
    client::ClusterClient cluster_;
};

class Run {
 public:
    Run(std::uint64_t seed, const ScenarioOptions& options)
        : options_(options),
          same_names_(seed % 2 == 0),
          simulator_(seed, options.verbose, options.shards),
          network_(simulator_),
          faults_(simulator_, network_, servers_) {
        result_.seed = seed;
        Rng& rng = simulator_.rng();
        if (rng.chance(1, 2)) style_.leader_epoch = LeaderEpoch(0);
        if (rng.chance(1, 3)) style_.metadata = "of the application";
        for (const std::string site : kSites) {
            servers_.push_back(process(site, broker_program(single_broker_config(site, rng))));
            servers_.push_back(process("m-" + site, mirror_program(mirror_at(site))));
        }
    }

    ScenarioResult run() {
        for (auto& server : servers_) server->start();
        start_writers("w");
        move_under_faults();
        faults_.heal();
        stop_writers();
        if (converge()) move_quietly();
        check_resumed_offsets();
        result_.notes = std::string(same_names_ ? "equal names, " : "prefixes, ") +
                        std::to_string(visits_.size()) + " visits";
        result_.crashes = faults_.crashes();
        take_trace(result_, simulator_);
        describe_servers(result_, servers_);
        return std::move(result_);
    }

 private:
    struct Writer {
        checker::WriterHistory history;
        WriterControl control;
        std::unique_ptr<SimProcess> process;
    };

    std::unique_ptr<SimProcess> process(const std::string& host, SimProcess::Factory program) {
        return std::make_unique<SimProcess>(simulator_, network_, host, std::move(program));
    }
    [[nodiscard]] mirror::MirrorConfig mirror_at(const std::string& site) const {
        const std::string other = other_than(site);
        const auto kind = mirror::LinkKind::kAggregate;
        auto out = link_half(site + "-" + other, mirror::HalfRole::kConsumer, site, kind);
        auto in = link_half(other + "-" + site, mirror::HalfRole::kProducer, site, kind);
        out.groups_include = in.groups_include = {kGroup};
        if (!same_names_) in.target_topic = other + ".{topic}";
        return domain_mirror(site, {broker_at(site)}, {out, in});
    }
    // Where the other cluster keeps the records that were produced at `site`.
    [[nodiscard]] std::string copy_of(const std::string& site) const {
        return same_names_ ? kTopic : site + "." + kTopic;
    }
    [[nodiscard]] std::vector<TopicPartition> partitions_at(const std::string& site) const {
        std::vector<TopicPartition> all;
        for (std::int32_t p = 0; p < kPartitions; ++p) {
            all.push_back({kTopic, PartitionId(p)});
            if (!same_names_) all.push_back({copy_of(other_than(site)), PartitionId(p)});
        }
        return all;
    }
    void violation(std::string kind, std::string detail) {
        result_.violations.push_back({std::move(kind), std::move(detail)});
    }

    void start_writers(const std::string& mark) {
        for (const std::string site : kSites) {
            for (std::int32_t p = 0; p < kPartitions; ++p) {
                const std::string name = mark + std::to_string(p);
                Writer& writer = writers_.emplace_back();
                const TopicPartition to{kTopic, PartitionId(p)};
                writer.process = process(
                    "c-" + site + "-" + name,
                    writer_program(
                        site + "/" + name, broker_at(site), to, writer.history, writer.control
                    )
                );
                writer.process->start();
            }
        }
    }
    void stop_writers() {
        for (Writer& writer : writers_) writer.control.stop = true;
        const auto finished = [this] {
            return std::ranges::all_of(writers_, [](const Writer& w) {
                return w.control.finished;
            });
        };
        if (!simulator_.run_until(finished, simulator_.now() + kHealedLimit))
            violation("no-progress", "a writer is still waiting for acknowledgements");
        result_.acknowledged = 0;
        for (const Writer& writer : writers_)
            result_.acknowledged += std::ssize(writer.history.acknowledged);
    }

    const Visit& visit(const std::string& site, std::int64_t most, bool resets = false) {
        Visit& stay = visits_.emplace_back(Visit{site, partitions_at(site), most, style_, resets});
        const auto visitor = process("g-" + std::to_string(visits_.size()), [&stay](SimWorld& w) {
            return std::make_unique<Visitor>(w, stay);
        });
        visitor->start();
        const auto done = [&stay] { return stay.done; };
        if (!faults_.healed() && !simulator_.run_until(done, faults_end_ + 1s)) faults_.heal();
        if (!simulator_.run_until(done, simulator_.now() + kHealedLimit))
            violation("no-progress", "the group cannot commit at " + site);
        return stay;
    }

    void move_under_faults() {
        Rng& rng = simulator_.rng();
        // Until the reverse link has started, a link does not know that the topic flows both ways.
        simulator_.run_for(same_names_ ? 5s : 500ms);
        const Instant from = simulator_.now();
        faults_end_ = from + std::chrono::seconds(rng.between(15, 40));
        const std::vector<std::string> hosts{"east", "west", "m-east", "m-west"};
        const std::vector<std::pair<std::string, std::string>> pairs{
            {"m-east", "east"}, {"m-east", "m-west"}, {"m-west", "west"}
        };
        const auto kinds = draw_kinds(rng, mirrored_kinds());
        const std::int64_t mean_gap_ms = rng.between(500, 5'000);
        const auto plan = draw_faults(rng, from, faults_end_, {hosts, pairs}, kinds, mean_gap_ms);
        if (options_.faults) {
            faults_.schedule(plan);
            result_.faults = static_cast<int>(plan.size());
        }
        faults_.supervise();
        std::string site = kSites[0];
        while (simulator_.now() < faults_end_) {
            (void)visit(site, rng.between(1, 200));
            simulator_.run_for(std::chrono::milliseconds(rng.between(0, 3'000)));
            if (rng.chance(1, 2)) site = other_than(site);
        }
    }

    LogContent log_of(const std::string& site, const TopicPartition& partition) {
        ReadOut out;
        const auto reader = process(
            "r-" + std::to_string(readers_++), reader_program(broker_at(site), partition, out)
        );
        reader->start();
        simulator_.run_until([&out] { return out.done; }, simulator_.now() + 60s);
        return std::move(out.content);
    }
    // Each record is once at its own cluster, and once at the other.
    std::vector<Violation> compare_clusters() {
        std::vector<Violation> all;
        for (const std::string site : kSites) {
            for (std::int32_t p = 0; p < kPartitions; ++p) {
                const TopicPartition partition{kTopic, PartitionId(p)};
                LogContent own = log_of(site, partition);
                std::erase_if(own, [&site](const checker::LogRecord& one) {
                    return !one.record.writer.starts_with(site + "/");
                });
                std::set<checker::WrittenRecord> distinct;
                for (const checker::LogRecord& one : own) distinct.insert(one.record);
                if (own.empty()) all.push_back({"unreadable", site + " " + partition.to_string()});
                if (distinct.size() < own.size())
                    all.push_back({"doubled", "records have come back to " + site});
                const LogContent copy = log_of(other_than(site), {copy_of(site), PartitionId(p)});
                for (Violation& one : checker::check_aggregate(partition, site + "/", own, copy))
                    all.push_back(std::move(one));
            }
        }
        return all;
    }
    bool converge() {
        const Instant limit = simulator_.now() + kHealedLimit;
        std::vector<Violation> wrong = compare_clusters();
        while (!wrong.empty() && simulator_.now() < limit) {
            simulator_.run_for(5s);
            wrong = compare_clusters();
        }
        for (const Violation& one : wrong) violation(one.kind, one.detail);
        return wrong.empty();
    }

    [[nodiscard]] std::set<std::string> read_so_far() const {
        std::set<std::string> all;
        for (const Visit& stay : visits_)
            for (const auto& [partition, values] : stay.read)
                all.insert(values.begin(), values.end());
        return all;
    }
    // With prefixes nothing is read again. With equal names the first record is unread.
    void move_exactly(const std::string& to, std::int64_t most) {
        simulator_.run_for(kOffsetsArrive);
        const std::set<std::string> known = read_so_far();
        for (const auto& [partition, values] : visit(to, most).read)
            if (!values.empty() && known.contains(values.front()))
                violation("read-again", values.front() + " at " + to + " " + partition.to_string());
    }
    void move_quietly() {
        const std::string first = kSites[simulator_.rng().below(2)];
        const std::string second = other_than(first);
        // A commit that a fault has delayed could otherwise overwrite that of the first visit.
        simulator_.run_for(kOffsetsArrive);
        (void)visit(first, kEverything);
        start_writers("late");
        simulator_.run_for(2s);
        stop_writers();
        if (!converge()) return;
        (void)visit(first, simulator_.rng().between(1, 20));
        move_exactly(second, kEverything);
        move_exactly(first, kEverything);
        if (std::ssize(read_so_far()) < result_.acknowledged)
            violation("skipped", "the group has not read every acknowledged record");
        for (const std::string& site : {first, second}) {
            faults_.bounce("m-east", 2s);
            faults_.bounce("m-west", 2s);
            (void)visit(site, 0, true);
            simulator_.run_for(kOffsetsArrive);
            for (const auto& [partition, offset] : visit(site, 0).resumed)
                if (offset > Offset(0))
                    violation(
                        "reset-undone",
                        site + " " + partition.to_string() + " is at " +
                            std::to_string(offset.value)
                    );
        }
    }

    void check_resumed_offsets() {
        std::map<std::pair<std::string, TopicPartition>, LogContent> logs;
        for (const std::string site : kSites)
            for (const TopicPartition& partition : partitions_at(site))
                logs[{site, partition}] = log_of(site, partition);
        std::set<std::string> known;
        for (const Visit& stay : visits_) {
            for (const auto& [partition, offset] : stay.resumed) {
                for (const checker::LogRecord& one : logs[{stay.site, partition}]) {
                    if (one.offset >= offset || known.contains(one.record.text())) continue;
                    return violation(
                        "skipped",
                        "the group resumed at offset " + std::to_string(offset.value) + " of " +
                            stay.site + " " + partition.to_string() + " without " +
                            one.record.text()
                    );
                }
            }
            for (const auto& [partition, values] : stay.read)
                known.insert(values.begin(), values.end());
        }
    }

    ScenarioOptions options_;
    bool same_names_;
    Simulator simulator_;
    SimNetwork network_;
    ScenarioResult result_;
    FaultInjector::Servers servers_;
    FaultInjector faults_;
    client::CommittedOffset style_;
    std::deque<Writer> writers_;
    std::deque<Visit> visits_;
    Instant faults_end_;
    int readers_ = 0;
};

}  // namespace
}  // namespace active_active

ScenarioResult run_active_active(std::uint64_t seed, const ScenarioOptions& options) {
    return active_active::Run(seed, options).run();
}

}  // namespace sealane::simulation
