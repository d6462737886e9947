#pragma once
// ForeignAppender: does for a target without the mirror API what Appender does for a Sealane
// cluster. It writes in rounds. A round's transaction has the intents of most partitions, whose
// records follow it, and the records and positions of those that need a transaction. A partition
// that fails asks again where it continues.

#include "mirror/link/append_pace.hpp"
#include "mirror/target/kafka/intent_writer.hpp"
#include "mirror/target/kafka/repeat_guard.hpp"
#include "mirror/target/kafka/standby_guard.hpp"
#include "mirror/target/kafka/tail_guard.hpp"

namespace sealane::mirror {

// Whether the appender must know the topic's max.message.bytes when it combines batches.
[[nodiscard]] bool has_small_batch_limit(const CarriedTopic& topic);

// A writer that gives up its role waits so long for its round. The next writer would abort an open
// transaction and write its records again, and read_uncommitted consumers would get both copies.
inline constexpr Duration kLastTransactionTimeout = std::chrono::seconds(10);
[[nodiscard]] runtime::Task<void> await_transaction(LinkBoard& board, Instant deadline);

class ForeignAppender {
 public:
    ForeignAppender(LinkBoard& board, runtime::TaskGroup& tasks) : board_(board), tasks_(tasks) {}

    // Runs until the group stops. Only for a board with a foreign target.
    [[nodiscard]] runtime::Task<void> loop();

 private:
    using Key = std::pair<std::string, PartitionId>;
    using Part = ForeignPart;
    // Of partitions that have something to write; nothing: there is none.
    [[nodiscard]] std::optional<std::size_t> ready_bytes() const;
    [[nodiscard]] bool is_ready(const Key& key, const CarriedPartition& carried, Instant now) const;
    [[nodiscard]] std::vector<Part> collect();
    [[nodiscard]] Part part_of(const Key& key, CarriedPartition& carried) const;
    [[nodiscard]] runtime::Task<void> refuse_repeats(RepeatGuard& guard, std::vector<Part>& parts);
    [[nodiscard]] runtime::Task<void> write_round(RepeatGuard& repeats);
    // Writes all parts; an error of one is noted there. After a failure, join the target again.
    [[nodiscard]] runtime::Task<Status> carry(ForeignTarget& target, std::vector<Part>& parts);
    // Returns what to commit with the transaction.
    [[nodiscard]] runtime::Task<Result<std::vector<ForeignTarget::Moved>>> write_transaction(
        ForeignTarget& target, std::vector<Part>& parts, Instant deadline
    );
    // Whether a round begins at once, whose transaction also stores the positions of the last one.
    [[nodiscard]] bool has_backlog() const;
    [[nodiscard]] runtime::Task<void> store_positions(Duration timeout);
    [[nodiscard]] std::size_t part_bytes() const;
    void settle(const std::vector<Part>& parts, const Status& committed);

    LinkBoard& board_;
    runtime::TaskGroup& tasks_;
    StandbyGuard guard_{board_};
    TailGuard tails_{board_};
    IntentWriter intents_{board_, tails_};
    std::set<Key> refused_;
    Key last_;  // the partition served last: the next transaction begins behind it
    AppendPace pace_{std::size_t{16} << 20U};  // of a transaction
};

}  // namespace sealane::mirror
