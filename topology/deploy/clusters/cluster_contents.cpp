#include "topology/deploy/clusters/cluster_contents.hpp"

#include "common/client/admin.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/client/client_quotas.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/link_order.hpp"
#include "common/runtime/task_group.hpp"
#include "topology/base/text_format.hpp"
#include "topology/deploy/clusters/link_primaries.hpp"
#include "topology/links/cluster_access.hpp"

#include <boost/json/object.hpp>

#include <algorithm>
#include <iterator>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Status> read_held_topics(
    client::ClusterClient& client, const PlacedTopics& wanted, HeldContents& held, Instant deadline
) {
    if (wanted.topics.empty()) co_return Status{};
    std::set<std::string> keys;
    for (const WantedTopic& topic : wanted.topics)
        for (const auto& [key, value] : topic.config) keys.insert(key);
    if (keys.contains("remote.storage.enable"))
        keys.insert({"local.retention.bytes", "local.retention.ms"});
    client::Admin admin(client);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    std::vector<std::string> names;
    for (const client::TopicInfo& topic : topics) {
        const auto is_it = [&topic](const WantedTopic& one) { return one.name == topic.name; };
        if (std::ranges::none_of(wanted.topics, is_it) || topic.partitions.empty()) continue;
        HeldTopic& one = held.topics[topic.name];
        one.partitions = static_cast<std::int32_t>(topic.partitions.size());
        one.replicas = static_cast<std::int16_t>(topic.partitions.front().replicas.size());
        names.push_back(topic.name);
    }
    if (names.empty() || keys.empty()) co_return Status{};
    client::ClusterAdmin cluster(client);
    SEALANE_CO_TRY(
        auto configs,
        co_await cluster.topic_configs(
            std::move(names), std::vector<std::string>(keys.begin(), keys.end()), deadline
        )
    );
    for (auto& [topic, config] : configs) held.topics[topic].config = std::move(config);
    co_return Status{};
}

// Where it keeps no links for us, no link closes a topic either.
Task<void> read_copies(client::ClusterClient& client, HeldContents& held, Instant deadline) {
    if (held.topics.empty()) co_return;
    const auto answer =
        co_await client::send_link_request(client, kafka::MirrorLinksRequest{}, deadline);
    if (!answer || answer->error_code != ErrorCode::kNone) co_return;
    for (const auto& link : answer->links) {
        if (link.kind != kafka::kReplicaLink || kafka::has_opened(link.state)) continue;
        for (const auto& topic : link.topics) {
            const auto found = held.topics.find(topic.target_topic);
            if (found != held.topics.end()) found->second.filled_by = link.name;
        }
    }
}

Task<Result<ContentPlan>> plan_of_cluster(
    client::ClusterClient& client, const Cluster& cluster, PlacedTopics placed, Instant deadline
) {
    HeldContents held;
    SEALANE_CO_CHECK(co_await read_held_topics(client, placed, held, deadline));
    co_await read_copies(client, held, deadline);
    if (!cluster.quotas.empty()) {
        SEALANE_CO_TRY(const auto quotas, co_await client::list_quotas(client, deadline));
        for (const client::ClientQuota& quota : quotas)
            held.quotas.push_back({quota.entity, quota.limits});
    }
    // The replication factor in another cluster's entry is no reason to reassign a topic here.
    for (WantedTopic& topic : placed.topics) {
        const std::string& name = topic.name.value;
        if (!placed.adopted.contains(name) || !held.topics.contains(name)) continue;
        topic.replication_factor = -1;
        for (const std::string& key : placed.local_settings[name]) topic.config.erase(key);
    }
    co_return plan_contents(cluster.name.value, placed.topics, cluster.quotas, held);
}

Task<void> look_at(
    OperationContext context, const Topology& topology, PlannedContents& planned, Instant deadline
) {
    const Cluster& cluster = *topology.find_cluster(planned.cluster);
    if (planned.placed.topics.empty() && cluster.quotas.empty()) co_return;
    auto options = client_options(topology, cluster);
    if (!options) {
        planned.trouble = options.error();
        co_return;
    }
    have_little_patience(*options);
    client::ClusterClient client(context.world, *std::move(options));
    auto found = co_await plan_of_cluster(client, cluster, planned.placed, deadline);
    co_await client.stop();
    if (found) {
        planned.plan = *std::move(found);
    } else {
        planned.trouble = found.error();
    }
}

// Makes one change; which one the variant says.
struct Change {
    client::ClusterClient& client;
    Instant deadline;

    Task<Status> operator()(WantedTopic topic) const {
        client::NewTopic made{
            topic.name.value, topic.partitions, topic.replication_factor, std::move(topic.config)
        };
        client::Admin admin(client);
        co_return co_await admin.create_topic(std::move(made), deadline);
    }
    Task<Status> operator()(TopicGrowth growth) const {
        client::Admin admin(client);
        co_return co_await admin.create_partitions(growth.topic, growth.partitions, deadline);
    }
    Task<Status> operator()(TopicSettings settings) const {
        std::vector<client::ConfigChange> changes;
        for (const auto& [key, value] : settings.config)
            changes.push_back({.key = key, .value = value});
        client::Admin admin(client);
        co_return co_await admin.alter_configs(
            {client::ConfigResource::Type::kTopic, settings.topic}, std::move(changes), deadline
        );
    }
    Task<Status> operator()(WantedQuota quota) const {
        std::map<std::string, std::optional<double>> limits(
            quota.limits.begin(), quota.limits.end()
        );
        co_return co_await client::change_quota(
            client, std::move(quota.entity), std::move(limits), deadline
        );
    }
};

Task<Status> make_changes(
    OperationContext context,
    client::ClusterClient& client,
    const Cluster& cluster,
    ContentPlan plan,
    ProgressSink& progress,
    Instant deadline,
    const std::function<bool(const Error&)>& may_skip
) {
    for (ContentChange& one : plan.changes) {
        if (context.interrupted()) co_return fail(Error::stopped());
        const std::string what = cluster.name.value + ": " + one.text;
        const Status done = co_await std::visit(Change{client, deadline}, std::move(one.change));
        if (done) {
            progress.done(what + ": done");
            continue;
        }
        const Error error = done.error().in(what);
        // The caller plans such a topic again.
        const bool exists = error.code() == ErrorCode::kTopicAlreadyExists;
        if (exists || !may_skip || !may_skip(error)) co_return fail(error);
    }
    co_return Status{};
}

}  // namespace

Task<std::vector<PlannedContents>> look_at_contents(
    OperationContext context, const Topology& topology, Instant deadline
) {
    std::vector<PlannedContents> all;
    const Duration patience = deadline - context.world.now();
    LinkPrimaries primaries;
    if (!std::ranges::all_of(topology.clusters, [](const auto& one) { return one.topics.empty(); }))
        primaries = co_await read_link_primaries(context.world, topology);
    deadline = context.world.now() + patience;
    auto placed = place_topics(topology, primaries);
    for (const Cluster& cluster : topology.clusters) {
        PlacedTopics& here = placed[cluster.name.value];
        if (!cluster.topics.empty() || !cluster.quotas.empty() || !here.topics.empty())
            all.push_back({cluster.name.value, std::move(here), {}, {}});
    }
    runtime::TaskGroup questions(context.world);
    for (PlannedContents& one : all)
        questions.spawn([&]() -> Task<void> { return look_at(context, topology, one, deadline); });
    co_await questions.join();
    for (PlannedContents& one : all) {
        std::ranges::copy(one.placed.notes, std::back_inserter(one.plan.left));
        std::ranges::copy(one.placed.undecided, std::back_inserter(one.plan.impossible));
    }
    co_return all;
}

Task<Status> change_contents(
    OperationContext context,
    const Topology& topology,
    PlannedContents planned,
    ProgressSink& progress,
    Instant deadline,
    std::function<bool(const Error&)> may_skip
) {
    constexpr Duration kReplanDelay = 200ms;
    const Cluster& cluster = *topology.find_cluster(planned.cluster);
    SEALANE_CO_TRY(client::ClientOptions options, client_options(topology, cluster));
    client::ClusterClient client(context.world, std::move(options));
    Status done = co_await make_changes(
        context, client, cluster, std::move(planned.plan), progress, deadline, may_skip
    );
    // A link or an application can create a declared topic after the plan has found it missing.
    while (!done && done.error().code() == ErrorCode::kTopicAlreadyExists &&
           context.world.now() + kReplanDelay < deadline) {
        co_await context.world.sleep(kReplanDelay);
        auto plan = co_await plan_of_cluster(client, cluster, planned.placed, deadline);
        if (!plan) {
            done = fail(plan.error().in(planned.cluster));
            break;
        }
        const std::vector<std::string> impossible = plan->impossible;
        done = co_await make_changes(
            context, client, cluster, *std::move(plan), progress, deadline, may_skip
        );
        for (const std::string& line : impossible) {
            const Error error(ErrorCode::kInvalidRequest, line);
            if (done && (!may_skip || !may_skip(error))) done = fail(error);
        }
    }
    co_await client.stop();
    co_return done;
}

std::string contents_text(const std::vector<PlannedContents>& all) {
    std::string text;
    std::size_t changes = 0;
    for (const PlannedContents& one : all) {
        changes += one.plan.changes.size() + one.plan.impossible.size();
        if (!one.trouble && !one.plan.has_work() && one.plan.left.empty()) continue;
        text += "cluster " + one.cluster + "\n";
        if (one.trouble) text += "  ? " + one.trouble->to_string() + "\n";
        for (const ContentChange& change : one.plan.changes) text += "  " + change.text + "\n";
        for (const std::string& line : one.plan.impossible) text += "  ! " + line + "\n";
        for (const std::string& line : one.plan.left) text += "  = " + line + "\n";
        text += "\n";
    }
    if (all.empty()) return text;
    return text + std::to_string(changes) + " topics and quotas to change\n";
}

boost::json::array contents_json(const std::vector<PlannedContents>& all) {
    boost::json::array rows;
    for (const PlannedContents& one : all) {
        boost::json::array changes;
        for (const ContentChange& change : one.plan.changes) changes.emplace_back(change.text);
        boost::json::object row{
            {"cluster", one.cluster},
            {"changes", std::move(changes)},
            {"impossible",
             boost::json::array(one.plan.impossible.begin(), one.plan.impossible.end())},
            {"notes", boost::json::array(one.plan.left.begin(), one.plan.left.end())}
        };
        if (one.trouble) row["error"] = one.trouble->to_string();
        rows.push_back(std::move(row));
    }
    return rows;
}

}  // namespace sealane::topology
