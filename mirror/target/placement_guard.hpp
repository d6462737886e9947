#pragma once
// PlacementGuard: a target recognizes a record that it has only within one partition. A rebuilt
// region may spread a site over other partitions than before, and the guard refuses those runs.

#include "common/kafka/messages/mirror_append.hpp"
#include "common/runtime/turn_lock.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class PlacementGuard {
 public:
    using Part = kafka::MirrorAppendRequest::Partition;

    explicit PlacementGuard(LinkBoard& board) : board_(board) {}

    // False if the partition is known to have all roots of the part.
    [[nodiscard]] bool is_due(const std::string& topic, const Part& part) const;
    // kPolicyViolation: the part has a root that is in another partition of the target topic. Any
    // other error is transient. It reads the other partitions only for a root that is new to this.
    [[nodiscard]] runtime::Task<Status> admit(std::string topic, const Part& part);

 private:
    struct Holding {
        Offset next{0};            // the partition has got the root's records below it
        bool is_retained = false;  // it still has some of them
    };
    // The roots of a target topic as they were read, and those that were admitted since.
    struct KnownRoots {
        explicit KnownRoots(runtime::WaitQueue& waits) : reading(waits) {}
        Uuid topic_id;
        std::int32_t link_epoch = -1;
        std::map<kafka::MirrorOrigin, std::map<PartitionId, Holding>> holders;
        runtime::TurnLock reading;  // of all partitions
        Instant expires;            // when they are to be read again
        Status completeness;        // an error if one of them did not respond
    };
    [[nodiscard]] bool is_current(const KnownRoots& known, const std::string& topic) const;
    void forget_deleted_topics();
    [[nodiscard]] runtime::Task<Status> forget_outdated(KnownRoots& known, std::string topic);
    [[nodiscard]] runtime::Task<Status> read_partition(KnownRoots& known, TopicPartition id);
    [[nodiscard]] runtime::Task<void> read_topic(KnownRoots& known, client::TopicInfo topic);
    [[nodiscard]] Status admit_root(
        KnownRoots& known, const TopicPartition& id, const kafka::RootRun& root
    ) const;

    LinkBoard& board_;
    // A running admit() shares its entry, which may be forgotten meanwhile.
    std::map<std::string, std::shared_ptr<KnownRoots>> topics_;
    std::size_t kept_topics_ = 0;  // by the last forget_deleted_topics()
};

}  // namespace sealane::mirror
