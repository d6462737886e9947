#pragma once
// Connection: one client. A reader takes frames off the stream and starts their handlers in order;
// a writer sends replies in the same order, all that are ready in one write. Between them stands a
// ReplyQueue with bounds in requests and bytes: a client that does not read its replies is not
// read either.
//
// It begins on the first shard, which owns what logins need. With its first records it moves to the
// shard on which it then stays. The server calls it from kEveryShard.

#include "broker/api/pair_admission.hpp"
#include "broker/api/registry.hpp"
#include "broker/api/rights.hpp"
#include "broker/api/security/line_budget.hpp"
#include "broker/config/broker_config.hpp"
#include "broker/server/byte_budget.hpp"
#include "broker/server/connection_slots.hpp"
#include "broker/server/frame_reader.hpp"
#include "broker/server/reply_queue.hpp"
#include "broker/server/sasl_authenticator.hpp"
#include "broker/server/server_figures.hpp"
#include "common/runtime/per_shard.hpp"
#include "common/runtime/task_group.hpp"
#include "common/runtime/world.hpp"

#include <memory>
#include <string>

namespace sealane::broker {

// What the rest of the broker tells the server about its clients. The defaults are those of a
// broker without SASL and quotas.
struct ServerPorts {
    // Until when a connection rests (quotas); its number is RequestContext::connection.
    std::function<Instant(std::uint64_t connection)> muted_until = {};
    // How long one more connection of an address has to wait for its end; zero: it is welcome.
    std::function<Duration(std::string_view ip)> connection_rest = {};
    // Mechanisms of a listener with SASL.
    std::function<SaslAuthenticator::Begin(const ListenerConfig& listener)> sasl = {};
    // Returns when users can be looked up; false: not before the deadline.
    std::function<runtime::Task<bool>(Instant deadline)> wait_until_ready = {};
    // The APIs of a pair listener, which take the place of the server's own.
    std::function<const ApiRegistry&(const PairConfig& pair)> pair_registry = {};
    std::function<PairAdmission(const PairConfig& pair)> pair_admission = {};
    std::function<Status(std::string_view principal, std::string_view address)> check_not_revoked =
        {};
    // Whether a user who has logged in still exists.
    std::function<bool(const ListenerConfig&, SaslMechanism, const std::string& user)> has_user = {
    };
    // Whether a certificate can replace the listener's SASL login.
    std::function<bool(const ListenerConfig& listener)> accepts_certificates = {};
    std::function<bool()> enforces_acls = [] { return false; };
};

// What all connections of a server share; outlives them.
struct ConnectionShared {
    runtime::World& world;
    const ApiRegistry& registry;
    const BrokerConfig& config;
    const ServerLimits& limits;
    const ServerPorts& ports;
    LineBudget& refusals;  // lines about failed authentications
    ByteBudget& budget;
    ServerFigures& figures;
    runtime::TaskGroup& tasks;                                  // parked replies run here
    std::function<void(std::uint64_t connection)> review_slot;  // call it on kEveryShard
    bool refuses_clients = false;
    Instant delays_clients_until = {};  // applies to the first request of a connection
    runtime::PerShard<ServerTraffic> traffic{world};
    // Counted for each API, so that producers and consumers each spread over all shards.
    std::map<std::int16_t, std::uint32_t> placed = {};
};

class Connection : public std::enable_shared_from_this<Connection> {
 public:
    Connection(
        ConnectionShared& shared,
        std::unique_ptr<runtime::Stream> stream,
        const ListenerConfig& listener,
        std::uint64_t number
    );
    ~Connection();
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;
    // Serves until the peer leaves, breaks a rule, or close(). Owns the reader; spawns the writer.
    [[nodiscard]] runtime::Task<void> run();
    // Breaks the connection at once.
    void close();
    // Starts no further requests; closes when every reply has been sent.
    void finish();
    [[nodiscard]] bool idle() const { return queue_.size() == 0; }
    [[nodiscard]] const runtime::Peer& peer() const { return stream_->peer(); }
    [[nodiscard]] const runtime::Stream& stream() const { return *stream_; }
    [[nodiscard]] const std::string& listener() const { return listener_; }
    // The connection is over a limit, or over its address's quota by `throttle`. It has its slot
    // reviewed before it serves a request.
    void put_in_reserve(Duration throttle);
    [[nodiscard]] bool is_throttled() const { return throttle_ > Duration::zero(); }
    // What the peer has both claimed by its client ID, and proved by its principal.
    [[nodiscard]] PeerKind kind() const { return kind_; }
    [[nodiscard]] bool needs_login() const { return unauthenticated_; }
    [[nodiscard]] bool may_prove_kind() const {
        return unauthenticated_ && claimed_ != PeerKind::kClient;
    }
    // Whether the peer has introduced itself, and not as a node. This is known before it logs in.
    [[nodiscard]] bool is_of_client() const { return of_client_; }
    // How long Produce requests have waited without any response; zero if none waits.
    [[nodiscard]] Duration produce_wait() const;
    // Breaks the connection if its certificate has been revoked since it was let in.
    void close_unless_trusted();
    // Breaks the connection if its identity is revoked, is deleted, or has another role now.
    void review_identity();

 private:
    [[nodiscard]] runtime::Task<bool> handshake();
    [[nodiscard]] runtime::Task<void> read_requests();
    [[nodiscard]] runtime::Task<bool> serve_whole_frames();
    [[nodiscard]] runtime::Task<bool> read_more();
    [[nodiscard]] runtime::Task<bool> admit(ByteView frame);
    [[nodiscard]] ByteBudget::IfFull policy_for(std::size_t bytes, bool may_unblock_writes) const;
    // False: the connection was closed, or the deadline passed.
    [[nodiscard]] runtime::Task<bool> claim_memory(
        std::size_t bytes, ByteBudget::IfFull if_full, Instant deadline
    );
    [[nodiscard]] runtime::Task<void> return_overdraft();
    [[nodiscard]] runtime::Task<bool> serve(BufferSlice frame);
    [[nodiscard]] runtime::Task<bool> admit_peer();
    void note_client_id(const RequestContext& context);
    [[nodiscard]] bool says_it_is_node() const;
    [[nodiscard]] PeerKind proved_kind() const;
    [[nodiscard]] bool needs_review() const { return awaits_review_ || proved_kind() > kind_; }
    // False: the connection was closed.
    [[nodiscard]] runtime::Task<bool> review_kind();
    [[nodiscard]] bool take_identity();
    void take_principal(std::string principal, Proof proof);
    void grant_node_rights();
    [[nodiscard]] Status check_identity() const;
    // Drops the need for a SASL login if the listener accepts the peer's certificate instead.
    [[nodiscard]] runtime::Task<bool> try_certificate_login();
    [[nodiscard]] runtime::Task<void> rest();
    [[nodiscard]] runtime::Task<void> write_replies();
    void wake_writer();
    [[nodiscard]] RequestContext context_of(std::int16_t key, std::int16_t version) const;
    [[nodiscard]] Instant read_deadline() const;
    // Gives back what only a busy connection needs.
    void become_quiet();
    void drain();
    void finish_if_last(const ApiEntry& api, const BufferChain& response);
    bool refuse(std::string_view event, const Error& error);
    void fill(ReplyQueue::Place place, BufferChain reply);
    void give_back_everything();

    struct Answering;  // which reply a handler's answer belongs to
    void answer(const Answering& request, BufferChain reply);
    [[nodiscard]] runtime::Task<bool> run_handler(
        const ApiEntry& api, Answering request, RequestContext context, BufferSlice body
    );
    void park(const Answering& request, RawReply::Later later);
    void choose_shard(const ApiEntry& api, const RequestContext& context, const BufferSlice& body);
    [[nodiscard]] bool is_away() const { return !shared_.world.waits().is_on(shard_); }
    [[nodiscard]] runtime::Task<void> go_to_own_shard();
    // A new login touches both the connection and the first shard's state.
    [[nodiscard]] runtime::ShardId login_shard() const {
        return shard_ == runtime::kFirstShard ? runtime::kFirstShard : runtime::kEveryShard;
    }

    // Authentication (connection_sasl.cpp).
    [[nodiscard]] runtime::Task<bool> serve_sasl(Answering request, BufferSlice frame);
    [[nodiscard]] runtime::Task<bool> serve_handshake(Answering request, BufferSlice body);
    [[nodiscard]] runtime::Task<bool> serve_token(Answering request, BufferSlice body);
    [[nodiscard]] runtime::Task<bool> serve_raw_token(BufferSlice frame);
    [[nodiscard]] std::optional<Error> refused_by_sasl(std::int16_t key);
    [[nodiscard]] runtime::Task<bool> answer_sasl(
        Answering request, BufferChain body, std::optional<Error> failure
    );
    void note_authenticated();
    void note_missing_rights();
    void settle_authentication();
    void note_failed_authentication(const Error& error);

    ConnectionShared& shared_;
    std::unique_ptr<runtime::Stream> stream_;
    const ListenerConfig& listener_config_;
    const ApiRegistry& registry_;
    std::string listener_;
    bool serves_controller_;    // the listener is in controller.listener.names
    bool claims_node_ = false;  // the peer introduced itself as a node on a listener of nodes
    // Its tasks read this on the old shard after it has moved.
    std::atomic<runtime::ShardId> shard_ = runtime::kFirstShard;
    bool is_placed_ = false;
    bool is_writing_ = false;
    std::uint64_t number_;
    std::string principal_;
    std::unique_ptr<SaslAuthenticator> sasl_;  // null: the connection needs no login
    Instant accepted_;
    int versions_asked_ = 0;        // ApiVersions before authentication
    bool unauthenticated_ = false;  // counted as such
    runtime::Log log_;
    FrameReader frames_;
    ReplyQueue queue_;
    runtime::Event ready_;    // a reply at the front, or the end
    runtime::Event drained_;  // the queue has become shorter
    Instant frame_started_;
    ByteBudget::Claim claim_{shared_.budget};
    Rights rights_;
    struct Proved {
        Proof proof;
        Rights rights;  // that the principal had by its name at that time
    };
    std::optional<Proved> proved_;  // empty until the peer is authenticated
    // This listener's entry in ServerTraffic::answered of the shard `latencies_shard_`.
    std::map<std::int16_t, telemetry::Histogram>* latencies_ = nullptr;
    runtime::ShardId latencies_shard_ = runtime::kFirstShard;
    std::size_t pending_produces_ = 0;
    Instant produce_progress_at_;
    bool served_any_ = false;
    PeerKind claimed_ = PeerKind::kClient;
    PeerKind kind_ = PeerKind::kClient;
    bool awaits_review_ = false;
    Duration throttle_{};
    bool is_introduced_ = false;
    bool of_client_ = false;
    bool closed_ = false;
    bool draining_ = false;   // what is ready still leaves
    bool finishing_ = false;  // what was asked still gets its answer
    bool writer_done_ = true;
    bool writer_rests_ = false;  // its task has ended until there is something to write
    bool writer_may_rest_ = false;
};

}  // namespace sealane::broker
