#include "mirror/target/appender.hpp"

#include "common/link/many_partitions.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr std::size_t kRequestsInFlight = 4;
constexpr std::size_t kPartBytes = 4U << 20U;
constexpr std::size_t kPartsInFlight = 3;  // of one partition
constexpr Duration kAppendPatience = 30s;
// Of an answer, before the request counts as too large for the line.
constexpr Duration kLate = 20s;
constexpr std::int32_t kAppendTimeoutMs = 20'000;
// An append costs the same whatever it holds: after a small one the next waits so long for more.
constexpr Duration kGather = 1ms;
constexpr std::size_t kSmallRequest = 256U << 10U;
// Runs that follow each other become one, as long as that is cheaper than what each costs.
constexpr std::size_t kSmallRun = 32U << 10U;

// Deferred duplicates count as lag, which must not change the link's verdict.
Duration longest_deferral(const MirrorConfig& config) {
    return std::min({Duration(5s), config.lagging_age / 2, config.stalled_after / 2});
}

using Run = kafka::MirrorAppendRequest::Run;

Run request_of(SourceRun run) {
    Run sent;
    sent.expected_source_offset = run.expected;
    sent.source_base_offset = run.base;
    sent.hole_reason = run.hole_reason;
    sent.source_purged_to = run.purged_to;
    sent.root = std::move(run.root);
    sent.origin_chain = std::move(run.origin_chain);
    if (run.records.empty()) sent.source_epoch = run.last_epoch;
    sent.records = std::move(run.records);
    return sent;
}

bool joins(
    const SourceRun& before, const SourceRun& next, std::size_t joined_bytes, LinkKind kind
) {
    if (kind == LinkKind::kAggregate && next.last_epoch != before.last_epoch) return false;
    const bool follows = next.expected == before.end && next.base == before.end;
    const bool small = joined_bytes + next.records.size() <= kSmallRun;
    return follows && small && !before.records.empty() && !next.records.empty() &&
           next.hole_reason == kafka::kNoHole && next.origin_chain == before.origin_chain &&
           next.purged_to == before.purged_to;
}

std::vector<Run> requests_of(std::vector<SourceRun> runs, LinkKind kind) {
    std::vector<Run> sent;
    for (std::size_t i = 0; i < runs.size();) {
        BufferChain records(runs[i].records);
        std::size_t next = i + 1;
        for (; next < runs.size() && joins(runs[next - 1], runs[next], records.size(), kind);
             ++next)
            records.append(runs[next].records);
        if (next > i + 1) runs[i].records = records.joined();
        sent.push_back(request_of(std::move(runs[i])));
        i = next;
    }
    return sent;
}

}  // namespace

std::size_t Appender::Window::part_bytes() const {
    return pace.is_slow() ? pace.bytes() : kPartBytes;
}

// Several at once keep a long line busy; on a slow one they would only wait for each other.
bool Appender::Window::has_room() const {
    return !unsent && sent.size() < (pace.is_slow() ? 1 : kRequestsInFlight);
}

Appender::Window& Appender::window_of(const Route& route) {
    const auto [found, is_new] = windows_.try_emplace(route, board_.world().waits());
    Window& window = found->second;
    if (is_new) {
        tasks_.on_stop([&window] { window.changed.notify_all(); });
        tasks_.spawn([this, route, &window] { return send_loop(route, window); });
        tasks_.spawn([this, &window] { return answer_loop(window); });
    }
    return window;
}

Task<void> Appender::loop() {
    while (!tasks_.stopping()) co_await board_.flow.wait_until(fill_windows());
    board_.context.cluster.close_lane(synchronous_lane_);
}

Instant Appender::fill_windows() {
    const Instant now = board_.world().now();
    Instant wake = now + 1s;
    if (!board_.running()) return wake;
    const client::MetadataCache& target = board_.context.cluster.metadata();
    std::map<Route, std::vector<LinkBoard::Copies::iterator>> ready;
    for (const Key& key : board_.busy) {
        const auto found = board_.copies.find(key);
        if (found == board_.copies.end()) continue;
        CarriedPartition& carried = found->second;
        const PartitionCopy& copy = carried.copy;
        if (!copy.is_placed() || copy.parts_in_flight() >= kPartsInFlight) continue;
        if (copy.parts_in_flight() == 0) {
            const auto leader = target.leader(carried.target());
            carried.appends_at = leader ? leader->broker : kNoBroker;
        }
        const Route route{carried.route.channel, carried.appends_at};
        const Window& window = window_of(route);
        if (!window.has_room() || !copy.is_ready(now, window.part_bytes())) continue;
        if (now < window.not_before) {
            wake = std::min(wake, window.not_before);
        } else {
            ready[route].push_back(found);
        }
    }
    for (auto& [route, copies] : ready) {
        Window& window = window_of(route);
        window.unsent = collect(window, std::move(copies));
        if (window.unsent->bytes < kSmallRequest && !board_.confirms)
            window.not_before = now + kGather;
        window.changed.notify_all();
    }
    return wake;
}

// Partitions in turn, beginning behind the one served last.
Appender::Batch Appender::collect(Window& window, std::vector<LinkBoard::Copies::iterator> ready) {
    Batch batch;
    batch.request.link_name = board_.context.half.link;
    batch.request.link_epoch = board_.link_epoch;
    batch.request.other_paths = board_.context.half.other_paths;
    batch.request.accepts_gaps = board_.context.half.on_gap == OnGap::kLedger;
    batch.request.timeout_ms = kAppendTimeoutMs;
    const auto was_served = [&window](const auto& copy) { return copy->first <= window.last; };
    std::ranges::rotate(ready, std::ranges::partition_point(ready, was_served));
    for (const auto& copy : ready) {
        auto& [key, carried] = *copy;
        kafka::MirrorAppendRequest::Partition part;
        part.partition_index = carried.spread_to.value_or(key.second);
        part.origin = carried.origin;
        part.may_defer =
            !batch.request.other_paths.empty() &&
            carried.copy.allow_deferral(
                board_.world().now(), window.part_bytes(), longest_deferral(board_.context.config)
            );
        std::vector<SourceRun> runs = carried.copy.take(window.part_bytes());
        batch.ends.push_back({runs.back().last_epoch, runs.back().end});
        part.runs = requests_of(std::move(runs), board_.context.half.kind);
        for (const Run& run : part.runs) batch.bytes += run.records.size();
        auto& topics = batch.request.topics;
        if (topics.empty() || topics.back().name != carried.target_topic) {
            topics.emplace_back();
            topics.back().name = carried.target_topic;
        }
        topics.back().partitions.push_back(std::move(part));
        batch.parts.push_back(key);
        window.last = key;
        if (batch.bytes >= window.pace.bytes()) break;
    }
    return batch;
}

Task<void> Appender::send_loop(Route route, Window& window) {
    while (!tasks_.stopping()) {
        if (!window.unsent) {
            co_await window.changed.wait_until(Instant::never());
            continue;
        }
        window.sent.push_back(co_await send(route, std::exchange(*window.unsent, {})));
        window.unsent.reset();
        window.changed.notify_all();
        board_.flow.notify_all();
    }
}

Task<Appender::Withheld> Appender::withhold_misplaced(Batch& batch) {
    struct Check {
        std::size_t position = 0;  // in the batch
        kafka::MirrorAppendRequest::Topic* topic = nullptr;
        std::size_t part = 0;
        Status outcome = {};
    };
    std::vector<Check> checks;
    for (std::size_t position = 0; auto& topic : batch.request.topics)
        for (std::size_t part = 0; part < topic.partitions.size(); ++part, ++position)
            if (placement_.is_due(topic.name, topic.partitions[part]))
                checks.push_back({position, &topic, part});
    Withheld withheld;
    if (checks.empty()) co_return withheld;
    const auto run = [&](std::size_t i) -> Task<Status> {
        Check& one = checks[i];
        one.outcome = co_await placement_.admit(one.topic->name, one.topic->partitions[one.part]);
        co_return Status{};
    };
    // No step fails, so that the others are checked.
    (void
    )co_await client::for_each_index(board_.world(), checks.size(), client::kShortReadsAtOnce, run);
    const auto erase_at = [](auto& all, std::size_t at) {
        all.erase(all.begin() + static_cast<std::ptrdiff_t>(at));
    };
    for (const Check& one : std::views::reverse(checks)) {
        if (one.outcome) continue;
        withheld.emplace_back(batch.parts[one.position], one.outcome.error());
        erase_at(one.topic->partitions, one.part);
        erase_at(batch.parts, one.position);
        erase_at(batch.ends, one.position);
    }
    std::erase_if(batch.request.topics, [](const auto& topic) { return topic.partitions.empty(); });
    co_return withheld;
}

Task<Appender::Sent> Appender::send(Route route, Batch batch) {
    // Other links share the ordinary connection, and their backlogs must not delay waiting writers.
    const bool is_awaited = board_.confirms && (route.channel == kSynchronousChannel ||
                                                board_.synchronous.include.empty());
    const client::Lane lane = is_awaited ? synchronous_lane_ : client::Lane(client::Lane::kProduce);
    Sent sent;
    if (board_.context.half.relays) sent.withheld = co_await withhold_misplaced(batch);
    sent.parts = std::move(batch.parts);
    sent.ends = std::move(batch.ends);
    sent.bytes = batch.bytes;
    sent.began = board_.world().now();
    const Instant deadline = board_.world().now() + kAppendPatience;
    // Asking for the position finds the leader, and holds up nobody else.
    if (route.broker == kNoBroker)
        sent.failure = Error(ErrorCode::kLeaderNotAvailable, "the partition has no leader");
    while (route.broker != kNoBroker && !sent.parts.empty() && !tasks_.stopping()) {
        const auto connection =
            co_await board_.context.cluster.connection(route.broker, lane, deadline);
        if (!connection) {
            sent.failure = connection.error();
            break;
        }
        auto reply = (*connection)->start(batch.request, deadline);
        if (reply) {
            sent.reply = *std::move(reply);
            break;
        }
        sent.failure = reply.error();
        if (reply.error().code() != ErrorCode::kBusy) break;
        const Status room = co_await (*connection)->wait_for_room(deadline);
        if (!room) {
            sent.failure = room.error();
            break;
        }
    }
    co_return sent;
}

Task<void> Appender::answer_loop(Window& window) {
    while (!tasks_.stopping()) {
        if (window.sent.empty()) {
            co_await window.changed.wait_until(Instant::never());
            continue;
        }
        Result<kafka::MirrorAppendResponse> answer = fail(window.sent.front().failure);
        if (window.sent.front().reply) {
            Reply reply = *window.sent.front().reply;
            answer = co_await reply.wait();
        }
        if (!answer && tasks_.stopping()) co_return;
        const Sent sent = std::move(window.sent.front());
        window.sent.pop_front();
        for (const auto& [key, why] : sent.withheld)
            fail_part(key, {why.code(), why.detail(), kNoOffset});
        const Duration took = board_.world().now() - sent.began;
        if (answer) window.pace.on_done(sent.bytes, took);
        if (!answer && took >= kLate) window.pace.on_late();
        take_answer(sent, answer);
        board_.flow.notify_all();
    }
}

void Appender::take_answer(const Sent& sent, const Result<kafka::MirrorAppendResponse>& answer) {
    if (!answer) {
        for (const Key& key : sent.parts) {
            const auto carried = board_.copies.find(key);
            if (carried == board_.copies.end()) continue;
            board_.context.cluster.leader_changed(carried->second.target());
        }
        const bool has_code = answer.error().code() != ErrorCode::kNone;
        fail_parts(
            sent,
            {has_code ? ErrorCode::kNetworkException : ErrorCode::kLeaderNotAvailable,
             answer.error().to_string(),
             kNoOffset}
        );
        return;
    }
    if (answer->error_code != ErrorCode::kNone) {
        board_.link_state_stale = true;
        fail_parts(
            sent, {ErrorCode::kFencedStateEpoch, answer->error_message.value_or(""), kNoOffset}
        );
        return;
    }
    std::size_t at = 0;
    for (const auto& topic : answer->topics) {
        for (const auto& partition : topic.partitions) {
            if (at == sent.parts.size()) return;
            const client::EpochEnd& end = sent.ends[at];
            const auto carried = board_.copies.find(sent.parts[at++]);
            if (carried == board_.copies.end()) continue;
            if (partition.error_code == ErrorCode::kNone && !partition.is_deferred)
                board_.confirm(carried->second, end.end, end.epoch);
            if (partition.error_code == ErrorCode::kNotLeaderOrFollower ||
                partition.error_code == ErrorCode::kUnknownTopicOrPartition)
                board_.context.cluster.leader_changed({topic.name, partition.partition_index});
            carried->second.copy.on_answer(
                board_.world().now(),
                {partition.error_code,
                 partition.error_message.value_or(""),
                 partition.next_source_offset,
                 partition.is_deferred}
            );
            board_.stir(carried->second);
        }
    }
    // An answer with fewer partitions than asked: the rest is in an unknown state.
    Sent rest;
    rest.parts.assign(sent.parts.begin() + static_cast<std::ptrdiff_t>(at), sent.parts.end());
    fail_parts(rest, {ErrorCode::kNetworkException, "the response lacks the partition", kNoOffset});
}

void Appender::fail_parts(const Sent& sent, const PartitionCopy::Answer& why) {
    for (const Key& key : sent.parts) fail_part(key, why);
}

void Appender::fail_part(const Key& key, const PartitionCopy::Answer& why) {
    const auto carried = board_.copies.find(key);
    if (carried == board_.copies.end()) return;
    carried->second.copy.on_answer(board_.world().now(), why);
    board_.stir(carried->second);
}

void Appender::abandon() {
    windows_.clear();
    for (auto& [key, carried] : board_.copies) carried.copy.abandon_in_flight();
}

}  // namespace sealane::mirror
