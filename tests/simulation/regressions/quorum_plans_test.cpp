// Plans for a metadata quorum in which one voter is restored from an old copy of its disk.

#include "tests/simulation/accidents/data_directory.hpp"
#include "tests/simulation/regressions/expected_mark.hpp"
#include "tests/simulation/regressions/plan_run.hpp"
#include "tests/unit/broker/quorum/sim_quorum.hpp"

namespace sealane::simulation {
namespace {

using broker::quorum::SimQuorum;

// All voters have "a". Only kRestored and kComplete get what follows, and kRestored forgets that.
class QuorumPlan : public ::testing::Test {
 protected:
    using Values = std::vector<std::string>;
    static constexpr int kRestored = 1;
    static constexpr int kComplete = 2;
    static constexpr int kLagging = 3;

    void SetUp() override {
        nodes_.boot_all();
        commit({"a"});
        cut_power();
        for (const int id : {kRestored, kComplete, kLagging})
            old_copies_[id] = take_snapshot(nodes_.disk(id), SimQuorum::kDirectory);
    }
    void commit(const Values& values) {
        for (const std::string& value : values) EXPECT_TRUE(nodes_.commit(value)) << value;
        nodes_.simulator.run_for(1s);  // the voters save their high watermarks
    }
    void write_snapshot(int id) {
        std::vector<BufferSlice> batches;
        for (const std::string& value : nodes_.values(id))
            batches.push_back(SimQuorum::batch(value));
        auto& quorum = nodes_.quorum(id);
        nodes_.act(id, [&]() -> runtime::Task<void> {
            EXPECT_TRUE(co_await quorum.write_snapshot(quorum.high_watermark(), batches));
        });
    }
    void cut_power() {
        for (const int id : {kRestored, kComplete, kLagging})
            if (nodes_.running(id)) nodes_.crash(id);
    }
    // Afterwards only kRestored and `partner` run.
    void restart_from_old_copies(int partner) {
        cut_power();
        for (const int id : {kRestored, partner}) {
            restore_snapshot(nodes_.disk(id), old_copies_.at(id));
            nodes_.boot(id);
        }
    }
    // Returns the epoch in which kRestored leads, and the first offset of that epoch.
    std::pair<LeaderEpoch, Offset> elect_restored_voter(int partner) {
        restart_from_old_copies(partner);
        while (nodes_.settled_leader(30s) == partner)
            nodes_.act(partner, [&] { return nodes_.quorum(partner).resign(); });
        return {nodes_.quorum(kRestored).epoch(), nodes_.quorum(kRestored).epoch_start()};
    }
    // Afterwards kRestored leads kLagging in the very epoch in which `forgotten` happened. A split
    // vote skips an epoch, and then both histories are played again.
    void reuse_epoch_of(const std::function<void()>& forgotten) {
        for (int attempt = 0; attempt < 100; ++attempt) {
            const auto first = elect_restored_voter(kComplete);
            forgotten();
            if (elect_restored_voter(kLagging) == first) return;
        }
        FAIL() << "The voters never used an epoch twice.";
    }
    void expect_reused_epoch_to_stop_voter(const Values& at_leader) {
        reuse_epoch_of([this] {
            commit({"b"});
            write_snapshot(kComplete);
            commit({"c"});
        });
        commit(at_leader);

        ExpectedMark mark("snapshot-holds-reused-epoch");
        nodes_.boot(kComplete);
        const auto& failure = nodes_.quorum(kComplete).figures().failed;
        ASSERT_TRUE(nodes_.wait([&] { return failure.has_value(); }, 30s))
            << "It follows with " << ::testing::PrintToString(nodes_.values(kComplete));
        EXPECT_TRUE(failure->detail().contains("Another voter has lost metadata"));
    }

    SimQuorum nodes_{schedule_seed(), 3, 3};
    std::map<int, DirectorySnapshot> old_copies_;
};

TEST_F(QuorumPlan, ASnapshotOfAReusedEpochIsNotContinuedWithALongerLog) {
    expect_reused_epoch_to_stop_voter({"x", "y", "z"});
}

TEST_F(QuorumPlan, ASnapshotOfAReusedEpochIsNotContinuedWithAShorterLog) {
    expect_reused_epoch_to_stop_voter({"x"});
}

TEST_F(QuorumPlan, ALastBatchThatCannotBeComparedIsReplacedByTheLeadersSnapshot) {
    reuse_epoch_of([this] { commit({"b"}); });
    commit({"x"});
    write_snapshot(kRestored);

    ExpectedMark mark("last-batch-in-leaders-snapshot");
    nodes_.boot(kComplete);
    commit({"y"});
    EXPECT_EQ(nodes_.values(kComplete), (Values{"a", "x", "y"}));
}

TEST_F(QuorumPlan, AVoterThatStartsLastIsNotOutvoted) {
    restart_from_old_copies(kComplete);
    commit({"b"});

    ExpectedMark mark("waiting-for-silent-voter");
    restart_from_old_copies(kLagging);
    // Voters wait 3 s for each other.
    EXPECT_EQ(nodes_.settled_leader(2500ms), 0);
    nodes_.boot(kComplete);
    commit({"c"});
    for (const int id : {kRestored, kComplete, kLagging})
        EXPECT_EQ(nodes_.values(id), (Values{"a", "b", "c"})) << "node " << id;
}

}  // namespace
}  // namespace sealane::simulation
