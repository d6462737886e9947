#include "broker/failover/roles.hpp"

#include "common/config/pair_logs.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

// Whether another cluster has taken topics of the link over since it was promoted.
bool has_fenced_topic(const Image& image, const LinkState& link) {
    const FenceTable fences = FenceTable::of(image);
    return std::ranges::any_of(link.topics, [&](const kafka::MirrorLinkTopic& bound) {
        const auto topic = image.topic(bound.target_topic);
        const std::string* const by = topic == nullptr ? nullptr : fences.link_over(topic->id);
        return by != nullptr && !(fences.fences().at(*by).is_far && belongs_to_pair(link));
    });
}

}  // namespace

failover::Role role_of(const Image& image, const LinkState& link) {
    using enum failover::Role::Kind;
    const AuthorityEpoch epoch{link.authority_epoch};
    if (kafka::follows_source(link.state))
        return {link.switching_over ? kCatchingUp : kStandby, epoch};
    if (link.rejoining) return {kRejoining, epoch};
    if (link.state == kafka::kLinkPromoting)
        return {epoch.target_writes() ? kTakingOver : kDetaching, epoch};
    if (has_fenced_topic(image, link)) return {kFenced, epoch};
    return {epoch.target_writes() ? kPrimary : kDetached, epoch};
}

failover::Role role_of(const Fence& fence) {
    using enum failover::Role::Kind;
    const AuthorityEpoch epoch{fence.authority_epoch};
    if (epoch.source_writes()) return {kPrimary, epoch};
    return {fence.planned && !fence.moved ? kHandingOver : kFenced, epoch};
}

LinkState with_role(LinkState link, failover::Role role) {
    using enum failover::Role::Kind;
    SEALANE_ASSERT(role.kind != kHandingOver && role.epoch.value >= link.authority_epoch);
    const std::int8_t before = link.state;
    if (role.kind == kStandby || role.kind == kCatchingUp) {
        if (!kafka::follows_source(before)) link.state = kafka::kLinkRunning;
    } else if (role.kind == kTakingOver || role.kind == kDetaching || role.kind == kRejoining) {
        link.state = kafka::kLinkPromoting;
    } else {
        link.state = kafka::kLinkPromoted;
    }
    // A new link epoch makes the mirror look at the link and its topics again.
    const bool loses_authority =
        role.epoch.value > link.authority_epoch && (role.kind == kStandby || role.kind == kFenced);
    if (link.state != before || loses_authority) ++link.epoch;
    link.authority_epoch = role.epoch.value;
    link.switching_over = role.kind == kCatchingUp;
    link.rejoining = role.kind == kRejoining;
    return link;
}

bool belongs_to_pair(const LinkState& link) {
    return !link.released && std::ranges::any_of(link.scope.patterns, [](const auto& patterns) {
        return std::ranges::any_of(patterns.include, config::is_pair_log);
    });
}

}  // namespace sealane::broker
