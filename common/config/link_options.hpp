#pragma once
// The options that a link of the topology passes on to its mirrors, with their defaults. A new
// option needs a member here and a row in link_option_table.cpp.

#include "common/base/time.hpp"
#include "common/config/record_rules.hpp"
#include "common/config/service_access.hpp"
#include "common/config/topic_naming.hpp"
#include "common/config/topic_policy.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace sealane::config {

// What to do about records that are expired, truncated or corrupt: stop the partition with its
// cause, or list them in the gap ledger and continue after them.
enum class OnGap : std::uint8_t { kStop, kLedger };
// Which side's mirror opens the connections between two hosts.
enum class Dial : std::uint8_t { kTarget, kSource };
// Whether a source partition keeps its number at the target, or is shifted by a number of the link.
enum class PartitionPlacement : std::uint8_t { kSame, kSpread };

// A smaller queue would hold less than one batch.
inline constexpr std::uint64_t kQueueBytesMin = 1ULL << 20U;

struct LinkOptions {
    bool acls = false;  // the ACLs of replicated topics and groups follow, if both sides say so
    SchemaTopics schemas = {};
    // The source side may send schemas that it does not translate, so that the target side can
    // check their IDs. Otherwise it sends digests.
    bool shares_schemas = false;
    RecordRules records = {};  // in a topology, those of the crossings come first
    std::string pair = {};     // the pair that the link belongs to, and whose view it relays
    // The pair whose far standby the link leads to or from. It relays that pair's views too.
    std::string far_pair = {};
    // The pair that both of the link's clusters are members of.
    [[nodiscard]] const std::string& common_pair() const { return pair.empty() ? far_pair : pair; }
    bool automatic_failover = false;
    // How long synchronous writes wait before the primary continues alone; none: it never does.
    std::optional<Duration> degrade_after = std::nullopt;
    bool standby = false;  // several mirrors run the link, and one of them is active
    Dial dial = Dial::kTarget;
    PartitionPlacement partitions = PartitionPlacement::kSame;
    // The number of target partitions to spread over. 0: as many as there are when a topic begins.
    std::int32_t spread_over = 0;
    bool compression = true;  // of the frames between two hosts, unless either side turns it off
    // Bytes per second of the frames with records, after compression; 0: no limit. If both sides
    // set one, the lower applies. It can change while the link runs.
    std::int64_t bandwidth = 0;
    // The most bytes in flight between the fetch and the target's acknowledgement.
    std::uint64_t queue_bytes = 32ULL << 20U;
    OnGap on_gap = OnGap::kStop;
    // These three give the names at the target of an aggregate link.
    std::string group_prefix = {};
    std::string target_topic = "{topic}";  // "{topic}" stands for the name at the source
    std::vector<RenameRule> renames = {};  // they take precedence over `target_topic`
    TopicPolicy topic_policy = {};

    [[nodiscard]] TopicNaming naming() const { return {renames, target_topic}; }
    friend bool operator==(const LinkOptions&, const LinkOptions&) = default;
};

// Adds the options that a mirror converts to another type, in the form that files give them.
struct DeclaredLinkOptions : LinkOptions {
    // How long the source accepts writes without contact to the target or the witness; none:
    // always.
    std::optional<Duration> lease = std::nullopt;
    std::optional<Duration> linger = std::nullopt;  // none: the mirror's default
    std::int32_t connections = 0;                   // 0: the mirror's default
    std::string acl_principals = {};                // as in ssl.principal.mapping.rules
    std::string begin = "earliest";                 // or latest, mirrormaker, or a time

    // The inherited comparison would ignore these members.
    friend bool operator==(const DeclaredLinkOptions&, const DeclaredLinkOptions&) = delete;
};

}  // namespace sealane::config
