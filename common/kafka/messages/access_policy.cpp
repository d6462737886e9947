#include "common/kafka/messages/access_policy.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<AccessPolicyRequest>;
template struct MessageCodec<AccessPolicyResponse>;

}  // namespace sealane::kafka
