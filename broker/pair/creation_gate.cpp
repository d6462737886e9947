#include "broker/pair/creation_gate.hpp"

#include "broker/api/rights.hpp"
#include "broker/pair/pair.hpp"
#include "common/kafka/messages/topics.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using runtime::Task;

// Scripts create topics as soon as a new pair's processes have started, before its mirrors connect.
constexpr Duration kLongestWaitForOtherCluster = 20s;

Status may_create_all(Pair& pair, const kafka::CreateTopicsRequest& request) {
    for (const auto& topic : request.topics) SEALANE_CHECK(pair.may_create(topic.name));
    return {};
}

RawReply refused_creation(
    const kafka::CreateTopicsRequest& request, const Error& why, std::int16_t version
) {
    kafka::CreateTopicsResponse response;
    for (const auto& topic : request.topics) {
        auto& result = response.topics.emplace_back();
        result.name = topic.name;
        result.error_code = why.code();
        result.error_message = why.detail();
    }
    auto bytes = kafka::encode(response, version);
    return bytes ? RawReply(BufferChain(*std::move(bytes))) : RawReply(std::move(bytes).error());
}

Task<RawReply> create_when_allowed(
    Pair& pair,
    const ApiEntry& entry,
    RequestContext context,
    BufferSlice body,
    kafka::CreateTopicsRequest request
) {
    Services& services = pair.services();
    // The client has to get the reason before its own timeout.
    const Duration timeout = std::chrono::milliseconds(request.timeout_ms);
    const Instant deadline = context.received + std::min(timeout / 2, kLongestWaitForOtherCluster);
    for (Status may = may_create_all(pair, request); !may; may = may_create_all(pair, request)) {
        if (services.world.now() >= deadline || services.tasks.stopping())
            co_return refused_creation(request, may.error(), context.api_version);
        (void)co_await pair.changed().wait_until(deadline);
    }
    context.received = services.world.now();
    co_return co_await entry.handler(std::move(context), std::move(body));
}

}  // namespace

ApiRegistry::Detour with_creation_gate(Pair& pair, ApiRegistry::Detour inner) {
    return [&pair, inner = std::move(inner)](
               const ApiEntry& entry, RequestContext& context, BufferSlice& body
           ) {
        // A node has made this check itself, and its heartbeats share the connection.
        if (kafka::ApiKey{context.api_key} != kafka::ApiKey::kCreateTopics ||
            is_from_node(pair.services().config, context))
            return inner(entry, context, body);
        BufferSlice unread = body;
        auto request =
            kafka::decode_prefix<kafka::CreateTopicsRequest>(unread, context.api_version);
        if (!request || may_create_all(pair, *request)) return inner(entry, context, body);
        return std::optional(create_when_allowed(
            pair, entry, std::move(context), std::move(body), *std::move(request)
        ));
    };
}

}  // namespace sealane::broker
