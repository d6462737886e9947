#pragma once
// LinkWorker: what a mirror does for a link that another mirror leads. It replicates the partitions
// of its share over a session of its own, and decides nothing: a partition that stops or stalls
// here is declined, and goes back to the leader.

#include "mirror/ledger/gap_ledger.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/target/confirmer.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/link_seat.hpp"
#include "mirror/target/record_intake.hpp"

namespace sealane::mirror {

class LinkWorker {
 public:
    // `rebalanced` is the event that `seat` notifies. The ledger is never written.
    LinkWorker(HalfContext context, GapLedger& ledger, LinkSeat& seat, runtime::Event& rebalanced);

    void start(runtime::TaskGroup& tasks);
    // These two concern a share at Apache Kafka, as in ProducerHalf::leave().
    void prepare_to_leave() { board_.is_leaving = true; }
    [[nodiscard]] runtime::Task<void> await_transaction(Instant deadline);
    // Adds what this mirror replicates, or why it cannot.
    [[nodiscard]] std::int64_t line_bytes() const { return board_.line.bytes; }
    void add_to(LinkStatus& status) const;

 private:
    [[nodiscard]] runtime::Task<void> run(runtime::TaskGroup& tasks);
    [[nodiscard]] runtime::Task<Status> run_session(runtime::TaskGroup& tasks, std::size_t turn);
    [[nodiscard]] runtime::Task<Status> greet(RecordIntake& intake);
    [[nodiscard]] runtime::Task<Status> read_link();
    // For an aggregate link into Apache Kafka, which is not registered there.
    [[nodiscard]] runtime::Task<Status> read_notes();
    [[nodiscard]] runtime::Task<void> link_loop(runtime::TaskGroup& session);
    [[nodiscard]] runtime::Task<void> share_loop(runtime::TaskGroup& session);
    // Ends the session when the source's mirror that the leader has chosen accepts calls again.
    [[nodiscard]] runtime::Task<void> return_loop(runtime::TaskGroup& session, std::size_t turn);
    [[nodiscard]] bool is_ready() const;
    // Passes the share's grant to a foreign target. False: this mirror may not write there now.
    [[nodiscard]] bool apply_grant();
    void apply_share();
    // False: this mirror cannot replicate the partition yet.
    [[nodiscard]] bool add_copy(
        const kafka::MirrorLinkTopic& topic, PartitionId partition, bool compacts
    );
    void drop_copies_except(const std::set<kafka::SyncPartition>& kept);
    void renew_offer();

    LinkBoard board_;
    GapLedger& ledger_;
    LinkSeat& seat_;
    runtime::Event& rebalanced_;
    NameFilter topics_{board_.context.half.topics_include, board_.context.half.topics_exclude};
    Confirmer confirmer_{board_};
    std::optional<ForeignTarget> foreign_;  // during a session with such a target
    Instant rests_until_;                   // after it has failed to write there
    std::size_t detours_ = 0;               // how many of the source's mirrors were passed over
    std::optional<Meeting> returned_;       // the connection that return_loop() has opened
    bool is_connected_ = false;  // to a source side that reaches its cluster and has no limit
    Instant link_read_at_;
    std::map<kafka::SyncPartition, Instant> declined_;  // until when
    LagGauge::Carried copied_before_;                   // by copies that were dropped
    std::string trouble_;
};

}  // namespace sealane::mirror
