// ProducerHalf of an aggregate link whose target is an active/passive pair. A session has one role.
// At the primary it appends as any other. At the standby it reports how far the replicated log
// goes, so that the source keeps the rest. When the role changes, the halves meet again.

#include "mirror/target/producer_half.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kCheckRoleEvery = 500ms;
constexpr Duration kReportStoredEvery = 5s;

}  // namespace

Task<Status> ProducerHalf::check_target_pair() {
    const std::string& cluster = board_.context.half.cluster;
    refused_ = (board_.target_abilities & kafka::kFollowsPrimary) == 0;
    if (refused_)
        co_return fail(
            ErrorCode::kUnsupported,
            "target cluster " + cluster +
                " does not support links with two targets: upgrade its brokers, or name one target"
        );
    const Status known = co_await targets_->look();
    if (!known) co_return fail(known.error().in("target cluster " + cluster));
    co_return Status{};
}

Task<Status> ProducerHalf::take_role(FrameStream& stream, runtime::TaskGroup& session) {
    const TargetRole role = targets_->role();
    const PairWord state = targets_->state();
    session.spawn([this, role, state, &session] { return role_loop(role, state, session); });
    const bool appends = role == TargetRole::kPrimary && !targets_->must_adopt();
    // What this half knew of topics and positions holds for one period as the primary only.
    if (std::exchange(period_, appends ? state.reign : 0) != state.reign || !appends) {
        board_.topics.clear();
        board_.copies.clear();
        topics_.forget_report();
    }
    if (appends) co_return Status{};
    if (role != TargetRole::kPrimary) co_return co_await idle(stream, session);
    SEALANE_CO_CHECK(co_await targets_->adopt());
    began_elsewhere_ = began_elsewhere_ || board_.known.target_authority > 0;
    log_.info(
        "the target is the primary: continuing from the origins in its log",
        {{"link", board_.context.half.link}, {"target", board_.context.half.cluster}}
    );
    // A source pair translates its ids to those in Hello, which may have changed now.
    takes_over_ = true;
    co_return fail(ErrorCode::kBusy, "reconnecting to the source side");
}

Task<void> ProducerHalf::role_loop(TargetRole role, PairWord state, runtime::TaskGroup& session) {
    while (co_await session.sleep(kCheckRoleEvery)) {
        // Without a response the role stays. The brokers refuse appends that come too late.
        (void)co_await targets_->look();
        if (targets_->role() == role && targets_->state() == state) continue;
        takes_over_ = true;
        if (board_.stream != nullptr) board_.stream->close();
        co_return;
    }
}

Task<Status> ProducerHalf::idle(FrameStream& stream, runtime::TaskGroup& session) {
    trouble_.clear();
    apart_since_.reset();
    log_.info(targets_->why_idle(), {{"link", board_.context.half.link}});
    session.spawn([this, &stream, &session]() -> Task<void> {
        while (!session.stopping()) {
            co_await follow_link_state();
            if (auto stored = co_await targets_->stored()) {
                Ping report;
                report.stored = *std::move(stored);
                stream.send(std::move(report));
            }
            if (stands_by()) stream.close();
            co_await session.sleep(kReportStoredEvery);
        }
    });
    // ACLs that the source revokes during a failover must not stay in force at the standby.
    const auto groups = [this] { return groups_.names(); };
    if (board_.context.half.acls)
        session.spawn([this, groups, &session] { return rights_.loop(groups, session); });
    watch_other_members(session);
    co_return co_await read_loop();
}

}  // namespace sealane::mirror
