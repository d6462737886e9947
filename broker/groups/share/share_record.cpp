#include "broker/groups/share/share_record.hpp"

#include "broker/coordinator/record_frame.hpp"
#include "broker/groups/share/share_snapshot.hpp"

namespace sealane::broker::groups {
namespace {

// The marks of takeovers have the two types before these.
constexpr std::int16_t kShareGroupType = 0x5EA3;
constexpr std::int16_t kSharePartitionType = 0x5EA4;

template <class Record>
Result<Record> decode_share(const BufferSlice& key, const std::optional<BufferSlice>& value) {
    using Value = typename decltype(Record::value)::value_type;
    Record record;
    SEALANE_TRY(record.key, kafka::decode<decltype(Record::key)>(key, 0));
    if (!value) return record;
    SEALANE_TRY(const Framed frame, unframed(*value));
    SEALANE_TRY(record.value, kafka::decode<Value>(frame.body, frame.number));
    return record;
}

}  // namespace

Result<BufferSlice> encode_key(const ShareRecord& record) {
    if (const auto* group = std::get_if<ShareGroupRecord>(&record))
        return framed(kShareGroupType, group->key, 0);
    return framed(kSharePartitionType, std::get<SharePartitionRecord>(record).key, 0);
}

Result<std::optional<BufferSlice>> encode_value(const ShareRecord& record) {
    return std::visit(
        [](const auto& typed) -> Result<std::optional<BufferSlice>> {
            if (!typed.value) return std::nullopt;
            return framed(0, *typed.value, 0);
        },
        record
    );
}

Result<std::optional<ShareRecord>> decode_share_record(
    std::int16_t type, const BufferSlice& key, const std::optional<BufferSlice>& value
) {
    if (type == kShareGroupType) return decode_share<ShareGroupRecord>(key, value);
    if (type != kSharePartitionType) return std::nullopt;
    SEALANE_TRY(SharePartitionRecord record, decode_share<SharePartitionRecord>(key, value));
    if (record.value && !is_well_formed(record.value->snapshot))
        return fail(ErrorCode::kMalformed, "the ranges of a share group are out of order");
    return record;
}

}  // namespace sealane::broker::groups
