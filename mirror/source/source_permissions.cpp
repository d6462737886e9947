#include "mirror/source/source_permissions.hpp"

#include "common/base/text.hpp"
#include "common/client/access_rights.hpp"
#include "common/kafka/messages/group_admin.hpp"
#include "mirror/link/link_types.hpp"

#include <algorithm>

namespace sealane::mirror {

void SourcePermissions::note(Part part, const Status& outcome) {
    State& state = parts_[part];
    // A cluster without an authorizer has no ACLs that the target could lack.
    if (outcome || outcome.error().code() == ErrorCode::kSecurityDisabled)
        return state.failure.clear();
    state.failure.note(outcome, context_.world.now());
}

// Any broker checks the permission before it looks for the name, and neither request creates it.
runtime::Task<Result<std::string>> SourcePermissions::first_hidden(
    Part part, std::map<std::string, std::string> patterns
) {
    if (patterns.empty()) co_return "";
    const Instant deadline = context_.world.now() + kPatience;
    if (part == Part::kGroups) {
        kafka::DescribeGroupsRequest request;
        for (const auto& [name, pattern] : patterns) request.groups.push_back(name);
        SEALANE_CO_TRY(
            const auto response, co_await context_.cluster.send_any(std::move(request), deadline)
        );
        for (const auto& group : response.groups)
            if (lacks_permission(group.error_code)) co_return patterns[group.group_id];
        co_return "";
    }
    kafka::MetadataRequest request;
    request.allow_auto_topic_creation = false;
    for (const auto& [name, pattern] : patterns) request.topics->emplace_back().name = name;
    SEALANE_CO_TRY(
        const auto response, co_await context_.cluster.send_any(std::move(request), deadline)
    );
    for (const auto& topic : response.topics)
        if (lacks_permission(topic.error_code)) co_return patterns[topic.name.value_or("")];
    co_return "";
}

// A DENY hides names inside a glob that the mirror may describe. So does any ACL for another
// principal, where allow.everyone.if.no.acl.found is set.
runtime::Task<void> SourcePermissions::read_acl_patterns(Part part) {
    State& state = parts_[part];
    const Instant began = context_.world.now();
    if (began < state.next_acls) co_return;
    const auto type =
        part == Part::kGroups ? identity::ResourceType::kGroup : identity::ResourceType::kTopic;
    const auto acls = co_await client::read_acls(context_.cluster, type, began + kPatience);
    if (!acls) {
        // The permission is optional, and the source logs each refusal.
        if (lacks_permission(acls.error().code())) state.next_acls = began + 60s;
        co_return;
    }
    state.next_acls = began + 5ms * std::ssize(*acls);
    state.acl_patterns.clear();
    for (const identity::AclEntry& entry : *acls)
        state.acl_patterns.insert(
            entry.resource_name +
            (entry.pattern_type == identity::PatternType::kPrefixed ? "*" : "")
        );
}

runtime::Task<void> SourcePermissions::find_hidden(
    Part part, std::vector<std::string> listed, const NameFilter& own, const NameFilter& asked
) {
    constexpr int kFindHiddenEvery = 5;  // rounds of topics
    const HalfConfig& half = context_.half;
    State& state = parts_[part];
    // A pair's mirrors get their permissions from the cluster's access policy.
    if (context_.world.now() < state.next_probe || !half.pair.empty()) co_return;
    state.next_probe = context_.world.now() + context_.config.topic_interval * kFindHiddenEvery;
    co_await read_acl_patterns(part);
    std::map<std::string, std::string> patterns;
    const auto add = [&](const std::string& glob) {
        std::string example = glob;
        std::ranges::replace_if(example, [](char c) { return c == '*' || c == '?'; }, 'x');
        if (!glob.starts_with("__") && own.takes(example) && asked.takes(example))
            patterns.emplace(example, glob);
    };
    for (const std::string& pattern :
         part == Part::kGroups ? half.groups_include : half.topics_include) {
        const std::string glob = is_regex_pattern(pattern) ? "*" : pattern;
        add(glob);
        // A prefix also hides names of a glob that continues after a star, such as *.events.
        for (std::size_t at = 0; at + 1 < glob.size(); ++at)
            for (const std::string& prefix : state.acl_patterns)
                if (glob[at] == '*' && prefix.ends_with('*')) add(prefix + glob.substr(at + 1));
    }
    std::ranges::for_each(state.acl_patterns, add);
    for (const std::string& name : listed) patterns.erase(name);
    const auto hidden = co_await first_hidden(part, std::move(patterns));
    if (hidden) state.hidden_pattern = *hidden;
}

std::vector<std::string> SourcePermissions::unreadable() const {
    std::vector<std::string> all;
    const std::string& cluster = context_.half.cluster;
    for (const auto& [part, state] : parts_) {
        const char* const what = part == Part::kTopics   ? "topics"
                                 : part == Part::kGroups ? "groups"
                                                         : "ACLs";
        if (!state.hidden_pattern.empty())
            all.push_back(concat(
                cluster,
                " hides the ",
                what,
                " '",
                state.hidden_pattern,
                "' from the mirror, or some of them; grant it Describe on all of them, or narrow "
                "the link's patterns"
            ));
        if (!state.failure.stalls(context_.world.now(), context_.config.stalled_after)) continue;
        all.push_back(concat(
            "the ", what, " of ", cluster, " cannot be read: ", state.failure.error->to_string()
        ));
        if (state.failure.is_denied())
            all.back() += concat(
                "; grant the mirror Describe on the ",
                part == Part::kAcls ? "cluster" : what,
                ", or leave them out of the link"
            );
    }
    return all;
}

}  // namespace sealane::mirror
