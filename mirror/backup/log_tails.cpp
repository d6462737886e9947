#include "mirror/backup/log_tails.hpp"

#include "common/kafka/messages/mirror_queries.hpp"
#include "common/kafka/records/batch_digest.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

constexpr std::int32_t kTailsOfLog = 4;
constexpr Duration kTailDigestTimeout = 10s;

// Keeps the longest and the shortest tail, and spreads the others evenly.
void drop_closest_tail(std::vector<backup::TailDigest>& tails) {
    const auto distance = [](auto at) { return std::prev(at)->batches - std::next(at)->batches; };
    auto closest = tails.begin() + 1;
    for (auto at = closest; at + 1 != tails.end(); ++at)
        if (distance(at) < distance(closest)) closest = at;
    tails.erase(closest);
}

}  // namespace

void extend_tails(
    std::vector<backup::TailDigest>& tails, const kafka::RecordBatchView& batch, Offset intact_from
) {
    std::erase_if(tails, [intact_from](const backup::TailDigest& tail) {
        return tail.from < intact_from || tail.batches >= kLongestTailBatches;
    });
    if (batch.base_offset() < intact_from) return;
    if (tails.empty() || tails.back().batches >= tails.front().batches / kTailsOfLog)
        tails.push_back({batch.base_offset(), 0, {}});
    if (std::ssize(tails) > kTailsOfLog) drop_closest_tail(tails);
    const kafka::HashedBatch hashed{
        batch.base_offset(),
        batch.last_offset(),
        static_cast<std::uint32_t>(batch.size()),
        batch.leader_epoch(),
        batch.crc()
    };
    for (backup::TailDigest& tail : tails) {
        tail.hash.bytes = kafka::chain_batch(tail.hash.bytes, {}, hashed);
        ++tail.batches;
    }
}

runtime::Task<Result<bool>> has_other_tail(
    client::ClusterClient& source, BrokerId leader, TopicPartition id, backup::LogCursor cursor
) {
    for (const backup::TailDigest& tail : cursor.tails) {
        const kafka::PartitionDigestRequest request{id.topic, id.partition, tail.from, cursor.next};
        // The response waits for the disk, and would hold up leases on the control lane.
        const auto response = co_await source.send_to(
            leader, client::Lane::kFetch, request, source.world().now() + kTailDigestTimeout
        );
        if (!response && response.error().code() == ErrorCode::kUnsupportedVersion) break;
        SEALANE_CO_CHECK(response);
        // A damaged digest file must not stop the backup of intact records.
        if (response->error_code == ErrorCode::kKafkaStorageError) continue;
        if (response->error_code != ErrorCode::kNone)
            co_return fail(response->error_code, "compare the copied batches");
        if (tail.from < std::max(response->log_start_offset, response->rewritten_to)) continue;
        if (response->high_watermark < cursor.next)
            co_return fail(
                ErrorCode::kOffsetNotAvailable, "its high watermark is below the copied records"
            );
        co_return !std::ranges::equal(
            response->digest.view(), std::as_bytes(std::span(tail.hash.bytes))
        );
    }
    co_return false;
}

}  // namespace sealane::mirror
