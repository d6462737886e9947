#include "mirror/target/restore_check.hpp"

#include "common/base/coverage_marks.hpp"
#include "common/base/text.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/link/restore_signs.hpp"
#include "common/link/root_queries.hpp"
#include "mirror/link/restored_source.hpp"
#include "mirror/target/kafka/foreign_target.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

using runtime::Task;

// The partition's copy reports the batches that cannot be read.
std::optional<kafka::RecordSample> sample_first_committed(const Data& data, Offset from) {
    kafka::BatchCursor cursor(data.records, kafka::Truncation::kIsError);
    for (auto next = cursor.next(); next && *next; next = cursor.next()) {
        const kafka::RecordBatch& batch = **next;
        if (batch->is_control() || std::ranges::binary_search(data.aborted, batch->base_offset()))
            continue;
        const auto records = kafka::read_records(batch);
        if (!records) continue;
        for (const kafka::Record& record : *records)
            if (record.offset >= from) return client::sample_record(record);
    }
    return std::nullopt;
}

bool begins_with_announcement(const Data& data) {
    const auto first = kafka::RecordBatchView::parse(data.records.view());
    return first && kafka::run_announced_by(*first).value_or(std::nullopt).has_value();
}

}  // namespace

std::map<kafka::MirrorOrigin, Offset> earlier_origins(
    const LinkBoard& board,
    const kafka::MirrorOrigin& origin,
    const kafka::MirrorPositionsResponse::Partition& log
) {
    std::map<kafka::MirrorOrigin, Offset> earlier;
    const HalfConfig& half = board.context.half;
    // Only a renewal replaces an origin, and it raises the link's epoch.
    if (half.kind != LinkKind::kAggregate || board.link_epoch <= 0) return earlier;
    for (const auto& known : log.origins) {
        // After a pair's failover, producers send the records of the lost branch again.
        const bool is_lost_branch = half.other_socket && known.origin.topic_id == origin.topic_id;
        if (known.origin != origin && known.origin.topic_name == origin.topic_name &&
            !is_lost_branch)
            earlier[known.origin] = known.next_source_offset;
    }
    return earlier;
}

bool RestoreCheck::is_due(const Frame& frame) const {
    if (const auto* const started = std::get_if<Started>(&frame)) {
        const CarriedPartition* const begun = board_.by_id(started->assignment);
        // A Kafka standby also lacks a mark after each switchover.
        return started->last_record.offset != kNoOffset && begun != nullptr &&
               (!board_.context.half.into_kafka || begun->copy.compacts());
    }
    const auto* const data = std::get_if<Data>(&frame);
    const CarriedPartition* const carried =
        data == nullptr ? nullptr : board_.by_id(data->assignment);
    return carried != nullptr && !carried->unchecked_origins.empty();
}

Task<Result<std::string>> RestoreCheck::run(const Frame& frame) {
    const auto* const started = std::get_if<Started>(&frame);
    return started != nullptr ? check_start(*started) : check_records(std::get<Data>(frame));
}

Task<Result<std::string>> RestoreCheck::check_start(Started started) {
    const CarriedPartition& carried = *board_.by_id(started.assignment);
    const client::CopiedLog own = copied_log(carried, carried.origin, carried.copy.carried_end());
    SEALANE_CO_TRY(
        const bool differs,
        co_await client::is_rewritten(board_.context.cluster, own, started.last_record, kPatience)
    );
    if (!differs) co_return "";
    co_return restored_source_text(started.last_record.offset, board_.context.half);
}

Task<Result<std::string>> RestoreCheck::check_records(const Data& data) {
    CarriedPartition& carried = *board_.by_id(data.assignment);
    // A rebuilt region does repeat records, and the target recognizes them by their roots.
    if (board_.context.half.relays && begins_with_announcement(data)) {
        carried.unchecked_origins.clear();
        co_return "";
    }
    const auto next = sample_first_committed(data, carried.copy.read_from());
    if (!next) co_return "";
    std::optional<client::CopiedLog> own;
    if (const auto position = carried.copy.target_position().next)
        own = copied_log(carried, carried.origin, *position);
    std::vector<client::CopiedLog> namesakes;
    for (const auto& [origin, end] : std::exchange(carried.unchecked_origins, {}))
        namesakes.push_back(copied_log(carried, origin, end));
    std::vector<client::CopiedLog> earlier;
    for (client::CopiedLog& copy : namesakes) {
        SEALANE_CO_TRY(
            const bool is_other, co_await is_other_site(client::cluster_id_of(copy.origin))
        );
        if (!is_other) earlier.push_back(std::move(copy));
    }
    const std::size_t with_regions = earlier.size();
    SEALANE_CO_TRY(
        earlier,
        co_await client::without_former_regions(
            board_.context.cluster, std::move(earlier), kPatience
        )
    );
    if (earlier.size() < with_regions) SEALANE_MARK("restore-check-ignores-former-region");
    SEALANE_CO_TRY(
        const bool repeats,
        co_await client::repeats_earlier_copy(
            board_.context.cluster, own, earlier, *next, kPatience
        )
    );
    if (!repeats) co_return "";
    co_return concat(
        "the records from offset ",
        next->offset.value,
        " on seem to be restored ones that the target already has, so none was replicated again"
    );
}

// In Apache Kafka, a link sees only its own origins.
Task<Result<bool>> RestoreCheck::is_other_site(std::string id) {
    if (board_.foreign != nullptr || id == board_.source_cluster_id) co_return false;
    if (!is_other_site_.contains(id)) {
        SEALANE_CO_TRY(
            const auto report,
            co_await board_.context.cluster.send_any(
                kafka::MirrorLinksRequest{}, board_.world().now() + kPatience
            )
        );
        for (const auto& link : report.links)
            if (link.name != board_.context.half.link)
                is_other_site_[link.source_cluster_id] = true;
    }
    co_return is_other_site_[id];
}

client::CopiedLog RestoreCheck::copied_log(
    const CarriedPartition& carried, const kafka::MirrorOrigin& origin, Offset next
) const {
    client::CopiedLog copy{origin, {}, board_.foreign != nullptr};
    copy.position.target_topic = carried.target_topic;
    copy.position.next = next;
    copy.target_partition = carried.target().partition;
    if (board_.foreign != nullptr) {
        if (const auto* const stored = board_.foreign->position_in(carried.target_topic, origin))
            copy.position = *stored;
    } else if (board_.context.half.kind == LinkKind::kReplica) {
        copy.has_ranges = true;
        copy.position.ranges.push_back({Offset(0), Offset(0), next.value});
    }
    return copy;
}

}  // namespace sealane::mirror
