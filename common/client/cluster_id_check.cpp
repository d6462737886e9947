#include "common/client/cluster_id_check.hpp"

namespace sealane::client {

ClusterIdCheck::Outcome ClusterIdCheck::judge(const Sighting& seen) {
    const bool is_first = confirmed_.empty();
    if (!is_first && seen.cluster_id == id_) {
        if (seen.is_bootstrap) confirmed_.insert(seen.address);
        return Outcome::kSame;
    }
    if (!seen.is_bootstrap) return Outcome::kOther;
    // A bootstrap address that has never led to our cluster is a mistake in the list, and must not
    // take over while the right ones are down.
    if (!is_first && (!confirmed_.contains(seen.address) || seen.old_cluster_answers))
        return Outcome::kOther;
    id_ = seen.cluster_id;
    reported_by_ = seen.address;
    confirmed_.insert(seen.address);
    return is_first ? Outcome::kSame : Outcome::kReplaced;
}

}  // namespace sealane::client
