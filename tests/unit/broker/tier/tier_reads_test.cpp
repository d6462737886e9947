// Clients read a tiered topic as if all of it were on the disk.

#include "common/link/range_reader.hpp"
#include "tests/unit/broker/tier/tiered_cluster.hpp"

namespace sealane::broker {
namespace {

using testing::HasSubstr;

class TierReads : public TieredCluster {
 protected:
    static kafka::BatchOptions transaction_of(std::int64_t producer) {
        return {
            .transactional = true,
            .producer_id = ProducerId(producer),
            .producer_epoch = ProducerEpoch(0)
        };
    }
    // Its record is not expected if it aborts. No coordinator knows the transaction.
    void write_in_transaction(std::int64_t producer, bool commits) {
        append(next_batch(transaction_of(producer)).bytes(), AppendOrigin::kAsIs);
        if (!commits) written_.pop_back();
    }
    void end_transaction(std::int64_t producer, bool commits) {
        const auto type = commits ? kafka::ControlType::kCommit : kafka::ControlType::kAbort;
        append(
            kafka::build_transaction_marker(transaction_of(producer), type, client_world_.wall(), 0)
                ->bytes()
        );
    }
};

TEST_F(TierReads, ReturnEveryRecordAfterItHasLeftTheDisks) {
    begin();
    write_and_tier(60);
    EXPECT_EQ(consume(), written_);
    EXPECT_EQ(consume(Offset(33)), std::vector(written_.begin() + 33, written_.end()));
    EXPECT_EQ(list_offset(kafka::kEarliestTimestamp).offset, Offset(0));
    EXPECT_EQ(list_offset(-4).offset, led().local_start().offset);
    EXPECT_EQ(list_offset(-5).offset, stored().end - 1);
    EXPECT_TRUE(run_until([&] { return led().describe().size_bytes <= 3 * segment_bytes_; }));
    for (const std::string& key : objects(".log."))
        EXPECT_THAT(*bucket_.current(key), testing::Not(HasSubstr("....."))) << "not encrypted";
}

TEST_F(TierReads, AnswerAFetchThatDoesNotWait) {
    begin(1);
    write_and_tier(20);
    kafka::FetchRequest request = fetch_request({Offset(0)});
    request.max_wait_ms = 0;
    request.min_bytes = 0;
    EXPECT_FALSE(ask(leader(), request).responses.at(0).partitions.at(0).records->empty());
}

TEST_F(TierReads, SpanObjectsAndDownloadLittleTwice) {
    value_bytes_ = 100'000;
    segment_bytes_ = 10'000'000;
    fetch_bytes_ = 1 << 20;
    configs_["segment.bytes"] = std::to_string(segment_bytes_);
    configs_["local.retention.bytes"] = "-2";
    begin(1);
    write(210);
    set_topic_config("local.retention.ms", "0");
    wait_until_tiered(Offset(210));
    EXPECT_FALSE(objects(".log.1").empty());
    const int before = reads_of(".log.");
    EXPECT_TRUE(consume() == written_);
    EXPECT_LT(reads_of(".log.") - before, 25);
    EXPECT_TRUE(consume(Offset(150)) == std::vector(written_.begin() + 150, written_.end()));
}

// KAFKA-17552
TEST_F(TierReads, FindTimestampsAndTheLargestOneInTheTier) {
    begin();
    write(12);
    pass(1s);
    const WallTime between = client_world_.wall();
    const Offset after = led().log_end();
    write(12);
    const Offset latest = led().log_end();
    timestamps_ahead_ms_ = 600'000;
    write(1);
    timestamps_ahead_ms_ = 0;
    write_and_tier(10);
    EXPECT_EQ(list_offset(between.ms).offset, after);
    EXPECT_EQ(list_offset(-3).offset, latest);
    trim(latest + 1);
    EXPECT_GT(list_offset(-3).offset, latest);
    EXPECT_EQ(list_offset(0).offset, latest + 1);
}

// Redpanda #7819
TEST_F(TierReads, HideAbortedRecordsWhoseMarkerIsStillOnTheDisk) {
    configs_["local.retention.bytes"] = "12000";
    begin();
    write_in_transaction(7, false);
    write_in_transaction(8, true);
    write(60);
    pass(5s);
    EXPECT_FALSE(stored().has_segments()) << "an open transaction is not uploaded";
    const Offset marker = led().log_end();
    end_transaction(7, false);
    end_transaction(8, true);
    wait_until_tiered(Offset(5));
    ASSERT_LE(led().local_start().offset, marker);
    EXPECT_EQ(consume(), written_);
    set_topic_config("local.retention.bytes", "4096");
    write_and_tier(1);
    EXPECT_EQ(consume(), written_);
}

// KAFKA-16780
TEST_F(TierReads, DoNotSearchLaterSegmentsForAbortedTransactions) {
    begin(1);
    write(20);
    for (int i = 0; i < 20; ++i) {
        write_in_transaction(100 + i, false);
        end_transaction(100 + i, false);
        write(8);
    }
    write_and_tier(1);
    const std::size_t broker = leader();
    stop(broker);
    start(broker);
    wait_for_leader();
    const int before = reads_of(".index.");
    EXPECT_FALSE(fetch(Offset(0)).records->empty());
    EXPECT_EQ(reads_of(".index."), before);
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReads, ServeOtherPartitionsWhileADownloadHangs) {
    partitions_ = 2;
    nodes_.clear();
    make_tiered(1);
    begin(1);
    write_and_tier(20);
    s3_.pause();
    const Instant began = simulator_.now();
    const auto response = ask(leader(), fetch_request({Offset(0), Offset(0)}));
    EXPECT_LT(simulator_.now() - began, 500ms);
    EXPECT_EQ(response.responses.at(0).partitions.at(0).error_code, ErrorCode::kNone);
    EXPECT_TRUE(response.responses.at(0).partitions.at(0).records->empty());
    EXPECT_FALSE(response.responses.at(0).partitions.at(1).records->empty());
    s3_.resume();
    EXPECT_FALSE(fetch(Offset(0)).records->empty());
}

// Redpanda #6111
TEST_F(TierReads, OfManyRandomReadersStayWithinTheirMemory) {
    constexpr std::size_t kMemory = 8U << 20U;
    for (const auto& node : nodes_) node->config.tier.memory_bytes = kMemory;
    begin(1);
    write_and_tier(100);
    std::size_t served = 0;
    s3_.pause();
    const int before = bucket_.requests;
    for (int i = 0; i < 100; ++i)
        nodes_[leader()]->tasks->spawn_on(led().owner(), [&, i]() -> runtime::Task<void> {
            const PartitionPtr partition = replica(leader());
            for (;;) {
                const auto read = co_await partition->read(
                    Offset(i),
                    1 << 20,
                    true,
                    Partition::UpTo::kHighWatermark,
                    false,
                    Download::kInBackground
                );
                if (read && !read->records.empty()) break;
                co_await nodes_[leader()]->world->sleep(10ms);
            }
            ++served;
        });
    pass(1s);
    s3_.resume();
    (void)run_until([&] { return served > 0; });
    const int most_under_way = bucket_.requests - before;
    EXPECT_TRUE(run_until([&] { return served == 100; }));
    // Each download needs 3 MiB, and up to four requests.
    EXPECT_LE(most_under_way, 12);
}

TEST_F(TierReads, FailRetriablyForTenMinutesWithoutTheBucket) {
    begin();
    write_and_tier(20);
    const LeaderEpoch epoch = led().leader_epoch();
    pass(5s);
    s3_.crash();
    const Offset waiting = stored().end;
    write(30);
    pass(10min);
    EXPECT_EQ(fetch(Offset(0)).error_code, ErrorCode::kKafkaStorageError);
    EXPECT_EQ(consume(waiting), std::vector(written_.begin() + waiting.value, written_.end()));
    const auto conditions = tier_conditions(leader());
    ASSERT_EQ(conditions.size(), 1U);
    EXPECT_EQ(conditions[0].kind, "tier-unreachable");
    EXPECT_THAT(
        conditions[0].message,
        HasSubstr("orders-0 with its segment at offset " + std::to_string(waiting.value))
    );
    EXPECT_EQ(led().leader_epoch(), epoch);
    EXPECT_EQ(in_sync(), 3U);
    EXPECT_FALSE(led().damage());
    s3_.start();
    wait_until_tiered(waiting + 10);
    EXPECT_EQ(consume(), written_);
    EXPECT_TRUE(run_until([&] {
        return tier_conditions(0).empty() && tier_conditions(1).empty() &&
               tier_conditions(2).empty();
    }));
}

TEST_F(TierReads, WithAnotherKeyAreReportedBeforeAnybodyAsks) {
    begin(1);
    write_and_tier(30);
    const std::size_t broker = leader();
    const auto restart_with = [&](const std::string& key) {
        stop(broker);
        nodes_[broker]->config.tier.store.key = key;
        start(broker);
        wait_for_leader();
        pass(30s);
    };
    const std::string own = nodes_[broker]->config.tier.store.key;
    const std::string other = "QUJDREVGR0hJSktMTU5PUFFSU1RVVldYWVowMTIzNDU=";
    restart_with(other);
    ASSERT_FALSE(tier_conditions(broker).empty());
    EXPECT_THAT(tier_conditions(broker)[0].message, HasSubstr("sealane.tier.key.file"));
    EXPECT_EQ(fetch(Offset(0)).error_code, ErrorCode::kKafkaStorageError);
    restart_with(other + "\n" + own);
    EXPECT_TRUE(tier_conditions(broker).empty());
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReads, OfASingleBatchWaitForItsDownload) {
    use_folders();
    begin(1);
    write_and_tier(30);
    folder(leader()).faults.latency = 1500ms;
    const Instant began = client_world_.now();
    run([&]() -> runtime::Task<void> {
        client::ClusterClient cluster(client_world_, client_options());
        const auto fetched = co_await client::fetch_batch(
            cluster, {kTopic, PartitionId(0)}, Offset(3), client::Isolation::kReadUncommitted, 120s
        );
        EXPECT_TRUE(fetched) << fetched.error().to_string();
        EXPECT_GT(client_world_.now() - began, 1s);
        co_await cluster.stop();
    });
}

TEST_F(TierReads, AreNotNeededToFindMissingHiddenOrShortObjects) {
    begin(1);
    write_and_tier(60);
    const std::vector<std::string> keys = objects(".log.");
    const auto expect_damage = [&](const std::function<void()>& harm) {
        const auto saved = bucket_.objects;
        harm();
        ASSERT_TRUE(run_until([&] { return !tier_conditions(leader()).empty(); }));
        EXPECT_EQ(tier_conditions(leader())[0].kind, "tier-damaged");
        bucket_.objects.insert(saved.begin(), saved.end());
        for (const std::string& key : keys) bucket_.add(key, saved.at(key).rbegin()->second);
        EXPECT_TRUE(run_until([&] { return tier_conditions(leader()).empty(); }));
    };
    expect_damage([&] { bucket_.objects.erase(keys[1]); });
    expect_damage([&] { bucket_.add(keys[2], std::nullopt); });
    expect_damage([&] { bucket_.objects[keys[3]].rbegin()->second->pop_back(); });
    // Several versions and an old delete marker are no damage.
    pass(30s);
    EXPECT_TRUE(tier_conditions(leader()).empty());
    EXPECT_EQ(consume(), written_);
}

TEST_F(TierReads, OfOneForbiddenObjectStopNeitherOtherReadsNorUploads) {
    begin(1);
    write_and_tier(30);
    const Offset second = stored().first_end;
    bucket_.forbidden.insert(objects(".log.").front());
    const Offset end = led().log_end();
    for (int i = 0; i < 20; ++i) {
        EXPECT_EQ(fetch(Offset(0)).error_code, ErrorCode::kKafkaStorageError);
        EXPECT_EQ(fetch(second).error_code, ErrorCode::kNone);
        write(3);
        pass(400ms);
    }
    EXPECT_GT(led().local_start().offset, end);
    ASSERT_FALSE(tier_conditions(leader()).empty());
    EXPECT_THAT(tier_conditions(leader())[0].message, HasSubstr("AccessDenied"));
}

TEST_F(TierReads, OfAnArchivedObjectNameItsOffsets) {
    begin(1);
    write_and_tier(30);
    bucket_.refusal = {403, "InvalidObjectState"};
    bucket_.refused_prefix = objects(".log.").front();
    ASSERT_TRUE(run_until([&] { return !tier_conditions(leader()).empty(); }));
    EXPECT_EQ(fetch(Offset(0)).error_code, ErrorCode::kKafkaStorageError);
    EXPECT_THAT(tier_conditions(leader())[0].message, HasSubstr("offsets 0 to"));
    EXPECT_THAT(tier_conditions(leader())[0].message, HasSubstr("archive class"));
}

TEST_F(TierReads, OfAMissingObjectAreReportedUntilItIsBackOrGivenUp) {
    begin();
    write_and_tier(30);
    const std::string key = objects(".log.").front();
    const auto saved = bucket_.objects.extract(key);
    EXPECT_EQ(fetch(Offset(0)).error_code, ErrorCode::kKafkaStorageError);
    ASSERT_EQ(tier_conditions(leader()).size(), 1U);
    const Offset end = stored().first_end;
    EXPECT_THAT(
        tier_conditions(leader())[0].message,
        HasSubstr("offsets 0 to " + std::to_string(end.value - 1) + " of orders-0")
    );
    EXPECT_FALSE(led().damage());
    bucket_.objects[key] = saved.mapped();
    EXPECT_TRUE(run_until([&] { return tier_conditions(leader()).empty(); }));
    (*bucket_.objects[key].begin()->second)[100] ^= 1;
    EXPECT_EQ(fetch(Offset(0)).error_code, ErrorCode::kKafkaStorageError);
    pass(10s);
    EXPECT_EQ(tier_conditions(leader()).size(), 1U);
    trim(end);
    EXPECT_TRUE(tier_conditions(leader()).empty());
    EXPECT_EQ(consume(end), std::vector(written_.begin() + end.value, written_.end()));
}

}  // namespace
}  // namespace sealane::broker
