#include "mirror/target/refill_wait.hpp"

#include "common/base/mutants.hpp"
#include "common/link/stored_progress.hpp"

namespace sealane::mirror {
namespace {

enum class RefillState : std::uint8_t { kPending, kCaughtUp, kNoSuchTopic };

// A link has caught up once it has delivered all that its source had at some time. The target
// stores this, so it holds for all mirrors and after a restart.
RefillState refill_state_of(const kafka::LinkProgress& progress, const std::string& target) {
    if (progress.routes.empty()) return RefillState::kPending;
    const kafka::RouteProgress& own = progress.routes.front();
    const auto topic = std::ranges::find(own.topics, target, &kafka::TopicProgress::target_topic);
    if (topic == own.topics.end())
        return own.listed_ms == kafka::kNeverComplete ? RefillState::kPending
                                                      : RefillState::kNoSuchTopic;
    return topic->until_ms == kafka::kNeverComplete ? RefillState::kPending
                                                    : RefillState::kCaughtUp;
}

}  // namespace

runtime::Task<Result<std::string>> find_pending_refill(LinkBoard& board, std::string target) {
    const std::vector<std::string>& names = board.context.half.refill_links;
    if (names.empty() || SEALANE_MUTANT("refill-not-awaited")) co_return "";
    std::set links(names.begin(), names.end());
    links.insert(board.context.half.link);
    SEALANE_CO_TRY(
        const auto stored,
        co_await client::read_progress(
            board.context.cluster, links, board.world().now() + kPatience
        )
    );
    // The newer records have arrived already, so waiting would restore no order.
    if (refill_state_of(stored.at(board.context.half.link), target) == RefillState::kCaughtUp)
        co_return "";
    for (const std::string& link : names)
        if (refill_state_of(stored.at(link), target) == RefillState::kPending)
            co_return "waiting until link " + link +
                " has delivered the older records; if its source is lost, remove that link and "
                "apply the topology";
    co_return "";
}

}  // namespace sealane::mirror
