#include "common/client/connection.hpp"

#include "common/base/endian.hpp"
#include "common/base/text.hpp"
#include "common/base/version.hpp"
#include "common/kafka/messages/api_table.hpp"
#include "common/kafka/messages/frame.hpp"
#include "common/runtime/peer_checks.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace sealane::client {
namespace {

using runtime::Task;

constexpr Duration kWriteTimeout = 120s;
constexpr std::size_t kSizeField = 4;
// ApiVersions, before anything is known of the broker (KIP-511).
constexpr std::int16_t kFirstApiVersions = 3;

bool proves_identity(std::int16_t api) {
    return kafka::ApiKey{api} == kafka::ApiKey::kSaslHandshake ||
           kafka::ApiKey{api} == kafka::ApiKey::kSaslAuthenticate;
}

Task<Result<std::unique_ptr<runtime::Stream>>> open_stream_to_broker(
    const ConnectionSetup& setup, Instant deadline
) {
    if (!setup.tls || setup.options.server_name.empty())
        return setup.world.network().connect(setup.broker, setup.tls, deadline);
    return runtime::peer_checks_of(setup.world)
        .connect_expecting(setup.broker, *setup.tls, setup.options.server_name, deadline);
}

}  // namespace

Connection::Connection(ConnectionSetup setup, std::unique_ptr<runtime::Stream> stream)
    : world_(setup.world),
      broker_(std::move(setup.broker)),
      options_(std::move(setup.options)),
      stream_(std::move(stream)),
      output_(world_.waits()),
      room_(world_.waits()),
      ended_(world_.waits()),
      tasks_(setup.tasks) {}

Task<Result<std::shared_ptr<Connection>>> Connection::open(
    ConnectionSetup setup, Instant deadline
) {
    auto stream = co_await open_stream_to_broker(setup, deadline);
    if (!stream) co_return fail(std::move(stream).error());
    runtime::TaskGroup& tasks = setup.tasks;
    auto self = std::make_shared<Connection>(std::move(setup), *std::move(stream));
    if (tasks.stopping()) {
        self->close();
        co_return fail(Error::stopped());
    }
    tasks.spawn([self] { return read_loop(self); });
    tasks.spawn([self] { return write_loop(self); });
    auto negotiated = co_await self->negotiate(deadline);
    if (negotiated && self->options_.sasl) negotiated = co_await self->prove_identity(deadline);
    if (!negotiated) {
        self->close();
        co_return fail(std::move(negotiated).error());
    }
    co_return self;
}

// Version 3 first; a broker that does not know it answers error 35 in version 0.
Task<Status> Connection::negotiate(Instant deadline) {
    kafka::ApiVersionsRequest request;
    request.client_software_name = "sealane";
    request.client_software_version = release_version();
    constexpr const kafka::MessageSchema& kSchema = kafka::ApiVersionsRequest::kSchema;
    for (const std::int16_t version : {kFirstApiVersions, std::int16_t{0}}) {
        SEALANE_CO_TRY(BufferChain body, kafka::encode_chain(request, version));
        SEALANE_CO_TRY(auto exchange, enqueue(kSchema, version, std::move(body), deadline));
        auto came = co_await await_answer(exchange);
        if (!came && came.error().code() == ErrorCode::kConnectionReset && !stream_->peer().tls)
            co_return fail(came.error().code(), came.error().detail() + " (a TLS listener?)");
        SEALANE_CO_TRY(BufferSlice answer, std::move(came));
        const bool unknown_version =
            answer.size() >= 2 &&
            ErrorCode{load_be<std::int16_t>(answer.data())} == ErrorCode::kUnsupportedVersion;
        if (unknown_version && version != 0) continue;
        auto decoded = kafka::decode<kafka::ApiVersionsResponse>(std::move(answer), version);
        if (!decoded) co_return fail(explain(exchange->api, decoded.error()));
        if (decoded->error_code != ErrorCode::kNone)
            co_return fail(explain(exchange->api, Error(decoded->error_code)));
        apis_ = ApiRanges(*decoded);
        co_return Status();
    }
    co_return fail(
        ErrorCode::kUnsupportedVersion,
        concat(broker_.to_string(), ": no common version of ApiVersions")
    );
}

// Asks again which APIs there are: private ones are shown to those who may use them.
Task<Status> Connection::prove_identity(Instant deadline) {
    const auto self = shared_from_this();
    const std::string nonce = world_.random_uuid().to_string();
    SEALANE_CO_TRY(
        const Duration lifetime,
        co_await authenticate(world_, self, *options_.sasl, stream_->peer().tls, nonce, deadline)
    );
    if (lifetime > Duration::zero()) {
        tasks_.spawn([self, lifetime] { return renew_session(self, lifetime); });
    }
    co_return co_await negotiate(deadline);
}

// Proves the identity again when nine tenths of the session are over (KIP-368). A failure ends the
// connection: its owner makes a new one, and hears why it cannot.
Task<void> Connection::renew_session(std::shared_ptr<Connection> self, Duration lifetime) {
    while (self->is_open()) {
        const Instant due = self->world_.now() + lifetime * 9 / 10;
        while (self->is_open() && self->world_.now() < due) {
            (void)co_await self->ended_.wait_until(due);
        }
        if (!self->is_open()) co_return;
        const std::string nonce = self->world_.random_uuid().to_string();
        self->renewing_ = true;
        // It may outlast the session: brokers then refuse only other requests, and those are held.
        const Instant deadline = self->world_.now() + std::max<Duration>(lifetime / 10, 10s);
        const auto renewed = co_await authenticate(
            self->world_, self, *self->options_.sasl, self->stream_->peer().tls, nonce, deadline
        );
        if (!renewed) {
            self->fail_all(renewed.error());
            co_return;
        }
        self->release_held();
        if (*renewed <= Duration::zero()) co_return;
        lifetime = *renewed;
    }
}

Task<void> Connection::read_loop(std::shared_ptr<Connection> self) {
    while (self->is_open()) {
        auto frame = co_await self->read_frame();
        const Status taken =
            frame ? self->take_answer(*std::move(frame)) : Status(fail(frame.error()));
        if (!taken) self->fail_all(taken.error());
    }
}

Task<Result<BufferSlice>> Connection::read_frame() {
    std::array<std::byte, kSizeField> head;
    // No deadline here: whoever waits for an answer ends the connection when it is late.
    auto read = co_await runtime::read_exactly(*stream_, head, Instant::never());
    if (!read && read.error().code() == ErrorCode::kEndOfStream)
        co_return fail(ErrorCode::kConnectionReset, "the broker closed the connection");
    SEALANE_CO_CHECK(read);
    const auto size = load_be<std::int32_t>(head.data());
    if (size < 4 || static_cast<std::size_t>(size) > options_.answer_bytes)
        co_return fail(ErrorCode::kOutOfBounds, concat("answer of ", size, " bytes"));
    MutableBuffer body(static_cast<std::size_t>(size));
    SEALANE_CO_CHECK(co_await runtime::read_exactly(*stream_, body.view(), Instant::never()));
    co_return std::move(body).freeze();
}

Status Connection::take_answer(BufferSlice frame) {
    const auto id = load_be<std::int32_t>(frame.data());
    if (waiting_.empty() || waiting_.front()->correlation_id != id)
        return fail(ErrorCode::kMalformed, concat("answer to unknown request ", id));
    const auto exchange = std::move(waiting_.front());
    waiting_.pop_front();
    in_flight_bytes_ -= exchange->size;
    round_trip_ = std::min(round_trip_, world_.now() - exchange->started);
    exchange->answer = std::move(frame);
    exchange->done.notify_all();
    room_.notify_all();
    return {};
}

Task<void> Connection::write_loop(std::shared_ptr<Connection> self) {
    while (self->is_open()) {
        if (self->outgoing_.empty()) {
            (void)co_await self->output_.wait_until(Instant::never());
            continue;
        }
        BufferChain bytes;
        std::swap(bytes, self->outgoing_);
        const auto written =
            co_await self->stream_->write(std::move(bytes), self->world_.now() + kWriteTimeout);
        if (!written) self->fail_all(written.error());
    }
}

void Connection::send_frame(std::shared_ptr<Exchange> exchange, const BufferChain& framed) {
    if (exchange) waiting_.push_back(std::move(exchange));
    outgoing_.append(framed);
    output_.notify_all();
}

void Connection::release_held() {
    renewing_ = false;
    for (auto& [exchange, framed] : std::exchange(held_, {}))
        if (!broken_) send_frame(std::move(exchange), framed);
}

void Connection::fail_all(Error error) {
    if (broken_) return;
    broken_ = std::move(error);
    stream_->close();
    outgoing_ = {};
    in_flight_bytes_ = 0;
    std::deque<std::shared_ptr<Exchange>> waiting;
    waiting.swap(waiting_);
    for (auto& [exchange, framed] : std::exchange(held_, {}))
        if (exchange) waiting.push_back(std::move(exchange));
    for (const auto& exchange : waiting) {
        if (!exchange->answer) exchange->answer = fail(*broken_);
        exchange->done.notify_all();
    }
    output_.notify_all();
    room_.notify_all();
    ended_.notify_all();
}

void Connection::close() {
    fail_all(Error::stopped());
}

void Connection::give_up(std::string why) {
    fail_all(Error(ErrorCode::kConnectionReset, std::move(why)));
}

Task<Status> Connection::wait_for_room(Instant deadline) {
    const auto self = shared_from_this();
    if (!broken_ && in_flight_bytes_ > 0 && !co_await room_.wait_until(deadline))
        co_return fail(
            ErrorCode::kDeadlineExceeded,
            concat(broker_.to_string(), ": too many requests are not answered yet")
        );
    if (broken_) co_return fail(*broken_);
    co_return Status();
}

Result<std::shared_ptr<Exchange>> Connection::begin(
    const kafka::MessageView& request, Instant deadline, std::int16_t max_version
) {
    SEALANE_TRY(const std::int16_t version, apis_.choose(request.schema, max_version));
    SEALANE_TRY(BufferChain body, request.encode_chain(version));
    return enqueue(request.schema, version, std::move(body), deadline);
}

Task<Result<RawAnswer>> Connection::send_message(
    kafka::MessageView request, Instant deadline, std::int16_t max_version
) {
    const auto self = shared_from_this();
    for (;;) {
        auto begun = begin(request, deadline, max_version);
        if (begun) {
            SEALANE_CO_TRY(BufferSlice body, co_await await_answer(*begun));
            co_return RawAnswer{std::move(body), (*begun)->version, (*begun)->api, self};
        }
        if (begun.error().code() != ErrorCode::kBusy) co_return fail(std::move(begun).error());
        SEALANE_CO_CHECK(co_await wait_for_room(deadline));
    }
}

Status Connection::tell(const kafka::MessageView& request, std::int16_t max_version) {
    SEALANE_TRY(const std::int16_t version, apis_.choose(request.schema, max_version));
    SEALANE_TRY(BufferChain body, request.encode_chain(version));
    SEALANE_TRY(BufferChain framed, frame(request.schema, version, body));
    if (broken_) return fail(*broken_);
    if (renewing_) {
        held_.emplace_back(nullptr, std::move(framed));
    } else {
        send_frame(nullptr, framed);
    }
    return {};
}

Task<Result<BufferSlice>> Connection::await_answer(std::shared_ptr<Exchange> exchange) {
    const auto self = shared_from_this();
    while (!exchange->answer) {
        const bool signalled = co_await exchange->done.wait_until(exchange->deadline);
        if (signalled || exchange->answer) continue;
        exchange->answer = fail(ErrorCode::kDeadlineExceeded, "no answer in time");
        fail_all(Error(ErrorCode::kConnectionReset, concat("no answer to ", exchange->api)));
    }
    if (!*exchange->answer) co_return fail(explain(exchange->api, exchange->answer->error()));
    BufferSlice frame = **exchange->answer;
    auto header =
        kafka::decode_prefix<kafka::ResponseHeader>(frame, exchange->answer_header_version);
    if (!header) co_return fail(explain(exchange->api, header.error()));
    co_return frame;
}

Error Connection::explain(std::string_view api, const Error& error) const {
    return error.in(concat(api, " to ", broker_.to_string()));
}

Result<BufferChain> Connection::frame(
    const kafka::MessageSchema& schema, std::int16_t version, const BufferChain& body
) {
    const kafka::RequestTag tag{next_correlation_id_, options_.client_id};
    SEALANE_TRY(const BufferSlice head, kafka::request_header_bytes(schema.number, version, tag));
    MutableBuffer start(kSizeField + head.size());
    store_be(start.data(), static_cast<std::int32_t>(head.size() + body.size()));
    std::memcpy(start.data() + kSizeField, head.data(), head.size());
    BufferChain framed(std::move(start).freeze());
    framed.append(body);
    next_correlation_id_ = (next_correlation_id_ + 1) & INT32_MAX;
    return framed;
}

Result<std::shared_ptr<Exchange>> Connection::enqueue(
    const kafka::MessageSchema& schema, std::int16_t version, BufferChain body, Instant deadline
) {
    if (broken_) return fail(broken_->in(broker_.to_string()));
    // What is held back makes no room before the identity is proven.
    const bool proves = proves_identity(schema.number);
    if (!proves && !has_room(body.size()))
        return fail(ErrorCode::kBusy, concat(broker_.to_string(), ": too much in flight"));
    auto exchange = std::make_shared<Exchange>(world_.waits());
    exchange->correlation_id = next_correlation_id_;
    SEALANE_TRY(const BufferChain framed, frame(schema, version, body));
    exchange->size = framed.size();
    exchange->version = version;
    exchange->answer_header_version = kafka::response_header_version(schema.number, version);
    exchange->api = name_of(kafka::ApiKey{schema.number});
    exchange->started = world_.now();
    exchange->deadline = deadline;
    in_flight_bytes_ += exchange->size;
    if (renewing_ && !proves) {
        held_.emplace_back(exchange, framed);
    } else {
        send_frame(exchange, framed);
    }
    return exchange;
}

}  // namespace sealane::client
