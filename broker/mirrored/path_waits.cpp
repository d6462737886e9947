#include "broker/mirrored/path_waits.hpp"

namespace sealane::broker {
namespace {
// A waiting mirror repeats its append at least every 10 s.
constexpr Duration kWaiterIsGone = std::chrono::seconds(30);
}  // namespace

// A link that waits for another root would wait for ever if this one waited for it.
bool PathWaits::cannot_help(const std::string& link, const Skip& skip, const RootMap& roots) const {
    const auto found = waiting_.find(link);
    if (found == waiting_.end()) return false;
    const Waiting& other = found->second;
    const kafka::RootState* const root = roots.find(other.root);
    if (root != nullptr && root->next >= other.to) return false;
    return other.root != skip.root || other.to >= skip.to;
}

std::optional<std::string> PathWaits::awaited_link(
    const Skip& skip, std::span<const OtherPath> others, const RootMap& roots, Instant now
) {
    std::erase_if(waiting_, [now](const auto& one) {
        return now - one.second.asked > kWaiterIsGone;
    });
    // The gaps of many roots in a row share one grace period.
    const auto before = waiting_.find(skip.link);
    const Instant since = before == waiting_.end() ? now : before->second.since;
    waiting_.insert_or_assign(skip.link, Waiting{skip.root, skip.to, since, now});
    for (const OtherPath& other : others) {
        if (cannot_help(other.link, skip, roots)) continue;
        if (now - since < kGrace || (other.has_offered_root && !skip.accepts_gaps))
            return other.link;
    }
    return std::nullopt;
}

}  // namespace sealane::broker
