#include "broker/api/record_inspector.hpp"

#include "common/runtime/shards.hpp"

#include <algorithm>
#include <utility>

namespace sealane::broker {

namespace {
// Between two turns of the event loop: a quarter of a millisecond with zstd, one with gzip.
constexpr std::size_t kStepBytes = 256U << 10U;
// Decompressing a byte takes as long as copying so many.
constexpr std::size_t kDecompressing = 4;
constexpr std::size_t kCompressing = 32;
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
    runtime::Shards& shards = world_.shards();
    Inspection found{fail(Error::stopped())};
    const auto look = [&] { found = inspect_at_once(records, rules, form); };
    co_await shards.run(shards.helper_for(records.size()), std::cref(look));
    if (!found.batch || !needs_steps(*found.batch, form)) co_return found;
    co_return co_await inspect_in_steps(*found.batch, rules, form);
}

runtime::Task<Inspection> RecordInspector::inspect_in_steps(
    kafka::RecordBatch batch, kafka::ProduceRules rules, std::optional<StoredForm> form
) {
    runtime::Shards& shards = world_.shards();
    while (idle_.empty()) {
        if (made_ < std::clamp<std::size_t>(shards.in_use(), kLeastAtOnce, kMostAtOnce)) {
            idle_.push_back(std::make_unique<kafka::RecordCheck>());
            ++made_;
        } else {
            (void)co_await returned_.wait_until(Instant::never());
        }
    }
    CheckPtr free = std::move(idle_.back());
    idle_.pop_back();
    const Lease lease(*this, std::move(free));
    kafka::RecordCheck& check = *lease;
    check.begin(batch.view(), rules.records);
    const runtime::ShardId helper = shards.helper_for(batch.size() * kDecompressing);
    for (bool ended = false; !ended;) {
        co_await shards.run(helper, [&] { ended = check.go_on(kStepBytes); });
        if (!ended && helper == runtime::kOwnerShard) co_await world_.waits().give_way();
    }
    Inspection found = found_by(check, std::move(batch));
    if (found.batch && changes_codec(*found.batch, form))
        found.batch =
            co_await recompress(*found.batch, check.plain_bytes(), *form, rules.max_batch_bytes);
    co_return found;
}

runtime::Task<Result<kafka::RecordBatch>> RecordInspector::recompress(
    kafka::RecordBatch batch, std::size_t plain_bytes, StoredForm form, std::size_t max_bytes
) {
    runtime::Shards& shards = world_.shards();
    kafka::Recompression work(batch, plain_bytes, form.compression, max_bytes);
    const runtime::ShardId helper = shards.helper_for(plain_bytes * kCompressing);
    Result<std::optional<kafka::RecordBatch>> stepped;
    for (;;) {
        co_await shards.run(helper, [&] { stepped = work.step(); });
        if (!stepped) break;
        if (*stepped) co_return **stepped;
        if (helper == runtime::kOwnerShard) co_await world_.waits().give_way();
    }
    if (form.keeps_oversized && stepped.error().code() == ErrorCode::kMessageTooLarge)
        co_return batch;
    co_return fail(stepped.error());
}

}  // namespace sealane::broker
