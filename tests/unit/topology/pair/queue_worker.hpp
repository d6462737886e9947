#pragma once
// A member of a share group with a client of its own, which fetches orders-0 from one broker.

#include "common/client/group_request.hpp"
#include "tests/unit/broker/queues/share_member.hpp"
#include "tests/unit/topology/pair/pair_bench.hpp"

namespace sealane::topology::testing {

using broker::queues::testing::Jobs;

class QueueWorker {
 public:
    QueueWorker(runtime::World& world, client::ClientOptions options, BrokerId leader)
        : leader_(leader), cluster_(world, std::move(options)) {}

    Task<ErrorCode> join() {
        kafka::MetadataRequest all;
        all.topics.reset();
        const auto topics = must(co_await cluster_.send_any(std::move(all), soon())).topics;
        for (const auto& topic : topics)
            if (topic.name == member_.topic) member_.topic_id = topic.topic_id;
        co_return co_await heartbeat(member_.join());
    }
    // The heartbeat of a member that has joined earlier.
    Task<ErrorCode> continue_membership() { return heartbeat({"workers", member_.id, 1, {}, {}}); }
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
    Instant soon() { return cluster_.world().now() + 30s; }
    template <class Request>
    Task<Result<typename Request::Response>> send(Request request) {
        return cluster_.send_to(leader_, client::Lane::kControl, std::move(request), soon());
    }
    Task<ErrorCode> heartbeat(kafka::ShareGroupHeartbeatRequest request) {
        const client::GroupCall call{.group = request.group_id, .deadline = soon()};
        const auto response = co_await client::send_to_coordinator(
            cluster_, call, std::move(request), [](const auto& one) { return one.error_code; }
        );
        co_return response ? response->error_code : response.error().code();
    }

    BrokerId leader_;
    client::ClusterClient cluster_;
    broker::queues::testing::ShareMember member_{"worker", kOrders.topic, {}};
};

}  // namespace sealane::topology::testing
