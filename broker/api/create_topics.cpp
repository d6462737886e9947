// CreateTopics and CreatePartitions (KIP-4, KIP-195, KIP-464, KIP-525): each topic is one decision
// on the metadata log; the answer comes when all are durable and their logs are open.

#include "broker/api/handlers.hpp"
#include "broker/api/internal_topics.hpp"
#include "broker/api/mentions.hpp"
#include "broker/api/mutation_quota.hpp"
#include "broker/api/own_clients.hpp"
#include "broker/api/setting_warning.hpp"
#include "broker/api/topic_creation.hpp"
#include "broker/config/settings.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/metadata/topic_limits.hpp"
#include "common/config/name_scope.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "common/kafka/messages/topics.hpp"
#include "common/runtime/task_group.hpp"

#include <algorithm>
#include <string_view>

namespace sealane::broker {

using kafka::CreatePartitionsRequest;
using kafka::CreatePartitionsResponse;
using kafka::CreateTopicsRequest;
using kafka::CreateTopicsResponse;
using runtime::Task;
using CreatableTopic = CreateTopicsRequest::CreatableTopic;
using TopicResult = CreateTopicsResponse::CreatableTopicResult;

namespace {

constexpr std::int8_t kFromTopic = 1;    // config source: dynamic topic config
constexpr std::int8_t kFromDefault = 5;  // config source: default

// The lists of replicas in the order of the partitions, which must be numbered from 0.
template <class Assigned>
Result<Assignments> in_order(const Assigned& assigned) {
    Assignments lists(assigned.size());
    std::vector<bool> seen(assigned.size(), false);
    for (const auto& each : assigned) {
        const auto index = static_cast<std::size_t>(each.partition_index.value);
        if (each.partition_index.value < 0 || index >= lists.size() || seen[index]) {
            return fail(ErrorCode::kInvalidReplicaAssignment, "partitions must be numbered from 0");
        }
        seen[index] = true;
        lists[index] = each.broker_ids;
    }
    return lists;
}

// Coordinators depend on how their topics are made, so nothing else that is asked for counts.
Result<NewTopic> new_internal_topic(
    const Services& services, const CreatableTopic& asked, NewTopic topic
) {
    if (!asked.assignments.empty()) {
        return fail(
            ErrorCode::kInvalidReplicaAssignment,
            asked.name + " is made by the cluster: leave the assignment out and move replicas later"
        );
    }
    topic.id = new_topic_id(services.world);
    return topic;
}

Result<NewTopic> new_topic(
    const Services& services, const CreatableTopic& asked, std::int16_t version
) {
    if (auto internal = internal_topic(services.config, asked.name)) {
        return new_internal_topic(services, asked, *std::move(internal));
    }
    NewTopic topic;
    topic.name = asked.name;
    topic.id = new_topic_id(services.world);
    topic.partitions = asked.num_partitions;
    topic.replication_factor = asked.replication_factor;
    if (!asked.assignments.empty()) {
        SEALANE_TRY(topic.assignments, in_order(asked.assignments));
    } else if (asked.num_partitions == -1 && version >= 4) {
        topic.partitions = services.config.num_partitions;
    }
    for (const auto& config : asked.configs) {
        if (!config.value) return fail(ErrorCode::kInvalidConfig, config.name + " has no value");
        topic.configs.insert_or_assign(config.name, *config.value);
    }
    return topic;
}

void describe(TopicResult& result, const Services& services, const NewTopic& topic) {
    TopicConfig config = effective_config(services.config.topic_defaults, topic.configs);
    const auto replicas =
        static_cast<std::size_t>(std::max<std::int16_t>(result.replication_factor, 1));
    config.min_insync_replicas = min_insync_replicas(config.min_insync_replicas, replicas);
    for (const Setting* setting : topic_settings()) {
        if (setting->legacy && !topic.configs.contains(setting->topic)) continue;
        auto& row = result.configs->emplace_back();
        row.name = setting->topic;
        row.value = text_of(*setting, config);
        row.config_source = kFromDefault;
        const auto set = topic.configs.find(row.name);
        if (set == topic.configs.end()) continue;
        if (setting->place.topic.load == nullptr) row.value = set->second;
        row.config_source = kFromTopic;
    }
}

// How many partitions and replicas the records of a new topic give it.
void count(TopicResult& result, const Records& records) {
    result.num_partitions = 0;
    for (const MetadataRecord& record : records) {
        const auto* partition = std::get_if<kafka::PartitionRecord>(&record);
        if (partition == nullptr) continue;
        ++result.num_partitions;
        result.replication_factor = static_cast<std::int16_t>(partition->replicas.size());
    }
}

// A limit must stop neither a link nor a topic that the cluster or a recovery needs. A restore also
// validates topics that it never creates, to learn what the cluster accepts.
TopicLimits limits_for(
    const Services& services,
    const RequestContext& context,
    const std::string& topic,
    bool validate_only
) {
    const bool is_privileged = context.private_apis || context.cluster_action;
    const bool is_exempt = is_trusted_mirror(context) || is_internal_topic(topic) ||
                           (is_privileged && config::is_reserved_topic(topic)) ||
                           (validate_only && has_own_client_id(context));
    return is_exempt ? TopicLimits{} : services.config.topic_limits;
}

Task<Status> create_one(
    Services& services,
    const RequestContext& context,
    NewTopic topic,
    bool validate_only,
    TopicResult* result
) {
    // A restore through a link may already have set aside the topic that it replaces.
    const bool is_restored =
        context.private_apis && topic.configs.contains(std::string(kafka::kUnfinishedRestore));
    const TopicLimits limits =
        is_restored ? TopicLimits{} : limits_for(services, context, topic.name, validate_only);
    const auto decide = [&services, topic, result, limits](const Image& image) -> Result<Records> {
        NewTopic created = topic;
        created.id = services.id_of_copy(image, topic.name).value_or(topic.id);
        SEALANE_TRY(
            Records records,
            create_topic(
                image,
                services.controller_duties.policy(image),
                services.world.rng(),
                created,
                services.controller_duties.disk_usage()
            )
        );
        SEALANE_CHECK(services.may_create(image, topic.name));
        SEALANE_CHECK(check_topic_limits(limits, image, topic.name, records));
        result->topic_id = created.id;
        count(*result, records);
        return records;
    };
    if (!validate_only) co_return co_await services.metadata.change(decide);
    const auto records = decide(*services.metadata.newest());
    co_return records ? Status{} : Status(fail(records.error()));
}

Task<void> answer_one(
    Services& services,
    CreatableTopic asked,
    const RequestContext& context,
    bool validate_only,
    TopicResult& result
) {
    auto topic = new_topic(services, asked, context.api_version);
    Status done = topic ? Status{} : Status(fail(topic.error()));
    if (done) done = co_await create_one(services, context, *topic, validate_only, &result);
    if (done && !validate_only)
        for (const auto& [key, value] : topic->configs)
            warn_if_without_effect(services.world, config::SettingOf::kTopic, topic->name, key);
    if (done) co_return describe(result, services, *topic);
    result.topic_id = {};
    result.error_code = wire_code(done.error());
    result.error_message = wire_message(done.error());
}

// Decided in their order, and then made durable and opened together: one after the other would wait
// for the disk several times a topic.
Task<Reply<CreateTopicsResponse>> create_topics(
    Services& services, RequestContext context, CreateTopicsRequest request
) {
    Mentions<std::string_view> named;
    for (const CreatableTopic& asked : request.topics) named.add(asked.name);
    CreateTopicsResponse response;
    response.topics.reserve(request.topics.size());  // results stay where they are
    runtime::TaskGroup making(services.world);
    for (const CreatableTopic& asked : request.topics) {
        const std::size_t times = named.take(asked.name);
        if (times == 0) continue;
        TopicResult& result = response.topics.emplace_back();
        result.name = asked.name;
        result.error_message = std::nullopt;
        result.configs->clear();
        if (times > 1) {
            const Error error(ErrorCode::kInvalidRequest, "the topic is there more than once");
            result.error_code = wire_code(error);
            result.error_message = wire_message(error);
            continue;
        }
        making.spawn([&services, &asked, &context, &request, &result] {
            return answer_one(services, asked, context, request.validate_only, result);
        });
    }
    co_await making.join();
    co_return response;
}

Task<Status> grow_one(
    Services& services,
    CreatePartitionsRequest::CreatePartitionsTopic asked,
    bool validate_only,
    const RequestContext& context
) {
    MorePartitions more;
    more.topic = asked.name;
    more.count = asked.count;
    if (asked.assignments) {
        auto& lists = more.assignments.emplace();
        for (auto& assignment : *asked.assignments) lists.push_back(assignment.broker_ids);
    }
    const TopicLimits limits = limits_for(services, context, asked.name, validate_only);
    const auto decide = [&services, more, limits, client_id = context.client_id](const Image& image
                        ) -> Result<Records> {
        if (const auto topic = image.topic(more.topic))
            SEALANE_CHECK(services.may_grow(image, *topic, client_id));
        SEALANE_TRY(
            Records records,
            grow_topic(image, services.world.rng(), more, services.controller_duties.disk_usage())
        );
        SEALANE_CHECK(check_topic_limits(limits, image, more.topic, records));
        return records;
    };
    if (!validate_only) co_return co_await services.metadata.change(decide);
    const auto records = decide(*services.metadata.newest());
    co_return records ? Status{} : Status(fail(records.error()));
}

Task<Reply<CreatePartitionsResponse>> create_partitions(
    Services& services, RequestContext context, CreatePartitionsRequest request
) {
    Mentions<std::string_view> named;
    for (const auto& asked : request.topics) named.add(asked.name);
    CreatePartitionsResponse response;
    for (const auto& asked : request.topics) {
        const std::size_t times = named.take(asked.name);
        if (times == 0) continue;
        response.results.emplace_back().name = asked.name;
        Status done = fail(ErrorCode::kInvalidRequest, "the topic is there more than once");
        if (times == 1) {
            done = co_await grow_one(services, asked, request.validate_only, context);
        }
        if (done) continue;
        response.results.back().error_code = wire_code(done.error());
        response.results.back().error_message = wire_message(done.error());
    }
    co_return response;
}

}  // namespace

void add_create_topics(ApiRegistry& registry, Services& services) {
    registry.add_controller<CreateTopicsRequest>(
        {0, 7},
        [&services](RequestContext context, CreateTopicsRequest request) {
            return within_mutation_quota<CreateTopicsRequest>(
                services,
                std::move(context),
                std::move(request),
                std::bind_front(&create_topics, std::ref(services))
            );
        }
    );
}

void add_create_partitions(ApiRegistry& registry, Services& services) {
    registry.add_controller<CreatePartitionsRequest>(
        {0, 3},
        [&services](RequestContext context, CreatePartitionsRequest request) {
            return within_mutation_quota<CreatePartitionsRequest>(
                services,
                std::move(context),
                std::move(request),
                std::bind_front(&create_partitions, std::ref(services))
            );
        }
    );
}

}  // namespace sealane::broker
