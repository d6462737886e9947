#include "broker/replication/set_aside_records.hpp"

#include "broker/log/disk_space.hpp"

namespace sealane::broker {

using runtime::Task;

Task<Status> set_aside_records(
    LogDirectory& directory,
    PartitionPtr partition,
    Offset from,
    SetAsideReason reason,
    const runtime::TaskGroup& owner
) {
    constexpr std::size_t kCopiedAtOnce = 1U << 20U;
    const Offset end = partition->log_end();
    const LeaderEpoch epoch = partition->leader_epoch();
    if (from >= end) co_return Status{};
    const auto check_unchanged = [&]() -> Status {
        if (owner.stopping()) return fail(Error::stopped());
        if (partition->log_end() == end && partition->leader_epoch() == epoch) return {};
        return fail(ErrorCode::kNotLeaderOrFollower, "the log changed while it was set aside");
    };
    const auto copy = [&](SegmentWriter& writer) -> Task<Status> {
        for (Offset next = from; next < end;) {
            SEALANE_CO_TRY(
                auto read,
                co_await partition->read(next, kCopiedAtOnce, true, Partition::UpTo::kLogEnd)
            );
            SEALANE_CO_CHECK(check_unchanged());
            if (read.records.empty())
                co_return fail(ErrorCode::kKafkaStorageError, "the log is offline");
            SEALANE_CO_CHECK(
                co_await directory.disk().admit(read.records.size(), ReserveAccess::kNone)
            );
            SEALANE_CO_CHECK(co_await writer.append(next, std::move(read.records)));
            if (writer.is_full()) SEALANE_CO_CHECK(co_await writer.finish());
            next = read.next_offset;
        }
        co_return Status{};
    };
    SEALANE_CO_CHECK(
        co_await directory.set_aside_store().save(partition->id(), std::move(reason), copy)
    );
    co_return check_unchanged();
}

}  // namespace sealane::broker
