#include "topology/cli/topics/topic_patterns.hpp"

#include "common/client/admin.hpp"
#include "common/config/name_scope.hpp"
#include "topology/cli/pair_forms.hpp"

namespace sealane::topology {

bool passes_globs(const std::vector<std::string>& globs, std::string_view name) {
    const auto matches = [name](const std::string& glob) {
        return config::glob_matches(glob, name);
    };
    return globs.empty() || std::ranges::any_of(globs, matches);
}

runtime::Task<Result<std::vector<std::string>>> named_topics(ClusterSession& session) {
    const std::vector<std::string>& arguments = session.context.invocation.arguments;
    std::set<std::string> existing;
    if (std::ranges::any_of(arguments, is_topic_pattern)) {
        client::Admin admin(session.cluster);
        SEALANE_CO_TRY(const auto listed, co_await admin.list_topics(session.deadline));
        SEALANE_CO_TRY(const auto is_chosen, topics_of_chosen_pair(session.context));
        for (const client::TopicInfo& topic : listed)
            if (!topic.internal && is_chosen(topic.name)) existing.insert(topic.name);
    }
    std::vector<std::string> topics;
    std::set<std::string> taken;
    for (const std::string& argument : arguments) {
        std::vector<std::string> matches;
        if (!is_topic_pattern(argument)) matches.push_back(argument);
        for (const std::string& topic : existing)
            if (config::glob_matches(argument, topic) &&
                (!config::is_cluster_local(topic) || config::is_cluster_local(argument)))
                matches.push_back(topic);
        if (matches.empty())
            co_return fail(
                ErrorCode::kNotFound,
                "no topic matches '" + argument +
                    "', in which * stands for any text and ? for one character"
            );
        for (std::string& topic : matches)
            if (taken.insert(topic).second) topics.push_back(std::move(topic));
    }
    co_return topics;
}

}  // namespace sealane::topology
