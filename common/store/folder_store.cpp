#include "common/store/folder_store.hpp"

#include <algorithm>
#include <set>

namespace sealane::store {
namespace {

using runtime::OpenMode;
using runtime::Task;

constexpr Duration kFolderLockTimeout = 10s;

std::string parent_folder(const std::string& path) {
    const std::size_t slash = path.rfind('/');
    if (slash == std::string::npos) return ".";
    return path.substr(0, std::max<std::size_t>(slash, 1));
}

class FolderStore final : public Store {
 public:
    FolderStore(runtime::World& world, std::string root)
        : world_(world), files_(world.files()), root_(std::move(root)) {
        while (root_.size() > 1 && root_.ends_with('/')) root_.pop_back();
    }

    Task<Status> create(std::string key, BufferSlice bytes) override {
        const std::string path = root_ + "/" + key;
        const std::string folder = parent_folder(path);
        SEALANE_CO_CHECK(co_await prepare(folder));
        const std::string temporary = path + "." + world_.random_uuid().to_string() + ".tmp";
        Status done = co_await write(temporary, bytes);
        if (done) done = co_await publish(temporary, path);
        if (!done) (void)co_await files_.remove(temporary);
        if (!done && done.error().code() == ErrorCode::kAlreadyExists) {
            SEALANE_CO_TRY(const BufferSlice there, co_await read({key}, std::nullopt));
            if (there == bytes) done = {};
        }
        SEALANE_CO_CHECK(done);
        co_return co_await files_.sync_directory(folder);
    }

    Task<Result<BufferSlice>> read(StoredObject object, std::optional<ByteRange> range) override {
        const std::string path = root_ + "/" + object.key;
        if (!range) co_return co_await runtime::read_file(files_, path, kLargestObjectRead);
        if (range->count > kLargestObjectRead) co_return fail(ErrorCode::kOutOfBounds, path);
        SEALANE_CO_TRY(const auto file, co_await files_.open(path, OpenMode::kRead));
        co_return co_await file->read_at(range->first, static_cast<std::size_t>(range->count));
    }

    Task<Status> for_each_object(std::string prefix, ObjectVisitor visit) override {
        std::vector<std::string> folders{prefix.substr(0, prefix.rfind('/') + 1)};
        while (!folders.empty()) {
            const std::string folder = std::move(folders.back());
            folders.pop_back();
            std::string path = root_ + "/" + folder;
            path.pop_back();
            const auto entries = co_await files_.list(path);
            if (!entries && entries.error().code() == ErrorCode::kNotFound) continue;
            if (!entries) co_return fail(entries.error());
            for (const runtime::DirectoryEntry& entry : *entries) {
                const std::string key = folder + entry.name;
                if (!key.starts_with(prefix)) continue;
                if (entry.is_directory)
                    folders.push_back(key + "/");
                else
                    visit({key, "", entry.size});
            }
        }
        co_return Status{};
    }

    Task<Status> remove(StoredObject object) override {
        Status removed = co_await files_.remove(root_ + "/" + object.key);
        co_return !removed && removed.error().code() == ErrorCode::kNotFound ? Status{} : removed;
    }

    Task<Status> remove_empty_folder(std::string prefix) override {
        const std::string folder = parent_folder(root_ + "/" + prefix);
        SEALANE_CO_TRY(const auto entries, co_await files_.list(folder));
        if (!entries.empty()) co_return Status{};
        prepared_.erase(folder);
        co_return co_await files_.remove_tree(folder);
    }

 private:
    // Creates the folder, and makes its name durable up to the root's. It never recreates a folder
    // that has vanished since, so that the writer notices the loss.
    Task<Status> prepare(std::string folder) {
        if (prepared_.contains(folder)) co_return Status{};
        // The root of a volume that is no longer mounted is empty.
        if (!prepared_.empty() && folder != root_) {
            SEALANE_CO_TRY(const auto entries, co_await files_.list(root_));
            if (entries.empty()) co_return fail(ErrorCode::kNotFound, root_ + " was emptied");
        }
        SEALANE_CO_CHECK(co_await files_.make_directories(folder));
        for (std::string at = folder; at != root_; at = parent_folder(at))
            SEALANE_CO_CHECK(co_await files_.sync_directory(parent_folder(at)));
        // The parent of a mount point need not be readable.
        (void)co_await files_.sync_directory(parent_folder(root_));
        prepared_.insert(std::move(folder));
        co_return Status{};
    }

    Task<Status> write(std::string path, BufferSlice bytes) {
        SEALANE_CO_TRY(const auto file, co_await files_.open(path, OpenMode::kCreateExclusive));
        SEALANE_CO_CHECK(co_await file->write_at(0, bytes));
        co_return co_await file->sync();
    }

    // The lock makes the check and the rename one step, also between processes.
    Task<Status> publish(std::string temporary, std::string path) {
        const Instant deadline = world_.now() + kFolderLockTimeout;
        auto lock = co_await files_.lock(root_ + "/.lock");
        while (!lock && lock.error().code() == ErrorCode::kLocked && world_.now() < deadline) {
            co_await world_.sleep(2ms);
            lock = co_await files_.lock(root_ + "/.lock");
        }
        if (!lock) co_return fail(lock.error());
        const auto existing = co_await files_.open(path, OpenMode::kRead);
        if (existing) co_return fail(ErrorCode::kAlreadyExists, path);
        if (existing.error().code() != ErrorCode::kNotFound) co_return fail(existing.error());
        co_return co_await files_.rename(temporary, path);
    }

    runtime::World& world_;
    runtime::FileSystem& files_;
    std::string root_;
    std::set<std::string> prepared_;
};

}  // namespace

std::unique_ptr<Store> open_folder_store(runtime::World& world, std::string path) {
    return std::make_unique<FolderStore>(world, std::move(path));
}

}  // namespace sealane::store
