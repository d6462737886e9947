#include "broker/server/connection_answering.hpp"
#include "common/base/endian.hpp"
#include "common/kafka/messages/api_table.hpp"
#include "common/kafka/messages/headers.hpp"
#include "common/kafka/messages/mirror_append.hpp"
#include "common/runtime/on_shard.hpp"
#include "common/runtime/peer_checks.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr std::size_t kWriteBytes = 4 * 1024 * 1024;
// Who sends nothing for so long holds no memory for what it may send next.
constexpr Duration kQuiet = 500ms;
constexpr Duration kClosedCheck = 1s;  // while a connection waits for memory
constexpr std::int32_t kBeforeHandshake = 8 * 1024;
constexpr auto kProduceApiKey = static_cast<std::int16_t>(kafka::ApiKey::kProduce);
constexpr std::size_t kHeaderPeek = 4;  // key and version

bool flexible_header(std::int16_t key, std::int16_t version) {
    const auto api = kafka::find_api(key);
    return api && version >= api->flexible_since;
}

// The domain's CA also signs the certificate that its mirror shows to other domains. That one opens
// no cluster, unless the configuration grants it a role by name.
runtime::ClientRules client_rules_at(const BrokerConfig& config, std::string_view listener) {
    const auto found = std::ranges::find(config.listeners, listener, &ListenerConfig::name);
    if (found == config.listeners.end() || !found->tls) return {};
    std::string links = "User:CN=links,O=" + found->tls->domain;
    const std::string mapped = config.principal_rules.principal(links).value_or(links);
    if (config.may_use_private_apis(mapped) || config.may_act_as_broker(mapped)) return {};
    return {.refused_principal = std::move(links)};
}

// Length, correlation id and (flexible versions, but never ApiVersions) an empty tag section.
BufferSlice reply_head(
    std::int16_t key, std::int16_t version, std::int32_t correlation, std::size_t body
) {
    const bool tags = flexible_header(key, version) &&
                      key != static_cast<std::int16_t>(kafka::ApiKey::kApiVersions);
    MutableBuffer head(8U + (tags ? 1U : 0U));
    const std::size_t length = body + head.size() - 4;
    store_be<std::int32_t>(head.data(), static_cast<std::int32_t>(length));
    store_be<std::int32_t>(head.data() + 4, correlation);
    if (tags) head.data()[8] = std::byte{0};
    return std::move(head).freeze();
}

}  // namespace

BufferChain Connection::Answering::framed(const BufferChain& body) const {
    BufferChain frame(reply_head(key, version, correlation, body.size()));
    frame.append(body);
    return frame;
}

Connection::Connection(
    ConnectionShared& shared,
    std::unique_ptr<runtime::Stream> stream,
    const ListenerConfig& listener,
    std::uint64_t number
)
    : shared_(shared),
      stream_(std::move(stream)),
      listener_config_(listener),
      registry_(listener.pair ? shared.ports.pair_registry(*listener.pair) : shared.registry),
      listener_(listener.name),
      serves_controller_(shared.config.is_controller_listener(listener.name)),
      number_(number),
      accepted_(shared.world.now()),
      log_(shared.world.log("broker.server")),
      frames_(static_cast<std::size_t>(shared.limits.max_request_bytes)),
      ready_(shared.world.waits()),
      drained_(shared.world.waits()) {
    if (!listener.sasl) return;
    SEALANE_ASSERT(shared.ports.sasl);
    sasl_ = std::make_unique<SaslAuthenticator>(*listener.sasl, shared.ports.sasl(listener));
    // Until a mechanism is agreed upon there is nothing that needs more.
    const std::int32_t most =
        std::min(kBeforeHandshake, shared.config.sasl_limits.max_receive_bytes);
    frames_.set_limits(static_cast<std::size_t>(most), FrameReader::kMinFrame);
    unauthenticated_ = true;
    ++shared.figures.unauthenticated;
}

Connection::~Connection() {
    settle_authentication();
}

Task<void> Connection::run() {
    if (!co_await handshake()) {
        stream_->close();
        co_return;
    }
    if (!take_identity() || closed_) {
        stream_->close();
        co_return;
    }
    // A peer that may skip the login can begin with a large request.
    if (sasl_ != nullptr && stream_->peer().principal != runtime::Peer{}.principal)
        frames_.set_limits(
            static_cast<std::size_t>(shared_.limits.max_request_bytes), FrameReader::kMinFrame
        );
    frame_started_ = shared_.world.now();
    writer_done_ = false;
    writer_rests_ = true;
    if (finishing_) wake_writer();
    co_await read_requests();
    drain();
    while (!writer_done_ && !writer_rests_) (void)co_await drained_.wait_until(Instant::never());
    close();
    give_back_everything();
}

void Connection::take_principal(std::string principal, Proof proof) {
    principal_ = std::move(principal);
    proved_ = Proved{proof, rights_of(shared_.config, principal_, proof)};
    // Another CA may have issued the certificates of a pair's clients, under any name.
    if (!listener_config_.pair) {
        rights_ = proved_->rights;
        grant_node_rights();
    }
    review_identity();
}

// A node introduces itself with its first request, ApiVersions, and may log in after that.
void Connection::grant_node_rights() {
    if (!claims_node_ || rights_.node) return;
    std::optional<SaslMechanism> mechanism;
    if (sasl_ != nullptr) {
        if (!sasl_->authenticated()) return;
        mechanism = identity::sasl_mechanism(sasl_->mechanism());
    }
    if (!accepts_as_node(shared_.config, listener_, principal_, mechanism)) return;
    rights_.node = true;
    rights_.super_user = true;
}

// Who the certificate says it is. On listeners with SASL nobody is anybody yet.
bool Connection::take_identity() {
    const runtime::Peer& peer = stream_->peer();
    principal_ = runtime::Peer{}.principal;
    if (sasl_ != nullptr) return true;
    if (!peer.tls || peer.principal == principal_) {
        take_principal(peer.principal, Proof::kConnection);
        return true;
    }
    auto mapped = shared_.config.principal_rules.principal(peer.principal);
    if (!mapped) {
        note_failed_authentication(mapped.error());
        return false;
    }
    take_principal(*std::move(mapped), Proof::kConnection);
    return true;
}

Task<bool> Connection::handshake() {
    const auto& pair = listener_config_.pair;
    if (pair && !shared_.ports.pair_admission(*pair).shakes_hands) co_return false;
    const Instant deadline = shared_.world.now() + shared_.limits.handshake;
    auto done =
        co_await runtime::peer_checks_of(shared_.world)
            .handshake_under(*stream_, client_rules_at(shared_.config, listener_), deadline);
    if (!done && !done.error().is_stopped()) {
        ++shared_.figures.failed_handshakes;
        log_.info(
            "handshake failed",
            {{"peer", stream_->peer().address}, {"listener", listener_}, {"error", done.error()}}
        );
    }
    co_return done.has_value();
}

void Connection::close() {
    closed_ = true;
    stream_->close();
    ready_.notify_all();
    drained_.notify_all();
}

void Connection::close_unless_trusted() {
    const Status trusted = shared_.world.network().still_trusts(*stream_);
    if (trusted) return;
    ++shared_.figures.revoked_connections;
    shared_.world.log("broker.audit")
        .warning(
            "connection ended: no longer trusted",
            {{"principal", principal_},
             {"peer", stream_->peer().address},
             {"listener", listener_},
             {"error", trusted.error()}}
        );
    close();
}

void Connection::drain() {
    draining_ = true;
    ready_.notify_all();
}

void Connection::finish() {
    finishing_ = true;
    wake_writer();
}

void Connection::finish_if_last(const ApiEntry& api, const BufferChain& response) {
    // A node shares one connection among all the nodes that it expects at an address.
    if (!api.reason_to_close || says_it_is_node()) return;
    const std::optional<Error> reason = api.reason_to_close(response);
    if (!reason) return;
    log_.info(
        "connection closed after its response",
        {{"peer", stream_->peer().address}, {"listener", listener_}, {"error", *reason}}
    );
    finish();
}

void Connection::wake_writer() {
    writer_may_rest_ = false;
    if (!writer_rests_ || closed_) {
        ready_.notify_all();
        return;
    }
    writer_rests_ = false;
    shared_.tasks.spawn_on(shard_, [self = shared_from_this()]() -> Task<void> {
        co_await self->write_replies();
    });
}

void Connection::become_quiet() {
    frames_.release_if_empty();
    if (frames_.block_size() == 0) claim_.reset();
    writer_may_rest_ = true;
    ready_.notify_all();
}

bool Connection::refuse(std::string_view event, const Error& error) {
    ++shared_.figures.bad_frames;
    log_.info(
        event,
        {{"peer", stream_->peer().address},
         {"listener", listener_},
         {"principal", principal_},
         {"error", error}}
    );
    return false;
}

Task<void> Connection::read_requests() {
    while (!closed_ && !draining_) {
        if (!co_await serve_whole_frames()) co_return;
        if (closed_ || draining_ || !co_await read_more()) co_return;
    }
}

Task<bool> Connection::serve_whole_frames() {
    for (;;) {
        auto frame = frames_.next();
        if (!frame) co_return refuse("connection closed: not a request", frame.error());
        if (!*frame) co_return true;
        shared_.traffic.local().bytes_in += (*frame)->size() + 4;
        frame_started_ = shared_.world.now();
        if (finishing_ || !co_await admit((*frame)->view())) co_return false;
        const bool is_token = sasl_ != nullptr && sasl_->wants_raw_token();
        const auto log_in = [&] { return serve_raw_token(**std::move(frame)); };
        auto served = is_token ? runtime::on_shard(shared_.world, login_shard(), log_in)
                               : serve(**std::move(frame));
        if (!co_await std::move(served) || closed_) co_return false;
        served_any_ = true;
        // A login may have changed the kind.
        if (needs_review() && !co_await review_kind()) co_return false;
        if (claim_.has_overdraft()) co_await return_overdraft();
        co_await rest();
    }
}

// While it is muted nothing of it is served (KIP-219).
Task<void> Connection::rest() {
    if (!shared_.ports.muted_until) co_return;
    const Instant until = shared_.ports.muted_until(number_);
    if (until <= shared_.world.now()) co_return;
    while (!closed_ && !draining_ && shared_.world.now() < until) {
        (void)co_await drained_.wait_until(until);
    }
    frame_started_ = shared_.world.now();
}

// Waits until the connection and the broker have room for one more request.
Task<bool> Connection::admit(ByteView frame) {
    const std::size_t frame_bytes = frame.size();
    const ServerLimits& limits = shared_.limits;
    const auto full = [this, &limits, frame_bytes] {
        const auto held = static_cast<std::int64_t>(queue_.request_bytes() + frame_bytes);
        return queue_.size() != 0 &&
               (queue_.size() >= limits.connection_requests ||
                held > limits.connection_in_flight_bytes ||
                static_cast<std::int64_t>(queue_.reply_bytes()) > limits.connection_reply_bytes);
    };
    while (full() && !closed_) (void)co_await drained_.wait_until(Instant::never());
    const kafka::ApiKey key{
        frame_bytes < kHeaderPeek ? std::int16_t{-1} : load_be<std::int16_t>(frame.data())
    };
    const bool is_write = key == kafka::ApiKey::kProduce || key == kafka::kMirrorAppendApi;
    const bool may_pass = queue_.size() == 0 || kind_ != PeerKind::kClient;
    const auto if_full = policy_for(frame_bytes, !is_write && may_pass);
    if (closed_) co_return false;
    if (!claim_.grow_to(frame_bytes, if_full) &&
        !co_await claim_memory(frame_bytes, if_full, Instant::never()))
        co_return false;
    claim_.pass_to_request(frame_bytes);
    co_return true;
}

// The writes that fill the budget may be waiting for another node's fetch, for a follower's login
// or for a standby's fetch, so none of these waits for memory. Nor does a health check.
ByteBudget::IfFull Connection::policy_for(std::size_t bytes, bool may_unblock_writes) const {
    using enum ByteBudget::IfFull;
    if (kind_ == PeerKind::kNode || (may_unblock_writes && bytes <= FrameReader::kMaxSharedBlock))
        return kExceed;
    if (kind_ == PeerKind::kMirror) return kOverdraw;
    const auto half_of_limit = static_cast<std::size_t>(shared_.budget.limit() / 2);
    return bytes > std::min(FrameReader::kMaxSharedBlock, half_of_limit) ? kOverdraw : kWait;
}

Task<bool> Connection::claim_memory(
    std::size_t bytes, ByteBudget::IfFull if_full, Instant deadline
) {
    while (!closed_) {
        if (claim_.grow_to(bytes, if_full)) co_return true;
        const Instant now = shared_.world.now();
        if (now >= deadline) break;
        co_await claim_.wait_for_room(bytes, if_full, std::min(deadline, now + kClosedCheck));
    }
    co_return false;
}

// A request may be parked for minutes, so it keeps the overdraft only until it fits the limit.
Task<void> Connection::return_overdraft() {
    while (queue_.size() != 0 && !closed_ && shared_.budget.is_exceeded())
        co_await shared_.budget.wait_for_release(shared_.world.now() + kClosedCheck);
    frames_.release_if_empty();
    claim_.reset();
    frame_started_ = shared_.world.now();
}

Instant Connection::read_deadline() const {
    const ServerLimits& limits = shared_.limits;
    const Instant until_known = accepted_ + shared_.config.sasl_limits.authentication;
    if (frames_.pending() != 0) {
        const Instant whole = frame_started_ + time_for_frame(frames_.pending(), limits);
        return unauthenticated_ ? std::min(whole, until_known) : whole;
    }
    if (unauthenticated_) return until_known;
    if (!served_any_) return frame_started_ + limits.first_request;
    return shared_.world.now() + limits.idle;
}

Task<bool> Connection::read_more() {
    MutableByteView space = frames_.space();
    const bool fresh = frames_.pending() == 0;
    const std::size_t block = frames_.block_size();
    if (block > FrameReader::kMaxSharedBlock && !claim_.grow_to(block, ByteBudget::IfFull::kWait)) {
        if (fresh) {
            // The block of the last request is not worth a wait.
            frames_.release_if_empty();
            space = frames_.space();
        } else if (!co_await claim_memory(block, policy_for(block, false), read_deadline())) {
            if (closed_) co_return false;
            ++shared_.figures.stalled;
            co_return refuse(
                "connection closed: no memory for its request",
                Error(ErrorCode::kBusy, "queued.max.request.bytes are in use")
            );
        }
    }
    const Instant deadline = read_deadline();
    const Instant quiet = shared_.world.now() + kQuiet;
    const bool has_more = frames_.holds_unused_block() || !writer_rests_;
    const bool gives_back = fresh && has_more && quiet < deadline;
    auto got = co_await stream_->read_some(space, gives_back ? quiet : deadline);
    if (got) {
        frames_.advance(*got);
        if (fresh) frame_started_ = shared_.world.now();
        co_return true;
    }
    if (closed_) co_return false;
    if (got.error().code() != ErrorCode::kDeadlineExceeded) {
        log_.debug("connection ended", {{"peer", stream_->peer().address}, {"error", got.error()}});
        co_return false;
    }
    if (gives_back) {
        become_quiet();
        co_return true;
    }
    if (fresh && queue_.size() != 0) co_return true;  // it waits for a reply, it is not idle
    if (fresh && served_any_) {
        ++shared_.figures.idle_closed;
        log_.debug("idle connection closed", {{"peer", stream_->peer().address}});
        co_return false;
    }
    ++shared_.figures.stalled;
    co_return refuse(
        "connection closed: its request did not arrive in time",
        Error(
            ErrorCode::kDeadlineExceeded,
            std::to_string(frames_.pending()) + " bytes of a request had arrived"
        )
    );
}

RequestContext Connection::context_of(std::int16_t key, std::int16_t version) const {
    RequestContext context;
    context.api_key = key;
    context.api_version = version;
    context.principal = principal_;
    context.client_address = stream_->peer().address;
    context.listener = listener_;
    context.private_apis = rights_.private_apis;
    context.cluster_action = rights_.super_user;
    context.node = rights_.node;
    context.connection = number_;
    if (listener_config_.pair) context.pair = &*listener_config_.pair;
    context.received = shared_.world.now();
    return context;
}

Task<bool> Connection::serve(BufferSlice frame) {
    // The frame reader lets no frame below the fixed part of a header through.
    SEALANE_ASSERT(frame.size() >= kHeaderPeek * 2);
    Answering request;
    request.key = load_be<std::int16_t>(frame.data());
    request.version = load_be<std::int16_t>(frame.data() + 2);
    request.correlation = load_be<std::int32_t>(frame.data() + kHeaderPeek);
    request.place = queue_.open(frame.size());
    request.began = frame_started_;
    if (sasl_ != nullptr) {
        if (is_sasl(request.key))
            co_return co_await runtime::on_shard(shared_.world, login_shard(), [&] {
                return serve_sasl(request, std::move(frame));
            });
        const auto refused = refused_by_sasl(request.key);
        if (refused && !co_await try_certificate_login()) {
            co_return refuse("connection closed: not authenticated", *refused);
        }
    }
    const ApiEntry* api = registry_.find(request.key);
    if (api == nullptr || !may_use(*api, request.key, rights_)) {
        co_return refuse(
            "connection closed: unknown API",
            Error(ErrorCode::kUnsupported, "API key " + std::to_string(request.key))
        );
    }
    if (serves_controller_ && !is_served_by_controllers(*api, request.key)) {
        co_return refuse(
            "connection closed: a client on a controller listener",
            Error(
                ErrorCode::kUnsupported,
                std::string(kafka::name_of(kafka::ApiKey{request.key})) +
                    " is not served on listener " + listener_ + " (controller.listener.names)"
            )
        );
    }
    ++shared_.traffic.local().requests[request.key];
    if (request.version < api->versions.min || request.version > api->versions.max) {
        if (api->answer_unsupported) {
            request.version = 0;
            fill(request.place, request.framed(api->answer_unsupported()));
            co_return true;
        }
        co_return refuse(
            "connection closed: unsupported version",
            Error(
                ErrorCode::kUnsupportedVersion,
                std::string(kafka::name_of(kafka::ApiKey{request.key})) + " version " +
                    std::to_string(request.version)
            )
        );
    }
    const auto header_version =
        static_cast<std::int16_t>(flexible_header(request.key, request.version) ? 2 : 1);
    auto header = kafka::decode_prefix<kafka::RequestHeader>(frame, header_version);
    if (!header) {
        co_return refuse("connection closed: malformed request header", header.error());
    }
    if (header->client_id && !claims_node_ && header->client_id->starts_with(kNodeClientId)) {
        claims_node_ = shared_.config.is_node_listener(listener_);
        grant_node_rights();
    }
    RequestContext context = context_of(request.key, request.version);
    context.client_id = std::move(header->client_id).value_or("");
    note_client_id(context);
    if (needs_review() && !co_await review_kind()) co_return false;
    if (!is_introduced_ && !co_await admit_peer()) co_return false;
    co_return co_await run_handler(*api, request, std::move(context), std::move(frame));
}

Duration Connection::produce_wait() const {
    return pending_produces_ == 0 ? Duration{} : shared_.world.now() - produce_progress_at_;
}

void Connection::choose_shard(
    const ApiEntry& api, const RequestContext& context, const BufferSlice& body
) {
    const runtime::ShardId count = shared_.world.shard_count();
    if (is_placed_ || is_writing_ || !api.placer || count == 1) return;
    const auto place = api.placer(context, body);
    if (!place) return;
    is_placed_ = true;
    shard_ = place->shard
                 ? *place->shard
                 : (++shared_.placed[context.api_key] + static_cast<std::uint32_t>(context.api_key)
                   ) % count;
}

Task<void> Connection::go_to_own_shard() {
    while (is_away()) co_await shared_.world.waits().move_to(shard_);
}

Task<bool> Connection::run_handler(
    const ApiEntry& api, Answering request, RequestContext context, BufferSlice body
) {
    if (request.key == kProduceApiKey && pending_produces_++ == 0)
        produce_progress_at_ = request.began;
    choose_shard(api, context, body);
    if (is_away()) co_await go_to_own_shard();
    runtime::WaitQueue& waits = shared_.world.waits();
    if (!waits.is_on(api.shard())) co_await waits.move_to(api.shard());
    RawReply::Form form = (co_await api.handler(std::move(context), std::move(body))).take();
    // It begins where its handler ran, and before the next request does.
    if (auto* later = std::get_if<RawReply::Later>(&form)) park(request, std::move(*later));
    if (is_away()) co_await go_to_own_shard();
    if (const auto* error = std::get_if<Error>(&form))
        co_return !error->is_stopped() && refuse("connection closed: bad request", *error);
    if (const auto* response = std::get_if<BufferChain>(&form)) {
        answer(request, request.framed(*response));
        finish_if_last(api, *response);
    }
    if (std::holds_alternative<std::monostate>(form)) answer(request, {});
    co_return true;
}

void Connection::park(const Answering& request, RawReply::Later later) {
    shared_.tasks.spawn(
        [self = shared_from_this(), request, task = std::move(later)]() mutable -> Task<void> {
            const Result<BufferChain> body = co_await task();
            task = nullptr;  // what it has captured belongs to this shard
            if (self->is_away()) co_await self->go_to_own_shard();
            if (self->closed_) co_return;
            if (body) co_return self->answer(request, request.framed(*body));
            if (!body.error().is_stopped())
                self->refuse("connection closed: bad request", body.error());
            self->close();
        }
    );
}

void Connection::answer(const Answering& request, BufferChain reply) {
    const Instant now = shared_.world.now();
    if (latencies_ == nullptr || latencies_shard_ != runtime::local_shard()) {
        latencies_ = &shared_.traffic.local().answered[listener_];
        latencies_shard_ = runtime::local_shard();
    }
    (*latencies_)[request.key].add(now - request.began);
    if (request.key == kProduceApiKey) {
        --pending_produces_;
        produce_progress_at_ = now;
    }
    fill(request.place, std::move(reply));
}

void Connection::fill(ReplyQueue::Place place, BufferChain reply) {
    queue_.fill(place, std::move(reply));
    if (queue_.ready()) wake_writer();
}

Task<void> Connection::write_replies() {
    for (;;) {
        if (is_away()) co_await go_to_own_shard();
        if (closed_) break;
        if (!queue_.ready()) {
            if (draining_ || (finishing_ && queue_.size() == 0)) break;
            if (writer_may_rest_) {
                writer_rests_ = true;
                drained_.notify_all();
                co_return;
            }
            (void)co_await ready_.wait_until(Instant::never());
            continue;
        }
        ReplyQueue::Batch batch = queue_.take_ready(kWriteBytes);
        claim_.release(batch.request_bytes);
        drained_.notify_all();
        if (batch.bytes.empty()) continue;
        const std::size_t size = batch.bytes.size();
        const Instant deadline =
            shared_.world.now() + (shared_.limits.stalled + time_for_bytes(size));
        is_writing_ = true;
        auto sent = co_await stream_->write(std::move(batch.bytes), deadline);
        is_writing_ = false;
        shared_.traffic.local().bytes_out += size;
        ++shared_.traffic.local().writes;
        if (!sent) {
            if (sent.error().code() == ErrorCode::kDeadlineExceeded) {
                ++shared_.figures.stalled;
                refuse("connection closed: replies are not read", sent.error());
            }
            break;
        }
    }
    writer_done_ = true;
    close();
}

// After the end: requests whose replies never left give their bytes back.
void Connection::give_back_everything() {
    claim_.reset();
    claim_.release(queue_.request_bytes());
    queue_.forget_requests();
}

}  // namespace sealane::broker
