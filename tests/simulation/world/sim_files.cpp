// runtime::FileSystem and File over a virtual disk: every call takes virtual time, then acts.

#include "common/runtime/file_time.hpp"
#include "tests/simulation/world/sim_world.hpp"

#include <algorithm>

namespace sealane::simulation {
namespace {

using runtime::Task;

Task<void> await_hung_disk(SimWorld& world, const Disk& disk) {
    while (disk.faults.hangs) co_await world.sleep(100ms);
}

Task<void> await_disk(SimWorld& world, Disk& disk, Duration latency) {
    ++disk.calls;
    return disk.faults.hangs ? await_hung_disk(world, disk) : world.sleep(latency);
}

// What the kernel sends is what lies in memory when its turn comes: bit rot does not reach it, but
// a file that was cut and written again since has its new bytes there.
class SimStretch final : public StoredBytes {
 public:
    SimStretch(std::shared_ptr<const Inode> inode, std::uint64_t at, std::size_t count)
        : inode_(std::move(inode)),
          at_(at),
          bytes_(BufferSlice::copy_of(ByteView(inode_->bytes()).subspan(at, count))),
          truncations_(inode_->truncations()) {}
    [[nodiscard]] std::size_t size() const override { return bytes_.size(); }
    [[nodiscard]] bool copy_to(MutableByteView into, std::size_t from) const override {
        ByteView source = bytes_.view();
        if (inode_->truncations() != truncations_) {
            if (inode_->bytes().size() < at_ + bytes_.size()) return false;
            source = ByteView(inode_->bytes()).subspan(at_, bytes_.size());
        }
        std::ranges::copy(source.subspan(from, into.size()), into.begin());
        return true;
    }

 private:
    std::shared_ptr<const Inode> inode_;
    std::uint64_t at_;
    BufferSlice bytes_;
    std::uint64_t truncations_;
};

class SimFile final : public runtime::File, public runtime::FileTime {
 public:
    SimFile(
        SimWorld& world,
        std::shared_ptr<Inode> inode,
        std::string path,
        std::shared_ptr<bool> descriptor
    )
        : world_(world),
          disk_(world.disk().at(path)),
          inode_(std::move(inode)),
          path_(std::move(path)),
          descriptor_(std::move(descriptor)) {}

    Task<Result<BufferSlice>> read_at(std::uint64_t at, std::size_t count) override {
        co_await await_disk(world_, disk_, disk_.faults.latency);
        if (inode_->is_unreadable()) co_return fail(ErrorCode::kIo, path_ + ": EIO (injected)");
        inode_->note_read();
        const auto& bytes = inode_->bytes();
        if (at >= bytes.size()) co_return BufferSlice{};
        const auto available = bytes.size() - static_cast<std::size_t>(at);
        co_return BufferSlice::copy_of(
            ByteView(bytes).subspan(static_cast<std::size_t>(at), std::min(count, available))
        );
    }
    Task<Status> write_at(std::uint64_t at, BufferChain bytes) override {
        co_await await_disk(world_, disk_, disk_.faults.latency);
        const auto& faults = disk_.faults;
        SEALANE_CO_CHECK(disk_.check_writable(path_));
        if (faults.write_fails) co_return fail(ErrorCode::kIo, path_ + ": EIO (injected)");
        if (!disk_.has_room(bytes.size())) {
            // As real disks do: a part may have been written.
            const BufferSlice all = bytes.joined();
            inode_->write(at, all.view().first(all.size() / 2));
            inode_->set_modified(world_.wall());
            co_return fail(ErrorCode::kNoSpace, path_ + ": no space left (injected)");
        }
        std::uint64_t to = at;
        for (const BufferSlice& slice : bytes.slices()) {
            inode_->write(to, slice.view());
            to += slice.size();
        }
        inode_->set_modified(world_.wall());
        co_return Status{};
    }
    Task<Status> sync() override {
        co_await await_disk(world_, disk_, disk_.faults.sync_latency);
        const auto& faults = disk_.faults;
        const bool bad_place = !faults.bad_paths.empty() && path_.contains(faults.bad_paths);
        if (faults.sync_fails || bad_place) {
            inode_->fail_sync();
            co_return fail(ErrorCode::kIo, path_ + ": sync failed (injected)");
        }
        const bool lie =
            !disk_.lies_about.empty() && path_.find(disk_.lies_about) != std::string::npos;
        if (!lie) inode_->sync();
        co_return Status{};
    }
    Task<Status> truncate(std::uint64_t size) override {
        co_await await_disk(world_, disk_, disk_.faults.latency);
        SEALANE_CO_CHECK(disk_.check_writable(path_));
        inode_->truncate(size);
        inode_->set_modified(world_.wall());
        co_return Status{};
    }
    [[nodiscard]] Result<std::uint64_t> size() const override { return inode_->bytes().size(); }
    // Now and then something has left the memory.
    std::shared_ptr<const StoredBytes> stretch(std::uint64_t at, std::size_t count) override {
        const bool gone = inode_->is_rotten() || at + count > inode_->bytes().size();
        if (gone || world_.rng().chance(1, 8)) return nullptr;
        return std::make_shared<SimStretch>(inode_, at, count);
    }
    [[nodiscard]] runtime::FileStamp stamp() const override { return inode_->stamp(); }
    [[nodiscard]] Result<WallTime> modified() const override { return inode_->modified(); }
    Status set_modified(WallTime at) override {
        inode_->set_modified(at);
        return {};
    }

 private:
    SimWorld& world_;
    Disk& disk_;
    std::shared_ptr<Inode> inode_;
    std::string path_;
    std::shared_ptr<bool> descriptor_;
};

class SimLock final : public runtime::FileLock {
 public:
    SimLock(Disk& disk, std::string path) : disk_(disk), path_(std::move(path)) {}
    ~SimLock() override { disk_.locks().erase(path_); }

 private:
    Disk& disk_;
    std::string path_;
};

}  // namespace

Task<Result<std::unique_ptr<runtime::File>>> SimWorld::open(
    std::string path, runtime::OpenMode mode
) {
    Disk& disk = disk_.at(path);
    co_await await_disk(*this, disk, disk.faults.latency);
    SEALANE_CO_CHECK(check_descriptor(path));
    if (mode != runtime::OpenMode::kRead) SEALANE_CO_CHECK(disk.check_writable(path));
    if (mode == runtime::OpenMode::kCreate || mode == runtime::OpenMode::kCreateExclusive)
        SEALANE_CO_CHECK(disk.check_creatable(path));
    SEALANE_CO_TRY(auto inode, disk.open(path, mode));
    co_return std::make_unique<SimFile>(*this, std::move(inode), std::move(path), open_files_);
}

Task<Status> SimWorld::rename(std::string from, std::string to) {
    Disk& disk = disk_.at(from);
    co_await await_disk(*this, disk, disk.faults.latency);
    SEALANE_CO_CHECK(disk.check_writable(from));
    co_return disk.rename(from, to);
}

Task<Status> SimWorld::remove(std::string path) {
    Disk& disk = disk_.at(path);
    co_await await_disk(*this, disk, disk.faults.latency);
    SEALANE_CO_CHECK(disk.check_writable(path));
    co_return disk.remove(path);
}

Task<Status> SimWorld::remove_tree(std::string path) {
    Disk& disk = disk_.at(path);
    co_await await_disk(*this, disk, disk.faults.latency);
    SEALANE_CO_CHECK(check_descriptor(path));
    SEALANE_CO_CHECK(disk.check_writable(path));
    disk.remove_tree(path);
    co_return Status{};
}

Task<Status> SimWorld::make_directories(std::string path) {
    Disk& disk = disk_.at(path);
    co_await await_disk(*this, disk, disk.faults.latency);
    SEALANE_CO_CHECK(disk.check_creatable(path));
    disk.make_directories(path);
    co_return Status{};
}

Task<Status> SimWorld::sync_directory(std::string path) {
    Disk& disk = disk_.at(path);
    co_await await_disk(*this, disk, disk.faults.sync_latency);
    SEALANE_CO_CHECK(check_descriptor(path));
    disk.sync_directory(path);
    co_return Status{};
}

Task<Result<std::vector<runtime::DirectoryEntry>>> SimWorld::list(std::string path) {
    Disk& disk = disk_.at(path);
    co_await await_disk(*this, disk, disk.faults.latency);
    SEALANE_CO_CHECK(check_descriptor(path));
    co_return disk.list(path);
}

Task<Result<std::uint64_t>> SimWorld::free_bytes(std::string path) {
    Disk& disk = disk_.at(path);
    const std::uint64_t used = disk.used();
    co_return used < disk.faults.capacity ? disk.faults.capacity - used : 0;
}

Task<Result<std::uint64_t>> SimWorld::total_bytes(std::string path) {
    Disk& disk = disk_.at(path);
    co_return disk.faults.capacity;
}

Task<Result<runtime::VolumeState>> SimWorld::volume_state(std::string path) {
    Disk& disk = disk_.at(path);
    const std::uint64_t total = disk.faults.inodes;
    co_return runtime::VolumeState{
        .total_inodes = total,
        .free_inodes = total - std::min(total, disk.used_inodes()),
        .read_only = disk.faults.read_only,
    };
}

Status SimWorld::check_descriptor(const std::string& path) const {
    const auto open = static_cast<std::uint64_t>(open_files_.use_count() - 1);
    const bool at_limit = disk_.limits.descriptors != 0 && open >= disk_.limits.descriptors;
    if (!at_limit && !disk_.faults.out_of_descriptors) return {};
    return fail(ErrorCode::kBusy, path + ": too many open files (injected)");
}

Task<Result<std::unique_ptr<runtime::FileLock>>> SimWorld::lock(std::string path) {
    Disk& disk = disk_.at(path);
    if (!disk.locks().insert(path).second) {
        co_return fail(ErrorCode::kLocked, path + " is held by another process");
    }
    co_return std::make_unique<SimLock>(disk, std::move(path));
}

}  // namespace sealane::simulation
