#include "common/runtime_asio/file_lock.hpp"

#include "common/runtime_asio/error_map.hpp"
#include "common/runtime_asio/linux_file.hpp"

#include <cctype>
#include <cerrno>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

namespace sealane::asio_runtime {
namespace {

class HeldLock final : public runtime::FileLock {
 public:
    HeldLock(std::shared_ptr<OpenFile> file, std::shared_ptr<const LockedDirectory> directory)
        : file_(std::move(file)), directory_(std::move(directory)) {}

 private:
    std::shared_ptr<OpenFile> file_;
    std::shared_ptr<const LockedDirectory> directory_;
};

std::string holder_of(const OpenFile& file) {
    char text[24] = {};
    const ssize_t count = ::pread(file.fd, text, sizeof text - 1, 0);
    std::string digits;
    for (ssize_t i = 0; i < count && std::isdigit(static_cast<unsigned char>(text[i])) != 0; ++i) {
        digits.push_back(text[i]);
    }
    if (digits == std::to_string(::getpid())) return "this process (" + digits + ") already";
    return digits.empty() ? "another process" : "process " + digits;
}

std::optional<std::pair<std::uint64_t, std::uint64_t>> device_and_inode(const std::string& path) {
    struct stat status{};
    if (::stat(path.c_str(), &status) != 0) return std::nullopt;
    return std::pair(status.st_dev, status.st_ino);
}

}  // namespace

LockedDirectory::LockedDirectory(const std::string& lock_path)
    : prefix_(lock_path.substr(0, lock_path.rfind('/') + 1)),
      identity_(device_and_inode(prefix_)) {}

Status LockedDirectory::check(const std::string& path) const {
    if (!path.starts_with(prefix_)) return {};
    const auto now = device_and_inode(prefix_);
    if (!now || now == identity_) return {};
    return fail(
        ErrorCode::kIo,
        prefix_ +
            " was replaced, mounted or unmounted after this process started, so the process does "
            "not write there. Put the right directory in place, and restart the process"
    );
}

Result<std::unique_ptr<runtime::FileLock>> lock_file(
    const std::string& path, std::shared_ptr<const LockedDirectory> directory
) {
    SEALANE_TRY(auto file, open_file(path, runtime::OpenMode::kCreate));
    if (::flock(file->fd, LOCK_EX | LOCK_NB) != 0) {
        if (errno != EWOULDBLOCK) return fail(file_error(errno, "lock " + path));
        return fail(ErrorCode::kLocked, "lock " + path + ": held by " + holder_of(*file));
    }
    const std::string content = std::to_string(::getpid()) + "\n";
    const bool written =
        ::ftruncate(file->fd, 0) == 0 && ::pwrite(file->fd, content.data(), content.size(), 0) >= 0;
    // The process id only improves an error message, so a full disk may go without it.
    if (!written && errno != ENOSPC && errno != EDQUOT) {
        return fail(file_error(errno, "write " + path));
    }
    return std::make_unique<HeldLock>(std::move(file), std::move(directory));
}

}  // namespace sealane::asio_runtime
