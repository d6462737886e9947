#pragma once
// MirrorMaker's DefaultReplicationPolicy and IdentityReplicationPolicy: the name of a topic at the
// target, and the topics that are never replicated whatever `topics` says.

#include "mirror/config/mirror_config.hpp"
#include "mirror/mirrormaker/settings.hpp"

namespace sealane::mirror::mirrormaker {

struct ReplicationPolicy {
    enum class Kind : std::uint8_t { kDefault, kIdentity, kStrimziIdentity };
    Kind kind = Kind::kDefault;
    std::string source_alias;
    std::string target_alias;
    std::string separator;
    std::string internal_separator;

    [[nodiscard]] static ReplicationPolicy read(const Settings& connector, SettingStore& store);

    [[nodiscard]] std::string target_topic() const;
    [[nodiscard]] std::vector<config::RenameRule> renames() const;
    // Globs of the internal topics, and of the topics that have come from the target.
    [[nodiscard]] std::vector<std::string> excluded_topics(bool is_before_kafka_4) const;
    // MirrorMaker updates only those target topics whose name tells it the source.
    [[nodiscard]] bool recognizes_its_topics() const;
};

}  // namespace sealane::mirror::mirrormaker
