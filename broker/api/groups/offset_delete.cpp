// OffsetDelete (KIP-496).

#include "broker/api/groups/group_handlers.hpp"
#include "broker/api/groups/pair_offsets.hpp"
#include "common/kafka/messages/offsets.hpp"

#include <set>

namespace sealane::broker {
namespace {

using kafka::OffsetDeleteRequest;
using kafka::OffsetDeleteResponse;
using runtime::Task;

Task<ErrorCode> check_offset_deletion(
    GroupServicesPtr services, groups::DeleteOffsetsRequest request
) {
    const auto offsets = co_await services->coordinator.fetch_all(request.group_id, {});
    if (!offsets) co_return offsets.error().code();
    const std::set<TopicPartition> named(request.partitions.begin(), request.partitions.end());
    for (const auto& one : *offsets) {
        const ErrorCode refusal = offset_deletion_refusal(*services, request.group_id, one);
        if (refusal != ErrorCode::kNone && named.contains(one.partition)) co_return refusal;
    }
    co_return ErrorCode::kNone;
}

Task<Reply<OffsetDeleteResponse>> offset_delete(
    GroupServicesPtr services, OffsetDeleteRequest wire, bool is_mirror
) {
    OffsetDeleteResponse response;
    groups::DeleteOffsetsRequest request;
    request.is_from_primary = is_mirror;
    request.group_id = std::move(wire.group_id);
    std::vector<bool> known;  // now; they may go while the request waits
    const auto image = services->broker.metadata.image();
    for (const auto& topic : wire.topics) {
        for (const auto& partition : topic.partitions) {
            TopicPartition id{topic.name, partition.partition_index};
            known.push_back(image->partition(id) != nullptr);
            if (known.back()) request.partitions.push_back(std::move(id));
        }
    }
    if (!is_mirror)
        response.error_code = wire_code(co_await check_offset_deletion(services, request));
    if (response.error_code != ErrorCode::kNone) co_return response;
    const auto reply = co_await services->coordinator.delete_offsets(std::move(request));

    response.error_code = wire_code(reply ? reply->error : reply.error().code());
    if (!reply || response.error_code != ErrorCode::kNone) co_return response;
    std::size_t at = 0;
    auto is_known = known.begin();
    for (const auto& topic : wire.topics) {
        auto& answer = response.topics.emplace_back();
        answer.name = topic.name;
        for (const auto& partition : topic.partitions) {
            const ErrorCode error =
                *is_known++ ? reply->errors.at(at++) : ErrorCode::kUnknownTopicOrPartition;
            answer.partitions.push_back({partition.partition_index, wire_code(error)});
        }
    }
    co_return response;
}

}  // namespace

void add_offset_delete(ApiRegistry& registry, GroupCoordinatorsPtr all) {
    registry.add_waiting<OffsetDeleteRequest>(
        {0, 0},
        [all](
            RequestContext context, OffsetDeleteRequest wire
        ) -> Task<Reply<OffsetDeleteResponse>> {
            const auto services = all->route(context, wire.group_id);
            return offset_delete(services, std::move(wire), is_from_mirror(context));
        }
    );
}

}  // namespace sealane::broker
