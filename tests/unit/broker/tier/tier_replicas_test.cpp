// Replicas of a tiered partition through restarts, replacements, elections and truncations.

#include "tests/unit/broker/tier/tiered_cluster.hpp"

namespace sealane::broker {
namespace {

class TierReplicas : public TieredCluster {
 protected:
    std::size_t follower() { return (leader() + 1) % 3; }
    void truncate(Offset end) {
        at_leader([&](Partition& partition) -> runtime::Task<void> {
            const Status done = co_await partition.truncate_to(end);
            EXPECT_TRUE(done) << done.error().to_string();
        });
        written_.resize(static_cast<std::size_t>(end.value));
    }
};

// KAFKA-15351
TEST_F(TierReplicas, KeepTheirLogStartThroughCrashesWithoutTheBucket) {
    begin();
    write_and_tier(30);
    trim(Offset(3));
    s3_.crash();
    for (std::size_t i = 0; i < 3; ++i) kill(i);
    for (std::size_t i = 0; i < 3; ++i) start(i);
    for (std::size_t i = 0; i < 3; ++i) wait_serving(i);
    wait_for_leader();
    for (std::size_t i = 0; i < 3; ++i) {
        wait_in_sync(i);
        EXPECT_EQ(replica(i)->log_start(), Offset(3));
        EXPECT_GT(replica(i)->local_start().offset, Offset(30));
        EXPECT_EQ(replica(i)->epochs().epoch_at(Offset(3)), LeaderEpoch(0));
    }
    write(1);
    s3_.start();
    pass(5s);
    EXPECT_EQ(consume(Offset(3)), std::vector(written_.begin() + 3, written_.end()));
}

TEST_F(TierReplicas, AreReplacedWithoutCopyingTheHistory) {
    begin();
    const kafka::BatchOptions idempotent{
        .producer_id = ProducerId(5), .producer_epoch = ProducerEpoch(0), .base_sequence = 0
    };
    const BufferSlice first = BufferSlice::copy_of(next_batch(idempotent).bytes().view());
    ASSERT_EQ(produce_batch(leader(), first), ErrorCode::kNone);
    write_and_tier(200);
    const std::size_t replaced = follower();
    pass(5s);
    const int downloads = reads_of(".log.");
    replace(replaced);
    wait_in_sync(replaced);
    EXPECT_LE(replica(replaced)->log().figures().appended_bytes, 2 * segment_bytes_);
    EXPECT_EQ(reads_of(".log."), downloads);
    let_lead(replaced);
    // It knows the producer, whose only batch is in the tier.
    EXPECT_EQ(produce_batch(leader(), first), ErrorCode::kNone);
    write_and_tier(20);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, ThatWereAwayContinueFromTheTier) {
    begin();
    write(5);
    const std::size_t away = follower();
    kill(away);
    write_and_tier(50);
    start(away);
    wait_serving(away);
    wait_in_sync(away);
    let_lead(away);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, CompareWhatACrashHasLeftWithTheTier) {
    for (const auto& node : nodes_) node->config.checkpoint_interval = 1h;
    begin();
    const std::size_t crashed = follower();
    set_topic_config("remote.log.copy.disable", "true");
    write(30);
    kill(crashed);
    set_topic_config("remote.log.copy.disable", "false");
    wait_until_tiered(Offset(10));
    start(crashed);
    wait_serving(crashed);
    wait_in_sync(crashed);
    EXPECT_TRUE(run_until([&] { return !replica(crashed)->compares(); }));
    write_and_tier(5);
    let_lead(crashed);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, TruncateAnUncommittedTailThatTheTierHasReplaced) {
    for (const auto& node : nodes_) node->config.checkpoint_interval = 1h;
    begin();
    set_topic_config("remote.log.copy.disable", "true");
    write(30);
    const std::size_t crashed = leader();
    for (std::size_t i = 0; i < 3; ++i)
        if (i != crashed) network_.cut(host(crashed), host(i));
    at_leader([&](Partition& partition) -> runtime::Task<void> {
        EXPECT_TRUE(co_await partition.append(next_batch().bytes(), AppendOrigin::kCoordinator));
        EXPECT_TRUE(co_await partition.log().sync());
    });
    written_.pop_back();
    kill(crashed);
    network_.heal_all();
    wait_for_leader();
    set_topic_config("remote.log.copy.disable", "false");
    write_and_tier(10);
    start(crashed);
    wait_serving(crashed);
    wait_in_sync(crashed);
    for (const auto& entry : nodes_[crashed]->disk.list("/data").value())
        EXPECT_FALSE(entry.name.ends_with("-damaged")) << entry.name;
    let_lead(crashed);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, ThatAreElectedUncleanlyKeepWhatTheTierHas) {
    configs_["unclean.leader.election.enable"] = "true";
    begin(2);
    const std::size_t first = leader();
    const std::size_t behind = index_of(
        state(first, kTopic)->replicas[state(first, kTopic)->replicas[0] == led().leader() ? 1 : 0]
    );
    stop(behind);
    write_and_tier(40);
    pass(2s);
    const Offset tiered = stored().end;
    start(behind);
    s3_.pause();
    wait_serving(behind);
    kill(first);
    ASSERT_TRUE(run_until([&] { return replica(behind)->awaits_tier(); }, 10min));
    EXPECT_NE(produce(behind), ErrorCode::kNone);
    s3_.resume();
    wait_for_leader();
    EXPECT_EQ(led().log_end(), tiered);
    written_.resize(static_cast<std::size_t>(tiered.value));
    write_and_tier(10);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, AloneGetTheirHistoryBackAfterTheDirectoryIsLost) {
    begin(1);
    write_and_tier(40);
    pass(2s);
    const std::size_t only = leader();
    written_.resize(static_cast<std::size_t>(stored().end.value));
    stop(only);
    nodes_[only]->disk.remove_tree("/data/orders-0");
    start(only);
    wait_for_leader();
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, AloneKeepTheirHistoryWithoutTheFileOfTheirBounds) {
    begin(1);
    write_and_tier(40);
    const std::size_t only = leader();
    stop(only);
    ASSERT_TRUE(nodes_[only]->disk.remove("/data/orders-0/log-bounds"));
    start(only);
    wait_for_leader();
    EXPECT_TRUE(run_until([&] { return led().log_start() == Offset(0) && !led().damage(); }));
    write_and_tier(20);
    pass(3 * kUnnamedLifetime);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, AloneCanGiveUpATierThatIsLostWithTheirDirectory) {
    begin(1);
    write_and_tier(40);
    pass(2s);
    const std::size_t only = leader();
    const Offset end = stored().end;
    stop(only);
    nodes_[only]->disk.remove_tree("/data/orders-0");
    bucket_.objects.erase(objects(".catalogue").back());
    start(only);
    pass(30s);
    ASSERT_EQ(tier_conditions(only).size(), 1U);
    EXPECT_THAT(
        tier_conditions(only)[0].message, testing::HasSubstr("remote.storage.enable=false")
    );
    set_topic_config("remote.log.delete.on.disable", "true");
    set_topic_config("remote.storage.enable", "false");
    wait_for_leader();
    EXPECT_EQ(led().log_start(), end);
    EXPECT_EQ(produce(only), ErrorCode::kNone);
}

TEST_F(TierReplicas, WithAnotherStoreKeepTheirRecordsAndAdviseNoTrim) {
    nodes_[2]->config.tier.store = {"/local-folder"};
    begin();
    if (leader() == 2) let_lead(0);
    write(40);
    pass(30s);
    EXPECT_GT(led().local_start().offset, Offset(0));
    EXPECT_EQ(replica(2)->local_start().offset, Offset(0));
    ASSERT_EQ(tier_conditions(2).size(), 1U);
    EXPECT_THAT(tier_conditions(2)[0].message, testing::HasSubstr("the same sealane.tier.url"));
    EXPECT_THAT(tier_conditions(2)[0].message, testing::Not(testing::HasSubstr("trim")));
}

TEST_F(TierReplicas, AreTruncatedInsideTheTierAndOnTheDisk) {
    begin(1);
    write_and_tier(60);
    truncate(Offset(25));
    EXPECT_EQ(led().log_end(), Offset(25));
    EXPECT_EQ(consume(), written_);
    write_and_tier(30);
    EXPECT_EQ(consume(), written_);
    set_topic_config("local.retention.bytes", "-1");
    write(30);
    pass(2s);
    ASSERT_GT(stored().end, led().log_end() - 22);
    truncate(led().log_end() - 22);
    set_topic_config("local.retention.bytes", "4096");
    write_and_tier(30);
    EXPECT_EQ(consume(), written_);
    EXPECT_TRUE(tier_conditions(leader()).empty());
}

// Aiven's tier #820
TEST_F(TierReplicas, GoOnAfterAnUploadThatHangs) {
    begin();
    bucket_.unanswered = 1;
    write_and_tier(30);
    EXPECT_EQ(bucket_.unanswered, 0);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, KeepTheirSegmentsIfTheStoreDoesNotReturnThem) {
    begin();
    bucket_.refusal = {403, "AccessDenied"};
    write(40);
    pass(30s);
    for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(replica(i)->local_start().offset, Offset(0));
    set_topic_config("local.retention.bytes", "-1");
    bucket_.refusal.reset();
    ASSERT_TRUE(run_until([&] { return stored().end > Offset(30); }));
    // As a lifecycle rule would.
    set_topic_config("remote.log.copy.disable", "true");
    bucket_.objects.erase(objects(".log.").front());
    set_topic_config("local.retention.bytes", "4096");
    pass(30s);
    for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(replica(i)->local_start().offset, Offset(0));
    set_topic_config("remote.log.copy.disable", "false");
    // The leader uploads the segment again, and only then does it leave the disks.
    wait_until_tiered(Offset(20));
    EXPECT_EQ(consume(), written_);
    EXPECT_TRUE(run_until([&] {
        return tier_conditions(0).empty() && tier_conditions(1).empty() &&
               tier_conditions(2).empty();
    }));
}

TEST_F(TierReplicas, UploadTheLastSegmentAgainIfTheNextUploadMissesIt) {
    configs_["local.retention.bytes"] = "-1";
    begin();
    write(40);
    ASSERT_TRUE(run_until([&] { return stored().end > Offset(30); }));
    for (const std::string& key : objects(".index.")) bucket_.objects.erase(key);
    for (const std::string& key : objects(".log.")) bucket_.objects.erase(key);
    let_lead(follower());
    set_topic_config("local.retention.bytes", "4096");
    write_and_tier(30);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, AreAdvisedToTrimOnlyWhatTheDiskLacksAndUploadTheRestAgain) {
    begin(1);
    write_and_tier(20);
    set_topic_config("local.retention.bytes", "-1");
    const Offset local = led().local_start().offset;
    write(40);
    ASSERT_TRUE(run_until([&] { return stored().end > local + 30; }));
    for (const char* const kind : {".log.", ".index."})
        for (const std::string& key : objects(kind)) bucket_.objects.erase(key);
    pass(30s);
    ASSERT_EQ(tier_conditions(leader()).size(), 1U);
    const std::string advice = tier_conditions(leader())[0].message;
    EXPECT_THAT(advice, testing::EndsWith("--offset=" + std::to_string(local.value)));
    trim(local + 2);
    set_topic_config("local.retention.bytes", "4096");
    write_and_tier(20);
    EXPECT_EQ(consume(local + 2), std::vector(written_.begin() + local.value + 2, written_.end()));
}

TEST_F(TierReplicas, KeepWhatTheDiskHasWhenTheCatalogueIsLost) {
    begin(1);
    write_and_tier(20);
    set_topic_config("local.retention.bytes", "-1");
    write(40);
    pass(5s);
    const Offset local = led().local_start().offset;
    ASSERT_GT(stored().end, local + 30);
    const std::size_t only = leader();
    stop(only);
    for (const std::string& key : objects(".catalogue")) bucket_.objects.erase(key);
    start(only);
    wait_for_leader();
    pass(30s);
    ASSERT_EQ(tier_conditions(only).size(), 1U);
    const std::string advice = tier_conditions(only)[0].message;
    EXPECT_THAT(advice, testing::EndsWith("--offset=" + std::to_string(local.value)));
    trim(local);
    set_topic_config("local.retention.bytes", "4096");
    write_and_tier(20);
    EXPECT_EQ(consume(local), std::vector(written_.begin() + local.value, written_.end()));
    EXPECT_TRUE(tier_conditions(only).empty());
}

TEST_F(TierReplicas, ThatWereAwayWhileTheTierWasRemovedDoNotLeadWithAGap) {
    configs_["local.retention.bytes"] = "-1";
    configs_["remote.log.delete.on.disable"] = "true";
    for (const auto& node : nodes_) node->config.tier.upload_rate = 2000;
    begin();
    write(40);
    ASSERT_TRUE(run_until([&] { return stored().end > Offset(30); }));
    // Only this replica deletes its segments, because only it is told to.
    const std::size_t away = follower();
    PartitionPtr eager = replica(away);
    ASSERT_TRUE(run_until([&] { return eager->tier()->extent().end == stored().end; }));
    nodes_[away]->tasks->spawn_on(eager->owner(), [&] {
        return dynamic_cast<TieredPartition&>(*eager->tier())
            .maintain(client_world_.wall(), {true});
    });
    ASSERT_TRUE(run_until([&] { return eager->local_start().offset > Offset(30); }));
    eager.reset();
    kill(away);
    set_topic_config("remote.storage.enable", "false");
    ASSERT_TRUE(run_until([&] { return !stored().has_segments(); }));
    set_topic_config("remote.storage.enable", "true");
    ASSERT_TRUE(run_until([&] { return stored().has_segments(); }));
    set_topic_config("remote.log.copy.disable", "true");
    start(away);
    wait_serving(away);
    wait_in_sync(away);
    let_lead(away);
    EXPECT_LT(stored().end, Offset(30));
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReplicas, MakeEarlierVersionsRefuseTheirDirectory) {
    begin();
    write_and_tier(5);
    stop(0);
    std::string text;
    simulation::SimWorld world(simulator_, network_, nodes_[0]->disk, "reader", "reader");
    simulation::run_to_end(
        world,
        [&]() -> runtime::Task<void> {
            text =
                (co_await runtime::read_file(world.files(), "/data/meta.properties", 4096))->text();
        },
        1min
    );
    world.drop_everything();
    EXPECT_THAT(text, testing::HasSubstr("\nversion=3\njournal=false\n"));
}

}  // namespace
}  // namespace sealane::broker
