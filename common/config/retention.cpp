#include "common/config/retention.hpp"

#include "common/config/scalar.hpp"

#include <algorithm>

namespace sealane::config {

bool is_retention_setting(std::string_view name) {
    return std::ranges::count(kRetentionSettings, name) > 0;
}

bool is_pair_minimum(std::string_view name) {
    return name == "delete.retention.ms" || name == "min.compaction.lag.ms" ||
           name == "max.message.bytes";
}

Retention asked_retention(const Retention& source, const TopicPolicy& policy) {
    Retention asked;
    for (const auto& [name, value] : source)
        if (is_retention_setting(name) && policy.follows(name)) asked[name] = value;
    for (const auto& [name, value] : policy.overrides)
        if (is_retention_setting(name)) asked[name] = value;
    return asked;
}

std::vector<std::string> retention_shortfalls(const Retention& asked, const Retention& target) {
    const std::string key = "cleanup.policy";
    std::vector<std::string> names;
    std::string policy = target.contains(key) ? target.at(key) : "delete";
    const auto is_unasked = [&](const char* way) {
        return policy.contains(way) && !asked.at(key).contains(way);
    };
    if (asked.contains(key) && target.contains(key) &&
        (is_unasked("delete") || is_unasked("compact"))) {
        names.push_back(key);
        policy = asked.at(key);  // the limits must suit the corrected policy
    }
    for (const auto& [name, value] : asked)
        if (is_pair_minimum(name) && target.contains(name) &&
            parse_int(target.at(name)).value_or(0) < parse_int(value).value_or(0))
            names.push_back(name);
    if (!policy.contains("delete")) return names;
    for (const char* name : {"retention.bytes", "retention.ms"}) {
        if (!asked.contains(name) || !target.contains(name)) continue;
        const auto wanted = parse_int(asked.at(name));
        const auto limit = parse_int(target.at(name));
        if (wanted && limit && *limit >= 0 && (*wanted < 0 || *limit < *wanted))
            names.emplace_back(name);
    }
    return names;
}

}  // namespace sealane::config
