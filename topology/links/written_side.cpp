#include "topology/links/written_side.hpp"

#include "common/failover/primary.hpp"
#include "common/link/pair_of_clusters.hpp"
#include "topology/model/name_sets.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;
using PairMember = std::optional<client::PairOfClusters>;

// One cluster of a pair may be lost, and must not use up the time for the other one.
constexpr Duration kPairMemberTimeout = 5s;

// Nothing if the cluster does not answer.
Task<PairMember> ask_pair_member(
    ClusterPool& pool, std::string cluster, std::vector<const Link*> replicas, Instant deadline
) {
    const auto asked = pool.get(cluster);
    if (!asked || pool.silent(cluster) != nullptr) co_return std::nullopt;
    const Instant limit = std::min(deadline, pool.world().now() + kPairMemberTimeout);
    auto told = co_await (*asked)->send_any(kafka::MirrorLinksRequest{}, limit);
    if (!told || told->error_code != ErrorCode::kNone) co_return std::nullopt;
    std::vector<std::string> names;
    names.reserve(replicas.size());
    for (const Link* replica : replicas) names.push_back(replica->name.value);
    co_return client::PairOfClusters(*std::move(told), std::move(names));
}

// A silent cluster cannot be read, so it does not count as the primary.
failover::Standing standing_as_source(PairMember member, const Link& link) {
    const auto selects = [&link](const std::string& topic) { return link.topics.selects(topic); };
    const auto overlaps = [&link](const std::string& glob) {
        return std::ranges::any_of(link.topics.include, [&glob](const Text& own) {
            return config::globs_overlap(own.value, glob);
        });
    };
    if (!member) return {};
    member->narrow_to(selects, overlaps);
    return member->standing();
}

// A target that was promoted without authority still outranks a silent one.
std::optional<failover::Standing> standing_as_target(const PairMember& member, bool is_first) {
    if (!member) return std::nullopt;
    failover::Standing standing = member->standing(is_first);
    ++standing.authority;
    return standing;
}

}  // namespace

Task<ActiveEnds> active_ends(ClusterPool& pool, const Link& link, Instant deadline) {
    ActiveEnds ends{link};
    if (link.or_from) {
        const auto replicas = pool.topology().pair_links(link);
        const auto first = co_await ask_pair_member(pool, link.from.value, replicas, deadline);
        const auto second = co_await ask_pair_member(pool, link.or_from->value, replicas, deadline);
        const auto primary =
            failover::primary_of(standing_as_source(first, link), standing_as_source(second, link));
        // A far standby must not take the pair's standby for its source while the primary is lost.
        const bool second_is_lost = link.kind == LinkKind::kReplica &&
                                    primary == failover::Primary::kNeither && first && !second;
        if (primary == failover::Primary::kSecond || second_is_lost)
            std::swap(ends.link.from, *ends.link.or_from);
    }
    if (!link.or_to) co_return ends;
    const auto replicas = replicas_of_targets(pool.topology(), link);
    const auto first = co_await ask_pair_member(pool, link.to.value, replicas, deadline);
    const auto second = co_await ask_pair_member(pool, link.or_to->value, replicas, deadline);
    const auto primary =
        failover::primary_of(standing_as_target(first, true), standing_as_target(second, false));
    if (primary == failover::Primary::kSecond) std::swap(ends.link.to, *ends.link.or_to);
    ends.lacks_primary = primary == failover::Primary::kNeither;
    co_return ends;
}

Task<Link> written_side(ClusterPool& pool, const Link& link, Instant deadline) {
    co_return (co_await active_ends(pool, link, deadline)).link;
}

}  // namespace sealane::topology
