#pragma once
// FetchSession: what a leader knows of a consumer's fetches (KIP-227), so that a request names only
// the partitions that moved, and the answer those with news. A decider.
//
//   new --next() names all--> asked --answered(id)--> known --next() names what changed--> ...
//    ^--------- lost(), or the leader kept no session ----------------------------------'

#include "common/client/fetch_positions.hpp"

#include <vector>

namespace sealane::client {

class FetchSession {
 public:
    struct Fetched {
        FetchPositions::Wanted what;
        Uuid topic_id;
        [[nodiscard]] const TopicPartition& partition() const { return what.partition; }
    };
    // What is to be fetched from the next question on, by partition.
    void want(std::vector<Fetched> all) { coming_ = std::move(all); }
    [[nodiscard]] const std::vector<Fetched>& wanted() const { return coming_ ? *coming_ : known_; }
    // An answer brought records. The next question has the place behind them.
    void move(const TopicPartition& partition, Offset offset, LeaderEpoch last_epoch);

    struct Question {
        std::int32_t id = 0;
        std::int32_t epoch = 0;
        std::vector<Fetched> named;
        std::vector<Fetched> forgotten;
    };
    [[nodiscard]] Question next();
    // As the last question had it; null: it was not asked for.
    [[nodiscard]] const FetchPositions::Wanted* asked(const TopicPartition& partition) const;
    // `id` of the answer; 0: the leader keeps no session.
    void answered(std::int32_t id);
    // The next question names all again.
    void lost() { epoch_ = 0; }
    [[nodiscard]] bool is_known() const { return epoch_ != 0; }

 private:
    [[nodiscard]] Question changes();

    std::int32_t id_ = 0;
    std::int32_t epoch_ = 0;
    std::vector<Fetched> known_;                  // as asked last, and moved on since
    std::vector<std::size_t> moved_;              // of known_, since
    std::optional<std::vector<Fetched>> coming_;  // instead of known_
};

}  // namespace sealane::client
