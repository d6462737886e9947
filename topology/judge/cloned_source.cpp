#include "topology/judge/cloned_source.hpp"

#include "common/link/cloned_site.hpp"
#include "topology/judge/failed_requests.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

bool reads_other_site(const Link& other, const Link& link) {
    return !other.or_from && other.from != link.from.value;
}

bool shares_an_origin(
    const ClusterRoles::Link& other, const Link& link, const LinkTopicFacts& source
) {
    const config::TopicNaming naming = link.naming();
    return std::ranges::any_of(source.at_source, [&](const auto& topic) {
        const kafka::MirrorLinkTopic pin{topic.first, topic.second, naming.target_of(topic.first)};
        return client::has_same_origin(other, source.source_cluster_id, pin);
    });
}

}  // namespace

bool may_have_cloned_source(const Topology& topology, const Link& link, const LinkStatus& status) {
    return link.kind == LinkKind::kAggregate && !link.or_from && !status.kept &&
           std::ranges::any_of(topology.links, [&link](const Link& other) {
               return reads_other_site(other, link);
           });
}

Status check_source_is_no_clone(
    const Topology& topology,
    const Link& link,
    const LinkTopicFacts& source,
    const ClusterRoles& target
) {
    for (const ClusterRoles::Link& known : target.links) {
        if (known.source_cluster_id != source.source_cluster_id) continue;
        const Link* const other = topology.find_link(known.name);
        if (other != nullptr && reads_other_site(*other, link) &&
            (link.dial == config::Dial::kSource || shares_an_origin(known, link, source)))
            return fail(client::cloned_site_error(link.name.value, known.name));
    }
    return {};
}

void judge_cloned_source(
    Inquiry& inquiry, const Link& link, const LinkTopicFacts& source, LinkStatus& status
) {
    const SuggestedCommand renewal{"link renew", {status.link}};
    const auto advises_renewal = [&renewal](const StatusFinding& one) {
        return one.is_fault() && one.remedy == renewal;
    };
    if (std::ranges::none_of(status.findings, advises_renewal) ||
        !may_have_cloned_source(inquiry.topology(), link, status))
        return;
    const Result<ClusterRoles>& roles = inquiry.roles(status.to);
    if (!roles)
        return status.add(
            unchecked_warning("another site has the cluster ID of " + status.from, roles.error())
        );
    const Status checked = check_source_is_no_clone(inquiry.topology(), link, source, *roles);
    if (checked) return;
    status.drop(advises_renewal);
    status.add(
        {FindingKind::kSourceCloned,
         status.from,
         checked.error().detail() + ". Check first that the bootstrap address of " + status.from +
             " does not lead to the other site"}
    );
}

}  // namespace sealane::topology
