#include "common/kafka/messages/share_state.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<ShareGroupKey>;
template struct MessageCodec<ShareGroupValue>;
template struct MessageCodec<SharePartitionKey>;
template struct MessageCodec<SharePartitionValue>;
template struct MessageCodec<StoreShareStateRequest>;
template struct MessageCodec<StoreShareStateResponse>;

}  // namespace sealane::kafka
