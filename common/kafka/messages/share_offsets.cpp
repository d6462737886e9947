#include "common/kafka/messages/share_offsets.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<DescribeShareGroupOffsetsRequest>;
template struct MessageCodec<DescribeShareGroupOffsetsResponse>;
template struct MessageCodec<AlterShareGroupOffsetsRequest>;
template struct MessageCodec<AlterShareGroupOffsetsResponse>;
template struct MessageCodec<DeleteShareGroupOffsetsRequest>;
template struct MessageCodec<DeleteShareGroupOffsetsResponse>;

}  // namespace sealane::kafka
