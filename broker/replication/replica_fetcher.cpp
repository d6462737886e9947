// One leader's fetch loop: what to ask for, the session, and trouble with the leader as a whole.

#include "broker/replication/replica_fetcher.hpp"

#include "common/base/mutants.hpp"

#include <algorithm>

namespace sealane::broker {

using kafka::FetchRequest;
using kafka::FetchResponse;
using runtime::Task;

namespace {

constexpr Duration kShortestPause = 50ms;
constexpr Duration kLongestPause = 1s;
constexpr Duration kAnswerPatience = 5s;  // beyond the long poll itself
// Of an answer that is bulk for some and an acknowledgement for others.
constexpr std::int32_t kSmallAnswer = 4 * 1024 * 1024;
constexpr std::int32_t kSmallPartition = 1024 * 1024;
// An answer of so much is bulk: more is behind it, and the next fetch does not wait for it.
std::size_t bulk_size(const ReplicationConfig& config) {
    return static_cast<std::size_t>(std::min(kSmallPartition, config.fetch_max_bytes) / 2);
}
constexpr std::size_t kFlights = 3;
// So many large answers are written before their syncs are waited for.
constexpr std::size_t kUnsyncedRounds = 8;

std::size_t bytes_in(const FetchResponse& response) {
    std::size_t bytes = 0;
    for (const auto& topic : response.responses) {
        for (const auto& data : topic.partitions) bytes += data.records ? data.records->size() : 0;
    }
    return bytes;
}

Duration longer(Duration pause) {
    return std::clamp(pause * 2, kShortestPause, kLongestPause);
}

}  // namespace

ReplicaFetcher::ReplicaFetcher(
    const FetcherContext& context, BrokerId leader, LogDirectory& directory, PeerLane lane
)
    : context_(context),
      leader_(leader),
      directory_(directory),
      lane_(lane),
      log_(context.world.log("broker.replication")),
      landed_(context.world.waits()),
      wake_(context.world.waits()),
      tasks_(context.world) {}

void ReplicaFetcher::start(runtime::ShardId shard) {
    tasks_.on_stop([this] {
        wake_.notify_all();
        landed_.notify_all();
        if (!flights_.empty()) context_.peers.disconnect(leader_, lane_);
    });
    tasks_.spawn_on(shard, [this] { return run(); });
}

Task<void> ReplicaFetcher::stop() {
    co_await tasks_.stop_and_join();
}

ReplicaFetcher::Followed* ReplicaFetcher::find(const Key& key) {
    const auto found = followed_.find(key);
    return found == followed_.end() ? nullptr : &found->second;
}

void ReplicaFetcher::assign(std::vector<Assigned> partitions) {
    std::map<Key, Followed> next;
    bool more = false;
    for (Assigned& one : partitions) {
        const Key key{one.partition->topic_id(), one.partition->id().partition};
        Followed* known = find(key);
        const bool same = known != nullptr && known->partition == one.partition;
        Followed followed = known != nullptr ? std::move(*known) : Followed{};
        if (!same || followed.told.current_leader_epoch != one.partition->leader_epoch()) {
            more = true;
            followed.retry_at = Instant{};
            followed.pause = Duration{};
        }
        followed.partition = std::move(one.partition);
        followed.insync = one.insync;
        followed.throttled = one.throttled;
        followed.needed = one.needed;
        next.emplace(key, std::move(followed));
    }
    std::erase_if(forgotten_, [&next](const auto& gone) { return next.contains(gone.first); });
    for (const auto& [key, followed] : followed_) {
        if (next.contains(key) || !followed.in_session) continue;
        forgotten_.emplace_back(key, followed.partition->id().topic);
    }
    followed_ = std::move(next);
    wake_all();
    ++assignment_;
    wake_.notify_all();
    const bool polling = !flights_.empty();
    if (more && polling && tasks_.running() < flights_.size() + 2) {
        tasks_.spawn([this] { return end_long_poll(); });
    }
}

void ReplicaFetcher::wake_all() {
    upsets_ = context_.replicas.upsets;
    awake_.clear();
    for (auto& [key, followed] : followed_) awake_.emplace_hint(awake_.end(), key, &followed);
}

const std::map<ReplicaFetcher::Key, ReplicaFetcher::Followed*>& ReplicaFetcher::awake() {
    if (upsets_ != context_.replicas.upsets) wake_all();
    return awake_;
}

// A fetch of nothing makes the leader answer this node's long polls: the next one has everything.
Task<void> ReplicaFetcher::end_long_poll() {
    FetchRequest nothing;
    nothing.replica_state = {context_.replicas.self, context_.broker_epoch()};
    (void)co_await context_.peers.send(
        leader_, PeerLane::kBroker, std::move(nothing), context_.world.now() + 1s
    );
}

Task<void> ReplicaFetcher::run() {
    while (!tasks_.stopping()) {
        const Instant now = context_.world.now();
        const bool full = directory_.fullness().is_full;
        if (full && flights_.empty() && now >= ask_log_starts_at_) {
            co_await follow_log_starts();
            ask_log_starts_at_ = context_.world.now() + kLongestPause;
            continue;
        }
        if (!flights_.empty() || any_ready(Reading::kHeld)) {
            if (flights_.empty()) co_await bound_compared();
            if (!tasks_.stopping()) co_await round();
            continue;
        }
        if (followed_.empty()) forget_session();
        const Instant next = next_try(now);
        (void)co_await wake_.wait_until(full ? std::min(next, ask_log_starts_at_) : next);
    }
}

bool ReplicaFetcher::any_ready(Reading reading) const {
    const Instant now = context_.world.now();
    return std::ranges::any_of(followed_, [&](const auto& entry) {
        return ready(entry.second, now, reading);
    });
}

bool ReplicaFetcher::ready(const Followed& followed, Instant now, Reading reading) const {
    const Partition& partition = *followed.partition;
    if (partition.closed() || partition.role() != ReplicaRole::kFollower) return false;
    if (partition.leader() != leader_ || partition.leader_epoch() == followed.ended_epoch) {
        return false;
    }
    if (partition.log().offline_cause() || partition.damage()) return false;
    if (partition.disk_full()) {
        const bool must_fetch = followed.needed || partition.history().awaits_comparison();
        if (!must_fetch || reading == Reading::kOn) return false;
    }
    if (followed.throttled && now < throttled_until(now)) return false;
    if (reading == Reading::kOn && partition.compares()) return false;
    const bool settled = partition.reached() == partition.log_end() || reading == Reading::kOn ||
                         SEALANE_MUTANT("unsynced-position");
    return now >= followed.retry_at && settled;
}

Instant ReplicaFetcher::next_try(Instant now) const {
    Instant next = Instant::never();
    for (const auto& [key, followed] : followed_) {
        const Partition& partition = *followed.partition;
        if (partition.closed() || partition.role() != ReplicaRole::kFollower) continue;
        if (followed.retry_at > now) next = std::min(next, followed.retry_at);
        const Instant free = followed.throttled ? throttled_until(now) : now;
        if (free > now) next = std::min(next, free);
        // Its last sync is still under way.
        if (partition.reached() != partition.log_end()) next = std::min(next, now + kShortestPause);
    }
    return next;
}

ReplicaFetcher::FetchPartition ReplicaFetcher::position_of(
    const Followed& followed, Portions portions, Reading reading
) const {
    const Partition& partition = *followed.partition;
    const FetchPosition position =
        reading == Reading::kOn ? partition.held_position() : partition.fetch_position();
    FetchPartition asked;
    asked.partition = partition.id().partition;
    asked.current_leader_epoch = partition.leader_epoch();
    asked.fetch_offset = position.offset;
    asked.last_fetched_epoch = position.last_epoch;
    asked.log_start_offset = partition.log_start();
    asked.partition_max_bytes = context_.config.fetch_max_bytes;
    if (!followed.insync) {
        asked.partition_max_bytes = followed.throttled ? portions.throttled : portions.behind;
    }
    // Comparing writes nothing, and the leader must not take its position for the log end.
    if (partition.disk_full() && !partition.compares()) asked.partition_max_bytes = 0;
    return asked;
}

// Sets how much the request asks for, and how long it waits.
ReplicaFetcher::Portions ReplicaFetcher::shape(
    FetchRequest& request, Instant now, Reading reading
) {
    std::size_t insync = followed_.size() - awake().size();
    std::size_t behind = 0;
    std::size_t throttled = 0;
    const ReplicationConfig& config = context_.config;
    // The long poll ends when a partition that it leaves out may continue.
    Duration wait = config.fetch_wait;
    for (const auto& [key, followed] : awake_) {
        if (followed->throttled) ++throttled;
        if (followed->retry_at > now)
            wait = std::min(wait, std::max(followed->retry_at - now, kShortestPause));
        if (!ready(*followed, now, reading)) continue;
        ++(followed->insync ? insync : behind);
        if (needs_bounds(*followed)) wait = std::min(wait, kShortestPause);
    }
    const bool small = insync != 0 && behind != 0;
    request.max_bytes = config.fetch_response_max_bytes;
    if (small) request.max_bytes = std::min(kSmallAnswer, request.max_bytes);
    const Duration held = throttled == 0 ? Duration{} : throttled_until(now) - now;
    if (held > Duration{}) wait = std::min(wait, held);
    request.max_wait_ms = static_cast<std::int32_t>(to_ms(wait));
    const std::int32_t most =
        small ? std::min(kSmallPartition, config.fetch_max_bytes) : config.fetch_max_bytes;
    const std::size_t share =
        CatchUpThrottle::portion(config.throttle_bytes) / std::max<std::size_t>(throttled, 1);
    return {
        .behind = most,
        .throttled = static_cast<std::int32_t>(
            std::clamp<std::size_t>(share, 1, static_cast<std::size_t>(most))
        ),
    };
}

FetchRequest ReplicaFetcher::make_request(Instant now, Reading reading) {
    FetchRequest request;
    const Portions portions = shape(request, now, reading);
    request.replica_state = {context_.replicas.self, context_.broker_epoch()};
    request.min_bytes = 1;
    if (reading == Reading::kOn) {
        request.read_on = true;
        request.max_wait_ms = 0;
    }
    request.session_id = session_id_;
    request.session_epoch = session_epoch_;
    const auto topic_in = [](auto& topics, const Key& key, const std::string& name) -> auto& {
        if (topics.empty() || topics.back().topic_id != key.first) {
            auto& topic = topics.emplace_back();
            topic.topic = name;
            topic.topic_id = key.first;
        }
        return topics.back().partitions;
    };
    for (const auto& [key, name] : forgotten_) {
        topic_in(request.forgotten_topics_data, key, name).push_back(key.second);
    }
    forgotten_.clear();
    for (auto next = awake_.begin(); next != awake_.end();) {
        const auto at = next++;
        const Key key = at->first;
        Followed& followed = *at->second;
        const Partition& partition = *followed.partition;
        const std::string& name = partition.id().topic;
        if (!ready(followed, now, reading) || needs_bounds(followed)) {
            if (!followed.in_session) continue;
            followed.in_session = false;
            topic_in(request.forgotten_topics_data, key, name).push_back(key.second);
            continue;
        }
        FetchPartition asked = position_of(followed, portions, reading);
        if (followed.in_session && asked == followed.told) {
            const bool holds_all =
                !partition.compares() && partition.reached() == partition.log_end();
            if (followed.insync && holds_all) awake_.erase(at);
            continue;
        }
        followed.in_session = true;
        followed.told = asked;
        topic_in(request.topics, key, name).push_back(asked);
    }
    return request;
}

void ReplicaFetcher::send(Reading reading) {
    auto flight = std::make_shared<Flight>();
    flight->reading = reading;
    flight->assignment = assignment_;
    FetchRequest request = make_request(context_.world.now(), reading);
    session_epoch_ = session_epoch_ == INT32_MAX ? 1 : session_epoch_ + 1;
    ++context_.figures.fetches;
    flights_.push_back(flight);
    const Instant deadline = context_.world.now() + context_.config.fetch_wait + kAnswerPatience;
    auto shared = std::make_shared<FetchRequest>(std::move(request));
    tasks_.spawn([this, flight, shared, deadline]() -> Task<void> {
        flight->answer = co_await context_.peers.send(leader_, lane_, std::move(*shared), deadline);
        landed_.notify_all();
    });
}

Task<void> ReplicaFetcher::round() {
    if (flights_.empty()) {
        if (session_id_ == 0 || std::exchange(lost_place_, false)) forget_session();
        send(Reading::kHeld);
    }
    const auto awaits_bounds = [this](const auto& entry) {
        return needs_bounds(*entry.second) && ready(*entry.second, context_.world.now());
    };
    // Nothing follows a fetch of an earlier assignment, or an answer that was not taken. Bounds are
    // asked for only while no fetch is in flight.
    while (bulk_ && session_id_ != 0 && !lost_place_ && flights_.size() < kFlights &&
           flights_.front()->assignment == assignment_ && any_ready(Reading::kOn) &&
           std::ranges::none_of(awake(), awaits_bounds)) {
        send(Reading::kOn);
    }
    const std::shared_ptr<Flight> next = flights_.front();
    while (!next->answer && !tasks_.stopping()) {
        (void)co_await landed_.wait_until(Instant::never());
    }
    if (tasks_.stopping()) co_return;
    flights_.pop_front();
    co_await land(next);
    if (tasks_.stopping()) co_return;
    if (!flights_.empty() && ++unsynced_rounds_ < kUnsyncedRounds) co_return;
    unsynced_rounds_ = 0;
    co_await wait_written();
}

Task<void> ReplicaFetcher::land(std::shared_ptr<Flight> flight) {
    auto& answer = *flight->answer;
    Status done;
    if (!answer) done = fail(answer.error());
    if (answer && answer->error_code != ErrorCode::kNone) {
        done = fail(answer->error_code, "fetch refused");
    }
    if (done) {
        troubled_ = false;
        pause_ = Duration{};
        session_id_ = answer->session_id;
        bulk_ = bytes_in(*answer) >= bulk_size(context_.config);
        // What was asked for since then is not what this answers.
        const bool stale = flight->reading == Reading::kOn && flight->assignment != assignment_;
        if (stale || lost_place_) {
            lost_place_ = true;
        } else {
            reads_on_ = flight->reading == Reading::kOn;
            co_await take(*std::move(answer));
        }
        co_return;
    }
    bulk_ = false;
    // Those behind it fail as well, or are of a session that is gone.
    if (!flights_.empty()) {
        lost_place_ = true;
        co_return;
    }
    ++context_.figures.failed_fetches;
    forget_session();
    const ErrorCode code = done.error().code();
    // The leader has dropped the session: a new one, at once.
    if (code == ErrorCode::kFetchSessionIdNotFound && pause_ == Duration{}) {
        pause_ = kShortestPause;
        co_return;
    }
    note_trouble(done.error());
    pause_ = longer(pause_);
    (void)co_await wake_.wait_until(context_.world.now() + pause_);
}

void ReplicaFetcher::forget_session() {
    session_id_ = 0;
    session_epoch_ = 0;
    forgotten_.clear();
    for (auto& [key, followed] : followed_) followed.in_session = false;
    wake_all();
}

void ReplicaFetcher::note_trouble(const Error& error) {
    if (std::exchange(troubled_, true) || error.is_stopped()) return;
    log_.info("cannot fetch from a leader", {{"leader", leader_}, {"error", error}});
}

}  // namespace sealane::broker
