#include "common/store/http_exchange.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include <cstring>

namespace sealane::store {
namespace {

namespace http = boost::beast::http;

constexpr std::size_t kReplyHeadMax = 32U << 10U;
constexpr std::size_t kReplyBlock = 256U << 10U;
constexpr std::size_t kSlowestUploadBytesPerSecond = 128U << 10U;

BufferSlice slice_owning(std::string text) {
    const auto owner = std::make_shared<const std::string>(std::move(text));
    const ByteView bytes = as_bytes(*owner);
    return {std::shared_ptr<const std::byte[]>(owner, bytes.data()), bytes};
}

}  // namespace

runtime::Task<Result<HttpReply>> exchange_http(
    runtime::World& world,
    runtime::Stream& stream,
    BufferChain request,
    std::uint64_t body_limit,
    Duration silence
) {
    const std::chrono::seconds sending(request.size() / kSlowestUploadBytesPerSecond);
    const Status sent = co_await stream.write(std::move(request), world.now() + silence + sending);
    // A server may refuse an upload and close before it has read it. Its response says why.
    if (!sent && sent.error().code() != ErrorCode::kConnectionReset) co_return fail(sent.error());

    http::response_parser<http::string_body> parser;
    parser.header_limit(kReplyHeadMax);
    parser.body_limit(body_limit);
    MutableBuffer block(kReplyBlock);
    std::size_t filled = 0;
    while (!parser.is_done()) {
        if (filled == block.size()) co_return fail(ErrorCode::kMalformed, "not an HTTP response");
        const auto read =
            co_await stream.read_some(block.view().subspan(filled), world.now() + silence);
        boost::beast::error_code error;
        if (!read) {
            if (read.error().code() == ErrorCode::kEndOfStream && parser.is_header_done())
                parser.put_eof(error);
            if (error || !parser.is_done()) co_return fail(sent ? read.error() : sent.error());
            break;
        }
        filled += *read;
        std::size_t used = 0;
        while (used < filled && !error && !parser.is_done())
            used += parser.put(boost::asio::buffer(block.data() + used, filled - used), error);
        if (error == http::error::body_limit)
            co_return fail(ErrorCode::kOutOfBounds, "the response is larger than allowed");
        if (error && error != http::error::need_more)
            co_return fail(ErrorCode::kMalformed, "not an HTTP response: " + error.message());
        filled -= used;
        std::memmove(block.data(), block.data() + used, filled);
    }
    const bool keeps = sent && filled == 0 && parser.keep_alive();
    const auto status = static_cast<int>(parser.get().result_int());
    co_return HttpReply{status, slice_owning(std::move(parser.get().body())), keeps};
}

}  // namespace sealane::store
