// What is durable, of all logs in one small file, a few times a second. Recovery begins at the
// recovery points, which cost syncs of indexes and are seconds old; but where it may cut, and where
// bytes that are missing are a loss, this file says nearly to the last record.

#include "broker/log/directory/log_directory_inner.hpp"

namespace sealane::broker {

using runtime::Task;

// Without it the recovery points still hold.
Task<Status> LogDirectory::Inner::read_promises() {
    const auto text = co_await promise_file.read();
    co_return co_await adopt_offsets(kDurableOffsetsFile, text, promises, &raised_promises);
}

OffsetCheckpoint LogDirectory::Inner::all_promises() const {
    OffsetCheckpoint next;
    for (const auto& [partition, partition_log] : logs) {
        Offset durable = partition_log->durable_offset();
        // A damaged log is open only up to the damage, and what was durable beyond it is missing.
        if (partition_log->offline_cause() && promises.contains(partition))
            durable = std::max(durable, promises.at(partition));
        next.emplace_hint(next.end(), partition, durable);
    }
    // They are not open, and what was promised of them stays promised.
    for (const auto& [partition, cause] : failed) {
        const auto known = promises.find(partition);
        if (known != promises.end()) next.insert(*known);
    }
    return next;
}

std::optional<OffsetCheckpoint> LogDirectory::Inner::raised_promises_of(
    const std::vector<TopicPartition>& changed
) const {
    OffsetCheckpoint raised;
    for (const TopicPartition& partition : changed) {
        const auto found = logs.find(partition);
        const auto known = promises.find(partition);
        if (found == logs.end() || known == promises.end()) return std::nullopt;
        const Offset durable = found->second->durable_offset();
        if (durable < known->second) return std::nullopt;
        if (durable > known->second) raised.emplace(partition, durable);
    }
    return raised;
}

Task<Status> LogDirectory::Inner::store_promises(OffsetCheckpoint next) {
    const auto write = [this](std::string text) { return promise_file.write(std::move(text)); };
    return store_offsets(std::move(next), promises, raised_promises, write);
}

Task<Status> LogDirectory::Inner::write_promises() {
    const auto turn = co_await promise_turns.take();
    const std::uint64_t changes = disk.durable_changes();
    const auto changed = disk.take_changed_logs();
    const auto raised = changed ? raised_promises_of(*changed) : std::nullopt;
    Status written;
    if (!raised || (!raised->empty() && !can_add(raised_promises, *raised))) {
        written = co_await store_promises(all_promises());
    } else if (!raised->empty()) {
        written = co_await add_raised(*raised, promises, raised_promises);
    }
    if (written) promised_changes = changes;
    if (!written) disk.note_durable_change();  // the list of changed logs is gone
    co_return written;
}

Task<void> LogDirectory::Inner::keep_promising() {
    while (co_await tasks.sleep(config.promise_interval)) {
        // On a full disk, what was promised before stays true.
        if (promised_changes != disk.durable_changes()) (void)co_await write_promises();
    }
}

}  // namespace sealane::broker
