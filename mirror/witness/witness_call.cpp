#include "mirror/witness/witness_call.hpp"

#include "common/link/leases.hpp"
#include "mirror/transport/greeting.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kWitnessPatience = 3s;
// Changed certificates and addresses take effect within this time.
constexpr Duration kReuseConnectionFor = 30s;
}  // namespace

Task<std::optional<Welcome>> WitnessCall::ask(WitnessQuestion question) {
    auto answer = co_await call(std::move(question));
    if (!answer) ++turn_;
    const std::string why = answer ? "" : answer.error().to_string();
    if (std::exchange(trouble_, why) != why) {
        runtime::Log log = context_.world.log("mirror.witness");
        if (answer) log.info("the witness answers again", {{"link", context_.half.link}});
        if (!answer)
            log.warning("no answer of the witness", {{"link", context_.half.link}, {"why", why}});
    }
    co_return answer ? std::optional(*std::move(answer)) : std::nullopt;
}

Task<std::optional<kafka::WitnessAnswer>> WitnessCall::note(kafka::SyncNote note) {
    // An in-sync note allows an automatic failover, and only its lease stops the primary then.
    if (note.in_sync) {
        const auto bound = co_await client::alter_lease(
            context_.cluster,
            client::lease_order(context_.half.link, kafka::kLeaseResume),
            context_.world.now() + kWitnessPatience
        );
        if (!bound || bound->promise.lease_ms == 0) co_return std::nullopt;
    }
    WitnessQuestion question;
    question.operation = kafka::kWitnessNote;
    question.note = std::move(note);
    co_return co_await ask_for_pair(std::move(question));
}

Task<std::optional<kafka::WitnessAnswer>> WitnessCall::ask_verdict(
    const kafka::StandbyReport& standby, bool claims
) {
    WitnessQuestion question;
    question.operation = claims ? kafka::kWitnessClaimIfInSync : kafka::kWitnessWatch;
    question.standby = standby.claim;
    question.memory = standby.memory;
    return ask_for_pair(std::move(question));
}

Task<std::optional<kafka::WitnessAnswer>> WitnessCall::ask_for_pair(WitnessQuestion question) {
    question.lease_ms = context_.half.lease_ms();
    auto answer = co_await ask(std::move(question));
    co_return answer ? std::optional(std::move(answer->witness)) : std::nullopt;
}

Task<Result<Welcome>> WitnessCall::call(WitnessQuestion question) {
    const HalfConfig& half = context_.half;
    runtime::World& world = context_.world;
    const Instant deadline = world.now() + kWitnessPatience;
    Hello hello;
    hello.link = half.link;
    hello.domain = context_.config.domain;
    hello.caller = context_.config.roster.self;
    hello.of_witness = std::move(question);
    auto idle = std::exchange(idle_, std::nullopt);
    if (idle && world.now() < idle->opened + kReuseConnectionFor) {
        auto answer = co_await call_over(*std::move(idle), hello, deadline);
        // The witness may have closed the connection, and every question can be repeated.
        if (answer || world.now() >= deadline) co_return answer;
    }
    const runtime::Endpoint socket = half.mirror_at(*half.witness_socket, turn_);
    SEALANE_CO_TRY(
        auto stream,
        co_await connect_to(world, context_.config, socket, half.witness_peer, deadline)
    );
    Connection connection{std::move(stream), world.now()};
    co_return co_await call_over(std::move(connection), std::move(hello), deadline);
}

Task<Result<Welcome>> WitnessCall::call_over(Connection connection, Hello hello, Instant deadline) {
    SEALANE_CO_CHECK(co_await write_greeting(*connection.stream, std::move(hello), deadline));
    SEALANE_CO_TRY(const BufferSlice bytes, co_await read_greeting(*connection.stream, deadline));
    SEALANE_CO_TRY(const Frame frame, decode_frame(bytes.from(kFrameLengthBytes)));
    const auto* answer = std::get_if<Welcome>(&frame);
    if (answer == nullptr) co_return fail(ErrorCode::kMalformed, "the first frame is no Welcome");
    if (answer->refusal) co_return fail(ErrorCode::kInvalidRequest, *answer->refusal);
    if (answer->stays_open) idle_ = std::move(connection);
    co_return *answer;
}

}  // namespace sealane::mirror
