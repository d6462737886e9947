// TopicKeeper: what an aggregate link refuses until `sealane link renew`, and what it forgets then.

#include "common/base/mutants.hpp"
#include "common/link/cloned_site.hpp"
#include "common/link/link_advice.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/other_sites.hpp"
#include "mirror/target/topic_keeper.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {
namespace {

// Each new link reads the positions of all these, so their cost grows with the square of a fleet.
constexpr std::size_t kMostComparedSites = 100;

// The links of which this link's source may be a clone, by name.
std::map<std::string, const HalfConfig*> compared_site_links(const HalfContext& context) {
    std::map<std::string, const HalfConfig*> links;
    if (context.half.kind != LinkKind::kAggregate || SEALANE_MUTANT("clone-reaches-kafka"))
        return links;
    for (const HalfConfig& other : context.config.halves)
        if (links.size() < kMostComparedSites && may_be_other_site(context.half, other))
            links.emplace(other.link, &other);
    return links;
}

}  // namespace

// A new link epoch leaves every topic without a cause, and not ready.
void TopicKeeper::forget_released(const Topics& told) {
    if (board_.context.half.kind != LinkKind::kAggregate) return;
    std::set<std::string> released;
    for (const auto& [name, topic] : board_.topics)
        if (!topic.ready && !topic.cause) released.insert(name);
    for (const Topics::Topic& topic : told.topics) released.erase(topic.name);
    for (const kafka::MirrorLinkTopic& pinned : board_.registered.topics)
        released.erase(pinned.source_topic);
    for (const std::string& name : released) {
        if (board_.foreign != nullptr && board_.foreign->carried_id(name, target_of(name)))
            continue;
        if (forget_copies(name)) board_.topics.erase(name);
    }
}

void TopicKeeper::note_renewed_partitions(const Topics& told) {
    for (const Topics::Topic& topic : told.topics) {
        const auto found = board_.topics.find(topic.name);
        if (found == board_.topics.end()) continue;
        CarriedTopic& carried = found->second;
        const bool is_first = std::exchange(carried.awaits_listing, false);
        if (topic.partition_count >= carried.partition_count) {
            carried.renewed_partitions.reset();
        } else if (is_first) {
            carried.renewed_partitions = topic.partition_count;
        }
    }
}

bool TopicKeeper::forget_lost_partitions(const Topics::Topic& topic) {
    if (board_.context.half.kind != LinkKind::kAggregate) return true;
    const CarriedTopic& carried = board_.topics.at(topic.name);
    if (carried.ready && carried.renewed_partitions != topic.partition_count) return true;
    while (true) {
        const auto lost =
            board_.copies.lower_bound({topic.name, PartitionId(topic.partition_count)});
        if (lost == board_.copies.end() || lost->first.first != topic.name) return true;
        if (!forget_copy(lost)) return false;
    }
}

runtime::Task<Status> TopicKeeper::find_former_links(const std::vector<Topics::Topic>& wanted) {
    client::ClusterClient& cluster = board_.context.cluster;
    const auto may_be_renamed = [&](const Topics::Topic& topic) {
        const auto known = board_.topics.find(topic.name);
        if (known != board_.topics.end() && known->second.ready) return false;
        const std::string target = target_of(topic.name);
        return cluster.metadata().topic(target) != nullptr &&
               !board_.foreign->carried_id(topic.name, target);
    };
    if (former_ || std::ranges::none_of(wanted, may_be_renamed)) co_return Status{};
    const auto sites = compared_site_links(board_.context);
    std::set<std::string> current{board_.context.half.link};
    for (const HalfConfig& half : board_.context.config.halves)
        if (!sites.contains(half.link)) current.insert(half.link);
    SEALANE_CO_TRY(
        former_,
        co_await client::read_former_positions(cluster, std::move(current), kForeignPatience)
    );
    // The configuration may have been reloaded meanwhile.
    const auto present = compared_site_links(board_.context);
    std::erase_if(*former_, [&](const client::FormerPosition& one) {
        if (one.origin.cluster_id != board_.source_cluster_id) return true;
        // A link keeps its positions of a topic that has moved to another link.
        const auto site = present.find(one.link);
        return site != present.end() &&
               !NameFilter(site->second->topics_include, site->second->topics_exclude)
                    .takes(one.origin.topic_name);
    });
    co_return Status{};
}

bool TopicKeeper::stop_if_renamed(CarriedTopic& topic) {
    const client::MetadataCache& target = board_.context.cluster.metadata();
    const client::TopicInfo* const copy = target.topic(topic.target);
    if (!former_ || copy == nullptr) return false;
    const auto former = std::ranges::find_if(*former_, [&](const client::FormerPosition& one) {
        return one.origin.topic_name == topic.source && one.origin.topic_id == topic.id &&
               one.position.target_topic == topic.target &&
               one.position.target_topic_id == copy->id &&
               target.topic(kafka::positions_topic_of(one.link)) != nullptr;
    });
    if (former == former_->end()) return false;
    if (compared_site_links(board_.context).contains(former->link)) {
        const Error why = client::cloned_site_error(board_.context.half.link, former->link);
        stop_topic(topic, Cause::kTargetRefused, why.detail());
        return true;
    }
    stop_topic(
        topic,
        Cause::kTargetRefused,
        "link " + former->link +
            " has replicated this topic, so its records would be duplicated. Give this link "
            "`name: " +
            former->link + "` again, or, " + client::renewal_advice(board_.context.half.link)
    );
    return true;
}

}  // namespace sealane::mirror
