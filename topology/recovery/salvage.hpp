#pragma once
// The records that only the old writer of a link has: what it acknowledged and its target never got
// before it took over. They are read where they lie, and written into the topics of the new writer
// in transactions that also keep how far that is, so each is written once, however often it is
// tried.

#include "common/client/consumer.hpp"
#include "common/client/transactional_producer.hpp"
#include "common/link/link_positions.hpp"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace sealane::topology {

// Of one partition, which has the same name in both clusters.
struct SalvagePart {
    TopicPartition partition;
    Uuid topic_id;  // at the old writer
    Offset from{};
    Offset to{};  // one past the last
    // Transactions that began before `from`, and where. The new writer had to abort them, not
    // knowing how they end; what the old one has committed of them is salvaged as well.
    std::map<ProducerId, Offset> unended = {};

    // The first offset that may hold any of it.
    [[nodiscard]] Offset begin() const;
    [[nodiscard]] bool holds(const client::ConsumerRecord& record) const;
};

// Behind `ends`, as far as transactions have ended. Topics that are not there any more, or were
// made anew, have no part.
[[nodiscard]] runtime::Task<Result<std::vector<SalvagePart>>> find_salvage(
    client::ClusterClient& old_writer,
    client::ClusterClient& new_writer,
    std::vector<kafka::MirrorLinkEnd> ends,
    std::vector<kafka::MirrorLinkTopic> topics,
    Instant deadline
);

// In their order, without aborted ones. `patience`: for each bunch that is fetched.
using SalvageVisitor = std::function<void(const client::ConsumerRecord&)>;
[[nodiscard]] runtime::Task<Status> read_salvage(
    client::ClusterClient& old_writer, SalvagePart part, SalvageVisitor visit, Duration patience
);

class SalvageWriter {
 public:
    // `wreck`: names what is salvaged, and is another one for every failover.
    SalvageWriter(
        client::ClusterClient& old_writer, client::ClusterClient& new_writer, std::string_view wreck
    );
    // Ends what another run had begun, and learns how far the runs before came.
    [[nodiscard]] runtime::Task<Status> join(Instant deadline);
    // What is left of the part, into the same partition of `topic`; how many records that was.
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
    };
    [[nodiscard]] runtime::Task<Status> commit(SalvagePart part, Bunch bunch, Instant deadline);
    [[nodiscard]] kafka::MirrorOrigin origin_of(const SalvagePart& part) const;

    client::ClusterClient& old_writer_;
    client::ClusterClient& new_writer_;
    client::LinkPositionsReader reader_;
    client::TransactionalProducer producer_;
};

}  // namespace sealane::topology
