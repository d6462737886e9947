#pragma once
// Lets a background reader give back the memory that its reads have taken in the page cache.

#include "common/runtime/files.hpp"

namespace sealane::runtime {

class CachedPages {
 public:
    virtual ~CachedPages() = default;
    virtual void drop_cached_pages(std::uint64_t at, std::uint64_t count) = 0;
};

// Does nothing for a simulated file.
inline void drop_cached_pages(File& file, std::uint64_t at, std::uint64_t count) {
    if (auto* const pages = dynamic_cast<CachedPages*>(&file)) pages->drop_cached_pages(at, count);
}

}  // namespace sealane::runtime
