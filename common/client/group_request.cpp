#include "common/client/group_request.hpp"

#include "common/client/group_membership.hpp"

#include <algorithm>

namespace sealane::client {

using runtime::Task;

Task<Result<std::shared_ptr<Connection>>> connect_to_coordinator(
    ClusterClient& cluster, std::string group, Instant deadline
) {
    SEALANE_CO_TRY(const BrokerId broker, co_await cluster.coordinator(group, deadline));
    auto open = co_await cluster.connection(broker, Lane::kControl, deadline);
    if (!open) cluster.forget_coordinator(group);
    co_return open;
}

Task<Status> ask_coordinator(
    ClusterClient& cluster, GroupCall call, const GroupQuestion& question
) {
    if (call.only_over) {
        SEALANE_CO_TRY(
            const RawAnswer answer,
            co_await call.only_over->send_message(question.request, call.deadline, call.max_version)
        );
        SEALANE_CO_CHECK(question.error_of(answer));
        co_return Status();
    }
    using Reaction = GroupMembership::Reaction;
    runtime::World& world = cluster.world();
    Backoff backoff = cluster.retry_backoff();
    for (;;) {
        SEALANE_CO_TRY(
            const BrokerId broker, co_await cluster.coordinator(call.group, call.deadline)
        );
        const Instant limit = std::min(
            call.deadline, world.now() + cluster.options().request_timeout + call.patience
        );
        const auto answer = co_await cluster.send_message(
            broker, call.lane, question.request, limit, call.max_version
        );
        const Result<ErrorCode> code =
            answer ? question.error_of(*answer) : Result<ErrorCode>(fail(answer.error()));
        const Reaction reaction = GroupMembership::reaction_to(code ? *code : code.error().code());
        const bool passes = reaction == Reaction::kFindCoordinator || reaction == Reaction::kRetry;
        if (code && !passes) co_return Status();
        Error error = code ? Error(*code, "group " + call.group) : code.error();
        if (reaction == Reaction::kFindCoordinator || error.code() == ErrorCode::kNotFound)
            cluster.forget_coordinator(call.group);
        else if (reaction != Reaction::kRetry)
            co_return fail(std::move(error));
        const Duration delay = backoff.next(world.rng());
        if (world.now() + delay >= call.deadline) co_return fail(std::move(error));
        if (!co_await cluster.pause(delay)) co_return fail(Error::stopped());
    }
}

}  // namespace sealane::client
