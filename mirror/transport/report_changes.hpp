#pragma once
// The source side reports its topics and log ends every few seconds, because the target side needs
// to know that they are current. Only the differences cross the line, and the target side rebuilds
// each whole report. Both classes live as long as one connection. A core.

#include "mirror/transport/frames.hpp"
#include "mirror/transport/peer_memory.hpp"

#include <map>

namespace sealane::mirror {

class ReportEncoder {
 public:
    [[nodiscard]] Topics encode(Topics report);
    // A group is a set of partitions that are usually reported together.
    [[nodiscard]] EndsChanges encode(BrokerId group, std::vector<Ends> report);

 private:
    std::map<std::string, Topics::Topic> topics_;
    std::map<BrokerId, std::vector<Ends>> ends_;  // by topic and partition
};

class ReportDecoder {
 public:
    using GroupEnds = std::map<std::pair<std::string, PartitionId>, Ends>;

    explicit ReportDecoder(std::size_t most_bytes = kMostKeptBytes) : most_bytes_(most_bytes) {}

    // kMalformed: the topics, or the log ends, need more than `most_bytes` of memory.
    [[nodiscard]] Result<Topics> decode(Topics frame);
    // The result is valid until the next call.
    [[nodiscard]] Result<const GroupEnds*> decode(const EndsChanges& frame);

 private:
    std::size_t most_bytes_;
    std::map<std::string, Topics::Topic> topics_;
    std::map<BrokerId, GroupEnds> ends_;
    std::size_t ends_bytes_ = 0;
};

}  // namespace sealane::mirror
