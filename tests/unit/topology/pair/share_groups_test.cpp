// Share groups through switchovers, failovers and the migration to a pair.
#include "common/client/group_kinds.hpp"
#include "common/client/group_request.hpp"
#include "common/kafka/messages/api_versions.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "tests/unit/broker/queues/share_member.hpp"
#include "tests/unit/topology/pair/listening_pair.hpp"

namespace sealane::topology::testing {
namespace {

using broker::queues::testing::Jobs;
using broker::queues::testing::ShareMember;

// A member with a client of its own, at one listener of one cluster.
class QueueWorker {
 public:
    QueueWorker(ListeningPair& pair, const std::string& host, std::uint16_t port = kPairPort)
        : pair_(pair),
          node_(host == "target" && port == kPairPort ? kAtTarget : kAtSource),
          cluster_(pair.world(), options_of(host, port)) {}

    Task<ErrorCode> join() {
        const auto topics = must(co_await cluster_.send_any(all_topics(), pair_.soon())).topics;
        for (const auto& topic : topics)
            if (topic.name == member_.topic) member_.topic_id = topic.topic_id;
        co_return co_await heartbeat(member_.join());
    }
    Task<Jobs> fetch() {
        co_return broker::queues::testing::jobs_in(must(co_await send(member_.fetch(2'000))));
    }
    Task<ErrorCode> accept(std::int64_t first, std::int64_t last) {
        const auto request = member_.acknowledge(broker::queues::testing::kAccept, first, last);
        co_return broker::queues::testing::error_of(must(co_await send(request)));
    }
    Task<void> leave() {
        EXPECT_EQ(co_await heartbeat(member_.leave()), ErrorCode::kNone);
        co_await stop();
    }
    Task<void> stop() { return cluster_.stop(); }

 private:
    static client::ClientOptions options_of(const std::string& host, std::uint16_t port) {
        client::ClientOptions options;
        options.bootstrap.push_back({host, port, ""});
        return options;
    }
    static kafka::MetadataRequest all_topics() {
        kafka::MetadataRequest request;
        request.topics.reset();
        return request;
    }
    template <class Request>
    Task<Result<typename Request::Response>> send(Request request) {
        return cluster_.send_to(node_, client::Lane::kControl, std::move(request), pair_.soon());
    }
    Task<ErrorCode> heartbeat(kafka::ShareGroupHeartbeatRequest request) {
        const client::GroupCall call{.group = request.group_id, .deadline = pair_.soon()};
        const auto response = co_await client::send_to_coordinator(
            cluster_, call, std::move(request), [](const auto& one) { return one.error_code; }
        );
        co_return response ? response->error_code : response.error().code();
    }

    ListeningPair& pair_;
    BrokerId node_;
    client::ClusterClient cluster_;
    ShareMember member_{"worker", kOrders.topic, {}};
};

constexpr std::uint16_t kOrdinaryPort = 9092;

// The group starts at the end of the empty topic, and then gets three jobs.
Task<void> start_working(ListeningPair& pair, QueueWorker& worker) {
    EXPECT_EQ(co_await worker.join(), ErrorCode::kNone);
    EXPECT_EQ(co_await worker.fetch(), Jobs{});
    co_await pair.write("source", kOrders, {"a", "b", "c"});
    EXPECT_EQ(co_await worker.fetch(), (Jobs{{0, 1}, {1, 1}, {2, 1}}));
}

Task<void> expect_jobs(
    ListeningPair& pair, std::string host, Jobs expected, std::uint16_t port = kPairPort
) {
    QueueWorker worker(pair, host, port);
    EXPECT_EQ(co_await worker.join(), ErrorCode::kNone);
    EXPECT_EQ(co_await worker.fetch(), expected);
    co_await worker.leave();
}

Task<bool> offers_queues(ListeningPair& pair, std::string host) {
    kafka::ApiVersionsRequest request;
    request.client_software_name = request.client_software_version = "1";
    const auto served = must(co_await pair.ask(std::move(host), request)).api_keys;
    co_return std::ranges::any_of(served, [](const auto& api) {
        return kafka::ApiKey{api.api_key} == kafka::ApiKey::kShareFetch;
    });
}

TEST(PairShareGroups, ASwitchoverKeepsSingleAcknowledgements) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        QueueWorker first(pair, "source");
        co_await start_working(pair, first);
        EXPECT_EQ(co_await first.accept(1, 1), ErrorCode::kNone);
        co_await pair.switch_over("link");
        EXPECT_EQ(co_await first.accept(0, 0), ErrorCode::kShareSessionNotFound);
        co_await first.stop();

        QueueWorker second(pair, "target");
        EXPECT_EQ(co_await second.join(), ErrorCode::kNone);
        EXPECT_EQ(co_await second.fetch(), (Jobs{{0, 1}, {2, 1}}));
        EXPECT_EQ(co_await second.accept(2, 2), ErrorCode::kNone);
        co_await pair.switch_over("back");
        co_await second.stop();
        co_await expect_jobs(pair, "source", {{0, 1}});
    });
}

TEST(PairShareGroups, AcknowledgementsOfLostJobsSkipNoNewOnes) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        QueueWorker worker(pair, "source");
        co_await start_working(pair, worker);
        EXPECT_EQ(co_await worker.accept(1, 2), ErrorCode::kNone);
        co_await pair.stop_mirror();
        co_await pair.write("source", kOrders, {"lost", "lost"});
        EXPECT_EQ(co_await worker.fetch(), (Jobs{{3, 1}, {4, 1}}));
        EXPECT_EQ(co_await worker.accept(3, 4), ErrorCode::kNone);
        co_await pair.lose_primary();
        co_await worker.stop();

        // The new primary has to offer share groups without ever hearing the other cluster again.
        co_await pair.set_running(pair.bench.broker("target"), false);
        co_await pair.restart("target");
        co_await pair.bench.sleep(30s);  // a primary that starts waits so long for a view
        co_await pair.write("target", kOrders, {"new"});
        co_await expect_jobs(pair, "target", {{0, 1}, {3, 1}});
    });
}

// The link does not replicate this group's state back, because only the old primary has the group.
Task<void> rejoin_with_acknowledged_tail(ListeningPair& pair, std::int64_t first_accepted) {
    co_await pair.write("source", kOrders, {"before"});
    co_await pair.stop_mirror();
    QueueWorker worker(pair, "source", kOrdinaryPort);
    EXPECT_EQ(co_await worker.join(), ErrorCode::kNone);
    EXPECT_EQ(co_await worker.fetch(), Jobs{});
    co_await pair.write("source", kOrders, {"lost", "lost"});
    EXPECT_EQ(co_await worker.fetch(), (Jobs{{1, 1}, {2, 1}}));
    EXPECT_EQ(co_await worker.accept(first_accepted, 2), ErrorCode::kNone);
    co_await worker.leave();
    co_await pair.fail_over();
    co_await pair.write("target", kOrders, {"x", "y", "z"});
    co_await pair.rejoin();
    co_await pair.switch_over("back");
    co_await expect_jobs(pair, "source", {{1, 1}, {2, 1}, {3, 1}}, kOrdinaryPort);
}

TEST(PairShareGroups, ARejoinLowersTheStartOffsetOfAGroupOnAnOrdinaryListener) {
    ListeningPair().play([](ListeningPair& pair) { return rejoin_with_acknowledged_tail(pair, 1); }
    );
}

TEST(PairShareGroups, ALeaderForgetsTheAcknowledgedRangesThatARejoinHasTruncated) {
    ListeningPair().play([](ListeningPair& pair) { return rejoin_with_acknowledged_tail(pair, 2); }
    );
}

TEST(PairShareGroups, AGroupMovesToThePairWithItsStartOffsetsWhenItsOldMembersHaveLeft) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        QueueWorker old(pair, "source", kOrdinaryPort);
        co_await start_working(pair, old);
        EXPECT_EQ(co_await old.accept(0, 0), ErrorCode::kNone);
        QueueWorker early(pair, "source");
        EXPECT_NE(co_await early.join(), ErrorCode::kNone);
        co_await early.stop();
        co_await old.leave();
        co_await expect_jobs(pair, "source", {{1, 1}, {2, 1}});
    });
}

TEST(PairShareGroups, AResetOfAnotherTopicMovesTheGroupToThePairFirst) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        QueueWorker old(pair, "source", kOrdinaryPort);
        co_await start_working(pair, old);
        EXPECT_EQ(co_await old.accept(0, 0), ErrorCode::kNone);
        co_await old.leave();
        client::ClusterClient& source = pair.bench.cluster("source");
        must(co_await client::Admin(source).create_topic({"orders2", 1, -1, {}}, pair.soon()));
        client::GroupOffsets starts;
        starts[{"orders2", PartitionId(0)}].offset = Offset(0);
        must(co_await client::set_group_offsets(
            source, "pair:shop:workers", client::GroupKind::kShare, starts, pair.soon()
        ));
        co_await expect_jobs(pair, "source", {{1, 1}, {2, 1}});
    });
}

TEST(PairShareGroups, AreOfferedOnlyWhileBothClustersServeThem) {
    ListeningPair().play([](ListeningPair& pair) -> Task<void> {
        EXPECT_TRUE(co_await offers_queues(pair, "source"));
        EXPECT_TRUE(co_await offers_queues(pair, "target"));
        kafka::UpdateFeaturesRequest downgrade;
        downgrade.feature_updates.push_back({"share.version", 0, false, 2});
        EXPECT_EQ(
            must(co_await pair.bench.cluster("target").send_any(downgrade, pair.soon())).error_code,
            ErrorCode::kNone
        );
        co_await pair.replicate();
        EXPECT_FALSE(co_await offers_queues(pair, "source"));
        EXPECT_FALSE(co_await offers_queues(pair, "target"));
        const kafka::ShareGroupHeartbeatRequest join{
            "pair:shop:workers", "worker", 0, {}, {{kOrders.topic}}
        };
        EXPECT_EQ(
            must(co_await pair.bench.cluster("source").send_any(join, pair.soon())).error_code,
            ErrorCode::kUnsupportedVersion
        );
    });
}

}  // namespace
}  // namespace sealane::topology::testing
