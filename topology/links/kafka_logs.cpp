#include "topology/links/kafka_logs.hpp"

#include "common/audit/audit_event.hpp"
#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/name_scope.hpp"
#include "common/failover/carried_ranges.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "common/link/kafka_tail.hpp"
#include "common/link/record_stream.hpp"
#include "topology/links/link_lag.hpp"
#include "topology/links/retained_since.hpp"
#include "topology/model/reverse_link.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;

// -1 if there is none, or if compaction or tiered storage can leave a log smaller than that.
std::int64_t size_limit(client::TopicSettings settings) {
    if (settings["cleanup.policy"].value.contains("compact") ||
        settings["remote.storage.enable"].value == "true")
        return -1;
    return config::parse_int(settings["retention.bytes"].value).value_or(-1);
}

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
            cause = partition.to_string() + ": " + client::lost_tail_text(status_.to);
        }
        co_return cause;
    }

    Task<Result<std::string>> find_trimmed_starts() {
        const auto starts = co_await list_copies(client::StartAt::earliest());
        std::map<TopicPartition, client::LogRange> deleted;  // in the source's offsets
        std::vector<std::string> topics;
        for (const auto& [partition, copy] : copies_) {
            SEALANE_CO_TRY(const auto start, starts.at(partition));
            const auto& ranges = copy.position.ranges;
            const Offset from = std::max(copy.status->source_start, ranges.front().source);
            const Offset to = failover::translated_back(ranges, start.offset).value_or(from);
            if (to <= from) continue;
            deleted[partition] = {from, to};
            if (topics.empty() || topics.back() != partition.topic)
                topics.push_back(partition.topic);
        }
        if (deleted.empty()) co_return "";
        const std::vector<std::string> keys{
            "cleanup.policy", "remote.storage.enable", "retention.bytes", "retention.ms"
        };
        SEALANE_CO_TRY(
            auto settings, co_await client::read_topic_settings(target_, topics, keys, deadline_)
        );
        // The mirror judges the standby's retention, so it excuses records here.
        std::map<TopicPartition, client::StartAt> places;
        const auto sizes = co_await read_limited_sizes(deleted, settings);
        for (const auto& [partition, range] : deleted) {
            client::TopicSettings retention = settings[partition.topic];
            // Kafka deletes by size only what leaves at least retention.bytes.
            if (sizes.contains(partition) && sizes.at(partition) < size_limit(retention))
                retention.erase("retention.bytes");
            if (const auto since = retained_since(retention, source_.world().wall()))
                places.emplace(partition, client::StartAt::time(*since));
        }
        const auto unexpired = co_await client::list_offsets(source_, places, false, deadline_);
        for (const auto& [partition, found] : unexpired) {
            if (!found) co_return fail(found.error());
            client::LogRange range = deleted.at(partition);
            if (found->offset == kNoOffset || found->offset >= range.to) continue;
            range.from = std::max(range.from, found->offset);
            SEALANE_CO_TRY(
                const auto first,
                co_await client::first_committed(
                    source_, partition, range, deadline_ - source_.world().now()
                )
            );
            if (first)
                co_return concat(
                    partition.to_string(),
                    ": ",
                    status_.to,
                    " has deleted unexpired records that ",
                    status_.from,
                    " has below offset ",
                    range.to.value,
                    "; delete the topic at ",
                    status_.to,
                    " to copy it again, or trim it at ",
                    status_.from,
                    " too"
                );
        }
        co_return "";
    }

    Task<Result<std::string>> find_own_topics(const Link& link, const Link& reverse) {
        SEALANE_CO_TRY(const auto topics, co_await carried_topics(target_, link, deadline_));
        std::map<TopicPartition, client::StartAt> places;
        for (const client::TopicInfo& topic : topics) {
            const std::string& name = topic.name;
            if (source_.metadata().topic(name) != nullptr || status_.binds(name) ||
                !reverse.topics.selects(name) || config::is_cluster_local(name) ||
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

    // Returns the largest replica's size, because any replica may have been the leader that
    // deleted.
    Task<std::map<TopicPartition, std::int64_t>> read_limited_sizes(
        const std::map<TopicPartition, client::LogRange>& partitions,
        std::map<std::string, client::TopicSettings>& settings
    ) {
        std::map<TopicPartition, std::int64_t> sizes;
        kafka::DescribeLogDirsRequest request;
        auto& topics = request.topics.emplace();
        for (const auto& [partition, range] : partitions) {
            if (size_limit(settings[partition.topic]) < 0) continue;
            if (topics.empty() || topics.back().topic != partition.topic)
                topics.push_back({partition.topic, {}});
            topics.back().partitions.push_back(partition.partition);
        }
        if (topics.empty()) co_return sizes;
        for (const BrokerId broker : target_.metadata().broker_ids()) {
            const auto response = co_await target_.send_to(
                broker,
                client::Lane::kControl,
                request,
                std::min(deadline_, target_.world().now() + 2s)
            );
            if (!response) continue;
            for (const auto& directory : response->results)
                for (const auto& topic : directory.topics)
                    for (const auto& log : topic.partitions) {
                        std::int64_t& size = sizes[{topic.name, log.partition_index}];
                        size = std::max(size, log.partition_size);
                    }
        }
        co_return sizes;
    }

    client::ClusterClient& source_;
    client::ClusterClient& target_;
    const LinkStatus& status_;
    Instant deadline_;
    std::map<TopicPartition, Copy> copies_;  // by the target's names
};

}  // namespace

Task<Result<std::string>> check_kafka_logs(
    ClusterPool& pool, const Link& link, LinkStatus& status, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    KafkaLogs logs(*source, *target, status, deadline);
    SEALANE_CO_TRY(std::string cause, co_await logs.find_lost_ends());
    if (!cause.empty() || link.kind != LinkKind::kReplica) co_return cause;
    SEALANE_CO_TRY(cause, co_await logs.find_trimmed_starts());
    const Link* const reverse = reverse_link(pool.topology(), link);
    // Between two waves, both clusters have topics of their own.
    if (!cause.empty() || reverse == nullptr || !status.drilled.empty()) co_return cause;
    co_return co_await logs.find_own_topics(link, *reverse);
}

}  // namespace sealane::topology
