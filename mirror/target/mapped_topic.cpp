#include "mirror/target/mapped_topic.hpp"

#include "common/client/consumer.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/records/mirror_run.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

// Enough for the first batches of a partition.
constexpr std::int32_t kGlance = 64 << 10;

bool announces_runs(const client::FetchedPartition& fetched) {
    return std::ranges::any_of(fetched.batches, [](const kafka::RecordBatch& batch) {
        const auto run = kafka::run_announced_by(batch.view());
        return run && *run;
    });
}

}  // namespace

Task<Result<std::map<TopicPartition, OffsetSpan>>> filled_partitions(
    client::ClusterClient& cluster, std::vector<client::TopicInfo> topics, Instant deadline
) {
    std::set<TopicPartition> partitions;
    for (const client::TopicInfo& topic : topics)
        for (const client::PartitionInfo& partition : topic.partitions)
            partitions.insert({topic.name, partition.id});
    co_return co_await filled_partitions(cluster, std::move(partitions), deadline);
}

Task<Result<std::map<TopicPartition, OffsetSpan>>> filled_partitions(
    client::ClusterClient& cluster, std::set<TopicPartition> partitions, Instant deadline
) {
    std::map<TopicPartition, client::StartAt> first;
    for (const TopicPartition& partition : partitions)
        first.emplace(partition, client::StartAt::earliest());
    auto last = first;
    for (auto& [partition, place] : last) place = client::StartAt::latest();
    const auto starts = co_await client::list_offsets(cluster, std::move(first), false, deadline);
    const auto ends = co_await client::list_offsets(cluster, std::move(last), false, deadline);
    std::map<TopicPartition, OffsetSpan> filled;
    for (const auto& [partition, end] : ends) {
        const auto& start = starts.at(partition);
        if (!start || !end)
            co_return fail((!start ? start.error() : end.error()).in(partition.to_string()));
        if (start->offset < end->offset)
            filled.emplace(partition, OffsetSpan{start->offset, end->offset});
    }
    co_return filled;
}

Task<Result<std::optional<std::string>>> find_mapped(
    client::ClusterClient& cluster, std::vector<client::TopicInfo> topics, Instant deadline
) {
    SEALANE_CO_TRY(auto left, co_await filled_partitions(cluster, std::move(topics), deadline));
    client::ConsumerOptions options;
    options.partition_fetch_bytes = kGlance;
    options.ranges = 1;
    client::Consumer consumer(cluster, options);
    for (const auto& [partition, span] : left)
        consumer.assign(partition, client::StartAt::at(span.start));
    Result<std::optional<std::string>> found;
    while (found && !*found && !left.empty()) {
        const auto fetched = co_await consumer.poll_batches(deadline);
        if (!fetched) {
            found = fail(fetched.error());
        } else if (!*fetched) {
            found =
                fail(ErrorCode::kDeadlineExceeded, "reading " + left.begin()->first.to_string());
        } else if ((*fetched)->error) {
            found = fail(*(*fetched)->error);
        } else {
            if (announces_runs(**fetched)) found = (*fetched)->partition.topic;
            consumer.unassign((*fetched)->partition);
            left.erase((*fetched)->partition);
        }
    }
    co_await consumer.stop();
    co_return found;
}

}  // namespace sealane::mirror
