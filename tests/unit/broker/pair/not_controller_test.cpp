#include "broker/pair/not_controller.hpp"

#include "common/kafka/messages/acls.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/kafka/messages/reassignments.hpp"
#include "common/kafka/messages/sasl.hpp"
#include "common/kafka/messages/topics.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

// Returns the libraries whose connection a standby closes at this request.
template <class Request>
std::string closed_for() {
    std::string closed;
    for (const std::string library :
         {"apache-kafka-java", "kafka-python", "kgo", "sarama", "librdkafka", "unknown"}) {
        AnyMessage request = Request{};
        if (!not_controller_response(library, request)) closed += library + " ";
    }
    return closed;
}

TEST(NotController, EachLibraryGetsWhatItFollows) {
    EXPECT_EQ(closed_for<kafka::CreateTopicsRequest>(), "librdkafka ");
    EXPECT_EQ(closed_for<kafka::CreatePartitionsRequest>(), "librdkafka ");
    EXPECT_EQ(closed_for<kafka::DeleteTopicsRequest>(), "librdkafka ");
    EXPECT_EQ(closed_for<kafka::AlterPartitionReassignmentsRequest>(), "librdkafka ");
    EXPECT_EQ(closed_for<kafka::ListPartitionReassignmentsRequest>(), "sarama librdkafka ");
    EXPECT_EQ(closed_for<kafka::ElectLeadersRequest>(), "apache-kafka-java librdkafka ");
    EXPECT_EQ(closed_for<kafka::AlterUserScramCredentialsRequest>(), "kafka-python librdkafka ");
    EXPECT_FALSE(closed_for<kafka::DeleteAclsRequest>().contains("sarama"));
    EXPECT_EQ(
        closed_for<kafka::IncrementalAlterConfigsRequest>(),
        "apache-kafka-java kafka-python kgo sarama librdkafka unknown "
    );
    AnyMessage request = kafka::CreateTopicsRequest{};
    EXPECT_FALSE(not_controller_response("confluent-kafka-python", request));
}

}  // namespace
}  // namespace sealane::broker
