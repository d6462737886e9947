#include "mirror/source/source_views.hpp"

#include "common/kafka/messages/pair.hpp"

namespace sealane::mirror {
namespace {

// Clients wait for the next view during a switchover.
constexpr Duration kAskForViewEvery = 100ms;
constexpr Duration kRepeatViewEvery = 1s;
constexpr Duration kViewRequestTimeout = 1s;
// A large view that keeps changing takes no more than 1 MB/s of the line.
constexpr Duration kPausePerViewByte = std::chrono::microseconds(1);

}  // namespace

runtime::Task<void> send_pair_views(
    HalfContext& context, FrameStream& stream, runtime::TaskGroup& session
) {
    client::ClusterClient& cluster = context.cluster;
    const client::Lane lane = cluster.own_lane(client::Lane::kControl);
    kafka::DescribePairRequest request{context.half.common_pair(), true};
    std::size_t failures =
        0;  // selects the broker, so that one is asked for as long as it responds
    Instant next_repeat;
    for (Duration pause{0}; co_await session.sleep(pause);) {
        pause = kAskForViewEvery;
        const std::vector<BrokerId> brokers = cluster.metadata().broker_ids();
        if (brokers.empty()) continue;
        const auto response = co_await cluster.send_to(
            brokers[failures % brokers.size()],
            lane,
            request,
            context.world.now() + kViewRequestTimeout
        );
        if (!response || response->error_code != ErrorCode::kNone) {
            ++failures;
            continue;
        }
        if (!response->view && context.world.now() < next_repeat) continue;
        stream.send(View{response->stamp, response->view});
        request.known_stamp = response->stamp;
        next_repeat = context.world.now() + kRepeatViewEvery;
        if (response->view) pause += kPausePerViewByte * std::ssize(response->view->view());
    }
    cluster.close_lane(lane);
}

}  // namespace sealane::mirror
