#include "mirror/target/progress_keeper.hpp"

#include "common/base/mutants.hpp"
#include "common/link/stored_progress.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kProgressIdleWait = 5s;
constexpr std::size_t kMostRelayedRoutes = 10'000;
}  // namespace

ProgressKeeper::ProgressKeeper(LinkBoard& board, const GapLedger& ledger, const GapExchange& gaps)
    : board_(board),
      ledger_(ledger),
      gaps_(gaps),
      filter_(board.context.half.topics_include, board.context.half.topics_exclude),
      readable_(board),
      woken_(board.world().waits()) {}

Status ProgressKeeper::take(Watermark mark) {
    if (!is_supported() || mark.upstream.size() > kMostRelayedRoutes) return {};
    const HalfConfig& half = board_.context.half;
    // No record returns to a cluster that it has passed.
    std::erase_if(mark.upstream, [&](const kafka::RouteProgress& route) {
        return std::ranges::any_of(route.hops, [&](const auto& hop) {
            return hop.link == half.link || hop.cluster_id == board_.target_cluster_id;
        });
    });
    kafka::RouteProgress::Hop hop{half.link, mark.cluster, board_.source_cluster_id};
    if (mark.has_same_patterns)
        hop.selection =
            client::selection_digest(half.topics_include, half.topics_exclude, half.naming());
    SEALANE_CHECK(tracker_.add(std::move(mark), hop, board_.world().wall()));
    has_new_watermark_ = true;
    woken_.notify_all();
    return {};
}

TopicAtTarget ProgressKeeper::look_up(const std::string& source_topic) {
    const HalfConfig& half = board_.context.half;
    TopicAtTarget target{half.target_topic_of(source_topic)};
    if (const client::TopicInfo* const there = board_.context.cluster.metadata().topic(target.name))
        target.id = there->id;
    const auto topic = board_.topics.find(source_topic);
    const auto& pins = board_.registered.topics;
    target.is_pinned =
        topic != board_.topics.end() ||
        (filter_.takes(source_topic) &&
         std::ranges::count(pins, source_topic, &kafka::MirrorLinkTopic::source_topic) > 0);
    for (const GapEntry& gap : ledger_.entries())
        if (gap.link == half.link && gap.source_topic == source_topic &&
            gap.cause != name_of(Cause::kPurged)) {
            const std::int64_t resent = gaps_.resent_in(gap);
            target.resent += resent;
            target.lost += gap.to - gap.from - resent;
            if (resent < gap.to - gap.from) target.lost_ms = std::max(target.lost_ms, gap.noted.ms);
        }
    if (topic == board_.topics.end() || !topic->second.ready ||
        topic->second.target_id != target.id)
        return target;
    target.source_id = topic->second.id;
    for (const auto& [key, carried] : board_.copies_of(source_topic)) {
        const PartitionCopy& copy = carried.copy;
        const bool is_known = copy.has_position() && !copy.cause() && copy.is_source_confirmed() &&
                              carried.origin.topic_id == target.source_id;
        if (copy.lacks_beginning()) target.began_late_ms = board_.world().wall().ms;
        target.positions.resize(static_cast<std::size_t>(key.second.value), kNoOffset);
        const Offset position = copy.lag().position();
        const Offset readable = SEALANE_MUTANT("unreadable-is-complete")
                                    ? position
                                    : std::min(position, readable_.of(carried.origin));
        target.positions.push_back(is_known ? readable : kNoOffset);
        if (const Offset end = std::min(copy.carried_end(), readable); is_known && end > Offset(0))
            target.ends.push_back({carried.origin, carried.target().partition, end});
    }
    return target;
}

Task<Status> ProgressKeeper::restore() {
    const std::string target_id = board_.context.cluster.metadata().cluster_id();
    if (target_id == restored_from_) co_return Status{};
    tracker_.restore({});
    const std::set links{board_.context.half.link};
    SEALANE_CO_TRY(
        auto stored,
        co_await client::read_progress(
            board_.context.cluster, links, board_.world().now() + kPatience
        )
    );
    tracker_.restore(std::move(stored.begin()->second));
    restored_from_ = target_id;
    co_return Status{};
}

Task<void> ProgressKeeper::loop(runtime::TaskGroup& tasks, std::function<bool()> is_active) {
    is_active_ = std::move(is_active);
    tasks.on_stop([this] { woken_.notify_all(); });
    runtime::World& world = board_.world();
    const std::string& link = board_.context.half.link;
    std::optional<client::Producer> producer;
    const client::ProducerOptions options{
        .idempotent = false,
        .codec = kafka::Codec::kLz4,
        .linger = 0ms,
        .delivery_timeout = kPatience
    };
    bool has_failed = false;
    while (!tasks.stopping()) {
        if (!has_new_watermark_) co_await woken_.wait_until(world.now() + kProgressIdleWait);
        // A link that keeps up reaches the watermark in this time.
        if (!co_await tasks.sleep(board_.context.config.topic_interval / 2)) break;
        const bool is_due = std::exchange(has_new_watermark_, false);
        if (!is_supported() || !is_active_()) {
            restored_from_.clear();
            continue;
        }
        Status done = co_await restore();
        if (!is_due) continue;
        if (done) co_await readable_.update(tasks);
        // Another mirror may have taken the link over meanwhile.
        if (tasks.stopping() || !is_active_()) continue;
        if (done) {
            tracker_.update([this](const std::string& topic) { return look_up(topic); });
            if (!producer) producer.emplace(board_.context.cluster, options);
            done = co_await client::write_progress(
                board_.context.cluster,
                *producer,
                link,
                tracker_.progress(),
                world.now() + kPatience
            );
        }
        if (!std::exchange(has_failed, !done) && !done && !tasks.stopping())
            world.log("mirror.link")
                .info(
                    "the link's completeness was not stored at the target",
                    {{"link", link}, {"error", done.error()}}
                );
    }
    if (producer) co_await producer->stop();
}

void ProgressKeeper::collect(runtime::MetricSink& sink) const {
    if (!is_supported() || !is_active_ || !is_active_()) return;
    const HalfConfig& half = board_.context.half;
    std::map<std::string, std::int64_t> by_site;
    for (const kafka::RouteProgress& route : tracker_.progress().routes) {
        const auto relays = std::ranges::count(
            route.topics, kafka::kAlwaysComplete, &kafka::TopicProgress::until_ms
        );
        if (route.hops.empty() || (relays > 0 && relays == std::ssize(route.topics))) continue;
        const auto& first = route.hops.front();
        std::int64_t& until =
            by_site.try_emplace(first.cluster.empty() ? first.link : first.cluster, INT64_MAX)
                .first->second;
        until = std::min(until, route.listed_ms);
        for (const kafka::TopicProgress& topic : route.topics)
            until = std::min(until, topic.until_ms);
    }
    if (by_site.empty()) by_site[half.source.empty() ? half.link : half.source] = 0;
    for (const auto& [site, until_ms] : by_site)
        sink.gauge(
            "sealane_mirror_complete_until_seconds",
            "Unix time until which the link has delivered all records of a site; 0: never.",
            static_cast<double>(std::max<std::int64_t>(until_ms, 0)) / 1000,
            {{"link", half.link}, {"target", half.cluster}, {"site", site}}
        );
}

}  // namespace sealane::mirror
