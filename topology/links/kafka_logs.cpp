#include "topology/links/kafka_logs.hpp"

#include "common/audit/audit_event.hpp"
#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/config/name_scope.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/link/kafka_tail.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/model/internal_topics.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

class KafkaLogs {
 public:
    KafkaLogs(
        client::ClusterClient& source,
        client::ClusterClient& target,
        LinkStatus& status,
        Instant deadline
    )
        : source_(source), target_(target), status_(status), deadline_(deadline) {
        for (LinkPartitionStatus& one : status.partitions) {
            const auto found = status.kept->positions.find(
                {source.metadata().cluster_id(),
                 one.topic_id,
                 one.source.topic,
                 one.source.partition}
            );
            if (found != status.kept->positions.end() && !found->second.ranges.empty())
                copies_[{found->second.target_topic, one.source.partition}] = {&one, found->second};
        }
    }

    Task<Result<std::string>> find_lost_ends() {
        const auto ends = co_await list_copies(client::StartAt::latest());
        std::string cause;
        for (auto& [partition, copy] : copies_) {
            // A position says nothing about a topic that was deleted since.
            const client::TopicInfo* const topic = target_.metadata().topic(partition.topic);
            const Uuid& id = copy.position.target_topic_id;
            if (topic != nullptr && !id.is_zero() && topic->id != id) {
                copy.status->next = copy.status->source_start;
                continue;
            }
            SEALANE_CO_TRY(auto end, ends.at(partition));
            if (!copy.position.has_lost_tail &&
                end.offset >= failover::target_end(copy.position.ranges))
                continue;
            if (status_.kind == LinkKind::kReplica) {
                SEALANE_CO_TRY(
                    end.offset,
                    co_await client::surviving_end(target_, partition, copy.position, deadline_)
                );
            }
            failover::truncate_to_target(copy.position, end.offset);
            copy.status->next = copy.position.next;
            cause =
                partition.to_string() + ": " +
                (status_.kind == LinkKind::kReplica
                     ? client::lost_tail_text(status_.to)
                     : status_.to + " has lost replicated records; to replicate them again, run: " +
                           link_command("renew", status_.link));
        }
        co_return cause;
    }

    Task<Result<std::string>> find_own_topics(const Link& link, const Link& reverse) {
        SEALANE_CO_TRY(const auto topics, co_await carried_topics(target_, link, deadline_));
        std::map<TopicPartition, client::StartAt> places;
        for (const client::TopicInfo& topic : topics) {
            const std::string& name = topic.name;
            if (source_.metadata().topic(name) != nullptr || status_.binds(name) ||
                !status_.is_comparable(name) || !selection_covers(reverse.topics, name) ||
                name.starts_with(audit::kProbeTopicPrefix))
                continue;
            for (const auto& partition : topic.partitions)
                places.emplace(TopicPartition{name, partition.id}, client::StartAt::latest());
        }
        const auto ends = co_await client::list_offsets(target_, places, false, deadline_);
        for (const auto& [partition, end] : ends)
            if (end && end->offset > Offset(0))
                co_return concat(
                    partition.topic,
                    ": only the standby ",
                    status_.to,
                    " has this topic, and its records are not replicated; exclude it from the "
                    "links, or save its records and delete it"
                );
        co_return "";
    }

 private:
    struct Copy {
        LinkPartitionStatus* status = nullptr;
        kafka::LinkPosition position;
    };
    Task<std::map<TopicPartition, Result<client::ListedOffset>>> list_copies(client::StartAt place
    ) {
        std::map<TopicPartition, client::StartAt> places;
        for (const auto& [partition, copy] : copies_) places.emplace(partition, place);
        co_return co_await client::list_offsets(target_, std::move(places), false, deadline_);
    }

    client::ClusterClient& source_;
    client::ClusterClient& target_;
    const LinkStatus& status_;
    Instant deadline_;
    std::map<TopicPartition, Copy> copies_;  // by the target's names
};

}  // namespace

Task<Status> judge_kafka_logs(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    KafkaLogs logs(*source, *target, status, deadline);
    SEALANE_CO_TRY(std::string lost, co_await logs.find_lost_ends());
    if (!lost.empty()) status.add({FindingKind::kTargetLostRecords, status.to, std::move(lost)});
    const Link* const reverse = reverse_link(pool.topology(), link);
    // Between two waves, both clusters have topics of their own.
    if (link.kind != LinkKind::kReplica || reverse == nullptr || !status.drilled.empty())
        co_return Status{};
    SEALANE_CO_TRY(std::string own, co_await logs.find_own_topics(link, *reverse));
    if (!own.empty()) status.add({FindingKind::kStandbyWritten, status.to, std::move(own)});
    co_return Status{};
}

}  // namespace sealane::topology
