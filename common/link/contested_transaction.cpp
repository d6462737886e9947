#include "common/link/contested_transaction.hpp"

namespace sealane::client {

bool means_aborted_transaction(ErrorCode code) {
    return code == ErrorCode::kProducerFenced || code == ErrorCode::kInvalidProducerEpoch ||
           code == ErrorCode::kInvalidTxnState || code == ErrorCode::kTransactionAbortable;
}

runtime::Task<Status> repeat_transaction(
    ClusterClient& cluster,
    std::function<runtime::Task<Status>()> transaction,
    std::function<bool(ErrorCode)> should_repeat,
    Instant deadline
) {
    Backoff backoff(100ms, 2s);
    while (true) {
        const Status done = co_await transaction();
        if (done || !should_repeat(done.error().code())) co_return done;
        const Duration delay = backoff.next(cluster.world().rng());
        if (cluster.world().now() + delay >= deadline) co_return done;
        if (!co_await cluster.pause(delay)) co_return fail(Error::stopped());
    }
}

}  // namespace sealane::client
