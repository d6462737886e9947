#include "broker/api/record_inspector.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

namespace {
// Between two turns of the event loop: a quarter of a millisecond with zstd, one with gzip.
constexpr std::size_t kStepBytes = 256U << 10U;
// Plain records are stepped over, not read: a batch up to this size needs no steps.
constexpr std::size_t kPlainAtOnce = 1U << 20U;

bool changes_codec(const kafka::RecordBatch& batch, const std::optional<StoredForm>& form) {
    return form && form->compression.codec != batch->codec();
}

bool needs_steps(const kafka::RecordBatch& batch, const std::optional<StoredForm>& form) {
    return changes_codec(batch, form) || batch->codec() != kafka::Codec::kNone ||
           batch.size() > kPlainAtOnce;
}

Inspection found_by(const kafka::RecordCheck& check, kafka::RecordBatch batch) {
    if (const Status good = check.verdict(); !good) return {fail(good.error()), check.faults()};
    return {std::move(batch), {}, check.max_timestamp()};
}

// Header and checksum; the records too unless they need steps.
Inspection inspect_at_once(
    const BufferSlice& records,
    const kafka::ProduceRules& rules,
    const std::optional<StoredForm>& form
) {
    auto batch = kafka::produced_batch(records, rules);
    if (!batch || needs_steps(*batch, form)) return {std::move(batch)};
    kafka::RecordCheck check;
    check.begin(batch->view(), rules.records);
    while (!check.go_on(kStepBytes)) {
    }
    return found_by(check, *std::move(batch));
}

}  // namespace

// Gives the check back however the task ends.
class RecordInspector::Lease {
 public:
    Lease(RecordInspector& owner, CheckPtr check) : owner_(owner), check_(std::move(check)) {}
    Lease(const Lease&) = delete;
    Lease& operator=(const Lease&) = delete;
    ~Lease() {
        const std::lock_guard guard(owner_.mutex_);
        owner_.idle_.push_back(std::move(check_));
        owner_.returned_.notify_all();
    }
    kafka::RecordCheck& operator*() const { return *check_; }

 private:
    RecordInspector& owner_;
    CheckPtr check_;
};

runtime::Task<Inspection> RecordInspector::inspect(
    BufferSlice records, kafka::ProduceRules rules, std::optional<StoredForm> form
) {
    Inspection found = inspect_at_once(records, rules, form);
    if (!found.batch || !needs_steps(*found.batch, form)) co_return found;
    co_return co_await inspect_in_steps(*found.batch, rules, form);
}

RecordInspector::CheckPtr RecordInspector::take_check() {
    const std::lock_guard guard(mutex_);
    if (idle_.empty()) {
        if (made_ == std::clamp<std::size_t>(world_.shard_count(), kLeastAtOnce, kMostAtOnce))
            return nullptr;
        ++made_;
        return std::make_unique<kafka::RecordCheck>();
    }
    CheckPtr check = std::move(idle_.back());
    idle_.pop_back();
    return check;
}

runtime::Task<Inspection> RecordInspector::inspect_in_steps(
    kafka::RecordBatch batch, kafka::ProduceRules rules, std::optional<StoredForm> form
) {
    CheckPtr free = take_check();
    const auto has_taken = [this, &free] { return (free = take_check()) != nullptr; };
    while (free == nullptr) (void)co_await returned_.wait_unless(has_taken, Instant::never());
    const Lease lease(*this, std::move(free));
    kafka::RecordCheck& check = *lease;
    check.begin(batch.view(), rules.records);
    while (!check.go_on(kStepBytes)) co_await world_.waits().give_way();
    Inspection found = found_by(check, std::move(batch));
    if (found.batch && changes_codec(*found.batch, form))
        found.batch =
            co_await recompress(*found.batch, check.plain_bytes(), *form, rules.max_batch_bytes);
    co_return found;
}

runtime::Task<Result<kafka::RecordBatch>> RecordInspector::recompress(
    kafka::RecordBatch batch, std::size_t plain_bytes, StoredForm form, std::size_t max_bytes
) {
    kafka::Recompression work(batch, plain_bytes, form.compression, max_bytes);
    Result<std::optional<kafka::RecordBatch>> stepped;
    for (;;) {
        stepped = work.step();
        if (!stepped) break;
        if (*stepped) co_return **stepped;
        co_await world_.waits().give_way();
    }
    if (form.keeps_oversized && stepped.error().code() == ErrorCode::kMessageTooLarge)
        co_return batch;
    co_return fail(stepped.error());
}

}  // namespace sealane::broker
