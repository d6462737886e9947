#include "common/link/kafka_roles.hpp"

#include "common/config/name_scope.hpp"
#include "common/failover/transition.hpp"
#include "common/link/pair_of_clusters.hpp"

#include <algorithm>

namespace sealane::client {
namespace {

using RoleEvent = failover::Event::Kind;
using RoleKind = failover::Role::Kind;
using StoredLink = kafka::MirrorLinksResponse::Link;
using StoredFence = kafka::MirrorLinksResponse::Fence;
using kafka::MirrorLinkTopic;

bool lists_topic(const std::vector<MirrorLinkTopic>& topics, const std::string& name) {
    return std::ranges::find(topics, name, &MirrorLinkTopic::source_topic) != topics.end();
}

bool exists_in(const failover::TopicShapes& topics, const MirrorLinkTopic& topic) {
    const auto found = topics.find(topic.source_topic);
    return found != topics.end() && found->second.id == topic.source_topic_id;
}

failover::Role stored_role(const KafkaRoles& roles, const StoredLink& link) {
    using enum RoleKind;
    const AuthorityEpoch epoch{link.authority_epoch};
    if (kafka::follows_source(link.state))
        return {link.switching_over ? kCatchingUp : kStandby, epoch};
    if (kafka::is_changing_role(link.state))
        return {epoch.target_writes() ? kTakingOver : kDetaching, epoch};
    const auto takes_back = [&link](const StoredFence& fence) {
        return is_taken_back(link, fence);
    };
    if (std::ranges::any_of(roles.fences, takes_back)) return {kFenced, epoch};
    return {epoch.target_writes() ? kPrimary : kDetached, epoch};
}

void store_role(KafkaRoles::Inbound& inbound, failover::Role role) {
    using enum RoleKind;
    StoredLink& link = inbound.link;
    const std::int8_t before = link.state;
    if (role.kind == kStandby || role.kind == kCatchingUp) {
        if (!kafka::follows_source(before)) link.state = kafka::kLinkRunning;
    } else {
        const bool is_opening = role.kind == kTakingOver || role.kind == kDetaching;
        link.state = is_opening ? kafka::kLinkPromoting : kafka::kLinkPromoted;
    }
    if (link.state != before) {
        ++link.epoch;
        inbound.is_sealed = kafka::has_opened(link.state);
    }
    link.authority_epoch = role.epoch.value;
    link.switching_over = role.kind == kCatchingUp;
}

Status take_event(const KafkaRoles& roles, KafkaRoles::Inbound& inbound, failover::Event event) {
    SEALANE_TRY(const auto next, failover::transition(stored_role(roles, inbound.link), event));
    store_role(inbound, next);
    return {};
}

// The topics of a standby that match both of its links, and belong to no link, wave or drill.
std::set<std::string> unreplicated_topics(
    const KafkaRoles& roles, const KafkaRoles::Inbound& inbound, const failover::TopicShapes& topics
) {
    std::set<std::string> names;
    if (inbound.is_sealed) return names;
    for (const kafka::TopicScope& reverse : inbound.link.reverse_scopes)
        for (const auto& [name, shape] : topics)
            if (config::scope_covers(inbound.link.scope, name) &&
                config::scope_covers(reverse, name) &&
                std::ranges::count(inbound.topics_in_use, shape.id) == 0)
                names.insert(name);
    for (const KafkaRoles::Inbound& one : roles.inbound)
        for (const MirrorLinkTopic& topic : one.link.topics) names.erase(topic.target_topic);
    return names;
}

class RoleOrder {
 public:
    RoleOrder(
        KafkaRoles& roles, const KafkaFacts& facts, const kafka::AlterMirrorLinkRequest& request
    )
        : roles_(roles), facts_(facts), request_(request) {}

    Result<kafka::AlterMirrorLinkResponse> apply() {
        if (request_.operation == kafka::kLinkFence) {
            SEALANE_CHECK(fence());
            return response_;
        }
        const bool creates =
            request_.operation == kafka::kLinkUpsert || request_.operation == kafka::kLinkRejoin;
        if (roles_.find(request_.link_name) == nullptr) {
            if (!creates) return fail(ErrorCode::kResourceNotFound, "no link of this name");
            add_link(request_.link_name);
        }
        SEALANE_CHECK(change_link());
        response_.link_state = link().state;
        response_.link_epoch = link().epoch;
        return response_;
    }

 private:
    KafkaRoles::Inbound& inbound() { return *roles_.find(request_.link_name); }
    StoredLink& link() { return inbound().link; }

    void add_link(const std::string& name) {
        StoredLink& added = roles_.inbound.emplace_back().link;
        added.name = name;
        added.state = kafka::kLinkRunning;
        added.epoch = 0;
    }

    StoredFence& fence_of_link() {
        const auto known = std::ranges::find(roles_.fences, request_.link_name, &StoredFence::link);
        if (known != roles_.fences.end()) return *known;
        roles_.fences.emplace_back().link = request_.link_name;
        return roles_.fences.back();
    }

    [[nodiscard]] const StoredFence* fence_over(const std::string& topic) const {
        for (const StoredFence& one : roles_.fences)
            for (const MirrorLinkTopic& fenced : one.topics)
                if (fenced.source_topic == topic && exists_in(facts_.topics, fenced)) return &one;
        return nullptr;
    }

    Status check_steady() {
        if (kafka::follows_source(link().state) && !link().switching_over) return {};
        return fail(ErrorCode::kInvalidRequest, "the link is switching over, or is promoted");
    }

    // A link that no longer follows its source accepts the repetition of an order.
    Status check_expected_epoch() {
        if (request_.expected_epoch < 0 || request_.expected_epoch == link().epoch ||
            !kafka::follows_source(link().state))
            return {};
        return fail(
            ErrorCode::kFencedStateEpoch, "the link's epoch is " + std::to_string(link().epoch)
        );
    }

    Status change_link() {
        switch (request_.operation) {
            case kafka::kLinkUpsert:
                return upsert();
            case kafka::kLinkPause:
                return set_state(kafka::kLinkPaused);
            case kafka::kLinkResume:
                return set_state(kafka::kLinkRunning);
            case kafka::kLinkPinTopics:
                return pin();
            case kafka::kLinkUnpinTopics:
                std::erase_if(link().topics, [this](const MirrorLinkTopic& topic) {
                    return lists_topic(request_.topics, topic.source_topic);
                });
                return {};
            case kafka::kLinkStandBy:
                stand_by();
                return {};
            case kafka::kLinkVoidOrders:
                if (kafka::follows_source(link().state)) ++link().epoch;
                return {};
            case kafka::kLinkSwitchOver:
                SEALANE_CHECK(check_expected_epoch());
                if (link().state == kafka::kLinkPaused || link().topics.empty())
                    return fail(
                        ErrorCode::kInvalidRequest, "the link is paused, or has replicated no topic"
                    );
                return take_event(roles_, inbound(), {RoleEvent::kSwitchOver});
            case kafka::kLinkPromote:
                return promote();
            case kafka::kLinkCallOff:
                return call_off();
            case kafka::kLinkSplit:
                return split();
            case kafka::kLinkRejoin:
                return rejoin();
            default:
                return fail(ErrorCode::kInvalidRequest, "this operation needs a Sealane cluster");
        }
    }

    void stand_by() {
        if (link().reverse_scopes == request_.reverse_scopes) return;
        link().reverse_scopes = request_.reverse_scopes;
        inbound().topics_in_use.clear();
        for (const std::string& name : unreplicated_topics(roles_, inbound(), facts_.topics))
            if (!facts_.unused.contains(name))
                inbound().topics_in_use.push_back(facts_.topics.at(name).id);
    }

    Status upsert() {
        StoredLink& own = link();
        const std::string& source = request_.source_cluster_id;
        // A source that was rebuilt has a new ID. It is accepted once it has taken over from here.
        const bool has_taken_over =
            std::ranges::count(roles_.fences, source, &StoredFence::writer_cluster_id) > 0;
        if (own.source_cluster_id != source && !own.topics.empty() && !has_taken_over)
            return fail(
                ErrorCode::kInconsistentClusterId,
                "the link exists with source cluster " + own.source_cluster_id + ", not " + source
            );
        own.source_cluster_id = source;
        if (own.scope != request_.scope) own.reverse_scopes.clear();
        own.scope = request_.scope;
        if (check_steady())
            own.authority_epoch = std::max(
                own.authority_epoch, AuthorityEpoch{request_.authority_epoch}.of_source().value
            );
        return {};
    }

    Status set_state(std::int8_t state) {
        if (link().state == state) return {};
        SEALANE_CHECK(check_steady());
        link().state = state;
        link().changed_by = request_.asked_by;
        link().changed_at_ms = request_.asked_at_ms;
        ++link().epoch;
        return {};
    }

    Status pin_one(const MirrorLinkTopic& topic) {
        StoredLink& own = link();
        const std::string& name = topic.source_topic;
        if (topic.source_topic_id.is_zero())
            return fail(
                ErrorCode::kInvalidRequest, "the source gives no topic ID; Kafka does since 2.8"
            );
        const auto bound = std::ranges::find(own.topics, name, &MirrorLinkTopic::source_topic);
        if (bound != own.topics.end() && *bound == topic) return {};
        if (bound != own.topics.end())
            return fail(ErrorCode::kInconsistentTopicId, "the source has recreated the topic");
        if (own.switching_over && request_.authority_epoch != own.authority_epoch)
            return fail(ErrorCode::kInvalidRequest, "the link is switching over");
        if (const auto* other = roles_.filler_of(name))
            return fail(
                ErrorCode::kPolicyViolation, "the topic is filled by link " + other->link.name
            );
        if (const StoredFence* fenced = fence_over(name))
            return fail(
                ErrorCode::kTopicAlreadyExists,
                "the target has not rejoined since " + fenced->link + " took over from it"
            );
        if (facts_.topics.contains(name) && !facts_.unused.contains(name))
            return fail(
                ErrorCode::kTopicAlreadyExists,
                "a topic that has had records cannot become a replica: delete it at the target, or "
                "exclude it from the link"
            );
        own.topics.push_back(topic);
        return {};
    }

    Status pin() {
        if (!kafka::follows_source(link().state))
            return fail(ErrorCode::kInvalidRequest, "the link is promoted");
        for (const MirrorLinkTopic& topic : request_.topics) {
            auto& result = response_.topics.emplace_back();
            result.source_topic = topic.source_topic;
            if (const Status pinned = pin_one(topic); !pinned) {
                result.error_code = pinned.error().code();
                result.error_message = pinned.error().detail();
            }
        }
        return {};
    }

    Status promote() {
        if (request_.takes_authority) SEALANE_CHECK(check_expected_epoch());
        const bool is_forced = request_.takes_authority || link().switching_over;
        failover::Event event{is_forced ? RoleEvent::kFailOver : RoleEvent::kDetach};
        if (request_.authority_epoch != 0)
            event = {RoleEvent::kCaughtUp, AuthorityEpoch{request_.authority_epoch}};
        return take_event(roles_, inbound(), event);
    }

    Status call_off() {
        failover::Event event{RoleEvent::kAbort};
        if (request_.authority_epoch != 0) event.epoch = AuthorityEpoch{request_.authority_epoch};
        if (!kafka::follows_source(link().state) &&
            request_.authority_epoch > link().authority_epoch)
            event.kind = RoleEvent::kAbandoned;
        SEALANE_CHECK(take_event(roles_, inbound(), event));
        if (event.kind != RoleEvent::kAbandoned) return {};
        StoredFence& own = fence_of_link();
        own.authority_epoch = request_.authority_epoch;
        own.writer_cluster_id = link().source_cluster_id;
        add_scope(link().scope, own);
        return {};
    }

    Status split() {
        if (roles_.find(request_.into) == nullptr) add_link(request_.into);
        KafkaRoles::Inbound& part = *roles_.find(request_.into);
        if (part.link.topics == request_.topics) return {};
        SEALANE_CHECK(check_steady());
        for (const MirrorLinkTopic& topic : part.link.topics)
            if (facts_.topics.contains(topic.target_topic))
                return fail(
                    ErrorCode::kInvalidRequest,
                    "link " + request_.into + " still has topic " + topic.target_topic
                );
        for (const MirrorLinkTopic& topic : request_.topics)
            if (std::erase(link().topics, topic) == 0)
                return fail(
                    ErrorCode::kInvalidRequest, "the link does not fill topic " + topic.source_topic
                );
        store_role(
            part, {RoleKind::kStandby, AuthorityEpoch{part.link.authority_epoch}.of_source()}
        );
        part.link.topics = request_.topics;
        part.link.source_cluster_id = link().source_cluster_id;
        part.link.split_from = link().name;
        return {};
    }

    // Nothing is truncated, so the cluster is the standby at once.
    Status rejoin() {
        if (kafka::is_changing_role(link().state) || link().switching_over ||
            link().epoch != std::max(0, request_.expected_epoch))
            return fail(
                ErrorCode::kInvalidRequest, "the link has changed meanwhile; rerun the command"
            );
        for (const MirrorLinkTopic& topic : request_.topics)
            if (fence_over(topic.target_topic) == nullptr ||
                roles_.filler_of(topic.target_topic) != nullptr)
                return fail(
                    ErrorCode::kInvalidRequest,
                    "the primary of " + topic.target_topic +
                        " has changed meanwhile; rerun the command"
                );
        failover::Role role{RoleKind::kFenced, AuthorityEpoch{link().authority_epoch}};
        SEALANE_TRY(role, failover::transition(role, {RoleEvent::kRejoin}));
        SEALANE_TRY(role, failover::transition(role, {RoleEvent::kLogsReady}));
        StoredLink& own = link();
        if (kafka::has_opened(own.state)) {
            own.topics.clear();
            own.reverse_scopes.clear();
        }
        store_role(inbound(), role);
        own.topics.insert(own.topics.end(), request_.topics.begin(), request_.topics.end());
        own.source_cluster_id = request_.source_cluster_id;
        own.rejoined = true;
        own.ends.clear();
        inbound().own_ends.clear();
        ++own.epoch;
        return {};
    }

    void add_scope(const kafka::TopicScope& scope, StoredFence& own) const {
        const std::set<std::string> closed = roles_.closed_topics(facts_.topics);
        for (const auto& [name, shape] : facts_.topics)
            if (config::scope_covers(scope, name) && !closed.contains(name))
                own.topics.push_back({name, shape.id, name});
    }

    // A rebuilt cluster may hear of the failover only after it has copied the topics again.
    [[nodiscard]] bool is_from_before_rebuild() const {
        const auto exists = [this](const MirrorLinkTopic& topic) {
            return exists_in(facts_.topics, topic);
        };
        if (request_.topics.empty() || std::ranges::any_of(request_.topics, exists)) return false;
        return std::ranges::any_of(roles_.inbound, [this](const KafkaRoles::Inbound& one) {
            return one.link.source_cluster_id == request_.writer_cluster_id &&
                   !one.link.topics.empty();
        });
    }

    Status fence() {
        StoredFence& own = fence_of_link();
        failover::Role role{
            own.planned ? RoleKind::kHandingOver : RoleKind::kFenced,
            AuthorityEpoch{own.authority_epoch}
        };
        if (role.epoch.source_writes()) role.kind = RoleKind::kPrimary;
        const bool resumes = request_.writer_cluster_id == facts_.cluster_id;
        failover::Event event{
            request_.planned ? RoleEvent::kHandOver : RoleEvent::kReplaced,
            AuthorityEpoch{request_.authority_epoch}
        };
        if (resumes) event.kind = RoleEvent::kResume;
        const auto next = failover::transition(role, event);
        // The response to an outdated request reports the present epoch.
        if (!next && next.error().code() != ErrorCode::kFencedStateEpoch) return fail(next.error());
        if (next && next->epoch != role.epoch) {
            own.since = resumes && !own.topics.empty() ? LeaderEpoch(0) : kNoLeaderEpoch;
            own.authority_epoch = next->epoch.value;
            own.writer_cluster_id = request_.writer_cluster_id;
            own.topics.clear();
            own.ends.clear();
            if (!resumes && !is_from_before_rebuild()) {
                own.topics = request_.topics;
                add_scope(request_.scope, own);
            }
        }
        if (next) own.planned = next->kind == RoleKind::kHandingOver;
        if (own.authority_epoch == request_.authority_epoch && own.ends.empty())
            own.ends = request_.ends;
        response_.link_state = kafka::kLinkFenced;
        response_.link_epoch = own.authority_epoch;
        for (const MirrorLinkTopic& topic : own.topics)
            if (exists_in(facts_.topics, topic)) response_.fenced.push_back(topic);
        return {};
    }

    KafkaRoles& roles_;
    const KafkaFacts& facts_;
    const kafka::AlterMirrorLinkRequest& request_;
    kafka::AlterMirrorLinkResponse response_;
};

}  // namespace

KafkaRoles::Inbound* KafkaRoles::find(std::string_view link) {
    for (Inbound& one : inbound)
        if (one.link.name == link) return &one;
    return nullptr;
}

const KafkaRoles::Inbound* KafkaRoles::filler_of(const std::string& topic) const {
    for (const Inbound& one : inbound)
        if (!one.is_sealed && lists_topic(one.link.topics, topic)) return &one;
    return nullptr;
}

std::set<std::string> KafkaRoles::closed_topics(const failover::TopicShapes& topics) const {
    std::set<std::string> closed;
    for (const Inbound& one : inbound) closed.merge(unreplicated_topics(*this, one, topics));
    for (const Inbound& one : inbound)
        for (const MirrorLinkTopic& topic : one.link.topics)
            if (!one.is_sealed) closed.insert(topic.target_topic);
    for (const StoredFence& fence : fences)
        for (const MirrorLinkTopic& topic : fence.topics)
            if (exists_in(topics, topic)) closed.insert(topic.source_topic);
    return closed;
}

kafka::MirrorLinksResponse KafkaRoles::report(const kafka::MirrorLinksRequest& request) const {
    kafka::MirrorLinksResponse response;
    for (const Inbound& one : inbound) {
        if (request.link_name && *request.link_name != one.link.name) continue;
        response.links.push_back(one.link);
        const auto own = std::ranges::find(fences, one.link.name, &StoredFence::link);
        if (own != fences.end() && !own->topics.empty()) response.links.back().ends = one.own_ends;
    }
    for (const StoredFence& fence : fences)
        if (!request.link_name || *request.link_name == fence.link)
            response.fences.push_back(fence);
    return response;
}

Result<kafka::AlterMirrorLinkResponse> apply_order(
    KafkaRoles& roles, const KafkaFacts& facts, const kafka::AlterMirrorLinkRequest& request
) {
    return RoleOrder(roles, facts, request).apply();
}

void seal_link(KafkaRoles& roles, KafkaRoles::Inbound& inbound) {
    const StoredLink& link = inbound.link;
    inbound.is_sealed = true;
    for (StoredFence& fence : roles.fences) {
        // A fence that has none of the link's topics belongs to topics that stay at the source.
        const auto is_opened = [&link](const MirrorLinkTopic& topic) {
            return lists_topic(link.topics, topic.source_topic);
        };
        if (std::erase_if(fence.topics, is_opened) == 0) continue;
        std::erase_if(fence.topics, [&link](const MirrorLinkTopic& topic) {
            return config::scope_covers(link.scope, topic.source_topic);
        });
    }
}

Status open_link(KafkaRoles& roles, KafkaRoles::Inbound& inbound) {
    return take_event(roles, inbound, {RoleEvent::kLogsReady});
}

}  // namespace sealane::client
