#pragma once
// The operator's steps on a LinkBench with the links "link" and "back", as plain requests.

#include "common/kafka/messages/producers.hpp"
#include "common/kafka/messages/transactions.hpp"
#include "tests/unit/mirror/app/link_bench.hpp"

namespace sealane::mirror::testing {

inline Task<void> fail_over(LinkBench& b) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = "link";
    request.operation = kafka::kLinkPromote;
    request.takes_authority = true;
    const auto answer = co_await b.cluster("target").send_any(request, b.soon());
    EXPECT_TRUE(answer);
    if (answer) EXPECT_EQ(answer->link_state, kafka::kLinkPromoted);
}

inline Task<bool> is_fenced(LinkBench& b) {
    const auto answer =
        co_await b.cluster("source").send_any(kafka::MirrorLinksRequest{}, b.soon());
    co_return answer && answer->fences.size() == 1;
}

inline Task<bool> becomes_fenced(LinkBench& b) {
    for (int i = 0; i < 300; ++i) {
        if (co_await is_fenced(b)) co_return true;
        co_await b.sleep(100ms);
    }
    co_return false;
}

// A second link from the target back to the source, which rests while the source writes.
inline void add_way_back(LinkBench& bench) {
    for (const HalfRole role : {HalfRole::kConsumer, HalfRole::kProducer}) {
        HalfConfig half = bench.mirror_config().halves.front();
        half.link = "back";
        half.role = role;
        half.cluster = role == HalfRole::kConsumer ? "target" : "source";
        half.socket.unix_path = "/run/back.sock";
        bench.mirror_config().halves.push_back(half);
    }
    bench.mirror().crash();
    bench.mirror().start();
}

inline Task<kafka::AlterMirrorLinkResponse> ask(
    LinkBench& b, std::string cluster, kafka::AlterMirrorLinkRequest request
) {
    request.link_name = cluster == "source" ? "back" : "link";
    const auto answer = co_await b.cluster(cluster).send_any(request, b.soon());
    EXPECT_TRUE(answer);
    if (answer)
        EXPECT_EQ(answer->error_code, ErrorCode::kNone) << answer->error_message.value_or("");
    co_return answer ? *answer : kafka::AlterMirrorLinkResponse{};
}

// The link into `follower` fills the topic again, from `end` on.
inline Task<void> rejoin(LinkBench& b, std::string follower, Offset end) {
    client::Admin writer(b.cluster(follower == "source" ? "target" : "source"));
    const auto topic = co_await writer.describe_topic("log", b.soon());
    EXPECT_TRUE(topic);
    if (!topic) co_return;
    kafka::AlterMirrorLinkRequest request;
    request.operation = kafka::kLinkRejoin;
    request.topics.push_back({"log", topic->id, "log"});
    request.ends.push_back({"log", PartitionId(0), end});
    const auto answer = co_await ask(b, follower, request);
    EXPECT_EQ(answer.link_state, kafka::kLinkRunning);
}

inline Task<void> switch_to(LinkBench& b, std::string cluster) {
    kafka::AlterMirrorLinkRequest request;
    request.operation = kafka::kLinkSwitchOver;
    (void)co_await ask(b, cluster, request);
    for (int i = 0; i < 600; ++i) {
        const auto links =
            co_await b.cluster(cluster).send_any(kafka::MirrorLinksRequest{}, b.soon());
        if (links && !links->links.empty() && links->links[0].state == kafka::kLinkPromoted)
            co_return;
        co_await b.sleep(100ms);
    }
    ADD_FAILURE() << cluster << " is not promoted";
}

// A transaction that has the topic among its partitions, but no record there. It is never ended.
inline Task<void> forget_transaction(LinkBench& b, std::int32_t timeout_ms) {
    kafka::InitProducerIdRequest init;
    init.transactional_id = "forgotten";
    init.transaction_timeout_ms = timeout_ms;
    kafka::InitProducerIdResponse owner;
    owner.error_code = ErrorCode::kCoordinatorNotAvailable;
    for (int i = 0; i < 100 && owner.error_code != ErrorCode::kNone; ++i) {
        const auto answer = co_await b.cluster("source").send_any(init, b.soon());
        if (answer) owner = *answer;
        co_await b.sleep(100ms);
    }
    kafka::AddPartitionsToTxnRequest add;
    add.v3_and_below_transactional_id = "forgotten";
    add.v3_and_below_producer_id = owner.producer_id;
    add.v3_and_below_producer_epoch = owner.producer_epoch;
    add.v3_and_below_topics.push_back({"log", {PartitionId(0)}});
    const auto added = co_await b.cluster("source").send_any(add, b.soon());
    EXPECT_TRUE(added);
}

}  // namespace sealane::mirror::testing
