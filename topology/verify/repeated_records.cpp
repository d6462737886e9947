#include "topology/verify/repeated_records.hpp"

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/link/root_queries.hpp"
#include "topology/links/record_origins.hpp"
#include "topology/verify/compare_replica.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

// A root that has records in one partition of the target.
struct StoredRoot {
    kafka::MirrorOrigin origin;
    PartitionId partition;
    bool is_relayed = false;
    bool is_offered = false;  // by the verified link's source
};

std::vector<StoredRoot> list_stored_roots(const TopicRoots& roots, const std::string& source_id) {
    std::vector<StoredRoot> stored;
    for (const auto& [origin, holders] : roots)
        for (const auto& [partition, held] : holders) {
            if (!held.is_retained) continue;
            StoredRoot& root = stored.emplace_back(origin, partition);
            for (const kafka::RootPath& path : held.state.paths) {
                root.is_relayed = root.is_relayed || path.source != origin;
                root.is_offered = root.is_offered || path.source.cluster_id == source_id;
            }
        }
    return stored;
}

// A renewal compares the records of a link's own source, so one of the two must be relayed.
// `sites` has the current cluster IDs. A site that was rebuilt and then restored keeps neither ID.
bool may_be_one_log(const StoredRoot& one, const StoredRoot& other, const SiteNames& sites) {
    if (one.origin == other.origin || (!one.is_relayed && !other.is_relayed)) return false;
    const std::string id = client::cluster_id_of(one.origin);
    const std::string other_id = client::cluster_id_of(other.origin);
    const bool has_same_topic_id =
        !one.origin.topic_id.is_zero() && one.origin.topic_id == other.origin.topic_id;
    return id == other_id || has_same_topic_id || !sites.contains(id) || !sites.contains(other_id);
}

// Ranges of one root that ascend in the root's offsets as they do in the partition's. A fork or a
// late delivery begins another stretch.
struct StretchRange {
    Offset root_base;
    Offset target_base;
    std::int64_t count = 0;
};
using RootStretch = std::vector<StretchRange>;
using StretchesByRoot = std::map<kafka::MirrorOrigin, std::vector<RootStretch>>;

LogExtent root_extent_of(const RootStretch& stretch) {
    return {stretch.front().root_base, stretch.back().root_base + stretch.back().count};
}

// Where the stretch has this offset of its root, or else the next one. The offset is in its extent.
Offset target_offset_in(const RootStretch& stretch, Offset root_offset) {
    const auto range = std::ranges::partition_point(stretch, [=](const StretchRange& one) {
        return one.root_base + one.count <= root_offset;
    });
    return range->target_base + std::max<std::int64_t>(0, root_offset - range->root_base);
}

Task<Result<StretchesByRoot>> read_stretches(
    client::ClusterClient& target,
    TopicPartition partition,
    const std::set<kafka::MirrorOrigin>& wanted,
    Duration timeout
) {
    StretchesByRoot found;
    kafka::MirrorRootsRequest request{partition.topic, partition.partition};
    request.max_ranges = 5000;
    for (Offset end(INT64_MAX); request.ranges_from < end;) {
        const Instant deadline = target.world().now() + timeout;
        SEALANE_CO_TRY(auto response, co_await client::request_roots(target, request, deadline));
        if (response.ranges.empty()) break;
        end = std::min(end, response.high_watermark);
        request.ranges_from = response.ranges.back().target_base + response.ranges.back().count;
        for (const kafka::RootRange& range : response.ranges) {
            const LogExtent kept =
                LogExtent{range.target_base, range.target_base + range.count}.overlap(
                    {response.log_start_offset, end}
                );
            if (kept.count() == 0 || !wanted.contains(range.root)) continue;
            const Offset root_base = range.root_base + (kept.start - range.target_base);
            std::vector<RootStretch>& stretches = found[range.root];
            if (stretches.empty() || root_base < root_extent_of(stretches.back()).end)
                stretches.emplace_back();
            stretches.back().push_back({root_base, kept.start, kept.count()});
        }
    }
    co_return found;
}

// Reads the records that a stretch has of some offsets of its root.
class StretchCursor {
 public:
    StretchCursor(
        client::ClusterClient& target,
        TopicPartition partition,
        const RootStretch& stretch,
        LogExtent wanted,
        Duration timeout
    )
        : range_(stretch.begin()),
          cursor_(
              target,
              std::move(partition),
              target_offset_in(stretch, wanted.start),
              target_offset_in(stretch, wanted.end - 1) + 1,
              timeout
          ) {}

    // Passes over the records of other roots.
    Task<Status> fill() {
        for (;; cursor_.pop()) {
            if (!cursor_.is_ready()) SEALANE_CO_CHECK(co_await cursor_.fill());
            if (front() == nullptr) co_return Status{};
            while (range_->target_base + range_->count <= front()->offset) ++range_;
            if (range_->target_base <= front()->offset) co_return Status{};
        }
    }
    [[nodiscard]] const kafka::Record* front() const { return cursor_.front(); }
    [[nodiscard]] Offset root_offset() const {
        return range_->root_base + (front()->offset - range_->target_base);
    }
    void pop() { cursor_.pop(); }
    Task<void> stop() { return cursor_.stop(); }

 private:
    RootStretch::const_iterator range_;
    RecordCursor cursor_;
};

struct EqualRecords {
    std::int64_t count = 0;
    Offset first_in_one = kNoOffset;  // offsets of the target
    Offset first_in_other = kNoOffset;
};

// Two logs have no common record after their first difference, so unrelated ones cost two fetches.
Task<Result<EqualRecords>> count_equal_records(StretchCursor& one, StretchCursor& other) {
    EqualRecords equal;
    while (true) {
        SEALANE_CO_CHECK(co_await one.fill());
        SEALANE_CO_CHECK(co_await other.fill());
        if (one.front() == nullptr || other.front() == nullptr) co_return equal;
        if (one.root_offset() != other.root_offset()) {
            (one.root_offset() < other.root_offset() ? one : other).pop();
            continue;
        }
        if (!difference_of(*one.front(), *other.front()).empty()) co_return equal;
        if (equal.count == 0) equal = {0, one.front()->offset, other.front()->offset};
        ++equal.count;
        one.pop();
        other.pop();
    }
}

class RepetitionSearch {
 public:
    RepetitionSearch(client::ClusterClient& target, std::string topic, Duration timeout)
        : target_(target), topic_(std::move(topic)), timeout_(timeout) {}

    void add_candidates(const StoredRoot& one, const StoredRoot& other) {
        for (const StoredRoot* root : {&one, &other}) {
            needs_[root->partition].roots.insert(root->origin);
            ++needs_[root->partition].comparisons;
        }
        candidates_.emplace_back(&one, &other);
    }

    // Only the ranges of the candidates are in memory, and only until their last comparison.
    Task<Result<std::vector<RepeatedRecords>>> run() {
        std::ranges::sort(candidates_, {}, [](const auto& both) {
            return std::tuple(both.first->partition, both.second->partition, both);
        });
        for (const auto& [one, other] : candidates_) {
            SEALANE_CO_CHECK(co_await compare(*one, *other));
            for (const PartitionId partition : {one->partition, other->partition})
                if (--needs_[partition].comparisons == 0) stretches_.erase(partition);
        }
        co_return found_;
    }

 private:
    struct PartitionNeed {
        std::set<kafka::MirrorOrigin> roots;
        int comparisons = 0;
    };

    Task<Status> compare(const StoredRoot& one, const StoredRoot& other) {
        for (const PartitionId partition : {one.partition, other.partition})
            if (!stretches_.contains(partition)) {
                const TopicPartition asked{topic_, partition};
                SEALANE_CO_TRY(
                    stretches_[partition],
                    co_await read_stretches(target_, asked, needs_[partition].roots, timeout_)
                );
            }
        for (const RootStretch& ours : stretches_[one.partition][one.origin])
            for (const RootStretch& theirs : stretches_[other.partition][other.origin]) {
                const LogExtent both = root_extent_of(ours).overlap(root_extent_of(theirs));
                if (both.count() == 0) continue;
                StretchCursor first(target_, {topic_, one.partition}, ours, both, timeout_);
                StretchCursor second(target_, {topic_, other.partition}, theirs, both, timeout_);
                const auto equal = co_await count_equal_records(first, second);
                co_await first.stop();
                co_await second.stop();
                SEALANE_CO_CHECK(equal);
                if (equal->count > 0) add(one, other, *equal);
            }
        co_return Status{};
    }

    void add(const StoredRoot& one, const StoredRoot& other, const EqualRecords& equal) {
        const auto place = [this](const StoredRoot& root, Offset offset) {
            return concat(topic_, "-", root.partition.value, "@", offset.value);
        };
        found_.push_back(
            {equal.first_in_one > equal.first_in_other ? one.partition : other.partition,
             equal.count,
             concat("the target has ", equal.count, " record(s) twice, the first at ") +
                 concat(
                     place(one, equal.first_in_one), " and ", place(other, equal.first_in_other)
                 ) +
                 "; a region has delivered them under a new origin, because their site was "
                 "restored from a backup or the first cluster of its pair was rebuilt"}
        );
    }

    client::ClusterClient& target_;
    std::string topic_;
    Duration timeout_;
    std::vector<std::pair<const StoredRoot*, const StoredRoot*>> candidates_;
    std::map<PartitionId, PartitionNeed> needs_;
    std::map<PartitionId, StretchesByRoot> stretches_;
    std::vector<RepeatedRecords> found_;
};

}  // namespace

Task<Result<std::vector<RepeatedRecords>>> find_repeated_records(
    client::ClusterClient& target,
    std::string topic,
    const TopicRoots& roots,
    std::string source_cluster_id,
    Duration timeout
) {
    const std::vector<StoredRoot> stored = list_stored_roots(roots, source_cluster_id);
    if (std::ranges::none_of(stored, &StoredRoot::is_relayed) ||
        SEALANE_MUTANT("unverified-new-origin"))
        co_return std::vector<RepeatedRecords>{};
    // Without the names, all roots are compared.
    const SiteNames sites = co_await read_site_names(target, target.world().now() + timeout);
    std::map<TopicPartition, std::vector<const StoredRoot*>> by_site_partition;
    RepetitionSearch search(target, std::move(topic), timeout);
    for (const StoredRoot& one : stored) {
        auto& earlier = by_site_partition[{one.origin.topic_name, one.origin.partition_index}];
        for (const StoredRoot* other : earlier)
            if ((one.is_offered || other->is_offered) && may_be_one_log(one, *other, sites))
                search.add_candidates(one, *other);
        earlier.push_back(&one);
    }
    co_return co_await search.run();
}

}  // namespace sealane::topology
