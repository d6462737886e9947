#pragma once
// ForeignAppender: does for a target without the mirror API what Appender does for a Sealane
// cluster. One transaction after the other, each with what has arrived for all partitions and the
// positions behind it. When one fails, all its partitions ask again where they continue.

#include "mirror/link/append_pace.hpp"
#include "mirror/target/kafka/foreign_batches.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/kafka/repeat_guard.hpp"
#include "mirror/target/kafka/standby_guard.hpp"
#include "mirror/target/kafka/tail_guard.hpp"

namespace sealane::mirror {

// Whether the appender must know the topic's max.message.bytes when it combines batches.
[[nodiscard]] bool has_small_batch_limit(const CarriedTopic& topic);

// The link's next writer aborts an open transaction, and writes its records again. Consumers with
// read_uncommitted would get both copies, so a writer that gives up its role waits so long for it.
inline constexpr Duration kLastTransactionTimeout = std::chrono::seconds(10);
[[nodiscard]] runtime::Task<void> await_transaction(LinkBoard& board, Instant deadline);

class ForeignAppender {
 public:
    ForeignAppender(LinkBoard& board, runtime::TaskGroup& tasks) : board_(board), tasks_(tasks) {}

    // Runs until the group stops. Only for a board with a foreign target.
    [[nodiscard]] runtime::Task<void> loop();

 private:
    using Key = std::pair<std::string, PartitionId>;
    struct Part {
        Key key;
        ForeignTarget::Moved moved;
        std::vector<ForeignBatch> batches;
        std::optional<Error> error;
    };
    // Of partitions that have something to write; nothing: there is none.
    [[nodiscard]] std::optional<std::size_t> ready_bytes() const;
    [[nodiscard]] bool is_ready(const Key& key, const CarriedPartition& carried, Instant now) const;
    [[nodiscard]] std::vector<Part> collect();
    [[nodiscard]] Part part_of(const Key& key, CarriedPartition& carried) const;
    [[nodiscard]] runtime::Task<void> refuse_repeats(RepeatGuard& guard, std::vector<Part>& parts);
    // Writes all parts and commits; an error of one is noted there.
    [[nodiscard]] runtime::Task<Status> carry(ForeignTarget& target, std::vector<Part>& parts);
    [[nodiscard]] std::size_t part_bytes() const;
    void settle(const std::vector<Part>& parts, const Status& committed);

    LinkBoard& board_;
    runtime::TaskGroup& tasks_;
    StandbyGuard guard_{board_};
    TailGuard tails_{board_};
    std::set<Key> refused_;
    Key last_;  // the partition served last: the next transaction begins behind it
    AppendPace pace_{std::size_t{16} << 20U};  // of a transaction
};

}  // namespace sealane::mirror
