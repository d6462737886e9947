#include "common/kafka/messages/node_status.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<NodeStatusRequest>;
template struct MessageCodec<NodeStatusResponse>;

}  // namespace sealane::kafka
