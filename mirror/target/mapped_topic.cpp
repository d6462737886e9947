#include "mirror/target/mapped_topic.hpp"

#include "common/client/consumer.hpp"
#include "common/client/filled_partitions.hpp"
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

Task<Result<std::optional<std::string>>> find_mapped(
    client::ClusterClient& cluster, std::vector<client::TopicInfo> topics, Instant deadline
) {
    SEALANE_CO_TRY(
        auto left, co_await client::filled_partitions(cluster, std::move(topics), deadline)
    );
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
