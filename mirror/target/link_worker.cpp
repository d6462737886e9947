#include "mirror/target/link_worker.hpp"

#include "common/client/backoff.hpp"
#include "common/link/link_order.hpp"
#include "mirror/target/appender.hpp"
#include "mirror/target/kafka/foreign_appender.hpp"
#include "mirror/target/log_start_keeper.hpp"
#include "mirror/target/position_keeper.hpp"
#include "mirror/target/share_keeper.hpp"
#include "mirror/target/source_choice.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kWorkerRoundEvery = 500ms;
constexpr Duration kWorkerReadsLinkEvery = 1s;
constexpr Duration kWorkerLinkHolds = 3s;
constexpr Duration kDeclinedFor = 30s;
constexpr Duration kReturnToMirrorEvery = 60s;

}  // namespace

LinkWorker::LinkWorker(
    HalfContext context, GapLedger& ledger, LinkSeat& seat, runtime::Event& rebalanced
)
    : board_(std::move(context)), ledger_(ledger), seat_(seat), rebalanced_(rebalanced) {
    board_.is_worker = true;
    board_.context.half.begin = {};
}

void LinkWorker::start(runtime::TaskGroup& tasks) {
    renew_offer();
    tasks.on_stop([this] {
        if (board_.stream != nullptr) board_.stream->close();
    });
    tasks.spawn([this, &tasks] { return run(tasks); });
}

Task<void> LinkWorker::await_transaction(Instant deadline) {
    return mirror::await_transaction(board_, deadline);
}

Task<void> LinkWorker::run(runtime::TaskGroup& tasks) {
    client::Backoff backoff(200ms, 5s);
    while (!tasks.stopping()) {
        if (!seat_.share()) {
            detours_ = 0;
            returned_.reset();
            trouble_.clear();
            co_await rebalanced_.wait_until(Instant::never());
            continue;
        }
        const Instant began = board_.world().now();
        const auto chosen = static_cast<std::size_t>(seat_.share()->source_turn);
        const Status ended = co_await run_session(tasks, chosen + detours_);
        detours_ = returned_ ? 0 : detours_ + 1;
        const std::string why =
            ended || ended.error().is_stopped() ? "" : ended.error().to_string();
        if (std::exchange(trouble_, why) != why && !why.empty())
            board_.world()
                .log("mirror.link")
                .info(
                    "this mirror cannot replicate a share of the link, retrying",
                    {{"link", board_.context.half.link}, {"why", why}}
                );
        if (board_.world().now() - began > kPatience) backoff.reset();
        co_await tasks.sleep(backoff.next(board_.world().rng()));
    }
}

Task<Status> LinkWorker::run_session(runtime::TaskGroup& tasks, std::size_t turn) {
    HalfContext& context = board_.context;
    std::optional<Meeting> met = std::exchange(returned_, std::nullopt);
    foreign_.reset();
    board_.foreign = seat_.share()->has_foreign_target() ? &foreign_.emplace(board_) : nullptr;
    SEALANE_CO_CHECK(co_await read_link());
    if (!met) {
        SEALANE_CO_TRY(
            met,
            co_await meet_at(context, context.half.socket, context.world.now() + kPatience, turn)
        );
    }
    runtime::TaskGroup session(context.world);
    const auto stream = frames_over(context.world, session, *std::move(met), board_.line);
    RecordIntake intake(board_, session, context.half.socket, turn, [](const auto&, const auto&) {
    });
    Appender appender(board_, session);
    ForeignAppender foreign_appender(board_, session);
    PositionKeeper positions(board_, ledger_, session);
    LogStartKeeper log_starts(board_, session);
    board_.stream = stream.get();
    if (tasks.stopping()) stream->close();
    Status status = co_await greet(intake);
    if (status) {
        trouble_.clear();
        intake.start();
        confirmer_.start(session);
        session.spawn([&] { return foreign_ ? foreign_appender.loop() : appender.loop(); });
        session.spawn([&positions] { return positions.loop(); });
        if (board_.follows_log_start()) session.spawn([&log_starts] { return log_starts.loop(); });
        session.spawn([this, &session] { return link_loop(session); });
        session.spawn([this, &session] { return share_loop(session); });
        session.spawn([this, &session, turn] { return return_loop(session, turn); });
    }
    while (status) {
        const auto frame = co_await intake.read();
        if (!frame) status = fail(frame.error());
        if (const auto* ping = frame ? std::get_if<Ping>(&*frame) : nullptr)
            is_connected_ = ping->bandwidth.limit == 0 && ping->source.error == ErrorCode::kNone;
    }
    is_connected_ = false;
    renew_offer();
    session.stop();
    board_.tell();
    rebalanced_.notify_all();
    co_await session.join();
    appender.abandon();
    board_.stream = nullptr;
    drop_copies_except({});
    co_return status;
}

Task<Status> LinkWorker::greet(RecordIntake& intake) {
    Hello hello = hello_of(board_, board_.context.half.sources().front());
    hello.protocol_version = kWorkerProtocolVersion;
    hello.wants_quick_pings = true;
    board_.stream->send(hello);
    SEALANE_CO_TRY(
        const Frame frame, co_await board_.stream->read(board_.world().now() + kPatience)
    );
    const auto* welcome = std::get_if<Welcome>(&frame);
    if (welcome == nullptr) co_return fail(ErrorCode::kMalformed, "the first frame is no Welcome");
    if (welcome->refusal)
        co_return fail(ErrorCode::kInvalidRequest, "the source side refuses: " + *welcome->refusal);
    if (welcome->cluster_id != board_.registered.source_cluster_id)
        co_return fail(
            ErrorCode::kInconsistentClusterId,
            "the source side reads cluster " + welcome->cluster_id +
                ", which is not the link's source"
        );
    board_.stream->set_idle_timeout(kQuickSilence);
    board_.source_cluster_id = welcome->cluster_id;
    board_.confirms = welcome->wants_confirmations;
    SEALANE_CO_CHECK(intake.on_welcome(hello, *welcome));
    co_return Status{};
}

Task<Status> LinkWorker::read_notes() {
    const Instant now = board_.world().now();
    SEALANE_CO_CHECK(co_await board_.notebook.read(now + kWorkerLinkHolds));
    if (!seat_.share()) co_return fail(Error::stopped());
    board_.target_cluster_id = board_.context.cluster.metadata().cluster_id();
    board_.registered.source_cluster_id = seat_.share()->source_cluster_id;
    board_.link_epoch = board_.notebook.notes().order.epoch;
    board_.link_state = board_.notebook.notes().order.state;
    link_read_at_ = now;
    co_return Status{};
}

Task<Status> LinkWorker::read_link() {
    if (!board_.is_registered()) co_return co_await read_notes();
    client::ClusterClient& cluster = board_.context.cluster;
    kafka::MirrorLinksRequest request;
    request.link_name = board_.context.half.link;
    const Instant now = board_.world().now();
    SEALANE_CO_TRY(
        auto response,
        co_await (
            foreign_ ? client::send_link_request(cluster, request, now + kWorkerLinkHolds)
                     : cluster.send_any(request, now + kWorkerLinkHolds)
        )
    );
    if (response.links.empty())
        co_return fail(ErrorCode::kResourceNotFound, "the target does not know the link");
    board_.target_cluster_id = response.cluster_id;
    board_.registered = std::move(response.links.front());
    confirmer_.on_link(board_.registered);
    board_.link_epoch = board_.registered.epoch;
    board_.link_state = board_.registered.state;
    link_read_at_ = now;
    co_return Status{};
}

Task<void> LinkWorker::link_loop(runtime::TaskGroup& session) {
    const std::string target_id = board_.target_cluster_id;
    do {
        board_.stream->send(Ping{});
        // After an error, is_ready() notices that the link's state is old.
        (void)co_await read_link();
        apply_share();
        if (board_.target_cluster_id != target_id ||
            board_.registered.source_cluster_id != board_.source_cluster_id)
            board_.stream->close();
    } while (co_await session.sleep(kWorkerReadsLinkEvery));
}

Task<void> LinkWorker::share_loop(runtime::TaskGroup& session) {
    while (!session.stopping() && seat_.share() &&
           seat_.share()->has_foreign_target() == foreign_.has_value()) {
        apply_share();
        renew_offer();
        co_await rebalanced_.wait_until(board_.world().now() + kWorkerRoundEvery);
    }
    drop_copies_except({});
    board_.stream->close();
}

Task<void> LinkWorker::return_loop(runtime::TaskGroup& session, std::size_t turn) {
    const HalfConfig& half = board_.context.half;
    while (co_await session.sleep(kReturnToMirrorEvery) && seat_.share()) {
        const auto chosen = static_cast<std::size_t>(seat_.share()->source_turn);
        if (half.mirror_at(half.socket, chosen) == half.mirror_at(half.socket, turn)) continue;
        auto met =
            co_await meet_at(board_.context, half.socket, board_.world().now() + kPatience, chosen);
        if (!met) continue;
        returned_ = *std::move(met);
        board_.stream->close();
    }
}

bool LinkWorker::is_ready() const {
    const auto& share = seat_.share();
    return is_connected_ && share && share->link_epoch == board_.link_epoch && board_.running() &&
           !board_.registered.switching_over && board_.world().now() >= rests_until_ &&
           share->has_foreign_target() == foreign_.has_value() &&
           board_.world().now() - link_read_at_ < kWorkerLinkHolds &&
           declined_.size() <= kMostDeclinedPartitions;
}

bool LinkWorker::apply_grant() {
    if (const auto failure = foreign_->grant_failure()) {
        rests_until_ = board_.world().now() + kDeclinedFor;
        board_.world()
            .log("mirror.link")
            .info(
                "this mirror returns its share to the leading one",
                {{"link", board_.context.half.link}, {"why", *failure}}
            );
    }
    const bool has_share = is_ready() && seat_.is_current();
    return !foreign_->take_grant(has_share ? seat_.share()->grant : WriteGrant{}) &&
           foreign_->joined();
}

void LinkWorker::apply_share() {
    if ((foreign_ && !apply_grant()) || !is_ready() || !seat_.is_current())
        return drop_copies_except({});
    const Instant now = board_.world().now();
    if (!board_.is_registered())
        board_.registered.topics = foreign_->begun_topics(board_.source_cluster_id);
    std::map<Uuid, const kafka::MirrorLinkTopic*> pinned;
    for (const kafka::MirrorLinkTopic& topic : board_.registered.topics)
        pinned[topic.source_topic_id] = &topic;
    std::set<kafka::SyncPartition> kept;
    for (const WorkerShare::Topic& topic : seat_.share()->topics) {
        for (const PartitionId partition : topic.partitions) {
            const kafka::SyncPartition id{topic.id, partition};
            if (declined_.contains(id)) continue;
            if (pinned.contains(topic.id) &&
                add_copy(*pinned.at(topic.id), partition, topic.compacts)) {
                kept.insert(id);
            } else {
                declined_[id] = now + kWorkerLinkHolds;
            }
        }
    }
    const PartitionCopy::Limits limits{.stalled_after = board_.context.config.stalled_after};
    for (const auto& [key, carried] : board_.copies) {
        const PartitionCopy& copy = carried.copy;
        const bool is_stuck =
            copy.state() == PartitionCopy::State::kStopped ||
            (!copy.trouble().empty() && copy.verdict(now, limits) == Verdict::kStalled);
        const kafka::SyncPartition id{carried.origin.topic_id, key.second};
        if (is_stuck && kept.erase(id) > 0) declined_[id] = now + kDeclinedFor;
    }
    drop_copies_except(kept);
}

bool LinkWorker::add_copy(
    const kafka::MirrorLinkTopic& topic, PartitionId partition, bool compacts
) {
    const LinkBoard::Key key{topic.source_topic, partition};
    auto found = board_.copies.find(key);
    if (found == board_.copies.end()) {
        // The mirrors' files differ while a change is rolled out.
        if (!topics_.takes(topic.source_topic)) return false;
        CarriedPartition carried{
            PartitionCopy(board_.splitter_rules(compacts), OnGap::kStop),
            {board_.source_cluster_id, topic.source_topic_id, topic.source_topic, partition},
            topic.target_topic
        };
        carried.copy.note_passed_soon();
        found = board_.copies.emplace(key, std::move(carried)).first;
        board_.stir(found->second);
    }
    CarriedPartition& carried = found->second;
    if (carried.origin.topic_id != topic.source_topic_id ||
        carried.target_topic != topic.target_topic)
        return false;
    if (compacts) carried.copy.source_compacts();
    board_.set_remote(carried, false);
    return true;
}

// A copy stays until its appends are answered, or their responses would be taken for another's.
void LinkWorker::drop_copies_except(const std::set<kafka::SyncPartition>& kept) {
    for (auto at = board_.copies.begin(); at != board_.copies.end();) {
        CarriedPartition& carried = at->second;
        if (!kept.contains({carried.origin.topic_id, at->first.second}))
            board_.set_remote(carried, true);
        if (!carried.copy.is_remote() || carried.copy.parts_in_flight() > 0) {
            ++at;
            continue;
        }
        board_.collect_credit(carried);
        copied_before_.records += carried.copy.lag().copied_records();
        copied_before_.bytes += carried.copy.lag().copied_bytes();
        at = board_.copies.erase(at);
    }
}

void LinkWorker::renew_offer() {
    const Instant now = board_.world().now();
    std::erase_if(declined_, [now](const auto& entry) { return entry.second <= now; });
    WorkerOffer offer{is_ready(), {}, translation_digest(board_.context)};
    if (offer.is_ready)
        for (const auto& [partition, until] : declined_) offer.declined.push_back(partition);
    seat_.offer(std::move(offer));
}

void LinkWorker::add_to(LinkStatus& status) const {
    status.copied_records += copied_before_.records;
    status.copied_bytes += copied_before_.bytes;
    for (const auto& [key, carried] : board_.copies) {
        status.copied_records += carried.copy.lag().copied_records();
        status.copied_bytes += carried.copy.lag().copied_bytes();
        status.queued_bytes += static_cast<std::int64_t>(carried.copy.queued_bytes());
    }
    if (!trouble_.empty())
        status.warnings.push_back("this mirror cannot replicate a share of the link: " + trouble_);
    if (status.findings.empty() && !board_.copies.empty())
        status.add(
            {Verdict::kStandby,
             "this mirror replicates " + std::to_string(board_.copies.size()) +
                 " partitions, and another one leads the link"}
        );
}

}  // namespace sealane::mirror
