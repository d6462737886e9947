// RecordFeed: assignments and credit. How assignments begin is in source_assignments.cpp, and the
// data path is in source_records.cpp.

#include "mirror/source/record_feed.hpp"

#include "common/config/drill_topic.hpp"

#include <algorithm>

namespace sealane::mirror {
namespace {

constexpr int kFailuresInARow = 10;
constexpr Duration kFailurePause = 100ms;

}  // namespace

RecordFeed::RecordFeed(HalfContext& context, FeedSession session, RecordFeed* yielding)
    : context_(context),
      session_(std::move(session)),
      tasks_(session_.tasks),
      yielding_(yielding),
      log_(context.world.log("mirror.source")),
      consumer_(make_consumer()),
      changed_(context.world.waits()),
      sendable_(context.world.waits()) {
    if (!context.half.schemas.empty()) schemas_.emplace(context);
    load_rules();
    tasks_.on_stop([this] {
        if (schemas_) schemas_->stop();
        if (transforms_) transforms_->stop();
        if (survey_) survey_->stop();
        changed_.notify_all();
        out_.close();
    });
}

void RecordFeed::start() {
    tasks_.spawn([this] { return begin_loop(); });
    tasks_.spawn([this] { return poll_loop(); });
    if (barriers_) tasks_.spawn([this] { return barriers_->loop(); });
    if (config::needs_hash_key(context_.half.records))
        tasks_.spawn([this] { return watch_hash_key(); });
}

Status RecordFeed::on_credit(const Credit& credit) {
    sendable_.notify_all();
    SEALANE_CHECK(pace_.on_receipt(context_.world.now(), credit.received));
    return window_.on_credit(credit.route.broker, credit.bytes);
}

bool RecordFeed::is_congested() const {
    const Instant now = context_.world.now();
    return (pace_.is_congested(now) || pace_.awaits_large_frame(now)) &&
           !consumer_->has_failed_since(now + -context_.config.stalled_after);
}

void RecordFeed::apply_pause(const TopicPartition& partition, const Assigned& assigned) {
    if (assigned.paused || parked_.contains(assigned.what.route.broker) ||
        withheld_.contains(partition)) {
        consumer_->pause(partition);
    } else {
        consumer_->resume(partition);
    }
}

void RecordFeed::fetch_from_unsent(const TopicPartition& partition, Assigned& assigned) {
    if (!assigned.started) return;
    assigned.released_to = Offset(0);  // a new leader may have other records there
    consumer_->assign(partition, assigned.unsent);
    apply_pause(partition, assigned);
}

// The topic's name is also in two maps, and in the requests that find the partition.
std::size_t RecordFeed::memory_for(const Assign& what) {
    return sizeof(Assigned) + 2 * (memory_of(what) + what.topic.size());
}

Status RecordFeed::assign(const Assign& what) {
    const TopicPartition partition{what.topic, what.partition};
    unassign(what.assignment);
    drop(partition);
    SEALANE_CHECK(budget_.charge(what.assignment, memory_for(what)));
    assigned_.emplace(partition, Assigned{what});
    by_assignment_.emplace(what.assignment, partition);
    if (transforms_) attach_rules(assigned_.at(partition));
    changed_.notify_all();
    return {};
}

void RecordFeed::unassign(std::int64_t assignment) {
    const auto found = by_assignment_.find(assignment);
    if (found != by_assignment_.end()) drop(TopicPartition(found->second));
}

void RecordFeed::drop(const TopicPartition& partition) {
    const auto gone = assigned_.extract(partition);
    if (gone.empty()) return;
    by_assignment_.erase(gone.mapped().what.assignment);
    budget_.release(gone.mapped().what.assignment);
    consumer_->unassign(partition);
    sendable_.notify_all();
}

void RecordFeed::stop_assignment(std::int64_t assignment, Stopped why) {
    const auto found = by_assignment_.find(assignment);
    if (found == by_assignment_.end()) return;
    log_.warning(
        "partition stopped",
        {{"link", context_.half.link},
         {"partition", found->second.to_string()},
         {"cause", name_of(static_cast<Cause>(why.cause))},
         {"detail", why.detail}}
    );
    // A standby of an earlier version also asks for a probe topic that a rehearsal has promoted.
    const bool is_probe = config::is_drill_topic(found->second.topic);
    if (static_cast<Cause>(why.cause) == Cause::kTruncated && !is_probe) session_.on_truncation();
    why.assignment = assignment;
    out_.send(std::move(why));
    unassign(assignment);
}

void RecordFeed::note_carried(const std::vector<CarriedTo>& carried) {
    for (const CarriedTo& one : carried) {
        const auto found = by_assignment_.find(one.assignment);
        if (found == by_assignment_.end()) continue;
        const Assign& what = assigned_.at(found->second).what;
        session_.hold.carried(found->second, what.topic_id, one.offset, what.last_epoch);
    }
}

std::int64_t RecordFeed::assignment_of(const TopicPartition& partition) const {
    const auto found = assigned_.find(partition);
    return found != assigned_.end() && found->second.started ? found->second.what.assignment : 0;
}

// The cluster was cut to follow the other one of the pair: whoever writes now is looked for.
void RecordFeed::begin_anew(const TopicPartition& partition) {
    log_.info(
        "the log was truncated, reconnecting",
        {{"link", context_.half.link}, {"partition", partition.to_string()}}
    );
    tasks_.stop();
}

// Log start, end and topic id tell what happened. An error that they do not explain and that stays
// is a refusal: the topic may be described but not read, or holds a format that is no longer
// stored.
void RecordFeed::look_afresh(Assigned& assigned, const Error& error, Offset from) {
    ++assigned.failures;
    const bool stays = assigned.failures >= kFailuresInARow && !is_retriable(error.code());
    if (refuses_for_good(error.code()) || stays) {
        stop_assignment(
            assigned.what.assignment, stopped(Cause::kRefused, error.to_string(), from)
        );
        return;
    }
    assigned.started = false;
    assigned.what.offset = from;
    assigned.not_before =
        context_.world.now() + kFailurePause * std::min(assigned.failures, kFailuresInARow);
    changed_.notify_all();
}

RecordFeed::Assigned* RecordFeed::current(
    const TopicPartition& partition, std::int64_t assignment
) {
    const auto found = assigned_.find(partition);
    if (found == assigned_.end() || found->second.what.assignment != assignment) return nullptr;
    return &found->second;
}

}  // namespace sealane::mirror
