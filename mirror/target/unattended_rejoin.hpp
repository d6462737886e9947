#pragma once
// UnattendedRejoin: makes an old primary the standby after an automatic failover, or after a
// switchover whose command was interrupted. It runs client::Rejoin at its own cluster, and retries
// until that succeeds.

#include "mirror/target/failover_watch.hpp"
#include "mirror/target/link_board.hpp"

#include <optional>

namespace sealane::mirror {

class UnattendedRejoin {
 public:
    UnattendedRejoin(LinkBoard& board, FailoverWatch& watch) : board_(board), watch_(watch) {}

    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& session);
    void take(const RejoinResponse& response);

 private:
    using Fence = kafka::MirrorLinksResponse::Fence;
    // The fence of a takeover after which this cluster has not rejoined, if there is one.
    [[nodiscard]] runtime::Task<std::optional<Fence>> find_fence();
    // The command that has ordered a switchover gets the time to finish it.
    [[nodiscard]] bool awaits_command(const Fence& fence);
    // Returns nothing if this mirror has no part in the rejoin.
    [[nodiscard]] runtime::Task<Result<std::optional<RejoinResponse>>> read_takeover(
        const Fence& fence, runtime::TaskGroup& session
    );
    [[nodiscard]] runtime::Task<Status> rejoin(Fence fence, runtime::TaskGroup& session);
    [[nodiscard]] runtime::Task<Result<RejoinResponse>> ask(
        RejoinRequest request, Instant deadline, runtime::TaskGroup& session
    );
    [[nodiscard]] Instant step_deadline() const;

    LinkBoard& board_;
    FailoverWatch& watch_;
    std::int64_t round_ = 0;
    std::optional<RejoinResponse> response_;  // to `round_`
    std::int32_t left_to_operator_ = 0;       // the authority epoch of a rejoin that needs one
    std::int32_t seen_switchover_ = 0;        // its authority epoch
    Instant saw_switchover_;
};

}  // namespace sealane::mirror
