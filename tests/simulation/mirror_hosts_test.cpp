// Mirrors of a synchronous pair are added, killed, paused and isolated, while one producer writes
// through a switchover or a failover. Both clusters must end with every record exactly once.
//
// SEALANE_MIRROR_SEEDS=FIRST-LAST runs other seeds.

#include "tests/simulation/scale_sites.hpp"
#include "tests/simulation/seed_range.hpp"
#include "topology/links/pair_access.hpp"
#include "topology/recovery/record_stream.hpp"

namespace sealane::simulation {
namespace {

using runtime::Task;

class ChangingMirrors {
 public:
    explicit ChangingMirrors(std::uint64_t seed)
        : rng_(seed),
          pair_({ScalePlan::pair("synchronous: ['*'], degrade_after: never"), 1, 3}, seed) {}

    void run() {
        // These two have no partitions until they start during the writes.
        pair_.sites.kill({"m-alpha3", "m-beta3"}, 8s + up_to(8s));
        partitions_ = pair_.stock("shop.orders", 1, 6);
        pair_.await_sync("alpha");
        pair_.round_trip = up_to(100ms);
        std::vector<Job> jobs{pair_.job("apps", [this](ScaleSites::Pool& pool) {
            return write(pool.world());
        })};
        for (int i = 0; i < 5; ++i) after(up_to(16s), [this] { strike_mirror(); });
        const bool is_lost = rng_.chance(2, 3);
        jobs.push_back(command(is_lost ? RecoveryCommand::kFailover : RecoveryCommand::kSwitchover)
        );
        jobs.back().delay = 4s + up_to(10s);
        if (is_lost) after(jobs.back().delay, [this] { pair_.sites.kill({"alpha1"}, 4s); });
        jobs.push_back(command(RecoveryCommand::kRejoin));
        jobs.back().delay = 20s;
        const Status done = pair_.sites.run(jobs, 120s);
        ASSERT_TRUE(done) << done.error().to_string();
        pair_.await_sync("beta");
        pair_.round_trip = 0ms;
        for (const std::string site : {"alpha", "beta"})
            pair_.run(site, [&](ScaleSites::Pool& pool) { return check(**pool.get(site)); });
    }

 private:
    static constexpr int kRecords = 60;  // of each partition

    Duration up_to(Duration most) { return 1ms * rng_.between(1, to_ms(most)); }
    void after(Duration delay, std::function<void()> event) {
        pair_.sites.simulator().schedule(pair_.now() + delay, std::move(event));
    }

    void strike_mirror() {
        const bool is_alpha = rng_.chance(1, 2);
        const std::string own = is_alpha ? "alpha" : "beta";
        const std::string other = is_alpha ? "m-beta" : "m-alpha";
        const std::vector hosts{fmt::format("m-{}{}", own, rng_.between(1, 3))};
        const Duration lasts = up_to(6s);
        const std::int64_t kind = rng_.between(0, 3);
        if (kind == 0) pair_.sites.kill(hosts, lasts);
        if (kind == 1) pair_.sites.pause(hosts, lasts);
        if (kind == 2) pair_.sites.cut(hosts, {own + "1"}, lasts);
        if (kind == 3) pair_.sites.cut(hosts, {other + "1", other + "2", other + "3"}, lasts);
    }

    // The operator repeats it until it succeeds.
    Job command(RecoveryCommand which) {
        const auto attempt = [this, which](SimWorld& world) -> Task<Status> {
            SEALANE_CO_CHECK(
                co_await run_recovery_command(world, pair_.sites.topology(), pair_.link(), which)
            );
            co_return Status{};
        };
        return {std::string(name_of(which)), fmt::format("{}-beta", name_of(which)), attempt};
    }

    Task<Status> write(runtime::World& world) {
        const topology::Topology& topology = pair_.sites.topology();
        client::ClusterClient cluster(world, pair_client_options(topology, topology.pairs.front()));
        client::Producer producer(cluster, {});
        for (int i = 0; i < kRecords; ++i) {
            const auto record = kafka::text_record(std::nullopt, std::to_string(i), world.wall());
            for (const TopicPartition& to : partitions_)
                EXPECT_TRUE(
                    co_await producer.enqueue(to.topic, to.partition, record, world.now() + 60s)
                );
            co_await world.sleep(300ms);
        }
        const Status done = co_await producer.flush(world.now() + 90s);
        co_await producer.stop();
        co_await cluster.stop();
        co_return done;
    }

    Task<Status> check(client::ClusterClient& cluster) {
        std::vector<std::string> expected{std::string(10, 'x')};
        for (int i = 0; i < kRecords; ++i) expected.push_back(std::to_string(i));
        for (const TopicPartition& partition : partitions_) {
            std::vector<std::string> stored;
            const auto add = [&stored](client::ConsumerRecord& one) -> Result<topology::Reading> {
                stored.emplace_back(one.record.value->text());
                return topology::Reading::kContinue;
            };
            SEALANE_CO_TRY(
                const auto range,
                co_await topology::log_range(cluster, partition, false, pair_.now() + 30s)
            );
            SEALANE_CO_CHECK(co_await topology::read_committed(cluster, partition, range, add, 30s)
            );
            EXPECT_EQ(stored, expected) << partition.to_string();
        }
        co_return Status{};
    }

    Rng rng_;
    ScaleSites pair_;
    ScaleSites::Partitions partitions_;
};

TEST(MirrorHosts, ComeAndGoDuringAFailoverWithEveryRecordExactlyOnce) {
    for_each_seed("SEALANE_MIRROR_SEEDS", [](std::uint64_t seed) { ChangingMirrors(seed).run(); });
}

}  // namespace
}  // namespace sealane::simulation
