#include "mirror/transport/link_door.hpp"

#include "common/identity/organization.hpp"
#include "common/link/port_probe.hpp"
#include "mirror/transport/accept_streams.hpp"
#include "mirror/transport/eviction.hpp"
#include "mirror/transport/frame_stream.hpp"
#include "mirror/transport/frames.hpp"
#include "mirror/transport/greeting.hpp"
#include "mirror/transport/peer_authority.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kDoorReportEvery = 10s;
constexpr std::int64_t kRefusalsLogged = 20;  // in that time

Result<LinkDoor::Call> call_of(
    const Frame& first, const std::string& principal, const config::MirrorRoster& roster
) {
    if (const auto* offer = std::get_if<Offer>(&first))
        return LinkDoor::Call{
            offer->link,
            "",
            principal,
            false,
            offer->target,
            roster.retired.contains(offer->caller),
            *offer
        };
    const auto* hello = std::get_if<Hello>(&first);
    if (hello == nullptr) return fail(ErrorCode::kMalformed, "the first frame is no Hello");
    return LinkDoor::Call{
        hello->link,
        hello->source,
        principal,
        hello->of_witness.lease_ms != 0,
        hello->target,
        roster.retired.contains(hello->caller)
    };
}

}  // namespace

LinkDoor::LinkDoor(runtime::World& world, CurrentConfig config, HalfFor half_for)
    : world_(world),
      config_(std::move(config)),
      half_for_(std::move(half_for)),
      log_(world.log("mirror.door")),
      tasks_(world) {}

Task<Status> LinkDoor::start() {
    const LinkAccess& access = *config_().links;
    SEALANE_ASSERT(access.address.has_value());
    auto listener = co_await world_.network().listen(*access.address, access.tls);
    if (!listener) co_return fail(listener.error().in("links.address"));
    listener_ = *std::move(listener);
    tasks_.on_stop([this] {
        listener_->close();
        for (const auto& caller : waiting_)
            if (caller->stream) caller->stream->close();
    });
    tasks_.spawn([this] {
        return accept_streams(*listener_, tasks_, log_, [this](StreamPtr stream) {
            admit(std::move(stream));
        });
    });
    tasks_.spawn([this] { return report_loop(); });
    co_return Status{};
}

Task<void> LinkDoor::stop() {
    co_await tasks_.stop_and_join();
}

void LinkDoor::admit(StreamPtr stream) {
    if (waiting_.size() >= kMostWaiting) make_room();
    const auto caller = std::make_shared<Caller>(Caller{std::move(stream)});
    waiting_.push_back(caller);
    tasks_.spawn([this, caller] { return greet(caller); });
}

void LinkDoor::make_room() {
    using Stage = WaitingCaller::Stage;
    runtime::PeerChecks& checks = runtime::peer_checks_of(world_);
    std::vector<WaitingCaller> callers;
    for (const auto& caller : waiting_) {
        const Stage stage = caller->authenticated                ? Stage::kAuthenticated
                            : checks.has_spoken(*caller->stream) ? Stage::kInHandshake
                                                                 : Stage::kSilent;
        callers.push_back({caller->stream->peer().address, stage});
    }
    const auto evicted = waiting_.begin() + static_cast<std::ptrdiff_t>(choose_evicted(callers));
    (*evicted)->stream->close();
    waiting_.erase(evicted);
    ++evicted_;
}

Task<void> LinkDoor::greet(std::shared_ptr<Caller> caller) {
    const std::string address = caller->stream->peer().address;
    const Status done = co_await hand_over(*caller);
    const bool was_evicted = std::erase(waiting_, caller) == 0;
    if (caller->stream) caller->stream->close();
    if (done || was_evicted || tasks_.stopping()) co_return;
    // Whatever came without a certificate must not hide the refusal of a real mirror.
    if (caller->authenticated || ++refused_ <= kRefusalsLogged)
        log_.warning("a mirror was refused", {{"peer", address}, {"error", done.error()}});
}

Task<void> LinkDoor::report_loop() {
    while (co_await tasks_.sleep(kDoorReportEvery)) {
        const std::int64_t evicted = std::exchange(evicted_, 0);
        const std::int64_t refused = std::exchange(refused_, 0);
        if (evicted == 0 && refused <= kRefusalsLogged) continue;
        log_.warning(
            "the link port is flooded with connections that do not authenticate",
            {{"closed_to_make_room", evicted}, {"failed_handshakes", refused}}
        );
    }
}

Task<Status> LinkDoor::hand_over(Caller& caller) {
    const Instant deadline = world_.now() + kPatience;
    runtime::Stream& stream = *caller.stream;
    // Link certificates lack clientAuth where only that keeps them out of Apache Kafka.
    const runtime::ClientRules rules{.accepts_server_certificates = true};
    SEALANE_CO_CHECK(
        co_await runtime::peer_checks_of(world_).handshake_under(stream, rules, deadline)
    );
    caller.authenticated = true;
    SEALANE_CO_TRY(BufferSlice heard, co_await read_greeting(stream, deadline));
    if (heard.text() == client::port_probe_frame().text())
        co_return co_await stream.write(
            client::port_probe_frame(links_that_admit(stream)), deadline
        );
    if (const auto site_call = client::site_call_in(heard.from(kFrameLengthBytes))) {
        const auto relay = taker_for(*site_call, stream);
        if (relay) {
            (*relay)(std::move(caller.stream));
            co_return Status{};
        }
        SEALANE_CO_CHECK(co_await client::reply_to_site_call(stream, fail(relay.error()), deadline)
        );
        co_return fail(relay.error());
    }
    SEALANE_CO_TRY(const Frame frame, decode_frame(heard.from(kFrameLengthBytes)));
    SEALANE_CO_TRY(const Call call, call_of(frame, stream.peer().principal, config_().roster));
    const auto half = taker_for(call, stream);
    if (half) {
        if (!call.offer)
            caller.stream = unread_greeting(std::move(heard), std::move(caller.stream));
        (*half)(std::move(caller.stream));
        co_return Status{};
    }
    Welcome refusal;
    refusal.refusal = half.error().detail();
    SEALANE_CO_CHECK(co_await write_greeting(stream, std::move(refusal), deadline));
    co_return fail(half.error());
}

Result<LinkDoor::Taker> LinkDoor::taker_for(const Call& call, const runtime::Stream& stream) const {
    SEALANE_TRY(Taker taker, half_for_(call));
    SEALANE_CHECK(check_peer_authority(world_, config_(), stream));
    return taker;
}

Result<LinkDoor::Taker> LinkDoor::taker_for(
    const client::SiteCall& site_call, const runtime::Stream& stream
) const {
    const std::string& principal = stream.peer().principal;
    for (const HalfConfig& half : config_().halves) {
        if (half.link != site_call.link || half.role != HalfRole::kProducer ||
            principal != "User:CN=operator,O=" + std::string(identity::organization_of(half.peer)))
            continue;
        SEALANE_CHECK(check_peer_authority(world_, config_(), stream, half.peer));
        return half_for_(
            {half.link, "", half.peer, false, site_call.target, false, std::nullopt, site_call}
        );
    }
    return fail(
        ErrorCode::kClusterAuthorizationFailed,
        principal + " is not the operator of the source of a link " + site_call.link +
            " that ends here"
    );
}

std::set<std::string> LinkDoor::links_that_admit(const runtime::Stream& stream) const {
    std::set<std::string> links;
    for (const HalfConfig& half : config_().halves) {
        if (!half.peers().contains(stream.peer().principal)) continue;
        const Call call{
            half.link,
            half.cluster,
            stream.peer().principal,
            half.role == HalfRole::kWitness,
            half.own_target(),
            false,
            half.role == HalfRole::kProducer ? std::optional(Offer{}) : std::nullopt
        };
        if (taker_for(call, stream)) links.insert(half.link);
    }
    return links;
}

}  // namespace sealane::mirror
