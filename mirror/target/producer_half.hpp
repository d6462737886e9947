#pragma once
// ProducerHalf: the side of a link that writes the target cluster, and drives the link: it connects
// to the consumer half, registers the link at the target, has topics followed, and tells the
// consumer half what to read from where. Everything durable about the link lives at the target.

#include "mirror/ledger/gap_ledger.hpp"
#include "mirror/link/cluster_watch.hpp"
#include "mirror/link/link_trend.hpp"
#include "mirror/link/link_verdict.hpp"
#include "mirror/target/appender.hpp"
#include "mirror/target/barrier_watch.hpp"
#include "mirror/target/change_confirmer.hpp"
#include "mirror/target/confirmer.hpp"
#include "mirror/target/failover_watch.hpp"
#include "mirror/target/gap_exchange.hpp"
#include "mirror/target/group_keeper.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/target/link_seat.hpp"
#include "mirror/target/link_worker.hpp"
#include "mirror/target/position_keeper.hpp"
#include "mirror/target/progress_keeper.hpp"
#include "mirror/target/record_intake.hpp"
#include "mirror/target/rights_keeper.hpp"
#include "mirror/target/schema_importer.hpp"
#include "mirror/target/share_keeper.hpp"
#include "mirror/target/source_choice.hpp"
#include "mirror/target/target_pair.hpp"
#include "mirror/target/topic_keeper.hpp"
#include "mirror/target/unattended_rejoin.hpp"
#include "mirror/target/view_relay.hpp"
#include "mirror/transport/offers.hpp"

namespace sealane::mirror {

class ProducerHalf {
 public:
    ProducerHalf(HalfContext context, GapLedger& ledger);
    ProducerHalf(const ProducerHalf&) = delete;
    ProducerHalf& operator=(const ProducerHalf&) = delete;

    // Adds the warnings of the whole process to a status before it is stored at the target.
    using AddWarnings = std::function<void(LinkStatus&)>;
    void start(const AddWarnings& add_warnings);
    [[nodiscard]] runtime::Task<void> stop();
    // Begins no further transaction at Apache Kafka. Call it for all links before the first
    // leave(), so that their timeouts run together.
    void prepare_to_leave();
    // Waits for an open transaction. Then another mirror of the link may take over.
    [[nodiscard]] runtime::Task<void> leave();
    [[nodiscard]] OfferedStreams& offers() { return offers_; }
    [[nodiscard]] const ProgressKeeper& progress() const { return progress_; }
    void set_bandwidth(std::int64_t limit);
    [[nodiscard]] LinkStatus status() const;

 private:
    // Connects again and again, each time with a new session.
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] runtime::Task<Status> run_session();
    void forget_session_reports();
    void on_joined();
    // Registers an aggregate link, which may have been renewed since the last session.
    [[nodiscard]] runtime::Task<Status> register_aggregate();
    [[nodiscard]] bool stands_by() const { return seat_ != nullptr && !seat_->taken(); }
    // Until this mirror is to carry; then the halves meet anew.
    [[nodiscard]] runtime::Task<Status> stand_by(FrameStream& stream, runtime::TaskGroup& session);
    // The same without a connection, which would replace that of the active mirror.
    [[nodiscard]] runtime::Task<Status> stand_by_apart();
    [[nodiscard]] Status become_active();
    // These three are in producer_seat.cpp.
    void announce_source();
    [[nodiscard]] runtime::Task<void> learn_stored_source();
    // Why this mirror is no standby for the active one. It is empty if no reason is known.
    [[nodiscard]] std::string source_conflict() const;
    [[nodiscard]] runtime::Task<Result<Meeting>> meet(Instant deadline);
    [[nodiscard]] runtime::Task<Status> greet(FrameStream& stream);
    [[nodiscard]] runtime::Task<Status> register_target();
    [[nodiscard]] runtime::Task<Status> register_link();
    [[nodiscard]] runtime::Task<void> relay_only_views(FrameStream& stream);
    // In producer_targets.cpp. take_role() succeeds only when this session is to append.
    [[nodiscard]] runtime::Task<Status> check_target_pair();
    [[nodiscard]] runtime::Task<Status> take_role(FrameStream& stream, runtime::TaskGroup& session);
    [[nodiscard]] runtime::Task<void> role_loop(
        TargetRole role, PairWord state, runtime::TaskGroup& session
    );
    [[nodiscard]] runtime::Task<Status> idle(FrameStream& stream, runtime::TaskGroup& session);
    // The same for a target that serves no mirror API.
    [[nodiscard]] runtime::Task<Status> register_foreign_target();
    [[nodiscard]] runtime::Task<Status> join_foreign_target();
    [[nodiscard]] runtime::Task<void> follow_foreign_target();
    [[nodiscard]] runtime::Task<Status> prepare_kafka_standby();
    [[nodiscard]] runtime::Task<void> kafka_roles_loop();
    [[nodiscard]] runtime::Task<void> report_loop(AddWarnings add_warnings);
    void take_order();
    [[nodiscard]] runtime::Task<Result<bool>> began_foreign();
    void take_target(const std::string& cluster_id, bool foreign);
    [[nodiscard]] runtime::Task<Status> read_loop();
    [[nodiscard]] Status take(const Frame& frame);
    void hear_farewell(const Farewell& told);
    void hear_of_source(const SourceContact& told);
    [[nodiscard]] runtime::Task<void> control_loop(runtime::TaskGroup& session);
    [[nodiscard]] runtime::Task<void> ping_loop(runtime::TaskGroup& session);
    void watch_other_members(runtime::TaskGroup& session);
    [[nodiscard]] runtime::Task<void> group_loop(runtime::TaskGroup& session);
    [[nodiscard]] runtime::Task<void> follow_link_state();
    // Resumed or unpinned: what was stopped may go on.
    void look_at_all_again();
    void follow_authority(const kafka::MirrorLinksResponse::Link& link);
    // Tells a rebuilt source of the takeover that its predecessor saw, if there was one.
    [[nodiscard]] runtime::Task<void> repeat_takeover();
    void ping(LeaseWord lease = {});
    // In producer_leases.cpp.
    void hear_lease_question(std::int64_t round);
    [[nodiscard]] runtime::Task<void> promise_loop(runtime::TaskGroup& session);
    // Of a source that has ended for a planned move.
    [[nodiscard]] bool has_everything() const;
    [[nodiscard]] runtime::Task<bool> target_has_everything();
    [[nodiscard]] bool has_applied_trims(const TargetPositions& found);
    [[nodiscard]] runtime::Task<bool> answer_farewell(std::int8_t operation);
    [[nodiscard]] runtime::Task<bool> end_switchover();
    [[nodiscard]] bool is_overruled() const;
    [[nodiscard]] runtime::Task<void> close_target();
    // For status(), in producer_status.cpp.
    [[nodiscard]] LinkFacts facts(Instant now) const;
    void add_contacts(LinkStatus& status, const LinkFacts& facts, Instant now) const;
    void add_standby_role(LinkStatus& status) const;
    void add_bandwidth(LinkStatus& status) const;
    void sample_trend();
    void add_trend(LinkStatus& status) const;
    void add_omissions(LinkStatus& status, Instant now) const;
    void add_notices(LinkStatus& status, Instant now) const;
    void add_topics(LinkStatus& status) const;
    void add_partitions(LinkStatus& status, Instant now) const;
    [[nodiscard]] LagStatus lag_of(const LinkStatus& status, const LinkFacts& facts, Instant now)
        const;

    GapLedger& ledger_;
    runtime::Log log_;
    runtime::TaskGroup tasks_;
    LinkBoard board_;
    ClusterWatch target_;
    std::unique_ptr<LinkSeat> seat_;  // null: this mirror is the only one
    bool takes_over_ = false;         // the session ended for a change of role, not for an error
    Instant leaves_by_;               // set by prepare_to_leave()
    std::unique_ptr<ForeignTarget> foreign_;
    TopicKeeper topics_;
    GroupKeeper groups_;
    RightsKeeper rights_;
    ViewRelay views_{board_.context, tasks_};
    FailoverWatch failover_{board_.context};
    Confirmer confirmer_{board_};
    BarrierWatch barriers_{board_};
    GapExchange gaps_{board_, ledger_};
    ProgressKeeper progress_{board_, ledger_, gaps_};
    OfferedStreams offers_{
        board_.world(), tasks_, keepalive_interval(board_.context.half.has_intermittent_peer)
    };
    UnattendedRejoin rejoin_{board_, failover_};
    ChangeConfirmer changes_{board_, topics_, groups_, confirmer_};
    std::optional<SchemaImporter> importer_;  // with `schemas: import`
    SourceChoice sources_;
    std::optional<TargetPair> targets_;  // when the link's target is a pair
    std::int32_t period_ = 0;       // the pair's reign in which this half appends; 0: it does not
    bool began_elsewhere_ = false;  // the link has run at the other cluster of that pair
    std::vector<kafka::MirrorLinkTopic> lost_topics_;    // as in the last Welcome
    std::vector<kafka::MirrorLinkTopic> copied_topics_;  // likewise
    std::string registered_source_id_;      // of an aggregate link, in the last session
    std::int32_t reign_ = 0;                // of the cluster of a pair that is read; 0: it is none
    std::int32_t authority_at_source_ = 0;  // as the source knew it when the halves met
    kafka::TopicScope scope_;               // as the consumer half reported it
    std::string trouble_;                   // why there is no session, empty when there is one
    bool refused_ = false;                  // by the target or the other half, and not only for now
    bool met_other_source_ = false;         // the last session ended at another source cluster
    bool was_refused_ = false;  // the last session; it counts while the next one is tried
    std::string notice_;        // what the other half does otherwise, although the link runs
    LinkChange changed_;        // of the link's state, the last one
    // What a broker says that is behind the others counts when the next answer says it too.
    bool link_was_missing_ = false;
    bool link_was_older_ = false;
    Instant began_;
    std::optional<Instant> apart_since_;
    std::optional<Contact> source_;  // as the consumer half told it last
    std::string source_name_;
    Instant source_told_;
    std::vector<std::string> unreadable_;      // as in Ping
    std::string expiring_certificate_;         // as in Ping
    std::vector<std::string> missing_fields_;  // as in Ping
    std::vector<std::string> rule_warnings_;   // as in Ping
    LastingError fence_error_;                 // of a Kafka standby with fence: acls
    bool is_withheld_ = false;            // `notice_` is about something that this side asks for
    std::optional<Bandwidth> bandwidth_;  // as the source side reported it in this session
    Duration slow_heartbeat_{0};          // as in the last Welcome
    LinkTrend trend_;                     // of this session
    AuthorityWord authority_;             // as the target has it
    Farewell farewell_;                   // of the source
    Instant farewell_told_;
    std::pair<std::int32_t, Instant> trims_awaited_;  // in which switchover, and since when
    std::int64_t lease_round_ = 0;        // that the source has asked for last; 0: it is answered
    bool authority_is_sent_ = false;      // in this session, since it last changed
    std::optional<RecordIntake> intake_;  // of the present session
    // With several mirrors: what this one does while it leads, and while it does not.
    std::optional<ShareKeeper> shares_;
    std::optional<LinkWorker> worker_;
    // For a standby mirror: the source cluster that the target has stored for the link.
    std::string stored_source_;
};

}  // namespace sealane::mirror
