#include "common/client/list_offsets.hpp"

#include "common/base/text.hpp"
#include "common/client/consumer_lag.hpp"
#include "common/kafka/messages/list_offsets.hpp"

#include <algorithm>
#include <set>

namespace sealane::client {
namespace {

using runtime::Task;
using Places = std::map<TopicPartition, StartAt>;
using Answers = std::map<TopicPartition, Result<ListedOffset>>;

std::int64_t timestamp_of(const StartAt& place) {
    switch (place.kind) {
        case StartAt::Kind::kLatest:
            return kafka::kLatestTimestamp;
        case StartAt::Kind::kTimestamp:
            return place.timestamp.ms;
        case StartAt::Kind::kEarliest:
        case StartAt::Kind::kOffset:
            return kafka::kEarliestTimestamp;
    }
    return kafka::kEarliestTimestamp;
}

kafka::ListOffsetsRequest request_for(
    const std::vector<std::pair<TopicPartition, StartAt>>& places,
    bool committed_only,
    const CommittedOffsets& count_from
) {
    kafka::ListOffsetsRequest request;
    request.replica_id = kNoBroker;
    request.isolation_level = committed_only ? 1 : 0;
    for (const auto& [partition, place] : places) {
        if (request.topics.empty() || request.topics.back().name != partition.topic)
            request.topics.emplace_back().name = partition.topic;
        auto& asked = request.topics.back().partitions.emplace_back();
        asked.partition_index = partition.partition;
        asked.timestamp = timestamp_of(place);
        if (count_from.contains(partition)) asked.count_from = count_from.at(partition);
    }
    return request;
}

// The questions of one call: what is still open, what is answered, and the last trouble.
struct Round {
    Places open;
    Answers answers;
    CommittedOffsets count_from;
    std::map<TopicPartition, std::map<Offset, std::int64_t>> counts;
    bool committed_only = false;
    Instant began;
    Error last{ErrorCode::kLeaderNotAvailable, "no leader known"};

    // Settled for good, or to be asked again.
    void trouble(ClusterClient& cluster, const TopicPartition& partition, const Error& error) {
        last = error;
        cluster.leader_changed(partition);
        if (!is_retriable(error.code())) settle(partition, fail(error));
    }
    void settle(const TopicPartition& partition, Result<ListedOffset> answer) {
        if (open.erase(partition) != 0) answers.emplace(partition, std::move(answer));
    }
};

using Questions = std::vector<std::pair<TopicPartition, StartAt>>;

Task<void> ask_leader(
    ClusterClient& cluster, Round& round, BrokerId leader, Questions questions, Instant deadline
) {
    const Instant limit =
        std::min(deadline, cluster.world().now() + cluster.options().request_timeout);
    const auto answer = co_await cluster.send_to(
        leader,
        Lane::kControl,
        request_for(questions, round.committed_only, round.count_from),
        limit
    );
    if (!answer) {
        for (const auto& [partition, place] : questions)
            round.trouble(cluster, partition, answer.error());
        co_return;
    }
    for (const auto& topic : answer->topics) {
        for (const auto& found : topic.partitions) {
            const TopicPartition partition{topic.name, found.partition_index};
            if (found.error_code != ErrorCode::kNone) {
                const std::string what = concat("offsets of ", partition.to_string());
                round.trouble(cluster, partition, Error(found.error_code, what));
                continue;
            }
            if (const auto asked = round.count_from.find(partition);
                asked != round.count_from.end()) {
                for (std::size_t i = 0; i < asked->second.size(); ++i)
                    round.counts[partition][asked->second[i]] = found.count_for(asked->second, i);
            }
            round.settle(
                partition, ListedOffset{found.offset, found.leader_epoch, WallTime{found.timestamp}}
            );
        }
    }
}

// Where nobody is known to lead: asked for all at once, and settled where that will not change.
Task<void> find_leaders(ClusterClient& cluster, Round& round, Instant deadline) {
    std::set<std::string> topics;
    for (const auto& [partition, place] : round.open)
        if (!cluster.metadata().leader(partition)) topics.insert(partition.topic);
    if (topics.empty()) co_return;
    const Status asked = co_await cluster.refresh(std::move(topics), deadline);
    const ClientOptions& options = cluster.options();
    const bool may_appear =
        options.create_topics || cluster.world().now() - round.began < options.unknown_topic_grace;
    const Places open = round.open;
    for (const auto& [partition, place] : open) {
        if (cluster.metadata().leader(partition)) continue;
        ErrorCode why = cluster.metadata().topic_error(partition.topic);
        const bool no_partition = cluster.metadata().topic(partition.topic) != nullptr &&
                                  cluster.metadata().partition(partition) == nullptr;
        if (no_partition) why = ErrorCode::kUnknownTopicOrPartition;
        if (why == ErrorCode::kNone) why = ErrorCode::kLeaderNotAvailable;
        round.last = asked ? Error(why, concat(partition.to_string(), " has no known leader"))
                           : asked.error();
        const bool missing = asked && why == ErrorCode::kUnknownTopicOrPartition && !may_appear;
        if (missing || !is_retriable(round.last.code())) round.settle(partition, fail(round.last));
    }
}

// Asks each leader once, all at the same time: one that is gone holds up only its own.
Task<void> ask_leaders(ClusterClient& cluster, Round& round, Instant deadline) {
    co_await find_leaders(cluster, round, deadline);
    std::map<BrokerId, Questions> by_leader;
    for (const auto& [partition, place] : round.open)
        if (const auto leader = cluster.metadata().leader(partition))
            by_leader[leader->broker].emplace_back(partition, place);
    runtime::TaskGroup questions(cluster.world());
    for (const auto& [broker, asked] : by_leader) {
        questions.spawn([&cluster, &round, broker, asked, deadline] {
            return ask_leader(cluster, round, broker, asked, deadline);
        });
    }
    co_await questions.join();
}

Task<void> ask_until_settled(ClusterClient& cluster, Round& round, Instant deadline) {
    round.began = cluster.world().now();
    Backoff backoff = cluster.retry_backoff();
    while (!round.open.empty()) {
        co_await ask_leaders(cluster, round, deadline);
        if (round.open.empty()) break;
        const Duration delay = backoff.next(cluster.world().rng());
        const bool late = cluster.world().now() + delay >= deadline;
        if (!late && co_await cluster.pause(delay)) continue;
        const Error last = cluster.stopping() ? Error::stopped() : round.last;
        while (!round.open.empty())
            round.settle(TopicPartition(round.open.begin()->first), fail(last));
    }
}

}  // namespace

Task<std::map<TopicPartition, Result<ListedOffset>>> list_offsets(
    ClusterClient& cluster,
    std::map<TopicPartition, StartAt> places,
    bool committed_only,
    Instant deadline
) {
    Round round;
    round.open = std::move(places);
    round.committed_only = committed_only;
    co_await ask_until_settled(cluster, round, deadline);
    co_return std::move(round.answers);
}

Task<std::map<TopicPartition, Result<PartitionLag>>> list_lags(
    ClusterClient& cluster, CommittedOffsets committed, Instant deadline
) {
    Round round;
    for (const auto& [partition, offsets] : committed)
        round.open.emplace(partition, StartAt::latest());
    round.count_from = std::move(committed);
    co_await ask_until_settled(cluster, round, deadline);
    std::map<TopicPartition, Result<PartitionLag>> lags;
    for (const auto& [partition, end] : round.answers) {
        if (end) {
            lags.emplace(partition, PartitionLag{end->offset, std::move(round.counts[partition])});
        } else {
            lags.emplace(partition, fail(end.error()));
        }
    }
    co_return lags;
}

Task<Result<ListedOffset>> list_offset(
    ClusterClient& cluster,
    TopicPartition partition,
    StartAt place,
    Instant deadline,
    bool committed_only
) {
    Places places;
    places.emplace(partition, place);
    Answers answers = co_await list_offsets(cluster, std::move(places), committed_only, deadline);
    co_return answers.at(partition);
}

}  // namespace sealane::client
