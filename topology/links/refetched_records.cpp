#include "topology/links/refetched_records.hpp"

#include "common/base/mutants.hpp"
#include "common/client/list_offsets.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/origin_runs.hpp"
#include "common/link/restore_signs.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/name_sets.hpp"

#include <algorithm>
#include <functional>
#include <ranges>
#include <span>

namespace sealane::topology {
namespace {

using runtime::Task;
using OriginRun = kafka::MirrorRunsResponse::Run;
using RunsByOrigin = std::map<kafka::MirrorOrigin, std::vector<OriginRun>>;

constexpr ResponseTimeout kRefetchSourceTimeout{3s};

// Until `end`, which like the request's first offset is a source offset if it names an origin.
Task<Result<RunsByOrigin>> read_origin_runs(
    client::ClusterClient& cluster, kafka::MirrorRunsRequest request, Offset end, Instant deadline
) {
    RunsByOrigin found;
    while (request.from_offset < end) {
        SEALANE_CO_TRY(
            const auto answer, co_await client::request_runs(cluster, request, deadline)
        );
        if (answer.runs.empty()) break;
        for (const OriginRun& run : answer.runs)
            found[answer.origins.at(static_cast<std::size_t>(run.origin_index))].push_back(run);
        const OriginRun& last = answer.runs.back();
        const std::int64_t count = last.source_end_offset - last.source_base_offset;
        request.from_offset =
            request.origin ? last.source_end_offset : last.target_base_offset + count;
    }
    co_return found;
}

bool rewrites_records(const config::RecordRule& rule) {
    return rule.masks() || !rule.added_headers.empty() || rule.passes_tombstones() ||
           rule.envelope != config::Envelope::kNone;
}

// The last record that `cluster` stores of these source offsets, with its source offset.
Task<Result<kafka::RecordSample>> sample_last_copy(
    client::ClusterClient& cluster,
    TopicPartition target,
    std::span<const OriginRun> runs,
    client::LogRange sources,
    Instant deadline
) {
    for (const OriginRun& run : std::views::reverse(runs)) {
        const std::int64_t shift = run.target_base_offset - run.source_base_offset;
        const client::LogRange stored{
            std::max(sources.from, run.source_base_offset) + shift,
            std::min(sources.to, run.source_end_offset) + shift
        };
        SEALANE_CO_TRY(
            auto last,
            co_await client::sample_last_record(
                cluster, target, stored, deadline - cluster.world().now()
            )
        );
        if (last.offset == kNoOffset) continue;
        last.offset = last.offset - shift;
        co_return last;
    }
    co_return kafka::RecordSample{};
}

class RefetchSearch {
 public:
    RefetchSearch(
        ClusterPool& pool,
        client::ClusterClient& old_primary,
        client::ClusterClient& new_primary,
        Instant deadline
    )
        : pool_(pool), old_primary_(old_primary), new_primary_(new_primary), deadline_(deadline) {}

    // `known` is the link as one of the two primaries has it.
    Task<void> add_link(const Link& link, kafka::MirrorLinksResponse::Link known) {
        if (const auto added = std::ranges::find(links_, &link, &Following::declared);
            added != links_.end()) {
            links_.push_back({std::move(known), added->source, &link});
            co_return;
        }
        const Link active = co_await written_side(pool_, link, deadline_);
        const auto source = pool_.get(active.from.value);
        const bool answers = source && pool_.silent(active.from.value) == nullptr &&
                             co_await (*source)->refresh_all(source_limit());
        links_.push_back({std::move(known), answers ? *source : nullptr, &link});
    }

    // The source offsets of these runs that the new primary has or will get.
    Task<Result<OffsetRanges>> safe_offsets(
        TopicPartition target, kafka::MirrorOrigin origin, std::vector<OriginRun> runs
    ) {
        OffsetRanges safe;
        const auto link = std::ranges::find_if(links_, [&](const Following& one) {
            const kafka::MirrorLinkTopic topic{origin.topic_name, origin.topic_id, target.topic};
            return one.known.source_cluster_id == origin.cluster_id &&
                   std::ranges::count(one.known.topics, topic) > 0;
        });
        if (link == links_.end()) co_return safe;
        const Tail tail{std::move(target), std::move(origin), std::move(runs)};
        safe = co_await held_by_source(*link, tail);
        if (safe.size() == tail.end() - tail.first()) co_return safe;
        SEALANE_CO_TRY(const OffsetRanges fetched, co_await held_by_new_primary(tail));
        for (const auto& [from, to] : fetched.ranges()) safe.add(from, to);
        co_return safe;
    }

 private:
    struct Following {
        kafka::MirrorLinksResponse::Link known;
        client::ClusterClient* source = nullptr;  // null: it does not answer
        const Link* declared = nullptr;
    };
    // What the old primary has of one origin, beyond the new primary's log.
    struct Tail {
        TopicPartition target;
        kafka::MirrorOrigin origin;
        std::vector<OriginRun> runs;

        // Both are source offsets.
        [[nodiscard]] Offset first() const { return runs.front().source_base_offset; }
        [[nodiscard]] Offset end() const { return runs.back().source_end_offset; }
    };
    using Sampler = std::function<Task<Result<kafka::RecordSample>>(client::LogRange)>;
    // Record rules may change everything about a record but its timestamp.
    enum class Comparison : std::uint8_t { kContent, kContentOrTimestamp };

    [[nodiscard]] Instant source_limit() const {
        return std::min(deadline_, pool_.world().now() + kRefetchSourceTimeout);
    }

    Task<OffsetRanges> held_by_source(const Following& link, const Tail& tail) {
        if (link.source == nullptr) co_return OffsetRanges{};
        const client::TopicInfo* topic = link.source->metadata().topic(tail.origin.topic_name);
        // The topic IDs of a pair may differ from those of its origins.
        if (topic == nullptr || (topic->id != tail.origin.topic_id && !link.declared->or_from))
            co_return OffsetRanges{};
        const TopicPartition partition{tail.origin.topic_name, tail.origin.partition_index};
        const auto start = co_await client::list_offset(
            *link.source, partition, client::StartAt::earliest(), source_limit()
        );
        const auto end = co_await client::list_offset(
            *link.source, partition, client::StartAt::latest(), source_limit()
        );
        OffsetRanges held;
        if (start && end) held.add(start->offset, end->offset);
        const Sampler sample = [&](client::LogRange range) {
            return client::sample_last_record(
                *link.source, partition, range, source_limit() - pool_.world().now()
            );
        };
        const bool is_masked = std::ranges::any_of(link.declared->records, [&](const auto& rule) {
            return rule.selects(partition.topic) && rewrites_records(rule);
        });
        co_return co_await if_same_records(
            tail, held, sample, is_masked ? Comparison::kContentOrTimestamp : Comparison::kContent
        );
    }

    Task<Result<OffsetRanges>> held_by_new_primary(const Tail& tail) {
        const kafka::MirrorRunsRequest request{
            tail.target.topic, tail.target.partition, tail.origin, tail.first()
        };
        OffsetRanges held;
        auto there = co_await read_origin_runs(new_primary_, request, tail.end(), deadline_);
        if (!there && there.error().code() == ErrorCode::kUnknownTopicOrPartition) co_return held;
        if (!there) co_return fail(there.error());
        const std::vector<OriginRun>& runs = (*there)[tail.origin];
        for (const OriginRun& run : runs) held.add(run.source_base_offset, run.source_end_offset);
        const Sampler sample = [&](client::LogRange range) {
            return sample_last_copy(new_primary_, tail.target, runs, range, deadline_);
        };
        co_return co_await if_same_records(tail, held, sample, Comparison::kContent);
    }

    // Returns the part of `held` in which `sample` shows the tail's records. A source that was
    // restored from a snapshot has other records at the same offsets, and so does a new primary
    // that has fetched them. A restore changes all records from some offset on, so the last offset
    // at which both sides have a record decides. A comparison that is impossible counts as a
    // difference.
    Task<OffsetRanges> if_same_records(
        const Tail& tail, OffsetRanges held, const Sampler& sample, Comparison comparison
    ) {
        constexpr int kStepsBackMax = 8;
        held = held.within(tail.first(), tail.end());
        if (SEALANE_MUTANT("uncompared-refetch")) co_return held;
        for (int step = 0; step < kStepsBackMax && held.size() > 0; ++step) {
            const Offset from = held.ranges().begin()->first;
            const client::LogRange sources{from, held.ranges().rbegin()->second};
            const auto own =
                co_await sample_last_copy(old_primary_, tail.target, tail.runs, sources, deadline_);
            if (!own || own->offset == kNoOffset) break;
            const auto other = co_await sample({from, own->offset + 1});
            if (!other || other->offset == kNoOffset) break;
            if (other->offset == own->offset)
                co_return co_await is_same_record(tail, *own, *other, comparison) ? held
                                                                                  : OffsetRanges{};
            // Compaction has removed the later ones, or they never were there.
            held = held.within(from, other->offset + 1);
        }
        co_return OffsetRanges{};
    }

    Task<bool> is_same_record(
        const Tail& tail, kafka::RecordSample own, kafka::RecordSample other, Comparison comparison
    ) {
        if (comparison == Comparison::kContentOrTimestamp && own.timestamp >= 0 &&
            own.timestamp == other.timestamp)
            co_return true;
        client::CopiedLog copy{tail.origin, {}, false, tail.target.partition};
        copy.position.target_topic = tail.target.topic;
        const auto differs = co_await client::is_rewritten(
            old_primary_, std::move(copy), other, deadline_ - pool_.world().now()
        );
        co_return differs && !*differs;
    }

    ClusterPool& pool_;
    client::ClusterClient& old_primary_;
    client::ClusterClient& new_primary_;
    Instant deadline_;
    std::vector<Following> links_;
};

}  // namespace

void add_safe_part(const OriginRun& run, const OffsetRanges& safe, OffsetRanges& target) {
    const OffsetRanges part = safe.within(run.source_base_offset, run.source_end_offset);
    for (const auto& [from, to] : part.ranges()) {
        const Offset first = run.target_base_offset + (from - run.source_base_offset);
        target.add(from == run.source_base_offset ? first - 1 : first, first + (to - from));
    }
}

std::vector<const Link*> following_links(const Topology& topology, const Link& replica) {
    const auto is_it = [&replica](const Link* one) {
        return one->name.value == replica.name.value;
    };
    std::vector<const Link*> following;
    for (const Link& link : topology.links)
        if ((link.third_to && link.third_to->pair == replica.far_pair) ||
            std::ranges::any_of(replicas_of_targets(topology, link), is_it))
            following.push_back(&link);
    return following;
}

Task<Result<std::map<TopicPartition, OffsetRanges>>> find_refetched(
    ClusterPool& pool, Link moved, std::map<TopicPartition, Offset> tails, Instant deadline
) {
    std::map<TopicPartition, OffsetRanges> refetched;
    const std::vector<const Link*> following = following_links(pool.topology(), moved);
    if (following.empty() || tails.empty()) co_return refetched;
    SEALANE_CO_TRY(client::ClusterClient* const old_primary, pool.get(moved.from.value));
    SEALANE_CO_TRY(client::ClusterClient* const new_primary, pool.get(moved.to.value));
    RefetchSearch search(pool, *old_primary, *new_primary, deadline);
    // A near standby that has taken over while a far standby was the primary has never run the link
    // itself.
    for (client::ClusterClient* const target : {old_primary, new_primary}) {
        if (target == new_primary && SEALANE_MUTANT("refetched-at-far-salvaged")) break;
        SEALANE_CO_TRY(
            const auto known, co_await target->send_any(kafka::MirrorLinksRequest{}, deadline)
        );
        for (const Link* link : following)
            for (const auto& one : known.links)
                if (one.name == link->name.value) co_await search.add_link(*link, one);
    }
    constexpr Offset kLogEnd(INT64_MAX);
    const std::vector<std::pair<TopicPartition, Offset>> all(tails.begin(), tails.end());
    const auto search_tail = [&](std::size_t i) -> Task<Status> {
        const auto& [partition, from] = all[i];
        const kafka::MirrorRunsRequest request{partition.topic, partition.partition, {}, from};
        SEALANE_CO_TRY(
            const auto origins, co_await read_origin_runs(*old_primary, request, kLogEnd, deadline)
        );
        OffsetRanges found;
        for (const auto& [origin, runs] : origins) {
            SEALANE_CO_TRY(const auto safe, co_await search.safe_offsets(partition, origin, runs));
            for (const OriginRun& run : runs) add_safe_part(run, safe, found);
        }
        refetched.emplace(partition, found.within(from, kLogEnd));
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await client::for_each_index(
        pool.world(), all.size(), client::kShortReadsAtOnce, search_tail
    ));
    co_return refetched;
}

}  // namespace sealane::topology
