// Consumer: one fetch after the other from each leader.

#include "common/client/consumer.hpp"

#include <algorithm>
#include <utility>

namespace sealane::client {
namespace {

using runtime::Task;

// Topics are named by id from version 13 on.
constexpr std::int16_t kLastByName = 12;
// Bytes of an answer: more is not worth waiting for.
constexpr std::size_t kLittle = 256U << 10U;
constexpr std::int32_t kSmallestFetchShare = 1 << 20;

// Errors that pass once the metadata is fresh.
bool passes_with_metadata(ErrorCode code) {
    switch (code) {
        case ErrorCode::kNotLeaderOrFollower:
        case ErrorCode::kLeaderNotAvailable:
        case ErrorCode::kReplicaNotAvailable:
        case ErrorCode::kUnknownTopicOrPartition:
        case ErrorCode::kUnknownTopicId:
        case ErrorCode::kInconsistentTopicId:
        case ErrorCode::kFencedLeaderEpoch:
        case ErrorCode::kUnknownLeaderEpoch:
        case ErrorCode::kOffsetNotAvailable:
        case ErrorCode::kKafkaStorageError:
            return true;
        // For a producer this passes when it sends again; what is damaged in the log stays so.
        case ErrorCode::kCorruptMessage:
            return false;
        default:
            return is_retriable(code);
    }
}

bool is_above_cached_epoch(
    const MetadataCache& metadata, const TopicPartition& partition, LeaderEpoch epoch
) {
    const auto cached = metadata.leader(partition);
    return cached && cached->epoch < epoch;
}

}  // namespace

kafka::FetchRequest Consumer::request_for(
    const std::vector<FetchSession::Fetched>& wanted, std::int16_t& version_cap
) const {
    kafka::FetchRequest request;
    request.max_wait_ms = static_cast<std::int32_t>(to_ms(options_.max_wait));
    request.min_bytes = options_.min_bytes;
    request.max_bytes = options_.fetch_bytes;
    request.isolation_level = static_cast<std::int8_t>(options_.isolation);
    if (followers_.are_welcome(cluster_.world().now())) request.rack_id = options_.rack;
    request.copies_log = options_.copies_log;
    for (const auto& [one, topic_id] : wanted) {
        if (request.topics.empty() || request.topics.back().topic != one.partition.topic) {
            auto& topic = request.topics.emplace_back();
            topic.topic = one.partition.topic;
            topic.topic_id = topic_id;
            if (topic_id.is_zero()) version_cap = kLastByName;
        }
        auto& partition = request.topics.back().partitions.emplace_back();
        partition.partition = one.partition.partition;
        partition.fetch_offset = one.offset;
        partition.current_leader_epoch = one.leader_epoch;
        partition.partition_max_bytes = options_.partition_fetch_bytes;
    }
    return request;
}

kafka::FetchRequest Consumer::next_request(BrokerId leader, std::int16_t& version_cap) {
    Reading& reading = leaders_[leader];
    FetchSession::Question question = reading.session.next();
    std::ranges::rotate(
        question.named,
        std::ranges::upper_bound(
            question.named, reading.served, {}, &FetchSession::Fetched::partition
        )
    );
    kafka::FetchRequest request = request_for(question.named, version_cap);
    // All leaders may respond at once, so they share the limit.
    const auto leaders =
        static_cast<std::int32_t>(std::ranges::count_if(leaders_, [](const auto& one) {
            return !one.second.session.wanted().empty();
        }));
    const std::int32_t share = options_.fetch_bytes / std::max(leaders, 1);
    request.max_bytes = std::min(options_.fetch_bytes, std::max(share, kSmallestFetchShare));
    // Of the whole session, also while nothing is named.
    if (reading.by_name) version_cap = kLastByName;
    request.session_id = question.id;
    request.session_epoch = question.epoch;
    for (const auto& [one, topic_id] : question.forgotten) {
        auto& topic = request.forgotten_topics_data.emplace_back();
        topic.topic = one.partition.topic;
        topic.topic_id = topic_id;
        topic.partitions.push_back(one.partition.partition);
    }
    return request;
}

Task<Result<kafka::FetchResponse>> Consumer::ask(BrokerId leader) {
    const Duration wait = leaders_[leader].quiet ? std::max(options_.max_wait, options_.quiet_wait)
                                                 : options_.max_wait;
    const Instant limit = cluster_.world().now() + wait + cluster_.options().request_timeout;
    SEALANE_CO_TRY(const auto connection, co_await cluster_.connection(leader, lane_, limit));
    if (tasks_.stopping()) co_return fail(Error::stopped());
    std::int16_t cap = INT16_MAX;
    kafka::FetchRequest request = next_request(leader, cap);
    request.max_wait_ms = static_cast<std::int32_t>(to_ms(wait));
    auto answer = co_await connection->send(std::move(request), limit, cap);
    leaders_[leader].round_trip = connection->round_trip();
    co_return answer;
}

Task<void> Consumer::fetch_from(BrokerId leader) {
    const Instant asked = cluster_.world().now();
    const auto answer = co_await ask(leader);
    const Instant next =
        answer ? take_answer(leader, *answer, asked) : fetch_failed(leader, answer.error());
    const Duration pause = next - cluster_.world().now();
    if (pause > Duration(0)) (void)co_await tasks_.sleep(pause);
    Reading& reading = leaders_[leader];
    reading.under_way = false;
    // There may be more than one answer brings.
    if (!reading.quiet && ranges_to(leader) > 1) reviewed_ = false;
    go_on();
}

Instant Consumer::fetch_failed(BrokerId leader, const Error& error) {
    if (!error.is_stopped()) log_.debug("fetch failed", {{"broker", leader}, {"error", error}});
    FetchSession& session = leaders_[leader].session;
    session.lost();
    reviewed_ = false;
    leaders_[leader].note_failure(cluster_.world().now());
    if (followers_.is_read(leader)) followers_.suspend(cluster_.world().now());
    for (const auto& [one, topic_id] : session.wanted()) {
        if (is_retriable(error.code()) || error.code() == ErrorCode::kNotFound)
            cluster_.leader_changed(one.partition);
        else if (!error.is_stopped())
            positions_.fail(one.partition, error);
    }
    return cluster_.world().now() + cluster_.options().retry_backoff_first;
}

Instant Consumer::take_answer(
    BrokerId leader, const kafka::FetchResponse& answer, Instant asked_at
) {
    Reading& reading = leaders_[leader];
    FetchSession& session = reading.session;
    const Instant after_trouble = cluster_.world().now() + cluster_.options().retry_backoff_first;
    if (answer.error_code != ErrorCode::kNone) {
        // The leader has forgotten the session, or refuses all that was asked.
        const bool forgotten = session.is_known();
        reading.note_failure(cluster_.world().now());
        if (!forgotten && followers_.is_read(leader)) followers_.suspend(cluster_.world().now());
        session.lost();
        reviewed_ = false;
        return forgotten ? asked_at : after_trouble;
    }
    session.answered(answer.session_id);
    reading.answered = cluster_.world().now();
    std::optional<TopicPartition> last;
    std::size_t bytes = 0;
    bool trouble = false;
    for (const auto& topic : answer.responses) {
        const TopicInfo* info = cluster_.metadata().topic(topic.topic_id);
        const std::string& name = topic.topic.empty() && info != nullptr ? info->name : topic.topic;
        for (const auto& partition : topic.partitions) {
            const TopicPartition which{name, partition.partition_index};
            const Wanted* asked = session.asked(which);
            trouble |= asked == nullptr || partition.error_code != ErrorCode::kNone;
            if (asked == nullptr || redirect(leader, which, partition)) continue;
            take_partition(*asked, partition);
            if (!partition.records || partition.records->empty()) continue;
            bytes += partition.records->size();
            if (!last || *last < which) last = which;
            // The next question has the new position without a review.
            if (const auto position = positions_.position(which))
                session.move(which, *position, positions_.last_epoch(which));
        }
    }
    if (last) reading.served = *std::move(last);
    reading.quiet = bytes == 0 && !trouble;
    if (trouble) {
        reading.note_failure(cluster_.world().now());
        // It would be told again and again, whatever is known here by then.
        session.lost();
        reviewed_ = false;
        return after_trouble;
    }
    reading.failing_since.reset();
    const bool is_little =
        bytes < std::min(kLittle, static_cast<std::size_t>(options_.fetch_bytes) / 2);
    return is_little ? asked_at + options_.gather : asked_at;
}

// Only the leader's word counts for an error, and for what compaction has removed.
bool Consumer::redirect(
    BrokerId from,
    const TopicPartition& partition,
    const kafka::FetchResponse::PartitionData& answer
) {
    if (options_.rack.empty()) return false;
    const auto leader = cluster_.metadata().leader(partition);
    const Instant now = cluster_.world().now();
    if (leader && leader->broker == from) {
        if (answer.preferred_read_replica == kNoBroker) return false;
        readable_ends_.erase(partition);
        followers_.prefer(partition, *leader, answer.preferred_read_replica, now);
    } else if (followers_.of(partition) == from) {
        if (answer.error_code == ErrorCode::kNone && answer.purged_to == Offset(0) &&
            answer.compacted_to == Offset(0))
            return false;
        // A follower learns of the high watermark a moment after its leader.
        if (answer.error_code == ErrorCode::kOffsetNotAvailable) return true;
        followers_.suspend(now);
    }
    reviewed_ = false;
    return true;
}

void Consumer::take_partition(
    const Wanted& asked, const kafka::FetchResponse::PartitionData& answer
) {
    if (!positions_.is_current(asked.partition, asked.generation)) return;
    const ErrorCode code = answer.error_code;
    if (code == ErrorCode::kNone) {
        const bool committed = options_.isolation == Isolation::kReadCommitted;
        high_watermarks_[asked.partition] = answer.high_watermark;
        if (!followers_.of(asked.partition))
            readable_ends_[asked.partition] =
                committed ? answer.last_stable_offset : answer.high_watermark;
    }
    if (code == ErrorCode::kOffsetOutOfRange && options_.out_of_range != OutOfRange::kFail) {
        const bool earliest = options_.out_of_range == OutOfRange::kEarliest;
        log_.warning(
            "offset out of range, starting over",
            {{"partition", asked.partition.to_string()},
             {"offset", asked.offset},
             {"at", earliest ? "earliest" : "latest"}}
        );
        assign(asked.partition, earliest ? StartAt::earliest() : StartAt::latest());
        return;
    }
    if (code != ErrorCode::kNone) readable_ends_.erase(asked.partition);
    // A copy that was rebuilt has its old topic id and lower leader epochs. Refusing an epoch above
    // the cached one does not prove the cached leader wrong, and other users of the client need it.
    if (code == ErrorCode::kUnknownLeaderEpoch &&
        is_above_cached_epoch(cluster_.metadata(), asked.partition, asked.leader_epoch)) {
        if (std::exchange(looking_up_, true)) return;
        tasks_.spawn([this, topic = asked.partition.topic] { return look_up({topic}); });
        return;
    }
    if (code != ErrorCode::kNone && passes_with_metadata(code)) {
        cluster_.leader_changed(
            asked.partition, answer.current_leader.leader_id, answer.current_leader.leader_epoch
        );
        return;
    }
    if (auto fetched = positions_.take(asked, answer)) hand_out(*std::move(fetched));
}

}  // namespace sealane::client
