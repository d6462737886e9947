#include "mirror/target/site_identity.hpp"

#include "common/base/mutants.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/cloned_site.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/target/other_sites.hpp"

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

runtime::Task<Result<std::map<std::string, std::string>>> find_cloned_topics(
    LinkBoard& board, std::vector<kafka::MirrorLinkTopic> pins
) {
    const HalfConfig& own = board.context.half;
    const auto is_other_site = [&own](const HalfConfig& other) {
        return may_be_other_site(own, other);
    };
    std::map<std::string, std::string> cloned;
    if (pins.empty() || own.kind != LinkKind::kAggregate || SEALANE_MUTANT("unnoticed-clone") ||
        std::ranges::none_of(board.context.config.halves, is_other_site))
        co_return cloned;
    const kafka::MirrorLinksRequest request{std::nullopt, board.source_cluster_id};
    SEALANE_CO_TRY(
        const auto report,
        co_await board.context.cluster.send_any(request, board.world().now() + kPatience)
    );
    if (report.error_code != ErrorCode::kNone)
        co_return fail(report.error_code, "listing the links into " + own.cluster);
    for (const auto& known : report.links)
        for (const HalfConfig& other : board.context.config.halves) {
            if (other.link != known.name || !is_other_site(other)) continue;
            // A link keeps its pin of a topic that has moved to another link.
            const NameFilter filter(other.topics_include, other.topics_exclude);
            for (const kafka::MirrorLinkTopic& pin : pins)
                if (filter.takes(pin.source_topic) &&
                    client::has_same_origin(known, board.source_cluster_id, pin))
                    cloned.emplace(pin.source_topic, other.link);
        }
    co_return cloned;
}

}  // namespace sealane::mirror
