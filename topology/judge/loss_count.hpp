#pragma once
// The committed records that a failover loses, as the prompt, the outcome, the status and the
// rejoin give them.

#include "topology/base/text_format.hpp"

#include <cstdint>
#include <string>

namespace sealane::topology {

struct LossCount {
    std::int64_t records = 0;  // including those of transactions that the promotion aborts
    std::int64_t unread = 0;   // offsets that were not read, each of which may hold another record
    bool is_bounded = true;    // false if the aborted transactions are unknown

    [[nodiscard]] bool is_exact() const { return unread == 0 && is_bounded; }
    // For outputs that have room for one number.
    [[nodiscard]] std::int64_t estimate() const { return records + unread; }

    LossCount& operator+=(const LossCount& more) {
        records += more.records;
        unread += more.unread;
        is_bounded = is_bounded && more.is_bounded;
        return *this;
    }

    [[nodiscard]] std::string text() const {
        std::string counted = count_text(records) + (records == 1 ? " record" : " records");
        if (is_exact()) return counted;
        if (is_bounded)
            return "between " + count_text(records) + " and " + count_text(estimate()) + " records";
        return records == 0 ? "an unknown number of records" : "at least " + counted;
    }
};

}  // namespace sealane::topology
