#pragma once
// SourceSession: one target side's control connection, and the feeds of its channels. It reports
// the source's topics, log ends and group offsets. A worker's session only serves records.

#include "common/client/group_kinds.hpp"
#include "common/client/group_settings.hpp"
#include "common/client/log_extents.hpp"
#include "common/identity/certificate_watch.hpp"
#include "common/runtime/turn_lock.hpp"
#include "mirror/link/cluster_watch.hpp"
#include "mirror/link/tls_identities.hpp"
#include "mirror/source/consumer_half.hpp"
#include "mirror/source/local_settings.hpp"
#include "mirror/source/record_feed.hpp"
#include "mirror/source/registry_export.hpp"
#include "mirror/source/reverse_offsets.hpp"
#include "mirror/source/root_positions.hpp"
#include "mirror/source/schema_survey.hpp"
#include "mirror/source/source_changes.hpp"
#include "mirror/source/source_fence.hpp"
#include "mirror/source/source_hold.hpp"
#include "mirror/source/source_lease.hpp"
#include "mirror/source/source_pair.hpp"
#include "mirror/source/source_permissions.hpp"
#include "mirror/source/source_rejoin.hpp"
#include "mirror/source/source_rights.hpp"
#include "mirror/source/source_sync.hpp"
#include "mirror/transport/frame_stream.hpp"
#include "mirror/transport/report_changes.hpp"

#include <map>
#include <optional>
#include <set>

namespace sealane::mirror {

class SourceSession {
 public:
    SourceSession(
        SourceContext& context,
        const ClusterWatch& source,
        SourceLease& lease,
        SourceSync& sync,
        FrameStream& control
    );
    SourceSession(const SourceSession&) = delete;
    SourceSession& operator=(const SourceSession&) = delete;

    // Serves until the connection or stop() ends it; the error says why.
    [[nodiscard]] runtime::Task<Status> run(Hello hello);
    // Lends a data connection to a channel until either ends. The session ends with it.
    [[nodiscard]] runtime::Task<void> serve_data(FrameStream& stream, std::int8_t channel);
    void stop() { tasks_.stop(); }

    [[nodiscard]] bool greeted() const { return greeted_; }
    [[nodiscard]] const Uuid& id() const { return id_; }
    // Adds its assignments, credit and sent bytes.
    void add_to(ConsumerHalfStatus& status) const;
    void ping(Farewell farewell = {}, LeaseWord lease = {});

 private:
    [[nodiscard]] runtime::Task<Status> greet(const Hello& hello);
    void open_channels(const Hello& hello, Welcome& welcome);
    void start_leader_tasks();
    [[nodiscard]] Result<RecordFeed*> feed_of(std::int8_t channel);
    [[nodiscard]] runtime::Task<void> welcome_link(const Hello& hello, Welcome& welcome);
    [[nodiscard]] runtime::Task<void> welcome_pair(const Hello& hello, Welcome& welcome);
    void welcome_target(const Hello& hello, Welcome& welcome);
    // Passes the state of this session's target on to the session of the other target.
    void report_target();
    [[nodiscard]] PairWord other_target() const;
    void note_stored(const std::vector<StoredTo>& stored);
    [[nodiscard]] runtime::Task<Status> read_loop();
    [[nodiscard]] Status take(const Frame& frame);
    void take_ping(const Ping& ping);
    [[nodiscard]] std::int64_t bandwidth_limit() const;
    [[nodiscard]] runtime::Task<void> ping_loop();
    // Says at once when clients begin or cease to write at this cluster of a pair.
    [[nodiscard]] runtime::Task<void> pair_loop();
    [[nodiscard]] runtime::Task<void> topic_loop();
    [[nodiscard]] runtime::Task<void> ends_loop();
    [[nodiscard]] runtime::Task<void> watermark_loop(Hello hello);
    [[nodiscard]] runtime::Task<Result<Watermark>> read_watermark();
    [[nodiscard]] BarrierSender::Source barrier_source(std::int8_t channel);
    [[nodiscard]] runtime::Task<Result<BarrierSender::TopicEnds>> read_barrier_ends(
        std::int8_t channel
    );
    // Ends the session if what was just read may be from another cluster than the session's source.
    [[nodiscard]] Status check_source_id();
    [[nodiscard]] runtime::Task<Status> tell_topics(bool with_configs);
    void send_topics(Topics topics);
    // Stores a far standby's authority epoch, and responds with this cluster's role since then.
    [[nodiscard]] runtime::Task<void> serve_fence_call();
    [[nodiscard]] runtime::Task<Status> find_reverse_links(Topics& topics);
    [[nodiscard]] runtime::Task<void> read_settings(const Topics& topics, bool all);
    // With a slow heartbeat, a report that brings no news waits for the next ping.
    void send_report(Frame report, bool has_news);
    void tell_ends();
    [[nodiscard]] std::vector<TopicPartition> reported_partitions() const;
    [[nodiscard]] std::optional<Offset> fetched_end(const TopicPartition& partition) const;
    [[nodiscard]] Ends ends_of(const TopicPartition& partition, Offset start, Offset end) const;
    void send_ends(BrokerId group, std::vector<Ends> report);
    [[nodiscard]] runtime::Task<void> tell_ends_at(
        BrokerId leader, std::map<TopicPartition, LeaderEpoch> led
    );
    [[nodiscard]] runtime::Task<void> group_loop();
    [[nodiscard]] runtime::Task<Status> tell_groups();
    [[nodiscard]] runtime::Task<Status> report_offsets(
        const ReverseOffsets::AllCommitted& committed, const std::set<std::string>& with_members
    );
    [[nodiscard]] runtime::Task<void> report_group_settings();
    // These two are SourceChanges::Reports.
    [[nodiscard]] runtime::Task<Status> report_changed_topics();
    [[nodiscard]] runtime::Task<Status> report_changed_groups(std::vector<std::string> names);
    void take_group(
        const std::string& name,
        const client::GroupOffsets& committed,
        bool has_members,
        Groups& changed
    );
    // Sends it after the final topic settings, ACLs and group offsets.
    [[nodiscard]] runtime::Task<void> say_farewell(Farewell farewell);

    SourceContext& context_;
    const ClusterWatch& source_;
    runtime::Log log_;
    runtime::TaskGroup tasks_;
    FrameStream* stream_;  // valid until run() returns
    Uuid id_;              // as in Welcome
    bool is_worker_ = false;
    std::deque<RecordFeed> feeds_;  // by channel
    ReportEncoder reports_;
    AuthorityWord authority_;        // as the target side has sent it last
    std::int64_t target_limit_ = 0;  // the bandwidth that the target side asks for
    LocalSettings local_settings_;
    std::vector<ReverseLink> reverse_links_;  // as last reported
    client::Admin admin_;
    NameFilter topics_;
    NameFilter groups_;
    kafka::TopicScope scope_;  // of a replica link, from the greeting on
    SourceFence fence_;
    SourcePermissions permissions_{context_};
    SchemaSurvey schema_survey_{context_};
    RegistryExport registry_export_{context_};
    identity::CertificateWatch certificates_{context_.world, tls_identities_of(context_.config)};
    SourceRights rights_;
    bool tells_rights_ = false;
    SourceRejoin rejoin_{context_, topics_, *stream_, tasks_};
    bool pings_quickly_ = false;
    std::optional<Duration> slow_heartbeat_;  // as agreed in Welcome
    bool sends_views_ = false;
    SourceHold hold_;
    SourceLease& lease_;
    SourceSync& sync_;
    SourceChanges changes_{context_, sync_, *stream_, tasks_};
    bool confirms_changes_ = false;  // the target side does
    Status settings_read_;           // the outcome of the last attempt
    // Reports are sent in the order in which they were read. A task shares the lock that it holds.
    std::shared_ptr<runtime::TurnLock> topics_lock_ =
        std::make_shared<runtime::TurnLock>(context_.world.waits());
    std::shared_ptr<runtime::TurnLock> groups_lock_ =
        std::make_shared<runtime::TurnLock>(context_.world.waits());
    NameFilter asked_topics_{{}, {}};
    NameFilter asked_groups_{{}, {}};
    std::optional<SourcePair> pair_;         // when the source is one
    std::optional<ReverseOffsets> reverse_;  // of an aggregate link between two single clusters
    std::string source_cluster_id_;          // when the session began
    std::string target_cluster_id_;          // older producer halves do not report it
    std::int32_t flushed_epoch_ = 0;         // the switchover for which settings and ACLs were sent
    Instant began_ = context_.world.now();
    bool greeted_ = false;
    bool only_looks_ = false;
    PairWord target_state_;  // reign 0: the link has one target
    std::map<std::string, std::vector<Topics::Config>> configs_;  // as last described
    // Those of them that a link with copies_all_topic_settings neither sets nor resets at the
    // target.
    std::map<std::string, std::vector<Topics::Config>> cluster_defaults_;
    std::map<std::string, std::vector<Topics::Config>> retention_defaults_;
    std::set<std::string> forbidden_settings_;         // topics
    std::map<std::string, std::int32_t> told_topics_;  // with the number of reported ends
    bool has_reported_topics_ = false;
    bool has_pair_logs_ = false;  // the source has, so its topics may be synchronous
    std::set<Uuid> listed_;       // in the last round
    std::map<std::string, std::int16_t> replication_factors_;  // likewise
    std::set<BrokerId> telling_;                               // ends are asked of them
    std::map<std::string, Groups::Group> told_groups_;
    client::GroupTypes group_types_;  // as last listed
    RootPositions root_positions_{
        context_.cluster,
        context_.half.kind == LinkKind::kGroups ? RootPositions::UnreadRoots::kList
                                                : RootPositions::UnreadRoots::kOmit
    };
    client::GroupSettingsReader group_settings_{context_.cluster};
    Groups::Settings reported_group_settings_;
    std::vector<std::string> fetched_groups_;  // in the last round
};

}  // namespace sealane::mirror
