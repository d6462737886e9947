#include "topology/judge/latent_risks.hpp"

#include "common/base/text.hpp"
#include "common/config/drill_topic.hpp"
#include "common/config/name_scope.hpp"
#include "topology/judge/failed_requests.hpp"
#include "topology/judge/mirror_findings.hpp"
#include "topology/judge/stored_state.hpp"
#include "topology/model/internal_topics.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using PairTopicIds = std::map<std::string, Uuid>;

// The pair's topics, and former ones that its link still binds.
Result<PairTopicIds> pair_topic_ids(
    Inquiry& inquiry,
    const Pair& pair,
    const Link& outward,
    const LinkStatus& link,
    const std::string& cluster
) {
    SEALANE_TRY(PairTopicIds ids, inquiry.part(&PairSiteSurvey::topics, outward, cluster));
    std::erase_if(ids, [&](const auto& entry) {
        return !selection_covers(pair.topics, entry.first) && !link.binds(entry.first);
    });
    return ids;
}

void compare_pair_topics(
    Inquiry& inquiry, const Pair& pair, const Link& outward, PairStatus& status
) {
    const LinkStatus& link = *status.link;
    const auto first = pair_topic_ids(inquiry, pair, outward, link, status.primary);
    const auto second = pair_topic_ids(inquiry, pair, outward, link, status.standby);
    if (!first || !second) {
        const Error& error = first ? second.error() : first.error();
        status.add(
            {FindingKind::kCheckFailed, "", "the topic IDs cannot be compared: " + error.to_string()
            }
        );
        return;
    }
    const auto& at_primary = *first;
    const auto& at_standby = *second;
    const auto unlisted = std::ranges::find_if(at_standby, [&](const auto& entry) {
        return !pair.topics.selects(entry.first) && config::scope_covers(link.scope, entry.first);
    });
    if (unlisted != at_standby.end())
        status.warnings.push_back(
            "the pair replicates topic " + unlisted->first +
            ", which this topology file does not select; the file is outdated or not yet applied"
        );
    const auto stray = std::ranges::find_if(at_standby, [&](const auto& entry) {
        const std::string& topic = entry.first;
        return !at_primary.contains(topic) && !link.binds(topic) && !link.drilled.contains(topic);
    });
    if (stray != at_standby.end() && link.role() == ClusterRole::kStandby && !link.rests &&
        !link.bound.empty() && link.is_comparable(stray->first))
        status.add(
            {FindingKind::kStaleCopy,
             stray->first,
             "topic " + stray->first + " exists only at the standby " + status.standby +
                 ", so the pair does not serve it; exclude it from the pair's topics, delete it "
                 "with "
                 "the only copy of its records, or switch over to " +
                 status.standby}
        );
    std::vector<std::string> different;
    for (const auto& [topic, id] : *first)
        if (second->contains(topic) && second->at(topic) != id && !config::is_drill_topic(topic))
            different.push_back(topic);
    if (different.empty()) return;
    const std::string others =
        different.size() == 1 ? "" : " (and " + std::to_string(different.size() - 1) + " more)";
    // No command can change an ID, and other clients follow all the same.
    status.warnings.push_back(
        "topic " + different.front() + others +
        " has different IDs on the two clusters; restart its franz-go clients after a switchover "
        "or failover"
    );
}

// Empty unless the link's target has the copy of a topic that has left the pair.
std::string dropped_copy_text(Inquiry& inquiry, const Link& link, const LinkStatus& state) {
    if (!inquiry.responds(link.to.value)) return "";
    const auto& advice = inquiry.part(&LinkSurvey::dropped_copy, link, state);
    return advice ? *advice : advice.error().in("the topics of " + link.to.value).to_string();
}

// Clusters know mirrors only by their IP addresses.
std::string mirror_hosts_advice(const Topology& topology, const std::string& domain) {
    std::string hosts;
    for (const MirrorProcess* mirror : topology.mirrors_of(domain))
        if (mirror->host) hosts += (hosts.empty() ? "" : " and ") + mirror->host->value;
    return hosts.empty()
               ? ""
               : "; check " + hosts + ", and see: " + SuggestedCommand{"topology plan"}.text();
}

void judge_spare_mirror(Inquiry& inquiry, const Link& inward, PairStatus& status) {
    const std::string& name = inward.to.value;
    const std::string domain(inquiry.topology().domain_of(name));
    if (inquiry.topology().mirrors_of(domain).size() < 2 || !inquiry.responds(name)) return;
    const auto& mirrors = inquiry.part(&PairSiteSurvey::mirrors, inward, name);
    if (mirrors && mirrors->size() >= 2) return;
    status.add(
        {FindingKind::kMirrorMissing,
         name,
         mirrors ? "domain " + domain + " lacks a mirror: " + mirrors_text(*mirrors) +
                       mirror_hosts_advice(inquiry.topology(), domain)
                 : name + " has not reported its mirrors: " + mirrors.error().to_string()}
    );
}

// What the brokers of one cluster know about themselves and their mirrors.
struct SiteRisks {
    std::string cluster;
    std::map<BrokerId, kafka::MirrorLeaseResponse> brokers = {};
    std::optional<Error> error = {};  // why a broker is missing; a TLS failure comes first
};

SiteRisks risks_of_site(Inquiry& inquiry, const Link& outward, const std::string& cluster) {
    if (const Error* const silence = inquiry.survey().silence(cluster))
        return {cluster, {}, *silence};
    const auto& brokers = inquiry.part(&PairSiteSurvey::risks, outward, cluster);
    if (!brokers) return {cluster, {}, brokers.error()};
    SiteRisks site{cluster};
    for (const auto& [id, response] : *brokers) {
        if (response) {
            site.brokers[id] = *response;
        } else if (!site.error || response.error().code() == ErrorCode::kTlsFailed) {
            site.error = response.error();
        }
    }
    return site;
}

Result<std::string> expiring_certificate_at(
    Inquiry& inquiry, const Link& outward, const SiteRisks& site
) {
    for (const auto& [id, broker] : site.brokers) {
        if (!broker.expiring_certificate.empty())
            return concat(broker.expiring_certificate, " (broker ", id.value, ")");
        for (const kafka::MirrorHeartbeat& mirror : broker.mirrors)
            if (!mirror.expiring_certificate.empty())
                return concat(mirror.expiring_certificate, " (the mirror on ", mirror.host, ")");
    }
    // The operator's copies also cover the processes that do not respond.
    return inquiry.part(&PairSiteSurvey::expiring_local_certificate, outward, site.cluster);
}

// Leaves out the brokers that do not respond to the operator either, and the other sites' mirrors
// while a cluster is down.
void add_unreachable_peers(const SiteRisks& site, bool both_respond, PairProtection& status) {
    std::map<std::string, std::set<std::string>> by_host;
    bool has_spare = false;
    for (const auto& [id, broker] : site.brokers) {
        for (const kafka::MirrorHeartbeat& mirror : broker.mirrors) {
            has_spare =
                has_spare || (mirror.unreachable.empty() && mirror.unreachable_mirrors.empty());
            for (const BrokerId other : mirror.unreachable)
                if (site.brokers.contains(other))
                    by_host[mirror.host].insert(concat(site.cluster, "-", other.value));
            if (!both_respond) continue;
            for (const std::string& address : mirror.unreachable_mirrors)
                by_host[mirror.host].insert("the mirror at " + address);
        }
    }
    for (const auto& [host, peers] : by_host) {
        std::string names;
        for (const std::string& peer : peers) names += (names.empty() ? "" : ", ") + peer;
        status.add(
            {FindingKind::kPeerUnreachable,
             "",
             "at " + site.cluster + ", the mirror on " + host + " cannot reach " + names +
                 "; check both ends and the network" +
                 (has_spare
                      ? ". If the other end runs, stop this mirror so that another mirror of " +
                            site.cluster + " takes over"
                      : "")}
        );
    }
}

void judge_certificates(
    Inquiry& inquiry, const Link& outward, const SiteRisks& site, PairStatus& status
) {
    const Result<std::string> expiring = expiring_certificate_at(inquiry, outward, site);
    if (!expiring)
        return status.add(
            failed_check("a certificate of " + site.cluster + " expires", expiring.error())
        );
    if (expiring->empty()) return;
    status.add(
        {FindingKind::kCertificateExpiring,
         site.cluster,
         "at " + site.cluster + ", the certificate " + *expiring +
             "; to renew a certificate, use sealane domain issue, and run: " +
             SuggestedCommand{"topology apply"}.text()}
    );
}

void judge_pair_listener(
    Inquiry& inquiry, const Link& outward, const SiteRisks& site, PairStatus& status
) {
    // Any other problem may be the reason why a broker has not responded.
    if (site.error && status.problems.empty())
        status.add(failed_check(
            "the certificates and mirrors of " + site.cluster + " are in order", *site.error
        ));
    if (site.brokers.empty()) return;
    const auto& problem = inquiry.part(&PairSiteSurvey::listener_problem, outward, site.cluster);
    if (!problem)
        return status.add(failed_check("clients can connect to " + site.cluster, problem.error()));
    if (!problem->empty()) status.add({FindingKind::kCertificateExpiring, "", *problem});
}

// The status names silent brokers and missing mirrors of the pair's own clusters elsewhere.
void add_witness_risks(const Topology& topology, const SiteRisks& witness, PairProtection& status) {
    // The pair does not need the operator to reach the witness. But after a certificate has
    // expired, the witness works only as long as its mirror's connections last.
    if (witness.error)
        status.add(
            {witness.error->code() == ErrorCode::kTlsFailed ? FindingKind::kCertificateExpiring
                                                            : FindingKind::kWitnessUnreachable,
             witness.cluster,
             "the certificates and mirrors of witness " + witness.cluster +
                 " cannot be checked: " + witness.error->to_string()}
        );
    std::map<std::int64_t, std::string> hosts;
    for (const auto& [id, broker] : witness.brokers)
        for (const kafka::MirrorHeartbeat& mirror : broker.mirrors) hosts[mirror.id] = mirror.host;
    const std::string domain(topology.domain_of(witness.cluster));
    if (hosts.size() == 1 && topology.mirrors_of(domain).size() > 1)
        status.add(
            {FindingKind::kMirrorMissing,
             witness.cluster,
             "domain " + domain + " lacks a mirror: only the one on " + hosts.begin()->second +
                 " reports to witness " + witness.cluster}
        );
}

// A primary without any lease may be handing over, and the status names that expiry elsewhere.
bool lacks_witness_lease(const SiteRisks& primary) {
    return !primary.brokers.empty() && std::ranges::all_of(primary.brokers, [](const auto& entry) {
        return entry.second.terms.witnessed && entry.second.witness_left_ms == 0 &&
               entry.second.target_left_ms > 0;
    });
}

void judge_site_risks(Inquiry& inquiry, const Pair& pair, const Link& outward, PairStatus& status) {
    const SiteRisks source = risks_of_site(inquiry, outward, status.primary);
    const SiteRisks standby = risks_of_site(inquiry, outward, status.standby);
    const bool both_respond = !source.brokers.empty() && !standby.brokers.empty();
    for (const SiteRisks* site : {&source, &standby}) {
        add_unreachable_peers(*site, both_respond, status);
        judge_certificates(inquiry, outward, *site, status);
    }
    for (const SiteRisks* site : {&source, &standby})
        judge_pair_listener(inquiry, outward, *site, status);
    if (!pair.witness) return;
    const SiteRisks witness = risks_of_site(inquiry, outward, pair.witness->value);
    add_unreachable_peers(witness, both_respond, status);
    judge_certificates(inquiry, outward, witness, status);
    add_witness_risks(inquiry.topology(), witness, status);
    if (lacks_witness_lease(source))
        status.add(
            {FindingKind::kNoWitnessContact,
             "",
             source.cluster + " has no lease from witness " + witness.cluster +
                 ", so it cannot hand over, and writes stop if " + standby.cluster +
                 " is lost; check that the mirrors of " + source.cluster +
                 " reach the witness, and see: " +
                 SuggestedCommand{"status", {witness.cluster}}.text()}
        );
}

void compare_pair_settings(Inquiry& inquiry, const Link& outward, PairStatus& status) {
    const auto& primary = inquiry.part(&PairSiteSurvey::settings, outward, status.primary);
    const auto& standby = inquiry.part(&PairSiteSurvey::settings, outward, status.standby);
    if (!primary || !standby) {
        const Error& error = primary ? standby.error() : primary.error();
        status.add(
            {FindingKind::kOtherWarning,
             "",
             "the brokers' settings cannot be compared: " + error.to_string()}
        );
        return;
    }
    for (StatusFinding& one : judge_pair_settings(status.pair, *primary, *standby))
        status.add(std::move(one));
}

}  // namespace

void judge_latent_risks(
    Inquiry& inquiry, const PairDirection& direction, const PairFacts& facts, PairStatus& status
) {
    const Pair& pair = *inquiry.topology().find_pair(status.pair);
    const auto link_from = [&](std::size_t side) -> const Link& {
        return *inquiry.topology().find_link(pair.links.at(side).value);
    };
    const Link& outward = link_from(direction.primary);
    const Link& inward = link_from(1 - direction.primary);
    const bool both_respond = inquiry.responds(status.primary) && inquiry.responds(status.standby);
    if (both_respond) compare_pair_topics(inquiry, pair, outward, status);
    if (std::string text = dropped_copy_text(inquiry, outward, *status.link); !text.empty())
        status.add(
            {status.link->target_follows() ? FindingKind::kStaleCopy : FindingKind::kOtherWarning,
             "",
             std::move(text)}
        );
    if (const auto taken = replica_state(inquiry, inward); taken && direction.has_moved)
        if (std::string text = dropped_copy_text(inquiry, inward, *taken); !text.empty())
            status.warnings.push_back(std::move(text));
    // The mirrors of a domain are the members of a group, which a cluster that cannot commit may
    // have lost while they run.
    for (const std::size_t side : {0U, 1U})
        if (!facts.is_impaired.at(side)) judge_spare_mirror(inquiry, link_from(1 - side), status);
    judge_site_risks(inquiry, pair, outward, status);
    if (both_respond && !status.has(FindingKind::kBrokerNotReady))
        compare_pair_settings(inquiry, outward, status);
}

}  // namespace sealane::topology
