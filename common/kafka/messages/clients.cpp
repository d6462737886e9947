#include "common/kafka/messages/clients.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<DescribeClientsRequest>;
template struct MessageCodec<DescribeClientsResponse>;

}  // namespace sealane::kafka
