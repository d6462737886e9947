#include "topology/links/kafka_standby.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/link/kafka_fence.hpp"
#include "common/link/missing_records.hpp"
#include "common/link/role_topic.hpp"
#include "topology/base/text_format.hpp"
#include "topology/base/wave_name.hpp"
#include "topology/judge/kafka_findings.hpp"
#include "topology/links/surveyor.hpp"
#include "topology/model/kafka_fencing.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {

using runtime::Task;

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

Task<Result<std::string>> describe_stray_records(
    client::ClusterClient& standby, const LinkStatus& state, Instant deadline
) {
    constexpr std::int64_t kMostCounted = 100'000;
    SEALANE_CO_TRY(const auto strays, co_await find_stray_records(standby, state, deadline));
    if (strays.empty()) co_return "";
    std::string what = "records";
    const client::SalvagePart& first = strays.front();
    const auto count = co_await client::count_missing_records(
        standby, first, first.to, deadline - standby.world().now(), kMostCounted
    );
    if (count) what = (*count == kMostCounted ? "at least " : "") + count_text(*count) + " records";
    what += " to " + first.partition.to_string();
    if (strays.size() > 1)
        what += concat(", and more to ", strays.size() - 1, " other partitions,");
    co_return what;
}

Task<Result<std::map<std::string, std::string>>> find_topics_awaiting_rejoin(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    std::map<std::string, std::string> waves;
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (reverse == nullptr) co_return waves;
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

Task<void> add_reversed_topics(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    const auto judge = [&, before = status.drilled](Inquiry& inquiry) {
        status.drilled = before;
        note_reversed_topics(inquiry, link, status);
    };
    co_await inquire(pool, link, judge, deadline);
}

}  // namespace sealane::topology
