#pragma once
// Which settings of a source topic its copy gets, and what has to change at the target for that.
// Carried is what a reader can see: what is kept, for how long, in which form. Who replicates where
// is each cluster's own. A core.

#include "common/config/retention.hpp"
#include "common/config/topic_policy.hpp"
#include "mirror/link/link_types.hpp"

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::mirror {

enum class TargetKind { kSealane, kForeign };

// How far ahead of a broker's clock records may be dated; in the copy as far as they like, since
// the source has taken them.
inline constexpr std::string_view kTimesAhead = "message.timestamp.after.max.ms";
inline constexpr std::string_view kTimestampType = "message.timestamp.type";

[[nodiscard]] std::vector<std::string> carried_setting_names(bool with_other_settings);
// Of those set at the source, by name.
[[nodiscard]] std::vector<Topics::Config> carried_settings(
    const std::vector<Topics::Config>& source, TargetKind target
);

struct TargetTraits {
    TargetKind kind = TargetKind::kSealane;
    bool limits_times = false;     // it has the setting kTimesAhead, and applies it to the link
    bool keeps_timestamps = true;  // it never stamps the link's records again
    bool takes_other_settings = false;  // those of kOtherTopicSettings
};
// Returns `of_link`, except for a pair's coordinator logs: they always keep their own settings.
[[nodiscard]] const config::TopicPolicy& policy_for(
    const Topics::Topic& source, const config::TopicPolicy& of_link
);
// The settings of a new copy of the topic, by name.
[[nodiscard]] std::vector<Topics::Config> wanted_settings(
    const Topics::Topic& source, const config::TopicPolicy& policy, const TargetTraits& target
);
// The settings in which a replica may differ from its source under `policy`, with the source's
// values, as Topics::Topic::local_configs has them.
[[nodiscard]] std::vector<Topics::Config> local_settings(
    const Topics::Topic& source, const config::TopicPolicy& policy
);

// The entry of a replica link's note that holds the id of the copy to which the other entries
// apply.
inline constexpr std::string_view kNotedCopyId = "copy.id";

// The settings of Apache Kafka's topics that only a link with copies_all_topic_settings copies.
inline constexpr auto kOtherTopicSettings = std::to_array<std::string_view>({
    "compression.gzip.level",
    "compression.lz4.level",
    "compression.zstd.level",
    "file.delete.delay.ms",
    "flush.messages",
    "flush.ms",
    "follower.replication.throttled.replicas",
    "index.interval.bytes",
    "leader.replication.throttled.replicas",
    "local.retention.bytes",
    "local.retention.ms",
    "max.decompressed.message.bytes",
    "message.timestamp.before.max.ms",
    "min.insync.replicas",
    "preallocate",
    "remote.log.copy.disable",
    "remote.log.delete.on.disable",
    "remote.storage.enable",
    "segment.index.bytes",
    "segment.jitter.ms",
    "unclean.leader.election.enable",
});

// Whether a topic with these settings is compacted.
[[nodiscard]] bool compacts(const std::vector<Topics::Config>& settings);

// A setting as the target has it.
struct TargetSetting {
    std::string value;
    bool own = false;             // set on the topic, not taken from the cluster
    bool equals_default = false;  // it is known that a reset would keep the value
};
using TargetSettings = std::map<std::string, TargetSetting>;

struct SettingChange {
    std::string name;
    std::optional<std::string> value;  // nothing: back to the cluster's default
    friend bool operator==(const SettingChange&, const SettingChange&) = default;
};

// A replica is as its source, whoever changed what.
[[nodiscard]] std::vector<SettingChange> to_be_equal(
    const std::vector<Topics::Config>& wanted, const TargetSettings& there
);
// An aggregate is a topic of its own, which other links may fill and operators tune: it gets what
// has changed at the source since `before`.
[[nodiscard]] std::vector<SettingChange> to_pass_on(
    const std::vector<Topics::Config>& before, const std::vector<Topics::Config>& wanted
);
// Where this link alone fills an aggregate that was there before it: how records are kept must fit,
// for how long is left as it is.
[[nodiscard]] std::vector<SettingChange> to_fit(
    const std::vector<Topics::Config>& wanted, const TargetSettings& there
);
// Removes the changes that the link must not take from the source, and those without effect.
void keep_following(
    std::vector<SettingChange>& changes,
    const Topics::Topic& source,
    const config::TopicPolicy& policy,
    const TargetSettings& there
);
// The retention that the link asks of the target. A standby's local settings ask for nothing.
[[nodiscard]] config::Retention asked_retention(
    const Topics::Topic& source, const config::TopicPolicy& policy, LinkKind kind
);
// The changes without which the target deletes records that `asked` keeps.
[[nodiscard]] std::vector<SettingChange> to_retain(
    const config::Retention& asked, const TargetSettings& there
);
// A reset would expose the target cluster's default, which is not known and may delete records at
// once. This sets the source's value instead, unless the target applies no retention of its own.
void avoid_resets(
    std::vector<SettingChange>& changes,
    const config::Retention& asked,
    const TargetSettings& there,
    bool applies_retention
);
// What the target has after the changes. Settings that were reset are not known.
[[nodiscard]] TargetSettings with_changes(
    TargetSettings there, const std::vector<SettingChange>& changes
);
// The changes of a standby's compression levels and max.decompressed.message.bytes. They are meant
// for its producers after a failover, and an older cluster does not know them, so a copy is created
// without them.
[[nodiscard]] std::vector<SettingChange> to_match_producer_settings(
    const Topics::Topic& source, const config::TopicPolicy& policy, const TargetSettings& there
);
// Sets the overrides that the target lacks, whoever changed them.
[[nodiscard]] std::vector<SettingChange> to_override(
    const config::TopicPolicy& policy, const TargetSettings& there
);

}  // namespace sealane::mirror
