#pragma once
// RecordFeed: one channel of a source session. It reads the partitions that it is assigned, and
// sends their records as far as the credit, the bandwidth limit and its connections allow.

#include "common/client/backoff.hpp"
#include "common/client/consumer.hpp"
#include "common/client/log_extents.hpp"
#include "common/kafka/records/connect_offsets.hpp"
#include "common/link/range_reader.hpp"
#include "common/masking/field_survey.hpp"
#include "common/masking/link_transforms.hpp"
#include "common/masking/rule_warnings.hpp"
#include "mirror/link/fair_queue.hpp"
#include "mirror/link/leader_session.hpp"
#include "mirror/link/line_pace.hpp"
#include "mirror/link/rate_limiter.hpp"
#include "mirror/link/send_window.hpp"
#include "mirror/source/barrier_sender.hpp"
#include "mirror/source/record_gate.hpp"
#include "mirror/source/schema_sender.hpp"
#include "mirror/source/source_hold.hpp"
#include "mirror/source/source_pair.hpp"
#include "mirror/transport/stripes.hpp"

#include <map>
#include <optional>
#include <set>

namespace sealane::mirror {

[[nodiscard]] Stopped stopped(
    Cause cause, std::string detail, Offset position, Offset resume = kNoOffset
);
// A refusal that no other question changes: rights, a format that is no longer stored.
[[nodiscard]] bool refuses_for_good(ErrorCode code);

// What a session shares with its feeds.
struct FeedSession {
    runtime::TaskGroup& tasks;  // stopping them ends the session
    SourceHold& hold;
    std::optional<SourcePair>& pair;
    const bool& has_pair_logs;
    std::function<Status()> check_source_id;
    std::function<std::int64_t()> bandwidth_limit;
    std::function<void()> on_truncation;  // the source has lost records that were replicated
    bool is_worker = false;
    LinePace::Receipts receipts = LinePace::Receipts::kNone;
    std::size_t most_kept_bytes = kMostKeptBytes;
};

class RecordFeed {
 public:
    // What this feed sends also counts against the bandwidth limit of `yielding`, if that is set.
    RecordFeed(HalfContext& context, FeedSession session, RecordFeed* yielding);

    // Call it before start(), if the target side knows barriers.
    void use_barriers(BarrierSender::Source source) {
        barriers_.emplace(context_.world, tasks_, std::move(source));
    }
    void start();
    // Call after the session's tasks were told to stop.
    [[nodiscard]] runtime::Task<void> stop() { return consumer_->stop(); }
    // As StripeSender::add(). The end of the session closes the stream.
    [[nodiscard]] bool add_connection(FrameStream& stream) { return out_.add(stream); }

    [[nodiscard]] Status on_credit(const Credit& credit);
    void on_barrier_reached(std::int64_t number) {
        if (barriers_) barriers_->on_reached(number);
    }
    // kMalformed: the assignments need too much memory.
    [[nodiscard]] Status assign(const Assign& what);
    [[nodiscard]] static std::size_t memory_for(const Assign& what);
    [[nodiscard]] Status check_memory() const { return out_.check_memory(); }
    void unassign(std::int64_t assignment);
    void note_carried(const std::vector<CarriedTo>& carried);

    [[nodiscard]] const std::map<std::int64_t, TopicPartition>& assignments() const {
        return by_assignment_;
    }
    // 0 unless the partition is being read.
    [[nodiscard]] std::int64_t assignment_of(const TopicPartition& partition) const;
    [[nodiscard]] std::optional<Offset> end(const TopicPartition& partition, Instant since) const {
        return consumer_->end(partition, since);
    }
    [[nodiscard]] bool is_throttled() const { return limiter_.is_throttled(context_.world.now()); }
    // Whether a partition that gets nothing is only waiting for its turn.
    [[nodiscard]] bool is_congested() const;
    [[nodiscard]] std::int64_t credit() const { return window_.credit(); }
    [[nodiscard]] std::int64_t sent_bytes() const { return sent_bytes_; }
    [[nodiscard]] std::set<std::string> missing_fields() const {
        return survey_ ? survey_->missing_fields() : std::set<std::string>{};
    }
    [[nodiscard]] const masking::RuleWarnings& rule_warnings() const { return rule_warnings_; }

 private:
    struct Assigned {
        explicit Assigned(Assign assign) : what(std::move(assign)) {}
        Assign what;  // with the position that it has reached
        bool started = false;
        bool told = false;       // the peer knows where it started
        bool forked = false;     // and that this is before the offset that was asked for
        int failures = 0;        // of fetches, since there was data
        client::StartAt unsent;  // once it has started: the first record that has not been sent
        bool paused = false;     // it is not fetched, for the sake of other partitions
        bool had_turn = false;   // it was fetched in this round of its topic's partitions
                                 // Until it has started.
        bool asked = false;      // where its log begins and ends
        Instant not_before;
        client::Backoff backoff{std::chrono::milliseconds(100), std::chrono::seconds(5)};
        std::optional<Instant> unknown_since;  // the topic
        std::string trouble;                   // as it was logged last
        std::set<schemas::UsedId> sent_schemas;
        std::optional<RecordGate> gate;  // if the topic has record rules
        LeaderSession leader;            // in which the mark was checked
        std::optional<Instant> leader_lost_at;
        kafka::ConnectOffsetDetector detector;
        Offset released_to{0};  // a barrier was reached for the records below it
    };
    // Starts reading when log start, end and topic id are known and right (source_assignments.cpp).
    [[nodiscard]] runtime::Task<void> begin_loop();
    [[nodiscard]] runtime::Task<void> find_logs(std::vector<Assign> due);
    [[nodiscard]] bool is_same_topic(Assigned& assigned);
    [[nodiscard]] runtime::Task<void> begin_at(BrokerId leader, std::vector<Assign> led);
    [[nodiscard]] std::optional<client::StartAt> unknown_place(
        const Assign& what, const client::LogExtent& log
    ) const;
    // These are in source_marks.cpp.
    struct MarkCheck {
        LeaderSession session;
        bool is_contradicted = false;
        kafka::RecordSample last_record;  // as in Started
        RunInProgress run;                // likewise
    };
    [[nodiscard]] runtime::Task<Result<MarkCheck>> check_mark(
        Assign what, Result<client::LogExtent> log
    );
    [[nodiscard]] runtime::Task<std::vector<Result<MarkCheck>>> check_marks(
        std::vector<Assign> led, const std::map<TopicPartition, Result<client::LogExtent>>& logs
    );
    // Adds the run that holds the offset.
    [[nodiscard]] runtime::Task<void> add_run_in_progress(
        TopicPartition partition, Offset from, Result<MarkCheck>& check
    );
    [[nodiscard]] bool needs_recheck(const TopicPartition& partition, const Assigned& assigned)
        const;
    void queue_recheck(const TopicPartition& partition, const Assigned& assigned);
    void recheck_idle_partitions();

    void begin_reading(
        Assigned& assigned, const client::LogExtent& log, Offset place, const MarkCheck& mark
    );
    [[nodiscard]] bool begins_in_common(Assigned& assigned, const client::LogExtent& log);
    void begin_later(Assigned& assigned, const Error& why);
    // The data path (source_records.cpp).
    struct Fetched {
        client::FetchedPartition data;
        std::int64_t assignment = 0;
        Result<std::vector<Offset>> aborted;
        std::size_t sent_batches = 0;
        bool is_recheck = false;               // it has no records, and starts the assignment again
        std::size_t transformed_batches = 0;   // under record rules, only these may be sent
        std::vector<Offset> unannounced = {};  // as in Data
    };
    [[nodiscard]] std::unique_ptr<client::Consumer> make_consumer() const;
    [[nodiscard]] runtime::Task<void> poll_loop();
    [[nodiscard]] runtime::Task<void> change_limit();
    // Applies the line's present pace to fetches, connections and the bandwidth limit.
    void follow_pace();
    void charge_limit(std::int64_t bytes);
    // Takes everything that has been fetched, as far as the backlog has room.
    [[nodiscard]] runtime::Task<void> fill_backlog();
    // False: nothing was added to the backlog.
    [[nodiscard]] runtime::Task<bool> fetch_until(Instant deadline);
    [[nodiscard]] runtime::Task<void> drop_backlog_unless_primary();
    void steer_fetches(const std::string& topic);
    // Returns the bytes sent; 0: nothing of `fetched` is to be sent any more.
    [[nodiscard]] runtime::Task<std::int64_t> send_frame(Fetched& fetched);
    // Adds the schemas of the next batches, up to `end`, to the frame. Returns where those end that
    // may be sent. If there are none, the assignment has ended.
    [[nodiscard]] runtime::Task<std::size_t> add_schemas(
        const Fetched& fetched, std::size_t end, Data& frame
    );
    // False: the fetch has stopped or restarted the assignment instead of bringing records.
    [[nodiscard]] bool accept_fetch(const Fetched& fetched, Assigned& assigned);
    // False: the assignment or the session has ended, and the records must not be sent.
    [[nodiscard]] runtime::Task<bool> accept_purges(const Fetched& fetched);
    // False: the records must not be sent any more.
    [[nodiscard]] runtime::Task<bool> wait_to_send(const Fetched& fetched, std::int64_t bytes);
    // The target broker of these records, if it has not been able to take them in time.
    [[nodiscard]] runtime::Task<std::optional<BrokerId>> slow_broker_of(const Fetched& fetched);
    [[nodiscard]] runtime::Task<void> wait_for_receipt();
    [[nodiscard]] runtime::Task<void> serve_backlog();
    [[nodiscard]] runtime::Task<void> serve_parked(BrokerId broker);
    void apply_pause(const TopicPartition& partition, const Assigned& assigned);
    void fetch_from_unsent(const TopicPartition& partition, Assigned& assigned);
    [[nodiscard]] Assigned* current(const Fetched& fetched) {
        return current(fetched.data.partition, fetched.assignment);
    }
    // Kafka Connect's offsets (withheld_offsets.cpp).
    struct Withheld {
        Fetched fetched;
        std::int64_t barrier = 0;  // 0: it only stays behind the earlier ones
    };
    [[nodiscard]] bool needs_barrier(const Fetched& fetched);
    void withhold(Fetched fetched);
    [[nodiscard]] std::optional<TopicPartition> find_released();
    [[nodiscard]] runtime::Task<void> serve_released(TopicPartition partition);
    // Record rules (source_rules.cpp).
    void load_rules();
    [[nodiscard]] runtime::Task<void> watch_hash_key();
    void attach_rules(Assigned& assigned);  // it may end the assignment
    // Transforms the next batches, up to `end`, and returns as add_schemas() does.
    [[nodiscard]] runtime::Task<std::size_t> apply_rules(Fetched& fetched, std::size_t end);
    // Samples the last record of the range in the form in which it may leave.
    [[nodiscard]] runtime::Task<Result<kafka::RecordSample>> sample_last(
        TopicPartition partition, Offset start, Offset end
    );
    [[nodiscard]] runtime::Task<Result<kafka::RecordSample>> sample_transformed(
        client::RangeReader& reader, const masking::RecordTransform& transform, Offset end
    );

    void begin_anew(const TopicPartition& partition);
    void look_afresh(Assigned& assigned, const Error& error, Offset from);
    void stop_assignment(std::int64_t assignment, Stopped why);
    void drop(const TopicPartition& partition);
    [[nodiscard]] Assigned* current(const TopicPartition& partition, std::int64_t assignment);

    HalfContext& context_;
    FeedSession session_;
    runtime::TaskGroup& tasks_;
    RecordFeed* yielding_;
    runtime::Log log_;
    RateLimiter limiter_;
    LinePace pace_{session_.receipts};
    std::unique_ptr<client::Consumer> consumer_;  // replaced when the limit changes
    FairQueue<Fetched> backlog_;                  // only poll_loop() changes it
    std::set<std::string> steered_topics_;        // they have exceeded their share of the backlog
    std::map<TopicPartition, Assigned> assigned_;
    std::map<std::int64_t, TopicPartition> by_assignment_;
    MemoryBudget<std::int64_t> budget_{"assignments", session_.most_kept_bytes};
    SendWindow window_;
    std::optional<SchemaSender> schemas_;                // if the link translates schema IDs
    std::optional<masking::LinkTransforms> transforms_;  // if it has record rules
    std::optional<masking::FieldSurvey> survey_;         // of the batches that they have applied to
    masking::RuleWarnings rule_warnings_;
    Instant next_rewriting_pause_;
    // What was fetched for slow target brokers. Their partitions are paused until it has been sent.
    std::map<BrokerId, std::deque<Fetched>> parked_;
    std::optional<BarrierSender> barriers_;
    std::map<TopicPartition, std::deque<Withheld>> withheld_;  // only poll_loop() changes it
    std::int64_t sent_bytes_ = 0;
    bool has_sent_ = false;  // since poll_loop() last waited for the bandwidth limit
    Instant next_recheck_;
    runtime::Event changed_;   // for assignments that have not started
    runtime::Event sendable_;  // for records that wait for credit or for a connection
    StripeSender out_{sendable_};
};

}  // namespace sealane::mirror
