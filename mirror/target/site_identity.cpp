#include "mirror/target/site_identity.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "common/link/cloned_site.hpp"

namespace sealane::mirror {

runtime::Task<Status> check_site_identity(LinkBoard& board) {
    const HalfConfig& own = board.context.half;
    if (own.dials()) co_return Status{};
    const kafka::MirrorLinksRequest request{std::nullopt, board.source_cluster_id};
    SEALANE_CO_TRY(
        const auto report,
        co_await board.context.cluster.send_any(request, board.world().now() + kPatience)
    );
    for (const auto& known : report.links)
        for (const HalfConfig& other : board.context.config.halves)
            if (other.link == known.name && other.role == HalfRole::kProducer &&
                !other.peers().contains(own.peer))
                co_return fail(client::cloned_site_error(own.link, other.link));
    co_return Status{};
}

}  // namespace sealane::mirror
