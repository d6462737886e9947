#include "common/link/site_frames.hpp"

#include "common/kafka/codec/instantiate.hpp"

#include <array>

namespace sealane::kafka {
template struct MessageCodec<client::SiteCall>;
template struct MessageCodec<client::SiteReply>;
}  // namespace sealane::kafka

namespace sealane::client {
namespace {

template <class Message>
Result<Message> decode_site_frame(const BufferSlice& frame) {
    if (frame.empty() || std::to_integer<std::int16_t>(frame.view()[0]) != Message::kSchema.number)
        return fail(ErrorCode::kMalformed, "the peer is no link port of a mirror");
    return kafka::decode<Message>(frame.from(1), 0);
}

template <class Message>
Result<BufferChain> encode_with_frame_type(const Message& message) {
    const std::array type{static_cast<std::byte>(Message::kSchema.number)};
    return kafka::encode_framed(type, message, 0);
}

}  // namespace

std::optional<SiteCall> site_call_in(const BufferSlice& frame) {
    auto call = decode_site_frame<SiteCall>(frame);
    return call ? std::optional(*std::move(call)) : std::nullopt;
}

Result<SiteReply> site_reply_in(const BufferSlice& frame) {
    return decode_site_frame<SiteReply>(frame);
}

Result<BufferChain> encode_site_frame(const SiteCall& call) {
    return encode_with_frame_type(call);
}

Result<BufferChain> encode_site_frame(const SiteReply& reply) {
    return encode_with_frame_type(reply);
}

}  // namespace sealane::client
