#pragma once
// What is persisted of share groups: one record for each group, and one for each of its partitions.
// Members are not stored. The record types are Sealane's own, and a record without a value is a
// tombstone.

#include "common/base/buffer.hpp"
#include "common/base/result.hpp"
#include "common/kafka/messages/share_state.hpp"

#include <optional>
#include <variant>

namespace sealane::broker::groups {

struct ShareGroupRecord {
    kafka::ShareGroupKey key;
    std::optional<kafka::ShareGroupValue> value;
    friend bool operator==(const ShareGroupRecord&, const ShareGroupRecord&) = default;
};
struct SharePartitionRecord {
    kafka::SharePartitionKey key;
    std::optional<kafka::SharePartitionValue> value;
    friend bool operator==(const SharePartitionRecord&, const SharePartitionRecord&) = default;
};
using ShareRecord = std::variant<ShareGroupRecord, SharePartitionRecord>;

[[nodiscard]] Result<BufferSlice> encode_key(const ShareRecord& record);
// Returns nothing for a tombstone.
[[nodiscard]] Result<std::optional<BufferSlice>> encode_value(const ShareRecord& record);
// `type` and `key` are the parts of a record's key. Returns nothing for any other type, and
// kMalformed for broken bytes.
[[nodiscard]] Result<std::optional<ShareRecord>> decode_share_record(
    std::int16_t type, const BufferSlice& key, const std::optional<BufferSlice>& value
);

}  // namespace sealane::broker::groups
