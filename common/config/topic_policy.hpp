#pragma once
// TopicPolicy: how a link creates and configures topics at its target. The mirror's configuration
// and the topology file both hold it.

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::config {

struct ReplicatedSetting {
    std::string_view name;
    bool is_format = false;  // it decides how records are stored, not how many are retained
};

// The settings that a reader can observe. Replica placement is each cluster's own matter.
inline constexpr std::array<ReplicatedSetting, 14> kReplicatedSettings = {{
    {"cleanup.policy", true},
    {"compression.type", true},
    {"delete.retention.ms", true},
    {"max.compaction.lag.ms", true},
    {"max.message.bytes"},
    {"message.timestamp.after.max.ms", true},
    {"message.timestamp.type", true},
    {"min.cleanable.dirty.ratio", true},
    {"min.compaction.lag.ms", true},
    {"retention.bytes"},
    {"retention.ms"},
    {"sealane.flush"},
    {"segment.bytes"},
    {"segment.ms"},
}};

struct TopicPolicy {
    // False: a topic gets the source's settings only when the link creates it, as with
    // MirrorMaker's sync.topic.configs.enabled=false.
    bool sync = true;
    // Globs of settings that are never copied, not even into a new topic.
    std::vector<std::string> exclude = {};
    // The target always has these values, whatever `sync` and `exclude` say.
    std::map<std::string, std::string> overrides = {};
    std::int16_t replication_factor = -1;  // of new topics; -1: the target's default
    // Whether an aggregate link adds partitions to, and changes settings of, a topic that local
    // producers write to. MirrorMaker always does.
    bool alter_shared = false;
    // Whether an aggregate link also applies changes that delete records, if the topic has no other
    // source.
    bool follow_retention = false;
    // The settings that the target's operator has declared, by target topic. An aggregate link
    // creates the topic with them, and never changes them.
    std::map<std::string, std::map<std::string, std::string>> declared = {};
    // The partition counts of those topics, where they are declared. No link adds more.
    std::map<std::string, std::int32_t> declared_partitions = {};
    // With `partitions: spread`: the link whose placement this one repeats. Empty: its own.
    std::string spread_as = {};

    // The policy for one target topic, which excludes its declared settings and has no others.
    [[nodiscard]] TopicPolicy for_topic(const std::string& target) const;
    // Whether the topic has a declared limit of age or size.
    [[nodiscard]] bool declares_retention(const std::string& target) const;
    // Returns 0 if the topic has no declared partition count.
    [[nodiscard]] std::int32_t partitions_of(const std::string& target) const;
    [[nodiscard]] bool excludes(std::string_view setting) const;
    // Whether a change of the setting at the source is applied to an existing topic.
    [[nodiscard]] bool follows(std::string_view setting) const;
    // The same, and the setting is one of kReplicatedSettings.
    [[nodiscard]] bool replicates(std::string_view setting) const;
    friend bool operator==(const TopicPolicy&, const TopicPolicy&) = default;
};

// The keys that differ from the defaults, as YAML lines of a link. `separator` is as in
// read_topic_policy().
[[nodiscard]] std::string policy_lines(const TopicPolicy& policy, char separator);

}  // namespace sealane::config
