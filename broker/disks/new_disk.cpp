#include "broker/disks/new_disk.hpp"

#include "broker/log/directory/disk_space.hpp"
#include "common/base/text.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

// Zero means that the file system does not report devices.
Task<std::uint64_t> device_of(runtime::FileSystem& files, std::string path) {
    const auto opened = co_await files.open(std::move(path), runtime::OpenMode::kRead);
    co_return opened ? (*opened)->stamp().device : 0;
}

Task<Status> check_mounted(runtime::FileSystem& files, const LogStore& store, std::string path) {
    const std::uint64_t device = co_await device_of(files, path);
    if (device == 0) co_return Status{};
    std::vector<std::string> others{"/"};
    for (const LogDirectory* one : store.online()) others.push_back(one->path());
    for (const std::string& other : others) {
        if (co_await device_of(files, other) != device) continue;
        co_return fail(
            ErrorCode::kInvalidRequest,
            concat(
                path,
                " is on the same file system as ",
                other,
                ", which its replicas could fill, so nothing was changed. Mount the new disk "
                "there, or rerun with --allow-shared-disk"
            )
        );
    }
    co_return Status{};
}

}  // namespace

Task<Status> check_new_disk(
    runtime::FileSystem& files, const LogStore& store, std::string path, NewDiskNeeds needs
) {
    if (!needs.may_be_shared) SEALANE_CO_CHECK(co_await check_mounted(files, store, path));
    SEALANE_CO_TRY(const std::uint64_t total, co_await files.total_bytes(path));
    SEALANE_CO_TRY(const std::uint64_t free, co_await files.free_bytes(path));
    // Only the reserve is kept free, so that a nearly full disk can be replaced by an equal one.
    DiskBudget budget(store.all().front()->config().reserve_bytes);
    budget.observe({}, {.total_bytes = total, .free_bytes = free});
    if (total == 0 || needs.bytes <= budget.available_bytes()) co_return Status{};
    co_return fail(
        ErrorCode::kNoSpace,
        concat(
            "the replicas need ",
            size_in_words(needs.bytes),
            ", but the disk of ",
            path,
            " has only ",
            size_in_words(budget.available_bytes()),
            " available, so nothing was changed. Mount a larger disk, or first rebuild them on the "
            "other disks with sealane cluster disk abandon"
        )
    );
}

}  // namespace sealane::broker
