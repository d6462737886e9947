// Share groups through the wire's structs, at a whole broker in simulated time.

#include "broker/api/topic_creation.hpp"
#include "common/kafka/messages/api_table.hpp"
#include "common/kafka/messages/api_versions.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/messages/share_offsets.hpp"
#include "common/kafka/messages/topics.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "tests/unit/broker/api/groups/broker_in_memory.hpp"
#include "tests/unit/broker/queues/share_member.hpp"

namespace sealane::broker::queues::testing {
namespace {

constexpr ErrorCode kNone = ErrorCode::kNone;

class ShareApis : public BrokerInMemory {
 protected:
    ShareApis() {
        run([this]() -> runtime::Task<void> {
            NewTopic topic;
            topic.name = "jobs";
            topic.partitions = 1;
            EXPECT_TRUE(co_await ensure_topic(broker_->services(), topic));
            kafka::FindCoordinatorRequest find;
            find.key = "workers";
            (void)co_await asked(find, 0);
        });
        pass(100ms);
    }
    void pass(Duration time) {
        run([&]() -> runtime::Task<void> { co_await world_.sleep(time); });
    }
    ShareMember joined(std::string id) {
        ShareMember member{
            std::move(id), "jobs", broker_->services().metadata.image()->topic("jobs")->id
        };
        EXPECT_EQ(ask(member.join(), 1).error_code, kNone);
        return member;
    }
    kafka::ProduceRequest production(int count) {
        kafka::RecordBatchBuilder builder({});
        for (int i = 0; i < count; ++i)
            EXPECT_TRUE(builder.add(world_.wall(), std::nullopt, as_bytes("job")));
        kafka::ProduceRequest request;
        request.acks = -1;
        request.timeout_ms = 10'000;
        request.topic_data.emplace_back().name = "jobs";
        request.topic_data[0].partition_data.emplace_back().records =
            std::move(builder).build().value().bytes();
        return request;
    }
    void produce(int count) {
        EXPECT_EQ(
            ask(production(count), 9).responses.at(0).partition_responses.at(0).error_code, kNone
        );
    }
    ErrorCode configure(const std::string& key, const std::string& value) {
        kafka::IncrementalAlterConfigsRequest request;
        request.resources = {{32, "workers", {{key, 0, value}}}};
        return ask(request, 1).responses.at(0).error_code;
    }
    Jobs fetch(ShareMember& member, std::int32_t wait_ms = 500) {
        return jobs_in(ask(member.fetch(wait_ms), 2));
    }
    ErrorCode say(ShareMember& member, std::int8_t type, std::int64_t first, std::int64_t last) {
        return error_of(ask(member.acknowledge(type, first, last), 2));
    }
    ErrorCode reset_to(std::int64_t offset) {
        return error_of(ask(
            kafka::AlterShareGroupOffsetsRequest{
                "workers", {{"jobs", {{PartitionId(0), Offset(offset)}}}}
            },
            0
        ));
    }
    std::pair<std::int64_t, std::int64_t> start_and_lag() {
        const auto response =
            ask(kafka::DescribeShareGroupOffsetsRequest{{{"workers", std::nullopt}}}, 1);
        const auto& one = response.groups.at(0).topics.at(0).partitions.at(0);
        return {one.start_offset.value, one.lag};
    }
};

TEST_F(ShareApis, ConfirmedAcknowledgementsAndCountsSurviveARestart) {
    produce(2);
    ShareMember ann = joined("ann");
    EXPECT_EQ(fetch(ann), Jobs{}) << "the group starts at the latest record";
    produce(4);
    EXPECT_EQ(fetch(ann), (Jobs{{2, 1}, {3, 1}, {4, 1}, {5, 1}}));
    EXPECT_EQ(say(ann, kAccept, 4, 4), kNone);
    EXPECT_EQ(say(ann, kAccept, 2, 2), kNone);
    EXPECT_EQ(say(ann, kRelease, 3, 3), kNone);
    EXPECT_EQ(start_and_lag(), std::pair(std::int64_t{3}, std::int64_t{2}));
    restart();
    pass(1s);
    EXPECT_EQ(say(ann, kAccept, 5, 5), ErrorCode::kShareSessionNotFound);
    ann = joined("ann");
    EXPECT_EQ(fetch(ann), (Jobs{{3, 2}, {5, 1}}));
}

TEST_F(ShareApis, AWaitingFetchEndsWithAnAppendOrTheEndOfALock) {
    ShareMember ann = joined("ann");
    ShareMember bob = joined("bob");
    run([&]() -> runtime::Task<void> {
        runtime::TaskGroup producer(world_);
        producer.spawn([this]() -> runtime::Task<void> {
            co_await world_.sleep(2s);
            (void)co_await asked(production(1), 9);
        });
        kafka::ShareFetchRequest request = ann.fetch(300'000);
        const Instant began = world_.now();
        EXPECT_EQ(jobs_in(co_await asked(request, 2)), (Jobs{{0, 1}}));
        EXPECT_LT(world_.now() - began, 3s);
        co_await producer.join();
    });
    pass(20s);
    EXPECT_EQ(say(ann, kRenew, 0, 0), kNone);
    const Instant renewed = world_.now();
    EXPECT_EQ(fetch(bob, 300'000), (Jobs{{0, 2}}));
    EXPECT_EQ(std::chrono::round<std::chrono::seconds>(world_.now() - renewed), 30s);
    EXPECT_EQ(say(ann, kAccept, 0, 0), ErrorCode::kInvalidRecordState);
    EXPECT_EQ(ask(bob.close(), 2).error_code, kNone);
    EXPECT_EQ(fetch(ann), (Jobs{{0, 3}}));
}

TEST_F(ShareApis, AResetReachesALeaderThatHasNothingToWrite) {
    produce(2);
    ShareMember ann = joined("ann");
    EXPECT_EQ(fetch(ann), Jobs{});
    EXPECT_EQ(reset_to(1), ErrorCode::kNonEmptyGroup);
    EXPECT_EQ(ask(ann.leave(), 1).error_code, kNone);
    EXPECT_EQ(reset_to(1), kNone);
    pass(1ms);
    ShareMember bob = joined("bob");
    EXPECT_EQ(fetch(bob), (Jobs{{1, 1}}));
}

TEST_F(ShareApis, AStartOffsetOutsideTheLogSkipsNoRecordThatItHas) {
    produce(2);
    EXPECT_EQ(reset_to(1'000), kNone);
    ShareMember ann = joined("ann");
    EXPECT_EQ(fetch(ann), Jobs{});
    produce(3);
    kafka::DeleteRecordsRequest deletion;
    deletion.topics = {{"jobs", {{PartitionId(0), Offset(3)}}}};
    EXPECT_EQ(ask(deletion, 2).topics.at(0).partitions.at(0).error_code, kNone);
    EXPECT_EQ(fetch(ann), (Jobs{{3, 1}, {4, 1}}));
}

TEST_F(ShareApis, TheSettingsOfTheGroupApply) {
    EXPECT_EQ(configure("share.record.lock.duration.ms", "1000"), ErrorCode::kInvalidConfig);
    EXPECT_EQ(configure("share.auto.offset.reset", "by_duration:soon"), ErrorCode::kInvalidConfig);
    EXPECT_EQ(configure("share.auto.offset.reset", "by_duration:PT1M"), kNone);
    EXPECT_EQ(configure("share.delivery.count.limit", "2"), kNone);
    EXPECT_EQ(configure("share.renew.acknowledge.enable", "false"), kNone);
    produce(1);
    pass(61s);
    produce(1);
    ShareMember ann = joined("ann");
    for (const int count : {1, 2}) {
        EXPECT_EQ(fetch(ann), (Jobs{{1, count}}));
        EXPECT_EQ(say(ann, kRenew, 1, 1), ErrorCode::kInvalidRecordState);
        EXPECT_EQ(say(ann, kRelease, 1, 1), kNone);
    }
    EXPECT_EQ(fetch(ann), Jobs{});
}

TEST_F(ShareApis, AFetchNeedsAGroupAndATopic) {
    ShareMember stranger{"eve", "jobs", broker_->services().metadata.image()->topic("jobs")->id};
    EXPECT_EQ(say(stranger, kAccept, 0, 0), ErrorCode::kInvalidShareSessionEpoch);
    stranger.session_epoch = 0;
    EXPECT_EQ(error_of(ask(stranger.fetch(), 1)), ErrorCode::kUnknownTopicOrPartition);
    ShareMember lost{"bob", "jobs", world_.random_uuid()};
    EXPECT_EQ(error_of(ask(lost.fetch(), 1)), ErrorCode::kUnknownTopicId);
    lost.id.clear();
    EXPECT_EQ(error_of(ask(lost.fetch(), 1)), ErrorCode::kInvalidRequest);
}

TEST_F(ShareApis, AFetchThatRenewsLocksAsksForNoRecords) {
    ShareMember ann = joined("ann");
    EXPECT_EQ(fetch(ann), Jobs{});
    produce(1);
    EXPECT_EQ(fetch(ann), (Jobs{{0, 1}}));
    kafka::ShareFetchRequest renewal = ann.fetch();
    renewal.is_renew_ack = true;
    renewal.topics[0].partitions[0].acknowledgement_batches = {{Offset(0), Offset(0), {kRenew}}};
    EXPECT_EQ(ask(renewal, 2).error_code, ErrorCode::kInvalidRequest);
    renewal.max_wait_ms = renewal.max_bytes = renewal.max_records = 0;
    EXPECT_EQ(error_of(ask(renewal, 2)), kNone);
}

TEST_F(ShareApis, AreNeitherOfferedNorServedBelowTheirFeatureLevel) {
    const auto offered = [this] {
        return std::ranges::count_if(
            ask(kafka::ApiVersionsRequest{}, 0).api_keys,
            [](const auto& api) {
                return api.api_key < kafka::kFirstPrivateApiKey &&
                       kafka::name_of(kafka::ApiKey{api.api_key}).contains("Share");
            }
        );
    };
    ShareMember ann = joined("ann");
    EXPECT_EQ(offered(), 7);
    kafka::UpdateFeaturesRequest downgrade;
    downgrade.feature_updates.push_back({"share.version", 0, false, 2});
    EXPECT_EQ(ask(downgrade, 1).error_code, kNone);
    EXPECT_EQ(offered(), 0);
    EXPECT_EQ(ask(ann.join(), 1).error_code, ErrorCode::kUnsupportedVersion);
    EXPECT_EQ(error_of(ask(ann.fetch(), 2)), ErrorCode::kUnsupportedVersion);
    EXPECT_EQ(reset_to(0), ErrorCode::kUnsupportedVersion);
}

}  // namespace
}  // namespace sealane::broker::queues::testing
