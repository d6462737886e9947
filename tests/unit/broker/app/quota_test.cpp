// Quotas over the wire: set, shown, held to.

#include "broker/api/security/request_quotas.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/kafka/messages/quotas.hpp"
#include "tests/unit/broker/app/broker_fixture.hpp"
#include "tests/unit/broker/queues/share_member.hpp"

namespace sealane::broker {
namespace {

kafka::AlterClientQuotasRequest limit(
    std::string type, std::optional<std::string> name, std::string key, double value
) {
    kafka::AlterClientQuotasRequest request;
    auto& entry = request.entries.emplace_back();
    entry.entity.push_back({std::move(type), std::move(name)});
    entry.ops.push_back({std::move(key), value, false});
    return request;
}

Task<ErrorCode> set(RawClient& raw, kafka::AlterClientQuotasRequest request) {
    co_return (co_await raw.call(std::move(request), 1)).entries.at(0).error_code;
}

TEST_F(BrokerTest, ShareFetchesCountAgainstTheQuotaOfConsumers) {
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await client(broker);
        co_await make_topic(raw, "t");
        queues::testing::ShareMember member{
            "m", "t", broker.services().metadata.image()->topic("t")->id
        };
        while (is_retriable((co_await raw.call(member.join(), 1)).error_code)) {
        }
        EXPECT_EQ(
            co_await set(raw, limit("client-id", "test", "consumer_byte_rate", 50)),
            ErrorCode::kNone
        );
        EXPECT_EQ((co_await raw.call(member.fetch(0), 2)).throttle_time_ms, 0);
        (void)co_await raw.call(produce_request("t", batch_bytes(100, world_.wall())), 9);
        const auto response = co_await raw.call(member.fetch(10'000), 2);
        EXPECT_EQ(queues::testing::jobs_in(response).size(), 100U);
        EXPECT_GT(response.throttle_time_ms, 0);
    });
}

TEST_F(BrokerTest, ProducersAboveTheirQuotaAreToldAndMuted) {
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await client(broker);
        co_await make_topic(raw, "t");
        const std::string batch = batch_bytes(20, world_.wall());
        EXPECT_EQ(
            co_await set(raw, limit("client-id", "test", "producer_byte_rate", 50)),
            ErrorCode::kNone
        );
        kafka::ProduceResponse answer;
        for (int i = 0; i < 10 && answer.throttle_time_ms == 0; ++i) {
            answer = co_await raw.call(produce_request("t", batch), 9);
            EXPECT_EQ(only(answer).error_code, ErrorCode::kNone);
        }
        EXPECT_GT(answer.throttle_time_ms, 0);
        const Instant until = broker.services().quotas.muted_until(1);
        EXPECT_GT(until, world_.now());
        // Another client is not held up; without the quota nobody is.
        RawClient other = co_await client(broker);
        auto remove = limit("client-id", "test", "producer_byte_rate", 0);
        remove.entries.at(0).ops.at(0).remove = true;
        EXPECT_EQ(co_await set(other, remove), ErrorCode::kNone);
        EXPECT_EQ((co_await other.call(produce_request("t", batch), 9)).throttle_time_ms, 0);
    });
}

TEST_F(BrokerTest, ConsumersAboveTheirQuotaGetTheirRecordsLater) {
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await client(broker);
        co_await make_topic(raw, "t");
        (void)co_await raw.call(produce_request("t", batch_bytes(100, world_.wall())), 9);
        EXPECT_EQ(
            co_await set(raw, limit("user", std::nullopt, "consumer_byte_rate", 100)),
            ErrorCode::kNone
        );
        kafka::FetchRequest fetch;
        fetch.replica_id = kNoBroker;
        fetch.max_bytes = 1 << 20;
        auto& topic = fetch.topics.emplace_back();
        topic.topic = "t";
        topic.partitions.emplace_back().partition_max_bytes = 1 << 20;
        kafka::FetchResponse answer;
        RawClient reader = co_await client(broker);
        answer = co_await reader.call(fetch, 12);
        EXPECT_GT(answer.throttle_time_ms, 0);
        EXPECT_EQ(answer.responses.size(), 1U) << "the batch that exceeds the quota is delivered";
        RawClient again = co_await client(broker);
        answer = co_await again.call(fetch, 12);
        EXPECT_GT(answer.throttle_time_ms, 0);
        EXPECT_TRUE(answer.responses.empty());
        EXPECT_EQ(answer.error_code, ErrorCode::kNone);
        // The quota is checked before the read, so a long poll does not begin.
        fetch.min_bytes = 1 << 20;
        fetch.max_wait_ms = 5'000;
        RawClient polling = co_await client(broker);
        const Instant asked = world_.now();
        EXPECT_GT((co_await polling.call(fetch, 12)).throttle_time_ms, 0);
        EXPECT_LT(world_.now() - asked, 4s);
    });
}

TEST_F(BrokerTest, MutationsAboveTheQuotaAreRefusedOrMuted) {
    with_broker([this](Broker& broker) -> Task<void> {
        constexpr ErrorCode kThrottled = ErrorCode::kThrottlingQuotaExceeded;
        RawClient raw = co_await client(broker);
        EXPECT_EQ(
            co_await set(raw, limit("client-id", "test", "controller_mutation_rate", 0.001)),
            ErrorCode::kNone
        );
        kafka::CreateTopicsRequest create;
        create.topics = {{"too.many.replicas", 9, 5, {}, {}}};
        EXPECT_EQ((co_await raw.call(create, 7)).throttle_time_ms, 0) << "a failure costs nothing";
        create.topics = {{"a", 2, 1, {}, {}}, {"b", 1, 1, {}, {}}};
        const auto created = co_await raw.call(create, 7);
        EXPECT_EQ(created.topics.at(0).error_code, ErrorCode::kNone);
        EXPECT_EQ(created.topics.at(1).error_code, kThrottled);
        EXPECT_GT(created.throttle_time_ms, 1'000'000);
        kafka::CreatePartitionsRequest grow;
        grow.topics = {{"a", 3, std::nullopt}};
        EXPECT_EQ((co_await raw.call(grow, 3)).results.at(0).error_code, kThrottled);
        kafka::DeleteTopicsRequest remove;
        remove.topic_names = {"a"};
        EXPECT_EQ((co_await raw.call(remove, 5)).responses.at(0).error_code, kThrottled);
        EXPECT_EQ((co_await raw.call(remove, 4)).responses.at(0).error_code, ErrorCode::kNone);
        EXPECT_GT(broker.services().quotas.muted_until(1), world_.now());
    });
}

TEST_F(BrokerTest, QuotasAreCheckedKeptAndShown) {
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await client(broker);
        EXPECT_EQ(
            co_await set(raw, limit("user", "u", "request_percentage", 12.5)), ErrorCode::kNone
        );
        for (const auto& wrong :
             {limit("user", "u", "producer_byte_rate", 0),
              limit("user", "u", "producer_byte_rate", 1.5),
              limit("user", "u", "connection_creation_rate", 5),
              limit("user", "u", "controller_mutation_rate", 0),
              limit("user", "", "producer_byte_rate", 5),
              limit("ip", "10.0.0.1", "producer_byte_rate", 5),
              limit("ip", "10.0.0", "connection_creation_rate", 5),
              limit("group", "g", "producer_byte_rate", 5)}) {
            EXPECT_EQ(co_await set(raw, wrong), ErrorCode::kInvalidRequest);
        }
        auto only_checked = limit("user", "v", "producer_byte_rate", 5);
        only_checked.validate_only = true;
        EXPECT_EQ(co_await set(raw, only_checked), ErrorCode::kNone);
        kafka::DescribeClientQuotasRequest all;
        const auto shown = co_await raw.call(all, 1);
        EXPECT_EQ(shown.entries->size(), 1U);
        EXPECT_EQ(shown.entries->at(0).entity.at(0).entity_name, "u");
        EXPECT_EQ(shown.entries->at(0).values.at(0).value, 12.5);
        all.components.push_back({"user", 1, std::nullopt});
        EXPECT_TRUE((co_await raw.call(all, 1)).entries->empty());
        all.components.at(0) = {"user", 0, "u"};
        all.strict = true;
        EXPECT_EQ((co_await raw.call(all, 1)).entries->size(), 1U);
        all.components.push_back({"user", 0, "u"});
        EXPECT_EQ((co_await raw.call(all, 1)).error_code, ErrorCode::kInvalidRequest);
    });
}

// Where clients come from, and the name of that in a quota; none: everybody.
struct Origin {
    std::string host;
    std::optional<std::string> name;
};
class ConnectionQuotas : public BrokerTest, public testing::WithParamInterface<Origin> {};

TEST_P(ConnectionQuotas, WhoConnectsTooOftenIsRefused) {
    config_.listeners[0].address.host = GetParam().host;
    with_broker([this](Broker& broker) -> Task<void> {
        RawClient raw = co_await client(broker);
        EXPECT_EQ(
            co_await set(raw, limit("ip", GetParam().name, "connection_creation_rate", 1)),
            ErrorCode::kNone
        );
        bool refused = false;
        for (int i = 0; i < 15 && !refused; ++i) {
            RawClient next = co_await client(broker);
            if (broker.services().quotas.active() && i >= 10) {
                refused = co_await next.closed_by_broker();
            }
        }
        EXPECT_TRUE(refused);
    });
}

// Java writes addresses of version 6 so.
INSTANTIATE_TEST_SUITE_P(
    AnyOrigin,
    ConnectionQuotas,
    ::testing::Values(Origin{"127.0.0.1", std::nullopt}, Origin{"::1", "0:0:0:0:0:0:0:1"})
);

}  // namespace
}  // namespace sealane::broker
