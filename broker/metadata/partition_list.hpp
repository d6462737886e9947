#pragma once
// The state of a partition, and the states of a topic's partitions as a sequence whose copies share
// what did not change: changing one of ten thousand partitions copies one block, not all of them.

#include "common/base/ids.hpp"

#include <cstddef>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace sealane::broker {

// Reserved directory ids: no real directory has them.
inline constexpr Uuid kUnassignedDirectory{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1}};
// The replica's log is damaged or its disk failed; what it had does not count any more.
inline constexpr Uuid kLostDirectory{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 2}};
[[nodiscard]] inline bool is_real_directory(const Uuid& id) {
    return !id.is_zero() && id != kUnassignedDirectory && id != kLostDirectory;
}

// What is known about the records that a replica outside the ISR has and its leader lacks. The
// values are stored. Joining the ISR resets it.
enum class ReplicaTail : std::int8_t {
    kUncommitted = 0,  // every election has kept the committed records
    kUncompared = 1,   // the replica missed an election that may not have; it asks for another
    kCompared = 2,     // it has lost that other election, and sets the records aside
    kOverruled = 3,    // an unclean election gave the records up, and it sets them aside
    kSalvaged = 4,     // a link's rejoin has dealt with the records, and it drops them
    // As kOverruled, but one of the two logs may have given up damaged offsets. Leader epochs do
    // not show which, so the replica sets its whole log aside.
    kSuperseded = 5,
};
[[nodiscard]] constexpr bool is_overruled(ReplicaTail tail) {
    return tail == ReplicaTail::kOverruled || tail == ReplicaTail::kSuperseded;
}
[[nodiscard]] constexpr bool has_lost_election(ReplicaTail tail) {
    return tail == ReplicaTail::kCompared || is_overruled(tail);
}
[[nodiscard]] constexpr bool has_missed_election(ReplicaTail tail) {
    return tail == ReplicaTail::kUncompared || has_lost_election(tail);
}
[[nodiscard]] constexpr bool is_decided(ReplicaTail tail) {
    return tail != ReplicaTail::kUncommitted && tail != ReplicaTail::kUncompared;
}

struct PartitionState {
    std::vector<BrokerId> replicas;  // in assignment order: the first is the preferred leader
    std::vector<BrokerId> isr;       // never empty while there is a leader
    // Eligible leader replicas (KIP-966): not in sync, but they have every committed record.
    std::vector<BrokerId> elr;
    std::vector<BrokerId> last_known_elr;  // who led last, when the ISR has nobody
    std::vector<BrokerId> adding;          // of a reassignment under way
    std::vector<BrokerId> removing;
    BrokerId leader = kNoBroker;
    // Rises with every change of leadership; persisted, never goes back for one topic id.
    LeaderEpoch leader_epoch{0};
    std::int32_t partition_epoch = 0;  // rises with every change
    bool recovering = false;           // an unclean leader has not said yet that it recovered
    std::vector<Uuid> directories;     // of the replicas, same order; zero or reserved: unknown
    std::map<BrokerId, ReplicaTail> tails = {};  // kUncommitted is left out

    [[nodiscard]] bool is_reassigning() const { return !adding.empty() || !removing.empty(); }
    [[nodiscard]] bool has_lost_log(BrokerId replica) const;
    // The data directory with which the replica was last in sync. Empty if it is unknown or lost.
    [[nodiscard]] std::optional<Uuid> directory_of(BrokerId replica) const;
    [[nodiscard]] ReplicaTail tail_of(BrokerId replica) const;
    friend bool operator==(const PartitionState&, const PartitionState&) = default;
};

// What min.insync.replicas comes to for partitions of so many replicas, `set` being what somebody
// has set, at most as many as there are. Where nobody has (kMinInsyncUnset) it is two, but one less
// than the replicas, so that any one broker may be away: of one replica 1, of two 1, of three 2.
inline constexpr std::int32_t kMinInsyncUnset = 0;
[[nodiscard]] std::int32_t min_insync_replicas(std::int32_t set, std::size_t replicas);

// How many replicas must be in sync before records count as committed, `min_insync` being what is
// set for the topic. Replicas that a reassignment adds do not count before they are taken over:
// growing a topic from one replica to three must not stop its writes. Brokers and controller must
// use the same rule, or the ELR promises too much.
[[nodiscard]] std::size_t effective_min_isr(const PartitionState& state, std::int32_t min_insync);

// index = partition id. Copies are cheap and share blocks; change() and append() copy the block
// that they touch when anybody else has it.
class PartitionList {
 public:
    class Iterator {
     public:
        using value_type = PartitionState;
        using difference_type = std::ptrdiff_t;
        using reference = const PartitionState&;
        using pointer = const PartitionState*;
        using iterator_category = std::forward_iterator_tag;
        Iterator() = default;
        Iterator(const PartitionList* of, std::size_t index) : of_(of), index_(index) {}
        reference operator*() const { return (*of_)[index_]; }
        pointer operator->() const { return &(*of_)[index_]; }
        Iterator& operator++() {
            ++index_;
            return *this;
        }
        Iterator operator++(int) {
            Iterator before = *this;
            ++index_;
            return before;
        }
        friend bool operator==(const Iterator&, const Iterator&) = default;

     private:
        const PartitionList* of_ = nullptr;
        std::size_t index_ = 0;
    };

    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    // The index must be below size(); checked.
    [[nodiscard]] const PartitionState& operator[](std::size_t index) const;
    [[nodiscard]] const PartitionState& at(std::size_t index) const { return (*this)[index]; }
    [[nodiscard]] Iterator begin() const { return {this, 0}; }
    [[nodiscard]] Iterator end() const { return {this, size_}; }

    // Valid until the sequence is copied or changed again.
    [[nodiscard]] PartitionState& change(std::size_t index);
    PartitionState& append(PartitionState state);

    friend bool operator==(const PartitionList& a, const PartitionList& b);

 private:
    static constexpr std::size_t kBlock = 64;
    using Block = std::vector<PartitionState>;
    [[nodiscard]] Block& own(std::size_t block);

    std::vector<std::shared_ptr<Block>> blocks_;
    std::size_t size_ = 0;
};

}  // namespace sealane::broker
