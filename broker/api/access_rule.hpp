#pragma once
// AccessRule: what a principal needs for one API. Asked with the decoded request before its handler
// runs; handlers themselves know nothing of authorisation. A rule takes out of the request what the
// principal may not touch, and says how those parts are answered. broker/api/security has the
// rules.

#include "broker/api/reply.hpp"
#include "broker/api/request_context.hpp"
#include "common/base/result.hpp"

#include <functional>
#include <optional>

namespace sealane::broker {

struct AccessVerdict {
    // Sent at once; the handler is not asked.
    std::optional<AnyMessage> answer = std::nullopt;
    // Closes the connection: a refusal that has no answer (acks=0).
    std::optional<Error> error = std::nullopt;
    // Changes the handler's answer: denied parts come back, listings lose what may not be seen.
    std::function<void(AnyMessage&)> amend = {};

    // An empty answer, to be filled.
    template <class Response>
    Response& answer_with() {
        return answer.emplace(AnyMessage::make<Response>()).template as<Response>();
    }
    template <class Response, class Change>
    void amend_with(Change change) {
        amend = [change = std::move(change)](AnyMessage& response) {
            change(response.as<Response>());
        };
    }
};

// May change the request. Must not await.
using AccessRule = std::function<AccessVerdict(const RequestContext& context, AnyMessage& request)>;

}  // namespace sealane::broker
