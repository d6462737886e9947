#pragma once
// Sending an administrative request: to any broker, the controller, or a given one, repeated while
// what went wrong passes by itself.

#include "common/base/text.hpp"
#include "common/client/cluster_client.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace sealane::client {

// A refusal with the broker's own words, if it has any.
[[nodiscard]] inline Error refusal_of(
    ErrorCode code, const std::optional<std::string>& words, std::string_view what
) {
    return Error(
        code, concat(what, words && !words->empty() ? concat(": ", *words) : std::string())
    );
}

// Whether each part of a request was taken: the first refusal, if there is one.
template <class Results>
[[nodiscard]] Status all_taken(const Results& results, std::string_view what) {
    for (const auto& result : results)
        if (result.error_code != ErrorCode::kNone)
            return fail(refusal_of(result.error_code, result.error_message, what));
    return {};
}

// How long a broker may take for its part.
[[nodiscard]] inline std::int32_t left_ms(ClusterClient& cluster, Instant deadline) {
    const Duration left =
        std::min(deadline - cluster.world().now(), cluster.options().request_timeout);
    return static_cast<std::int32_t>(std::max<std::int64_t>(1, to_ms(left)));
}

// A request without its type, and what takes its answer: the decoded message is judged, a retriable
// error there asks again. Both live until the asking ends.
struct Question {
    kafka::MessageView request;
    std::function<Status(const RawAnswer& answer)> judge;
    std::int16_t max_version = INT16_MAX;
};
// Whom to ask. `kAnyone`: whichever broker answers, as brokers hand on what only the controller may
// decide. A broker that says that it cannot (NOT_CONTROLLER, before KRaft) names nobody, so the
// metadata is asked; and another one is tried after each failure, so that a dead or paused one
// costs one attempt. `kController`: the broker that the metadata names, which is refreshed after
// each failure.
enum class Whom : std::uint8_t { kOne, kAnyone, kController };

[[nodiscard]] runtime::Task<Status> put_question(
    ClusterClient& cluster,
    Whom whom,
    std::optional<BrokerId> broker,
    const Question& question,
    Instant deadline
);
// The controller as far as the metadata names one.
[[nodiscard]] runtime::Task<Result<std::optional<BrokerId>>> known_controller(
    ClusterClient& cluster, Instant deadline
);

template <class Request, class Judge>
[[nodiscard]] runtime::Task<Result<typename Request::Response>> ask_whom(
    ClusterClient& cluster,
    Whom whom,
    std::optional<BrokerId> broker,
    Request request,
    Judge judge,
    Instant deadline,
    std::int16_t cap
) {
    using Response = typename Request::Response;
    Response response;
    const Question question{
        kafka::MessageView::of(request),
        [&response, &judge](const RawAnswer& answer) -> Status {
            SEALANE_TRY(response, answer.decode<Response>());
            return judge(response);
        },
        cap
    };
    SEALANE_CO_CHECK(co_await put_question(cluster, whom, broker, question, deadline));
    co_return response;
}

// `judge(response)` says whether the answer is good; a retriable error there asks again. Nothing
// for `broker`: any.
template <class Request, class Judge>
[[nodiscard]] runtime::Task<Result<typename Request::Response>> ask(
    ClusterClient& cluster,
    std::optional<BrokerId> broker,
    Request request,
    Judge judge,
    Instant deadline,
    std::int16_t cap = INT16_MAX
) {
    return ask_whom(
        cluster, Whom::kOne, broker, std::move(request), std::move(judge), deadline, cap
    );
}

template <class Request, class Judge>
[[nodiscard]] runtime::Task<Result<typename Request::Response>> ask_controller(
    ClusterClient& cluster,
    Request request,
    Judge judge,
    Instant deadline,
    std::int16_t cap = INT16_MAX
) {
    SEALANE_CO_TRY(const auto controller, co_await known_controller(cluster, deadline));
    co_return co_await ask_whom(
        cluster, Whom::kController, controller, std::move(request), std::move(judge), deadline, cap
    );
}

template <class Request, class Judge>
[[nodiscard]] runtime::Task<Result<typename Request::Response>> ask_anyone(
    ClusterClient& cluster, Request request, Judge judge, Instant deadline
) {
    return ask_whom(
        cluster,
        Whom::kAnyone,
        std::nullopt,
        std::move(request),
        std::move(judge),
        deadline,
        INT16_MAX
    );
}

}  // namespace sealane::client
