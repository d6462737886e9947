#include "topology/drill/drill_clients.hpp"

namespace sealane::topology {

using runtime::Task;

DrillClients::DrillClients(
    runtime::World& world, const ProbePlan& plan, DrillLog& log, std::function<Task<void>()> note
)
    : world_(world),
      writer_(world, plan, log),
      reader_(world, plan, log, ProbeReader::Duty::kApplication, plan.group()),
      watcher_(world, plan, log, ProbeReader::Duty::kWatchStandby, "") {
    reader_.before_commit(std::move(note));
}

client::ClusterClient& DrillClients::at_standby(client::ClientOptions options) {
    if (!standby_) standby_ = std::make_unique<client::ClusterClient>(world_, std::move(options));
    return *standby_;
}

void DrillClients::use_pair(client::ClientOptions options, ProbeWriter::IsOfPrimary is_of_primary) {
    pair_ = std::make_unique<client::ClusterClient>(world_, std::move(options));
    is_of_old_primary_ = std::move(is_of_primary);
}

Task<Status> DrillClients::begin_at_pair(Instant deadline) {
    if (has_begun_at_pair_) co_return Status{};
    const Status reads = co_await reader_.read_from(*pair_, deadline);
    if (!reads) co_return fail(reads.error().in("as a client of the pair"));
    co_await writer_.write_to_pair(*pair_, is_of_old_primary_);
    has_begun_at_pair_ = true;
    co_return Status{};
}

Task<Status> DrillClients::begin(
    client::ClientOptions primary, client::ClientOptions standby, Instant deadline
) {
    if (pair_) {
        SEALANE_CO_CHECK(co_await begin_at_pair(deadline));
    } else {
        primary_ = std::make_unique<client::ClusterClient>(world_, std::move(primary));
        co_await writer_.write_to(*primary_, true);
        SEALANE_CO_CHECK(co_await reader_.read_from(*primary_, deadline));
    }
    co_return co_await watcher_.read_from(at_standby(std::move(standby)), deadline);
}

Task<void> DrillClients::lose_primary() {
    if (primary_) co_await primary_->stop();
}

Task<Status> DrillClients::move(client::ClientOptions standby, Instant deadline) {
    if (has_moved_) co_return Status{};
    if (pair_) {
        has_moved_ = true;
        reader_.await_new();
        co_await watcher_.stop();
        // A resumed drill has no clients yet.
        co_return co_await begin_at_pair(deadline);
    }
    // As applications do when they are told to move: the old client is closed, so that none of
    // its waits for the lost cluster is waited for.
    co_await lose_primary();
    co_await watcher_.stop();
    client::ClusterClient& there = at_standby(std::move(standby));
    co_await writer_.write_to(there, false);
    SEALANE_CO_CHECK(co_await reader_.read_from(there, deadline));
    has_moved_ = true;
    co_return Status{};
}

Task<void> DrillClients::stop() {
    co_await writer_.stop();
    co_await reader_.stop();
    co_await watcher_.stop();
    if (primary_) co_await primary_->stop();
    if (standby_) co_await standby_->stop();
    if (pair_) co_await pair_->stop();
}

}  // namespace sealane::topology
