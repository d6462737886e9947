#pragma once
// A broker does not list a topic that ACLs hide, so it looks deleted until it is asked for by name.

#include "topology/links/link_status.hpp"
#include "topology/model/internal_topics.hpp"

#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

// The answer is known once check_not_hidden() has asked for the topic.
[[nodiscard]] inline bool is_hidden_by_acls(
    client::ClusterClient& source, const std::string& name
) {
    return source.metadata().topic(name) == nullptr &&
           source.metadata().topic_error(name) == ErrorCode::kTopicAuthorizationFailed;
}

// Fails if the source hides a topic that the link has replicated. `listed` are those that it shows.
[[nodiscard]] inline runtime::Task<Status> check_not_hidden(
    client::ClusterClient& source,
    const Link& link,
    const LinkStatus& status,
    const std::vector<client::TopicInfo>& listed,
    Instant deadline
) {
    std::set<std::string> missing;
    for (const kafka::MirrorLinkTopic& bound : status.bound)
        if (link.topics.selects(bound.source_topic) && !is_internal_to(link, bound.source_topic))
            missing.insert(bound.source_topic);
    for (const client::TopicInfo& topic : listed) missing.erase(topic.name);
    if (missing.empty()) co_return Status{};
    SEALANE_CO_CHECK(co_await source.refresh(missing, deadline));
    for (const std::string& name : missing)
        if (is_hidden_by_acls(source, name))
            co_return fail(
                ErrorCode::kTopicAuthorizationFailed,
                name + ": the ACLs of " + link.from.value +
                    " hide it; grant Read on the topic, or exclude it from the link"
            );
    co_return Status{};
}

}  // namespace sealane::topology
