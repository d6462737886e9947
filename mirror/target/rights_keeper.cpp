#include "mirror/target/rights_keeper.hpp"

#include "common/client/access_rights.hpp"
#include "common/link/kafka_fence.hpp"

namespace sealane::mirror {

using identity::ResourceType;
using runtime::Task;

namespace {
constexpr Duration kCompareRightsEvery = 10s;
constexpr Duration kRetryRightsAfter = 500ms;

// A target that refuses the ACLs must not hold up a switchover for ever.
bool refuses_acls(ErrorCode code) {
    return code == ErrorCode::kSecurityDisabled || code == ErrorCode::kClusterAuthorizationFailed ||
           code == ErrorCode::kTopicAuthorizationFailed || code == ErrorCode::kInvalidRequest ||
           code == ErrorCode::kPolicyViolation || code == ErrorCode::kUnsupportedVersion;
}
// The applications of a wave keep their permissions here when these are revoked at the source.
void spare_moved_topics(
    const std::set<std::string>& moved, std::set<AclEntry>& owned, std::set<AclEntry>& wanted
) {
    const auto is_of_moved = [&moved](const AclEntry& entry) {
        return entry.resource_type == ResourceType::kTopic &&
               entry.pattern_type == identity::PatternType::kLiteral &&
               moved.contains(entry.resource_name);
    };
    std::erase_if(owned, is_of_moved);
    std::erase_if(wanted, is_of_moved);
}

std::vector<AclEntry> unreplaced_allows(const RightsPlan& plan) {
    std::set<std::string_view> waiting;
    for (const AclEntry& entry : plan.add_allow) waiting.insert(entry.principal);
    std::vector<AclEntry> revoked;
    for (const AclEntry& entry : plan.remove_allow)
        if (!waiting.contains(entry.principal)) revoked.push_back(entry);
    return revoked;
}

}  // namespace

RightsKeeper::RightsKeeper(LinkBoard& board)
    : board_(board),
      log_(board.world().log("mirror.rights")),
      notebook_(board.context.cluster, board.context.half.link),
      topics_(board.context.half.topics_include, board.context.half.topics_exclude),
      groups_(board.context.half.groups_include, board.context.half.groups_exclude) {}

void RightsKeeper::on_rights(Rights told) {
    told_ = std::move(told);
    fresh_ = true;
    board_.tell();
}

AclReach RightsKeeper::reach() const {
    if (!board_.running()) return AclReach::kNone;
    return board_.context.half.kind == LinkKind::kReplica ? board_.direction.acls : AclReach::kAll;
}

// A new topic may need the entries that a prefixed ACL stands for.
bool RightsKeeper::has_news() const {
    return fresh_ || reach() != reach_ || board_.topics.size() != topic_count_;
}

Task<void> RightsKeeper::loop(
    std::function<std::vector<std::string>()> groups, runtime::TaskGroup& tasks
) {
    while (!tasks.stopping()) {
        Instant next = board_.world().now() + kCompareRightsEvery;
        fresh_ = false;
        retries_ = false;
        reach_ = reach();
        topic_count_ = board_.topics.size();
        // What cannot be read at the source stays at the target as it was.
        if (told_ && told_->trouble.empty() && reach_ != AclReach::kNone) {
            following_ = true;
            const Status done = co_await follow(groups());
            following_ = false;
            trouble_ = done ? "" : done.error().to_string();
            failure_.note(done, board_.world().now());
            retries_ = !done && !refuses_acls(done.error().code());
            if (retries_) next = board_.world().now() + kRetryRightsAfter;
        }
        board_.flow.notify_all();  // a switchover may wait for this round
        while (!tasks.stopping() && !has_news() && board_.world().now() < next)
            co_await board_.changed.wait_until(next);
    }
}

Task<Status> RightsKeeper::follow(std::vector<std::string> groups) {
    const HalfConfig& half = board_.context.half;
    const RightsRules rules{
        half.kind, half.target_topic, half.group_prefix, half.acl_principals, half.renames
    };
    TakenNames names{topics_, groups_, {}, std::move(groups)};
    names.whole_topic_prefixes = told_->whole_topic_prefixes;
    names.whole_group_prefixes = told_->whole_group_prefixes;
    for (const auto& [name, topic] : board_.topics) names.carried_topics.push_back(name);
    const Instant deadline = board_.world().now() + kPatience;
    client::ClusterClient& cluster = board_.context.cluster;
    SEALANE_CO_TRY(const auto there, co_await client::read_acls_without_fence(cluster, deadline));
    SEALANE_CO_CHECK(co_await notebook_.read(deadline));
    std::set<AclEntry> owned;
    for (const kafka::LinkRight& right : notebook_.notes().rights) owned.insert(entry_of(right));
    add_names_of(owned, rules, names);
    std::set<AclEntry> wanted = rights_at_target(told_->entries, rules, names);
    if (reach_ == AclReach::kPinnedTopics) {
        const auto is_foreign = [this](const AclEntry& entry) {
            return entry.resource_type != ResourceType::kTopic ||
                   !board_.topics.contains(entry.resource_name);
        };
        // No prefix is added, because it covers other topics too. One that was revoked is removed.
        std::erase_if(owned, [&](const AclEntry& entry) {
            const bool is_prefixed = entry.pattern_type == identity::PatternType::kPrefixed;
            return is_prefixed && entry.resource_type == ResourceType::kTopic
                       ? wanted.contains(entry)
                       : is_foreign(entry);
        });
        names.whole_topic_prefixes.clear();
        wanted = rights_at_target(told_->entries, rules, names);
        std::erase_if(wanted, is_foreign);
    }
    if (board_.target_was_primary()) {
        std::set<AclEntry> staying = there;
        for (const AclEntry& entry : owned)
            if (!wanted.contains(entry)) staying.erase(entry);
        drop_implied(staying, wanted);
    }
    spare_moved_topics(board_.moved, owned, wanted);
    RightsPlan plan = plan_rights(wanted, there, owned);
    // The link may have adopted the ACLs that the mirror itself needs at the target.
    std::erase_if(plan.remove_allow, [&half](const AclEntry& entry) {
        return entry.principal == half.fence_principal;
    });
    if (!plan.empty()) SEALANE_CO_CHECK(co_await carry_out(std::move(plan), deadline));
    carried_ = wanted.size();
    co_return Status{};
}

// Noted first: what is set and not noted could never be taken back.
Task<Status> RightsKeeper::carry_out(RightsPlan plan, Instant deadline) {
    client::ClusterClient& cluster = board_.context.cluster;
    log_.info(
        "ACLs replicated",
        {{"link", board_.context.half.link},
         {"added", plan.add_deny.size() + plan.add_allow.size()},
         {"removed", plan.remove_deny.size() + plan.remove_allow.size()}}
    );
    SEALANE_CO_CHECK(co_await note(std::move(plan.own), true, deadline));
    // Reading and writing the notes can take seconds, in which the target may have taken over.
    if (!board_.running()) co_return Status{};
    const bool is_kafka = board_.context.half.into_kafka;
    if (is_kafka)
        SEALANE_CO_CHECK(co_await client::keep_beyond_fence(cluster, plan.add_deny, deadline));
    Status added = co_await client::add_acls(cluster, std::move(plan.add_deny), deadline);
    // Clients keep their access while a prefixed entry replaces literal ones.
    if (added) added = co_await client::add_acls(cluster, plan.add_allow, deadline);
    // An entry that the target refuses must not keep revoked permissions alive.
    if (!added && added.error().code() == ErrorCode::kInvalidRequest)
        SEALANE_CO_CHECK(co_await client::remove_acls(cluster, unreplaced_allows(plan), deadline));
    if (!added) co_return added;
    SEALANE_CO_CHECK(co_await client::remove_acls(cluster, std::move(plan.remove_allow), deadline));
    SEALANE_CO_CHECK(co_await client::remove_acls(cluster, std::move(plan.remove_deny), deadline));
    if (is_kafka) SEALANE_CO_CHECK(co_await client::apply_fence(cluster, deadline));
    co_return co_await note(std::move(plan.disown), false, deadline);
}

Task<Status> RightsKeeper::note(std::vector<AclEntry> entries, bool own, Instant deadline) {
    if (entries.empty()) co_return Status{};
    std::vector<kafka::Record> notes;
    for (const AclEntry& entry : entries) {
        SEALANE_CO_TRY(auto one, kafka::note_of(right_of(entry), own, board_.world().wall()));
        notes.push_back(std::move(one));
    }
    co_return co_await notebook_.write(std::move(notes), deadline);
}

RightsStatus RightsKeeper::status() const {
    RightsStatus status;
    status.follow = board_.context.half.acls;
    status.carried = carried_;
    status.trouble = trouble_;
    if (reach_ != AclReach::kNone) status.failure = failure_;
    if (told_ && !told_->trouble.empty())
        status.trouble = "the source's cannot be read: " + told_->trouble;
    return status;
}

}  // namespace sealane::mirror
