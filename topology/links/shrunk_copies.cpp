#include "topology/links/shrunk_copies.hpp"

#include "common/base/text.hpp"
#include "common/base/tier_setting.hpp"
#include "common/client/list_offsets.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/mirror_queries.hpp"
#include "common/kafka/records/mirror_run.hpp"
#include "common/link/copy_notes.hpp"
#include "common/link/leader_retry.hpp"
#include "common/link/link_advice.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/record_stream.hpp"
#include "common/link/rejoin_steps.hpp"
#include "common/link/restore_signs.hpp"
#include "common/link/root_queries.hpp"
#include "topology/links/earlier_expiry.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/link_topics.hpp"
#include "topology/links/retained_since.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;
using LogRanges = std::map<TopicPartition, client::LogRange>;
using SettingsOfTopics = std::map<std::string, client::TopicSettings>;

constexpr std::int32_t kHoleSampleBytes = 8 << 20;
constexpr Duration kHoleSampleTime = 2s;
constexpr std::int64_t kRetentionClockSkewMs = 10'000;

Task<Result<SettingsOfTopics>> read_retention(
    client::ClusterClient& cluster, std::set<std::string> topics, Instant deadline
) {
    if (topics.empty()) co_return SettingsOfTopics{};
    const std::vector<std::string> keys{
        "cleanup.policy", kTierSetting, "retention.bytes", "retention.ms"
    };
    co_return co_await client::read_topic_settings(
        cluster, {topics.begin(), topics.end()}, keys, deadline
    );
}

bool is_uncompacted(SettingsOfTopics& settings, const std::string& topic) {
    return settings[topic]["cleanup.policy"].value == "delete";
}

// -1 if there is none, or if compaction or tiered storage can leave a log smaller than that.
std::int64_t size_limit(client::TopicSettings settings) {
    if (settings["cleanup.policy"].value.contains("compact") ||
        enables_tier(settings[kTierSetting].value))
        return -1;
    return config::parse_int(settings["retention.bytes"].value).value_or(-1);
}

// A filter leaves unused offsets in the batches of a Sealane aggregate, also in those of other
// links. Unlike a compacted batch, such a batch still has the checksum that its run has announced.
class AnnouncedBatches {
 public:
    // Takes each batch of a log in order. Those before the first announcement cannot be judged.
    bool may_be_intact(const kafka::RecordBatchView& batch) {
        if (const auto run = kafka::run_announced_by(batch); run && *run)
            crcs_.emplace((*run)->batch_crcs.begin(), (*run)->batch_crcs.end());
        return !crcs_ || crcs_->contains(static_cast<std::int32_t>(batch.crc()));
    }

 private:
    std::optional<std::set<std::int32_t>> crcs_;
};

// Returns the logs in which it finds offsets without a record. `unread` keeps what it did not
// reach.
Task<Result<std::set<TopicPartition>>> sample_holes(
    client::ClusterClient& cluster,
    LogRanges& unread,
    Instant deadline,
    bool has_announcements = false
) {
    std::erase_if(unread, [](const auto& log) { return log.second.from >= log.second.to; });
    client::ConsumerOptions options;
    options.max_wait = 10ms;
    options.fetch_bytes = kHoleSampleBytes / 8;
    options.partition_fetch_bytes = kHoleSampleBytes / 32;
    options.buffer_bytes = 1;
    options.ranges = 1;
    client::Consumer consumer(cluster, options);
    for (const auto& [partition, range] : unread)
        consumer.assign(partition, client::StartAt::at(range.from));
    const Instant limit = std::min(deadline, cluster.world().now() + kHoleSampleTime);
    Result<std::set<TopicPartition>> found;
    std::map<TopicPartition, AnnouncedBatches> announced;
    std::size_t bytes = 0;
    while (found && !unread.empty() && bytes < kHoleSampleBytes && cluster.world().now() < limit) {
        const auto polled = co_await consumer.poll_batches(limit);
        if (!polled || !*polled) break;
        const client::FetchedPartition& fetched = **polled;
        client::LogRange& range = unread.at(fetched.partition);
        for (const kafka::RecordBatch& batch : fetched.batches) {
            const bool is_intact =
                has_announcements && announced[fetched.partition].may_be_intact(batch.view());
            // The range may begin inside a batch whose earlier records were trimmed.
            if (is_intact ? batch->base_offset() > range.from
                          : batch->record_count() < batch->next_offset() - range.from)
                found->insert(fetched.partition);
            range.from = batch->next_offset();
            bytes += batch.size();
        }
        if (range.from >= range.to || found->contains(fetched.partition)) {
            consumer.unassign(fetched.partition);
            unread.erase(fetched.partition);
        } else if (fetched.error && fetched.error->code() != ErrorCode::kOffsetOutOfRange) {
            found = fail(*fetched.error);
        }
    }
    co_await consumer.stop();
    co_return found;
}

class ShrunkCopies {
 public:
    ShrunkCopies(
        client::ClusterClient& source,
        client::ClusterClient& target,
        const Link& link,
        const LinkStatus& status,
        Instant deadline
    )
        : source_(source), target_(target), link_(link), status_(status), deadline_(deadline) {}

    Task<Result<std::string>> find_trimmed() {
        SEALANE_CO_CHECK(co_await list_copies());
        std::erase_if(copies_, [this](const Copy& copy) {
            // Only `link verify` can tell a filtered record from a deleted one.
            if (config::filters_topic(link_.records, copy.status->source.topic)) return true;
            return copy.log.from <= (has_same_offsets() ? copy.status->source_start : Offset(0));
        });
        // The mirror judges the target's retention, so it excuses records here.
        SEALANE_CO_TRY(auto settings, co_await read_retention(target_, target_topics(), deadline_));
        if (copies_.empty()) co_return "";
        const auto expiry = co_await EarlierExpiry::read(target_, link_, deadline_);
        const auto sizes = co_await read_limited_sizes(settings);
        std::map<TopicPartition, client::StartAt> places;
        for (const Copy& copy : copies_) {
            client::TopicSettings retention = settings[copy.target.topic];
            if (retention["cleanup.policy"].value.empty()) continue;  // the settings are hidden
            // Kafka deletes by size only what leaves at least retention.bytes.
            if (sizes.contains(copy.target) && sizes.at(copy.target) < size_limit(retention))
                retention.erase("retention.bytes");
            const WallTime now{source_.world().wall().ms + kRetentionClockSkewMs};
            auto since = required_since(link_, retention, now);
            if (!since && status_.kept) since = retained_since(retention, now);
            const WallTime expired =
                expiry.end(copy.status->source.topic, settings[copy.target.topic]);
            if (since)
                places.emplace(
                    copy.status->source, client::StartAt::time(std::max(*since, expired))
                );
        }
        const auto required = co_await client::list_offsets(source_, places, false, deadline_);
        std::string cause;
        const auto check = [&](std::size_t i) -> Task<Status> {
            const Copy& copy = copies_[i];
            if (!cause.empty() || !required.contains(copy.status->source)) co_return Status{};
            SEALANE_CO_TRY(const auto first, required.at(copy.status->source));
            if (first.offset == kNoOffset) co_return Status{};
            SEALANE_CO_TRY(const auto range, co_await deleted_range(copy, first.offset));
            if (range.from >= range.to) co_return Status{};
            SEALANE_CO_TRY(
                const auto lost,
                co_await client::first_committed(source_, copy.status->source, range, time_left())
            );
            if (!lost) co_return Status{};
            SEALANE_CO_TRY(
                const bool has_other_copy, co_await is_kept_from_other_path(copy, *lost)
            );
            if (has_other_copy) co_return Status{};
            SEALANE_CO_TRY(const bool is_kept, co_await is_inherited(copy, *lost));
            if (!is_kept && cause.empty()) cause = trimmed_text(copy, range.to);
            co_return Status{};
        };
        SEALANE_CO_CHECK(co_await client::for_each_index(
            source_.world(), copies_.size(), client::kShortReadsAtOnce, check
        ));
        co_return cause;
    }

    Task<Result<std::string>> find_compacted() {
        SEALANE_CO_CHECK(co_await list_copies());
        SEALANE_CO_CHECK(co_await keep_compaction_suspects());
        if (copies_.empty()) co_return "";
        SEALANE_CO_TRY(
            auto notes, co_await client::read_copy_notes(target_, status_.link, deadline_)
        );
        LogRanges unread;
        for (const Copy& copy : copies_) unread.emplace(copy.target, copy.log);
        SEALANE_CO_TRY(
            const auto holes, co_await sample_holes(target_, unread, deadline_, has_announcements())
        );
        // A topic that was once meant to be compacted has holes at the source too.
        LogRanges originals;
        for (const Copy& copy : copies_)
            if (holes.contains(copy.target))
                originals[copy.status->source] = {copy.status->source_start, copy.status->next};
        SEALANE_CO_TRY(const auto excused, co_await sample_holes(source_, originals, deadline_));
        std::string doubt;
        for (const Copy& copy : copies_) {
            const bool has_holes = holes.contains(copy.target);
            if (has_holes && !excused.contains(copy.status->source))
                co_return concat(
                    copy.target.to_string(),
                    ": compaction at ",
                    status_.to,
                    " has removed records that ",
                    status_.from,
                    " has; ",
                    compaction_cure()
                );
            if (doubt.empty() && notes[copy.target.topic].may_be_compacted &&
                (has_holes || unread.contains(copy.target)))
                doubt = concat(
                    copy.target.topic,
                    ": compaction was enabled at ",
                    status_.to,
                    " for a while, so records may be missing; run `",
                    link_command("verify", status_.link),
                    "`. If that finds differences, ",
                    compaction_cure()
                );
        }
        co_return doubt;
    }

 private:
    struct Copy {
        const LinkPartitionStatus* status = nullptr;
        TopicPartition target;
        client::LogRange log;
        kafka::LinkPosition position;  // only at a Kafka target
    };

    [[nodiscard]] bool has_same_offsets() const {
        return !status_.kept && link_.kind == LinkKind::kReplica;
    }
    [[nodiscard]] bool has_announcements() const { return !status_.kept && !has_same_offsets(); }
    [[nodiscard]] Duration time_left() const { return deadline_ - source_.world().now(); }
    [[nodiscard]] kafka::MirrorOrigin origin_of(const LinkPartitionStatus& one) const {
        return {source_id_, one.topic_id, one.source.topic, one.source.partition};
    }
    [[nodiscard]] std::set<std::string> target_topics() const {
        std::set<std::string> topics;
        for (const Copy& copy : copies_) topics.insert(copy.target.topic);
        return topics;
    }

    [[nodiscard]] std::string recopy_advice() const {
        if (link_.kind == LinkKind::kAggregate) return std::string(client::kSecondCopyAdvice);
        return concat(
            "save the records that only ",
            status_.to,
            " has, and delete the topic at ",
            status_.to,
            " to copy it again"
        );
    }
    [[nodiscard]] std::string compaction_cure() const {
        return recopy_advice() +
               ". To accept the loss, exclude cleanup.policy in the link's topic_config";
    }
    [[nodiscard]] std::string trimmed_text(const Copy& copy, Offset end) const {
        return concat(
            copy.target.to_string(),
            ": ",
            status_.to,
            " has deleted unexpired records that ",
            status_.from,
            " has below offset ",
            end.value,
            "; ",
            recopy_advice(),
            ". To accept the loss, trim it at ",
            status_.from,
            " too, or set the link's begin to a time after those records"
        );
    }

    // Lists the partitions of which the source still has replicated records.
    Task<Status> list_copies() {
        source_id_ = source_.metadata().cluster_id();
        if (link_.or_from) {
            kafka::MirrorLinksRequest request;
            request.link_name = status_.link;
            SEALANE_CO_TRY(
                const auto known, co_await client::send_link_request(target_, request, deadline_)
            );
            if (!known.links.empty()) source_id_ = known.links.front().source_cluster_id;
        }
        std::map<TopicPartition, client::StartAt> places;
        for (const LinkPartitionStatus& one : status_.partitions) {
            Copy copy{
                &one, {target_topic_of(link_, one.source.topic), one.source.partition}, {}, {}
            };
            const client::TopicInfo* const topic = target_.metadata().topic(copy.target.topic);
            if (topic == nullptr || one.source_start == kNoOffset || one.next <= one.source_start ||
                !status_.is_comparable(one.source.topic))
                continue;
            if (status_.kept) copy.position = status_.kept->position_in(origin_of(one), topic->id);
            if (status_.kept && copy.position.ranges.empty()) continue;
            places.emplace(copy.target, client::StartAt::earliest());
            copies_.push_back(std::move(copy));
        }
        const auto starts = co_await client::list_offsets(target_, places, false, deadline_);
        for (Copy& copy : copies_) {
            SEALANE_CO_TRY(const auto start, starts.at(copy.target));
            copy.log.from = start.offset;
        }
        co_return Status{};
    }

    // A Sealane target's first run that ends after the source offset. Without one, the range is
    // empty.
    Task<Result<kafka::CarriedRange>> run_from(const Copy& copy, Offset source) {
        const Offset next = copy.status->next;
        if (has_same_offsets()) co_return kafka::CarriedRange{Offset(0), Offset(0), next.value};
        const kafka::MirrorRunsRequest request{
            copy.target.topic, copy.target.partition, origin_of(*copy.status), source, 1
        };
        const auto attempt = [&](client::Leader leader) -> Task<Result<kafka::MirrorRunsResponse>> {
            SEALANE_CO_TRY(
                const auto connection,
                co_await target_.connection(leader.broker, client::Lane::kControl, deadline_)
            );
            SEALANE_CO_TRY(
                const auto raw,
                co_await client::send_pipelined(
                    target_.world(), connection, kafka::MessageView::of(request), time_left()
                )
            );
            auto decoded = raw.decode<kafka::MirrorRunsResponse>();
            if (!decoded || decoded->error_code == ErrorCode::kNone) co_return decoded;
            co_return fail(decoded->error_code, copy.target.to_string());
        };
        SEALANE_CO_TRY(
            const auto response,
            co_await client::retry_at_leader(target_, copy.target, deadline_, attempt)
        );
        if (response.runs.empty()) co_return kafka::CarriedRange{next, copy.log.from, 0};
        const auto& run = response.runs.front();
        co_return kafka::CarriedRange{
            run.source_base_offset,
            run.target_base_offset,
            run.source_end_offset - run.source_base_offset
        };
    }

    // The source offsets from `from` on that certainly precede the target's log.
    Task<Result<client::LogRange>> deleted_range(const Copy& copy, Offset from) {
        if (!status_.kept) {
            SEALANE_CO_TRY(const Offset to, co_await first_kept_by_sealane(copy, from));
            co_return client::LogRange{from, std::min(to, copy.status->next)};
        }
        const auto& ranges = copy.position.ranges;
        from = std::max(from, ranges.front().source);
        const Offset least = failover::translated_back(ranges, copy.log.from).value_or(from);
        const Offset most = failover::first_retained(copy.position, copy.log.from);
        if (most <= std::max(from, least) || link_.kind != LinkKind::kReplica)
            co_return client::LogRange{from, least};
        // The log starts between two known ranges, so its first record is found by its timestamp.
        const auto fetched = co_await client::fetch_batch(
            target_, copy.target, copy.log.from, client::Isolation::kReadUncommitted, time_left()
        );
        if (!fetched || fetched->batches.front()->is_control())
            co_return client::LogRange{from, least};
        const WallTime time = fetched->batches.front()->base_timestamp();
        SEALANE_CO_TRY(
            const auto same,
            co_await client::list_offset(
                source_,
                copy.status->source,
                client::StartAt::time(std::max(time, WallTime{0})),
                deadline_
            )
        );
        co_return client::LogRange{
            from,
            same.timestamp == time && same.offset <= most ? std::max(least, same.offset) : least
        };
    }

    // A record that another path has delivered first is in no run of this link.
    Task<Result<bool>> is_kept_from_other_path(const Copy& copy, Offset offset) {
        if (!has_announcements()) co_return false;
        kafka::MirrorRootsRequest request{copy.target.topic, copy.target.partition, true};
        request.read_to = {copy.log.from};
        const auto there = co_await client::request_roots(target_, request, deadline_);
        if (!there && there.error().code() != ErrorCode::kUnsupportedVersion)
            co_return fail(there.error());
        const auto has_paths = [](const kafka::RootState& one) { return one.paths.size() > 1; };
        if (!there || there->readers.empty() || std::ranges::none_of(there->roots, has_paths))
            co_return false;

        request = {copy.status->source.topic, copy.status->source.partition};
        request.ranges_from = offset;
        request.max_ranges = 1;
        const auto here = co_await client::request_roots(source_, request, deadline_);
        if (!here && here.error().code() != ErrorCode::kUnsupportedVersion)
            co_return fail(here.error());
        kafka::RootPosition record{origin_of(*copy.status), offset};
        if (here && !here->ranges.empty() && here->ranges.front().target_base == offset)
            record = {here->ranges.front().root, here->ranges.front().root_base};
        const auto root = std::ranges::find(there->roots, record.origin, &kafka::RootState::origin);
        if (root == there->roots.end() || !has_paths(*root)) co_return false;
        const auto& deleted = there->readers.front().positions;
        const auto end = std::ranges::find(deleted, record.origin, &kafka::RootPosition::origin);
        co_return end == deleted.end() || record.offset >= end->offset;
    }

    // A Sealane aggregate has the records of a restored backup under an earlier origin.
    Task<Result<bool>> is_inherited(const Copy& copy, Offset offset) {
        if (status_.kept || has_same_offsets()) co_return false;
        const std::set<std::string> topics{copy.target.topic};
        SEALANE_CO_TRY(
            auto logs, co_await read_target_positions(target_, link_, topics, deadline_)
        );
        // With a position of the present origin, only an equal record counts.
        client::CopiedLog own{origin_of(*copy.status), {}};
        own.position.target_topic = copy.target.topic;
        std::vector<client::CopiedLog> earlier;
        for (const auto& known : logs[copy.target].origins) {
            if (known.origin == own.origin || known.origin.topic_name != own.origin.topic_name)
                continue;
            earlier.push_back({known.origin, own.position});
            earlier.back().position.next = known.next_source_offset;
        }
        if (earlier.empty()) co_return false;
        const client::LogRange one{offset, offset + 1};
        SEALANE_CO_TRY(
            const auto record,
            co_await client::sample_last_record(source_, copy.status->source, one, time_left())
        );
        co_return co_await client::repeats_earlier_copy(target_, own, earlier, record, time_left());
    }

    Task<Result<Offset>> first_kept_by_sealane(const Copy& copy, Offset from) {
        SEALANE_CO_TRY(const auto run, co_await run_from(copy, Offset(0)));
        if (run.target + run.count >= copy.log.from)
            co_return run.source + std::max<std::int64_t>(0, copy.log.from - run.target);
        // The origin map still has runs before the log's start.
        SEALANE_CO_TRY(const auto later, co_await run_from(copy, from));
        if (later.target >= copy.log.from) co_return run.source;
        co_return later.source + std::min(later.count, copy.log.from - later.target);
    }

    // Keeps the copies that no setting compacts now, each with the offsets that could have holes.
    Task<Status> keep_compaction_suspects() {
        const auto narrow = [this](std::size_t i) -> Task<Status> {
            Copy& copy = copies_[i];
            const Offset start = copy.status->source_start;
            std::vector<kafka::CarriedRange> ranges = copy.position.ranges;
            copy.log.to = failover::target_end(ranges);
            if (!status_.kept) {
                SEALANE_CO_TRY(
                    copy.log.to,
                    co_await client::compacted_to(target_, copy.target, copy.log.from, deadline_)
                );
                if (copy.log.to <= copy.log.from) co_return Status{};
                SEALANE_CO_TRY(ranges.emplace_back(), co_await run_from(copy, start));
            }
            Offset from = *failover::translated(ranges, start);
            if (has_announcements() && ranges.front().count > 0 && from == ranges.front().target)
                from = from - 1;
            copy.log.from = std::max(copy.log.from, from);
            co_return Status{};
        };
        SEALANE_CO_TRY(auto there, co_await read_retention(target_, target_topics(), deadline_));
        std::erase_if(copies_, [&there](const Copy& copy) {
            return !is_uncompacted(there, copy.target.topic);
        });
        SEALANE_CO_CHECK(co_await client::for_each_index(
            source_.world(), copies_.size(), client::kQueriesAtOnce, narrow
        ));
        std::erase_if(copies_, [](const Copy& copy) { return copy.log.to <= copy.log.from; });
        std::set<std::string> topics;
        for (const Copy& copy : copies_) topics.insert(copy.status->source.topic);
        SEALANE_CO_TRY(auto here, co_await read_retention(source_, std::move(topics), deadline_));
        std::erase_if(copies_, [&here](const Copy& copy) {
            return !is_uncompacted(here, copy.status->source.topic);
        });
        co_return Status{};
    }

    // Returns the largest replica's size, because any replica may have been the leader that
    // deleted.
    Task<std::map<TopicPartition, std::int64_t>> read_limited_sizes(SettingsOfTopics& settings) {
        std::map<TopicPartition, std::int64_t> sizes;
        kafka::DescribeLogDirsRequest request;
        auto& topics = request.topics.emplace();
        for (const Copy& copy : copies_) {
            const TopicPartition& partition = copy.target;
            if (!status_.kept || size_limit(settings[partition.topic]) < 0) continue;
            if (topics.empty() || topics.back().topic != partition.topic)
                topics.push_back({partition.topic, {}});
            topics.back().partitions.push_back(partition.partition);
        }
        if (topics.empty()) co_return sizes;
        for (const BrokerId broker : target_.metadata().broker_ids()) {
            const auto response = co_await target_.send_to(
                broker,
                client::Lane::kControl,
                request,
                std::min(deadline_, target_.world().now() + 2s)
            );
            if (!response) continue;
            for (const auto& directory : response->results)
                for (const auto& topic : directory.topics)
                    for (const auto& log : topic.partitions) {
                        std::int64_t& size = sizes[{topic.name, log.partition_index}];
                        size = std::max(size, log.partition_size);
                    }
        }
        co_return sizes;
    }

    client::ClusterClient& source_;
    client::ClusterClient& target_;
    const Link& link_;
    const LinkStatus& status_;
    Instant deadline_;
    std::string source_id_;  // as the target knows it
    std::vector<Copy> copies_;
};

}  // namespace

Task<Result<std::string>> find_trimmed_copy(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& status,
    Instant deadline
) {
    ShrunkCopies copies(source, target, link, status, deadline);
    co_return co_await copies.find_trimmed();
}

Task<Result<std::string>> find_compacted_copy(
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const LinkStatus& status,
    Instant deadline
) {
    const config::TopicPolicy& policy = link.topic_policy;
    if (!policy.follows("cleanup.policy") && !policy.overrides.contains("cleanup.policy"))
        co_return "";
    ShrunkCopies copies(source, target, link, status, deadline);
    co_return co_await copies.find_compacted();
}

Task<Status> note_verified_copies(
    client::ClusterClient& target, std::string link, std::set<std::string> topics, Instant deadline
) {
    auto notes = co_await client::read_copy_notes(target, link, deadline);
    // The link's topic may be closed to a client that can compare the records.
    if (!notes) co_return Status{};
    std::erase_if(topics, [&notes](const std::string& name) {
        return !(*notes)[name].may_be_compacted;
    });
    SEALANE_CO_TRY(auto settings, co_await read_retention(target, topics, deadline));
    for (const std::string& name : topics) {
        if (!is_uncompacted(settings, name)) continue;
        SEALANE_CO_TRY(const auto topic, co_await target.topic(name, deadline));
        SEALANE_CO_CHECK(co_await client::write_copy_note(
            target, link, name, client::UnaskedCompaction{topic.id, true}, deadline
        ));
    }
    co_return Status{};
}

}  // namespace sealane::topology
