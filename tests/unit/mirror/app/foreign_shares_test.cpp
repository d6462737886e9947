// Three mirrors that share one link into a cluster without the mirror API, as Apache Kafka.
#include "common/link/link_order.hpp"
#include "common/link/record_stream.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

#include <array>

namespace sealane::mirror {
namespace {

using runtime::Task;
using testing::LinkBench;
using testing::SimProcess;

constexpr std::int32_t kSharedPartitions = 6;

TopicPartition log_partition(std::int32_t index) {
    return {"log", PartitionId(index)};
}

class ThreeMirrors {
 public:
    ThreeMirrors(LinkKind kind, std::uint64_t seed)
        : bench(kind, OnGap::kStop, seed, testing::Target::kForeign),
          third_(bench.simulator(), bench.network(), "third", [this](testing::SimWorld& world) {
              return std::make_unique<testing::Running<Mirror>>(
                  world, testing::on_host(bench.mirror_config(), world.host())
              );
          }) {
        bench.mirror().crash();
        for (HalfConfig& half : bench.mirror_config().halves) {
            half.standby = true;
            half.standby_is_quick = half.role == HalfRole::kProducer;
            half.into_kafka = kind == LinkKind::kReplica;
        }
        for (SimProcess* mirror : mirrors()) mirror->start();
    }

    [[nodiscard]] std::array<SimProcess*, 3> mirrors() {
        return {&bench.mirror(), &bench.second(), &third_};
    }
    [[nodiscard]] std::vector<SimProcess*> workers() {
        std::vector<SimProcess*> found;
        for (SimProcess* mirror : mirrors())
            if (LinkBench::status_of(*mirror).cause.starts_with("this mirror replicates"))
                found.push_back(mirror);
        return found;
    }
    [[nodiscard]] LinkStatus leader_status() {
        for (SimProcess* mirror : mirrors())
            if (auto status = LinkBench::status_of(*mirror); status.verdict != Verdict::kStandby)
                return status;
        return {};
    }
    Task<void> write_to_all() {
        const std::string tag = std::to_string(++writes_) + ".";
        for (std::int32_t i = 0; i < kSharedPartitions; ++i)
            EXPECT_TRUE(co_await bench.produce("source", log_partition(i), tag, 1));
    }
    Task<void> await_shares() {
        for (int i = 0; i < 120 && workers().size() < 2; ++i) co_await bench.sleep(1s);
        EXPECT_EQ(workers().size(), 2U) << leader_status().cause;
    }
    Task<void> begin() {
        co_await bench.create("source", "log", kSharedPartitions);
        co_await write_to_all();
        co_await await_shares();
    }
    Task<void> expect_equal_logs() {
        for (std::int32_t i = 0; i < kSharedPartitions; ++i)
            EXPECT_TRUE(co_await bench.target_equals_source(log_partition(i), log_partition(i)))
                << i << ": " << leader_status().cause;
        // There are no markers and no aborted records.
        for (std::int32_t i = 0; i < kSharedPartitions; ++i) {
            const auto end = co_await client::list_offset(
                bench.cluster("target"), log_partition(i), client::StartAt::latest(), bench.soon()
            );
            EXPECT_EQ(end.value().offset, Offset(writes_));
        }
    }
    void pause_soon(SimProcess& process, Duration after, Duration lasts) {
        simulation::Simulator& simulator = bench.simulator();
        simulator.schedule(simulator.now() + after, [&process] {
            if (process.running() && !process.paused()) process.pause();
        });
        simulator.schedule(simulator.now() + after + lasts, [&process] {
            if (process.paused()) process.resume();
        });
    }

    LinkBench bench;

 private:
    SimProcess third_;
    int writes_ = 0;
};

TEST(ForeignShares, SpreadTheRecordsAndLeaveLagAndGroupsToTheLeader) {
    for (const LinkKind kind : {LinkKind::kAggregate, LinkKind::kReplica}) {
        ThreeMirrors link(kind, 1);
        link.bench.run([&link](LinkBench& b) -> Task<void> {
            co_await link.begin();
            for (int i = 0; i < 10; ++i) co_await link.write_to_all();
            co_await link.expect_equal_logs();
            for (SimProcess* worker : link.workers())
                EXPECT_EQ(LinkBench::status_of(*worker).copied_records, 20);
            std::map<TopicPartition, client::CommittedOffset> offsets;
            for (std::int32_t i = 0; i < kSharedPartitions; ++i)
                offsets[log_partition(i)] = {Offset(11), {}, ""};
            EXPECT_TRUE(
                co_await client::commit_offsets(b.cluster("source"), "g", offsets, {}, b.soon())
            );
            co_await b.sleep(5s);
            const LinkStatus status = link.leader_status();
            EXPECT_EQ(status.verdict, Verdict::kOk) << status.cause;
            EXPECT_TRUE(status.lag.now && status.lag.now->records == 0);
            const auto there =
                co_await client::fetch_committed(b.cluster("target"), "g", std::nullopt, b.soon());
            EXPECT_EQ(there.value().size(), offsets.size());
            for (const auto& [partition, committed] : there.value()) {
                const auto end = co_await client::list_offset(
                    b.cluster("target"), partition, client::StartAt::latest(), b.soon()
                );
                EXPECT_EQ(end.value().offset, committed.offset);
            }
        });
    }
}

TEST(ForeignShares, MoveAwayFromALeaderThatAloneHasLostTheSource) {
    ThreeMirrors link(LinkKind::kReplica, 1);
    link.bench.run([&link](LinkBench& b) -> Task<void> {
        co_await link.begin();
        const std::array hosts{"mirror", "second", "third"};
        for (std::size_t i = 0; i < hosts.size(); ++i)
            if (std::ranges::count(link.workers(), link.mirrors().at(i)) == 0)
                b.network().cut(hosts.at(i), "source");
        co_await link.write_to_all();
        co_await b.sleep(35s);
        co_await link.expect_equal_logs();
    });
}

// A paused mirror continues with what it knew, long after the others have replaced it.
void run_with_faults(std::uint64_t seed) {
    ThreeMirrors link(seed % 2 == 0 ? LinkKind::kAggregate : LinkKind::kReplica, seed);
    link.bench.run([&link](LinkBench& b) -> Task<void> {
        b.network().latency_max = 10ms;
        co_await link.begin();
        for (int round = 0; round < 3; ++round) {
            for (std::uint64_t faults = 1 + b.rng().below(2); faults > 0; --faults) {
                SimProcess& mirror = *link.mirrors().at(b.rng().below(3));
                const Duration after = 1ms * b.rng().between(0, 1500);
                const Duration lasts = 1ms * b.rng().between(200, 8000);
                const std::uint64_t fault = b.rng().below(5);
                if (fault < 3) link.pause_soon(mirror, after, lasts);
                if (fault == 3) b.crash_soon(mirror, after, lasts);
                if (fault == 4) b.crash_soon(b.broker("target"), after, 200ms);
            }
            for (int i = 0; i < 30; ++i) {
                co_await link.write_to_all();
                co_await b.sleep(i < 20 ? 20ms : 1s);
            }
            co_await link.await_shares();
        }
        co_await link.expect_equal_logs();
    });
}

TEST(ForeignShares, WriteEachRecordOnceWhileMirrorsPauseAndCrash) {
    const char* const many = std::getenv("SEALANE_SHARE_SEEDS");
    const std::uint64_t last = many == nullptr ? 4 : std::stoull(many);
    for (std::uint64_t seed = 1; seed <= last && !HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        run_with_faults(seed);
    }
}

TEST(ForeignShares, EndWithATakeoverAlthoughAWorkerHasNotNoticedIt) {
    for (Duration after = 0ms; after < 200ms; after += 40ms) {
        ThreeMirrors link(LinkKind::kReplica, 1);
        link.bench.run([&link, after](LinkBench& b) -> Task<void> {
            b.network().latency_min = b.network().latency_max = 5ms;
            co_await link.begin();
            for (SimProcess* worker : link.workers()) link.pause_soon(*worker, after, 10s);
            for (int i = 0; i < 3; ++i) co_await link.write_to_all();
            kafka::AlterMirrorLinkRequest request;
            request.link_name = "link";
            request.operation = kafka::kLinkPromote;
            const auto taken =
                co_await client::send_link_order(b.cluster("target"), request, b.soon());
            EXPECT_TRUE(taken) << taken.error().to_string();
            co_await b.sleep(20s);
            EXPECT_EQ(taken.value().promoted.size(), std::size_t{kSharedPartitions});
            for (const auto& opened : taken.value().promoted) {
                const auto end = co_await client::list_offset(
                    b.cluster("target"),
                    {"log", opened.partition_index},
                    client::StartAt::latest(),
                    b.soon()
                );
                const auto later = co_await client::first_committed(
                    b.cluster("target"),
                    {"log", opened.partition_index},
                    {opened.end_offset, end.value().offset},
                    5s
                );
                EXPECT_EQ(later.value(), std::nullopt);
            }
        });
    }
}

}  // namespace
}  // namespace sealane::mirror
