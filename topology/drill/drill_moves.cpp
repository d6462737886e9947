#include "topology/drill/drill_moves.hpp"

#include "common/client/admin.hpp"
#include "common/client/list_offsets.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/records/record_batch_builder.hpp"
#include "common/link/fenced_ends.hpp"
#include "topology/links/link_status.hpp"
#include "topology/links/link_topics.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using LinkNow = kafka::MirrorLinksResponse::Link;

constexpr Duration kLook = 20ms;
constexpr Duration kWriterPatience = 1s;

Task<Result<kafka::MirrorLinksResponse>> ask_links(
    client::ClusterClient& cluster, std::string link, Instant deadline
) {
    kafka::MirrorLinksRequest request;
    request.link_name = std::move(link);
    co_return co_await cluster.send_any(std::move(request), deadline);
}

// As the standby has it; kLinkAbsent: it has none of this name.
Task<Result<LinkNow>> link_now(client::ClusterClient& standby, std::string link, Instant deadline) {
    SEALANE_CO_TRY(const auto answer, co_await ask_links(standby, std::move(link), deadline));
    co_return answer.links.empty() ? LinkNow{} : answer.links.front();
}

Task<Result<Opened>> promote_standby(
    client::ClusterClient& standby, std::string link, Instant deadline
) {
    kafka::AlterMirrorLinkRequest request;
    request.link_name = std::move(link);
    request.operation = kafka::kLinkPromote;
    request.takes_authority = true;
    SEALANE_CO_TRY(
        const auto answer, co_await send_link_order(standby, std::move(request), deadline)
    );
    co_return opened_partitions(answer);
}

// The probe topic's own link, before it exists and after.
struct Part {
    std::string name;
    kafka::MirrorLinkTopic topic;
    std::int32_t epoch = 1;  // of the move
    bool is_split = false;
    bool can_fence = true;  // Apache Kafka takes no such word
};

Task<Result<Part>> find_part(
    const DrillClusters& clusters, std::string link, std::string topic, Instant deadline
) {
    Part part;
    part.name = probe_link_of(link);
    SEALANE_CO_TRY(const LinkNow whole, co_await link_now(clusters.standby, link, deadline));
    SEALANE_CO_TRY(const LinkNow before, co_await link_now(clusters.standby, part.name, deadline));
    const auto bound_in = [&topic](const LinkNow& in) {
        return std::ranges::find(in.topics, topic, &kafka::MirrorLinkTopic::source_topic);
    };
    part.is_split = bound_in(before) != before.topics.end();
    if (!part.is_split && bound_in(whole) == whole.topics.end())
        co_return fail(
            ErrorCode::kInvalidRequest, "link " + link + " no longer replicates " + topic
        );
    part.topic = part.is_split ? *bound_in(before) : *bound_in(whole);
    const auto told = co_await ask_links(clusters.primary, part.name, deadline);
    part.can_fence = told || told.error().code() != ErrorCode::kUnsupportedVersion;
    if (!part.can_fence) co_return part;
    SEALANE_CO_TRY(const kafka::MirrorLinksResponse source, told);
    const std::int32_t known = source.fences.empty() ? 0 : source.fences.front().authority_epoch;
    const bool is_fenced =
        !source.fences.empty() && std::ranges::find(source.fences.front().topics, part.topic) !=
                                      source.fences.front().topics.end();
    part.epoch =
        is_fenced ? known
                  : AuthorityEpoch{std::max(known, before.authority_epoch)}.next_of_target().value;
    co_return part;
}

Task<Status> fence(
    const DrillClusters& clusters, const Part& part, bool planned, Instant deadline
) {
    SEALANE_CO_CHECK(co_await clusters.standby.refresh({}, deadline));
    kafka::AlterMirrorLinkRequest request;
    request.link_name = part.name;
    request.operation = kafka::kLinkFence;
    request.authority_epoch = part.epoch;
    request.writer_cluster_id = clusters.standby.metadata().cluster_id();
    request.topics = {part.topic};
    request.planned = planned;
    const auto answer = co_await send_link_order(clusters.primary, std::move(request), deadline);
    if (!answer) co_return fail(answer.error());
    co_return Status{};
}

// Below which lies whatever the primary has acknowledged, or will.
Task<Result<std::vector<kafka::MirrorLinkEnd>>> last_ends(
    const DrillClusters& clusters, const Part& part, Instant deadline
) {
    if (part.can_fence) {
        SEALANE_CO_CHECK(co_await fence(clusters, part, true, deadline));
        client::FencedTopics fenced{part.name, part.epoch, {part.topic}};
        co_return co_await client::fenced_ends(clusters.primary, std::move(fenced), deadline);
    }
    // Its only writer has left.
    const std::string& name = part.topic.source_topic;
    SEALANE_CO_TRY(const auto topic, co_await clusters.primary.topic(name, deadline));
    std::vector<kafka::MirrorLinkEnd> ends;
    for (const auto& partition : topic.partitions) {
        SEALANE_CO_TRY(
            const auto end,
            co_await client::list_offset(
                clusters.primary, {name, partition.id}, client::StartAt::latest(), deadline
            )
        );
        ends.push_back({name, partition.id, end.offset});
    }
    co_return ends;
}

// Until the standby holds everything below the ends.
Task<Status> wait_for_ends(
    client::ClusterClient& standby, std::vector<kafka::MirrorLinkEnd> ends, Instant deadline
) {
    std::map<TopicPartition, client::StartAt> places;
    for (const kafka::MirrorLinkEnd& end : ends)
        places.emplace(TopicPartition{end.topic, end.partition_index}, client::StartAt::latest());
    while (true) {
        const auto there = co_await client::list_offsets(standby, places, false, deadline);
        std::string missing;
        for (const kafka::MirrorLinkEnd& end : ends) {
            const TopicPartition id{end.topic, end.partition_index};
            const auto& now = there.at(id);
            if (!now || now->offset < end.end_offset) missing = id.to_string();
        }
        if (missing.empty()) co_return Status{};
        if (standby.world().now() + kLook >= deadline)
            co_return fail(
                ErrorCode::kDeadlineExceeded, "the link has not replicated the rest of " + missing
            );
        if (!co_await standby.pause(kLook)) co_return fail(Error::stopped());
    }
}

}  // namespace

Opened opened_partitions(const kafka::AlterMirrorLinkResponse& answer) {
    Opened opened;
    for (const auto& one : answer.promoted)
        opened.push_back(
            one.topic + "-" + std::to_string(one.partition_index.value) + " from offset " +
            std::to_string(one.end_offset.value) + ", leader epoch " +
            std::to_string(one.leader_epoch.value)
        );
    return opened;
}

Task<Result<Opened>> move_probes(
    DrillClusters clusters, std::string link, std::string topic, Instant deadline
) {
    SEALANE_CO_TRY(const Part part, co_await find_part(clusters, link, std::move(topic), deadline));
    SEALANE_CO_TRY(auto ends, co_await last_ends(clusters, part, deadline));
    if (!part.is_split)
        SEALANE_CO_CHECK(co_await wait_for_ends(clusters.standby, std::move(ends), deadline));
    kafka::AlterMirrorLinkRequest split;
    split.link_name = link;
    split.operation = kafka::kLinkSplit;
    split.topics = {part.topic};
    split.into = part.name;
    const auto done = co_await send_link_order(clusters.standby, std::move(split), deadline);
    if (!done) co_return fail(done.error());
    auto opened = co_await promote_standby(clusters.standby, part.name, deadline);
    if (opened && part.can_fence) SEALANE_CO_CHECK(co_await fence(clusters, part, false, deadline));
    co_return opened;
}

Task<std::optional<bool>> refuses_writers(client::ClusterClient& old_primary, std::string topic) {
    const Instant deadline = old_primary.world().now() + kWriterPatience;
    kafka::RecordBatchBuilder builder({});
    (void)builder.add(kafka::text_record(std::nullopt, "late", old_primary.world().wall()));
    const auto batch = std::move(builder).build();
    const auto leader = co_await old_primary.leader({topic, PartitionId(0)}, deadline);
    if (!batch || !leader) co_return std::nullopt;
    kafka::ProduceRequest request;
    request.acks = -1;
    request.timeout_ms = static_cast<std::int32_t>(to_ms(kWriterPatience));
    auto& data = request.topic_data.emplace_back();
    data.name = std::move(topic);
    data.topic_id = leader->topic_id;
    data.partition_data.push_back({PartitionId(0), batch->bytes()});
    const auto answer = co_await old_primary.send_to(
        leader->broker, client::Lane::kControl, std::move(request), deadline
    );
    if (!answer || answer->responses.empty() ||
        answer->responses.front().partition_responses.empty())
        co_return std::nullopt;
    const ErrorCode code = answer->responses.front().partition_responses.front().error_code;
    if (code == ErrorCode::kNone) co_return false;
    if (code == ErrorCode::kNotLeaderOrFollower || code == ErrorCode::kPolicyViolation)
        co_return true;
    co_return std::nullopt;
}

}  // namespace sealane::topology
