#pragma once
// ReplayWriter: writes the salvaged records of one failover together with their journal entries.

#include "common/client/transactional_producer.hpp"
#include "common/runtime/turn_lock.hpp"
#include "topology/recovery/salvage_journal.hpp"

#include <deque>

namespace sealane::topology {

// In one transaction. This bounds the size of its journal entries.
inline constexpr std::size_t kReplayBatchRecords = 10'000;

[[nodiscard]] std::size_t encoded_size_bound(const kafka::Record& record);
// Such an error concerns one topic, so the others are still written.
[[nodiscard]] bool refuses_records(ErrorCode code);

class ReplayWriter {
 public:
    ReplayWriter(client::ClusterClient& primary, std::string failover, Duration patience);

    // The first call fences other runs, and reads what they have committed.
    [[nodiscard]] runtime::Task<Status> join(SalvageJournal& journal);
    // Concurrent calls share transactions, and must name different partitions. After an error other
    // than a refusal, all calls fail: another run may have written the records since.
    [[nodiscard]] runtime::Task<Status> write_and_commit(
        SalvagedLog log, const std::vector<kafka::Record>& records, OffsetSet left_out = {}
    );

    // For a sole caller. Opens a transaction, and returns the offset that the first record got.
    [[nodiscard]] runtime::Task<Result<Offset>> write(
        SalvagedLog log, const std::vector<kafka::Record>& records
    );
    [[nodiscard]] runtime::Task<Status> commit() { return producer_.commit(deadline()); }
    [[nodiscard]] runtime::Task<Status> abort() { return producer_.begin_anew(deadline()); }

 private:
    struct Part {
        SalvagedLog log;
        const std::vector<kafka::Record>& records;
        OffsetSet left_out = {};
        Offset first_offset = {};
        std::optional<Status> outcome = {};
    };

    [[nodiscard]] Instant deadline() { return primary_.world().now() + patience_; }
    [[nodiscard]] runtime::Task<Status> fence_and_read(SalvageJournal& journal);
    // A part that the primary refuses gets its outcome. Any other error is the call's.
    [[nodiscard]] runtime::Task<Status> write_parts(std::vector<Part*> parts);
    [[nodiscard]] runtime::Task<Status> commit_parts(std::vector<Part*> parts);
    [[nodiscard]] std::vector<Part*> take_waiting();

    client::ClusterClient& primary_;
    std::string failover_;
    Duration patience_;
    client::TransactionalProducer producer_;
    runtime::TurnLock lock_;
    bool has_joined_ = false;
    Status health_;
    std::deque<Part*> waiting_;
};

}  // namespace sealane::topology
