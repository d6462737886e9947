#include "mirror/target/record_intake.hpp"

#include "common/base/topic_name.hpp"
#include "common/config/name_scope.hpp"
#include "mirror/link/line_pace.hpp"
#include "mirror/target/source_choice.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

// A channel opens its other connections after this much, so that an idle link has few.
constexpr std::int64_t kBytesBeforeStriping = 256 << 10;
constexpr Duration kRedialAfter = 5s;

}  // namespace

Status RecordIntake::on_welcome(const Hello& hello, const Welcome& welcome) {
    const config::RecordRules& rules = board_.context.half.records;
    if (!rules.empty() && welcome.record_rules != config::rules_checksum(rules))
        return fail(
            ErrorCode::kBadConfig,
            "the source's mirror does not apply the link's record rules, so nothing is replicated; "
            "give it the same `records` with sealane topology apply or render, and version 0.4.0 "
            "or later"
        );
    // The session reports all ends again. The last one may have ended because it had too many.
    board_.source_ends.clear();
    board_.has_channels = !welcome.session.is_zero();
    board_.synchronous = welcome.synchronous;
    board_.source_lacks_hold = welcome.lacks_hold;
    has_slow_heartbeat_ = welcome.slow_heartbeat_ms > 0;
    if (!board_.has_channels || !hello.opens_data_connections) return {};
    sends_receipts_ = welcome.wants_receipts;
    data_hello_ = hello;
    data_hello_->known_topics.clear();
    data_hello_->session = welcome.session;
    return {};
}

Task<Status> RecordIntake::watch_tombstones() {
    if (!board_.source_lacks_hold) co_return Status{};
    SEALANE_CO_CHECK(co_await tombstones_.emplace(board_).load());
    if (!session_.stopping()) session_.spawn([this] { return tombstones_->loop(session_); });
    co_return Status{};
}

void RecordIntake::start() {
    // The session begins with a whole queue.
    board_.restart_copies();
    for (auto& [key, carried] : board_.copies) board_.collect_credit(carried);
    board_.freed_bytes.clear();
    const std::int8_t count = board_.synchronous.include.empty() ? 1 : 2;
    const auto whole = static_cast<std::int64_t>(board_.context.half.queue_bytes);
    // The second channel of an asynchronous pair has only the coordinator logs.
    const std::int64_t second = count == 1 ? 0 : whole / (board_.confirms ? 2 : 8);
    smallest_credit_ = count == 1 ? whole : second;
    for (std::int8_t number = 0; number < count; ++number) {
        const std::int64_t credit = number == kMainChannel ? whole - second : second;
        board_.stream->send(Credit{credit, {number}});
        if (data_hello_)
            open_connections(channels_.emplace_back(number, StripeReceiver(credit)), 1);
    }
    if (!board_.context.half.schemas.empty()) translator_.emplace(board_.context);
    if (!board_.is_worker && board_.context.config.registry_of(board_.context.half.cluster))
        schema_watch_.emplace(board_).start(session_);
    session_.on_stop([this] {
        if (translator_) translator_->stop();
        if (importer_ != nullptr) importer_->wake();
        for (FrameStream* stream : streams_) stream->close();
    });
    session_.spawn([this] { return credit_loop(); });
}

void RecordIntake::open_connections(Channel& channel, std::int32_t count) {
    while (channel.connections < count) {
        const bool is_first = channel.connections++ == 0;
        session_.spawn([this, &channel, is_first] { return run_connection(channel, is_first); });
    }
}

Task<void> RecordIntake::run_connection(Channel& channel, bool is_first) {
    runtime::World& world = board_.world();
    auto met = co_await meet_at(board_.context, socket_, world.now() + kPatience, turn_);
    while (!met && !is_first && co_await session_.sleep(kRedialAfter))
        met = co_await meet_at(board_.context, socket_, world.now() + kPatience, turn_);
    if (!met) co_return end_session(met.error());
    runtime::TaskGroup connection(world);
    const auto stream = frames_over(world, connection, *std::move(met), board_.line);
    streams_.push_back(stream.get());
    const Status ended = co_await receive(channel, *stream);
    if (!ended) end_session(ended.error());
    std::erase(streams_, stream.get());
    co_await connection.stop_and_join();
}

Task<Status> RecordIntake::receive(Channel& channel, FrameStream& stream) {
    Hello hello = *data_hello_;
    hello.channel = channel.number;
    stream.send(std::move(hello));
    stream.set_idle_timeout(kSilence);
    while (!session_.stopping()) {
        SEALANE_CO_TRY(Frame frame, co_await stream.read(Instant::never()));
        if (std::holds_alternative<Ping>(frame)) continue;
        SEALANE_CO_CHECK(channel.order.push(std::move(frame)));
        while (const auto next = channel.order.pop()) {
            if (const auto* data = std::get_if<Data>(&*next)) note_received(channel, *data);
            take(*next);
        }
    }
    co_return Status{};
}

// Frames count once they are in order, so that a slow connection holds the others back.
void RecordIntake::note_received(Channel& channel, const Data& data) {
    channel.received_bytes += static_cast<std::int64_t>(data.records.size());
    if (channel.received_bytes >= kBytesBeforeStriping && !socket_.is_unix())
        open_connections(channel, board_.context.half.connections);
    if (!sends_receipts_ || channel.received_bytes - channel.receipt < kBytesBetweenReceipts)
        return;
    channel.receipt = channel.received_bytes;
    board_.stream->send(Credit{0, {channel.number}, channel.receipt});
}

void RecordIntake::end_session(const Error& why) {
    if (!failure_) failure_ = why.in("a data connection");
    board_.stream->close();
}

Task<Result<Frame>> RecordIntake::read() {
    while (true) {
        auto frame = co_await board_.stream->read(board_.world().now() + kSilence);
        if (failure_) co_return fail(*failure_);
        if (!frame) co_return fail(frame.error());
        if (auto* topics = std::get_if<Topics>(&*frame)) {
            SEALANE_CO_TRY(Topics whole, reports_.decode(std::move(*topics)));
            co_return Frame(std::move(whole));
        }
        if (const auto* changes = std::get_if<EndsChanges>(&*frame)) {
            SEALANE_CO_TRY(const auto* const all, reports_.decode(*changes));
            const bool has_waited =
                has_slow_heartbeat_ && changes->changed.empty() && changes->removed.empty();
            for (const auto& [key, ends] : *all) take_ends(ends, has_waited);
        } else if (!take(*frame)) {
            co_return frame;
        }
    }
}

bool RecordIntake::defer(const Frame& frame) {
    const auto* const data = std::get_if<Data>(&frame);
    const auto* const stopped = std::get_if<Stopped>(&frame);
    const auto* const started = std::get_if<Started>(&frame);
    if (data == nullptr && stopped == nullptr && started == nullptr) return false;
    const std::int64_t assignment = data != nullptr      ? data->assignment
                                    : stopped != nullptr ? stopped->assignment
                                                         : started->assignment;
    const bool needs_registry =
        data != nullptr && framing_of(assignment).has_ids() &&
        !translator_->is_ready(board_.by_id(assignment)->target_topic, data->schemas);
    if (!deferred_.contains(assignment) && !needs_registry && !restores_.is_due(frame) &&
        !rules_.is_due(frame) && awaited_ids(frame).empty())
        return false;
    enqueue(assignment, frame);
    return true;
}

void RecordIntake::enqueue(std::int64_t assignment, Frame frame) {
    const bool is_first = deferred_.empty();
    const std::int64_t bytes = prepare_to_hold(frame);
    deferred_bytes_ += bytes;
    check_memory();
    deferred_[assignment].push_back({std::move(frame), bytes});
    if (is_first) session_.spawn([this] { return deferred_loop(); });
}

void RecordIntake::recheck_schemas(std::int64_t assignment) {
    if (framing_of(assignment).has_ids() && !deferred_.contains(assignment) &&
        !translator_->is_ready(board_.by_id(assignment)->target_topic, {}))
        enqueue(assignment, Ends{});
}

// Only deferred_loop() removes frames, so the pointers stay valid while it waits.
std::vector<Started*> RecordIntake::starts_due_for_rules() {
    std::vector<Started*> due;
    for (auto& [assignment, frames] : deferred_)
        if (Frame& next = frames.front().frame; rules_.is_due(next))
            due.push_back(&std::get<Started>(next));
    return due;
}

Task<void> RecordIntake::deferred_loop() {
    std::int64_t last = 0;
    while (!deferred_.empty()) {
        auto first = deferred_.upper_bound(last);
        if (first == deferred_.end()) first = deferred_.begin();
        auto& [assignment, frames] = *first;
        last = assignment;
        const Frame& frame = frames.front().frame;
        if (rules_.is_due(frame)) co_await rules_.run(starts_due_for_rules());
        if (restores_.is_due(frame)) co_await check_restore(assignment, frame);
        if (importer_ != nullptr) co_await importer_->await_import(awaited_ids(frame), session_);
        if (session_.stopping()) co_return;
        if (const auto* const started = std::get_if<Started>(&frame)) {
            rules_.forget(*started);
            take_started(*started);
        }
        const auto* const data = std::get_if<Data>(&frame);
        if (const auto* const stopped = std::get_if<Stopped>(&frame)) {
            take_stopped(*stopped);
        } else if (framing_of(assignment).has_ids()) {
            std::vector<schemas::Schema> sent;
            if (data != nullptr) sent = data->schemas;
            const CarriedPartition& carried = *board_.by_id(assignment);
            const Status ready = co_await translator_->prepare(
                carried.origin.topic_name, carried.target_topic, std::move(sent)
            );
            if (session_.stopping()) co_return;
            if (!ready) stop_untranslated(assignment, ready.error().detail());
        }
        if (data != nullptr) take_data(*data);
        deferred_bytes_ -= frames.front().bytes;
        SEALANE_ASSERT(deferred_bytes_ >= 0);
        frames.pop_front();
        if (frames.empty()) deferred_.erase(first);
    }
}

Task<void> RecordIntake::check_restore(std::int64_t assignment, const Frame& frame) {
    const Result<std::string> sign = co_await restores_.run(frame);
    CarriedPartition* const carried = board_.by_id(assignment);
    if (carried == nullptr || (sign && sign->empty())) co_return;
    board_.stream->send(Unassign{assignment});
    if (!sign) {
        carried->copy.retry_later(board_.world().now(), sign.error());
        co_return board_.stir(*carried);
    }
    const TopicPartition source{carried->origin.topic_name, carried->origin.partition_index};
    board_.world()
        .log("mirror.topics")
        .warning(
            "partition stopped",
            {{"link", board_.context.half.link},
             {"partition", source.to_string()},
             {"detail", *sign}}
        );
    const Cause cause =
        std::holds_alternative<Started>(frame) ? Cause::kTruncated : Cause::kDiverged;
    carried->copy.stop({cause, *sign, carried->copy.read_from(), kNoOffset});
    board_.stir(*carried);
}

void RecordIntake::stop_untranslated(std::int64_t assignment, std::string why) {
    if (board_.by_id(assignment) == nullptr) return;
    board_.world()
        .log("mirror.schemas")
        .warning("partition stopped", {{"link", board_.context.half.link}, {"detail", why}});
    take_stopped({assignment, static_cast<std::int8_t>(Cause::kSchema), std::move(why)});
}

// One frame may exceed the credit.
void RecordIntake::check_memory() {
    const auto most = static_cast<std::int64_t>(board_.context.half.queue_bytes + kMaxFrameBytes);
    if (used_credit_ > most || deferred_bytes_ > 2 * most)
        end_session({ErrorCode::kMalformed, "the source side has exceeded its credit"});
    // Runs that are larger than their frames show as negative credit.
    std::int64_t debt = 0;
    for (const auto& [route, bytes] : board_.freed_bytes) debt -= std::min<std::int64_t>(bytes, 0);
    const Status kept = check_peer_memory(
        "queued runs",
        static_cast<std::size_t>(debt),
        kMostKeptBytes + board_.context.half.queue_bytes
    );
    if (!kept) end_session(kept.error());
}

bool RecordIntake::take(const Frame& frame) {
    if (const auto* data = std::get_if<Data>(&frame)) {
        used_credit_ += static_cast<std::int64_t>(data->records.size());
        check_memory();
    }
    if (failure_) return true;
    if (defer(frame)) return true;
    if (const auto* data = std::get_if<Data>(&frame)) {
        take_data(*data);
    } else if (const auto* started = std::get_if<Started>(&frame)) {
        take_started(*started);
    } else if (const auto* ends = std::get_if<Ends>(&frame)) {
        take_ends(*ends, false);
    } else if (const auto* stopped = std::get_if<Stopped>(&frame)) {
        take_stopped(*stopped);
    } else {
        return false;
    }
    return true;
}

std::set<schemas::WireId> RecordIntake::awaited_ids(const Frame& frame) {
    const auto* const data = importer_ != nullptr ? std::get_if<Data>(&frame) : nullptr;
    const CarriedPartition* const carried =
        data != nullptr ? board_.by_id(data->assignment) : nullptr;
    // The keys of a pair's coordinator logs begin with a zero byte too.
    if (carried == nullptr || config::is_reserved_topic(carried->origin.topic_name)) return {};
    return importer_->awaited_ids(data->records);
}

config::SchemaFraming RecordIntake::framing_of(std::int64_t assignment) {
    const CarriedPartition* const carried = translator_ ? board_.by_id(assignment) : nullptr;
    if (carried == nullptr) return {};
    return board_.context.half.schemas.framing_of(carried->origin.topic_name);
}

void RecordIntake::take_started(const Started& started) {
    CarriedPartition* const carried = board_.by_id(started.assignment);
    if (carried == nullptr) return;
    // The source side of an earlier version treats every link from a pair as an aggregate.
    if (started.forked && board_.context.half.kind == LinkKind::kReplica) {
        Stopped diverged;
        diverged.assignment = started.assignment;
        diverged.cause = static_cast<std::int8_t>(Cause::kTruncated);
        diverged.detail = "the pair's new primary lacks records that the target has";
        diverged.position = started.offset;
        return take_stopped(diverged);
    }
    // The source side starts an assignment again when its leader changes.
    if (tombstones_ && !carried->copy.is_placed()) tombstones_->on_started(*carried);
    carried->copy.on_started(board_.world().now(), started);
    board_.stir(*carried);
    recheck_schemas(started.assignment);
}

void RecordIntake::take_data(const Data& data) {
    if (const auto* carried = tombstones_ ? board_.by_id(data.assignment) : nullptr)
        if (const auto stop = tombstones_->check(*carried, data)) take_stopped(*stop);
    if (const auto stop = rules_.check(data)) take_stopped(*stop);
    PartitionCopy::Translate translate;
    if (const auto framing = framing_of(data.assignment); framing.has_ids()) {
        translate = [this, framing, topic = board_.by_id(data.assignment)->target_topic](
                        const BufferSlice& batches
                    ) { return translator_->translate(topic, batches, framing); };
    } else if (!data.schemas.empty()) {
        stop_untranslated(
            data.assignment,
            "only the source's mirror lists this topic under schemas; give the target's mirror the "
            "same setting"
        );
    }
    if (auto* carried = board_.by_id(data.assignment)) {
        carried->copy.on_data(board_.world().now(), data, translate);
        carried->copy.date_backlog(board_.world().now(), board_.world().wall(), data);
        board_.stir(*carried);
        board_.collect_credit(*carried);
        check_memory();
        if (carried->copy.assignment() != data.assignment)  // it stopped itself over this data
            board_.stream->send(Unassign{data.assignment});
    } else {
        board_.freed_bytes[data.route] += static_cast<std::int64_t>(data.records.size());
        board_.stream->send(Unassign{data.assignment});
        board_.flow.notify_all();
    }
}

void RecordIntake::take_ends(const Ends& ends, bool has_waited) {
    constexpr std::size_t kMostSourceEnds = 4'000'000;
    if (ends.topic.size() > kLongestTopicName || board_.source_ends.size() > kMostSourceEnds)
        return end_session({ErrorCode::kMalformed, "the source side reports impossible partitions"}
        );
    if (board_.context.half.begin.heeds_beginning() && !board_.beginning)
        board_.source_ends[{ends.topic, ends.partition}] = ends.high_watermark;
    CarriedPartition* carried = board_.by_id(ends.assignment);
    if (!ends.topic.empty()) {
        const auto found = board_.copies.find({ends.topic, ends.partition});
        carried = found == board_.copies.end() ? nullptr : &found->second;
    }
    if (carried == nullptr) return;
    const auto& cause = carried->copy.cause();
    // The offsets of another topic of that name say nothing about this copy.
    if (cause && cause->cause == Cause::kTopicRecreated) return;
    // Records can overtake a report that has waited for the heartbeat.
    const Offset known = has_waited ? carried->copy.lag().source_end() : ends.high_watermark;
    carried->copy.on_ends(board_.world().now(), std::max(known, ends.high_watermark));
    if (carried == board_.by_id(ends.assignment)) carried->source_start = ends.log_start;
    recheck_schemas(ends.assignment);
}

void RecordIntake::take_stopped(const Stopped& stopped) {
    CarriedPartition* carried = board_.by_id(stopped.assignment);
    if (carried != nullptr) {
        carried->copy.on_stopped(stopped);
        board_.stir(*carried);
        if (static_cast<Cause>(stopped.cause) == Cause::kTopicRecreated)
            on_recreated_(carried->origin.topic_name, stopped.detail);
    }
    board_.tell();
}

// Returning credit costs a packet, so small amounts wait for up to 1 s. A small queue may be needed
// whole for a single batch.
bool RecordIntake::has_much_credit() const {
    constexpr std::int64_t kSmallQueueBytes = 4 << 20;
    constexpr std::int64_t kMuchIsOneOf = 64;
    std::int64_t freed = 0;
    for (const auto& [route, bytes] : board_.freed_bytes) freed += std::max<std::int64_t>(bytes, 0);
    return smallest_credit_ < kSmallQueueBytes || freed >= smallest_credit_ / kMuchIsOneOf;
}

Task<void> RecordIntake::credit_loop() {
    Instant next_look;
    while (!session_.stopping()) {
        const Instant now = board_.world().now();
        const bool is_due = now >= next_look;
        if (is_due) {
            board_.look_at_all();
            next_look = now + 1s;
        }
        std::erase_if(board_.busy, [this](const LinkBoard::Key& key) {
            const auto found = board_.copies.find(key);
            if (found == board_.copies.end()) return true;
            board_.collect_credit(found->second);
            return found->second.copy.at_rest();
        });
        // Runs can be larger than the frames that they came from. Later credit pays that debt.
        if (is_due || has_much_credit())
            std::erase_if(board_.freed_bytes, [this](const auto& freed) {
                if (freed.second > 0) board_.stream->send(Credit{freed.second, freed.first});
                used_credit_ -= std::max<std::int64_t>(freed.second, 0);
                return freed.second >= 0;
            });
        co_await board_.flow.wait_until(next_look);
    }
}

}  // namespace sealane::mirror
