#include "mirror/target/refill_wait.hpp"

#include "common/base/mutants.hpp"
#include "common/link/stored_progress.hpp"

namespace sealane::mirror {
namespace {

// Whether the link has delivered all that its source had at some time, or the source lacks the
// topic. The target stores this, so it holds for all mirrors and after a restart.
bool has_caught_up(const kafka::LinkProgress& progress, const std::string& target) {
    if (progress.routes.empty()) return false;
    const kafka::RouteProgress& own = progress.routes.front();
    const auto topic = std::ranges::find(own.topics, target, &kafka::TopicProgress::target_topic);
    return (topic == own.topics.end() ? own.listed_ms : topic->until_ms) != kafka::kNeverComplete;
}

}  // namespace

runtime::Task<Result<std::string>> find_pending_refill(LinkBoard& board, std::string target) {
    const std::vector<std::string>& names = board.context.half.refill_links;
    if (names.empty() || SEALANE_MUTANT("refill-not-awaited")) co_return "";
    const std::set links(names.begin(), names.end());
    SEALANE_CO_TRY(
        const auto stored,
        co_await client::read_progress(
            board.context.cluster, links, board.world().now() + kPatience
        )
    );
    for (const auto& [link, progress] : stored)
        if (!has_caught_up(progress, target))
            co_return "waiting until link " + link +
                " has delivered the older records; if its source is lost, remove that link and "
                "apply the topology";
    co_return "";
}

}  // namespace sealane::mirror
