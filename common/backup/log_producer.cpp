#include "common/backup/log_producer.hpp"

#include "common/backup/log_reader.hpp"
#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/producer.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "common/link/record_stream.hpp"

namespace sealane::backup {

using runtime::Task;

namespace {

constexpr Duration kProduceStepTimeout = 150s;

struct ProducedPartition {
    TopicPartition id;
    Offset present;  // the target's end at the start
    Offset next{0};  // the new offset of the next record
    std::set<Offset> untranslated = {};
    std::optional<client::PendingDelivery> last = std::nullopt;
};

std::unexpected<Error> foreign_records_in(const TopicPartition& id) {
    return fail(
        ErrorCode::kTopicAlreadyExists,
        id.to_string() +
            " has other records than this restore wrote, so the restore has stopped. Stop the "
            "topic's producers, save their records, and begin again after --abort; or restore with "
            "--as"
    );
}

class LogProducer {
 public:
    LogProducer(client::ClusterClient& target, const RestorePlan& plan)
        : target_(target),
          plan_(plan),
          producer_(
              target,
              {.codec = kafka::Codec::kLz4, .batch_bytes = 512U << 10U, .request_bytes = 4U << 20U}
          ) {}

    Task<Result<OffsetTranslation>> run(Archive& archive, ByteProgress progress) {
        Status done = co_await find_positions();
        const auto visit = [this](std::vector<StoredRun> runs) { return produce(std::move(runs)); };
        if (done) done = co_await read_logs(archive, plan_, {}, std::move(progress), visit);
        co_await producer_.stop();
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
                SEALANE_CO_TRY(
                    partition.last,
                    co_await producer_.enqueue(
                        partition.id.topic, partition.id.partition, std::move(record), soon()
                    )
                );
            }
        }
        co_return Status{};
    }

    Task<Status> produce(std::vector<StoredRun> runs) {
        for (const StoredRun& run : runs) SEALANE_CO_CHECK(co_await produce_run(run));
        SEALANE_CO_CHECK(co_await producer_.flush(soon()));
        for (auto& [log, partition] : partitions_) {
            if (!partition.last) continue;
            SEALANE_CO_TRY(const client::Delivery last, co_await partition.last->wait(soon()));
            partition.last.reset();
            if (last.offset + 1 != partition.next) co_return foreign_records_in(partition.id);
        }
        co_return Status{};
    }

    client::ClusterClient& target_;
    const RestorePlan& plan_;
    client::Producer producer_;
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
    Archive& archive, client::ClusterClient& target, const RestorePlan& plan, ByteProgress progress
) {
    SEALANE_ASSERT(plan.is_scanned);
    LogProducer producer(target, plan);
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
