#include "broker/queues/share_sessions.hpp"

#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker::queues {

Result<SessionTurn> ShareSessions::advance(
    Instant now, const SessionStep& step, std::size_t most_sessions
) {
    auto found = sessions_.find(step.key);
    if (step.epoch == kOpeningEpoch) {
        SEALANE_CHECK(check_room(step, 0));
        if (found == sessions_.end() && sessions_.size() >= most_sessions)
            return fail(
                ErrorCode::kShareSessionLimitReached,
                "The broker has reached group.share.max.share.sessions."
            );
        // A member that opens its session again keeps its locks.
        found = sessions_.try_emplace(step.key, Holder(++holders_)).first;
        partitions_ -= std::exchange(found->second.partitions, {}).size();
    } else if (found == sessions_.end()) {
        return fail(ErrorCode::kShareSessionNotFound);
    } else if (step.epoch == kClosingEpoch) {
        const Holder holder = found->second.holder;
        erase(found);
        return SessionTurn{holder, {}};
    } else if (step.epoch != found->second.next_epoch) {
        return fail(
            ErrorCode::kInvalidShareSessionEpoch,
            concat("The session expects epoch ", found->second.next_epoch, ".")
        );
    } else {
        SEALANE_CHECK(check_room(step, found->second.partitions.size()));
    }
    Session& session = found->second;
    session.next_epoch = step.epoch == INT32_MAX ? 1 : step.epoch + 1;
    partitions_ -= session.partitions.size();
    for (const TopicIdPartition& partition : step.added)
        session.partitions.try_emplace(partition, now);
    for (const TopicIdPartition& partition : step.forgotten) session.partitions.erase(partition);
    partitions_ += session.partitions.size();
    SessionTurn turn{session.holder, {session.partitions.begin(), session.partitions.end()}};
    if (turn.partitions.empty() || !step.fetches) return turn;
    const std::size_t first = session.fetches++ % turn.partitions.size();
    std::ranges::rotate(
        turn.partitions, turn.partitions.begin() + static_cast<std::ptrdiff_t>(first)
    );
    return turn;
}

Status ShareSessions::check_room(const SessionStep& step, std::size_t kept) const {
    const auto session = sessions_.find(step.key);
    const auto added = static_cast<std::size_t>(std::ranges::count_if(
        step.added,
        [&](const TopicIdPartition& partition) {
            return kept == 0 || !session->second.partitions.contains(partition);
        }
    ));
    if (kept + added <= kMostPartitionsOfOne && partitions_ + added <= kMostPartitions) return {};
    return fail(
        ErrorCode::kShareSessionLimitReached,
        concat(
            "A share session may have ",
            kMostPartitionsOfOne,
            " partitions, and all of a broker's together ",
            kMostPartitions,
            "."
        )
    );
}

std::vector<std::pair<std::string, Holder>> ShareSessions::close_connection(std::uint64_t connection
) {
    std::vector<std::pair<std::string, Holder>> ended;
    auto at = sessions_.lower_bound({connection, "", ""});
    for (; at != sessions_.end() && at->first.connection == connection; at = erase(at))
        ended.emplace_back(at->first.group, at->second.holder);
    return ended;
}

bool ShareSessions::is_open(const SessionKey& key, Holder holder) const {
    const auto found = sessions_.find(key);
    return found != sessions_.end() && found->second.holder == holder;
}

ShareSessions::Sessions::iterator ShareSessions::erase(Sessions::iterator session) {
    partitions_ -= session->second.partitions.size();
    return sessions_.erase(session);
}

}  // namespace sealane::broker::queues
