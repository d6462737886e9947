#pragma once
// Which generations may be deleted. An expired generation stays until every object of a later one
// has been read, so expiry never deletes the last intact generation. It also stays while it has
// records that a later one could not copy, because their partition was offline.

#include "common/backup/catalog.hpp"

namespace sealane::backup {

struct ExpiryPlan {
    std::vector<std::int64_t> replaced;     // the oldest generations, which may be deleted
    std::map<std::int64_t, Error> damaged;  // the generations that should have replaced more
    // The generation for Archive::mark_as_oldest(), once those before it are deleted.
    std::optional<std::int64_t> new_oldest;
    WallTime first_kept_point;  // -1 if there is none
    std::string held_for;       // says which offline partition delays the expiry; usually empty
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
