#pragma once
// The frames with which the halves of a link open a connection, and the terms that they agree
// on. frames.hpp describes the protocol.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/pair_changes.hpp"
#include "common/kafka/messages/pair_sync_state.hpp"
#include "mirror/transport/authority_words.hpp"
#include "mirror/transport/cause.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sealane::mirror {

inline constexpr std::int16_t kFrameProtocolVersion = 1;
// In the Hello of a worker, which replicates a share of the partitions beside the link's leading
// mirror. An earlier version refuses it.
inline constexpr std::int16_t kWorkerProtocolVersion = 2;
inline constexpr std::size_t kFrameLengthBytes = 4;
inline constexpr std::uint32_t kMaxFrameBytes = 128U << 20U;

[[nodiscard]] constexpr kafka::MessageSchema frame_schema(
    std::string_view name, std::int16_t type
) {
    return {name, kafka::MessageKind::kData, type, {0, 0}, 0};
}

// A channel has its own fetches, credit, data connections and appends. A pair that has
// asynchronous topics uses a second one for all others, and for its coordinator logs.
inline constexpr std::int8_t kMainChannel = 0;
inline constexpr std::int8_t kSynchronousChannel = 1;

// The way of a partition's records, by which credit is accounted.
struct Route {
    std::int8_t channel = kMainChannel;
    BrokerId broker = kNoBroker;  // the leader at the target; kNoBroker: it may use all the credit
    static void fields(auto& io, auto& m) {
        io.field("Channel", m.channel, kafka::Since{0});
        io.field("Broker", m.broker, kafka::Since{0});
    }
    friend auto operator<=>(const Route&, const Route&) = default;
};

struct Hello {
    static constexpr auto kSchema = frame_schema("Hello", 1);
    std::int16_t protocol_version = kFrameProtocolVersion;
    std::string link;
    std::int8_t kind = 0;  // kafka::kReplicaLink, kafka::kAggregateLink
    std::string domain;
    std::vector<std::string> topics_include;
    std::vector<std::string> topics_exclude;
    std::vector<std::string> groups_include;
    std::vector<std::string> groups_exclude;
    bool wants_rights = false;
    // The source is a pair of clusters, joined by these replica links. The halves then speak of its
    // topics by the ids under which the target knows them, whichever cluster is read.
    std::vector<std::string> pair_links = {};
    std::string source_cluster_id = {};                     // as the target knows it, if it does
    std::vector<kafka::MirrorLinkTopic> known_topics = {};  // to the target
    bool only_looks = false;          // nothing is to be read: only who writes is of interest
    std::string source = {};          // the cluster to be read, where a process has this link twice
    WitnessQuestion of_witness = {};  // the connection ends with the answer
    // If the link's target is a pair: the cluster of the two that calls, and whether it is the
    // primary. A standby reads no records.
    std::string target = {};
    PairWord target_state = {};
    std::string target_cluster_id = {};  // so that the source side can find the reverse links
    std::string views_of = {};           // the pair whose View frames are wanted
    bool wants_quick_pings = false;      // the source has a second mirror to turn to
    bool knows_channels = false;         // and reports of changes
    bool opens_data_connections = false;
    // Set on a data connection, which gets no Welcome: the session and the channel that it serves.
    Uuid session = {};
    std::int8_t channel = kMainChannel;
    bool knows_barriers = false;
    bool confirms_changes = false;
    bool wants_watermarks = false;
    std::string caller = {};  // as its roster names it
    bool knows_record_rules = false;
    // If the pair of `pair_links` has a far standby: its links, and whether it is the one called.
    std::vector<std::string> far_links = {};
    bool calls_far_standby = false;
    bool accepts_compression = false;  // of the frames that the source side sends
    bool sends_receipts = false;       // as in Credit
    // The longest pause between pings that the target side accepts, if either site is intermittent.
    std::int32_t slow_heartbeat_ms = 0;
    bool has_intermittent_source = false;
    static void fields(auto& io, auto& m) {
        io.field("ProtocolVersion", m.protocol_version, kafka::Since{0});
        io.field("Link", m.link, kafka::Since{0});
        io.field("Kind", m.kind, kafka::Since{0});
        io.field("Domain", m.domain, kafka::Since{0});
        io.field("TopicsInclude", m.topics_include, kafka::Since{0});
        io.field("TopicsExclude", m.topics_exclude, kafka::Since{0});
        io.field("GroupsInclude", m.groups_include, kafka::Since{0});
        io.field("GroupsExclude", m.groups_exclude, kafka::Since{0});
        io.field("WantsRights", m.wants_rights, kafka::Since{0}, kafka::Tagged{0});
        io.field("PairLinks", m.pair_links, kafka::Since{0}, kafka::Tagged{1});
        io.field("SourceClusterId", m.source_cluster_id, kafka::Since{0}, kafka::Tagged{2});
        io.field("KnownTopics", m.known_topics, kafka::Since{0}, kafka::Tagged{3});
        io.field("OnlyLooks", m.only_looks, kafka::Since{0}, kafka::Tagged{4});
        io.field("Source", m.source, kafka::Since{0}, kafka::Tagged{5});
        io.field("OfWitness", m.of_witness, kafka::Since{0}, kafka::Tagged{6});
        io.field("TargetClusterId", m.target_cluster_id, kafka::Since{0}, kafka::Tagged{20});
        io.field("Target", m.target, kafka::Since{0}, kafka::Tagged{30});
        io.field("TargetState", m.target_state, kafka::Since{0}, kafka::Tagged{31});
        io.field("ViewsOf", m.views_of, kafka::Since{0}, kafka::Tagged{40});
        io.field("WantsQuickPings", m.wants_quick_pings, kafka::Since{0}, kafka::Tagged{50});
        io.field("KnowsChannels", m.knows_channels, kafka::Since{0}, kafka::Tagged{80});
        io.field(
            "OpensDataConnections", m.opens_data_connections, kafka::Since{0}, kafka::Tagged{81}
        );
        io.field("Session", m.session, kafka::Since{0}, kafka::Tagged{82});
        io.field("Channel", m.channel, kafka::Since{0}, kafka::Tagged{83});
        io.field("KnowsRecordRules", m.knows_record_rules, kafka::Since{0}, kafka::Tagged{106});
        io.field("WantsWatermarks", m.wants_watermarks, kafka::Since{0}, kafka::Tagged{100});
        io.field("ConfirmsChanges", m.confirms_changes, kafka::Since{0}, kafka::Tagged{530});
        io.field("Caller", m.caller, kafka::Since{0}, kafka::Tagged{780});
        io.field("KnowsBarriers", m.knows_barriers, kafka::Since{0}, kafka::Tagged{964});
        io.field("FarLinks", m.far_links, kafka::Since{0}, kafka::Tagged{990});
        io.field("CallsFarStandby", m.calls_far_standby, kafka::Since{0}, kafka::Tagged{991});
        io.field("AcceptsCompression", m.accepts_compression, kafka::Since{0}, kafka::Tagged{1000});
        io.field("SendsReceipts", m.sends_receipts, kafka::Since{0}, kafka::Tagged{1001});
        io.field("SlowHeartbeatMs", m.slow_heartbeat_ms, kafka::Since{0}, kafka::Tagged{1002});
        io.field(
            "HasIntermittentSource", m.has_intermittent_source, kafka::Since{0}, kafka::Tagged{1003}
        );
    }
    friend bool operator==(const Hello&, const Hello&) = default;
};

// With `dial: source`, the source side opens each connection with this frame. The target side pings
// until it needs the connection, and then sends Hello. It refuses with a Welcome.
struct Offer {
    static constexpr auto kSchema = frame_schema("Offer", 93);
    std::string link;
    std::string target;  // as in Hello
    std::string caller;  // as in Hello
    Uuid mirror;         // tells the source's mirrors apart, because a session must stay with one
    bool serves_site_calls = false;  // the target side may send a SiteCall instead of Hello
    static void fields(auto& io, auto& m) {
        io.field("Link", m.link, kafka::Since{0});
        io.field("Target", m.target, kafka::Since{0});
        io.field("Caller", m.caller, kafka::Since{0});
        io.field("Mirror", m.mirror, kafka::Since{0});
        io.field("ServesSiteCalls", m.serves_site_calls, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const Offer&, const Offer&) = default;
};

// How the source cluster answers the consumer half. Halves that do not tell leave it as it is here.
struct SourceContact {
    std::int32_t silence_ms = -1;  // since it last answered anything; -1: not told
    ErrorCode error = ErrorCode::kNone;
    std::string trouble;           // why it does not answer, as far as known
    std::string cluster;           // its name there
    std::string bad_address = {};  // as ClusterWatch::bad_address()
    static void fields(auto& io, auto& m) {
        io.field("SilenceMs", m.silence_ms, kafka::Since{0});
        io.field("Error", m.error, kafka::Since{0});
        io.field("Trouble", m.trouble, kafka::Since{0});
        io.field("Cluster", m.cluster, kafka::Since{0});
        io.field("BadAddress", m.bad_address, kafka::Since{0}, kafka::Tagged{0});
    }
    friend bool operator==(const SourceContact&, const SourceContact&) = default;
};

struct Welcome {
    static constexpr auto kSchema = frame_schema("Welcome", 2);
    std::int16_t protocol_version = kFrameProtocolVersion;
    std::optional<std::string> refusal;  // the connection ends after it
    std::string domain;
    std::string cluster_id;        // of the source
    SourceContact source = {};     // with a refusal, when the source is why
    std::string notice = {};       // what the halves do not agree on, in words
    bool begins_anywhere = false;  // Assign::begin is heeded
    bool tells_rights = false;     // as Hello wants it
    PairWord pair = {};
    std::int32_t authority_epoch = 0;  // of a replica link, as the source knows it
    kafka::LeasePromise promise = {};  // of a witness
    bool consents = false;             // likewise
    PairWord other_target = {};        // as in TargetReports::of_others()
    std::string serves = {};           // the cluster of a target pair that this half works for
    // Sent to a target pair: every cluster id under which origins of this source may be stored.
    std::vector<std::string> source_cluster_ids = {};
    kafka::TopicScope scope = {};  // of a replica link: what the patterns of both sides select
    // From a source pair: those of Hello::known_topics that this cluster never got.
    std::vector<kafka::MirrorLinkTopic> lost_topics = {};
    bool wants_confirmations = false;   // the link has synchronous topics
    kafka::WitnessAnswer witness = {};  // of a pair's witness
    bool pings_quickly = false;         // as Hello wants it
    Uuid session = {};                  // zero: one of the two sides does not know channels
    // The topics of kSynchronousChannel, beside the pair's logs. Empty: the link has one channel.
    kafka::TopicPatterns synchronous = {};
    bool lacks_hold = false;  // the source neither holds tombstones nor reports their removal
    bool stays_open = false;  // a witness takes another question on this connection
    std::int64_t record_rules = -1;  // their rules_checksum(); -1: the link has none
    // Sent by a source pair to a target pair, for origins that name a member which was rebuilt.
    std::vector<Uuid> source_topic_ids = {};
    // From a far standby with another ID than its failback link knows: what its far link has bound.
    std::vector<kafka::MirrorLinkTopic> copied_topics = {};
    bool wants_receipts = false;
    std::int32_t slow_heartbeat_ms = 0;  // as in Hello; 0: both sides ping as usual
    static void fields(auto& io, auto& m) {
        io.field("ProtocolVersion", m.protocol_version, kafka::Since{0});
        io.field("Refusal", m.refusal, kafka::Since{0}, kafka::NullableSince{0});
        io.field("Domain", m.domain, kafka::Since{0});
        io.field("ClusterId", m.cluster_id, kafka::Since{0});
        io.field("Source", m.source, kafka::Since{0}, kafka::Tagged{0});
        io.field("Notice", m.notice, kafka::Since{0}, kafka::Tagged{1});
        io.field("BeginsAnywhere", m.begins_anywhere, kafka::Since{0}, kafka::Tagged{2});
        io.field("TellsRights", m.tells_rights, kafka::Since{0}, kafka::Tagged{3});
        io.field("Pair", m.pair, kafka::Since{0}, kafka::Tagged{4});
        io.field("AuthorityEpoch", m.authority_epoch, kafka::Since{0}, kafka::Tagged{5});
        io.field("Promise", m.promise, kafka::Since{0}, kafka::Tagged{6});
        io.field("Consents", m.consents, kafka::Since{0}, kafka::Tagged{7});
        io.field("Scope", m.scope, kafka::Since{0}, kafka::Tagged{20});
        io.field("OtherTarget", m.other_target, kafka::Since{0}, kafka::Tagged{30});
        io.field("Serves", m.serves, kafka::Since{0}, kafka::Tagged{31});
        io.field("SourceClusterIds", m.source_cluster_ids, kafka::Since{0}, kafka::Tagged{32});
        io.field("LostTopics", m.lost_topics, kafka::Since{0}, kafka::Tagged{33});
        io.field("Witness", m.witness, kafka::Since{0}, kafka::Tagged{50});
        io.field("PingsQuickly", m.pings_quickly, kafka::Since{0}, kafka::Tagged{51});
        io.field("WantsConfirmations", m.wants_confirmations, kafka::Since{0}, kafka::Tagged{70});
        io.field("Session", m.session, kafka::Since{0}, kafka::Tagged{80});
        io.field("Synchronous", m.synchronous, kafka::Since{0}, kafka::Tagged{81});
        io.field("RecordRules", m.record_rules, kafka::Since{0}, kafka::Tagged{106});
        io.field("LacksHold", m.lacks_hold, kafka::Since{0}, kafka::Tagged{567});
        io.field("StaysOpen", m.stays_open, kafka::Since{0}, kafka::Tagged{568});
        io.field("SourceTopicIds", m.source_topic_ids, kafka::Since{0}, kafka::Tagged{990});
        io.field("CopiedTopics", m.copied_topics, kafka::Since{0}, kafka::Tagged{991});
        io.field("WantsReceipts", m.wants_receipts, kafka::Since{0}, kafka::Tagged{1001});
        io.field("SlowHeartbeatMs", m.slow_heartbeat_ms, kafka::Since{0}, kafka::Tagged{1002});
    }
    friend bool operator==(const Welcome&, const Welcome&) = default;
};

}  // namespace sealane::mirror
