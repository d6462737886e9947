#include "topology/status/completeness_reader.hpp"

#include "common/client/transaction_list.hpp"
#include "common/link/stored_progress.hpp"
#include "topology/base/response_timeout.hpp"

namespace sealane::topology {
namespace {

using runtime::Task;
using CompletenessByLink = std::map<std::string, Result<CompletenessFacts>>;

constexpr ResponseTimeout kCompletenessTimeout{5s};

Task<Result<client::StoredProgress>> read_progress_at(
    ClusterPool& pool, std::string target, std::set<std::string> links
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(target));
    co_return co_await client::read_progress(
        *cluster, std::move(links), pool.world().now() + kCompletenessTimeout
    );
}

// If the source does not list them, the finding names a transaction as one possible cause.
Task<void> add_source_transactions(
    ClusterPool& pool, std::string source, CompletenessFacts& facts
) {
    const auto cluster = pool.get(source);
    if (!cluster || pool.silent(source) != nullptr) co_return;
    auto listed =
        co_await client::list_transactions(**cluster, pool.world().now() + kCompletenessTimeout);
    if (!listed) co_return;
    facts.transactions = *std::move(listed);
    std::erase_if(facts.transactions, [](const auto& one) {
        return one.transaction_state != "Ongoing";
    });
}

}  // namespace

Task<CompletenessByLink> read_completeness(
    ClusterPool& pool, const std::vector<LinkStatus>& links
) {
    std::map<std::string, std::set<std::string>> by_target;
    for (const LinkStatus& link : links)
        if (link.kind == LinkKind::kAggregate && link.runs() && pool.silent(link.to) == nullptr &&
            pool.topology().find_cluster(link.to)->kind == ClusterKind::kSealane)
            by_target[link.to].insert(link.link);
    CompletenessByLink all;
    const WallTime now = pool.world().wall();
    runtime::TaskGroup targets(pool.world());
    for (const auto& target : by_target)
        targets.spawn([&]() -> Task<void> {
            auto stored = co_await read_progress_at(pool, target.first, target.second);
            for (const std::string& name : target.second) {
                if (!stored) {
                    all[name] = fail(stored.error());
                } else if (auto& routes = (*stored)[name].routes; !routes.empty()) {
                    all[name] = CompletenessFacts{now, std::move(routes.front())};
                }
            }
        });
    co_await targets.join();
    runtime::TaskGroup sources(pool.world());
    for (const LinkStatus& link : links) {
        const auto found = all.find(link.link);
        if (found != all.end() && found->second && !held_topics(link, found->second->route).empty())
            sources.spawn([&, found] {
                return add_source_transactions(pool, link.from, *found->second);
            });
    }
    co_await sources.join();
    co_return all;
}

}  // namespace sealane::topology
