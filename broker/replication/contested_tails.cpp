#include "broker/replication/contested_tails.hpp"

#include "broker/replication/set_aside_records.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

void ContestedTails::start() {
    tasks_.on_stop([this] { table_.context().contested.notify_all(); });
    tasks_.spawn([this] { return run(); });
}

Task<void> ContestedTails::stop() {
    co_await tasks_.stop_and_join();
}

// A fetcher retries its truncation at least once a second, which wakes this loop again.
Task<void> ContestedTails::run() {
    while (!tasks_.stopping()) {
        (void)co_await table_.context().contested.wait_until(Instant::never());
        std::vector<PartitionPtr> contested;
        for (const auto& [id, partition] : table_.all()) {
            if (partition->contested_tail()) contested.push_back(partition);
        }
        if (!tasks_.stopping()) co_await settle(std::move(contested));
    }
}

Task<void> ContestedTails::settle(std::vector<PartitionPtr> contested) {
    std::vector<kafka::ReportReplicaLogsRequest::Log> objections;
    for (const PartitionPtr& partition : contested) {
        if (partition->tail() != ReplicaTail::kCompared &&
            table_.may_drop_tail(table_.image(), partition->id(), table_.context().self)) {
            partition->release_tail(*partition->contested_tail());
        } else if (!is_decided(partition->tail())) {
            auto& log = objections.emplace_back();
            log.topic_id = partition->topic_id();
            log.partition = partition->id().partition;
            log.leader_epoch = partition->leader_epoch();
        }
    }
    Status objected;
    if (!objections.empty()) objected = co_await ports_.report_logs(std::move(objections));
    // A controller of version 0.2 holds no such election.
    const bool is_unheard = !objected && objected.error().code() == ErrorCode::kUnsupportedVersion;
    for (const PartitionPtr& partition : contested) {
        if (!partition->contested_tail() || !(is_decided(partition->tail()) || is_unheard))
            continue;
        const Status saved = co_await set_aside(partition);
        if (saved || saved.error().is_stopped()) continue;
        log_.warning(
            "records cannot be set aside, so the replica stays out of sync",
            {{"partition", partition->id().to_string()}, {"error", saved.error()}}
        );
    }
}

Task<Status> ContestedTails::set_aside(PartitionPtr partition) {
    const LogTailRange tail = *partition->contested_tail();
    const Offset first = std::max(tail.from, partition->log_start());
    if (first < tail.end) {
        const bool was_committed = first < partition->committed();
        const bool was_forced = partition->tail() == ReplicaTail::kOverruled;
        const SetAsideReason reason{
            was_committed || was_forced ? SetAsideKind::kLost : SetAsideKind::kDiverged,
            concat(
                "offsets ",
                first.value,
                " to ",
                tail.end.value - 1,
                " of ",
                partition->id().to_string(),
                ", which ",
                was_forced ? "an unclean election gave up" : "its leader lacks",
                was_committed ? concat(
                                    " (committed up to offset ",
                                    partition->committed().value - 1,
                                    " at least)"
                                )
                              : " (it is not known whether they were acknowledged)"
            )
        };
        SEALANE_CO_CHECK(
            co_await set_aside_records(table_.directory(), partition, first, reason, tasks_)
        );
    }
    partition->release_tail(tail);
    co_return Status{};
}

}  // namespace sealane::broker
