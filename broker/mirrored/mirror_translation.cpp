// The private APIs that search a partition's origin map: MirrorTranslate, MirrorRuns, MirrorRoots.

#include "broker/mirrored/mirror_services.hpp"
#include "broker/mirrored/origin_lookup.hpp"
#include "broker/mirrored/root_lookup.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using runtime::Task;

constexpr std::int32_t kMostRuns = 10'000;
constexpr Duration kRootsCommitTimeout = 5s;

// A search may wait for the disk. Its result counts only if the leadership has lasted.
class MapSearch {
 public:
    static Result<MapSearch> at(MirrorServices& mirror, const std::string& topic, PartitionId id) {
        SEALANE_TRY(PartitionPtr partition, mirror.led(topic, id));
        const auto* const index = partition->state<OriginIndex>();
        if (index == nullptr) return fail(ErrorCode::kUnknownTopicOrPartition);
        return MapSearch(mirror.broker, std::move(partition), *index);
    }

    Task<Status> translate(
        const kafka::MirrorTranslateRequest& request, kafka::MirrorTranslateResponse& response
    ) {
        response.high_watermark = high_watermark_;
        for (const auto& query : request.to_target)
            SEALANE_CO_CHECK(co_await to_target(query, response.to_target.emplace_back()));
        for (const Offset target : request.to_origin.target_offsets) {
            std::optional<Offset> source;
            const kafka::MirrorOrigin& origin = request.to_origin.origin;
            SEALANE_CO_CHECK(co_await run(resume_at_origin(map(), origin, target, source)));
            // Records that expired here before the reader got to them may still be at the origin.
            if (target < partition_->log_start() || target > partition_->log_end()) source.reset();
            response.to_origin.push_back(source.value_or(Offset(0)));
        }
        for (const Offset target : request.to_source) {
            std::vector<FoundRun> found;
            SEALANE_CO_CHECK(co_await run(runs_from(map(), std::nullopt, target, 1, found)));
            auto& answer = response.to_source.emplace_back();
            if (found.empty() || found.front().run.target_base > target) continue;
            const OriginRun& holder = found.front().run;
            answer = {found.front().origin, holder.source_base + (target - holder.target_base)};
        }
        co_return Status{};
    }

    Task<Status> list_runs(
        const kafka::MirrorRunsRequest& request, kafka::MirrorRunsResponse& response
    ) {
        const auto limit = static_cast<std::size_t>(std::clamp(request.max_runs, 0, kMostRuns));
        std::vector<FoundRun> found;
        SEALANE_CO_CHECK(
            co_await run(runs_from(map(), request.origin, request.from_offset, limit, found))
        );
        for (const auto& [origin, one] : found) {
            auto known = std::ranges::find(response.origins, origin);
            if (known == response.origins.end()) known = response.origins.insert(known, origin);
            response.runs.push_back({
                .origin_index = static_cast<std::int32_t>(known - response.origins.begin()),
                .source_base_offset = one.source_base,
                .source_end_offset = one.source_end(),
                .target_base_offset = one.target_base,
                .hole_reason = one.hole_reason,
                .hole_base_offset = one.hole_base,
            });
        }
        co_return Status{};
    }

    Task<Status> find_roots(
        const kafka::MirrorRootsRequest& request, kafka::MirrorRootsResponse& response
    ) {
        const RootMap& roots = index_->roots();
        response.self = {
            broker_->cluster_id, partition_->topic_id(), request.topic_name, request.partition_index
        };
        if (request.wants_roots) {
            response.roots = roots.all();
            const Offset end = partition_->log_end();
            const Instant deadline = broker_->world.now() + kRootsCommitTimeout;
            if (end > high_watermark_)
                SEALANE_CO_CHECK(co_await partition_->wait_visible(end, deadline, leadership_));
            if (partition_->closed()) co_return fail(ErrorCode::kNotLeaderOrFollower);
            high_watermark_ = end;
        }
        response.log_start_offset = partition_->log_start();
        response.high_watermark = high_watermark_;
        for (const Offset target : request.read_to) {
            auto& positions = response.readers.emplace_back().positions;
            SEALANE_CO_CHECK(co_await run(root_positions_at(roots, target, positions)));
            positions.push_back({response.self, target});
            // Records that expired here before the reader got to them may still be at a sibling.
            if (target < partition_->log_start() || target > partition_->log_end())
                positions.clear();
        }
        for (kafka::RootReader reader : request.readers) {
            reader.read_here = std::max(reader.read_here, partition_->log_start());
            Offset& unread = response.first_unread.emplace_back(high_watermark_);
            SEALANE_CO_CHECK(
                co_await run(first_unread_of_roots(map(), roots, response.self, reader, unread))
            );
        }
        if (request.max_ranges <= 0) co_return Status{};
        const auto limit = static_cast<std::size_t>(std::min(request.max_ranges, kMostRuns));
        co_return co_await run(root_ranges_from(roots, request.ranges_from, limit, response.ranges)
        );
    }

 private:
    MapSearch(Services& broker, PartitionPtr partition, const OriginIndex& index)
        : broker_(&broker),
          partition_(std::move(partition)),
          index_(&index),
          leadership_(partition_->reign()),
          high_watermark_(partition_->high_watermark()) {}

    [[nodiscard]] const OriginMap& map() const { return index_->map(); }

    Task<Status> run(HistoryScan scan) {
        return partition_->scan_history(*index_, std::move(scan), leadership_);
    }

    Task<Status> to_target(
        const kafka::MirrorTranslateRequest::Query& query,
        kafka::MirrorTranslateResponse::ToTarget& answer
    ) {
        std::optional<Offset> found;
        for (std::size_t i = 0; i < query.source_offsets.size(); ++i) {
            const Offset source = query.source_offsets[i];
            SEALANE_CO_CHECK(co_await run(resume_at(map(), query.origin, source, found)));
            const Offset start = partition_->log_start();
            answer.target_offsets.push_back(found ? std::max(*found, start) : kNoOffset);
            if (i >= query.read_here.size()) continue;
            const Offset here = std::max(query.read_here[i], start);
            SEALANE_CO_CHECK(co_await run(first_unread(map(), query.origin, source, here, found)));
            const Offset unread = std::max(found.value_or(high_watermark_), start);
            answer.first_unread.push_back(std::min(unread, high_watermark_));
        }
        co_return Status{};
    }

    Services* broker_;
    PartitionPtr partition_;
    const OriginIndex* index_;
    std::uint64_t leadership_;
    Offset high_watermark_;  // from before the search, which has therefore seen all below it
};

template <class Request>
Task<typename Request::Response> search_at_leader(
    MirrorServices& mirror,
    Request request,
    Task<Status> (MapSearch::*answer)(const Request&, typename Request::Response&)
) {
    typename Request::Response response;
    auto search = MapSearch::at(mirror, request.topic_name, request.partition_index);
    Status done = search ? Status{} : fail(search.error());
    if (done) done = co_await ((*search).*answer)(request, response);
    if (done) co_return response;
    response = {};
    response.error_code = done.error().code();
    co_return response;
}

template <class Request, class Answer>
Task<Reply<typename Request::Response>> search_map(
    MirrorServices& mirror, Request request, Answer answer
) {
    const runtime::ShardId owner = mirror.shard_of(request.topic_name, request.partition_index);
    co_return co_await runtime::on_shard(mirror.broker.world, owner, [&] {
        return search_at_leader(mirror, std::move(request), answer);
    });
}

}  // namespace

Task<Reply<kafka::MirrorTranslateResponse>> mirror_translate(
    MirrorServices& mirror, kafka::MirrorTranslateRequest request
) {
    return search_map(mirror, std::move(request), &MapSearch::translate);
}

Task<Reply<kafka::MirrorRunsResponse>> mirror_runs(
    MirrorServices& mirror, kafka::MirrorRunsRequest request
) {
    return search_map(mirror, std::move(request), &MapSearch::list_runs);
}

Task<Reply<kafka::MirrorRootsResponse>> mirror_roots(
    MirrorServices& mirror, kafka::MirrorRootsRequest request
) {
    return search_map(mirror, std::move(request), &MapSearch::find_roots);
}

}  // namespace sealane::broker
