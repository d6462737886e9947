#pragma once
// LiveMirrors: the recent heartbeats of the mirrors beside this cluster. Nothing of it is stored.

#include "common/base/time.hpp"
#include "common/kafka/messages/mirror_lease.hpp"

#include <map>

namespace sealane::broker {

class LiveMirrors {
 public:
    void hear(kafka::MirrorHeartbeat heartbeat, Instant now) {
        std::erase_if(heard_, [now](const auto& entry) { return entry.second.until <= now; });
        const std::int64_t id = heartbeat.id;
        if (heard_.size() < kMostMirrors || heard_.contains(id))
            heard_[id] = {std::move(heartbeat), now + kHeartbeatHoldsFor};
    }
    [[nodiscard]] std::vector<kafka::MirrorHeartbeat> at(Instant now) const {
        std::vector<kafka::MirrorHeartbeat> live;
        for (const auto& [id, one] : heard_)
            if (now < one.until) live.push_back(one.heartbeat);
        return live;
    }

 private:
    // A mirror waits up to 3 s for its slowest broker, and then pauses for 2 s.
    static constexpr Duration kHeartbeatHoldsFor = 8s;
    static constexpr std::size_t kMostMirrors = 256;
    struct Heard {
        kafka::MirrorHeartbeat heartbeat;
        Instant until;
    };
    std::map<std::int64_t, Heard> heard_;
};

}  // namespace sealane::broker
