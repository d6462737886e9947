#include "mirror/target/source_choice.hpp"

#include "mirror/transport/offers.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kPingEvery = 5s;
constexpr Duration kSlowHeartbeat = 5s;

}  // namespace

SourceChoice::SourceChoice(const HalfConfig& half)
    : has_second_mirror_(half.second_mirrors.contains(half.socket)),
      sides_(half.sources()),
      why_(sides_.size()) {}

std::vector<SourceSide> SourceChoice::other_sides() const {
    std::vector<SourceSide> others = sides_;
    others.erase(others.begin() + static_cast<std::ptrdiff_t>(at_));
    return others;
}

std::string SourceChoice::next(std::string why) {
    why_.at(at_) = std::move(why);
    at_ = (at_ + 1) % sides_.size();
    if (at_ == 0) ++turn_;
    std::string all;
    for (const std::string& one : why_)
        if (!one.empty()) all += (all.empty() ? "" : "; ") + one;
    return all;
}

Hello hello_of(const LinkBoard& board, const SourceSide& side) {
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
    hello.opens_data_connections = !board.context.near.contains(side.socket);
    hello.accepts_compression = half.compression;
    hello.sends_receipts = true;
    hello.slow_heartbeat_ms = static_cast<std::int32_t>(
        to_ms(std::min(kSlowHeartbeat, board.context.config.stalled_after / 6))
    );
    hello.has_intermittent_source = half.has_intermittent_peer;
    hello.views_of = half.common_pair();
    hello.confirms_changes = !half.pair.empty();
    hello.wants_quick_pings = half.second_mirrors.contains(side.socket);
    hello.target_cluster_id = board.target_cluster_id;
    hello.source = side.cluster;
    hello.target = half.own_target();
    hello.source_cluster_id = board.known.source_cluster_id;
    if (!half.other_socket) return hello;
    hello.pair_links = half.pair_links;
    hello.far_links = half.pair_far_links;
    hello.calls_far_standby = side.is_far;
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
    const std::vector<SourceSide> sides = half.sources();
    const std::string& peer = std::ranges::find(sides, socket, &SourceSide::socket)->peer;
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
    LinkBoard& board, SourceSide side, std::int32_t reign, runtime::TaskGroup& session
) {
    runtime::World& world = board.world();
    auto met = co_await meet_any_at(board.context, side.socket, kPatience);
    if (session.stopping()) co_return false;
    LastingError& failure = board.other_sources[side.cluster];
    if (!met) {
        failure.note(met.error(), world.now());
        co_return false;
    }
    runtime::TaskGroup look(world);
    const auto stream = frames_over(world, look, *std::move(met), board.line);
    Hello hello = hello_of(board, side);
    hello.only_looks = true;
    hello.views_of.clear();
    stream->send(std::move(hello));
    look.spawn([&look, &stream]() -> Task<void> {
        while (co_await look.sleep(kPingEvery)) stream->send(Ping{});
    });
    board.other_streams.push_back(stream.get());
    bool is_later = false;
    bool is_welcomed = false;
    while (!session.stopping() && !is_later) {
        const auto frame = co_await stream->read(world.now() + kSilence);
        if (!frame) {
            if (!is_welcomed) failure.note(frame.error(), world.now());
            break;
        }
        PairWord told;
        if (const auto* welcome = std::get_if<Welcome>(&*frame)) {
            told = welcome->pair;
            is_welcomed = true;
            if (!welcome->refusal)
                failure.clear();
            else
                failure.note({ErrorCode::kInvalidRequest, *welcome->refusal}, world.now());
        }
        if (const auto* ping = std::get_if<Ping>(&*frame)) told = ping->pair;
        is_later = failover::primary_of(failover::Standing{true, reign}, told.standing()) ==
                   failover::Primary::kSecond;
    }
    std::erase(board.other_streams, stream.get());
    co_await look.stop_and_join();
    co_return is_later;
}

}  // namespace sealane::mirror
