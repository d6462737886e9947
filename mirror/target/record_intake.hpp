#pragma once
// RecordIntake: the receiving end of one session's channels. It opens their data connections,
// passes what arrives to the partitions' copies, and returns the credit.

#include "mirror/target/link_board.hpp"
#include "mirror/target/restore_check.hpp"
#include "mirror/target/rule_watch.hpp"
#include "mirror/target/schema_importer.hpp"
#include "mirror/target/schema_translator.hpp"
#include "mirror/target/schema_watch.hpp"
#include "mirror/target/tombstone_watch.hpp"
#include "mirror/transport/report_changes.hpp"
#include "mirror/transport/stripes.hpp"

#include <deque>
#include <functional>

namespace sealane::mirror {

class RecordIntake {
 public:
    // Called when the source side finds that a topic was recreated.
    using OnRecreated = std::function<void(const std::string& topic, const std::string& detail)>;

    // `socket` and `turn` name the mirror that the session's control connection leads to.
    RecordIntake(
        LinkBoard& board,
        runtime::TaskGroup& session,
        runtime::Endpoint socket,
        std::size_t turn,
        OnRecreated on_recreated
    )
        : board_(board),
          session_(session),
          socket_(std::move(socket)),
          turn_(turn),
          on_recreated_(std::move(on_recreated)) {}

    // It fails if the source side lacks the record rules that this side expects.
    [[nodiscard]] Status on_welcome(const Hello& hello, const Welcome& welcome);
    // The leading mirror calls this before start().
    [[nodiscard]] runtime::Task<Status> watch_tombstones();
    // It calls this too if the link imports schemas. Records then wait for theirs.
    void hold_for(SchemaImporter& importer) { importer_ = &importer; }
    void start();
    // The next frame of the control connection that is not about records or log ends. A Topics
    // frame is returned whole. It also fails when a data connection does.
    [[nodiscard]] runtime::Task<Result<Frame>> read();
    [[nodiscard]] Status take_schema_ids(const std::vector<schemas::IdMeaning>& changes) {
        return schema_watch_ ? schema_watch_->take(changes) : Status{};
    }
    [[nodiscard]] const std::optional<SchemaWatch>& schema_watch() const { return schema_watch_; }

 private:
    struct Channel {
        std::int8_t number = kMainChannel;
        StripeReceiver order;
        std::int64_t received_bytes = 0;
        std::int64_t receipt = 0;  // as sent last
        std::int32_t connections = 0;
    };
    void open_connections(Channel& channel, std::int32_t count);
    [[nodiscard]] runtime::Task<void> run_connection(Channel& channel, bool is_first);
    [[nodiscard]] runtime::Task<Status> receive(Channel& channel, FrameStream& stream);
    void note_received(Channel& channel, const Data& data);
    void end_session(const Error& why);
    // Ends the session if the source side has sent more than it may.
    void check_memory();
    // False: the frame is of another kind.
    bool take(const Frame& frame);
    // Keeps the frame for deferred_loop() if it, or an earlier one of its assignment, needs the
    // registry or the RestoreCheck.
    [[nodiscard]] bool defer(const Frame& frame);
    void enqueue(std::int64_t assignment, Frame frame);
    // Has the registry checked for a partition that may get no records.
    void recheck_schemas(std::int64_t assignment);
    [[nodiscard]] std::vector<Started*> starts_due_for_rules();
    [[nodiscard]] runtime::Task<void> deferred_loop();
    [[nodiscard]] runtime::Task<void> check_restore(std::int64_t assignment, const Frame& frame);
    [[nodiscard]] std::set<schemas::WireId> awaited_ids(const Frame& frame);
    [[nodiscard]] config::SchemaFraming framing_of(std::int64_t assignment);
    void stop_untranslated(std::int64_t assignment, std::string why);
    void take_started(const Started& started);
    void take_data(const Data& data);
    void take_ends(const Ends& ends, bool has_waited);
    void take_stopped(const Stopped& stopped);
    [[nodiscard]] runtime::Task<void> credit_loop();
    [[nodiscard]] bool has_much_credit() const;

    LinkBoard& board_;
    runtime::TaskGroup& session_;
    runtime::Endpoint socket_;
    std::size_t turn_;
    OnRecreated on_recreated_;
    std::optional<Hello> data_hello_;  // empty: records arrive on the control connection
    bool sends_receipts_ = false;      // these two are as in Welcome
    bool has_slow_heartbeat_ = false;
    std::deque<Channel> channels_;
    std::int64_t smallest_credit_ = 0;  // of a channel
    std::vector<FrameStream*> streams_;
    std::optional<Error> failure_;
    ReportDecoder reports_;
    RestoreCheck restores_{board_};
    RuleWatch rules_{board_};
    std::optional<TombstoneWatch> tombstones_;    // if the source lacks a hold
    std::optional<SchemaTranslator> translator_;  // if the link translates schema IDs
    std::optional<SchemaWatch> schema_watch_;     // if the target declares a registry
    SchemaImporter* importer_ = nullptr;          // with `schemas: import`
    struct Deferred {
        Frame frame;
        std::int64_t bytes = 0;
    };
    std::map<std::int64_t, std::deque<Deferred>> deferred_;  // by assignment
    std::int64_t deferred_bytes_ = 0;
    std::int64_t used_credit_ = 0;  // of all channels
};

}  // namespace sealane::mirror
