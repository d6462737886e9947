#pragma once
// ShareKeeper: the leading mirror's part in spreading a link over several hosts. The leader begins
// every partition and keeps those that need a decision, so gaps, stop causes and switchovers are
// handled in one place. It hands the others to workers, and reads their progress from the target.

#include "mirror/target/link_board.hpp"
#include "mirror/target/link_seat.hpp"

#include <functional>

namespace sealane::mirror {

// Mirrors write the same bytes only if this is equal. Empty for a link without `schemas`.
[[nodiscard]] std::string translation_digest(const HalfContext& context);

class ShareKeeper {
 public:
    // Which of the source's mirrors the leader is connected to. Empty if it is not, or if the link
    // has a bandwidth limit, which only one mirror can enforce.
    using SourceTurn = std::function<std::optional<std::size_t>()>;

    ShareKeeper(LinkBoard& board, LinkSeat& seat, SourceTurn source_turn)
        : board_(board), seat_(seat), source_turn_(std::move(source_turn)) {}

    void start(runtime::TaskGroup& tasks);
    // Lets another mirror lead if the source responds to that one, but no longer to this one.
    void on_source_silence(Duration silence);
    void add_warnings(std::vector<std::string>& warnings) const;

 private:
    [[nodiscard]] bool may_share() const;
    [[nodiscard]] bool is_shareable(const CarriedPartition& carried) const;
    [[nodiscard]] WorkerShares divide(const WorkerOffers& offers) const;
    // What the members get in a rebalance.
    [[nodiscard]] WorkerShares assign(const WorkerOffers& offers) const;
    [[nodiscard]] runtime::Task<void> share_loop(runtime::TaskGroup& tasks);
    // Makes the copies follow the group's shares. False: a worker has a partition that it must not.
    [[nodiscard]] bool apply_shares();
    void review_shares();
    // At Apache Kafka, a partition changes hands only when the ForeignTarget has fenced its writer.
    void review_grants();
    [[nodiscard]] runtime::Task<void> observe_loop(runtime::TaskGroup& tasks);
    [[nodiscard]] runtime::Task<void> observe(bool also_idle);

    LinkBoard& board_;
    LinkSeat& seat_;
    SourceTurn source_turn_;
    // The target has lost records of these partitions, which an idle worker would not notice. They
    // stay with the leader until no share has them.
    std::set<kafka::SyncPartition> recalled_;
    Instant next_extension_;
};

}  // namespace sealane::mirror
