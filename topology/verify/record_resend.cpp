#include "topology/verify/record_resend.hpp"

#include "common/client/list_offsets.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/link/origin_runs.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/link_topics.hpp"
#include "topology/links/who_asks.hpp"
#include "topology/verify/resend_schemas.hpp"
#include "topology/verify/rule_comparison.hpp"

#include <functional>
#include <span>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::size_t kResendHeldBytesMax = 256U << 20U;  // for one partition
constexpr std::size_t kResendBatchBytes = 256U << 10U;
constexpr std::size_t kResendBytesPerRecord = 256;  // for its fixed parts, and its note
constexpr std::size_t kResendNotesMax = kResendBatchBytes / kResendBytesPerRecord;
constexpr Duration kResendTransactionTimeout = 60s;

std::size_t resend_size_of(const kafka::Record& record) {
    const auto size = [](const std::optional<BufferSlice>& part) {
        return part ? part->size() : 0;
    };
    std::size_t bytes = kResendBytesPerRecord + size(record.key) + size(record.value);
    for (const kafka::RecordHeader& header : record.headers)
        bytes += header.key.size() + size(header.value);
    return bytes;
}

Result<kafka::RecordBatch> resend_batch_of(std::span<const kafka::Record> records) {
    kafka::RecordBatchBuilder builder({.codec = kafka::Codec::kLz4});
    for (const kafka::Record& record : records)
        if (!builder.add(record)) return fail(ErrorCode::kOutOfBounds, "the batch is too large");
    return std::move(builder).build();
}

// Why a producer's records would be wrong at this link's target. It is empty if they are right.
std::string obstacle_to_resend(const Topology& topology, const Link& link) {
    const auto feeds_source = [&link](const Link& other) {
        return other.kind == LinkKind::kAggregate && other.to.value == link.from.value;
    };
    if (std::ranges::any_of(topology.links, feeds_source))
        return "its source aggregates other clusters, so a record may also arrive over another "
               "path";
    const auto leaves = [&](const Text& cluster) {
        return std::ranges::any_of(topology.links, [&](const Link& other) {
            return other.kind == LinkKind::kAggregate && other.from.value == cluster.value &&
                   other.name.value != link.name.value;
        });
    };
    if (leaves(link.from) && leaves(link.to))
        return "a later tier may also get its source's records over another path";
    return "";
}

// The skipped records of one source partition.
struct SkippedPartition {
    TopicPartition source;
    Uuid topic_id;
    OffsetSet skipped;
    OffsetSet at_target;  // they were sent again, or the link has read them again under new rules
    OffsetSet unneeded;   // the filter withholds them, or the link has read them again
    TopicPartition target;
    kafka::MirrorOrigin origin;
    Offset position = kNoOffset;  // of the link

    std::vector<kafka::Record> records;                 // transformed, with their source offsets
    std::vector<std::optional<std::string>> keys;       // of `records`, as at the source
    std::map<std::string, Offset, std::less<>> newest;  // each key's last record that has crossed
    // Later records of those keys, which the present rules withhold but earlier rules may not have.
    std::map<Offset, std::string> withheld;
    std::size_t bytes = 0;
    ResendCounts counts;

    [[nodiscard]] bool is_due(Offset offset) const {
        return skipped.contains(offset) && !at_target.contains(offset);
    }
    [[nodiscard]] std::int64_t count_due(Offset from, Offset to) const {
        std::int64_t count = 0;
        for (const auto& [first, end] : skipped.ranges())
            for (Offset at = std::max(first, from); at < std::min(end, to); at = at + 1)
                count += at_target.contains(at) ? 0 : 1;
        return count;
    }
};

class Resender {
 public:
    Resender(
        ClusterPool& pool,
        const Link& link,
        ResendOptions options,
        client::ClusterClient& source,
        client::ClusterClient& target
    )
        : topology_(pool.topology()),
          link_(link),
          options_(std::move(options)),
          source_(source),
          target_(target),
          by_(who_asks(pool.topology(), link.to.value)),
          rules_(pool.world(), pool.topology(), link),
          transforms_(pool.world(), transform_settings(pool.topology(), link)) {}

    // Without this call, run() only counts. It fences other runs, and ends their transactions.
    Task<Status> begin_writing() {
        producer_.emplace(target_, "sealane-resend." + link_.name.value, kResendTransactionTimeout);
        return producer_->begin_anew(deadline());
    }

    Task<Result<ResendReport>> run() {
        SEALANE_CO_CHECK(co_await rules_.load(target_, deadline()));
        SEALANE_CO_TRY(
            schemas_, co_await ResendSchemas::open(topology_, link_, target_, options_.timeout)
        );
        SEALANE_CO_TRY(
            const auto gaps, co_await read_ledgered_gaps(target_, link_.name.value, deadline())
        );
        std::map<std::pair<TopicPartition, Uuid>, SkippedPartition> partitions;
        for (const LedgeredGap& gap : gaps) {
            if (!gap.is_undecodable() || !link_.topics.selects(gap.source.topic) ||
                options_.topic.value_or(gap.source.topic) != gap.source.topic)
                continue;
            SkippedPartition& one = partitions[{gap.source, gap.topic_id}];
            one.source = gap.source;
            one.topic_id = gap.topic_id;
            one.skipped.add(gap.from, gap.to);
            for (const auto& [from, to] : gap.resent.ranges()) one.at_target.add(from, to);
        }
        ResendReport report;
        for (auto& [key, stored] : partitions) {
            SkippedPartition one = std::move(stored);
            if (one.count_due(Offset(0), Offset(INT64_MAX)) == 0) continue;
            one.counts = report[one.source];
            const Status done = co_await resend(one);
            if (!done) co_return fail(done.error().in(one.source.to_string()));
            report[one.source] = one.counts;
        }
        std::erase_if(report, [](const auto& row) {
            return row.second.is_complete() && row.second.settled() == 0;
        });
        co_return report;
    }

 private:
    [[nodiscard]] Instant deadline() const { return target_.world().now() + options_.timeout; }

    Task<Status> resend(SkippedPartition& one) {
        const auto topic = co_await source_.topic(one.source.topic, deadline());
        if (!topic && topic.error().code() != ErrorCode::kUnknownTopicOrPartition)
            co_return fail(topic.error());
        if (!topic || topic->id != one.topic_id) {
            one.counts.missing += one.count_due(Offset(0), Offset(INT64_MAX));
            co_return Status{};
        }
        SEALANE_CO_TRY(
            const auto rules, rules_.of(one.source, target_topic_of(link_, one.source.topic))
        );
        if (!rules.is_applied || !rules.filter)
            co_return fail(
                ErrorCode::kBadConfig,
                "the topology has no record rules for it, or others than the mirror; run " +
                    SuggestedCommand{"topology apply"}.text() + ", and let the link start"
            );
        SEALANE_CO_CHECK(co_await read_position(one));
        one.counts.unpassed += one.count_due(one.position, Offset(INT64_MAX));
        if (one.position == kNoOffset) co_return Status{};
        SEALANE_CO_CHECK(co_await find_delivered(one));
        SEALANE_CO_CHECK(co_await read_source(one, rules.from));
        SEALANE_CO_CHECK(co_await find_crossed_earlier(one));
        hold_back_superseded(one);
        one.counts.sent += std::ssize(one.records);
        if (!producer_) co_return Status{};
        Status written = co_await write_all(one);
        if (written) written = co_await note_unneeded(one);
        if (written) co_return written;
        // An open transaction would block the target's consumers until its timeout.
        (void)co_await producer_->begin_anew(deadline());
        co_return fail(written.error().in("writing to " + one.target.to_string()));
    }

    Task<Status> read_position(SkippedPartition& one) {
        const std::set<std::string> topics{target_topic_of(link_, one.source.topic)};
        SEALANE_CO_TRY(
            const auto logs, co_await read_target_positions(target_, link_, topics, deadline())
        );
        for (const auto& [partition, log] : logs)
            for (const auto& known : log.origins) {
                if (known.origin.topic_id != one.topic_id ||
                    known.origin.topic_name != one.source.topic ||
                    known.origin.partition_index != one.source.partition)
                    continue;
                one.target = partition;
                one.origin = known.origin;
                one.position = known.next_source_offset;
            }
        co_return Status{};
    }

    Task<Status> find_delivered(SkippedPartition& one) {
        const auto note = [&one](Offset offset) {
            if (one.is_due(offset)) {
                one.unneeded.add(offset, offset + 1);
                ++one.counts.delivered;
            }
            one.at_target.add(offset, offset + 1);
        };
        co_return co_await visit_at_target(one, one.skipped, note);
    }

    Task<Status> find_crossed_earlier(SkippedPartition& one) {
        if (one.withheld.empty()) co_return Status{};
        OffsetSet offsets;
        offsets.add(one.withheld.begin()->first, one.withheld.rbegin()->first + 1);
        const auto note = [&one](Offset offset) {
            if (const auto key = one.withheld.find(offset); key != one.withheld.end())
                one.newest.at(key->second) = std::max(one.newest.at(key->second), offset);
        };
        co_return co_await visit_at_target(one, std::move(offsets), note);
    }

    // Visits those of the source offsets whose records the link has stored at the target. A run
    // keeps the distances between offsets, so a record that did not cross leaves its offset unused.
    Task<Status> visit_at_target(
        const SkippedPartition& one, OffsetSet offsets, std::function<void(Offset)> visit
    ) {
        SEALANE_CO_TRY(
            const auto start,
            co_await client::list_offset(
                target_, one.target, client::StartAt::earliest(), deadline()
            )
        );
        for (const auto& [from, to] : offsets.ranges()) {
            for (Offset next = from; next < to;) {
                const kafka::MirrorRunsRequest request{
                    one.target.topic, one.target.partition, one.origin, next, 16
                };
                SEALANE_CO_TRY(
                    const auto found, co_await client::request_runs(target_, request, deadline())
                );
                if (found.runs.empty() || found.runs.back().source_end_offset <= next) break;
                for (const auto& run : found.runs) {
                    const std::int64_t shift = run.target_base_offset - run.source_base_offset;
                    const LogExtent part =
                        LogExtent{from, to}.overlap({run.source_base_offset, run.source_end_offset}
                        );
                    const LogExtent stored{
                        std::max(start.offset, part.start + shift), part.end + shift
                    };
                    if (stored.count() > 0)
                        SEALANE_CO_CHECK(co_await visit_run(one.target, stored, shift, visit));
                }
                next = found.runs.back().source_end_offset;
            }
        }
        co_return Status{};
    }

    Task<Status> visit_run(
        TopicPartition target,
        LogExtent extent,
        std::int64_t shift,
        std::function<void(Offset)> visit
    ) {
        RecordCursor cursor(target_, std::move(target), extent.start, extent.end, options_.timeout);
        Status read;
        while ((read = co_await cursor.fill()) && cursor.front() != nullptr) {
            visit(cursor.front()->offset - shift);
            cursor.pop();
        }
        co_await cursor.stop();
        co_return read;
    }

    // The link delivers the records from its position on after those of this run.
    Task<Status> read_source(SkippedPartition& one, Offset rules_from) {
        SEALANE_CO_TRY(const auto* const transform, transforms_.of(one.source.topic));
        SEALANE_CO_TRY(
            const auto start,
            co_await client::list_offset(
                source_, one.source, client::StartAt::earliest(), deadline()
            )
        );
        one.counts.missing += one.count_due(Offset(0), one.position);
        RecordCursor cursor(
            source_,
            one.source,
            std::max(start.offset, one.skipped.ranges().begin()->first),
            one.position,
            options_.timeout,
            client::Isolation::kReadCommitted
        );
        Status read;
        while (read && (read = co_await cursor.fill()) && cursor.front() != nullptr) {
            const kafka::Record& record = *cursor.front();
            if (one.is_due(record.offset)) {
                read = co_await take_skipped(one, *transform, record);
            } else if (record.key && one.newest.contains(record.key->text())) {
                read = co_await note_later(one, *transform, record, rules_from);
            }
            cursor.pop();
        }
        co_await cursor.stop();
        co_return read;
    }

    // A later record replaces a skipped one only if it has crossed. A filter withholds the
    // tombstone after a delete event, for example, so that the target still needs the event.
    Task<Status> note_later(
        SkippedPartition& one,
        const masking::RecordTransform& transform,
        kafka::Record record,
        Offset rules_from
    ) {
        const std::string key(record.key->text());
        SEALANE_CO_TRY(const auto result, co_await transforms_.apply_to_record(transform, record));
        const bool had_other_rules = record.offset < rules_from;
        if (!result.records.empty() || (had_other_rules && one.bytes > kResendHeldBytesMax)) {
            one.newest.at(key) = record.offset;
        } else if (had_other_rules) {
            one.bytes += kResendBytesPerRecord + key.size();
            one.withheld.emplace(record.offset, key);
        }
        co_return Status{};
    }

    Task<Status> take_skipped(
        SkippedPartition& one, const masking::RecordTransform& transform, kafka::Record record
    ) {
        --one.counts.missing;
        if (one.bytes > kResendHeldBytesMax) {
            ++one.counts.deferred;
            co_return Status{};
        }
        SEALANE_CO_TRY(auto result, co_await transforms_.apply_to_record(transform, record));
        if (result.records.empty()) {
            ++(result.undecodable.empty() ? one.counts.filtered : one.counts.undecodable);
            if (result.undecodable.empty()) one.unneeded.add(record.offset, record.offset + 1);
            co_return Status{};
        }
        const kafka::Record& kept = one.records.emplace_back(std::move(result.records.front()));
        one.bytes += resend_size_of(record) + resend_size_of(kept);
        // Without a key at the target, a record replaces nothing.
        std::optional<std::string>& key = one.keys.emplace_back();
        if (kept.key) one.newest.try_emplace(key.emplace(record.key->text()), kNoOffset);
        co_return Status{};
    }

    void hold_back_superseded(SkippedPartition& one) const {
        if (options_.overwrites) return;
        std::vector<kafka::Record> current;
        for (std::size_t i = 0; i < one.records.size(); ++i) {
            if (one.keys[i] && one.newest.at(*one.keys[i]) > one.records[i].offset) {
                ++one.counts.superseded;
            } else {
                current.push_back(std::move(one.records[i]));
            }
        }
        one.records = std::move(current);
        one.keys.clear();
    }

    Task<Status> write_all(SkippedPartition& one) {
        std::span<const kafka::Record> rest(one.records);
        while (!rest.empty()) {
            std::size_t count = 1;
            for (std::size_t bytes = resend_size_of(rest.front()); count < rest.size(); ++count) {
                bytes += resend_size_of(rest[count]);
                if (bytes > kResendBatchBytes) break;
            }
            OffsetSet offsets;
            for (const kafka::Record& record : rest.first(count))
                offsets.add(record.offset, record.offset + 1);
            SEALANE_CO_CHECK(co_await write_transaction(one, rest.first(count), offsets));
            rest = rest.subspan(count);
        }
        co_return Status{};
    }

    Task<Status> note_unneeded(SkippedPartition& one) {
        const auto& ranges = one.unneeded.ranges();
        for (auto next = ranges.begin(); next != ranges.end();) {
            OffsetSet offsets;
            for (; next != ranges.end() && offsets.ranges().size() < kResendNotesMax; ++next)
                offsets.add(next->first, next->second);
            SEALANE_CO_CHECK(co_await write_transaction(one, {}, offsets));
        }
        co_return Status{};
    }

    Task<Status> write_transaction(
        SkippedPartition& one, std::span<const kafka::Record> records, const OffsetSet& offsets
    ) {
        std::vector<kafka::Record> notes;
        for (const auto& [from, to] : offsets.ranges()) {
            const kafka::LinkResent resent{one.topic_id, one.source.partition, from, to, by_};
            SEALANE_CO_TRY(notes.emplace_back(), kafka::note_of(resent, target_.world().wall()));
        }
        std::vector<client::TransactionalProducer::Batches> parts(records.empty() ? 1 : 2);
        parts.back().partition = {kafka::positions_topic_of(link_.name.value), kafka::kLinkNotes};
        SEALANE_CO_TRY(const auto of_notes, resend_batch_of(notes));
        parts.back().batches.push_back(of_notes.bytes());
        if (!records.empty()) {
            parts.front().partition = one.target;
            SEALANE_CO_TRY(auto batch, resend_batch_of(records));
            if (schemas_) {
                SEALANE_CO_TRY(batch, co_await schemas_->translate(one.source.topic, batch));
            }
            parts.front().batches.push_back(batch.bytes());
        }
        SEALANE_CO_TRY(const auto written, co_await producer_->write(std::move(parts), deadline()));
        for (const auto& part : written)
            if (part.error) co_return fail(*part.error);
        // A broker learns of the pause a moment after the controller, and an operator may end it.
        const Offset scanned_to = one.position;
        SEALANE_CO_CHECK(co_await read_position(one));
        if (one.position != scanned_to)
            co_return fail(
                ErrorCode::kBusy, "the link has delivered more records; rerun the command"
            );
        co_return co_await producer_->commit(deadline());
    }

    const Topology& topology_;
    const Link& link_;
    ResendOptions options_;
    client::ClusterClient& source_;
    client::ClusterClient& target_;
    std::string by_;
    RuleComparison rules_;
    masking::LinkTransforms transforms_;
    std::unique_ptr<ResendSchemas> schemas_;  // null unless the link translates IDs
    std::optional<client::TransactionalProducer> producer_;
};

enum class ResendMode : std::uint8_t { kCount, kWrite };

Task<Result<ResendReport>> run_resender(
    ClusterPool& pool, const Link& link, ResendOptions options, ResendMode mode
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    SEALANE_CO_TRY(
        const auto kept,
        co_await positions_kept_by(*target, link, pool.world().now() + options.timeout)
    );
    const std::string obstacle =
        kept ? "its target keeps no origin map" : obstacle_to_resend(pool.topology(), link);
    if (!obstacle.empty())
        co_return fail(
            ErrorCode::kUnsupported,
            "the records of link " + link.name.value + " cannot be sent again, because " +
                obstacle + "; produce them again at the source"
        );
    Resender resender(pool, link, std::move(options), *source, *target);
    if (mode == ResendMode::kWrite) SEALANE_CO_CHECK(co_await resender.begin_writing());
    co_return co_await resender.run();
}

}  // namespace

Task<Result<ResendReport>> plan_resend(ClusterPool& pool, const Link& link, ResendOptions options) {
    return run_resender(pool, link, std::move(options), ResendMode::kCount);
}

Task<Result<ResendReport>> resend_records(
    ClusterPool& pool, const Link& link, ResendOptions options
) {
    const auto deadline = [&] { return pool.world().now() + options.timeout; };
    SEALANE_CO_TRY(const LinkStatus before, co_await link_state(pool, link, deadline()));
    const bool pauses = before.state == LinkState::kRunning;
    if (pauses) SEALANE_CO_CHECK(co_await order_link(pool, link, kafka::kLinkPause, deadline()));
    auto report = co_await run_resender(pool, link, options, ResendMode::kWrite);
    if (!pauses) co_return report;
    const auto resumed = co_await order_link(pool, link, kafka::kLinkResume, deadline());
    if (resumed) co_return report;
    co_return fail(
        resumed.error().code(),
        (report ? "the records were sent" : report.error().to_string()) +
            ", and the link is still paused: " + resumed.error().to_string() + "; run " +
            SuggestedCommand{"link resume", {link.name.value}}.text()
    );
}

}  // namespace sealane::topology
