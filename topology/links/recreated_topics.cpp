#include "topology/links/recreated_topics.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "common/link/root_queries.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/record_origins.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kFirstLinksTimeout{3s};

// By cluster ID and topic name.
using SiteTopicIds = std::map<std::pair<std::string, std::string>, std::set<Uuid>>;

// Adds the IDs that these links of the cluster read now, for the topics that `ids` has already.
Task<Status> add_linked_topic_ids(
    ClusterPool& pool, std::string cluster, std::set<std::string> links, SiteTopicIds& ids
) {
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(cluster));
    const kafka::MirrorLinksRequest request;
    SEALANE_CO_TRY(
        const auto response,
        co_await target->send_any(request, pool.world().now() + kFirstLinksTimeout)
    );
    if (response.error_code != ErrorCode::kNone)
        co_return fail(response.error_code, "listing its links");
    for (const auto& link : response.links) {
        if (!links.contains(link.name)) continue;
        for (const kafka::MirrorLinkTopic& topic : link.topics)
            if (const auto known = ids.find({link.source_cluster_id, topic.source_topic});
                known != ids.end())
                known->second.insert(topic.source_topic_id);
    }
    co_return Status{};
}

}  // namespace

Task<void> mark_recreated_topics(
    ClusterPool& pool,
    const std::set<const Link*>& first_links,
    const TopicRoots& roots,
    TopicOrigins& origins
) {
    SiteTopicIds ids;
    for (const auto& [origin, holders] : roots)
        ids[{client::cluster_id_of(origin), origin.topic_name}].insert(origin.topic_id);
    std::map<std::string, std::set<std::string>> by_target;
    for (const Link* link : first_links)
        if (!link->into_kafka) by_target[link->to.value].insert(link->name.value);
    runtime::TaskGroup requests(pool.world());
    for (const auto& entry : by_target)
        requests.spawn([&]() -> Task<void> {
            const Status read = co_await add_linked_topic_ids(pool, entry.first, entry.second, ids);
            if (!read)
                origins.warnings.push_back(
                    entry.first + " could not be asked whether a site has recreated its topic: " +
                    read.error().to_string()
                );
        });
    co_await requests.join();
    for (const auto& [topic, known] : ids)
        if (known.size() > 1) (*origins.counts)[topic.first].has_recreated_topic = true;
}

}  // namespace sealane::topology
