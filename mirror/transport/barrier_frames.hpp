#pragma once
// A barrier keeps the positions of Kafka Connect's source connectors from overtaking their records.
// The source side withholds batches of an offset topic, and names the end offsets that the link's
// topics had after it read them. It sends the batches when the target has reached those ends.

#include "mirror/transport/watermark_frame.hpp"

namespace sealane::mirror {

// It replaces the channel's previous barrier.
struct Barrier {
    static constexpr auto kSchema = frame_schema("Barrier", 116);
    std::int8_t channel = kMainChannel;
    std::int64_t number = 0;
    std::vector<std::string> offset_topics = {};  // those that wait, so their own ends do not count
    std::vector<Watermark::Topic> topics = {};
    std::string error = {};  // why the ends are not known yet; such a barrier is never reached
    static void fields(auto& io, auto& m) {
        io.field("Channel", m.channel, kafka::Since{0});
        io.field("Number", m.number, kafka::Since{0});
        io.field("OffsetTopics", m.offset_topics, kafka::Since{0});
        io.field("Topics", m.topics, kafka::Since{0});
        io.field("Error", m.error, kafka::Since{0});
    }
    friend bool operator==(const Barrier&, const Barrier&) = default;
};

struct BarrierReached {
    static constexpr auto kSchema = frame_schema("BarrierReached", 117);
    std::int8_t channel = kMainChannel;
    std::int64_t number = 0;
    static void fields(auto& io, auto& m) {
        io.field("Channel", m.channel, kafka::Since{0});
        io.field("Number", m.number, kafka::Since{0});
    }
    friend bool operator==(const BarrierReached&, const BarrierReached&) = default;
};

}  // namespace sealane::mirror
