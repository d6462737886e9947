#pragma once
// What a failover costs, judged before it: whether the source is lost at all, and what the target
// lacks of it as far as anybody still knows. Pure.

#include "common/base/ids.hpp"
#include "common/base/time.hpp"
#include "topology/judge/loss_count.hpp"
#include "topology/judge/next_step.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

struct PartitionLoss {
    TopicPartition partition;
    Offset end = kNoOffset;               // the target holds everything below
    std::optional<std::int64_t> records;  // nothing: nobody knows where the source ended
    // From the first of them until the source was last heard.
    Duration span{0};
    std::optional<double> rate;  // records a second that the source got until then
    Duration age{0};             // of `records`
    bool unended = false;        // a transaction was open there, which will be aborted
    bool may_be_older = false;   // `span` counts only from when the mirror first saw them
    std::optional<LossCount> count =
        std::nullopt;  // if the source was read; `records` is its estimate
};

// The source as the mirror knew it last.
struct LastWord {
    std::optional<Duration> heard_ago;  // nothing: the mirror never heard it, or does not tell
    std::vector<PartitionLoss> partitions;
    std::vector<std::string> not_carried;  // topics that the target does not have
    std::set<std::string> recreated = {};  // the target has an earlier topic of each of these names

    [[nodiscard]] bool lacks(const std::string& topic) const;
    // Of the partitions of which it is known.
    [[nodiscard]] std::int64_t records() const;
    [[nodiscard]] Duration span() const;  // the longest
    [[nodiscard]] bool may_be_older() const;
    // For how long the source may have acknowledged records that `partitions` do not count. It can
    // be longer than `heard_ago`, because a mirror may hear a source that it does not replicate.
    [[nodiscard]] std::optional<Duration> blind_for() const;
};

// What a failover leaves behind at the source.
struct FailoverLoss {
    LastWord known;
    // The source itself was asked, so `known` is everything that it had acknowledged by then.
    // Otherwise `known` is only a lower bound.
    bool counted = false;

    // Records that the source would have acknowledged, at its recent rate, since the mirror last
    // heard it. Nothing: the time or the rate is not known.
    [[nodiscard]] std::optional<std::int64_t> unseen_estimate() const;
};

struct SourceSigns {
    bool answers = false;               // to whoever asks here
    std::optional<Duration> heard_ago;  // by the mirror, which may reach what we do not
    Duration watched{0};                // since we began to ask
};
// `detection`: after this silence a source is lost.
[[nodiscard]] SourceLife judge_source(const SourceSigns& signs, Duration detection);

}  // namespace sealane::topology
