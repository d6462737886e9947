#include "common/runtime/damaged_file.hpp"

#include "common/runtime/resources.hpp"

#include <algorithm>

namespace sealane::runtime {

namespace {

class DamagedFile final : public File {
 public:
    explicit DamagedFile(std::unique_ptr<File> file) : file_(std::move(file)) {}

    Task<Result<BufferSlice>> read_at(std::uint64_t at, std::size_t count) override {
        constexpr std::uint64_t kPageBytes = 4096;
        auto whole = co_await file_->read_at(at, count);
        if (whole || whole.error().code() != ErrorCode::kIo) co_return whole;
        SEALANE_CO_TRY(const std::uint64_t file_size, size());
        BufferChain pages;
        for (const std::uint64_t end = std::min(at + count, file_size); at < end;) {
            const std::size_t length = std::min(kPageBytes - (at % kPageBytes), end - at);
            const auto page = co_await file_->read_at(at, length);
            pages.append(page ? *page : BufferSlice::copy_of(std::string(length, '\0')));
            at += length;
        }
        co_return pages.joined();
    }
    Task<Status> write_at(std::uint64_t at, BufferChain bytes) override {
        return file_->write_at(at, std::move(bytes));
    }
    Task<Status> sync() override { return file_->sync(); }
    Task<Status> truncate(std::uint64_t size) override { return file_->truncate(size); }
    Result<std::uint64_t> size() const override { return file_->size(); }

 private:
    std::unique_ptr<File> file_;
};

}  // namespace

bool is_file_damage(const Error& error) {
    const ErrorCode code = error.code();
    return code == ErrorCode::kCorrupt || code == ErrorCode::kIo ||
           (code == ErrorCode::kPermissionDenied && !is_shortage(error));
}

Task<Result<std::unique_ptr<File>>> open_damaged_file(FileSystem& files, std::string path) {
    SEALANE_CO_TRY(auto file, co_await files.open(std::move(path), OpenMode::kRead));
    co_return std::make_unique<DamagedFile>(std::move(file));
}

}  // namespace sealane::runtime
