#pragma once
// Keeps the settings of one source from deleting records in an aggregate topic, which also holds
// what other sources have sent and what its sources have expired. A core.

#include "mirror/link/topic_settings.hpp"

namespace sealane::mirror {

// Whether a target topic has sources besides the one in question.
enum class Sharing : std::uint8_t { kAlone, kShared, kUnknown };

struct GuardedChanges {
    std::vector<SettingChange> applied;
    std::vector<SettingChange> withheld = {};
};

// Withholds the changes after which the target would delete records that it now keeps, or refuse
// the batches of other sources. Compaction ends only together with the limits of age and size,
// which would expire the keys that were written long ago.
[[nodiscard]] GuardedChanges guard_records(
    const std::vector<SettingChange>& changes,
    const TargetSettings& there,
    const config::TopicPolicy& policy,
    Sharing sharing
);

// The changes to the target topic's own settings without which it keeps less than the source.
[[nodiscard]] std::vector<SettingChange> to_extend(
    const Topics::Topic& source, const config::TopicPolicy& policy, const TargetSettings& there
);

// Whether the topic neither compacts nor expires any record.
[[nodiscard]] bool keeps_everything(const TargetSettings& there);

// Whether `change` resets a setting for which the link has passed on the source's default.
[[nodiscard]] bool is_needless_reset(
    const SettingChange& change,
    const std::vector<Topics::Config>& before,
    const Topics::Topic& source
);

// What the link has passed on after `changes`. A withheld change remains a difference from the
// source's settings, so that it is reported and tried again. A limit that the link has written
// remains listed, so that other links can tell it from an operator's choice.
[[nodiscard]] std::vector<Topics::Config> passed_after(
    const std::vector<Topics::Config>& before,
    const std::vector<Topics::Config>& wanted,
    const GuardedChanges& changes,
    const TargetSettings& there
);

}  // namespace sealane::mirror
