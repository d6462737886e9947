#include "broker/pair/confirmed_apis.hpp"

#include "broker/api/rights.hpp"
#include "broker/config/settings.hpp"
#include "broker/metadata/config_records.hpp"
#include "broker/pair/pair_changes.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/topic_policy.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/kafka/messages/group_admin.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "common/kafka/messages/pair_sync.hpp"
#include "common/kafka/messages/topics.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

bool is_cluster_resource(const auto& resource) {
    return resource.resource_type == kBrokerResource && resource.resource_name.empty();
}

// This request also removes the settings that it does not name.
bool changes_topic_defaults(const kafka::AlterConfigsRequest& /*request*/) {
    return true;
}

// The link replicates a cluster's defaults as settings of each topic.
bool changes_topic_defaults(const kafka::IncrementalAlterConfigsRequest& request) {
    const auto is_replicated = [](const auto& change) {
        const NamedSetting* const named = find_broker_setting(change.name);
        return named != nullptr && config::TopicPolicy{}.replicates(named->setting->topic);
    };
    return std::ranges::any_of(request.resources, [&](const auto& resource) {
        return is_cluster_resource(resource) &&
               std::ranges::any_of(resource.configs, is_replicated);
    });
}

// The successful results in one response that need the standby.
class UnconfirmedResults {
 public:
    explicit UnconfirmedResults(PairChanges& pair) : pair_(pair) {}

    void find(const kafka::CreateTopicsRequest& request, kafka::CreateTopicsResponse& response) {
        if (request.validate_only) return;
        for (auto& topic : response.topics) add_topic(kafka::kTopicChanged, topic.name, topic);
    }

    void find(
        const kafka::CreatePartitionsRequest& request, kafka::CreatePartitionsResponse& response
    ) {
        if (request.validate_only) return;
        for (auto& topic : response.results) add_topic(kafka::kTopicChanged, topic.name, topic);
    }

    void find(
        const kafka::DeleteTopicsRequest& /*request*/, kafka::DeleteTopicsResponse& response
    ) {
        for (auto& topic : response.responses)
            add_topic(kafka::kTopicChanged, topic.name.value_or(""), topic);
    }

    // AlterConfigs and IncrementalAlterConfigs.
    template <class Request>
    void find(const Request& request, typename Request::Response& response) {
        if (request.validate_only) return;
        for (auto& resource : response.responses) {
            if (resource.resource_type == kTopicResource)
                add_topic(kafka::kTopicChanged, resource.resource_name, resource);
            if (is_cluster_resource(resource) && changes_topic_defaults(request))
                add({kafka::kTopicChanged}, resource);
        }
    }

    void find(
        const kafka::DeleteRecordsRequest& /*request*/, kafka::DeleteRecordsResponse& response
    ) {
        for (auto& topic : response.topics)
            for (auto& partition : topic.partitions)
                add_topic(kafka::kTopicTrimmed, topic.name, partition);
    }

    void find(const kafka::OffsetCommitRequest& request, kafka::OffsetCommitResponse& response) {
        for (auto& topic : response.topics)
            if (pair_.is_synchronous(topic.name) || pair_.is_synchronous(topic.topic_id))
                for (auto& partition : topic.partitions)
                    add_group(kafka::kOffsetsCommitted, request.group_id, partition);
    }

    void find(const kafka::OffsetDeleteRequest& request, kafka::OffsetDeleteResponse& response) {
        for (auto& topic : response.topics)
            if (pair_.config().has_topic(topic.name))
                for (auto& partition : topic.partitions)
                    add_group(kafka::kOffsetsDeleted, request.group_id, partition);
    }

    void find(
        const kafka::DeleteGroupsRequest& /*request*/, kafka::DeleteGroupsResponse& response
    ) {
        for (auto& group : response.results)
            add_group(kafka::kOffsetsDeleted, group.group_id, group);
    }

    // Turns the results into errors unless the standby confirms them.
    Task<void> await_standby() {
        const Status confirmed = co_await pair_.await_standby(std::move(changes_));
        if (confirmed) co_return;
        for (ErrorCode* code : codes_) *code = confirmed.error().code();
        for (auto* message : messages_) *message = confirmed.error().detail();
    }

 private:
    void add_topic(std::int8_t kind, const std::string& topic, auto& result) {
        if (pair_.is_synchronous(topic)) add({kind, topic}, result);
    }

    // The pair's own groups are in its log, which waits like any synchronous topic.
    void add_group(std::int8_t kind, const std::string& group, auto& result) {
        if (!group.empty() && pair_.config().has_group(group) && !config::PairKey::parse(group))
            add({kind, group}, result);
    }

    void add(kafka::Change change, auto& result) {
        if (result.error_code != ErrorCode::kNone) return;
        changes_.push_back(std::move(change));
        codes_.push_back(&result.error_code);
        if constexpr (requires { result.error_message; })
            messages_.push_back(&result.error_message);
    }

    PairChanges& pair_;
    std::vector<kafka::Change> changes_;
    std::vector<ErrorCode*> codes_;
    std::vector<std::optional<std::string>*> messages_;
};

// Returns the decoded response, into which `results` then points.
using FindResults = Result<AnyMessage> (*)(
    UnconfirmedResults& results, std::int16_t version, BufferSlice request, BufferSlice response
);

template <class Request>
Result<AnyMessage> find_results(
    UnconfirmedResults& results, std::int16_t version, BufferSlice request, BufferSlice response
) {
    using ResponseType = typename Request::Response;
    SEALANE_TRY(const auto asked, kafka::decode_prefix<Request>(request, version));
    SEALANE_TRY(AnyMessage answered, kafka::decode<ResponseType>(std::move(response), version));
    results.find(asked, answered.as<ResponseType>());
    return answered;
}

// Returns null if the request never waits.
FindResults finder_for(const RequestContext& context) {
    using enum kafka::ApiKey;
    const kafka::ApiKey key{context.api_key};
    if (key == kDeleteRecords) return find_results<kafka::DeleteRecordsRequest>;
    // A pair listener passes changes of topics on as ordinary requests.
    if (context.pair != nullptr) return nullptr;
    switch (key) {
        case kCreateTopics:
            return find_results<kafka::CreateTopicsRequest>;
        case kCreatePartitions:
            return find_results<kafka::CreatePartitionsRequest>;
        case kDeleteTopics:
            return find_results<kafka::DeleteTopicsRequest>;
        case kAlterConfigs:
            return find_results<kafka::AlterConfigsRequest>;
        case kIncrementalAlterConfigs:
            return find_results<kafka::IncrementalAlterConfigsRequest>;
        case kOffsetCommit:
            return find_results<kafka::OffsetCommitRequest>;
        case kOffsetDelete:
            return find_results<kafka::OffsetDeleteRequest>;
        case kDeleteGroups:
            return find_results<kafka::DeleteGroupsRequest>;
        default:
            return nullptr;
    }
}

// A broker creates topics over the connection of its heartbeats, and the pair's mirror would wait
// for itself.
bool is_own_client(const BrokerConfig& config, const RequestContext& context) {
    return is_from_node(config, context) ||
           (context.private_apis && context.client_id == kafka::kPairLinkClientId);
}

struct ControllerPair {
    explicit ControllerPair(Services& services) : changes(services, config) { changes.start(); }
    PairConfig config;
    PairChanges changes;
};

struct ConfirmedCall {
    PairChanges* pair = nullptr;
    FindResults find = nullptr;
    std::int16_t version = 0;
    BufferSlice request;
};

Task<Result<BufferChain>> confirmed_response(ConfirmedCall call, RawReply::Form reply) {
    BufferChain bytes;
    if (const auto* later = std::get_if<RawReply::Later>(&reply)) {
        SEALANE_CO_TRY(bytes, co_await (*later)());
    } else {
        bytes = std::get<BufferChain>(std::move(reply));
    }
    UnconfirmedResults results(*call.pair);
    SEALANE_CO_TRY(
        const AnyMessage response, call.find(results, call.version, call.request, bytes.joined())
    );
    co_await results.await_standby();
    co_return response.view().encode_chain(call.version);
}

Task<RawReply> confirmed_reply(ConfirmedCall call, Task<RawReply> handler) {
    RawReply::Form reply = (co_await std::move(handler)).take();
    if (auto* error = std::get_if<Error>(&reply)) co_return RawReply(std::move(*error));
    co_return RawReply::later([call, reply] { return confirmed_response(call, reply); });
}

}  // namespace

ApiRegistry::Detour with_confirmation(PairChanges& changes, ApiRegistry::Detour inner) {
    return [&changes, inner = std::move(inner)](
               const ApiEntry& entry, RequestContext& context, BufferSlice& body
           ) {
        const FindResults find = finder_for(context);
        if (find == nullptr || is_own_client(changes.broker_config(), context) ||
            !changes.is_active())
            return inner(entry, context, body);
        ConfirmedCall call{&changes, find, context.api_version, body};
        auto handler = inner(entry, context, body);
        if (!handler) handler.emplace(entry.here(std::move(context), std::move(body)));
        return std::optional(confirmed_reply(std::move(call), *std::move(handler)));
    };
}

ApiRegistry::Detour with_confirmation_by_brokers(Services& services, ApiRegistry::Detour inner) {
    return [&services,
            inner = std::move(inner),
            pairs = std::make_shared<std::map<std::string, ControllerPair>>(
            )](const ApiEntry& entry, RequestContext& context, BufferSlice& body) {
        const auto image = services.metadata.image();
        if (finder_for(context) == nullptr || image == nullptr) return inner(entry, context, body);
        ApiRegistry::Detour detour = inner;
        for (const auto& [link, value] : image->extensions(kSyncFamily)) {
            const kafka::SyncTerms terms = stored_sync_state(*image, kSyncFamily, link).terms;
            if (!terms.is_on()) continue;
            ControllerPair& pair = pairs->try_emplace(terms.pair, services).first->second;
            pair.config.name = terms.pair;
            pair.config.topics = {terms.scope.include, terms.scope.exclude};
            detour = with_confirmation(pair.changes, std::move(detour));
        }
        return detour(entry, context, body);
    };
}

}  // namespace sealane::broker
