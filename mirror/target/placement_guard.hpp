#pragma once
// PlacementGuard: a target recognizes a record that it has only within one partition. A rebuilt
// region may spread a site over other partitions than before, and the guard refuses those runs.

#include "common/kafka/messages/mirror_append.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class PlacementGuard {
 public:
    explicit PlacementGuard(LinkBoard& board) : board_(board) {}

    // kPolicyViolation: the part has a root that is in another partition of the target topic. Any
    // other error is transient. It reads the target only for a root that is new to the partition.
    [[nodiscard]] runtime::Task<Status> admit(
        std::string topic, const kafka::MirrorAppendRequest::Partition& part
    );

 private:
    struct Holding {
        Offset next{0};            // the partition has got the root's records below it
        bool is_retained = false;  // it still has some of them
    };
    // The roots of a target topic as they were read, and those that were admitted since.
    struct KnownRoots {
        Uuid topic_id;
        std::int32_t link_epoch = -1;
        Instant expires;
        std::map<kafka::MirrorOrigin, std::map<PartitionId, Holding>> holders = {};
        Status completeness = {};  // an error if a partition could not be read
    };
    [[nodiscard]] runtime::Task<KnownRoots> read_known_roots(client::TopicInfo topic);
    [[nodiscard]] Status admit_root(
        const std::string& topic, PartitionId partition, const kafka::RootRun& root
    );

    LinkBoard& board_;
    std::map<std::string, KnownRoots> topics_;
};

}  // namespace sealane::mirror
