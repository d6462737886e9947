#include "mirror/source/root_positions.hpp"

#include "common/link/sibling_partitions.hpp"
#include "common/link/sibling_places.hpp"
#include "common/runtime/at_once.hpp"

#include <set>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

Task<Status> RootPositions::refresh(
    const std::map<std::string, Result<client::GroupOffsets>>& committed, Selects selects
) {
    // The positions of an unchanged commit change with retention, and when a root forks.
    constexpr int kRefreshAllEvery = 5;  // rounds
    const bool all = round_++ % kRefreshAllEvery == 0;
    auto before = std::exchange(positions_, {});
    std::set<TopicPartition> due;
    for (const auto& [group, offsets] : committed) {
        if (!offsets) continue;
        for (const auto& [partition, commit] : *offsets) {
            if (!selects(partition, commit.offset)) continue;
            const auto& known = positions_[partition][commit.offset] =
                before[partition][commit.offset];
            if (all || !known) due.insert(partition);
        }
    }
    std::erase_if(roots_, [this](const auto& one) { return !positions_.contains(one.first); });
    Status outcome;
    const auto one = [&](TopicPartition partition) -> Task<void> {
        if (const Status done = co_await translate(std::move(partition), all); !done)
            outcome = done;
    };
    if (!due.empty())
        co_await runtime::for_each_at_once<TopicPartition>(
            cluster_.world(), {due.begin(), due.end()}, one, client::kRootQueriesAtOnce
        );
    co_return outcome;
}

Task<Status> RootPositions::translate(TopicPartition partition, bool rereads_roots) {
    if (unread_ == UnreadRoots::kList && (rereads_roots || !roots_.contains(partition))) {
        SEALANE_CO_TRY(auto roots, co_await client::read_partition_roots(cluster_, partition));
        roots_[partition] = std::move(roots);
    }
    std::vector<Offset> commits;
    for (const auto& [commit, positions] : positions_.at(partition)) commits.push_back(commit);
    SEALANE_CO_TRY(auto readers, co_await client::readers_at(cluster_, partition, commits));
    for (std::size_t i = 0; i < commits.size(); ++i) {
        client::add_unread_roots(readers[i].positions, roots_[partition]);
        positions_.at(partition).at(commits[i]) = std::move(readers[i].positions);
    }
    co_return Status{};
}

void RootPositions::add_to(Groups::Offsets& commit) const {
    const auto partition = positions_.find({commit.topic, commit.partition});
    if (partition == positions_.end()) return;
    const auto found = partition->second.find(commit.offset);
    commit.has_roots = found != partition->second.end() && found->second;
    if (commit.has_roots) commit.roots = *found->second;
}

}  // namespace sealane::mirror
