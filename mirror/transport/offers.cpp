#include "mirror/transport/offers.hpp"

#include "mirror/transport/dial.hpp"
#include "mirror/transport/greeting.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {
// It keeps the entry of a NAT gateway alive, and lets the source side notice a dead connection.
constexpr Duration kPingSpareEvery = 5s;
constexpr std::size_t kMostSpares = 16;  // a domain has no more mirrors
}  // namespace

Task<Result<std::unique_ptr<runtime::Stream>>> OfferCall::offer(
    runtime::Endpoint address, std::string peer, Offer frame
) {
    SEALANE_CO_TRY(
        stream_,
        co_await connect_to(world_, config_, address, std::move(peer), world_.now() + kPatience)
    );
    if (is_stopped_) stream_->close();
    auto hello = co_await await_hello(std::move(frame));
    if (hello) co_return unread_greeting(*std::move(hello), std::move(stream_));
    stream_->close();
    co_return fail(hello.error().in(address.to_string()));
}

Task<Result<BufferSlice>> OfferCall::await_hello(Offer frame) {
    SEALANE_CO_CHECK(co_await write_greeting(*stream_, std::move(frame), world_.now() + kPatience));
    while (true) {
        SEALANE_CO_TRY(
            BufferSlice bytes, co_await read_greeting(*stream_, world_.now() + kSilence)
        );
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

OfferedStreams::OfferedStreams(runtime::World& world, runtime::TaskGroup& tasks)
    : world_(world), tasks_(tasks), changed_(world.waits()) {
    tasks_.on_stop([this] {
        for (const auto& spare : spares_) spare->stream->close();
        changed_.notify_all();
    });
}

void OfferedStreams::add(Uuid mirror, std::unique_ptr<runtime::Stream> stream) {
    if (tasks_.stopping()) return stream->close();
    auto replaced = std::ranges::find(spares_, mirror, &Spare::mirror);
    if (replaced == spares_.end() && spares_.size() == kMostSpares) replaced = spares_.begin();
    if (replaced != spares_.end()) {
        (*replaced)->stream->close();
        spares_.erase(replaced);
    }
    const auto spare = std::make_shared<Spare>(Spare{mirror, std::move(stream)});
    spares_.push_back(spare);
    tasks_.spawn([this, spare] { return keep_alive(spare); });
    changed_.notify_all();
}

Task<void> OfferedStreams::keep_alive(std::shared_ptr<Spare> spare) {
    while (co_await tasks_.sleep(kPingSpareEvery) && spare->stream) {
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

}  // namespace sealane::mirror
