// SourceSession: the greeting, and frames from the target side. Reports of topics, log ends and
// groups are in source_reports.cpp.

#include "mirror/source/source_session.hpp"

#include "common/client/bootstrap_recheck.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/scalar.hpp"
#include "mirror/link/far_link.hpp"
#include "mirror/link/link_verdict.hpp"
#include "mirror/source/source_views.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

// Of a greeting, so that the other half hears in time that the source is lost.
constexpr Duration kFirstPatience = 1s;

bool has_asynchronous_topics(const HalfConfig& half) {
    const auto is_synchronous = [&half](const std::string& glob) {
        const auto covers = [&glob](const auto& outer) { return config::glob_covers(outer, glob); };
        return config::is_pair_log(glob) || std::ranges::any_of(half.synchronous_include, covers);
    };
    return !half.synchronous_exclude.empty() ||
           !std::ranges::all_of(half.topics_include, is_synchronous);
}

// A new standby counts as a primary until its link reaches it, and knows only its own ID till then.
// All members of a pair with a far standby learn the first cluster's, so a new link can wait.
bool would_name_wrong_origin(
    const HalfContext& context, const Hello& hello, const Welcome& welcome
) {
    const bool has_far_standby = !hello.far_links.empty() || !context.half.far_pair.empty();
    return has_far_standby && context.half.names_first_of_pair && hello.source_cluster_id.empty() &&
           welcome.cluster_id == context.cluster.metadata().cluster_id();
}

// Returns nothing after an error. The target then refuses this session, and tries another.
Task<std::vector<kafka::MirrorLinkTopic>> topics_of_far_link(HalfContext& context) {
    const kafka::MirrorLinksRequest request{context.half.reverse_link, ""};
    const auto report = co_await context.cluster.send_any(request, context.world.now() + kPatience);
    if (!report || report->links.empty()) co_return std::vector<kafka::MirrorLinkTopic>{};
    co_return report->links.front().topics;
}

}  // namespace

SourceSession::SourceSession(
    SourceContext& context,
    const ClusterWatch& source,
    SourceLease& lease,
    SourceSync& sync,
    FrameStream& control
)
    : context_(context),
      source_(source),
      log_(context.world.log("mirror.source")),
      tasks_(context.world),
      stream_(&control),
      local_settings_(context.cluster, context.half),
      admin_(context.cluster),
      topics_(context.half.topics_include, context.half.topics_exclude),
      groups_(context.half.groups_include, context.half.groups_exclude),
      fence_(
          context, topics_, scope_, [this](Farewell last) { return say_farewell(std::move(last)); }
      ),
      rights_(context, permissions_),
      hold_(
          context,
          [this](const std::string& topic) {
              return topics_.takes(topic) && asked_topics_.takes(topic);
          }
      ),
      lease_(lease),
      sync_(sync) {
    tasks_.on_stop([this] { stream_->close(); });
}

Task<Status> SourceSession::run(Hello hello) {
    Status status = co_await greet(hello);
    if (status) {
        greeted_ = true;
        tasks_.spawn([this] { return ping_loop(); });
        if (is_worker_) {
            for (RecordFeed& feed : feeds_) feed.start();
            tasks_.spawn([this] { return ends_loop(); });
        } else {
            start_leader_tasks();
            if (hello.wants_watermarks && (target_state_.reign == 0 || target_state_.writes))
                tasks_.spawn([this, &hello] { return watermark_loop(hello); });
        }
        status = co_await read_loop();
    }
    if (is_worker_) sync_.forget_worker(id_);
    co_await stream_->flush(context_.world.now() + 1s);
    tasks_.stop();
    for (RecordFeed& feed : feeds_) co_await feed.stop();
    co_await tasks_.join();
    greeted_ = false;
    co_return status;
}

void SourceSession::start_leader_tasks() {
    if (pair_) tasks_.spawn([this] { return pair_loop(); });
    if (sends_views_) tasks_.spawn([this] { return send_pair_views(context_, *stream_, tasks_); });
    if (only_looks_) return;
    if (context_.half.kind == LinkKind::kGroups) {
        tasks_.spawn([this] { return topic_loop(); });
        tasks_.spawn([this] { return group_loop(); });
        return;
    }
    const bool serves_standby = target_state_.reign > 0 && !target_state_.writes;
    if (!serves_standby) {
        for (RecordFeed& feed : feeds_) feed.start();
        tasks_.spawn([this] { return topic_loop(); });
        tasks_.spawn([this] { return ends_loop(); });
        tasks_.spawn([this] { return schema_survey_.loop(tasks_, told_topics_); });
        if (context_.half.schemas.imports)
            tasks_.spawn([this] { return registry_export_.loop(tasks_, [this] { ping(); }); });
        changes_.start(
            confirms_changes_,
            {[this] { return report_changed_topics(); },
             [this](auto names) { return report_changed_groups(std::move(names)); }}
        );
        if (!groups_.takes_nothing()) tasks_.spawn([this] { return group_loop(); });
    }
    tasks_.spawn([this] { return hold_.loop(tasks_); });
    const LeavingNames names{topics_, asked_topics_, groups_, asked_groups_};
    if (tells_rights_)
        tasks_.spawn([this, names] { return rights_.loop(names, *stream_, tasks_); });
}

void SourceSession::open_channels(const Hello& hello, Welcome& welcome) {
    const HalfConfig& half = context_.half;
    welcome.wants_receipts = hello.sends_receipts && hello.opens_data_connections;
    const FeedSession shared{
        tasks_,
        hold_,
        pair_,
        has_pair_logs_,
        [this] { return check_source_id(); },
        [this] { return bandwidth_limit(); },
        [this] { sync_.on_lost_records(); },
        is_worker_,
        welcome.wants_receipts ? LinePace::Receipts::kExpected : LinePace::Receipts::kNone
    };
    RecordFeed& main = feeds_.emplace_back(context_, shared, nullptr);
    if (hello.knows_channels) welcome.session = id_ = context_.world.random_uuid();
    if (hello.knows_channels && half.is_synchronous() && has_asynchronous_topics(half)) {
        welcome.synchronous = {half.synchronous_include, half.synchronous_exclude};
    } else if (hello.knows_channels && !half.is_synchronous() && sends_views_ &&
               !half.pair.empty()) {
        // A group that the standby does not know would skip even records that were replicated.
        welcome.synchronous.include = {config::pair_groups_log(half.pair)};
    }
    if (!welcome.synchronous.include.empty()) feeds_.emplace_back(context_, shared, &main);
    if (std::int8_t channel = kMainChannel; hello.knows_barriers)
        for (RecordFeed& feed : feeds_) feed.use_barriers(barrier_source(channel++));
    if (hello.opens_data_connections) return;
    // This fails only if the session has ended already.
    for (RecordFeed& feed : feeds_) (void)feed.add_connection(*stream_);
}

Result<RecordFeed*> SourceSession::feed_of(std::int8_t channel) {
    if (channel < 0 || channel >= std::ssize(feeds_))
        return fail(ErrorCode::kMalformed, "the session has no such channel");
    return &feeds_[static_cast<std::size_t>(channel)];
}

Task<void> SourceSession::serve_data(FrameStream& stream, std::int8_t channel) {
    const auto feed = feed_of(channel);
    if (!feed || !(*feed)->add_connection(stream)) co_return;
    runtime::TaskGroup pings(context_.world);
    pings.spawn([&]() -> Task<void> {
        while (co_await pings.sleep(keepalive_interval(slow_heartbeat_.has_value())))
            stream.send(Ping{});
    });
    // The target side sends nothing more, so any outcome is the end.
    (void)co_await stream.read(Instant::never());
    stop();
    co_await pings.stop_and_join();
}

void SourceSession::add_to(ConsumerHalfStatus& status) const {
    for (const RecordFeed& feed : feeds_) {
        status.assignments += feed.assignments().size();
        status.credit += feed.credit();
        status.sent_bytes += feed.sent_bytes();
    }
}

std::int64_t SourceSession::bandwidth_limit() const {
    const std::int64_t own = context_.half.bandwidth;
    return own == 0 || target_limit_ == 0 ? std::max(own, target_limit_)
                                          : std::min(own, target_limit_);
}

Task<Status> SourceSession::greet(const Hello& hello) {
    Welcome welcome;
    welcome.domain = context_.config.domain;
    is_worker_ = hello.protocol_version == kWorkerProtocolVersion;
    if (hello.protocol_version != kFrameProtocolVersion && !is_worker_) {
        welcome.refusal =
            "this half speaks protocol version " + std::to_string(kFrameProtocolVersion);
    } else if (hello.link != context_.half.link) {
        welcome.refusal = "this socket belongs to link " + context_.half.link;
    } else if (hello.kind != static_cast<std::int8_t>(context_.half.kind)) {
        welcome.refusal = "the consumer half has the other kind of link";
    } else if (!context_.half.records.empty() && !hello.knows_record_rules) {
        welcome.refusal = "the link has record rules; upgrade the target's mirror";
    }
    welcome.begins_anywhere = true;
    welcome.record_rules = config::rules_checksum(context_.half.records);
    welcome.pings_quickly = pings_quickly_ = hello.wants_quick_pings;
    const bool is_intermittent =
        hello.has_intermittent_source || context_.half.has_intermittent_peer;
    if (is_intermittent && !pings_quickly_ && hello.slow_heartbeat_ms > 0) {
        welcome.slow_heartbeat_ms = hello.slow_heartbeat_ms;
        slow_heartbeat_ = std::chrono::milliseconds(hello.slow_heartbeat_ms);
    }
    welcome.tells_rights = context_.half.acls;
    tells_rights_ = context_.half.acls && hello.wants_rights;
    sends_views_ = !hello.views_of.empty() && hello.views_of == context_.half.common_pair();
    welcome.wants_confirmations = sends_views_ && context_.half.is_synchronous();
    confirms_changes_ = sends_views_ && hello.confirms_changes;
    if (!welcome.refusal) co_await welcome_link(hello, welcome);
    if (!welcome.refusal) co_await welcome_pair(hello, welcome);
    if (!welcome.refusal) welcome_target(hello, welcome);
    if (!welcome.refusal) open_channels(hello, welcome);
    stream_->send(welcome);
    if (welcome.refusal) co_return fail(ErrorCode::kInvalidRequest, *welcome.refusal);
    co_return Status{};
}

Task<void> SourceSession::welcome_link(const Hello& hello, Welcome& welcome) {
    const Duration patience =
        std::clamp(context_.config.stalled_after / 2, kFirstPatience, kPatience);
    // The link would be refused for this cluster's ID, but the address may have been corrected.
    const std::string in_use = context_.cluster.metadata().cluster_id();
    const bool is_unexpected = hello.pair_links.empty() && !hello.source_cluster_id.empty() &&
                               in_use != hello.source_cluster_id;
    if (!in_use.empty() && (is_unexpected || in_use == hello.target_cluster_id))
        co_await client::recheck_bootstrap(context_.cluster);
    Status known = co_await context_.cluster.refresh_all(context_.world.now() + patience);
    if (known && context_.half.pair.empty()) {
        kafka::MirrorLinksRequest request;
        request.link_name = context_.half.link;
        const auto served =
            co_await context_.cluster.send_any(request, context_.world.now() + patience);
        welcome.lacks_hold = !served && (served.error().code() == ErrorCode::kUnsupportedVersion ||
                                         lacks_permission(served.error().code()));
        if (!served && !welcome.lacks_hold) known = fail(served.error());
    }
    if (known) {
        source_cluster_id_ = context_.cluster.metadata().cluster_id();
        welcome.cluster_id = source_cluster_id_;
        if (!welcome.cluster_id.empty() && welcome.cluster_id == hello.target_cluster_id)
            welcome.refusal = same_cluster_refusal(welcome.cluster_id);
        welcome.authority_epoch = co_await fence_.own_epoch(context_.world.now() + patience);
        if (is_failback_link(context_.half) && !hello.source_cluster_id.empty() &&
            hello.source_cluster_id != welcome.cluster_id)
            welcome.copied_topics = co_await topics_of_far_link(context_);
    } else {
        welcome.refusal = "source cluster " + context_.half.cluster +
                          " cannot be reached: " + known.error().to_string();
        welcome.source = source_contact(source_, context_.half.cluster, context_.world.now());
        welcome.source.error = known.error().code();
    }
    if (groups_.takes_nothing() != hello.groups_include.empty())
        welcome.notice =
            std::string("group offsets are not replicated: groups.include is missing at the ") +
            (groups_.takes_nothing() ? "consumer" : "producer") + " half";
    asked_topics_ = NameFilter(hello.topics_include, hello.topics_exclude);
    asked_groups_ = NameFilter(hello.groups_include, hello.groups_exclude);
    const bool has_pair = !hello.pair_links.empty() || !hello.target.empty();
    if (context_.half.kind == LinkKind::kAggregate && !has_pair && !hello.target_cluster_id.empty())
        reverse_.emplace(context_, hello.target_cluster_id);
    if (context_.half.kind == LinkKind::kGroups) reverse_.emplace(context_, kSiblingSourceId);
    if (context_.half.kind != LinkKind::kReplica) co_return;
    target_cluster_id_ = hello.target_cluster_id;
    scope_.patterns = {{context_.half.topics_include, context_.half.topics_exclude}};
    kafka::TopicPatterns asked{hello.topics_include, hello.topics_exclude};
    if (asked != scope_.patterns.front()) scope_.patterns.push_back(std::move(asked));
    welcome.scope = scope_;
}

Task<void> SourceSession::welcome_pair(const Hello& hello, Welcome& welcome) {
    if (hello.pair_links.empty()) co_return;
    only_looks_ = hello.only_looks;
    pair_.emplace(context_.cluster, hello);
    const Status told = co_await pair_->look(context_.world.now() + kPatience);
    welcome.pair = pair_->word();
    welcome.cluster_id = pair_->told_cluster_id(context_.half.names_first_of_pair);
    fence_.set_in_pair();
    // A replica keeps such a topic until an operator decides.
    if (told && context_.half.kind == LinkKind::kAggregate)
        welcome.lost_topics = pair_->lost_topics();
    if (!told) {
        welcome.refusal = "source cluster " + context_.half.cluster +
                          " does not tell whether clients write to it: " + told.error().to_string();
    } else if (!only_looks_ && !welcome.pair.writes) {
        welcome.refusal = "clients do not write to " + context_.half.cluster + " now";
    } else if (!only_looks_ && would_name_wrong_origin(context_, hello, welcome)) {
        welcome.refusal = context_.half.cluster + " has not met the first cluster of its pair yet";
    }
}

void SourceSession::welcome_target(const Hello& hello, Welcome& welcome) {
    welcome.serves = context_.half.target_cluster;
    if (welcome.serves.empty() || welcome.serves != hello.target) return;
    target_state_ = hello.target_state;
    report_target();
    welcome.other_target = other_target();
    welcome.source_cluster_ids = {welcome.cluster_id};
    if (!pair_) return;
    std::ranges::copy(pair_->cluster_ids(), std::back_inserter(welcome.source_cluster_ids));
    const client::MetadataCache& metadata = context_.cluster.metadata();
    for (const std::string& name : metadata.topic_names())
        if (const client::TopicInfo* topic = metadata.topic(name);
            topic != nullptr && topics_.takes(name))
            welcome.source_topic_ids.push_back(topic->id);
}

void SourceSession::report_target() {
    if (target_state_.reign == 0) return;
    const HalfConfig& half = context_.half;
    context_.targets.note(half.link, half.target_cluster, target_state_, context_.world.now());
}

PairWord SourceSession::other_target() const {
    const HalfConfig& half = context_.half;
    return context_.targets.of_others(half.link, half.other_targets(), context_.world.now());
}

void SourceSession::note_stored(const std::vector<StoredTo>& stored) {
    for (const auto& [origin, offset, last_epoch] : stored) {
        const std::string& name = origin.topic_name;
        const client::TopicInfo* topic = context_.cluster.metadata().topic(name);
        if (topic == nullptr || !topics_.takes(name) || !asked_topics_.takes(name)) continue;
        const bool is_same = topic->id == origin.topic_id ||
                             (pair_ && pair_->continues(name, topic->id, origin.topic_id));
        const PartitionId index = origin.partition_index;
        if (is_same && index.value >= 0 && index.value < std::ssize(topic->partitions))
            hold_.carried({name, index}, topic->id, offset, last_epoch);
    }
}

Task<Status> SourceSession::read_loop() {
    while (!tasks_.stopping()) {
        SEALANE_CO_TRY(const Frame frame, co_await stream_->read(context_.world.now() + kSilence));
        SEALANE_CO_CHECK(take(frame));
    }
    co_return fail(Error::stopped());
}

Status SourceSession::take(const Frame& frame) {
    for (const RecordFeed& feed : feeds_) SEALANE_CHECK(feed.check_memory());
    if (const auto* credit = std::get_if<Credit>(&frame)) {
        SEALANE_TRY(RecordFeed* const feed, feed_of(credit->route.channel));
        SEALANE_CHECK(feed->on_credit(*credit));
    } else if (const auto* what = std::get_if<Assign>(&frame)) {
        if (!topics_.takes(what->topic) || !asked_topics_.takes(what->topic) ||
            context_.half.kind == LinkKind::kGroups)
            return fail(ErrorCode::kMalformed, "assignment of a topic that may not leave");
        SEALANE_TRY(RecordFeed* const feed, feed_of(what->route.channel));
        SEALANE_CHECK(feed->assign(*what));
    } else if (const auto* gone = std::get_if<Unassign>(&frame)) {
        for (RecordFeed& feed : feeds_) feed.unassign(gone->assignment);
    } else if (const auto* reached = std::get_if<BarrierReached>(&frame)) {
        SEALANE_TRY(RecordFeed* const feed, feed_of(reached->channel));
        feed->on_barrier_reached(reached->number);
    } else if (const auto* confirmed = std::get_if<Confirmed>(&frame)) {
        if (sends_views_)
            sync_.hear(*confirmed, {target_cluster_id_, began_, is_worker_ ? id_ : Uuid{}});
    } else if (const auto* request = std::get_if<RejoinRequest>(&frame)) {
        rejoin_.take(*request);
    } else if (const auto* applied = std::get_if<ChangesApplied>(&frame)) {
        changes_.take(*applied);
    } else if (const auto* ping = std::get_if<Ping>(&frame)) {
        if (!is_worker_) take_ping(*ping);
    } else {
        return fail(ErrorCode::kMalformed, "a frame that only the consumer half sends");
    }
    return {};
}

Task<void> SourceSession::serve_fence_call() {
    const bool is_stored = (co_await fence_.store(authority_)).has_value();
    if (!is_stored || !co_await pair_->look(context_.world.now() + kPatience))
        co_return stream_->close();
    Farewell stored;
    stored.epoch = authority_.epoch;
    ping(std::move(stored));
}

void SourceSession::take_ping(const Ping& ping) {
    if (only_looks_ && context_.half.kind == LinkKind::kReplica) {
        if (ping.authority.epoch == 0 || authority_.epoch != 0) return;
        authority_ = ping.authority;
        tasks_.spawn([this] { return serve_fence_call(); });
        return;
    }
    if (!ping.repeats_authority) authority_ = ping.authority;
    fence_.hear(authority_, tasks_);
    hold_.hear(authority_);
    for (RecordFeed& feed : feeds_) feed.note_carried(ping.carried);
    note_stored(ping.stored);
    report_target();
    lease_.hear_target(ping.lease);
    registry_export_.on_request(ping.registry);
    if (ping.bandwidth.limit >= 0) target_limit_ = ping.bandwidth.limit;
}

}  // namespace sealane::mirror
