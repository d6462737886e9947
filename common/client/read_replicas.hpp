#pragma once
// ReadReplicas: the followers that leaders have told a consumer to read from (KIP-392). A decider.

#include "common/client/metadata_cache.hpp"

#include <map>
#include <optional>

namespace sealane::client {

class ReadReplicas {
 public:
    // Empty if the partition is read from its leader.
    [[nodiscard]] std::optional<BrokerId> of(const TopicPartition& partition) const;
    [[nodiscard]] bool is_read(BrokerId follower) const;
    // Whether fetches should name the consumer's rack.
    [[nodiscard]] bool are_welcome(Instant now) const { return now >= suspended_until_; }

    void prefer(const TopicPartition& partition, Leader leader, BrokerId follower, Instant now);
    void forget(const TopicPartition& partition) { preferred_.erase(partition); }
    // Reads from leaders for a minute. A request has one rack for all its partitions, so a leader
    // cannot be kept from naming the same follower again in any other way.
    void suspend(Instant now);
    // Forgets followers that have left the ISR, or whose leader has changed. It looks at most once
    // a second, and returns whether it has found one.
    [[nodiscard]] bool drop_outdated(const MetadataCache& metadata, Instant now);

 private:
    struct Preference {
        Leader leader;
        BrokerId follower = kNoBroker;
    };

    std::map<TopicPartition, Preference> preferred_;
    Instant suspended_until_;
    Instant next_look_;
};

}  // namespace sealane::client
