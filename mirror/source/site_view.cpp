#include "mirror/source/site_view.hpp"

#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/log_extents.hpp"
#include "common/client/topic_settings.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/kafka/messages/frame.hpp"
#include "common/kafka/messages/list_offsets.hpp"
#include "common/kafka/records/batch_cursor.hpp"
#include "common/link/origin_runs.hpp"
#include "common/link/root_queries.hpp"
#include "mirror/link/name_filter.hpp"
#include "mirror/source/site_records.hpp"
#include "mirror/transport/frame_stream.hpp"

#include <algorithm>
#include <set>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr std::int32_t kViewMessageBytesMax = 1 << 20;
constexpr std::int32_t kViewMapEntriesMax = 5000;
constexpr std::int32_t kViewFetchWaitMsMax = 100;
constexpr std::int16_t kViewFetchVersionMax = 12;  // later versions have no topic names
constexpr BrokerId kViewBroker{0};

template <class Request>
kafka::ApiVersionsResponse::ApiVersion served_versions(std::int16_t last = INT16_MAX) {
    const kafka::MessageSchema& schema = Request::kSchema;
    return {schema.number, schema.versions.first, std::min(last, schema.versions.last)};
}

}  // namespace

// Responds to the requests of one call. It has its own client, so that a slow or failed request
// does not break the connections of the link.
class SiteView {
 public:
    SiteView(const HalfContext& context, SiteRecords::Form form)
        : name_(context.half.cluster),
          topics_(context.half.topics_include, context.half.topics_exclude),
          cluster_(context.world, context.cluster.options()),
          records_(context, form) {}

    Task<Status> open() {
        const Status listed = co_await cluster_.refresh_all(cluster_.world().now() + kPatience / 2);
        if (listed) co_return listed;
        co_return fail(
            ErrorCode::kNetworkException,
            "the site's mirror cannot reach its cluster: " + listed.error().to_string()
        );
    }

    // Returns the whole response. An error ends the call.
    Task<Result<BufferChain>> respond(BufferSlice request) {
        deadline_ = cluster_.world().now() + kPatience;
        SEALANE_CO_TRY(const kafka::RequestHeader header, kafka::take_request_header(request));
        co_return co_await respond_as<
            kafka::ApiVersionsRequest,
            kafka::MetadataRequest,
            kafka::ListOffsetsRequest,
            kafka::OffsetForLeaderEpochRequest,
            kafka::DescribeConfigsRequest,
            kafka::FetchRequest,
            kafka::MirrorRunsRequest,
            kafka::MirrorRootsRequest>(header, std::move(request));
    }

    Task<void> stop() {
        records_.stop();
        return cluster_.stop();
    }

 private:
    template <class Request, class... Others>
    Task<Result<BufferChain>> respond_as(kafka::RequestHeader header, BufferSlice body) {
        const std::int16_t version = header.request_api_version;
        if (header.request_api_key == Request::kSchema.number) {
            SEALANE_CO_TRY(Request request, kafka::decode<Request>(std::move(body), version));
            SEALANE_CO_TRY(const auto response, co_await handle(std::move(request)));
            co_return kafka::frame_response(response, version, header.correlation_id);
        }
        if constexpr (sizeof...(Others) > 0) {
            co_return co_await respond_as<Others...>(std::move(header), std::move(body));
        } else {
            co_return fail(
                ErrorCode::kInvalidRequest, concat("API ", header.request_api_key, " is not served")
            );
        }
    }

    // The client is asked only about partitions that exist, so a caller cannot fill its cache.
    [[nodiscard]] ErrorCode access_to(const TopicPartition& partition) const {
        if (!topics_.takes(partition.topic)) return ErrorCode::kTopicAuthorizationFailed;
        const client::TopicInfo* const topic = cluster_.metadata().topic(partition.topic);
        if (topic != nullptr && topic->internal) return ErrorCode::kTopicAuthorizationFailed;
        return cluster_.metadata().partition(partition) != nullptr
                   ? ErrorCode::kNone
                   : ErrorCode::kUnknownTopicOrPartition;
    }

    static Task<Result<kafka::ApiVersionsResponse>> handle(kafka::ApiVersionsRequest /*request*/) {
        kafka::ApiVersionsResponse response;
        response.api_keys = {
            served_versions<kafka::ApiVersionsRequest>(),
            served_versions<kafka::MetadataRequest>(),
            served_versions<kafka::ListOffsetsRequest>(),
            served_versions<kafka::OffsetForLeaderEpochRequest>(),
            served_versions<kafka::DescribeConfigsRequest>(),
            served_versions<kafka::FetchRequest>(kViewFetchVersionMax),
            served_versions<kafka::MirrorRunsRequest>(),
            served_versions<kafka::MirrorRootsRequest>()
        };
        co_return response;
    }

    Task<Result<kafka::MetadataResponse>> handle(kafka::MetadataRequest request) {
        SEALANE_CO_CHECK(co_await cluster_.refresh_all(deadline_));
        kafka::MetadataResponse response;
        response.cluster_id = cluster_.metadata().cluster_id();
        response.controller_id = kViewBroker;
        response.brokers.push_back({kViewBroker, name_, client::kSiteViewPort, std::nullopt});
        std::set<std::string> names;
        if (request.topics) {
            for (const auto& topic : *request.topics) names.insert(topic.name.value_or(""));
        } else {
            for (const std::string& name : cluster_.metadata().topic_names()) names.insert(name);
        }
        kafka::MetadataRequest unlisted;
        unlisted.allow_auto_topic_creation = false;
        for (const std::string& name : names) {
            const ErrorCode access = access_to({name, PartitionId(0)});
            if (access == ErrorCode::kNone) {
                response.topics.push_back(describe(*cluster_.metadata().topic(name)));
            } else if (request.topics && access == ErrorCode::kUnknownTopicOrPartition) {
                unlisted.topics->push_back({{}, name});
            } else if (request.topics) {
                response.topics.push_back({access, name, {}, false, {}});
            }
        }
        if (unlisted.topics->empty()) co_return response;
        // Only a request by name tells a deleted topic from one that ACLs hide.
        SEALANE_CO_TRY(const auto found, co_await cluster_.send_any(unlisted, deadline_));
        for (const auto& topic : found.topics) {
            const ErrorCode code = topic.error_code == ErrorCode::kNone
                                       ? ErrorCode::kLeaderNotAvailable
                                       : topic.error_code;
            response.topics.push_back({code, topic.name, {}, false, {}});
        }
        co_return response;
    }

    static kafka::MetadataResponse::MetadataResponseTopic describe(const client::TopicInfo& topic) {
        kafka::MetadataResponse::MetadataResponseTopic shown{
            ErrorCode::kNone, topic.name, topic.id, false, {}
        };
        for (const client::PartitionInfo& partition : topic.partitions)
            shown.partitions.push_back(
                {partition.error,
                 partition.id,
                 partition.leader == kNoBroker ? kNoBroker : kViewBroker,
                 partition.leader_epoch,
                 {kViewBroker},
                 {kViewBroker},
                 {}}
            );
        return shown;
    }

    // The response has no timestamps, which might be those of withheld records.
    Task<Result<kafka::ListOffsetsResponse>> handle(kafka::ListOffsetsRequest request) {
        std::map<TopicPartition, client::StartAt> places;
        for (const auto& topic : request.topics)
            for (const auto& asked : topic.partitions) {
                const TopicPartition partition{topic.name, asked.partition_index};
                if (access_to(partition) != ErrorCode::kNone) continue;
                places[partition] =
                    asked.timestamp >= 0 ? client::StartAt::time(WallTime{asked.timestamp})
                    : asked.timestamp == kafka::kLatestTimestamp ? client::StartAt::latest()
                                                                 : client::StartAt::earliest();
            }
        const auto listed = co_await client::list_offsets(
            cluster_, std::move(places), request.isolation_level != 0, deadline_
        );
        kafka::ListOffsetsResponse response;
        for (const auto& topic : request.topics) {
            auto& results = response.topics.emplace_back();
            results.name = topic.name;
            for (const auto& asked : topic.partitions) {
                auto& result = results.partitions.emplace_back();
                result.partition_index = asked.partition_index;
                const TopicPartition partition{topic.name, asked.partition_index};
                const auto found = listed.find(partition);
                if (found == listed.end()) {
                    result.error_code = topics_.takes(topic.name)
                                            ? ErrorCode::kUnknownTopicOrPartition
                                            : ErrorCode::kTopicAuthorizationFailed;
                } else if (!found->second) {
                    result.error_code = found->second.error().code();
                } else {
                    result.offset = found->second->offset;
                    result.leader_epoch = found->second->leader_epoch;
                }
            }
        }
        co_return response;
    }

    Task<Result<client::EpochEnd>> end_of_epoch(TopicPartition partition, LeaderEpoch epoch) {
        if (const ErrorCode access = access_to(partition); access != ErrorCode::kNone)
            co_return fail(access);
        if (cluster_.world().now() >= deadline_) co_return fail(ErrorCode::kRequestTimedOut);
        SEALANE_CO_TRY(const auto leader, co_await cluster_.leader(partition, deadline_));
        const std::map<TopicPartition, LeaderEpoch> asked{{partition, epoch}};
        const auto ends = co_await client::epoch_ends(cluster_, leader.broker, asked, deadline_);
        const auto found = ends.find(partition);
        if (found == ends.end()) co_return client::EpochEnd{};
        if (!found->second) cluster_.leader_changed(partition);
        co_return found->second;
    }

    Task<Result<kafka::OffsetForLeaderEpochResponse>> handle(
        kafka::OffsetForLeaderEpochRequest request
    ) {
        kafka::OffsetForLeaderEpochResponse response;
        for (const auto& topic : request.topics) {
            auto& results = response.topics.emplace_back();
            results.topic = topic.topic;
            for (const auto& asked : topic.partitions) {
                const TopicPartition partition{topic.topic, asked.partition};
                const auto end = co_await end_of_epoch(partition, asked.leader_epoch);
                const client::EpochEnd known = end.value_or(client::EpochEnd{});
                results.partitions.push_back(
                    {end ? ErrorCode::kNone : end.error().code(),
                     asked.partition,
                     known.epoch,
                     known.end}
                );
            }
        }
        co_return response;
    }

    // Every resource is taken for a topic, and gets the settings that a comparison depends on.
    Task<Result<kafka::DescribeConfigsResponse>> handle(kafka::DescribeConfigsRequest request) {
        constexpr std::int8_t kTopicResourceType = 2;
        std::set<std::string> allowed;
        for (const auto& resource : request.resources)
            if (access_to({resource.resource_name, PartitionId(0)}) == ErrorCode::kNone)
                allowed.insert(resource.resource_name);
        const std::vector<std::string> names(allowed.begin(), allowed.end());
        const std::vector<std::string> keys{
            "cleanup.policy", "message.timestamp.type", "retention.bytes", "retention.ms"
        };
        SEALANE_CO_TRY(
            const auto settings,
            co_await client::read_topic_settings(cluster_, names, keys, deadline_)
        );
        kafka::DescribeConfigsResponse response;
        for (const auto& [topic, values] : settings) {
            auto& result = response.results.emplace_back();
            result.resource_type = kTopicResourceType;
            result.resource_name = topic;
            for (const auto& [key, setting] : values) {
                auto& config = result.configs.emplace_back();
                config.name = key;
                config.value = setting.value;
            }
        }
        co_return response;
    }

    Task<Result<kafka::FetchResponse>> handle(kafka::FetchRequest request) {
        kafka::FetchResponse response;
        if (request.topics.empty()) co_return response;
        if (request.topics.size() > 1 || request.topics.front().partitions.size() != 1)
            co_return fail(ErrorCode::kInvalidRequest, "a fetch must name one partition");
        auto fetched = co_await fetch(request);
        auto& topic = response.responses.emplace_back();
        topic.topic = request.topics.front().topic;
        auto& result = topic.partitions.emplace_back();
        if (fetched) {
            result = *std::move(fetched);
        } else {
            result.error_code = fetched.error().code();
        }
        result.partition_index = request.topics.front().partitions.front().partition;
        co_return response;
    }

    // `asked` names one partition, and outlives the task.
    Task<Result<kafka::FetchResponse::PartitionData>> fetch(const kafka::FetchRequest& asked) {
        const auto& wanted = asked.topics.front().partitions.front();
        client::FetchedPartition fetched;
        fetched.partition = {asked.topics.front().topic, wanted.partition};
        if (const ErrorCode access = access_to(fetched.partition); access != ErrorCode::kNone)
            co_return fail(access);
        SEALANE_CO_TRY(const bool has_rules, records_.has_rules(fetched.partition.topic));
        kafka::FetchRequest request;
        request.max_wait_ms = std::clamp(asked.max_wait_ms, 0, kViewFetchWaitMsMax);
        request.min_bytes = 1;
        request.max_bytes = std::clamp(wanted.partition_max_bytes, 1, kViewMessageBytesMax);
        request.isolation_level = has_rules || asked.isolation_level != 0 ? 1 : 0;
        auto& topic = request.topics.emplace_back();
        topic.topic = fetched.partition.topic;
        auto& partition = topic.partitions.emplace_back();
        partition.partition = wanted.partition;
        partition.current_leader_epoch = wanted.current_leader_epoch;
        partition.fetch_offset = wanted.fetch_offset;
        partition.partition_max_bytes = request.max_bytes;
        const auto stored = co_await send_fetch(fetched.partition, std::move(request));
        if (!stored) {
            cluster_.leader_changed(fetched.partition);
            co_return fail(stored.error());
        }
        SEALANE_CO_TRY(
            fetched.batches,
            kafka::split_batches(
                stored->records.value_or(BufferChain()).joined(), kafka::Truncation::kIsEnd
            )
        );
        if (stored->aborted_transactions) fetched.aborted = *stored->aborted_transactions;
        kafka::FetchResponse::PartitionData shown;
        shown.high_watermark = stored->high_watermark;
        shown.last_stable_offset = stored->last_stable_offset;
        shown.log_start_offset = stored->log_start_offset;
        shown.aborted_transactions = fetched.aborted;
        SEALANE_CO_TRY(shown.records, co_await records_.convert(std::move(fetched)));
        co_return shown;
    }

    Task<Result<kafka::FetchResponse::PartitionData>> send_fetch(
        TopicPartition partition, kafka::FetchRequest request
    ) {
        SEALANE_CO_TRY(const auto leader, co_await cluster_.leader(partition, deadline_));
        SEALANE_CO_TRY(
            const client::RawAnswer raw,
            co_await cluster_.send_message(
                leader.broker,
                client::Lane::kControl,
                kafka::MessageView::of(request),
                deadline_,
                kViewFetchVersionMax
            )
        );
        SEALANE_CO_TRY(auto response, raw.decode<kafka::FetchResponse>());
        if (response.responses.empty() || response.responses.front().partitions.empty())
            co_return fail(ErrorCode::kNotLeaderOrFollower);
        auto& result = response.responses.front().partitions.front();
        if (result.error_code != ErrorCode::kNone) co_return fail(result.error_code);
        co_return std::move(result);
    }

    // The origin map of a site that is an aggregate itself. Its announcements cross the link too.
    Task<Result<kafka::MirrorRunsResponse>> handle(kafka::MirrorRunsRequest request) {
        kafka::MirrorRunsResponse refusal;
        refusal.error_code = access_to({request.topic_name, request.partition_index});
        if (refusal.error_code != ErrorCode::kNone) co_return refusal;
        request.max_runs = std::clamp(request.max_runs, 1, kViewMapEntriesMax);
        auto response = co_await client::request_runs(cluster_, std::move(request), deadline_);
        if (response) co_return response;
        refusal.error_code = response.error().code();
        co_return refusal;
    }

    Task<Result<kafka::MirrorRootsResponse>> handle(kafka::MirrorRootsRequest asked) {
        kafka::MirrorRootsResponse refusal;
        refusal.error_code = access_to({asked.topic_name, asked.partition_index});
        if (refusal.error_code != ErrorCode::kNone) co_return refusal;
        kafka::MirrorRootsRequest request{asked.topic_name, asked.partition_index};
        request.ranges_from = asked.ranges_from;
        request.max_ranges = std::clamp(asked.max_ranges, 0, kViewMapEntriesMax);
        auto response = co_await client::request_roots(cluster_, std::move(request), deadline_);
        if (response) co_return response;
        refusal.error_code = response.error().code();
        co_return refusal;
    }

    std::string name_;
    NameFilter topics_;
    client::ClusterClient cluster_;
    SiteRecords records_;
    Instant deadline_;  // of the whole request in progress, however many partitions it names
};

SiteCalls::SiteCalls(const HalfContext& context, runtime::TaskGroup& tasks)
    : context_(context), tasks_(tasks) {
    tasks_.on_stop([this] {
        for (const auto& stream : streams_) stream->close();
    });
}

void SiteCalls::take(client::SiteCall call, std::unique_ptr<runtime::Stream> stream) {
    if (tasks_.stopping() || streams_.size() >= 2 * client::kSiteCallsMax) return stream->close();
    const std::shared_ptr<runtime::Stream> shared = std::move(stream);
    streams_.push_back(shared);
    tasks_.spawn([this, call = std::move(call), shared] { return serve(call, shared); });
}

Task<void> SiteCalls::serve(client::SiteCall call, std::shared_ptr<runtime::Stream> stream) {
    runtime::World& world = context_.world;
    using Form = SiteRecords::Form;
    SiteView view(context_, call.wants_digests ? Form::kDigests : Form::kRecords);
    Status opened = fail(ErrorCode::kBusy, "the site's mirror serves too many commands; try again");
    if (streams_.size() <= client::kSiteCallsMax) opened = co_await view.open();
    Status ended = co_await client::reply_to_site_call(*stream, opened, world.now() + kPatience);
    if (ended) ended = opened;
    if (ended) ended = co_await respond_until_end(view, *stream);
    world.log("mirror.source")
        .info(
            "a call through the target's mirror has ended",
            {{"link", context_.half.link}, {"digests", call.wants_digests}, {"why", ended.error()}}
        );
    stream->close();
    co_await view.stop();
    std::erase(streams_, stream);
}

// Returns why the call has ended.
Task<Status> SiteCalls::respond_until_end(SiteView& view, runtime::Stream& stream) {
    runtime::World& world = context_.world;
    const auto deadline = [&world] { return world.now() + client::kSiteCallIdleTimeout; };
    while (true) {
        SEALANE_CO_TRY(
            BufferSlice request,
            co_await client::read_sized_message(stream, kViewMessageBytesMax, deadline())
        );
        SEALANE_CO_TRY(BufferChain response, co_await view.respond(std::move(request)));
        limiter_.set_limit(world.now(), context_.half.bandwidth);
        const Duration delay = limiter_.ask(world.now()) - world.now();
        if (delay > Duration(0) && !co_await tasks_.sleep(delay)) co_return fail(Error::stopped());
        limiter_.on_sent(world.now(), static_cast<std::int64_t>(response.size()));
        SEALANE_CO_CHECK(co_await stream.write(std::move(response), deadline()));
    }
}

}  // namespace sealane::mirror
