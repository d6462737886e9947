#include "broker/api/fetch_read.hpp"

#include "broker/api/security/access.hpp"
#include "broker/errors/error_map.hpp"
#include "common/base/mutants.hpp"
#include "common/kafka/messages/pair_sync.hpp"
#include "common/kafka/records/record_batch.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;
using PartitionData = kafka::FetchResponse::PartitionData;

namespace {

constexpr std::int16_t kFromFollowersSince = 11;
constexpr std::int16_t kReadHintsSince = 16;

bool may_serve(const BrokerState* broker) {
    return broker != nullptr && !broker->fenced && !broker->in_controlled_shutdown;
}

// KIP-320: the asker's last batch is of an epoch that ended before its position here. Replicas are
// told also of epochs that are not known here at all (mirrored logs begin none of their own).
// kOffsetOutOfRange: there is nothing to compare with.
Result<bool> diverges(
    const Partition& partition, const FetchTarget& target, bool by_replica, PartitionData& data
) {
    if (target.last_fetched_epoch.value < 0) return false;
    EpochEnd end = partition.end_of_epoch(target.last_fetched_epoch);
    if (end.end == kNoOffset) {
        if (!by_replica) return fail(ErrorCode::kOffsetOutOfRange, "an unknown leader epoch");
        if (partition.epochs().entries().empty()) {
            if (target.offset == partition.log_start()) return false;
            return fail(ErrorCode::kOffsetOutOfRange, "no leader epoch is known");
        }
        end = {partition.epochs().latest(), partition.log_end()};
    }
    if (end.epoch == target.last_fetched_epoch && end.end >= target.offset) return false;
    data.diverging_epoch.epoch = end.epoch;
    data.diverging_epoch.end_offset = end.end;
    return true;
}

void add_bounds(const Partition& partition, const FetchAsker& asker, PartitionData& data) {
    data.high_watermark = asker.high_watermark(partition);
    data.last_stable_offset = asker.last_stable(partition);
    data.log_start_offset = partition.log_start();
}

// A reader of committed records leaves these transactions out.
void add_aborted(const std::vector<AbortedRange>& ranges, PartitionData& data) {
    data.aborted_transactions.emplace();
    for (const AbortedRange& aborted : ranges)
        data.aborted_transactions->push_back({aborted.producer, aborted.first});
}

// Called after the read, so that the purge offset covers whatever the records lack.
void add_compaction(Partition& partition, Offset from, PartitionData& data) {
    const CompactionProgress progress = partition.note_copy_read(from);
    if (progress.purged_to > from) data.purged_to = progress.purged_to;
    if (progress.compacted_to > from) data.compacted_to = progress.compacted_to;
}

// Compaction leaves empty batches, which are a header and nothing else.
constexpr std::size_t kEmptyBatchBytes = kafka::batch_layout::kHeaderSize;

bool has_size_of_empty_batches(const BufferChain& batches) {
    return !batches.empty() && batches.size() % kEmptyBatchBytes == 0;
}

bool holds_only_empty_batches(const BufferChain& batches) {
    if (!has_size_of_empty_batches(batches)) return false;
    for (const BufferSlice& slice : batches.slices()) {
        for (std::size_t at = 0; at < slice.size(); at += kEmptyBatchBytes) {
            const auto size = kafka::announced_batch_size(slice.view().subspan(at));
            if (!size || *size != kEmptyBatchBytes) return false;
        }
    }
    return true;
}

// librdkafka takes a response without a record for a batch that is too large: it doubles its fetch
// size, and from 1 GiB on reports MSG_SIZE_TOO_LARGE. So a read that finds only empty batches
// continues, also into later segments, until it has a record. The empty batches stay in the
// response, because a mirror replicates them, and they do not count for `at_least_one`.
Task<Result<ReadResult>> read_past_empty_batches(
    PartitionPtr partition,
    Offset from,
    std::size_t max_bytes,
    bool at_least_one,
    Partition::UpTo up_to
) {
    BufferChain batches;
    for (;;) {
        const std::size_t left = max_bytes - batches.size();
        SEALANE_CO_TRY(ReadResult read, co_await partition->read(from, left, at_least_one, up_to));
        const bool has_record = !read.records.empty() && !holds_only_empty_batches(read.records);
        if (!read.records.empty()) from = read.next_offset;
        batches.append(read.records);
        if (!has_record && !read.records.empty() && batches.size() < max_bytes) continue;
        const Offset end =
            up_to == Partition::UpTo::kLastStable ? read.last_stable : read.high_watermark;
        // The next record does not fit. The partition waits for a response in which it is first.
        if (!has_record && from < end && !at_least_one) batches = {};
        read.next_offset = batches.empty() ? kNoOffset : from;
        read.records = std::move(batches);
        co_return read;
    }
}

// What is sent from the file cannot be examined here, but only a compacted range has empty batches.
bool may_hold_no_record(const Partition& partition, Offset from, const BufferChain& batches) {
    if (!batches.has_stretches()) return holds_only_empty_batches(batches);
    return has_size_of_empty_batches(batches) && from < partition.extent().rewritten_end;
}

}  // namespace

bool is_pair_link(const RequestContext& context) {
    return context.private_apis && context.pair == nullptr &&
           context.client_id == kafka::kPairLinkClientId;
}

Status FetchReader::check(bool cluster_action) const {
    if (!by_replica()) return {};
    if (!cluster_action) {
        return fail(ErrorCode::kClusterAuthorizationFailed, "replicas are brokers");
    }
    const Image& image = services_.metadata.current();
    const BrokerState* broker = image.broker(asker_.replica);
    if (broker != nullptr && asker_.replica_epoch >= 0 && asker_.replica_epoch < broker->epoch) {
        return fail(ErrorCode::kStaleBrokerEpoch, std::to_string(asker_.replica_epoch));
    }
    return {};
}

Status FetchReader::may_read(const TopicName& topic) const {
    const bool is_restricted = services_.access.restricts() || asker_.context->pair != nullptr;
    if (by_replica() || !is_restricted) return {};
    const auto known = topic.id.is_zero() ? nullptr : services_.metadata.current().topic(topic.id);
    if (!topic.id.is_zero() && known == nullptr) return {};  // the look-up says so
    const std::string_view name = known != nullptr ? known->name : topic.name;
    const bool may =
        services_.access.allows(*asker_.context, AclOperation::kRead, ResourceType::kTopic, name);
    return may ? Status{} : Status(fail(ErrorCode::kTopicAuthorizationFailed));
}

Result<PartitionPtr> FetchReader::find(const FetchTarget& target) const {
    if (asker_.version >= kFetchIdsSince && target.topic.id.is_zero())
        return fail(ErrorCode::kUnknownTopicId, "no topic id");
    SEALANE_CHECK(may_read(target.topic));
    const bool leader_only = by_replica() || asker_.version < kFromFollowersSince;
    const LeaderEpoch epoch = target.current_leader_epoch;
    if (leader_only) return find_partition(services_, target.topic, target.partition, epoch);
    auto found = find_replica(services_, target.topic, target.partition, epoch);
    // Only the leader knows what the standby has confirmed, and whether that matters now.
    if (found && (*found)->standby().policy().is_synchronous)
        return find_partition(services_, target.topic, target.partition, epoch);
    return found;
}

PartitionData FetchReader::failure(const FetchTarget& target, const Error& error) const {
    PartitionData data;
    data.partition_index = target.partition;
    data.error_code = wire_code(error.code(), kFetchApi, asker_.version);
    const ErrorCode cause = wire_code(error);
    if (partition_ != nullptr &&
        (cause == ErrorCode::kKafkaStorageError || cause == ErrorCode::kCorruptMessage))
        ++partition_->requests().failed_fetches;
    data.high_watermark = kNoOffset;
    data.last_stable_offset = kNoOffset;
    data.log_start_offset = kNoOffset;
    if (asker_.version >= kReadHintsSince && wants_leader_hint(data.error_code)) {
        const LeaderHint hint = leader_hint(services_, target.topic, target.partition);
        data.current_leader.leader_id = hint.leader;
        data.current_leader.leader_epoch = hint.epoch;
    }
    return data;
}

std::optional<PartitionData> FetchReader::nothing_new(
    const FetchTarget& target, const PartitionPtr& partition
) {
    // These may be told something else.
    if (by_replica() || !asker_.rack.empty() || target.last_fetched_epoch.value >= 0)
        return std::nullopt;
    if (target.offset != visible_end(*partition, asker_)) return std::nullopt;
    next_offset_ = kNoOffset;
    source_ = ReadResult::Source::kDisk;
    partition_ = partition;
    ++partition->requests().fetches;
    PartitionData data;
    data.partition_index = target.partition;
    data.records.emplace();
    if (asker_.committed_only) data.aborted_transactions.emplace();
    add_bounds(*partition, asker_, data);
    return data;
}

Task<PartitionData> FetchReader::read(
    const FetchTarget& target, Result<PartitionPtr> found, std::size_t limit, bool at_least_one
) {
    next_offset_ = kNoOffset;
    source_ = ReadResult::Source::kDisk;
    partition_ = nullptr;
    if (!found) co_return failure(target, found.error());
    const PartitionPtr partition = *std::move(found);
    partition_ = partition;
    ++partition->requests().fetches;
    PartitionData data;
    data.partition_index = target.partition;
    const auto differs = diverges(*partition, target, by_replica(), data);
    if (!differs) co_return failure(target, differs.error());
    if (*differs) {
        add_bounds(*partition, asker_, data);
        co_return data;
    }
    auto up_to =
        asker_.committed_only ? Partition::UpTo::kLastStable : Partition::UpTo::kHighWatermark;
    if (asker_.sees_unconfirmed) up_to = Partition::UpTo::kLocalHighWatermark;
    const std::int64_t rate = services_.config.cluster.leader_throttle_bytes;
    const bool throttled = rate > 0 && by_replica() && is_throttled(*partition);
    if (throttled) limit = std::min(limit, CatchUpThrottle::portion(rate));
    if (by_replica()) {
        up_to = Partition::UpTo::kLogEnd;
        if (const Status taken = take_position(*partition, target); !taken) {
            co_return failure(target, taken.error());
        }
        const Instant now = throttled ? services_.world.now() : Instant{};
        if (throttled && now < throttle_.lock()->free_at(now, rate)) {
            throttled_until_ = throttle_.lock()->free_at(now, rate);
            add_bounds(*partition, asker_, data);
            co_return data;
        }
    } else if (!asker_.rack.empty()) {
        data.preferred_read_replica = preferred(*partition, target.offset);
        if (data.preferred_read_replica != kNoBroker) {
            add_bounds(*partition, asker_, data);
            co_return data;
        }
    }
    const Status read =
        co_await read_records(target, partition, {limit, at_least_one, up_to}, data);
    if (!read) co_return failure(target, read.error());
    if (throttled) throttle_.lock()->spend(services_.world.now(), data.records->size(), rate);
    co_return data;
}

Task<Status> FetchReader::read_records(
    const FetchTarget& target, const PartitionPtr& partition, Limits limits, PartitionData& data
) {
    auto [limit, at_least_one, up_to] = limits;
    limit = std::min(limit, static_cast<std::size_t>(std::max(target.max_bytes, 0)));
    data.read_from = target.read_from;
    const Offset from = std::max(target.offset, target.read_from);
    // Without a connection, this process asks itself.
    const bool to_be_sent = asker_.context->connection != 0 && !asker_.reads_headers;
    if (by_replica() && partition->is_only_in_tier(from))
        co_return fail(Error(ErrorCode::kOffsetMovedToTieredStorage));
    auto read = co_await partition->read(
        from, limit, at_least_one, up_to, to_be_sent, Download::kInBackground
    );
    if (read && !by_replica() && may_hold_no_record(*partition, from, read->records))
        read = co_await read_past_empty_batches(partition, from, limit, at_least_one, up_to);
    if (!read) co_return fail(read.error());
    if (up_to == Partition::UpTo::kLastStable && !SEALANE_MUTANT("aborted-not-listed")) {
        const Offset first = std::max(target.offset, read->log_start);
        const auto aborted =
            co_await partition->aborted_in(first, std::max(first, read->next_offset));
        if (!aborted) co_return fail(aborted.error());
        add_aborted(*aborted, data);
    }
    next_offset_ = read->next_offset;
    source_ = read->source;
    data.high_watermark = read->high_watermark;
    data.last_stable_offset = read->last_stable;
    data.log_start_offset = read->log_start;
    data.records = std::move(read->records);
    if (asker_.copies_log) add_compaction(*partition, from, data);
    co_return Status{};
}

bool FetchReader::has_all(const FetchTarget& target) const {
    if (partition_ == nullptr || partition_->closed()) return false;
    const Partition& partition = *partition_;
    if (!by_replica()) return target.offset == visible_end(partition, asker_);
    // A follower outside the ISR may hold the high watermark back. Fetches notice when that ends.
    return target.offset == partition.log_end() && target.offset == partition.high_watermark() &&
           partition.leadership().is_insync(asker_.replica);
}

// The throttle never holds back an in-sync replica.
bool FetchReader::is_throttled(const Partition& partition) const {
    if (!partition.leads() || partition.leadership().is_insync(asker_.replica)) return false;
    const auto topic = services_.metadata.current().topic(partition.topic_id());
    const BrokerId self = services_.config.node_id;
    return topic != nullptr &&
           is_leader_throttled(
               *services_.metadata.image(), *topic, partition.id().partition, self, asker_.replica
           );
}

// A replica's fetch position says what it holds, once its log is known to fit.
Status FetchReader::take_position(Partition& partition, const FetchTarget& target) const {
    if (counted_) return {};
    if (target.offset < partition.log_start()) return {};  // the read says so
    const Image& image = services_.metadata.current();
    const BrokerState* broker = image.broker(asker_.replica);
    FollowerFetch fetch;
    fetch.replica = asker_.replica;
    fetch.broker_epoch = asker_.replica_epoch;
    fetch.offset = target.offset;
    fetch.log_start = target.log_start;
    fetch.eligible =
        may_serve(broker) && (asker_.replica_epoch < 0 || asker_.replica_epoch == broker->epoch);
    fetch.disk_full = target.max_bytes == 0;
    return partition.on_replica_fetch(fetch);
}

// KIP-392: the in-sync replica in the consumer's rack that has most of what it asks for; none when
// this node is in that rack or no other is.
BrokerId FetchReader::preferred(const Partition& partition, Offset offset) const {
    if (!partition.leads() || partition.replica_count() < 2) return kNoBroker;
    if (partition.standby().policy().is_synchronous) return kNoBroker;
    // The leader's cleaner must see how far a link has read, and a link must see its purges.
    if (asker_.copies_log && partition.config().cleanup_compact) return kNoBroker;
    const ClusterConfig& cluster = services_.config.cluster;
    if (!cluster.selects_near_replicas || cluster.rack == asker_.rack) return kNoBroker;
    const Image& image = services_.metadata.current();
    BrokerId best = kNoBroker;
    Offset most = kNoOffset;
    for (const auto& follower : partition.leadership().followers()) {
        const BrokerState* broker = image.broker(follower.id);
        if (!follower.insync || !may_serve(broker) || broker->rack != asker_.rack) continue;
        const bool has = follower.log_start != kNoOffset && follower.log_start <= offset &&
                         follower.log_end >= offset;
        if (!has || follower.log_end <= most) continue;
        best = follower.id;
        most = follower.log_end;
    }
    return best;
}

}  // namespace sealane::broker
