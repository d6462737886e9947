#include "mirror/target/source_choice.hpp"

#include "mirror/transport/offers.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kPingEvery = 5s;

}  // namespace

SourceChoice::SourceChoice(const HalfConfig& half)
    : is_pair_(half.other_socket.has_value()),
      has_second_mirror_(half.second_mirrors.contains(half.socket)),
      sockets_{half.socket, half.other_socket.value_or(half.socket)} {}

std::string SourceChoice::next(std::string why) {
    if (!is_pair_ || at_ == 1) ++turn_;
    if (!is_pair_) return why;
    why_.at(at_) = std::move(why);
    at_ = 1 - at_;
    if (why_[1].empty()) return why_[0];
    return why_[0].empty() ? why_[1] : why_[0] + "; " + why_[1];
}

Hello hello_of(const LinkBoard& board, const runtime::Endpoint& socket) {
    const HalfConfig& half = board.context.half;
    Hello hello;
    hello.link = half.link;
    hello.kind = static_cast<std::int8_t>(half.kind);
    hello.domain = board.context.config.domain;
    hello.caller = board.context.config.roster.self;
    hello.topics_include = half.topics_include;
    hello.topics_exclude = half.topics_exclude;
    hello.groups_include = half.groups_include;
    hello.groups_exclude = half.groups_exclude;
    hello.wants_rights = half.acls;
    hello.knows_barriers = true;
    hello.knows_channels = true;
    hello.knows_record_rules = true;
    hello.opens_data_connections = !board.context.near.contains(socket);
    hello.views_of = half.common_pair();
    hello.confirms_changes = !half.pair.empty();
    hello.wants_quick_pings = half.second_mirrors.contains(socket);
    hello.target_cluster_id = board.target_cluster_id;
    hello.source = socket == half.socket ? half.source : half.other_source;
    hello.target = half.own_target();
    hello.source_cluster_id = board.known.source_cluster_id;
    if (!half.other_socket) return hello;
    hello.pair_links = half.pair_links;
    hello.known_topics = board.known.topics;
    return hello;
}

Task<Result<Meeting>> meet_at(
    HalfContext& context, runtime::Endpoint socket, Instant deadline, std::size_t turn
) {
    if (context.offers != nullptr) co_return co_await context.offers->take(turn, deadline);
    const auto near = context.near.find(socket);
    if (near != context.near.end()) co_return near->second();
    const HalfConfig& half = context.half;
    const std::string& peer = socket == half.socket ? half.peer : half.other_peer;
    if (half.second_mirrors.contains(socket))
        deadline = std::min(deadline, context.world.now() + kQuickSilence);
    co_return co_await connect_to(
        context.world, context.config, half.mirror_at(socket, turn), peer, deadline
    );
}

Task<Result<Meeting>> meet_any_at(
    HalfContext& context, runtime::Endpoint socket, Duration timeout
) {
    auto met = co_await meet_at(context, socket, context.world.now() + timeout);
    for (std::size_t turn = 1; !met && context.half.mirror_at(socket, turn) != socket; ++turn)
        met = co_await meet_at(context, socket, context.world.now() + timeout, turn);
    co_return met;
}

Task<bool> later_writer(
    LinkBoard& board, runtime::Endpoint socket, std::int32_t reign, runtime::TaskGroup& session
) {
    runtime::World& world = board.world();
    auto met = co_await meet_any_at(board.context, socket, kPatience);
    if (!met || session.stopping()) co_return false;
    runtime::TaskGroup look(world);
    const auto stream = frames_over(world, look, *std::move(met));
    Hello hello = hello_of(board, socket);
    hello.only_looks = true;
    hello.views_of.clear();
    stream->send(std::move(hello));
    look.spawn([&look, &stream]() -> Task<void> {
        while (co_await look.sleep(kPingEvery)) stream->send(Ping{});
    });
    board.other_stream = stream.get();
    bool is_later = false;
    while (!session.stopping() && !is_later) {
        const auto frame = co_await stream->read(world.now() + kSilence);
        if (!frame) break;
        PairWord told;
        if (const auto* welcome = std::get_if<Welcome>(&*frame)) told = welcome->pair;
        if (const auto* ping = std::get_if<Ping>(&*frame)) told = ping->pair;
        is_later = failover::primary_of(failover::Standing{true, reign}, told.standing()) ==
                   failover::Primary::kSecond;
    }
    board.other_stream = nullptr;
    co_await look.stop_and_join();
    co_return is_later;
}

}  // namespace sealane::mirror
