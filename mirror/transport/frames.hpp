#pragma once
// The protocol between the two halves of a link. A frame is a big-endian uint32 length of what
// follows (at least 1, at most kMaxFrameBytes), one byte for the type, and the body, encoded like a
// flexible Kafka message of version 0. Anything else breaks the connection: the peer lies in
// another security domain and is believed nothing.
//
//   producer half -> consumer half          consumer half -> producer half
//   Hello      once, first                  Welcome   once, first
//   Assign     copy a partition from here   Topics    what there is to carry, repeated
//   Unassign   no longer                    Started   an assignment is read from this offset
//   Credit     send this many bytes more    Data      whole batches as the source stores them
//   Confirmed  the standby has committed    Ends      log start and high watermark moved
//   Ping       I live                       Stopped   an assignment ended, with its cause
//                                           Groups    committed offsets, repeated
//                                           Rights    access rights, when asked for in Hello
//                                           View      the source's view of a pair, likewise
//                                           Ping      I live
//
// All frames use the session's control connection, unless Hello asks for data connections. Then
// Started, Data and Stopped are numbered and spread over those of their channel (stripes.hpp).
// Between current versions, repeated reports hold only what has changed (report_changes.hpp).
//
// RejoinRequest and RejoinResponse serve an old primary that rejoins by itself.
// Barrier and BarrierReached serve Kafka Connect's offset topics, if Hello says that it knows them.
// Changes and ChangesApplied serve a synchronous pair, when asked for in Hello.
// Offer precedes Hello if the source side dials. Watermark is sent when asked for in Hello.
// Type 61 holds other frames in compressed form (frame_compression.hpp), if Hello accepts that.
// Type 80 is the probe of common/link/port_probe.hpp, which only the link port answers.
// Types 73 and 74 open a site call (common/link/site_frames.hpp) instead of a session.
//
// Flow control is per channel. Data frames cost their record bytes, and the sum sent never exceeds
// the sum of credit, except that one frame may always be in flight, however large its batch is.

#include "common/base/buffer.hpp"
#include "common/base/ids.hpp"
#include "common/base/result.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_root_types.hpp"
#include "common/kafka/messages/pair_changes.hpp"
#include "common/kafka/messages/pair_sync_state.hpp"
#include "common/kafka/records/link_note.hpp"
#include "common/kafka/records/link_position.hpp"
#include "common/kafka/records/record_sample.hpp"
#include "common/schemas/schema.hpp"
#include "mirror/transport/applied_rules.hpp"
#include "mirror/transport/authority_words.hpp"
#include "mirror/transport/barrier_frames.hpp"
#include "mirror/transport/cause.hpp"
#include "mirror/transport/handshake_frames.hpp"
#include "mirror/transport/rejoin_step.hpp"
#include "mirror/transport/watermark_frame.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace sealane::mirror {

struct Credit {
    static constexpr auto kSchema = frame_schema("Credit", 3);
    std::int64_t bytes = 0;
    Route route = {};
    // A receipt: all record bytes that have arrived on the channel's data connections. 0: none.
    std::int64_t received = 0;
    static void fields(auto& io, auto& m) {
        io.field("Bytes", m.bytes, kafka::Since{0});
        io.field("Route", m.route, kafka::Since{0}, kafka::Tagged{80});
        io.field("Received", m.received, kafka::Since{0}, kafka::Tagged{100});
    }
    friend bool operator==(const Credit&, const Credit&) = default;
};

// Values of Begin beside times in milliseconds, as in ListOffsets.
inline constexpr std::int64_t kBeginEarliest = -2;
inline constexpr std::int64_t kBeginLatest = -1;

struct Assign {
    static constexpr auto kSchema = frame_schema("Assign", 4);
    std::int64_t assignment = 0;  // never used twice on one connection
    std::string topic;
    Uuid topic_id;
    PartitionId partition{};
    Offset offset = kNoOffset;                // -1: from where `begin` says
    LeaderEpoch last_epoch = kNoLeaderEpoch;  // of the record before offset, to find truncation
    std::int64_t begin = kBeginEarliest;
    kafka::SourceMark mark = {};  // a batch that was replicated before `offset`
    // The gap ledger covers purges below this offset. -1: never stop with Cause::kPurged.
    Offset accepted_purges = kNoOffset;
    Route route = {};
    Offset skips_undecodable_to{0};  // the gap ledger covers such records below this offset
    static void fields(auto& io, auto& m) {
        io.field("Assignment", m.assignment, kafka::Since{0});
        io.field("Topic", m.topic, kafka::Since{0});
        io.field("TopicId", m.topic_id, kafka::Since{0});
        io.field("Partition", m.partition, kafka::Since{0});
        io.field("Offset", m.offset, kafka::Since{0});
        io.field("LastEpoch", m.last_epoch, kafka::Since{0});
        io.field("Begin", m.begin, kafka::Since{0}, kafka::Tagged{0});
        io.field("Mark", m.mark, kafka::Since{0}, kafka::Tagged{1});
        io.field("AcceptedPurges", m.accepted_purges, kafka::Since{0}, kafka::Tagged{2});
        io.field("Route", m.route, kafka::Since{0}, kafka::Tagged{80});
        io.field("SkipsUndecodableTo", m.skips_undecodable_to, kafka::Since{0}, kafka::Tagged{106});
    }
    friend bool operator==(const Assign&, const Assign&) = default;
};

struct Unassign {
    static constexpr auto kSchema = frame_schema("Unassign", 5);
    std::int64_t assignment = 0;
    static void fields(auto& io, auto& m) { io.field("Assignment", m.assignment, kafka::Since{0}); }
    friend bool operator==(const Unassign&, const Unassign&) = default;
};

// A replica link from this link's target to its source, as the source has it.
struct ReverseLink {
    std::string name;
    kafka::TopicScope scope;
    bool follows = false;   // the source is its standby
    bool promoted = false;  // the source has taken over
    static void fields(auto& io, auto& m) {
        io.field("Name", m.name, kafka::Since{0});
        io.field("Scope", m.scope, kafka::Since{0});
        io.field("Follows", m.follows, kafka::Since{0});
        io.field("Promoted", m.promoted, kafka::Since{0});
    }
    friend bool operator==(const ReverseLink&, const ReverseLink&) = default;
};

struct Topics {
    static constexpr auto kSchema = frame_schema("Topics", 6);
    struct Config {
        std::string name;
        std::string value;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, kafka::Since{0});
            io.field("Value", m.value, kafka::Since{0});
        }
        friend bool operator==(const Config&, const Config&) = default;
    };
    struct Topic {
        std::string name;
        Uuid id;
        std::int32_t partition_count = 0;
        std::vector<Config> configs;    // those set on the topic, by name
        bool settings_unknown = false;  // they cannot be read
        bool is_copy = false;           // a replica link has copied it from this link's target
        // Settings that such a link overrides or does not copy, and which therefore must not flow
        // back. The values are those that this link's target had; an empty one is the default.
        std::vector<Config> local_configs = {};
        // Of the retention settings that are not copied. A pair also lists the inherited `configs`.
        std::vector<Config> defaults = {};
        bool settings_forbidden = false;  // the mirror lacks the permission to read them
        // Only replica links report these two, as in ReplicaCounts.
        std::int16_t replication_factor = 0;
        bool factor_is_minimum = false;
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, kafka::Since{0});
            io.field("Id", m.id, kafka::Since{0});
            io.field("PartitionCount", m.partition_count, kafka::Since{0});
            io.field("Configs", m.configs, kafka::Since{0});
            io.field("SettingsUnknown", m.settings_unknown, kafka::Since{0}, kafka::Tagged{0});
            io.field("IsCopy", m.is_copy, kafka::Since{0}, kafka::Tagged{20});
            io.field("LocalConfigs", m.local_configs, kafka::Since{0}, kafka::Tagged{60});
            io.field("Defaults", m.defaults, kafka::Since{0}, kafka::Tagged{565});
            io.field(
                "SettingsForbidden", m.settings_forbidden, kafka::Since{0}, kafka::Tagged{566}
            );
            io.field(
                "ReplicationFactor", m.replication_factor, kafka::Since{0}, kafka::Tagged{990}
            );
            io.field("FactorIsMinimum", m.factor_is_minimum, kafka::Since{0}, kafka::Tagged{991});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::vector<Topic> topics;  // all that match, by name
    bool has_others = false;    // the source has topics that do not match
    std::vector<ReverseLink> reverse_links = {};
    // If set, `topics` and `removed` are the differences from the last report.
    bool is_change = false;
    std::vector<std::string> removed = {};
    static void fields(auto& io, auto& m) {
        io.field("Topics", m.topics, kafka::Since{0});
        io.field("HasOthers", m.has_others, kafka::Since{0}, kafka::Tagged{0});
        io.field("ReverseLinks", m.reverse_links, kafka::Since{0}, kafka::Tagged{20});
        io.field("IsChange", m.is_change, kafka::Since{0}, kafka::Tagged{80});
        io.field("Removed", m.removed, kafka::Since{0}, kafka::Tagged{81});
    }
    friend bool operator==(const Topics&, const Topics&) = default;
};

// The rest of the source's own mirrored run in which an assignment begins.
struct RunInProgress {
    kafka::RootRun root;
    Offset end = kNoOffset;
    std::vector<std::string> chain;
    static void fields(auto& io, auto& m) {
        io.field("Root", m.root, kafka::Since{0});
        io.field("End", m.end, kafka::Since{0});
        io.field("Chain", m.chain, kafka::Since{0});
    }
    friend bool operator==(const RunInProgress&, const RunInProgress&) = default;
};

struct Started {
    static constexpr auto kSchema = frame_schema("Started", 7);
    std::int64_t assignment = 0;
    Offset offset{};
    Offset log_start{};
    Offset high_watermark{};
    // The cluster that is read now never had what the other one had behind `offset`, which is
    // before the place that was asked for; and the leader epoch of the record before it.
    bool forked = false;
    LeaderEpoch last_epoch = kNoLeaderEpoch;
    std::int64_t sequence = 0;  // on data connections
    // The source's last record before `offset`, if the assignment's mark could not be checked.
    kafka::RecordSample last_record = {};
    RunInProgress run = {};
    AppliedRules rules = {};
    static void fields(auto& io, auto& m) {
        io.field("Assignment", m.assignment, kafka::Since{0});
        io.field("Offset", m.offset, kafka::Since{0});
        io.field("LogStart", m.log_start, kafka::Since{0});
        io.field("HighWatermark", m.high_watermark, kafka::Since{0});
        io.field("Forked", m.forked, kafka::Since{0}, kafka::Tagged{0});
        io.field("LastEpoch", m.last_epoch, kafka::Since{0}, kafka::Tagged{1});
        io.field("LastRecord", m.last_record, kafka::Since{0}, kafka::Tagged{2});
        io.field("Sequence", m.sequence, kafka::Since{0}, kafka::Tagged{80});
        io.field("Run", m.run, kafka::Since{0}, kafka::Tagged{90});
        io.field("Rules", m.rules, kafka::Since{0}, kafka::Tagged{106});
    }
    friend bool operator==(const Started&, const Started&) = default;
};

struct Data {
    static constexpr auto kSchema = frame_schema("Data", 8);
    std::int64_t assignment = 0;
    Offset log_start{};
    Offset high_watermark{};
    BufferSlice records;
    // Of every transaction with records here it is known how it ended (aggregate links), and these
    // batches, by their base offsets, belong to aborted ones.
    bool decided = false;
    std::vector<Offset> aborted = {};
    kafka::SourceMark mark = {};  // the last of the batches with committed records
    Offset purged_to{0};          // as in the fetch of the records
    std::int64_t sequence = 0;    // on data connections
    Route route = {};             // as in Assign
    // The schemas that this assignment uses for the first time, each after its references.
    std::vector<schemas::Schema> schemas = {};
    // Under record rules, announcements have no checksums. Each of these batches, by base offset,
    // lacks the checksum that was announced for it, and so is not part of that run.
    std::vector<Offset> unannounced = {};
    static void fields(auto& io, auto& m) {
        io.field("Assignment", m.assignment, kafka::Since{0});
        io.field("LogStart", m.log_start, kafka::Since{0});
        io.field("HighWatermark", m.high_watermark, kafka::Since{0});
        io.field("Records", m.records, kafka::Since{0}, kafka::Records{});
        io.field("Decided", m.decided, kafka::Since{0}, kafka::Tagged{0});
        io.field("Aborted", m.aborted, kafka::Since{0}, kafka::Tagged{1});
        io.field("Mark", m.mark, kafka::Since{0}, kafka::Tagged{2});
        io.field("PurgedTo", m.purged_to, kafka::Since{0}, kafka::Tagged{3});
        io.field("Sequence", m.sequence, kafka::Since{0}, kafka::Tagged{80});
        io.field("Route", m.route, kafka::Since{0}, kafka::Tagged{81});
        io.field("Unannounced", m.unannounced, kafka::Since{0}, kafka::Tagged{106});
        io.field("Schemas", m.schemas, kafka::Since{0}, kafka::Tagged{565});
    }
    friend bool operator==(const Data&, const Data&) = default;
};

struct Ends {
    static constexpr auto kSchema = frame_schema("Ends", 9);
    std::int64_t assignment = 0;  // 0: the partition is not read now
    Offset log_start{};
    Offset high_watermark{};
    std::string topic = {};
    PartitionId partition{};
    static void fields(auto& io, auto& m) {
        io.field("Assignment", m.assignment, kafka::Since{0});
        io.field("LogStart", m.log_start, kafka::Since{0});
        io.field("HighWatermark", m.high_watermark, kafka::Since{0});
        io.field("Topic", m.topic, kafka::Since{0}, kafka::Tagged{0});
        io.field("Partition", m.partition, kafka::Since{0}, kafka::Tagged{1});
    }
    friend bool operator==(const Ends&, const Ends&) = default;
};

// Repeats the last report of the same `group`, with these differences.
struct EndsChanges {
    static constexpr auto kSchema = frame_schema("EndsChanges", 60);
    BrokerId group = kNoBroker;
    std::vector<Ends> changed;
    std::vector<Ends> removed;
    static void fields(auto& io, auto& m) {
        io.field("Group", m.group, kafka::Since{0});
        io.field("Changed", m.changed, kafka::Since{0});
        io.field("Removed", m.removed, kafka::Since{0});
    }
    friend bool operator==(const EndsChanges&, const EndsChanges&) = default;
};

struct Stopped {
    static constexpr auto kSchema = frame_schema("Stopped", 10);
    std::int64_t assignment = 0;
    std::int8_t cause = 0;  // a Cause
    std::string detail;
    Offset position{};                 // what could not be had begins here
    Offset resume_offset = kNoOffset;  // what can be had again begins here; -1: unknown
    std::int64_t sequence = 0;         // on data connections
    static void fields(auto& io, auto& m) {
        io.field("Assignment", m.assignment, kafka::Since{0});
        io.field("Cause", m.cause, kafka::Since{0});
        io.field("Detail", m.detail, kafka::Since{0});
        io.field("Position", m.position, kafka::Since{0});
        io.field("ResumeOffset", m.resume_offset, kafka::Since{0});
        io.field("Sequence", m.sequence, kafka::Since{0}, kafka::Tagged{80});
    }
    friend bool operator==(const Stopped&, const Stopped&) = default;
};

struct Groups {
    static constexpr auto kSchema = frame_schema("Groups", 11);
    struct Offsets {
        std::string topic;
        PartitionId partition{};
        Offset offset{};
        std::string metadata;
        bool is_echo = false;  // an aggregate link from this link's target has made the commit
        bool has_roots = false;
        std::vector<kafka::RootPosition> roots = {};  // the commit, in the offsets of each root
        static void fields(auto& io, auto& m) {
            io.field("Topic", m.topic, kafka::Since{0});
            io.field("Partition", m.partition, kafka::Since{0});
            io.field("Offset", m.offset, kafka::Since{0});
            io.field("Metadata", m.metadata, kafka::Since{0});
            io.field("IsEcho", m.is_echo, kafka::Since{0}, kafka::Tagged{0});
            io.field("HasRoots", m.has_roots, kafka::Since{0}, kafka::Tagged{95});
            io.field("Roots", m.roots, kafka::Since{0}, kafka::Tagged{96});
        }
        friend bool operator==(const Offsets&, const Offsets&) = default;
    };
    // A commit in the source's copy of one of the target's partitions, which it names.
    struct Upstream {
        std::string topic;
        Uuid topic_id;
        PartitionId partition{};
        Offset committed{};  // in the copy
        Offset offset{};     // the same place at the target; -1: not known at the moment
        bool is_echo = false;
        static void fields(auto& io, auto& m) {
            io.field("Topic", m.topic, kafka::Since{0});
            io.field("TopicId", m.topic_id, kafka::Since{0});
            io.field("Partition", m.partition, kafka::Since{0});
            io.field("Committed", m.committed, kafka::Since{0});
            io.field("Offset", m.offset, kafka::Since{0});
            io.field("IsEcho", m.is_echo, kafka::Since{0});
        }
        friend bool operator==(const Upstream&, const Upstream&) = default;
    };
    struct Group {
        std::string name;
        std::vector<Offsets> offsets;  // by topic and partition; carried topics only
        std::vector<Upstream> upstream = {};
        // These two are set only if an aggregate link leads from the target to the source.
        bool both_ways = false;  // that link replicates the group too, under its own name
        bool has_members = false;
        std::string type = {};  // the name of a client::GroupType
        // A share group has these instead of `offsets`, which an older target side would commit.
        std::vector<Offsets> start_offsets = {};
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, kafka::Since{0});
            io.field("Offsets", m.offsets, kafka::Since{0});
            io.field("Upstream", m.upstream, kafka::Since{0}, kafka::Tagged{0});
            io.field("BothWays", m.both_ways, kafka::Since{0}, kafka::Tagged{1});
            io.field("HasMembers", m.has_members, kafka::Since{0}, kafka::Tagged{2});
            io.field("Type", m.type, kafka::Since{0}, kafka::Tagged{95});
            io.field("StartOffsets", m.start_offsets, kafka::Since{0}, kafka::Tagged{96});
        }
        friend bool operator==(const Group&, const Group&) = default;
    };
    struct Setting {
        std::string group;
        std::string name;
        std::string value;
        static void fields(auto& io, auto& m) {
            io.field("Group", m.group, kafka::Since{0});
            io.field("Name", m.name, kafka::Since{0});
            io.field("Value", m.value, kafka::Since{0});
        }
        friend bool operator==(const Setting&, const Setting&) = default;
    };
    struct Settings {
        bool is_reported = false;
        std::vector<Setting> all = {};
        std::string error = {};  // if set, the last report still holds
        static void fields(auto& io, auto& m) {
            io.field("IsReported", m.is_reported, kafka::Since{0});
            io.field("All", m.all, kafka::Since{0});
            io.field("Error", m.error, kafka::Since{0});
        }
        friend bool operator==(const Settings&, const Settings&) = default;
    };
    std::vector<Group> groups;  // all that changed, each with all its offsets (none: it is gone)
    Settings settings = {};
    static void fields(auto& io, auto& m) {
        io.field("Groups", m.groups, kafka::Since{0});
        io.field("Settings", m.settings, kafka::Since{0}, kafka::Tagged{95});
    }
    friend bool operator==(const Groups&, const Groups&) = default;
};

// Access control entries of the source that concern what may leave it, as they are there.
struct Rights {
    static constexpr auto kSchema = frame_schema("Rights", 13);
    std::vector<kafka::LinkRight> entries;  // all
    std::string trouble;                    // why they cannot be read; what was told holds on
    // Those prefixes of the entries under which every name may leave the source.
    std::vector<std::string> whole_topic_prefixes = {};
    std::vector<std::string> whole_group_prefixes = {};
    static void fields(auto& io, auto& m) {
        io.field("Entries", m.entries, kafka::Since{0});
        io.field("Trouble", m.trouble, kafka::Since{0});
        io.field("WholeTopicPrefixes", m.whole_topic_prefixes, kafka::Since{0}, kafka::Tagged{80});
        io.field("WholeGroupPrefixes", m.whole_group_prefixes, kafka::Since{0}, kafka::Tagged{81});
    }
    friend bool operator==(const Rights&, const Rights&) = default;
};

// The source cluster's view of a pair, as DescribePair returns it. Sent when it changes, and once a
// second to show that it is current.
struct View {
    static constexpr auto kSchema = frame_schema("View", 20);
    std::int64_t stamp = 0;
    std::optional<BufferSlice> bytes;  // null: as in the frame before
    static void fields(auto& io, auto& m) {
        io.field("Stamp", m.stamp, kafka::Since{0});
        io.field("Bytes", m.bytes, kafka::Since{0}, kafka::NullableSince{0});
    }
    friend bool operator==(const View&, const View&) = default;
};

// What the standby of a synchronous pair has committed. Sent after every append, after a position
// was read, and once a second.
struct Confirmed {
    static constexpr auto kSchema = frame_schema("Confirmed", 21);
    std::int32_t authority_epoch = 0;  // the source's, in which the standby follows it
    std::vector<kafka::Confirmation> offsets;
    // The primary's state that the standby has stored.
    std::int32_t recorded_epoch = 0;
    std::int64_t recorded_number = -1;
    // As `offsets`, but another mirror may have confirmed more, so they never show a loss.
    std::vector<kafka::Confirmation> at_least = {};
    std::vector<kafka::SyncPartition> handed_over = {
    };  // another mirror confirms these from now on
    static void fields(auto& io, auto& m) {
        io.field("AuthorityEpoch", m.authority_epoch, kafka::Since{0});
        io.field("Offsets", m.offsets, kafka::Since{0});
        io.field("RecordedEpoch", m.recorded_epoch, kafka::Since{0});
        io.field("RecordedNumber", m.recorded_number, kafka::Since{0});
        io.field("AtLeast", m.at_least, kafka::Since{0}, kafka::Tagged{80});
        io.field("HandedOver", m.handed_over, kafka::Since{0}, kafka::Tagged{81});
    }
    friend bool operator==(const Confirmed&, const Confirmed&) = default;
};

// How far an assignment's records are durable at the target.
struct CarriedTo {
    std::int64_t assignment = 0;
    Offset offset{};
    static void fields(auto& io, auto& m) {
        io.field("Assignment", m.assignment, kafka::Since{0});
        io.field("Offset", m.offset, kafka::Since{0});
    }
    friend bool operator==(const CarriedTo&, const CarriedTo&) = default;
};

// How far the standby of a target pair has the records of one source partition.
struct StoredTo {
    kafka::MirrorOrigin origin;
    Offset offset{};
    LeaderEpoch last_epoch = kNoLeaderEpoch;  // as in kafka::MirrorHold
    static void fields(auto& io, auto& m) {
        io.field("Origin", m.origin, kafka::Since{0});
        io.field("Offset", m.offset, kafka::Since{0});
        io.field("LastEpoch", m.last_epoch, kafka::Since{0}, kafka::Tagged{53});
    }
    friend bool operator==(const StoredTo&, const StoredTo&) = default;
};

// The target side sends its own limit. The source side enforces the lower of the two limits, and
// reports that one.
struct Bandwidth {
    std::int64_t limit = -1;    // bytes per second; 0: none; -1: not stated
    bool throttled = false;     // records are waiting because of the limit
    bool is_congested = false;  // as in RecordFeed
    static void fields(auto& io, auto& m) {
        io.field("Limit", m.limit, kafka::Since{0});
        io.field("Throttled", m.throttled, kafka::Since{0});
        io.field("IsCongested", m.is_congested, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const Bandwidth&, const Bandwidth&) = default;
};

struct Ping {
    static constexpr auto kSchema = frame_schema("Ping", 12);
    std::int64_t sequence = 0;
    SourceContact source = {};            // from the consumer half
    AuthorityWord authority = {};         // from the producer half
    Farewell farewell = {};               // from the consumer half
    std::vector<CarriedTo> carried = {};  // from the producer half: what has moved since
    PairWord pair = {};                   // from the consumer half
    LeaseWord lease = {};
    PairWord other_target = {};         // from the consumer half, as in Welcome
    std::vector<StoredTo> stored = {};  // from the producer half at a standby
    Bandwidth bandwidth = {};
    kafka::SyncState sync = {};      // from the source side of a pair's primary
    bool repeats_authority = false;  // `authority` is left out because it has not changed
    std::vector<std::string> unreadable = {
    };  // what the source side cannot read, each with its fix
    std::vector<std::string> missing_fields = {};  // as in masking::FieldSurvey
    std::vector<std::string> rule_warnings = {};   // how record rules change the meaning of records
    std::vector<schemas::IdMeaning> schema_ids = {};  // those that changed since the last ping
    std::string expiring_certificate = {};  // from a source side that dials: its file and date
    schemas::RegistryUpdate registry = {};
    static void fields(auto& io, auto& m) {
        io.field("Sequence", m.sequence, kafka::Since{0});
        io.field("Source", m.source, kafka::Since{0}, kafka::Tagged{0});
        io.field("Authority", m.authority, kafka::Since{0}, kafka::Tagged{1});
        io.field("Farewell", m.farewell, kafka::Since{0}, kafka::Tagged{2});
        io.field("Carried", m.carried, kafka::Since{0}, kafka::Tagged{3});
        io.field("Pair", m.pair, kafka::Since{0}, kafka::Tagged{4});
        io.field("Lease", m.lease, kafka::Since{0}, kafka::Tagged{5});
        io.field("OtherTarget", m.other_target, kafka::Since{0}, kafka::Tagged{30});
        io.field("Stored", m.stored, kafka::Since{0}, kafka::Tagged{31});
        io.field("Bandwidth", m.bandwidth, kafka::Since{0}, kafka::Tagged{60});
        io.field("Sync", m.sync, kafka::Since{0}, kafka::Tagged{70});
        io.field("RepeatsAuthority", m.repeats_authority, kafka::Since{0}, kafka::Tagged{80});
        io.field("Unreadable", m.unreadable, kafka::Since{0}, kafka::Tagged{565});
        io.field("MissingFields", m.missing_fields, kafka::Since{0}, kafka::Tagged{566});
        io.field("RuleWarnings", m.rule_warnings, kafka::Since{0}, kafka::Tagged{597});
        io.field("SchemaIds", m.schema_ids, kafka::Since{0}, kafka::Tagged{960});
        io.field("Registry", m.registry, kafka::Since{0}, kafka::Tagged{961});
        io.field(
            "ExpiringCertificate", m.expiring_certificate, kafka::Since{0}, kafka::Tagged{973}
        );
    }
    friend bool operator==(const Ping&, const Ping&) = default;
};

// From the mirror of an old primary that rejoins by itself. One is in flight at a time.
struct RejoinRequest {
    static constexpr auto kSchema = frame_schema("RejoinRequest", 50);
    struct Range {
        kafka::MirrorLinkEnd end;
        Offset from{};
        static void fields(auto& io, auto& m) {
            io.field("End", m.end, kafka::Since{0});
            io.field("From", m.from, kafka::Since{0});
        }
        friend bool operator==(const Range&, const Range&) = default;
    };
    std::int64_t round = 0;
    std::int8_t step = kRejoinDescribe;
    kafka::MirrorLinkEnd end = {};
    Offset from{};
    Topics::Topic topic = {};
    std::int64_t missing_records = -1;
    std::vector<Range> ranges = {};
    static void fields(auto& io, auto& m) {
        io.field("Round", m.round, kafka::Since{0});
        io.field("Step", m.step, kafka::Since{0});
        io.field("End", m.end, kafka::Since{0});
        io.field("From", m.from, kafka::Since{0});
        io.field("Topic", m.topic, kafka::Since{0}, kafka::Tagged{0});
        io.field("MissingRecords", m.missing_records, kafka::Since{0}, kafka::Tagged{1});
        io.field("Ranges", m.ranges, kafka::Since{0}, kafka::Tagged{80});
    }
    friend bool operator==(const RejoinRequest&, const RejoinRequest&) = default;
};

struct RejoinResponse {
    static constexpr auto kSchema = frame_schema("RejoinResponse", 51);
    struct Transaction {
        ProducerId producer_id{};
        Offset first_offset{};
        static void fields(auto& io, auto& m) {
            io.field("ProducerId", m.producer_id, kafka::Since{0});
            io.field("FirstOffset", m.first_offset, kafka::Since{0});
        }
        friend bool operator==(const Transaction&, const Transaction&) = default;
    };
    struct Range {
        BufferSlice digest = {};
        Offset log_start_offset{};
        Offset rewritten_to{};
        std::vector<Transaction> aborted = {};
        static void fields(auto& io, auto& m) {
            io.field("Digest", m.digest, kafka::Since{0});
            io.field("LogStartOffset", m.log_start_offset, kafka::Since{0});
            io.field("RewrittenTo", m.rewritten_to, kafka::Since{0});
            io.field("Aborted", m.aborted, kafka::Since{0});
        }
        friend bool operator==(const Range&, const Range&) = default;
    };
    std::int64_t round = 0;
    std::optional<std::string> error;
    std::int32_t authority_epoch = 0;  // of the takeover; 0: an operator has failed over
    // The topics that the source took over and still has, with their ids at the old primary, and
    // where the logs diverge, with their ids at the source.
    std::vector<kafka::MirrorLinkTopic> topics;
    std::vector<kafka::MirrorLinkEnd> ends;
    LeaderEpoch newest_epoch = kNoLeaderEpoch;  // among them
    // These three are as in PartitionDigestResponse.
    BufferSlice digest;
    Offset log_start_offset{};
    Offset rewritten_to{};
    bool serves_all_steps = false;  // an earlier version serves only the first three
    // As `topics` and `ends`, for the topics that the source has deleted since it took over.
    std::vector<kafka::MirrorLinkTopic> deleted_topics;
    std::vector<kafka::MirrorLinkEnd> deleted_ends;
    std::vector<Topics::Topic> present_topics;  // of the link, without settings
    std::vector<Range> ranges;                  // one for each in the request
    ErrorCode error_code = ErrorCode::kNone;    // of `error`; not sent up to 0.3.0
    static void fields(auto& io, auto& m) {
        io.field("Round", m.round, kafka::Since{0});
        io.field("Error", m.error, kafka::Since{0}, kafka::NullableSince{0});
        io.field("AuthorityEpoch", m.authority_epoch, kafka::Since{0});
        io.field("Topics", m.topics, kafka::Since{0});
        io.field("Ends", m.ends, kafka::Since{0});
        io.field("NewestEpoch", m.newest_epoch, kafka::Since{0});
        io.field("Digest", m.digest, kafka::Since{0});
        io.field("LogStartOffset", m.log_start_offset, kafka::Since{0});
        io.field("RewrittenTo", m.rewritten_to, kafka::Since{0});
        io.field("ServesAllSteps", m.serves_all_steps, kafka::Since{0}, kafka::Tagged{0});
        io.field("DeletedTopics", m.deleted_topics, kafka::Since{0}, kafka::Tagged{1});
        io.field("DeletedEnds", m.deleted_ends, kafka::Since{0}, kafka::Tagged{2});
        io.field("PresentTopics", m.present_topics, kafka::Since{0}, kafka::Tagged{3});
        io.field("Ranges", m.ranges, kafka::Since{0}, kafka::Tagged{80});
        io.field("ErrorCode", m.error_code, kafka::Since{0}, kafka::Tagged{770});
    }
    friend bool operator==(const RejoinResponse&, const RejoinResponse&) = default;
};

// Follows the Topics and Groups frames that hold the named changes.
struct Changes {
    static constexpr auto kSchema = frame_schema("Changes", 53);
    struct LogStart {
        std::string topic;
        PartitionId partition{};
        Offset offset{};
        Uuid topic_id;

        static void fields(auto& io, auto& m) {
            io.field("Topic", m.topic, kafka::Since{0});
            io.field("Partition", m.partition, kafka::Since{0});
            io.field("Offset", m.offset, kafka::Since{0});
            io.field("TopicId", m.topic_id, kafka::Since{0});
        }
        friend bool operator==(const LogStart&, const LogStart&) = default;
    };
    std::int64_t round = 0;
    kafka::TopicPatterns synchronous;
    std::vector<kafka::Change> changes;
    std::vector<LogStart> log_starts;  // of the trimmed topics

    static void fields(auto& io, auto& m) {
        io.field("Round", m.round, kafka::Since{0});
        io.field("Synchronous", m.synchronous, kafka::Since{0});
        io.field("Changes", m.changes, kafka::Since{0});
        io.field("LogStarts", m.log_starts, kafka::Since{0});
    }
    friend bool operator==(const Changes&, const Changes&) = default;
};

struct ChangesApplied {
    static constexpr auto kSchema = frame_schema("ChangesApplied", 54);
    std::int64_t round = 0;
    std::optional<std::string> error;  // null: the standby has committed the changes
    // In a join: each client::intact_start_of() that is later than the primary's log start.
    std::vector<kafka::MirrorLinkEnd> later_starts = {};

    static void fields(auto& io, auto& m) {
        io.field("Round", m.round, kafka::Since{0});
        io.field("Error", m.error, kafka::Since{0}, kafka::NullableSince{0});
        io.field("LaterStarts", m.later_starts, kafka::Since{0}, kafka::Tagged{53});
    }
    friend bool operator==(const ChangesApplied&, const ChangesApplied&) = default;
};

using Frame = std::variant<
    Hello,
    Welcome,
    Credit,
    Assign,
    Unassign,
    Topics,
    Started,
    Data,
    Ends,
    Stopped,
    Groups,
    Ping,
    Rights,
    Changes,
    ChangesApplied,
    RejoinRequest,
    RejoinResponse,
    Barrier,
    BarrierReached,
    View,
    Confirmed,
    Offer,
    Watermark,
    EndsChanges>;

// Length, type and body. kOutOfBounds: larger than kMaxFrameBytes.
[[nodiscard]] Result<BufferChain> encode_frame(const Frame& frame);

// The length that the first kFrameLengthBytes announce; kMalformed when it is out of range.
[[nodiscard]] Result<std::uint32_t> announced_frame_size(ByteView head);
// What follows the length: type and body. kMalformed names type and field.
[[nodiscard]] Result<Frame> decode_frame(BufferSlice type_and_body);

}  // namespace sealane::mirror
