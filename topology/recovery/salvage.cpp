#include "topology/recovery/salvage.hpp"

#include "common/client/admin.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "topology/recovery/record_stream.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kBatchBytes = 256U << 10U;
constexpr Duration kTransactionTimeout = 60s;
constexpr Duration kLookAtSalvage = 50ms;

std::string salvage_name(std::string_view wreck) {
    return "salvage." + std::string(wreck);
}

Result<BufferSlice> batch_of(kafka::RecordBatchBuilder builder) {
    SEALANE_TRY(const auto batch, std::move(builder).build());
    return batch.bytes();
}

Result<BufferSlice> batch_of(const kafka::Record& record) {
    kafka::RecordBatchBuilder builder({});
    (void)builder.add(record);  // the first is always taken
    return batch_of(std::move(builder));
}

// The id that the old writer's topic has now; nothing: there is none.
Task<Result<std::optional<Uuid>>> id_now(
    client::ClusterClient& cluster, std::string topic, Instant deadline
) {
    client::Admin admin(cluster);
    const auto found = co_await admin.describe_topic(std::move(topic), deadline);
    if (found) co_return std::optional(found->id);
    if (found.error().code() == ErrorCode::kUnknownTopicOrPartition)
        co_return std::optional<Uuid>();
    co_return fail(found.error());
}

// The new writer aborts what was open at `end` when it has taken over; until then nobody can tell
// what that is. Its last stable offset.
Task<Result<Offset>> when_all_ended(
    client::ClusterClient& new_writer, TopicPartition partition, Offset end, Instant deadline
) {
    const auto latest = client::StartAt::latest();
    while (true) {
        SEALANE_CO_TRY(
            const auto stable,
            co_await client::list_offset(new_writer, partition, latest, deadline, true)
        );
        if (stable.offset >= end) co_return stable.offset;
        if (new_writer.world().now() + kLookAtSalvage >= deadline)
            co_return fail(
                ErrorCode::kDeadlineExceeded, "a transaction is open in " + partition.to_string()
            );
        if (!co_await new_writer.pause(kLookAtSalvage)) co_return fail(Error::stopped());
    }
}

// The transactions that were open at `end`, where the new writer's own records begin.
Task<Result<std::map<ProducerId, Offset>>> unended_at(
    client::ClusterClient& new_writer, TopicPartition partition, Offset end, Instant deadline
) {
    std::map<ProducerId, Offset> unended;
    SEALANE_CO_TRY(
        const Offset stable, co_await when_all_ended(new_writer, partition, end, deadline)
    );
    if (stable == end) co_return unended;
    client::Consumer consumer(new_writer, {.isolation = client::Isolation::kReadCommitted});
    consumer.assign(partition, client::StartAt::at(end));
    const auto fetched = co_await consumer.poll_batches(deadline);
    co_await consumer.stop();
    if (!fetched) co_return fail(fetched.error());
    if (!*fetched) co_return fail(ErrorCode::kDeadlineExceeded, "reading " + partition.to_string());
    // Where retention has passed the place, nobody can tell any more.
    if ((*fetched)->error && (*fetched)->error->code() != ErrorCode::kOffsetOutOfRange)
        co_return fail(*(*fetched)->error);
    for (const auto& aborted : (*fetched)->aborted)
        if (aborted.first_offset < end) unended.emplace(aborted.producer_id, aborted.first_offset);
    co_return unended;
}

}  // namespace

Offset SalvagePart::begin() const {
    Offset first = from;
    for (const auto& [producer, start] : unended) first = std::min(first, start);
    return first;
}

bool SalvagePart::holds(const client::ConsumerRecord& record) const {
    if (record.record.offset >= from) return true;
    const auto open = unended.find(record.producer);
    return open != unended.end() && record.record.offset >= open->second;
}

Task<Result<std::vector<SalvagePart>>> find_salvage(
    client::ClusterClient& old_writer,
    client::ClusterClient& new_writer,
    std::vector<kafka::MirrorLinkEnd> ends,
    std::vector<kafka::MirrorLinkTopic> topics,
    Instant deadline
) {
    std::vector<SalvagePart> parts;
    std::map<TopicPartition, client::StartAt> firsts;
    std::map<TopicPartition, client::StartAt> lasts;
    for (const kafka::MirrorLinkTopic& topic : topics) {
        SEALANE_CO_TRY(const auto id, co_await id_now(old_writer, topic.source_topic, deadline));
        if (id != topic.source_topic_id) continue;
        for (const kafka::MirrorLinkEnd& end : ends) {
            if (end.topic != topic.target_topic) continue;
            const TopicPartition partition{topic.source_topic, end.partition_index};
            parts.push_back({partition, *id, end.end_offset, end.end_offset});
            firsts.emplace(partition, client::StartAt::earliest());
            lasts.emplace(partition, client::StartAt::latest());
        }
    }
    const auto starts = co_await client::list_offsets(old_writer, firsts, false, deadline);
    const auto stable = co_await client::list_offsets(old_writer, lasts, true, deadline);
    for (SalvagePart& part : parts) {
        const auto& start = starts.at(part.partition);
        const auto& end = stable.at(part.partition);
        if (!start || !end) co_return fail(start ? end.error() : start.error());
        part.from = std::max(part.from, start->offset);
        part.to = end->offset;
    }
    std::erase_if(parts, [](const SalvagePart& part) { return part.from >= part.to; });
    for (SalvagePart& part : parts) {
        SEALANE_CO_TRY(
            part.unended, co_await unended_at(new_writer, part.partition, part.from, deadline)
        );
        for (auto& [producer, first] : part.unended)
            first = std::max(first, starts.at(part.partition)->offset);
    }
    co_return parts;
}

Task<Status> read_salvage(
    client::ClusterClient& old_writer, SalvagePart part, SalvageVisitor visit, Duration patience
) {
    RecordStream records(
        old_writer, part.partition, part.begin(), part.to, client::Isolation::kReadCommitted
    );
    Status status{};
    while (status) {
        auto next = co_await records.next(old_writer.world().now() + patience);
        if (!next) status = fail(next.error());
        if (!next || !*next) break;
        if (part.holds(**next)) visit(**next);
    }
    co_await records.stop();
    co_return status;
}

SalvageWriter::SalvageWriter(
    client::ClusterClient& old_writer, client::ClusterClient& new_writer, std::string_view wreck
)
    : old_writer_(old_writer),
      new_writer_(new_writer),
      reader_(new_writer, salvage_name(wreck)),
      producer_(new_writer, "sealane-" + salvage_name(wreck), kTransactionTimeout) {}

Task<Status> SalvageWriter::make_topic(Instant deadline) {
    SEALANE_CO_TRY(const bool there, co_await reader_.exists(deadline));
    if (there) co_return Status{};
    client::Admin admin(new_writer_);
    client::NewTopic topic;
    topic.name = reader_.partition().topic;
    topic.partitions = 1;
    topic.configs = {{"cleanup.policy", "compact"}};
    const Status made = co_await admin.create_topic(std::move(topic), deadline);
    if (made || made.error().code() == ErrorCode::kTopicAlreadyExists) co_return Status{};
    co_return made;
}

Task<Status> SalvageWriter::join(Instant deadline) {
    SEALANE_CO_CHECK(co_await make_topic(deadline));
    SEALANE_CO_CHECK(co_await producer_.begin_anew(deadline));
    // A word of our own, behind everything that was committed before.
    const kafka::LinkOwner me{new_writer_.world().random_uuid(), 0};
    SEALANE_CO_TRY(const auto word, kafka::owner_record(me, new_writer_.world().wall()));
    SEALANE_CO_TRY(BufferSlice batch, batch_of(word));
    std::vector<client::TransactionalProducer::Batches> parts;
    parts.push_back({reader_.partition(), {batch}});
    SEALANE_CO_TRY(const auto written, co_await producer_.write(std::move(parts), deadline));
    if (written.front().error) co_return fail(*written.front().error);
    SEALANE_CO_CHECK(co_await producer_.commit(deadline));
    co_return co_await reader_.read_to(me, deadline);
}

kafka::MirrorOrigin SalvageWriter::origin_of(const SalvagePart& part) const {
    return {
        old_writer_.metadata().cluster_id(),
        part.topic_id,
        part.partition.topic,
        part.partition.partition
    };
}

Task<Status> SalvageWriter::commit(SalvagePart part, Bunch bunch, Instant deadline) {
    kafka::LinkPosition position;
    position.target_topic = bunch.topic;
    position.next = bunch.next;
    SEALANE_CO_TRY(
        const auto record,
        kafka::position_record(origin_of(part), position, new_writer_.world().wall())
    );
    SEALANE_CO_TRY(BufferSlice kept, batch_of(record));
    std::vector<client::TransactionalProducer::Batches> parts;
    parts.push_back({reader_.partition(), {kept}});
    if (bunch.batch)
        parts.push_back({{bunch.topic, part.partition.partition}, {*std::move(bunch.batch)}});
    SEALANE_CO_TRY(const auto written, co_await producer_.write(std::move(parts), deadline));
    for (const auto& one : written)
        if (one.error) co_return fail(*one.error);
    co_return co_await producer_.commit(deadline);
}

Task<Result<std::int64_t>> SalvageWriter::write(
    SalvagePart part, std::string topic, Duration patience
) {
    const auto& known = reader_.positions().positions;
    const auto before = known.find(origin_of(part));
    Offset first = part.begin();
    if (before != known.end()) first = std::max(first, before->second.next);
    if (first >= part.to) co_return 0;
    RecordStream records(
        old_writer_, part.partition, first, part.to, client::Isolation::kReadCommitted
    );
    const kafka::BatchOptions options{.codec = kafka::Codec::kLz4, .size_limit = kBatchBytes};
    kafka::RecordBatchBuilder builder(options);
    std::int64_t count = 0;
    Status status{};
    for (bool more = true; more && status;) {
        const Instant limit = new_writer_.world().now() + patience;
        auto next = co_await records.next(limit);
        if (!next) {
            status = fail(next.error());
            break;
        }
        more = next->has_value();
        if (more && !part.holds(**next)) continue;
        const bool taken = more && builder.add((**next).record);
        if (taken) ++count;
        if (taken) continue;
        const Offset until = more ? (**next).record.offset : part.to;
        std::optional<BufferSlice> full;
        if (!builder.empty()) {
            auto batch = batch_of(std::exchange(builder, kafka::RecordBatchBuilder(options)));
            if (!batch) status = fail(batch.error());
            if (batch) full = *std::move(batch);
        }
        if (status) status = co_await commit(part, {topic, std::move(full), until}, limit);
        if (more && status && builder.add((**next).record)) ++count;
    }
    co_await records.stop();
    if (!status) co_return fail(status.error());
    co_return count;
}

}  // namespace sealane::topology
