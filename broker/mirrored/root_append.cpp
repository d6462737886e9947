#include "broker/mirrored/root_append.hpp"

#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

bool has_offered(const LinkState& link, const kafka::RootState& root, const std::string& topic) {
    return std::ranges::any_of(root.paths, [&](const kafka::RootPath& path) {
        const kafka::MirrorLinkTopic pin{path.source.topic_name, path.source.topic_id, topic};
        return path.source.cluster_id == link.source_cluster_id &&
               std::ranges::count(link.topics, pin) > 0;
    });
}

Error waits_for_path(const kafka::RootState& root, Offset to, const std::string& link) {
    const TopicPartition partition{root.origin.topic_name, root.origin.partition_index};
    return Error(
        ErrorCode::kOffsetNotAvailable,
        concat(
            "waiting for link ",
            link,
            " to deliver offsets ",
            root.next.value,
            " to ",
            to.value - 1,
            " of ",
            partition.to_string(),
            " from cluster ",
            root.origin.cluster_id,
            ", which this link's source lacks; restore that link, or set on_gap: ledger on this "
            "one to continue without them"
        )
    );
}

}  // namespace

bool needs_root_plan(Partition& partition, const kafka::MirrorAppendRequest::Partition& asked) {
    auto* const index = partition.state<OriginIndex>();
    if (index == nullptr) return false;
    const auto has_root = [](const auto& run) { return run.root.is_set(); };
    if (!index->waits() &&
        (index->roots().has_relayed() || std::ranges::any_of(asked.runs, has_root)))
        index->waits().emplace();
    return index->waits().has_value();
}

Result<RootPlan> plan_aggregate_append(
    MirrorServices& mirror,
    Partition& partition,
    const kafka::MirrorAppendRequest& request,
    const kafka::MirrorAppendRequest::Partition& asked
) {
    OriginIndex& index = *partition.state<OriginIndex>();
    if (asked.runs.empty() ||
        !index.continues(asked.origin, asked.runs.front().expected_source_offset))
        return RootPlan{asked, {}};
    const auto may_skip = [&](const kafka::RootState& root, Offset to) -> Status {
        std::vector<PathWaits::OtherPath> others;
        for (const std::string& name : request.other_paths) {
            const LinkState* const link = mirror.table().find(name);
            others.push_back(
                {name, link != nullptr && has_offered(*link, root, partition.id().topic)}
            );
        }
        const PathWaits::Skip skip{request.link_name, root.origin, to, request.accepts_gaps};
        const auto awaited =
            index.waits()->awaited_link(skip, others, index.roots(), mirror.broker.world.now());
        return awaited ? fail(waits_for_path(root, to, *awaited)) : Status{};
    };
    return plan_by_roots(index.roots(), asked, {partition.config().cleanup_compact, may_skip});
}

}  // namespace sealane::broker
