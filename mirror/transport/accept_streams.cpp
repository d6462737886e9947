#include "mirror/transport/accept_streams.hpp"

#include <utility>

namespace sealane::mirror {

runtime::Task<void> accept_streams(
    runtime::Listener& listener,
    runtime::TaskGroup& tasks,
    runtime::Log& log,
    std::function<void(std::unique_ptr<runtime::Stream>)> take
) {
    constexpr std::uint64_t kAcceptedInARow = 16;
    for (std::uint64_t count = 1; !tasks.stopping(); ++count) {
        auto accepted = co_await listener.accept();
        if (!accepted) {
            if (accepted.error().is_stopped()) co_return;
            log.warning("accept failed", {{"error", accepted.error()}});
            co_await tasks.sleep(100ms);
            continue;
        }
        take(*std::move(accepted));
        // A long backlog must not keep the accepted connections from reading their first bytes.
        if (count % kAcceptedInARow == 0) co_await tasks.sleep(Duration(1));
    }
}

}  // namespace sealane::mirror
