#pragma once
// Repeats a transaction whose transactional ID other processes use too. Each of them aborts the
// open transaction when it takes the ID.

#include "common/client/cluster_client.hpp"

#include <functional>

namespace sealane::client {

// Whether the error proves that the transaction was aborted. Others, such as a timeout of the
// commit, leave that open.
[[nodiscard]] bool means_aborted_transaction(ErrorCode code);

// Calls `transaction` until it succeeds, `should_repeat` rejects its error, or the deadline comes.
// Each call must take the ID, and check again what it depends on.
[[nodiscard]] runtime::Task<Status> repeat_transaction(
    ClusterClient& cluster,
    std::function<runtime::Task<Status>()> transaction,
    std::function<bool(ErrorCode)> should_repeat,
    Instant deadline
);

}  // namespace sealane::client
