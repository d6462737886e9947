#include "topology/links/link_fence.hpp"

#include "topology/base/text_format.hpp"

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

// In the source's names; the target's topic of a replica link has the same.
std::int64_t behind(const LinkStatus& status, const kafka::MirrorLinkEnd& end) {
    const TopicPartition id{end.topic, end.partition_index};
    const auto source = std::ranges::find(status.partitions, id, &LinkPartitionStatus::source);
    if (source == status.partitions.end()) return 0;
    return std::max<std::int64_t>(0, source->source_end - end.end_offset);
}

Task<Result<bool>> is_fenced(
    ClusterPool& pool, const Link& link, std::int32_t authority_epoch, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    kafka::MirrorLinksRequest request;
    request.link_name = link.name.value;
    SEALANE_CO_TRY(const auto answer, co_await source->send_any(request, deadline));
    co_return std::ranges::any_of(answer.fences, [authority_epoch](const auto& fence) {
        return fence.authority_epoch >= authority_epoch && !fence.topics.empty();
    });
}

}  // namespace

std::string unfenced_text(const ClusterPool& pool, const std::string& from) {
    if (const Error* refusal = pool.refusal(from))
        return from + " runs and cannot be fenced, its clients may go on writing until this is " +
               "mended: " + refusal->to_string();
    return from + " does not answer; it is fenced when it is back";
}

const Link* way_back(const Topology& topology, const Link& link) {
    const auto found = std::ranges::find_if(topology.links, [&link](const Link& other) {
        return other.kind == LinkKind::kReplica && other.from.value == link.to.value &&
               other.to.value == link.from.value;
    });
    return found == topology.links.end() ? nullptr : &*found;
}

bool fills_again(const std::vector<kafka::MirrorLinkTopic>& back, const LinkStatus& moved) {
    return std::ranges::any_of(back, [&moved](const kafka::MirrorLinkTopic& topic) {
        return moved.binds(topic.target_topic);
    });
}

Task<Result<bool>> follows_target(
    ClusterPool& pool, const Link& link, const LinkStatus& status, Instant deadline
) {
    SEALANE_CO_TRY(client::ClusterClient* const source, pool.get(link.from.value));
    SEALANE_CO_TRY(
        const auto answer, co_await source->send_any(kafka::MirrorLinksRequest{}, deadline)
    );
    const Link* back = way_back(pool.topology(), link);
    if (back == nullptr) co_return false;
    co_return std::ranges::any_of(answer.links, [&](const auto& one) {
        return one.name == back->name.value && one.state != kafka::kLinkPromoted &&
               fills_again(one.topics, status);
    });
}

std::string wreck_name(const LinkStatus& status) {
    return status.link + "@" + std::to_string(status.authority_epoch);
}

Task<void> look_at_fence(
    ClusterPool& pool, const Link& link, bool answers, LinkStatus& status, Instant deadline
) {
    const std::string& from = link.from.value;
    if (!answers) {
        status.cause = unfenced_text(pool, from);
        co_return;
    }
    const auto follows = co_await follows_target(pool, link, status, deadline);
    if (follows && *follows) {
        status.cause = from + " follows " + link.to.value;
        co_return;
    }
    const auto fenced = co_await is_fenced(pool, link, status.authority_epoch, deadline);
    std::int64_t records = 0;
    for (const kafka::MirrorLinkEnd& end : status.ends) records += behind(status, end);
    status.fence = SourceFenceStatus{fenced && *fenced, records};
    if (!fenced) {
        status.cause = from + " cannot be fenced: " + fenced.error().to_string();
    } else {
        status.cause =
            from + (*fenced ? " is fenced" : " is not fenced yet: its clients may go on writing");
    }
    status.cause += "; " + count_text(records) + " records that " + link.to.value + " never got";
}

}  // namespace sealane::topology
