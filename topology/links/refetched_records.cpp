#include "topology/links/refetched_records.hpp"

#include "common/client/list_offsets.hpp"
#include "common/kafka/messages/mirror.hpp"
#include "common/link/many_partitions.hpp"
#include "common/link/origin_runs.hpp"
#include "common/link/restore_signs.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/written_side.hpp"
#include "topology/model/name_sets.hpp"

#include <algorithm>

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

class RefetchSearch {
 public:
    RefetchSearch(
        ClusterPool& pool,
        client::ClusterClient& old_primary,
        client::ClusterClient& new_primary,
        Instant deadline
    )
        : pool_(pool), old_primary_(old_primary), new_primary_(new_primary), deadline_(deadline) {}

    // `known` is the link as the old primary has it.
    Task<void> add_link(const Link& link, kafka::MirrorLinksResponse::Link known) {
        const Link active = co_await written_side(pool_, link, deadline_);
        const auto source = pool_.get(active.from.value);
        const bool answers = source && pool_.silent(active.from.value) == nullptr &&
                             co_await (*source)->refresh_all(source_limit());
        links_.push_back(
            {std::move(known),
             answers ? *source : nullptr,
             link.or_from.has_value(),
             std::ranges::any_of(link.records, rewrites_records)}
        );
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
        co_await add_held_by_source(*link, origin, safe);
        const Offset first = runs.front().source_base_offset;
        const Offset end = runs.back().source_end_offset;
        if (const OffsetRanges held = safe.within(first, end);
            held.size() > 0 && !co_await has_same_records(*link, target, origin, held))
            co_return OffsetRanges{};
        if (safe.within(first, end).size() == end - first) co_return safe;
        const kafka::MirrorRunsRequest request{target.topic, target.partition, origin, first};
        auto there = co_await read_origin_runs(new_primary_, request, end, deadline_);
        if (!there && there.error().code() == ErrorCode::kUnknownTopicOrPartition) co_return safe;
        if (!there) co_return fail(there.error());
        for (const OriginRun& run : (*there)[origin])
            safe.add(run.source_base_offset, run.source_end_offset);
        co_return safe;
    }

 private:
    struct Following {
        kafka::MirrorLinksResponse::Link known;
        client::ClusterClient* source = nullptr;  // null: it does not answer
        bool source_is_pair = false;              // its topic IDs may differ from the origins'
        bool rewrites_records = false;
    };

    [[nodiscard]] Instant source_limit() const {
        return std::min(deadline_, pool_.world().now() + kRefetchSourceTimeout);
    }

    Task<void> add_held_by_source(
        const Following& link, const kafka::MirrorOrigin& origin, OffsetRanges& safe
    ) {
        if (link.source == nullptr) co_return;
        const client::TopicInfo* topic = link.source->metadata().topic(origin.topic_name);
        if (topic == nullptr || (topic->id != origin.topic_id && !link.source_is_pair)) co_return;
        const TopicPartition partition{origin.topic_name, origin.partition_index};
        const auto start = co_await client::list_offset(
            *link.source, partition, client::StartAt::earliest(), source_limit()
        );
        const auto end = co_await client::list_offset(
            *link.source, partition, client::StartAt::latest(), source_limit()
        );
        if (start && end) safe.add(start->offset, end->offset);
    }

    // A source that was restored from a snapshot has other records at the same offsets, and so does
    // a new primary that has fetched them. A failed comparison counts as a difference.
    Task<bool> has_same_records(
        const Following& link, TopicPartition target, kafka::MirrorOrigin origin, OffsetRanges held
    ) {
        if (link.rewrites_records) co_return true;
        const auto last = co_await client::sample_last_record(
            *link.source,
            {origin.topic_name, origin.partition_index},
            {held.ranges().begin()->first, held.ranges().rbegin()->second},
            source_limit() - pool_.world().now()
        );
        if (!last) co_return false;
        client::CopiedLog copy{std::move(origin), {}, false, target.partition};
        copy.position.target_topic = target.topic;
        const auto is_rewritten = co_await client::is_rewritten(
            old_primary_, std::move(copy), *last, deadline_ - pool_.world().now()
        );
        co_return is_rewritten && !*is_rewritten;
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
        if (std::ranges::any_of(replicas_of_targets(topology, link), is_it))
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
    SEALANE_CO_TRY(
        const auto known, co_await old_primary->send_any(kafka::MirrorLinksRequest{}, deadline)
    );
    RefetchSearch search(pool, *old_primary, *new_primary, deadline);
    for (const Link* link : following)
        for (const auto& one : known.links)
            if (one.name == link->name.value) co_await search.add_link(*link, one);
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
