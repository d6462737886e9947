#include "common/kafka/messages/share_fetch.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<ShareFetchRequest>;
template struct MessageCodec<ShareFetchResponse>;
template struct MessageCodec<ShareAcknowledgeRequest>;
template struct MessageCodec<ShareAcknowledgeResponse>;

}  // namespace sealane::kafka
