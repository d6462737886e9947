#include "mirror/target/far_fence.hpp"

#include "common/failover/authority_epoch.hpp"
#include "mirror/target/source_choice.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kFenceCallTimeout = 5s;
constexpr Duration kReadAuthorityEvery = 500ms;
// A cluster may have been rebuilt or restored since it stored the epoch.
constexpr Duration kRepeatFenceEvery = 10s;
constexpr Duration kRepeatReleaseEvery = 60s;

Task<Result<PairWord>> await_stored_epoch(
    FrameStream& stream, std::int32_t epoch, Instant deadline
) {
    while (true) {
        SEALANE_CO_TRY(const Frame frame, co_await stream.read(deadline));
        const auto* const welcome = std::get_if<Welcome>(&frame);
        if (welcome != nullptr && welcome->refusal)
            co_return fail(ErrorCode::kInvalidRequest, *welcome->refusal);
        const auto* const ping = std::get_if<Ping>(&frame);
        if (ping != nullptr && ping->farewell.epoch == epoch) co_return ping->pair;
    }
}

}  // namespace

AuthorityWord authority_of(
    const kafka::MirrorLinksResponse::Link& link,
    const std::string& source_id,
    const std::string& target_id
) {
    AuthorityWord word;
    if (link.authority_epoch <= 0) return word;
    const bool taken = AuthorityEpoch{link.authority_epoch}.target_writes();
    word.epoch = link.authority_epoch;
    word.writer_cluster_id = taken ? target_id : source_id;
    word.topics = link.topics;
    word.planned = link.switching_over;
    if (taken) word.ends = link.ends;
    return word;
}

Task<Result<PairWord>> fence_pair_cluster(LinkBoard& board, SourceSide side, AuthorityWord word) {
    runtime::World& world = board.world();
    SEALANE_CO_TRY(
        Meeting met, co_await meet_any_at(board.context, side.socket, kFenceCallTimeout)
    );
    runtime::TaskGroup call(world);
    const auto stream = frames_over(world, call, std::move(met), board.line);
    Hello hello = hello_of(board, side);
    hello.only_looks = true;
    hello.views_of.clear();
    hello.knows_channels = false;
    stream->send(std::move(hello));
    Ping ping;
    ping.authority = word;
    stream->send(std::move(ping));
    auto role = co_await await_stored_epoch(*stream, word.epoch, world.now() + kFenceCallTimeout);
    co_await call.stop_and_join();
    co_return role;
}

Task<void> keep_pair_cluster_fenced(LinkBoard& board, SourceSide side, runtime::TaskGroup& tasks) {
    runtime::World& world = board.world();
    const kafka::MirrorLinksRequest request{board.context.half.link, ""};
    AuthorityWord stored;
    Instant repeat_at;
    while (co_await tasks.sleep(kReadAuthorityEvery)) {
        const auto report =
            co_await board.context.cluster.send_any(request, world.now() + kFenceCallTimeout);
        if (!report || report->links.empty() || tasks.stopping()) continue;
        const auto& link = report->links.front();
        AuthorityWord word = authority_of(link, link.source_cluster_id, report->cluster_id);
        if (word.epoch == 0 || (word == stored && world.now() < repeat_at)) continue;
        if (!co_await fence_pair_cluster(board, side, word)) continue;
        repeat_at =
            world.now() +
            (AuthorityEpoch{word.epoch}.target_writes() ? kRepeatFenceEvery : kRepeatReleaseEvery);
        stored = std::move(word);
    }
}

}  // namespace sealane::mirror
