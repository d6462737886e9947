#pragma once
// PairChanges: the changes other than records that this broker has made for clients, and that the
// standby of a synchronous pair has not confirmed yet. The pair's mirror polls for them.
//
// A  A change waits exactly while records in the pair's coordinator logs do.
// B  Nothing here is stored. A change that is forgotten was not acknowledged, or was made while the
//    primary was alone, and the pair joins again only when the standby has every change.
// C  The queues belong to the first shard, which callers of poll() and stalled_for() must hold.

#include "broker/api/services.hpp"
#include "broker/failover/published_view.hpp"
#include "broker/failover/sync_table.hpp"
#include "common/kafka/messages/pair_changes.hpp"

namespace sealane::broker {

class PairChanges {
 public:
    // Both arguments outlive it.
    PairChanges(Services& services, const PairConfig& config)
        : services_(services), config_(config), changed_(services.world.waits()) {}

    [[nodiscard]] const PairConfig& config() const { return config_; }
    [[nodiscard]] const BrokerConfig& broker_config() const { return services_.config; }
    // False at a standby, in an asynchronous pair, and with mirrors of an earlier version.
    [[nodiscard]] bool is_active();
    [[nodiscard]] bool is_synchronous(const std::string& topic);
    [[nodiscard]] bool is_synchronous(const Uuid& topic);
    // Call it after the changes are committed here. All of them belong to one queue.
    [[nodiscard]] runtime::Task<Status> await_standby(std::vector<kafka::Change> changes);
    [[nodiscard]] runtime::Task<kafka::PendingChanges> poll(kafka::ChangePoll poll);
    [[nodiscard]] Duration stalled_for();
    // Call it when the broker has its metadata.
    void start() { is_started_ = true; }
    // Call it for each new image, and when the broker stops.
    void wake() { changed_.notify_all(); }

 private:
    struct Queue {
        std::map<kafka::Change, std::int64_t> pending;  // with the number of its last ticket
        std::int64_t issued = 0;
        std::int64_t confirmed = 0;
        Instant progressed;
    };
    [[nodiscard]] StandbyPolicy policy_of(const std::string& topic);
    // Also forgets the changes that no longer wait.
    StandbyPolicy::Mode follow_mode();

    Services& services_;
    const PairConfig& config_;
    PublishedView<SyncTable> table_{services_.metadata};
    bool is_started_ = false;
    std::int64_t process_ = 0;  // drawn for the first poll
    Queue topics_;
    Queue offsets_;
    runtime::Event changed_;
};

}  // namespace sealane::broker
