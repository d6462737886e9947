#include "common/client/admin_request.hpp"

namespace sealane::client {

using runtime::Task;

namespace {

// That the time is over says less than the last refusal: why it was not enough.
Error why(Error last, const std::optional<Error>& refusal) {
    return refusal && last.code() == ErrorCode::kDeadlineExceeded ? *refusal : last;
}

}  // namespace

Task<Result<std::optional<BrokerId>>> known_controller(ClusterClient& cluster, Instant deadline) {
    const MetadataCache& metadata = cluster.metadata();
    if (metadata.broker(metadata.controller()) == nullptr)
        SEALANE_CO_CHECK(co_await cluster.refresh({}, deadline));
    const BrokerId controller = metadata.controller();
    if (metadata.broker(controller) == nullptr) co_return std::nullopt;
    co_return controller;
}

Task<Status> put_question(
    ClusterClient& cluster,
    Whom whom,
    std::optional<BrokerId> broker,
    const Question& question,
    Instant deadline
) {
    Backoff backoff = cluster.retry_backoff();
    bool to_controller = false;
    std::optional<Error> refusal;
    for (;;) {
        const Instant limit =
            std::min(deadline, cluster.world().now() + cluster.options().request_timeout);
        if (to_controller) {
            SEALANE_CO_CHECK(co_await cluster.refresh({}, deadline));
            SEALANE_CO_TRY(broker, co_await known_controller(cluster, deadline));
        }
        const auto answer = co_await cluster.send_message(
            broker, Lane::kControl, question.request, limit, question.max_version
        );
        const Status good = answer ? question.judge(*answer) : Status(fail(answer.error()));
        if (good) co_return Status();
        Error error = good.error();
        if (answer) refusal = error;
        if (whom == Whom::kController) to_controller = true;
        if (whom == Whom::kAnyone) {
            to_controller = !to_controller && error.code() == ErrorCode::kNotController;
            if (!to_controller) broker.reset();
        }
        const Duration delay = backoff.next(cluster.world().rng());
        // A missing topic is retriable to Kafka, but whoever administers wants to be told.
        const bool passes =
            is_retriable(error.code()) &&
            (whom == Whom::kAnyone || error.code() != ErrorCode::kUnknownTopicOrPartition);
        if (!passes || cluster.world().now() + delay >= deadline)
            co_return fail(why(std::move(error), refusal));
        if (!co_await cluster.pause(delay)) co_return fail(Error::stopped());
    }
}

}  // namespace sealane::client
