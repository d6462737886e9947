#include "topology/recovery/renewal.hpp"

#include "common/base/words.hpp"
#include "common/client/admin.hpp"
#include "common/config/log_start.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/protected_topics.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/link_order.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_topics.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Result<OldCopy>> find_copy(
    client::ClusterClient& target, const Link& link, std::string source_topic, Instant deadline
) {
    OldCopy copy;
    copy.topic = target_topic_of(link, source_topic);
    client::Admin admin(target);
    const auto there = co_await admin.describe_topic(copy.topic, deadline);
    if (!there && there.error().code() == ErrorCode::kUnknownTopicOrPartition) co_return copy;
    if (!there) co_return fail(there.error());
    copy.exists = true;
    std::map<TopicPartition, client::StartAt> starts;
    std::map<TopicPartition, client::StartAt> ends;
    for (const auto& partition : there->partitions) {
        starts.emplace(TopicPartition{copy.topic, partition.id}, client::StartAt::earliest());
        ends.emplace(TopicPartition{copy.topic, partition.id}, client::StartAt::latest());
    }
    const auto first = co_await client::list_offsets(target, std::move(starts), false, deadline);
    const auto last = co_await client::list_offsets(target, std::move(ends), false, deadline);
    for (const auto& [partition, end] : last) {
        if (!end) co_return fail(end.error());
        const auto& start = first.at(partition);
        if (!start) co_return fail(start.error());
        copy.records += end->offset - start->offset;
    }
    co_return copy;
}

Status check_is_not_promoted(const Link& link, const LinkStatus& state) {
    if (!state.has_left_source()) return {};
    return fail(
        ErrorCode::kInvalidRequest,
        "link " + link.name.value + " is " + std::string(name_of(state.state))
    );
}

// Nothing is given up for a topic that is the same one still.
Task<Status> check_made_again(
    ClusterPool& pool, const Link& link, kafka::MirrorLinkTopic bound, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    client::Admin admin(*source);
    const auto now = co_await admin.describe_topic(bound.source_topic, deadline);
    if (!now) co_return fail(now.error().in(link.from.value));
    if (now->id != bound.source_topic_id) co_return Status{};
    co_return fail(
        ErrorCode::kInvalidRequest,
        bound.source_topic + " of " + link.from.value + " is the topic that link " +
            link.name.value + " replicates: there is nothing to renew"
    );
}

// A source that has lost its disks looks as if all its topics had been deleted or recreated.
Task<Status> check_source_is_not_rebuilt(
    ClusterPool& pool,
    client::ClusterClient& source,
    client::ClusterClient& target,
    const Link& link,
    const std::set<Uuid>& source_topics,
    Instant deadline
) {
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    SEALANE_CO_TRY(
        const auto kept, co_await client::send_link_request(target, std::move(request), deadline)
    );
    if (kept.links.empty() || kept.links.front().topics.empty()) co_return Status{};
    const auto& known = kept.links.front();
    const bool has_bound_topic = std::ranges::any_of(known.topics, [&](const auto& bound) {
        return source_topics.contains(bound.source_topic_id);
    });
    // A link from a pair keeps the ID of the cluster that it read first.
    if (link.or_from) {
        SEALANE_CO_TRY(client::ClusterClient* const other, pool.get(link.or_from->value));
        if (has_bound_topic || known.source_cluster_id == other->metadata().cluster_id())
            co_return Status{};
    }
    // A cluster ID may be configured, but no operator can delete a pair's coordinator logs.
    const bool lost_all =
        std::ranges::any_of(
            known.topics, config::is_pair_log, &kafka::MirrorLinkTopic::source_topic
        ) &&
        !link.pair.empty() && !has_bound_topic;
    if (!lost_all && known.source_cluster_id == source.metadata().cluster_id()) co_return Status{};
    co_return fail(
        ErrorCode::kInvalidRequest,
        link.from.value + " has lost its data, and " + link.to.value +
            " may have the only copy. Nothing was changed.\nTo make " + link.to.value +
            " the primary: " + link_command("failover", link.name.value, " --force")
    );
}

// A copy that has left its link cannot return to it, so a refusal to delete it has to come first.
// If the settings cannot be read, the broker decides.
Task<Status> check_is_deletable(
    client::ClusterClient& target, std::string topic, Instant deadline
) {
    const std::set<std::string> topics{topic};
    SEALANE_CO_CHECK(co_await target.refresh(topics, deadline));
    const std::vector<BrokerId> brokers = target.metadata().broker_ids();
    if (brokers.empty()) co_return fail(ErrorCode::kBrokerNotAvailable, "no broker is registered");
    const std::string broker = std::to_string(brokers.front().value);
    client::Admin admin(target);
    auto settings =
        co_await admin.describe_configs({client::ConfigResource::Type::kBroker, broker}, deadline);
    if (!settings) co_return Status{};
    if ((*settings)["delete.topic.enable"].value == "false")
        co_return fail(ErrorCode::kTopicDeletionDisabled, "delete.topic.enable is false");
    const std::string patterns = (*settings)[config::kProtectedTopicsSetting].value.value_or("");
    co_return config::check_not_protected(words_of(patterns, ','), topic);
}

}  // namespace

Task<Result<OldCopy>> plan_renewal(
    ClusterPool& pool, const Link& link, std::string topic, Instant deadline
) {
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    const auto bound = std::ranges::find(state.bound, topic, &kafka::MirrorLinkTopic::source_topic);
    if (bound == state.bound.end())
        co_return fail(
            ErrorCode::kNotFound, "link " + link.name.value + " does not replicate topic " + topic
        );
    SEALANE_CO_CHECK(check_is_not_promoted(link, state));
    SEALANE_CO_CHECK(co_await check_made_again(pool, link, *bound, deadline));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    co_return co_await find_copy(*target, link, topic, deadline);
}

Task<Result<std::vector<OldCopy>>> find_stale_copies(
    ClusterPool& pool, const Link& link, const LinkStatus& state, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    client::Admin admin(*source);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    std::set<Uuid> ids;
    for (const client::TopicInfo& topic : topics) ids.insert(topic.id);
    SEALANE_CO_CHECK(
        co_await check_source_is_not_rebuilt(pool, *source, *target, link, ids, deadline)
    );
    std::vector<OldCopy> copies;
    for (const kafka::MirrorLinkTopic& bound : state.bound) {
        // The copy of a coordinator log is never stale: it has the offsets of the pair's groups.
        if (ids.contains(bound.source_topic_id) || config::is_pair_log(bound.source_topic))
            continue;
        // Asked again by name: a listing may come from a broker that is behind.
        const auto now = co_await admin.describe_topic(bound.source_topic, deadline);
        if (now && now->id == bound.source_topic_id) continue;
        if (!now && now.error().code() != ErrorCode::kUnknownTopicOrPartition)
            co_return fail(now.error().in(link.from.value));
        SEALANE_CO_TRY(
            OldCopy copy, co_await find_copy(*target, link, bound.source_topic, deadline)
        );
        copies.push_back(std::move(copy));
    }
    co_return copies;
}

Task<Status> run_renewal(
    ClusterPool& pool, const Link& link, std::string topic, OldCopy copy, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    // The copy may have become the primary's topic since the plan. The link's epoch ties the
    // request to what is checked here.
    SEALANE_CO_TRY(const LinkStatus state, co_await link_state(pool, link, deadline));
    SEALANE_CO_CHECK(check_is_not_promoted(link, state));
    const auto bound = std::ranges::find(state.bound, topic, &kafka::MirrorLinkTopic::source_topic);
    if (bound == state.bound.end()) co_return Status{};
    const Status is_stale = co_await check_made_again(pool, link, *bound, deadline);
    if (!is_stale && is_stale.error().code() != ErrorCode::kUnknownTopicOrPartition)
        co_return is_stale;
    kafka::AlterMirrorLinkRequest request;
    request.link_name = link.name.value;
    request.expected_epoch = link.into_kafka ? -1 : state.epoch;
    request.topics.push_back(*bound);
    // A pair's standby does both steps at once, unless it runs an earlier version.
    request.operation = kafka::kLinkSetAsideDeleted;
    if (copy.exists && config::follows_log_start(link.common_pair(), link.topic_policy) &&
        co_await alter_link(pool, link, request, deadline))
        co_return Status{};
    const bool deletes = copy.exists && link.kind == LinkKind::kReplica;
    if (deletes)
        if (const Status may = co_await check_is_deletable(*target, copy.topic, deadline); !may)
            co_return fail(may.error().in(copy.topic + " of " + link.to.value + " was not deleted")
            );
    // Unbound first: a mirror that finds the copy gone binds the new topic by itself.
    request.operation = kafka::kLinkUnpinTopics;
    if (const auto unbound = co_await alter_link(pool, link, std::move(request), deadline);
        !unbound)
        co_return fail(unbound.error().in(copy.topic + " was not deleted"));
    if (!deletes) co_return Status{};
    const Status deleted = co_await client::Admin(*target).delete_topic(copy.topic, deadline);
    if (deleted) co_return deleted;
    co_return fail(
        deleted.error().code(),
        deleted.error().detail() + ". The old copy has left the link, and the new topic is " +
            "replicated after: " +
            SuggestedCommand{"topic delete", {copy.topic}, {{"cluster", link.to.value}}}.text()
    );
}

std::string given_up(const Link& link, const OldCopy& copy) {
    const std::string where = copy.topic + " of " + link.to.value;
    if (!copy.exists) return "nothing: " + where + " is gone already";
    return where + " is deleted with up to " + count_text(copy.records) +
           " records and its group offsets";
}

}  // namespace sealane::topology
