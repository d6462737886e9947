#include "topology/links/pair_histories.hpp"

#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/kafka/messages/pair.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/model/internal_topics.hpp"

#include <algorithm>
#include <map>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kCompareHistoriesTimeout{3s};

// A pair creates its log of groups once, so that log's ID stands for the history.
Task<Result<bool>> has_other_groups_log(
    client::ClusterClient& source, client::ClusterClient& target, const Link& link, Instant deadline
) {
    const std::string log = config::pair_groups_log(link.pair);
    SEALANE_CO_CHECK(co_await source.refresh({log}, deadline));
    SEALANE_CO_CHECK(co_await target.refresh({log}, deadline));
    const client::TopicInfo* const original = source.metadata().topic(log);
    const client::TopicInfo* const copy = target.metadata().topic(log);
    if (original == nullptr || copy == nullptr || original->id == copy->id) co_return false;
    const Uuid id = original->id;
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    SEALANE_CO_TRY(const auto report, co_await target.send_any(std::move(request), deadline));
    if (report.links.empty() || !kafka::follows_source(report.links.front().state)) co_return false;
    co_return std::ranges::any_of(report.links.front().topics, [&](const auto& bound) {
        return bound.source_topic == log && bound.source_topic_id != id;
    });
}

Task<Result<bool>> has_pair_records(
    client::ClusterClient& cluster, const Link& link, Instant deadline
) {
    client::Admin admin(cluster);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    std::map<TopicPartition, client::StartAt> ends;
    for (const client::TopicInfo& topic : topics)
        if (!is_internal_to(link, topic.name) && link.topics.selects(topic.name))
            for (const client::PartitionInfo& partition : topic.partitions)
                ends[{topic.name, partition.id}] = client::StartAt::latest();
    const auto found = co_await client::list_offsets(cluster, std::move(ends), false, deadline);
    co_return std::ranges::any_of(found, [](const auto& entry) {
        return !entry.second || entry.second->offset > Offset(0);
    });
}

}  // namespace

Task<Result<std::vector<std::string>>> two_histories_advice(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    std::vector<std::string> advice;
    const std::string& from = link.from.value;
    const std::string& to = link.to.value;
    const auto source = pool.get(from);
    const auto target = pool.get(to);
    if (link.pair.empty() || !source || !target || pool.silent(from) != nullptr ||
        pool.silent(to) != nullptr)
        co_return advice;
    deadline = std::min(deadline, pool.world().now() + kCompareHistoriesTimeout);
    SEALANE_CO_TRY(
        const bool differ, co_await has_other_groups_log(**source, **target, link, deadline)
    );
    if (!differ) co_return advice;
    const auto pair = co_await (*source)->send_any(kafka::DescribePairRequest{link.pair}, deadline);
    const bool is_stopped = pair && (pair->is_rebuilt || pair->awaits_takeover);
    // An empty primary has nothing to keep, and its standby takes over.
    if (is_stopped && !(co_await has_pair_records(**source, link, deadline)).value_or(true))
        co_return advice;
    advice.push_back(
        two_histories_reason(link) +
        ", as after both were started with empty disks. To keep the topics of " + from + ", stop " +
        to + ", move its data directories away, and start it again" +
        (is_stopped ? " after you have run: " + SuggestedCommand{"pair waive", {link.pair}}.text()
                    : "")
    );
    advice.push_back(
        "to keep the topics of " + to + " instead, and have the rejoin salvage the records of " +
        from + ", run: " + takeover_command("failover", link).with({{"force"}}).text()
    );
    co_return advice;
}

}  // namespace sealane::topology
