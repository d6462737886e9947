#include "mirror/transport/accept_streams.hpp"

#include <utility>

namespace sealane::mirror {

runtime::Task<void> accept_streams(
    runtime::Listener& listener,
    runtime::TaskGroup& tasks,
    runtime::Log& log,
    std::function<void(std::unique_ptr<runtime::Stream>)> take
) {
    while (!tasks.stopping()) {
        auto accepted = co_await listener.accept();
        if (!accepted) {
            if (accepted.error().is_stopped()) co_return;
            log.warning("accept failed", {{"error", accepted.error()}});
            co_await tasks.sleep(100ms);
            continue;
        }
        take(*std::move(accepted));
    }
}

}  // namespace sealane::mirror
