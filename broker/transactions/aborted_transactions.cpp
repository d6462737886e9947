#include "broker/transactions/aborted_transactions.hpp"

#include "common/base/endian.hpp"

namespace sealane::broker {

AbortedTransaction AbortedTransaction::of(const HistoryEntry& entry) {
    const auto [id, first_record, stable] = entry.values;
    return {ProducerId(id), Offset(first_record), entry.base, Offset(stable)};
}

HistoryEntry AbortedTransaction::entry() const {
    return {
        .base = last, .end = last + 1, .values = {producer.value, first.value, last_stable.value}
    };
}

void AbortedTransaction::write(ByteWriter& out) const {
    for (const std::int64_t field : {producer.value, first.value, last.value, last_stable.value})
        append_be(out, field);
}

HistoryScan scan_for_aborted(Offset from, Offset to, std::vector<AbortedRange>& found) {
    const auto collect = [to, &found](const HistoryEntry& entry) {
        const AbortedTransaction aborted = AbortedTransaction::of(entry);
        if (aborted.first < to) found.push_back({aborted.producer, aborted.first, aborted.last});
        return aborted.last_stable < to;
    };
    return {from, collect};
}

}  // namespace sealane::broker
