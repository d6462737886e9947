#include "mirror/source/consumer_half.hpp"

#include "common/client/backoff.hpp"
#include "mirror/link/far_link.hpp"
#include "mirror/source/site_view.hpp"
#include "mirror/source/source_session.hpp"
#include "mirror/source/source_views.hpp"
#include "mirror/transport/accept_streams.hpp"
#include "mirror/transport/offers.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr std::size_t kMostSourceSessions = 64;
// Each of them may buffer kLargestGreeting. The limit holds separately for retired sites.
constexpr std::size_t kMostSessionlessConnections = 256;
constexpr Duration kRetiredConnectionLife = 30s;

std::unique_ptr<client::ClusterClient> pair_link_client(const SourceContext& context) {
    if (context.half.pair.empty()) return nullptr;
    client::ClientOptions options = context.cluster.options();
    options.client_id = kafka::kPairLinkClientId;
    options.reconnect_backoff_longest = 1s;  // a restarted broker waits for its lease
    return std::make_unique<client::ClusterClient>(context.world, std::move(options));
}

SourceContext with_client(SourceContext context, client::ClusterClient* own) {
    if (own == nullptr) return context;
    return {
        {context.world, context.config, std::move(context.half), *own, context.near},
        context.targets,
        std::move(context.current_config)
    };
}

}  // namespace

ConsumerHalf::ConsumerHalf(SourceContext context)
    : pair_client_(pair_link_client(context)),
      context_(with_client(std::move(context), pair_client_.get())),
      log_(context_.world.log("mirror.source")),
      source_(context_.cluster, context_.config.stalled_after),
      apart_since_(context_.world.now()),
      tasks_(context_.world),
      lease_(std::make_unique<SourceLease>(
          context_,
          tasks_,
          [this](LeaseWord asked) {
              if (session_ && session_->greeted()) session_->ping({}, std::move(asked));
          }
      )),
      sync_(std::make_unique<SourceSync>(
          context_,
          tasks_,
          lease_->handover(),
          [this] {
              if (session_ && session_->greeted()) session_->ping();
          }
      )),
      site_calls_(std::make_unique<SiteCalls>(context_, tasks_)) {}

ConsumerHalf::~ConsumerHalf() = default;

Task<Status> ConsumerHalf::start() {
    if (context_.half.peer.empty()) SEALANE_CO_CHECK(co_await listen());
    tasks_.on_stop([this] {
        for (const auto& session : sessions_) session->stop();
        for (FrameStream* stream : streams_) stream->close();
    });
    tasks_.spawn([this] { return source_.loop(tasks_); });
    if (const HalfConfig& half = context_.half; half.dials()) {
        const Uuid mirror = context_.world.random_uuid();
        for (std::size_t turn = 0; turn <= half.second_mirrors.size(); ++turn)
            tasks_.spawn([this, address = half.mirror_at(half.socket, turn), mirror] {
                return offer_loop(address, mirror);
            });
    }
    lease_->start();
    sync_->start();
    co_return Status{};
}

Task<void> ConsumerHalf::offer_loop(runtime::Endpoint address, Uuid mirror) {
    const HalfConfig& half = context_.half;
    const auto call = std::make_shared<OfferCall>(context_.world, context_.config);
    tasks_.on_stop([call] { call->stop(); });
    client::Backoff backoff(100ms, 5s);
    std::string logged;
    while (!tasks_.stopping()) {
        Offer offer{half.link, half.own_target(), context_.current_config().roster.self, mirror};
        offer.serves_site_calls = true;
        auto taken = co_await call->offer(address, half.peer, std::move(offer));
        if (taken) {
            backoff.reset();
            logged.clear();
            if (taken->site_call) {
                site_calls_->take(*std::move(taken->site_call), std::move(taken->stream));
            } else {
                begin(std::move(taken->stream));
            }
        } else if (!tasks_.stopping()) {
            trouble_ = taken.error().to_string();
            if (std::exchange(logged, trouble_) != trouble_)
                log_.info(
                    "not connected to the target side, retrying",
                    {{"link", half.link}, {"why", trouble_}}
                );
            co_await tasks_.sleep(backoff.next(context_.world.rng()));
        }
    }
}

Task<Status> ConsumerHalf::listen() {
    auto listener = co_await context_.world.network().listen(context_.half.socket, std::nullopt);
    if (!listener) co_return fail(listener.error().in("link " + context_.half.link));
    listener_ = *std::move(listener);
    context_.near[context_.half.socket] = [this] { return join(); };
    tasks_.on_stop([this] {
        context_.near.erase(context_.half.socket);
        listener_->close();
    });
    tasks_.spawn([this] {
        return accept_streams(*listener_, tasks_, log_, [this](auto stream) {
            begin(std::move(stream));
        });
    });
    co_return Status{};
}

Task<void> ConsumerHalf::stop() {
    tasks_.stop();
    if (pair_client_) co_await pair_client_->stop();
    co_await tasks_.join();
}

runtime::Endpoint ConsumerHalf::local() const {
    return listener_->local();
}

NearEnd ConsumerHalf::join() {
    auto [mine, theirs] = join_near(context_.world.waits());
    begin(std::move(mine));
    return theirs;
}

void ConsumerHalf::begin(Meeting meeting) {
    auto met = std::make_shared<Meeting>(std::move(meeting));
    tasks_.spawn([this, met] { return serve(std::move(*met)); });
}

Task<void> ConsumerHalf::serve(Meeting meeting) {
    if (ungreeted_ >= kMostSessionlessConnections) {
        trouble_ = "too many connections have not sent a Hello; new ones are closed";
        co_return;
    }
    runtime::TaskGroup connection(context_.world);
    const auto stream = frames_over(context_.world, connection, std::move(meeting), line_);
    streams_.push_back(stream.get());
    if (tasks_.stopping()) stream->close();
    stream->set_largest_frame(kLargestGreeting);
    ++ungreeted_;
    auto first = co_await stream->read(context_.world.now() + kPatience);
    --ungreeted_;
    const Hello* const hello = first ? std::get_if<Hello>(&*first) : nullptr;
    const bool crosses_hosts = !context_.half.peer.empty();
    if (hello != nullptr && hello->accepts_compression && crosses_hosts &&
        context_.half.compression)
        stream->compress();
    if (hello == nullptr || tasks_.stopping()) {
        trouble_ = first ? "the first frame is no Hello" : first.error().to_string();
        log_.info("producer half gone", {{"link", context_.half.link}, {"why", trouble_}});
    } else if (hello->session.is_zero()) {
        stream->set_largest_frame(kMaxFrameBytes);
        co_await serve_session(*stream, *hello);
    } else if (const auto found = std::ranges::find(sessions_, hello->session, &SourceSession::id);
               found != sessions_.end()) {
        // The copy keeps the session alive if it leaves the list meanwhile.
        // NOLINTNEXTLINE(performance-unnecessary-copy-initialization)
        const std::shared_ptr<SourceSession> session = *found;
        const std::int8_t channel = hello->channel;
        // A data connection needs its Hello no longer, and receives nothing else.
        first = Frame(Unassign{});
        stream->set_largest_frame(0);
        co_await session->serve_data(*stream, channel);
    }
    std::erase(streams_, stream.get());
    co_await connection.stop_and_join();
}

void ConsumerHalf::take_retired(std::unique_ptr<runtime::Stream> stream) {
    auto met = std::make_shared<Meeting>(std::move(stream));
    tasks_.spawn([this, met] { return serve_retired(std::move(*met)); });
}

// The pair's views keep a retired primary that needs no lease from serving clients.
Task<void> ConsumerHalf::serve_retired(Meeting meeting) {
    if (retired_ >= kMostSessionlessConnections) co_return;
    ++retired_;
    runtime::World& world = context_.world;
    runtime::TaskGroup connection(world);
    const auto stream = frames_over(world, connection, std::move(meeting), line_);
    stream->set_largest_frame(kLargestGreeting);
    streams_.push_back(stream.get());
    if (!tasks_.stopping() && co_await stream->read(world.now() + kPatience)) {
        log_.warning("a mirror of a retired site was refused", {{"link", context_.half.link}});
        Welcome welcome;
        welcome.refusal = kRetiredSiteRefusal;
        stream->send(std::move(welcome));
        if (!context_.half.pair.empty())
            connection.spawn([&] { return send_pair_views(context_, *stream, connection); });
        (void)co_await stream->read(world.now() + kRetiredConnectionLife);
    }
    --retired_;
    std::erase(streams_, stream.get());
    co_await connection.stop_and_join();
}

Task<void> ConsumerHalf::serve_session(FrameStream& stream, const Hello& hello) {
    const bool is_worker = hello.protocol_version == kWorkerProtocolVersion;
    if (is_worker && (!hello.knows_channels || sessions_.size() >= kMostSourceSessions)) co_return;
    if (is_fence_call(hello) && sessions_.size() >= kMostSourceSessions) co_return;
    // A leading session that a newer one has replaced can take several seconds to end.
    if (sessions_.size() >= 2 * kMostSourceSessions) co_return;
    const bool leads = !is_worker && !is_fence_call(hello);
    const auto session =
        std::make_shared<SourceSession>(context_, source_, *lease_, *sync_, stream);
    sessions_.push_back(session);
    // Newer wins: the other end has surely given the older connection up.
    if (leads && session_) session_->stop();
    if (leads) session_ = session;
    log_.info("producer half connected", {{"link", context_.half.link}, {"worker", is_worker}});
    const Status ended = co_await session->run(hello);
    std::erase(sessions_, session);
    ConsumerHalfStatus last;
    session->add_to(last);
    sent_before_ += last.sent_bytes;
    const std::string why = ended ? "" : ended.error().to_string();
    log_.info("producer half gone", {{"link", context_.half.link}, {"why", why}});
    if (leads)
        trouble_ =
            !ended && ended.error().is_stopped() ? "the target's mirror has disconnected" : why;
    if (session_ != session) co_return;
    session_.reset();
    apart_since_ = context_.world.now();
}

ConsumerHalfStatus ConsumerHalf::status() const {
    ConsumerHalfStatus status;
    status.link = context_.half.link;
    const bool far = !context_.half.peer.empty() && !context_.half.dials();
    status.socket = (far ? *context_.config.links->address : context_.half.socket).to_string();
    status.listening = far || listener_ != nullptr;
    status.connected = session_ && session_->greeted();
    if (!status.connected) status.trouble = trouble_;
    if (!status.connected) status.apart_since = apart_since_;
    status.source_silence = source_.silence(context_.world.now());
    status.source_trouble = source_.trouble();
    status.source_bad_address = source_.bad_address();
    status.sent_bytes = sent_before_;
    status.line_bytes = line_.bytes;
    for (const auto& session : sessions_) session->add_to(status);
    return status;
}

}  // namespace sealane::mirror
