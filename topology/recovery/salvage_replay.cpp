#include "topology/recovery/salvage_replay.hpp"

#include "common/client/admin.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/scalar.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/rejoin_steps.hpp"
#include "common/link/role_topic.hpp"
#include "topology/links/link_status.hpp"
#include "topology/model/reverse_link.hpp"
#include "topology/recovery/newer_values.hpp"
#include "topology/recovery/replay_writer.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr std::int64_t kReplayBatchBytes = 256 << 10U;
constexpr std::size_t kKeysNamed = 5;

// What the tails of one run share.
struct ReplayRun {
    OperationContext context;
    ClusterPool& pool;
    SalvageCatalog catalog;
    ReplayOptions options;
    client::ClusterClient& primary;
    bool writes = false;
    std::map<std::string, client::TopicInfo> topics = {};
    std::map<std::string, client::TopicSettings> settings = {};
    std::map<std::int32_t, ReplayWriter> writers = {};
    // The producers of the reverse link's salvage with their failovers, and when its tails end.
    std::map<ProducerId, std::string> reverse_replayers = {};
    std::map<std::pair<std::string, TopicPartition>, WallTime> reverse_tail_ends = {};

    // Whether newer values at the primary must be looked for.
    [[nodiscard]] bool guards_keys(const SalvageTail& tail) const {
        const auto topic = settings.find(tail.part.partition.topic);
        return !options.overwrite && topic != settings.end() &&
               topic->second.contains("cleanup.policy") &&
               topic->second.at("cleanup.policy").value.contains("compact");
    }
};

class TailReplayer {
 public:
    TailReplayer(ReplayRun& run, const SalvageTail& tail)
        : run_(run), tail_(tail), partition_(tail.part.partition), patience_(run.options.patience) {
        result_.partition = partition_;
        result_.authority_epoch = tail.authority_epoch;
    }

    Task<Result<TailReplay>> replay(TailSummary summary) {
        result_.produced_before = summary.produced;
        if (summary.produced == summary.records) co_return result_;
        result_.destination = destination();
        if (result_.destination != ReplayDestination::kExists) {
            result_.without_destination = summary.records - summary.produced;
            co_return result_;
        }
        SEALANE_CO_TRY(const bool untruncated, co_await is_still_in_the_log());
        result_.produced_before = untruncated ? summary.records : 0;
        // A tail that is not kept yet may still be truncated.
        if (untruncated && tail_.kept && summary.waiting > 0)
            SEALANE_CO_CHECK(co_await leave_out_tail());
        if (untruncated) co_return result_;
        if (run_.writes) SEALANE_CO_CHECK(co_await join());
        SEALANE_CO_CHECK(setting("cleanup.policy"));
        if (run_.guards_keys(tail_)) SEALANE_CO_CHECK(co_await collect_keys());
        SEALANE_CO_TRY(client::ClusterClient* const holder, run_.pool.get(tail_.cluster));
        TailStream records(*holder, tail_, run_.catalog.failover_name(tail_.authority_epoch));
        const Status copied = co_await copy(records);
        co_await records.stop();
        if (!copied) co_return fail(copied.error());
        co_return result_;
    }

 private:
    [[nodiscard]] Instant limit() const { return run_.context.world.now() + patience_; }

    [[nodiscard]] Result<std::string> setting(const std::string& key) const {
        const auto topic = run_.settings.find(partition_.topic);
        if (topic != run_.settings.end() && topic->second.contains(key))
            return topic->second.at(key).value;
        return fail(ErrorCode::kNotFound, "the primary does not report the topic's " + key);
    }
    [[nodiscard]] Result<std::int64_t> number_setting(const std::string& key) const {
        SEALANE_TRY(const std::string text, setting(key));
        return config::parse_int(text);
    }

    [[nodiscard]] ReplayDestination destination() const {
        const auto topic = run_.topics.find(partition_.topic);
        if (topic == run_.topics.end())
            return tail_.part.diverged_at > Offset(0) ? ReplayDestination::kDeleted
                                                      : ReplayDestination::kNeverCreated;
        return partition_.partition.value < std::ssize(topic->second.partitions)
                   ? ReplayDestination::kExists
                   : ReplayDestination::kNeverCreated;
    }

    // The first kept record from the point of divergence on, if there is one.
    Task<Result<std::optional<client::ConsumerRecord>>> first_diverged() {
        TailStream records(run_.primary, tail_, run_.catalog.failover_name(tail_.authority_epoch));
        auto next = co_await records.next(patience_);
        while (next && *next && (*next)->record.offset < tail_.part.diverged_at)
            next = co_await records.next(patience_);
        co_await records.stop();
        co_return next;
    }

    // The old primary may be the primary again without having truncated this log. After a start
    // from a snapshot, leader epochs alone cannot show that.
    Task<Result<bool>> is_still_in_the_log() {
        if (tail_.cluster != run_.catalog.primary ||
            run_.topics.at(partition_.topic).id != tail_.part.topic_id)
            co_return false;
        if (!tail_.kept) co_return true;
        // Kafka keeps the tail after a rejoin, but the groups have skipped it.
        if (run_.catalog.link.has_kafka()) co_return false;
        SEALANE_CO_TRY(LogRange range, co_await log_range(run_.primary, partition_, true, limit()));
        if (range.from > tail_.part.diverged_at) co_return false;
        SEALANE_CO_TRY(const auto kept, co_await first_diverged());
        range.from = kept ? kept->record.offset : tail_.part.diverged_at;
        if (range.from >= range.to) co_return false;
        bool same = false;
        const auto first = [&](client::ConsumerRecord& one) -> Result<Reading> {
            same = one.leader_epoch <= tail_.kept->last_epoch &&
                   (!kept || (one.record.timestamp == kept->record.timestamp &&
                              one.record.value == kept->record.value));
            return Reading::kStop;
        };
        SEALANE_CO_CHECK(co_await read_committed(run_.primary, partition_, range, first, patience_)
        );
        co_return same;
    }

    Task<Status> join() {
        const std::int32_t epoch = tail_.authority_epoch;
        const auto [writer, is_new] = run_.writers.try_emplace(
            epoch, run_.primary, run_.catalog.failover_name(epoch), patience_
        );
        co_return co_await writer->second.join(run_.catalog.journals.at(epoch));
    }

    // Stores which records were left out, so that the status no longer advises producing them.
    Task<Status> store_left_out() {
        OffsetSet offsets = std::exchange(left_out_, {});
        if (!run_.writes || offsets.count() == 0) co_return Status{};
        SEALANE_CO_CHECK(co_await join());
        const std::vector<kafka::Record> none;
        co_return co_await run_.writers.at(tail_.authority_epoch)
            .write_and_commit(tail_.log(), none, std::move(offsets));
    }

    Task<Status> leave_out_tail() {
        left_out_.add(Offset(0), tail_.part.to);
        return store_left_out();
    }

    // The handover offset is known only until the next change of the primary. After that, every
    // value counts as newer.
    Task<Result<Offset>> diverged_at_kafka() {
        SEALANE_CO_TRY(
            const LinkStatus state, co_await link_state(run_.pool, run_.catalog.link, limit())
        );
        if (!state.writes_at_target() || state.authority_epoch != tail_.authority_epoch)
            co_return Offset(0);
        SEALANE_CO_TRY(const client::ClusterClient* const holder, run_.pool.get(tail_.cluster));
        const kafka::MirrorOrigin origin{
            holder->metadata().cluster_id(),
            tail_.part.topic_id,
            partition_.topic,
            partition_.partition
        };
        co_return failover::target_end(
            state.kept->position_in(origin, run_.topics.at(partition_.topic).id).ranges
        );
    }

    Task<Result<NewerValues::History>> read_history() {
        NewerValues::History history{tail_.part.diverged_at, WallTime{INT64_MIN}};
        if (run_.catalog.link.into_kafka) {
            SEALANE_CO_TRY(history.diverged_at, co_await diverged_at_kafka());
            history.has_same_offsets = false;
        }
        SEALANE_CO_TRY(const auto log, co_await log_range(run_.primary, partition_, true, limit()));
        scanned_ = log.from;
        SEALANE_CO_TRY(const std::int64_t tombstone_ms, number_setting("delete.retention.ms"));
        const auto compacted = co_await compacted_to(run_.primary, partition_, log.from, limit());
        // Kafka does not report how far it has compacted.
        if (!compacted && compacted.error().code() != ErrorCode::kUnsupportedVersion)
            co_return fail(compacted.error());
        if (!compacted || *compacted > history.diverged_at)
            history.forgets_before = WallTime{run_.context.world.wall().ms - tombstone_ms};
        if (log.from > history.diverged_at) history.forgets_before = WallTime{INT64_MAX};
        co_return history;
    }

    // A rejoin of Kafka follows the tail with the values that its keys had at the failover. It
    // writes them with the producer of the role topic.
    Task<Status> find_repairers() {
        if (!run_.catalog.link.from_kafka || tail_.cluster != run_.catalog.primary ||
            run_.topics.at(partition_.topic).id != tail_.part.topic_id)
            co_return Status{};
        const TopicPartition roles{std::string(client::kRoleTopic), PartitionId(0)};
        SEALANE_CO_TRY(const LogRange log, co_await log_range(run_.primary, roles, true, limit()));
        const auto add = [this](client::ConsumerRecord& one) -> Result<Reading> {
            repairers_.insert(one.producer);
            return Reading::kContinue;
        };
        co_return co_await read_committed(run_.primary, roles, log, add, patience_);
    }

    // Takes the primary's records in order. The repairs of a later rejoin may be newer values.
    bool is_repair(const client::ConsumerRecord& one) {
        const std::int64_t past_tail = one.record.offset - tail_.part.to;
        if (past_tail < 0) return false;
        if (!repairers_.contains(one.producer) || past_tail > tail_.part.to - tail_.part.begin())
            repairers_.clear();
        return !repairers_.empty();
    }

    Task<Status> collect_keys() {
        SEALANE_CO_CHECK(co_await find_repairers());
        SEALANE_CO_TRY(const auto history, co_await read_history());
        newer_.emplace(history);
        const auto add = [this](const client::ConsumerRecord& one) {
            return newer_->add_salvaged(
                one.record, run_.catalog.was_produced(tail_, one.record.offset)
            );
        };
        co_return co_await read_tail(run_.pool, run_.catalog, tail_, add, patience_);
    }

    // Reads the primary's partition on to `end`.
    Task<Status> scan_primary(Offset end) {
        std::set<ProducerId> replayers;
        // The epochs do not show whether a standby's salvage is older than a failover's.
        const std::int32_t lowest = tail_.authority_epoch < client::kStandbySalvageEpochs
                                        ? 0
                                        : client::kStandbySalvageEpochs;
        for (const auto& [epoch, journal] : run_.catalog.journals)
            if (epoch >= lowest && epoch <= tail_.authority_epoch)
                replayers.insert(journal.producers.begin(), journal.producers.end());
        const auto add = [&](client::ConsumerRecord& one) -> Result<Reading> {
            if (run_.context.interrupted()) return fail(Error::stopped());
            using enum NewerValues::Origin;
            auto origin = kOther;
            if (const auto by = run_.reverse_replayers.find(one.producer);
                by != run_.reverse_replayers.end()) {
                origin = kReverseSalvage;
                // A topic with LogAppendTime has replaced the record's original timestamp.
                if (const auto ended = run_.reverse_tail_ends.find({by->second, partition_});
                    ended != run_.reverse_tail_ends.end())
                    one.record.timestamp = std::min(one.record.timestamp, ended->second);
            }
            if (is_repair(one) || replayers.contains(one.producer)) origin = kEarlierSalvage;
            newer_->add_at_primary(one.record, origin);
            return Reading::kContinue;
        };
        SEALANE_CO_CHECK(
            co_await read_committed(run_.primary, partition_, {scanned_, end}, add, patience_)
        );
        scanned_ = std::max(scanned_, end);
        co_return Status{};
    }

    // Returns whether any record was left out.
    bool leave_out_superseded(std::vector<kafka::Record>& batch) {
        const auto is_superseded = [this](const kafka::Record& record) {
            const NewerValues::Verdict verdict = newer_->judge(record);
            if (verdict == NewerValues::Verdict::kSafe) return false;
            ++(verdict == NewerValues::Verdict::kNewerValue ? result_.newer_value
                                                            : result_.maybe_deleted);
            if (!run_.catalog.was_left_out(tail_, record.offset))
                left_out_.add(record.offset, record.offset + 1);
            std::vector<std::string>& keys = result_.left_out_keys;
            if (keys.size() < kKeysNamed && std::ranges::count(keys, record.key->text()) == 0)
                keys.emplace_back(record.key->text());
            return true;
        };
        return std::erase_if(batch, is_superseded) > 0;
    }

    // A client may write one of the keys between the scan and the append. So the gap is scanned
    // too before the commit, and the batch is aborted and written again without such a key.
    Task<Status> flush(std::vector<kafka::Record> batch) {
        if (newer_ && !batch.empty()) {
            SEALANE_CO_TRY(
                const auto log, co_await log_range(run_.primary, partition_, false, limit())
            );
            SEALANE_CO_CHECK(co_await scan_primary(log.to));
            leave_out_superseded(batch);
        }
        while (run_.writes && !batch.empty()) {
            ReplayWriter& writer = run_.writers.at(tail_.authority_epoch);
            if (!newer_) {
                SEALANE_CO_CHECK(co_await writer.write_and_commit(tail_.log(), batch));
                break;
            }
            const auto at = co_await writer.write(tail_.log(), batch);
            Status checked{};
            if (!at) checked = fail(at.error());
            if (at) checked = co_await scan_primary(*at);
            if (checked && !leave_out_superseded(batch)) {
                SEALANE_CO_CHECK(co_await writer.commit());
                break;
            }
            // An open transaction would block the partition's read_committed consumers.
            const Status aborted = co_await writer.abort();
            SEALANE_CO_CHECK(checked);
            SEALANE_CO_CHECK(aborted);
        }
        result_.written += std::ssize(batch);
        co_return co_await store_left_out();
    }

    Task<Status> copy(TailStream& records) {
        SEALANE_CO_TRY(const std::int64_t largest, number_setting("max.message.bytes"));
        const std::int64_t most_bytes = std::min(kReplayBatchBytes, largest / 2);
        std::vector<kafka::Record> batch;
        std::size_t bytes = 0;
        while (!run_.context.interrupted()) {
            SEALANE_CO_TRY(auto next, co_await records.next(patience_));
            if (!next) co_return co_await flush(std::move(batch));
            if (!run_.options.filter.selects(next->record)) continue;
            if (run_.catalog.was_produced(tail_, next->record.offset)) {
                ++result_.produced_before;
                continue;
            }
            const std::size_t size = encoded_size_bound(next->record);
            if (std::cmp_greater(bytes + size, most_bytes) || batch.size() >= kReplayBatchRecords) {
                SEALANE_CO_CHECK(co_await flush(std::exchange(batch, {})));
                bytes = 0;
            }
            bytes += size;
            batch.push_back(std::move(next->record));
        }
        co_return fail(Error::stopped());
    }

    ReplayRun& run_;
    const SalvageTail& tail_;
    TopicPartition partition_;
    Duration patience_;
    TailReplay result_;
    std::optional<NewerValues> newer_;  // in a compacted topic
    Offset scanned_{};
    OffsetSet left_out_;  // not in the journal yet
    std::set<ProducerId> repairers_;
};

Result<std::string> replay_primary(const SalvageCatalog& catalog, const ReplayOptions& options) {
    const Link& link = catalog.link;
    if (!catalog.primary)
        return fail(
            ErrorCode::kBusy,
            "neither " + link.from.value + " nor " + link.to.value +
                " is the primary now; rerun when the switchover or failover has ended"
        );
    if (catalog.silent_target && *catalog.primary == link.to.value)
        return fail(*catalog.silent_target);
    if (catalog.silent_target && !options.without_standby)
        return fail(catalog.silent_target->in(
            link.to.value + " knows which records were produced while it was the primary. Rerun " +
            "when it is back, or add --force, which duplicates those records"
        ));
    return *catalog.primary;
}

Task<Status> describe_destinations(ReplayRun& run) {
    const Instant deadline = run.context.world.now() + run.options.patience;
    std::set<std::string> wanted;
    for (const SalvageTail& tail : run.catalog.tails) wanted.insert(tail.part.partition.topic);
    client::Admin admin(run.primary);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    std::vector<std::string> names;
    for (const client::TopicInfo& topic : topics) {
        if (!wanted.contains(topic.name)) continue;
        run.topics[topic.name] = topic;
        names.push_back(topic.name);
    }
    if (names.empty()) co_return Status{};
    std::vector<std::string> keys{"cleanup.policy", "delete.retention.ms", "max.message.bytes"};
    SEALANE_CO_TRY(
        run.settings,
        co_await client::read_topic_settings(
            run.primary, std::move(names), std::move(keys), deadline
        )
    );
    co_return Status{};
}

Task<Status> find_reverse_tail_ends(ReplayRun& run, const Link& reverse) {
    SalvageFilter guarded;
    for (const SalvageTail& tail : run.catalog.tails)
        if (run.guards_keys(tail)) guarded.topics.insert(tail.part.partition.topic);
    const Duration patience = run.options.patience;
    SEALANE_CO_TRY(
        const auto catalog, co_await read_salvage_catalog(run.pool, reverse, guarded, patience)
    );
    SEALANE_CO_TRY(
        const auto summaries, co_await summarize_tails(run.pool, catalog, guarded, patience)
    );
    for (std::size_t i = 0; i < summaries.size(); ++i) {
        const SalvageTail& tail = catalog.tails[i];
        if (summaries[i].records == 0) continue;
        const std::string failover = catalog.failover_name(tail.authority_epoch);
        WallTime& end = run.reverse_tail_ends[{failover, tail.part.partition}];
        end = std::max(end, summaries[i].newest);
    }
    co_return Status{};
}

Task<Status> find_reverse_replayers(ReplayRun& run) {
    const Link* const reverse = reverse_link(run.pool.topology(), run.catalog.link);
    const auto is_guarded = [&run](const SalvageTail& tail) { return run.guards_keys(tail); };
    if (reverse == nullptr || std::ranges::none_of(run.catalog.tails, is_guarded))
        co_return Status{};
    for (const std::string& name : {reverse->from.value, reverse->to.value}) {
        if (run.catalog.silent_target && name == run.catalog.link.to.value) continue;
        SEALANE_CO_TRY(client::ClusterClient* const cluster, run.pool.get(name));
        auto found =
            co_await read_salvage_producers(*cluster, reverse->name.value, run.options.patience);
        if (!found) co_return fail(found.error().in(name));
        run.reverse_replayers.merge(*found);
    }
    if (run.reverse_replayers.empty() || run.catalog.silent_target) co_return Status{};
    co_return co_await find_reverse_tail_ends(run, *reverse);
}

// How many tails from `first` on may be written at once. A partition's tails keep their order, and
// one whose keys are guarded needs transactions of its own.
std::size_t concurrent_tails(const ReplayRun& run, std::size_t first) {
    const auto& tails = run.catalog.tails;
    std::set<TopicPartition> partitions;
    for (std::size_t i = first; i < tails.size(); ++i)
        if (run.guards_keys(tails[i]) || tails[i].authority_epoch != tails[first].authority_epoch ||
            !partitions.insert(tails[i].part.partition).second)
            break;
    return std::max<std::size_t>(partitions.size(), 1);
}

Task<Result<Replay>> replay_tails(
    OperationContext context,
    ClusterPool& pool,
    SalvageCatalog catalog,
    ReplayOptions options,
    bool writes
) {
    Replay replay;
    SEALANE_CO_TRY(replay.primary, replay_primary(catalog, options));
    SEALANE_CO_TRY(client::ClusterClient* const primary, pool.get(replay.primary));
    ReplayRun run{
        std::move(context), pool, std::move(catalog), std::move(options), *primary, writes
    };
    const Status described = co_await describe_destinations(run);
    if (!described) co_return fail(described.error().in(replay.primary));
    SEALANE_CO_CHECK(co_await find_reverse_replayers(run));
    std::optional<Error> refused;
    SEALANE_CO_TRY(
        const auto summaries,
        co_await summarize_tails(pool, run.catalog, run.options.filter, run.options.patience)
    );
    replay.tails.resize(summaries.size());
    std::size_t first = 0;
    const auto offsets = [&](std::size_t i) {
        return run.catalog.tails[first + i].stored_offsets();
    };
    const auto replay_one = [&](std::size_t i) -> Task<Status> {
        const SalvageTail& tail = run.catalog.tails[first + i];
        TailReplayer replayer(run, tail);
        auto done = co_await replayer.replay(summaries[first + i]);
        if (done) {
            replay.tails[first + i] = *std::move(done);
            co_return Status{};
        }
        refused = done.error().in(tail.part.partition.to_string());
        if (!refuses_records(refused->code())) co_return fail(*refused);
        co_return Status{};
    };
    while (first < summaries.size()) {
        const std::size_t count = concurrent_tails(run, first);
        SEALANE_CO_CHECK(co_await client::for_each_read(pool.world(), count, offsets, replay_one));
        first += count;
    }
    if (refused)
        co_return fail(refused->in(
            std::to_string(replay.total(&TailReplay::written)) +
            " records of other partitions were written, but " + replay.primary + " refuses those of"
        ));
    co_return replay;
}

}  // namespace

std::int64_t Replay::total(std::int64_t TailReplay::* count) const {
    std::int64_t sum = 0;
    for (const TailReplay& tail : tails) sum += tail.*count;
    return sum;
}

Task<Result<Replay>> plan_replay(
    OperationContext context, ClusterPool& pool, SalvageCatalog catalog, ReplayOptions options
) {
    return replay_tails(std::move(context), pool, std::move(catalog), std::move(options), false);
}

Task<Result<Replay>> run_replay(
    OperationContext context, ClusterPool& pool, SalvageCatalog catalog, ReplayOptions options
) {
    return replay_tails(std::move(context), pool, std::move(catalog), std::move(options), true);
}

}  // namespace sealane::topology
