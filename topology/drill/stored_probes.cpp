#include "topology/drill/stored_probes.hpp"

#include "common/client/admin.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/link_order.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/drill/loss_detector.hpp"
#include "topology/recovery/record_stream.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kProbesPatience{10s};

Task<Status> read_partition(
    RecordStream& records, PartitionId partition, std::vector<StoredProbe>& stored, Instant deadline
) {
    while (true) {
        SEALANE_CO_TRY(const auto next, co_await records.next(deadline));
        if (!next) co_return Status{};
        const std::string_view text = next->record.value ? next->record.value->text() : "";
        stored.push_back({partition, next->record.offset, probe_number(text)});
    }
}

}  // namespace

Task<Result<std::vector<StoredProbe>>> read_stored_probes(
    client::ClusterClient& cluster, ProbePlan plan, Instant deadline
) {
    std::vector<StoredProbe> stored;
    for (std::int32_t p = 0; p < plan.partitions; ++p) {
        const TopicPartition partition{plan.topic, PartitionId(p)};
        SEALANE_CO_TRY(
            const auto end,
            co_await client::list_offset(cluster, partition, client::StartAt::latest(), deadline)
        );
        RecordStream records(
            cluster, partition, Offset(0), end.offset, client::Isolation::kReadCommitted
        );
        const Status status =
            co_await read_partition(records, partition.partition, stored, deadline);
        co_await records.stop();
        if (!status) co_return fail(status.error());
    }
    co_return stored;
}

Task<void> learn_sent_probes(client::ClusterClient& cluster, ProbePlan plan, DrillLog& log) {
    const Instant now = cluster.world().now();
    const auto stored = co_await read_stored_probes(cluster, plan, now + kProbesPatience);
    if (!stored) co_return;
    for (const StoredProbe& one : *stored) {
        while (one.number >= static_cast<std::int64_t>(log.probes.size())) {
            Probe& probe = log.probes.emplace_back();
            const auto number = static_cast<std::int32_t>(log.probes.size() - 1);
            probe.partition = PartitionId(number % plan.partitions);
            probe.sent = now;
            probe.attempts = 1;
        }
    }
}

Task<void> remove_probes(
    client::ClusterClient& primary,
    client::ClusterClient& standby,
    std::string topic,
    Instant deadline
) {
    client::Admin here(primary);
    client::Admin there(standby);
    const bool is_reachable = co_await answers(primary);
    if (is_reachable) (void)co_await here.delete_topic(topic, deadline);
    (void)co_await there.delete_topic(topic, deadline);
    // Until the mirror has unbound the topic, the status reports a missing copy.
    const auto binds = [&topic](const kafka::MirrorLinksResponse::Link& link) {
        return link.state == kafka::kLinkRunning &&
               std::ranges::count(link.topics, topic, &kafka::MirrorLinkTopic::target_topic) > 0;
    };
    while (is_reachable && standby.world().now() < deadline) {
        const auto links =
            co_await client::send_link_request(standby, kafka::MirrorLinksRequest{}, deadline);
        if (!links || std::ranges::none_of(links->links, binds)) co_return;
        if (!co_await standby.pause(100ms)) co_return;
    }
}

}  // namespace sealane::topology
