#include "mirror/target/kafka/tail_guard.hpp"

#include "common/link/link_advice.hpp"
#include "common/link/many_partitions.hpp"

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kCheckBusyTailsEvery = 100ms;
constexpr Duration kCheckAllTailsEvery = 1s;
constexpr Duration kTailLeaderTimeout = 3s;
constexpr Duration kCommitMarkerWithin = 5s;

}  // namespace

bool TailGuard::allows(const LinkBoard::Key& key) const {
    const auto found = checked_.find(key);
    return found != checked_.end() &&
           found->second.session.lasts(board_.context.cluster, found->second.target);
}

bool TailGuard::is_due(const LinkBoard::Key& key) const {
    const auto carried = board_.copies.find(key);
    if (carried == board_.copies.end() || allows(key) || board_.moved.contains(key.first))
        return false;
    const PartitionCopy& copy = carried->second.copy;
    return board_.running() && board_.foreign->joined() &&
           copy.state() == PartitionCopy::State::kReading && copy.parts_in_flight() == 0;
}

Task<void> TailGuard::loop(runtime::TaskGroup& tasks) {
    Instant next_round;
    while (co_await tasks.sleep(kCheckBusyTailsEvery)) {
        const Instant now = board_.world().now();
        std::vector<LinkBoard::Key> due;
        const auto add = [&](const LinkBoard::Key& key) {
            if (is_due(key) && checked_[key].retry_at <= now) due.push_back(key);
        };
        if (now >= next_round) {
            next_round = now + kCheckAllTailsEvery;
            std::erase_if(checked_, [this](const auto& entry) {
                const auto carried = board_.copies.find(entry.first);
                return carried == board_.copies.end() ||
                       carried->second.target_topic != entry.second.target.topic;
            });
            for (const auto& [key, carried] : board_.copies) add(key);
        } else {
            std::ranges::for_each(board_.busy, add);
        }
        if (due.empty()) continue;
        const auto check_one = [&](std::size_t i) -> Task<Status> {
            if (!tasks.stopping() && is_due(due[i])) co_await check(due[i]);
            co_return Status{};
        };
        (void)co_await client::for_each_index(
            board_.world(), due.size(), client::kShortReadsAtOnce, check_one
        );
    }
}

Task<void> TailGuard::check(LinkBoard::Key key) {
    client::ClusterClient& cluster = board_.context.cluster;
    Checked& checked = checked_.at(key);
    checked.target = {board_.copies.at(key).target_topic, key.second};
    checked.session = {};
    const std::int64_t turn = board_.foreign->turn();
    const kafka::LinkPosition position = board_.foreign->position_of(board_.copies.at(key));
    const auto session = co_await LeaderSession::open(
        cluster, checked.target, client::Lane::kProduce, board_.world().now() + kTailLeaderTimeout
    );
    Result<client::CopyTail> tail;
    if (session) {
        tail = co_await client::check_tail(cluster, checked.target, position, kForeignPatience);
    } else {
        tail = fail(session.error());
    }
    if (!is_due(key)) co_return;
    CarriedPartition& carried = board_.copies.at(key);
    // The topic may have been recreated meanwhile.
    if (board_.foreign->position_of(carried).ranges != position.ranges) co_return;
    // A target that was restored from a snapshot has older positions too, from which the link can
    // continue.
    if (tail == client::CopyTail::kLost && !position.has_lost_tail) {
        if (!checked.lost_in_turn) checked.lost_in_turn = turn;
        if (checked.lost_in_turn == turn) {
            doubted_turn_ = turn;
            board_.flow.notify_all();
            co_return;
        }
    }
    checked.lost_in_turn.reset();
    const Instant now = board_.world().now();
    if (tail != client::CopyTail::kIntact) checked.retry_at = now + kCheckAllTailsEvery;
    if (tail == client::CopyTail::kIntact) checked.session = *session;
    if (tail) {
        if (position.has_lost_tail != (*tail == client::CopyTail::kLost)) findings_[key] = position;
        apply(carried, checked, *tail);
    } else if (carried.copy.queued_bytes() > 0) {
        carried.copy.retry_later(now, tail.error());
    }
    board_.stir(carried);
}

void TailGuard::apply(CarriedPartition& carried, Checked& checked, client::CopyTail tail) {
    const Instant now = board_.world().now();
    const std::string& target = board_.context.half.cluster;
    const bool is_aggregate = board_.context.half.kind == LinkKind::kAggregate;
    if (tail == client::CopyTail::kLost) {
        board_.world()
            .log("mirror.topics")
            .warning(
                "the target has lost replicated records",
                {{"link", board_.context.half.link}, {"partition", checked.target.to_string()}}
            );
        carried.copy.stop(
            {Cause::kDiverged,
             is_aggregate ? target + " has lost replicated records" : client::lost_tail_text(target)
            }
        );
    }
    if (tail != client::CopyTail::kUncommitted) return checked.uncommitted_since.reset();
    if (!checked.uncommitted_since) checked.uncommitted_since = now;
    if (now - *checked.uncommitted_since >= kCommitMarkerWithin)
        carried.copy.stop(
            {Cause::kTargetRefused,
             "the last transaction lacks its commit marker. If that lasts although all brokers "
             "run, " +
                 (is_aggregate ? "abort the hanging transaction at " + target + "; then, " +
                                     client::renewal_advice(board_.context.half.link)
                               : client::lost_tail_text(target))}
        );
}

Task<Status> TailGuard::store_findings() {
    if (doubted_turn_ == board_.foreign->turn())
        co_return fail(ErrorCode::kBusy, "the positions must be read again");
    if (findings_.empty()) co_return Status{};
    std::map<kafka::MirrorOrigin, kafka::LinkPosition> corrected;
    std::erase_if(findings_, [&](const auto& finding) {
        const auto carried = board_.copies.find(finding.first);
        if (carried == board_.copies.end() ||
            board_.foreign->position_of(carried->second) != finding.second)
            return true;
        kafka::LinkPosition& position = corrected[carried->second.origin] = finding.second;
        position.has_lost_tail = !position.has_lost_tail;
        return false;
    });
    if (corrected.empty()) co_return Status{};
    co_return co_await board_.foreign->commit(
        std::move(corrected), board_.world().now() + kForeignPatience
    );
}

}  // namespace sealane::mirror
