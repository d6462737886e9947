#pragma once
// What is derived from the published image, for readers on any shard.

#include "broker/metadata/metadata_store.hpp"

#include <atomic>
#include <memory>
#include <mutex>

namespace sealane::broker {

// An image is published while all shards pause. The first reader after that fills in what follows
// from it, and the others wait for that. Every reader calls run() again after a suspension.
class OncePerImage {
 public:
    template <class Fill>
    void run(const MetadataStore& metadata, Fill fill) {
        if (metadata.is_current(filled_)) return;
        const std::lock_guard guard(mutex_);
        if (metadata.is_current(filled_)) return;
        fill();
        image_ = metadata.image();
        filled_ = image_.get();
    }

 private:
    std::atomic<const Image*> filled_ = nullptr;
    std::mutex mutex_;
    MetadataStore::ImagePtr image_;  // so that no other image gets its address
};

template <class Table>
class PublishedView {
 public:
    explicit PublishedView(const MetadataStore& metadata) : metadata_(metadata) {}

    // Valid until the next suspension.
    [[nodiscard]] const Table& get() { return *shared(); }
    [[nodiscard]] const std::shared_ptr<const Table>& shared() {
        once_.run(metadata_, [this] {
            table_ = std::make_shared<const Table>(Table::of(metadata_.current()));
        });
        return table_;
    }

 private:
    const MetadataStore& metadata_;
    OncePerImage once_;
    std::shared_ptr<const Table> table_ = std::make_shared<const Table>();
};

}  // namespace sealane::broker
