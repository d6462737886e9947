#include "topology/drill/group_kinds_check.hpp"

#include "common/client/admin.hpp"
#include "common/config/pair_logs.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/drill/group_places.hpp"
#include "topology/drill/readiness.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/links/mirror_word.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

class GroupKindsCheck {
 public:
    explicit GroupKindsCheck(const Link& link) : link_(link) {}

    std::vector<ReadinessCheck> run(const GroupFacts& facts) {
        if (facts.kinds) check_kinds(*facts.kinds);
        if (!facts.kinds)
            add(kFailed,
                "the kinds of the groups are unknown: " + facts.kinds.error().to_string(),
                "");
        if (const Status done = check_settings(facts); !done)
            add(share_groups_.empty() ? kWarning : kFailed,
                "the settings of the groups are unknown: " + done.error().to_string(),
                "");
        return std::move(checks_);
    }

 private:
    using enum ReadinessCheck::Verdict;

    void add(ReadinessCheck::Verdict verdict, std::string what, std::string fix) {
        checks_.push_back({"groups", verdict, std::move(what), std::move(fix)});
    }

    void check_kinds(GroupsOfOtherKinds groups) {
        auto& [types, served, here, there, in_pair_log] = groups;
        for (const std::string& name : in_pair_log) {
            const std::string& standby = link_.to.value;
            if (const auto obstacle =
                    client::obstacle_for_group(name, {client::GroupKind::kShare}, standby, served))
                add(kFailed,
                    obstacle->text,
                    "run " + SuggestedCommand{
                                 "cluster upgrade finish", {}, {{"cluster", standby}}
                             }.text());
            else
                add(kOk, "share group " + name + " is replicated with the pair's group log", "");
        }
        for (auto& [name, offsets] : here) {
            const client::GroupType& type = types.at(name);
            const bool is_selected = link_.groups.selects(name);
            if (offsets)
                std::erase_if(*offsets, [this](const auto& one) {
                    return !link_.topics.selects(one.first.topic);
                });
            const bool has_known_topics = offsets && type.kind != client::GroupKind::kUnknown;
            if (has_known_topics ? offsets->empty() : !is_selected) continue;
            if (const auto obstacle =
                    client::obstacle_for_group(name, type, link_.to.value, served)) {
                const bool fails = obstacle->loses_position && is_selected;
                add(fails ? kFailed : kWarning,
                    obstacle->text,
                    fails ? "let it finish its backlog, and delete it or exclude it from the "
                            "link's groups"
                          : "");
            } else if (type.kind == client::GroupKind::kShare) {
                check_start_offsets(name, offsets, there.at(name));
            }
        }
    }

    void check_start_offsets(
        const std::string& name,
        const Result<client::GroupOffsets>& here,
        const Result<client::GroupOffsets>& there
    ) {
        const std::string group = "share group " + name;
        if (!link_.groups.selects(name))
            return add(
                kWarning,
                group + " would skip its backlog at " + link_.to.value,
                "add it to the link's groups"
            );
        if (!here || !there)
            return add(kFailed, group + ": " + (here ? there : here).error().to_string(), "");
        for (const auto& [partition, start] : *here)
            if (!there->contains(partition))
                return add(
                    kFailed,
                    group + " has no start offset in " + partition.to_string() + " at " +
                        link_.to.value + ", and would skip its backlog",
                    "check the link's status, and upgrade mirrors older than 0.4.0"
                );
        share_groups_.insert(name);
    }

    Status check_settings(const GroupFacts& facts) {
        SEALANE_TRY(auto here, facts.settings_at_primary);
        for (const std::string& name : share_groups_) {
            client::GroupSettings& wanted = here[name];
            if (link_.into_kafka) wanted[client::kShareIsolationKey] = client::kShareReadCommitted;
        }
        if (here.empty()) return {};
        SEALANE_TRY(auto there, facts.settings_at_standby);
        for (const auto& [name, settings] : here) {
            std::vector<std::string> missing;
            for (const auto& [key, value] : settings)
                if (there[name][key] != value) missing.push_back(key + "=" + value);
            const bool is_share = share_groups_.contains(name);
            if (!missing.empty())
                add(is_share ? kFailed : kWarning,
                    "group " + name + " lacks " + names_text(missing) + " at " + link_.to.value,
                    "check the warnings in the link's status");
            else if (is_share)
                add(kOk,
                    "share group " + name + " has its start offsets and settings at " +
                        link_.to.value,
                    "");
        }
        return {};
    }

    const Link& link_;
    std::set<std::string> share_groups_;  // those with all their start offsets at the standby
    std::vector<ReadinessCheck> checks_;
};

Task<Result<GroupsOfOtherKinds>> read_other_kinds(
    client::ClusterClient& primary,
    client::ClusterClient& standby,
    const Link& link,
    client::GroupTypes types,
    Instant deadline
) {
    GroupsOfOtherKinds groups;
    // A pair's own links replicate its groups with their log.
    std::erase_if(types, [&](const auto& entry) {
        const auto of_pair = config::PairKey::parse(entry.first);
        if (!of_pair || of_pair->pair != link.pair) return false;
        if (entry.second.kind == client::GroupKind::kShare)
            groups.in_pair_log.emplace(of_pair->key);
        return true;
    });
    std::vector<std::string> names;
    for (const auto& [name, type] : types)
        if (type.kind != client::GroupKind::kCoordination) names.push_back(name);
    if (names.empty() && groups.in_pair_log.empty()) co_return groups;
    SEALANE_CO_TRY(
        groups.served, co_await client::Admin(standby).api_versions(std::nullopt, deadline)
    );
    groups.at_primary = co_await client::fetch_group_offsets(
        primary, names, types, client::UnsetStart::kZero, deadline
    );
    SEALANE_CO_TRY(auto ids, co_await ids_at_standby(standby, link, names, deadline));
    std::vector<std::string> asked;
    for (const std::string& name : names) {
        const auto of_pair = config::PairKey::parse(name);
        asked.push_back(ids.try_emplace(name, of_pair ? of_pair->key : name).first->second);
        types.emplace(asked.back(), types.at(name));
    }
    const auto there = co_await client::fetch_group_offsets(
        standby, asked, types, client::UnsetStart::kOmit, deadline
    );
    // Other links replicate a pair's group under the name that its applications use, in place of
    // the cluster's group of that name.
    for (const std::string& name : names) {
        const auto of_pair = config::PairKey::parse(name);
        if (!of_pair) {
            groups.at_standby.emplace(name, there.at(ids.at(name)));
            continue;
        }
        const std::string plain(of_pair->key);
        groups.at_primary.insert_or_assign(plain, groups.at_primary.extract(name).mapped());
        groups.at_standby.insert_or_assign(plain, there.at(ids.at(name)));
        types.insert_or_assign(plain, types.extract(name).mapped());
    }
    groups.types = std::move(types);
    co_return groups;
}

Task<std::vector<std::string>> group_obstacles_at_mirror(ClusterPool& pool, const Link& link) {
    const auto entry = co_await ask_leading_mirror(
        pool.world(),
        addresses_in(pool.mirrors(), pool.topology().domain_of(link.to.value)),
        link.name.value,
        "",
        pool.world().now() + ResponseTimeout(2s)
    );
    std::vector<std::string> warnings;
    const auto* const groups = entry ? entry->if_contains("groups") : nullptr;
    if (groups == nullptr || !groups->is_array()) co_return warnings;
    for (const boost::json::value& group : groups->get_array()) {
        const std::string text = group.is_object() ? text_of(group.get_object(), "obstacle") : "";
        if (!text.empty()) warnings.push_back("warning: " + text);
    }
    co_return warnings;
}

}  // namespace

Task<GroupFacts> read_group_facts(
    client::ClusterClient& primary,
    client::ClusterClient& standby,
    const Link& link,
    Instant deadline
) {
    GroupFacts facts;
    std::set<std::string> known;
    if (const auto listed = co_await client::Admin(primary).list_groups(deadline)) {
        for (const auto& group : *listed) known.insert(group.group_id);
        facts.kinds = co_await read_other_kinds(
            primary, standby, link, client::types_of_groups(*listed), deadline
        );
    } else {
        facts.kinds = fail(listed.error());
    }
    if (link.groups.include.empty()) co_return facts;
    const auto selects = [&link](const std::string& group) {
        const auto of_pair = config::PairKey::parse(group);
        const bool is_own = of_pair && of_pair->pair == link.common_pair();
        return link.groups.selects(is_own ? std::string(of_pair->key) : group);
    };
    auto& here = facts.settings_at_primary;
    here = co_await client::GroupSettingsReader(primary).read(known, selects, deadline);
    const bool has_other_kinds = facts.kinds && !facts.kinds->at_primary.empty();
    if (!here || (here->empty() && !has_other_kinds)) co_return facts;
    for (const auto& [name, settings] : *here) known.insert(name);
    facts.settings_at_standby =
        co_await client::GroupSettingsReader(standby).read(known, selects, deadline);
    co_return facts;
}

std::vector<ReadinessCheck> judge_group_kinds(const Link& link, const GroupFacts& facts) {
    return GroupKindsCheck(link).run(facts);
}

Task<std::vector<std::string>> groups_left_behind(ClusterPool& pool, const Link& link) {
    std::vector<std::string> warnings;
    // Sealane has only the kinds of group that every target can take.
    if (!link.from_kafka) co_return warnings;
    const auto source = pool.get(link.from.value);
    const auto target = pool.get(link.to.value);
    if (!source || !target || pool.silent(link.from.value) != nullptr)
        co_return co_await group_obstacles_at_mirror(pool, link);
    const GroupFacts facts = co_await read_group_facts(
        **source, **target, link, pool.world().now() + ResponseTimeout(5s)
    );
    for (const ReadinessCheck& check : judge_group_kinds(link, facts))
        if (check.verdict != ReadinessCheck::Verdict::kOk)
            warnings.push_back("warning: " + check.what);
    co_return warnings;
}

}  // namespace sealane::topology
