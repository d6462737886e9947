#include "topology/deploy/clusters/pair_removal.hpp"

#include "common/client/admin.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/who_asks.hpp"

#include <algorithm>
#include <utility>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kRemovalStepTimeout{30s};
// A mirror takes up a new file, and restores what was released, in a fraction of this time.
constexpr Duration kMirrorsReactWithin = 1s;
constexpr Duration kSilenceOfEndedLink = 3s;
constexpr Duration kLookAtKeptLinksEvery = 100ms;

Instant removal_deadline(ClusterPool& pool) {
    return pool.world().now() + kRemovalStepTimeout;
}

kafka::AlterMirrorLinkRequest removal_order(std::string link, std::int8_t operation) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = std::move(link);
    request.operation = operation;
    request.asked_by = who_sits_here();
    return request;
}

Task<Status> send_removal_order(
    ClusterPool& pool, std::string cluster, kafka::AlterMirrorLinkRequest request
) {
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
    const auto done = co_await send_link_order(*there, std::move(request), removal_deadline(pool));
    if (done || done.error().code() == ErrorCode::kResourceNotFound) co_return Status{};
    co_return fail(done.error().in(cluster));
}

std::set<std::string> links_of_removed_pairs(const PairChanges& changes) {
    std::set<std::string> names;
    for (const auto& [name, pair] : changes.removed)
        names.insert(pair.links.begin(), pair.links.end());
    return names;
}

std::set<std::string> all_removed_links(const PairChanges& changes) {
    std::set<std::string> names = links_of_removed_pairs(changes);
    for (const auto& [name, far] : changes.far_standbys)
        names.insert(far.links.begin(), far.links.end());
    return names;
}

// The records of those of the links that lead to the cluster.
Task<Result<std::vector<kafka::MirrorLinksResponse::Link>>> removed_links_at(
    ClusterPool& pool, std::set<std::string> names, std::string cluster
) {
    auto report = co_await stored_links_of(pool, cluster);
    if (!report) co_return fail(report.error().in(cluster));
    std::erase_if(report->links, [&names](const auto& link) { return !names.contains(link.name); });
    co_return std::move(report->links);
}

// Whether a mirror has restored the link's lease or synchronous replication since their release.
Task<Result<bool>> is_still_run(
    ClusterPool& pool, std::string cluster, std::string pair, std::string link
) {
    SEALANE_CO_TRY(const bool is_leased, co_await requires_lease(pool, cluster, link));
    if (is_leased || pair.empty()) co_return is_leased;
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
    SEALANE_CO_TRY(
        const auto described,
        co_await there->send_any(kafka::DescribePairRequest{pair}, removal_deadline(pool))
    );
    co_return described.sync.state.is_on();
}

// A mirror that still runs the link to a far standby would restore all that the removal releases.
// It relays the pair's view every second.
Task<Status> await_end_of_far_link(ClusterPool& pool, std::string pair, std::string far) {
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(far));
    const Instant limit = pool.world().now() + 3 * kSilenceOfEndedLink;
    while (pool.world().now() < limit) {
        const auto state =
            co_await there->send_any(kafka::DescribePairRequest{pair}, removal_deadline(pool));
        const ErrorCode code = state ? state->error_code : state.error().code();
        if (code == ErrorCode::kResourceNotFound) co_return Status{};
        if (!state) co_return fail(state.error().in(far));
        const std::int64_t age_ms = state->far.view_age_ms;
        if (age_ms < 0 || age_ms >= to_ms(kSilenceOfEndedLink)) co_return Status{};
        co_await pool.world().sleep(kMirrorsReactWithin);
    }
    co_return fail(
        ErrorCode::kInvalidRequest,
        "a mirror still runs the link from pair " + pair + " to " + far +
            "; deploy the file to the mirrors, and apply it again"
    );
}

Task<Status> check_no_mirror_is_left(ClusterPool& pool, const PairChanges& changes) {
    std::map<std::string, std::string> pairs;  // by link; empty outside pairs
    for (const std::string& link : changes.leased_links) pairs[link] = "";
    for (const auto& [name, pair] : changes.removed)
        for (const std::string& link : pair.links) pairs[link] = name;
    if (pairs.empty() && changes.far_standbys.empty()) co_return Status{};
    for (const auto& [pair, far] : changes.far_standbys)
        if (!far.keeps_copying && changes.clusters.contains(far.cluster))
            SEALANE_CO_CHECK(co_await await_end_of_far_link(pool, pair, far.cluster));
    co_await pool.world().sleep(kMirrorsReactWithin);
    SEALANE_CO_CHECK(co_await release_removed_links(pool, changes));
    co_await pool.world().sleep(kMirrorsReactWithin);
    for (const std::string& cluster : changes.clusters) {
        for (const auto& [link, pair] : pairs) {
            const auto is_run = co_await is_still_run(pool, cluster, pair, link);
            if (!is_run && is_run.error().code() == ErrorCode::kUnsupportedVersion) continue;
            if (!is_run) co_return fail(is_run.error().in(cluster));
            if (!*is_run) continue;
            co_return fail(
                ErrorCode::kInvalidRequest,
                "a mirror still runs " + (pair.empty() ? "link " + link : "pair " + pair) + " at " +
                    cluster + "; keep its host under `mirrors` until the removal is applied"
            );
        }
    }
    co_return Status{};
}

// A link that stays belongs to the pair until its mirrors have registered it again. If they do not
// run, `sealane topology drift` keeps reporting the pair.
Task<void> await_kept_links(ClusterPool& pool, const PairChanges& changes) {
    const auto is_of_removed_pair = [&changes](const kafka::MirrorLinksResponse::Link& link) {
        return kafka::follows_source(link.state) &&
               std::ranges::any_of(changes.removed, [&link](const auto& entry) {
                   const auto names_log = [log = config::pair_groups_log(entry.first)](
                                              const auto& side
                                          ) { return std::ranges::count(side.include, log) > 0; };
                   return entry.second.kept_links.contains(link.name) &&
                          std::ranges::any_of(link.scope.patterns, names_log);
               });
    };
    const Instant deadline = removal_deadline(pool);
    for (const std::string& cluster : changes.clusters) {
        while (pool.world().now() < deadline) {
            const auto report = co_await stored_links_of(pool, cluster);
            if (!report || std::ranges::none_of(report->links, is_of_removed_pair)) break;
            co_await pool.world().sleep(kLookAtKeptLinksEvery);
        }
    }
}

}  // namespace

Task<Status> begin_pair_removal(ClusterPool& pool, const PairChanges& changes) {
    for (const std::string& cluster : changes.clusters) {
        SEALANE_CO_TRY(
            const auto links,
            co_await removed_links_at(pool, links_of_removed_pairs(changes), cluster)
        );
        for (const auto& link : links)
            if (!kafka::has_opened(link.state))
                SEALANE_CO_CHECK(co_await send_removal_order(
                    pool, cluster, removal_order(link.name, kafka::kLinkPause)
                ));
    }
    co_return co_await release_removed_links(pool, changes);
}

Task<Status> release_removed_links(ClusterPool& pool, const PairChanges& changes) {
    for (const std::string& cluster : changes.clusters) {
        SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
        for (const std::string& link : all_removed_links(changes))
            SEALANE_CO_CHECK(
                co_await send_removal_order(pool, cluster, removal_order(link, kafka::kLinkRelease))
            );
        for (const auto& [name, pair] : changes.removed)
            for (const std::string& link : pair.kept_links)
                SEALANE_CO_CHECK(co_await client::end_sync(*there, link, removal_deadline(pool)));
        for (const std::string& link : changes.leased_links)
            SEALANE_CO_CHECK(co_await client::waive_lease(*there, link, removal_deadline(pool)));
    }
    co_return Status{};
}

Task<Status> finish_pair_removal(ClusterPool& pool, const PairChanges& changes) {
    SEALANE_CO_CHECK(co_await check_no_mirror_is_left(pool, changes));
    co_await await_kept_links(pool, changes);
    for (const std::string& cluster : changes.clusters) {
        SEALANE_CO_TRY(
            const auto links, co_await removed_links_at(pool, all_removed_links(changes), cluster)
        );
        for (const auto& link : links) {
            // The record stays, because it keeps the copies read-only. It loses its scope and its
            // pause, so that a later link of this name runs.
            if (link.state == kafka::kLinkPaused)
                SEALANE_CO_CHECK(co_await send_removal_order(
                    pool, cluster, removal_order(link.name, kafka::kLinkResume)
                ));
            auto without_scope = removal_order(link.name, kafka::kLinkUpsert);
            without_scope.source_cluster_id = link.source_cluster_id;
            SEALANE_CO_CHECK(co_await send_removal_order(pool, cluster, std::move(without_scope)));
        }
    }
    co_return Status{};
}

Task<Status> delete_pair_logs(ClusterPool& pool, std::string cluster, std::string pair) {
    SEALANE_CO_TRY(client::ClusterClient* const there, pool.get(cluster));
    client::Admin admin(*there);
    for (const std::string& log :
         {config::pair_groups_log(pair), config::pair_transactions_log(pair)}) {
        const Status done = co_await admin.delete_topic(log, removal_deadline(pool));
        if (!done && done.error().code() != ErrorCode::kUnknownTopicOrPartition)
            co_return fail(done.error().in(cluster + ": deleting " + log));
    }
    co_return Status{};
}

}  // namespace sealane::topology
