#include "mirror/mirrormaker/replication_policy.hpp"

namespace sealane::mirror::mirrormaker {
namespace {

// An alias or a separator becomes part of topic names and of globs.
std::string read_name_part(
    const Settings& connector,
    std::string_view key,
    std::string_view fallback,
    bool is_in_names,
    SettingStore& store
) {
    Setting* const setting = connector.use(key);
    if (setting == nullptr) return std::string(fallback);
    if (is_in_names && !config::is_client_topic_name("x" + setting->value))
        store.refuse(
            *setting,
            "'" + setting->value + "' cannot be part of a topic name",
            "use letters, digits, '.', '_' and '-'; for an empty value, write nothing after the ="
        );
    return setting->value;
}

ReplicationPolicy::Kind read_policy_kind(const Settings& connector, SettingStore& store) {
    using Kind = ReplicationPolicy::Kind;
    Setting* const setting = connector.use("replication.policy.class");
    if (setting == nullptr) return Kind::kDefault;
    const std::string_view name = simple_class_name(setting->value);
    if (name == "IdentityReplicationPolicy")
        return setting->value.starts_with("io.strimzi.") ? Kind::kStrimziIdentity : Kind::kIdentity;
    if (name != "DefaultReplicationPolicy")
        store.refuse(
            *setting,
            "the mirror cannot run the Java class " + setting->value,
            "use DefaultReplicationPolicy or IdentityReplicationPolicy"
        );
    return Kind::kDefault;
}

}  // namespace

ReplicationPolicy ReplicationPolicy::read(const Settings& connector, SettingStore& store) {
    ReplicationPolicy policy;
    policy.kind = read_policy_kind(connector, store);
    const bool has_prefix = policy.kind == Kind::kDefault;
    policy.source_alias =
        read_name_part(connector, "source.cluster.alias", "source", has_prefix, store);
    policy.target_alias = read_name_part(connector, "target.cluster.alias", "target", false, store);
    policy.separator =
        read_name_part(connector, "replication.policy.separator", ".", has_prefix, store);
    const bool separates_internal_topics =
        store.boolean(connector, "replication.policy.internal.topic.separator.enabled", true);
    policy.internal_separator = separates_internal_topics ? policy.separator : ".";
    if (!has_prefix && policy.source_alias == policy.target_alias) {
        // One of the two is set, because their defaults differ.
        Setting* const alias = connector.use("source.cluster.alias");
        store.refuse(
            alias != nullptr ? *alias : *connector.use("target.cluster.alias"),
            "with IdentityReplicationPolicy and equal aliases, MirrorMaker takes every topic for a "
            "loop and replicates none",
            "give the source and the target different aliases"
        );
    }
    return policy;
}

std::string ReplicationPolicy::target_topic() const {
    return kind == Kind::kDefault ? source_alias + separator + "{topic}" : "{topic}";
}

// Kafka's identity policy gives a prefix to every topic whose name ends in "heartbeats".
std::vector<config::RenameRule> ReplicationPolicy::renames() const {
    const std::string prefix = source_alias + separator;
    if (kind != Kind::kIdentity || prefix.empty() || !config::is_client_topic_name(prefix + "x"))
        return {};
    return {{"*heartbeats", prefix + "*heartbeats"}};
}

std::vector<std::string> ReplicationPolicy::excluded_topics(bool is_before_kafka_4) const {
    const std::string internal = internal_separator + "internal";
    std::vector<std::string> globs{"__*", ".*"};
    if (is_before_kafka_4) {
        globs.insert(globs.end(), {"*-internal", "*.internal", "*" + internal});
    } else {
        globs.insert(
            globs.end(), {"mm2*" + internal, "*" + internal_separator + "checkpoints" + internal}
        );
    }
    if (kind == Kind::kStrimziIdentity) return globs;
    const std::string ending = kind == Kind::kIdentity ? "*heartbeats" : "*";
    if (!separator.empty()) {
        globs.push_back(target_alias + separator + ending);
        globs.push_back("*" + separator + target_alias + separator + ending);
    } else if (target_alias.size() == 1 && kind == Kind::kDefault) {
        // Without a separator, MirrorMaker takes each character of a name for an alias.
        globs.push_back("*" + target_alias + "?*");
    }
    return globs;
}

bool ReplicationPolicy::recognizes_its_topics() const {
    if (kind != Kind::kDefault) return true;
    return separator.empty() ? source_alias.size() == 1 : !source_alias.contains(separator);
}

}  // namespace sealane::mirror::mirrormaker
