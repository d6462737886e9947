#include "topology/recovery/replay_writer.hpp"

#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/salvage_producer.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/link/link_topic_names.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kRecordOverhead = 32;  // at most, for a record or a header
constexpr std::size_t kReplayTransactionBytes = 1U << 20U;
constexpr Duration kReplayTransactionTimeout = 60s;

Result<BufferSlice> replay_batch(const std::vector<kafka::Record>& records) {
    kafka::RecordBatchBuilder builder({.codec = kafka::Codec::kLz4});
    for (const kafka::Record& record : records)
        if (!builder.add(record)) return fail(ErrorCode::kOutOfBounds, "the batch is too large");
    SEALANE_TRY(const auto batch, std::move(builder).build());
    return batch.bytes();
}

}  // namespace

std::size_t encoded_size_bound(const kafka::Record& record) {
    const auto size = [](const std::optional<BufferSlice>& bytes) {
        return bytes ? bytes->size() : 0;
    };
    std::size_t bound = kRecordOverhead + size(record.key) + size(record.value);
    for (const kafka::RecordHeader& header : record.headers)
        bound += kRecordOverhead + header.key.size() + size(header.value);
    return bound;
}

bool refuses_records(ErrorCode code) {
    return code == ErrorCode::kInvalidRecord || code == ErrorCode::kMessageTooLarge ||
           code == ErrorCode::kInvalidTimestamp;
}

ReplayWriter::ReplayWriter(client::ClusterClient& primary, std::string failover, Duration patience)
    : primary_(primary),
      failover_(std::move(failover)),
      patience_(patience),
      producer_(
          primary,
          std::string(config::kSalvageProducerPrefix) + failover_,
          kReplayTransactionTimeout
      ),
      lock_(primary.world().waits()) {}

Task<Status> ReplayWriter::join(SalvageJournal& journal) {
    const auto turn = co_await lock_.take();
    if (!std::exchange(has_joined_, true)) health_ = co_await fence_and_read(journal);
    co_return health_;
}

Task<Status> ReplayWriter::fence_and_read(SalvageJournal& journal) {
    client::NewTopic topic;
    topic.name = client::salvage_journal_topic(failover_);
    topic.partitions = 1;
    topic.configs = {
        {"cleanup.policy", "delete"}, {"retention.ms", "-1"}, {"retention.bytes", "-1"}
    };
    client::Admin admin(primary_);
    const Status made = co_await admin.create_topic(std::move(topic), deadline());
    if (!made && made.error().code() != ErrorCode::kTopicAlreadyExists) co_return made;
    // Kafka lists a new topic before its leader serves it.
    const TopicPartition log{client::salvage_journal_topic(failover_), PartitionId(0)};
    SEALANE_CO_CHECK(
        co_await client::list_offset(primary_, log, client::StartAt::latest(), deadline())
    );
    SEALANE_CO_CHECK(co_await abort());
    // The empty entry puts this run's producer id into the journal.
    SEALANE_CO_CHECK(co_await write({}, {}));
    SEALANE_CO_CHECK(co_await commit());
    co_return co_await read_salvage_journal(
        primary_, failover_, JournalExtent::kAll, journal, patience_
    );
}

Task<Result<Offset>> ReplayWriter::write(
    SalvagedLog log, const std::vector<kafka::Record>& records
) {
    Part part{std::move(log), records};
    SEALANE_CO_CHECK(co_await write_parts({&part}));
    if (part.outcome) co_return fail(part.outcome->error());
    co_return part.first_offset;
}

Task<Status> ReplayWriter::write_and_commit(
    SalvagedLog log, const std::vector<kafka::Record>& records, OffsetSet left_out
) {
    Part own{std::move(log), records, std::move(left_out)};
    waiting_.push_back(&own);
    const auto turn = co_await lock_.take();
    while (!own.outcome) {
        const std::vector<Part*> parts = take_waiting();
        if (health_) health_ = co_await commit_parts(parts);
        for (Part* part : parts)
            if (!part->outcome || !health_) part->outcome = health_;
    }
    co_return *own.outcome;
}

std::vector<ReplayWriter::Part*> ReplayWriter::take_waiting() {
    std::vector<Part*> parts;
    std::size_t records = 0;
    for (std::size_t bytes = 0; !waiting_.empty() && bytes < kReplayTransactionBytes;) {
        Part* const part = waiting_.front();
        records += part->records.size();
        if (records > kReplayBatchRecords && !parts.empty()) break;
        for (const kafka::Record& record : part->records) bytes += encoded_size_bound(record);
        parts.push_back(part);
        waiting_.pop_front();
    }
    return parts;
}

Task<Status> ReplayWriter::commit_parts(std::vector<Part*> parts) {
    const auto is_refused = [](const Part* part) { return part->outcome.has_value(); };
    while (!parts.empty()) {
        const Status written = co_await write_parts(parts);
        if (written && std::erase_if(parts, is_refused) == 0) co_return co_await commit();
        // An open transaction would block the partitions' read_committed consumers.
        const Status aborted = co_await abort();
        SEALANE_CO_CHECK(written);
        SEALANE_CO_CHECK(aborted);
    }
    co_return Status{};
}

Task<Status> ReplayWriter::write_parts(std::vector<Part*> parts) {
    std::vector<kafka::Record> entries;
    for (const Part* part : parts) {
        OffsetSet offsets;
        for (const kafka::Record& record : part->records)
            offsets.add(record.offset, record.offset + 1);
        entries.push_back(
            salvage_journal_entry(part->log, offsets, primary_.world().wall(), part->left_out)
        );
    }
    std::erase_if(parts, [](const Part* part) { return part->records.empty(); });
    SEALANE_CO_TRY(const auto journal, replay_batch(entries));
    std::vector<client::TransactionalProducer::Batches> batches;
    batches.push_back({{client::salvage_journal_topic(failover_), PartitionId(0)}, {journal}});
    for (const Part* part : parts) {
        SEALANE_CO_TRY(const auto batch, replay_batch(part->records));
        batches.push_back({part->log.partition, {batch}});
    }
    SEALANE_CO_TRY(const auto written, co_await producer_.write(std::move(batches), deadline()));
    if (written.front().error) co_return fail(*written.front().error);
    for (std::size_t i = 0; i < parts.size(); ++i) {
        const auto& [offsets, error] = written[i + 1];
        if (error && !refuses_records(error->code())) co_return fail(*error);
        if (error) parts[i]->outcome = Status(fail(*error));
        if (!offsets.empty()) parts[i]->first_offset = offsets.front();
    }
    co_return Status{};
}

}  // namespace sealane::topology
