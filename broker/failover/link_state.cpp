#include "broker/failover/link_state.hpp"

#include "broker/failover/far_fence.hpp"
#include "broker/failover/fence.hpp"
#include "broker/failover/hold.hpp"
#include "broker/failover/link_moves.hpp"
#include "broker/failover/link_split.hpp"
#include "broker/failover/restore_link.hpp"
#include "broker/failover/roles.hpp"
#include "broker/failover/standby.hpp"
#include "common/base/mutants.hpp"
#include "common/failover/authority_epoch.hpp"
#include "common/failover/authority_order.hpp"
#include "common/kafka/codec/instantiate.hpp"
#include "common/kafka/messages/mirror_renewal.hpp"

#include <algorithm>

template struct sealane::kafka::MessageCodec<sealane::broker::LinkState>;

namespace sealane::broker {
namespace {

constexpr std::int16_t kLinkStateVersion = 0;

using Request = kafka::AlterMirrorLinkRequest;
using Response = kafka::AlterMirrorLinkResponse;

// A link that is made anew at a target that was replaced: the source refuses words of the past. It
// names an epoch only when the right to write is not the target's any more. An odd one is left over
// from a reign of the target that ended when the source followed it; the next is the source's.
std::int32_t known_to_source(const Request& request) {
    const std::int32_t known = std::max(0, request.authority_epoch);
    return AuthorityEpoch{known}.of_source().value;
}

// While this cluster was the standby, the link appended at the other cluster and bound topics
// there. The mirror has read those bindings from the origins in the replicated log.
LinkDecision adopt_origins(const LinkState& link, const Request& request) {
    if (!failover::replaces_period(request.target_authority, link.target_authority))
        return accept(&link, link);
    LinkState changed = link;
    changed.target_authority = request.target_authority;
    changed.source_cluster_id = request.source_cluster_id;
    changed.topics = request.topics;
    std::ranges::sort(changed.topics, {}, &kafka::MirrorLinkTopic::source_topic);
    ++changed.epoch;
    return accept(&link, changed);
}

// Whether a failback link that has ended meets a far standby that was rebuilt since. That cluster
// has copies of this one's topics, which the request names.
bool meets_rebuilt_far_standby(const Image& image, const LinkState& link, const Request& request) {
    if (link.kind != kafka::kReplicaLink || !kafka::has_opened(link.state) ||
        link.source_cluster_id == request.source_cluster_id)
        return false;
    const LinkTable links = LinkTable::of(image);
    return std::ranges::any_of(request.topics, [&](const kafka::MirrorLinkTopic& copy) {
        const auto binds_it = [&copy](const auto& entry) {
            return std::ranges::count(
                       entry.second.topics,
                       copy.source_topic_id,
                       &kafka::MirrorLinkTopic::source_topic_id
                   ) > 0;
        };
        return image.topic(copy.source_topic_id) != nullptr ||
               std::ranges::any_of(links.links(), binds_it);
    });
}

// A cluster that was rebuilt with empty disks has a new id. A replica link accepts it as its source
// if the link has replicated nothing, or if that cluster has since taken over from this one.
bool accepts_rebuilt_source(const Image& image, const LinkState& link, const std::string& id) {
    if (link.kind != kafka::kReplicaLink) return false;
    const FenceTable fences = FenceTable::of(image);
    return link.topics.empty() || std::ranges::any_of(fences.fences(), [&id](const auto& entry) {
               return entry.second.writer_cluster_id == id;
           });
}

LinkState new_link_of(const Request& request) {
    LinkState made;
    made.name = request.link_name;
    made.kind = request.kind;
    made.source_cluster_id = request.source_cluster_id;
    made.source_reign = request.source_reign;
    made.target_authority = std::min(request.target_authority, 1);
    made.authority_epoch = known_to_source(request);
    made.lease_ms = request.lease_ms;
    made.witnessed = request.witnessed;
    made.created_at_ms = request.asked_at_ms;
    made.scope = request.scope;
    made.follows_log_start = request.follows_log_start;
    return made;
}

LinkDecision upsert(const Image& image, const LinkState* link, const Request& request) {
    const bool known_kind =
        request.kind == kafka::kReplicaLink || request.kind == kafka::kAggregateLink;
    if (request.link_name.empty() || request.source_cluster_id.empty() || !known_kind)
        return refuse(
            ErrorCode::kInvalidRequest, "a link needs a name, a kind and a source cluster id", link
        );
    if (link == nullptr) return accept(nullptr, new_link_of(request));
    if (link->kind != request.kind)
        return refuse(ErrorCode::kInvalidRequest, "the link exists with the other kind", link);
    if (link->kind == kafka::kAggregateLink && request.target_authority > 1)
        return adopt_origins(*link, request);
    const bool has_new_far = meets_rebuilt_far_standby(image, *link, request);
    if (link->source_cluster_id != request.source_cluster_id && !has_new_far &&
        !accepts_rebuilt_source(image, *link, request.source_cluster_id))
        return refuse(
            ErrorCode::kInconsistentClusterId,
            "the link exists with source cluster " + link->source_cluster_id + ", not " +
                request.source_cluster_id,
            link
        );
    // A far standby that has taken over reads nothing, and its pair may be rebuilt meanwhile.
    const bool reads = kafka::follows_source(link->state);
    if (reads && request.source_reign != 0 &&
        failover::is_superseded(request.source_reign, link->source_reign))
        return refuse(
            ErrorCode::kFencedStateEpoch,
            "the link has been read from a cluster that began to write later",
            link
        );
    LinkState changed = *link;
    // The link has never taken over from that cluster, and must not fence it in a later turn.
    if (has_new_far && !SEALANE_MUTANT("failback-fences-rebuilt"))
        changed = idle_failback_link(*link);
    changed.source_cluster_id = request.source_cluster_id;
    if (kafka::follows_source(link->state) && !link->switching_over)
        changed.authority_epoch = std::max(link->authority_epoch, known_to_source(request));
    // A failover waits by the terms under which it began.
    if (!link->awaits_lease) {
        changed.lease_ms = request.lease_ms;
        changed.witnessed = request.witnessed;
    }
    changed.target_authority = std::max(link->target_authority, request.target_authority);
    changed.scope = request.scope;
    changed.follows_log_start = request.follows_log_start;
    // A mirror that reports no scope is older and would never withdraw these.
    if (request.scope.empty()) changed.reverse_scopes.clear();
    if (!request.scope.empty()) end_release(changed);
    if (!reads || request.source_reign != 0) changed.source_reign = request.source_reign;
    if (reads && changed.source_reign != link->source_reign) {
        ++changed.epoch;
        // The request names the topics that the source's new primary never got. A topic that it
        // has under such a name is a new origin, and no recreation that an operator must confirm.
        std::erase_if(changed.topics, [&request](const kafka::MirrorLinkTopic& bound) {
            return std::ranges::find(request.topics, bound) != request.topics.end();
        });
    }
    return accept(link, changed);
}

// A promotion that was asked for with the epoch before it: the answer to the first try was lost.
bool is_repeated_promotion(const LinkState& link, const Request& request) {
    if (request.operation != kafka::kLinkPromote) return false;
    if (kafka::is_changing_role(link.state)) return request.expected_epoch == link.epoch - 1;
    return kafka::has_opened(link.state) && request.expected_epoch == link.epoch - 2;
}

LinkDecision move_to(
    const LinkState& link, const Request& request, std::int8_t state, bool allowed
) {
    if (link.state == state) return accept(&link, link);
    if (!allowed)
        return refuse(
            ErrorCode::kInvalidRequest, "not possible in the link's present state", &link
        );
    LinkState changed = link;
    changed.state = state;
    changed.changed_by = request.asked_by;
    changed.changed_at_ms = request.asked_at_ms;
    ++changed.epoch;
    return accept(&link, changed);
}

// What a replica would be has records of this cluster's own. Where another one has taken over from
// here, nobody should delete them.
std::string why_taken(const Image& image, const TopicState& topic) {
    const FenceTable fences = FenceTable::of(image);
    if (const std::string* link = fences.link_over(topic.id))
        return "clients wrote it here; to salvage what only this cluster has, and to make it the "
               "standby: sealane rejoin '" +
               *link + "'";
    if (HoldTable::of(image).holds().contains(topic.id))
        return "clients write it here, and links replicate it from here: see sealane status";
    return "a topic that exists cannot become a replica: delete it or exclude it from the link";
}

// Why `topic` cannot be bound; kNone when it can or is already.
std::pair<ErrorCode, std::string> check_pin(
    const Image& image,
    const LinkTable& links,
    const LinkState& link,
    const kafka::MirrorLinkTopic& topic,
    bool is_fenced_at_source
) {
    if (const Status name = check_topic_name(topic.target_topic); !name)
        return {name.error().code(), name.error().detail()};
    if (topic.source_topic_id.is_zero())
        return {ErrorCode::kInvalidRequest, "the source gives no topic id"};
    const auto bound =
        std::ranges::find(link.topics, topic.source_topic, &kafka::MirrorLinkTopic::source_topic);
    if (bound != link.topics.end()) {
        if (*bound == topic) return {ErrorCode::kNone, {}};
        if (bound->source_topic_id != topic.source_topic_id)
            return {
                ErrorCode::kInconsistentTopicId,
                "bound to topic id " + bound->source_topic_id.to_string() + ", the source has " +
                    topic.source_topic_id.to_string() + " now"
            };
        return {ErrorCode::kInvalidRequest, "bound to target topic " + bound->target_topic};
    }
    // A topic that the source has not fenced would have two primaries after the switchover.
    if (link.switching_over && !is_fenced_at_source)
        return {ErrorCode::kInvalidRequest, "the link is switching over"};
    for (const auto& [name, other] : links.links()) {
        // An aggregate link that follows the primary keeps its bindings at the standby, unused.
        if (kafka::has_opened(other.state) || other.target_authority > 0) continue;
        const bool exclusive =
            link.kind == kafka::kReplicaLink || other.kind == kafka::kReplicaLink;
        const bool same = std::ranges::any_of(other.topics, [&](const auto& its) {
            return its.target_topic == topic.target_topic;
        });
        if (exclusive && same)
            return {ErrorCode::kPolicyViolation, "the topic is filled by link " + name};
    }
    const auto existing = image.topic(topic.target_topic);
    if (link.kind == kafka::kReplicaLink && existing != nullptr)
        return {ErrorCode::kTopicAlreadyExists, why_taken(image, *existing)};
    return {ErrorCode::kNone, {}};
}

LinkDecision pin(
    const Image& image, const LinkTable& links, const LinkState& link, const Request& request
) {
    LinkState changed = link;
    end_release(changed);
    std::vector<Response::TopicResult> results;
    const bool fenced = request.authority_epoch == link.authority_epoch;
    const FenceTable fences = FenceTable::of(image);
    for (const kafka::MirrorLinkTopic& topic : request.topics) {
        if (const Status may = check_may_follow_far(links, fences, link, topic.target_topic); !may)
            return refuse(may.error().code(), may.error().detail(), &link);
        auto [code, why] = check_pin(image, links, changed, topic, fenced);
        Response::TopicResult result;
        result.source_topic = topic.source_topic;
        result.error_code = code;
        if (code != ErrorCode::kNone) result.error_message = std::move(why);
        const bool is_new = std::ranges::find(changed.topics, topic) == changed.topics.end();
        if (code == ErrorCode::kNone && is_new) changed.topics.push_back(topic);
        results.push_back(std::move(result));
    }
    std::ranges::sort(changed.topics, {}, &kafka::MirrorLinkTopic::source_topic);
    LinkDecision decision = accept(&link, changed);
    decision.answer.topics = std::move(results);
    return decision;
}

LinkDecision unpin(const Image& image, const LinkState& link, const Request& request) {
    LinkState changed = link;
    bool may_be_filled = false;
    std::erase_if(changed.topics, [&](const kafka::MirrorLinkTopic& bound) {
        const bool named =
            std::ranges::find(
                request.topics, bound.source_topic, &kafka::MirrorLinkTopic::source_topic
            ) != request.topics.end();
        may_be_filled = may_be_filled || (named && image.topic(bound.target_topic) != nullptr);
        return named;
    });
    // Of a topic that is gone no append can be under way; those of others are left alone.
    if (may_be_filled) ++changed.epoch;
    return accept(&link, changed);
}

LinkDecision replace_source(const LinkState& link, const Request& request) {
    if (link.kind != kafka::kAggregateLink || request.source_cluster_id.empty())
        return refuse(
            ErrorCode::kInvalidRequest,
            "replacing a source needs an aggregate link and a cluster ID",
            &link
        );
    LinkState changed = link;
    changed.source_cluster_id = request.source_cluster_id;
    changed.source_reign = 0;  // a rebuilt pair counts its failovers from the start
    changed.topics.clear();
    for (const kafka::MirrorLinkTopic& bound : link.topics) {
        const auto now = std::ranges::find(
            request.topics, bound.source_topic, &kafka::MirrorLinkTopic::source_topic
        );
        if (now != request.topics.end())
            changed.topics.push_back({bound.source_topic, now->source_topic_id, bound.target_topic}
            );
    }
    ++changed.epoch;
    return accept(&link, changed);
}

// A target that is promoted again without a rejoin still diverges from the source where it first
// took over.
void keep_divergence(const LinkState& link, std::vector<kafka::MirrorLinkEnd>& ends) {
    std::map<TopicPartition, const kafka::MirrorLinkEnd*> first;
    for (const kafka::MirrorLinkEnd& end : link.ends)
        first[{end.topic, end.partition_index}] = &end;
    for (kafka::MirrorLinkEnd& end : ends) {
        const auto found = first.find({end.topic, end.partition_index});
        if (found == first.end()) {
            end.end_offset = Offset(0);
        } else {
            end = *found->second;
        }
    }
}

LinkDecision void_orders(const LinkState& link) {
    LinkState changed = link;
    if (kafka::follows_source(link.state)) ++changed.epoch;
    return accept(&link, changed);
}

LinkDecision remove_link(const LinkState& link) {
    if (link.state != kafka::kLinkPaused && !kafka::has_opened(link.state))
        return refuse(ErrorCode::kInvalidRequest, "pause or promote the link first", &link);
    LinkDecision decision;
    decision.records.push_back(ExtensionRecord{std::string(kLinkFamily), link.name, std::nullopt});
    return decision;
}

}  // namespace

LinkDecision refuse(ErrorCode code, std::string why, const LinkState* link) {
    LinkDecision decision;
    decision.answer.error_code = code;
    decision.answer.error_message = std::move(why);
    if (link != nullptr) {
        decision.answer.link_state = link->state;
        decision.answer.link_epoch = link->epoch;
    }
    return decision;
}

LinkDecision accept(const LinkState* before, const LinkState& changed) {
    LinkDecision decision;
    decision.answer.link_state = changed.state;
    decision.answer.link_epoch = changed.epoch;
    if (before != nullptr && *before == changed) return decision;
    auto record = record_of(changed);
    if (!record) return refuse(record.error().code(), record.error().detail(), before);
    decision.records.push_back(*std::move(record));
    return decision;
}

Result<MetadataRecord> record_of(const LinkState& link) {
    SEALANE_TRY(BufferSlice value, kafka::encode(link, kLinkStateVersion));
    return ExtensionRecord{std::string(kLinkFamily), link.name, std::move(value)};
}

kafka::MirrorLinksResponse::Link report_of(const LinkState& link) {
    kafka::MirrorLinksResponse::Link report;
    report.name = link.name;
    report.kind = link.kind;
    report.state = link.state;
    report.epoch = link.epoch;
    report.source_cluster_id = link.source_cluster_id;
    report.topics = link.topics;
    report.authority_epoch = link.authority_epoch;
    report.ends = link.ends;
    report.switching_over = link.switching_over;
    report.changed_by = link.changed_by;
    report.changed_at_ms = link.changed_at_ms;
    report.cuts = link.cuts;
    report.target_authority = link.target_authority;
    report.awaits_witness = link.awaits_witness;
    report.scope = link.scope;
    report.reverse_scopes = link.reverse_scopes;
    report.split_from = link.split_from;
    report.rejoined = link.rejoined || !link.cuts.empty();
    return report;
}

LinkTable LinkTable::of(const Image& image) {
    LinkTable table;
    for (const auto& [name, value] : image.extensions(kLinkFamily)) {
        auto link = kafka::decode<LinkState>(value, kLinkStateVersion);
        if (!link) continue;
        if (link->released) unbind_deleted_copies(image, *link);
        const bool closed = link->kind == kafka::kReplicaLink && !kafka::has_opened(link->state);
        if (closed)
            for (const auto& topic : link->topics) table.read_only_[topic.target_topic] = name;
        if (link->kind == kafka::kAggregateLink)
            for (const auto& topic : link->topics) table.aggregates_.insert(topic.target_topic);
        table.links_.emplace(name, *std::move(link));
    }
    return table;
}

const LinkState* LinkTable::find(std::string_view link) const {
    const auto found = links_.find(link);
    return found == links_.end() ? nullptr : &found->second;
}

const LinkState* LinkTable::owner_of(std::string_view target_topic) const {
    const auto found = read_only_.find(target_topic);
    return found == read_only_.end() ? nullptr : find(found->second);
}

bool LinkTable::is_filled(std::string_view target_topic) const {
    const LinkState* owner = owner_of(target_topic);
    return owner != nullptr && !kafka::is_changing_role(owner->state);
}

LinkDecision decide_link(const Image& image, const Request& request) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(request.link_name);
    const bool expected = link == nullptr || request.expected_epoch < 0 ||
                          request.expected_epoch == link->epoch ||
                          is_repeated_promotion(*link, request);
    if (!expected)
        return refuse(
            ErrorCode::kFencedStateEpoch, "the link's epoch is " + std::to_string(link->epoch), link
        );
    if (request.operation == kafka::kLinkUpsert) return upsert(image, link, request);
    if (link == nullptr)
        return refuse(ErrorCode::kResourceNotFound, "no link of this name", nullptr);
    const bool open = kafka::follows_source(link->state);
    const auto or_refusal = [link](Result<LinkDecision> decision) {
        if (decision) return *std::move(decision);
        return refuse(decision.error().code(), decision.error().detail(), link);
    };
    switch (request.operation) {
        case kafka::kLinkPause:
            if (link->switching_over)
                return refuse(
                    ErrorCode::kInvalidRequest,
                    "the link is switching over, and producers at the source are waiting for it",
                    link
                );
            return move_to(*link, request, kafka::kLinkPaused, open);
        case kafka::kLinkResume:
            return move_to(*link, request, kafka::kLinkRunning, open);
        case kafka::kLinkPromote:
            return or_refusal(promote(image, *link, request));
        case kafka::kLinkSwitchOver:
            return or_refusal(switch_over(image, *link));
        case kafka::kLinkAbortFailover:
            return or_refusal(abort_failover(image, *link));
        case kafka::kLinkCallOff:
            return or_refusal(call_off(image, *link, request));
        case kafka::kLinkVoidOrders:
            return void_orders(*link);
        case kafka::kLinkSetAside:
        case kafka::kLinkSetAsideDeleted:
            return or_refusal(set_copy_aside(image, *link, request));
        case kafka::kLinkPinTopics:
            if (!open) return refuse(ErrorCode::kInvalidRequest, "the link is promoted", link);
            return pin(image, links, *link, request);
        case kafka::kLinkReplaceTopics:
            return or_refusal(replace_topics(image, *link, request));
        case kafka::kLinkUnpinTopics:
            return unpin(image, *link, request);
        case kafka::kLinkReplaceSource:
            return replace_source(*link, request);
        case kafka::kLinkDelete:
            return remove_link(*link);
        case kafka::kLinkSplit:
            if (!open) return refuse(ErrorCode::kInvalidRequest, "the link is promoted", link);
            return split_off(image, links, *link, request);
        case kafka::kLinkStandBy:
            return stand_by(*link, request);
        default:
            return refuse(ErrorCode::kInvalidRequest, "unknown operation", link);
    }
}

std::optional<MetadataRecord> finish_promotion(
    const Image& image,
    std::string_view name,
    std::vector<kafka::MirrorLinkEnd> ends,
    const kafka::SyncCoverage& coverage
) {
    const LinkTable links = LinkTable::of(image);
    const LinkState* link = links.find(name);
    if (link == nullptr) return std::nullopt;
    const auto next =
        failover::transition(role_of(image, *link), {failover::Event::Kind::kLogsReady});
    if (!next) return std::nullopt;
    LinkState changed = with_role(*link, *next);
    if (link->takeover.began_ms >= 0 &&
        link->takeover.grant.claim.authority_epoch == link->authority_epoch)
        changed.takeover.coverage = coverage;
    const bool was_abandoned = link->reopened && FenceTable::of(image).fences().contains(name);
    if (was_abandoned) keep_divergence(*link, ends);
    changed.ends = link->rejoining ? std::vector<kafka::MirrorLinkEnd>{} : std::move(ends);
    changed.awaits_lease = false;
    auto record = record_of(changed);
    if (!record) return std::nullopt;
    return *std::move(record);
}

}  // namespace sealane::broker
