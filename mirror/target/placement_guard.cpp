#include "mirror/target/placement_guard.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/root_queries.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

// Other links add roots too. Reading them for each new root would cost too much in a large fleet.
constexpr Duration kKnownRootsLifetime = 60s;
constexpr Duration kPartlyKnownRootsLifetime = 5s;

bool is_relayed_run(const kafka::MirrorAppendRequest::Run& run) {
    return run.root.is_set() && run.root != kafka::RootRun::none();
}

Error invisible_target_error(const std::string& topic) {
    return {ErrorCode::kLeaderNotAvailable, "topic " + topic + " is not visible"};
}

std::string moved_root_text(
    const kafka::MirrorOrigin& root, const TopicPartition& held, const std::string& cluster
) {
    return concat(root.topic_name, "-", root.partition_index.value, " of cluster ") +
           concat(root.cluster_id, " is in ", held.to_string(), " at ", cluster) +
           ", but the source has spread it differently, which would duplicate or reorder its "
           "records; give the site's link the `partitions` with which they first arrived, with the "
           "partition count of that time as `spread_over`, and rebuild the source. Or delete " +
           concat(held.topic, " at ", cluster) +
           ", which loses any records that its sources no longer have";
}

}  // namespace

// A source that was rebuilt or restored continues only after a renewal has raised the epoch.
bool PlacementGuard::is_current(const KnownRoots& known, const std::string& topic) const {
    const client::TopicInfo* const target = board_.context.cluster.metadata().topic(topic);
    return target != nullptr && known.topic_id == target->id &&
           known.link_epoch == board_.link_epoch;
}

bool PlacementGuard::is_due(const std::string& topic, const Part& part) const {
    if (SEALANE_MUTANT("unguarded-placement")) return false;
    const auto known = topics_.find(topic);
    const bool applies = known != topics_.end() && is_current(*known->second, topic);
    return std::ranges::any_of(part.runs, [&](const kafka::MirrorAppendRequest::Run& run) {
        if (!is_relayed_run(run)) return false;
        if (!applies) return true;
        const auto holders = known->second->holders.find(run.root.origin);
        return holders == known->second->holders.end() ||
               !holders->second.contains(part.partition_index);
    });
}

Task<Status> PlacementGuard::admit(std::string topic, const Part& part) {
    if (!topics_.contains(topic)) {
        forget_deleted_topics();
        topics_.emplace(topic, std::make_shared<KnownRoots>(board_.world().waits()));
    }
    const std::shared_ptr<KnownRoots> in_use = topics_.at(topic);
    KnownRoots& known = *in_use;
    if (!is_current(known, topic)) SEALANE_CO_CHECK(co_await forget_outdated(known, topic));
    const TopicPartition id{topic, part.partition_index};
    SEALANE_CO_CHECK(co_await read_partition(known, id));
    if (!is_due(topic, part)) co_return Status{};
    const auto turn = co_await known.reading.take();
    const client::TopicInfo* const target = board_.context.cluster.metadata().topic(topic);
    if (target == nullptr) co_return fail(invisible_target_error(topic));
    if (board_.world().now() >= known.expires) co_await read_topic(known, *target);
    for (const kafka::MirrorAppendRequest::Run& run : part.runs)
        if (is_relayed_run(run)) SEALANE_CO_CHECK(admit_root(known, id, run.root));
    co_return Status{};
}

// It looks only when the entries have doubled, so that a link of many topics starts in linear time.
void PlacementGuard::forget_deleted_topics() {
    if (topics_.size() < 2 * kept_topics_) return;
    std::set<std::string_view> targets;
    for (const auto& [source, topic] : board_.topics)
        if (!topic.cause) targets.insert(topic.target);
    std::erase_if(topics_, [&targets](const auto& one) { return !targets.contains(one.first); });
    kept_topics_ = topics_.size();
}

// It waits for a reading of the topic, which would otherwise count as complete.
Task<Status> PlacementGuard::forget_outdated(KnownRoots& known, std::string topic) {
    const auto turn = co_await known.reading.take();
    const client::TopicInfo* const target = board_.context.cluster.metadata().topic(topic);
    if (target == nullptr) co_return fail(invisible_target_error(topic));
    if (is_current(known, topic)) co_return Status{};
    known.topic_id = target->id;
    known.link_epoch = board_.link_epoch;
    known.holders.clear();
    known.expires = {};
    co_return Status{};
}

Task<Status> PlacementGuard::read_partition(KnownRoots& known, TopicPartition id) {
    client::ClusterClient& cluster = board_.context.cluster;
    const Error silent(
        ErrorCode::kLeaderNotAvailable, id.to_string() + " does not report which sites it has"
    );
    // Waiting for a leader would hold up the other partitions.
    const auto leader = cluster.metadata().leader(id);
    if (!leader) {
        cluster.leader_changed(id);
        co_return fail(silent);
    }
    const kafka::MirrorRootsRequest request{id.topic, id.partition, true};
    const auto response = co_await client::request_roots_at(
        cluster, leader->broker, request, board_.world().now() + kPatience
    );
    if (!response && response.error().code() == ErrorCode::kUnsupportedVersion) co_return Status{};
    if (!response) {
        cluster.leader_changed(id);
        co_return fail(silent.code(), silent.detail() + ": " + response.error().to_string());
    }
    for (const kafka::RootState& root : response->roots)
        if (root.arrived > 0)
            known.holders[root.origin][id.partition] = {
                root.next, client::is_root_retained(root, response->log_start_offset)
            };
    co_return Status{};
}

Task<void> PlacementGuard::read_topic(KnownRoots& known, client::TopicInfo topic) {
    // A target that has returned from a snapshot lacks roots that it had.
    known.holders.clear();
    known.completeness = {};
    const auto read = [&](std::size_t i) -> Task<Status> {
        const TopicPartition id{topic.name, topic.partitions[i].id};
        if (Status done = co_await read_partition(known, id); !done)
            known.completeness = std::move(done);
        co_return Status{};
    };
    // No step fails, so that the others are read.
    (void)co_await client::for_each_index(
        board_.world(), topic.partitions.size(), client::kShortReadsAtOnce, read
    );
    known.expires = board_.world().now() +
                    (known.completeness ? kKnownRootsLifetime : kPartlyKnownRootsLifetime);
}

Status PlacementGuard::admit_root(
    KnownRoots& known, const TopicPartition& id, const kafka::RootRun& root
) const {
    auto& holders = known.holders[root.origin];
    if (holders.contains(id.partition)) return {};
    for (const auto& [other, held] : holders)
        if (held.is_retained || root.base < held.next)
            return fail(
                ErrorCode::kPolicyViolation,
                moved_root_text(root.origin, {id.topic, other}, board_.context.half.cluster)
            );
    // A topic without spread sites keeps flowing while one of its partitions is offline.
    const auto is_spread = [](const auto& one) {
        return !one.second.empty() && !one.second.contains(one.first.partition_index);
    };
    if (!known.completeness && (id.partition != root.origin.partition_index ||
                                std::ranges::any_of(known.holders, is_spread)))
        return known.completeness;
    holders[id.partition] = {};
    return {};
}

}  // namespace sealane::mirror
