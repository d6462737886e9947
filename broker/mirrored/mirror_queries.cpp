// The private APIs that only read: positions, links and digests.

#include "broker/failover/pair_takeover.hpp"
#include "broker/mirrored/mirror_services.hpp"
#include "broker/transactions/drawn_producer_id.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using runtime::Task;

// A transaction of this cluster's own coordinator still gets its marker here.
bool rests_in_switchover(const Partition& partition) {
    const auto awaits_marker = [](const auto& entry) {
        return entry.second.in_transaction() && !is_drawn(entry.first);
    };
    return partition.high_watermark() == partition.log_end() &&
           std::ranges::none_of(partition.producers().entries(), awaits_marker);
}

bool was_split_off(const LinkTable& links, const std::string& link, const std::string& topic) {
    const LinkState* const owner = links.owner_of(topic);
    if (owner != nullptr && owner->name == link) return false;
    return std::ranges::any_of(links.links(), [&](const auto& entry) {
        const LinkState& part = entry.second;
        return part.split_from == link &&
               std::ranges::count(part.topics, topic, &kafka::MirrorLinkTopic::target_topic) > 0;
    });
}

kafka::MirrorPositionsResponse::Partition position_of(
    MirrorServices& mirror, const std::string& topic, PartitionId index, bool pair_switches_over
) {
    kafka::MirrorPositionsResponse::Partition answer;
    answer.partition_index = index;
    const auto led = mirror.led(topic, index);
    if (!led) {
        answer.error_code = led.error().code();
        return answer;
    }
    const PartitionPtr& partition = *led;
    answer.log_start_offset = partition->log_start();
    answer.log_end_offset = partition->log_end();
    answer.high_watermark = partition->high_watermark();
    answer.is_final = pair_switches_over && rests_in_switchover(*partition);
    answer.is_damaged = partition->is_damaged_anywhere();
    if (!partition->config().cleanup_compact) answer.gaps_below = partition->extent().rewritten_end;
    // Of the last record; this broker's own newer epochs mean nothing to the source.
    if (partition->log_end() > Offset(0))
        answer.last_leader_epoch = partition->epochs().epoch_at(partition->log_end() - 1);
    const auto* const origins = partition->state<OriginIndex>();
    if (origins == nullptr) return answer;
    for (const auto& [origin, position] : origins->map().positions()) {
        kafka::MirrorPositionsResponse::OriginPosition one;
        one.origin = origin;
        one.next_source_offset = position.next;
        one.last_source_epoch = position.last_epoch;
        answer.origins.push_back(std::move(one));
    }
    return answer;
}

Task<kafka::MirrorPositionsResponse::Partition> settled_position_of(
    MirrorServices& mirror, TopicPartition id, bool is_fenced, bool pair_switches_over
) {
    // The position of a fenced source must cover every append that it may still acknowledge.
    if (is_fenced)
        if (const auto led = mirror.led(id.topic, id.partition)) co_await (*led)->finish_appends();
    co_return position_of(mirror, id.topic, id.partition, pair_switches_over);
}

// Retention deletes whole segments, so a log holds more than its settings ask it to keep.
Task<Result<Offset>> first_retained_below(PartitionPtr partition, Offset end, WallTime now) {
    const Offset start = partition->log_start();
    if (start >= end) co_return start;
    if (partition->is_damaged_anywhere()) co_return end;
    const TopicConfig config = partition->config();
    SEALANE_CO_TRY(
        const auto read, co_await partition->read(start, 1, true, Partition::UpTo::kLogEnd)
    );
    if (partition->closed()) co_return fail(ErrorCode::kNotLeaderOrFollower);
    const BufferSlice bytes = read.records.joined();
    const auto batch = kafka::RecordBatchView::parse(bytes.view());
    if (!batch || batch->base_offset() >= end) co_return end;
    const Offset first = std::max(start, batch->base_offset());
    if (!config.cleanup_delete) co_return first;
    const auto size = static_cast<std::int64_t>(partition->describe().size_bytes);
    if (config.retention_bytes >= 0 && size > config.retention_bytes) {
        SEALANE_CO_TRY(const auto head, co_await partition->digest(Offset(0), end));
        if (std::cmp_less_equal(head.bytes, size - config.retention_bytes)) co_return end;
        if (partition->closed()) co_return fail(ErrorCode::kNotLeaderOrFollower);
    }
    if (config.retention_ms < 0 || config.retention_ms >= now.ms) co_return first;
    const WallTime oldest{now.ms - config.retention_ms};
    SEALANE_CO_TRY(const auto kept, co_await partition->find_record(oldest, partition->log_end()));
    co_return kept ? std::clamp(kept->offset, first, end) : end;
}

// The caller may empty its own copy to get these records, so a damaged log must not offer them.
Task<Result<Offset>> first_intact_below(PartitionPtr partition, Offset end, WallTime now) {
    Result<Offset> first = co_await first_retained_below(partition, end, now);
    if (first && *first < end && partition->tier() != nullptr)
        if (const Status intact = co_await partition->tier()->check_intact(); !intact)
            first = fail(intact.error());
    if (partition->closed()) co_return fail(ErrorCode::kNotLeaderOrFollower);
    const bool is_found_damaged = !first && partition->is_damaged_anywhere();
    co_return is_found_damaged ? end : first;
}

// Below the result, compaction has removed records or may do so at any time.
Task<Result<Offset>> compactable_end(PartitionPtr partition, Offset end, WallTime now) {
    constexpr std::int64_t kClockSkewMs = 30'000;
    if (partition->closed()) co_return fail(ErrorCode::kNotLeaderOrFollower);
    const Offset rewritten = partition->extent().rewritten_end;
    if (!partition->config().cleanup_compact) co_return rewritten;
    const std::int64_t lag_ms = partition->config().min_compaction_lag_ms;
    if (lag_ms <= kClockSkewMs || rewritten >= end) co_return end;
    const WallTime oldest{std::max<std::int64_t>(now.ms - lag_ms + kClockSkewMs, 0)};
    SEALANE_CO_TRY(const auto kept, co_await partition->find_record(oldest, partition->log_end()));
    co_return kept ? std::clamp(kept->offset, rewritten, end) : end;
}

kafka::PartitionDigestResponse failed_digest(const Error& error) {
    kafka::PartitionDigestResponse response;
    response.error_code = is_wire_code(error.code()) ? error.code() : ErrorCode::kKafkaStorageError;
    response.error_message = error.detail();
    return response;
}

}  // namespace

Task<Reply<kafka::MirrorPositionsResponse>> mirror_positions(
    MirrorServices& mirror, kafka::MirrorPositionsRequest request
) {
    kafka::MirrorPositionsResponse response;
    response.cluster_id = mirror.broker.cluster_id;
    const auto& fences = mirror.fences.get().fences();
    const LinkState* link = mirror.table().find(request.link_name);
    const auto fence = fences.find(request.link_name);
    const bool is_fenced = fence != fences.end() && !fence->second.topics.empty();
    if (link != nullptr && !(is_fenced && kafka::has_opened(link->state))) {
        response.link_state = link->state;
        response.link_epoch = link->epoch;
    } else if (fence != fences.end()) {
        response.link_state = kafka::kLinkFenced;
        response.link_epoch = fence->second.authority_epoch;
    } else {
        response.error_code = ErrorCode::kResourceNotFound;
        response.error_message = "no link of this name";
        co_return response;
    }
    const bool reports_fence = response.link_state == kafka::kLinkFenced;
    const bool pair_switches_over = reports_fence && moves_open_transactions(fence->second);
    for (const auto& topic : request.topics) {
        kafka::MirrorPositionsResponse::Topic answer;
        answer.name = topic.name;
        for (const PartitionId index : topic.partition_indexes) {
            const TopicPartition id{topic.name, index};
            answer.partitions.push_back(
                co_await settled_position_of(mirror, id, reports_fence, pair_switches_over)
            );
        }
        if (was_split_off(mirror.table(), request.link_name, topic.name))
            for (auto& partition : answer.partitions) partition.is_split_off = true;
        response.topics.push_back(std::move(answer));
    }
    co_return response;
}

Task<Reply<kafka::MirrorLinksResponse>> mirror_links(
    MirrorServices& mirror, kafka::MirrorLinksRequest request
) {
    kafka::MirrorLinksResponse response;
    response.cluster_id = mirror.broker.cluster_id;
    response.abilities = kafka::kKeepsTimestamps | kafka::kFollowsPrimary;
    const std::string& source = request.source_cluster_id;
    for (const auto& [name, link] : mirror.table().links()) {
        if (request.link_name && *request.link_name != name) continue;
        if (!source.empty() && source != link.source_cluster_id) continue;
        response.links.push_back(report_of(link));
    }
    if (!source.empty()) co_return response;
    for (const auto& [name, fence] : mirror.fences.get().fences()) {
        if (request.link_name && *request.link_name != name) continue;
        response.fences.push_back(report_of(fence));
    }
    for (const auto& [topic, holds] : mirror.holds.get().holds())
        for (const kafka::MirrorHold& hold : holds)
            if (!request.link_name || *request.link_name == hold.link)
                response.holds.push_back(hold);
    co_return response;
}

namespace {

Task<kafka::PartitionDigestResponse> digest_at_leader(
    MirrorServices& mirror, kafka::PartitionDigestRequest request
) {
    kafka::PartitionDigestResponse response;
    const auto led = mirror.led(request.topic_name, request.partition_index);
    if (!led) co_return failed_digest(led.error());
    const PartitionPtr& partition = *led;
    response.log_start_offset = partition->log_start();
    response.high_watermark = partition->high_watermark();
    if (request.start_offset == kafka::kRetainedRecords) {
        const WallTime now = mirror.broker.partitions.context().cleanup_time();
        const auto compactable = co_await compactable_end(partition, request.end_offset, now);
        if (!compactable) co_return failed_digest(compactable.error());
        response.rewritten_to = *compactable;
        const auto first = co_await first_intact_below(partition, request.end_offset, now);
        if (!first) co_return failed_digest(first.error());
        response.log_start_offset = *first;
        co_return response;
    }
    if (request.checks_tier) {
        const Status intact =
            partition->tier() == nullptr ? Status{} : co_await partition->tier()->check_intact();
        if (partition->closed()) co_return failed_digest(Error(ErrorCode::kNotLeaderOrFollower));
        if (!intact) response.tier_problem = intact.error().detail();
        co_return response;
    }
    const Offset end = std::min(request.end_offset, partition->high_watermark());
    const auto digest = co_await partition->digest(request.start_offset, end);
    if (!digest) co_return failed_digest(digest.error());
    // Looked up after the digest: it is raised before anything is rewritten.
    response.rewritten_to = partition->extent().rewritten_end;
    response.digest = BufferSlice::copy_of(std::as_bytes(std::span(digest->hash)));
    response.first_offset = digest->first_offset;
    response.next_offset = digest->next_offset;
    response.batch_count = static_cast<std::int64_t>(digest->batches);
    response.byte_count = static_cast<std::int64_t>(digest->bytes);
    co_return response;
}

}  // namespace

Task<Reply<kafka::PartitionDigestResponse>> partition_digest(
    MirrorServices& mirror, kafka::PartitionDigestRequest request
) {
    co_return co_await digest_at_leader(mirror, request);
}

}  // namespace sealane::broker
