#include "topology/links/kafka_standby.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/missing_records.hpp"
#include "common/link/role_topic.hpp"
#include "topology/base/text_format.hpp"
#include "topology/base/wave_name.hpp"
#include "topology/links/kafka_logs.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {

using runtime::Task;

namespace {

// Topics that a wave has moved from the link's target to its source, and that no link replicates
// until the target has rejoined. Each has the name of its wave.
Task<Result<std::map<std::string, std::string>>> find_topics_awaiting_rejoin(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    std::map<std::string, std::string> waves;
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (!link.has_kafka() || reverse == nullptr || !status.target_follows()) co_return waves;
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    SEALANE_CO_TRY(
        const auto report,
        co_await client::send_link_request(*target, kafka::MirrorLinksRequest{}, deadline)
    );
    for (const auto& fence : report.fences) {
        if (!fence.link.starts_with(concat(reverse->name.value, kWaveInfix))) continue;
        Link wave = *reverse;
        wave.name.value = fence.link;
        wave.into_kafka = false;  // its positions are not needed
        std::set<std::string> names;
        for (const kafka::MirrorLinkTopic& topic : fence.topics)
            if (!status.binds(topic.source_topic) && link.topics.selects(topic.source_topic))
                names.insert(topic.source_topic);
        if (names.empty()) continue;
        SEALANE_CO_TRY(const LinkStatus moved, co_await link_state(pool, wave, deadline));
        if (!moved.writes_at_target()) continue;
        SEALANE_CO_CHECK(co_await target->refresh(names, deadline));
        for (const std::string& name : names)
            if (moved.binds(name) && target->metadata().topic(name) != nullptr)
                waves[name] = fence.link;
    }
    co_return waves;
}

Task<void> judge_waves(ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline) {
    if (!status.lag_is_known) co_return;
    const auto waves = co_await find_topics_awaiting_rejoin(pool, link, status, deadline);
    if (waves ? waves->empty() : status.verdict != LinkHealth::kOk) co_return;
    if (!waves) {
        status.add(
            {FindingKind::kCheckFailed, "", waves.error().in("checking the waves").to_string()}
        );
        co_return;
    }
    const auto& [topic, wave] = *waves->begin();
    const SuggestedCommand rejoin = command_for_link("link rejoin", wave);
    status.add(
        {FindingKind::kWaveNotRejoined,
         "",
         topic + ": not replicated, because " + status.to +
             " does not follow yet; run: " + rejoin.text(),
         rejoin}
    );
}

}  // namespace

Task<Status> declare_if_kafka(ClusterPool& pool, std::string cluster, Instant deadline) {
    const Cluster* const described = pool.topology().find_cluster(cluster);
    if (described == nullptr || described->kind != ClusterKind::kKafka) co_return Status{};
    SEALANE_CO_TRY(client::ClusterClient* const client, pool.get(cluster));
    client::FenceTerms terms{
        described->fence == KafkaFence::kAcls, fence_principal(pool.topology(), *described)
    };
    const Status declared = co_await client::declare_kafka(*client, std::move(terms), deadline);
    co_return declared ? declared : fail(declared.error().in(cluster));
}

Task<Result<std::vector<client::SalvagePart>>> find_stray_records(
    client::ClusterClient& standby, const LinkStatus& state, Instant deadline
) {
    std::vector<client::SalvagePart> parts;
    if (!state.kept || !state.target_follows()) co_return parts;
    for (const auto& [origin, position] : state.kept->positions) {
        if (position.others == kNoOffset || !state.binds(origin.topic_name)) continue;
        const TopicPartition partition{position.target_topic, origin.partition_index};
        SEALANE_CO_TRY(
            const auto start,
            co_await client::list_offset(standby, partition, client::StartAt::earliest(), deadline)
        );
        SEALANE_CO_TRY(
            const auto end,
            co_await client::list_offset(
                standby, partition, client::StartAt::latest(), deadline, true
            )
        );
        parts.push_back(
            {partition,
             position.target_topic_id,
             std::max(start.offset, position.others),
             end.offset,
             position.others}
        );
    }
    co_return parts;
}

namespace {

Task<void> judge_standby_fence(
    client::ClusterClient& standby, const Link& link, LinkStatus& status, Instant deadline
) {
    std::vector<kafka::MirrorLinkTopic> topics = status.bound;
    std::erase_if(topics, [&link](const auto& one) {
        return !link.topics.selects(one.source_topic);
    });
    const Status fenced = co_await client::check_fenced(standby, std::move(topics), deadline);
    if (fenced) co_return;
    status.add(
        {FindingKind::kStandbyNotFenced,
         status.to,
         client::unfenced_standby_text(link.to.value, fenced.error())}
    );
}

Task<void> judge_stray_records(
    client::ClusterClient& standby, const Link& link, LinkStatus& status, Instant deadline
) {
    constexpr std::int64_t kMostCounted = 100'000;
    const auto strays = co_await find_stray_records(standby, status, deadline);
    if (strays && strays->empty()) co_return;
    std::string what = "records";
    if (strays) {
        const client::SalvagePart& first = strays->front();
        const auto count = co_await client::count_missing_records(
            standby, first, first.to, deadline - standby.world().now(), kMostCounted
        );
        if (count)
            what = (*count == kMostCounted ? "at least " : "") + count_text(*count) + " records";
        what += " to " + first.partition.to_string();
        if (strays->size() > 1)
            what += concat(", and more to ", strays->size() - 1, " other partitions,");
    }
    const SuggestedCommand rejoin = suggested_rejoin(link);
    status.add(
        {FindingKind::kStandbyWritten,
         status.to,
         "other producers have written " + what + " at the standby " + link.to.value +
             ". Stop them. To salvage their records and resume: " + rejoin.text(),
         rejoin}
    );
}

}  // namespace

Task<void> judge_kafka_standby(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    co_await judge_waves(pool, link, status, deadline);
    const auto standby = pool.get(link.to.value);
    if (!status.kept || !standby || !status.target_follows() || status.bound.empty()) co_return;
    if (link.into_kafka) co_await judge_stray_records(**standby, link, status, deadline);
    if (link.into_kafka && !status.has(FindingKind::kTargetNotRejoined) &&
        !is_fenced_by_hand(pool.topology(), link.to.value))
        co_await judge_standby_fence(**standby, link, status, deadline);
    if (status.rests || (!status.lag_is_known && !status.has(FindingKind::kTopicHidden))) co_return;
    if (const Status read = co_await judge_kafka_logs(pool, link, status, deadline); !read)
        status.add(
            {FindingKind::kCheckFailed,
             status.to,
             read.error().in("checking the logs of " + status.to).to_string()}
        );
}

Task<void> add_reversed_topics(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (!link.has_kafka() || reverse == nullptr || !status.target_follows()) co_return;
    if (!status.drilled.empty())
        if (const auto waves = co_await find_topics_awaiting_rejoin(pool, link, status, deadline))
            for (const auto& [topic, wave] : *waves) status.drilled.erase(topic);
    const auto other = co_await link_state(pool, *reverse, deadline);
    if (!other || !other->target_follows()) co_return;
    for (const kafka::MirrorLinkTopic& topic : other->bound)
        if (!status.binds(topic.source_topic)) status.drilled.insert(topic.source_topic);
}

}  // namespace sealane::topology
