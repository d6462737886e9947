#include "broker/api/registry.hpp"

#include "common/kafka/codec/field_table.hpp"

namespace sealane::broker {

using runtime::Task;
using AnyReply = ReplyOf<AnyMessage>;

namespace {

// What happens to a response between its handler and the wire.
struct Finish {
    std::int16_t version = 0;
    std::function<void(AnyMessage&)> amend;
    Duration rest{};  // of the client, for its quotas

    [[nodiscard]] Result<BufferChain> operator()(AnyMessage response) const {
        if (amend) amend(response);
        if (rest > Duration::zero()) tell(response);
        return response.view().encode_chain(version);
    }

 private:
    void tell(AnyMessage& response) const {
        for (const kafka::FieldEntry& field : response.view().table.fields) {
            if (std::string_view(field.name) != "ThrottleTimeMs") continue;
            auto* const member = static_cast<std::byte*>(response.get()) + field.offset;
            auto& told = *reinterpret_cast<std::int32_t*>(member);
            told = std::max(told, static_cast<std::int32_t>(to_ms(rest)));
        }
    }
};

Task<Result<AnyMessage>> awaited(Task<AnyReply> handler) {
    AnyReply::Form form = (co_await std::move(handler)).take();
    if (auto* response = std::get_if<AnyMessage>(&form)) co_return std::move(*response);
    if (auto* later = std::get_if<AnyReply::Later>(&form)) co_return co_await (*later)();
    co_return fail(std::get<Error>(std::move(form)));
}

}  // namespace

void ApiRegistry::add_any(ServedVersions versions, Make make, AnyHandler handler) {
    const std::int16_t key = make().view().schema.number;
    auto rule = std::make_shared<AccessRule>();
    const auto api = std::make_shared<const Served>(Served{make, std::move(handler), rule});
    add_raw(
        key,
        versions,
        key >= kFirstPrivateKey,
        [this, api](RequestContext context, BufferSlice body) {
            return serve(*api, std::move(context), std::move(body));
        }
    );
    entries_.at(key).rule = std::move(rule);
    entries_.at(key).decoded = [api](RequestContext context, AnyMessage request) {
        return api->handler(std::move(context), std::move(request));
    };
}

AnyHandler ApiRegistry::waiting(AnyHandler handler) {
    const auto shared = std::make_shared<const AnyHandler>(std::move(handler));
    return [shared](RequestContext context, AnyMessage request) -> Task<AnyReply> {
        // Called once; shared because a std::function must be able to copy it.
        const auto held = std::make_shared<AnyMessage>(std::move(request));
        co_return AnyReply::later([shared, context, held]() {
            return awaited((*shared)(context, std::move(*held)));
        });
    };
}

Task<RawReply> ApiRegistry::serve(const Served& api, RequestContext context, BufferSlice body)
    const {
    Finish finish{.version = context.api_version, .amend = {}};
    const bool metered = meter_ != nullptr && context.connection != 0 && meter_->active();
    const std::size_t size = body.size();
    const Instant begin = metered ? meter_->now() : Instant{};
    const RequestContext asked = metered ? context : RequestContext{};
    // What follows the fields is ignored, as Kafka does: librdkafka sends three bytes more
    // when it asks for the metadata of all topics in a flexible version.
    AnyMessage request = api.make();
    const Status decoded =
        kafka::decode_prefix_into(request.get(), request.view(), body, context.api_version);
    if (!decoded) co_return RawReply(decoded.error());
    if (enforced_ && !context.trusted) {
        if (!*api.rule) {
            if (auto refused = refused_unruled(context)) co_return RawReply(*refused);
        } else {
            AccessVerdict verdict = (*api.rule)(context, request);
            if (verdict.error) co_return RawReply(*std::move(verdict.error));
            if (verdict.answer) {
                auto refusal = finish(*std::move(verdict.answer));
                co_return refusal ? RawReply(*std::move(refusal)) : RawReply(refusal.error());
            }
            finish.amend = std::move(verdict.amend);
        }
    }
    if (observer_ && context.connection != 0) observer_(context, request);
    AnyReply reply = co_await api.handler(std::move(context), std::move(request));
    if (metered) finish.rest = meter_->charge(asked, size, meter_->now() - begin);
    AnyReply::Form form = std::move(reply).take();
    if (auto* error = std::get_if<Error>(&form)) co_return RawReply(std::move(*error));
    if (std::holds_alternative<std::monostate>(form)) co_return RawReply::none();
    if (auto* later = std::get_if<AnyReply::Later>(&form)) {
        co_return RawReply::later(
            [task = std::move(*later), finish = std::move(finish)]() -> Task<Result<BufferChain>> {
                SEALANE_CO_TRY(AnyMessage response, co_await task());
                co_return finish(std::move(response));
            }
        );
    }
    auto answer = finish(std::get<AnyMessage>(std::move(form)));
    co_return answer ? RawReply(*std::move(answer)) : RawReply(std::move(answer).error());
}

void ApiRegistry::add_raw(
    std::int16_t key, ServedVersions versions, bool is_private, RawHandler handler
) {
    ApiEntry entry;
    entry.versions = versions;
    entry.is_private = is_private;
    entry.here = handler;
    entry.handler = std::move(handler);
    const bool fresh = entries_.emplace(key, std::move(entry)).second;
    SEALANE_ASSERT(fresh);
}

ApiEntry* ApiRegistry::unguarded(kafka::ApiKey key) {
    const auto found = entries_.find(static_cast<std::int16_t>(key));
    if (found == entries_.end()) return nullptr;
    SEALANE_ASSERT(!found->second.has_rule);
    return &found->second;
}

std::optional<Error> ApiRegistry::refused_unruled(const RequestContext& context) const {
    const ApiEntry& entry = entries_.at(context.api_key);
    // Open to everybody, or let in by principal already.
    if (entry.has_rule || entry.is_cluster || entry.is_private || context.cluster_action) {
        return std::nullopt;
    }
    return Error(
        ErrorCode::kClusterAuthorizationFailed,
        "API " + std::to_string(context.api_key) + " has no access rule: for super users only"
    );
}

void ApiRegistry::set_detour(Detour detour) {
    const auto shared = std::make_shared<const Detour>(std::move(detour));
    for (auto& [key, entry] : entries_) {
        entry.handler = [shared, at = &entry](RequestContext context, BufferSlice body) {
            auto instead = (*shared)(*at, context, body);
            if (instead) return *std::move(instead);
            return at->here(std::move(context), std::move(body));
        };
    }
}

void ApiRegistry::answer_unsupported(std::int16_t key, std::function<BufferChain()> answer) {
    const auto found = entries_.find(key);
    SEALANE_ASSERT(found != entries_.end());
    found->second.answer_unsupported = std::move(answer);
}

const ApiEntry* ApiRegistry::find(std::int16_t key) const {
    const auto found = entries_.find(key);
    return found == entries_.end() ? nullptr : &found->second;
}

}  // namespace sealane::broker
