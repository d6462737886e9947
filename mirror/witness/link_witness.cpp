#include "mirror/witness/link_witness.hpp"

#include "common/link/leases.hpp"
#include "mirror/transport/accept_streams.hpp"
#include "mirror/transport/greeting.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {
// Shorter than a half waits, so that it hears why there is no vote.
constexpr Duration kVotePatience = 2s;
constexpr Duration kKeepIdleFor = 10s;
constexpr std::size_t kMostQuestions = 32;
// Idle connections must leave room for the questions of other mirrors.
constexpr std::size_t kMostKeptOpen = kMostQuestions / 2;
}  // namespace

LinkWitness::LinkWitness(HalfContext context)
    : context_(std::move(context)),
      log_(context_.world.log("mirror.witness")),
      tasks_(context_.world) {
    tasks_.on_stop([this] {
        for (runtime::Stream* const stream : std::exchange(open_, {})) stream->close();
    });
}

Task<Status> LinkWitness::start() {
    if (context_.half.socket == runtime::Endpoint{}) co_return Status{};
    auto listener = co_await context_.world.network().listen(context_.half.socket, std::nullopt);
    if (!listener) co_return fail(listener.error().in("witness of link " + context_.half.link));
    listener_ = *std::move(listener);
    tasks_.on_stop([this] { listener_->close(); });
    tasks_.spawn([this] {
        return accept_streams(*listener_, tasks_, log_, [this](auto stream) {
            take(std::move(stream));
        });
    });
    co_return Status{};
}

void LinkWitness::take(std::unique_ptr<runtime::Stream> stream) {
    if (tasks_.running() > kMostQuestions) return;  // it is closed, and its half asks again
    tasks_.spawn([this, shared = std::shared_ptr(std::move(stream))] { return serve(shared); });
}

Task<void> LinkWitness::serve(std::shared_ptr<runtime::Stream> stream) {
    runtime::World& world = context_.world;
    open_.insert(stream.get());
    for (Duration patience = kVotePatience; !tasks_.stopping(); patience = kKeepIdleFor) {
        auto question = co_await read_greeting(*stream, world.now() + patience);
        if (!question) break;
        const Welcome answer = co_await respond(*std::move(question));
        const Status sent = co_await write_greeting(*stream, answer, world.now() + kVotePatience);
        if (!sent || !answer.stays_open) break;
    }
    open_.erase(stream.get());
}

Task<Welcome> LinkWitness::respond(BufferSlice question) {
    const auto voted = co_await vote(std::move(question));
    Welcome answer;
    answer.domain = context_.config.domain;
    if (voted) {
        answer.promise = voted->promise;
        answer.consents = voted->consents;
        answer.witness = voted->witness;
        answer.stays_open = open_.size() <= kMostKeptOpen;
    } else {
        answer.refusal = voted.error().in("witness " + context_.half.cluster).to_string();
    }
    co_return answer;
}

Task<Result<kafka::AlterMirrorLeaseResponse>> LinkWitness::vote(BufferSlice question) {
    const Instant deadline = context_.world.now() + kVotePatience;
    SEALANE_CO_TRY(const Frame frame, decode_frame(question.from(kFrameLengthBytes)));
    const std::string& link = context_.half.link;
    const auto* hello = std::get_if<Hello>(&frame);
    if (hello == nullptr || hello->link != link || hello->of_witness.lease_ms == 0)
        co_return fail(ErrorCode::kInvalidRequest, "this is the witness of link " + link);
    const WitnessQuestion& asked = hello->of_witness;
    auto order =
        client::lease_order(link, asked.claim == 0 ? kafka::kLeaseWitness : kafka::kLeaseClaim);
    // Holds are for the operators of this domain.
    if (asked.operation == kafka::kWitnessNote || asked.operation == kafka::kWitnessWatch ||
        asked.operation == kafka::kWitnessClaimIfInSync ||
        asked.operation == kafka::kWitnessProbe) {
        order.operation = asked.operation;
    } else if (asked.operation != 0) {
        co_return fail(ErrorCode::kInvalidRequest, "unknown operation");
    }
    order.pair = context_.half.pair;
    order.note = asked.note;
    order.claim = asked.standby;
    order.memory = asked.memory;
    order.terms.lease_ms = asked.lease_ms;
    order.authority_epoch = asked.claim;
    co_return co_await client::alter_lease(context_.cluster, std::move(order), deadline);
}

}  // namespace sealane::mirror
