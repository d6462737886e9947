#pragma once
// A bucket's lifecycle and lock rules, and whether they suit a backup. No I/O.

#include "common/config/backup_settings.hpp"

#include <optional>
#include <string>
#include <vector>

namespace sealane::store {

struct BucketRules {
    // A lifecycle rule that applies to objects of the store.
    struct Expiry {
        std::string name;
        std::optional<std::int64_t> days;  // empty: it does not go by age
        bool archives =
            false;  // it moves objects to a class that cannot be read; otherwise it deletes them
        // The objects that its size filter selects. kHuge: only those with unusually large batches.
        enum class Sizes : std::uint8_t { kAll, kSome, kHuge };
        Sizes sizes = Sizes::kAll;
    };
    struct Lock {
        std::int64_t days = 0;  // 0: there is none
        bool can_be_lifted = false;
    };
    // These are empty if they could not be read.
    std::optional<std::vector<Expiry>> lifecycle;
    std::optional<Lock> lock;
    std::vector<std::string> unknown;  // what could not be read, and why
};

// How long every object must exist: no restore point younger than `keep` needs an older one, as
// long as a full copy takes less than two days.
[[nodiscard]] std::int64_t object_lifetime_days(const config::BackupSchedule& schedule);

struct RuleFindings {
    std::vector<std::string> problems;  // points of the last `keep` will be lost
    std::vector<std::string> warnings;
};
[[nodiscard]] RuleFindings judge_rules(
    const BucketRules& rules, const config::BackupSchedule& schedule
);

}  // namespace sealane::store
