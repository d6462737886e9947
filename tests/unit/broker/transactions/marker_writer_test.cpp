// A coordinator over a log in memory, and a producer whose transactions all have one epoch: nothing
// but their order tells them apart.

#include "broker/transactions/transaction_coordinator.hpp"
#include "tests/simulation/world/run_to_end.hpp"
#include "tests/unit/broker/groups/memory_offsets_topic.hpp"

#include <gtest/gtest.h>

namespace sealane::broker::transactions {
namespace {

using runtime::Task;

class Coordinated {
 public:
    explicit Coordinated(std::uint64_t seed)
        : simulator(seed, false),
          network(simulator),
          world(simulator, network, disk, "a", "a"),
          topic(world),
          leaders_changed_(world.waits()),
          coordinator_(world, {.topic_partitions = 1}, topic, ports()),
          others_(world) {
        coordinator_.start();
        const InitRequest request{"id", 900'000, std::nullopt, ProducerId(7)};
        me_ = until_done<InitReply>([&] { return coordinator_.init(request); }).producer;
    }
    Coordinated(const Coordinated&) = delete;
    Coordinated& operator=(const Coordinated&) = delete;
    ~Coordinated() {
        run([this] { return coordinator_.stop(); });
        run([this] { return others_.stop_and_join(); });
    }

    void begin() {
        const AddRequest request{"id", me_, {{"t", PartitionId(0)}}};
        (void)until_done<AddReply>([&] { return coordinator_.add(request); });
    }
    void end(bool commit) {
        const EndRequest request{"id", me_, commit, 0, std::nullopt};
        (void)until_done<EndReply>([&] { return coordinator_.end(request); });
    }
    // Writes to the same log, and has no transactions.
    void start_another_producer() {
        others_.spawn([this]() -> Task<void> {
            (void)co_await coordinator_.init({"another", 900'000, std::nullopt, ProducerId(8)});
        });
    }

    simulation::Simulator simulator;
    simulation::SimNetwork network;
    simulation::Disk disk;
    simulation::SimWorld world;
    groups::MemoryOffsetsTopic topic;
    std::vector<bool> markers;  // that the partition has got: whether they commit
    Duration marker_time = 1ms;
    std::function<void()> on_marker = [] {};

 private:
    CoordinatorPorts ports() {
        CoordinatorPorts all;
        all.markers.leader_of = [](const TopicPartition&) { return BrokerId(1); };
        all.markers.send = [this](BrokerId, const kafka::WriteTxnMarkersRequest& request, Instant) {
            return write(request.markers.at(0).transaction_result);
        };
        all.markers.changed = &leaders_changed_;
        all.markers.interrupt = [] {};
        return all;
    }
    Task<Result<kafka::WriteTxnMarkersResponse>> write(bool commit) {
        markers.push_back(commit);
        co_await world.sleep(marker_time);
        on_marker();
        kafka::WriteTxnMarkersResponse response;
        auto& written = response.markers.emplace_back().topics.emplace_back();
        written.name = "t";
        written.partitions.emplace_back().partition_index = PartitionId(0);
        co_return response;
    }
    void run(const std::function<Task<void>()>& body) { simulation::run_to_end(world, body); }
    template <class R>
    R until_done(const std::function<Task<Result<R>>()>& ask) {
        Result<R> reply;
        run([&]() -> Task<void> {
            for (reply = co_await ask(); !reply || reply->error != ErrorCode::kNone;) {
                co_await world.sleep(3ms);
                reply = co_await ask();
            }
        });
        return *reply;
    }

    runtime::Event leaders_changed_;
    TransactionCoordinator coordinator_;
    runtime::TaskGroup others_;
    TransactionalProducer me_;
};

TEST(MarkerWriter, ACompletionWithoutAnAnswerIsNotRepeatedOnTheNextTransaction) {
    Coordinated here(1);
    here.begin();
    here.on_marker = [&here] {
        here.topic.faults.sync = ErrorCode::kRequestTimedOut;
        here.topic.in_touch = false;
    };
    here.end(true);
    here.simulator.run_for(1s);
    ASSERT_EQ(here.markers, std::vector{true});

    here.on_marker = [] {};
    here.topic.faults.sync.reset();
    here.begin();
    here.end(false);
    here.topic.in_touch = true;
    here.simulator.run_for(1s);
    EXPECT_EQ(here.markers, (std::vector{true, false}));
}

TEST(MarkerWriter, ACompletionThatTheLogRefusesBringsNoMoreMarkers) {
    Coordinated here(1);
    here.begin();
    here.on_marker = [&here] { here.topic.faults.append = ErrorCode::kNotEnoughReplicas; };
    here.end(true);
    here.simulator.run_for(10s);
    here.topic.faults.append.reset();
    here.begin();
    EXPECT_EQ(here.markers, std::vector{true});
}

// From now on the log is slow or fails in another way every few milliseconds.
void trouble(Coordinated& here, Rng& rng) {
    const auto perhaps = [&rng](ErrorCode error) {
        return rng.chance(1, 5) ? std::optional(error) : std::nullopt;
    };
    const bool breaks = rng.chance(1, 30);
    groups::Faults& faults = here.topic.faults;
    faults.append = perhaps(breaks ? ErrorCode::kKafkaStorageError : ErrorCode::kNotEnoughReplicas);
    faults.sync = perhaps(breaks ? ErrorCode::kKafkaStorageError : ErrorCode::kRequestTimedOut);
    faults.sync_time = std::chrono::milliseconds(rng.between(1, rng.chance(1, 4) ? 300 : 10));
    here.marker_time = std::chrono::milliseconds(rng.between(1, 100));
    if (rng.chance(1, 2)) here.start_another_producer();
    here.topic.in_touch = rng.chance(2, 3);
    const Instant next = here.simulator.now() + std::chrono::milliseconds(rng.between(1, 40));
    here.simulator.schedule(next, [&here, &rng] { trouble(here, rng); });
}

TEST(MarkerWriter, EveryTransactionGetsItsOwnMarkerWhateverTheLogDoes) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        Rng rng(seed);
        Coordinated here(seed);
        trouble(here, rng);
        here.begin();
        for (int transaction = 0; transaction < 50; ++transaction) {
            SCOPED_TRACE(testing::Message() << "seed " << seed << ", transaction " << transaction);
            here.simulator.run_for(std::chrono::milliseconds(rng.between(0, 5)));
            ASSERT_TRUE(here.markers.empty()) << "a marker while the transaction is open";
            const bool commit = transaction % 2 == 0;
            here.end(commit);
            here.begin();
            ASSERT_FALSE(here.markers.empty());
            ASSERT_EQ(here.markers, std::vector(here.markers.size(), commit));
            here.markers.clear();
        }
    }
}

}  // namespace
}  // namespace sealane::broker::transactions
