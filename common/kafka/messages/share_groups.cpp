#include "common/kafka/messages/share_groups.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<ShareGroupHeartbeatRequest>;
template struct MessageCodec<ShareGroupHeartbeatResponse>;
template struct MessageCodec<ShareGroupDescribeRequest>;
template struct MessageCodec<ShareGroupDescribeResponse>;

}  // namespace sealane::kafka
