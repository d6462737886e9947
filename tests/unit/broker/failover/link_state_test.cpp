#include "broker/failover/link_state.hpp"

#include "broker/failover/fence.hpp"
#include "tests/unit/broker/metadata/cluster_image.hpp"

#include <gtest/gtest.h>

namespace sealane::broker {
namespace {

using Request = kafka::AlterMirrorLinkRequest;

// An image and what happens to it.
struct Cluster {
    Image image;
    kafka::AlterMirrorLinkResponse alter(const Request& request) {
        const LinkDecision decision = decide_link(image, request);
        for (const auto& record : decision.records) EXPECT_TRUE(image.apply(record));
        return decision.answer;
    }
    kafka::AlterMirrorLinkResponse upsert(std::int8_t kind = kafka::kReplicaLink) {
        Request request;
        request.link_name = "korea->tokyo";
        request.kind = kind;
        request.source_cluster_id = "korea-id";
        return alter(request);
    }
    kafka::AlterMirrorLinkResponse operate(std::int8_t operation, std::int32_t epoch = -1) {
        Request request;
        request.link_name = "korea->tokyo";
        request.operation = operation;
        request.expected_epoch = epoch;
        return alter(request);
    }
    kafka::AlterMirrorLinkResponse pin(
        const std::string& source,
        std::uint8_t id,
        const std::string& target,
        const std::string& link = "korea->tokyo"
    ) {
        Request request;
        request.link_name = link;
        request.operation = kafka::kLinkPinTopics;
        kafka::MirrorLinkTopic topic;
        topic.source_topic = source;
        topic.source_topic_id.bytes[15] = id;
        topic.target_topic = target;
        request.topics.push_back(topic);
        return alter(request);
    }
};

TEST(LinkState, IsMadeRunningOnce) {
    Cluster cluster;
    const auto made = cluster.upsert();
    EXPECT_EQ(made.error_code, ErrorCode::kNone);
    EXPECT_EQ(made.link_state, kafka::kLinkRunning);
    Request request;
    request.link_name = "korea->tokyo";
    request.source_cluster_id = "korea-id";
    EXPECT_TRUE(decide_link(cluster.image, request).records.empty());
}

TEST(LinkState, OfAPairNobodyAppendsWhoReadsFromAnEarlierWriter) {
    Cluster cluster;
    Request request;
    request.link_name = "korea->tokyo";
    request.kind = kafka::kAggregateLink;
    request.source_cluster_id = "korea-id";
    request.source_reign = 1;
    const std::int32_t before = cluster.alter(request).link_epoch;
    EXPECT_EQ(cluster.alter(request).link_epoch, before);
    request.source_reign = 2;
    EXPECT_GT(cluster.alter(request).link_epoch, before);
    request.source_reign = 1;
    EXPECT_EQ(cluster.alter(request).error_code, ErrorCode::kFencedStateEpoch);
    request.source_reign = 0;
    EXPECT_EQ(cluster.alter(request).error_code, ErrorCode::kNone) << "one cluster from now on";
}

TEST(LinkState, OnlyANewPrimaryOfTheSourceUnpinsTheTopicsThatItNeverGot) {
    Cluster cluster;
    Request request;
    request.link_name = "korea->tokyo";
    request.kind = kafka::kAggregateLink;
    request.source_cluster_id = "korea-id";
    request.source_reign = 1;
    cluster.alter(request);
    cluster.pin("kept", 1, "kept");
    cluster.pin("lost", 2, "lost");
    const auto pinned = [&] { return LinkTable::of(cluster.image).find("korea->tokyo")->topics; };
    const auto both = pinned();
    request.topics = {both.back()};
    cluster.alter(request);
    EXPECT_EQ(pinned(), both);
    request.source_reign = 2;
    cluster.alter(request);
    EXPECT_EQ(pinned(), std::vector{both.front()});
}

TEST(LinkState, ANewPrimaryAdoptsTheOriginsOfItsLogOncePerPeriod) {
    Cluster cluster;
    const std::int32_t before = cluster.upsert(kafka::kAggregateLink).link_epoch;
    cluster.pin("stale", 1, "stale");
    Request request;
    request.link_name = "korea->tokyo";
    request.kind = kafka::kAggregateLink;
    request.source_cluster_id = "standby-of-korea-id";
    request.target_authority = 1;
    EXPECT_EQ(cluster.alter(request).error_code, ErrorCode::kInconsistentClusterId);
    request.target_authority = 2;
    request.topics = {{"log", Uuid{{2}}, "log"}};
    EXPECT_GT(cluster.alter(request).link_epoch, before) << "appends with the old pins are refused";
    const LinkState adopted = *LinkTable::of(cluster.image).find("korea->tokyo");
    EXPECT_EQ(adopted.source_cluster_id, "standby-of-korea-id");
    EXPECT_EQ(adopted.topics, request.topics);
    cluster.pin("later", 3, "later");
    EXPECT_TRUE(decide_link(cluster.image, request).records.empty());
}

TEST(LinkState, OfATargetThatWasReplacedGoesOnWithTheEpochOfItsSource) {
    Cluster cluster;
    Request request;
    request.link_name = "korea->tokyo";
    request.source_cluster_id = "korea-id";
    request.authority_epoch = 2;
    cluster.alter(request);
    EXPECT_EQ(LinkTable::of(cluster.image).find("korea->tokyo")->authority_epoch, 2);
    // Of a reign of the target that ended when the source followed it.
    request.link_name = "busan->tokyo";
    request.authority_epoch = 3;
    cluster.alter(request);
    EXPECT_EQ(LinkTable::of(cluster.image).find("busan->tokyo")->authority_epoch, 4);
}

TEST(LinkState, RefusesAnotherSourceClusterOrKind) {
    Cluster cluster;
    cluster.upsert();
    cluster.pin("log", 1, "log");
    EXPECT_EQ(cluster.upsert(kafka::kAggregateLink).error_code, ErrorCode::kInvalidRequest);
    Request request;
    request.link_name = "korea->tokyo";
    request.source_cluster_id = "another";
    EXPECT_EQ(cluster.alter(request).error_code, ErrorCode::kInconsistentClusterId);
}

TEST(LinkState, AcceptsARebuiltSourceWhileIdleOrAfterItHasTakenOver) {
    Cluster cluster;
    cluster.upsert();
    Request request;
    request.link_name = "korea->tokyo";
    request.source_cluster_id = "second-id";
    EXPECT_EQ(cluster.alter(request).error_code, ErrorCode::kNone);
    cluster.pin("log", 1, "log");
    request.source_cluster_id = "third-id";
    EXPECT_EQ(cluster.alter(request).error_code, ErrorCode::kInconsistentClusterId);
    Fence fence;
    fence.link = "tokyo->korea";
    fence.authority_epoch = 1;
    fence.writer_cluster_id = "third-id";
    ASSERT_TRUE(cluster.image.apply(record_of(fence).value()));
    EXPECT_EQ(cluster.alter(request).error_code, ErrorCode::kNone);
    EXPECT_EQ(LinkTable::of(cluster.image).find("korea->tokyo")->source_cluster_id, "third-id");
}

TEST(LinkState, EveryChangeOfStateRaisesTheEpoch) {
    Cluster cluster;
    cluster.upsert();
    EXPECT_EQ(cluster.operate(kafka::kLinkPause).link_epoch, 1);
    EXPECT_EQ(cluster.operate(kafka::kLinkPause).link_epoch, 1);  // paused already
    EXPECT_EQ(cluster.operate(kafka::kLinkResume).link_epoch, 2);
    EXPECT_EQ(cluster.operate(kafka::kLinkPause, 1).error_code, ErrorCode::kFencedStateEpoch);
    EXPECT_EQ(cluster.operate(kafka::kLinkPromote, 2).link_state, kafka::kLinkPromoting);
    EXPECT_EQ(cluster.operate(kafka::kLinkResume).error_code, ErrorCode::kInvalidRequest);
    const auto finished = finish_promotion(cluster.image, "korea->tokyo", {});
    ASSERT_TRUE(finished);
    ASSERT_TRUE(cluster.image.apply(*finished));
    EXPECT_EQ(LinkTable::of(cluster.image).find("korea->tokyo")->state, kafka::kLinkPromoted);
    EXPECT_FALSE(finish_promotion(cluster.image, "korea->tokyo", {}));
}

TEST(LinkState, APromotionMayBeAskedForAgainWithTheEpochOfTheFirstTry) {
    Cluster cluster;
    cluster.upsert();
    ASSERT_EQ(cluster.operate(kafka::kLinkPromote, 0).error_code, ErrorCode::kNone);
    EXPECT_EQ(cluster.operate(kafka::kLinkPromote, 0).link_state, kafka::kLinkPromoting);
    EXPECT_EQ(cluster.operate(kafka::kLinkPause, 0).error_code, ErrorCode::kFencedStateEpoch);
    ASSERT_TRUE(cluster.image.apply(*finish_promotion(cluster.image, "korea->tokyo", {})));
    EXPECT_EQ(cluster.operate(kafka::kLinkPromote, 0).link_state, kafka::kLinkPromoted);
    EXPECT_EQ(cluster.operate(kafka::kLinkPromote, 1).error_code, ErrorCode::kFencedStateEpoch);
}

TEST(LinkState, AuthorityIsTakenWithAPromotionOrAfterIt) {
    for (const bool at_once : {true, false}) {
        Cluster cluster;
        cluster.upsert();
        if (!at_once) cluster.operate(kafka::kLinkPromote);
        EXPECT_EQ(LinkTable::of(cluster.image).find("korea->tokyo")->authority_epoch, 0);
        Request request;
        request.link_name = "korea->tokyo";
        request.operation = kafka::kLinkPromote;
        request.takes_authority = true;
        for (int again = 0; again < 2; ++again) {
            EXPECT_EQ(cluster.alter(request).link_epoch, 1);
            EXPECT_EQ(LinkTable::of(cluster.image).find("korea->tokyo")->authority_epoch, 1);
        }
    }
}

TEST(LinkState, ASwitchoverEndsInThePromotionThatBelongsToItOrIsCalledOff) {
    Cluster cluster;
    cluster.upsert();
    cluster.pin("log", 1, "log");
    const auto link = [&] { return *LinkTable::of(cluster.image).find("korea->tokyo"); };
    const auto end = [&](std::int32_t authority_epoch) {
        Request request;
        request.link_name = "korea->tokyo";
        request.operation = kafka::kLinkPromote;
        request.authority_epoch = authority_epoch;
        return cluster.alter(request);
    };
    cluster.operate(kafka::kLinkSwitchOver);
    EXPECT_TRUE(link().switching_over);
    EXPECT_EQ(link().state, kafka::kLinkRunning) << "the rest has to come in";
    EXPECT_EQ(link().authority_epoch, 1);
    cluster.operate(kafka::kLinkCallOff);
    EXPECT_FALSE(link().switching_over);
    EXPECT_EQ(link().authority_epoch, 2) << "the source's again";
    EXPECT_EQ(end(1).error_code, ErrorCode::kFencedStateEpoch);
    cluster.operate(kafka::kLinkSwitchOver);
    EXPECT_EQ(link().authority_epoch, 3);
    EXPECT_EQ(end(1).error_code, ErrorCode::kFencedStateEpoch);
    EXPECT_EQ(end(3).link_state, kafka::kLinkPromoting);
    EXPECT_EQ(end(3).error_code, ErrorCode::kNone) << "the first answer was lost";
    EXPECT_EQ(cluster.operate(kafka::kLinkCallOff).error_code, ErrorCode::kInvalidRequest);
}

TEST(LinkState, AFailoverThatOvertakesASwitchoverTakesTheNextEpoch) {
    Cluster cluster;
    cluster.upsert();
    cluster.pin("log", 1, "log");
    cluster.operate(kafka::kLinkSwitchOver);
    Request request;
    request.link_name = "korea->tokyo";
    request.operation = kafka::kLinkPromote;
    request.takes_authority = true;
    EXPECT_EQ(cluster.alter(request).link_state, kafka::kLinkPromoting);
    const LinkState link = *LinkTable::of(cluster.image).find("korea->tokyo");
    EXPECT_EQ(link.authority_epoch, 3);
    EXPECT_FALSE(link.switching_over);
}

TEST(LinkState, WhileItSwitchesOverNoTopicIsAddedAndNothingIsPaused) {
    Cluster cluster;
    cluster.upsert();
    EXPECT_EQ(cluster.operate(kafka::kLinkSwitchOver).error_code, ErrorCode::kInvalidRequest)
        << "there is nothing to move to";
    cluster.pin("log", 1, "log");
    cluster.operate(kafka::kLinkSwitchOver);
    EXPECT_EQ(cluster.pin("log", 1, "log").topics.at(0).error_code, ErrorCode::kNone);
    EXPECT_EQ(cluster.pin("new", 2, "new").topics.at(0).error_code, ErrorCode::kInvalidRequest);
    EXPECT_EQ(cluster.operate(kafka::kLinkPause).error_code, ErrorCode::kInvalidRequest);
    cluster.operate(kafka::kLinkCallOff);
    EXPECT_EQ(cluster.pin("new", 2, "new").topics.at(0).error_code, ErrorCode::kNone);
}

TEST(LinkState, ALinkThatHasNotFailedOverIsStoredAsTheFirstReleaseDid) {
    Cluster cluster;
    Request request;
    request.link_name = "l";
    request.source_cluster_id = "s";
    cluster.alter(request);
    const std::vector<std::uint8_t> first{2, 'l', 0, 0, 0, 0, 0, 0, 2, 's', 1, 0};
    const auto& stored = cluster.image.extensions(kLinkFamily).at("l");
    EXPECT_TRUE(std::ranges::equal(stored.view(), std::as_bytes(std::span(first))));
}

TEST(LinkState, AReplicaTopicIsClosedFromPinToPromotion) {
    Cluster cluster;
    cluster.upsert();
    EXPECT_EQ(LinkTable::of(cluster.image).owner_of("log"), nullptr);
    EXPECT_EQ(cluster.pin("log", 1, "log").topics.at(0).error_code, ErrorCode::kNone);
    ASSERT_NE(LinkTable::of(cluster.image).owner_of("log"), nullptr);
    cluster.operate(kafka::kLinkPause);
    EXPECT_NE(LinkTable::of(cluster.image).owner_of("log"), nullptr);
    cluster.operate(kafka::kLinkPromote);
    EXPECT_NE(LinkTable::of(cluster.image).owner_of("log"), nullptr);
    ASSERT_TRUE(cluster.image.apply(*finish_promotion(cluster.image, "korea->tokyo", {})));
    EXPECT_EQ(LinkTable::of(cluster.image).owner_of("log"), nullptr);
}

TEST(LinkState, AggregateTopicsStayOpenAndHaveNothingToPromote) {
    Cluster cluster;
    cluster.upsert(kafka::kAggregateLink);
    cluster.pin("log", 1, "log");
    EXPECT_EQ(LinkTable::of(cluster.image).owner_of("log"), nullptr);
    EXPECT_EQ(cluster.operate(kafka::kLinkPromote).error_code, ErrorCode::kInvalidRequest);
}

TEST(LinkState, APinnedTopicIdHoldsUntilUnpinned) {
    Cluster cluster;
    cluster.upsert();
    cluster.pin("log", 1, "log");
    EXPECT_EQ(
        cluster.pin("log", 2, "log").topics.at(0).error_code, ErrorCode::kInconsistentTopicId
    );
    Request request;
    request.link_name = "korea->tokyo";
    request.operation = kafka::kLinkUnpinTopics;
    request.topics.emplace_back();
    request.topics.back().source_topic = "log";
    // No append can be under way into a topic that is not there: the others are left alone.
    EXPECT_EQ(cluster.alter(request).link_epoch, 0);
    EXPECT_EQ(cluster.pin("log", 2, "log").topics.at(0).error_code, ErrorCode::kNone);
}

TEST(LinkState, ATopicHasOneReplicaLinkAtMost) {
    Cluster cluster;
    cluster.upsert();
    cluster.pin("log", 1, "log");
    Request other;
    other.link_name = "busan->tokyo";
    other.kind = kafka::kAggregateLink;
    other.source_cluster_id = "busan-id";
    cluster.alter(other);
    EXPECT_EQ(
        cluster.pin("log", 9, "log", "busan->tokyo").topics.at(0).error_code,
        ErrorCode::kPolicyViolation
    );
    EXPECT_EQ(
        cluster.pin("log", 9, "merged", "busan->tokyo").topics.at(0).error_code, ErrorCode::kNone
    );
}

TEST(LinkState, AnExistingTopicDoesNotBecomeAReplica) {
    Cluster cluster;
    ClusterImage brokers;
    brokers.add_brokers(1, 1);
    brokers.create("log", {ids({1})});
    cluster.image = brokers.image;
    cluster.upsert();
    EXPECT_EQ(cluster.pin("log", 1, "log").topics.at(0).error_code, ErrorCode::kTopicAlreadyExists);
}

Request split(const std::string& topic) {
    Request request;
    request.link_name = "korea->tokyo";
    request.operation = kafka::kLinkSplit;
    request.topics.emplace_back().source_topic = topic;
    request.into = "korea->tokyo/drill";
    return request;
}

TEST(LinkSplit, IsRepeatedAfterTheSourceWasRebuilt) {
    Cluster cluster;
    cluster.upsert();
    cluster.pin("probe", 1, "probe");
    EXPECT_EQ(cluster.alter(split("probe")).error_code, ErrorCode::kNone);
    Request rebuilt;
    rebuilt.link_name = "korea->tokyo";
    rebuilt.source_cluster_id = "new-korea-id";
    EXPECT_EQ(cluster.alter(rebuilt).error_code, ErrorCode::kNone);
    cluster.pin("next", 2, "next");
    Request again = split("next");
    rebuilt.link_name = again.into = "unrelated";
    rebuilt.source_cluster_id = "busan-id";
    cluster.alter(rebuilt);
    EXPECT_EQ(cluster.alter(again).error_code, ErrorCode::kInvalidRequest);
    EXPECT_EQ(cluster.alter(split("next")).error_code, ErrorCode::kNone);
    EXPECT_EQ(LinkTable::of(cluster.image).owner_of("next")->source_cluster_id, "new-korea-id");
}

TEST(LinkSplit, TakesTopicsOutAndTheRestNoticesNothing) {
    Cluster cluster;
    cluster.upsert();
    cluster.pin("log", 1, "log");
    cluster.pin("probe", 2, "probe");
    for (int again = 0; again < 2; ++again) {
        EXPECT_EQ(cluster.alter(split("probe")).error_code, ErrorCode::kNone);
        const LinkTable links = LinkTable::of(cluster.image);
        EXPECT_EQ(links.find("korea->tokyo")->epoch, 0);
        EXPECT_EQ(links.owner_of("log")->name, "korea->tokyo");
        EXPECT_EQ(links.owner_of("probe")->name, "korea->tokyo/drill");
        EXPECT_EQ(links.find("korea->tokyo/drill")->state, kafka::kLinkPaused);
    }
    EXPECT_EQ(cluster.alter(split("other")).error_code, ErrorCode::kUnknownTopicOrPartition);
}

TEST(LinkSplit, IsDoneAgainOnceTheTopicsOfTheLastTimeAreGone) {
    Cluster cluster;
    ClusterImage brokers;
    brokers.add_brokers(1, 1);
    cluster.image = brokers.image;
    cluster.upsert();
    cluster.pin("first", 1, "first");
    cluster.pin("second", 2, "second");
    brokers.image = cluster.image;
    const Uuid first = brokers.create("first", {ids({1})});
    cluster.image = brokers.image;
    ASSERT_EQ(cluster.alter(split("first")).error_code, ErrorCode::kNone);
    Request promote;
    promote.link_name = "korea->tokyo/drill";
    promote.operation = kafka::kLinkPromote;
    promote.takes_authority = true;
    ASSERT_EQ(cluster.alter(promote).error_code, ErrorCode::kNone);
    ASSERT_TRUE(cluster.image.apply(*finish_promotion(cluster.image, promote.link_name, {})));
    EXPECT_EQ(cluster.alter(split("second")).error_code, ErrorCode::kInvalidRequest);
    brokers.image = cluster.image;
    brokers.apply(delete_topic(brokers.image, first));
    cluster.image = brokers.image;
    EXPECT_EQ(cluster.alter(split("second")).error_code, ErrorCode::kNone);
    const LinkTable links = LinkTable::of(cluster.image);
    EXPECT_EQ(links.find(promote.link_name)->authority_epoch, 2) << "older fences would win";
}

TEST(LinkState, OnlyQuietLinksAreDeleted) {
    Cluster cluster;
    cluster.upsert();
    EXPECT_EQ(cluster.operate(kafka::kLinkDelete).error_code, ErrorCode::kInvalidRequest);
    cluster.operate(kafka::kLinkPause);
    EXPECT_EQ(cluster.operate(kafka::kLinkDelete).error_code, ErrorCode::kNone);
    EXPECT_EQ(LinkTable::of(cluster.image).find("korea->tokyo"), nullptr);
    EXPECT_EQ(cluster.operate(kafka::kLinkPause).error_code, ErrorCode::kResourceNotFound);
}

}  // namespace
}  // namespace sealane::broker
