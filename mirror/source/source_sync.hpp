#pragma once
// SourceSync: the source side's part in synchronous replication. It brings the standby's
// confirmations to the leaders, the leaders' reports to the controller, and the controller's state
// to the witness. It decides nothing, so two mirrors may do so at once. It outlives sessions,
// because the pair has to degrade while the target side is away.

#include "common/kafka/messages/pair_sync.hpp"
#include "common/runtime/event.hpp"
#include "common/runtime/task_group.hpp"
#include "mirror/link/half_context.hpp"
#include "mirror/link/handover_rule.hpp"
#include "mirror/transport/frames.hpp"

#include <functional>
#include <map>

namespace sealane::mirror {

class SourceSync {
 public:
    // `ping` sends state() to the target side, if that is connected.
    SourceSync(
        HalfContext& context,
        runtime::TaskGroup& tasks,
        HandoverRule& handover,
        std::function<void()> ping
    );

    void start();
    // The session that has sent a frame. It speaks for one cluster.
    struct Sender {
        const std::string& standby_cluster_id;
        Instant began;
        Uuid worker;  // zero for the leading mirror
    };
    void hear(const Confirmed& frame, const Sender& sender);
    void forget_worker(const Uuid& worker) {
        if (!worker.is_zero()) latest_.erase(worker);
    }
    // The default state unless this cluster is the primary.
    [[nodiscard]] const kafka::SyncState& state() const { return state_; }
    void set_change_support(std::int8_t support) { change_support_ = support; }
    // The state's number while the pair joins, and the standby lacks nothing but changes.
    [[nodiscard]] std::optional<std::int64_t> joining_number() const;
    void on_changes_joined(std::int64_t number);
    // Call it when the standby has records that this cluster has lost.
    void on_lost_records();
    // Sends the standby a new mark, so that a snapshot from before a change is recognized.
    [[nodiscard]] runtime::Task<Status> mark_change(bool is_commit);
    // Sleeps for `pause`, or less when the pair has new partitions: their writers are waiting.
    [[nodiscard]] runtime::Task<void> wait_for_topics(runtime::TaskGroup& session, Duration pause);

 private:
    using Offsets = std::map<kafka::SyncPartition, kafka::Confirmation>;
    struct Outbox {
        Offsets fresh;
        Offsets repeats;  // they can only raise what the leader has
        bool is_sending = false;
    };
    [[nodiscard]] kafka::SyncTerms terms() const;
    [[nodiscard]] runtime::Task<void> end_sync();
    [[nodiscard]] runtime::Task<void> round_loop();
    void adopt(const kafka::SyncState& state);
    [[nodiscard]] runtime::Task<void> report_lost_records();
    [[nodiscard]] runtime::Task<std::vector<kafka::SyncReport>> collect_reports();
    [[nodiscard]] runtime::Task<void> ask_broker(
        BrokerId broker, std::vector<kafka::SyncReport>& reports
    );
    [[nodiscard]] runtime::Task<void> note_loop();
    void take_offsets(const Confirmed& frame, Offsets& latest);
    void flush(BrokerId broker);
    [[nodiscard]] runtime::Task<void> deliver_to(BrokerId broker);

    HalfContext& context_;
    runtime::TaskGroup& tasks_;
    HandoverRule& handover_;
    std::function<void()> ping_;
    runtime::Event changed_;  // the state or the receipt
    client::Lane confirm_lane_;
    client::Lane report_lane_;
    kafka::SyncState state_;
    bool has_only_stalled_ = false;  // since the pair was last in sync
    kafka::SyncReceipt receipt_;
    std::int8_t change_support_ = kafka::kChangesUnknown;
    std::int64_t records_joined_ = -1;  // these two are numbers of the state
    std::int64_t changes_joined_ = -1;
    std::int32_t partitions_ = 0;
    Instant lists_topics_until_;
    bool has_lost_records_ = false;
    std::int64_t standby_mark_ = 0;
    Instant next_commit_mark_;

    std::string standby_cluster_id_;  // with `epoch_`, whose confirmations `latest_` holds
    Instant newest_session_;          // when the last session of that standby began
    std::int32_t epoch_ = 0;
    Instant standby_heard_;
    std::map<Uuid, Offsets> latest_;  // by worker
    std::map<BrokerId, Outbox> outboxes_;
};

}  // namespace sealane::mirror
