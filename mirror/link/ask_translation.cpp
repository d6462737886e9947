#include "mirror/link/ask_translation.hpp"

namespace sealane::mirror {

runtime::Task<Result<kafka::MirrorTranslateResponse>> ask_translation(
    client::ClusterClient& cluster, kafka::MirrorTranslateRequest request, Instant deadline
) {
    const TopicPartition id{request.topic_name, request.partition_index};
    SEALANE_CO_TRY(const client::Leader leader, co_await cluster.leader(id, deadline));
    auto answer = co_await cluster.send_to(
        leader.broker, client::Lane::kControl, std::move(request), deadline
    );
    const bool moved = !answer || answer->error_code == ErrorCode::kNotLeaderOrFollower;
    if (moved) cluster.leader_changed(id);
    if (answer && answer->error_code != ErrorCode::kNone)
        co_return fail(answer->error_code, "translating offsets of " + id.to_string());
    co_return answer;
}

}  // namespace sealane::mirror
