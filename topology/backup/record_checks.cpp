#include "topology/backup/record_checks.hpp"

#include "common/backup/log_reader.hpp"
#include "common/base/crc32c.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/records/batch_cursor.hpp"

#include <algorithm>

namespace sealane::topology {

using runtime::Task;

namespace {

constexpr Duration kLogStartTimeout = 60s;
constexpr std::int64_t kRollbackOffsetsCompared = 100;

using BatchChecksums = std::map<TopicPartition, std::uint32_t>;

// For each partition that has records in the plan, the checksum of the first batch with any.
Task<Result<BatchChecksums>> first_batch_checksums(
    backup::Archive& archive, const backup::RestorePlan& plan, backup::ByteProgress progress
) {
    std::map<Uuid, TopicPartition> partitions;
    for (const auto& [id, saved] : plan.partitions())
        if (saved.start < saved.end) partitions[saved.log] = id;
    BatchChecksums checksums;
    if (partitions.empty()) co_return checksums;
    const auto visit = [&](std::vector<backup::StoredRun> runs) -> Task<Status> {
        for (const backup::StoredRun& run : runs) {
            SEALANE_CO_TRY(
                const auto batches, kafka::split_batches(run.batches, kafka::Truncation::kIsError)
            );
            for (const kafka::RecordBatch& batch : batches)
                if (!batch->is_control() && batch->record_count() > 0)
                    checksums.try_emplace(
                        partitions.at(run.log),
                        crc32c(batch.bytes().view().subspan(kafka::batch_layout::kChecksummed))
                    );
        }
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await backup::read_logs(archive, plan, {}, std::move(progress), visit));
    co_return checksums;
}

void narrow_to_first_shared_offsets(backup::SavedTopic& one, backup::SavedTopic& other) {
    const std::size_t count = std::min(one.partitions.size(), other.partitions.size());
    one.partitions.resize(count);
    other.partitions.resize(count);
    for (std::size_t i = 0; i < count; ++i) {
        backup::SavedPartition& left = one.partitions[i];
        backup::SavedPartition& right = other.partitions[i];
        left.start = right.start = std::max(left.start, right.start);
        left.end = right.end =
            std::min({left.end, right.end, left.start + kRollbackOffsetsCompared});
    }
}

// For each topic that has records at the same offsets in both points, whether a batch is equal.
Task<Result<std::map<std::string, bool>>> share_batches(
    backup::Archive& archive,
    std::pair<WallTime, WallTime> points,
    const backup::RestoreChoice& topics,
    backup::ByteProgress progress
) {
    SEALANE_CO_TRY(const auto earlier, co_await backup::find_point(archive, points.first));
    SEALANE_CO_TRY(const auto later, co_await backup::find_point(archive, points.second));
    SEALANE_CO_TRY(auto before, backup::plan_restore(earlier, topics));
    SEALANE_CO_TRY(auto after, backup::plan_restore(later, topics));
    for (std::size_t i = 0; i < before.topics.size(); ++i)
        narrow_to_first_shared_offsets(before.topics[i].saved, after.topics.at(i).saved);
    SEALANE_CO_TRY(const auto old, co_await first_batch_checksums(archive, before, progress));
    SEALANE_CO_TRY(const auto now, co_await first_batch_checksums(archive, after, progress));
    std::map<std::string, bool> shares;
    for (const auto& [id, checksum] : now)
        if (old.contains(id)) shares[id.topic] = shares[id.topic] || old.at(id) == checksum;
    co_return shares;
}

}  // namespace

Task<Result<std::set<std::string>>> topics_that_lost_records(
    backup::Archive& archive,
    client::ClusterClient& target,
    backup::RestorePlan plan,
    backup::ByteProgress progress
) {
    std::map<TopicPartition, client::StartAt> asked;
    for (const auto& [id, saved] : plan.partitions()) asked[id] = client::StartAt::earliest();
    const auto starts = co_await client::list_offsets(
        target, std::move(asked), false, target.world().now() + kLogStartTimeout
    );
    std::set<std::string> topics;
    for (const auto& [id, start] : starts) {
        SEALANE_CO_CHECK(start);
        if (plan.choice.has_new_offsets && start->offset > Offset(0)) topics.insert(id.topic);
    }
    if (plan.choice.has_new_offsets) co_return topics;
    // A log also begins late if its first offsets were compacted away or are in a listed gap.
    for (backup::PlannedTopic& topic : plan.topics) {
        std::int32_t index = 0;
        for (backup::SavedPartition& saved : topic.saved.partitions)
            saved.end = std::min(saved.end, starts.at({topic.name, PartitionId(index++)})->offset);
    }
    SEALANE_CO_TRY(
        const auto deleted, co_await first_batch_checksums(archive, plan, std::move(progress))
    );
    for (const auto& [id, checksum] : deleted) topics.insert(id.topic);
    co_return topics;
}

Task<Result<backup::FormerTopics>> unrestored_topics(
    backup::Archive& archive,
    const backup::FoundPoint& found,
    const backup::RestoreChoice& choice,
    backup::ByteProgress progress
) {
    backup::FormerTopics shrunken = backup::shrunken_topics(found, choice);
    std::map<std::pair<WallTime, WallTime>, backup::RestoreChoice> by_points;
    for (const auto& [name, former] : shrunken)
        if (former.successor_point > former.last_point)
            by_points[{former.last_point, former.successor_point}].topics.push_back(name);
    for (const auto& [points, topics] : by_points) {
        const auto compared = co_await share_batches(archive, points, topics, progress);
        if (!compared && compared.error().code() != ErrorCode::kCorrupt &&
            compared.error().code() != ErrorCode::kNotFound)
            co_return fail(compared.error());
        std::erase_if(shrunken, [&](const auto& entry) {
            const auto& [name, former] = entry;
            if (std::pair(former.last_point, former.successor_point) != points) return false;
            if (compared && compared->contains(name)) return compared->at(name);
            // After damage or a trim, only the sizes can be compared.
            const auto now = found.point.topics.find(name);
            return now != found.point.topics.end() &&
                   backup::offsets_written(now->second) >= former.offsets;
        });
    }
    co_return shrunken;
}

}  // namespace sealane::topology
