// The members of share groups, and their assignments.

#include "broker/groups/share/share_groups.hpp"
#include "common/base/text.hpp"

#include <algorithm>

namespace sealane::broker::groups {
namespace {

constexpr std::size_t kMostSubscribedTopics = 10'000;
constexpr std::size_t kMostSubscriptionBytes = 256U << 10U;

Status check_share_heartbeat(const ShareHeartbeatRequest& request) {
    const auto invalid = [](std::string why) {
        return fail(ErrorCode::kInvalidRequest, std::move(why));
    };
    if (request.group_id.empty() || request.member_id.empty())
        return invalid("GroupId and MemberId must not be empty.");
    if (request.rack_id && request.rack_id->empty()) return invalid("RackId must not be empty.");
    if (request.member_epoch < kLeavingEpoch) return invalid("MemberEpoch must be at least -1.");
    if (request.member_epoch == kJoiningEpoch && (!request.topics || request.topics->empty()))
        return invalid("A member that joins must send SubscribedTopicNames.");
    const auto is_long = [](const std::string& text) { return text.size() > kMostShareIdBytes; };
    if (is_long(request.group_id) || is_long(request.member_id) ||
        is_long(request.rack_id.value_or("")) ||
        (request.topics && std::ranges::any_of(*request.topics, is_long)))
        return invalid(concat("An ID or a name may have at most ", kMostShareIdBytes, " bytes."));
    if (request.topics && request.topics->size() > kMostSubscribedTopics)
        return invalid(
            concat("A member may subscribe to at most ", kMostSubscribedTopics, " topics.")
        );
    std::size_t bytes = 0;
    if (request.topics)
        for (const std::string& name : *request.topics) bytes += name.size();
    if (bytes > kMostSubscriptionBytes)
        return invalid(concat("A subscription may have at most ", kMostSubscriptionBytes, " bytes.")
        );
    return {};
}

// Returns whether the member's subscription has changed.
bool update_share_member(ShareMember& member, ShareHeartbeatRequest& request) {
    member.client_id = std::move(request.client_id);
    member.client_host = std::move(request.client_host);
    if (request.rack_id) member.rack_id = std::move(request.rack_id);
    if (!request.topics) return false;
    std::vector<std::string>& topics = *request.topics;
    std::ranges::sort(topics);
    topics.erase(std::ranges::unique(topics).begin(), topics.end());
    if (topics == member.topics) return false;
    member.topics = std::move(topics);
    return true;
}

}  // namespace

void ShareGroups::begin(Instant now) {
    for (auto& [id, group] : groups_) {
        if (!group.stored) continue;
        group.epoch = group.stored->epoch;
        if (!group.stored->has_members) continue;
        group.awaits_members_until =
            now + std::chrono::milliseconds(config_.timeouts_of(id).session_ms);
        next_wake_ = std::min(next_wake_, *group.awaits_members_until);
    }
}

ShareHeartbeatReply ShareGroups::heartbeat(
    Instant now, ShareHeartbeatRequest request, Records& out
) {
    const Result<Group*> found = group_of_member(request);
    if (!found && found.error().code() == ErrorCode::kGroupIdNotFound && request.may_have_moved) {
        // A new group would start at its latest records, and skip the jobs that wait.
        out.emplace_back(ShareGroupRecord{{request.group_id}, {{.may_lack_topics = true}}});
        return {ErrorCode::kUnknownMemberId, "A failover has lost the group. Join it again."};
    }
    if (!found) return {found.error().code(), found.error().detail()};
    Group& group = **found;
    const std::uint64_t stamp = request.catalog->stamp();
    if (request.member_epoch == kLeavingEpoch) {
        group.members.erase(request.member_id);
        (void)resolve_topics(group, *request.catalog);
        assign(group);
        persist(request.group_id, group, out);
        return {.member_epoch = kLeavingEpoch};
    }
    const MemberTimeouts timeouts = config_.timeouts_of(request.group_id);
    ShareMember& member = group.members[request.member_id];
    member.expires = now + std::chrono::milliseconds(timeouts.session_ms);
    next_wake_ = std::min(next_wake_, member.expires);
    group.awaits_members_until.reset();
    // A client sends its whole subscription again when it may have missed a response.
    const bool is_complete = request.topics.has_value();
    bool has_changed = update_share_member(member, request);
    if (has_changed || stamp != group.catalog_stamp)
        has_changed |= resolve_topics(group, *request.catalog);
    if (has_changed) assign(group);
    persist(request.group_id, group, out);
    ShareHeartbeatReply reply{
        .member_epoch = group.epoch, .heartbeat_interval_ms = timeouts.heartbeat_ms
    };
    if (is_complete || request.member_epoch != group.epoch) reply.assignment = member.assignment;
    return reply;
}

// Creates the group for a member that joins.
Result<ShareGroups::Group*> ShareGroups::group_of_member(const ShareHeartbeatRequest& request) {
    SEALANE_CHECK(check_share_heartbeat(request));
    const bool is_joining = request.member_epoch == kJoiningEpoch;
    if (!is_joining && !knows(request.group_id))
        return fail(
            ErrorCode::kGroupIdNotFound, concat("Share group ", request.group_id, " not found.")
        );
    Group& group = groups_[request.group_id];
    if (group.members.contains(request.member_id)) {
        if (request.member_epoch <= group.epoch) return &group;
        return fail(
            ErrorCode::kFencedMemberEpoch,
            "The member's epoch is above the group's. It must join again."
        );
    }
    if (!is_joining)
        return fail(
            ErrorCode::kUnknownMemberId,
            "The coordinator does not know the member. It must join again."
        );
    if (std::cmp_less(group.members.size(), config_.max_size)) return &group;
    return fail(
        ErrorCode::kGroupMaxSizeReached,
        concat("The share group has ", config_.max_size, " members, which is group.share.max.size.")
    );
}

// Returns whether the subscribed topics or their partitions have changed.
bool ShareGroups::resolve_topics(Group& group, const TopicCatalog& catalog) {
    Topics topics;
    for (const auto& [id, member] : group.members)
        for (const std::string& name : member.topics)
            if (const auto topic = catalog.find(name))
                topics[name] = {topic->id, topic->partitions};
    group.catalog_stamp = catalog.stamp();
    return std::exchange(group.subscribed, topics) != topics;
}

// Deals each topic's partitions to its subscribers in turn, until every partition has a member and
// every member has a partition.
void ShareGroups::assign(Group& group) {
    group.epoch = group.epoch <= 0 || group.epoch == INT32_MAX ? 1 : group.epoch + 1;
    std::map<std::string_view, std::vector<ShareMember*>> subscribers;
    for (auto& [id, member] : group.members) {
        member.assignment.clear();
        for (const std::string& name : member.topics) subscribers[name].push_back(&member);
    }
    std::erase_if(group.subscribed, [&](const auto& topic) {
        return !subscribers.contains(topic.first);
    });
    std::size_t turn = 0;  // continues from topic to topic, so that no member gets every remainder
    for (const auto& [name, topic] : group.subscribed) {
        const std::vector<ShareMember*>& members = subscribers.at(name);
        const auto partitions = static_cast<std::size_t>(topic.second);
        for (std::size_t i = 0; partitions > 0 && i < std::max(partitions, members.size()); ++i)
            members[turn++ % members.size()]->assignment.insert(
                {topic.first, PartitionId(static_cast<std::int32_t>(i % partitions))}
            );
    }
}

// It compares with what is stored, so the next heartbeat repeats a write that has failed.
void ShareGroups::persist(const std::string& group_id, const Group& group, Records& out) {
    kafka::ShareGroupValue value = group.stored.value_or(kafka::ShareGroupValue{});
    value.epoch = group.epoch;
    value.has_members = group.is_in_use();
    for (const auto& [name, topic] : group.subscribed)
        add_topic(value, {name, topic.first, value.may_lack_topics ? 0 : topic.second});
    if (!group.subscribed.empty()) value.may_lack_topics = false;
    if (value != group.stored) out.emplace_back(ShareGroupRecord{{group_id}, std::move(value)});
}

void ShareGroups::tick(Instant now, Records& out) {
    if (now < next_wake_) return;
    next_wake_ = Instant::never();
    for (auto& [id, group] : groups_) {
        const std::size_t expired = std::erase_if(group.members, [now](const auto& member) {
            return member.second.expires <= now;
        });
        const bool stops_waiting = group.awaits_members_until.value_or(Instant::never()) <= now;
        if (stops_waiting) group.awaits_members_until.reset();
        if (expired > 0) assign(group);
        if (expired > 0 || stops_waiting) persist(id, group, out);
        next_wake_ = std::min(next_wake_, group.awaits_members_until.value_or(Instant::never()));
        for (const auto& [member_id, member] : group.members)
            next_wake_ = std::min(next_wake_, member.expires);
    }
}

std::optional<DescribedShareGroup> ShareGroups::describe(const std::string& group_id) const {
    const Group* const group = find(group_id);
    if (group == nullptr) return std::nullopt;
    return DescribedShareGroup{group->state(), group->epoch, group->members};
}

std::vector<ShareGroups::Listed> ShareGroups::list() const {
    std::vector<Listed> all;
    all.reserve(groups_.size());
    for (const auto& [id, group] : groups_)
        all.push_back({id, group.state(), group.members.size()});
    return all;
}

std::size_t ShareGroups::members_of(const std::string& group_id) const {
    const Group* const group = find(group_id);
    return group == nullptr ? 0 : group->members.size();
}

}  // namespace sealane::broker::groups
