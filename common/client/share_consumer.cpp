#include "common/client/share_consumer.hpp"

#include "common/base/assert.hpp"
#include "common/client/group_request.hpp"
#include "common/kafka/messages/member_epochs.hpp"
#include "common/kafka/messages/share_groups.hpp"
#include "common/kafka/records/batch_cursor.hpp"

#include <algorithm>
#include <utility>

namespace sealane::client {
namespace {

using kafka::AcknowledgeType;
using runtime::Task;

constexpr std::int32_t kShareFetchBytes = 8 << 20;
// A new member gets its partitions with a later heartbeat.
constexpr Duration kHeartbeatUntilAssigned = 200ms;

Status status_of_share_answer(ErrorCode code, const std::optional<std::string>& message) {
    return code == ErrorCode::kNone ? Status{} : fail(code, message.value_or(""));
}

// Appends the acquired records, and returns the acknowledgements that accept them.
Result<std::vector<kafka::AcknowledgementBatch>> take_acquired(
    const std::string& topic,
    const kafka::ShareFetchResponse::PartitionData& answer,
    std::vector<ConsumerRecord>& into
) {
    FetchedPartition fetched;
    fetched.partition = {topic, answer.partition_index};
    SEALANE_TRY(
        fetched.batches, kafka::split_batches(answer.records.joined(), kafka::Truncation::kIsError)
    );
    for (const kafka::RecordBatch& batch : fetched.batches) SEALANE_CHECK(batch->check_crc());
    SEALANE_TRY(auto records, records_of(fetched, Isolation::kReadUncommitted));
    std::vector<kafka::AcknowledgementBatch> acceptance;
    const auto acknowledge = [&acceptance](Offset first, Offset last, AcknowledgeType as) {
        if (first > last) return;
        const std::int8_t type = std::to_underlying(as);
        if (!acceptance.empty() && acceptance.back().last_offset + 1 == first &&
            acceptance.back().acknowledge_types.front() == type) {
            acceptance.back().last_offset = last;
        } else {
            acceptance.push_back({first, last, {type}});
        }
    };
    auto next = records.begin();
    for (const auto& range : answer.acquired_records) {
        Offset from = range.first_offset;
        for (; next != records.end() && next->record.offset <= range.last_offset; ++next) {
            const Offset at = next->record.offset;
            if (at < from) continue;
            acknowledge(from, at + -1, AcknowledgeType::kGap);
            acknowledge(at, at, AcknowledgeType::kAccept);
            from = at + 1;
            into.push_back(std::move(*next));
        }
        acknowledge(from, range.last_offset, AcknowledgeType::kGap);
    }
    return acceptance;
}

}  // namespace

ShareConsumer::ShareConsumer(
    ClusterClient& cluster, std::string group, std::set<std::string> topics
)
    : cluster_(cluster),
      group_(std::move(group)),
      topics_(std::move(topics)),
      member_(cluster.world().random_uuid().to_string()) {}

Task<Result<std::vector<ConsumerRecord>>> ShareConsumer::poll(
    std::int32_t most, Duration wait, Instant deadline
) {
    SEALANE_ASSERT(!acquired_);
    // If the refresh fails, the poll meets the same obstacle again.
    if (std::exchange(obstacle_, std::nullopt)) (void)co_await cluster_.refresh(topics_, deadline);
    auto records = co_await poll_once(most, wait, deadline);
    if (!records && !is_retriable(records.error().code())) co_return records;
    if (!records) obstacle_ = records.error();
    if (obstacle_ && (!records || records->empty())) (void)co_await cluster_.pause(wait);
    co_return std::move(records).value_or(std::vector<ConsumerRecord>{});
}

Task<Result<std::vector<ConsumerRecord>>> ShareConsumer::poll_once(
    std::int32_t most, Duration wait, Instant deadline
) {
    while (cluster_.world().now() >= next_heartbeat_)
        SEALANE_CO_CHECK(co_await heartbeat(deadline));
    if (assigned_.empty())
        obstacle_ = Error(ErrorCode::kRebalanceInProgress, "the group has assigned no partition");
    const auto leaders = assigned_by_leader();
    for (std::size_t asked = 0; asked < leaders.size(); ++asked) {
        const auto turn = static_cast<std::ptrdiff_t>(next_turn_++ % leaders.size());
        const auto& [leader, partitions] = *std::next(leaders.begin(), turn);
        kafka::ShareFetchRequest request = next_fetch(leader, partitions);
        request.max_records = request.batch_size = most;
        request.max_wait_ms = static_cast<std::int32_t>(to_ms(wait / std::ssize(leaders)));
        auto records = co_await fetch(leader, std::move(request), deadline);
        if (!records) close_session(leader);
        if (!records || !records->empty()) co_return records;
    }
    co_return std::vector<ConsumerRecord>{};
}

Task<Result<std::vector<ConsumerRecord>>> ShareConsumer::fetch(
    BrokerId leader, kafka::ShareFetchRequest request, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto response,
        co_await cluster_.send_to(leader, sessions_.at(leader).lane, std::move(request), deadline)
    );
    SEALANE_CO_TRY(auto records, take(leader, response));
    if (records.empty()) SEALANE_CO_CHECK(co_await accept(deadline));  // offsets without records
    co_return records;
}

Task<Status> ShareConsumer::heartbeat(Instant deadline) {
    const kafka::ShareGroupHeartbeatRequest request{
        group_, member_, member_epoch_, {}, std::vector(topics_.begin(), topics_.end())
    };
    const GroupCall call{group_, deadline, Lane::kGroup};
    SEALANE_CO_TRY(
        const auto response,
        co_await send_to_coordinator(
            cluster_, call, request, [](const auto& one) { return one.error_code; }
        )
    );
    const bool must_rejoin =
        member_epoch_ > 0 && (response.error_code == ErrorCode::kUnknownMemberId ||
                              response.error_code == ErrorCode::kFencedMemberEpoch);
    if (must_rejoin) {
        member_epoch_ = kafka::kJoiningEpoch;
        assigned_.clear();
        co_return Status{};
    }
    SEALANE_CO_CHECK(status_of_share_answer(response.error_code, response.error_message));
    member_epoch_ = response.member_epoch;
    if (response.assignment) {
        assigned_.clear();
        for (const auto& topic : response.assignment->topic_partitions)
            for (const PartitionId partition : topic.partitions)
                assigned_[topic.topic_id].insert(partition);
    }
    const Duration pace = std::chrono::milliseconds(response.heartbeat_interval_ms);
    next_heartbeat_ =
        cluster_.world().now() +
        (!assigned_.empty() ? std::max(pace, kHeartbeatUntilAssigned) : kHeartbeatUntilAssigned);
    co_return Status{};
}

std::set<TopicPartition> ShareConsumer::assignment() const {
    std::set<TopicPartition> all;
    for (const auto& [id, partitions] : assigned_)
        if (const TopicInfo* const topic = topic_with(id))
            for (const PartitionId partition : partitions) all.insert({topic->name, partition});
    return all;
}

const TopicInfo* ShareConsumer::topic_with(const Uuid& id) const {
    for (const std::string& name : topics_)
        if (const TopicInfo* const topic = cluster_.metadata().topic(name);
            topic != nullptr && topic->id == id)
            return topic;
    return nullptr;
}

// A partition without a leader is an obstacle, but does not hold up the others.
std::map<BrokerId, ShareConsumer::Partitions> ShareConsumer::assigned_by_leader() {
    std::map<BrokerId, Partitions> all;
    for (const auto& [id, partitions] : assigned_) {
        const TopicInfo* const topic = topic_with(id);
        if (topic == nullptr) {
            obstacle_ = Error(ErrorCode::kUnknownTopicId, id.to_string());
            continue;
        }
        for (const PartitionId partition : partitions) {
            const TopicPartition place{topic->name, partition};
            if (const auto leader = cluster_.metadata().leader(place)) {
                all[leader->broker][id].insert(partition);
            } else {
                obstacle_ = Error(ErrorCode::kLeaderNotAvailable, place.to_string());
            }
        }
    }
    return all;
}

kafka::ShareFetchRequest ShareConsumer::next_fetch(BrokerId leader, Partitions wanted) {
    if (!sessions_.contains(leader))
        sessions_.emplace(leader, Session{cluster_.own_lane(Lane::kFetch)});
    Session& session = sessions_.at(leader);
    kafka::ShareFetchRequest request;
    request.group_id = group_;
    request.member_id = member_;
    request.share_session_epoch = session.epoch++;
    request.min_bytes = 1;
    request.max_bytes = kShareFetchBytes;
    // Otherwise each surplus record of a batch would use up a delivery.
    request.share_acquire_mode = kafka::kRecordLimitMode;
    for (const auto& [id, partitions] : wanted) {
        auto& topic = request.topics.emplace_back(id);
        for (const PartitionId partition : partitions) {
            topic.partitions.push_back({partition, {}});
            session.partitions[id].erase(partition);
        }
    }
    for (const auto& [id, revoked] : session.partitions)
        if (!revoked.empty())
            request.forgotten_topics_data.push_back({id, {revoked.begin(), revoked.end()}});
    session.partitions = std::move(wanted);
    return request;
}

// A partition's error waits while others have records, which would otherwise use up a delivery.
Result<std::vector<ConsumerRecord>> ShareConsumer::take(
    BrokerId leader, const kafka::ShareFetchResponse& response
) {
    SEALANE_CHECK(status_of_share_answer(response.error_code, response.error_message));
    std::vector<ConsumerRecord> records;
    Acquired acquired{leader, {}};
    Status refused{};
    for (const auto& answers : response.responses) {
        const TopicInfo* const topic = topic_with(answers.topic_id);
        if (topic == nullptr) return fail(ErrorCode::kUnknownTopicId, answers.topic_id.to_string());
        kafka::ShareAcknowledgeRequest::AcknowledgeTopic acceptance{answers.topic_id, {}};
        for (const auto& answer : answers.partitions) {
            if (answer.error_code != ErrorCode::kNone)
                refused = status_of_share_answer(answer.error_code, answer.error_message);
            if (answer.acquired_records.empty()) continue;
            SEALANE_TRY(auto batches, take_acquired(topic->name, answer, records));
            acceptance.partitions.push_back({answer.partition_index, std::move(batches)});
        }
        if (!acceptance.partitions.empty()) acquired.acceptance.push_back(std::move(acceptance));
    }
    if (records.empty()) SEALANE_CHECK(refused);
    if (!refused) obstacle_ = refused.error();
    if (!acquired.acceptance.empty()) acquired_ = std::move(acquired);
    return records;
}

Task<Status> ShareConsumer::accept(Instant deadline) {
    std::optional<Acquired> acquired = std::exchange(acquired_, std::nullopt);
    if (!acquired) co_return Status{};
    Session& session = sessions_.at(acquired->leader);
    kafka::ShareAcknowledgeRequest request{
        group_, member_, session.epoch++, false, std::move(acquired->acceptance)
    };
    const auto response =
        co_await cluster_.send_to(acquired->leader, session.lane, std::move(request), deadline);
    const Status sent = response
                            ? status_of_share_answer(response->error_code, response->error_message)
                            : fail(response.error());
    if (!sent) {
        close_session(acquired->leader);
        co_return sent;
    }
    for (const auto& topic : response->responses)
        for (const auto& one : topic.partitions)
            SEALANE_CO_CHECK(status_of_share_answer(one.error_code, one.error_message));
    co_return Status{};
}

// A share session ends with its connection.
void ShareConsumer::close_session(BrokerId leader) {
    if (const auto closed = sessions_.extract(leader)) cluster_.close_lane(closed.mapped().lane);
    acquired_.reset();
}

Task<void> ShareConsumer::stop(Instant deadline) {
    while (!sessions_.empty()) close_session(sessions_.begin()->first);
    if (member_epoch_ <= 0) co_return;
    member_epoch_ = kafka::kLeavingEpoch;
    (void)co_await heartbeat(deadline);  // otherwise the session timeout removes the member
}

}  // namespace sealane::client
