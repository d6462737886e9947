#include "mirror/target/link_seat.hpp"

#include "common/client/group_request.hpp"
#include "common/kafka/records/link_position.hpp"

#include <algorithm>

namespace sealane::mirror {

using client::GroupCall;
using client::send_to_coordinator;
using runtime::Task;

namespace {

constexpr std::string_view kProtocol = "sealane-link";
// A cluster ID follows this in a member's metadata, and in the assignment of a standby mirror.
// Earlier versions ignore both.
constexpr std::string_view kSourcePrefix = "source:";
constexpr Duration kSeatPatience = 10s;
constexpr Duration kSession = 10s;      // Kafka takes no less than 6 s unless told to
constexpr Duration kQuickSession = 1s;  // the least that Sealane takes, of this protocol only
constexpr int kBeatsPerSession = 5;
constexpr Duration kFarewell = 1s;
constexpr std::int16_t kLeaveOne = 2;  // later versions leave by lists of members

constexpr auto error_of = [](const auto& answer) { return answer.error_code; };

}  // namespace

LinkSeat::LinkSeat(client::ClusterClient& cluster, const HalfConfig& half, runtime::Event& changed)
    : cluster_(cluster),
      lane_(cluster.own_lane(client::Lane::kGroup)),
      group_(kafka::positions_topic_of(half.link)),
      changed_(changed),
      session_timeout_(half.standby_is_quick ? kQuickSession : kSession) {}

Task<void> LinkSeat::loop(runtime::TaskGroup& tasks) {
    client::Backoff backoff(100ms, 5s);
    while (!tasks.stopping() && !left_) {
        if (std::exchange(steps_down_, false)) {
            taken_ = false;
            shares_.clear();
            changed_.notify_all();
            co_await leave_group();
            co_await tasks.sleep(session_timeout_);
            continue;
        }
        if (std::exchange(wants_rebalance_, false)) membership_.must_rejoin();
        const bool joined = membership_.state() == client::GroupMembership::State::kJoined;
        const Status done = joined ? co_await beat() : co_await join();
        if (!done && done.error().is_stopped()) break;
        const bool passes = done || done.error().code() == ErrorCode::kRebalanceInProgress;
        trouble_ = passes ? std::nullopt : std::optional(done.error());
        // The coordinator keeps a new member id for one session only, so a long pause before the
        // second step of a join would make every join fail.
        if (passes) backoff.reset();
        const Duration beat_every = session_timeout_ / kBeatsPerSession;
        if (!co_await tasks.sleep(done ? beat_every : backoff.next(cluster_.world().rng()))) break;
    }
    cluster_.close_lane(lane_);
}

Task<Status> LinkSeat::join() {
    kafka::JoinGroupRequest request;
    request.group_id = group_;
    request.session_timeout_ms = static_cast<std::int32_t>(to_ms(session_timeout_));
    request.rebalance_timeout_ms = request.session_timeout_ms;
    request.member_id = membership_.member_id();
    request.protocol_type = kProtocol;
    request.protocols.emplace_back().name = kProtocol;
    const std::string source = source_.empty() ? "" : std::string(kSourcePrefix) + source_;
    if (!source.empty()) request.protocols.back().metadata = BufferSlice::copy_of(source);
    if (offer_) request.protocols.back().metadata = to_metadata(*offer_);
    const GroupCall call{
        .group = group_,
        .deadline = cluster_.world().now() + kSession + kSeatPatience,
        .lane = lane_,
        .patience = kSession
    };
    SEALANE_CO_TRY(
        auto joined, co_await send_to_coordinator(cluster_, call, std::move(request), error_of)
    );
    // The target is Apache Kafka or an older Sealane.
    if (joined.error_code == ErrorCode::kInvalidSessionTimeout) session_timeout_ = kSession;
    if (joined.error_code == ErrorCode::kMemberIdRequired)
        membership_.assign_member_id(joined.member_id);
    SEALANE_CO_CHECK(react(joined.error_code));
    co_return co_await sync(std::move(joined));
}

// The leader tells everybody, and whoever asks the coordinator, who carries.
Task<Status> LinkSeat::sync(kafka::JoinGroupResponse joined) {
    kafka::SyncGroupRequest request;
    request.group_id = group_;
    request.generation_id = joined.generation_id;
    request.member_id = joined.member_id;
    request.protocol_type = std::string(kProtocol);
    request.protocol_name = std::string(kProtocol);
    const bool leads = joined.leader == joined.member_id;
    WorkerOffers offers;
    for (const auto& member : joined.members)
        if (auto offer = offer_in(member.metadata); offer && member.member_id != joined.member_id)
            offers.emplace(member.member_id, *std::move(offer));
    WorkerShares shares = leads && divide_ ? divide_(offers) : WorkerShares{};
    const std::string source = std::string(kSourcePrefix) + source_;
    has_other_source_ =
        !source_.empty() && std::ranges::any_of(joined.members, [&](const auto& member) {
            return member.member_id != joined.member_id && member.metadata.text() != source;
        });
    const std::string_view stands_by =
        source_.empty() ? kafka::kMirrorStandsBy : std::string_view(source);
    if (leads) {
        for (const auto& member : joined.members) {
            auto& told = request.assignments.emplace_back();
            told.member_id = member.member_id;
            told.assignment = BufferSlice::copy_of(
                member.member_id == joined.member_id ? kafka::kMirrorCarries : stands_by
            );
            if (shares.contains(member.member_id))
                told.assignment = to_assignment(shares.at(member.member_id));
        }
    }
    const GroupCall call{
        .group = group_,
        .deadline = cluster_.world().now() + kSeatPatience,
        .lane = lane_,
        .patience = kSession
    };
    SEALANE_CO_TRY(
        const auto synced,
        co_await send_to_coordinator(cluster_, call, std::move(request), error_of)
    );
    SEALANE_CO_CHECK(react(synced.error_code));
    membership_.joined(joined.member_id, joined.generation_id);
    taken_ = leads;
    members_ = joined.members.size();
    offers_ = std::move(offers);
    shares_ = std::move(shares);
    share_ = share_in(synced.assignment);
    const std::string_view assignment = synced.assignment.text();
    leaders_source_ =
        assignment.starts_with(kSourcePrefix) ? assignment.substr(kSourcePrefix.size()) : "";
    confirmed_at_ = cluster_.world().now();
    ++rounds_;
    changed_.notify_all();
    co_return Status{};
}

Task<Status> LinkSeat::beat() {
    kafka::HeartbeatRequest request;
    request.group_id = group_;
    request.member_id = membership_.member_id();
    request.generation_id = membership_.generation();
    const GroupCall call{
        .group = group_, .deadline = cluster_.world().now() + kSeatPatience, .lane = lane_
    };
    SEALANE_CO_TRY(
        const auto answer,
        co_await send_to_coordinator(cluster_, call, std::move(request), error_of)
    );
    if (answer.error_code == ErrorCode::kNone ||
        answer.error_code == ErrorCode::kRebalanceInProgress)
        confirmed_at_ = cluster_.world().now();
    co_return react(answer.error_code);
}

Task<void> LinkSeat::leave() {
    left_ = true;
    co_await leave_group();
}

Task<void> LinkSeat::leave_group() {
    if (membership_.member_id().empty()) co_return;
    kafka::LeaveGroupRequest request;
    request.group_id = group_;
    request.member_id = membership_.member_id();
    membership_.forget();
    GroupCall call{.group = group_, .deadline = cluster_.world().now() + kFarewell};
    call.max_version = kLeaveOne;
    (void)co_await send_to_coordinator(cluster_, call, std::move(request), error_of);
}

Status LinkSeat::react(ErrorCode code) {
    switch (client::GroupMembership::reaction_to(code)) {
        case Reaction::kNone:
            return {};
        case Reaction::kRejoinAsNew:
            membership_.forget();
            break;
        case Reaction::kRejoin:
            membership_.must_rejoin();
            break;
        case Reaction::kFindCoordinator:
        case Reaction::kRetry:
            break;
        case Reaction::kFatal:
            return fail(code, "group " + group_);
    }
    return fail(ErrorCode::kRebalanceInProgress, "group " + group_);
}

bool LinkSeat::is_current() const {
    return !left_ && rounds_ > 0 && cluster_.world().now() - confirmed_at_ < 2 * session_timeout_;
}

void LinkSeat::announce_source(const std::string& cluster_id) {
    if (std::exchange(source_, cluster_id) != cluster_id) request_rebalance();
}

void LinkSeat::offer(WorkerOffer offer) {
    if (offer_ == offer) return;
    offer_ = std::move(offer);
    if (!taken_) request_rebalance();
}

}  // namespace sealane::mirror
