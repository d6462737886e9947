#include "topology/judge/former_copies.hpp"

#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

// The copies at a cluster that no link updates any more, each with the name of its former link.
// `source_id` is the cluster that has the originals.
std::vector<std::pair<std::string, kafka::MirrorLinkTopic>> former_copies_at(
    Inquiry& inquiry, const Text& cluster, const std::string& source_id
) {
    std::vector<std::pair<std::string, kafka::MirrorLinkTopic>> copies;
    const Result<ClusterRoles>& roles = inquiry.roles(cluster.value);
    if (!roles) return copies;
    for (const ClusterRoles::Link& former : roles->links) {
        if (former.kind != kafka::kReplicaLink || former.source_cluster_id != source_id ||
            !kafka::follows_source(former.state))
            continue;
        for (const kafka::MirrorLinkTopic& topic : former.topics)
            if (scope_has_dropped(former.scope, topic.source_topic))
                copies.emplace_back(former.name, topic);
    }
    return copies;
}

}  // namespace

void advise_on_former_copies(
    Inquiry& inquiry, const Link& link, const LinkTopicFacts& facts, LinkStatus& status
) {
    if (link.has_kafka() || !link.common_pair().empty() || !status.has(FindingKind::kTopicExists))
        return;
    for (const auto& [former, copy] : former_copies_at(inquiry, link.to, facts.source_cluster_id)) {
        // The copy may have the only records of a topic that was recreated at the source.
        const auto original = facts.at_source.find(copy.source_topic);
        if (original == facts.at_source.end() || original->second != copy.source_topic_id) continue;
        for (StatusFinding& one : status.findings) {
            if (one.kind != FindingKind::kTopicExists || one.subject != copy.source_topic) continue;
            one.remedy =
                SuggestedCommand{"topic delete", {copy.target_topic}, {{"cluster", status.to}}};
            one.text += concat(
                ", which is the outdated copy of link ",
                former,
                "; to replicate the topic again, run: ",
                one.remedy->text()
            );
        }
    }
    status.conclude();
}

bool reads_former_copy(Inquiry& inquiry, const Link& link, const LinkStatus& status) {
    if (link.has_kafka() || !link.common_pair().empty() || !status.bound.empty()) return false;
    const Result<ClusterRoles>& target = inquiry.roles(status.to);
    const auto is_selected = [&link](const auto& copy) {
        return link.topics.selects(copy.second.target_topic);
    };
    return target && std::ranges::any_of(
                         former_copies_at(inquiry, link.from, target->cluster_id), is_selected
                     );
}

}  // namespace sealane::topology
