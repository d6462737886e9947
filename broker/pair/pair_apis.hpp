#pragma once
// PairApis: the registry of one pair listener. Each of its handlers stands in front of the ordinary
// handler of the same API, and an API that nobody adds here is not served on the listener. One file
// for each family of APIs.

#include "broker/api/registry.hpp"
#include "broker/pair/pair.hpp"

namespace sealane::broker {

using PairReply = ReplyOf<AnyMessage>;

// A task that has its reply already.
[[nodiscard]] runtime::Task<PairReply> reply_now(PairReply reply);
// Applies `change` to the response, also to one that comes later.
[[nodiscard]] runtime::Task<PairReply> amended(
    runtime::Task<PairReply> handler, std::function<void(AnyMessage&)> change
);

// Runs the request at the primary's active controller. It must name nothing outside the pair, and
// only this cluster's own node IDs. A broker outside the primary responds with NOT_CONTROLLER or
// closes the connection, and the client tries another one. `response` is an empty one of the right
// type.
[[nodiscard]] runtime::Task<PairReply> run_at_controller(
    Pair& pair,
    const ApiEntry& ordinary,
    RequestContext context,
    AnyMessage request,
    AnyMessage response
);
template <class Request>
[[nodiscard]] runtime::Task<PairReply> change_at_primary(
    Pair& pair, const ApiEntry& ordinary, RequestContext context, Request request
) {
    return run_at_controller(
        pair,
        ordinary,
        std::move(context),
        std::move(request),
        AnyMessage::make<typename Request::Response>()
    );
}

struct PairApis {
    Pair& pair;
    ApiRegistry& registry;

    // The entry of the API on ordinary listeners. It outlives every request.
    template <class Request>
    [[nodiscard]] const ApiEntry& ordinary() const {
        const auto key = static_cast<std::int16_t>(kafka::ApiTraits<Request>::kKey);
        return pair.services().registry.entries().at(key);
    }
    // handler(Pair&, const ApiEntry& ordinary, RequestContext, Request) -> Task<PairReply>
    template <class Request, class Handler>
    void add(Handler handler) const {
        const ApiEntry& entry = ordinary<Request>();
        registry.add<Request>(entry.versions, bound<Request>(entry, std::move(handler)));
    }
    // The same for a handler that may wait, which does not hold up its connection.
    template <class Request, class Handler>
    void add_waiting(Handler handler) const {
        const ApiEntry& entry = ordinary<Request>();
        registry.add_waiting<Request>(entry.versions, bound<Request>(entry, std::move(handler)));
    }
    // The primary serves the request unchanged. Any other broker responds with refusal(request).
    template <class Request, class Refusal>
    void add_at_primary(Refusal refusal) const {
        add<Request>(
            [refusal](Pair& of, const ApiEntry& entry, RequestContext context, Request request) {
                if (of.serves()) return entry.decoded(std::move(context), std::move(request));
                return reply_now(refusal(request));
            }
        );
    }

 private:
    template <class Request, class Handler>
    [[nodiscard]] auto bound(const ApiEntry& entry, Handler handler) const {
        return [of = &pair, &entry, handler](RequestContext context, Request request) {
            return handler(*of, entry, std::move(context), std::move(request));
        };
    }
};

void add_pair_discovery_apis(const PairApis& apis);  // where brokers, leaders and coordinators are
void add_pair_data_apis(const PairApis& apis);       // what leaders serve
void add_pair_coordinator_apis(const PairApis& apis);  // groups and transactions
void add_pair_share_apis(const PairApis& apis
);  // what leaders serve to share groups; after those two
void add_pair_admin_apis(const PairApis& apis);      // creating, growing and deleting topics
void add_pair_config_apis(const PairApis& apis);     // settings of topics and brokers
void add_pair_partition_apis(const PairApis& apis);  // replicas, elections and reassignments
void add_pair_security_apis(const PairApis& apis);   // users, ACLs and quotas

}  // namespace sealane::broker
