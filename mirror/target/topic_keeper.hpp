#pragma once
// TopicKeeper: makes the target's topics follow the source's: pins source topic ids in the link,
// creates topics and partitions, carries settings, and notices what was deleted or made anew on
// either side. Every few rounds it compares with what the target has, whoever changed that. Trouble
// with one topic stops that topic only.

#include "common/client/admin.hpp"
#include "common/link/former_links.hpp"
#include "mirror/link/link_graph.hpp"
#include "mirror/link/link_status.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/link/topic_settings.hpp"
#include "mirror/target/link_board.hpp"
#include "mirror/target/local_records.hpp"
#include "mirror/target/other_sources.hpp"

#include <set>

namespace sealane::mirror {

class TopicKeeper {
 public:
    explicit TopicKeeper(LinkBoard& board);

    // What the consumer half told last.
    void on_topics(Topics topics);
    // The source's topic has no id, and is not the one that was carried.
    void on_made_again(const std::string& source, std::string detail);
    // Brings the target in line with it; again at the next call where that failed.
    [[nodiscard]] runtime::Task<void> follow();
    // Something changed that the consumer half does not tell: the link, or the target.
    void look_again() { fresh_ = told_.has_value(); }
    // Nothing is followed until the consumer half reports its topics again.
    void forget_report() { told_.reset(); }
    // Forgets a topic of the source's old primary that the new primary never got.
    void forget_lost(const std::string& source);
    [[nodiscard]] bool has_work() const;
    // Whether a report has arrived that follow() should apply at once, while it is current.
    [[nodiscard]] bool has_new_report() const { return report_is_new_ || is_awaited_; }
    // Succeeds if the target has the changed topics as they were last reported. Otherwise the next
    // round begins at once.
    [[nodiscard]] Status confirm(const Changes& frame);
    // Whether the last report of the consumer half has been applied, as far as it can be.
    [[nodiscard]] bool is_settled() const { return !fresh_ && !following_; }
    [[nodiscard]] bool are_told() const { return told_.has_value(); }
    // Whether the round in progress, or a paused link, has yet to reach a topic of that report.
    [[nodiscard]] bool has_unstarted_topics() const;
    // Whether a topic was stopped because its id is not the one that the target knows.
    [[nodiscard]] bool has_recreated() const;
    // The topics that the source has created, recreated or grown, and that a replica link cannot
    // follow now, as while it is paused. A failover has to know that the target lacks them.
    [[nodiscard]] std::map<std::string, TopicStatus> unapplied_changes() const;
    // When the last round began, or else when this keeper was made.
    [[nodiscard]] Instant followed_at() const { return followed_at_; }
    // Why there is nothing to carry although the source has topics; empty: there is.
    [[nodiscard]] std::string nothing_fits() const;
    // Why topics cannot be bound to the link; empty: they can.
    [[nodiscard]] const std::string& trouble() const { return trouble_; }

 private:
    [[nodiscard]] runtime::Task<Status> list_targets(const Topics& told, bool is_routine);
    [[nodiscard]] runtime::Task<void> follow_once(bool report_is_new);
    [[nodiscard]] bool has_applied(const Topics::Topic& topic) const;
    [[nodiscard]] bool has_applied_deletion(const std::string& topic, bool is_certain);
    void keep_to_first_topics(Topics& topics);
    // These four are in topic_direction.cpp.
    [[nodiscard]] std::set<std::string> pinned_topics() const;
    void find_direction(const Topics& told);
    // Removes from `told` the topics whose primary is the target.
    void hold_back(Topics& told);
    [[nodiscard]] runtime::Task<Status> find_moved_topics();
    [[nodiscard]] runtime::Task<void> report_standby();
    [[nodiscard]] std::string target_of(const std::string& source) const;
    // What the source had when the link began, from its notes, or written there now. False: it is
    // not known yet.
    [[nodiscard]] runtime::Task<Result<bool>> learn_beginning(const Topics& told);
    void note_gone(const Topics& told);
    // Topics that neither side has any more are no trouble: the link lets go of them.
    [[nodiscard]] runtime::Task<void> forget_gone(const Topics& told);
    void forget_topic(const std::string& source);
    // These five are in topic_renewal.cpp, and concern aggregate links.
    // Forgets the deleted topics that an operator has unpinned.
    void forget_released(const Topics& told);
    // The last report before a renewal may be older than the restore, so the renewal also covers
    // the next one.
    void note_renewed_partitions(const Topics& told);
    // Forgets the partitions that a renewed topic lacks. False while they have appends in flight.
    [[nodiscard]] bool forget_lost_partitions(const Topics::Topic& topic);
    [[nodiscard]] runtime::Task<Status> find_former_links(const std::vector<Topics::Topic>& wanted);
    // Stops a topic that was replicated into Apache Kafka under another link name.
    [[nodiscard]] bool stop_if_renamed(CarriedTopic& topic);
    // Target topics that were deleted, or deleted and made again, since the last look.
    void note_remade();
    // Whoever deletes a topic on both sides does not want its copy back: a missing one is made
    // again only when the source has told of the topic since.
    [[nodiscard]] bool is_still_wanted(CarriedTopic& topic) const;
    // Until then nothing is done for it. That also holds for a pinned topic that this mirror has
    // not seen at the target, as after a restart or a rejoin.
    [[nodiscard]] bool is_in_doubt(const Topics::Topic& topic);
    // Removes from `told` the topics whose copies must not be created in this round. A report may
    // list a topic that has been deleted since, so only the first round after its arrival creates
    // copies from it. Later rounds wait for the next report.
    void postpone_creation(Topics& told, bool report_is_new);
    // False also if the copy has vanished during the round, or a newer report lacks the topic.
    // A slow round leaves creation to the next report, but not twice in a row: every round is slow
    // if the target is far away.
    [[nodiscard]] bool may_create(const Topics::Topic& topic);
    [[nodiscard]] runtime::Task<Status> bind(const Topics& told);
    [[nodiscard]] runtime::Task<Status> pin(std::vector<Topics::Topic> wanted);
    // The same where the target keeps no links: what was carried tells the ids.
    void pin_here(const std::vector<Topics::Topic>& wanted);
    // Stops the topics whose IDs the source of another link has too, and takes them out of `pins`.
    [[nodiscard]] runtime::Task<Status> refuse_clones(std::vector<kafka::MirrorLinkTopic>& pins);
    // Fails, and ends the session, when links fill a target topic through the mirror API.
    [[nodiscard]] runtime::Task<Status> refuse_mapped(std::vector<Topics::Topic> topics);
    // Which of these the target has. Asked for by name, and again where one seems to be missing: a
    // listing may come from a broker that is behind.
    [[nodiscard]] runtime::Task<Result<std::vector<client::TopicInfo>>> look_up(
        std::set<std::string> targets
    );
    // These three are in topic_removal.cpp.
    [[nodiscard]] runtime::Task<void> follow_recreations(const Topics& told);
    [[nodiscard]] runtime::Task<void> follow_deletions(const Topics& told);
    [[nodiscard]] runtime::Task<std::vector<Uuid>> deleted_at_primary();
    [[nodiscard]] runtime::Task<void> set_aside(
        kafka::MirrorLinkTopic topic, std::int8_t operation
    );
    // Unbinds topics that were made again at the source and have no copy left; whether there were
    // any.
    [[nodiscard]] runtime::Task<bool> release_gone();
    [[nodiscard]] runtime::Task<Status> unpin(std::vector<std::string> topics);
    // What is known of target topics in this round, by their names.
    struct TargetsNow {
        std::map<std::string, TargetSettings> settings;  // those that are to be compared
        std::set<std::string> shared;                    // other links fill them too
        std::map<std::string, Status> made;
        std::set<std::string> forbidden;  // the mirror may not read their settings
    };
    [[nodiscard]] runtime::Task<void> fit_targets(const Topics& told, bool compare);
    [[nodiscard]] runtime::Task<void> fit_slice(std::vector<Topics::Topic> slice, TargetsNow& now);
    [[nodiscard]] runtime::Task<std::map<std::string, Status>> create_missing(
        const std::vector<Topics::Topic>& topics
    );
    // These three return a warning, or nothing.
    [[nodiscard]] runtime::Task<Result<std::string>> fit_target(
        Topics::Topic topic, const TargetsNow& now
    );
    [[nodiscard]] runtime::Task<Result<std::string>> fit_settings(
        const Topics::Topic& topic, const TargetsNow& now
    );
    [[nodiscard]] runtime::Task<Result<std::string>> carry_settings(
        const Topics::Topic& topic, const TargetSettings& there, bool shared
    );
    // carry_settings() for a replica link, plus the settings whose refusal is only a warning.
    [[nodiscard]] runtime::Task<Result<std::string>> replicate_standby_settings(
        const Topics::Topic& topic, TargetSettings there
    );
    [[nodiscard]] Status take_made(const Topics::Topic& topic, const Status& made);
    [[nodiscard]] config::TopicPolicy policy_of(const Topics::Topic& topic) const;
    [[nodiscard]] std::vector<SettingChange> changes_from_source(
        const Topics::Topic& topic, const TargetSettings& there, bool shared
    ) const;
    // These three are in topic_guarding.cpp. A replica's changes are all applied.
    [[nodiscard]] runtime::Task<GuardedChanges> guard_aggregate(
        const Topics::Topic& topic, const TargetSettings& there, std::vector<SettingChange> changes
    );
    // Whether the topic takes changes that delete records, provided that it has no other source.
    [[nodiscard]] runtime::Task<bool> may_keep_less(
        const Topics::Topic& topic, const TargetSettings& there
    );
    // Whether the link is OK although only its source compacts the topic.
    [[nodiscard]] runtime::Task<bool> may_stay_uncompacted(
        const Topics::Topic& topic,
        const TargetSettings& there,
        const std::vector<SettingChange>& withheld
    );
    // Call it before the settings are corrected, which erases the evidence.
    [[nodiscard]] runtime::Task<void> note_unasked_compaction(
        const Topics::Topic& topic, const config::Retention& asked, const TargetSettings& there
    );
    // Whether the link may have written to the target topic already.
    [[nodiscard]] runtime::Task<bool> has_begun(const Topics::Topic& topic);
    // Adds partitions if it may. Returns how many of the source's the target then has.
    [[nodiscard]] runtime::Task<Result<std::int32_t>> fit_partitions(
        const Topics::Topic& topic, client::TopicInfo existing
    );
    // Whether the link must leave the target topic as it is, for the sake of local producers.
    [[nodiscard]] runtime::Task<Result<LocalProducers>> producers_to_spare(std::string source);
    [[nodiscard]] LinkRecords link_records_in(const std::string& target) const;
    // Stores the text in a field of the topic's status, and logs it when it is new.
    void warn(const std::string& source, std::string CarriedTopic::* field, std::string text);
    // The same for the reason why the topic or some of its partitions wait. An empty text ends it.
    void block(
        const std::string& source,
        std::string text,
        std::string_view code = kafka::report_code::kTopicBlocked
    );
    // Stops topics whose target name is invalid or belongs to another topic, and removes them from
    // `told`.
    void refuse_names(Topics& told);
    // Such a topic has no copy, so nothing is left of it once the source has deleted it.
    void forget_misnamed(const Topics& told);
    [[nodiscard]] bool is_bound(const std::string& source) const;
    // The next four are in topic_notes.cpp.
    // As they were passed on to an aggregate last, by this mirror or another one; nothing: never.
    [[nodiscard]] std::optional<std::vector<Topics::Config>> passed_on(const CarriedTopic& topic
    ) const;
    // Records which settings of a replica are local, before the link lets them differ.
    [[nodiscard]] runtime::Task<Status> note_local_settings(const std::vector<Topics::Topic>& topics
    );
    [[nodiscard]] client::RetentionNote retention_note(const CarriedTopic& topic) const;
    // `is_accepted`: the topic's `settings` keep what the link asks for.
    void update_retention_note(
        CarriedTopic& topic,
        client::RetentionNote note,
        const TargetSettings& settings,
        bool is_accepted
    );
    [[nodiscard]] runtime::Task<void> note_size_limits(const std::vector<Topics::Topic>& topics);
    [[nodiscard]] runtime::Task<Status> write_notes(
        std::map<std::string, std::vector<Topics::Config>> settings
    );
    // What was passed on in this round; for a replica, which settings are still local.
    [[nodiscard]] runtime::Task<void> note_settings(const std::vector<Topics::Topic>& topics);
    using Refusals = std::map<std::string, Error>;  // by setting
    void note_applied(
        const Topics::Topic& topic,
        const TargetSettings& there,
        const GuardedChanges& changes,
        const Refusals& refused
    );
    [[nodiscard]] runtime::Task<Result<Refusals>> change_settings(
        std::string target, std::vector<SettingChange> changes
    );
    [[nodiscard]] std::vector<Topics::Config> settings_for(const Topics::Topic& topic) const;
    [[nodiscard]] runtime::Task<void> read_settings(
        const std::vector<Topics::Topic>& topics, TargetsNow& now
    );
    // Aggregates that other links fill too.
    [[nodiscard]] runtime::Task<std::set<std::string>> shared_targets();
    [[nodiscard]] bool forget_copy(LinkBoard::Copies::iterator copy);
    [[nodiscard]] bool forget_copies(const std::string& source);
    void add_copies(const Topics::Topic& topic);
    void stop_topic(CarriedTopic& topic, Cause cause, std::string detail);

    LinkBoard& board_;
    runtime::Log log_;
    client::Admin admin_;
    NameFilter filter_;
    config::TopicNaming naming_;
    LinkGraph links_;
    OtherSources other_sources_{board_};
    // The partition counts in the source's first report, if the link discovers no topics.
    std::optional<std::map<std::string, std::int32_t>> first_topics_;
    std::optional<std::vector<client::FormerPosition>> former_;  // empty until they are needed
    std::optional<Topics> told_;
    Instant told_at_;
    Instant followed_at_ = board_.world().now();
    std::map<Uuid, Instant> unlisted_since_;        // bound topics that the source no longer lists
    std::map<std::string, Instant> unseen_copies_;  // by source topic: since when each is missing
    std::set<std::string> misnamed_;                // stopped by refuse_names()
    std::set<std::string> creatable_;  // source topics whose copies this round may create
    bool fresh_ = false;
    bool report_is_new_ = false;  // no round has used it yet
    bool awaits_report_ = false;  // the next one starts a round, even if it is unchanged
    bool too_slow_ = false;       // a round has left creation to the next report
    bool second_try_ = false;     // this round has that report
    bool following_ = false;
    bool is_round_outdated_ = false;  // a different report has arrived since it began
    bool is_awaited_ = false;         // clients wait for the next round
    std::map<std::string, Instant> awaited_deletions_;  // since when
    Instant joining_until_;  // requests for all topics before then belong to one join
    bool unfinished_ = false;
    Instant next_look_;
    int looks_ = 0;
    std::string trouble_;
    bool notes_read_ = false;             // what was passed on before this mirror ran
    std::optional<Instant> awaits_ends_;  // since then
    std::set<std::string> shared_;        // the last result of shared_targets(), for routine rounds
    Instant shared_until_;
};

}  // namespace sealane::mirror
