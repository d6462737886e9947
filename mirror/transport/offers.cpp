#include "mirror/transport/offers.hpp"

#include "mirror/transport/dial.hpp"
#include "mirror/transport/greeting.hpp"
#include "mirror/transport/site_relay.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr std::size_t kMostSpares = 16;  // a domain has no more mirrors
// A site that is online dials again within 5 s.
constexpr Duration kSiteDialsWithin = 6s;
}  // namespace

Task<Result<TakenOffer>> OfferCall::offer(
    runtime::Endpoint address, std::string peer, Offer frame
) {
    SEALANE_CO_TRY(
        stream_,
        co_await connect_to(world_, config_, address, std::move(peer), world_.now() + kPatience)
    );
    if (is_stopped_) stream_->close();
    auto hello = co_await await_hello(std::move(frame));
    if (hello) {
        auto site_call = client::site_call_in(hello->from(kFrameLengthBytes));
        if (site_call) co_return TakenOffer{std::move(stream_), std::move(site_call)};
        co_return TakenOffer{unread_greeting(*std::move(hello), std::move(stream_)), std::nullopt};
    }
    stream_->close();
    co_return fail(hello.error().in(address.to_string()));
}

Task<Result<BufferSlice>> OfferCall::await_hello(Offer frame) {
    SEALANE_CO_CHECK(co_await write_greeting(*stream_, std::move(frame), world_.now() + kPatience));
    while (true) {
        SEALANE_CO_TRY(
            BufferSlice bytes, co_await read_greeting(*stream_, world_.now() + kSilence)
        );
        if (client::site_call_in(bytes.from(kFrameLengthBytes))) co_return bytes;
        SEALANE_CO_TRY(const Frame next, decode_frame(bytes.from(kFrameLengthBytes)));
        if (const auto* welcome = std::get_if<Welcome>(&next))
            co_return fail(
                ErrorCode::kInvalidRequest,
                "the target's mirror refuses: " + welcome->refusal.value_or("")
            );
        if (!std::holds_alternative<Ping>(next)) co_return bytes;
    }
}

void OfferCall::stop() {
    is_stopped_ = true;
    if (stream_) stream_->close();
}

OfferedStreams::OfferedStreams(runtime::World& world, runtime::TaskGroup& tasks, Duration keepalive)
    : world_(world), tasks_(tasks), keepalive_(keepalive), changed_(world.waits()) {
    tasks_.on_stop([this] {
        for (const auto& spare : spares_) spare->stream->close();
        for (const auto& relay : relays_) relay->close();
        changed_.notify_all();
    });
}

void OfferedStreams::add(const Offer& offer, std::unique_ptr<runtime::Stream> stream) {
    if (tasks_.stopping()) return stream->close();
    auto replaced = std::ranges::find(spares_, offer.mirror, &Spare::mirror);
    if (replaced == spares_.end() && spares_.size() == kMostSpares) replaced = spares_.begin();
    if (replaced != spares_.end()) {
        (*replaced)->stream->close();
        spares_.erase(replaced);
    }
    const auto spare =
        std::make_shared<Spare>(Spare{offer.mirror, std::move(stream), offer.serves_site_calls});
    spares_.push_back(spare);
    last_caller_ = offer.mirror;
    tasks_.spawn([this, spare] { return keep_alive(spare); });
    changed_.notify_all();
}

Task<void> OfferedStreams::keep_alive(std::shared_ptr<Spare> spare) {
    while (co_await tasks_.sleep(keepalive_) && spare->stream) {
        spare->is_pinging = true;
        const Status sent =
            co_await write_greeting(*spare->stream, Ping{}, world_.now() + kPatience);
        spare->is_pinging = false;
        changed_.notify_all();
        if (sent) continue;
        spare->stream->close();
        std::erase(spares_, spare);
        co_return;
    }
}

std::shared_ptr<OfferedStreams::Spare> OfferedStreams::choose(std::size_t turn) const {
    std::shared_ptr<Spare> same;
    for (const auto& spare : spares_) {
        if (spare->is_pinging) continue;
        if (spare->mirror != mirror_ && turn != turn_) return spare;
        if (spare->mirror == mirror_) same = spare;
    }
    return same;
}

Task<Result<std::unique_ptr<runtime::Stream>>> OfferedStreams::take(
    std::size_t turn, Instant deadline
) {
    while (!tasks_.stopping()) {
        if (const auto spare = choose(turn)) {
            turn_ = turn;
            mirror_ = spare->mirror;
            std::erase(spares_, spare);
            co_return std::move(spare->stream);
        }
        if (!co_await changed_.wait_until(deadline))
            co_return fail(
                ErrorCode::kDeadlineExceeded, "the source's mirror has not dialed this one"
            );
    }
    co_return fail(Error::stopped());
}

void OfferedStreams::Relay::close() const {
    caller->close();
    if (site) site->close();
}

void OfferedStreams::relay(client::SiteCall call, std::unique_ptr<runtime::Stream> caller) {
    if (tasks_.stopping() || relays_.size() >= 2 * client::kSiteCallsMax) return caller->close();
    const auto added = std::make_shared<Relay>(Relay{std::move(caller)});
    relays_.push_back(added);
    tasks_.spawn([this, call = std::move(call), added] { return run_relay(call, added); });
}

Task<void> OfferedStreams::run_relay(client::SiteCall call, std::shared_ptr<Relay> relay) {
    if (auto site = co_await take_for_site_call()) {
        relay->site = *std::move(site);
        co_await relay_site_call(world_, std::move(call), *relay->caller, *relay->site);
    } else {
        (void)co_await client::reply_to_site_call(
            *relay->caller, fail(site.error()), world_.now() + kPatience
        );
    }
    relay->close();
    std::erase(relays_, relay);
}

// It leaves the link's turn alone, and the site replaces the connection at once.
Task<Result<std::unique_ptr<runtime::Stream>>> OfferedStreams::take_for_site_call() {
    if (relays_.size() > client::kSiteCallsMax)
        co_return fail(ErrorCode::kBusy, "too many commands are reading this site; try again");
    // The spare of another mirror may be left over from before a power failure.
    const auto is_fresh = [this](const auto& spare) {
        return spare->mirror == last_caller_ && !spare->is_pinging;
    };
    const Instant deadline = world_.now() + kSiteDialsWithin;
    while (!tasks_.stopping() && std::ranges::none_of(spares_, is_fresh))
        if (!co_await changed_.wait_until(deadline)) break;
    if (tasks_.stopping()) co_return fail(Error::stopped());
    for (auto spare = spares_.rbegin(); spare != spares_.rend(); ++spare) {
        if (!(*spare)->serves_site_calls || (*spare)->is_pinging) continue;
        auto stream = std::move((*spare)->stream);
        spares_.erase(std::next(spare).base());
        co_return std::move(stream);
    }
    if (!spares_.empty() && std::ranges::none_of(spares_, &Spare::serves_site_calls))
        co_return fail(
            ErrorCode::kUnsupportedVersion,
            "the site's mirror has version 0.4.0, which cannot serve this command; upgrade it"
        );
    co_return fail(ErrorCode::kDeadlineExceeded, "the site's mirror is not connected");
}

}  // namespace sealane::mirror
