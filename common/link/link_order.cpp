#include "common/link/link_order.hpp"

#include "common/kafka/messages/mirror.hpp"

namespace sealane::client {

bool is_transient_for_order(ErrorCode code) {
    return is_retriable(code) || code == ErrorCode::kConnectionReset;
}

runtime::Task<Result<kafka::AlterMirrorLinkResponse>> send_link_order(
    ClusterClient& cluster, kafka::AlterMirrorLinkRequest request, Instant deadline
) {
    constexpr Duration kRepeatOrderAfter = 200ms;
    while (true) {
        auto answer = co_await cluster.send_any(request, deadline);
        if (answer && answer->error_code != ErrorCode::kNone)
            answer = fail(
                answer->error_code, answer->error_message.value_or("link " + request.link_name)
            );
        if (answer || !is_transient_for_order(answer.error().code())) co_return answer;
        if (cluster.world().now() + kRepeatOrderAfter >= deadline) co_return answer;
        if (!co_await cluster.pause(kRepeatOrderAfter)) co_return fail(Error::stopped());
    }
}

}  // namespace sealane::client
