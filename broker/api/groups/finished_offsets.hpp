#pragma once
// An aggregate topic can end with announcements that no record follows, and most clients commit
// only past records. Tools that subtract the committed offset from the end would show a lag
// forever, so they get the end for a group that has read every record. Nothing stored changes.

#include "broker/api/services.hpp"
#include "common/kafka/messages/offsets.hpp"

namespace sealane::broker {

// An offset stays as it is if its partition's leader has not responded by the deadline.
[[nodiscard]] runtime::Task<void> advance_finished_offsets(
    Services& services,
    kafka::OffsetFetchResponse::OffsetFetchResponseGroup& group,
    Instant deadline
);

}  // namespace sealane::broker
