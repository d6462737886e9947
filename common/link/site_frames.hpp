#pragma once
// The two frames that open a site call (site_call.hpp).

#include "common/kafka/codec/codec.hpp"

#include <optional>
#include <string>

namespace sealane::client {

struct SiteCall {
    static constexpr kafka::MessageSchema kSchema{
        "SiteCall", kafka::MessageKind::kData, 73, {0, 0}, 0
    };
    std::string link;
    std::string target;          // the cluster that is written, if the link's target is a pair
    bool wants_digests = false;  // instead of records, as in common/masking/record_digests.hpp
    static void fields(auto& io, auto& m) {
        io.field("Link", m.link, kafka::Since{0});
        io.field("Target", m.target, kafka::Since{0});
        io.field("WantsDigests", m.wants_digests, kafka::Since{0});
    }
    friend bool operator==(const SiteCall&, const SiteCall&) = default;
};

struct SiteReply {
    static constexpr kafka::MessageSchema kSchema{
        "SiteReply", kafka::MessageKind::kData, 74, {0, 0}, 0
    };
    ErrorCode error_code = ErrorCode::kNone;
    std::string error_message;
    static void fields(auto& io, auto& m) {
        io.field("ErrorCode", m.error_code, kafka::Since{0});
        io.field("ErrorMessage", m.error_message, kafka::Since{0});
    }
    friend bool operator==(const SiteReply&, const SiteReply&) = default;
};

// `frame` is the type and the body of any frame. Returns nothing unless it is a valid SiteCall.
[[nodiscard]] std::optional<SiteCall> site_call_in(const BufferSlice& frame);
[[nodiscard]] Result<SiteReply> site_reply_in(const BufferSlice& frame);

// The result begins with the frame's length.
[[nodiscard]] Result<BufferChain> encode_site_frame(const SiteCall& call);
[[nodiscard]] Result<BufferChain> encode_site_frame(const SiteReply& reply);

}  // namespace sealane::client
