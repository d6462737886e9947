#include "mirror/target/kafka/foreign_target.hpp"

#include "common/client/consumer.hpp"
#include "common/client/topic_settings.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/kafka/messages/mirror_renewal.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/link/kafka_tail.hpp"
#include "common/link/link_order.hpp"
#include "common/link/link_topic.hpp"
#include "common/link/link_writers.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/role_topic.hpp"
#include "mirror/link/topic_settings.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kLookAgain = 10ms;
constexpr Duration kWordPatience = 3s;  // of a mirror that takes over
constexpr Duration kLookForWord = 100ms;
constexpr Duration kReadBackPatience = 3s;
// Each failure of the leader interrupts all workers, so it continues alone for this long.
constexpr Duration kAloneAfterFailure = 30s;

// The first offset that another producer has taken between the batches of one transaction.
Offset first_interruption(const std::vector<kafka::CarriedRange>& ranges) {
    const auto before = std::ranges::adjacent_find(ranges, [](const auto& one, const auto& next) {
        return one.target + one.count < next.target;
    });
    return before == ranges.end() ? kNoOffset : before->target + before->count;
}

}  // namespace

ForeignTarget::ForeignTarget(LinkBoard& board)
    : board_(board),
      reader_(board.context.cluster, board.context.half.link),
      producer_(
          std::in_place,
          board.context.cluster,
          client::transactional_id_of(board.context.half.link),
          kTransactionTimeout
      ) {
    owner_.instance = board.world().random_uuid();
    owner_.reads_intents = true;
}

Task<Status> ForeignTarget::join(Instant deadline) {
    joined_ = false;
    const std::int32_t order_epoch = board_.notebook.notes().order.epoch;
    const Status joined =
        co_await (board_.is_worker ? join_as_worker(deadline) : join_as_leader(deadline));
    if (!joined) {
        apart_cause_ = joined.error();
        co_return joined;
    }
    if (positions_ != reader_.positions().positions) board_.restart_copies();
    positions_ = reader_.positions().positions;
    unstored_.clear();
    order_epoch_ = order_epoch;
    joined_ = true;
    co_return Status{};
}

void ForeignTarget::lose(ErrorCode why) {
    joined_ = false;
    was_fenced_ = why == ErrorCode::kProducerFenced || why == ErrorCode::kInvalidProducerEpoch;
    apart_since_ = board_.world().now();
    shares_again_at_ = apart_since_ + kAloneAfterFailure;
}

Task<Status> ForeignTarget::join_as_leader(Instant deadline) {
    SEALANE_CO_CHECK(co_await client::make_link_topic(
        board_.context.cluster, reader_.partition().topic, deadline
    ));
    if (!owned_) co_await learn_limits(deadline);
    if (owned_) {
        SEALANE_CO_TRY(replaced_, co_await look_for_another(deadline));
    }
    if (replaced_)
        co_return fail(
            ErrorCode::kProducerFenced,
            "another mirror runs this link now; stop one of the two, and restart this one if it "
            "should continue"
        );
    SEALANE_CO_CHECK(co_await producer_->begin_anew(deadline));
    // A takeover that begins after this check takes the transactional ID away again.
    const bool is_standby = board_.context.half.into_kafka;
    if (is_standby) {
        SEALANE_CO_TRY(link_epoch_, co_await check_standby(deadline));
    }
    SEALANE_CO_TRY(WorkerShares shares, co_await prepare_shares(deadline));
    // The new turn ends every grant, and only then are the workers fenced.
    ++owner_.turn;
    SEALANE_CO_TRY(auto said, kafka::owner_record(owner_, board_.world().wall()));
    std::vector<kafka::Record> records;
    records.push_back(std::move(said));
    SEALANE_CO_CHECK(co_await write_and_commit(std::move(records), deadline));
    // With several writers, an append does not show whether the topic has lost its tail.
    if (!shares_.empty()) reader_.rewind();
    SEALANE_CO_CHECK(co_await client::fence_and_read(
        board_.context.cluster,
        board_.context.half.link,
        client::Writers::kWorkers,
        reader_,
        deadline
    ));
    SEALANE_CO_CHECK(co_await reader_.read_to(owner_, deadline));
    owned_ = true;
    SEALANE_CO_CHECK(co_await store_written_intents(deadline));
    grant_shares(std::move(shares));
    co_return Status{};
}

Task<Result<std::int32_t>> ForeignTarget::check_standby(Instant deadline) {
    const std::string& name = board_.context.half.link;
    SEALANE_CO_TRY(
        const auto now,
        co_await client::send_link_request(
            board_.context.cluster, kafka::MirrorLinksRequest{}, deadline
        )
    );
    for (const std::string& topic : split_topics(now, name))
        if (board_.is_worker || board_.topics.contains(topic)) board_.moved.insert(topic);
    for (const auto& link : now.links)
        if (link.name == name && link.state == kafka::kLinkRunning &&
            link.epoch == board_.link_epoch)
            co_return link.epoch;
    board_.link_state_stale = true;
    co_return fail(ErrorCode::kFencedStateEpoch, "the link's state has changed");
}

Task<bool> ForeignTarget::has_all_records(std::set<TopicPartition> partitions) {
    const std::vector<TopicPartition> listed(partitions.begin(), partitions.end());
    const auto check = [&](std::size_t i) -> Task<Status> {
        const auto carried = board_.copies.find({listed[i].topic, listed[i].partition});
        if (carried == board_.copies.end()) co_return fail(ErrorCode::kNotFound);
        const auto tail = co_await client::check_tail(
            board_.context.cluster, listed[i], position_of(carried->second), kForeignPatience
        );
        co_return tail == client::CopyTail::kIntact ? Status{} : fail(ErrorCode::kBusy);
    };
    co_return (co_await client::for_each_index(
                   board_.world(), listed.size(), client::kShortReadsAtOnce, check
               ))
        .has_value();
}

kafka::LinkPosition ForeignTarget::position_of(const CarriedPartition& carried) {
    if (const kafka::LinkPosition* known = position_in(carried.target_topic, carried.origin))
        return *known;
    kafka::LinkPosition position;
    position.next = carried.copy.lag().position();
    return position;
}

Offset ForeignTarget::written_end(const TopicPartition& partition) {
    Offset end{0};
    for (const auto& [origin, position] : positions_)
        if (position.target_topic == partition.topic &&
            origin.partition_index == partition.partition &&
            position_in(partition.topic, origin) != nullptr)
            end = std::max(end, failover::target_end(position.ranges));
    return end;
}

// A transaction that took too long is fenced as well.
Task<Result<bool>> ForeignTarget::look_for_another(Instant deadline) {
    const Instant said_by = board_.world().now() + (was_fenced_ ? kWordPatience : Duration(0));
    while (true) {
        SEALANE_CO_CHECK(co_await reader_.read(deadline));
        if (reader_.positions().owner.instance != owner_.instance) co_return true;
        if (board_.world().now() >= said_by) co_return false;
        if (!co_await board_.context.cluster.pause(kLookForWord)) co_return fail(Error::stopped());
    }
}

// Brokers tell only settings that they know.
Task<void> ForeignTarget::learn_limits(Instant deadline) {
    const std::string& name = reader_.partition().topic;
    const std::string key(kTimesAhead);
    const auto read =
        co_await client::read_topic_settings(board_.context.cluster, {name}, {key}, deadline);
    limits_times_ = read && read->contains(name) && read->at(name).contains(key);
}

Task<Status> ForeignTarget::write_and_commit(std::vector<kafka::Record> records, Instant deadline) {
    const auto written = co_await client::write_in_transaction(
        *producer_, reader_.partition(), std::move(records), deadline
    );
    if (!written) co_return fail(written.error().in("positions of the link"));
    reader_.on_appended(*written);
    co_return co_await producer_->commit(deadline);
}

Task<TargetPositions> ForeignTarget::positions(std::set<TopicPartition> asked, Instant deadline) {
    TargetPositions answer;
    while (!joined()) {
        if (replaced_ || board_.world().now() >= deadline || board_.stream == nullptr) {
            answer.trouble = Error(ErrorCode::kBusy, "the link is not taken over yet");
            co_return answer;
        }
        co_await board_.changed.wait_until(std::min(deadline, board_.world().now() + 1s));
    }
    const std::int64_t turn = owner_.turn;
    const auto errors = co_await read_asked_intents(asked);
    if (!joined() || owner_.turn != turn) {
        answer.trouble = Error(ErrorCode::kBusy, "the link is being taken over again");
        co_return answer;
    }
    answer.cluster_id = board_.target_cluster_id;
    for (const TopicPartition& id : asked) {
        kafka::MirrorPositionsResponse::Partition partition;
        partition.partition_index = id.partition;
        if (errors.contains(id)) partition.error_code = errors.at(id);
        if (board_.context.cluster.metadata().topic(id.topic) == nullptr)
            partition.error_code = ErrorCode::kUnknownTopicOrPartition;
        answer.partitions.emplace(id, std::move(partition));
    }
    for (const auto& [origin, position] : positions_) {
        const auto target = answer.partitions.find({position.target_topic, origin.partition_index});
        if (target == answer.partitions.end()) continue;
        if (position_in(position.target_topic, origin) == nullptr) continue;
        auto& known = target->second.origins.emplace_back();
        known.origin = origin;
        known.next_source_offset = position.next;
        known.last_source_epoch = position.last_epoch;
    }
    co_return answer;
}

// A topic that the metadata lacks for a moment is still the one that it was.
Uuid ForeignTarget::id_of(const std::string& target_topic) {
    const client::TopicInfo* topic = board_.context.cluster.metadata().topic(target_topic);
    if (topic != nullptr) topic_ids_[target_topic] = topic->id;
    return topic_ids_[target_topic];
}

const kafka::LinkPosition* ForeignTarget::position_in(
    const std::string& target_topic, const kafka::MirrorOrigin& origin
) {
    const auto found = positions_.find(origin);
    if (found == positions_.end() || found->second.target_topic != target_topic) return nullptr;
    // Clusters older than Kafka 2.8 have no topic ids.
    const Uuid written = found->second.target_topic_id;
    const Uuid now = id_of(target_topic);
    const bool same = written == now || written.is_zero() || now.is_zero();
    return same ? &found->second : nullptr;
}

// Earlier versions followed a replaced source, so a link may have positions of several clusters.
std::string ForeignTarget::other_source_id() const {
    std::string other;
    for (const auto& [origin, position] : positions_) {
        if (origin.cluster_id == board_.source_cluster_id) return "";
        if (!kafka::is_retired(origin)) other = origin.cluster_id;
    }
    return other;
}

std::optional<Uuid> ForeignTarget::carried_id(
    const std::string& source_topic, const std::string& target_topic
) {
    for (const auto& [origin, position] : positions_) {
        const bool same =
            origin.topic_name == source_topic && origin.cluster_id == board_.source_cluster_id;
        if (same && position_in(target_topic, origin) != nullptr) return origin.topic_id;
    }
    return std::nullopt;
}

void ForeignTarget::forget(const std::string& target_topic) {
    std::erase_if(positions_, [&target_topic](const auto& entry) {
        return entry.second.target_topic == target_topic;
    });
    topic_ids_.erase(target_topic);
}

kafka::SourceMark ForeignTarget::mark_of(const CarriedPartition& carried) {
    const kafka::LinkPosition* position = position_in(carried.target_topic, carried.origin);
    return position == nullptr ? kafka::SourceMark{} : position->mark;
}

std::optional<Offset> ForeignTarget::translated(const CarriedPartition& carried, Offset source) {
    const kafka::LinkPosition* position = position_in(carried.target_topic, carried.origin);
    if (position == nullptr || source > position->next) return std::nullopt;
    const auto there = failover::translated(position->ranges, source);
    if (!there || position->others == kNoOffset) return there;
    return std::min(*there, position->others);
}

// What lies between two transactions of the link is given up, or somebody else's. Once something of
// the latter kind is known, groups stop before it, and nothing behind it matters.
Task<std::map<TopicPartition, Offset>> ForeignTarget::find_others(
    std::map<TopicPartition, Between> places, Instant deadline
) {
    client::ConsumerOptions options;
    options.isolation = client::Isolation::kReadCommitted;
    options.max_wait = kLookAgain;
    client::Consumer consumer(board_.context.cluster, options);
    // Without an answer it is taken for somebody's: rather read again than missed.
    std::map<TopicPartition, Offset> found;
    for (const auto& [partition, place] : places) {
        found[partition] = place.from;
        consumer.assign(partition, client::StartAt::at(place.from));
    }
    const Instant limit = std::min(deadline, board_.world().now() + kReadBackPatience);
    while (!places.empty() && board_.world().now() < limit) {
        const auto records = co_await consumer.poll(board_.world().now() + kLookAgain);
        if (!records) break;
        if (!records->empty()) {
            const client::ConsumerRecord& first = records->front();
            found[first.partition] = std::min(first.record.offset, places.at(first.partition).to);
            consumer.unassign(first.partition);
            places.erase(first.partition);
        }
        std::erase_if(places, [&](const auto& entry) {
            const auto& [partition, place] = entry;
            const bool passed = consumer.position(partition).value_or(place.from) >= place.to;
            if (passed) found[partition] = place.to;
            if (passed) consumer.unassign(partition);
            return passed;
        });
    }
    co_await consumer.stop();
    co_return found;
}

Task<std::map<TopicPartition, Offset>> ForeignTarget::look_between(
    const std::vector<Moved>& moved, Instant deadline
) {
    std::map<TopicPartition, Between> places;
    for (const Moved& one : moved) {
        const kafka::LinkPosition* before = position_in(one.target_topic, one.origin);
        if (before == nullptr || before->ranges.empty() || one.ranges.empty()) continue;
        const kafka::CarriedRange& last = before->ranges.back();
        // One of these offsets may be the link's marker, which need not be the first of them.
        const bool has_marker =
            !before->ends_without_marker && before->written.last_offset != kNoOffset;
        const Between place{last.target + last.count, one.ranges.front().target};
        if (before->others != kNoOffset || place.to - place.from <= (has_marker ? 1 : 0)) continue;
        // Other source topics may go into the same partition: theirs is what comes behind.
        const TopicPartition partition{one.target_topic, one.origin.partition_index};
        Between& whole = places.emplace(partition, place).first->second;
        whole = {std::min(whole.from, place.from), std::min(whole.to, place.to)};
    }
    // StandbyGuard has checked these places of a standby.
    if (places.empty() || board_.context.half.into_kafka)
        co_return std::map<TopicPartition, Offset>{};
    co_return co_await find_others(std::move(places), deadline);
}

Result<kafka::LinkPosition> ForeignTarget::position_before(const Moved& moved) {
    const kafka::LinkPosition* before = position_in(moved.target_topic, moved.origin);
    if (before == nullptr && board_.is_worker)
        return fail(ErrorCode::kBusy, moved.target_topic + " was recreated at the target");
    kafka::LinkPosition position = before == nullptr ? kafka::LinkPosition{} : *before;
    if (before == nullptr) position.next = kNoOffset;
    position.target_topic = moved.target_topic;
    position.target_topic_id = id_of(moved.target_topic);
    return position;
}

Task<Status> ForeignTarget::end(
    std::vector<Moved> moved,
    std::map<kafka::MirrorOrigin, kafka::LinkPosition> reached,
    Instant deadline
) {
    const auto others = co_await look_between(moved, deadline);
    for (Moved& one : moved) {
        SEALANE_CO_TRY(kafka::LinkPosition now, position_before(one));
        // IntentWriter has fenced an open intent, or another producer's record has ended it.
        now.intent = {};
        now.next = one.next;
        now.last_epoch = one.last_epoch;
        if (one.mark.offset != kNoOffset) now.mark = one.mark;
        const auto other = others.find({one.target_topic, one.origin.partition_index});
        const bool is_between = other != others.end() && !now.ranges.empty() &&
                                !one.ranges.empty() && other->second < one.ranges.front().target;
        if (is_between && now.others == kNoOffset) now.others = other->second;
        if (now.others == kNoOffset && !board_.context.half.into_kafka)
            now.others = first_interruption(one.ranges);
        for (const kafka::CarriedRange& range : one.ranges)
            failover::add_range(now.ranges, range, now.equal_from);
        if (one.others != kNoOffset) now.others = one.others;
        if (!one.ranges.empty()) {
            now.written = {
                failover::target_end(one.ranges) - 1,
                producer_->id(),
                producer_->epoch(),
                producer_->next_sequence({one.target_topic, one.origin.partition_index})
            };
            now.has_lost_tail = false;
            now.is_in_doubt = false;
            now.ends_without_marker = false;
        }
        reached.emplace(one.origin, std::move(now));
    }
    co_return co_await commit(std::move(reached), deadline);
}

Task<Status> ForeignTarget::commit(
    std::map<kafka::MirrorOrigin, kafka::LinkPosition> positions, Instant deadline
) {
    // After an error the target is joined again, which reads the intents.
    std::map<kafka::MirrorOrigin, kafka::LinkPosition> all = positions;
    for (const kafka::MirrorOrigin& origin : std::exchange(unstored_, {}))
        if (positions_.contains(origin) && !is_shared(origin) &&
            !board_.moved.contains(origin.topic_name))
            all.emplace(origin, positions_.at(origin));
    if (all.empty()) co_return Status{};
    std::vector<kafka::Record> records;
    for (const auto& [origin, position] : all) {
        if (is_shared(origin))
            co_return fail(ErrorCode::kBusy, "another mirror replicates " + origin.topic_name);
        SEALANE_CO_TRY(
            auto record, kafka::position_record(origin, position, board_.world().wall())
        );
        records.push_back(std::move(record));
    }
    SEALANE_CO_CHECK(co_await write_and_commit(std::move(records), deadline));
    for (auto& [origin, position] : positions) positions_[origin] = std::move(position);
    co_return Status{};
}

}  // namespace sealane::mirror
