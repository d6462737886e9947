#include "broker/api/local_call.hpp"

#include "common/runtime/on_shard.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

Task<Result<BufferSlice>> call_on_this_shard(
    LocalCaller caller, const ApiEntry& api, std::int16_t key, BufferSlice body
) {
    RequestContext context;
    context.api_key = key;
    context.api_version = api.versions.max;
    context.client_id = "broker-" + std::to_string(caller.self.value);
    context.principal = "User:broker";
    context.private_apis = true;
    context.cluster_action = true;
    context.trusted = true;
    context.received = caller.world.now();
    RawReply reply = co_await api.here(std::move(context), std::move(body));
    RawReply::Form form = std::move(reply).take();
    if (auto* error = std::get_if<Error>(&form)) co_return fail(std::move(*error));
    if (auto* ready = std::get_if<BufferChain>(&form)) co_return ready->joined();
    if (auto* later = std::get_if<RawReply::Later>(&form)) {
        SEALANE_CO_TRY(const BufferChain body_later, co_await (*later)());
        co_return body_later.joined();
    }
    co_return fail(ErrorCode::kUnsupported, "a request without an answer");
}

}  // namespace

Task<Result<BufferSlice>> local_call_raw(
    LocalCaller caller, const ApiEntry& api, std::int16_t key, BufferSlice body
) {
    const runtime::ShardId shard =
        runtime::holds_shard(api.shard()) ? runtime::this_shard() : api.shard();
    co_return co_await runtime::on_shard(caller.world, shard, [&] {
        return call_on_this_shard(caller, api, key, std::move(body));
    });
}

}  // namespace sealane::broker
