#include "mirror/link/run_splitter.hpp"

#include "common/base/mutants.hpp"
#include "common/kafka/messages/mirror_root_types.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/kafka/records/batch_patch.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/kafka/records/record_reader.hpp"
#include "mirror/transport/peer_memory.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

std::string at(Offset offset) {
    return std::to_string(offset.value);
}

StopCause corrupt(const Error& error, Offset position) {
    return {Cause::kCorrupt, error.to_string(), position, kNoOffset};
}

// A topic that once was compacted keeps its holes. Only records with keys are compacted, so there
// is a key behind such a hole; behind what was lost in a topic without keys there is none.
bool may_have_been_compacted(const kafka::RecordBatch& behind_hole) {
    auto reader = kafka::RecordReader::open(behind_hole);
    if (!reader) return false;
    const auto first = reader->next();
    return first && (!*first || (*first)->key);
}

// The batch without the records below `from`; nothing when it has no others. A replica's batch
// keeps its offsets and sequences, as it would in a compaction.
Result<std::optional<kafka::RecordBatch>> records_from(
    const kafka::RecordBatch& batch, Offset from, LinkKind kind
) {
    SEALANE_TRY(const auto records, kafka::read_records(batch));
    const auto first = std::ranges::find_if(records, [from](const kafka::Record& record) {
        return record.offset >= from;
    });
    if (first == records.end()) return std::nullopt;
    kafka::BatchOptions options;
    options.base_offset = kind == LinkKind::kReplica ? batch->base_offset() : first->offset;
    if (kind == LinkKind::kReplica) options.base_sequence = batch->base_sequence();
    options.leader_epoch = batch->leader_epoch();
    options.codec = batch->codec();
    options.timestamp_type = batch->timestamp_type();
    options.transactional = batch->is_transactional();
    options.producer_id = batch->producer_id();
    options.producer_epoch = batch->producer_epoch();
    kafka::RecordBatchBuilder builder(options);
    for (auto record = first; record != records.end(); ++record) {
        if (!builder.add_at(record->offset, *record))
            return fail(ErrorCode::kMessageTooLarge, "records do not fit into a batch");
    }
    SEALANE_TRY(auto built, std::move(builder).build());
    return std::optional(std::move(built));
}

// Each run has its own copy of the origin chain, which a frame states only once.
class RunMeter {
 public:
    [[nodiscard]] std::optional<StopCause> check(
        const std::vector<SourceRun>& runs, Offset position
    ) {
        for (; counted_ < runs.size(); ++counted_) bytes_ += runs[counted_].overhead();
        const Status fits = check_peer_memory("runs of one frame", bytes_, kMostFrameMemory);
        return fits ? std::nullopt : std::optional(corrupt(fits.error(), position));
    }

 private:
    std::size_t counted_ = 0;
    std::size_t bytes_ = 0;
};

}  // namespace

std::size_t SourceRun::overhead() const {
    return sizeof(SourceRun) + memory_of(origin_chain) + memory_of(root) + memory_of(mark);
}

RunSplitter::RunSplitter(Rules rules, std::optional<Offset> position, Offset read_from)
    : rules_(std::move(rules)), expected_(position), began_(read_from), read_position_(read_from) {
    if (position && *position < read_from) hole_reason_ = kafka::kHoleInLedger;
}

RunSplitter::Outcome RunSplitter::split(BufferSlice records, Transactions transactions) {
    Outcome outcome;
    if (const Status begun = begin_inside(records, transactions); !begun) {
        outcome.stop = corrupt(begun.error(), read_position_);
        return outcome;
    }
    outcome.earlier_are_whole = open_.empty();
    kafka::BatchCursor cursor(records, kafka::Truncation::kIsError);
    std::size_t run_begin = 0;  // in bytes, of the newest run
    bool run_open = false;
    RunMeter meter;
    while (true) {
        const std::size_t begin = cursor.position();
        auto next = cursor.next();
        if (!next) {
            outcome.stop = corrupt(next.error(), read_position_);
            return outcome;
        }
        if (!*next) return outcome;
        const kafka::RecordBatchView batch = (*next)->view();
        if (batch.next_offset() <= read_position_) continue;
        outcome.stop = meter.check(outcome.runs, read_position_);
        if (!outcome.stop) outcome.stop = check_position(**next);
        if (outcome.stop) return outcome;
        if (std::ranges::binary_search(transactions.unannounced, batch.base_offset()))
            announced_ = {};
        relay_pass(outcome, batch.base_offset());
        const std::vector<std::string> chain = take_chain(batch);
        const bool was_transactional = batch.is_transactional();
        const auto carried = is_carried(batch, chain, transactions);
        if (!carried) {
            outcome.stop = StopCause{
                carried.error().code() == ErrorCode::kUnsupported ? Cause::kTransactional
                                                                  : Cause::kCorrupt,
                carried.error().detail(),
                batch.base_offset(),
                batch.next_offset()
            };
            return outcome;
        }
        if (!*carried) {
            pass_over(batch);
            relay_pass(outcome, read_position_);
            run_open = false;
            if (open_.empty() && outcome.runs.empty()) outcome.earlier_are_whole = true;
            if (open_.empty() && !outcome.runs.empty()) outcome.runs.back().torn = false;
            continue;
        }
        SourceRun begun = begin_run(batch, chain);
        if (!run_open || !joins(outcome.runs.back(), begun)) {
            outcome.runs.push_back(std::move(begun));
            run_begin = begin;
            run_open = true;
        }
        SourceRun& run = outcome.runs.back();
        run.end = batch.next_offset();
        last_epoch_ = run.last_epoch = batch.leader_epoch();
        run.record_count += batch.record_count();
        run.torn = !open_.empty();
        run.has_transactions = run.has_transactions || was_transactional;
        run.records = records.slice(run_begin, cursor.position() - run_begin);
        expected_ = read_position_ = batch.next_offset();
        hole_reason_ = kafka::kNoHole;
    }
}

SourceRun RunSplitter::begin_run(
    const kafka::RecordBatchView& batch, const std::vector<std::string>& chain
) {
    const Offset base = batch.base_offset();
    SourceRun run{expected_.value_or(kNoOffset), base, base, hole_reason_, chain, {}};
    run.last_epoch = batch.leader_epoch();
    if (!chain.empty() && announced_.root) run.root = take_root(base, batch.next_offset());
    if (announced_.end <= batch.next_offset()) announced_.root.reset();
    return run;
}

// An aggregate's run has one leader epoch, by which later tiers tell the branches of a fork apart.
bool RunSplitter::joins(const SourceRun& before, const SourceRun& next) const {
    return next.hole_reason == kafka::kNoHole && !before.records.empty() &&
           before.origin_chain == next.origin_chain &&
           (rules_.kind == LinkKind::kReplica || before.last_epoch == next.last_epoch);
}

kafka::RootRun RunSplitter::take_root(Offset from, Offset end) {
    const bool is_filtered = hole_reason_ == kafka::kHoleFiltered;
    return announced_.root->take(from, end, is_filtered ? hole_reason_ : kafka::kHoleCompacted);
}

// Once the log has passed an announced run that had no records, or has lost its last ones, the
// root's position follows without them. A run with checksums that ends early was torn by a crash.
void RunSplitter::relay_pass(Outcome& outcome, Offset reached) {
    if (!announced_.root || !announced_.crcs.empty() || reached < announced_.end) return;
    const kafka::RootRun root = take_root(announced_.end, announced_.end);
    announced_.root.reset();
    read_position_ = reached;
    SourceRun& run = outcome.runs.emplace_back(pass());
    run.origin_chain = announced_.chain;
    run.root = root;
    run.torn = !open_.empty();
}

void RunSplitter::begin_within(const RunInProgress& run) {
    if (!first_ || !run.root.is_set()) return;
    announced_ = {run.chain, {}, 0, run.end, std::nullopt};
    follow_root(run.root, read_position_);
}

void RunSplitter::follow_root(const kafka::RootRun& root, Offset base) {
    const bool returns = rules_.refills && !SEALANE_MUTANT("refill-skips-returning")
                             ? root.origin.cluster_id.starts_with(rules_.target_cluster_id)
                             : std::ranges::count(announced_.chain, rules_.target_cluster_id) > 0;
    if (rules_.relays && !returns && root.is_set() && root.is_valid())
        announced_.root.emplace(root, base);
}

// Leaves out what lies before the place to begin in the first batch.
Status RunSplitter::begin_inside(BufferSlice& records, Transactions& transactions) {
    const bool at_log_start = expected_ != read_position_ || is_target_empty_;
    if (!first_ || (!passed_first_ && !at_log_start) || rules_.follows_log_start) return {};
    kafka::BatchCursor cursor(records, kafka::Truncation::kIsError);
    std::optional<kafka::RecordBatch> batch;
    do {
        SEALANE_TRY(batch, cursor.next());
    } while (batch && (*batch)->next_offset() <= read_position_);
    if (!batch || (*batch)->is_control() || (*batch)->base_offset() >= read_position_) return {};
    SEALANE_TRY(const auto rest, records_from(*batch, read_position_, rules_.kind));
    // A replica needs the batch's last offset, and its size limit. Failing that, LogStartKeeper
    // hides the records.
    const bool fits =
        rest && (*rest)->last_offset() == (*batch)->last_offset() && rest->size() <= batch->size();
    if (rules_.kind == LinkKind::kReplica && !fits) return {};
    BufferChain chain;
    if (rest) {
        const bool aborted =
            std::ranges::binary_search(transactions.aborted, (*batch)->base_offset());
        const auto later = std::ranges::upper_bound(transactions.aborted, (*rest)->base_offset());
        if (aborted) transactions.aborted.insert(later, (*rest)->base_offset());
        chain.append(rest->bytes());
    }
    if (cursor.position() < records.size()) chain.append(records.from(cursor.position()));
    records = chain.joined();
    return {};
}

std::optional<StopCause> RunSplitter::check_position(const kafka::RecordBatch& found) {
    const kafka::RecordBatchView batch = found.view();
    const bool first = std::exchange(first_, false);
    if (batch.base_offset() < read_position_) {
        // Reading may begin inside a batch where the log start does.
        const bool fits =
            first && (!expected_ || is_target_empty_ || batch.base_offset() >= *expected_);
        if (fits) {
            if (expected_ == batch.base_offset()) hole_reason_ = kafka::kNoHole;
            return std::nullopt;
        }
        return StopCause{
            Cause::kDiverged,
            "the source has a batch from " + at(batch.base_offset()) + " to " +
                at(batch.last_offset()) + " where one begins at " + at(read_position_) +
                " at the target",
            read_position_,
            kNoOffset
        };
    }
    if (batch.base_offset() == read_position_) return std::nullopt;
    if (!expected_) return std::nullopt;  // nothing was promised before the first batch
    if (!rules_.source_compacts && !may_have_been_compacted(found))
        return StopCause{
            Cause::kHole,
            "offsets " + at(read_position_) + " to " + at(batch.base_offset() - 1) +
                " are missing in the source",
            read_position_,
            batch.base_offset()
        };
    hole_reason_ = std::max(hole_reason_, kafka::kHoleCompacted);
    return std::nullopt;
}

Result<bool> RunSplitter::is_carried(
    const kafka::RecordBatchView& batch,
    const std::vector<std::string>& chain,
    const Transactions& transactions
) {
    if (rules_.kind == LinkKind::kReplica) return true;
    if (batch.is_control()) {
        SEALANE_CHECK(take_control_batch(batch));
        return false;
    }
    // follow_root() has decided whether a run with a root returns.
    if (!announced_.root && std::ranges::count(chain, rules_.target_cluster_id) > 0) return false;
    if (transactions.has_record_rules && batch.record_count() == 0) {
        const bool is_aborted =
            std::ranges::binary_search(transactions.aborted, batch.base_offset());
        if (!is_aborted && expected_ && hole_reason_ != kafka::kHoleInLedger)
            hole_reason_ = kafka::kHoleFiltered;
        return false;
    }
    if (!batch.is_transactional()) return true;
    if (!transactions.decided)
        return fail(
            ErrorCode::kUnsupported,
            "the source topic has transactional records, and the consumer half, of an older "
            "version, does not tell how transactions ended; update it"
        );
    if (std::ranges::binary_search(transactions.aborted, batch.base_offset())) return false;
    open_.insert(batch.producer_id());
    kafka::BatchPatch plain;
    plain.attributes = batch.attributes().with(kafka::BatchAttributes::kTransactionalBit, false);
    kafka::patch(kafka::writable(batch), plain);
    return true;
}

Status RunSplitter::take_control_batch(const kafka::RecordBatchView& batch) {
    open_.erase(batch.producer_id());
    SEALANE_TRY(const auto run, kafka::run_announced_by(batch));
    announced_ = {};
    if (!run) return {};
    announced_.chain.push_back(run->origin.cluster_id);
    announced_.chain.insert(
        announced_.chain.end(), run->origin_chain.begin(), run->origin_chain.end()
    );
    announced_.crcs = run->batch_crcs;
    announced_.end = batch.next_offset() + (run->source_last_offset - run->source_base_offset) + 1;
    if (const auto root = kafka::root_of(*run)) follow_root(*root, batch.next_offset());
    return {};
}

std::vector<std::string> RunSplitter::take_chain(const kafka::RecordBatchView& batch) {
    if (batch.is_control()) return {};
    // Compaction changes the checksums, and rewrites the announcement to give the run's end
    // instead.
    if (announced_.crcs.empty() && batch.base_offset() < announced_.end) return announced_.chain;
    if (announced_.at == announced_.crcs.size()) return {};
    // An announcement covers the batches with the checksums it lists, in that order.
    if (announced_.crcs[announced_.at] != static_cast<std::int32_t>(batch.crc())) {
        announced_ = {};
        return {};
    }
    ++announced_.at;
    return announced_.chain;
}

SourceRun RunSplitter::pass() {
    SourceRun run;
    run.expected = expected_.value_or(kNoOffset);
    run.base = read_position_;
    run.end = read_position_;
    run.hole_reason = hole_reason_;
    run.last_epoch = last_epoch_;
    expected_ = read_position_;
    hole_reason_ = kafka::kNoHole;
    passed_first_ = first_;
    return run;
}

void RunSplitter::pass_over(const kafka::RecordBatchView& batch) {
    read_position_ = batch.next_offset();
    last_epoch_ = batch.leader_epoch();
    if (expected_) hole_reason_ = std::max(hole_reason_, kafka::kHoleControlBatches);
}

}  // namespace sealane::mirror
