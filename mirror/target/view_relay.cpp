#include "mirror/target/view_relay.hpp"

#include "common/kafka/messages/pair.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kViewDeliveryTimeout = 1s;
constexpr Duration kListBrokersEvery = 1s;
constexpr Duration kListBrokersTimeout = 10s;
}  // namespace

ViewRelay::ViewRelay(HalfContext& context, runtime::TaskGroup& tasks)
    : context_(context), tasks_(tasks), lane_(context.cluster.own_lane(client::Lane::kControl)) {}

Status ViewRelay::take(const View& view) {
    if (context_.half.common_pair().empty() || (!view.bytes && view.stamp != view_.stamp))
        return fail(ErrorCode::kMalformed, "a View frame that was not expected");
    if (view.bytes) view_ = view;
    ++frames_;
    for (const BrokerId broker : context_.cluster.metadata().broker_ids())
        if (delivering_.insert(broker).second)
            tasks_.spawn([this, broker] { return deliver_to(broker); });
    if (context_.world.now() >= next_listing_) {
        next_listing_ = Instant::never();
        tasks_.spawn([this] { return find_brokers(); });
    }
    return {};
}

// An idle link has no other reason to notice a broker that has joined the cluster.
Task<void> ViewRelay::find_brokers() {
    (void)co_await context_.cluster.refresh({}, context_.world.now() + kListBrokersTimeout);
    next_listing_ = context_.world.now() + kListBrokersEvery;
}

Task<void> ViewRelay::deliver_to(BrokerId broker) {
    Status sent;
    for (std::uint64_t delivered = 0; sent && delivered != frames_ && !tasks_.stopping();) {
        delivered = frames_;
        sent = co_await send_to(broker);
    }
    delivering_.erase(broker);
    const ErrorCode outcome = sent ? ErrorCode::kNone : sent.error().code();
    if (std::exchange(logged_[broker], outcome) == outcome || sent || tasks_.stopping()) co_return;
    context_.world.log("mirror.pair")
        .warning(
            "a broker of the target does not take the pair's view",
            {{"pair", context_.half.common_pair()},
             {"broker", broker.value},
             {"error", sent.error()}}
        );
}

Task<Status> ViewRelay::send_to(BrokerId broker) {
    const HalfConfig& half = context_.half;
    const std::string pair =
        half.far_pair.empty() ? half.pair : std::string(kafka::kFarViewPrefix) + half.far_pair;
    for (const bool with_bytes : {false, true}) {
        kafka::UpdatePairRequest request{pair, view_.stamp, std::nullopt};
        if (with_bytes) request.view = view_.bytes;
        SEALANE_CO_TRY(
            const auto response,
            co_await context_.cluster.send_to(
                broker, lane_, std::move(request), context_.world.now() + kViewDeliveryTimeout
            )
        );
        if (response.error_code != ErrorCode::kNone)
            co_return fail(response.error_code, response.error_message.value_or(""));
        if (!response.needs_view) break;
    }
    co_return Status{};
}

}  // namespace sealane::mirror
