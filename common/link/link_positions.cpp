#include "common/link/link_positions.hpp"

#include "common/link/link_topic.hpp"

namespace sealane::client {

using runtime::Task;

namespace {
constexpr Duration kAskAgain = 10ms;
}  // namespace

Task<Result<bool>> LinkPositionsReader::exists(Instant deadline) {
    SEALANE_CO_CHECK(co_await cluster_.refresh({partition_.topic}, deadline));
    co_return cluster_.metadata().topic(partition_.topic) != nullptr;
}

Task<Status> LinkPositionsReader::read(Instant deadline) {
    SEALANE_CO_CHECK(co_await cluster_.topic(partition_.topic, deadline));
    const auto take = [this](const kafka::Record& record) { return positions_.apply(record); };
    co_return co_await read_on(cluster_, partition_, next_, take, deadline);
}

Task<Status> LinkPositionsReader::read_to(kafka::LinkOwner owner, Instant deadline) {
    while (positions_.owner != owner) {
        SEALANE_CO_CHECK(co_await read(deadline));
        if (cluster_.world().now() >= deadline)
            co_return fail(ErrorCode::kDeadlineExceeded, "reading the positions of the link");
        if (positions_.owner != owner && !co_await cluster_.pause(kAskAgain))
            co_return fail(Error::stopped());
    }
    co_return Status{};
}

}  // namespace sealane::client
