#include "common/kafka/messages/log_dirs.hpp"

#include "common/kafka/codec/instantiate.hpp"

namespace sealane::kafka {

template struct MessageCodec<AlterReplicaLogDirsRequest>;
template struct MessageCodec<AlterReplicaLogDirsResponse>;

}  // namespace sealane::kafka
