#include "broker/log/segment/file_cache.hpp"

namespace sealane::broker {

CachedFile::~CachedFile() {
    if (cache_ != nullptr) cache_->forget(*this);
}

void CachedFile::pin(bool on) {
    if (on == pinned_) return;
    pinned_ = on;
    if (cache_ == nullptr) return;
    auto& now = cache_->list_of(*this);
    now.splice(now.begin(), on ? cache_->recent_ : cache_->pinned_, place_);
}

runtime::Task<Result<std::shared_ptr<runtime::File>>> FileCache::use(
    CachedFile& slot, std::string path, runtime::OpenMode mode
) {
    if (slot.file_ != nullptr) {
        if (!slot.pinned_) recent_.splice(recent_.begin(), recent_, slot.place_);
        co_return slot.file_;
    }
    ++opening_;
    auto result = co_await files_.open(std::move(path), mode);
    --opening_;
    SEALANE_CO_TRY(auto opened, std::move(result));
    // Somebody else may have opened it meanwhile: one handle a file, so that errors meet there.
    if (slot.file_ == nullptr) keep(slot, std::move(opened));
    co_return slot.file_;
}

void FileCache::keep(CachedFile& slot, std::shared_ptr<runtime::File> file) {
    slot.file_ = std::move(file);
    slot.cache_ = this;
    slot.place_ = list_of(slot).insert(list_of(slot).begin(), &slot);
    while (recent_.size() > max_open_ || open_files() > descriptors_) {
        if (!close_least_recent()) break;
    }
}

bool FileCache::make_room() {
    while (open_files() + opening_ >= descriptors_) {
        if (!close_least_recent()) return false;
    }
    return true;
}

bool FileCache::close_least_recent() {
    for (auto at = recent_.end(); at != recent_.begin();) {
        --at;
        CachedFile& slot = **at;
        if (slot.file_.use_count() > 1 || at == recent_.begin()) continue;
        forget(slot);
        return true;
    }
    return false;
}

void FileCache::forget(CachedFile& slot) {
    if (slot.cache_ == nullptr) return;
    list_of(slot).erase(slot.place_);
    slot.cache_ = nullptr;
    slot.file_.reset();
    slot.verified_.reset();
}

}  // namespace sealane::broker
