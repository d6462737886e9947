#include "broker/mirrored/root_plan.hpp"

#include "broker/mirrored/append_bytes.hpp"
#include "common/kafka/messages/mirror_renewal.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/kafka/records/record_reader.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace sealane::broker {
namespace {

using kafka::RootRun;
using kafka::RootState;

// The batch's records in [from, end). Empty if it has none there.
Result<std::optional<kafka::RecordBatch>> part_of_batch(
    const kafka::RecordBatch& batch, Offset from, Offset end
) {
    if (from == batch->base_offset() && end == batch->next_offset()) return batch;
    SEALANE_CHECK(batch->check_crc());
    SEALANE_TRY(auto records, kafka::read_records(batch));
    std::erase_if(records, [=](const auto& one) { return one.offset < from || one.offset >= end; });
    if (records.empty()) return std::nullopt;
    kafka::BatchOptions options;
    options.base_offset = from;
    options.leader_epoch = batch->leader_epoch();
    options.codec = batch->codec();
    options.timestamp_type = batch->timestamp_type();
    kafka::RecordBatchBuilder builder(options);
    for (const kafka::Record& record : records)
        if (!builder.add_at(record.offset, record))
            return fail(ErrorCode::kMessageTooLarge, "records do not fit into a batch");
    SEALANE_TRY(auto built, std::move(builder).build());
    return std::optional(std::move(built));
}

// A batch that is newer than all stored ones is none of them, whatever its offset. The root has
// forked, and this path has never had the lost records.
bool is_of_new_branch(const RootState& root, const RootBatch& batch) {
    if (!stretch_at(root, batch.base).has_arrived) return false;
    return (!root.epochs.empty() && batch.epoch > root.last_epoch()) ||
           (root.max_timestamp_ms >= 0 && batch.timestamp_ms > root.max_timestamp_ms);
}

// The later epoch that has taken the batch's offsets, or null. Earlier versions gave a whole run
// its last epoch, so the timestamps must agree.
const kafka::RootEpoch* superseding_epoch(const RootState& root, const RootBatch& batch) {
    if (batch.epoch == kNoLeaderEpoch) return nullptr;
    const auto later =
        std::ranges::upper_bound(root.epochs, batch.epoch, {}, &kafka::RootEpoch::epoch);
    const bool is_lost = later != root.epochs.end() && later->from <= batch.base &&
                         batch.timestamp_ms < later->timestamp_ms;
    return is_lost ? &*later : nullptr;
}

// Lost records that arrive after their replacements count as a root of their own.
kafka::MirrorOrigin lost_branch_of(kafka::MirrorOrigin root, LeaderEpoch superseding) {
    root.cluster_id.append(kafka::kRetiredOrigin)
        .append("e")
        .append(std::to_string(superseding.value));
    return root;
}

class RootPlanner {
 public:
    using Run = kafka::MirrorAppendRequest::Run;

    RootPlanner(
        const RootMap& roots,
        const kafka::MirrorAppendRequest::Partition& asked,
        const RootPlanRules& rules
    )
        : roots_(roots),
          rules_(rules),
          source_(asked.origin),
          plan_{{asked.partition_index, asked.origin, {}}, {}},
          planned_to_(asked.runs.front().expected_source_offset),
          read_to_(planned_to_) {}

    Status add(const Run& run) {
        if (!plan_.rest) return {};
        asked_ = &run;
        close_run();
        const std::int8_t broken =
            path_break_of(run.hole_reason, !run.root.is_set() && !run.origin_chain.empty());
        note_break(broken);
        RootRun root = run.root;
        if (!root.is_set())
            root = {
                source_,
                run.expected_source_offset,
                run.source_base_offset,
                run.hole_reason,
                run.source_epoch
            };
        if (run.hole_reason == kafka::kForked || run.hole_reason == kafka::kRestated) {
            add_unchanged(root);
            return {};
        }
        // A hole with a reason of its own must not include the duplicates before it.
        if (run.hole_reason > kafka::kHoleCompacted) pass_duplicates();
        source_hole_ = std::max(source_hole_, run.hole_reason);
        if (!run.records.empty()) return add_batches(std::move(root));
        add_pass(std::move(root));
        if (broken == kafka::kHoleCompacted || run.expected_source_offset == kNoOffset)
            note_break(kafka::kHoleCompacted);  // as in RootMap::begin()
        return {};
    }

    RootPlan finish() && {
        pass_duplicates();
        close_run();
        return std::move(plan_);
    }

 private:
    RootState& state_of(const kafka::MirrorOrigin& origin) {
        const auto [found, is_new] = changed_.try_emplace(origin);
        if (!is_new) return found->second;
        const RootState* const known = roots_.find(origin);
        found->second = known != nullptr ? *known : RootState{origin};
        for (const std::int8_t reason : breaks_) break_path(found->second, source_, reason);
        return found->second;
    }

    void note_break(std::int8_t reason) {
        if (reason == kafka::kNoHole) return;
        breaks_.insert(reason);
        for (auto& [origin, root] : changed_) break_path(root, source_, reason);
    }

    // The link's own position guards the records of a root that only it delivers.
    [[nodiscard]] bool is_only_direct(const RootState& root) const {
        return root.origin == source_ && std::ranges::all_of(root.paths, [&](const auto& path) {
                   return path.source == source_;
               });
    }

    // Whether the source has relayed other roots since its last own run. The next tier must not
    // take those offsets for missing records.
    static bool follows_relayed(const RootState& own, const RootRun& run) {
        return !own.paths.empty() && run.expected > own.next;
    }

    // Whether this path still delivers lost records that were stored before a fork.
    [[nodiscard]] bool was_stored_before_fork(const RootState& root, const RootBatch& batch) const {
        return std::ranges::any_of(
            unreported_forks(root, source_),
            [&](const kafka::RootFork& fork) {
                return batch.base >= fork.from && batch.end <= fork.end &&
                       batch.epoch <= fork.epoch && batch.timestamp_ms <= fork.max_timestamp_ms;
            }
        );
    }

    // Whether the path's lost records have not taken the offsets of the current branch.
    bool is_fork_settled(const RootState& root, const RootRun& fork) {
        const kafka::RootPath* const path = find_path(root, source_);
        if (path != nullptr && path->stored_end > fork.base) return false;
        return std::ranges::any_of(root.epochs, [&](const kafka::RootEpoch& epoch) {
            return epoch.from >= fork.base &&
                   find_path(state_of(lost_branch_of(root.origin, epoch.epoch)), source_) !=
                       nullptr;
        });
    }

    // Why the offsets from the root's position to the run are not in the append.
    [[nodiscard]] std::int8_t reason_of_hole(const RootState& root, const RootRun& run) const {
        if (run.expected == kNoOffset) return kafka::kHoleInLedger;
        if (kafka::is_gap(run.hole_reason) || run.expected <= root.next) return run.hole_reason;
        const kafka::RootPath* const path = find_path(root, source_);
        if (path == nullptr) return kafka::kHoleUnknown;
        if (kafka::is_gap(path->break_reason)) return path->break_reason;
        const bool is_in_fork =
            std::ranges::any_of(unreported_forks(root, source_), [&root](const auto& fork) {
                return root.next < fork.end;
            });
        // Compaction removes announcements, except those of a loss, and a source's own records
        // have relayed ones between them. After any other jump, the source may be another log than
        // before: a restored region fills the offsets that the link has read in a new order.
        const bool is_explained =
            path->break_reason == kafka::kHoleCompacted || root.origin == source_;
        return is_explained && !is_in_fork ? kafka::kHoleCompacted : kafka::kHoleUnknown;
    }

    // Lets the run continue the root's position. False: the path must wait.
    bool reach(const RootState& root, RootRun& run) {
        if (run.base <= root.next) {
            if (run.expected == kNoOffset || kafka::is_gap(run.hole_reason))
                set_base(run, run.base);
            return true;
        }
        const bool is_first = root.paths.empty();
        if (!is_first) {
            run.hole_reason = reason_of_hole(root, run);
            run.expected = root.next;
        }
        if (kafka::is_gap(run.hole_reason) || (is_first && run.expected != Offset(0)))
            plan_.rest = rules_.may_skip(root, run.base);
        return plan_.rest.has_value();
    }

    static void set_base(RootRun& run, Offset base) {
        run.expected = run.base = base;
        run.hole_reason = kafka::kNoHole;
    }

    // A fork or a restatement of the source itself.
    void add_unchanged(const RootRun& root) {
        pass_duplicates();
        Run& run = plan_.append.runs.emplace_back(*asked_);
        planned_to_ = read_to_ = run.source_base_offset;
        RootState& state = state_of(source_);
        const bool applies = run.hole_reason == kafka::kForked
                                 ? is_only_direct(state) || !is_fork_settled(state, root)
                                 : is_only_direct(state) && !follows_relayed(state, root);
        run.root = applies ? RootRun{} : RootRun::none();
        if (applies) begin_root_run(state, source_, root, Offset(0));
    }

    void add_pass(RootRun run) {
        RootState& root = state_of(run.origin);
        const Offset at = asked_->source_base_offset;
        const RootBatch place{run.base, run.base, run.epoch};
        const LeaderEpoch epoch = asked_->source_epoch;
        if (is_only_direct(root)) {
            announce(at, epoch, root, run);
        } else if (run.hole_reason == kafka::kForked || run.hole_reason == kafka::kRewound) {
            // What an earlier tier has concluded from the records, this one concludes itself.
            if (run.expected != kNoOffset && !is_fork_settled(root, run))
                announce(at, epoch, root, run);
        } else if (!was_stored_before_fork(root, place) &&
                   superseding_epoch(root, place) == nullptr) {
            if (!reach(root, run)) return;
            if (run.base > root.next)
                announce(at, epoch, root, run);
            else
                note_known(at, epoch, root, run);
        }
        read_to_ = at;
        read_epoch_ = epoch;
    }

    Status add_batches(RootRun run) {
        SEALANE_TRY(
            const auto batches, kafka::split_batches(asked_->records, kafka::Truncation::kIsError)
        );
        Offset next = asked_->source_base_offset;
        for (const kafka::RecordBatch& batch : batches) {
            if (batch->base_offset() != next)
                return fail(
                    ErrorCode::kInvalidRequest, "the batches of a run do not follow each other"
                );
            if (!asked_->root.is_set()) run.epoch = batch->leader_epoch();
            SEALANE_CHECK(add_batch(batch, run));
            if (!plan_.rest) break;
            set_base(run, run.base + (batch->next_offset() - next));
            read_to_ = next = batch->next_offset();
            read_epoch_ = batch->leader_epoch();
        }
        return {};
    }

    static RootBatch place_of(const kafka::RecordBatch& batch, const RootRun& run) {
        const Offset end = run.base + (batch->next_offset() - batch->base_offset());
        return {run.base, end, run.epoch, batch->max_timestamp().ms};
    }

    Status add_batch(const kafka::RecordBatch& batch, RootRun run) {
        RootState& root = state_of(run.origin);
        const RootBatch place = place_of(batch, run);
        if (is_only_direct(root)) {
            store(batch, root, run);
            return {};
        }
        if (was_stored_before_fork(root, place)) return {};
        if (const kafka::RootEpoch* const later = superseding_epoch(root, place)) {
            if (rules_.is_compacted) return {};  // it would replace the values of the new branch
            run.origin = lost_branch_of(run.origin, later->epoch);
            set_base(run, run.base);
            return store_missing(batch, state_of(run.origin), run);
        }
        const RootStretch stretch = stretch_at(root, run.base);
        const bool is_late = run.base < root.next && !stretch.has_arrived;
        // A batch that compaction has emptied replaces no value, so nothing must follow it again.
        const bool replaces_values = rules_.is_compacted && batch->record_count() > 0;
        if (is_of_new_branch(root, place) || (is_late && replaces_values)) {
            const std::int8_t reason = is_late ? kafka::kRewound : kafka::kForked;
            const RootRun back{run.origin, kNoOffset, run.base, reason};
            announce(batch->base_offset(), batch->leader_epoch(), root, back);
        }
        return reach(root, run) ? store_missing(batch, root, run) : Status{};
    }

    // Paths can have different parts of a batch, if a log started inside it.
    Status store_missing(const kafka::RecordBatch& batch, RootState& root, RootRun run) {
        const std::int64_t shift = batch->base_offset() - run.base;
        const Offset end = batch->next_offset() - shift;
        while (run.base < end) {
            const RootStretch stretch = stretch_at(root, run.base);
            const Offset to = std::min(end, stretch.end);
            if (stretch.has_arrived) {
                note_known(to + shift, batch->leader_epoch(), root, run);
            } else {
                SEALANE_TRY(const auto part, part_of_batch(batch, run.base + shift, to + shift));
                if (part) store(*part, root, run);
            }
            set_base(run, to);
        }
        return {};
    }

    // A run that has arrived before can still close a gap with its hole, or show that the path
    // delivers the root.
    void note_known(Offset at, LeaderEpoch epoch, RootState& root, RootRun run) {
        const RootStretch hole = stretch_at(root, run.expected);
        const bool closes_gap =
            run.expected < run.base && (!hole.has_arrived || hole.end < run.base);
        const kafka::RootPath* const path = find_path(root, source_);
        const bool joins =
            path == nullptr || (kafka::is_gap(path->break_reason) && !run.leaves_break);
        if (!closes_gap) set_base(run, root.next);
        if (!closes_gap) run.epoch = root.last_epoch();
        if (closes_gap || joins) announce(at, epoch, root, std::move(run));
    }

    void store(const kafka::RecordBatch& batch, RootState& root, const RootRun& run) {
        const bool joins = !records_.empty() && planned_to_ == batch->base_offset() &&
                           open_root_ == &root && open_epoch_ == run.epoch;
        if (!joins) announce(batch->base_offset(), kNoLeaderEpoch, root, run);
        open_root_ = &root;
        open_epoch_ = run.epoch;
        records_.append(batch.bytes());
        planned_to_ = batch->next_offset();
        add_root_batch(root, source_, place_of(batch, run), Offset(0));
    }

    void announce(Offset at, LeaderEpoch epoch, RootState& root, RootRun run) {
        Run& planned = begin_run(at, epoch);
        planned.origin_chain = asked_->origin_chain;
        run.leaves_break = run.leaves_break || run.base < root.next;
        const bool bridges =
            is_only_direct(root) && follows_relayed(root, run) && !kafka::is_gap(run.hole_reason);
        if (bridges) {
            run.expected = root.next;
            run.hole_reason = std::max(run.hole_reason, kafka::kHoleControlBatches);
        }
        if (bridges || !is_only_direct(root)) planned.root = run;
        begin_root_run(root, source_, run, Offset(0));
    }

    Run& begin_run(Offset at, LeaderEpoch epoch) {
        close_run();
        Run& run = plan_.append.runs.emplace_back();
        run.expected_source_offset = planned_to_;
        run.source_base_offset = at;
        run.source_epoch = epoch;
        if (planned_to_ != kNoOffset && planned_to_ != at)
            run.hole_reason = std::max(source_hole_, kafka::kHoleControlBatches);
        source_hole_ = kafka::kNoHole;
        planned_to_ = at;
        return run;
    }

    void close_run() {
        if (plan_.append.runs.empty()) return;
        Run& run = plan_.append.runs.back();
        if (!records_.empty()) run.records = std::exchange(records_, {}).joined();
        if (run.records.empty() && run.expected_source_offset == run.source_base_offset)
            run.hole_reason = kafka::kRestated;
    }

    void pass_duplicates() {
        if (read_to_ > planned_to_) begin_run(read_to_, read_epoch_).root = RootRun::none();
    }

    const RootMap& roots_;
    const RootPlanRules& rules_;
    const kafka::MirrorOrigin& source_;
    RootPlan plan_;
    std::map<kafka::MirrorOrigin, RootState> changed_;  // as they will be after the planned runs
    std::set<std::int8_t> breaks_;                      // for the roots that are not in there yet
    const Run* asked_ = nullptr;
    // Offsets of the source. What lies between the two is not stored.
    Offset planned_to_;
    Offset read_to_;
    LeaderEpoch read_epoch_ = kNoLeaderEpoch;
    std::int8_t source_hole_ = kafka::kNoHole;
    // The last planned run, while it can take more batches.
    BufferChain records_;
    const RootState* open_root_ = nullptr;
    LeaderEpoch open_epoch_ = kNoLeaderEpoch;
};

}  // namespace

bool RootPlan::only_passes_duplicates() const {
    if (!rest || append.runs.size() != 1) return false;
    const kafka::MirrorAppendRequest::Run& run = append.runs.front();
    return run.records.empty() && run.root == RootRun::none() &&
           run.hole_reason == kafka::kHoleControlBatches;
}

Result<RootPlan> plan_by_roots(
    const RootMap& roots,
    const kafka::MirrorAppendRequest::Partition& asked,
    const RootPlanRules& rules
) {
    SEALANE_CHECK(check_aggregate_runs(asked));
    RootPlanner planner(roots, asked, rules);
    for (const auto& run : asked.runs) SEALANE_CHECK(planner.add(run));
    return std::move(planner).finish();
}

}  // namespace sealane::broker
