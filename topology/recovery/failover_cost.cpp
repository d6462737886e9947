#include "topology/recovery/failover_cost.hpp"

#include <algorithm>
#include <cmath>

namespace sealane::topology {
namespace {

// What the halves of a link need to tell each other that the source has answered.
constexpr Duration kWordOfMouth = 1s;

}  // namespace

bool LastWord::lacks(const std::string& topic) const {
    return std::ranges::find(not_carried, topic) != not_carried.end();
}

std::int64_t LastWord::records() const {
    std::int64_t sum = 0;
    for (const PartitionLoss& one : partitions) sum += one.records.value_or(0);
    return sum;
}

Duration LastWord::span() const {
    Duration longest{0};
    for (const PartitionLoss& one : partitions) longest = std::max(longest, one.span);
    return longest;
}

bool LastWord::may_be_older() const {
    return std::ranges::any_of(partitions, &PartitionLoss::may_be_older);
}

std::optional<Duration> LastWord::blind_for() const {
    if (!heard_ago || partitions.empty() || !not_carried.empty() || !recreated.empty())
        return std::nullopt;
    Duration longest = *heard_ago;
    for (const PartitionLoss& one : partitions) {
        if (!one.records) return std::nullopt;
        longest = std::max(longest, one.age);
    }
    return longest;
}

std::optional<std::int64_t> FailoverLoss::unseen_estimate() const {
    std::optional<double> rate;
    for (const PartitionLoss& one : known.partitions)
        if (one.rate) rate = rate.value_or(0) + *one.rate;
    const auto blind = known.blind_for();
    if (!rate || !blind) return std::nullopt;
    return std::llround(std::ceil(*rate * std::chrono::duration<double>(*blind).count()));
}

SourceLife judge_source(const SourceSigns& signs, Duration detection) {
    if (signs.answers) return SourceLife::kAlive;
    if (!signs.heard_ago || *signs.heard_ago >= detection) return SourceLife::kLost;
    const bool heard_since = *signs.heard_ago + kWordOfMouth < signs.watched;
    return heard_since ? SourceLife::kAlive : SourceLife::kSilent;
}

}  // namespace sealane::topology
