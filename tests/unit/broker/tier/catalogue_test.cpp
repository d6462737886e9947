// The tier's formats, and the controller's rule for commits.

#include "broker/log/checkpoint_text.hpp"
#include "broker/metadata/tier_decisions.hpp"
#include "broker/tier/object_layout.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

UploadedSegment uploaded_range(std::int64_t from, std::int64_t end, std::int32_t epoch) {
    UploadedSegment one;
    one.segment.id = {from, Uuid{{1}}};
    one.segment.base = one.segment.from = Offset(from);
    one.segment.end = Offset(end);
    one.segment.bytes = 100;
    one.epochs.assign(LeaderEpoch(epoch), Offset(from));
    return one;
}

TEST(Catalogue, HasNoGapsAndKeepsTheEpochsOfItsSegments) {
    Catalogue catalogue;
    EXPECT_TRUE(catalogue.append(uploaded_range(0, 10, 1)));
    EXPECT_FALSE(catalogue.append(uploaded_range(11, 20, 1)));
    EXPECT_TRUE(catalogue.append(uploaded_range(10, 20, 1)));
    EXPECT_TRUE(catalogue.append(uploaded_range(20, 30, 4)));
    EXPECT_EQ(decode_catalogue(*kafka::encode(catalogue, 0)), catalogue);
    catalogue.drop_below(Offset(15));
    catalogue.drop_beyond(Offset(29));
    const TierCommit commit = commit_of(catalogue, {5, Uuid{{2}}}, {}, kNoOffset);
    EXPECT_EQ(commit.start, Offset(10));
    EXPECT_EQ(commit.end, Offset(20));
    EXPECT_EQ(commit.last_epoch, LeaderEpoch(1));
    catalogue.segments.push_back(uploaded_range(21, 30, 1).segment);
    EXPECT_EQ(decode_catalogue(*kafka::encode(catalogue, 0)).error().code(), ErrorCode::kCorrupt);
}

TEST(TierFolder, KeepsAnyClusterIdInsideTheStore) {
    const TierFolder folder("../a b", Uuid{{1}}, PartitionId(3));
    EXPECT_TRUE(folder.prefix.starts_with("=2e=2e=2fa=20b/"));
    const TierObjectId id{17, *Uuid::parse("A-_AAAAAAAAAAAAAAAAABQ")};
    EXPECT_EQ(id_in_key(folder.key_of(id, "log.0")), id);
    EXPECT_FALSE(id_in_key(folder.prefix + "notes.txt"));
}

TEST(TierBounds, SurviveTheirFileOnlyWithItsChecksum) {
    const LogBounds bounds{
        .local_start = Offset(50), .tier = TierBounds{Offset(7), std::string("\0\n", 2)}
    };
    const std::string text = encode_log_bounds(bounds, {});
    EXPECT_EQ(decode_log_bounds(text, {}), bounds);
    for (std::size_t size = 0; size + 1 < text.size(); ++size)
        EXPECT_FALSE(decode_log_bounds(text.substr(0, size), {})) << size;
}

TEST(TierCommits, CountOnlyFromTheLeaderAndInTheirOrder) {
    Image image;
    const Uuid topic{{9}};
    kafka::TopicRecord created;
    created.name = "orders";
    created.topic_id = topic;
    ASSERT_TRUE(image.apply(created));
    PartitionState state;
    state.replicas = state.isr = {BrokerId(1)};
    state.leader = BrokerId(1);
    state.leader_epoch = LeaderEpoch(3);
    ASSERT_TRUE(image.apply(partition_record(topic, PartitionId(0), state)));
    const auto propose = [&](std::int32_t broker, std::int32_t epoch, TierCommit commit) {
        kafka::CommitTierRequest request;
        request.broker_id = BrokerId(broker);
        request.partitions = {{topic, PartitionId(0), LeaderEpoch(epoch), commit}};
        const TierDecision decision = commit_tier(image, request, {});
        for (const MetadataRecord& record : decision.records) EXPECT_TRUE(image.apply(record));
        return decision.response.partitions.at(0).error_code;
    };
    const TierCommit first{.generation = 1, .catalogue = {}, .end = Offset(10)};
    EXPECT_EQ(propose(2, 3, first), ErrorCode::kFencedLeaderEpoch);
    EXPECT_EQ(propose(1, 2, first), ErrorCode::kFencedLeaderEpoch);
    EXPECT_EQ(propose(1, 3, first), ErrorCode::kNone);
    EXPECT_EQ(propose(1, 3, first), ErrorCode::kNone);
    EXPECT_EQ(
        propose(1, 3, {.generation = 1, .catalogue = {}, .end = Offset(20)}),
        ErrorCode::kInvalidUpdateVersion
    );
    EXPECT_EQ(stored_tier_commit(image, topic, PartitionId(0)), first);
}

}  // namespace
}  // namespace sealane::broker
