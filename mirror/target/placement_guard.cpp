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

std::string moved_root_text(
    const kafka::MirrorOrigin& root, const TopicPartition& held, const std::string& cluster
) {
    return concat(root.topic_name, "-", root.partition_index.value, " of cluster ") +
           concat(root.cluster_id, " is in ", held.to_string(), " at ", cluster) +
           ", but the source has now spread it differently, which would duplicate or reorder its "
           "records; give the site's link its first `partitions`, with the partition count of that "
           "time as `spread_over`, and rebuild the source again. Otherwise delete " +
           concat(held.topic, " at ", cluster, ", which loses the records that only it has");
}

}  // namespace

Task<Status> PlacementGuard::admit(
    std::string topic, const kafka::MirrorAppendRequest::Partition& part
) {
    if (SEALANE_MUTANT("unguarded-placement")) co_return Status{};
    for (const kafka::MirrorAppendRequest::Run& run : part.runs) {
        if (!is_relayed_run(run)) continue;
        const client::TopicInfo* const target = board_.context.cluster.metadata().topic(topic);
        if (target == nullptr)
            co_return fail(ErrorCode::kLeaderNotAvailable, "topic " + topic + " is not visible");
        KnownRoots& known = topics_[topic];
        // A source that was rebuilt or restored continues only after a renewal raises the epoch.
        const bool applies = known.topic_id == target->id && known.link_epoch == board_.link_epoch;
        if (applies && known.holders[run.root.origin].contains(part.partition_index)) continue;
        if (!applies || board_.world().now() >= known.expires) {
            KnownRoots read = co_await read_known_roots(*target);
            known = std::move(read);
        }
        SEALANE_CO_CHECK(admit_root(topic, part.partition_index, run.root));
    }
    co_return Status{};
}

Task<PlacementGuard::KnownRoots> PlacementGuard::read_known_roots(client::TopicInfo topic) {
    client::ClusterClient& cluster = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    KnownRoots known{topic.id, board_.link_epoch, {}};
    const auto add = [&](std::size_t i) -> Task<Status> {
        const TopicPartition id{topic.name, topic.partitions[i].id};
        const kafka::MirrorRootsRequest request{id.topic, id.partition, true};
        Result<kafka::MirrorRootsResponse> response = fail(ErrorCode::kLeaderNotAvailable, "");
        // Waiting for a leader would hold up the other partitions.
        if (cluster.metadata().leader(id)) {
            response = co_await client::request_roots(cluster, request, deadline);
        } else {
            cluster.leader_changed(id);
        }
        if (!response) {
            if (response.error().code() != ErrorCode::kUnsupportedVersion)
                known.completeness = fail(
                    ErrorCode::kLeaderNotAvailable,
                    id.to_string() + " does not respond, and may hold records of the same site"
                );
            co_return Status{};
        }
        const auto is_retained = [&response](const kafka::RootPath& path) {
            return path.target_end > response->log_start_offset;
        };
        for (const kafka::RootState& root : response->roots)
            if (root.arrived > 0)
                known.holders[root.origin][id.partition] = {
                    root.next, std::ranges::any_of(root.paths, is_retained)
                };
        co_return Status{};
    };
    // No step fails.
    (void)co_await client::for_each_index(
        board_.world(), topic.partitions.size(), client::kShortReadsAtOnce, add
    );
    known.expires = board_.world().now() +
                    (known.completeness ? kKnownRootsLifetime : kPartlyKnownRootsLifetime);
    co_return known;
}

Status PlacementGuard::admit_root(
    const std::string& topic, PartitionId partition, const kafka::RootRun& root
) {
    KnownRoots& known = topics_.at(topic);
    auto& holders = known.holders[root.origin];
    if (holders.contains(partition)) return {};
    for (const auto& [other, held] : holders)
        if (held.is_retained || root.base < held.next)
            return fail(
                ErrorCode::kPolicyViolation,
                moved_root_text(root.origin, {topic, other}, board_.context.half.cluster)
            );
    // A topic whose sites are not spread keeps flowing while one of its partitions is offline.
    if (partition != root.origin.partition_index) SEALANE_CHECK(known.completeness);
    holders[partition] = {};
    return {};
}

}  // namespace sealane::mirror
