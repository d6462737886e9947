#include "broker/queues/queues.hpp"

#include "broker/api/share_groups_offered.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/queues/share_call.hpp"
#include "common/runtime/on_shard.hpp"

namespace sealane::broker::queues {
namespace {

using kafka::ShareAcknowledgeRequest;
using kafka::ShareAcknowledgeResponse;
using kafka::ShareFetchRequest;
using kafka::ShareFetchResponse;
using runtime::Task;

ShareFetchRequest as_share_fetch(ShareAcknowledgeRequest request) {
    ShareFetchRequest fetch;
    fetch.group_id = std::move(request.group_id);
    fetch.member_id = std::move(request.member_id);
    fetch.share_session_epoch = request.share_session_epoch;
    fetch.is_renew_ack = request.is_renew_ack;
    for (auto& topic : request.topics) {
        fetch.topics.push_back({topic.topic_id, {}});
        for (auto& one : topic.partitions)
            fetch.topics.back().partitions.push_back(
                {one.partition_index, std::move(one.acknowledgement_batches)}
            );
    }
    return fetch;
}

ShareAcknowledgeResponse as_share_acknowledge(const ShareFetchResponse& fetched) {
    ShareAcknowledgeResponse response;
    response.acquisition_lock_timeout_ms = fetched.acquisition_lock_timeout_ms;
    for (const auto& topic : fetched.responses) {
        response.responses.push_back({topic.topic_id, {}});
        for (const auto& one : topic.partitions)
            response.responses.back().partitions.push_back(
                {one.partition_index,
                 one.acknowledge_error_code,
                 one.acknowledge_error_message,
                 {one.current_leader.leader_id, one.current_leader.leader_epoch}}
            );
    }
    for (const auto& node : fetched.node_endpoints)
        response.node_endpoints.push_back({node.node_id, node.host, node.port, node.rack});
    return response;
}

template <class Response>
Task<Result<Response>> finish_share_call(
    Services& services, runtime::ShardId shard, std::shared_ptr<ShareCall> call
) {
    ShareFetchResponse response =
        co_await runtime::on_shard(services.world, shard, [&call] { return call->finish(); });
    if constexpr (std::is_same_v<Response, ShareFetchResponse>) {
        co_return response;
    } else {
        co_return as_share_acknowledge(response);
    }
}

template <class Response>
Task<Reply<Response>> serve_share_call(
    QueueState& state, RequestContext context, ShareFetchRequest request
) {
    const auto call = std::make_shared<ShareCall>(state, std::move(context), std::move(request));
    if (const Status begun = call->begin(); !begun) {
        Response response;
        set_error(response, begun.error());
        co_return response;
    }
    co_return Reply<Response>::later([&state, call, shard = runtime::local_shard()] {
        return finish_share_call<Response>(state.services, shard, call);
    });
}

}  // namespace

Queues::Queues(Services& services) : state_(std::make_unique<QueueState>(services)) {}

Queues::~Queues() = default;

void Queues::register_apis(ApiRegistry& registry) {
    QueueState& state = *state_;
    registry.add<ShareFetchRequest>(
        {1, 2},
        [&state](RequestContext context, ShareFetchRequest request) {
            return serve_share_call<ShareFetchResponse>(
                state, std::move(context), std::move(request)
            );
        }
    );
    registry.add<ShareAcknowledgeRequest>(
        {1, 2},
        [&state](RequestContext context, ShareAcknowledgeRequest request) {
            return serve_share_call<ShareAcknowledgeResponse>(
                state, std::move(context), as_share_fetch(std::move(request))
            );
        }
    );
    for (const kafka::ApiKey key : {kafka::ApiKey::kShareFetch, kafka::ApiKey::kShareAcknowledge}) {
        registry.run_on(key, RunsOn::kAnyShard, ApiRegistry::anywhere);
        registry.offer_if(key, [&state] { return offers_share_groups(state.services, nullptr); });
    }
    state.services.metric_sources.push_back(this);
    state.services.tasks.on_stop([&state] {
        for (SharePartitions& partitions : state.partitions.all()) partitions.stop();
    });
}

void Queues::on_connection_closed(std::uint64_t connection) {
    const auto ended = state_->sessions.lock()->close_connection(connection);
    for (const auto& [group, holder] : ended) state_->release(group, holder);
}

void Queues::collect(runtime::MetricSink& sink) const {
    WindowTally tally;
    std::size_t loaded = 0;
    for (const SharePartitions& partitions : state_->partitions.all()) {
        tally += partitions.tally();
        loaded += partitions.size();
    }
    sink.gauge(
        "sealane_share_sessions",
        "Share sessions of this broker.",
        static_cast<double>(state_->sessions.while_paused().size())
    );
    sink.gauge(
        "sealane_share_partitions",
        "Partitions that this broker has loaded, once for each share group.",
        static_cast<double>(loaded)
    );
    for (const auto& [outcome, count] :
         {std::pair{"accepted", tally.accepted},
          std::pair{"rejected", tally.rejected},
          std::pair{"released", tally.released},
          std::pair{"exhausted", tally.exhausted},
          std::pair{"expired", tally.expired}})
        sink.counter(
            "sealane_share_records_total",
            "Records of share groups, by what became of them.",
            static_cast<double>(count),
            {{"outcome", outcome}}
        );
}

}  // namespace sealane::broker::queues
