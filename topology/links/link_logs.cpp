#include "topology/links/link_logs.hpp"

#include "common/client/list_offsets.hpp"
#include "common/config/pair_logs.hpp"
#include "topology/links/hidden_topics.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// The source's topics that a Kafka standby has by itself. The link adopts one that has no records.
Task<Result<std::set<std::string>>> used_topics_at_kafka(
    client::ClusterClient& target,
    const LinkTopicFacts& facts,
    const LinkStatus& status,
    Instant deadline
) {
    std::set<std::string> unbound;
    for (const auto& [name, id] : facts.at_source) unbound.insert(name);
    for (const kafka::MirrorLinkTopic& bound : status.bound) unbound.erase(bound.source_topic);
    if (unbound.empty()) co_return unbound;
    SEALANE_CO_CHECK(co_await target.refresh(unbound, deadline));
    std::map<TopicPartition, client::StartAt> places;
    for (const std::string& name : unbound)
        if (const client::TopicInfo* const topic = target.metadata().topic(name);
            topic != nullptr && !status.may_be_own_salvage(name))
            for (const client::PartitionInfo& partition : topic->partitions)
                places.emplace(TopicPartition{name, partition.id}, client::StartAt::latest());
    std::set<std::string> used;
    for (const auto& [log, end] : co_await client::list_offsets(target, places, false, deadline))
        if (end && end->offset > Offset(0)) used.insert(log.topic);
    co_return used;
}

}  // namespace

Task<Result<LinkLogs>> read_link_logs(PartRequest request) {
    const Link& link = request.link;
    const LinkStatus& status = request.status;
    client::ClusterClient& source = request.source();
    client::ClusterClient& target = request.target();
    const Instant deadline = request.deadline;
    LinkLogs logs;
    SEALANE_CO_TRY(auto topics, co_await carried_topics(source, link, deadline, status));
    std::erase_if(topics, [&status](const client::TopicInfo& topic) {
        return status.drilled.contains(topic.name);
    });
    SEALANE_CO_TRY(
        logs.partitions, co_await read_partitions(source, target, link, topics, status, deadline)
    );
    if (reverse_link(request.pool.topology(), link) != nullptr)
        std::erase_if(logs.partitions, [&](const LinkPartitionStatus& one) {
            const std::string& topic = one.source.topic;
            return status.may_be_own_salvage(topic) && target.metadata().topic(topic) != nullptr;
        });
    if (const Status shown = co_await check_not_hidden(source, link, status, topics, deadline);
        !shown) {
        if (shown.error().code() != ErrorCode::kTopicAuthorizationFailed)
            co_return fail(shown.error());
        logs.hidden_topic = shown.error().detail();
    }
    if (status.has_left_source()) co_return logs;
    LinkTopicFacts& facts = logs.topics;
    facts.source_cluster_id = source.metadata().cluster_id();
    for (const client::TopicInfo& topic : topics) {
        facts.at_source[topic.name] = topic.id;
        if (target.metadata().topic(topic.name) != nullptr) facts.at_target.insert(topic.name);
    }
    if (link.into_kafka && !status.bound.empty() && status.drilled.empty()) {
        SEALANE_CO_TRY(
            facts.at_target, co_await used_topics_at_kafka(target, facts, status, deadline)
        );
    }
    // A hidden topic must not be taken for a deleted one.
    if (!logs.hidden_topic.empty())
        for (const kafka::MirrorLinkTopic& bound : status.bound)
            if (is_hidden_by_acls(source, bound.source_topic))
                facts.at_source.emplace(bound.source_topic, bound.source_topic_id);
    co_return logs;
}

Task<Result<std::string>> find_foreign_pair_log(PartRequest request) {
    const Link& link = request.link;
    const LinkStatus& status = request.status;
    client::ClusterClient& source = request.source();
    client::ClusterClient& target = request.target();
    const std::set logs{
        config::pair_groups_log(link.pair), config::pair_transactions_log(link.pair)
    };
    SEALANE_CO_CHECK(co_await target.refresh(logs, request.deadline));
    for (const std::string& log : logs) {
        const client::TopicInfo* original = source.metadata().topic(log);
        const client::TopicInfo* copy = target.metadata().topic(log);
        if (original == nullptr || copy == nullptr || original->id == copy->id) continue;
        const auto bound =
            std::ranges::find(status.bound, log, &kafka::MirrorLinkTopic::source_topic);
        if (bound != status.bound.end() && bound->source_topic_id == original->id) continue;
        co_return log;
    }
    co_return "";
}

Task<Result<std::optional<TopicPartition>>> find_log_ahead_of_pair(PartRequest request) {
    SEALANE_CO_TRY(
        const StandbyLogs logs,
        co_await read_standby_logs(
            request.source(), request.target(), request.link, request.status, request.deadline
        )
    );
    for (const auto& [id, log] : logs)
        if (!log.has_original || log.has_diverged()) co_return id;
    co_return std::nullopt;
}

}  // namespace sealane::topology
