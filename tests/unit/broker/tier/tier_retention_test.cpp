// What leaves the disks, the catalogue and the store, and which settings are refused.

#include "tests/unit/broker/tier/tiered_cluster.hpp"

namespace sealane::broker {
namespace {

using testing::HasSubstr;

class TierRetention : public TieredCluster {
 protected:
    std::vector<std::string> from(Offset first) {
        return {written_.begin() + first.value, written_.end()};
    }
};

// KAFKA-20732
TEST_F(TierRetention, CountsASegmentInBothTiersOnceAlsoAtANewLeader) {
    constexpr std::int64_t kLimit = 40'000;
    configs_["local.retention.bytes"] = "20000";
    configs_["retention.bytes"] = std::to_string(kLimit);
    begin();
    write(80);
    wait_until_tiered(Offset(10));
    let_lead((leader() + 1) % 3);
    pass(40s);
    EXPECT_EQ(led().log_start(), Offset(0));
    write(100);
    pass(10s);
    const Offset start = led().log_start();
    const std::int64_t kept =
        (led().log_end() - start) * static_cast<std::int64_t>(next_batch()->size());
    written_.pop_back();
    EXPECT_GE(kept, kLimit);
    EXPECT_LE(kept, kLimit + 3 * static_cast<std::int64_t>(segment_bytes_));
    EXPECT_EQ(consume(start), from(start));
    EXPECT_EQ(fetch(start - 1).error_code, ErrorCode::kOffsetOutOfRange);
}

// KAFKA-16511
TEST_F(TierRetention, DeletesTheObjectsOfExpiredSegmentsOfAllLeaders) {
    begin();
    write_and_tier(20);
    let_lead((leader() + 1) % 3);
    write_and_tier(20);
    const std::size_t before = objects(".log.").size();
    set_topic_config("retention.ms", "1000");
    ASSERT_TRUE(run_until([&] { return !stored().has_segments(); }));
    EXPECT_EQ(led().log_start(), led().log_end());
    pass(kUnnamedLifetime / 2);
    EXPECT_GE(objects(".log.").size(), before)
        << "readers and restored metadata may still need them";
    EXPECT_TRUE(run_until([&] { return objects("").empty(); }));
    set_topic_config("retention.ms", "-1");
    const Offset start = led().log_start();
    write_and_tier(20);
    EXPECT_EQ(consume(start), from(start));
}

TEST_F(TierRetention, SweepsOnlyWhatNoCatalogueNamesAndItKnows) {
    begin();
    write_and_tier(40);
    const std::string own = objects(".log.").front();
    const std::string name = own.substr(own.rfind('/'));
    const std::string folder = own.substr(0, own.rfind('/'));
    const std::string other_topic = "AQIDBAUGBwgJCgsMDQ4PEA/AAAAAAAAAAAAAAAAAAAABQ/0" + name;
    const std::string earlier_cluster = folder + "/1000-AAAAAAAAAAAAAAAAAAAABQ.log.0";
    const std::string orphan =
        folder + "/" + std::to_string(client_world_.wall().ms) + "-AAAAAAAAAAAAAAAAAAAABQ.log.0";
    for (const std::string& key : {other_topic, earlier_cluster, orphan, folder + "/notes"})
        bucket_.add(key, "x");
    pass(3 * kUnnamedLifetime);
    EXPECT_EQ(bucket_.current(orphan), nullptr);
    for (const std::string& key : {other_topic, earlier_cluster, folder + "/notes"})
        EXPECT_NE(bucket_.current(key), nullptr) << key;
    EXPECT_EQ(objects(".catalogue").size(), 1U);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierRetention, KeepsTheObjectsOfADeletedTopicForAWhile) {
    begin();
    write_and_tier(20);
    administer([](client::Admin& admin, Instant deadline) {
        return admin.delete_topic(kTopic, deadline);
    });
    pass(kDeletedLifetime - 10s);
    EXPECT_FALSE(objects(".log.").empty());
    EXPECT_TRUE(run_until([&] { return objects("").empty(); }));
    EXPECT_TRUE(run_until([&] {
        const Image& image = services(0).metadata.current();
        return image.extensions(kTierFamily).empty() && deleted_tiered_topics(image).empty();
    }));
}

// KAFKA-20609, and Aiven's tier #562
TEST_F(TierRetention, FreesEveryDiskDespiteFutureTimestampsAndAnIdleProducer) {
    configs_.erase("local.retention.bytes");
    configs_["local.retention.ms"] = "5000";
    timestamps_ahead_ms_ = 3'000'000;
    begin();
    write(25);
    wait_until_tiered(led().log_end() - 1);
    for (std::size_t i = 0; i < 3; ++i) EXPECT_EQ(replica(i)->describe().size_bytes, 0U);
    EXPECT_EQ(consume(), written_);
}

// Redpanda #26052
TEST_F(TierRetention, UploadsGoOnAfterATrimInsideASegment) {
    begin();
    write(5);
    trim(Offset(3));
    write_and_tier(30);
    EXPECT_EQ(consume(Offset(3)), from(Offset(3)));
    s3_.pause();
    write(30);
    const Offset start = led().log_end() - 13;
    trim(start);
    s3_.resume();
    write_and_tier(30);
    EXPECT_EQ(list_offset(kafka::kEarliestTimestamp).offset, start);
    EXPECT_EQ(consume(start), from(start));
}

TEST_F(TierRetention, DropsCoveredSegmentsEarlyWhenADiskFills) {
    configs_["local.retention.bytes"] = "-1";
    begin(1);
    write(60);
    pass(5s);
    EXPECT_EQ(led().local_start().offset, Offset(0));
    fill(leader(), 5000);
    wait_until_tiered(Offset(40));
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierRetention, RollsAnActiveSegmentThatFillsTheDisk) {
    configs_["local.retention.bytes"] = "-1";
    configs_["segment.bytes"] = "1073741824";
    value_bytes_ = 50'000;
    fetch_bytes_ = 1 << 20;
    begin(1);
    write(60);
    pass(5s);
    EXPECT_FALSE(stored().has_segments());
    fill(leader(), 5000);
    wait_until_tiered(Offset(60));
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierRetention, DeletesNothingWhileCleanupIsPaused) {
    begin();
    administer([](client::Admin& admin, Instant deadline) {
        return admin.alter_configs(
            {.type = client::ConfigResource::Type::kBroker, .name = ""},
            {{.key = "sealane.log.cleanup.paused", .value = "true"}},
            deadline
        );
    });
    write(40);
    pass(5s);
    const std::size_t all = objects("").size();
    pass(3 * kUnnamedLifetime);
    EXPECT_EQ(objects("").size(), all);
    EXPECT_GT(stored().end, Offset(30));
    EXPECT_EQ(led().local_start().offset, Offset(0));
}

TEST_F(TierRetention, TurnsTheTierOffOnlyWithAConfirmation) {
    begin();
    write_and_tier(30);
    EXPECT_THAT(
        try_topic_config("remote.storage.enable", "false").error().detail(),
        HasSubstr("remote.log.delete.on.disable=true")
    );
    EXPECT_THAT(
        try_topic_config("cleanup.policy", "compact").error().detail(),
        HasSubstr("cannot be compacted")
    );
    EXPECT_THAT(
        try_topic_config("retention.bytes", "100").error().detail(),
        HasSubstr("must not exceed retention.bytes")
    );
    set_topic_config("remote.log.delete.on.disable", "true");
    set_topic_config("remote.storage.enable", "false");
    ASSERT_TRUE(run_until([&] { return objects("").empty(); }, 2min));
    EXPECT_EQ(led().log_start(), led().local_start().offset);
    set_topic_config("remote.storage.enable", "true");
    const Offset start = led().log_start();
    write_and_tier(30);
    EXPECT_EQ(consume(start), from(start));
}

TEST_F(TierRetention, RefusesCompactionUntilTheTierIsRemoved) {
    begin(1);
    write_and_tier(30);
    set_topic_config("remote.log.delete.on.disable", "true");
    s3_.crash();
    for (const auto& node : nodes_) node->config.tier.interval = 1h;
    const std::size_t only = leader();
    stop(only);
    start(only);
    wait_for_leader();
    set_topic_config("remote.storage.enable", "false");
    EXPECT_THAT(
        try_topic_config("cleanup.policy", "compact").error().detail(),
        HasSubstr("while its tier has records")
    );
    ASSERT_TRUE(run_until([&] { return !stored().has_segments(); }, 2h));
    EXPECT_TRUE(try_topic_config("cleanup.policy", "compact"));
}

TEST_F(TierRetention, KeepsLocalRecordsAfterAnUploadThatOutlivesTheRemovalOfTheTier) {
    configs_["local.retention.bytes"] = "-1";
    configs_["remote.log.delete.on.disable"] = "true";
    for (const auto& node : nodes_) node->config.tier.upload_rate = 500;
    begin(1);
    write(40);
    ASSERT_TRUE(run_until([&] { return stored().has_segments(); }, 2min));
    set_topic_config("remote.storage.enable", "false");
    ASSERT_TRUE(run_until([&] { return !stored().has_segments(); }));
    set_topic_config("remote.storage.enable", "true");
    ASSERT_TRUE(run_until([&] { return stored().end > Offset(20); }, 5min));
    EXPECT_EQ(led().log_start(), Offset(0));
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierRetention, OfOtherTopicsContinuesWhileAFolderHangs) {
    use_folders();
    begin(1);
    write_and_tier(30);
    const std::size_t only = leader();
    stop(only);
    folder(only).faults.hangs = true;
    start(only);
    wait_for_leader();
    set_topic_config("retention.bytes", "5000");
    pass(5s);
    const TopicPartition other{"other", PartitionId(0)};
    administer([&](client::Admin& admin, Instant deadline) {
        client::NewTopic topic{other.topic, 3, 1, {{"retention.ms", "1000"}}};
        return admin.create_topic(topic, deadline);
    });
    PartitionPtr local;
    ASSERT_TRUE(run_until([&] {
        for (std::int32_t i = 0; i < 3 && !local; ++i)
            local = services(only).partitions.find(other.topic, PartitionId(i));
        return local && local->leads();
    }));
    nodes_[only]->tasks->spawn_on(local->owner(), [&]() -> runtime::Task<void> {
        EXPECT_TRUE(co_await local->append(next_batch().bytes(), AppendOrigin::kCoordinator));
    });
    EXPECT_TRUE(run_until([&] { return local->log_start() > Offset(0); }));
    pass(1min);
    ASSERT_FALSE(tier_conditions(only).empty());
    EXPECT_THAT(tier_conditions(only)[0].message, HasSubstr("/folder does not respond"));
    folder(only).faults.hangs = false;
    EXPECT_TRUE(run_until([&] { return led().log_start() > Offset(0); }));
    local.reset();
}

TEST_F(TierRetention, RollsLessOftenAsTheCatalogueGrows) {
    configs_["local.retention.ms"] = "100";
    value_bytes_ = 10;
    begin(1);
    for (int i = 0; i < 600; ++i) {
        write(1);
        pass(1s);
    }
    EXPECT_GT(stored().generation, 300);
    EXPECT_LT(stored().generation, 350);
}

TEST_F(TierRetention, LocalLimitsMeanNothingWithoutATierAtEveryBroker) {
    nodes_[1]->config.tier.store = {};
    configs_.erase("remote.storage.enable");
    configs_["local.retention.ms"] = "1";
    begin();
    write(30);
    EXPECT_THAT(
        try_topic_config("remote.storage.enable", "true").error().detail(),
        HasSubstr("broker 2 has none")
    );
    pass(1min);
    EXPECT_EQ(led().local_start().offset, Offset(0));
    EXPECT_EQ(led().tier(), nullptr);
    EXPECT_EQ(bucket_.requests, 0);
}

}  // namespace
}  // namespace sealane::broker
