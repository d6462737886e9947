#pragma once
// Copies the tail of an old primary into salvage topics, before a rejoin truncates its logs.

#include "common/client/consumer.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/link/link_positions.hpp"
#include "common/link/offset_ranges.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::client {

// The tail of one partition, which has the same name in both clusters.
struct SalvagePart {
    TopicPartition partition;
    Uuid topic_id;  // at the old primary
    Offset from{};
    Offset to{};           // one past the last
    Offset diverged_at{};  // below `from` if retention has deleted the start of the tail
    // Transactions that began before `from`, and where. The new primary had to abort them, not
    // knowing how they end; what the old one has committed of them is salvaged as well.
    std::map<ProducerId, Offset> unended = {};
    std::set<ProducerId> excluded = {};  // see exclude_replayed()
    OffsetRanges refetched = {};         // see exclude_refetched()
    // The start of the log, if the new primary had deleted it before it took over.
    Offset head_from{};
    Offset head_to{};

    // The first offset that may hold any of it.
    [[nodiscard]] Offset begin() const;
    [[nodiscard]] bool holds(const ConsumerRecord& record) const;
};

// Runs a step that reads the part, for many parts at once. Returns the first error.
[[nodiscard]] runtime::Task<Status> for_each_part(
    runtime::World& world,
    const std::vector<SalvagePart>& parts,
    std::function<runtime::Task<Status>(const SalvagePart&)> step
);

// A standby may rejoin several times in one authority epoch. Its salvage is numbered with this plus
// the link's epoch instead, which each rejoin raises.
inline constexpr std::int32_t kStandbySalvageEpochs = 1'000'000;

// The failover whose tails are kept.
struct SalvagedFailover {
    std::string link;
    std::int32_t authority_epoch = 0;
    std::vector<kafka::MirrorLinkTopic> topics;  // that the link has replicated

    [[nodiscard]] std::string name() const { return link + "@" + std::to_string(authority_epoch); }
    [[nodiscard]] std::string salvage_topic_of(const std::string& topic) const;
};

using SalvageTopics = std::map<std::string, std::string>;  // by the name of the original topic
// Avoids the names that the cluster would refuse. Another link may have fenced an earlier salvage
// there, or have replicated that of another cluster.
[[nodiscard]] runtime::Task<Result<SalvageTopics>> choose_salvage_topics(
    ClusterClient& old_primary,
    SalvagedFailover failover,
    std::vector<SalvagePart> parts,
    Instant deadline
);
// Copies each record once, also over several runs. Returns how many this run has copied. `timeout`
// limits each step, not the whole copy.
[[nodiscard]] runtime::Task<Result<std::int64_t>> keep_salvage(
    ClusterClient& old_primary,
    SalvagedFailover failover,
    std::vector<SalvagePart> parts,
    Duration timeout
);

inline constexpr std::string_view kKeptOriginHeader = "sealane.salvage";
// Where a record of a salvage topic came from. Its last header says so: "korea->tokyo@1:18668".
struct KeptOrigin {
    std::string failover;  // the link and its authority epoch
    Offset offset{};
};
void add_kept_origin(kafka::Record& record, const KeptOrigin& origin);
// Removes the header that add_kept_origin() has added. Records that an earlier version kept
// have none.
[[nodiscard]] std::optional<KeptOrigin> take_kept_origin(kafka::Record& record);

// The topic that lists the tails which a rejoin has kept, as link positions: `target_topic` is the
// salvage topic, `next` the end of the copy, `others` the offset at which the logs diverged and
// `last_epoch` the leader epoch of the last record.
[[nodiscard]] std::string kept_index_topic(std::string_view failover);

// Copies tails into salvage topics of the same cluster. Each transaction also stores how far the
// copy is, so a rerun copies no record twice.
class SalvageKeeper {
 public:
    SalvageKeeper(ClusterClient& old_writer, std::string failover);
    // Ends what another run had begun, and learns how far the runs before came.
    [[nodiscard]] runtime::Task<Status> join(Instant deadline);
    // Copies the rest of the part into the same partition of `topic`, and counts those records.
    // Concurrent calls for different parts share their transactions.
    [[nodiscard]] runtime::Task<Result<std::int64_t>> write(
        SalvagePart part, std::string topic, Duration patience
    );

 private:
    [[nodiscard]] runtime::Task<Status> make_topic(Instant deadline);
    // The offsets of the part that earlier runs have saved, and that `topic` still has.
    [[nodiscard]] runtime::Task<Result<OffsetRanges>> find_saved(
        SalvagePart part, std::string topic, Offset unmarked_to, Duration timeout
    );
    // The batch, if there is one, and that everything below `next` is written.
    struct Bunch {
        std::string topic;
        std::optional<BufferSlice> batch;
        Offset next{};
        LeaderEpoch last_epoch = kNoLeaderEpoch;
    };
    [[nodiscard]] runtime::Task<Status> commit(SalvagePart part, Bunch bunch, Duration timeout);
    // Writes the oldest waiting bunches in one transaction, and returns how many.
    [[nodiscard]] runtime::Task<Result<std::size_t>> commit_waiting(Instant deadline);
    [[nodiscard]] kafka::MirrorOrigin origin_of(const SalvagePart& part) const;

    ClusterClient& cluster_;
    std::string failover_;
    LinkPositionsReader reader_;
    TransactionalProducer producer_;
    struct Waiting {
        kafka::Record position;
        TransactionalProducer::Batches records;
    };
    std::deque<Waiting> waiting_;
    std::size_t queued_ = 0;     // bunches, since the start
    std::size_t committed_ = 0;  // the first so many of them
    bool is_committing_ = false;
    std::optional<Error> failure_;  // after it, the producer's transaction is lost
    runtime::Event progress_{cluster_.world().waits()};
};

}  // namespace sealane::client
