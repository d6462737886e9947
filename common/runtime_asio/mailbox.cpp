#include "common/runtime_asio/mailbox.hpp"

#include <boost/asio/post.hpp>

#include <algorithm>
#include <iterator>

namespace sealane::asio_runtime {
namespace {

// A long turn sends in between: else two loops would take turns instead of working side by side.
constexpr std::size_t kMostTogether = 16;

}  // namespace

void Mailbox::send(Message message) {
    if (closed_) return;
    written_.push_back(std::move(message));
    if (written_.size() == 1) boost::asio::post(from_, [this] { flush(); });
    if (written_.size() == kMostTogether) flush();
}

void Mailbox::flush() {
    if (written_.empty()) return;
    std::unique_lock lock(mutex_);
    const bool is_told = !posted_.empty();
    std::ranges::move(written_, std::back_inserter(posted_));
    lock.unlock();
    written_.clear();
    if (!is_told) boost::asio::post(to_, [this] { deliver(); });
}

void Mailbox::deliver() {
    {
        const std::lock_guard guard(mutex_);
        taken_.swap(posted_);
    }
    for (Message& message : taken_) message();
    taken_.clear();
}

void Mailbox::close() {
    closed_ = true;
    posted_.clear();
    written_.clear();
}

}  // namespace sealane::asio_runtime
