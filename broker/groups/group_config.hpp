#pragma once
// The coordinator's limits and times, under Kafka's names (configs: group.*, offsets.*).

#include "broker/groups/consumer/assignors.hpp"
#include "common/base/time.hpp"

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

namespace sealane::broker::groups {

struct MemberTimeouts {
    std::int32_t session_ms = 0;
    std::int32_t heartbeat_ms = 0;
};

// Groups of the protocol of KIP-848.
struct ConsumerGroupConfig {
    std::int32_t session_timeout_ms = 45'000;    // group.consumer.session.timeout.ms
    std::int32_t heartbeat_interval_ms = 5'000;  // group.consumer.heartbeat.interval.ms
    std::int32_t max_size = INT32_MAX;           // group.consumer.max.size
    // group.consumer.assignors: what members may ask for; the first is the default.
    std::vector<Assignor> assignors = {Assignor::kUniform, Assignor::kRange};
    // group.consumer.regex.refresh.interval.ms: patterns are resolved again when topics changed,
    // and after this time, because what a principal may see can change too.
    std::int32_t pattern_refresh_ms = 600'000;
    // group.consumer.migration.policy: which way a group may change its protocol while somebody is
    // in it.
    struct Migration {
        bool to_consumer = true;
        bool to_classic = true;
    };
    Migration migration;
    // Looks up a group's own settings. If it is empty, all groups have the values above.
    std::function<MemberTimeouts(std::string_view group)> group_timeouts = {};

    [[nodiscard]] MemberTimeouts timeouts_of(std::string_view group) const {
        if (group_timeouts) return group_timeouts(group);
        return {session_timeout_ms, heartbeat_interval_ms};
    }
};

struct ShareGroupConfig {
    std::int32_t max_size = 200;  // group.share.max.size
    std::function<MemberTimeouts(std::string_view group)> timeouts_of = [](std::string_view) {
        return MemberTimeouts{45'000, 5'000};
    };
};

struct GroupConfig {
    std::int32_t min_session_timeout_ms = 6'000;            // group.min.session.timeout.ms
    std::int32_t max_session_timeout_ms = 1'800'000;        // group.max.session.timeout.ms
    std::int32_t initial_rebalance_delay_ms = 3'000;        // group.initial.rebalance.delay.ms
    std::int32_t max_size = INT32_MAX;                      // group.max.size: members of one group
    std::int32_t offset_metadata_max_bytes = 4'096;         // offset.metadata.max.bytes
    std::int64_t offsets_retention_ms = 10'080 * 60'000LL;  // offsets.retention.minutes
    std::int64_t retention_check_ms = 600'000;              // offsets.retention.check.interval.ms
    std::int32_t commit_timeout_ms = 5'000;                 // offsets.commit.timeout.ms
    // offsets.topic.num.partitions. Kafka's 50 spread groups over many brokers; a broker of one
    // gains nothing from more than a few, and each costs files and a sync of its own.
    std::int32_t offsets_topic_partitions = 4;
    ConsumerGroupConfig consumer;
    ShareGroupConfig share = {};
};

// How long a member that joins for the first time may wait for its first answer: it has no member
// id yet and cannot heartbeat, and a client that gave up must not hold the group for ever.
inline constexpr std::int32_t kNewMemberJoinTimeoutMs = 5 * 60 * 1000;

}  // namespace sealane::broker::groups
