#include "common/link/lost_progress.hpp"

#include "common/kafka/messages/mirror_append.hpp"
#include "common/link/many_partitions.hpp"

namespace sealane::client {

using runtime::Task;

namespace {

using EndsByOrigin = std::map<kafka::MirrorOrigin, Offset>;

// The response has the origins of all links.
Task<Result<EndsByOrigin>> request_origin_ends(
    ClusterClient& target, std::string link, TopicPartition partition, Instant deadline
) {
    SEALANE_CO_TRY(const Leader leader, co_await target.leader(partition, deadline));
    const kafka::MirrorPositionsRequest request{
        std::move(link), {{partition.topic, {partition.partition}}}
    };
    SEALANE_CO_TRY(
        const auto response,
        co_await target.send_to(leader.broker, Lane::kControl, request, deadline)
    );
    ErrorCode code = response.error_code;
    EndsByOrigin ends;
    for (const auto& topic : response.topics)
        for (const auto& log : topic.partitions) {
            code = log.error_code;
            for (const auto& one : log.origins) ends[one.origin] = one.next_source_offset;
        }
    if (code == ErrorCode::kNone || code == ErrorCode::kResourceNotFound) co_return ends;
    co_return fail(code, "reading the links' positions in " + partition.to_string());
}

Task<Result<std::map<TopicPartition, EndsByOrigin>>> read_origin_ends(
    ClusterClient& target, std::map<TopicPartition, std::string> links, Instant deadline
) {
    const std::vector<std::pair<TopicPartition, std::string>> asked(links.begin(), links.end());
    std::map<TopicPartition, EndsByOrigin> ends;
    const auto read = [&](std::size_t i) -> Task<Status> {
        const auto& [partition, link] = asked[i];
        while (true) {
            auto found = co_await request_origin_ends(target, link, partition, deadline);
            if (found) {
                ends[partition] = *std::move(found);
                co_return Status{};
            }
            target.leader_changed(partition);
            if (!is_retriable(found.error().code()) || target.world().now() >= deadline ||
                !co_await target.pause(100ms))
                co_return fail(found.error());
        }
    };
    SEALANE_CO_CHECK(co_await for_each_index(target.world(), asked.size(), kShortReadsAtOnce, read)
    );
    co_return ends;
}

void reset_source_topic(kafka::LinkProgress& progress, const std::string& source_topic) {
    for (kafka::RouteProgress& route : progress.routes)
        for (kafka::TopicProgress& topic : route.topics)
            if (topic.source_topic == source_topic) topic.until_ms = kafka::kNeverComplete;
}

}  // namespace

Task<Result<StoredProgress>> read_checked_progress(
    ClusterClient& target,
    std::set<std::string> links,
    std::function<bool(const std::string&)> selects,
    Instant deadline
) {
    SEALANE_CO_TRY(auto stored, co_await read_progress(target, std::move(links), deadline));
    struct Required {
        kafka::LinkProgress* progress;
        TopicPartition partition;
        kafka::StoredEnd stored;
    };
    std::vector<Required> required;
    std::map<TopicPartition, std::string> asked;
    for (auto& [link, progress] : stored)
        for (kafka::RouteProgress& route : progress.routes) {
            std::erase_if(route.topics, [&selects](const auto& topic) {
                return !selects(topic.target_topic);
            });
            for (kafka::TopicProgress& topic : route.topics) {
                if (topic.hops.empty()) continue;
                // They mean nothing to the next tier.
                for (const kafka::StoredEnd& one : std::exchange(topic.hops.back().ends, {})) {
                    required.push_back({&progress, {topic.target_topic, one.partition}, one});
                    asked.emplace(required.back().partition, link);
                }
            }
        }
    SEALANE_CO_TRY(auto ends, co_await read_origin_ends(target, std::move(asked), deadline));
    for (const Required& one : required) {
        const EndsByOrigin& present = ends.at(one.partition);
        const auto found = present.find(one.stored.origin);
        if (found == present.end() || found->second < one.stored.end)
            reset_source_topic(*one.progress, one.stored.origin.topic_name);
    }
    co_return stored;
}

}  // namespace sealane::client
