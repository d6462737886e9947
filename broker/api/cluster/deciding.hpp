#pragma once
// Handlers whose work is one decision on the metadata log. The response leaves when the quorum has
// committed it.

#include "broker/api/cluster/cluster_handlers.hpp"

namespace sealane::broker {

// A handler that asks `decide(image, policy, request)` for a decision with records and response.
template <class Request, class Decide>
auto deciding(Services& services, Decide decide) {
    using Response = typename Request::Response;
    return [&services, decide](RequestContext, Request request) -> runtime::Task<Reply<Response>> {
        co_return Reply<Response>::later(
            [&services, decide, request]() -> runtime::Task<Result<Response>> {
                Response response;
                const Status done = co_await services.metadata.change(
                    [&services, &decide, &request, &response](const Image& image) {
                        auto decision =
                            decide(image, services.controller_duties.policy(image), request);
                        response = std::move(decision.response);
                        return Result<Records>(std::move(decision.records));
                    }
                );
                if (done) co_return response;
                Response refused;
                refused.error_code = wire_code(done.error());
                if constexpr (requires { refused.error_message; }) {
                    refused.error_message = wire_message(done.error());
                }
                co_return refused;
            }
        );
    };
}

}  // namespace sealane::broker
