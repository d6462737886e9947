#pragma once
// The requests of one member of the share group "workers", which reads partition 0 of one topic.

#include "common/kafka/messages/share_fetch.hpp"
#include "common/kafka/messages/share_groups.hpp"

namespace sealane::broker::queues::testing {

inline constexpr std::int8_t kAccept = 1;
inline constexpr std::int8_t kRelease = 2;
inline constexpr std::int8_t kRenew = 4;

using Jobs = std::vector<std::pair<std::int64_t, int>>;  // offsets, each with its delivery count

inline Jobs jobs_in(const kafka::ShareFetchResponse& response) {
    Jobs jobs;
    for (const auto& topic : response.responses)
        for (const auto& partition : topic.partitions)
            for (const auto& range : partition.acquired_records)
                for (Offset offset = range.first_offset; offset <= range.last_offset; ++offset)
                    jobs.emplace_back(offset.value, range.delivery_count);
    return jobs;
}

struct ShareMember {
    std::string id;
    std::string topic;
    Uuid topic_id;
    std::int32_t session_epoch = 0;

    [[nodiscard]] kafka::ShareGroupHeartbeatRequest join() const {
        return {"workers", id, 0, {}, {{topic}}};
    }
    [[nodiscard]] kafka::ShareGroupHeartbeatRequest leave() const {
        return {"workers", id, -1, {}, {}};
    }
    kafka::ShareFetchRequest fetch(std::int32_t wait_ms = 500) {
        kafka::ShareFetchRequest request;
        request.group_id = "workers";
        request.member_id = id;
        request.share_session_epoch = session_epoch++;
        request.max_wait_ms = wait_ms;
        request.max_records = 100;
        request.topics = {{topic_id, {{PartitionId(0), {}}}}};
        return request;
    }
    kafka::ShareAcknowledgeRequest acknowledge(
        std::int8_t type, std::int64_t first, std::int64_t last
    ) {
        return {
            "workers",
            id,
            session_epoch++,
            type == kRenew,
            {{topic_id, {{PartitionId(0), {{Offset(first), Offset(last), {type}}}}}}}
        };
    }
    kafka::ShareAcknowledgeRequest close() {
        session_epoch = 0;
        return {"workers", id, -1, false, {}};
    }
};

// The error of the request, or else that of its only partition.
inline ErrorCode error_of(const auto& response) {
    if (response.error_code != ErrorCode::kNone) return response.error_code;
    return response.responses.at(0).partitions.at(0).error_code;
}

}  // namespace sealane::broker::queues::testing
