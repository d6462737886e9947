// SourceSession: the watermarks from which the target side derives "complete until", and the end
// offsets for barriers.

#include "common/config/drill_topic.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/relay_topics.hpp"
#include "common/kafka/messages/configs.hpp"
#include "common/link/lost_progress.hpp"
#include "mirror/link/link_graph.hpp"
#include "mirror/source/source_session.hpp"

#include <algorithm>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr int kWatermarkEvery = 5;  // rounds of topics
constexpr Duration kWatermarkPausePerPartition = 5ms;

using TopicTest = std::function<bool(const std::string&)>;

// It may err towards true.
bool may_feed(const HalfConfig& into, const NameFilter& onward) {
    std::vector<std::string> patterns;
    const config::TopicNaming naming({}, into.target_topic);
    for (const std::string& pattern : into.topics_include)
        patterns.push_back(naming.target_of(is_regex_pattern(pattern) ? "*" : pattern));
    for (const config::RenameRule& rule : into.renames) patterns.push_back(rule.to);
    return std::ranges::any_of(patterns, [&onward](const std::string& glob) {
        return onward.takes_some(glob.substr(0, glob.find_first_of("*?")));
    });
}

// The sources by link. The configuration also names the links that have never connected.
std::map<std::string, std::string> feeding_links(
    const SourceContext& context, const NameFilter& onward
) {
    const MirrorConfig& config = context.current_config();
    std::map<std::string, std::string> links;
    for (const HalfConfig& half : config.halves)
        if (half.role == HalfRole::kProducer && half.kind == LinkKind::kAggregate &&
            is_same_cluster(config, half.cluster, context.half.cluster) && may_feed(half, onward))
            links.emplace(half.link, half.source);
    return links;
}

std::vector<kafka::RouteProgress> routes_to_relay(
    client::StoredProgress stored, const std::map<std::string, std::string>& sources
) {
    std::vector<kafka::RouteProgress> routes;
    for (auto& [link, progress] : stored) {
        if (progress.routes.empty()) routes.emplace_back().hops.push_back({link, sources.at(link)});
        std::ranges::move(progress.routes, std::back_inserter(routes));
    }
    return routes;
}

struct AgreedTopic {
    Uuid id;
    std::map<PartitionId, std::pair<BrokerId, LeaderEpoch>> leaders;  // empty: the brokers disagree
    friend bool operator==(const AgreedTopic&, const AgreedTopic&) = default;
};
using AgreedTopics = std::map<std::string, AgreedTopic>;

// One broker may lack a new topic or partition, or take itself for a leader after it was deposed.
// The broker that has acknowledged a record knows better, so all of them must respond and agree.
Task<Result<AgreedTopics>> ask_all_brokers(
    client::ClusterClient& cluster, const TopicTest& leaves
) {
    SEALANE_CO_CHECK(co_await cluster.refresh({}, cluster.world().now() + kPatience));
    const auto brokers = cluster.metadata().broker_ids();
    if (brokers.empty()) co_return fail(ErrorCode::kBusy, "the cluster lists no brokers");
    kafka::MetadataRequest request;
    request.topics = std::nullopt;
    AgreedTopics agreed;
    for (const BrokerId broker : brokers) {
        SEALANE_CO_TRY(
            const auto view,
            co_await cluster.send_to(
                broker, client::Lane::kControl, request, cluster.world().now() + kPatience
            )
        );
        for (const auto& listed : view.brokers)
            if (std::ranges::count(brokers, listed.node_id) == 0)
                co_return fail(ErrorCode::kBusy, "a broker is joining or leaving");
        for (const auto& topic : view.topics) {
            if (!topic.name || topic.is_internal || !leaves(*topic.name)) continue;
            AgreedTopic seen{topic.topic_id, {}};
            for (const auto& one : topic.partitions)
                seen.leaders[one.partition_index] = {one.leader_id, one.leader_epoch};
            AgreedTopic& known = agreed.try_emplace(*topic.name, seen).first->second;
            if (known != seen) known.leaders.clear();
        }
    }
    co_return agreed;
}

// A leader acknowledges producers until it has learned of the setting, so all brokers must have it.
Task<Result<kafka::RouteProgress>> read_relay_topics(
    client::ClusterClient& cluster, const AgreedTopics& agreed
) {
    constexpr std::int8_t kTopicResource = 2;
    kafka::DescribeConfigsRequest request;
    for (const auto& [name, topic] : agreed)
        request.resources.push_back(
            {kTopicResource, name, std::vector{std::string(config::kRelayOnly)}}
        );
    const auto brokers = cluster.metadata().broker_ids();
    std::map<std::string, std::size_t> confirmations;
    for (const BrokerId broker : brokers) {
        SEALANE_CO_TRY(
            const auto response,
            co_await cluster.send_to(
                broker, client::Lane::kControl, request, cluster.world().now() + kPatience
            )
        );
        for (const auto& topic : response.results)
            for (const auto& setting : topic.configs)
                if (setting.name == config::kRelayOnly && setting.value == "true")
                    ++confirmations[topic.resource_name];
    }
    kafka::RouteProgress own;
    for (const auto& [name, count] : confirmations)
        if (count == brokers.size()) own.topics.push_back({name});
    co_return own;
}

// The high watermarks include open transactions, whose records the link must wait for.
Task<std::vector<Watermark::Topic>> read_agreed_ends(
    client::ClusterClient& cluster, AgreedTopics agreed
) {
    std::map<BrokerId, std::map<TopicPartition, LeaderEpoch>> by_leader;
    for (const auto& [name, topic] : agreed)
        for (const auto& [index, leader] : topic.leaders)
            by_leader[leader.first].emplace(TopicPartition{name, index}, kNoLeaderEpoch);
    by_leader.erase(kNoBroker);
    std::map<TopicPartition, Result<client::LogExtent>> logs;
    for (auto& [leader, led] : by_leader)
        logs.merge(co_await client::log_extents(
            cluster, leader, std::move(led), false, cluster.world().now() + kPatience
        ));
    std::vector<Watermark::Topic> topics;
    for (const auto& [name, topic] : agreed) {
        std::vector<Offset> ends;
        for (std::int32_t i = 0; i < std::ssize(topic.leaders); ++i)
            if (const auto log = logs.find({name, PartitionId(i)});
                log != logs.end() && log->second && log->second->end != kNoOffset)
                ends.push_back(log->second->end);
        if (ends.size() != topic.leaders.size()) ends.clear();
        topics.push_back({name, topic.id, std::move(ends)});
    }
    co_return topics;
}

}  // namespace

// The order matters: the clock and the upstream progress are read before the ends that cover them.
Task<Result<Watermark>> SourceSession::read_watermark() {
    client::ClusterClient& cluster = context_.cluster;
    const TopicTest leaves = [this](const std::string& topic) {
        return topics_.takes(topic) && asked_topics_.takes(topic) &&
               !topic.starts_with(kafka::positions_topic_of(""));
    };
    Watermark mark;
    mark.at_ms = context_.world.wall().ms - 1;  // the present millisecond is not over
    mark.cluster = context_.half.cluster;
    const auto sources = feeding_links(context_, topics_);
    std::set<std::string> links;
    for (const auto& [link, source] : sources) links.insert(link);
    SEALANE_CO_TRY(
        auto stored,
        co_await client::read_checked_progress(
            cluster, std::move(links), leaves, context_.world.now() + kPatience
        )
    );
    mark.upstream = routes_to_relay(std::move(stored), sources);
    SEALANE_CO_TRY(auto agreed, co_await ask_all_brokers(cluster, leaves));
    if (!sources.empty() && !agreed.empty()) {
        SEALANE_CO_TRY(auto own, co_await read_relay_topics(cluster, agreed));
        mark.upstream.push_back(std::move(own));
    }
    mark.topics = co_await read_agreed_ends(cluster, std::move(agreed));
    mark.may_lack_topics = !permissions_.unreadable().empty();
    if (tasks_.stopping()) co_return fail(Error::stopped());
    SEALANE_CO_CHECK(check_source_id());
    if (!pair_) co_return mark;
    SEALANE_CO_CHECK(co_await pair_->look(context_.world.now() + kPatience));
    if (!pair_->word().writes) co_return fail(ErrorCode::kBusy, "the cluster is not the primary");
    for (Watermark::Topic& topic : mark.topics) topic.id = pair_->told_id(topic.name, topic.id);
    co_return mark;
}

// Connect stores a position after its records were acknowledged. While a pair is in sync, the
// standby has those of synchronous topics by then.
BarrierSender::Source SourceSession::barrier_source(std::int8_t channel) {
    const auto is_needed = [this](const std::string& topic) {
        const kafka::SyncState& state = sync_.state();
        return !state.is_in_sync() || !config::makes_synchronous(state.terms.topics, topic);
    };
    const auto read_ends = [this, channel] { return read_barrier_ends(channel); };
    return {*stream_, channel, context_.half.is_synchronous(), is_needed, read_ends};
}

// A synchronous topic never waits for an asynchronous one, or the pair could not stay in sync.
Task<Result<BarrierSender::TopicEnds>> SourceSession::read_barrier_ends(std::int8_t channel) {
    const HalfConfig& half = context_.half;
    const kafka::TopicPatterns synchronous{half.synchronous_include, half.synchronous_exclude};
    const TopicTest counts = [&](const std::string& topic) {
        return topics_.takes(topic) && asked_topics_.takes(topic) &&
               !config::is_reserved_topic(topic) && !config::is_drill_topic(topic) &&
               (channel == kMainChannel || config::makes_synchronous(synchronous, topic));
    };
    SEALANE_CO_TRY(auto agreed, co_await ask_all_brokers(context_.cluster, counts));
    auto topics = co_await read_agreed_ends(context_.cluster, std::move(agreed));
    if (tasks_.stopping()) co_return fail(Error::stopped());
    SEALANE_CO_CHECK(check_source_id());
    for (Watermark::Topic& topic : topics) {
        if (topic.ends.empty())
            co_return fail(
                ErrorCode::kLeaderNotAvailable, "a partition of " + topic.name + " is unavailable"
            );
        if (pair_) topic.id = pair_->told_id(topic.name, topic.id);
    }
    co_return topics;
}

Task<void> SourceSession::watermark_loop(Hello hello) {
    const HalfConfig& half = context_.half;
    const bool has_same_patterns =
        client::selection_digest(half.topics_include, half.topics_exclude, half.naming()) ==
        client::selection_digest(hello.topics_include, hello.topics_exclude, half.naming());
    Duration pause = context_.config.topic_interval;
    bool has_failed = false;
    while (co_await tasks_.sleep(pause)) {
        auto mark = co_await read_watermark();
        if (!std::exchange(has_failed, !mark) && !mark && !tasks_.stopping())
            log_.info(
                "the source's end offsets cannot be read, so its completeness does not advance",
                {{"link", half.link}, {"error", mark.error()}}
            );
        pause = context_.config.topic_interval * kWatermarkEvery;
        if (!mark) continue;
        for (const Watermark::Topic& topic : mark->topics)
            pause += kWatermarkPausePerPartition * std::ssize(topic.ends);
        mark->has_same_patterns = has_same_patterns;
        send_report(*std::move(mark), false);  // it states its own time
    }
}

}  // namespace sealane::mirror
