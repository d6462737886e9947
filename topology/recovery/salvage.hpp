#pragma once
// The tail of an old primary: the records that it acknowledged and the link's other cluster never
// got. A rejoin copies the tail into a salvage topic before it truncates the log.

#include "common/client/consumer.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/link/link_positions.hpp"
#include "topology/links/refetched_records.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sealane::topology {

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

    // The first offset that may hold any of it.
    [[nodiscard]] Offset begin() const;
    [[nodiscard]] bool holds(const client::ConsumerRecord& record) const;
};

// The tails after `ends`, as far as transactions have ended. A topic that the old primary has
// deleted or recreated has none. The topic need not exist at the new primary.
[[nodiscard]] runtime::Task<Result<std::vector<SalvagePart>>> find_salvage(
    client::ClusterClient& old_writer,
    client::ClusterClient& new_writer,
    std::vector<kafka::MirrorLinkEnd> ends,
    std::vector<kafka::MirrorLinkTopic> topics,
    Instant deadline
);

// Leaves out the records that aggregate links fetch again at the new primary, which is `moved.to`.
[[nodiscard]] runtime::Task<Status> exclude_refetched(
    ClusterPool& pool, const Link& moved, std::vector<SalvagePart>& parts, Instant deadline
);

// For the tails of an abandoned target. What was produced there from the salvage of `failover` is
// no salvage itself: the source is the primary again and has never lost those records.
[[nodiscard]] runtime::Task<Status> exclude_replayed(
    client::ClusterClient& target,
    std::string failover,
    std::vector<SalvagePart>& parts,
    Duration patience
);

// Where a record of a salvage topic came from. Its last header says so: "korea->tokyo@1:18668".
struct KeptOrigin {
    std::string failover;  // the link and its authority epoch
    Offset offset{};
};
void add_kept_origin(kafka::Record& record, const KeptOrigin& origin);
// Removes the header again. Records that an earlier version kept have none.
[[nodiscard]] std::optional<KeptOrigin> take_kept_origin(kafka::Record& record);

// The topic that lists the tails which a rejoin has kept, as link positions: `target_topic` is the
// salvage topic, `next` the end of the copy, `others` the offset at which the logs diverged and
// `last_epoch` the leader epoch of the last record.
[[nodiscard]] std::string kept_index_topic(std::string_view failover);

// Copies tails into salvage topics of the same cluster. Each transaction also stores how far the
// copy is, so a rerun copies no record twice.
class SalvageKeeper {
 public:
    SalvageKeeper(client::ClusterClient& old_writer, std::string failover);
    // Ends what another run had begun, and learns how far the runs before came.
    [[nodiscard]] runtime::Task<Status> join(Instant deadline);
    // Copies the rest of the part into the same partition of `topic`, and counts those records.
    [[nodiscard]] runtime::Task<Result<std::int64_t>> write(
        SalvagePart part, std::string topic, Duration patience
    );

 private:
    [[nodiscard]] runtime::Task<Status> make_topic(Instant deadline);
    // The batch, if there is one, and that everything below `next` is written.
    struct Bunch {
        std::string topic;
        std::optional<BufferSlice> batch;
        Offset next{};
        LeaderEpoch last_epoch = kNoLeaderEpoch;
    };
    [[nodiscard]] runtime::Task<Status> commit(SalvagePart part, Bunch bunch, Instant deadline);
    [[nodiscard]] kafka::MirrorOrigin origin_of(const SalvagePart& part) const;

    client::ClusterClient& cluster_;
    std::string failover_;
    client::LinkPositionsReader reader_;
    client::TransactionalProducer producer_;
};

}  // namespace sealane::topology
