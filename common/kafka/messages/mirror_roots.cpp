#include "common/kafka/messages/mirror_roots.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<MirrorRootsRequest>;
template struct MessageCodec<MirrorRootsResponse>;

}  // namespace sealane::kafka
