#include "topology/deploy/clusters/pair_changes.hpp"

#include "common/client/admin.hpp"
#include "common/client/transaction_list.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/pair.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/base/suggested_command.hpp"
#include "topology/links/current_primary.hpp"
#include "topology/model/internal_topics.hpp"

#include <boost/json/array.hpp>

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;
using StoredLink = kafka::MirrorLinksResponse::Link;

constexpr ResponseTimeout kPairLookTimeout{5s};
constexpr std::size_t kMostListedNames = 10;

Instant pair_look_deadline(ClusterPool& pool) {
    return pool.world().now() + kPairLookTimeout;
}

std::string some_names_text(const std::set<std::string>& names) {
    std::string text;
    std::size_t listed = 0;
    for (const std::string& name : names) {
        if (listed == kMostListedNames)
            return text + " and " + std::to_string(names.size() - listed) + " more";
        text += (listed++ == 0 ? "" : ", ") + name;
    }
    return text;
}

class PairComparison {
 public:
    explicit PairComparison(ClusterPool& pool) : pool_(pool), topology_(pool.topology()) {}

    Task<PairChanges> run(std::set<std::string> clusters, std::set<std::string> dropped_links) {
        co_await pool_.call(clusters, pair_look_deadline(pool_));
        for (const std::string& name : clusters) {
            auto report = co_await stored_links_of(pool_, name);
            if (!note(name, report)) continue;
            out_.clusters.insert(name);
            reports_.emplace(name, *std::move(report));
        }
        for (const auto& [cluster, report] : reports_)
            for (const StoredLink& link : report.links) co_await compare_link(cluster, link);
        for (const auto& [name, pair] : out_.removed) {
            for (const std::string& link : pair.links) dropped_links.erase(link);
            for (const std::string& cluster : out_.clusters)
                note(cluster, co_await check_removal(name, cluster));
        }
        for (const std::string& link : dropped_links) {
            for (const std::string& cluster : out_.clusters) {
                const auto leased = co_await requires_lease(pool_, cluster, link);
                if (note(cluster, leased) && *leased) out_.leased_links.insert(link);
            }
        }
        for (const Pair& pair : topology_.pairs) co_await compare_topics(pair);
        co_return std::move(out_);
    }

 private:
    template <class T>
    bool note(const std::string& cluster, const Result<T>& result) {
        if (!result && !out_.trouble) out_.trouble = result.error().in(cluster);
        return result.has_value();
    }

    Task<void> compare_link(std::string cluster, const StoredLink& link) {
        const std::string pair = removed_pair_of(topology_, link);
        if (pair.empty()) co_return;
        const auto add = [this, &pair](const std::string& name) {
            RemovedPair& removed = out_.removed[pair];
            const bool is_kept = topology_.find_link(name) != nullptr;
            (is_kept ? removed.kept_links : removed.links).insert(name);
        };
        add(link.name);
        // The cluster that stores the reverse link may be down, or gone from the file.
        kafka::DescribePairRequest request{pair};
        request.sync_link = link.name;
        const auto described =
            co_await (*pool_.get(cluster))->send_any(std::move(request), pair_look_deadline(pool_));
        if (described && !described->sync.reverse_link.empty()) add(described->sync.reverse_link);
    }

    Task<Status> check_removal(std::string pair, std::string cluster) {
        std::set<std::string> copies;
        for (const StoredLink& link : reports_.at(cluster).links) {
            if (pair_of_stored_link(link) != pair) continue;
            if (link.switching_over || kafka::is_changing_role(link.state))
                out_.refusals.push_back(
                    "pair " + pair + " is switching or failing over to " + cluster +
                    "; put it back into the file, and finish that first"
                );
            if (kafka::has_opened(link.state) || topology_.find_link(link.name) != nullptr)
                continue;
            for (const kafka::MirrorLinkTopic& topic : link.topics)
                if (!config::is_pair_log(topic.target_topic)) copies.insert(topic.target_topic);
        }
        if (!copies.empty())
            out_.warnings.push_back(
                cluster + " keeps its read-only copies of " + some_names_text(copies) +
                "; to delete one: " +
                SuggestedCommand{"topic delete", {*copies.begin()}, {{"cluster", cluster}}}.text()
            );
        return check_transactions(std::move(pair), std::move(cluster));
    }

    // Without the pair's coordinator they would hold back read_committed consumers for ever.
    Task<Status> check_transactions(std::string pair, std::string cluster) {
        SEALANE_CO_TRY(client::ClusterClient* const there, pool_.get(cluster));
        SEALANE_CO_TRY(
            const auto transactions,
            co_await client::list_transactions(*there, pair_look_deadline(pool_))
        );
        std::set<std::string> open;
        for (const auto& one : transactions) {
            const auto key = config::PairKey::parse(one.transactional_id);
            const bool is_open =
                one.transaction_state == "Ongoing" || one.transaction_state.starts_with("Prepare");
            if (is_open && key && key->pair == pair) open.emplace(key->key);
        }
        if (!open.empty())
            out_.refusals.push_back(
                "pair " + pair + " has open transactions of " + some_names_text(open) +
                "; stop its applications, and rerun when the transactions have ended or timed out"
            );
        co_return Status{};
    }

    Task<void> compare_groups(const Pair& pair, std::string primary) {
        client::Admin admin(**pool_.get(primary));
        const auto groups = co_await admin.list_groups(pair_look_deadline(pool_));
        if (!groups) co_return;
        std::set<std::string> excluded;
        for (const auto& group : *groups)
            if (const auto key = config::PairKey::parse(group.group_id);
                key && key->pair == pair.name.value && !pair.groups.selects(std::string(key->key)))
                excluded.emplace(key->key);
        if (!excluded.empty())
            out_.warnings.push_back(
                "pair " + pair.name.value + " refuses the consumers of " +
                some_names_text(excluded) + ", because its `groups` do not select them"
            );
    }

    Task<void> compare_topics(const Pair& pair) {
        for (const std::size_t side : {0U, 1U}) {
            const auto report = reports_.find(pair.clusters.at(side).value);
            if (report == reports_.end() || !has_renamed_link(pair, side, report->second)) continue;
            out_.refusals.push_back(renamed_links_text(pair));
            co_return;
        }
        const auto first = reports_.find(pair.clusters[0].value);
        const auto second = reports_.find(pair.clusters[1].value);
        if (first == reports_.end() || second == reports_.end()) co_return;
        const Link& forward = *topology_.find_link(pair.links[0].value);
        const auto primary = current_primary(topology_, forward, {first->second, second->second});
        if (!primary) co_return;
        const std::size_t side = pair.clusters[0] == *primary ? 0 : 1;
        co_await compare_groups(pair, *primary);
        const auto& [standby, report] = side == 0 ? *second : *first;
        const auto found =
            std::ranges::find(report.links, pair.links.at(side).value, &StoredLink::name);
        const StoredLink link = found == report.links.end() ? StoredLink{} : *found;
        const auto topics = co_await ordinary_topics_of(pool_, standby);
        if (!note(standby, topics)) co_return;
        std::set<std::string> copies;
        for (const kafka::MirrorLinkTopic& topic : link.topics) copies.insert(topic.target_topic);
        std::set<std::string> captured;
        std::set<std::string> dropped;
        for (const std::string& topic : *topics) {
            const bool was_covered = config::scope_covers(link.scope, topic);
            if (selection_covers(pair.topics, topic) == was_covered) continue;
            if (!was_covered && !copies.contains(topic)) captured.insert(topic);
            if (was_covered && copies.contains(topic)) dropped.insert(topic);
        }
        if (!captured.empty())
            out_.refusals.push_back(
                "pair " + pair.name.value + " would cover " + some_names_text(captured) +
                " at its standby " + standby +
                ", and cannot replicate a topic that exists there; " +
                "exclude such topics, delete them there, or make " + standby + " the primary first"
            );
        if (dropped.empty()) co_return;
        out_.dropped_topics[pair.name.value] = dropped;
        out_.warnings.push_back(
            "pair " + pair.name.value + " stops replicating " + some_names_text(dropped) +
            "; delete the copies at " + standby +
            " afterwards, or both clusters accept writes to them after the next switchover"
        );
    }

    ClusterPool& pool_;
    const Topology& topology_;
    std::map<std::string, kafka::MirrorLinksResponse> reports_;  // by cluster
    PairChanges out_;
};

}  // namespace

std::set<std::string> sealane_clusters(const Topology& topology) {
    std::set<std::string> names;
    for (const Cluster& cluster : topology.clusters)
        if (cluster.kind != ClusterKind::kKafka) names.insert(cluster.name.value);
    return names;
}

Task<PairChanges> look_at_pairs(
    ClusterPool& pool, std::set<std::string> clusters, std::set<std::string> dropped_links
) {
    PairComparison comparison(pool);
    co_return co_await comparison.run(std::move(clusters), std::move(dropped_links));
}

Task<Result<kafka::MirrorLinksResponse>> stored_links_of(ClusterPool& pool, std::string cluster) {
    if (const Error* silent = pool.silent(cluster)) co_return fail(*silent);
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
    SEALANE_CO_TRY(
        auto report, co_await there->send_any(kafka::MirrorLinksRequest{}, pair_look_deadline(pool))
    );
    if (report.error_code != ErrorCode::kNone)
        co_return fail(report.error_code, "listing its links");
    co_return report;
}

Task<Result<std::set<std::string>>> ordinary_topics_of(ClusterPool& pool, std::string cluster) {
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
    client::Admin admin(*there);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(pair_look_deadline(pool)));
    std::set<std::string> names;
    for (const client::TopicInfo& topic : topics)
        if (!config::is_reserved_topic(topic.name)) names.insert(topic.name);
    co_return names;
}

Task<Result<bool>> requires_lease(ClusterPool& pool, std::string cluster, std::string link) {
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
    kafka::MirrorLeaseRequest request;
    request.link_name = std::move(link);
    const auto held = co_await there->send_any(std::move(request), pair_look_deadline(pool));
    if (!held && held.error().code() != ErrorCode::kUnsupportedVersion)
        co_return fail(held.error());
    co_return held.has_value() && held->terms.lease_ms > 0;
}

std::string removed_pair_of(
    const Topology& topology, const kafka::MirrorLinksResponse::Link& link
) {
    if (topology.find_link(link.name) != nullptr && kafka::has_opened(link.state)) return "";
    const std::string pair = pair_of_stored_link(link);
    return topology.find_pair(pair) == nullptr ? pair : "";
}

std::string removed_pair_text(const std::string& pair) {
    return "pair " + pair +
           " is not in the topology file, but its clusters still have it, and may hold back writes "
           "to its topics";
}

std::string pair_changes_text(const PairChanges& changes) {
    std::string text;
    for (const auto& [name, pair] : changes.removed)
        text += "  - pair " + name + ": its clients lose their listeners and users" +
                (pair.links.empty() ? "" : ", and its topics are no longer replicated") + "\n";
    for (const auto& [name, far] : changes.far_standbys)
        text += "  - far standby " + far.cluster + " of pair " + name + ": it loses the pair's " +
                (far.keeps_copying ? "listener and groups, and keeps its links\n"
                                   : "listener, users and groups, and its copies stop\n");
    for (const std::string& link : changes.leased_links)
        text += "  - the lease of link " + link + ", so that its source keeps accepting writes\n";
    if (changes.has_work() && changes.trouble) text += "  ? " + changes.trouble->to_string() + "\n";
    for (const std::string& line : changes.refusals) text += "  ! " + line + "\n";
    for (const std::string& line : changes.warnings) text += "  warning: " + line + "\n";
    return text.empty() ? text : "\npairs and links\n" + text;
}

boost::json::object pair_changes_json(const PairChanges& changes) {
    const auto array_of = [](const auto& all) {
        return boost::json::array(all.begin(), all.end());
    };
    boost::json::array removed;
    for (const auto& [name, pair] : changes.removed) removed.emplace_back(name);
    boost::json::object far_standbys;
    for (const auto& [name, far] : changes.far_standbys) far_standbys[name] = far.cluster;
    boost::json::object row{
        {"removed", std::move(removed)},
        {"removed_far_standbys", std::move(far_standbys)},
        {"lifted_leases", array_of(changes.leased_links)},
        {"impossible", array_of(changes.refusals)},
        {"warnings", array_of(changes.warnings)}
    };
    if (changes.has_work() && changes.trouble) row["error"] = changes.trouble->to_string();
    return row;
}

}  // namespace sealane::topology
