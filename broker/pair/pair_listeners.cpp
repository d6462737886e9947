#include "broker/pair/pair_listeners.hpp"

#include "broker/api/handlers.hpp"
#include "broker/api/security/request_quotas.hpp"
#include "broker/pair/confirmed_apis.hpp"
#include "broker/pair/creation_gate.hpp"
#include "broker/pair/pair_apis.hpp"
#include "broker/pair/pair_gate.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

void add_client_apis(Pair& pair, ApiRegistry& registry) {
    Services& services = pair.services();
    add_api_versions(registry, services);
    // Connections serve these themselves, and ApiVersions has to list them.
    for (const auto api : {kafka::ApiKey::kSaslHandshake, kafka::ApiKey::kSaslAuthenticate}) {
        const auto key = static_cast<std::int16_t>(api);
        if (const ApiEntry* entry = services.registry.find(key))
            registry.add_raw(key, entry->versions, false, entry->here);
    }
    const PairApis apis{pair, registry};
    add_pair_discovery_apis(apis);
    add_pair_data_apis(apis);
    add_pair_coordinator_apis(apis);
    add_pair_share_apis(apis);
    // The handlers above add only reads of process-wide state, so they run where the ordinary ones
    // do.
    for (const auto& [key, ordinary] : services.registry.entries())
        if (registry.find(key) != nullptr)
            registry.run_on(kafka::ApiKey{key}, ordinary.runs_on, ordinary.placer);
    add_pair_admin_apis(apis);
    add_pair_config_apis(apis);
    add_pair_partition_apis(apis);
    add_pair_security_apis(apis);
    // The access rules also keep clients within the pair, so they hold without an authorizer too.
    guard_apis(registry, services);
    registry.enforce_access();
    registry.set_meter(&services.quotas);
}

// A view can hold the pair's SCRAM credentials, which not even a super user can read.
template <class Response>
Response as_seen_by(const BrokerConfig& config, const RequestContext& context, Response response) {
    if constexpr (std::is_same_v<Response, kafka::DescribePairResponse>) {
        const bool is_mirror = std::ranges::count(config.mirror_principals, context.principal) > 0;
        if (response.view && !is_mirror) response.view = without_identities(*response.view);
    }
    return response;
}

// Confirmations come with every round of records, so they must not pause the broker.
template <class Request, class Method>
runtime::Task<PairReply> call_pair(
    Pair& pair, Method method, RequestContext context, Request request
) {
    if constexpr (std::is_same_v<Request, kafka::UpdatePairRequest>) {
        if (!request.confirmations.offsets.empty()) {
            co_await pair.sync().confirm(request.confirmations);
            co_return kafka::UpdatePairResponse{};
        }
    }
    co_return co_await runtime::on_every_shard(pair.services().world, [&] {
        return reply_now(as_seen_by(pair.services().config, context, (pair.*method)(request)));
    });
}

runtime::Task<RawReply> close_connection(Error why) {
    co_return RawReply(std::move(why));
}

runtime::Task<Result<kafka::DescribePairResponse>> await_for_controller(
    Pair& pair, std::vector<kafka::Change> changes
) {
    kafka::DescribePairResponse response;
    if (!co_await pair.changes().await_standby(std::move(changes)))
        response.error_code = ErrorCode::kRequestTimedOut;
    co_return response;
}

}  // namespace

PairListeners::PairListeners(Services& services) : services_(services) {}

PairListeners::~PairListeners() = default;

kafka::DescribePairResponse PairListeners::offset_topics(const kafka::DescribePairRequest& request
) {
    kafka::DescribePairResponse response;
    const auto pending =
        services_.groups.pending_topics(request.offsets_partition, request.producer_id);
    if (!pending) response.error_code = ErrorCode::kCoordinatorNotAvailable;
    if (!pending) return response;
    for (const auto& [name, listener] : listeners_)
        for (const auto& [group, topics] : *pending)
            for (const std::string& topic : topics)
                if (listener.pair->config().has_group(group) && !services_.is_replica(topic) &&
                    listener.pair->changes().is_synchronous(topic))
                    response.offset_topics.push_back(topic);
    return response;
}

std::optional<PairReply> PairListeners::serve_changes(const kafka::DescribePairRequest& request) {
    if (services_.metadata.image() == nullptr) return std::nullopt;
    if (request.producer_id.value >= 0) return PairReply(offset_topics(request));
    if (!request.topic_to_delete.empty()) {
        kafka::DescribePairResponse response;
        for (const auto& [name, listener] : listeners_)
            response.deletion_refusal += listener.pair->deletion_refusal(request.topic_to_delete);
        return PairReply(std::move(response));
    }
    const auto found = listeners_.find(request.pair);
    if (found == listeners_.end()) return std::nullopt;
    Pair& pair = *found->second.pair;
    if (!request.awaited.empty())
        return PairReply::later([&pair, changes = request.awaited] {
            return await_for_controller(pair, changes);
        });
    if (request.poll.queue == kafka::kNoChangePoll) return std::nullopt;
    return PairReply::later([&pair, poll = request.poll] { return pair.poll_changes(poll); });
}

template <class Request, class Method>
void PairListeners::add_private_api(ApiRegistry& ordinary, Method method) {
    ordinary.add<Request>({0, 0}, [this, method](RequestContext context, Request request) {
        if constexpr (std::is_same_v<Request, kafka::DescribePairRequest>) {
            if (auto reply = serve_changes(request)) return reply_now(*std::move(reply));
        }
        typename Request::Response refusal;
        const bool is_across = request.pair.starts_with(kafka::kFarViewPrefix);
        const auto found =
            listeners_.find(request.pair.substr(is_across ? kafka::kFarViewPrefix.size() : 0));
        // Nodes and super users are let in before the broker has its metadata.
        if (found != listeners_.end() && services_.metadata.image() != nullptr)
            return call_pair(*found->second.pair, method, std::move(context), std::move(request));
        refusal.error_code = found == listeners_.end() ? ErrorCode::kResourceNotFound
                                                       : ErrorCode::kBrokerNotAvailable;
        return reply_now(std::move(refusal));
    });
    ordinary.run_on(kafka::ApiTraits<Request>::kKey, RunsOn::kFirstShard);
}

void PairListeners::register_apis(ApiRegistry& ordinary) {
    for (const ListenerConfig& config : services_.file_config.listeners) {
        // A name that is repeated keeps the broker from starting.
        if (!config.pair || listeners_.contains(config.pair->name)) continue;
        Listener& listener = listeners_[config.pair->name];
        listener.pair = std::make_unique<Pair>(services_, config);
        services_.access.add_pair(config.pair->name, listener.pair->identities());
        services_.await_offsets.emplace_back([&changes = listener.pair->changes()] {
            std::vector<kafka::Change> all_groups;
            if (changes.is_active()) all_groups.push_back({kafka::kOffsetsCommitted});
            return changes.await_standby(std::move(all_groups));
        });
        services_.may_produce = [&pair = *listener.pair, inner = std::move(services_.may_produce)](
                                    const Image& image, std::string_view topic
                                ) -> Status {
            SEALANE_CHECK(inner(image, topic));
            return pair.may_produce(topic);
        };
        services_.may_auto_create =
            [&pair = *listener.pair,
             inner = std::move(services_.may_auto_create)](std::string_view topic) {
                return inner(topic) && pair.may_create(topic).has_value();
            };
        add_client_apis(*listener.pair, listener.registry);
        services_.on_ready.emplace_back([&listener] { listener.pair->start(); });
    }
    if (listeners_.empty()) return;
    services_.far_turn = [this](const PairConfig& pair) {
        return listeners_.at(pair.name).pair->far_turn();
    };
    services_.pair_has_share_groups = [this](const PairConfig& pair) {
        return listeners_.at(pair.name).pair->has_share_groups();
    };
    add_private_api<kafka::DescribePairRequest>(ordinary, &Pair::describe);
    add_private_api<kafka::UpdatePairRequest>(ordinary, &Pair::update);
    ordinary.let_nodes_use(kafka::ApiTraits<kafka::DescribePairRequest>::kKey);
    services_.metric_sources.push_back(this);
}

void PairListeners::set_observer(const ApiRegistry::Observer& observer) {
    for (auto& [name, listener] : listeners_) listener.registry.set_observer(observer);
}

void PairListeners::set_detour(ApiRegistry& ordinary, ApiRegistry::Detour detour) {
    for (auto& [name, listener] : listeners_)
        detour = with_confirmation(listener.pair->changes(), std::move(detour));
    if (listeners_.empty() && !services_.config.cluster.has(NodeRole::kBroker))
        detour = with_confirmation_by_brokers(services_, std::move(detour));
    ApiRegistry::Detour gated = detour;
    for (auto& [name, listener] : listeners_)
        gated = with_creation_gate(*listener.pair, std::move(gated));
    ordinary.set_detour(std::move(gated));
    for (auto& [name, listener] : listeners_) {
        listener.registry.set_detour(
            [detour, &pair = *listener.pair](
                const ApiEntry& entry, RequestContext& context, BufferSlice& body
            ) {
                if (!is_turned_away(pair, context)) return detour(entry, context, body);
                return std::optional(close_connection(pair.turn_away()));
            }
        );
    }
}

void PairListeners::set_library_lookup(const std::function<std::string(std::uint64_t)>& lookup) {
    for (auto& [name, listener] : listeners_) listener.pair->library_of = lookup;
}

PairAdmission PairListeners::admission_of(const std::string& pair) const {
    return admission_to(*listeners_.at(pair).pair);
}

const ApiRegistry& PairListeners::registry_of(const std::string& pair) const {
    return listeners_.at(pair).registry;
}

void PairListeners::collect(runtime::MetricSink& sink) const {
    if (services_.metadata.image() == nullptr) return;
    for (const auto& [name, listener] : listeners_) {
        const PairFacts facts = listener.pair->facts();
        const PairRoute route = route_of(facts);
        listener.pair->sync().collect(sink, is_current_primary(facts) && facts.has_lease);
        sink.gauge(
            "sealane_pair_primary",
            "1 if this broker serves the pair's clients.",
            route == PairRoute::kServe ? 1 : 0,
            {{"pair", name}}
        );
        sink.gauge(
            "sealane_pair_connected",
            "1 if the view of the pair's other cluster arrived within the last 3 s.",
            hears_other_cluster(facts) ? 1 : 0,
            {{"pair", name}}
        );
        sink.gauge(
            "sealane_pair_impaired",
            "1 if partitions of the pair cannot commit at this cluster, as this broker sees it.",
            listener.pair->health().impairment.empty() ? 0 : 1,
            {{"pair", name}}
        );
        sink.counter(
            "sealane_pair_turned_away_total",
            "Connections that were closed so that the client tries another broker of the pair.",
            static_cast<double>(listener.pair->turned_away()),
            {{"pair", name}}
        );
    }
}

}  // namespace sealane::broker
