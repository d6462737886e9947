#pragma once
// Which generations may be deleted. An expired generation stays until every object of a later one
// has been read, so expiry never deletes the last intact generation.

#include "common/backup/catalog.hpp"

namespace sealane::backup {

struct ExpiryPlan {
    std::vector<std::int64_t> replaced;     // the oldest generations, which may be deleted
    std::map<std::int64_t, Error> damaged;  // the generations that should have replaced more
};

// `keep` and `at_least` are as for expired_generations(). It reads nothing unless a generation has
// expired.
[[nodiscard]] runtime::Task<Result<ExpiryPlan>> plan_expiry(
    Archive& archive,
    std::vector<Generation> all,
    Duration keep,
    std::size_t at_least,
    ByteProgress progress
);

}  // namespace sealane::backup
