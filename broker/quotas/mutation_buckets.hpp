#pragma once
// MutationBuckets: the token buckets of controller_mutation_rate (KIP-599). A token is a partition
// that a client creates or deletes. A change is admitted while the bucket is not in debt, so a
// topic of any size can be created. A decider.

#include "broker/quotas/quota_table.hpp"
#include "common/base/time.hpp"

namespace sealane::broker::quotas {

class MutationBuckets {
 public:
    // Takes the tokens, or returns them if the number is negative. The result is the time until the
    // bucket is out of debt.
    Duration take(const QuotaLimit& limit, double tokens, Instant now);

 private:
    struct Bucket {
        double taken = 0;
        Instant updated;
    };
    std::map<std::string, Bucket> buckets_;
};

}  // namespace sealane::broker::quotas
