// To its clients, a broker with several shards is one broker: in order, limits and wake-ups.

#include "broker/api/fetch_session.hpp"
#include "broker/api/registry.hpp"
#include "broker/api/security/request_quotas.hpp"
#include "broker/log/directory/log_owner.hpp"
#include "common/kafka/messages/list_offsets.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/quotas.hpp"
#include "tests/unit/broker/replication/replication_fixture.hpp"

#include <algorithm>
#include <numeric>
#include <set>

namespace sealane::broker {
namespace {

TEST(LogOwner, SpreadsConsecutivePartitionsAndThoseOfOneLeader) {
    constexpr std::uint32_t kShare = 16;
    for (const std::uint32_t shards : {2U, 3U, 4U, 8U}) {
        for (std::uint32_t step = 1; step <= 8; ++step) {
            std::vector<std::uint32_t> owned(shards);
            for (std::uint32_t i = 0; i < kShare * shards; ++i) {
                const PartitionId partition(static_cast<std::int32_t>(i * step));
                ++owned.at(log_owner("orders", partition, shards));
            }
            for (const std::uint32_t count : owned)
                EXPECT_NEAR(count, kShare, 5) << shards << " shards, step " << step;
        }
    }
}

TEST(LogOwner, KeepsInternalTopicsWithTheirCoordinators) {
    for (const char* topic : {"__consumer_offsets", "__transaction_state", "__cluster_metadata"})
        for (std::int32_t i = 0; i < 50; ++i) EXPECT_EQ(log_owner(topic, PartitionId(i), 4), 0U);
}

class SeveralShards : public ReplicationTest {
 protected:
    static constexpr std::uint32_t kShards = 4;
    static constexpr std::int32_t kCount = 8;
    static constexpr std::int32_t kLongPollMs = 10'000;
    using Numbers = std::vector<std::int32_t>;

    void SetUp() override {
        simulator_.set_shards(kShards);
        make(1);
        std::iota(all_.begin(), all_.end(), 0);
    }
    void TearDown() override { stop_asking(); }

    void open(std::map<std::string, std::string> configs = {}) {
        start(0);
        wait_serving(0);
        create_topic(std::move(configs), kCount, 1);
        wait_leading();
        std::set<runtime::ShardId> owners;
        for (const std::int32_t number : all_) owners.insert(partition(number)->owner());
        ASSERT_EQ(owners.size(), kShards);
    }
    PartitionPtr partition(std::int32_t number, std::string_view topic = kTopic) {
        return services(0).partitions.find(topic, PartitionId(number));
    }
    void wait_leading() {
        const auto leads = [this](std::int32_t n) { return partition(n) && partition(n)->leads(); };
        ASSERT_TRUE(run_until([&] { return std::ranges::all_of(all_, leads); }));
    }

    // Connections that begin with the same API go to the shards in turn.
    std::shared_ptr<client::Connection> connection(std::size_t number) {
        std::shared_ptr<client::Connection> opened;
        run([&]() -> runtime::Task<void> {
            const runtime::Endpoint to{host(0), kPort, ""};
            const Instant deadline = client_world_.now() + 20s;
            opened = (co_await peers_.connection(to, replication_lane(number), deadline)).value();
        });
        return opened;
    }
    template <class Request>
    auto send(const Request& request, std::size_t on = 0) {
        return connection(on)->start(request, client_world_.now() + 30s).value();
    }
    template <class Response>
    Response receive(client::Reply<Response> reply) {
        Response response;
        run([&]() -> runtime::Task<void> { response = (co_await reply.wait()).value(); });
        return response;
    }

    kafka::ProduceRequest batches_for(const Numbers& numbers, std::size_t bytes = 1000) {
        kafka::RecordBatchBuilder builder({});
        const std::string value(bytes, 'v');
        EXPECT_TRUE(builder.add(kafka::text_record("k", value, client_world_.wall())));
        const BufferSlice batch = std::move(builder).build()->bytes();
        kafka::ProduceRequest request = produce(0, -1);
        auto& parts = request.topic_data.at(0).partition_data;
        parts.clear();
        for (const std::int32_t number : numbers) {
            parts.emplace_back().index = PartitionId(number);
            parts.back().records = batch;
        }
        return request;
    }
    static void expect_codes(
        const kafka::ProduceResponse& response, ErrorCode code, std::size_t topic = 0
    ) {
        const auto& answers = response.responses.at(topic).partition_responses;
        EXPECT_FALSE(answers.empty());
        for (const auto& answer : answers) EXPECT_EQ(answer.error_code, code);
    }
    void append(const Numbers& numbers, std::size_t on = kShards) {
        expect_codes(receive(send(batches_for(numbers), on)), ErrorCode::kNone);
    }

    kafka::FetchRequest fetch_of(const Numbers& numbers, Offset from = Offset(0)) {
        kafka::FetchRequest request = fetch(0, from);
        request.max_wait_ms = 0;
        auto& parts = request.topics.at(0).partitions;
        auto part = std::exchange(parts, {}).at(0);
        for (const std::int32_t number : numbers) {
            part.partition = PartitionId(number);
            parts.push_back(part);
        }
        return request;
    }
    // Returns the next request of a new session of all partitions.
    kafka::FetchRequest open_session() {
        kafka::FetchRequest request = fetch_of(all_);
        request.session_epoch = 0;
        request.session_id = receive(send(request)).session_id;
        EXPECT_NE(request.session_id, 0);
        request.session_epoch = 1;
        request.topics.clear();
        return request;
    }
    // The partitions that have records in the response.
    static Numbers served(const kafka::FetchResponse& response) {
        EXPECT_EQ(response.error_code, ErrorCode::kNone);
        Numbers numbers;
        for (const auto& topic : response.responses) {
            for (const auto& data : topic.partitions) {
                EXPECT_EQ(data.error_code, ErrorCode::kNone);
                if (!data.records->empty()) numbers.push_back(data.partition_index.value);
            }
        }
        return numbers;
    }
    // The poll must wait for the last of these appends, and no longer.
    void expect_woken(kafka::FetchRequest request, const Numbers& by) {
        request.max_wait_ms = kLongPollMs;
        const auto poll = send(request);
        const auto is_done = [&] { return poll.is_done(); };
        for (const std::int32_t number : by) {
            EXPECT_FALSE(run_until(is_done, 200ms));
            append({number});
        }
        EXPECT_TRUE(run_until(is_done, 200ms));
        EXPECT_EQ(served(receive(poll)), by);
    }

    // As after a failover. The client must be a super user.
    void fence() {
        kafka::AlterMirrorLinkRequest request;
        request.link_name = "korea->tokyo";
        request.operation = kafka::kLinkFence;
        request.authority_epoch = 1;
        request.writer_cluster_id = "tokyo-id";
        request.topics.push_back({std::string(kTopic), topic_id(0), std::string(kTopic)});
        ASSERT_EQ(receive(send(request, kShards)).error_code, ErrorCode::kNone);
    }

    Numbers all_ = Numbers(kCount);
};

TEST_F(SeveralShards, PipelinedWritesKeepTheirOrder) {
    open();
    const auto pipeline = connection(0);
    std::vector<client::Reply<kafka::ProduceResponse>> replies;
    for (std::int32_t i = 0; i < 100; ++i) {
        const auto request = batches_for(i % 3 == 0 ? all_ : Numbers{i % kCount});
        replies.push_back(pipeline->start(request, client_world_.now() + 30s).value());
    }
    std::map<PartitionId, std::int64_t> ends;
    for (const auto& reply : replies) {
        const auto response = receive(reply);
        for (const auto& answer : response.responses.at(0).partition_responses)
            EXPECT_EQ(answer.base_offset, Offset(ends[answer.index]++));
    }
    EXPECT_EQ(ends.size(), all_.size());
}

TEST_F(SeveralShards, TheLimitOfAFetchHoldsForAllShardsTogether) {
    open();
    append(all_);
    kafka::FetchRequest request = fetch_of(all_);
    EXPECT_EQ(served(receive(send(request))), all_);
    request.max_bytes = 3500;
    EXPECT_EQ(served(receive(send(request))).size(), 3U);
}

TEST_F(SeveralShards, OnlyTheFirstPartitionWithRecordsMayExceedTheLimit) {
    open();
    append(all_);
    kafka::FetchRequest request = fetch_of(all_);
    request.max_bytes = 1;
    for (auto& first : request.topics.at(0).partitions) {
        EXPECT_EQ(served(receive(send(request))), Numbers{first.partition.value});
        first.fetch_offset = Offset(1);
    }
}

TEST_F(SeveralShards, ASessionStarvesNoPartition) {
    open();
    kafka::FetchRequest request = open_session();
    append(all_);
    // The offsets do not advance, so every partition always has a batch, and two of them fit.
    request.max_bytes = 2500;
    std::set<std::int32_t> seen;
    for (std::int32_t i = 0; i < kCount; ++i, ++request.session_epoch)
        for (const std::int32_t number : served(receive(send(request)))) seen.insert(number);
    EXPECT_EQ(seen.size(), all_.size());
}

TEST_F(SeveralShards, ALongPollWakesForAnAppendOnAnyShard) {
    open();
    kafka::FetchRequest request = fetch_of(all_);
    for (auto& part : request.topics.at(0).partitions) {
        expect_woken(request, {part.partition.value});
        part.fetch_offset = Offset(1);
    }
}

TEST_F(SeveralShards, TheMinimumOfAFetchCountsTheBytesOfAllShards) {
    open();
    kafka::FetchRequest request = fetch_of(all_);
    request.min_bytes = kCount * 1000;
    expect_woken(request, all_);
}

TEST_F(SeveralShards, ARestingSessionWakesForAnAppendOnAnyShard) {
    open();
    kafka::FetchRequest request = open_session();
    for (const std::int32_t number : all_) {
        for (unsigned i = 0; i <= FetchSessions::kQuietAnswers; ++i, ++request.session_epoch) {
            EXPECT_EQ(served(receive(send(request))), Numbers{});
            request.topics.clear();
        }
        expect_woken(request, {number});
        ++request.session_epoch;
        request.topics = fetch_of({number}, Offset(1)).topics;
    }
}

TEST_F(SeveralShards, ASessionContinuesOnAnotherConnection) {
    open();
    kafka::FetchRequest request = open_session();
    append(all_);
    for (std::size_t on = 1; on < kShards; ++on, ++request.session_epoch) {
        (void)receive(send(fetch_of(all_), on));
        const auto response = receive(send(request, on));
        EXPECT_EQ(response.session_id, request.session_id);
        EXPECT_EQ(served(response), all_);
    }
}

TEST_F(SeveralShards, AnUnknownTopicIdIsRefusedBesideAKnownOne) {
    open();
    kafka::ProduceRequest writes = batches_for(all_);
    writes.topic_data.push_back(writes.topic_data.at(0));
    writes.topic_data.at(0).topic_id = client_world_.random_uuid();
    const auto written = receive(send(writes));
    expect_codes(written, ErrorCode::kUnknownTopicId, 0);
    expect_codes(written, ErrorCode::kNone, 1);

    kafka::FetchRequest reads = fetch_of(all_);
    reads.topics.push_back(reads.topics.at(0));
    reads.topics.at(0).topic_id = client_world_.random_uuid();
    auto response = receive(send(reads));
    EXPECT_EQ(response.responses.at(0).partitions.at(0).error_code, ErrorCode::kUnknownTopicId);
    response.responses.erase(response.responses.begin());
    EXPECT_EQ(served(response), all_);
}

TEST_F(SeveralShards, AFollowersSessionBeginsOnTheShardOfItsPartitions) {
    open();
    for (const std::int32_t number : all_) {
        const auto on = static_cast<std::size_t>(number);
        kafka::FetchRequest request = fetch_of({number});
        request.replica_state.replica_id = BrokerId(2);
        request.session_epoch = 0;
        request.topics.at(0).topic_id = client_world_.random_uuid();
        EXPECT_EQ(receive(send(request, on)).session_id, 0);
        request.topics.at(0).topic_id = topic_id(0);
        const auto session = static_cast<std::uint32_t>(receive(send(request, on)).session_id);
        EXPECT_NE(session, 0U);
        EXPECT_EQ(session % kShards, partition(number)->owner());
    }
}

TEST_F(SeveralShards, AByteRateQuotaHoldsForTheWholeBroker) {
    // Otherwise the client has the principal of the brokers, which no quota limits.
    nodes_[0]->config.cluster.broker_principals = {"User:broker"};
    open();
    kafka::AlterClientQuotasRequest quota;
    auto& entry = quota.entries.emplace_back();
    entry.entity.push_back({"client-id", "test"});
    entry.ops.push_back({"producer_byte_rate", 1000, false});
    ASSERT_EQ(receive(send(quota)).entries.at(0).error_code, ErrorCode::kNone);
    ASSERT_TRUE(run_until([&] { return services(0).quotas.active(); }));
    // A first burst may use the quota of ten seconds.
    for (std::size_t on = 0; on < kShards; ++on) {
        const auto response = receive(send(batches_for({all_.at(on)}, 3000), on));
        EXPECT_EQ(response.throttle_time_ms > 0, on == 3) << on;
    }
}

TEST_F(SeveralShards, TheLimitOnQueuedRequestsHoldsForTheWholeBroker) {
    nodes_[0]->config.limits.in_flight_bytes = 15'000;
    open();
    for (std::size_t on = 0; on < kShards; ++on) append(all_, on);
    nodes_[0]->disk.faults.sync_latency = 200ms;
    std::vector<client::Reply<kafka::ProduceResponse>> replies;
    replies.reserve(kShards);
    for (std::size_t on = 0; on < kShards; ++on)
        replies.push_back(send(batches_for({all_.at(on)}, 6000), on));
    const auto waits = [this](std::int32_t number) {
        return partition(number)->high_watermark() < partition(number)->log_end();
    };
    std::ptrdiff_t most = 0;
    ASSERT_TRUE(run_until([&] {
        most = std::max(most, std::ranges::count_if(all_, waits));
        return std::ranges::all_of(replies, [](const auto& reply) { return reply.is_done(); });
    }));
    EXPECT_EQ(most, 2);
    for (const auto& reply : replies) expect_codes(receive(reply), ErrorCode::kNone);
}

TEST_F(SeveralShards, PartlyReadRequestsDoNotWaitForEachOther) {
    nodes_[0]->config.limits.in_flight_bytes = 4 << 20;
    open({{"max.message.bytes", "4000000"}, {"segment.bytes", "8000000"}});
    for (std::size_t on = 0; on < all_.size(); ++on) append(all_, on);
    const Instant began = simulator_.now();
    std::vector<client::Reply<kafka::ProduceResponse>> replies;
    replies.reserve(all_.size());
    for (std::size_t on = 0; on < all_.size(); ++on)
        replies.push_back(send(batches_for({all_.at(on)}, 3'000'000), on));
    for (const auto& reply : replies) expect_codes(receive(reply), ErrorCode::kNone);
    EXPECT_LT(simulator_.now() - began, 5s);
}

TEST_F(SeveralShards, AcknowledgedRecordsSurviveACrashAndAnotherNumberOfShards) {
    open();
    const auto stored = [this] {
        std::vector<std::string> logs;
        const auto response = receive(send(fetch_of(all_)));
        EXPECT_EQ(served(response), all_);
        for (const auto& data : response.responses.at(0).partitions)
            logs.emplace_back(data.records->joined().text());
        return logs;
    };
    for (const std::uint32_t shards : {1U, kShards, 3U}) {
        // Enough for the journal to get its first file and take over.
        for (int i = 0; i < 50; ++i) append(all_, 0);
        const auto before = stored();
        connection(0)->close();
        kill(0);
        simulator_.set_shards(shards);
        start(0);
        wait_serving(0);
        wait_leading();
        ASSERT_EQ(nodes_[0]->world->shard_count(), shards);
        const auto is_committed = [this](std::int32_t number) {
            return partition(number)->high_watermark() == partition(number)->log_end();
        };
        ASSERT_TRUE(run_until([&] { return std::ranges::all_of(all_, is_committed); }));
        EXPECT_TRUE(stored() == before) << shards << " shards";
    }
}

TEST_F(SeveralShards, AFenceRefusesWhatWasVisibleWhileALaterPartitionWaited) {
    nodes_[0]->config.super_users = {"User:ANONYMOUS"};
    open({{"sealane.flush", "os"}});
    run([&]() -> runtime::Task<void> {
        client::ClusterClient cluster(client_world_, client_options());
        client::Admin admin(cluster);
        client::NewTopic topic;
        topic.name = "synced";
        topic.partitions = 1;
        topic.replication = 1;
        const Status made = co_await admin.create_topic(topic, client_world_.now() + 20s);
        EXPECT_TRUE(made);
        co_await cluster.stop();
    });
    ASSERT_TRUE(run_until([&] { return state(0, "synced") && partition(0, "synced"); }));
    const PartitionPtr later = partition(0, "synced");
    kafka::ProduceRequest request = batches_for(all_);
    request.topic_data.push_back(batches_for({0}).topic_data.at(0));
    request.topic_data.back().name = "synced";
    request.topic_data.back().topic_id = later->topic_id();
    expect_codes(receive(send(request)), ErrorCode::kNone);

    const auto usual = std::exchange(nodes_[0]->disk.faults.sync_latency, 1s);
    const auto reply = send(request);
    ASSERT_FALSE(run_until([&] { return reply.is_done(); }, 200ms));
    for (const std::int32_t n : all_) ASSERT_EQ(partition(n)->high_watermark(), Offset(2));
    // The sync that has begun stays slow, and the fence overtakes it.
    nodes_[0]->disk.faults.sync_latency = usual;
    fence();
    ASSERT_EQ(later->high_watermark(), Offset(1));
    const auto response = receive(reply);
    expect_codes(response, ErrorCode::kNotLeaderOrFollower, 0);
    expect_codes(response, ErrorCode::kNone, 1);
}

TEST_F(SeveralShards, AFenceStopsEveryShardAndLeavesAnEarlierResponseInItsQueue) {
    nodes_[0]->config.super_users = {"User:ANONYMOUS"};
    open();
    append(all_, 0);
    kafka::FetchRequest poll = fetch_of(all_);
    poll.min_bytes = kCount * 10'000;
    poll.max_wait_ms = kLongPollMs;
    const auto ahead = send(poll);
    const auto before = send(batches_for(all_));
    ASSERT_FALSE(run_until([&] { return before.is_done(); }, 1s));
    for (const std::int32_t n : all_) ASSERT_EQ(partition(n)->high_watermark(), Offset(2));
    fence();
    ASSERT_FALSE(ahead.is_done());
    for (std::size_t on = 0; on < kShards; ++on)
        expect_codes(receive(send(batches_for(all_), on)), ErrorCode::kNotLeaderOrFollower);
    expect_codes(receive(before), ErrorCode::kNone);
    for (const std::int32_t n : all_) EXPECT_EQ(partition(n)->log_end(), Offset(2));
}

TEST_F(SeveralShards, ListOffsetsAsksTheOwnersAndKeepsTheOrderOfTheRequest) {
    open();
    const auto key = static_cast<std::int16_t>(kafka::ApiKey::kListOffsets);
    EXPECT_EQ(services(0).registry.find(key)->runs_on, RunsOn::kAnyShard);
    for (std::int32_t n = 1; n < kCount; ++n) append(Numbers(all_.begin() + n, all_.end()));
    kafka::ListOffsetsRequest request;
    request.replica_id = BrokerId(-1);
    request.topics.emplace_back().name = kTopic;
    for (std::int32_t n = 0; n <= kCount; ++n) {
        auto& asked = request.topics.back().partitions.emplace_back();
        asked.partition_index = PartitionId(n);
        asked.timestamp = kafka::kLatestTimestamp;
    }
    const auto response = receive(send(request));
    const auto& answers = response.topics.at(0).partitions;
    for (const std::int32_t n : all_)
        EXPECT_EQ(answers.at(static_cast<std::size_t>(n)).offset, Offset(n));
    EXPECT_EQ(answers.at(kCount).error_code, ErrorCode::kUnknownTopicOrPartition);
}

TEST_F(SeveralShards, RetentionRunsOnTheOwners) {
    nodes_[0]->config.retention_check_interval = 1s;
    open({{"retention.ms", "1000"}});
    // Retention asks this before each partition.
    const auto askers = std::make_shared<std::set<runtime::ShardId>>();
    services(0).is_in_touch = [askers] {
        askers->insert(runtime::this_shard());
        return true;
    };
    append(all_);
    const auto is_empty = [this](std::int32_t n) { return partition(n)->log_start() == Offset(1); };
    ASSERT_TRUE(run_until([&] { return std::ranges::all_of(all_, is_empty); }));
    for (runtime::ShardId shard = 0; shard < kShards; ++shard) EXPECT_TRUE(askers->contains(shard));
}

TEST_F(SeveralShards, AFullDiskIsReportedOnceAndTakesWritesAsSoonAsItHasSpace) {
    nodes_[0]->config.disk_reserve_bytes = 64 << 20;
    open();
    append(all_);
    auto& disk = nodes_[0]->disk;
    disk.faults.capacity = disk.used() + (60U << 20U);
    ASSERT_TRUE(run_until([&] { return partition(0)->disk_full(); }));
    const std::uint64_t upsets = services(0).partitions.context().upsets;
    expect_codes(receive(send(batches_for(all_))), ErrorCode::kKafkaStorageError);
    EXPECT_EQ(services(0).partitions.context().upsets.load(), upsets);
    disk.faults.capacity = simulation::Disk::kNoLimit;
    append(all_);
}

}  // namespace
}  // namespace sealane::broker
