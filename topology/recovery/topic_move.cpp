#include "topology/recovery/topic_move.hpp"

#include "common/client/partition_offsets.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/link/fenced_ends.hpp"
#include "common/link/link_order.hpp"
#include "common/link/link_positions.hpp"
#include "common/link/role_topic.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAtMovedTopics = 20ms;

class TopicMover {
 public:
    TopicMover(MoveClusters clusters, TopicMove move, Instant deadline)
        : at_(std::move(clusters)),
          move_(std::move(move)),
          deadline_(deadline),
          positions_(at_.standby, move_.link) {}

    Task<Result<kafka::AlterMirrorLinkResponse>> run() {
        SEALANE_CO_CHECK(co_await read_standby());
        if (move_.fences) SEALANE_CO_CHECK(co_await read_fence());
        if (!is_split_) {
            SEALANE_CO_TRY(auto ends, co_await final_ends());
            SEALANE_CO_CHECK(co_await await_ends(std::move(ends)));
            auto split = order(move_.link, kafka::kLinkSplit);
            split.into = move_.part;
            SEALANE_CO_CHECK(
                co_await client::send_link_order(at_.standby, std::move(split), deadline_)
            );
        }
        auto promotion = order(move_.part, kafka::kLinkPromote);
        promotion.takes_authority = move_.fences;
        auto opened =
            co_await client::send_link_order(at_.standby, std::move(promotion), deadline_);
        if (opened && can_fence_) SEALANE_CO_CHECK(co_await fence(false));
        co_return opened;
    }

 private:
    [[nodiscard]] kafka::AlterMirrorLinkRequest order(std::string link, std::int8_t operation)
        const {
        kafka::AlterMirrorLinkRequest request;
        request.link_name = std::move(link);
        request.operation = operation;
        request.topics = topics_;
        return request;
    }

    Task<Status> read_standby() {
        SEALANE_CO_TRY(
            const auto report,
            co_await client::send_link_request(at_.standby, kafka::MirrorLinksRequest{}, deadline_)
        );
        standby_id_ = report.cluster_id;
        for (const auto& link : report.links) {
            if (link.name == move_.part) epoch_ = link.authority_epoch;
            if (link.name != move_.link && link.name != move_.part) continue;
            auto bound = link.topics;
            std::erase_if(bound, [this](const auto& one) {
                return std::ranges::count(move_.topics, one.source_topic) == 0;
            });
            if (bound.size() != move_.topics.size() || is_split_) continue;
            topics_ = std::move(bound);
            source_id_ = link.source_cluster_id;
            is_split_ = link.name == move_.part;
        }
        if (!topics_.empty()) co_return Status{};
        co_return fail(
            ErrorCode::kInvalidRequest,
            "link " + move_.link + " no longer replicates " + move_.topics.front()
        );
    }

    Task<Status> read_fence() {
        const kafka::MirrorLinksRequest request{move_.part, ""};
        const auto report = co_await client::send_link_request(at_.primary, request, deadline_);
        // Kafka without a role topic stores no fence.
        if (!report && report.error().code() == ErrorCode::kUnsupportedVersion) co_return Status{};
        if (!report) co_return fail(report.error());
        can_fence_ = true;
        const auto known =
            report->fences.empty() ? kafka::MirrorLinksResponse::Fence{} : report->fences.front();
        const auto is_fenced = [&known](const auto& topic) {
            return std::ranges::count(known.topics, topic) > 0;
        };
        epoch_ =
            std::ranges::all_of(topics_, is_fenced)
                ? known.authority_epoch
                : AuthorityEpoch{std::max(known.authority_epoch, epoch_)}.next_of_target().value;
        co_return Status{};
    }

    Task<Status> fence(bool is_planned) {
        auto request = order(move_.part, kafka::kLinkFence);
        request.authority_epoch = epoch_;
        request.writer_cluster_id = standby_id_;
        request.planned = is_planned;
        SEALANE_CO_CHECK(
            co_await client::send_link_order(at_.primary, std::move(request), deadline_)
        );
        co_return Status{};
    }

    Task<Result<std::map<TopicPartition, Offset>>> final_ends() {
        std::map<TopicPartition, Offset> ends;
        if (can_fence_) {
            SEALANE_CO_CHECK(co_await fence(true));
            client::FencedTopics fenced{move_.part, epoch_, topics_};
            SEALANE_CO_TRY(
                const auto all,
                co_await client::fenced_ends(at_.primary, std::move(fenced), deadline_, 5s)
            );
            for (const kafka::MirrorLinkEnd& end : all)
                ends[{end.topic, end.partition_index}] = end.end_offset;
            co_return ends;
        }
        for (const std::string& name : move_.topics) {
            SEALANE_CO_TRY(const auto topic, co_await at_.primary.topic(name, deadline_));
            for (const auto& partition : topic.partitions) ends[{name, partition.id}] = kNoOffset;
        }
        co_return co_await offsets_at(at_.primary, ends, client::StartAt::latest());
    }

    Task<Result<std::map<TopicPartition, Offset>>> offsets_at(
        client::ClusterClient& cluster,
        const std::map<TopicPartition, Offset>& partitions,
        client::StartAt place
    ) const {
        std::set<TopicPartition> asked;
        for (const auto& [partition, offset] : partitions) asked.insert(partition);
        return client::partition_offsets(cluster, std::move(asked), place, false, deadline_);
    }

    // Returns the source offsets up to which the standby has these partitions.
    Task<Result<std::map<TopicPartition, Offset>>> replicated_to(
        std::map<TopicPartition, Offset> partitions, bool is_kafka
    ) {
        SEALANE_CO_TRY(
            auto reached, co_await offsets_at(at_.standby, partitions, client::StartAt::latest())
        );
        if (!is_kafka) co_return reached;
        SEALANE_CO_TRY(
            reached, co_await offsets_at(at_.primary, partitions, client::StartAt::earliest())
        );
        SEALANE_CO_CHECK(co_await positions_.read(deadline_));
        for (auto& [partition, offset] : reached) {
            SEALANE_CO_TRY(const auto copy, co_await at_.standby.topic(partition.topic, deadline_));
            const auto bound =
                std::ranges::find(topics_, partition.topic, &kafka::MirrorLinkTopic::source_topic);
            const kafka::MirrorOrigin origin{
                source_id_, bound->source_topic_id, partition.topic, partition.partition
            };
            offset = std::max(offset, positions_.positions().position_in(origin, copy.id).next);
        }
        co_return reached;
    }

    Task<Status> await_ends(std::map<TopicPartition, Offset> ends) {
        const auto roles = co_await client::read_roles(at_.standby, deadline_);
        if (!roles && roles.error().code() != ErrorCode::kUnsupportedVersion)
            co_return fail(roles.error());
        while (true) {
            if (const auto reached = co_await replicated_to(ends, roles.has_value()))
                std::erase_if(ends, [&reached](const auto& end) {
                    return reached->at(end.first) >= end.second;
                });
            if (ends.empty()) co_return Status{};
            if (at_.standby.world().now() + kLookAtMovedTopics >= deadline_)
                co_return fail(
                    ErrorCode::kDeadlineExceeded,
                    "the link has not replicated the rest of " + ends.begin()->first.to_string()
                );
            if (at_.interrupted() || !co_await at_.standby.pause(kLookAtMovedTopics))
                co_return fail(Error::stopped());
        }
    }

    MoveClusters at_;
    TopicMove move_;
    Instant deadline_;
    client::LinkPositionsReader positions_;
    std::vector<kafka::MirrorLinkTopic> topics_;
    std::string source_id_;
    std::string standby_id_;
    std::int32_t epoch_ = 0;
    bool is_split_ = false;
    bool can_fence_ = false;
};

}  // namespace

Task<Result<kafka::AlterMirrorLinkResponse>> move_topics(
    MoveClusters clusters, TopicMove move, Instant deadline
) {
    TopicMover mover(std::move(clusters), std::move(move), deadline);
    co_return co_await mover.run();
}

Task<Status> forget_returned_topics(
    client::ClusterClient& standby, std::string link, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto report,
        co_await client::send_link_request(standby, kafka::MirrorLinksRequest{}, deadline)
    );
    const auto whole =
        std::ranges::find(report.links, link, &kafka::MirrorLinksResponse::Link::name);
    if (whole == report.links.end()) co_return Status{};
    for (const auto& part : report.links) {
        if (part.split_from != link) continue;
        kafka::AlterMirrorLinkRequest request;
        request.link_name = part.name;
        request.operation = kafka::kLinkUnpinTopics;
        for (const kafka::MirrorLinkTopic& topic : part.topics)
            if (std::ranges::count(
                    whole->topics, topic.source_topic, &kafka::MirrorLinkTopic::source_topic
                ) > 0)
                request.topics.push_back(topic);
        if (!request.topics.empty())
            SEALANE_CO_CHECK(co_await client::send_link_order(standby, std::move(request), deadline)
            );
    }
    co_return Status{};
}

}  // namespace sealane::topology
