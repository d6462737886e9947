#include "common/backup/log_loader.hpp"

#include "common/backup/log_reader.hpp"
#include "common/base/crc32c.hpp"
#include "common/base/endian.hpp"
#include "common/base/text.hpp"
#include "common/base/tier_setting.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/batch_patch.hpp"

#include <algorithm>
#include <deque>

namespace sealane::backup {
namespace {

using kafka::MirrorAppendRequest;
using runtime::Task;

constexpr std::size_t kLoadRequestBytes = 8U << 20U;
constexpr std::size_t kJoinedRunBytes = 1U << 20U;
// The partitions are divided among so many connections to each leader, so that it receives the
// records of some while it flushes those of others.
constexpr std::size_t kLoadLanes = 6;
constexpr Duration kLoadRequestTimeout = 30s;
constexpr Duration kLoadWithoutProgress = 60s;
// The target may first have to upload a whole segment.
constexpr Duration kTieredLoadWithoutProgress = 15min;
// After that, a link that a broker does not know has been deleted.
constexpr Duration kLoadLinkKnownWithin = 5s;

struct LoadedPartition {
    TopicPartition id;  // in the target
    kafka::MirrorOrigin origin;
    SavedPartition saved;
    bool is_renamed = false;
    Offset position = kNoOffset;           // the target's durable log end; -1: its log is empty
    std::deque<BufferSlice> waiting = {};  // runs of whole batches

    [[nodiscard]] bool has_work() const {
        return !waiting.empty() ||
               (saved.start == saved.end && saved.end > Offset(0) && position < saved.end);
    }
};

// A batch without records, as compaction leaves them. It makes a log end at `end`, so that new
// records do not get the offsets of lost ones.
BufferSlice empty_batch_before(Offset end, LeaderEpoch epoch, WallTime time) {
    namespace layout = kafka::batch_layout;
    MutableBuffer batch(layout::kHeaderSize);
    std::ranges::fill(batch.view(), std::byte{0});
    std::byte* const out = batch.data();
    store_be(out + layout::kBaseOffset, end.value - 1);
    store_be(out + layout::kLength, layout::kMinLength);
    store_be(out + layout::kLeaderEpoch, epoch.value);
    store_be(out + layout::kMagic, kafka::kBatchMagic);
    store_be(out + layout::kBaseTimestamp, time.ms);
    store_be(out + layout::kMaxTimestamp, time.ms);
    store_be(out + layout::kProducerId, kNoProducerId.value);
    store_be(out + layout::kProducerEpoch, kNoProducerEpoch.value);
    store_be(out + layout::kBaseSequence, kafka::kNoSequence);
    store_be(out + layout::kCrc, crc32c(batch.view().subspan(layout::kChecksummed)));
    return std::move(batch).freeze();
}

// A running producer numbers its records from 0 in a topic that is new to it. With the sequence
// numbers of the original topic in the log, the broker would drop those records as duplicates.
Result<BufferSlice> without_sequences(const BufferSlice& run) {
    BufferSlice copy = kafka::mutable_copy(run.view()).freeze();
    SEALANE_TRY(const auto batches, kafka::split_batches(copy, kafka::Truncation::kIsError));
    for (const kafka::RecordBatch& batch : batches) {
        if (batch->is_control() || !batch->has_producer()) continue;
        kafka::BatchPatch cleared{.base_sequence = kafka::kNoSequence};
        // Consumers need the producer of a transaction to skip it if it was aborted.
        if (!batch->is_transactional()) {
            cleared.producer_id = kNoProducerId;
            cleared.producer_epoch = kNoProducerEpoch;
        }
        kafka::patch(kafka::writable(batch.view()), cleared);
    }
    return copy;
}

struct LoadLane {
    client::Lane lane;
    std::vector<LoadedPartition*> partitions;
};

class LogLoader {
 public:
    LogLoader(
        Archive& archive,
        client::ClusterClient& target,
        const RestorePlan& plan,
        kafka::MirrorLinksResponse::Link link,
        ByteProgress progress
    )
        : archive_(archive),
          target_(target),
          world_(target.world()),
          plan_(plan),
          link_(std::move(link)),
          progress_(std::move(progress)),
          appends_(world_) {
        for (std::size_t i = 0; i < kLoadLanes; ++i)
            lanes_.push_back({target.own_lane(client::Lane::kProduce), {}});
    }

    Task<Status> run() {
        Status done = co_await find_positions();
        std::map<Uuid, Offset> positions;
        for (const auto& [log, partition] : partitions_) positions[log] = partition.position;
        const auto visit = [this](std::vector<StoredRun> runs) { return load(std::move(runs)); };
        if (done)
            done = co_await read_logs(archive_, plan_, std::move(positions), progress_, visit);
        if (done) done = co_await load(ends_of_last_gaps());
        co_await appends_.join();
        for (const LoadLane& one : lanes_) target_.close_lane(one.lane);
        SEALANE_CO_CHECK(done);
        SEALANE_CO_CHECK(appended_);
        for (const auto& [log, partition] : partitions_) {
            const Offset end = std::max(partition.position, Offset(0));
            if (end != partition.saved.end)
                co_return fail(
                    ErrorCode::kCorrupt,
                    concat(
                        partition.id.to_string(),
                        " ends at offset ",
                        end.value,
                        ", but the point says ",
                        partition.saved.end.value
                    )
                );
        }
        co_return Status{};
    }

 private:
    Task<Status> find_positions() {
        std::map<std::string, Uuid> pinned;
        for (const kafka::MirrorLinkTopic& pin : link_.topics)
            pinned[pin.source_topic] = pin.source_topic_id;
        std::map<TopicPartition, client::StartAt> asked;
        for (const PlannedTopic& topic : plan_.topics) {
            std::int32_t index = 0;
            for (const SavedPartition& saved : topic.saved.partitions) {
                const TopicPartition id{topic.name, PartitionId(index++)};
                const kafka::MirrorOrigin origin{
                    link_.source_cluster_id, pinned[topic.name], id.topic, id.partition
                };
                const LoadedPartition loaded{id, origin, saved, topic.name != topic.saved.name};
                if (!partitions_.emplace(saved.log, loaded).second)
                    co_return fail(ErrorCode::kCorrupt, "the point gives two partitions one log");
                lanes_[asked.size() % kLoadLanes].partitions.push_back(&partitions_.at(saved.log));
                asked[id] = client::StartAt::latest();
            }
        }
        const auto ends = co_await client::list_offsets(
            target_, asked, false, world_.now() + kLoadWithoutProgress
        );
        for (auto& [log, partition] : partitions_) {
            SEALANE_CO_TRY(const client::ListedOffset end, ends.at(partition.id));
            if (end.offset <= Offset(0)) continue;
            partition.position = end.offset;
        }
        co_return Status{};
    }

    [[nodiscard]] std::vector<StoredRun> ends_of_last_gaps() const {
        std::vector<StoredRun> runs;
        for (const auto& [log, partition] : partitions_) {
            const LogOmissions& omitted = plan_.omissions_of(log);
            const Offset end = partition.saved.end;
            if (omitted.is_in_gap(end - 1) && partition.position < end)
                runs.push_back(
                    {log, end - 1, end, empty_batch_before(end, omitted.last_epoch, plan_.time)}
                );
        }
        return runs;
    }

    // The next runs are read while these are being appended.
    Task<Status> load(std::vector<StoredRun> runs) {
        co_await appends_.join();
        SEALANE_CO_CHECK(appended_);
        for (StoredRun& run : runs) {
            LoadedPartition& partition = partitions_.at(run.log);
            if (partition.is_renamed) {
                SEALANE_CO_TRY(run.batches, without_sequences(run.batches));
            }
            partition.waiting.push_back(std::move(run.batches));
        }
        for (const LoadLane& one : lanes_)
            appends_.spawn([this, &one]() -> Task<void> {
                if (Status done = co_await append_waiting(one); !done) appended_ = std::move(done);
            });
        co_return Status{};
    }

    Task<Status> append_waiting(const LoadLane& own) {
        const auto is_tiered = [](const PlannedTopic& one) { return enables_tier(one.settings); };
        const Duration timeout = std::ranges::any_of(plan_.topics, is_tiered)
                                     ? kTieredLoadWithoutProgress
                                     : kLoadWithoutProgress;
        Instant deadline = world_.now() + timeout;
        Instant link_known_by = Instant::never();
        client::Backoff backoff = target_.retry_backoff();
        while (true) {
            std::map<BrokerId, std::vector<LoadedPartition*>> by_leader;
            for (LoadedPartition* const partition : own.partitions) {
                if (!partition->has_work()) continue;
                // The last error must be that of the append.
                const Instant found_by = std::max(deadline, world_.now() + kLoadRequestTimeout);
                SEALANE_CO_TRY(
                    const client::Leader leader, co_await target_.leader(partition->id, found_by)
                );
                by_leader[leader.broker].push_back(partition);
            }
            if (by_leader.empty()) co_return Status{};
            Status sent;
            runtime::TaskGroup requests(world_);
            for (const auto& [leader, partitions] : by_leader)
                requests.spawn([&]() -> Task<void> {
                    if (Status one = co_await append_at(leader, own.lane, partitions); !one)
                        sent = std::move(one);
                });
            co_await requests.join();
            if (sent) {
                deadline = world_.now() + timeout;
                link_known_by = Instant::never();
                backoff.reset();
                continue;
            }
            // A broker may not know the link's topics yet, or may hold more than was confirmed.
            const ErrorCode code = sent.error().code();
            link_known_by = code == ErrorCode::kResourceNotFound
                                ? std::min(link_known_by, world_.now() + kLoadLinkKnownWithin)
                                : Instant::never();
            const bool is_transient =
                is_retriable(code) || code == ErrorCode::kNotFound ||
                code == ErrorCode::kOutOfOrderSequenceNumber ||
                (code == ErrorCode::kResourceNotFound && world_.now() < link_known_by);
            if (!is_transient || world_.now() >= deadline) co_return sent;
            if (!co_await target_.pause(backoff.next(world_.rng())))
                co_return fail(Error::stopped());
        }
    }

    // Small runs are joined, because the broker makes one append of each run.
    [[nodiscard]] static Result<std::vector<MirrorAppendRequest::Run>> next_runs(
        const LoadedPartition& partition, std::size_t& request_bytes
    ) {
        std::vector<MirrorAppendRequest::Run> runs;
        Offset position = partition.position;
        auto next = partition.waiting.begin();
        do {
            MirrorAppendRequest::Run& run = runs.emplace_back();
            run.expected_source_offset = position;
            run.source_base_offset = partition.saved.end;
            if (partition.waiting.empty()) break;
            BufferChain joined = *next++;
            while (next != partition.waiting.end() &&
                   joined.size() + next->size() <= kJoinedRunBytes)
                joined.append(*next++);
            run.records = joined.joined();
            SEALANE_TRY(
                const auto batches, kafka::split_batches(run.records, kafka::Truncation::kIsError)
            );
            run.source_base_offset = batches.front()->base_offset();
            if (position != kNoOffset && run.source_base_offset != position)
                run.hole_reason = kafka::kHoleCompacted;
            position = batches.back()->next_offset();
            request_bytes += run.records.size();
        } while (next != partition.waiting.end() && request_bytes < kLoadRequestBytes);
        return runs;
    }

    Task<Status> append_at(
        BrokerId leader, client::Lane lane, std::vector<LoadedPartition*> partitions
    ) {
        MirrorAppendRequest request;
        request.link_name = link_.name;
        request.link_epoch = link_.epoch;
        request.timeout_ms = static_cast<std::int32_t>(to_ms(kLoadRequestTimeout) / 2);
        std::map<TopicPartition, LoadedPartition*> asked;
        std::size_t bytes = 0;
        for (LoadedPartition* const partition : partitions) {
            if (bytes >= kLoadRequestBytes) break;
            SEALANE_CO_TRY(auto runs, next_runs(*partition, bytes));
            request.topics.push_back(
                {partition->id.topic,
                 {{partition->id.partition, partition->origin, std::move(runs)}}}
            );
            asked[partition->id] = partition;
        }
        const auto response = co_await target_.send_to(
            leader, lane, std::move(request), world_.now() + kLoadRequestTimeout
        );
        if (!response) {
            for (const auto& [id, partition] : asked) target_.leader_changed(id);
            co_return fail(response.error());
        }
        if (response->error_code != ErrorCode::kNone)
            co_return fail(response->error_code, response->error_message.value_or(link_.name));
        Status all;
        for (const auto& topic : response->topics) {
            for (const auto& result : topic.partitions) {
                const auto found = asked.find({topic.name, result.partition_index});
                if (found == asked.end()) continue;
                SEALANE_CO_CHECK(confirm(*found->second, result.next_source_offset));
                if (result.error_code == ErrorCode::kNone) continue;
                target_.leader_changed(found->first);
                all = fail(
                    result.error_code,
                    found->first.to_string() + ": " + result.error_message.value_or("")
                );
            }
        }
        co_return all;
    }

    // Drops what the target has durably.
    [[nodiscard]] static Status confirm(LoadedPartition& partition, Offset next) {
        if (next <= partition.position) return {};
        partition.position = next;
        while (!partition.waiting.empty()) {
            BufferSlice& front = partition.waiting.front();
            SEALANE_TRY(front, batches_between(front, next, partition.saved.end));
            if (!front.empty()) break;
            partition.waiting.pop_front();
        }
        return {};
    }

    Archive& archive_;
    client::ClusterClient& target_;
    runtime::World& world_;
    const RestorePlan& plan_;
    kafka::MirrorLinksResponse::Link link_;
    ByteProgress progress_;
    runtime::TaskGroup appends_;
    std::vector<LoadLane> lanes_;
    Status appended_;
    std::map<Uuid, LoadedPartition> partitions_;  // by log
};

}  // namespace

Task<Status> load_logs(
    Archive& archive,
    client::ClusterClient& target,
    const RestorePlan& plan,
    kafka::MirrorLinksResponse::Link link,
    ByteProgress progress
) {
    LogLoader loader(archive, target, plan, std::move(link), std::move(progress));
    co_return co_await loader.run();
}

}  // namespace sealane::backup
