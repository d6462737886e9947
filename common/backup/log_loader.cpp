#include "common/backup/log_loader.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/records/batch_cursor.hpp"

#include <algorithm>
#include <deque>

namespace sealane::backup {
namespace {

using kafka::MirrorAppendRequest;
using runtime::Task;

constexpr std::size_t kLoadRequestBytes = 8U << 20U;
// The partitions are divided among so many connections to each leader, so that it receives the
// records of some while it flushes those of others.
constexpr std::size_t kLoadLanes = 3;
constexpr Duration kLoadRequestTimeout = 30s;
constexpr Duration kLoadWithoutProgress = 60s;
// After that, a link that a broker does not know has been deleted.
constexpr Duration kLoadLinkKnownWithin = 5s;

struct LoadedPartition {
    TopicPartition id;  // in the target
    kafka::MirrorOrigin origin;
    SavedPartition saved;
    Offset queued_to;                      // the archive has been read up to here
    Offset position = kNoOffset;           // the target's durable log end; -1: its log is empty
    std::deque<BufferSlice> waiting = {};  // runs of whole batches

    [[nodiscard]] bool has_work() const {
        return !waiting.empty() ||
               (saved.start == saved.end && saved.end > Offset(0) && position < saved.end);
    }
};

// The batches of `bytes` that have records at or above `from`, and begin below `to`.
Result<BufferSlice> batches_between(const BufferSlice& bytes, Offset from, Offset to) {
    kafka::BatchCursor cursor(bytes, kafka::Truncation::kIsError);
    std::size_t first = 0;
    std::size_t end = 0;
    while (true) {
        SEALANE_TRY(const auto batch, cursor.next());
        if (!batch || (*batch)->base_offset() >= to) break;
        end = cursor.position();
        if ((*batch)->next_offset() <= from) first = end;
    }
    return bytes.slice(first, end - first);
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
        const auto visit = [this](const ChainedManifest& next) -> Task<Result<bool>> {
            for (const SectionEntry& entry : next.manifest.sections)
                if (needs(entry) && window_.add(entry)) SEALANE_CO_CHECK(co_await load_window());
            co_return next.number < plan_.manifest;
        };
        if (done) done = co_await archive_.walk(plan_.generation, 0, visit);
        if (done) done = co_await load_window();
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
                if (!partitions_.emplace(saved.log, LoadedPartition{id, origin, saved, saved.start})
                         .second)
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
            partition.queued_to = std::max(partition.queued_to, end.offset);
        }
        co_return Status{};
    }

    // Null if the restore needs nothing of the run.
    [[nodiscard]] LoadedPartition* taker_of(const RunExtent& run) {
        const auto found = partitions_.find(run.log);
        if (found == partitions_.end()) return nullptr;
        LoadedPartition& partition = found->second;
        const bool is_needed =
            run.to > partition.queued_to && partition.queued_to < partition.saved.end;
        return is_needed ? &partition : nullptr;
    }
    [[nodiscard]] bool needs(const SectionEntry& entry) {
        return std::ranges::any_of(entry.runs, [this](const RunExtent& run) {
            return taker_of(run) != nullptr;
        });
    }

    // Reads the window while the previous one is being appended.
    Task<Status> load_window() {
        const std::vector<SectionEntry> entries = window_.take();
        const auto sections = co_await archive_.read_sections(entries);
        co_await appends_.join();
        SEALANE_CO_CHECK(appended_);
        SEALANE_CO_CHECK(progress_(bytes_));
        for (std::size_t i = 0; i < entries.size(); ++i) {
            if (!sections[i]) co_return fail(sections[i].error());
            SEALANE_CO_CHECK(queue(entries[i], *sections[i]));
        }
        for (const LoadLane& one : lanes_)
            appends_.spawn([this, &one]() -> Task<void> {
                if (Status done = co_await append_waiting(one); !done) appended_ = std::move(done);
            });
        co_return Status{};
    }

    [[nodiscard]] Status queue(const SectionEntry& entry, const Section& section) {
        for (std::size_t i = 0; i < entry.runs.size(); ++i) {
            const RunExtent& run = entry.runs[i];
            LoadedPartition* const partition = taker_of(run);
            if (partition == nullptr) continue;
            if (run.from > partition->queued_to)
                return fail(
                    ErrorCode::kCorrupt,
                    concat(
                        "the backup lacks offsets ",
                        partition->queued_to.value,
                        " to ",
                        run.from.value - 1,
                        " of ",
                        partition->id.to_string()
                    )
                );
            SEALANE_TRY(
                BufferSlice batches,
                batches_between(section.runs[i].batches, partition->queued_to, partition->saved.end)
            );
            partition->queued_to = run.to;
            bytes_ += std::ssize(batches.view());
            if (!batches.empty()) partition->waiting.push_back(std::move(batches));
        }
        return {};
    }

    Task<Status> append_waiting(const LoadLane& own) {
        Instant deadline = world_.now() + kLoadWithoutProgress;
        Instant link_known_by = Instant::never();
        client::Backoff backoff = target_.retry_backoff();
        while (true) {
            std::map<BrokerId, std::vector<LoadedPartition*>> by_leader;
            for (LoadedPartition* const partition : own.partitions) {
                if (!partition->has_work()) continue;
                SEALANE_CO_TRY(
                    const client::Leader leader, co_await target_.leader(partition->id, deadline)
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
                deadline = world_.now() + kLoadWithoutProgress;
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
    [[nodiscard]] static Result<MirrorAppendRequest::Run> next_run(const LoadedPartition& partition
    ) {
        MirrorAppendRequest::Run run;
        run.expected_source_offset = partition.position;
        run.source_base_offset = partition.saved.end;
        if (partition.waiting.empty()) return run;
        BufferChain joined;
        for (const BufferSlice& batches : partition.waiting) {
            if (!joined.empty() && joined.size() + batches.size() > kLoadRequestBytes / 4) break;
            joined.append(batches);
        }
        run.records = joined.joined();
        SEALANE_TRY(const auto first, kafka::RecordBatchView::parse(run.records.view()));
        run.source_base_offset = first.base_offset();
        if (partition.position != kNoOffset && run.source_base_offset != partition.position)
            run.hole_reason = kafka::kHoleCompacted;
        return run;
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
            SEALANE_CO_TRY(MirrorAppendRequest::Run run, next_run(*partition));
            bytes += run.records.size();
            request.topics.push_back(
                {partition->id.topic,
                 {{partition->id.partition, partition->origin, {std::move(run)}}}}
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
    SectionWindow window_;
    std::int64_t bytes_ = 0;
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
