// Voters whose disks forget: restored from an old copy, damaged, or replaced by a forced recovery.

#include "broker/quorum/generation.hpp"
#include "broker/quorum/stored_metadata.hpp"
#include "tests/unit/broker/quorum/sim_quorum.hpp"

namespace sealane::broker::quorum {
namespace {

using runtime::Task;
using Values = std::vector<std::string>;

class ForgetfulVoters : public testing::TestWithParam<std::uint64_t> {
 protected:
    using Files = std::map<std::string, std::vector<std::byte>>;

    void SetUp() override {
        nodes_.boot_all();
        ASSERT_TRUE(nodes_.commit("a"));
    }
    Files copy_of(int id) {
        Files files;
        const auto entries = nodes_.disk(id).list(directory_);
        for (const auto& entry : *entries) {
            const std::string path = directory_ + "/" + entry.name;
            files[path] = nodes_.disk(id).find(path)->bytes();
        }
        return files;
    }
    void restore(int id, const Files& files) {
        simulation::Disk& disk = nodes_.disk(id);
        disk.remove_tree(directory_);
        disk.make_directories(directory_);
        for (const auto& [path, bytes] : files)
            (*disk.open(path, runtime::OpenMode::kCreate))->write(0, bytes);
    }
    // Nodes 1 and 2 commit "b" without node 3, and node 1 forgets it. All are stopped afterwards.
    void forget_a_commit() {
        nodes_.stop(3);
        nodes_.stop(1);
        const Files old = copy_of(1);
        nodes_.boot(1);
        ASSERT_TRUE(nodes_.commit("b"));
        nodes_.simulator.run_for(1s);
        nodes_.crash(1);
        nodes_.crash(2);
        restore(1, old);
    }
    bool has_set_aside(int id) {
        const auto entries = nodes_.disk(id).list("/data");
        return std::ranges::any_of(*entries, [](const auto& entry) {
            return entry.name.starts_with("__cluster_metadata-0.") && entry.is_directory;
        });
    }
    void recover_from(int id) {
        nodes_.act(id, [&]() -> Task<void> {
            co_await nodes_.quorum(id).stop();
            auto& world = nodes_.world(id);
            const auto stored = co_await read_stored_metadata(world.files(), nodes_.log(id));
            const VoterNode self{{BrokerId(id), SimQuorum::directory_of(id)}, {}};
            SnapshotContent first{
                generation_start(1), VoterSet().with(self), {}, stored->formed_at
            };
            for (const auto& batch : stored->batches) first.batches.push_back(batch.bytes());
            EXPECT_TRUE(co_await begin_generation(world, directory_, first));
        });
        nodes_.stop(id);
    }
    void expect_everywhere(const Values& values) {
        for (int id = 1; id <= 3; ++id) EXPECT_EQ(nodes_.values(id), values) << "node " << id;
    }

    const std::string directory_ = SimQuorum::kDirectory;
    SimQuorum nodes_{GetParam(), 3, 3};
};

TEST_P(ForgetfulVoters, ARestoredAndALaggingVoterDoNotOutvoteTheCompleteOne) {
    forget_a_commit();
    nodes_.boot_all();
    ASSERT_TRUE(nodes_.commit("c"));
    expect_everywhere({"a", "b", "c"});
}

// With some seeds, the two use the forgotten epoch again.
TEST_P(ForgetfulVoters, AVoterThatWasOutvotedWhileItWasDownSetsItsLogAside) {
    forget_a_commit();
    for (const int id : {1, 3}) nodes_.boot(id);
    for (const char* value : {"x", "y", "z"}) ASSERT_TRUE(nodes_.commit(value));
    nodes_.boot(2);
    nodes_.simulator.run_for(15s);
    ASSERT_TRUE(nodes_.commit("c"));
    expect_everywhere({"a", "x", "y", "z", "c"});
    EXPECT_TRUE(has_set_aside(2));
}

TEST_P(ForgetfulVoters, AVoterThatLostItsLogVotesOnlyAfterItHasCaughtUp) {
    nodes_.stop(3);
    ASSERT_TRUE(nodes_.commit("b"));
    nodes_.act(1, [&]() -> Task<void> {
        auto& files = nodes_.world(1).files();
        EXPECT_TRUE(co_await write_position(files, lost_log_path(directory_), kUnknownLogEnd));
    });
    for (const int id : {1, 2}) nodes_.stop(id);
    restore(1, {});
    for (const int id : {1, 3}) nodes_.boot(id);
    EXPECT_EQ(nodes_.settled_leader(30s), 0);
    nodes_.boot(2);
    ASSERT_TRUE(nodes_.commit("c"));
    ASSERT_TRUE(nodes_.wait([&] { return !nodes_.disk(1).find(lost_log_path(directory_)); }));
    nodes_.crash(2);
    ASSERT_TRUE(nodes_.commit("d"));
    EXPECT_EQ(nodes_.values(1), (Values{"a", "b", "c", "d"}));
}

TEST_P(ForgetfulVoters, ALeaderWithADamagedSnapshotLetsAnotherVoterServe) {
    const int leader = nodes_.leader();
    const int empty = leader % 3 + 1;
    nodes_.crash(empty);
    nodes_.disk(empty).wipe();
    nodes_.act(leader, [&]() -> Task<void> {
        Quorum& at = nodes_.quorum(leader);
        const std::vector batches{SimQuorum::batch("a")};
        EXPECT_TRUE(co_await at.write_snapshot(at.high_watermark(), batches));
    });
    const std::string name = snapshot_file_name(*nodes_.quorum(leader).latest_snapshot());
    const auto file = *nodes_.disk(leader).open(directory_ + "/" + name, runtime::OpenMode::kRead);
    file->flip_bit(file->bytes().size() - 2);
    nodes_.boot(empty);
    nodes_.simulator.run_for(5s);
    ASSERT_TRUE(nodes_.commit("b"));
    EXPECT_EQ(nodes_.values(empty), (Values{"a", "b"}));
}

TEST_P(ForgetfulVoters, TheOldMajorityJoinsARecoveredQuorumWithoutAnElectionOfItsOwn) {
    recover_from(1);
    ASSERT_TRUE(nodes_.commit("lost"));
    for (const int id : {2, 3}) nodes_.crash(id);
    nodes_.boot(1);
    ASSERT_TRUE(nodes_.commit("b"));
    nodes_.boot_all();
    ASSERT_TRUE(nodes_.wait([&] { return nodes_.quorum(1).voters().size() == 3; }, 30s));
    ASSERT_TRUE(nodes_.commit("c"));
    expect_everywhere({"a", "b", "c"});
    for (const int id : {2, 3}) {
        EXPECT_EQ(nodes_.quorum(id).figures().elections, 0U);
        EXPECT_TRUE(has_set_aside(id));
    }
}

TEST_P(ForgetfulVoters, OldVotersThatHeardOfARecoveryElectNoLeaderWhileTheSurvivorIsDown) {
    for (const int id : {2, 3}) {
        nodes_.act(id, [&]() -> Task<void> {
            co_await nodes_.quorum(id).stop();
            const ElectionState heard{generation_start(1).epoch + 1, BrokerId(1), {}};
            EXPECT_TRUE(co_await write_election_state(nodes_.world(id).files(), directory_, heard));
        });
    }
    for (const int id : {1, 2, 3}) nodes_.stop(id);
    for (const int id : {2, 3}) nodes_.boot(id);
    EXPECT_FALSE(nodes_.wait([&] { return nodes_.leader() != 0; }, 30s));
}

TEST_P(ForgetfulVoters, AnOldQuorumThatStillRunsEndsWhenItReachesTheSurvivor) {
    recover_from(1);
    ASSERT_TRUE(nodes_.commit("lost"));
    nodes_.boot(1);
    nodes_.simulator.run_for(15s);
    ASSERT_TRUE(nodes_.commit("b"));
    expect_everywhere({"a", "b"});
}

TEST_P(ForgetfulVoters, TwoRecoveriesDoNotLeaveTwoLeaders) {
    nodes_.crash(3);
    for (const int id : {1, 2}) recover_from(id);
    for (const int id : {1, 2}) nodes_.boot(id);
    nodes_.simulator.run_for(5s);
    EXPECT_FALSE(nodes_.quorum(1).is_leader() && nodes_.quorum(2).is_leader());
}

INSTANTIATE_TEST_SUITE_P(Seeds, ForgetfulVoters, testing::Range<std::uint64_t>(0, 6));

}  // namespace
}  // namespace sealane::broker::quorum
