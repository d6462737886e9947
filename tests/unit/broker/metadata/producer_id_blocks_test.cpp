#include "broker/metadata/producer_id_blocks.hpp"

#include "common/base/rng.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

TEST(ProducerIdBlocks, AreHandedOutOnce) {
    ClusterImage cluster;
    cluster.add_brokers(1, 2);
    ProducerId unused(0);
    for (std::int32_t i = 0; i < 3; ++i) {
        kafka::AllocateProducerIdsRequest request;
        request.broker_id = BrokerId(1 + i % 2);
        request.broker_epoch = cluster.image.broker(request.broker_id)->epoch;
        const auto decision = allocate_producer_ids(cluster.image, request, {});
        EXPECT_EQ(decision.response.error_code, ErrorCode::kNone);
        EXPECT_GE(decision.response.producer_id_start, unused);
        unused = ProducerId(decision.response.producer_id_start.value + kProducerIdBlock);
        EXPECT_EQ(decision.response.producer_id_len, kProducerIdBlock);
        cluster.apply(decision.records);
    }
}

TEST(ProducerIdBlocks, HistoriesThatContinueFromTheSameMetadataGetDifferentOnes) {
    ClusterImage start;
    start.add_brokers(1, 1);
    start.apply(keep_producer_ids_apart(start.image, "alpha-id"));
    kafka::AllocateProducerIdsRequest request;
    request.broker_id = BrokerId(1);
    request.broker_epoch = start.image.broker(request.broker_id)->epoch;
    std::vector<std::int64_t> firsts;
    for (std::uint8_t history = 0; history < 2; ++history) {
        Rng rng(history);
        Image image = start.image;
        // That many blocks lead beyond the cluster's first range.
        for (unsigned block = 0; block < 3000; ++block) {
            Uuid random;
            for (auto& byte : random.bytes) byte = static_cast<std::uint8_t>(rng.next());
            const auto decision = allocate_producer_ids(image, request, random);
            ASSERT_TRUE(image.apply(decision.records.at(0)));
            ASSERT_TRUE(is_own_producer_id(image, decision.response.producer_id_start));
            firsts.push_back(decision.response.producer_id_start.value);
        }
    }
    std::ranges::sort(firsts);
    for (std::size_t i = 1; i < firsts.size(); ++i)
        ASSERT_GE(firsts[i] - firsts[i - 1], kProducerIdBlock);
}

TEST(ProducerIdBlocks, AreForRegisteredBrokersOnly) {
    ClusterImage cluster;
    kafka::AllocateProducerIdsRequest request;
    request.broker_id = BrokerId(1);
    EXPECT_EQ(
        allocate_producer_ids(cluster.image, request, {}).response.error_code,
        ErrorCode::kBrokerIdNotRegistered
    );
    cluster.add_brokers(1, 1);
    const auto stale = allocate_producer_ids(cluster.image, request, {});
    EXPECT_EQ(stale.response.error_code, ErrorCode::kStaleBrokerEpoch);
    EXPECT_TRUE(stale.records.empty());
}

TEST(ProducerIdBlocks, AClusterThatIsRebuiltUnderItsOldIdDoesNotRepeatThem) {
    ClusterImage before;
    before.add_brokers(1, 1);
    before.apply(keep_producer_ids_apart(before.image, "alpha-id"));
    ClusterImage rebuilt;
    rebuilt.add_brokers(2, 2);  // another process
    rebuilt.apply(keep_producer_ids_apart(rebuilt.image, "alpha-id"));
    EXPECT_GT(
        std::abs(before.image.next_producer_id() - rebuilt.image.next_producer_id()), 1'000'000
    );
    rebuilt.add_brokers(1, 1);
    EXPECT_TRUE(keep_producer_ids_apart(rebuilt.image, "alpha-id").empty());
}

TEST(ProducerIdBlocks, ClustersThatReplicateToEachOtherGiveNoIdTwice) {
    ClusterImage alpha;
    ClusterImage beta;
    alpha.apply(keep_producer_ids_apart(alpha.image, "alpha-id"));
    beta.apply(keep_producer_ids_apart(beta.image, "beta-id"));
    const std::int64_t first = alpha.image.next_producer_id();
    EXPECT_GT(first, 1'000'000'000'000);
    EXPECT_EQ(lowest_own_producer_id(alpha.image), first);
    EXPECT_GT(std::abs(first - beta.image.next_producer_id()), 1'000'000'000'000);
    // Once and for all, whatever the other one's producers have written.
    const std::int64_t others = beta.image.next_producer_id() + 5;
    EXPECT_TRUE(keep_producer_ids_apart(alpha.image, "alpha-id", others).empty());
    EXPECT_TRUE(keep_producer_ids_apart(alpha.image, "alpha-id", first).empty());
    // A log has more of its own than it knows of.
    alpha.apply(keep_producer_ids_apart(alpha.image, "alpha-id", first + 77));
    EXPECT_GT(alpha.image.next_producer_id(), first + 77);
}

}  // namespace
}  // namespace sealane::broker
