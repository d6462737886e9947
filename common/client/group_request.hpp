#pragma once
// Sending to a group's coordinator: found, reconnected to and retried until the deadline, as long
// as the trouble is one that passes by itself.

#include "common/client/cluster_client.hpp"

#include <functional>
#include <string>
#include <utility>

namespace sealane::client {

struct GroupCall {
    std::string group;
    Instant deadline;
    Lane lane = Lane::kControl;
    std::int16_t max_version = INT16_MAX;
    Duration patience = 0s;  // beyond the request timeout: joins and syncs are answered late
    // If it is set, the request is sent once, over this connection. So it cannot reach a broker
    // that has restarted since the connection was opened.
    std::shared_ptr<Connection> only_over = nullptr;
};

[[nodiscard]] runtime::Task<Result<std::shared_ptr<Connection>>> connect_to_coordinator(
    ClusterClient& cluster, std::string group, Instant deadline
);

// A request without its type; `error_of` decodes the answer and says which error decides.
struct GroupQuestion {
    kafka::MessageView request;
    std::function<Result<ErrorCode>(const RawAnswer& answer)> error_of;
};
[[nodiscard]] runtime::Task<Status> ask_coordinator(
    ClusterClient& cluster, GroupCall call, const GroupQuestion& question
);

// `error_of(response)` is the error that decides. Errors that ask for something else than finding
// the coordinator or trying again are left in the response.
template <class Request, class ErrorOf>
[[nodiscard]] runtime::Task<Result<typename Request::Response>> send_to_coordinator(
    ClusterClient& cluster, GroupCall call, Request request, ErrorOf error_of
) {
    using Response = typename Request::Response;
    Response response;
    const GroupQuestion question{
        kafka::MessageView::of(request),
        [&response, &error_of](const RawAnswer& answer) -> Result<ErrorCode> {
            SEALANE_TRY(response, answer.decode<Response>());
            return error_of(std::as_const(response));
        }
    };
    SEALANE_CO_CHECK(co_await ask_coordinator(cluster, std::move(call), question));
    co_return response;
}

}  // namespace sealane::client
