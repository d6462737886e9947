// DeleteTopics, by name, or by id from version 6 on.

#include "broker/api/drill_access.hpp"
#include "broker/api/handlers.hpp"
#include "broker/api/local_call.hpp"
#include "broker/api/mentions.hpp"
#include "broker/api/mutation_quota.hpp"
#include "broker/api/own_clients.hpp"
#include "broker/api/partition_lookup.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/metadata/restore_mark.hpp"
#include "broker/metadata/set_aside_topics.hpp"
#include "broker/peers/peers.hpp"
#include "common/base/own_topics.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/protected_topics.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/kafka/messages/topics.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace sealane::broker {

using kafka::DeleteTopicsRequest;
using kafka::DeleteTopicsResponse;
using runtime::Task;
using TopicResult = DeleteTopicsResponse::DeletableTopicResult;

namespace {

// A topic is often deleted at the primary and at the standby in quick succession, and the standby
// needs a moment to hear of the first deletion.
constexpr Duration kStandbyHearsOfDeletionWithin = 1s;
constexpr Duration kAskPairsAgainAfter = 200ms;
constexpr Duration kAskPairsTimeout = 2s;

// Only brokers with a pair listener know the pair. Returns an empty text if no pair objects.
Task<Result<std::string>> pair_refusal_of(Services& services, std::string topic) {
    kafka::DescribePairRequest request;
    request.topic_to_delete = std::move(topic);
    const MetadataStore::ImagePtr image = services.metadata.image();
    const BrokerId self = services.config.node_id;
    Result<kafka::DescribePairResponse> response =
        co_await local_call({services.registry, self, services.world}, request);
    for (const auto& [id, broker] : image->brokers()) {
        if (response || image->brokers().contains(self)) break;
        if (broker.fenced) continue;
        response = co_await services.peers.send(
            id, PeerLane::kBroker, request, services.world.now() + kAskPairsTimeout
        );
        if (!response && response.error().code() == ErrorCode::kUnsupportedVersion) co_return "";
    }
    if (response) co_return std::move(response->deletion_refusal);
    if (response.error().code() == ErrorCode::kUnsupported) co_return "";
    co_return fail(ErrorCode::kRequestTimedOut, "no broker says whether a pair needs the topic");
}

Task<Status> check_no_pair_needs(Services& services, std::string topic, Instant deadline) {
    const auto has_pair_log = [](const auto& entry) { return config::is_pair_log(entry.first); };
    const bool is_copy = services.is_replica(topic) &&
                         std::ranges::any_of(services.metadata.image()->topics(), has_pair_log);
    if (!is_copy && !config::is_pair_log(topic)) co_return Status{};
    while (true) {
        SEALANE_CO_TRY(std::string refusal, co_await pair_refusal_of(services, topic));
        if (refusal.empty()) co_return Status{};
        const bool may_change = is_copy && services.world.now() < deadline;
        if (!may_change || !co_await services.tasks.sleep(kAskPairsAgainAfter))
            co_return fail(ErrorCode::kPolicyViolation, std::move(refusal));
    }
}

// Scripts delete a topic at a pair's primary and then at its standby, which has followed by then.
bool is_deleted_copy(const Services& services, const std::string& topic) {
    const auto image = services.metadata.image();
    return image->topic(topic) == nullptr &&
           image->extensions(kSetAsideTopicFamily).contains(topic) &&
           !services.may_create(*image, topic);
}

// A mirror only follows a deletion at its source. A wide pattern must not stop the rejoin of a
// fenced cluster, or the abort of a restore.
Status check_not_protected(
    const Services& services, const RequestContext& context, const TopicState& known
) {
    const std::string& topic = known.name;
    if (is_trusted_mirror(context) || services.is_fenced(topic) ||
        restore_mark_of(known) != kafka::kNoRestore)
        return {};
    return config::check_not_protected(services.config.protected_topics, topic);
}

Task<Status> delete_one(
    Services& services,
    const RequestContext& context,
    TopicName name,
    TopicResult* result,
    Instant began
) {
    if (!services.config.delete_topic_enable) {
        co_return fail(ErrorCode::kTopicDeletionDisabled, "delete.topic.enable is false");
    }
    if (is_deleted_copy(services, name.name)) co_return Status{};
    SEALANE_CO_TRY(const Image::TopicPtr topic, find_topic(services, name));
    result->name = topic->name;
    result->topic_id = topic->id;
    SEALANE_CO_CHECK(check_not_protected(services, context, *topic));
    if (topic->name == kAuditTopic && services.config.audit_enable)
        co_return fail(
            ErrorCode::kPolicyViolation, "the audit log stays while sealane.audit.enable is true"
        );
    if (topic->name == kDrillTopic && !may_record_drills(services.config, context))
        co_return fail(
            ErrorCode::kTopicAuthorizationFailed, "only super users delete the record of drills"
        );
    SEALANE_CO_CHECK(
        co_await check_no_pair_needs(services, topic->name, began + kStandbyHearsOfDeletionWithin)
    );
    const Uuid id = topic->id;
    const Status deleted = co_await services.metadata.change([id](const Image& image) {
        return delete_topic(image, id);
    });
    co_return is_deleted_copy(services, topic->name) ? Status{} : deleted;
}

Task<Reply<DeleteTopicsResponse>> delete_topics(
    Services& services, RequestContext context, DeleteTopicsRequest request
) {
    std::vector<DeleteTopicsRequest::DeleteTopicState> all = std::move(request.topics);
    for (std::string& name : request.topic_names) {
        all.emplace_back().name = std::move(name);
    }
    Mentions<std::pair<std::optional<std::string>, Uuid>> named;
    for (const auto& asked : all) named.add({asked.name, asked.topic_id});
    const Instant began = services.world.now();
    DeleteTopicsResponse response;
    for (const auto& asked : all) {
        const std::size_t times = named.take({asked.name, asked.topic_id});
        if (times == 0) continue;
        TopicResult result;
        result.name = asked.name;
        result.topic_id = asked.topic_id;
        const bool one_of_both = asked.name.has_value() == asked.topic_id.is_zero();
        Status done = fail(
            ErrorCode::kInvalidRequest, "a topic needs a name or an id, not both, and only once"
        );
        if (one_of_both && times == 1) {
            TopicName name{asked.name.value_or(""), asked.topic_id};
            done = co_await delete_one(services, context, std::move(name), &result, began);
        }
        if (!done) {
            result.error_code =
                wire_code(done.error().code(), kafka::ApiKey::kDeleteTopics, context.api_version);
            result.error_message = wire_message(done.error());
        }
        response.responses.push_back(std::move(result));
    }
    co_return response;
}

}  // namespace

void add_delete_topics(ApiRegistry& registry, Services& services) {
    registry.add_controller<DeleteTopicsRequest>(
        {0, 6},
        [&services](RequestContext context, DeleteTopicsRequest request) {
            return within_mutation_quota<DeleteTopicsRequest>(
                services,
                std::move(context),
                std::move(request),
                std::bind_front(&delete_topics, std::ref(services))
            );
        }
    );
}

}  // namespace sealane::broker
