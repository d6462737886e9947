#pragma once
// Keys and values that begin with an int16 version, as Kafka's own topics have them; the message
// follows. Included only by the .cpp files of such records, which instantiate their codecs.

#include "common/base/buffer.hpp"
#include "common/base/endian.hpp"
#include "common/kafka/codec/instantiate.hpp"
#include "common/kafka/records/record.hpp"

#include <optional>

namespace sealane::kafka {

template <class Message>
Result<BufferSlice> versioned(const Message& message) {
    constexpr std::int16_t kFirstVersion = 0;
    SEALANE_TRY(const BufferSlice body, encode(message, kFirstVersion));
    ByteWriter bytes(sizeof kFirstVersion + body.size());
    append_be(bytes, kFirstVersion);
    bytes.append(body.view());
    return std::move(bytes).freeze();
}

template <class Message>
Result<Message> read_versioned(const std::optional<BufferSlice>& bytes) {
    constexpr std::size_t kHeadBytes = sizeof(std::int16_t);
    if (!bytes || bytes->size() < kHeadBytes)
        return fail(ErrorCode::kMalformed, "no record of a link");
    return decode<Message>(bytes->from(kHeadBytes), load_be<std::int16_t>(bytes->data()));
}

}  // namespace sealane::kafka
