#include "topology/links/remote_status.hpp"

#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/link/link_notebook.hpp"
#include "common/link/stored_progress.hpp"
#include "common/masking/link_transforms.hpp"
#include "topology/model/identity_files.hpp"
#include "topology/model/name_sets.hpp"

namespace sealane::topology {
namespace {

constexpr Duration kDefaultMirrorHold = std::chrono::days(1);

std::optional<WallTime> end_of_hold(const Cluster& site, WallTime complete_until) {
    if (site.kind != ClusterKind::kSealane || complete_until.ms < 0) return std::nullopt;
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
    if (hold_ms > to_ms(std::chrono::years(100))) return std::nullopt;
    return WallTime{complete_until.ms + hold_ms};
}

std::optional<WallTime> end_of_link_certificate(const Domain* domain) {
    // Hosts that renew their own certificates have later ones than this machine.
    if (domain == nullptr || domain->renews_on_hosts) return std::nullopt;
    const auto pem = identity::read_pem_file(links_identity(*domain).certificate);
    const auto chain = pem ? identity::read_certificates(*pem) : fail(pem.error());
    return chain ? std::optional(chain->front().not_after) : std::nullopt;
}

// Returns false if it cannot tell, as on a machine that lacks the key.
runtime::Task<bool> hashes_differently(
    ClusterPool& pool, const Link& link, const kafka::RouteProgress& route, Instant deadline
) {
    if (!config::needs_hash_key(link.records)) co_return false;
    const Cluster& site = *pool.topology().find_cluster(link.from.value);
    masking::LinkTransforms transforms(
        pool.world(), {link.records, site.hash_key_file, site.schema_registry, {}}
    );
    client::LinkNotebook notebook(**pool.get(link.to.value), link.name.value);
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

}  // namespace

runtime::Task<Result<std::optional<RemoteSiteFacts>>> read_remote_source(PartRequest request) {
    const Topology& topology = request.pool.topology();
    const Link& link = request.link;
    const std::set links{request.name};
    SEALANE_CO_TRY(
        const auto stored, co_await client::read_progress(request.target(), links, request.deadline)
    );
    if (stored.at(request.name).routes.empty()) co_return std::nullopt;
    const kafka::RouteProgress& route = stored.at(request.name).routes.front();
    RemoteSiteFacts facts;
    facts.heard_at = {route.heard_ms};
    facts.age_ms = std::max<std::int64_t>(1, request.pool.world().wall().ms - route.heard_ms);
    WallTime until{route.listed_ms};
    for (const kafka::TopicProgress& topic : route.topics) {
        until.ms = std::min(until.ms, topic.until_ms);
        if (!topic.hops.empty())
            facts.lag += std::max<std::int64_t>(0, topic.written - topic.hops.back().passed);
    }
    const Cluster& site = *topology.find_cluster(link.from.value);
    facts.hold_ends = end_of_hold(site, until);
    facts.certificate_ends = end_of_link_certificate(topology.find_domain(site.domain.value));
    if (route.hops.empty()) co_return facts;
    const NameSet selected = NameSet::of(link.topics);
    facts.selects_other_topics =
        route.hops.back().selection !=
        client::selection_digest(selected.include, selected.exclude, link.naming());
    facts.applies_other_rules =
        co_await hashes_differently(request.pool, link, route, request.deadline);
    co_return facts;
}

}  // namespace sealane::topology
