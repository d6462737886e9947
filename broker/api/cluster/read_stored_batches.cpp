// ReadStoredBatches: intact batches for another broker's damaged replica.

#include "broker/api/cluster/cluster_handlers.hpp"
#include "broker/log/repair/stored_batches.hpp"
#include "common/kafka/messages/replica_logs.hpp"

namespace sealane::broker {

void add_read_stored_batches(ApiRegistry& registry, Services& services) {
    using Request = kafka::ReadStoredBatchesRequest;
    registry.add_cluster<Request>(
        {0, 0},
        [&services](RequestContext, Request request) -> runtime::Task<Reply<Request::Response>> {
            const Image::TopicPtr topic = services.metadata.image()->topic(request.topic_id);
            if (topic == nullptr) co_return Request::Response{ErrorCode::kUnknownTopicId, {}};
            auto batches = co_await find_stored_batches(
                services.world.files(),
                services.partitions.directory_of({topic->name, request.partition}).path(),
                {topic->name, request.partition},
                topic->id,
                {request.epoch, request.from, request.to}
            );
            if (!batches) co_return Request::Response{ErrorCode::kKafkaStorageError, {}};
            co_return Request::Response{ErrorCode::kNone, *std::move(batches)};
        }
    );
}

}  // namespace sealane::broker
