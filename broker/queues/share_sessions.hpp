#pragma once
// ShareSessions: the share sessions of one broker, as a decider. A member has one at each leader
// that it fetches from. It opens with epoch 0 and ends with epoch -1 or with its connection. A
// session remembers the member's partitions, and holds its locks.

#include "broker/groups/consumer/consumer_types.hpp"
#include "broker/queues/share_window.hpp"

#include <map>

namespace sealane::broker::queues {

using groups::TopicIdPartition;

inline constexpr std::int32_t kOpeningEpoch = 0;
inline constexpr std::int32_t kClosingEpoch = -1;

struct SessionKey {
    std::uint64_t connection = 0;
    std::string group;  // a pair's group has its qualified name
    std::string member;
    friend auto operator<=>(const SessionKey&, const SessionKey&) = default;
};

struct SessionStep {
    SessionKey key;
    std::int32_t epoch = kOpeningEpoch;
    std::vector<TopicIdPartition> added = {};
    std::vector<TopicIdPartition> forgotten = {};
    bool fetches = true;  // otherwise it only acknowledges
};

struct SessionTurn {
    Holder holder;
    // With the time when each was added. They begin at another one in each fetch, so that none
    // starves.
    std::vector<std::pair<TopicIdPartition, Instant>> partitions;
};

class ShareSessions {
 public:
    // In all sessions together, and in one of them.
    static constexpr std::size_t kMostPartitions = 1'000'000;
    static constexpr std::size_t kMostPartitionsOfOne = 20'000;

    // It fails with kShareSessionNotFound, kInvalidShareSessionEpoch or kShareSessionLimitReached.
    // After kClosingEpoch, the caller releases the holder's locks.
    [[nodiscard]] Result<SessionTurn> advance(
        Instant now, const SessionStep& step, std::size_t most_sessions
    );
    // Ends the connection's sessions, and returns the group and the holder of each.
    [[nodiscard]] std::vector<std::pair<std::string, Holder>> close_connection(
        std::uint64_t connection
    );

    [[nodiscard]] bool is_open(const SessionKey& key, Holder holder) const;
    [[nodiscard]] std::size_t size() const { return sessions_.size(); }

 private:
    struct Session {
        Holder holder;
        std::int32_t next_epoch = kOpeningEpoch;
        std::map<TopicIdPartition, Instant> partitions = {};
        std::size_t fetches = 0;
    };
    using Sessions = std::map<SessionKey, Session>;
    [[nodiscard]] Status check_room(const SessionStep& step, std::size_t kept) const;
    Sessions::iterator erase(Sessions::iterator session);

    Sessions sessions_;
    std::size_t partitions_ = 0;
    std::uint64_t holders_ = 0;
};

}  // namespace sealane::broker::queues
