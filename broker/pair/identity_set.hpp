#pragma once
// IdentitySet: the users, ACLs and quotas of one pair. Each cluster stores the whole set as one
// record of its metadata log, so a standby never holds a part of a change. Deciders.

#include "broker/failover/pair_identity_family.hpp"
#include "broker/metadata/image.hpp"

namespace sealane::broker {

// Each change writes and replicates the whole set.
inline constexpr std::size_t kMaxIdentitySetBytes = 1'000'000;

struct IdentitySet {
    std::int32_t authority = 0;  // these four are those of kafka::PairIdentityRecords
    std::int32_t far_turn = 0;
    std::int32_t first_far_turn = 0;
    std::int64_t revision = 0;
    Image image;  // holds only ACLs, credentials, quotas and the key for fake salts
};

// The bytes may come from another security domain. Fails on any other kind of record, and on a
// credential or quota that no administrator could have set. No bytes are the empty set.
[[nodiscard]] Result<IdentitySet> read_identity_set(const BufferSlice& bytes);
// A primary, as its view shows it.
struct IdentityAuthor {
    std::int32_t authority = 0;
    std::int32_t far_turn = -1;
};

// The next revision, with `changes` applied.
[[nodiscard]] Result<BufferSlice> write_identity_set(
    IdentitySet set, const Records& changes, IdentityAuthor primary
);

// Whether a standby replaces its set with one from the primary. A primary that took over after the
// standby's last change always wins. Otherwise only a later revision does, because the offer may
// come from a broker that lags, or from a cluster that was recreated.
[[nodiscard]] bool supersedes(
    const IdentitySet& offered, IdentityAuthor primary, const IdentitySet& stored
);

}  // namespace sealane::broker
