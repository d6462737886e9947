#include "common/config/link_keys.hpp"

#include "common/config/pair_settings.hpp"
#include "common/config/scalar.hpp"

#include <algorithm>
#include <limits>

namespace sealane::config {
namespace {

constexpr std::int64_t kLowestBandwidth = 1LL << 10U;
constexpr std::int64_t kHighestBandwidth = 1LL << 40U;

// A misspelled pattern would let the source's retention through without a word.
void read_excluded_settings(ObjectReader& reader, TopicPolicy& policy) {
    reader.optional("exclude", policy.exclude);
    for (const std::string& glob : policy.exclude) {
        const auto matches = [&glob](std::string_view name) { return glob_matches(glob, name); };
        if (std::ranges::any_of(kReplicatedSettings, matches, &ReplicatedSetting::name) ||
            std::ranges::any_of(kPairTopicSettings, matches))
            continue;
        reader.wrong(
            "exclude",
            "'" + glob + "' matches no setting that links replicate",
            "write a name such as retention.ms or a glob such as retention.*, or remove it"
        );
    }
}

void read_setting_values(
    ObjectReader& reader, std::string_view key, std::map<std::string, std::string>& values
) {
    reader.object(key, [&values](ObjectReader& settings) {
        settings.rest([&](const NodeEntry& entry, const std::string& path) {
            if (entry.value.kind == Node::Kind::kScalar) {
                values[entry.key] = entry.value.scalar;
            } else {
                settings.problems().add(entry.value.mark, path, "a setting has one plain value");
            }
        });
    });
}

bool read_rename_side(ObjectReader& rule, std::string_view key, std::string& pattern) {
    if (!rule.required(key, pattern, not_empty())) return false;
    std::string example = pattern;
    if (const std::size_t star = example.find('*'); star != std::string::npos) example[star] = 'x';
    if (is_client_topic_name(example)) return true;
    rule.wrong(
        key,
        "'" + pattern + "' is not a topic name with at most one *",
        "use letters, digits, '.', '_' and '-', and do not begin with __"
    );
    return false;
}

}  // namespace

TopicPolicy read_topic_policy(ObjectReader& link, char separator) {
    const auto key = [separator](std::string words) {
        std::ranges::replace(words, ' ', separator);
        return words;
    };
    TopicPolicy policy;
    link.object(key("topic config"), [&](ObjectReader& inner) {
        inner.optional("sync", policy.sync);
        read_excluded_settings(inner, policy);
        read_setting_values(inner, "override", policy.overrides);
        inner.optional(key("follow retention"), policy.follow_retention);
    });
    link.optional(
        key("replication factor"),
        policy.replication_factor,
        range(1, std::numeric_limits<std::int16_t>::max())
    );
    link.optional(key("alter shared topics"), policy.alter_shared);
    return policy;
}

void read_declared_topics(ObjectReader& half, TopicPolicy& policy) {
    half.each("declared.topics", [&policy](ObjectReader& topic) {
        std::string name;
        topic.required("name", name, not_empty());
        read_setting_values(topic, "config", policy.declared[name]);
    });
    half.object("declared.partitions", [&policy](ObjectReader& counts) {
        counts.rest([&](const NodeEntry& entry, const std::string&) {
            counts.required(entry.key, policy.declared_partitions[entry.key], at_least(1));
        });
    });
}

std::vector<RenameRule> read_renames(ObjectReader& link) {
    std::vector<RenameRule> rules;
    link.each("rename", [&rules](ObjectReader& item) {
        RenameRule rule;
        const bool has_from = read_rename_side(item, "from", rule.from);
        if (!read_rename_side(item, "to", rule.to) || !has_from) return;
        if (!rule.has_fixed_target() && !rule.from.contains('*'))
            item.wrong("to", "its * stands for what * matches in from", "add one to from");
        const auto earlier = std::ranges::find_if(rules, [&rule](const RenameRule& other) {
            return glob_covers(other.from, rule.from);
        });
        if (earlier != rules.end())
            item.wrong(
                "from",
                "this rule never applies, because '" + earlier->from + "' matches first",
                "move it before that rule"
            );
        rules.push_back(std::move(rule));
    });
    return rules;
}

std::int64_t read_bandwidth(ObjectReader& link, std::string_view key) {
    std::string text;
    if (!link.optional(key, text, not_empty())) return 0;
    const std::size_t unit = text.ends_with("/s") ? 2 : 0;
    const auto bytes = parse_bytes(std::string_view(text).substr(0, text.size() - unit));
    if (bytes && *bytes >= kLowestBandwidth && *bytes <= kHighestBandwidth) return *bytes;
    link.wrong(
        key,
        "'" + text + "' is not a rate in bytes between 1KiB/s and 1TiB/s",
        "write a rate such as 10MiB/s, or remove the key for no limit"
    );
    return 0;
}

}  // namespace sealane::config
