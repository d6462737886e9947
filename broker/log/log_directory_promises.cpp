// What is durable, of all logs in one small file, a few times a second. Recovery begins at the
// recovery points, which cost syncs of indexes and are seconds old; but where it may cut, and where
// bytes that are missing are a loss, this file says nearly to the last record.

#include "broker/log/log_directory_inner.hpp"
#include "common/runtime/on_shard.hpp"

namespace sealane::broker {

using runtime::Task;

// Without it the recovery points still hold.
Task<Status> LogDirectory::Inner::read_promises() {
    const auto text = co_await promise_file.read();
    if (!text && text.error().code() == ErrorCode::kNotFound) co_return Status{};
    auto decoded = text ? decode_offset_checkpoint(*text) : fail(text.error());
    if (decoded) {
        promises = *std::move(decoded);
    } else if (decoded.error().code() == ErrorCode::kCorrupt) {
        log.warning("ignoring a damaged file", {{"cause", decoded.error()}});
    } else {
        co_return fail(decoded.error());
    }
    co_return Status{};
}

Task<Status> LogDirectory::Inner::write_promises() {
    const auto turn = co_await promise_turns.take();
    const std::uint64_t changes = disk.durable_changes();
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
    if (next != promises) {
        const auto write = [&] { return promise_file.write(encode_offset_checkpoint(next)); };
        SEALANE_CO_CHECK(co_await runtime::on_shard(world, runtime::kFirstShard, write));
        promises = std::move(next);
    }
    promised_changes = changes;
    co_return Status{};
}

Task<void> LogDirectory::Inner::keep_promising() {
    while (co_await tasks.sleep(config.promise_interval)) {
        // On a full disk, what was promised before stays true.
        if (promised_changes != disk.durable_changes()) (void)co_await write_promises();
    }
}

}  // namespace sealane::broker
