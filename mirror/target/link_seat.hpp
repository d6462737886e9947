#pragma once
// LinkSeat: this mirror's membership in the group of a link's mirrors at the target. The group's
// leader runs the link until it leaves or falls silent, and may give the others shares of the
// partitions. It saves work only: records arrive once, whichever mirrors replicate them.

#include "common/client/cluster_client.hpp"
#include "common/client/group_membership.hpp"
#include "common/runtime/event.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/config/mirror_config.hpp"
#include "mirror/link/link_shares.hpp"

#include <optional>
#include <string>

namespace sealane::mirror {

class LinkSeat {
 public:
    // `changed` is notified after every rebalance.
    LinkSeat(client::ClusterClient& cluster, const HalfConfig& half, runtime::Event& changed);

    // Stays a member until the group of tasks stops.
    [[nodiscard]] runtime::Task<void> loop(runtime::TaskGroup& tasks);
    // Makes room for another one at once; without it the others wait for the silence.
    [[nodiscard]] runtime::Task<void> leave();

    // Who has it keeps it until the coordinator names another one.
    [[nodiscard]] bool taken() const { return taken_; }
    // Why it is not known who has it.
    [[nodiscard]] const std::optional<Error>& trouble() const { return trouble_; }

    // Counts the rebalances that this member has completed.
    [[nodiscard]] std::int64_t rounds() const { return rounds_; }
    // Whether the coordinator has confirmed the last rebalance lately. Shares hold only so long.
    [[nodiscard]] bool is_current() const;
    void request_rebalance() { wants_rebalance_ = true; }

    // Names this mirror's source cluster to the others, which causes a rebalance if it is new.
    // Members that make offers do not call it.
    void announce_source(const std::string& cluster_id);
    [[nodiscard]] const std::string& source() const { return source_; }
    // It is empty if the leader is an earlier version, or has not reached its source.
    [[nodiscard]] const std::string& leaders_source() const { return leaders_source_; }
    // The target refuses this leader's source, so it steps down if a member may read another one.
    void yield_to_other_source() { steps_down_ = steps_down_ || (taken_ && has_other_source_); }

    // For the leader. `divide` is called during each rebalance.
    void divide_with(std::function<WorkerShares(const WorkerOffers&)> divide) {
        divide_ = std::move(divide);
    }
    [[nodiscard]] std::size_t members() const { return members_; }
    // Leaves the group for one session, so that another member becomes the leader.
    void step_down() { steps_down_ = true; }
    [[nodiscard]] const WorkerOffers& offers() const { return offers_; }
    [[nodiscard]] const WorkerShares& shares() const { return shares_; }

    // For the others. A changed offer causes a rebalance.
    void offer(WorkerOffer offer);
    [[nodiscard]] const std::optional<WorkerShare>& share() const { return share_; }

 private:
    using Reaction = client::GroupMembership::Reaction;
    [[nodiscard]] runtime::Task<Status> join();
    [[nodiscard]] runtime::Task<Status> sync(kafka::JoinGroupResponse joined);
    [[nodiscard]] runtime::Task<Status> beat();
    [[nodiscard]] runtime::Task<void> leave_group();
    [[nodiscard]] Status react(ErrorCode code);

    client::ClusterClient& cluster_;
    // A broker responds in order, so a waiting join would block the heartbeats of other links.
    client::Lane lane_;
    std::string group_;
    runtime::Event& changed_;
    Duration session_timeout_;
    client::GroupMembership membership_;
    std::optional<Error> trouble_;
    bool taken_ = false;
    bool left_ = false;
    bool wants_rebalance_ = false;
    bool steps_down_ = false;
    std::int64_t rounds_ = 0;
    Instant confirmed_at_;
    std::function<WorkerShares(const WorkerOffers&)> divide_;
    std::size_t members_ = 0;
    std::string source_;
    std::string leaders_source_;
    bool has_other_source_ = false;
    WorkerOffers offers_;
    WorkerShares shares_;
    std::optional<WorkerOffer> offer_;
    std::optional<WorkerShare> share_;
};

}  // namespace sealane::mirror
