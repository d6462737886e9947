#include "topology/console/broker_metrics.hpp"

#include <gtest/gtest.h>

namespace sealane::topology {
namespace {

constexpr std::string_view kBefore =
    "# HELP sealane_server_request_seconds From arrival to answer.\n"
    "sealane_server_request_seconds_bucket{api=\"Produce\",listener=\"tls\",le=\"0.001\"} 10\n"
    "sealane_server_request_seconds_bucket{api=\"Produce\",listener=\"tls\",le=\"0.01\"} 10\n"
    "sealane_server_request_seconds_bucket{api=\"Produce\",listener=\"tls\",le=\"+Inf\"} 10\n"
    "process_resident_memory_bytes 4096\n";
constexpr std::string_view kNow =
    "sealane_server_request_seconds_bucket{api=\"Produce\",listener=\"tls\",le=\"0.001\"} 60\n"
    "sealane_server_request_seconds_bucket{api=\"Produce\",listener=\"tls\",le=\"0.01\"} 110\n"
    "sealane_server_request_seconds_bucket{api=\"Produce\",listener=\"tls\",le=\"+Inf\"} 110\n"
    "sealane_server_request_seconds_bucket{api=\"Produce\",listener=\"plain\",le=\"+Inf\"} 0\n"
    "sealane_server_request_seconds_sum{api=\"Produce\",listener=\"tls\"} 1\n";

TEST(BrokerMetrics, TellsOfTheTimeBetweenTwoPages) {
    const auto between = since(request_latencies(kBefore), request_latencies(kNow));
    const LatencyCounts& produce = between.at("Produce");
    EXPECT_EQ(requests_in(produce), 100);
    EXPECT_DOUBLE_EQ(*quantile(produce, 0.5), 0.001);
    EXPECT_DOUBLE_EQ(*quantile(produce, 0.25), 0.0005);
    EXPECT_NEAR(*quantile(produce, 0.99), 0.01, 0.001);
}

TEST(BrokerMetrics, ABrokerThatHasStartedAnewTellsAllItHas) {
    const auto after = since(request_latencies(kNow), request_latencies(kBefore));
    EXPECT_EQ(requests_in(after.at("Produce")), 10);
}

TEST(BrokerMetrics, NothingCameSoNothingIsKnown) {
    const auto none = since(request_latencies(kNow), request_latencies(kNow));
    EXPECT_EQ(quantile(none.at("Produce"), 0.5), std::nullopt);
    EXPECT_EQ(quantile({}, 0.5), std::nullopt);
}

TEST(BrokerMetrics, ReadsFiguresOfTopics) {
    const auto written = by_topic(
        "sealane_topic_bytes_in_total{topic=\"a\"} 7\nsealane_topic_bytes_in_total{topic=\"b\"} "
        "1e3\n"
        "sealane_topic_bytes_out_total{topic=\"a\"} 9\n",
        "sealane_topic_bytes_in_total"
    );
    EXPECT_EQ(written, (std::map<std::string, double>{{"a", 7}, {"b", 1000}}));
}

TEST(BrokerMetrics, ReadsPlainFigures) {
    EXPECT_EQ(figure(kBefore, "process_resident_memory_bytes"), 4096);
    EXPECT_EQ(figure(kBefore, "process_resident"), std::nullopt);
}

}  // namespace
}  // namespace sealane::topology
