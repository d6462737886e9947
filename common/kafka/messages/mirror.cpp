#include "common/kafka/messages/mirror.hpp"

#include "common/kafka/codec/instantiate.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/kafka/messages/mirror_lease.hpp"
#include "common/kafka/messages/mirror_promote.hpp"
#include "common/kafka/messages/mirror_queries.hpp"

#include <algorithm>

namespace sealane::kafka {

template struct MessageCodec<MirrorPositionsRequest>;
template struct MessageCodec<MirrorPositionsResponse>;
template struct MessageCodec<MirrorAppendRequest>;
template struct MessageCodec<MirrorAppendResponse>;
template struct MessageCodec<MirrorLinksRequest>;
template struct MessageCodec<MirrorLinksResponse>;
template struct MessageCodec<AlterMirrorLinkRequest>;
template struct MessageCodec<AlterMirrorLinkResponse>;
template struct MessageCodec<MirrorTranslateRequest>;
template struct MessageCodec<MirrorTranslateResponse>;
template struct MessageCodec<PartitionDigestRequest>;
template struct MessageCodec<PartitionDigestResponse>;
template struct MessageCodec<MirrorRunsRequest>;
template struct MessageCodec<MirrorRunsResponse>;
template struct MessageCodec<MirrorPromoteRequest>;
template struct MessageCodec<MirrorPromoteResponse>;
template struct MessageCodec<MirrorHold>;
template struct MessageCodec<MirrorLeaseRequest>;
template struct MessageCodec<MirrorLeaseResponse>;
template struct MessageCodec<AlterMirrorLeaseRequest>;
template struct MessageCodec<AlterMirrorLeaseResponse>;

MirrorHold::Partition& partition_of(MirrorHold& hold, PartitionId index) {
    const auto at = std::ranges::lower_bound(
        hold.partitions, index, {}, &MirrorHold::Partition::partition_index
    );
    if (at != hold.partitions.end() && at->partition_index == index) return *at;
    MirrorHold::Partition made;
    made.partition_index = index;
    return *hold.partitions.insert(at, made);
}

}  // namespace sealane::kafka
