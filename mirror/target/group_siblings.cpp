// GroupKeeper: where groups resume at a target that has the source's records from the same roots.
// That holds for sibling aggregates, and for clusters that replicate a topic to each other.

#include "common/base/coverage_marks.hpp"
#include "common/base/mutants.hpp"
#include "common/client/admin.hpp"
#include "common/client/group_request.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/link/sibling_places.hpp"
#include "common/runtime/at_once.hpp"
#include "mirror/link/topic_settings.hpp"
#include "mirror/target/group_keeper.hpp"

namespace sealane::mirror {

using runtime::Task;

Topics GroupKeeper::on_sibling_topics(const Topics& report) {
    compacted_.clear();
    for (const Topics::Topic& topic : report.topics)
        if (compacts(topic.configs)) compacted_.insert(topic.name);
    std::erase_if(merged_topics_, [this](const std::string& topic) {
        return !compacted_.contains(topic);
    });
    return {{}, report.topics.empty() && report.has_others};
}

Task<void> GroupKeeper::find_sibling_places() {
    std::map<TopicPartition, Some> by_target;
    // The source side reports why a commit has no roots.
    for (auto& [group, offsets] : compared_)
        for (Compared& one : offsets)
            if (one.source.roots) by_target[one.target].push_back(&one);
    std::vector<Some> partitions;
    for (auto& [target, all] : by_target) partitions.push_back(std::move(all));
    co_await runtime::for_each_at_once<Some>(
        board_.world(),
        std::move(partitions),
        [this](Some all) { return place_in_sibling(std::move(all)); },
        client::kRootQueriesAtOnce
    );
}

Task<void> GroupKeeper::place_in_sibling(Some all) {
    const TopicPartition& target = all.front()->target;
    std::vector<kafka::RootReader> readers;
    for (const Compared* one : all) {
        readers.push_back({*one->source.roots, one->there ? one->there->offset : Offset(0)});
        // One of the roots is the source's partition itself.
        if (one->source.roots->size() > 2) merged_topics_.insert(one->source.which.source.topic);
    }
    const auto places =
        co_await client::places_in_sibling(board_.context.cluster, target, std::move(readers));
    for (std::size_t i = 0; i < all.size(); ++i) {
        if (!places) {
            unplaced_.emplace(all[i]->source.which.group, places.error().in(target.to_string()));
            continue;
        }
        const client::SiblingPlace& found = (*places)[i];
        GroupSync::Place& place = all[i]->place.emplace();
        place.offset = found.onward;
        place.by_roots = found.by_roots;
        place.arrived = !found.is_at_end || found.reread_from.at(found.onward) == 0;
        all[i]->reread_from = found.reread_from;
    }
}

Task<bool> GroupKeeper::remove_early_members(const std::string& group) {
    const auto is_first = [](const Compared& one) { return one.commit && !one.there; };
    if (kind_of(group) != client::GroupKind::kConsumer || SEALANE_MUTANT("early-member-stays") ||
        std::ranges::none_of(compared_.at(group), is_first))
        co_return false;
    client::ClusterClient& cluster = board_.context.cluster;
    const client::GroupCall call{target_group(group), board_.world().now() + kPatience};
    const auto described =
        co_await client::Admin(cluster).describe_group(call.group, call.deadline);
    if (!described || described->members.empty()) co_return false;
    kafka::LeaveGroupRequest request;
    request.group_id = call.group;
    for (const auto& member : described->members)
        request.members.push_back({member.member_id, member.group_instance_id, std::nullopt});
    const auto error_in = [](const kafka::LeaveGroupResponse& one) { return one.error_code; };
    const auto left = co_await client::send_to_coordinator(cluster, call, request, error_in);
    if (!left || left->error_code != ErrorCode::kNone) co_return false;
    SEALANE_MARK("early-member-removed");
    board_.world()
        .log("mirror.groups")
        .info(
            "members joined before their offsets had arrived, and must rejoin",
            {{"link", board_.context.half.link}, {"group", call.group}}
        );
    co_return true;
}

// The origin maps of two active clusters hold a group back at the first record of a third one.
Task<void> GroupKeeper::advance_by_roots(Some all) {
    std::erase_if(all, [](const Compared* one) {
        return !one->source.roots || !one->place || one->place->offset >= one->read_end;
    });
    if (all.empty()) co_return;
    std::vector<kafka::RootReader> readers;
    for (const Compared* one : all) readers.push_back({*one->source.roots});
    const auto places = co_await client::places_in_sibling(
        board_.context.cluster, all.front()->target, std::move(readers)
    );
    for (std::size_t i = 0; places && i < all.size(); ++i)
        all[i]->place->offset = std::max(all[i]->place->offset, (*places)[i].by_roots);
}

}  // namespace sealane::mirror
