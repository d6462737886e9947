#pragma once
// ApiRegistry: which handler serves which API key in which versions, and what ApiVersions says
// about it. Each owner of APIs has one function that adds its handlers (register_*_apis below);
// broker/app calls them all at start. An API that nobody added is not advertised, and a request
// for it closes the connection, as Kafka does.

#include "broker/api/access_rule.hpp"
#include "broker/api/reply.hpp"
#include "broker/api/request_context.hpp"
#include "broker/api/request_meter.hpp"
#include "common/base/buffer.hpp"
#include "common/kafka/codec/codec.hpp"
#include "common/runtime/shard_id.hpp"
#include "common/runtime/task.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace sealane::broker {

struct Services;

// Versions of one API. `advertised_min` differs from `min` for Produce only (KAFKA-18659). What is
// above `clients_max` is for nodes of the cluster and shown to them alone: there are clients that
// take the highest version they know.
struct ServedVersions {
    std::int16_t min = 0;
    std::int16_t max = 0;
    std::int16_t advertised_min = 0;
    std::int16_t clients_max = 0;
    ServedVersions(std::int16_t low, std::int16_t high) : ServedVersions(low, high, low) {}
    ServedVersions(std::int16_t low, std::int16_t high, std::int16_t advertised)
        : min(low), max(high), advertised_min(advertised), clients_max(high) {}
    [[nodiscard]] ServedVersions to_clients_up_to(std::int16_t highest) const {
        ServedVersions some = *this;
        some.clients_max = highest;
        return some;
    }
};

// A handler after its types are gone: body bytes in, response body (no header) out.
using RawHandler = std::function<runtime::Task<RawReply>(RequestContext, BufferSlice)>;
// A handler of decoded requests.
using AnyHandler = std::function<runtime::Task<ReplyOf<AnyMessage>>(RequestContext, AnyMessage)>;

// Where a handler runs, together with its detours, its access rule and its `later` part.
enum class RunsOn : std::uint8_t {
    kEveryShard,  // it may touch everything, and pauses the broker meanwhile
    kFirstShard,  // with the coordinators and their logs
    kAnyShard,    // where its caller is; it goes to the owners of the partitions by itself
};

// Where a request that has records wants its connection to stay.
struct ConnectionPlace {
    std::optional<runtime::ShardId> shard;  // empty: the server chooses
};

struct ApiEntry {
    ServedVersions versions{0, 0};
    bool is_private = false;     // only for super users and mirrors
    bool is_controller = false;  // changes metadata: runs on the active controller
    bool is_cluster = false;     // between nodes of the cluster; served before clients are let in
    bool serves_nodes = false;   // of the private ones: also for nodes of the cluster
    // Whether a principal with these rights may use it at all.
    [[nodiscard]] bool allows(bool private_apis, bool cluster_action) const {
        if (is_cluster) return cluster_action;
        return !is_private || private_apis || (serves_nodes && cluster_action);
    }
    RunsOn runs_on = RunsOn::kEveryShard;
    // The shard to which a caller must go, or its own.
    [[nodiscard]] runtime::ShardId shard() const {
        if (runs_on == RunsOn::kAnyShard) return runtime::this_shard();
        return runs_on == RunsOn::kFirstShard ? runtime::kFirstShard : runtime::kEveryShard;
    }
    // A connection is on the first shard until this has returned a place for one of its requests.
    using Placer = std::function<
        std::optional<ConnectionPlace>(const RequestContext&, const BufferSlice& body)>;
    Placer placer;
    RawHandler handler;
    RawHandler here;                   // the handler itself, without detours
    AnyHandler decoded;                // likewise, and without the access rule and quotas
    bool has_rule = false;             // an access rule, or it needs none
    std::shared_ptr<AccessRule> rule;  // of a handler with types; may be empty
    // Of a controller API: whether this request is about the node that received it, and stays
    // there.
    std::function<bool(const RequestContext&, const BufferSlice& body)> is_local;
    // ApiVersions leaves the API out while this returns false. Its handler must then refuse too.
    std::function<bool()> is_offered;
    // Set for ApiVersions alone: the version-0 body for a version that is not served.
    std::function<BufferChain()> answer_unsupported;
    // If this returns an error, a client's connection is closed after the response has been sent.
    // It is not called for `later` replies.
    std::function<std::optional<Error>(const BufferChain& response)> reason_to_close;
};

class ApiRegistry {
 public:
    // handler(RequestContext, Request) -> Task<Reply<Response>>. A body that does not decode closes
    // the connection.
    template <class Request, class Handler>
    void add(ServedVersions versions, Handler handler) {
        add_any(versions, AnyMessage::make<Request>, without_types<Request>(std::move(handler)));
    }
    // The same for handlers that wait for a coordinator: until its log is replicated, or a member's
    // turn has come. That time is not work of this broker, so it does not count against its
    // clients' quotas (request_percentage), and it holds up no other request of the connection.
    // Coordinators take what is asked in the order in which it came.
    template <class Request, class Handler>
    void add_waiting(ServedVersions versions, Handler handler) {
        add_any(
            versions, AnyMessage::make<Request>, waiting(without_types<Request>(std::move(handler)))
        );
    }
    // The same for requests that only the active controller can answer (KIP-590).
    template <class Request, class Handler>
    void add_controller(ServedVersions versions, Handler handler) {
        add<Request>(versions, std::move(handler));
        entries_.at(static_cast<std::int16_t>(kafka::ApiTraits<Request>::kKey)).is_controller =
            true;
    }
    // The same for requests of the cluster's own nodes. A principal that is none of them gets its
    // connection closed.
    template <class Request, class Handler>
    void add_cluster(ServedVersions versions, Handler handler) {
        add<Request>(versions, std::move(handler));
        keep_for_nodes(kafka::ApiTraits<Request>::kKey);
    }
    void keep_for_nodes(kafka::ApiKey key) {
        ApiEntry& entry = entries_.at(static_cast<std::int16_t>(key));
        entry.is_cluster = true;
        entry.is_private = false;  // nodes of the cluster need not be mirrors
    }
    // Asks rule(RequestContext, Request&) -> AccessVerdict before the handler, if this API is
    // served, once enforce_access() was called.
    template <class Request, class Rule>
    void guard(Rule rule) {
        ApiEntry* const entry = unguarded(kafka::ApiTraits<Request>::kKey);
        if (entry == nullptr) return;
        *entry->rule = [rule = std::move(rule)](
                           const RequestContext& context, AnyMessage& request
                       ) { return rule(context, request.as<Request>()); };
        entry->has_rule = true;
    }
    // Everybody may use this API, or its handler asks by itself.
    void leave_open(kafka::ApiKey key) {
        if (ApiEntry* const entry = unguarded(key)) entry->has_rule = true;
    }
    // From now on rules hold. An API that is neither guarded nor left open is for the cluster's
    // nodes and super users only.
    void enforce_access() { enforced_ = true; }
    // Told of what is served; outlives the registry's handlers.
    void set_meter(RequestMeter* meter) { meter_ = meter; }
    // Sees each decoded request of a connection after its access rule, and before its handler.
    using Observer = std::function<void(const RequestContext& context, AnyMessage& request)>;
    void set_observer(Observer observer) { observer_ = std::move(observer); }
    // Replicas compare themselves with their leader's by an API of mirrors.
    void let_nodes_use(kafka::ApiKey key) {
        entries_.at(static_cast<std::int16_t>(key)).serves_nodes = true;
    }
    // Frequent requests must not pause the broker. common/runtime/README.md has the rules.
    void run_on(kafka::ApiKey key, RunsOn where, ApiEntry::Placer placer = nullptr) {
        ApiEntry& entry = entries_.at(static_cast<std::int16_t>(key));
        SEALANE_ASSERT(!entry.is_controller || where == RunsOn::kEveryShard);
        entry.runs_on = where;
        entry.placer = std::move(placer);
    }
    static std::optional<ConnectionPlace> anywhere(const RequestContext&, const BufferSlice&) {
        return ConnectionPlace{};
    }

    void offer_if(kafka::ApiKey key, std::function<bool()> is_offered) {
        entries_.at(static_cast<std::int16_t>(key)).is_offered = std::move(is_offered);
    }
    void close_after(kafka::ApiKey key, decltype(ApiEntry::reason_to_close) reason) {
        entries_.at(static_cast<std::int16_t>(key)).reason_to_close = std::move(reason);
    }
    // Requests for which `is_local` holds are not forwarded to the active controller.
    void keep_local(kafka::ApiKey key, decltype(ApiEntry::is_local) is_local) {
        entries_.at(static_cast<std::int16_t>(key)).is_local = std::move(is_local);
    }
    // Asked before every handler once it is set; a task it gives runs instead of the handler, which
    // stays reachable as ApiEntry::here. Set once, when all handlers are there.
    using Detour = std::function<std::optional<runtime::Task<RawReply>>(
        const ApiEntry& entry, RequestContext& context, BufferSlice& body
    )>;
    void set_detour(Detour detour);
    void add_raw(std::int16_t key, ServedVersions versions, bool is_private, RawHandler handler);

    void answer_unsupported(std::int16_t key, std::function<BufferChain()> answer);

    [[nodiscard]] const ApiEntry* find(std::int16_t key) const;
    [[nodiscard]] const std::map<std::int16_t, ApiEntry>& entries() const { return entries_; }

    static constexpr std::int16_t kFirstPrivateKey = kafka::kFirstPrivateApiKey;

 private:
    using Make = AnyMessage (*)();
    // A handler with types, and how its requests begin.
    struct Served {
        Make make;
        AnyHandler handler;
        std::shared_ptr<AccessRule> rule;
    };
    template <class Request, class Handler>
    static AnyHandler without_types(Handler handler) {
        return [handler = std::move(handler)](RequestContext context, AnyMessage request) {
            return handler(std::move(context), std::move(request.as<Request>()));
        };
    }
    static AnyHandler waiting(AnyHandler handler);
    void add_any(ServedVersions versions, Make make, AnyHandler handler);
    [[nodiscard]] runtime::Task<RawReply> serve(
        const Served& api, RequestContext context, BufferSlice body
    ) const;

    // Null: not served. Asserts that nobody guarded it before.
    [[nodiscard]] ApiEntry* unguarded(kafka::ApiKey key);
    // Why a request for an API without a rule is refused; nothing: it is not.
    [[nodiscard]] std::optional<Error> refused_unruled(const RequestContext& context) const;

    std::map<std::int16_t, ApiEntry> entries_;
    RequestMeter* meter_ = nullptr;
    bool enforced_ = false;
    Observer observer_;
};

// Owner: this folder. Data path, topics, metadata, cluster.
void register_core_apis(ApiRegistry& registry, Services& services);
// Owner: broker/api/cluster. What nodes of a cluster say to each other and to the controller.
void register_cluster_apis(ApiRegistry& registry, Services& services);
// Owner: broker/groups (group_apis.cpp). Classic groups and committed offsets.
void register_group_apis(ApiRegistry& registry, Services& services);
// Owner: broker/api/transactions. Producer ids, transactions, their markers.
void register_transaction_apis(ApiRegistry& registry, Services& services);
// Owner: broker/groups (config_apis.cpp). DescribeConfigs, AlterConfigs, IncrementalAlterConfigs.
void register_config_apis(ApiRegistry& registry, Services& services);
// Owner: broker/api/security. Access control, SASL, credentials, quotas; and, when all other APIs
// are registered, what each of them needs.
void register_security_apis(ApiRegistry& registry, Services& services);
void guard_apis(ApiRegistry& registry, Services& services);
// Owner: broker/mirrored (mirror_apis.cpp). The private keys 1000 to 1009.
void register_mirror_apis(ApiRegistry& registry, Services& services);

}  // namespace sealane::broker
