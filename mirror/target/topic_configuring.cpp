// TopicKeeper: the settings of target topics, and those that the link cannot read or apply.

#include "common/base/text.hpp"
#include "common/client/topic_settings.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/link/copy_notes.hpp"
#include "common/link/link_order.hpp"
#include "mirror/link/explicit_settings.hpp"
#include "mirror/target/topic_keeper.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

std::vector<client::ConfigChange> changes_for(const std::vector<SettingChange>& changes) {
    using Operation = client::ConfigChange::Operation;
    std::vector<client::ConfigChange> all;
    for (const SettingChange& one : changes)
        all.push_back({one.name, one.value ? Operation::kSet : Operation::kDelete, one.value});
    return all;
}

std::string setting_names(const std::vector<SettingChange>& changes) {
    std::string names;
    for (const SettingChange& change : changes) names += (names.empty() ? "" : ", ") + change.name;
    return names;
}

std::string withheld_text(
    const std::vector<SettingChange>& withheld,
    const TargetSettings& there,
    const std::string& topic,
    const std::string& cluster
) {
    std::string values;
    for (const auto& [name, value] : withheld)
        values += concat(values.empty() ? "" : ", ", name, " to ", value.value_or("its default"));
    return concat(
        "the link does not change ",
        values,
        " as at the source, because ",
        topic,
        " at ",
        cluster,
        " would lose records",
        keeps_everything(there) ? "; it now has no retention, and grows until the disks are full"
                                : "",
        "; declare the topic's settings under that cluster, exclude them in the "
        "link's topic_config, or set follow_retention there if the topic has one source"
    );
}

bool resets_retention(
    const std::vector<SettingChange>& changes,
    const config::Retention& asked,
    const std::map<std::string, Error>& refused
) {
    return std::ranges::any_of(changes, [&](const SettingChange& one) {
        return !one.value && asked.contains(one.name) && !refused.contains(one.name);
    });
}

// Only the source of a pair reports these defaults. Other values are replicated as settings.
config::Retention with_pair_minimums(
    config::Retention asked, const Topics::Topic& topic, const config::TopicPolicy& policy
) {
    for (const auto& [name, value] : topic.defaults)
        if (config::is_pair_minimum(name) && policy.follows(name) &&
            std::ranges::count(topic.local_configs, name, &Topics::Config::name) == 0)
            asked[name] = value;
    return asked;
}

std::string refusal_text(const std::map<std::string, Error>& refused, const std::string& cluster) {
    std::string names;
    const Error* why = nullptr;
    for (const auto& [name, error] : refused) {
        // This one matters only once a record is refused, and then the partition reports it.
        if (name == kTimesAhead) continue;
        names += (names.empty() ? "" : ", ") + name;
        if (why == nullptr) why = &error;
    }
    if (why == nullptr) return {};
    if (lacks_permission(why->code()))
        return concat(
            "the mirror may not set ",
            names,
            " at ",
            cluster,
            "; grant it AlterConfigs on the topic, or change the topic yourself"
        );
    return concat(
        cluster,
        " refuses ",
        names,
        ": ",
        why->detail(),
        "; exclude the setting in the link's topic_config, or override it with a valid value"
    );
}

std::string unapplied_text(
    const std::map<std::string, Error>& refused,
    const std::vector<SettingChange>& lacking,
    const TargetSettings& settings,
    const std::string& cluster
) {
    if (lacking.empty()) return refusal_text(refused, cluster);
    const auto& [name, value] = lacking.front();
    return concat(
        cluster,
        " would delete records early, because ",
        name,
        " is ",
        settings.at(name).value,
        " there instead of ",
        *value,
        "; ",
        refused.contains(name) ? refusal_text(refused, cluster)
                               : "change it, or exclude or override it in the link's topic_config"
    );
}

// Returns the cluster's defaults, which the synonyms of any topic's settings show. The result is
// empty if they cannot be read.
Task<std::map<std::string, std::string>> read_topic_defaults(
    client::ClusterClient& cluster, std::string topic, Instant deadline
) {
    constexpr std::int8_t kSetOnTopic = 1;
    kafka::DescribeConfigsRequest request;
    request.include_synonyms = true;
    request.resources.push_back(
        {static_cast<std::int8_t>(client::ConfigResource::Type::kTopic),
         std::move(topic),
         std::nullopt}
    );
    const auto response = co_await cluster.send_any(std::move(request), deadline);
    std::map<std::string, std::string> defaults;
    if (!response || response->results.empty()) co_return defaults;
    for (const auto& setting : response->results.front().configs)
        for (const auto& synonym : setting.synonyms)
            if (synonym.source != kSetOnTopic && synonym.value)
                defaults.emplace(setting.name, *synonym.value);
    co_return defaults;
}

std::string spared_text(
    const std::vector<SettingChange>& changes, const std::string& target, LocalProducers spared
) {
    const std::string start =
        "the link does not change " + setting_names(changes) + " of " + target;
    if (spared == LocalProducers::kUnknown)
        return start +
               ", which may have local producers; so that the mirror can tell, grant it Read on "
               "this topic and on __sealane_link.* at the target";
    return start +
           ", which has local producers; override or exclude these settings, or set "
           "alter_shared_topics on the link (alter.shared.topics in a mirror's own file)";
}

}  // namespace

// Even a link without `sync` gives a topic that it creates the source's settings.
config::TopicPolicy TopicKeeper::policy_of(const Topics::Topic& topic) const {
    config::TopicPolicy policy =
        policy_for(topic, board_.context.half.topic_policy).for_topic(target_of(topic.name));
    const auto carried = board_.topics.find(topic.name);
    if (carried != board_.topics.end() && carried->second.is_new) policy.sync = true;
    return policy;
}

Task<Result<std::string>> TopicKeeper::fit_settings(
    const Topics::Topic& topic, const TargetsNow& now
) {
    const HalfConfig& half = board_.context.half;
    const std::string target = target_of(topic.name);
    const auto there = now.settings.find(target);
    // The source was still the standby when it reported these settings, so they may be older than
    // the target's. Its next report has the new roles.
    if (topic.is_copy && half.kind == LinkKind::kReplica) co_return "";
    if (there != now.settings.end() && !topic.settings_unknown && !topic.settings_forbidden) {
        if (half.kind == LinkKind::kReplica)
            co_return co_await replicate_standby_settings(topic, there->second);
        co_return co_await carry_settings(topic, there->second, now.shared.contains(target));
    }
    const config::TopicPolicy& policy = policy_for(topic, half.topic_policy);
    const bool is_forbidden = topic.settings_forbidden || now.forbidden.contains(target);
    CarriedTopic& carried = board_.topics[topic.name];
    if (!carried.ready)
        carried.may_lose_records =
            (carried.is_new && !is_forbidden) ||
            std::ranges::any_of(config::kRetentionSettings, [&policy](auto name) {
                return policy.follows(name);
            });
    if (!is_forbidden)
        co_return topic.settings_unknown ? "the settings of the source topic cannot be read" : "";
    if (policy.sync)
        warn(
            topic.name,
            &CarriedTopic::unapplied,
            concat(
                "the mirror may not read the topic's settings at the ",
                topic.settings_forbidden ? "source" : "target",
                ", so the copy's retention is not known to suffice; grant it DescribeConfigs on "
                "the topic, or set sync: false in the link's topic_config"
            )
        );
    co_return "";
}

Task<Result<std::string>> TopicKeeper::replicate_standby_settings(
    const Topics::Topic& topic, TargetSettings there
) {
    const std::vector<SettingChange> changes =
        board_.context.half.common_pair().empty()
            ? to_match_producer_settings(topic, policy_of(topic), there)
            : to_match_explicit(topic, policy_of(topic), there);
    SEALANE_CO_TRY(
        const Refusals refused, co_await change_settings(target_of(topic.name), changes)
    );
    for (const auto& [name, value] : changes)
        if (there.contains(name) && !refused.contains(name)) there.at(name).own = value.has_value();
    SEALANE_CO_TRY(std::string warning, co_await carry_settings(topic, there, false));
    if (warning.empty()) warning = refusal_text(refused, board_.context.half.cluster);
    co_return warning;
}

std::vector<SettingChange> TopicKeeper::changes_from_source(
    const Topics::Topic& topic, const TargetSettings& there, bool shared
) const {
    const std::vector<Topics::Config> wanted = settings_for(topic);
    const CarriedTopic& carried = board_.topics.at(topic.name);
    if (board_.context.half.kind == LinkKind::kReplica) return to_be_equal(wanted, there);
    if (carried.is_new) return to_pass_on({}, wanted);
    const auto before = passed_on(carried);
    if (!before) return to_fit(wanted, there);
    std::vector<SettingChange> changes = to_pass_on(*before, wanted);
    std::erase_if(changes, [&](const SettingChange& one) {
        return is_needless_reset(one, *before, topic);
    });
    // The format may have been changed while no mirror ran.
    if (!carried.compared && !shared)
        for (SettingChange& change : to_fit(wanted, there))
            if (std::ranges::find(changes, change.name, &SettingChange::name) == changes.end())
                changes.push_back(std::move(change));
    return changes;
}

Task<Result<std::string>> TopicKeeper::carry_settings(
    const Topics::Topic& topic, const TargetSettings& there, bool shared
) {
    const HalfConfig& half = board_.context.half;
    const config::TopicPolicy policy = policy_of(topic);
    config::Retention asked =
        with_pair_minimums(asked_retention(topic, policy, half.kind), topic, policy);
    co_await note_unasked_compaction(topic, asked, there);
    const bool is_first = !passed_on(board_.topics[topic.name]);
    std::vector<SettingChange> changes = changes_from_source(topic, there, shared);
    keep_following(changes, topic, policy, there);
    avoid_resets(changes, asked, there, !board_.follows_log_start());
    std::string warning;
    // What the other links want is not known here.
    if (shared && is_first && !changes.empty()) {
        warning =
            changes.front().name +
            " differs from the source's; other links fill the topic too, so it is left as it is";
        changes.clear();
    }
    // A value of the topic's own is an operator's choice, which the link only reports.
    for (SettingChange& change : to_retain(asked, with_changes(there, changes)))
        if (policy.follows(change.name) && there.contains(change.name) &&
            !there.at(change.name).own && (!shared || change.name != "cleanup.policy"))
            changes.push_back(std::move(change));
    auto [applied, withheld] = co_await guard_aggregate(topic, there, std::move(changes));
    changes = std::move(applied);
    if (!withheld.empty())
        warning = withheld_text(withheld, there, target_of(topic.name), half.cluster);
    LocalProducers spared = LocalProducers::kNone;
    if (!changes.empty()) {
        SEALANE_CO_TRY(spared, co_await producers_to_spare(topic.name));
    }
    if (spared != LocalProducers::kNone) {
        std::erase_if(changes, [](const SettingChange& one) { return one.name == kTimesAhead; });
        if (!changes.empty()) warning = spared_text(changes, target_of(topic.name), spared);
        changes.clear();
    }
    std::ranges::move(to_override(policy, there), std::back_inserter(changes));
    SEALANE_CO_TRY(
        const Refusals refused, co_await change_settings(target_of(topic.name), changes)
    );
    if (resets_retention(changes, asked, refused))
        co_return fail(ErrorCode::kBusy, "the standby's default retention is not compared yet");
    std::erase_if(changes, [&refused](const SettingChange& one) {
        return refused.contains(one.name);
    });
    client::RetentionNote note = retention_note(board_.topics[topic.name]);
    for (const auto& [name, value] : changes)
        if (name == "retention.bytes" && policy.follows(name))
            note.written_size = value.value_or("");
    if (spared == LocalProducers::kNone) note_applied(topic, there, {changes, withheld}, refused);
    const TargetSettings after = with_changes(there, changes);
    if (co_await may_stay_uncompacted(topic, after, withheld)) asked.erase("cleanup.policy");
    const std::vector<SettingChange> lacking = to_retain(asked, after);
    board_.topics[topic.name].may_lose_records = !lacking.empty();
    update_retention_note(board_.topics[topic.name], std::move(note), after, lacking.empty());
    warn(
        topic.name, &CarriedTopic::unapplied, unapplied_text(refused, lacking, after, half.cluster)
    );
    co_return warning;
}

Task<void> TopicKeeper::note_unasked_compaction(
    const Topics::Topic& topic, const config::Retention& asked, const TargetSettings& there
) {
    const HalfConfig& half = board_.context.half;
    const std::string key = "cleanup.policy";
    if (!half.common_pair().empty() || !asked.contains(key) || asked.at(key).contains("compact") ||
        !there.contains(key) || !there.at(key).value.contains("compact"))
        co_return;
    // The source may just have ended its own compaction.
    const bool was_asked =
        std::ranges::any_of(board_.topics[topic.name].configs, [&key](const Topics::Config& one) {
            return one.name == key && one.value.contains("compact");
        });
    if (was_asked || !co_await has_begun(topic)) co_return;
    client::ClusterClient& cluster = board_.context.cluster;
    const client::TopicInfo* const copy = cluster.metadata().topic(target_of(topic.name));
    if (copy == nullptr) co_return;
    const Status noted = co_await client::write_copy_note(
        cluster,
        half.link,
        copy->name,
        client::UnaskedCompaction{copy->id},
        board_.world().now() + kPatience
    );
    if (!noted)
        log_.warning(
            "the copy was compacted, and that cannot be recorded; run sealane link verify",
            {{"link", half.link}, {"topic", topic.name}, {"error", noted.error()}}
        );
}

void TopicKeeper::note_applied(
    const Topics::Topic& topic,
    const TargetSettings& there,
    const GuardedChanges& changes,
    const Refusals& refused
) {
    CarriedTopic& carried = board_.topics[topic.name];
    const auto before = passed_on(carried).value_or(std::vector<Topics::Config>{});
    carried.passed = carried.configs = settings_for(topic);
    carried.compared = true;
    if (refused.size() == refused.count(std::string(kTimesAhead))) carried.is_new = false;
    if (board_.context.half.kind == LinkKind::kReplica) return;
    // An aggregate gets only what differs from these, so a refused change must stay a difference.
    for (const auto& [name, why] : refused) {
        if (name == kTimesAhead) continue;
        std::erase_if(carried.configs, [&name](const Topics::Config& one) {
            return one.name == name;
        });
        if (there.contains(name) && there.at(name).own)
            carried.configs.push_back({name, there.at(name).value});
    }
    carried.passed = passed_after(before, carried.configs, changes, there);
}

Task<Result<TopicKeeper::Refusals>> TopicKeeper::change_settings(
    std::string target, std::vector<SettingChange> changes
) {
    Refusals refused;
    if (changes.empty()) co_return refused;
    const Instant deadline = board_.world().now() + kPatience;
    // A replica may differ because it has just taken over, and an operator has changed it since.
    if (board_.context.half.kind == LinkKind::kReplica) {
        kafka::MirrorLinksRequest request;
        request.link_name = board_.context.half.link;
        SEALANE_CO_TRY(
            const auto now,
            co_await client::send_link_request(board_.context.cluster, request, deadline)
        );
        if (now.links.empty() || now.links.front().state != kafka::kLinkRunning)
            co_return fail(ErrorCode::kFencedStateEpoch, "the link does not run");
    }
    client::ConfigResource resource;
    resource.name = target;
    const Status all = co_await admin_.alter_configs(resource, changes_for(changes), deadline);
    if (all) co_return refused;
    for (const SettingChange& change : changes) {
        // Without the limit that was to be lifted, the end of compaction would expire old keys.
        const auto limit = std::ranges::find_if(refused, [](const auto& one) {
            return config::is_retention_setting(one.first);
        });
        if (change.name == "cleanup.policy" && change.value == "delete" && limit != refused.end()) {
            refused.emplace(change.name, limit->second);
            continue;
        }
        Status one = all;
        if (client::refuses_settings(all.error().code()) && changes.size() > 1)
            one = co_await admin_.alter_configs(resource, changes_for({change}), deadline);
        if (one) continue;
        const ErrorCode code = one.error().code();
        if (!client::refuses_settings(code) && !lacks_permission(code) &&
            code != ErrorCode::kUnsupportedVersion)
            co_return fail(one.error());
        refused.emplace(change.name, one.error());
    }
    co_return refused;
}

Task<void> TopicKeeper::read_settings(const std::vector<Topics::Topic>& topics, TargetsNow& now) {
    std::vector<std::string> names;
    for (const Topics::Topic& topic : topics) {
        const auto carried = board_.topics.find(topic.name);
        if (carried == board_.topics.end() || carried->second.cause) continue;
        if (board_.context.cluster.metadata().topic(carried->second.target) != nullptr)
            names.push_back(carried->second.target);
    }
    if (names.empty()) co_return;
    std::vector<std::string> keys = with_pair_settings(
        carried_setting_names(board_.context.half.copies_all_topic_settings),
        board_.context.half.common_pair()
    );
    for (const auto& [key, value] : board_.context.half.topic_policy.overrides)
        if (std::ranges::find(keys, key) == keys.end()) keys.push_back(key);
    const auto read = co_await client::read_topic_settings(
        board_.context.cluster,
        std::move(names),
        std::move(keys),
        board_.world().now() + kPatience,
        &now.forbidden
    );
    if (!read) unfinished_ = true;
    if (!read) co_return;
    for (const auto& [name, settings] : *read)
        for (const auto& [key, setting] : settings)
            now.settings[name][key] = {setting.value, setting.own};
    // A standby with a retention of its own must not depend on its cluster's defaults.
    if (!board_.follows_log_start()) co_return;
    const auto pinned = std::ranges::find_if(topics, [&](const Topics::Topic& topic) {
        return read->contains(topic.name) && has_pinned_default(topic, now.settings[topic.name]);
    });
    if (pinned == topics.end()) co_return;
    const auto defaults = co_await read_topic_defaults(
        board_.context.cluster, pinned->name, board_.world().now() + kPatience
    );
    for (const auto& [name, settings] : *read)
        for (auto& [key, setting] : now.settings[name])
            setting.equals_default = defaults.contains(key) && defaults.at(key) == setting.value;
}

}  // namespace sealane::mirror
