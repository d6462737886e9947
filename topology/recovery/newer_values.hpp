#pragma once
// Decides whether a salvaged record may be appended to a compacted partition, where the last record
// of a key wins. A tombstone is a value like any other, on either side. Pure.

#include "common/base/result.hpp"
#include "common/kafka/records/record.hpp"

#include <string>
#include <unordered_map>

namespace sealane::topology {

class NewerValues {
 public:
    static constexpr std::size_t kMostKeys = 4'000'000;

    struct History {
        Offset diverged_at{};  // the primary's records from here on were written after the failover
        // The primary may have removed every trace of a key that was written after this time: a
        // tombstone has expired, or retention has passed `diverged_at`.
        WallTime forgets_before;
        bool has_same_offsets = true;  // as the old primary, below `diverged_at`
    };
    enum class Verdict : std::uint8_t {
        kSafe,
        kNewerValue,    // the key has a newer value or tombstone
        kMaybeDeleted,  // the key is absent, and its tombstone may have expired
    };

    // Where a record at the primary came from.
    enum class Origin : std::uint8_t {
        kOther,           // a client, or the salvage of a later failover
        kEarlierSalvage,  // of this failover or an earlier one
        kReverseSalvage,  // of a failover in the other direction, which the epochs do not order
    };

    explicit NewerValues(History history) : history_(history) {}

    // Call this first, for every record of the tail. Fails with kOutOfBounds above kMostKeys.
    [[nodiscard]] Status add_salvaged(const kafka::Record& record, bool produced);
    // Call this for the primary's committed records in offset order.
    void add_at_primary(const kafka::Record& record, Origin origin);

    [[nodiscard]] Verdict judge(const kafka::Record& salvaged) const;

 private:
    struct Key {
        Offset last_produced = kNoOffset;  // in the tail
        Offset offset = kNoOffset;         // of its last record at the primary
        WallTime timestamp;
        Origin origin = Origin::kOther;
    };
    History history_;
    std::unordered_map<std::string, Key> keys_;
};

}  // namespace sealane::topology
