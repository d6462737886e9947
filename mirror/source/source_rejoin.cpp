#include "mirror/source/source_rejoin.hpp"

#include "common/config/name_scope.hpp"
#include "common/config/pair_settings.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/leases.hpp"
#include "common/link/new_primary.hpp"
#include "mirror/link/topic_settings.hpp"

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
    if (!outcome) {
        response.error = outcome.error().in(context_.half.cluster).to_string();
        response.error_code = outcome.error().code();
    }
    is_serving_ = false;
    stream_.send(std::move(response));
}

Task<Result<RejoinResponse>> SourceRejoin::respond(RejoinRequest request) {
    if (!context_.half.may_rejoin())
        co_return fail(ErrorCode::kBadConfig, "its mirror lacks reverse.link");
    const Instant deadline = context_.world.now() + kPatience;
    if (request.step == kRejoinDescribe || request.step == kRejoinDescribeSwitchover)
        co_return co_await describe(request.step, deadline);
    RejoinResponse response;
    if (request.step == kRejoinBindLease) {
        auto order = client::lease_order(context_.half.link, kafka::kLeaseResume);
        SEALANE_CO_CHECK(co_await client::alter_lease(context_.cluster, std::move(order), deadline)
        );
        co_return response;
    }
    if (request.step == kRejoinEnsureTopic || request.step == kRejoinReport) {
        SEALANE_CO_CHECK(co_await change(std::move(request), deadline));
        co_return response;
    }
    if (request.step != kRejoinDigest) co_return co_await inspect(std::move(request));
    // An earlier version asks for one digest at a time.
    request.step = kRejoinDigests;
    request.ranges = {{request.end, request.from}};
    SEALANE_CO_TRY(const RejoinResponse one, co_await inspect(std::move(request)));
    response.digest = one.ranges.front().digest;
    response.log_start_offset = one.ranges.front().log_start_offset;
    response.rewritten_to = one.ranges.front().rewritten_to;
    co_return response;
}

Task<Result<RejoinResponse>> SourceRejoin::inspect(RejoinRequest request) {
    const auto is_in_link = [this](const auto& range) { return topics_.takes(range.end.topic); };
    if ((request.step != kRejoinDigests && request.step != kRejoinAborted) ||
        request.ranges.size() > kMostRejoinRanges ||
        !std::ranges::all_of(request.ranges, is_in_link))
        co_return fail(ErrorCode::kInvalidRequest, "a rejoin request outside the link");
    client::ConnectedPrimary primary(context_.cluster);
    RejoinResponse response;
    if (request.step == kRejoinAborted) {
        failover::LinkEnds ends;
        for (const auto& range : request.ranges) ends.push_back(range.end);
        SEALANE_CO_TRY(const auto all, co_await primary.aborted_at(std::move(ends), kPatience));
        for (const client::OpenTransactions& aborted : all) {
            RejoinResponse::Range& range = response.ranges.emplace_back();
            for (const auto& [producer, first] : aborted)
                range.aborted.push_back({producer, first});
        }
        co_return response;
    }
    std::vector<client::DigestRange> ranges;
    for (const auto& range : request.ranges) ranges.push_back({range.end, range.from});
    SEALANE_CO_TRY(const auto digests, co_await primary.digests(std::move(ranges), kPatience));
    for (const kafka::PartitionDigestResponse& one : digests)
        response.ranges.push_back({one.digest, one.log_start_offset, one.rewritten_to});
    co_return response;
}

// The other security domain may add topics only between an automatic failover and its rejoin, and
// only such as it could have replicated here before.
Task<Status> SourceRejoin::change(RejoinRequest request, Instant deadline) {
    SEALANE_CO_TRY(const Promotion taken, co_await read_promotion(deadline));
    if (!taken.is_automatic)
        co_return fail(ErrorCode::kInvalidRequest, "it has not taken over by itself");
    client::ConnectedPrimary primary(context_.cluster);
    if (request.step == kRejoinReport)
        co_return co_await primary.report(
            {taken.link.name, taken.link.authority_epoch, request.missing_records}, deadline
        );
    const std::string& name = request.topic.name;
    if (taken.is_compared || config::is_reserved_topic(name) ||
        !config::scope_covers(taken.link.scope, name))
        co_return fail(ErrorCode::kPolicyViolation, "only an operator may add this topic");
    client::NewTopic topic{name, request.topic.partition_count, -1, {}};
    for (const Topics::Config& setting :
         carried_settings(request.topic.configs, TargetKind::kSealane))
        topic.configs[setting.name] = setting.value;
    for (const auto& [key, value] : request.topic.configs)
        if (config::is_pair_topic_setting(key)) topic.configs[key] = value;
    co_return co_await primary.ensure_topic(std::move(topic), deadline);
}

Task<Result<SourceRejoin::Promotion>> SourceRejoin::read_promotion(Instant deadline) {
    client::ClusterClient& cluster = context_.cluster;
    const std::string& taken = context_.half.reverse_link;
    kafka::MirrorLinksRequest request;
    request.link_name = taken;
    SEALANE_CO_TRY(const auto told, co_await cluster.send_any(std::move(request), deadline));
    if (told.links.empty() || !kafka::has_opened(told.links.front().state))
        co_return fail(ErrorCode::kBusy, "it has not finished taking over");
    const auto& link = told.links.front();
    if (!context_.half.automatic_failover) co_return Promotion{link};
    SEALANE_CO_TRY(
        const auto report,
        co_await client::alter_lease(
            cluster, client::lease_order(taken, kafka::kStandbyDescribe), deadline
        )
    );
    const kafka::Takeover& takeover = report.standby.takeover;
    const bool is_automatic =
        takeover.grant.automatic && takeover.grant.claim.authority_epoch == link.authority_epoch;
    co_return Promotion{link, is_automatic, takeover.compared_ms >= 0};
}

Task<Result<RejoinResponse>> SourceRejoin::describe(std::int8_t step, Instant deadline) {
    SEALANE_CO_TRY(const Promotion taken, co_await read_promotion(deadline));
    RejoinResponse response;
    if (!taken.is_automatic && step == kRejoinDescribe) co_return response;
    response.authority_epoch = taken.link.authority_epoch;
    response.serves_all_steps = true;
    client::ConnectedPrimary primary(context_.cluster);
    SEALANE_CO_TRY(auto present, co_await primary.topics(deadline));
    std::erase_if(present, [this](const auto& entry) { return !topics_.takes(entry.first); });
    for (const auto& [name, shape] : present) {
        Topics::Topic& topic = response.present_topics.emplace_back();
        topic.name = name;
        topic.id = shape.id;
        topic.partition_count = shape.partitions;
    }
    failover::TopicShapes kept;
    for (const kafka::MirrorLinkEnd& end : taken.link.ends) {
        const auto topic = present.find(end.topic);
        const bool is_kept = topic != present.end() && topic->second.id == end.topic_id;
        if (is_kept) kept.insert(*topic);
        (is_kept ? response.ends : response.deleted_ends).push_back(end);
    }
    for (const kafka::MirrorLinkTopic& topic : taken.link.topics)
        (kept.contains(topic.target_topic) ? response.topics : response.deleted_topics)
            .push_back(topic);
    SEALANE_CO_TRY(response.newest_epoch, co_await primary.newest_epoch(std::move(kept), deadline));
    co_return response;
}

}  // namespace sealane::mirror
