#include "topology/links/current_primary.hpp"

#include "common/config/pair_logs.hpp"
#include "common/failover/primary.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/link/leases.hpp"
#include "common/link/link_order.hpp"
#include "common/link/pair_of_clusters.hpp"
#include "topology/model/reverse_link.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<Result<kafka::MirrorLinksResponse>> read_links_report(
    ClusterPool& pool, std::string name, Instant deadline
) {
    if (const Error* silent = pool.silent(name)) co_return fail(silent->in(name));
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(name));
    auto report =
        co_await client::send_link_request(*cluster, kafka::MirrorLinksRequest{}, deadline);
    if (!report && report.error().code() == ErrorCode::kUnsupportedVersion)
        co_return kafka::MirrorLinksResponse{};
    if (!report) co_return fail(report.error().in(name));
    if (report->error_code != ErrorCode::kNone)
        co_return fail(report->error_code, name + ": listing its links");
    co_return report;
}

bool is_followed_in(const kafka::MirrorLinksResponse& target, const Link& link) {
    return std::ranges::any_of(target.links, [&link](const auto& one) {
        return one.name == link.name.value && !one.topics.empty() && !one.switching_over &&
               kafka::follows_source(one.state);
    });
}

// In milliseconds, by the clock of the link's target.
Task<Result<std::int64_t>> creation_time_of(ClusterPool& pool, const Link& link, Instant deadline) {
    SEALANE_CO_TRY(client::ClusterClient* const target, pool.get(link.to.value));
    auto request = client::lease_order(link.name.value, kafka::kStandbyDescribe);
    SEALANE_CO_TRY(const auto response, co_await client::alter_lease(*target, request, deadline));
    co_return response.standby.memory.standby_id;
}

}  // namespace

Task<PairReports> read_pair_reports(ClusterPool& pool, const Link& link, Instant deadline) {
    auto source = co_await read_links_report(pool, link.from.value, deadline);
    auto target = co_await read_links_report(pool, link.to.value, deadline);
    co_return PairReports{std::move(source), std::move(target)};
}

std::optional<std::string> current_primary(
    const Topology& topology, const Link& link, const PairReports& reports
) {
    std::vector<std::string> links{link.name.value};
    if (const Link* reverse = reverse_link(topology, link)) links.push_back(reverse->name.value);
    const auto standing_in = [&links](const auto& report) -> std::optional<failover::Standing> {
        if (!report) return std::nullopt;
        return client::PairOfClusters(*report, links).standing();
    };
    const auto primary =
        failover::primary_of(standing_in(reports.source), standing_in(reports.target));
    if (primary == failover::Primary::kNeither) return std::nullopt;
    return primary == failover::Primary::kFirst ? link.from.value : link.to.value;
}

Task<std::optional<std::string>> rebuilt_cluster(
    ClusterPool& pool, const Link& link, const PairReports& reports, Instant deadline
) {
    const Link* const reverse = reverse_link(pool.topology(), link);
    if (reverse == nullptr || !reports.source || !reports.target ||
        !is_followed_in(*reports.target, link) || !is_followed_in(*reports.source, *reverse))
        co_return std::nullopt;
    for (const std::string& name : {link.from.value, link.to.value}) {
        const auto cluster = pool.get(name);
        if (link.pair.empty() || !cluster) continue;
        const auto pair =
            co_await (*cluster)->send_any(kafka::DescribePairRequest{link.pair}, deadline);
        if (pair && pair->is_rebuilt) co_return name;
    }
    const auto forward = co_await creation_time_of(pool, link, deadline);
    const auto backward = co_await creation_time_of(pool, *reverse, deadline);
    if (!forward || !backward || *forward == *backward) co_return std::nullopt;
    co_return *forward > *backward ? link.to.value : link.from.value;
}

std::string pair_of_stored_link(const kafka::MirrorLinksResponse::Link& link) {
    if (link.kind != kafka::kReplicaLink || !link.split_from.empty()) return {};
    for (const kafka::TopicPatterns& patterns : link.scope.patterns)
        for (const std::string& name : patterns.include)
            if (config::is_pair_log(name)) return std::string(config::pair_of_log(name));
    return {};
}

bool has_renamed_link(
    const Pair& pair, std::size_t side, const kafka::MirrorLinksResponse& report
) {
    const std::string& inward = pair.links.at(1 - side).value;
    return std::ranges::count(report.links, inward, &kafka::MirrorLinksResponse::Link::name) == 0 &&
           std::ranges::count(report.links, pair.name.value, pair_of_stored_link) > 0;
}

std::string renamed_links_text(const Pair& pair) {
    return "the links of pair " + pair.name.value +
           " were renamed, but its clusters keep their roles under the old names. Restore the "
           "pair's `links` and the names of its clusters in the topology file";
}

}  // namespace sealane::topology
