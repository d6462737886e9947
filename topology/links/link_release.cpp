#include "topology/links/link_release.hpp"

#include "common/base/text.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/name_scope.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "common/link/link_order.hpp"
#include "topology/base/suggested_command.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Status> check_pair_is_removed(
    client::ClusterClient& cluster, std::string link, Instant deadline
) {
    // Without a round or a state, these operations only read the state at the link's source and at
    // its target. A link whose records are unreadable must be releasable.
    std::string pair;
    for (const std::int8_t operation : {kafka::kSyncRound, kafka::kSyncRecord}) {
        const auto stored =
            co_await client::alter_lease(cluster, client::lease_order(link, operation), deadline);
        if (stored && stored->sync_state.is_on()) pair = stored->sync_state.terms.pair;
    }
    if (pair.empty()) co_return Status{};
    const auto served = co_await cluster.send_any(kafka::DescribePairRequest{pair}, deadline);
    const ErrorCode code = served ? served->error_code : served.error().code();
    if (code == ErrorCode::kUnsupportedVersion || code == ErrorCode::kResourceNotFound)
        co_return Status{};
    if (!served) co_return fail(served.error());
    co_return fail(
        ErrorCode::kPolicyViolation,
        "link " + link + " belongs to the synchronous pair " + pair +
            ", whose failover could lose records after a release. Nothing was changed. Remove the "
            "pair from the topology first. If its standby is off and writes have stopped, run: " +
            SuggestedCommand{"pair waive", {pair}}.text()
    );
}

// A wave or a drill stores its fence under the link's name, followed by a slash.
bool is_fence_of_link(const std::string& fence, const std::string& link) {
    return fence == link || fence.starts_with(link + "/");
}

// A fence also lists deleted topics, and a copy from the new primary may have another ID.
OrphanedFence orphaned_fence_of(
    const kafka::MirrorLinksResponse::Fence& fence,
    const kafka::MirrorLinksResponse& report,
    const client::MetadataCache& metadata
) {
    OrphanedFence orphan{fence.link, {}, {}};
    std::set<std::string> names;
    for (const kafka::MirrorLinkTopic& one : fence.topics) {
        const client::TopicInfo* const topic = metadata.topic(one.source_topic);
        if (topic == nullptr || config::is_drill_topic(topic->name) ||
            config::is_reserved_topic(topic->name))
            continue;
        names.insert(topic->name);
        if (topic->id == one.source_topic_id) orphan.topics.insert(topic->name);
    }
    for (const auto& link : report.links) {
        if (link.kind != kafka::kReplicaLink || kafka::has_opened(link.state) ||
            link.source_cluster_id != fence.writer_cluster_id)
            continue;
        for (const kafka::MirrorLinkTopic& one : link.topics) {
            if (!names.contains(one.target_topic)) continue;
            orphan.topics.insert(one.target_topic);
            orphan.followed_over = link.name;
        }
    }
    return orphan;
}

RemovalObjection objection_to_removal(
    const Topology& topology,
    const LinkRemoval& removal,
    const std::string& cluster,
    const OrphanedFence& fence
) {
    const bool fences_pair = std::ranges::any_of(topology.pairs, [&](const Pair& pair) {
        return (pair.clusters[0] == cluster || pair.clusters[1] == cluster) && fence.covers(pair);
    });
    const std::string text = concat(
        "link ",
        removal.link,
        " has left the file, but another cluster has taken over from ",
        cluster,
        ", which would keep refusing writes to topics such as ",
        *fence.topics.begin()
    );
    if (!fences_pair && !removal.retires_cluster) return {false, text};
    return {
        true,
        text + ". Keep both clusters and a link in each direction in the file, and first " +
            fence.failback_advice()
    };
}

}  // namespace

Task<Status> release_removed_link(
    client::ClusterClient& cluster, std::string link, Instant deadline
) {
    SEALANE_CO_CHECK(co_await check_pair_is_removed(cluster, link, deadline));
    kafka::AlterMirrorLinkRequest request;
    request.link_name = std::move(link);
    request.operation = kafka::kLinkRelease;
    SEALANE_CO_TRY(const auto response, co_await cluster.send_any(std::move(request), deadline));
    if (response.error_code == ErrorCode::kNone) co_return Status{};
    co_return fail(response.error_code, response.error_message.value_or(""));
}

bool OrphanedFence::covers(const Pair& pair) const {
    return std::ranges::any_of(topics, [&pair](const std::string& topic) {
        return pair.topics.selects(topic);
    });
}

std::string OrphanedFence::failback_advice() const {
    if (followed_over.empty())
        return "fail back; for the steps, run: " + SuggestedCommand{"status"}.text();
    return "fail back: " + SuggestedCommand{"link switchover", {followed_over}}.text() +
           ". If that cluster is lost: " +
           SuggestedCommand{"link failover", {followed_over}}.text();
}

Task<Result<std::vector<OrphanedFence>>> read_orphaned_fences(
    ClusterPool& pool, std::string cluster, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
    SEALANE_CO_TRY(
        const auto report,
        co_await client::send_link_request(*there, kafka::MirrorLinksRequest{}, deadline)
    );
    std::vector<OrphanedFence> orphans;
    for (const auto& fence : report.fences) {
        const auto owns = [&fence](const Link& link) {
            return is_fence_of_link(fence.link, link.name.value);
        };
        if (fence.topics.empty() || std::ranges::any_of(pool.topology().links, owns)) continue;
        SEALANE_CO_CHECK(co_await there->refresh_all(deadline));
        OrphanedFence orphan = orphaned_fence_of(fence, report, there->metadata());
        if (!orphan.topics.empty()) orphans.push_back(std::move(orphan));
    }
    co_return orphans;
}

Task<std::optional<RemovalObjection>> check_link_removal(
    ClusterPool& pool, LinkRemoval removal, Instant deadline
) {
    std::optional<RemovalObjection> objection;
    for (const std::string& cluster : removal.clusters) {
        const auto fences = co_await read_orphaned_fences(pool, cluster, deadline);
        if (!fences)
            co_return RemovalObjection{
                true,
                concat(
                    "cannot tell whether link ",
                    removal.link,
                    " has fenced ",
                    cluster,
                    " (",
                    fences.error().to_string(),
                    "); rerun this command"
                )
            };
        // Both clusters of a pair are fenced, but only its primary knows the link for the failback.
        for (const OrphanedFence& fence : *fences)
            if (is_fence_of_link(fence.link, removal.link) &&
                (!objection || !fence.followed_over.empty()))
                objection = objection_to_removal(pool.topology(), removal, cluster, fence);
    }
    co_return objection;
}

}  // namespace sealane::topology
