#include "common/kafka/messages/replica_logs.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<ReportReplicaLogsRequest>;
template struct MessageCodec<ReportReplicaLogsResponse>;
template struct MessageCodec<ReadStoredBatchesRequest>;
template struct MessageCodec<ReadStoredBatchesResponse>;

}  // namespace sealane::kafka
