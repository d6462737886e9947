#include "common/link/sibling_places.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using runtime::Task;

Task<Result<kafka::MirrorRootsResponse>> query_sibling(
    ClusterClient& cluster, const kafka::MirrorRootsRequest& request
) {
    auto response =
        co_await request_roots(cluster, request, cluster.world().now() + kSiblingQueryTimeout);
    if (!response && response.error().code() == ErrorCode::kUnsupportedVersion)
        co_return fail(
            ErrorCode::kUnsupportedVersion,
            "moving groups between aggregates needs the mirror API of Sealane 0.4.0 or later"
        );
    if (response && (response->readers.size() != request.read_to.size() ||
                     response->first_unread.size() != request.readers.size()))
        co_return fail(ErrorCode::kMalformed, "MirrorRoots has not answered every query");
    co_return response;
}

using RootOffsets = std::map<kafka::MirrorOrigin, Offset>;

RootOffsets offsets_by_root(const kafka::RootReader& reader) {
    RootOffsets offsets;
    for (const kafka::RootPosition& one : reader.positions) offsets[one.origin] = one.offset;
    return offsets;
}

// `stored` is the number of the partition's offsets between the two places `from` and `end`.
std::int64_t count_read_again(
    const kafka::RootReader& reader,
    const RootOffsets& from,
    const RootOffsets& end,
    std::int64_t stored
) {
    std::int64_t arrived = 0;
    std::int64_t to_come = 0;
    for (const kafka::RootPosition& read : reader.positions) {
        const auto last = end.find(read.origin);
        if (last == end.end()) continue;
        const Offset first = from.contains(read.origin) ? from.at(read.origin) : Offset(0);
        const Offset read_end = std::max(read.offset, Offset(0));
        arrived += std::max<std::int64_t>(0, std::min(read_end, last->second) - first);
        // The positions come from another domain, and must not overflow the sum.
        to_come += std::clamp<std::int64_t>(read_end - last->second, 0, INT32_MAX);
    }
    return std::min(arrived, stored) + to_come;
}

}  // namespace

Task<Result<std::vector<kafka::RootReader>>> readers_at(
    ClusterClient& cluster, TopicPartition partition, std::vector<Offset> offsets
) {
    kafka::MirrorRootsRequest request{partition.topic, partition.partition};
    request.read_to = std::move(offsets);
    SEALANE_CO_TRY(auto response, co_await query_sibling(cluster, request));
    co_return std::move(response.readers);
}

Task<Result<std::vector<SiblingPlace>>> places_in_sibling(
    ClusterClient& cluster, TopicPartition partition, std::vector<kafka::RootReader> readers
) {
    kafka::MirrorRootsRequest request{partition.topic, partition.partition};
    for (const kafka::RootReader& reader : readers) {
        request.readers.push_back({reader.positions, Offset(0)});
        request.readers.push_back(reader);
    }
    SEALANE_CO_TRY(const auto found, co_await query_sibling(cluster, request));
    const Offset end = found.high_watermark;
    const auto within_log = [&](Offset offset) {
        return std::min(std::max(offset, found.log_start_offset), end);
    };
    std::vector<SiblingPlace> places;
    std::set<Offset> distinct{end};
    for (std::size_t i = 0; i < readers.size(); ++i) {
        SiblingPlace place{
            within_log(found.first_unread[2 * i]), within_log(found.first_unread[2 * i + 1])
        };
        place.is_at_end = place.onward == end;
        for (const Offset offset : {place.by_roots, place.onward, readers[i].read_here}) {
            place.reread_from[offset] = 0;
            distinct.insert(within_log(offset));
        }
        places.push_back(std::move(place));
    }
    const std::vector<Offset> offsets(distinct.begin(), distinct.end());
    SEALANE_CO_TRY(const auto local, co_await readers_at(cluster, partition, offsets));
    std::map<Offset, RootOffsets> at;
    for (std::size_t i = 0; i < offsets.size(); ++i) at[offsets[i]] = offsets_by_root(local[i]);
    for (std::size_t i = 0; i < places.size(); ++i)
        for (auto& [offset, count] : places[i].reread_from)
            count = count_read_again(
                readers[i], at.at(within_log(offset)), at.at(end), end - within_log(offset)
            );
    co_return places;
}

}  // namespace sealane::client
