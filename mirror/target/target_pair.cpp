#include "mirror/target/target_pair.hpp"

#include "common/link/pair_of_clusters.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/target/target_leaders.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

Task<Status> TargetPair::look() {
    const HalfConfig& half = board_.context.half;
    SEALANE_CO_TRY(
        auto links,
        co_await board_.context.cluster.send_any(
            kafka::MirrorLinksRequest{}, board_.world().now() + kPatience
        )
    );
    if (links.error_code != ErrorCode::kNone) co_return fail(links.error_code, "listing its links");
    const bool is_same_cluster = std::exchange(cluster_id_, links.cluster_id) == links.cluster_id;
    client::FarLinks far{half.target_far_links};
    if (!far.names.empty() && half.cluster == half.target_pair.back())
        far.side = failover::FarSide::kFar;
    const client::PairOfClusters pair(std::move(links), half.target_links, far);
    const failover::Standing standing = pair.standing(!half.is_for_second_target());
    here_ = {standing.authority + 1, standing.is_primary};
    if (!is_same_cluster) first_welcome_.reset();
    co_return Status{};
}

void TargetPair::on_welcome(const Welcome& welcome) {
    other_ = welcome.other_target;
    source_cluster_ids_ = welcome.source_cluster_ids;
    source_topic_ids_ = {welcome.source_topic_ids.begin(), welcome.source_topic_ids.end()};
    if (!first_welcome_) first_welcome_ = board_.world().now();
}

TargetRole TargetPair::role() const {
    const Instant now = board_.world().now();
    const bool has_topics = !board_.known.topics.empty() || !board_.topics.empty();
    return role_of({here_, other_, has_topics, now - first_welcome_.value_or(now)});
}

std::string TargetPair::why_idle() const {
    const HalfConfig& half = board_.context.half;
    std::string others;
    for (const std::string& name : half.other_targets())
        others += (others.empty() ? "" : " or ") + name;
    switch (role()) {
        case TargetRole::kPrimary:
            return {};
        case TargetRole::kStandby:
            return "idle: " + half.cluster + " is not the primary";
        case TargetRole::kSuperseded:
            return "idle: " + others + " has taken over from " + half.cluster;
        case TargetRole::kUndecided:
            return "waiting to hear whether " + others + " is the primary";
    }
    return {};
}

// Before the first failover no other cluster can have appended for the link.
bool TargetPair::must_adopt() const {
    return here_.reign > 1 && failover::replaces_period(here_.reign, board_.known.target_authority);
}

// The origins may name a member of the source pair that was rebuilt before this cluster first met
// the link. Only their topic IDs identify them then.
void TargetPair::drop_other_sources(std::vector<PartitionOrigins>& partitions) const {
    const auto names_source = [this](const auto& position) {
        return std::ranges::count(source_cluster_ids_, position.origin.cluster_id) > 0;
    };
    const bool is_named = std::ranges::any_of(partitions, [&](const PartitionOrigins& partition) {
        return std::ranges::any_of(partition.origins, names_source);
    });
    for (PartitionOrigins& partition : partitions)
        std::erase_if(partition.origins, [&](const auto& position) {
            return is_named ? !names_source(position)
                            : !source_topic_ids_.contains(position.origin.topic_id);
        });
}

Task<Result<TargetPair::Origins>> TargetPair::read_origins() {
    const HalfConfig& half = board_.context.half;
    const Instant deadline = board_.world().now() + kPatience;
    std::vector<std::string> patterns;
    patterns.reserve(half.topics_include.size());
    for (const std::string& pattern : half.topics_include)
        patterns.push_back(config::TopicNaming({}, half.target_topic).target_of(pattern));
    for (const config::RenameRule& rule : half.renames) patterns.push_back(rule.to);
    const NameFilter targets(std::move(patterns), {});
    const NameFilter sources(half.topics_include, half.topics_exclude);
    client::Admin admin(board_.context.cluster);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(deadline));
    std::set<TopicPartition> asked;
    for (const client::TopicInfo& topic : topics)
        if (!topic.internal && targets.takes(topic.name))
            for (const client::PartitionInfo& partition : topic.partitions)
                asked.insert({topic.name, partition.id});
    TargetPositions positions = co_await ask_target_positions(board_, asked, deadline);
    Origins found;
    for (const TopicPartition& partition : asked) {
        const auto answer = positions.partitions.find(partition);
        if (answer == positions.partitions.end() || answer->second.error_code != ErrorCode::kNone) {
            found.incomplete = Error(
                ErrorCode::kLeaderNotAvailable,
                "the origins of " + partition.to_string() + " cannot be read yet"
            );
            continue;
        }
        std::erase_if(answer->second.origins, [&](const auto& position) {
            const kafka::MirrorOrigin& origin = position.origin;
            return !sources.takes(origin.topic_name) ||
                   half.target_topic_of(origin.topic_name) != partition.topic;
        });
        found.partitions.push_back({partition, std::move(answer->second.origins)});
    }
    drop_other_sources(found.partitions);
    co_return found;
}

Task<Status> TargetPair::adopt() {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = board_.context.half.link;
    request.kind = kafka::kAggregateLink;
    request.target_authority = here_.reign;
    SEALANE_CO_TRY(const Origins origins, co_await read_origins());
    if (origins.incomplete) co_return fail(*origins.incomplete);
    OriginBindings bindings = bindings_in(origins.partitions);
    request.source_cluster_id =
        bindings.topics.empty() ? board_.source_cluster_id : bindings.source_cluster_id;
    request.topics = std::move(bindings.topics);
    SEALANE_CO_TRY(
        const auto answer,
        co_await board_.context.cluster.send_any(request, board_.world().now() + kPatience)
    );
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(""));
    co_return Status{};
}

Task<Result<std::vector<StoredTo>>> TargetPair::stored() {
    SEALANE_CO_TRY(const Origins origins, co_await read_origins());
    std::vector<StoredTo> stored;
    for (const PartitionOrigins& partition : origins.partitions)
        for (const auto& position : partition.origins)
            stored.push_back({position.origin, position.next_source_offset});
    co_return stored;
}

}  // namespace sealane::mirror
