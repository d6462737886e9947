#include "mirror/target/producer_half.hpp"

#include "common/base/loopback.hpp"
#include "common/base/mutants.hpp"
#include "common/client/backoff.hpp"
#include "common/client/bootstrap_recheck.hpp"
#include "common/link/link_advice.hpp"
#include "common/link/link_order.hpp"
#include "mirror/link/far_link.hpp"
#include "mirror/target/far_fence.hpp"
#include "mirror/target/kafka/foreign_appender.hpp"
#include "mirror/target/log_start_keeper.hpp"
#include "mirror/target/position_restater.hpp"
#include "mirror/target/site_identity.hpp"

#include <algorithm>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kPingEvery = 5s;
constexpr Duration kLinkStateEvery = 1s;
constexpr Duration kTopicRetry = 1s;

constexpr Duration kRelayOnlyViewsFor = 30s;
constexpr Duration kRegisterAgainAfter = 500ms;

constexpr const char* kAclsWithheldNotice =
    "ACLs are not replicated: the source side lacks the acls setting, or runs an older version";

bool is_of_other_source(const Status& registered) {
    return !registered && registered.error().code() == ErrorCode::kInconsistentClusterId;
}

// A source closes the connection after a refusal, unless it refuses a retired site of its pair.
Task<void> relay_views_after_refusal(runtime::World& world, FrameStream& stream, ViewRelay& views) {
    while (true) {
        const auto frame = co_await stream.read(world.now() + kPingEvery);
        const auto* view = frame ? std::get_if<View>(&*frame) : nullptr;
        if (view == nullptr || !views.take(*view)) co_return;
    }
}

// Only a session follows the link's state. Without one, a link that was resumed or has rejoined
// would still report its old state instead of the lost connection.
Task<void> notice_resumption(LinkBoard& board) {
    if (board.link_state != kafka::kLinkPaused && !kafka::has_opened(board.link_state)) co_return;
    const Instant deadline = board.world().now() + 1s;
    bool runs = false;
    if (board.is_registered()) {
        const kafka::MirrorLinksRequest request{board.context.half.link, ""};
        const auto report =
            co_await client::send_link_request(board.context.cluster, request, deadline);
        runs =
            report && !report->links.empty() && report->links.front().state == kafka::kLinkRunning;
    } else if (board.link_state == kafka::kLinkPaused) {
        client::LinkNotebook notebook(board.context.cluster, board.context.half.link);
        runs =
            co_await notebook.read(deadline) && notebook.notes().order.state == kafka::kLinkRunning;
    }
    if (runs) board.link_state = kafka::kLinkRunning;
}

}  // namespace

ProducerHalf::ProducerHalf(HalfContext context, GapLedger& ledger)
    : ledger_(ledger),
      log_(context.world.log("mirror.link")),
      tasks_(context.world),
      board_(std::move(context)),
      target_(board_.context.cluster, board_.context.config.stalled_after),
      topics_(board_),
      groups_(board_),
      rights_(board_),
      sources_(board_.context.half) {
    if (!board_.context.half.target_pair.empty()) targets_.emplace(board_);
    if (!board_.context.half.dials()) board_.context.offers = &offers_;
}

void ProducerHalf::start(const AddWarnings& add_warnings) {
    began_ = board_.world().now();
    apart_since_ = began_;
    tasks_.on_stop([this] {
        if (board_.stream != nullptr) board_.stream->close();
        board_.tell();
    });
    tasks_.spawn([this] { return target_.loop(tasks_); });
    const HalfConfig& half = board_.context.half;
    if (half.standby)
        seat_ = std::make_unique<LinkSeat>(board_.context.cluster, half, board_.changed);
    if (half.standby) tasks_.spawn([this] { return seat_->loop(tasks_); });
    tasks_.spawn([this] { return gaps_.loop(tasks_); });
    // A link from or to a pair changes its clusters at a failover, which only the leader follows.
    // A worker would not know which schemas the leader has imported.
    if (half.standby_is_quick && !sources_.is_pair() && !targets_ && half.dials() &&
        !half.schemas.imports) {
        const auto source_turn = [this]() -> std::optional<std::size_t> {
            const bool is_unlimited =
                bandwidth_ && bandwidth_->limit == 0 && board_.context.half.bandwidth == 0;
            return is_unlimited ? std::optional(sources_.turn()) : std::nullopt;
        };
        shares_.emplace(board_, *seat_, source_turn).start(tasks_);
        worker_.emplace(board_.context, ledger_, *seat_, board_.changed).start(tasks_);
    }
    if (half.kind == LinkKind::kAggregate)
        tasks_.spawn([this] {
            return keep_restating_positions(board_, tasks_, [this] { return !stands_by(); });
        });
    if (half.kind == LinkKind::kAggregate)
        tasks_.spawn([this] {
            return progress_.loop(tasks_, [this] {
                return !stands_by() && (!targets_ || targets_->role() != TargetRole::kStandby);
            });
        });
    if (is_far_link(half))
        for (const SourceSide& side : half.sources())
            tasks_.spawn([this, side] { return keep_pair_cluster_fenced(board_, side, tasks_); });
    if (half.schemas.imports) {
        importer_.emplace(board_, [this] {
            if (!apart_since_) ping();
        });
        tasks_.spawn([this] { return importer_->loop(tasks_, [this] { return !stands_by(); }); });
    }
    if (half.witness_socket) tasks_.spawn([this] { return failover_.loop(tasks_); });
    if (half.into_kafka) tasks_.spawn([this] { return kafka_roles_loop(); });
    if (const auto& admin = board_.context.config.admin_address;
        admin && (admin->port == 0 || is_loopback(admin->host)))
        tasks_.spawn([this, add_warnings] { return report_loop(add_warnings); });
    tasks_.spawn([this] { return run(); });
}

Task<void> ProducerHalf::stop() {
    co_await tasks_.stop_and_join();
}

void ProducerHalf::prepare_to_leave() {
    board_.is_leaving = true;
    if (worker_) worker_->prepare_to_leave();
    leaves_by_ = board_.world().now() + kLastTransactionTimeout;
}

Task<void> ProducerHalf::leave() {
    co_await await_transaction(board_, leaves_by_);
    if (worker_) co_await worker_->await_transaction(leaves_by_);
    if (seat_ != nullptr) co_await seat_->leave();
}

void ProducerHalf::set_bandwidth(std::int64_t limit) {
    board_.context.half.bandwidth = limit;
    if (!apart_since_) ping();
}

Task<void> ProducerHalf::run() {
    const bool has_choice = sources_.is_pair() || targets_ || sources_.has_second_mirror();
    client::Backoff backoff(100ms, has_choice || board_.context.half.automatic_failover ? 1s : 5s);
    while (!tasks_.stopping()) {
        const Instant began = board_.world().now();
        const Status ended = co_await run_session();
        if (tasks_.stopping()) co_return;
        was_refused_ = refused_;
        met_other_source_ = is_of_other_source(ended);
        if (met_other_source_ && seat_ != nullptr) seat_->yield_to_other_source();
        if (!apart_since_) apart_since_ = board_.world().now();
        const bool takes_over = std::exchange(takes_over_, false);
        std::string why;
        if (!takes_over) why = sources_.next(ended ? "ended" : ended.error().to_string());
        if (!why.empty() && why != trouble_)
            log_.info(
                "not connected to the source side, retrying",
                {{"link", board_.context.half.link}, {"why", why}}
            );
        trouble_ = why;
        if (board_.world().now() - *apart_since_ >= board_.context.config.stalled_after)
            co_await notice_resumption(board_);
        if (takes_over || board_.world().now() - began > 10s) backoff.reset();
        co_await tasks_.sleep(backoff.next(board_.world().rng()));
    }
}

void ProducerHalf::forget_session_reports() {
    bandwidth_.reset();
    trend_ = {};
    unreadable_.clear();
}

Task<Status> ProducerHalf::run_session() {
    SEALANE_CO_CHECK(co_await register_target());
    if (board_.context.half.standby_is_quick && stands_by()) co_return co_await stand_by_apart();
    if (targets_) SEALANE_CO_CHECK(co_await check_target_pair());
    const Instant deadline = board_.world().now() + kPatience;
    auto met = co_await meet(deadline);
    if (!met) co_return fail(met.error().in("consumer half"));
    runtime::TaskGroup session(board_.world());
    const auto frames = frames_over(board_.world(), session, *std::move(met), board_.line);
    FrameStream& stream = *frames;
    Appender appender(board_, session);
    ForeignAppender foreign_appender(board_, session);
    PositionKeeper positions(board_, ledger_, session);
    LogStartKeeper log_starts(board_, session);
    const auto on_recreated = std::bind_front(&TopicKeeper::on_made_again, &topics_);
    intake_.emplace(board_, session, sources_.side().socket, sources_.turn(), on_recreated);
    if (importer_) intake_->hold_for(*importer_);
    board_.stream = &stream;
    session.on_stop([this] {
        for (FrameStream* other : board_.other_streams) other->close();
        board_.tell();
    });
    if (tasks_.stopping()) stream.close();
    Status status = co_await greet(stream);
    if (status) announce_source();
    if (status && stands_by()) status = co_await stand_by(stream, session);
    if (status) session.spawn([this, &session] { return ping_loop(session); });
    const bool is_aggregate = board_.context.half.kind == LinkKind::kAggregate;
    if (status) status = co_await (is_aggregate ? register_aggregate() : register_link());
    // The first refusal ends the session at once, so that it is logged and shown.
    if (is_of_other_source(status) && was_refused_ && !board_.context.half.common_pair().empty())
        co_await relay_only_views(stream);
    if (status && targets_) status = co_await take_role(stream, session);
    if (status) status = co_await intake_->watch_tombstones();
    if (status) {
        on_joined();
        const bool is_sealane = board_.foreign == nullptr;
        if (is_sealane) session.spawn([&appender] { return appender.loop(); });
        if (!is_sealane) session.spawn([&foreign_appender] { return foreign_appender.loop(); });
        confirmer_.start(session);
        changes_.start(session);
        session.spawn([this, &session] { return barriers_.loop(session); });
        session.spawn([&positions] { return positions.loop(); });
        if (is_sealane && !is_aggregate) session.spawn([&log_starts] { return log_starts.loop(); });
        session.spawn([this, &session] { return control_loop(session); });
        lease_round_ = 0;
        groups_.forget_source();
        if (board_.context.half.lease > Duration(0))
            session.spawn([this, &session] { return promise_loop(session); });
        session.spawn([this, &session] { return group_loop(session); });
        const auto groups = [this] { return groups_.names(); };
        if (board_.context.half.acls)
            session.spawn([this, groups, &session] { return rights_.loop(groups, session); });
        watch_other_members(session);
        if (board_.context.half.may_rejoin())
            session.spawn([this, &session] { return rejoin_.loop(session); });
        status = co_await read_loop();
    }
    forget_session_reports();
    session.stop();
    co_await session.join();
    appender.abandon();
    changes_.end();
    authority_is_sent_ = false;
    board_.stream = nullptr;
    board_.restart_copies();
    intake_.reset();
    co_return status;
}

void ProducerHalf::on_joined() {
    trouble_.clear();
    apart_since_.reset();
    log_.info(
        "halves joined",
        {{"link", board_.context.half.link},
         {"source", board_.source_cluster_id},
         {"target", board_.target_cluster_id}}
    );
    intake_->start();
}

// The halves stay joined, so that it is known whether this mirror could carry.
Task<Status> ProducerHalf::stand_by(FrameStream& stream, runtime::TaskGroup& session) {
    trouble_.clear();
    apart_since_.reset();
    session.spawn([this, &stream, &session]() -> Task<void> {
        while (stands_by() && !session.stopping()) {
            stream.send(Ping{});
            co_await learn_stored_source();
            if (!stands_by() || session.stopping()) break;
            co_await board_.changed.wait_until(board_.world().now() + kPingEvery);
        }
        stream.close();
    });
    while (stands_by()) {
        const auto frame = co_await stream.read(board_.world().now() + kSilence);
        if (!frame && stands_by()) co_return fail(frame.error());
        const auto* ping = frame ? std::get_if<Ping>(&*frame) : nullptr;
        if (ping != nullptr) hear_of_source(ping->source);
    }
    co_return become_active();
}

Task<Status> ProducerHalf::stand_by_apart() {
    trouble_.clear();
    apart_since_.reset();
    source_.reset();
    while (stands_by() && !tasks_.stopping()) co_await board_.changed.wait_until(Instant::never());
    // A new leader fences all workers, its own too.
    if (worker_)
        co_await worker_->await_transaction(board_.world().now() + kLastTransactionTimeout);
    if (tasks_.stopping()) co_return fail(Error::stopped());
    co_return become_active();
}

Status ProducerHalf::become_active() {
    // What is known of the target is of the time when this mirror carried last.
    board_.target_cluster_id.clear();
    log_.info("this mirror is now the active one", {{"link", board_.context.half.link}});
    takes_over_ = true;
    began_ = board_.world().now();
    return fail(ErrorCode::kBusy, "reconnecting to the source side");
}

// The consumer half, in this process or behind the socket.
Task<Result<Meeting>> ProducerHalf::meet(Instant deadline) {
    co_return co_await meet_at(board_.context, sources_.side().socket, deadline, sources_.turn());
}

namespace {

Status check_source_suits(const LinkBoard& board, bool is_pair, const Welcome& welcome) {
    if (welcome.cluster_id == board.target_cluster_id)
        return fail(ErrorCode::kInvalidRequest, same_cluster_refusal(welcome.cluster_id));
    if (board.context.half.begin.place != BeginAt::Place::kEarliest && !welcome.begins_anywhere)
        return fail(
            ErrorCode::kUnsupported,
            "the consumer half is older and reads every topic from its start; update it, or leave "
            "out begin"
        );
    if (is_pair && welcome.pair.reign == 0)
        return fail(
            ErrorCode::kUnsupported,
            "the consumer half is older and does not tell whether clients write to its cluster"
        );
    return {};
}

}  // namespace

Task<Status> ProducerHalf::greet(FrameStream& stream) {
    // Either cluster may have been rebuilt since the last session.
    authority_ = {};
    farewell_ = {};
    const HalfConfig& half = board_.context.half;
    Hello hello = hello_of(board_, sources_.side());
    if (targets_) hello.target_state = targets_->state();
    progress_.begin_session(hello);
    if (importer_) importer_->begin_session();
    stream.send(hello);
    SEALANE_CO_TRY(const Frame frame, co_await stream.read(board_.world().now() + 2 * kPatience));
    const auto* welcome = std::get_if<Welcome>(&frame);
    if (welcome == nullptr) co_return fail(ErrorCode::kMalformed, "the first frame is no Welcome");
    hear_of_source(welcome->source);
    slow_heartbeat_ =
        std::chrono::milliseconds(std::clamp(welcome->slow_heartbeat_ms, 0, hello.slow_heartbeat_ms)
        );
    if (welcome->pings_quickly) stream.set_idle_timeout(kQuickSilence);
    // Either address may be the wrong one, and may have been corrected. The next session sees that.
    if (!welcome->cluster_id.empty() && welcome->cluster_id == board_.target_cluster_id)
        co_await client::recheck_bootstrap(board_.context.cluster);
    // Halves that were configured for different links stay apart until somebody mends that.
    refused_ = welcome->refusal && welcome->source.silence_ms < 0 && welcome->pair.reign == 0;
    notice_ = welcome->notice;
    is_withheld_ =
        (half.acls && !welcome->tells_rights) || (!notice_.empty() && !half.groups_include.empty());
    if (half.acls && !welcome->tells_rights) notice_ = kAclsWithheldNotice;
    if (refused_ && was_refused_ && !half.pair.empty())
        co_await relay_views_after_refusal(board_.world(), stream, views_);
    if (welcome->refusal)
        co_return fail(
            ErrorCode::kInvalidRequest, "the consumer half refuses: " + *welcome->refusal
        );
    if (welcome->protocol_version != kFrameProtocolVersion)
        co_return fail(ErrorCode::kUnsupportedVersion, "the halves speak different versions");
    if (welcome->cluster_id.empty())
        co_return fail(ErrorCode::kUnsupported, "the source cluster has no cluster id");
    const Status is_suitable = check_source_suits(board_, sources_.is_pair(), *welcome);
    refused_ = !is_suitable;
    SEALANE_CO_CHECK(is_suitable);
    if (targets_ && welcome->serves != half.cluster)
        co_return fail(
            ErrorCode::kUnsupported,
            "the consumer half does not serve " + half.cluster +
                " as one of two targets: upgrade the source's mirror and update its configuration"
        );
    if (targets_) targets_->on_welcome(*welcome);
    board_.source_cluster_id =
        half.kind == LinkKind::kGroups ? kSiblingSourceId : welcome->cluster_id;
    lost_topics_ = welcome->lost_topics;
    copied_topics_ = welcome->copied_topics;
    if (reign_ != welcome->pair.reign) {
        reign_ = welcome->pair.reign;
        topics_.forget_report();  // of the old primary
        for (const kafka::MirrorLinkTopic& topic : lost_topics_)
            topics_.forget_lost(topic.source_topic);
    }
    scope_ = welcome->scope;
    Status accepted = intake_->on_welcome(hello, *welcome);
    refused_ = !accepted;
    board_.confirms = welcome->wants_confirmations;
    authority_at_source_ = welcome->authority_epoch;
    co_return accepted;
}

Task<Status> ProducerHalf::register_link() {
    if (!board_.is_registered()) co_return co_await join_foreign_target();
    if (foreign_ != nullptr && foreign_->replaced()) co_return co_await join_foreign_target();
    const auto check_identity = [this]() -> Task<Status> {
        Status distinct = co_await check_site_identity(board_);
        if (!distinct) refused_ = distinct.error().code() == ErrorCode::kPolicyViolation;
        co_return distinct;
    };
    SEALANE_CO_CHECK(co_await check_identity());
    kafka::AlterMirrorLinkRequest request;
    request.link_name = board_.context.half.link;
    request.operation = kafka::kLinkUpsert;
    request.kind = board_.context.half.kind == LinkKind::kReplica ? kafka::kReplicaLink
                                                                  : kafka::kAggregateLink;
    request.source_cluster_id = board_.source_cluster_id;
    request.source_reign = reign_;
    if (!is_far_link(board_.context.half)) request.topics = lost_topics_;
    if (is_failback_link(board_.context.half)) request.topics = copied_topics_;
    request.target_authority = targets_ ? 1 : 0;
    request.authority_epoch = authority_at_source_;
    request.scope = scope_;
    request.follows_log_start = board_.follows_log_start();
    request.lease_ms = board_.context.half.lease_ms();
    request.witnessed = board_.context.half.witness_socket.has_value();
    SEALANE_CO_TRY(
        const auto answer,
        co_await client::send_link_request(
            board_.context.cluster, request, board_.world().now() + kPatience
        )
    );
    // Without an active controller, for instance, it is only for now.
    refused_ = answer.error_code != ErrorCode::kNone && !is_retriable(answer.error_code);
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(""));
    // Two sites may have registered at the same time.
    SEALANE_CO_CHECK(co_await check_identity());
    board_.mapped_cluster_id = board_.target_cluster_id;
    board_.link_state = answer.link_state;
    board_.link_epoch = answer.link_epoch;
    board_.link_state_stale = false;
    link_was_missing_ = false;
    link_was_older_ = false;
    // Another cluster may have other topics, and none of what stopped this one.
    if (sources_.is_pair()) board_.forgive_all();
    co_return Status{};
}

Task<Status> ProducerHalf::register_aggregate() {
    const std::int32_t epoch = board_.link_epoch;
    const Status registered = co_await register_link();
    if (is_of_other_source(registered))
        co_return fail(
            registered.error().code(),
            registered.error().detail() +
                "; correct the address, or, if the source was replaced, " +
                client::renewal_advice(board_.context.half.link)
        );
    SEALANE_CO_CHECK(registered);
    if (std::exchange(registered_source_id_, board_.source_cluster_id) !=
        board_.source_cluster_id) {
        board_.topics.clear();
        board_.copies.clear();
    } else if (epoch == board_.link_epoch) {
        co_return Status{};
    }
    topics_.forget_report();
    board_.forgive_all();
    co_return Status{};
}

// The link refuses a source that was rebuilt, but that cluster may be the pair's standby by now,
// and clients must learn its addresses. It must also learn that this cluster has taken over, or its
// own next takeover would count as the earlier one.
Task<void> ProducerHalf::relay_only_views(FrameStream& stream) {
    const Instant end = board_.world().now() + kRelayOnlyViewsFor;
    Instant next_try = board_.world().now() + kRegisterAgainAfter;
    while (!tasks_.stopping() && !stands_by() && board_.world().now() < end) {
        const auto frame = co_await stream.read(board_.world().now() + kSilence);
        if (!frame) co_return;
        const auto* view = std::get_if<View>(&*frame);
        if (view != nullptr && !views_.take(*view)) co_return;
        if (board_.world().now() < next_try) continue;
        if (!is_of_other_source(co_await register_link())) co_return;
        if (authority_.epoch == 0) co_await repeat_takeover();
        next_try = board_.world().now() + kRegisterAgainAfter;
    }
}

Task<Status> ProducerHalf::read_loop() {
    while (!tasks_.stopping()) {
        SEALANE_CO_TRY(const Frame frame, co_await intake_->read());
        SEALANE_CO_CHECK(take(frame));
    }
    co_return fail(Error::stopped());
}

Status ProducerHalf::take(const Frame& frame) {
    if (const auto* topics = std::get_if<Topics>(&frame)) {
        const bool is_sibling = board_.context.half.kind == LinkKind::kGroups;
        topics_.on_topics(is_sibling ? groups_.on_sibling_topics(*topics) : *topics);
    } else if (const auto* groups = std::get_if<Groups>(&frame)) {
        return groups_.on_groups(*groups);
    } else if (const auto* rights = std::get_if<Rights>(&frame)) {
        rights_.on_rights(*rights);
    } else if (const auto* response = std::get_if<RejoinResponse>(&frame)) {
        rejoin_.take(*response);
    } else if (const auto* changes = std::get_if<Changes>(&frame)) {
        return changes_.take(*changes);
    } else if (const auto* watermark = std::get_if<Watermark>(&frame)) {
        return progress_.take(*watermark);
    } else if (const auto* barrier = std::get_if<Barrier>(&frame)) {
        return barriers_.take(*barrier);
    } else if (const auto* view = std::get_if<View>(&frame)) {
        return views_.take(*view);
    } else if (const auto* ping = std::get_if<Ping>(&frame)) {
        hear_of_source(ping->source);
        if (shares_ && source_) shares_->on_source_silence(source_->silence);
        bandwidth_ = ping->bandwidth;
        unreadable_ = ping->unreadable;
        expiring_certificate_ = ping->expiring_certificate;
        SEALANE_CHECK(intake_->take_schema_ids(ping->schema_ids));
        if (importer_) SEALANE_CHECK(importer_->take(ping->registry));
        missing_fields_ = ping->missing_fields;
        rule_warnings_ = ping->rule_warnings;
        confirmer_.on_primary_state(ping->sync);
        if (targets_) targets_->on_ping(*ping);
        if (ping->lease.round > 0) hear_lease_question(ping->lease.round);
        if (ping->farewell.epoch > 0) hear_farewell(ping->farewell);
        if (ping->pair.reign > 0 && !ping->pair.writes)
            return fail(ErrorCode::kNotLeaderOrFollower, "clients write to the other cluster now");
    } else {
        return fail(ErrorCode::kMalformed, "a frame that only the producer half sends");
    }
    return {};
}

void ProducerHalf::hear_of_source(const SourceContact& told) {
    source_.reset();
    if (told.silence_ms < 0) return;
    source_ = Contact{
        std::chrono::milliseconds(told.silence_ms), told.error, told.trouble, told.bad_address
    };
    source_name_ = told.cluster;
    source_told_ = board_.world().now();
}

void ProducerHalf::hear_farewell(const Farewell& told) {
    farewell_ = told;
    if (SEALANE_MUTANT("early-switchover")) farewell_.ends.clear();
    farewell_told_ = board_.world().now();
    // A topic that was created just before the fence is replicated before the target takes over.
    if (!told.called_off && std::exchange(board_.fenced_epoch, told.epoch) != told.epoch) {
        board_.fenced_topics.clear();
        for (const kafka::MirrorLinkEnd& end : told.ends) board_.fenced_topics.insert(end.topic);
        topics_.look_again();
    }
    board_.tell();
}

Task<void> ProducerHalf::control_loop(runtime::TaskGroup& session) {
    Instant next_state = board_.world().now();
    Instant next_topics = next_state;
    const client::MetadataCache& target = board_.context.cluster.metadata();
    const std::string target_id = target.cluster_id();
    while (!session.stopping()) {
        const Instant now = board_.world().now();
        // A new cluster at the target's address is checked and registered by a new session.
        const bool is_replaced = !target_id.empty() && target.cluster_id() != target_id;
        if ((stands_by() || is_replaced) && board_.stream != nullptr) board_.stream->close();
        if (is_overruled() && now >= next_state) co_await close_target();
        if (board_.link_state_stale || now >= next_state) {
            const bool was_running = board_.running();
            co_await follow_link_state();
            next_state = board_.world().now() + kLinkStateEvery;
            // After a switchover, writers wait for the first round of the rejoined link.
            if (!was_running && board_.running()) next_topics = now;
        }
        if (topics_.has_new_report() || (topics_.has_work() && now >= next_topics)) {
            co_await topics_.follow();
            next_topics = board_.world().now() + (topics_.has_work() ? kTopicRetry : Duration(0));
        }
        if (!topics_.has_new_report())
            co_await board_.changed.wait_until(board_.world().now() + 500ms);
    }
}

// However long anything else takes: silence means that this half is gone.
Task<void> ProducerHalf::ping_loop(runtime::TaskGroup& session) {
    while (!session.stopping()) {
        ping();
        sample_trend();
        co_await session.sleep(keepalive_interval(slow_heartbeat_ > Duration(0)));
    }
}

void ProducerHalf::ping(LeaseWord lease) {
    if (board_.stream == nullptr) return;
    Ping said;
    said.repeats_authority = std::exchange(authority_is_sent_, true) && board_.has_channels;
    if (!said.repeats_authority) said.authority = authority_;
    said.lease = std::move(lease);
    if (importer_) said.registry = importer_->request();
    said.bandwidth.limit = board_.context.half.bandwidth;
    for (auto& [key, carried] : board_.copies) {
        const LagGauge& lag = carried.copy.lag();
        const CarriedTo now{carried.copy.assignment(), lag.position()};
        const bool is_remote = carried.copy.is_remote();
        if ((now.assignment == 0 && !is_remote) || !lag.told_at() || now == carried.told) continue;
        carried.told = now;
        if (is_remote) {
            said.stored.push_back({carried.origin, now.offset, carried.remote_epoch});
        } else {
            said.carried.push_back(now);
        }
    }
    board_.stream->send(said);
}

Task<void> ProducerHalf::group_loop(runtime::TaskGroup& session) {
    while (!session.stopping()) {
        const Instant next = board_.world().now() + board_.context.config.group_interval;
        const bool last_round = has_everything();
        co_await groups_.follow();
        if (last_round && has_everything() && !co_await end_switchover())
            co_await session.sleep(kTopicRetry);
        while (!session.stopping() && !has_everything() && board_.world().now() < next)
            co_await board_.flow.wait_until(next);
    }
}

Task<void> ProducerHalf::follow_link_state() {
    // The next session reports that another mirror has the link.
    if (foreign_ != nullptr && foreign_->replaced() && board_.stream != nullptr)
        board_.stream->close();
    if (!board_.is_registered()) co_return co_await follow_foreign_target();
    kafka::MirrorLinksRequest request;
    request.link_name = board_.context.half.link;
    const auto answer = co_await client::send_link_request(
        board_.context.cluster, request, board_.world().now() + kPatience
    );
    if (!answer) {
        // The mirror API was closed to us: the next session finds out what that means. Otherwise
        // the target cannot be reached, and appends tell.
        const bool closed = answer.error().code() == ErrorCode::kUnsupportedVersion;
        if (closed && board_.stream != nullptr) board_.stream->close();
        co_return;
    }
    // The source would be fenced in the name of a cluster that is no longer at this address.
    if (foreign_ == nullptr && answer->cluster_id != board_.target_cluster_id) {
        if (board_.stream != nullptr) board_.stream->close();
        co_return;
    }
    board_.link_state_stale = false;
    if (answer->links.empty()) {
        // A broker may not know yet what was registered through another one. If it is deleted under
        // us: a new session registers it again, if this half still runs then.
        const bool again = std::exchange(link_was_missing_, true);
        if (again && board_.stream != nullptr) board_.stream->close();
        co_return;
    }
    link_was_missing_ = false;
    const auto& link = answer->links.front();
    if (link.topics.size() < board_.registered.topics.size()) topics_.look_again();
    board_.registered = link;
    confirmer_.on_link(link);
    follow_authority(link);
    changed_ = {link.changed_by, link.changed_at_ms};
    // What another mirror has bound since, under the ids of the other cluster.
    if (sources_.is_pair() && topics_.has_recreated() && link.topics != board_.known.topics &&
        board_.stream != nullptr)
        board_.stream->close();
    if (link.epoch == board_.link_epoch && link.state == board_.link_state) co_return;
    const bool older = link.epoch < board_.link_epoch;
    const bool older_before = std::exchange(link_was_older_, older);
    if (older && !older_before) co_return;
    log_.info(
        "link changed at the target",
        {{"link", link.name}, {"state", static_cast<int>(link.state)}, {"epoch", link.epoch}}
    );
    board_.link_state = link.state;
    board_.link_epoch = link.epoch;
    look_at_all_again();
}

void ProducerHalf::look_at_all_again() {
    // No new assignments replace these while the link is not running, so the source side would keep
    // fetching for them.
    if (!board_.running() && board_.stream != nullptr)
        for (const auto& [key, carried] : board_.copies)
            if (const std::int64_t id = carried.copy.assignment(); id != 0)
                board_.stream->send(Unassign{id});
    board_.forgive_all();
    topics_.look_again();
    board_.restart_copies();
}

}  // namespace sealane::mirror
