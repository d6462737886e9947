#include "mirror/witness/witness_call.hpp"

#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {
constexpr Duration kWitnessPatience = 3s;
}

Task<std::optional<Welcome>> WitnessCall::ask(WitnessQuestion question) {
    auto answer = co_await call(question);
    const std::string why = answer ? "" : answer.error().to_string();
    if (std::exchange(trouble_, why) != why) {
        runtime::Log log = context_.world.log("mirror.witness");
        if (answer) log.info("the witness answers again", {{"link", context_.half.link}});
        if (!answer)
            log.warning("no answer of the witness", {{"link", context_.half.link}, {"why", why}});
    }
    co_return answer ? std::optional(*std::move(answer)) : std::nullopt;
}

Task<Result<Welcome>> WitnessCall::call(WitnessQuestion question) {
    const HalfConfig& half = context_.half;
    const Instant deadline = context_.world.now() + kWitnessPatience;
    SEALANE_CO_TRY(
        Meeting met,
        co_await connect_to(
            context_.world, context_.config, *half.witness_socket, half.witness_peer, deadline
        )
    );
    runtime::TaskGroup tasks(context_.world);
    const auto stream = frames_over(context_.world, tasks, std::move(met));
    Hello hello;
    hello.link = half.link;
    hello.domain = context_.config.domain;
    hello.of_witness = question;
    stream->send(std::move(hello));
    const auto frame = co_await stream->read(deadline);
    co_await tasks.stop_and_join();
    if (!frame) co_return fail(frame.error());
    const auto* answer = std::get_if<Welcome>(&*frame);
    if (answer == nullptr) co_return fail(ErrorCode::kMalformed, "the first frame is no Welcome");
    if (answer->refusal) co_return fail(ErrorCode::kInvalidRequest, *answer->refusal);
    co_return *answer;
}

}  // namespace sealane::mirror
