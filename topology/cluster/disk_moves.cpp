#include "topology/cluster/disk_moves.hpp"

#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::topology {

namespace {

struct DiskShare {
    std::string path;
    std::int64_t used = 0;
    std::int64_t capacity = 0;
    std::size_t count = 0;

    [[nodiscard]] double with(std::int64_t bytes) const {
        return static_cast<double>(used + bytes) /
               static_cast<double>(std::max<std::int64_t>(capacity, 1));
    }
};

// A broker keeps the end of each disk as a reserve.
constexpr double kHighestDiskShare = 0.9;

std::vector<DiskShare> shares_of_disks(const std::vector<DiskLoad>& disks) {
    std::vector<DiskShare> shares;
    for (const DiskLoad& disk : disks) {
        std::int64_t used = 0;
        for (const auto& [id, bytes] : disk.replicas) used += bytes;
        shares.push_back({disk.path, used, used + disk.free_bytes, disk.replicas.size()});
    }
    return shares;
}

struct ReplicaOnDisk {
    std::int64_t bytes = 0;
    TopicPartition id;
    std::size_t disk = 0;
};

std::vector<ReplicaOnDisk> largest_replicas_first(const std::vector<DiskLoad>& disks) {
    std::vector<ReplicaOnDisk> all;
    for (std::size_t i = 0; i < disks.size(); ++i)
        for (const auto& [id, bytes] : disks[i].replicas) all.push_back({bytes, id, i});
    std::ranges::sort(all, {}, [](const ReplicaOnDisk& one) {
        return std::pair(-one.bytes, one.id);
    });
    return all;
}

// Empty replicas are spread by their number, because they may grow.
DiskShare& emptiest_disk(std::vector<DiskShare>& shares, std::int64_t bytes) {
    return *std::ranges::min_element(shares, {}, [bytes](const DiskShare& one) {
        return std::pair(bytes == 0 ? 0 : one.with(bytes), one.count);
    });
}

}  // namespace

Result<DiskMoves> plan_disk_drain(
    const std::map<TopicPartition, std::int64_t>& replicas, const std::vector<DiskLoad>& targets
) {
    if (targets.empty())
        return fail(
            ErrorCode::kNoSpace,
            "the broker has no other data directory that is online and not cordoned"
        );
    std::vector<DiskShare> shares = shares_of_disks(targets);
    DiskMoves moves;
    for (const ReplicaOnDisk& replica : largest_replicas_first({{"", 0, replicas}})) {
        DiskShare& to = emptiest_disk(shares, replica.bytes);
        if (replica.bytes > 0 && to.with(replica.bytes) > kHighestDiskShare) {
            return fail(
                ErrorCode::kNoSpace,
                concat(
                    "the broker's other disks would be over 90 % full with ",
                    replica.id.to_string(),
                    "; add a disk, unset cordoned.log.dirs if it excludes one, or reassign "
                    "partitions to other brokers"
                )
            );
        }
        to.used += replica.bytes;
        ++to.count;
        moves[replica.id] = to.path;
    }
    return moves;
}

DiskMoves plan_disk_balance(const std::vector<DiskLoad>& disks) {
    std::vector<DiskShare> shares = shares_of_disks(disks);
    DiskMoves moves;
    for (const auto& [bytes, id, disk] : largest_replicas_first(disks)) {
        DiskShare& from = shares[disk];
        DiskShare& to = emptiest_disk(shares, bytes);
        // A move must gain at least half of its size, so that small differences cause none.
        if (bytes == 0 || to.with(bytes) >= std::min(from.with(-bytes / 2), kHighestDiskShare))
            continue;
        from.used -= bytes;
        to.used += bytes;
        moves[id] = to.path;
    }
    return moves;
}

}  // namespace sealane::topology
