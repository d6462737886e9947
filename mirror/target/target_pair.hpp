#pragma once
// TargetPair: one cluster of an active/passive pair that is the target of an aggregate link, as its
// producer half sees it. The half talks to no other cluster than its own. Everything that it needs
// to take over is in the origins of the replicated log.

#include "mirror/link/target_role.hpp"
#include "mirror/target/link_board.hpp"

namespace sealane::mirror {

class TargetPair {
 public:
    explicit TargetPair(LinkBoard& board) : board_(board) {}

    // Asks the cluster whether it is the primary. An error changes nothing.
    [[nodiscard]] runtime::Task<Status> look();
    void on_welcome(const Welcome& welcome);
    void on_ping(const Ping& ping) { other_ = ping.other_target; }

    [[nodiscard]] PairWord state() const { return here_; }
    [[nodiscard]] TargetRole role() const;
    // Why this half appends nothing, for status pages.
    [[nodiscard]] std::string why_idle() const;

    // Whether the link's bindings at this cluster predate its current period as the primary.
    [[nodiscard]] bool must_adopt() const;
    // Binds the link to the origins in the log.
    [[nodiscard]] runtime::Task<Status> adopt();
    // How far this cluster has each source partition. Partitions without a leader are left out.
    [[nodiscard]] runtime::Task<Result<std::vector<StoredTo>>> stored();

 private:
    struct Origins {
        std::vector<PartitionOrigins> partitions;
        std::optional<Error> incomplete;  // why a partition is missing
    };
    [[nodiscard]] runtime::Task<Result<Origins>> read_origins();
    void drop_other_sources(std::vector<PartitionOrigins>& partitions) const;

    LinkBoard& board_;
    std::string cluster_id_;  // that `here_` is about
    PairWord here_;
    PairWord other_;
    std::vector<std::string> source_cluster_ids_;
    std::set<Uuid> source_topic_ids_;
    std::optional<Instant> first_welcome_;
};

}  // namespace sealane::mirror
