#pragma once
// WitnessCall: how either half of a link asks its witness. It keeps the connection for the next
// question if the witness allows that, because a TLS handshake costs more than the question.

#include "mirror/link/half_context.hpp"

#include <memory>
#include <optional>
#include <string>

namespace sealane::mirror {

class WitnessCall {
 public:
    explicit WitnessCall(HalfContext& context) : context_(context) {}
    // Nothing: it does not answer, or refuses. Why is logged when it changes.
    [[nodiscard]] runtime::Task<std::optional<Welcome>> ask(WitnessQuestion question);
    // From the source of a pair's link. Nothing: the note may or may not have been recorded.
    [[nodiscard]] runtime::Task<std::optional<kafka::WitnessAnswer>> note(kafka::SyncNote note);
    // From its target. `claims`: the standby takes over if the witness grants it.
    [[nodiscard]] runtime::Task<std::optional<kafka::WitnessAnswer>> ask_verdict(
        const kafka::StandbyReport& standby, bool claims
    );

 private:
    [[nodiscard]] runtime::Task<std::optional<kafka::WitnessAnswer>> ask_for_pair(
        WitnessQuestion question
    );
    struct Connection {
        std::unique_ptr<runtime::Stream> stream;
        Instant opened;
    };
    [[nodiscard]] runtime::Task<Result<Welcome>> call(WitnessQuestion question);
    [[nodiscard]] runtime::Task<Result<Welcome>> call_over(
        Connection connection, Hello hello, Instant deadline
    );

    HalfContext& context_;
    std::string trouble_;
    std::optional<Connection> idle_;  // no question is unanswered on it
    std::size_t turn_ = 0;            // among the witness's mirrors
};

}  // namespace sealane::mirror
