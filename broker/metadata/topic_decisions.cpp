#include "broker/metadata/topic_decisions.hpp"

#include "broker/log/epoch_turns.hpp"
#include "broker/metadata/auto_balance.hpp"
#include "broker/metadata/partition_change.hpp"
#include "broker/metadata/replica_growth.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "broker/metadata/retired_topic_ids.hpp"
#include "broker/metadata/tier_decisions.hpp"
#include "common/base/own_topics.hpp"
#include "common/base/topic_name.hpp"
#include "common/config/pair_logs.hpp"
#include "common/placement/placement.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

constexpr std::int32_t kMaxNewPartitions = 10'000;

bool legal(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_' || c == '-';
}

// Metric names cannot tell '.' from '_'.
std::string collision_key(std::string_view name) {
    std::string key(name);
    std::ranges::replace(key, '.', '_');
    return key;
}

// A new partition: its active replicas are in sync, the first of them leads. It has one.
kafka::PartitionRecord new_partition(
    const Image& image,
    const Uuid& topic,
    std::size_t index,
    const BrokerIds& replicas,
    LeaderEpoch epoch
) {
    PartitionState state;
    state.replicas = replicas;
    for (const BrokerId replica : replicas) {
        const BrokerState* broker = image.broker(replica);
        state.directories.push_back(broker == nullptr ? kUnassignedDirectory : broker->directory());
        if (broker != nullptr && broker->is_active()) state.isr.push_back(replica);
    }
    SEALANE_ASSERT(!state.isr.empty());
    state.leader = state.isr.front();
    state.leader_epoch = epoch;
    return partition_record(topic, PartitionId(static_cast<std::int32_t>(index)), state);
}

Status check_assignment(const Image& image, const BrokerIds& replicas, std::size_t size) {
    const auto refuse = [](std::string why) {
        return fail(ErrorCode::kInvalidReplicaAssignment, std::move(why));
    };
    if (replicas.empty()) return refuse("a partition needs a replica");
    if (replicas.size() != size) return refuse("partitions have different numbers of replicas");
    if (has_duplicates(replicas)) return refuse("a broker is named more than once");
    for (const BrokerId id : replicas) {
        if (image.broker(id) == nullptr) {
            return refuse("broker " + std::to_string(id.value) + " is not registered");
        }
    }
    const auto active = [&image](BrokerId id) { return image.is_active(id); };
    if (!std::ranges::any_of(replicas, active)) {
        return refuse("every named broker is fenced or shutting down");
    }
    return {};
}

Result<Assignments> place(
    const Image& image,
    std::int32_t partitions,
    std::size_t replication_factor,
    Rng& rng,
    const placement::DiskUsage& disks
) {
    std::vector<placement::Broker> brokers;
    for (const auto& [id, broker] : image.brokers()) {
        if (is_draining(image, id)) continue;
        brokers.push_back(
            {.id = id,
             .rack = broker.rack.value_or(""),
             .usable = broker.is_active(),
             .space = disks.space_of(id)}
        );
    }
    if (brokers.size() < replication_factor && brokers.size() < image.brokers().size()) {
        return fail(
            ErrorCode::kInvalidReplicationFactor,
            "replication factor " + std::to_string(replication_factor) + " with " +
                std::to_string(brokers.size()) +
                " brokers that are not decommissioned; lower it, or run sealane cluster "
                "recommission"
        );
    }
    return placement::place(std::move(brokers), partitions, replication_factor, rng);
}

Status check_new_count(std::int64_t partitions) {
    if (partitions < 1) {
        return fail(ErrorCode::kInvalidPartitions, "the number of partitions must be at least 1");
    }
    if (partitions > kMaxNewPartitions) {
        return fail(ErrorCode::kPolicyViolation, "more than 10000 new partitions at once");
    }
    return {};
}

Result<Assignments> assign_new_topic(
    const Image& image,
    const ClusterPolicy& policy,
    Rng& rng,
    const NewTopic& topic,
    const placement::DiskUsage& disks
) {
    if (!topic.assignments.empty()) {
        if (topic.partitions != -1 || topic.replication_factor != -1) {
            return fail(ErrorCode::kInvalidRequest, "assignments together with counts");
        }
        SEALANE_CHECK(check_new_count(static_cast<std::int64_t>(topic.assignments.size())));
        for (const BrokerIds& replicas : topic.assignments) {
            SEALANE_CHECK(check_assignment(image, replicas, topic.assignments.front().size()));
        }
        return topic.assignments;
    }
    SEALANE_CHECK(check_new_count(topic.partitions));
    const std::int16_t factor = topic.replication_factor == -1
                                    ? default_replication_factor(image, policy)
                                    : topic.replication_factor;
    if (factor < 1) {
        return fail(
            ErrorCode::kInvalidReplicationFactor, "replication factor " + std::to_string(factor)
        );
    }
    return place(image, topic.partitions, static_cast<std::size_t>(factor), rng, disks);
}

Status check_collision(const Image& image, const std::string& name) {
    if (image.topic(name) != nullptr) {
        return fail(ErrorCode::kTopicAlreadyExists, "topic '" + name + "' already exists");
    }
    if (name.find_first_of("._") == std::string::npos) return {};
    // A user's topic with a similar name must not keep the cluster from creating one of its own.
    if (is_internal_topic(name) || name.starts_with("__sealane_")) return {};
    const std::string key = collision_key(name);
    for (const auto& [other, topic] : image.topics()) {
        if (collision_key(other) == key) {
            return fail(
                ErrorCode::kInvalidTopicException,
                "topic '" + name + "' differs from '" + other + "' only in '.' and '_'"
            );
        }
    }
    return {};
}

// Most settings could erase the audit log or stop it.
Status check_audit_settings(
    const ClusterPolicy& policy, ConfigOverrides before, ConfigOverrides after
) {
    const std::int64_t retention_ms = effective_config(policy.topic_defaults, after).retention_ms;
    const bool is_long = after.contains("retention.ms") &&
                         (retention_ms < 0 || retention_ms >= to_ms(std::chrono::days(30)));
    const auto may_change = [](const auto& entry) {
        return entry.first == "retention.ms" || entry.first.ends_with(".throttled.replicas");
    };
    std::erase_if(before, may_change);
    std::erase_if(after, may_change);
    if (is_long && before == after) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        "only retention.ms of the audit log can change, to 30 days or more"
    );
}

// No setting may delete the record of drills or block its writers. Any may be removed again.
Status check_drill_settings(const ConfigChanges& changes) {
    for (const auto& [key, value] : changes) {
        const bool is_harmless = key == "cleanup.policy"
                                     ? value == "compact"
                                     : !value || key.ends_with(".throttled.replicas");
        if (!is_harmless)
            return fail(
                ErrorCode::kPolicyViolation, key + " of the record of drills cannot change"
            );
    }
    return {};
}

}  // namespace

Status check_topic_name(std::string_view name) {
    const auto refuse = [&name](std::string_view why) {
        return fail(
            ErrorCode::kInvalidTopicException,
            "topic name '" + std::string(name.substr(0, kLongestTopicName)) + "' " +
                std::string(why)
        );
    };
    if (name.empty()) return refuse("is empty");
    if (name == "." || name == "..") return refuse("is a directory name");
    if (name.size() > kLongestTopicName) return refuse("is longer than 249 characters");
    if (!std::ranges::all_of(name, legal)) {
        return refuse("has characters other than letters, digits, '.', '_' and '-'");
    }
    if (name == kMetadataTopic) return refuse("is the cluster's own");
    return {};
}

bool is_internal_topic(std::string_view name) {
    return name == kConsumerOffsetsTopic || name == kTransactionStateTopic ||
           name == kMetadataTopic || name == kAuditTopic || config::is_pair_log(name);
}

std::int16_t default_replication_factor(const Image& image, const ClusterPolicy& policy) {
    if (policy.default_replication_factor > 0) return policy.default_replication_factor;
    // Brokers that are down count too, or an outage would give new topics fewer copies unnoticed.
    const auto brokers = std::ranges::count_if(image.brokers(), [&image](const auto& entry) {
        return !is_draining(image, entry.first);
    });
    return std::clamp(static_cast<std::int16_t>(brokers), std::int16_t{1}, kUsualReplicas);
}

Result<Records> create_topic(
    const Image& image,
    const ClusterPolicy& policy,
    Rng& rng,
    const NewTopic& topic,
    const placement::DiskUsage& disks
) {
    SEALANE_CHECK(check_topic_name(topic.name));
    SEALANE_CHECK(check_collision(image, topic.name));
    SEALANE_TRY(const Assignments assignments, assign_new_topic(image, policy, rng, topic, disks));
    if (image.topic(topic.id) != nullptr) {
        return fail(ErrorCode::kInvalidRequest, "topic id " + topic.id.to_string() + " is in use");
    }
    Records records;
    kafka::TopicRecord record;
    record.name = topic.name;
    record.topic_id = topic.id;
    records.emplace_back(std::move(record));
    ConfigOverrides kept;
    for (const auto& [key, value] : topic.configs) {
        SEALANE_TRY(kept[key], checked_topic_value(key, value));
        records.emplace_back(config_record(kTopicResource, topic.name, key, kept[key]));
    }
    const TopicConfig config = effective_config(policy.topic_defaults, kept);
    SEALANE_CHECK(check_together(config));
    SEALANE_CHECK(check_tier_settings(image, topic.name, {}, config));
    for (std::size_t i = 0; i < assignments.size(); ++i) {
        records.emplace_back(new_partition(image, topic.id, i, assignments[i], topic.leader_epoch));
    }
    const bool by_default = topic.assignments.empty() && topic.replication_factor == -1;
    if (by_default) remember_growth(records, policy, topic.id, assignments.front().size());
    return records;
}

namespace {

Result<Assignments> assign_more(
    const Image& image,
    Rng& rng,
    const TopicState& topic,
    const MorePartitions& asked,
    const placement::DiskUsage& disks
) {
    const std::size_t now = topic.partitions.size();
    const auto more = static_cast<std::int64_t>(asked.count) - static_cast<std::int64_t>(now);
    if (more <= 0) {
        return fail(
            ErrorCode::kInvalidPartitions,
            "the topic has " + std::to_string(now) + " partitions, which cannot become " +
                std::to_string(asked.count)
        );
    }
    SEALANE_CHECK(check_new_count(more));
    std::size_t factor = 1;
    if (now != 0) {
        const PartitionState& first = topic.partitions[0];
        factor = without(first.replicas, first.removing).size();
    }
    if (!asked.assignments)
        return place(image, static_cast<std::int32_t>(more), factor, rng, disks);
    if (asked.assignments->size() != static_cast<std::size_t>(more)) {
        return fail(
            ErrorCode::kInvalidReplicaAssignment, "one assignment for each new partition is needed"
        );
    }
    for (const BrokerIds& replicas : *asked.assignments) {
        SEALANE_CHECK(check_assignment(image, replicas, factor));
    }
    return *asked.assignments;
}

}  // namespace

Result<Records> grow_topic(
    const Image& image, Rng& rng, const MorePartitions& asked, const placement::DiskUsage& disks
) {
    const Image::TopicPtr topic = image.topic(asked.topic);
    if (topic == nullptr) return fail(ErrorCode::kUnknownTopicOrPartition, asked.topic);
    if (is_internal_topic(asked.topic)) {
        return fail(
            ErrorCode::kInvalidPartitions,
            asked.topic +
                " keeps the partitions it was made with: groups and transactions are "
                "found by their number"
        );
    }
    SEALANE_TRY(const Assignments assignments, assign_more(image, rng, *topic, asked, disks));
    Records records;
    const std::size_t now = topic->partitions.size();
    // Around a failover both clusters may add the same partition. Beginning in the range of epochs
    // that the topic is in keeps the two logs apart. Without a failover that range begins at 0.
    const std::int32_t range = topic->partitions[0].leader_epoch.value / kEpochsOfOneTurn;
    const LeaderEpoch first(range * kEpochsOfOneTurn);
    for (std::size_t i = 0; i < assignments.size(); ++i)
        records.emplace_back(new_partition(image, topic->id, now + i, assignments[i], first));
    return records;
}

Result<Records> delete_topic(const Image& image, const Uuid& id) {
    if (image.topic(id) == nullptr) return fail(ErrorCode::kUnknownTopicId, id.to_string());
    kafka::RemoveTopicRecord record;
    record.topic_id = id;
    Records records{record};
    forget_growth(records, image, id);
    retire_topic_id(records, image, id);
    return records;
}

Result<Records> configure_topic(
    const Image& image,
    const ClusterPolicy& policy,
    std::string_view name,
    const ConfigChanges& changes
) {
    const Image::TopicPtr topic = image.topic(name);
    if (topic == nullptr) return fail(ErrorCode::kUnknownTopicOrPartition, std::string(name));
    TopicState after = *topic;
    ConfigChanges kept = changes;
    for (auto& [key, value] : kept) {
        if (value) {
            SEALANE_TRY(value, checked_topic_value(key, *value));
            after.configs.insert_or_assign(key, *value);
        } else {
            after.configs.erase(key);
        }
    }
    const TopicConfig config = effective_config(policy.topic_defaults, after.configs);
    SEALANE_CHECK(check_together(config));
    SEALANE_CHECK(check_tier_settings(
        image, name, effective_config(policy.topic_defaults, topic->configs), config
    ));
    if (name == kAuditTopic)
        SEALANE_CHECK(check_audit_settings(policy, topic->configs, after.configs));
    if (name == kDrillTopic) SEALANE_CHECK(check_drill_settings(kept));
    Records records = config_records(kTopicResource, name, topic->configs, kept);
    const TopicRules rules = rules_of(policy, after);
    if (rules_of(policy, *topic) != rules) settle_topic(records, image, *topic, rules);
    return records;
}

Records restart_leadership(const Image& image, BrokerId node) {
    Records records;
    for (const auto& [name, topic] : image.topics()) {
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            if (topic->partitions[i].leader != node) continue;
            kafka::PartitionChangeRecord record;
            record.partition_id = PartitionId(static_cast<std::int32_t>(i));
            record.topic_id = topic->id;
            record.leader = node;
            records.emplace_back(std::move(record));
        }
    }
    return records;
}

Records settle_internal_topics(const Image& image, const ClusterPolicy& policy) {
    // What versions set whose coordinators began new segments themselves.
    constexpr std::string_view kFormerSegmentBytes = "104857600";
    Records records;
    const auto settle = [&](std::string_view name, std::int64_t segment_bytes) {
        const Image::TopicPtr topic = image.topic(name);
        if (topic == nullptr) return;
        const auto set = [&](std::string_view key, std::string_view value) {
            records.emplace_back(config_record(kTopicResource, name, key, std::string(value)));
        };
        const ConfigOverrides& configs = topic->configs;
        if (!configs.contains("cleanup.policy")) set("cleanup.policy", "compact");
        const std::string wanted = std::to_string(segment_bytes);
        const auto now = configs.find("segment.bytes");
        if (now == configs.end() || (now->second == kFormerSegmentBytes && now->second != wanted))
            set("segment.bytes", wanted);
    };
    settle(kConsumerOffsetsTopic, policy.offsets_segment_bytes);
    settle(kTransactionStateTopic, policy.transactions_segment_bytes);
    return records;
}

Result<Records> raise_leader_epoch(
    const Image& image, const TopicPartition& partition, LeaderEpoch epoch
) {
    const PartitionState* now = image.partition(partition);
    if (now == nullptr) return fail(ErrorCode::kUnknownTopicOrPartition, partition.to_string());
    if (now->leader_epoch >= epoch) return Records{};
    PartitionState raised = *now;
    raised.leader_epoch = epoch;
    ++raised.partition_epoch;
    const Uuid topic = image.topic(partition.topic)->id;
    return Records{partition_record(topic, partition.partition, raised)};
}

}  // namespace sealane::broker
