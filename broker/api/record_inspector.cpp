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
// Plain records are stepped over, not read: a batch up to this size needs no steps.
constexpr std::size_t kPlainAtOnce = 1U << 20U;

bool needs_steps(const kafka::RecordBatch& batch) {
    return batch->codec() != kafka::Codec::kNone || batch.size() > kPlainAtOnce;
}

Inspection found_by(const kafka::RecordCheck& check, kafka::RecordBatch batch) {
    if (const Status good = check.verdict(); !good) return {fail(good.error()), check.faults()};
    return {std::move(batch), {}, check.max_timestamp()};
}

// Header and checksum; the records too unless they need steps.
Inspection inspect_at_once(const BufferSlice& records, const kafka::ProduceRules& rules) {
    auto batch = kafka::produced_batch(records, rules);
    if (!batch || needs_steps(*batch)) return {std::move(batch)};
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

runtime::Task<Inspection> RecordInspector::inspect(BufferSlice records, kafka::ProduceRules rules) {
    runtime::Shards& shards = world_.shards();
    Inspection found{fail(Error::stopped())};
    const auto look = [&] { found = inspect_at_once(records, rules); };
    co_await shards.run(shards.helper_for(records.size()), std::cref(look));
    if (!found.batch || !needs_steps(*found.batch)) co_return found;
    co_return co_await inspect_in_steps(*found.batch, rules.records);
}

runtime::Task<Inspection> RecordInspector::inspect_in_steps(
    kafka::RecordBatch batch, kafka::RecordRules rules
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
    check.begin(batch.view(), rules);
    const runtime::ShardId helper = shards.helper_for(batch.size() * kDecompressing);
    for (bool ended = false; !ended;) {
        co_await shards.run(helper, [&] { ended = check.go_on(kStepBytes); });
        if (!ended && helper == runtime::kOwnerShard) co_await world_.waits().give_way();
    }
    co_return found_by(check, std::move(batch));
}

}  // namespace sealane::broker
