#include "mirror/transport/site_relay.hpp"

#include "common/runtime/task_group.hpp"
#include "mirror/transport/frame_stream.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

Task<void> copy_until_end(runtime::World& world, runtime::Stream& from, runtime::Stream& to) {
    constexpr std::size_t kRelayedPieceBytes = 64U << 10U;
    constexpr Duration kRelayIdleTimeout = 2 * client::kSiteCallIdleTimeout;
    while (true) {
        MutableBuffer piece(kRelayedPieceBytes);
        const auto count = co_await from.read_some(piece.view(), world.now() + kRelayIdleTimeout);
        if (!count) break;
        if (!co_await to.write(std::move(piece).freeze(*count), world.now() + kRelayIdleTimeout))
            break;
    }
    from.close();
    to.close();
}

}  // namespace

Task<void> relay_site_call(
    runtime::World& world, client::SiteCall call, runtime::Stream& caller, runtime::Stream& site
) {
    const auto reply =
        co_await client::make_site_call(site, std::move(call), world.now() + kPatience);
    Status outcome;
    if (reply) {
        outcome = *reply;
    } else {
        outcome = fail(
            ErrorCode::kNetworkException,
            "the site's mirror does not respond: " + reply.error().to_string()
        );
    }
    const Status sent =
        co_await client::reply_to_site_call(caller, outcome, world.now() + kPatience);
    if (!sent || !outcome) co_return;
    runtime::TaskGroup responses(world);
    responses.spawn([&] { return copy_until_end(world, site, caller); });
    co_await copy_until_end(world, caller, site);
    co_await responses.stop_and_join();
}

}  // namespace sealane::mirror
