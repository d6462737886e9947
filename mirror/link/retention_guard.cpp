#include "mirror/link/retention_guard.hpp"

#include "common/config/scalar.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

constexpr const char* kCleanupPolicy = "cleanup.policy";
constexpr std::array kExpiryLimits{"retention.bytes", "retention.ms"};

// A setting whose lower values make a topic keep or accept fewer records. Segment sizes and the
// cleaner's thresholds are not among them: they only decide when such a limit takes effect.
struct GuardedLimit {
    const char* name;
    const char* kafka_default;
};
constexpr auto kGuardedLimits = std::to_array<GuardedLimit>({
    {"delete.retention.ms", "86400000"},
    {"max.message.bytes", "1048588"},
    {"min.compaction.lag.ms", "0"},
    {"retention.bytes", "-1"},
    {"retention.ms", "604800000"},
});
// Apache Kafka drops tiered segments or truncates logs under these.
constexpr auto kGuardedSwitches = std::to_array<std::string_view>(
    {"remote.log.delete.on.disable", "remote.storage.enable", "unclean.leader.election.enable"}
);

const GuardedLimit* guarded_limit(std::string_view name) {
    const auto found = std::ranges::find_if(kGuardedLimits, [name](const GuardedLimit& limit) {
        return name == limit.name;
    });
    return found == kGuardedLimits.end() ? nullptr : &*found;
}

std::int64_t size_of_limit(const std::string& value) {
    const std::int64_t number = config::parse_int(value).value_or(0);
    return number < 0 ? INT64_MAX : number;
}

bool is_unlimited(const TargetSettings& there, const char* name) {
    return there.contains(name) && size_of_limit(there.at(name).value) == INT64_MAX;
}

std::string source_value(
    const Topics::Topic& source, std::string_view name, const char* otherwise
) {
    for (const auto* settings : {&source.configs, &source.defaults})
        for (const Topics::Config& setting : *settings)
            if (setting.name == name) return setting.value;
    return otherwise;
}

void guard_cleanup_policy(
    const std::string& wanted,
    const TargetSettings& there,
    const config::TopicPolicy& policy,
    GuardedChanges& out
) {
    const auto adds = [&](const char* way) {
        return wanted.contains(way) && !there.at(kCleanupPolicy).value.contains(way);
    };
    const bool can_lift =
        !wanted.contains("compact") && std::ranges::all_of(kExpiryLimits, [&](const char* name) {
            return policy.follows(name) || is_unlimited(there, name);
        });
    if (adds("compact") || (adds("delete") && !can_lift))
        return out.withheld.push_back({kCleanupPolicy, wanted});
    for (const char* name : kExpiryLimits) {
        if (!adds("delete") || is_unlimited(there, name)) continue;
        for (auto* changes : {&out.applied, &out.withheld})
            std::erase_if(*changes, [name](const SettingChange& one) { return one.name == name; });
        out.applied.push_back({name, "-1"});
    }
    out.applied.push_back({kCleanupPolicy, wanted});
}

}  // namespace

GuardedChanges guard_records(
    const std::vector<SettingChange>& changes,
    const TargetSettings& there,
    const config::TopicPolicy& policy,
    Sharing sharing
) {
    GuardedChanges out;
    std::optional<std::string> cleanup;
    for (const SettingChange& change : changes) {
        const GuardedLimit* const limit = guarded_limit(change.name);
        const auto now = there.find(change.name);
        const bool is_free = now == there.end() ||
                             (change.name == "max.message.bytes" && sharing == Sharing::kAlone);
        if (!is_free && change.name == kCleanupPolicy) {
            cleanup = change.value.value_or("delete");
        } else if (!is_free && limit != nullptr) {
            // A reset would expose the target cluster's default, which is not known.
            const std::string value = change.value.value_or(limit->kafka_default);
            const bool lowers = size_of_limit(value) < size_of_limit(now->second.value);
            if (value != now->second.value)
                (lowers ? out.withheld : out.applied).push_back({change.name, value});
        } else {
            const bool is_switch = std::ranges::count(kGuardedSwitches, change.name) > 0;
            (is_switch ? out.withheld : out.applied).push_back(change);
        }
    }
    if (cleanup) guard_cleanup_policy(*cleanup, there, policy, out);
    return out;
}

std::vector<SettingChange> to_extend(
    const Topics::Topic& source, const config::TopicPolicy& policy, const TargetSettings& there
) {
    const auto is_set = [&](const char* name) {
        return policy.follows(name) && there.contains(name) && there.at(name).own;
    };
    std::vector<SettingChange> changes;
    for (const GuardedLimit& limit : kGuardedLimits) {
        const std::string value = source_value(source, limit.name, limit.kafka_default);
        if (is_set(limit.name) && size_of_limit(there.at(limit.name).value) < size_of_limit(value))
            changes.push_back({limit.name, value});
    }
    if (!is_set(kCleanupPolicy)) return changes;
    const std::string wanted = source_value(source, kCleanupPolicy, "delete");
    const std::string& now = there.at(kCleanupPolicy).value;
    if (now.contains("compact") &&
        (!wanted.contains("compact") || (now.contains("delete") && !wanted.contains("delete"))))
        changes.push_back({kCleanupPolicy, wanted});
    return changes;
}

bool keeps_everything(const TargetSettings& there) {
    return there.contains(kCleanupPolicy) && !there.at(kCleanupPolicy).value.contains("compact") &&
           std::ranges::all_of(kExpiryLimits, [&](const char* name) {
               return is_unlimited(there, name);
           });
}

bool is_needless_reset(
    const SettingChange& change,
    const std::vector<Topics::Config>& before,
    const Topics::Topic& source
) {
    const GuardedLimit* const limit = guarded_limit(change.name);
    if (change.value || limit == nullptr) return false;
    const Topics::Config same{change.name, source_value(source, change.name, limit->kafka_default)};
    return std::ranges::count(before, same) > 0;
}

std::vector<Topics::Config> passed_after(
    const std::vector<Topics::Config>& before,
    const std::vector<Topics::Config>& wanted,
    const GuardedChanges& changes,
    const TargetSettings& there
) {
    const auto is_in = [](const std::vector<SettingChange>& some, const std::string& name) {
        return std::ranges::count(some, name, &SettingChange::name) > 0;
    };
    std::map<std::string, std::string> values;
    for (const auto& [name, value] : wanted)
        if (!is_in(changes.withheld, name)) values[name] = value;
    for (const auto& [name, value] : before) {
        const bool remains = guarded_limit(name) != nullptr && !is_in(changes.applied, name) &&
                             there.contains(name) && there.at(name).value == value;
        if (remains || is_in(changes.withheld, name)) values.emplace(name, value);
    }
    for (const auto& [name, value] : changes.applied)
        if (value && guarded_limit(name) != nullptr) values[name] = *value;
    std::vector<Topics::Config> passed;
    for (auto& [name, value] : values) passed.push_back({name, std::move(value)});
    return passed;
}

}  // namespace sealane::mirror
