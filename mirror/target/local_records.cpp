#include "mirror/target/local_records.hpp"

#include "common/client/consumer.hpp"
#include "common/client/filled_partitions.hpp"
#include "common/kafka/messages/mirror_queries.hpp"
#include "common/link/link_positions.hpp"
#include "common/link/link_topic.hpp"
#include "common/link/link_topic_names.hpp"
#include "common/link/origin_runs.hpp"

#include <algorithm>
#include <functional>

namespace sealane::mirror {

using runtime::Task;

namespace {

// Each run takes at least two offsets, so one page of the offset map covers the sample.
constexpr std::int64_t kSampledOffsets = 1000;
constexpr std::size_t kSampledBytes = 4U << 20U;
constexpr std::int32_t kSampleFetchBytes = 256 << 10;

struct LinkProducers {
    std::set<ProducerId> ids;
    std::optional<Error> refusal;  // the positions of some link may not be read
};

std::vector<std::string> listed_link_topics(const client::ClusterClient& cluster) {
    std::vector<std::string> names = cluster.metadata().topic_names();
    std::erase_if(names, std::not_fn(client::is_link_topic));
    return names;
}

// Fails if `listed` may lack the positions of some link. Metadata omits the topics that no ACL
// allows, but it refuses such a name even if no topic has it.
Task<Status> check_all_links_listed(
    client::ClusterClient& cluster, std::vector<std::string> listed, Instant deadline
) {
    const std::set prefix{kafka::positions_topic_of("")};
    SEALANE_CO_CHECK(co_await cluster.refresh(prefix, deadline));
    if (cluster.metadata().topic_error(*prefix.begin()) == ErrorCode::kTopicAuthorizationFailed)
        co_return fail(ErrorCode::kTopicAuthorizationFailed, "the positions of the links");
    SEALANE_CO_CHECK(co_await cluster.refresh_all(deadline));
    if (listed_link_topics(cluster) != listed)
        co_return fail(ErrorCode::kBusy, "the links of the target cluster have just changed");
    co_return Status{};
}

// Links write into Apache Kafka in transactions, or with the producer IDs that their positions
// name.
Task<Result<LinkProducers>> read_link_producers(client::ClusterClient& cluster, Instant deadline) {
    SEALANE_CO_CHECK(co_await cluster.refresh_all(deadline));
    const std::vector<std::string> names = listed_link_topics(cluster);
    LinkProducers producers;
    const auto note = [&producers](const kafka::Record& record) -> Status {
        kafka::LinkPositions one;
        SEALANE_CHECK(one.apply(record));
        for (const auto& [origin, position] : one.positions)
            producers.ids.insert({position.written.producer, position.intent.producer});
        return {};
    };
    for (const std::string& name : names) {
        Offset next{0};
        const Status read =
            co_await client::read_on(cluster, {name, PartitionId(0)}, next, note, deadline);
        if (!read && read.error().code() != ErrorCode::kTopicAuthorizationFailed)
            co_return fail(read.error());
        if (!read) producers.refusal = read.error();
    }
    producers.ids.erase(kNoProducerId);
    co_return producers;
}

// Of the batches that clients can have written, those that no link can have written.
std::vector<Offset> unexplained_batches(
    const client::FetchedPartition& fetched,
    LinkRecords links,
    const std::set<ProducerId>& link_producers,
    client::OffsetSpan sample
) {
    std::vector<Offset> offsets;
    for (const kafka::RecordBatch& batch : fetched.batches) {
        const bool is_of_link =
            links == LinkRecords::kInTransactions &&
            (batch->is_transactional() || link_producers.contains(batch->producer_id()));
        if (!batch->is_control() && !is_of_link && batch->base_offset() < sample.end)
            offsets.push_back(std::max(batch->base_offset(), sample.start));
    }
    return offsets;
}

Task<Result<bool>> are_all_in_runs(
    client::ClusterClient& cluster,
    TopicPartition partition,
    std::vector<Offset> offsets,
    Instant deadline
) {
    using Run = kafka::MirrorRunsResponse::Run;
    const kafka::MirrorRunsRequest request{
        partition.topic, partition.partition, {}, offsets.front()
    };
    SEALANE_CO_TRY(const auto answer, co_await client::request_runs(cluster, request, deadline));
    co_return std::ranges::all_of(offsets, [&answer](Offset offset) {
        return std::ranges::any_of(answer.runs, [offset](const Run& run) {
            const std::int64_t count = run.source_end_offset - run.source_base_offset;
            return run.target_base_offset <= offset && offset < run.target_base_offset + count;
        });
    });
}

Task<Result<bool>> find_local_record(
    client::ClusterClient& cluster,
    client::Consumer& consumer,
    std::map<TopicPartition, client::OffsetSpan> samples,
    LinkRecords links,
    Instant deadline
) {
    LinkProducers link_producers;
    if (links == LinkRecords::kInTransactions && !samples.empty()) {
        SEALANE_CO_TRY(link_producers, co_await read_link_producers(cluster, deadline));
    }
    std::map<TopicPartition, std::size_t> bytes;
    while (!samples.empty()) {
        SEALANE_CO_TRY(const auto fetched, co_await consumer.poll_batches(deadline));
        if (!fetched)
            co_return fail(
                ErrorCode::kDeadlineExceeded, "reading " + samples.begin()->first.to_string()
            );
        if (fetched->error) co_return fail(*fetched->error);
        const TopicPartition& partition = fetched->partition;
        const client::OffsetSpan sample = samples.at(partition);
        std::vector<Offset> offsets =
            unexplained_batches(*fetched, links, link_producers.ids, sample);
        if (!offsets.empty()) {
            if (link_producers.refusal) co_return fail(*link_producers.refusal);
            if (links != LinkRecords::kInRuns) co_return true;
            SEALANE_CO_TRY(
                const bool mapped,
                co_await are_all_in_runs(cluster, partition, std::move(offsets), deadline)
            );
            if (!mapped) co_return true;
        }
        bytes[partition] += fetched->bytes;
        if (fetched->next < sample.end && bytes[partition] < kSampledBytes) continue;
        consumer.unassign(partition);
        samples.erase(partition);
    }
    co_return false;
}

}  // namespace

Task<Result<bool>> has_local_records(
    client::ClusterClient& cluster, client::TopicInfo topic, LinkRecords links, Instant deadline
) {
    std::vector<std::string> listed = listed_link_topics(cluster);
    std::vector<client::TopicInfo> topics{std::move(topic)};
    SEALANE_CO_TRY(
        auto samples, co_await client::filled_partitions(cluster, std::move(topics), deadline)
    );
    client::ConsumerOptions options;
    options.partition_fetch_bytes = kSampleFetchBytes;
    options.buffer_bytes = kSampledBytes;
    options.ranges = 1;
    client::Consumer consumer(cluster, options);
    for (auto& [partition, sample] : samples) {
        sample.start = std::max(sample.start, Offset(sample.end.value - kSampledOffsets));
        consumer.assign(partition, client::StartAt::at(sample.start));
    }
    auto found = co_await find_local_record(cluster, consumer, std::move(samples), links, deadline);
    co_await consumer.stop();
    if (found && *found && links != LinkRecords::kInRuns)
        SEALANE_CO_CHECK(co_await check_all_links_listed(cluster, std::move(listed), deadline));
    co_return found;
}

}  // namespace sealane::mirror
