#pragma once
// Copies a part of an open file in pieces of bounded size.

#include "common/runtime/files.hpp"

#include <algorithm>

namespace sealane::broker {

struct ByteRange {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
};

// Where a file is copied onto itself, its bytes are written again.
[[nodiscard]] inline runtime::Task<Status> copy_bytes(
    runtime::File& from, ByteRange range, runtime::File& to, std::uint64_t position
) {
    constexpr std::uint64_t kCopiedAtOnce = 1U << 20U;
    for (std::uint64_t at = range.begin; at < range.end; at += kCopiedAtOnce) {
        const std::uint64_t size = std::min(kCopiedAtOnce, range.end - at);
        SEALANE_CO_TRY(auto piece, co_await from.read_at(at, size));
        SEALANE_CO_CHECK(co_await to.write_at(position + (at - range.begin), std::move(piece)));
    }
    co_return Status{};
}

}  // namespace sealane::broker
