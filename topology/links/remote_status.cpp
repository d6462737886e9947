#include "topology/links/remote_status.hpp"

#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/stored_progress.hpp"
#include "common/masking/link_transforms.hpp"
#include "topology/links/mirror_page.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/name_sets.hpp"
#include "topology/model/remote_sites.hpp"

namespace sealane::topology {
namespace {

constexpr Duration kSiteReportsWithin = 30s;
constexpr Duration kDefaultMirrorHold = std::chrono::days(1);

std::string hold_end_text(const Cluster& site, WallTime complete_until) {
    if (site.kind != ClusterKind::kSealane || complete_until.ms < 0) return "";
    const std::string key = "sealane.mirror.hold.ms";
    const auto milliseconds = [](const std::string& text) {
        return config::parse_quantity(text, config::Unit::kMillis).value_or(0);
    };
    std::int64_t hold_ms = to_ms(kDefaultMirrorHold);
    for (const BrokerOption& option : site.options)
        if (option.key == key) hold_ms = milliseconds(option.value);
    for (const WantedTopic& topic : site.topics)
        if (topic.config.contains(key))
            hold_ms = std::min(hold_ms, milliseconds(topic.config.at(key)));
    if (hold_ms > to_ms(std::chrono::years(100))) return "";
    return "; its retention hold ends retention.ms after " +
           identity::to_utc_text({complete_until.ms + hold_ms});
}

std::string certificate_end_text(const Domain* domain) {
    if (domain == nullptr) return "";
    const auto pem = identity::read_pem_file(links_identity(*domain).certificate);
    const auto chain = pem ? identity::read_certificates(*pem) : fail(pem.error());
    return chain ? "; its newest link certificate is valid until " +
                       identity::to_utc_text(chain->front().not_after)
                 : "";
}

// Returns false if it cannot tell, as on a machine that lacks the key.
runtime::Task<bool> hashes_differently(
    ClusterPool& pool,
    const Link& link,
    const LinkStatus& status,
    const kafka::RouteProgress& route,
    Instant deadline
) {
    if (!config::needs_hash_key(link.records)) co_return false;
    const Cluster& site = *pool.topology().find_cluster(status.from);
    masking::LinkTransforms transforms(
        pool.world(), {link.records, site.hash_key_file, site.schema_registry, {}}
    );
    client::LinkNotebook notebook(**pool.get(status.to), status.link);
    if (!co_await notebook.read(deadline)) co_return false;
    const auto& noted = notebook.notes().rules;
    co_return std::ranges::any_of(route.topics, [&](const kafka::TopicProgress& topic) {
        const masking::RecordTransform* const wanted =
            transforms.of(topic.site_topic).value_or(nullptr);
        const auto applied =
            noted.find(kafka::rules_subject({topic.site_topic, PartitionId(0)}, topic.target_topic)
            );
        return wanted != nullptr && applied != noted.end() &&
               applied->second.digest != wanted->digest();
    });
}

// A deployment skips such a site, so its mirror may run with the files of an earlier one.
runtime::Task<void> warn_of_outdated_site(
    ClusterPool& pool, LinkStatus& status, const kafka::RouteProgress& route, Instant deadline
) {
    const Link* const link = pool.topology().find_link(status.link);
    if (link == nullptr || route.hops.empty()) co_return;
    const auto warn = [&status](const char* what) {
        status.add(
            {FindingKind::kOtherWarning,
             status.from,
             status.from + what +
                 " than the topology; update its files with sealane topology apply or render"}
        );
    };
    const NameSet selected = NameSet::of(link->topics);
    if (route.hops.back().selection !=
        client::selection_digest(selected.include, selected.exclude, link->naming()))
        warn(" replicates other topics");
    if (co_await hashes_differently(pool, *link, status, route, deadline))
        warn(" uses another hash key or other record rules");
}

}  // namespace

bool lacks_remote_site(
    const Topology& topology, const LinkStatus& status, const std::string& site
) {
    return first_finding(status.findings, FindingKind::kClusterUnreachable, site) != nullptr &&
           is_remote_site(topology, site);
}

runtime::Task<void> describe_remote_source(
    ClusterPool& pool, LinkStatus& status, Instant deadline
) {
    const Topology& topology = pool.topology();
    if (!lacks_remote_site(topology, status, status.from)) co_return;
    const std::set links{status.link};
    const auto stored = co_await client::read_progress(**pool.get(status.to), links, deadline);
    if (!stored || stored->at(status.link).routes.empty()) co_return;
    const kafka::RouteProgress& route = stored->at(status.link).routes.front();
    WallTime until{route.listed_ms};
    status.last_lag = 0;
    status.last_lag_age_ms = std::max<std::int64_t>(1, pool.world().wall().ms - route.heard_ms);
    for (const kafka::TopicProgress& topic : route.topics) {
        until.ms = std::min(until.ms, topic.until_ms);
        if (!topic.hops.empty())
            *status.last_lag += std::max<std::int64_t>(0, topic.written - topic.hops.back().passed);
    }
    const Cluster& site = *topology.find_cluster(status.from);
    for (StatusFinding& one : status.findings)
        if (one.kind == FindingKind::kClusterUnreachable && one.subject == status.from)
            one.text = "no report since " + identity::to_utc_text({route.heard_ms}) +
                       hold_end_text(site, until) +
                       certificate_end_text(topology.find_domain(site.domain.value));
    co_await warn_of_outdated_site(pool, status, route, deadline);
    status.conclude();
}

bool judge_remote_site(
    const Topology& topology,
    const std::string& site,
    const boost::json::object& entry,
    LinkStatus& status
) {
    const auto verdict = link_health_named(text_of(entry, "verdict"));
    const boost::json::value* const connected = entry.if_contains("connected");
    // A status that the mirror has stored does not say whether it is connected.
    const bool is_apart =
        connected != nullptr
            ? *connected == false
            : verdict == LinkHealth::kStalled && status.last_lag_age_ms > to_ms(kSiteReportsWithin);
    const bool is_source = site == status.from;
    const bool has_own_fault =
        verdict == LinkHealth::kBroken ||
        verdict == (is_source ? LinkHealth::kTargetLost : LinkHealth::kSourceLost);
    // Only the active mirror of the target knows how the link stands.
    if (has_own_fault || !verdict || (is_source ? verdict == LinkHealth::kStandby : !is_apart))
        return true;
    const std::string details =
        first_finding(status.findings, FindingKind::kClusterUnreachable, site)->text;
    status.drop([&site](const StatusFinding& one) {
        return one.kind == FindingKind::kClusterUnreachable && one.subject == site;
    });
    if (is_apart) {
        const FindingKind fault = is_source ? FindingKind::kSourceLost : FindingKind::kTargetLost;
        status.add(
            {is_intermittent(topology, site) ? FindingKind::kSiteOffline : fault,
             site,
             site + " is offline: " + details}
        );
    } else if (verdict == LinkHealth::kLagging) {
        status.add({FindingKind::kLagging});
    }
    return !is_apart;
}

}  // namespace sealane::topology
