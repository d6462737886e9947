#pragma once
// How far the records of each site have come over an aggregate link. The link's mirror stores it in
// the link's topic at the target, where the mirror of the next tier and the command line read it.

#include "common/base/ids.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/kafka/messages/mirror_types.hpp"

#include <string>
#include <vector>

namespace sealane::kafka {

// Only the last record of this partition counts.
inline constexpr PartitionId kLinkProgress{3};
inline constexpr std::int64_t kNeverComplete = -1;
// The site's topic refuses producers, and all that they wrote earlier has passed.
inline constexpr std::int64_t kAlwaysComplete = INT64_MAX;

// A link's position as the target has acknowledged it.
struct StoredEnd {
    MirrorOrigin origin;
    PartitionId partition{};  // at the target
    Offset end{};
    static void fields(auto& io, auto& m) {
        io.field("Origin", m.origin, Since{0});
        io.field("Partition", m.partition, Since{0});
        io.field("End", m.end, Since{0});
    }
    friend bool operator==(const StoredEnd&, const StoredEnd&) = default;
};

// One topic of a site on one route. The figures count offsets, summed over the partitions.
struct TopicProgress {
    struct Hop {
        std::int64_t passed = 0;    // of the site's offsets, whether they arrived or not
        std::int64_t lost = 0;      // beyond the first link, this includes other sites' offsets
        std::int64_t lost_ms = -1;  // when the link last recorded a loss, or began late
        // Only in the route of the link's own source. The progress of all routes through that
        // source topic holds while the target has these.
        std::vector<StoredEnd> ends = {};
        static void fields(auto& io, auto& m) {
            io.field("Passed", m.passed, Since{0});
            io.field("Lost", m.lost, Since{0});
            io.field("LostMs", m.lost_ms, Since{0});
            io.field("Ends", m.ends, Since{0});
        }
        friend bool operator==(const Hop&, const Hop&) = default;
    };
    std::string site_topic;
    std::string source_topic = {};  // its names before and after the last link
    std::string target_topic = {};
    Uuid target_topic_id = {};
    // Every record that the site had acknowledged by then has passed all links.
    std::int64_t until_ms = kNeverComplete;
    std::int64_t written = 0;  // at the site
    std::vector<Hop> hops = {};
    static void fields(auto& io, auto& m) {
        io.field("SiteTopic", m.site_topic, Since{0});
        io.field("SourceTopic", m.source_topic, Since{0});
        io.field("TargetTopic", m.target_topic, Since{0});
        io.field("TargetTopicId", m.target_topic_id, Since{0});
        io.field("UntilMs", m.until_ms, Since{0});
        io.field("Written", m.written, Since{0});
        io.field("Hops", m.hops, Since{0});
    }
    friend bool operator==(const TopicProgress&, const TopicProgress&) = default;
};

// The links from one site to the cluster that stores this.
struct RouteProgress {
    struct Hop {
        std::string link;
        std::string cluster = {};  // its source; empty if that has never reported
        std::string cluster_id = {};
        std::int64_t selection = 0;  // client::selection_digest(); 0: its two sides differ
        static void fields(auto& io, auto& m) {
            io.field("Link", m.link, Since{0});
            io.field("Cluster", m.cluster, Since{0});
            io.field("ClusterId", m.cluster_id, Since{0});
            io.field("Selection", m.selection, Since{0});
        }
        friend bool operator==(const Hop&, const Hop&) = default;
    };
    std::vector<Hop> hops;       // from the site on
    std::int64_t heard_ms = -1;  // when the site last reported
    // At that time, the site had no other topics that the links select.
    std::int64_t listed_ms = kNeverComplete;
    std::vector<TopicProgress> topics = {};
    static void fields(auto& io, auto& m) {
        io.field("Hops", m.hops, Since{0});
        io.field("HeardMs", m.heard_ms, Since{0});
        io.field("ListedMs", m.listed_ms, Since{0});
        io.field("Topics", m.topics, Since{0});
    }
    friend bool operator==(const RouteProgress&, const RouteProgress&) = default;

    [[nodiscard]] std::vector<std::string> links() const {
        std::vector<std::string> names;
        names.reserve(hops.size());
        for (const Hop& hop : hops) names.push_back(hop.link);
        return names;
    }
};

struct LinkProgress {
    static constexpr MessageSchema kSchema{"LinkProgress", MessageKind::kData, 0x5ED0, {0, 0}, 0};
    std::vector<RouteProgress> routes;  // the first one begins at the link's own source
    static void fields(auto& io, auto& m) { io.field("Routes", m.routes, Since{0}); }
};

}  // namespace sealane::kafka
