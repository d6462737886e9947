#pragma once
// Reads and changes a broker's data directory from outside, as an operator or a disk does. It uses
// none of the broker's recovery code.

#include "common/kafka/records/record_batch.hpp"
#include "tests/simulation/accidents/record_ledger.hpp"
#include "tests/simulation/world/disk.hpp"

namespace sealane::simulation {

inline constexpr const char* kDataDirectory = "/data";
[[nodiscard]] std::string directory_of(const TopicPartition& partition);
// The mount point of the disk that has the partition, or kDataDirectory.
[[nodiscard]] std::string log_dir_of(const Disk& disk, const TopicPartition& partition);

// The paths of all files under a directory, in order. A missing directory has none.
[[nodiscard]] std::vector<std::string> files_under(const Disk& disk, const std::string& directory);
// The paths of the <base>.log files in a directory, in order.
[[nodiscard]] std::vector<std::string> segments_in(const Disk& disk, const std::string& directory);

struct DirectorySnapshot {
    std::string directory;
    std::map<std::string, Inode> files;
};
[[nodiscard]] DirectorySnapshot take_snapshot(const Disk& disk, const std::string& directory);
// Replaces the directory durably.
void restore_snapshot(Disk& disk, const DirectorySnapshot& snapshot);
// Deletes a file or a directory durably.
void delete_path(Disk& disk, const std::string& path);

struct BatchOnDisk {
    std::string path;
    std::size_t position = 0;
    kafka::RecordBatch batch;
};
// The batches with a correct checksum in a directory's segments, including those behind damage.
[[nodiscard]] std::vector<BatchOnDisk> intact_batches(
    const Disk& disk, const std::string& directory
);

[[nodiscard]] RecordNumbers records_in_log(const Disk& disk, const TopicPartition& partition);
// The records of an uncompacted log from offset 0 to the first gap.
[[nodiscard]] RecordNumbers records_before_first_gap(
    const Disk& disk, const TopicPartition& partition
);
// The records in the segments of directories whose names end in -damaged, -lost or -diverged.
[[nodiscard]] RecordNumbers records_set_aside(const Disk& disk);
// The records in the segments of all directories.
[[nodiscard]] RecordNumbers records_on_disk(const Disk& disk);

}  // namespace sealane::simulation
