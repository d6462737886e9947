#include "tests/simulation/accidents/data_directory.hpp"

#include "broker/log/segment/segment_name.hpp"
#include "common/kafka/records/record_reader.hpp"

namespace sealane::simulation {
namespace {

std::vector<runtime::DirectoryEntry> entries_of(const Disk& disk, const std::string& directory) {
    return disk.list(directory).value_or(std::vector<runtime::DirectoryEntry>{});
}

std::string parent_of(const std::string& path) {
    return path.substr(0, path.rfind('/'));
}

void scan_file(const Disk& disk, const std::string& path, std::vector<BatchOnDisk>& found) {
    const auto bytes = BufferSlice::copy_of(ByteView(disk.find(path)->bytes()));
    for (std::size_t position = 0; position < bytes.size();) {
        const auto batch = kafka::RecordBatch::parse(bytes.from(position));
        if (batch && batch->view().check_crc()) {
            found.push_back({path, position, *batch});
            position += batch->size();
        } else {
            ++position;
        }
    }
}

void add_numbers(const kafka::RecordBatch& batch, RecordNumbers& numbers) {
    const auto records = kafka::read_records(batch);
    for (const kafka::Record& record : records.value()) {
        if (const auto number = record_number(record)) numbers.insert(*number);
    }
}

RecordNumbers records_in_directories(
    const Disk& disk, std::string_view suffix, const std::string& root = kDataDirectory
) {
    RecordNumbers numbers;
    for (const auto& [point, mounted] : disk.mounts)
        numbers.merge(records_in_directories(*mounted, suffix, point));
    for (const auto& entry : entries_of(disk, root)) {
        if (entry.name.starts_with("__") || !entry.name.ends_with(suffix)) continue;
        for (const BatchOnDisk& found : intact_batches(disk, root + "/" + entry.name))
            add_numbers(found.batch, numbers);
    }
    return numbers;
}

}  // namespace

std::string directory_of(const TopicPartition& partition) {
    return kDataDirectory + ("/" + partition.to_string());
}

std::string log_dir_of(const Disk& disk, const TopicPartition& partition) {
    for (const auto& [point, mounted] : disk.mounts)
        if (mounted->list(point + "/" + partition.to_string())) return point;
    return kDataDirectory;
}

std::vector<std::string> files_under(const Disk& disk, const std::string& directory) {
    std::vector<std::string> paths;
    for (const auto& entry : entries_of(disk, directory)) {
        const std::string path = directory + "/" + entry.name;
        if (entry.is_directory) {
            std::ranges::move(files_under(disk, path), std::back_inserter(paths));
        } else {
            paths.push_back(path);
        }
    }
    return paths;
}

std::vector<std::string> segments_in(const Disk& disk, const std::string& directory) {
    std::vector<std::string> paths;
    for (const auto& entry : entries_of(disk, directory)) {
        const auto name = broker::parse_segment_file_name(entry.name);
        if (name && name->suffix == broker::kLogSuffix)
            paths.push_back(directory + "/" + entry.name);
    }
    return paths;
}

DirectorySnapshot take_snapshot(const Disk& disk, const std::string& directory) {
    DirectorySnapshot snapshot{directory, {}};
    for (const std::string& path : files_under(disk, directory))
        snapshot.files.emplace(path, *disk.find(path));
    return snapshot;
}

void restore_snapshot(Disk& disk, const DirectorySnapshot& snapshot) {
    delete_path(disk, snapshot.directory);
    for (const auto& [path, content] : snapshot.files) {
        disk.make_directories(parent_of(path));
        const auto file = disk.open(path, runtime::OpenMode::kCreateExclusive).value();
        *file = content;
        file->sync();
        disk.sync_directory(parent_of(path));
    }
}

void delete_path(Disk& disk, const std::string& path) {
    disk.remove_tree(path);
    disk.sync_directory(parent_of(path));
}

std::vector<BatchOnDisk> intact_batches(const Disk& disk, const std::string& directory) {
    std::vector<BatchOnDisk> found;
    for (const std::string& path : segments_in(disk, directory)) scan_file(disk, path, found);
    return found;
}

RecordNumbers records_in_log(const Disk& disk, const TopicPartition& partition) {
    return records_in_directories(disk, partition.to_string());
}

RecordNumbers records_before_first_gap(const Disk& disk, const TopicPartition& partition) {
    RecordNumbers numbers;
    Offset next(0);
    const std::string root = log_dir_of(disk, partition);
    const Disk& holder = root == kDataDirectory ? disk : *disk.mounts.at(root);
    for (const BatchOnDisk& found : intact_batches(holder, root + "/" + partition.to_string())) {
        if (found.batch->base_offset() != next) break;
        add_numbers(found.batch, numbers);
        next = found.batch->next_offset();
    }
    return numbers;
}

RecordNumbers records_set_aside(const Disk& disk) {
    RecordNumbers numbers;
    for (const char* suffix : {"-damaged", "-lost", "-diverged"})
        numbers.merge(records_in_directories(disk, suffix));
    return numbers;
}

RecordNumbers records_on_disk(const Disk& disk) {
    return records_in_directories(disk, "");
}

}  // namespace sealane::simulation
