#include "topology/deploy/clusters/undeclared_retention.hpp"

#include "common/base/text.hpp"
#include "common/client/topic_settings.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/cluster_access.hpp"

namespace sealane::topology {
namespace {

constexpr ResponseTimeout kRetentionReadTimeout{10s};

// A replica has the settings of its source, which another cluster's entry declares.
bool declares_setting(const Topology& topology, const std::string& topic, const std::string& key) {
    for (const Cluster& cluster : topology.clusters)
        for (const WantedTopic& one : cluster.topics)
            if (one.name == topic && one.config.contains(key)) return true;
    return false;
}

}  // namespace

runtime::Task<Result<std::vector<std::string>>> find_undeclared_retention(
    runtime::World& world, const Topology& topology, const PlannedContents& contents
) {
    std::vector<std::string> lines;
    std::vector<std::string> topics;
    topics.reserve(contents.placed.topics.size());
    for (const WantedTopic& topic : contents.placed.topics) topics.push_back(topic.name.value);
    if (topics.empty()) co_return lines;
    SEALANE_CO_TRY(
        auto options, client_options(topology, *topology.find_cluster(contents.cluster))
    );
    have_little_patience(options);
    client::ClusterClient cluster(world, std::move(options));
    std::vector<std::string> keys{"retention.ms", "retention.bytes", "cleanup.policy"};
    const auto read = co_await client::read_topic_settings(
        cluster, std::move(topics), std::move(keys), world.now() + kRetentionReadTimeout
    );
    co_await cluster.stop();
    if (!read) co_return fail(read.error());
    for (const auto& [topic, settings] : *read)
        for (const auto& [key, setting] : settings)
            if (setting.own && !declares_setting(topology, topic, key))
                lines.push_back(concat(
                    "topic ",
                    topic,
                    " at ",
                    contents.cluster,
                    " has ",
                    key,
                    "=",
                    setting.value,
                    ", which the file does not set"
                ));
    co_return lines;
}

}  // namespace sealane::topology
