#include "broker/quotas/mutation_buckets.hpp"

#include "broker/quotas/client_quotas.hpp"

#include <algorithm>

namespace sealane::broker::quotas {

Duration MutationBuckets::take(const QuotaLimit& limit, double tokens, Instant now) {
    using Seconds = std::chrono::duration<double>;
    constexpr double kBurstSeconds = 11;                    // Kafka's controller.quota.window.num
    constexpr double kLongestSeconds = INT32_MAX / 1000.0;  // what ThrottleTimeMs holds
    if (buckets_.size() >= ClientQuotas::kMostMeters && !buckets_.contains(limit.bucket)) {
        const auto last_use = [](const auto& one) { return one.second.updated; };
        buckets_.erase(std::ranges::min_element(buckets_, {}, last_use));
    }
    Bucket& bucket = buckets_.try_emplace(limit.bucket, Bucket{0, now}).first->second;
    const double refilled = Seconds(now - bucket.updated).count() * limit.value;
    bucket = {std::max(0.0, std::max(0.0, bucket.taken - refilled) + tokens), now};
    const double debt =
        std::clamp(bucket.taken / limit.value - kBurstSeconds, 0.0, kLongestSeconds);
    return std::chrono::round<std::chrono::milliseconds>(Seconds(debt));
}

}  // namespace sealane::broker::quotas
