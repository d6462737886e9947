#include "common/link/site_call.hpp"

#include "common/base/endian.hpp"
#include "common/base/text.hpp"

#include <array>

namespace sealane::client {
namespace {

using runtime::Task;

constexpr std::size_t kSiteReplyBytesMax = 16U << 10U;

template <class Message>
Task<Status> write_site_frame(runtime::Stream& stream, Message message, Instant deadline) {
    SEALANE_CO_TRY(BufferChain bytes, encode_site_frame(message));
    co_return co_await stream.write(std::move(bytes), deadline);
}

}  // namespace

Task<Result<Status>> make_site_call(runtime::Stream& stream, SiteCall call, Instant deadline) {
    SEALANE_CO_CHECK(co_await write_site_frame(stream, std::move(call), deadline));
    SEALANE_CO_TRY(
        const BufferSlice frame, co_await read_sized_message(stream, kSiteReplyBytesMax, deadline)
    );
    SEALANE_CO_TRY(const SiteReply reply, site_reply_in(frame));
    Result<Status> outcome(std::in_place);
    if (reply.error_code != ErrorCode::kNone)
        *outcome = fail(reply.error_code, reply.error_message);
    co_return outcome;
}

Task<Status> reply_to_site_call(runtime::Stream& stream, Status outcome, Instant deadline) {
    SiteReply reply;
    if (!outcome) reply = {outcome.error().code(), outcome.error().detail()};
    return write_site_frame(stream, std::move(reply), deadline);
}

Task<Result<BufferSlice>> read_sized_message(
    runtime::Stream& stream, std::size_t bytes_max, Instant deadline
) {
    std::array<std::byte, sizeof(std::uint32_t)> head{};
    SEALANE_CO_CHECK(co_await runtime::read_exactly(stream, head, deadline));
    const auto size = load_be<std::uint32_t>(head.data());
    if (size == 0 || size > bytes_max)
        co_return fail(
            ErrorCode::kOutOfBounds, concat("a message of ", size, " bytes is not accepted")
        );
    MutableBuffer body(size);
    SEALANE_CO_CHECK(co_await runtime::read_exactly(stream, body.view(), deadline));
    co_return std::move(body).freeze();
}

}  // namespace sealane::client
