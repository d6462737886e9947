#include "topology/links/missed_records.hpp"

#include "common/base/text.hpp"
#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/sibling_places.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/text_format.hpp"
#include "topology/links/link_groups.hpp"
#include "topology/links/site_progress.hpp"
#include "topology/links/topic_roots.hpp"
#include "topology/model/remote_sites.hpp"

#include <algorithm>

namespace sealane::topology {

using runtime::Task;

namespace {

// For all sites together, because any number of them may be offline.
constexpr ResponseTimeout kSiteLogStartPatience{3s};

// Tells the records that are on their way to a groups link's target from those that never arrive.
class SiblingSupply {
 public:
    SiblingSupply(ClusterPool& pool, const Link& link, Instant deadline)
        : pool_(pool), link_(link), deadline_(deadline) {}

    // The target's state of the source's `root`, with a last gap for what its site cannot deliver.
    // The gap includes what only an aggregate in between still has, until that has arrived.
    Task<Result<kafka::RootState>> expected_state(
        const std::string& topic, const kafka::RootState& root, const kafka::RootState* at_target
    ) {
        const bool has_begun = at_target != nullptr;
        kafka::RootState there = has_begun ? *at_target : kafka::RootState{root.origin};
        if (there.next >= root.next || root.arrived == 0) co_return there;
        SEALANE_CO_TRY(const auto routes, routes_into(pool_.topology(), link_.to.value, topic));
        SEALANE_CO_TRY(const Link* const feed, co_await find_feed(routes, topic, root.origin));
        kafka::RootGap gap{there.next, root.next};
        if (feed != nullptr && (has_begun || feed->begin.empty() || feed->begin == "earliest")) {
            const auto start = co_await first_at_site(*feed, root);
            // A remote site may be out of reach while it works. Any other may be lost.
            const bool may_deliver =
                has_begun && is_remote_site(pool_.topology(), feed->from.value);
            gap.end = std::min(gap.end, start.value_or(may_deliver ? there.next : root.next));
        }
        if (gap.from < gap.end) there.gaps.push_back(gap);
        co_return there;
    }

 private:
    enum class Binding : std::uint8_t { kNone, kThisRoot, kOtherRoot };

    [[nodiscard]] bool stores_roots(const Link& feed) const {
        const Cluster* const target = pool_.topology().find_cluster(feed.to.value);
        return feed.kind == LinkKind::kAggregate && target != nullptr &&
               target->kind != ClusterKind::kKafka;
    }

    // Which cluster and topic the link is registered to replicate. A renewal changes that.
    Task<Result<Binding>> binding_of(const Link& feed, const kafka::MirrorOrigin& root) {
        if (!stores_roots(feed)) co_return Binding::kNone;
        if (!registered_.contains(feed.to.value)) {
            SEALANE_CO_TRY(client::ClusterClient* const cluster, pool_.get(feed.to.value));
            const kafka::MirrorLinksRequest request;
            SEALANE_CO_TRY(auto response, co_await cluster->send_any(request, deadline_));
            if (response.error_code != ErrorCode::kNone)
                co_return fail(response.error_code, "listing the links into " + feed.to.value);
            registered_.emplace(feed.to.value, std::move(response));
        }
        for (const auto& one : registered_.at(feed.to.value).links) {
            if (one.name != feed.name.value || one.source_cluster_id.empty()) continue;
            if (one.source_cluster_id != root.cluster_id) co_return Binding::kOtherRoot;
            for (const kafka::MirrorLinkTopic& pin : one.topics)
                if (pin.source_topic == root.topic_name)
                    co_return pin.source_topic_id == root.topic_id ? Binding::kThisRoot
                                                                   : Binding::kOtherRoot;
        }
        co_return Binding::kNone;
    }

    // The link that takes the root from its site towards the target, or null if the site was
    // retired or replaced. The site's link towards the source may be the first to learn of either.
    Task<Result<const Link*>> find_feed(
        const std::vector<SiteRoute>& routes,
        const std::string& topic,
        const kafka::MirrorOrigin& root
    ) {
        SEALANE_CO_TRY(const auto siblings, routes_into(pool_.topology(), link_.from.value, topic));
        for (const SiteRoute& route : routes) {
            const Link* const feed = route.links.front();
            if (!stores_roots(*feed) || !feed->topics.selects(root.topic_name)) continue;
            SEALANE_CO_TRY(Binding binding, co_await binding_of(*feed, root));
            for (const SiteRoute& sibling : siblings) {
                if (binding == Binding::kOtherRoot) break;
                if (sibling.links.front()->from != feed->from.value) continue;
                SEALANE_CO_TRY(
                    const Binding other, co_await binding_of(*sibling.links.front(), root)
                );
                if (other != Binding::kNone) binding = other;
            }
            if (binding == Binding::kThisRoot) co_return feed;
        }
        co_return nullptr;
    }

    // The site has deleted the root's records below this offset. Empty if it does not respond.
    Task<std::optional<Offset>> first_at_site(const Link& feed, const kafka::RootState& root) {
        const auto site = pool_.get(feed.from.value);
        if (!site || pool_.silent(feed.from.value) != nullptr) co_return std::nullopt;
        if (!sites_until_) sites_until_ = pool_.world().now() + kSiteLogStartPatience;
        const Instant limit = std::min(*sites_until_, deadline_);
        const TopicPartition partition{root.origin.topic_name, root.origin.partition_index};
        const auto start =
            co_await client::list_offset(**site, partition, client::StartAt::earliest(), limit);
        if (start) co_return start->offset;
        if (start.error().code() == ErrorCode::kUnknownTopicOrPartition) co_return root.next;
        co_return std::nullopt;
    }

    ClusterPool& pool_;
    const Link& link_;
    Instant deadline_;
    std::optional<Instant> sites_until_;
    std::map<std::string, kafka::MirrorLinksResponse> registered_;  // by cluster
};

// The target may have the root in another partition than the source. Null if it lacks the root.
const kafka::RootState* furthest_state_of(
    const TopicRoots& roots, const kafka::MirrorOrigin& root
) {
    const auto holders = roots.find(root);
    if (holders == roots.end()) return nullptr;
    const auto next_of = [](const auto& one) { return one.second.state.next; };
    return &std::ranges::max_element(holders->second, {}, next_of)->second.state;
}

// At most so many offsets of the root are unread at the source, and never reach the target.
std::int64_t count_only_at_source(
    const kafka::RootState& root,
    const kafka::RootReader& reader,
    Offset committed,
    const kafka::RootState& there
) {
    const auto read =
        std::ranges::find(reader.positions, root.origin, &kafka::RootPosition::origin);
    const Offset first = read == reader.positions.end() ? Offset(0) : read->offset;
    std::int64_t count = 0;
    for (const kafka::RootGap& gap : there.gaps) {
        const auto overlap = [&](Offset from, Offset end) {
            return std::max<std::int64_t>(
                0, std::min(end, gap.end) - std::max({first, from, gap.from})
            );
        };
        count += overlap(Offset(0), root.next);
        for (const kafka::RootGap& own : root.gaps) count -= overlap(own.from, own.end);
    }
    for (const kafka::RootFork& fork : root.forks) {
        Offset shared = fork.from;
        for (const kafka::RootFork& other : there.forks)
            if (other.from == fork.from) shared = std::clamp(other.end, shared, fork.end);
        if (fork.target_end > committed) count += fork.end - shared;
    }
    return root.arrived == 0 ? 0 : count;
}

}  // namespace

Task<Result<std::vector<std::string>>> describe_missed_records(
    ClusterPool& pool, const Link& link, const client::GroupsOfTopics& groups, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    SiblingSupply supply(pool, link, deadline);
    struct Commits {
        std::vector<std::string> groups;
        std::vector<Offset> offsets;
    };
    std::map<TopicPartition, Commits> by_partition;
    for (const auto& [name, group] : groups) {
        if (!link.groups.selects(name)) continue;
        for (const auto& [partition, commit] : group.offsets) {
            by_partition[partition].groups.push_back(name);
            by_partition[partition].offsets.push_back(commit.offset);
        }
    }
    const std::vector<std::pair<TopicPartition, Commits>> asked(
        by_partition.begin(), by_partition.end()
    );
    std::map<std::string, TopicRoots> at_target;
    for (const auto& [partition, commits] : asked) {
        if (at_target.contains(partition.topic)) continue;
        SEALANE_CO_TRY(auto roots, co_await read_topic_roots(*target, partition.topic, deadline));
        at_target.emplace(partition.topic, std::move(roots));
    }
    std::map<std::string, std::int64_t> missed;
    const auto add = [&](std::size_t index) -> Task<Status> {
        const auto& [partition, commits] = asked[index];
        SEALANE_CO_TRY(
            const auto readers, co_await client::readers_at(*source, partition, commits.offsets)
        );
        SEALANE_CO_TRY(
            const auto roots, co_await client::read_root_states(*source, partition, deadline)
        );
        for (const kafka::RootState& root : roots) {
            const auto* const other = furthest_state_of(at_target.at(partition.topic), root.origin);
            SEALANE_CO_TRY(
                const auto there, co_await supply.expected_state(partition.topic, root, other)
            );
            for (std::size_t i = 0; i < readers.size(); ++i)
                missed[commits.groups[i]] +=
                    count_only_at_source(root, readers[i], commits.offsets[i], there);
        }
        co_return Status{};
    };
    SEALANE_CO_CHECK(
        co_await client::for_each_index(pool.world(), asked.size(), client::kRootQueriesAtOnce, add)
    );
    std::vector<std::string> sentences;
    for (const auto& [group, count] : missed)
        if (count > 0)
            sentences.push_back(concat(
                group,
                " would miss up to ",
                count_text(count),
                " records that only ",
                link.from.value,
                " has"
            ));
    co_return sentences;
}

Task<Result<std::vector<std::string>>> read_missed_records(
    ClusterPool& pool, const Link& link, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    client::Admin admin(*source);
    SEALANE_CO_TRY(const auto listed, co_await admin.list_topics(deadline));
    std::set<std::string> topics;
    for (const client::TopicInfo& topic : listed)
        if (!topic.name.starts_with("__") && link.topics.selects(topic.name))
            topics.insert(topic.name);
    SEALANE_CO_TRY(
        const auto groups,
        co_await client::groups_of_topics(*source, topics, is_group_of(link), deadline)
    );
    co_return co_await describe_missed_records(pool, link, groups, deadline);
}

}  // namespace sealane::topology
