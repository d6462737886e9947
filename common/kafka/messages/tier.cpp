#include "common/kafka/messages/tier.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<TierCommit>;
template struct MessageCodec<TierCommits>;
template struct MessageCodec<CommitTierRequest>;
template struct MessageCodec<CommitTierResponse>;

}  // namespace sealane::kafka
