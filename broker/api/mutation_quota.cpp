#include "broker/api/mutation_quota.hpp"

#include "broker/api/security/request_quotas.hpp"
#include "common/base/endian.hpp"
#include "common/kafka/messages/topics.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

struct MutationApi {
    kafka::ApiKey key;
    std::int16_t has_throttle_time_since;
    std::int16_t refuses_since;
};

const MutationApi* mutation_api(const RequestContext& context) {
    static constexpr auto kApis = std::to_array<MutationApi>({
        {kafka::ApiKey::kCreateTopics, 2, 6},
        {kafka::ApiKey::kCreatePartitions, 0, 3},
        {kafka::ApiKey::kDeleteTopics, 1, 5},
    });
    const auto found = std::ranges::find(kApis, kafka::ApiKey{context.api_key}, &MutationApi::key);
    return found == kApis.end() ? nullptr : &*found;
}

// Charges before the change, so that concurrent requests see each other, and refunds failures.
class MutationCharge {
 public:
    MutationCharge(Services& services, const RequestContext& context)
        : services_(services),
          context_(context),
          image_(services.metadata.image()),
          refuses_(context.api_version >= mutation_api(context)->refuses_since) {}

    void admit(kafka::CreateTopicsRequest& request) {
        if (request.validate_only) return;
        std::erase_if(request.topics, [this](const auto& topic) {
            if (image_->topic(topic.name) != nullptr) return false;
            std::int64_t count = topic.num_partitions;
            if (count == -1) count = services_.config.num_partitions;
            if (!topic.assignments.empty()) count = std::ssize(topic.assignments);
            return !take({topic.name, {}}, count);
        });
    }

    void admit(kafka::CreatePartitionsRequest& request) {
        if (request.validate_only) return;
        std::erase_if(request.topics, [this](const auto& asked) {
            const auto topic = image_->topic(asked.name);
            return topic != nullptr &&
                   !take({asked.name, {}}, asked.count - std::ssize(topic->partitions));
        });
    }

    void admit(kafka::DeleteTopicsRequest& request) {
        const auto is_refused = [this](const Image::TopicPtr& topic) {
            return topic != nullptr &&
                   !take({topic->name, topic->id}, std::ssize(topic->partitions));
        };
        std::erase_if(request.topic_names, [&](const std::string& name) {
            return is_refused(image_->topic(name));
        });
        std::erase_if(request.topics, [&](const auto& asked) {
            return is_refused(
                asked.name ? image_->topic(*asked.name) : image_->topic(asked.topic_id)
            );
        });
    }

    void complete(kafka::CreateTopicsResponse& response) { complete_results(response.topics); }
    void complete(kafka::CreatePartitionsResponse& response) { complete_results(response.results); }
    void complete(kafka::DeleteTopicsResponse& response) { complete_results(response.responses); }

    // Refunds what no response has confirmed, and returns the throttle time.
    Duration settle() {
        std::int64_t refund = 0;
        for (const auto& [name, count] : unconfirmed_) refund += count;
        const Duration rest = services_.quotas.charge_mutations(context_, -refund);
        if (!refuses_) services_.quotas.mute(context_.connection, rest);
        return rest;
    }

 private:
    struct Topic {
        std::string name;
        Uuid id;
    };

    bool take(Topic topic, std::int64_t partitions) {
        if (partitions <= 0 || unconfirmed_.contains(topic.name)) return true;
        if (refuses_ && services_.quotas.charge_mutations(context_, 0) > Duration::zero()) {
            refused_.push_back(std::move(topic));
            return false;
        }
        services_.quotas.charge_mutations(context_, partitions);
        unconfirmed_[topic.name] = partitions;
        return true;
    }

    void complete_results(auto& results) {
        for (const auto& result : results)
            if (result.error_code == ErrorCode::kNone)
                unconfirmed_.erase(std::optional<std::string>(result.name).value_or(""));
        for (const Topic& topic : refused_) {
            auto& result = results.emplace_back();
            result.name = topic.name;
            if constexpr (requires { result.topic_id; }) result.topic_id = topic.id;
            result.error_code = ErrorCode::kThrottlingQuotaExceeded;
            result.error_message =
                "the client has exceeded its quota controller_mutation_rate; retry later";
        }
    }

    Services& services_;
    const RequestContext& context_;
    MetadataStore::ImagePtr image_;
    bool refuses_;
    std::map<std::string, std::int64_t> unconfirmed_;
    std::vector<Topic> refused_;
};

}  // namespace

template <class Request>
runtime::Task<ReplyOf<AnyMessage>> within_mutation_quota(
    Services& services, RequestContext context, Request request, MutationHandler<Request> handler
) {
    if (context.trusted || context.cluster_action || !services.quotas.active())
        co_return co_await handler(std::move(context), std::move(request));
    MutationCharge charge(services, context);
    charge.admit(request);
    auto reply = (co_await handler(context, std::move(request))).take();
    if (const auto* error = std::get_if<Error>(&reply)) {
        charge.settle();
        co_return *error;
    }
    auto& response = std::get<AnyMessage>(reply).template as<typename Request::Response>();
    charge.complete(response);
    response.throttle_time_ms =
        std::max(response.throttle_time_ms, static_cast<std::int32_t>(to_ms(charge.settle())));
    co_return std::get<AnyMessage>(std::move(reply));
}

template runtime::Task<ReplyOf<AnyMessage>> within_mutation_quota(
    Services& services,
    RequestContext context,
    kafka::CreateTopicsRequest request,
    MutationHandler<kafka::CreateTopicsRequest> handler
);
template runtime::Task<ReplyOf<AnyMessage>> within_mutation_quota(
    Services& services,
    RequestContext context,
    kafka::CreatePartitionsRequest request,
    MutationHandler<kafka::CreatePartitionsRequest> handler
);
template runtime::Task<ReplyOf<AnyMessage>> within_mutation_quota(
    Services& services,
    RequestContext context,
    kafka::DeleteTopicsRequest request,
    MutationHandler<kafka::DeleteTopicsRequest> handler
);

Forwarding::Ports with_mutation_throttle(Forwarding::Ports ports, RequestQuotas& quotas) {
    ports.on_response = [&quotas](const RequestContext& context, const BufferSlice& body) {
        const MutationApi* const api = mutation_api(context);
        if (api == nullptr || context.api_version < api->has_throttle_time_since ||
            context.api_version >= api->refuses_since || body.size() < sizeof(std::int32_t))
            return;
        // ThrottleTimeMs is the first field of these responses.
        quotas.mute(
            context.connection, std::chrono::milliseconds(load_be<std::int32_t>(body.view().data()))
        );
    };
    return ports;
}

}  // namespace sealane::broker
