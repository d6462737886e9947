// Settings that change what clients see: compression, groups' timeouts, limits and the mutation
// quota.

#include "broker/api/mutation_quota.hpp"
#include "broker/api/security/request_quotas.hpp"
#include "broker/config/key_store_settings.hpp"
#include "broker/metadata/group_configs.hpp"
#include "broker/metadata/security_decisions.hpp"
#include "common/kafka/messages/consumer_groups.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/records/compression.hpp"
#include "tests/unit/broker/app/operated_cluster.hpp"

namespace sealane::broker::applied_settings {
namespace {

using kafka::Codec;
using enum ErrorCode;

class AppliedSettings : public OperatedCluster {
 protected:
    void SetUp() override {
        make(3);
        for (const auto& node : nodes_) node->config.mirror_principals = {"User:ANONYMOUS"};
        start_nodes();
    }

    kafka::RecordBatch batch_of(Codec codec, int records) {
        kafka::RecordBatchBuilder builder({.codec = codec});
        for (int i = 0; i < records; ++i) {
            const std::string value = std::to_string(i * 7919) + std::string(500, 'x');
            EXPECT_TRUE(builder.add(kafka::text_record("k", value, client_world_.wall())));
        }
        return std::move(builder).build().value();
    }
    // Returns the batch as a consumer gets it.
    Result<kafka::RecordBatch> store(const kafka::RecordBatch& batch) {
        auto request = produce_request("t", 1);
        request.topic_data.at(0).partition_data.at(0).records =
            BufferSlice::copy_of(batch->bytes());
        const auto result = ask(leader("t"), request).responses.at(0).partition_responses.at(0);
        if (result.error_code != kNone) return fail(result.error_code);
        const auto fetched = ask(leader("t"), fetch_request("t", result.base_offset));
        return kafka::RecordBatch::parse(fetched.responses.at(0).partitions.at(0).records->joined()
        );
    }
    ErrorCode alter(
        std::int8_t type,
        const std::string& name,
        const std::string& key,
        const std::optional<std::string>& value
    ) {
        kafka::IncrementalAlterConfigsRequest request;
        request.resources.push_back(
            {type, name, {{key, static_cast<std::int8_t>(value ? 0 : 1), value}}}
        );
        const ErrorCode code = ask(0, request).responses.at(0).error_code;
        pass(1s);
        return code;
    }
    ErrorCode add(const std::string& name, std::int32_t partitions, std::int16_t replicas) {
        kafka::CreateTopicsRequest request;
        request.topics.push_back({name, partitions, replicas, {}, {}});
        return ask(0, request).topics.at(0).error_code;
    }
    ErrorCode grow(const std::string& name, std::int32_t partitions) {
        kafka::CreatePartitionsRequest request;
        request.topics.push_back({name, partitions, std::nullopt});
        return ask(0, request).results.at(0).error_code;
    }
    kafka::ConsumerGroupHeartbeatResponse heartbeat(const std::string& group, std::int32_t epoch) {
        kafka::FindCoordinatorRequest find;
        find.coordinator_keys = {group};
        (void)ask(0, find);
        pass(1s);
        kafka::ConsumerGroupHeartbeatRequest request;
        request.group_id = group;
        request.member_id = "member";
        request.member_epoch = epoch;
        request.rebalance_timeout_ms = 30'000;
        request.subscribed_topic_names = std::vector<std::string>{"t"};
        request.topic_partitions.emplace();
        return ask(index_of(ask(0, find).coordinators.at(0).node_id), request);
    }
};

TEST_F(AppliedSettings, EveryCodecIsStoredAsTheTopicsCodec) {
    create("t", {{1}});
    const auto codecs = {Codec::kNone, Codec::kGzip, Codec::kSnappy, Codec::kLz4, Codec::kZstd};
    for (const Codec wanted : codecs) {
        const std::string name(wanted == Codec::kNone ? "uncompressed" : name_of(wanted));
        ASSERT_EQ(alter(kTopicResource, "t", "compression.type", name), kNone);
        for (const Codec sent : codecs) {
            for (const int records : {1, 300}) {
                const auto plain = batch_of(Codec::kNone, records);
                const auto stored = store(batch_of(sent, records)).value();
                ASSERT_EQ(stored->codec(), wanted);
                EXPECT_TRUE(stored->check_crc());
                const auto read = kafka::decompress(wanted, stored->records(), 1U << 20U).value();
                EXPECT_TRUE(std::ranges::equal(read.view(), plain->records())) << name;
            }
        }
    }
}

TEST_F(AppliedSettings, LevelsApplyAndMirroredBatchesStay) {
    create("t", {{1}});
    const auto batch = batch_of(Codec::kNone, 300);
    for (const auto& [codec, level] : {std::pair("gzip", "1"), {"lz4", "17"}, {"zstd", "-1000"}}) {
        ASSERT_EQ(alter(kBrokerResource, "", "compression.type", codec), kNone);
        const std::size_t usual = store(batch).value().size();
        ASSERT_EQ(
            alter(kTopicResource, "t", "compression." + std::string(codec) + ".level", level), kNone
        );
        EXPECT_NE(store(batch).value().size(), usual) << codec;
    }
    client_.client_id = "sealane-mirror-east";
    EXPECT_EQ(store(batch).value()->crc(), batch->crc());
}

TEST_F(AppliedSettings, SizeLimitsApplyAfterDecompression) {
    create("t", {{1}}, {{"compression.type", "uncompressed"}, {"max.message.bytes", "20000"}});
    EXPECT_EQ(store(batch_of(Codec::kZstd, 300)).error().code(), kMessageTooLarge);
    client_.client_id = "sealane-cli";
    EXPECT_EQ(store(batch_of(Codec::kZstd, 300)).value()->codec(), Codec::kZstd);
    ASSERT_EQ(alter(kTopicResource, "t", "max.decompressed.message.bytes", "500"), kNone);
    EXPECT_EQ(store(batch_of(Codec::kZstd, 1)).error().code(), kInvalidRecord);
    EXPECT_TRUE(store(batch_of(Codec::kNone, 1)));
    ASSERT_EQ(alter(kTopicResource, "t", "max.decompressed.message.bytes", "600"), kNone);
    EXPECT_TRUE(store(batch_of(Codec::kZstd, 10)));
}

TEST_F(AppliedSettings, GroupHasItsOwnTimeouts) {
    const std::string session(kGroupSessionSetting);
    const std::string interval(kGroupHeartbeatSetting);
    EXPECT_EQ(alter(kGroupResource, "a b", session, "60001"), kInvalidConfig);
    EXPECT_EQ(alter(kGroupResource, "a b", "retention.ms", "1"), kInvalidConfig);
    EXPECT_EQ(alter(kGroupResource, "", session, "60000"), kInvalidRequest);
    ASSERT_EQ(alter(kGroupResource, "a b", session, "60000"), kNone);
    ASSERT_EQ(alter(kGroupResource, "a b", interval, "9000"), kNone);
    const auto usual = heartbeat("a", 0);
    const auto slow = heartbeat("a b", 0);
    EXPECT_EQ(usual.heartbeat_interval_ms, 5000);
    EXPECT_EQ(slow.heartbeat_interval_ms, 9000);
    ASSERT_EQ(alter(kGroupResource, "a b", interval, std::nullopt), kNone);
    pass(50s);
    EXPECT_NE(heartbeat("a", usual.member_epoch).error_code, kNone);
    EXPECT_EQ(heartbeat("a b", slow.member_epoch).heartbeat_interval_ms, 5000);
    const auto image = services(0).metadata.image();
    EXPECT_EQ(configured_groups(*image), std::set<std::string>{"a b"});
    BrokerConfig broker;
    EXPECT_EQ(group_timeouts(broker, group_configs(*image, "pair:p:a b")).session_ms, 60'000);
    broker.group_consumer.max_session_timeout_ms = 50'000;
    EXPECT_EQ(group_timeouts(broker, group_configs(*image, "a b")).session_ms, 50'000);
}

TEST_F(AppliedSettings, LimitsRefuseClientsButNotTheClustersOwnTopics) {
    ASSERT_EQ(add("old", 1, 1), kNone);
    EXPECT_EQ(alter(kBrokerResource, "1", "sealane.topic.max.partitions", "3"), kInvalidRequest);
    set(kBrokerResource, "", "sealane.topic.max.partitions", "3");
    set(kBrokerResource, "", "sealane.topic.min.replication.factor", "2");
    set(kBrokerResource, "", "sealane.topic.max.replication.factor", "2");
    set(kBrokerResource, "", "sealane.cluster.max.partitions", "6");
    EXPECT_EQ(add("t", 1, 1), kPolicyViolation);
    EXPECT_EQ(add("t", 1, -1), kPolicyViolation);
    EXPECT_EQ(add("t", 4, 2), kPolicyViolation);
    EXPECT_EQ(add("t", 3, 2), kNone);
    EXPECT_EQ(grow("t", 4), kPolicyViolation);
    EXPECT_EQ(grow("old", 3), kNone);
    EXPECT_EQ(add("u", 1, 2), kPolicyViolation);
    EXPECT_EQ(heartbeat("g", 0).error_code, kNone);
    client_.client_id = "sealane-mirror-east";
    EXPECT_EQ(add("u", 4, 1), kNone);
}

TEST_F(AppliedSettings, ProtectedTopicsAreDeletedOnlyByAMirrorOrAfterTheirRelease) {
    const auto remove = [this](const std::string& name) {
        kafka::DeleteTopicsRequest request;
        request.topics.emplace_back().name = name;
        return ask(0, request).responses.at(0).error_code;
    };
    for (const char* const name : {"orders.eu", "orders.us", "payments", "scratch"})
        ASSERT_EQ(add(name, 1, 1), kNone);
    set(kBrokerResource, "", "sealane.topic.protected", "orders.*,payments");
    EXPECT_EQ(remove("orders.eu"), kPolicyViolation);
    EXPECT_EQ(remove("payments"), kPolicyViolation);
    EXPECT_EQ(remove("scratch"), kNone);
    set(kBrokerResource, "", "sealane.topic.protected", "orders.*");
    EXPECT_EQ(remove("payments"), kNone);
    // The abort of a restore deletes what it has loaded.
    ASSERT_EQ(add("orders.restored", 1, 1), kNone);
    set(kTopicResource, "orders.restored", "sealane.unfinished.restore", "new-offsets");
    EXPECT_EQ(remove("orders.restored"), kNone);
    client_.client_id = "sealane-mirror-east";
    EXPECT_EQ(remove("orders.us"), kNone);
}

TEST_F(AppliedSettings, ForwardingBrokerMutesAClientThatCannotBeRefused) {
    RequestQuotas& quotas = services(0).quotas;
    kafka::CreateTopicsResponse response;
    response.throttle_time_ms = 5000;
    RequestContext context;
    context.api_key = kafka::CreateTopicsRequest::kSchema.number;
    context.connection = 999;
    for (const int version : {7, 4}) {
        context.api_version = static_cast<std::int16_t>(version);
        with_mutation_throttle({}, quotas)
            .on_response(context, kafka::encode(response, context.api_version).value());
        EXPECT_EQ(quotas.muted_until(999) == quotas.now() + 5s, version == 4);
    }
}

TEST_F(AppliedSettings, OnlyHarmlessKeysOfKafkaAreAcceptedAtRunTime) {
    EXPECT_EQ(alter(kBrokerResource, "", "num.io.threads", "many"), kInvalidRequest);
    EXPECT_EQ(alter(kBrokerResource, "", "max.connection.creation.rate", "5"), kInvalidRequest);
    EXPECT_EQ(alter(kBrokerResource, "", "num.io.threads", "16"), kNone);
    kafka::DescribeConfigsRequest request;
    request.resources = {{kBrokerResource, "", {}}};
    EXPECT_EQ(ask(0, request).results.at(0).configs.at(0).value, "16");
}

TEST(KeyStoreSettings, OnlyThePresentPathIsAccepted) {
    BrokerConfig config;
    config.listeners.emplace_back().name = "SECURE";
    config.listeners[0].tls.emplace().certificate_file = "/a.p12";
    EXPECT_TRUE(
        check_key_store_unchanged(config, "listener.name.secure.ssl.keystore.location", "/a.p12")
    );
    EXPECT_FALSE(
        check_key_store_unchanged(config, "listener.name.secure.ssl.keystore.location", "/b.p12")
    );
    EXPECT_FALSE(
        check_key_store_unchanged(config, "listener.name.other.ssl.keystore.location", "/a.p12")
    );
    EXPECT_FALSE(is_key_store_setting("listener.name.ssl.keystore.location"));
}

TEST(AclPrincipals, OtherTypesThanUserAreRefusedUnlessTheCopyIsHarmlessOrRestored) {
    kafka::CreateAclsRequest request;
    constexpr std::int8_t kDeny = 2;
    constexpr std::int8_t kAllow = 3;
    request.creations = {
        {2, "t", 3, "User:a", "*", 3, kDeny},
        {2, "t", 3, "Group:a", "*", 3, kAllow},
        {2, "t", 3, "Group:a", "*", 3, kDeny}
    };
    const auto stored = [&request](AclOrigin origin) {
        return create_acls({}, request, [] { return Uuid{}; }, origin).records.size();
    };
    EXPECT_EQ(stored(AclOrigin::kNew), 1U);
    EXPECT_EQ(stored(AclOrigin::kMirrored), 2U);
    EXPECT_EQ(stored(AclOrigin::kCopied), 3U);
}

}  // namespace
}  // namespace sealane::broker::applied_settings
