#include "mirror/target/position_keeper.hpp"

#include "common/config/name_scope.hpp"
#include "common/link/many_partitions.hpp"
#include "mirror/target/copied_mark.hpp"
#include "mirror/target/existing_records.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/restore_check.hpp"

#include <algorithm>
#include <set>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kReadPatience = 60s;
constexpr std::size_t kMostAsked = 1000;  // partitions at once
constexpr Duration kPause = 500ms;        // before those without an answer are asked for again
constexpr Duration kSynchronousPause = 50ms;
constexpr Duration kRecheckPairEvery = 2s;
constexpr Duration kRecheckEvery = 5s;
constexpr Duration kRecheckPerOrigin = 250ms;
constexpr Duration kRecheckTimeout = 3s;

Route route_of(const LinkBoard& board, const CarriedPartition& carried) {
    Route route;
    const std::string& topic = carried.origin.topic_name;
    if (!board.synchronous.include.empty() &&
        (config::is_pair_log(topic) || config::patterns_select(board.synchronous, topic)))
        route.channel = kSynchronousChannel;
    const client::MetadataCache& target = board.context.cluster.metadata();
    const auto leader = target.leader(carried.target());
    // A transaction at Apache Kafka waits for all brokers anyway.
    if (leader && board.foreign == nullptr && target.broker_ids().size() > 1)
        route.broker = leader->broker;
    return route;
}

Offset acknowledged_end(const LinkBoard& board, const CarriedPartition& carried) {
    return board.context.half.pair.empty() ? carried.copy.carried_end() : carried.confirmed_end;
}

// MirrorMaker's positions: there are none, whoever is asked.
bool is_gone(const Error& why) {
    return why.code() == ErrorCode::kUnknownTopicOrPartition || why.code() == ErrorCode::kNotFound;
}

// MirrorMaker stores its offsets by topic name, so they would skip records of such a topic.
bool is_recreated_since_beginning(const LinkBoard& board, const kafka::MirrorOrigin& origin) {
    if (!board.beginning) return false;
    const auto first = board.beginning->find(origin.topic_name);
    return first != board.beginning->end() && !first->second.id.is_zero() &&
           first->second.id != origin.topic_id;
}

std::string choices_for_existing_records(const BeginAt& begin, const TopicPartition& target) {
    const std::string problem = target.to_string() + " has records at the target, but ";
    const std::string risk = ", so they could be replicated a second time. Nothing was written. ";
    if (!begin.mirrormaker)
        return problem + "the link has no position for it" + risk +
               "Set begin to latest or to a time, or set "
               "on.existing.records to append";
    const std::string& connector = begin.mirrormaker->connector;
    return problem + "neither the link nor MirrorMaker (" +
           (connector.empty() ? "" : "connector " + connector + ", ") + "source alias '" +
           begin.mirrormaker->alias + "' in " + begin.mirrormaker->offsets_topic +
           ") has a position for it" + risk +
           "Choose one: name the topic that holds MirrorMaker's offsets (offsets.storage.topic; in "
           "YAML, mirrormaker.offsets); skip the source's present records "
           "(consumer.auto.offset.reset=latest); or replicate everything "
           "after the existing records (sealane.on.existing.records=append; in YAML, "
           "on.existing.records)";
}

}  // namespace

bool PositionKeeper::has_work(Instant now) const {
    return board_.any_busy([now](const PartitionCopy& copy) {
        return copy.wants_position(now) || copy.gap_to_ledger();
    });
}

Instant PositionKeeper::next_wake(Instant now) const {
    Instant wake = now + 1s;
    (void)board_.any_busy([&](const PartitionCopy& copy) {
        if (copy.state() == PartitionCopy::State::kAsking && copy.wake_at() > now)
            wake = std::min(wake, copy.wake_at());
        return false;
    });
    return wake;
}

Task<void> PositionKeeper::loop() {
    if (board_.foreign == nullptr && !tasks_.stopping())
        tasks_.spawn([this] { return recheck_loop(); });
    while (!tasks_.stopping()) {
        const Instant now = board_.world().now();
        if (!board_.running() || !has_work(now)) {
            co_await board_.changed.wait_until(next_wake(now));
            continue;
        }
        co_await write_gaps();
        if (board_.running()) co_await ask_positions();
    }
}

Task<void> PositionKeeper::recheck_loop() {
    while (
        co_await tasks_.sleep(board_.context.half.pair.empty() ? kRecheckEvery : kRecheckPairEvery)
    ) {
        std::map<LinkBoard::Key, Offset> confirmed;
        for (const auto& [key, carried] : board_.copies)
            if (carried.copy.is_placed() && carried.copy.at_rest() &&
                acknowledged_end(board_, carried) > Offset(0))
                confirmed[key] = acknowledged_end(board_, carried);
        if (board_.running() && !confirmed.empty()) co_await recheck(std::move(confirmed));
    }
}

Task<void> PositionKeeper::recheck(std::map<LinkBoard::Key, Offset> confirmed) {
    std::set<TopicPartition> asked;
    for (const auto& [key, end] : confirmed) asked.insert(board_.copies.at(key).target());
    const TargetPositions found = co_await ask_target_positions(
        board_, std::move(asked), board_.world().now() + kRecheckTimeout
    );
    for (const auto& [key, end] : confirmed) {
        const auto carried = board_.copies.find(key);
        if (carried == board_.copies.end() || acknowledged_end(board_, carried->second) != end)
            continue;
        const auto log = found.partitions.find(carried->second.target());
        if (log == found.partitions.end() || log->second.error_code != ErrorCode::kNone) continue;
        const Offset next =
            position_in(board_.context.half.kind, carried->second.origin, log->second)
                .next.value_or(Offset(0));
        if (next >= end) continue;
        board_.world()
            .log("mirror.topics")
            .warning(
                "the target has lost confirmed records, which are replicated again",
                {{"partition", log->first.to_string()}, {"end", next.value}}
            );
        carried->second.copy.restart();
        board_.stir(carried->second);
        board_.tell();
    }
    // Every link of a hub gets the positions of all the others too.
    Duration interval{0};
    for (const auto& [id, log] : found.partitions)
        interval = std::max(interval, kRecheckPerOrigin * std::ssize(log.origins));
    if (board_.context.half.kind == LinkKind::kAggregate && interval > kRecheckEvery)
        co_await tasks_.sleep(interval - kRecheckEvery);
}

Task<void> PositionKeeper::write_gaps() {
    std::vector<std::pair<std::string, PartitionId>> keys;
    for (const auto& [key, carried] : board_.copies)
        if (carried.copy.gap_to_ledger()) keys.push_back(key);
    for (const auto& key : keys) {
        const auto found = board_.copies.find(key);
        if (found == board_.copies.end() || !found->second.copy.gap_to_ledger()) continue;
        const StopCause cause = *found->second.copy.cause();
        GapEntry entry;
        entry.link = board_.context.half.link;
        entry.source_topic = key.first;
        entry.source_topic_id = found->second.origin.topic_id;
        entry.partition = key.second;
        entry.from = cause.from;
        entry.to = cause.resume;
        entry.cause = name_of(cause.cause);
        entry.detail = cause.detail;
        entry.noted = board_.world().wall();
        const Status written = co_await ledger_.add(std::move(entry));
        const auto again = board_.copies.find(key);
        if (!written) {
            board_.world()
                .log("mirror.ledger")
                .error(
                    "the gap cannot be recorded, so the partition waits",
                    {{"link", board_.context.half.link}, {"error", written.error()}}
                );
            co_await tasks_.sleep(5s);
        } else if (again != board_.copies.end() && again->second.copy.gap_to_ledger()) {
            again->second.copy.resume_after_gap();
            ++board_.gaps;
        }
    }
}

Task<void> PositionKeeper::ask_positions() {
    std::set<TopicPartition> wanted;
    std::map<std::pair<std::string, PartitionId>, TopicPartition> asked;
    const Instant now = board_.world().now();
    for (auto& [key, carried] : board_.copies) {
        if (asked.size() == kMostAsked) break;
        if (!carried.copy.wants_position(now)) continue;
        carried.copy.position_asked();
        const TopicPartition target = carried.target();
        asked.emplace(key, target);
        wanted.insert(target);
    }
    if (asked.empty()) co_return;
    co_await read_mirrormaker();
    TargetPositions positions =
        co_await ask_target_positions(board_, std::move(wanted), board_.world().now() + kPatience);
    // After a promotion, the source would take the records of clients for ones that it has lost.
    if (positions.link_has_stopped) positions.partitions.clear();
    if (!positions.cluster_id.empty()) board_.target_cluster_id = positions.cluster_id;
    std::map<std::pair<std::string, PartitionId>, TopicPartition> doubtful;
    for (const auto& [key, target] : asked) {
        const auto answer = positions.partitions.find(target);
        if (answer != positions.partitions.end() && may_duplicate(key, answer->second))
            doubtful.emplace(key, target);
    }
    if (!doubtful.empty()) co_await stop_at_existing_records(std::move(doubtful));
    const std::vector<std::pair<LinkBoard::Key, TopicPartition>> listed(asked.begin(), asked.end());
    const auto take_one = [&](std::size_t i) -> Task<Status> {
        const auto answer = positions.partitions.find(listed[i].second);
        if (answer != positions.partitions.end())
            co_await take_answer(listed[i].first, answer->second);
        co_return Status{};
    };
    (void)co_await client::for_each_index(
        board_.world(), listed.size(), client::kShortReadsAtOnce, take_one
    );
    bool any_missing = false;
    for (const auto& [key, target] : asked) {
        // Whoever got no answer asks again.
        const auto found = board_.copies.find(key);
        if (found == board_.copies.end() ||
            found->second.copy.state() != PartitionCopy::State::kAsking)
            continue;
        found->second.copy.restart();
        any_missing = true;
    }
    if (positions.trouble || positions.link_has_stopped) board_.link_state_stale = true;
    if (!any_missing && !positions.trouble) co_return;
    board_.tell();
    co_await tasks_.sleep(board_.confirms && !positions.trouble ? kSynchronousPause : kPause);
}

Task<void> PositionKeeper::read_mirrormaker() {
    const auto& before = board_.context.half.begin.mirrormaker;
    if (!before || mirrormaker_) co_return;
    mirrormaker_ = co_await read_mirrormaker_positions(
        board_.context.cluster, *before, board_.world().now() + kReadPatience
    );
    if (mirrormaker_) co_return;
    const bool begun = board_.beginning && board_.beginning->empty();
    if (is_gone(mirrormaker_.error()) && (begun || !before->is_certain)) {
        mirrormaker_ = MirrorMakerPositions{};
    } else {
        const std::string mend =
            is_gone(mirrormaker_.error())
                ? "; set mirrormaker.alias to MirrorMaker's name for the source, or remove begin: "
                  "mirrormaker to replicate everything"
                : "";
        mirrormaker_ = fail(
            mirrormaker_.error().code(),
            "the positions of MirrorMaker cannot be read from " + before->offsets_topic + ": " +
                mirrormaker_.error().to_string() + mend
        );
    }
}

const kafka::LinkBeginning::Topic* PositionKeeper::first_topic(const kafka::MirrorOrigin& origin
) const {
    if (!board_.beginning) return nullptr;
    const auto found = board_.beginning->find(origin.topic_name);
    const bool same = found != board_.beginning->end() && found->second.id == origin.topic_id;
    return same ? &found->second : nullptr;
}

Result<std::optional<Offset>> PositionKeeper::mirrormaker_end(
    const TopicPartition& source, bool is_first
) const {
    const auto& before = board_.context.half.begin.mirrormaker;
    if (!before) return std::nullopt;
    if (mirrormaker_) {
        const auto stopped = mirrormaker_->find(source);
        return stopped == mirrormaker_->end() ? std::nullopt : std::optional(stopped->second);
    }
    // Once the link has begun, what MirrorMaker left may be removed.
    if (is_gone(mirrormaker_.error()) && !is_first) return std::nullopt;
    return fail(mirrormaker_.error());
}

Result<std::int64_t> PositionKeeper::choose_begin(
    const kafka::MirrorOrigin& origin, PartitionCopy::TargetPosition& position
) const {
    const BeginAt& begin = board_.context.half.begin;
    const kafka::LinkBeginning::Topic* first = first_topic(origin);
    if (!is_recreated_since_beginning(board_, origin)) {
        SEALANE_TRY(
            position.begin,
            mirrormaker_end({origin.topic_name, origin.partition_index}, first != nullptr)
        );
    }
    // Nobody has seen the records of topics and partitions that came later.
    const auto index = static_cast<std::size_t>(origin.partition_index.value);
    const bool at_end =
        begin.place == BeginAt::Place::kLatest && first != nullptr && index < first->ends.size();
    if (!position.begin && at_end && first->ends[index] != kNoOffset)
        position.begin = first->ends[index];
    const bool at_time = begin.place == BeginAt::Place::kTime;
    position.begins_later = position.begin || at_time || at_end;
    if (position.begin || !position.begins_later) return kBeginEarliest;
    return at_time ? begin.time.ms : kBeginLatest;
}

bool PositionKeeper::may_duplicate(
    const std::pair<std::string, PartitionId>& key,
    const kafka::MirrorPositionsResponse::Partition& answer
) const {
    const auto found = board_.copies.find(key);
    if (!board_.context.half.begin.stops_at_existing_records || found == board_.copies.end() ||
        answer.error_code != ErrorCode::kNone || !answer.origins.empty())
        return false;
    const kafka::MirrorOrigin& origin = found->second.origin;
    // Nothing can have been copied from a partition that was empty when the link began.
    const kafka::LinkBeginning::Topic* first = first_topic(origin);
    const auto index = static_cast<std::size_t>(origin.partition_index.value);
    if (first != nullptr && index < first->ends.size() && first->ends[index] == Offset(0))
        return false;
    PartitionCopy::TargetPosition position;
    return choose_begin(origin, position).has_value() && !position.begins_later;
}

Task<void> PositionKeeper::stop_at_existing_records(
    std::map<std::pair<std::string, PartitionId>, TopicPartition> partitions
) {
    std::set<TopicPartition> targets;
    for (const auto& [key, target] : partitions) targets.insert(target);
    const auto filled = co_await find_existing_records(
        board_.context, std::move(targets), board_.world().now() + kPatience
    );
    for (const auto& [key, target] : partitions) {
        const auto found = board_.copies.find(key);
        if (found == board_.copies.end() || (filled && !filled->contains(target))) continue;
        PartitionCopy& copy = found->second.copy;
        if (copy.state() != PartitionCopy::State::kAsking) continue;
        const StopCause cause{
            Cause::kTargetRefused,
            filled ? choices_for_existing_records(board_.context.half.begin, target)
                   : "cannot tell whether the target has records: " + filled.error().to_string()
        };
        // A stopped partition is tried again every few seconds. One line is enough.
        if (copy.cause() != cause)
            board_.world()
                .log("mirror.topics")
                .warning(
                    "partition stopped",
                    {{"link", board_.context.half.link}, {"detail", cause.detail}}
                );
        copy.stop(cause);
    }
    board_.tell();
}

Task<void> PositionKeeper::take_answer(
    LinkBoard::Key key, kafka::MirrorPositionsResponse::Partition answer
) {
    const auto mark = co_await read_copied_mark(board_, key, answer);
    const auto found = board_.copies.find(key);
    if (found == board_.copies.end()) co_return;
    if (answer.error_code == ErrorCode::kUnknownTopicOrPartition)
        board_.target_changed = true;  // TopicKeeper makes it again
    // No append may follow that would confirm an uncommitted end, so it is read again.
    if (board_.confirms && answer.high_watermark < answer.log_end_offset) co_return;
    if (mark && answer.error_code == ErrorCode::kNone) begin(key, found->second, answer, *mark);
}

void PositionKeeper::begin(
    const std::pair<std::string, PartitionId>& key,
    CarriedPartition& carried,
    const kafka::MirrorPositionsResponse::Partition& answer,
    const kafka::SourceMark& mark
) {
    PartitionCopy& copy = carried.copy;
    if (board_.stream == nullptr || copy.state() != PartitionCopy::State::kAsking) return;
    if (board_.foreign != nullptr && board_.foreign->is_shared(carried.origin))
        return board_.set_remote(carried, true);
    if (answer.is_split_off)
        return copy.stop({Cause::kTargetRefused, "another link has the topic now"});
    auto position = position_in(board_.context.half.copy_kind(), carried.origin, answer);
    // A renewal or an interrupted intent can leave a position inside a batch, without an epoch.
    const bool may_be_inside =
        board_.context.half.kind == LinkKind::kAggregate || board_.context.half.into_kafka;
    position.is_empty =
        (board_.follows_log_start() || may_be_inside) && position.last_epoch == kNoLeaderEpoch;
    if (board_.is_worker && !position.next)
        return copy.stop({Cause::kDiverged, "only the leading mirror begins a copy"});
    Result<std::int64_t> place = kBeginEarliest;
    if (!position.next) place = choose_begin(carried.origin, position);
    if (!place) return copy.stop({Cause::kTargetRefused, place.error().detail()});
    if (mirrormaker_ && !is_recreated_since_beginning(board_, carried.origin)) {
        const auto stopped = mirrormaker_->find({key.first, key.second});
        if (stopped != mirrormaker_->end()) carried.others_end = stopped->second;
    }
    const std::int64_t assignment = board_.next_assignment++;
    copy.on_position(assignment, position);
    if (copy.assignment() != assignment) return;
    board_.by_assignment[assignment] = key;
    // Each restart of a copy, and each deleted partition, leaves an outdated assignment.
    if (board_.by_assignment.size() > 2 * board_.copies.size())
        std::erase_if(board_.by_assignment, [this](const auto& entry) {
            return board_.by_id(entry.first) == nullptr;
        });
    carried.unchecked_origins = earlier_origins(board_, carried.origin, answer);
    carried.source_start = carried.target_start = Offset(0);
    board_.confirm(carried, answer.log_end_offset, answer.last_leader_epoch);
    board_.collect_credit(carried);
    carried.route = route_of(board_, carried);
    Assign assign;
    assign.route = carried.route;
    assign.assignment = assignment;
    assign.topic = key.first;
    assign.topic_id = carried.origin.topic_id;
    assign.partition = key.second;
    assign.offset = copy.read_from();
    assign.begin = *place;
    // For a replica link, the target's broker checks for missed purges.
    if (board_.context.half.copy_kind() == LinkKind::kAggregate)
        assign.accepted_purges = copy.accepted_purges();
    // Behind a gap nothing is known about the epochs before it.
    if (copy.read_from() == copy.target_position().next) assign.last_epoch = copy.last_epoch();
    assign.mark = mark;
    assign.skips_undecodable_to = copy.skips_undecodable_to();
    board_.stream->send(assign);
}

}  // namespace sealane::mirror
