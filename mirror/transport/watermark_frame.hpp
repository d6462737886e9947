#pragma once
// A watermark: every record that the source had acknowledged at a time is below these offsets.

#include "common/kafka/records/link_progress.hpp"
#include "mirror/transport/handshake_frames.hpp"

namespace sealane::mirror {

struct Watermark {
    static constexpr auto kSchema = frame_schema("Watermark", 94);
    struct Topic {
        std::string name;
        Uuid id;
        std::vector<Offset> ends;  // by partition; empty if one of them is not known
        static void fields(auto& io, auto& m) {
            io.field("Name", m.name, kafka::Since{0});
            io.field("Id", m.id, kafka::Since{0});
            io.field("Ends", m.ends, kafka::Since{0});
        }
        friend bool operator==(const Topic&, const Topic&) = default;
    };
    std::int64_t at_ms = 0;
    std::string cluster;
    std::vector<Topic> topics;
    bool has_same_patterns = false;  // as the target side
    bool may_lack_topics = false;    // ACLs hide some
    // What the links into the source had delivered before the ends were read. A route without
    // hops names the source's own topics that refused producers by then.
    std::vector<kafka::RouteProgress> upstream;
    static void fields(auto& io, auto& m) {
        io.field("AtMs", m.at_ms, kafka::Since{0});
        io.field("Cluster", m.cluster, kafka::Since{0});
        io.field("Topics", m.topics, kafka::Since{0});
        io.field("HasSamePatterns", m.has_same_patterns, kafka::Since{0});
        io.field("MayLackTopics", m.may_lack_topics, kafka::Since{0});
        io.field("Upstream", m.upstream, kafka::Since{0});
    }
    friend bool operator==(const Watermark&, const Watermark&) = default;
};

}  // namespace sealane::mirror
