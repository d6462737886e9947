#include "common/backup/log_producer.hpp"

#include "common/backup/log_reader.hpp"
#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/link/record_stream.hpp"
#include "common/runtime/at_once.hpp"

namespace sealane::backup {

using runtime::Task;

namespace {

constexpr Duration kProduceStepTimeout = 150s;
constexpr std::size_t kUnsentRestoreBytes = 32U << 20U;

struct ProducedPartition {
    TopicPartition id;
    Offset present;  // the target's end at the start
    Offset next{0};  // the new offset of the next record
    std::set<Offset> untranslated = {};
    std::map<Offset, kafka::RecordBatchBuilder> unsent = {};  // by first offset
};

class LogProducer {
 public:
    LogProducer(client::ClusterClient& target, RestoreWriter& writer, const RestorePlan& plan)
        : target_(target), plan_(plan), writer_(writer) {}

    Task<Result<OffsetTranslation>> run(Archive& archive, ByteProgress progress) {
        Status done = co_await find_positions();
        const auto visit = [this](std::vector<StoredRun> runs) { return produce(std::move(runs)); };
        if (done) done = co_await read_logs(archive, plan_, {}, std::move(progress), visit);
        if (!done && done.error().code() == ErrorCode::kTopicAlreadyExists)
            SEALANE_CO_CHECK(co_await writer_.check_claim(soon()));
        SEALANE_CO_CHECK(done);
        for (auto& [log, partition] : partitions_) {
            if (partition.next < partition.present) co_return foreign_records_in(partition.id);
            translate_up_to(partition, Offset(INT64_MAX));
        }
        co_return std::move(translation_);
    }

 private:
    [[nodiscard]] Instant soon() const { return target_.world().now() + kProduceStepTimeout; }

    Task<Status> find_positions() {
        const auto saved = plan_.partitions();
        std::map<TopicPartition, client::StartAt> asked;
        for (const auto& [id, one] : saved) asked[id] = client::StartAt::latest();
        for (const auto& [id, end] : co_await client::list_offsets(target_, asked, false, soon())) {
            SEALANE_CO_CHECK(end);
            partitions_.emplace(saved.at(id).log, ProducedPartition{id, end->offset});
        }
        for (const SavedGroup& group : plan_.groups)
            for (const SavedOffset& offset : group.offsets)
                if (const auto found = saved.find({offset.topic, offset.partition});
                    found != saved.end())
                    partitions_.at(found->second.log).untranslated.insert(offset.offset);
        co_return Status{};
    }

    // A group continues with the first restored record at or after its offset.
    void translate_up_to(ProducedPartition& partition, Offset source) {
        std::set<Offset>& waiting = partition.untranslated;
        for (; !waiting.empty() && *waiting.begin() <= source; waiting.erase(waiting.begin()))
            translation_[partition.id][*waiting.begin()] = partition.next;
    }

    // Any record of another producer would have shifted the last one.
    Task<Status> check_last_present(
        const ProducedPartition& partition, const kafka::Record& wanted
    ) {
        client::RecordStream stream(
            target_, partition.id, partition.present - 1, partition.present
        );
        const auto found = co_await stream.next(soon());
        co_await stream.stop();
        SEALANE_CO_CHECK(found);
        if (*found && has_same_content((*found)->record, wanted)) co_return Status{};
        co_return foreign_records_in(partition.id);
    }

    Task<Status> produce_run(const StoredRun& run) {
        ProducedPartition& partition = partitions_.at(run.log);
        SEALANE_CO_TRY(
            const auto batches, kafka::split_batches(run.batches, kafka::Truncation::kIsError)
        );
        for (const kafka::RecordBatch& batch : batches) {
            if (batch->is_control()) continue;
            SEALANE_CO_TRY(auto records, kafka::read_records(batch));
            for (kafka::Record& record : records) {
                if (record.offset < run.from || record.offset >= run.to) continue;
                translate_up_to(partition, record.offset);
                partition.next = partition.next + 1;
                if (partition.next == partition.present)
                    SEALANE_CO_CHECK(co_await check_last_present(partition, record));
                if (partition.next <= partition.present) continue;
                if (unsent_bytes_ >= kUnsentRestoreBytes) SEALANE_CO_CHECK(co_await flush());
                add(partition, std::move(record));
            }
        }
        co_return Status{};
    }

    void add(ProducedPartition& partition, kafka::Record record) {
        if (record.timestamp.ms < 0) record.timestamp = target_.world().wall();
        if (!partition.unsent.empty()) {
            kafka::RecordBatchBuilder& last = partition.unsent.rbegin()->second;
            const std::size_t before = last.size();
            const bool fits = last.add(record);
            unsent_bytes_ += last.size() - before;
            if (fits) return;
        }
        const Offset offset = partition.next - 1;
        kafka::RecordBatchBuilder& fresh =
            partition.unsent.emplace(offset, writer_.batch_at(offset)).first->second;
        (void)fresh.add(record);  // the first record always fits
        unsent_bytes_ += fresh.size();
    }

    Task<Status> send(ProducedPartition& partition) {
        auto unsent = std::exchange(partition.unsent, {});
        for (auto& [offset, builder] : unsent) {
            SEALANE_CO_TRY(const kafka::RecordBatch batch, std::move(builder).build());
            SEALANE_CO_CHECK(co_await writer_.append(partition.id, offset, batch, soon()));
        }
        co_return Status{};
    }

    Task<Status> flush() {
        unsent_bytes_ = 0;
        Status all = co_await writer_.check_claim(soon());
        std::vector<ProducedPartition*> waiting;
        for (auto& [log, partition] : partitions_)
            if (!partition.unsent.empty()) waiting.push_back(&partition);
        const auto send_one = [&](ProducedPartition* partition) -> Task<void> {
            if (!all) co_return;
            const Status sent = co_await send(*partition);
            if (all) all = sent;
        };
        co_await runtime::for_each_at_once<ProducedPartition*>(target_.world(), waiting, send_one);
        co_return all;
    }

    Task<Status> produce(std::vector<StoredRun> runs) {
        for (const StoredRun& run : runs) SEALANE_CO_CHECK(co_await produce_run(run));
        co_return co_await flush();
    }

    client::ClusterClient& target_;
    const RestorePlan& plan_;
    RestoreWriter& writer_;
    std::size_t unsent_bytes_ = 0;
    std::map<Uuid, ProducedPartition> partitions_;  // by log
    OffsetTranslation translation_;
};

// The restore has written a record at every offset below `end`.
Task<Status> check_produced_log(
    client::RangeReader& reader,
    Offset end,
    bool may_have_holes,
    std::int64_t& bytes,
    const ByteProgress& progress
) {
    std::int64_t records = 0;
    while (!reader.at_end()) {
        const auto fetched = co_await reader.fetch(kProduceStepTimeout);
        if (!fetched && fetched.error().code() == ErrorCode::kOffsetOutOfRange)
            co_return fail(
                ErrorCode::kOffsetOutOfRange, "retention or a client has deleted restored records"
            );
        SEALANE_CO_CHECK(fetched);
        for (const kafka::RecordBatch& batch : fetched->batches) {
            if (batch->base_offset() >= end) break;
            if (batch->timestamp_type() != kafka::TimestampType::kCreateTime)
                co_return fail(
                    ErrorCode::kOffsetOutOfRange,
                    "message.timestamp.type was changed and has replaced restored timestamps"
                );
            records += batch->record_count();
            bytes += std::ssize(batch.bytes().view());
        }
        SEALANE_CO_CHECK(progress(bytes));
    }
    if (may_have_holes || records == end.value) co_return Status{};
    co_return fail(
        ErrorCode::kOffsetOutOfRange,
        concat("compaction has deleted ", end.value - records, " restored records")
    );
}

}  // namespace

bool has_same_content(const kafka::Record& restored, const kafka::Record& original) {
    return restored.key == original.key && restored.value == original.value &&
           restored.headers == original.headers &&
           (restored.timestamp == original.timestamp || original.timestamp.ms < 0);
}

Task<Result<OffsetTranslation>> produce_logs(
    Archive& archive,
    client::ClusterClient& target,
    RestoreWriter& writer,
    const RestorePlan& plan,
    ByteProgress progress
) {
    SEALANE_ASSERT(plan.is_scanned);
    LogProducer producer(target, writer, plan);
    co_return co_await producer.run(archive, std::move(progress));
}

Task<Status> check_produced_logs(
    client::ClusterClient& target, const RestorePlan& plan, ByteProgress progress
) {
    std::set<std::string> compacted;
    for (const PlannedTopic& topic : plan.topics)
        if (saved_setting(topic.saved, "cleanup.policy").contains("compact"))
            compacted.insert(topic.name);
    std::map<TopicPartition, client::StartAt> asked;
    for (const auto& [id, saved] : plan.partitions()) asked[id] = client::StartAt::latest();
    const auto ends = co_await client::list_offsets(
        target, std::move(asked), false, target.world().now() + kProduceStepTimeout
    );
    std::int64_t bytes = 0;
    for (const auto& [id, end] : ends) {
        SEALANE_CO_CHECK(end);
        client::RangeReader reader(
            target, id, Offset(0), end->offset, client::Isolation::kReadUncommitted
        );
        const Status intact = co_await check_produced_log(
            reader, end->offset, compacted.contains(id.topic), bytes, progress
        );
        co_await reader.stop();
        if (!intact) co_return fail(intact.error().in(id.to_string()));
    }
    co_return Status{};
}

}  // namespace sealane::backup
