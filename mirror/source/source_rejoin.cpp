#include "mirror/source/source_rejoin.hpp"

#include "common/client/admin.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/leases.hpp"
#include "common/link/rejoin_steps.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

void SourceRejoin::take(const RejoinRequest& request) {
    if (tasks_.stopping() || std::exchange(is_serving_, true)) return;
    tasks_.spawn([this, request] { return serve(request); });
}

Task<void> SourceRejoin::serve(RejoinRequest request) {
    const auto outcome = co_await respond(request);
    RejoinResponse response = outcome.value_or(RejoinResponse{});
    response.round = request.round;
    if (!outcome) response.error = outcome.error().in(context_.half.cluster).to_string();
    is_serving_ = false;
    stream_.send(std::move(response));
}

Task<Result<RejoinResponse>> SourceRejoin::respond(RejoinRequest request) {
    if (!context_.half.automatic_failover)
        co_return fail(ErrorCode::kBadConfig, "its mirror lacks automatic.failover");
    const Instant deadline = context_.world.now() + kPatience;
    if (request.step == kRejoinDescribe) co_return co_await describe(deadline);
    RejoinResponse response;
    if (request.step == kRejoinBindLease) {
        auto order = client::lease_order(context_.half.link, kafka::kLeaseResume);
        SEALANE_CO_CHECK(co_await client::alter_lease(context_.cluster, std::move(order), deadline)
        );
        co_return response;
    }
    if (request.step != kRejoinDigest || !topics_.takes(request.end.topic))
        co_return fail(ErrorCode::kInvalidRequest, "a rejoin request outside the link");
    SEALANE_CO_TRY(
        auto found,
        co_await client::read_digest(context_.cluster, request.end, request.from, deadline)
    );
    response.digest = std::move(found.digest);
    response.log_start_offset = found.log_start_offset;
    response.rewritten_to = found.rewritten_to;
    co_return response;
}

Task<Result<RejoinResponse>> SourceRejoin::describe(Instant deadline) {
    client::ClusterClient& cluster = context_.cluster;
    const std::string& taken = context_.half.reverse_link;
    kafka::MirrorLinksRequest request;
    request.link_name = taken;
    SEALANE_CO_TRY(const auto told, co_await cluster.send_any(std::move(request), deadline));
    if (told.links.empty() || told.links.front().state != kafka::kLinkPromoted)
        co_return fail(ErrorCode::kBusy, "it has not finished taking over");
    const auto& link = told.links.front();
    SEALANE_CO_TRY(
        const auto report,
        co_await client::alter_lease(
            cluster, client::lease_order(taken, kafka::kStandbyDescribe), deadline
        )
    );
    RejoinResponse response;
    const kafka::FailoverGrant& grant = report.standby.takeover.grant;
    if (!grant.automatic || grant.claim.authority_epoch != link.authority_epoch) co_return response;
    response.authority_epoch = link.authority_epoch;
    client::Admin admin(cluster);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_topics(deadline));
    std::map<Uuid, const client::TopicInfo*> by_id;
    for (const client::TopicInfo& topic : listed)
        if (topics_.takes(topic.name)) by_id[topic.id] = &topic;
    std::map<std::string, std::int32_t> partitions;
    for (const kafka::MirrorLinkEnd& end : link.ends) {
        const auto topic = by_id.find(end.topic_id);
        if (topic == by_id.end()) continue;
        response.ends.push_back(end);
        partitions[end.topic] = static_cast<std::int32_t>(topic->second->partitions.size());
    }
    for (const kafka::MirrorLinkTopic& topic : link.topics) {
        const auto count = partitions.find(topic.target_topic);
        if (count == partitions.end()) continue;
        response.topics.push_back(topic);
        SEALANE_CO_TRY(
            const LeaderEpoch newest,
            co_await client::newest_leader_epoch(cluster, count->first, count->second, deadline)
        );
        response.newest_epoch = std::max(response.newest_epoch, newest);
    }
    co_return response;
}

}  // namespace sealane::mirror
