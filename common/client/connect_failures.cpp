#include "common/client/connect_failures.hpp"

#include <algorithm>
#include <utility>

namespace sealane::client {

void ConnectFailures::note(FailingAddress attempt) {
    const auto known = failing_.find(attempt.address);
    if (known != failing_.end() && attempt.since - known->second.until < lapse_)
        attempt.since = std::min(attempt.since, known->second.since);
    const runtime::Endpoint address = attempt.address;
    failing_.insert_or_assign(address, std::move(attempt));
}

std::optional<FailingAddress> ConnectFailures::worst(Instant now) const {
    const auto rank = [](const FailingAddress& one) {
        return std::pair(
            one.error.code() == ErrorCode::kInconsistentClusterId, one.until - one.since
        );
    };
    std::optional<FailingAddress> found;
    for (const auto& [address, one] : failing_)
        if (now - one.until < lapse_ && (!found || rank(one) > rank(*found))) found = one;
    return found;
}

}  // namespace sealane::client
