#include "common/backup/restore_target.hpp"

#include "common/base/text.hpp"
#include "common/client/access_rights.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/pair_logs.hpp"
#include "common/config/scalar.hpp"
#include "common/kafka/messages/pair.hpp"
#include "common/runtime/at_once.hpp"

#include <algorithm>

namespace sealane::backup {

using client::ClusterClient;
using runtime::Task;

namespace {

using ReportedLink = kafka::MirrorLinksResponse::Link;
using Setting = std::pair<std::string, std::string>;

// A standby refuses to create the topics of its primary, but would create them for the restore's
// link. So it is asked before that link exists.
Task<Status> check_creation_allowed(
    ClusterClient& target, std::set<std::string> topics, Instant deadline
) {
    kafka::CreateTopicsRequest request;
    request.validate_only = true;
    for (const std::string& name : topics) {
        auto& topic = request.topics.emplace_back();
        topic.name = name;
        topic.num_partitions = 1;
        topic.replication_factor = 1;
    }
    const auto judge = [](const kafka::CreateTopicsResponse& response) -> Status {
        for (const auto& topic : response.topics)
            if (topic.error_code != ErrorCode::kNone &&
                topic.error_code != ErrorCode::kTopicAlreadyExists)
                return fail(topic.error_code, topic.name + ": " + topic.error_message.value_or(""));
        return {};
    };
    if (!request.topics.empty())
        SEALANE_CO_CHECK(
            co_await client::ask_controller(target, std::move(request), judge, deadline)
        );
    co_return Status{};
}

// `owners` are the links that have pinned the name.
Status check_name_is_free(
    const std::string& topic,
    bool has_records,
    bool can_replace,
    const std::vector<const ReportedLink*>& owners
) {
    std::string advice = "; choose another name with --as='{topic}.restored'";
    std::string pauses;
    const ReportedLink* replica = nullptr;
    for (const ReportedLink* const link : owners) {
        if (link->name.starts_with(kRestoreLinkPrefix))
            return fail(
                ErrorCode::kTopicAlreadyExists,
                topic +
                    " belongs to an unfinished restore of another point, other topics or other "
                    "gaps; "
                    "rerun that one with its --time, or discard it with --abort"
            );
        if (link->kind == kafka::kReplicaLink) replica = link;
        if (link->kind == kafka::kAggregateLink && link->state != kafka::kLinkPaused)
            pauses += concat("\n  sealane link pause '", link->name, "'");
    }
    if (replica != nullptr) advice += ", or restore into the primary if this cluster is a standby";
    if (replica == nullptr && !pauses.empty())
        advice += concat(
            ".\nTo restore it in its place, ",
            has_records ? "delete it after you have paused" : "first pause",
            " the aggregate links that fill it:",
            pauses
        );
    if (can_replace && replica == nullptr && pauses.empty())
        advice += ", or add --replace to set the existing topic and its records aside";
    if (has_records)
        return fail(
            ErrorCode::kTopicAlreadyExists,
            topic + " exists, and a restore overwrites nothing" + advice
        );
    if (replica == nullptr && pauses.empty()) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        concat(
            topic,
            " cannot be restored, because ",
            replica != nullptr ? "the link " + replica->name + " still owns that name"
                               : "a running link fills it",
            advice
        )
    );
}

Task<Result<std::set<identity::AclEntry>>> acls_to_add(
    ClusterClient& target, const RestorePlan& plan, Instant deadline
) {
    std::set<identity::AclEntry> missing = plan.acls;
    if (missing.empty()) co_return missing;
    const auto present = co_await client::read_acls(target, identity::ResourceType::kAny, deadline);
    if (!present && present.error().code() == ErrorCode::kSecurityDisabled)
        co_return fail(
            ErrorCode::kSecurityDisabled,
            "the point has ACLs, but the cluster enforces none; to restore without them, add "
            "--skip-acls"
        );
    if (!present) co_return fail(present.error());
    for (const identity::AclEntry& acl : *present) missing.erase(acl);
    co_return missing;
}

Task<Status> check_is_complete(
    ClusterClient& target, std::string topic, bool can_replace, Instant deadline
) {
    SEALANE_CO_TRY(const auto marked, co_await incomplete_topics(target, {topic}, deadline));
    if (marked.empty()) co_return Status{};
    co_return fail(
        ErrorCode::kTopicAlreadyExists,
        topic +
            " is left from an unfinished restore that this command cannot resume, as after a "
            "switchover or failover; to restore it from the beginning, " +
            (can_replace ? "add --replace" : "first run this command with --abort")
    );
}

// Those of the plan's groups whose pair has the target as its primary.
Task<Result<std::set<std::string>>> groups_of_served_pairs(
    ClusterClient& target, const RestorePlan& plan, Instant deadline
) {
    std::map<std::string, std::set<std::string>> by_log;
    for (const SavedGroup& group : plan.groups)
        if (const auto key = config::PairKey::parse(group.name);
            key && target.metadata().topic(config::pair_groups_log(key->pair)) != nullptr)
            by_log[config::pair_groups_log(key->pair)].insert(group.name);
    std::set<std::string> served;
    if (by_log.empty()) co_return served;
    const auto roles = co_await target.send_any(kafka::MirrorLinksRequest{}, deadline);
    if (!roles && roles.error().code() == ErrorCode::kUnsupportedVersion) co_return served;
    SEALANE_CO_CHECK(roles);
    for (const ReportedLink& link : roles->links)
        if (!kafka::has_opened(link.state))
            for (const kafka::MirrorLinkTopic& pin : link.topics) by_log.erase(pin.target_topic);
    for (const auto& fence : roles->fences)
        for (const kafka::MirrorLinkTopic& fenced : fence.topics) by_log.erase(fenced.source_topic);
    for (auto& [log, groups] : by_log) {
        // The logs do not cross a far link, so they show no role on it.
        const auto pair = co_await target.send_any(
            kafka::DescribePairRequest{std::string(config::pair_of_log(log))}, deadline
        );
        if (!pair && pair.error().code() != ErrorCode::kUnsupportedVersion)
            co_return fail(pair.error());
        if (!pair || pair->far.turn < 0 || pair->far.route == kafka::kPairServes)
            served.merge(groups);
    }
    co_return served;
}

// A group that cannot be read is left out, because it must not prevent the restore.
Task<std::vector<std::string>> groups_losing_offsets(
    ClusterClient& target,
    const RestoreTarget& found,
    std::set<std::string> existing,
    Instant deadline
) {
    std::set<std::pair<std::string, std::string>> restored;  // group and topic
    for (const SavedGroup& group : found.groups)
        for (const SavedOffset& offset : group.offsets) restored.emplace(group.name, offset.topic);
    std::set<std::string> losing;
    const auto check = [&](std::string group) -> Task<void> {
        const auto offsets =
            co_await client::fetch_committed(target, group, std::nullopt, deadline);
        if (!offsets) co_return;
        for (const auto& [id, committed] : *offsets)
            if (found.replaced.contains(id.topic) && !restored.contains({group, id.topic}))
                losing.insert(group);
    };
    co_await runtime::for_each_at_once<std::string>(
        target.world(), {existing.begin(), existing.end()}, check
    );
    co_return std::vector(losing.begin(), losing.end());
}

Task<Result<RestoreTarget>> check_topic_names(
    ClusterClient& target,
    const RestorePlan& plan,
    const std::set<std::string>& to_pause,
    Instant deadline
) {
    const bool has_link = !plan.choice.has_new_offsets;
    std::vector<ReportedLink> links;
    std::set<std::string> resumed_topics;
    if (has_link) {
        SEALANE_CO_TRY(links, co_await links_of_target(target, deadline));
        for (ReportedLink& link : links)
            if (to_pause.contains(link.name)) link.state = kafka::kLinkPaused;
    } else {
        SEALANE_CO_TRY(const auto marked, co_await topics_marked_by(target, plan.link, deadline));
        for (const auto& [name, producer] : marked) resumed_topics.insert(name);
    }
    SEALANE_CO_CHECK(co_await target.refresh_all(deadline));
    std::map<std::string, std::vector<const ReportedLink*>> filled_by;
    RestoreTarget found;
    found.is_resumed = !resumed_topics.empty();
    for (const ReportedLink& link : links) {
        found.is_resumed = found.is_resumed || link.name == plan.link;
        for (const kafka::MirrorLinkTopic& pin : link.topics) {
            if (link.name == plan.link)
                resumed_topics.insert(pin.target_topic);
            else if (!kafka::has_opened(link.state))
                filled_by[pin.target_topic].push_back(&link);
        }
    }
    std::set<std::string> new_topics;
    for (const PlannedTopic& topic : plan.topics)
        if (!resumed_topics.contains(topic.name)) new_topics.insert(topic.name);
    SEALANE_CO_TRY(found.replaced, co_await existing_topics(target, new_topics, deadline));
    for (const PlannedTopic& topic : plan.topics) {
        if (!new_topics.contains(topic.name)) continue;
        const auto existing = found.replaced.find(topic.name);
        const bool has_records = existing != found.replaced.end() && existing->second > 0 &&
                                 !(has_link && plan.choice.replaces_topics);
        if (has_records && filled_by[topic.name].empty())
            SEALANE_CO_CHECK(co_await check_is_complete(target, topic.name, has_link, deadline));
        SEALANE_CO_CHECK(
            check_name_is_free(topic.name, has_records, has_link, filled_by[topic.name])
        );
        const client::TopicInfo* const info = target.metadata().topic(topic.name);
        if (!has_link && info != nullptr && info->partitions.size() > topic.saved.partitions.size())
            co_return fail(
                ErrorCode::kTopicAlreadyExists,
                topic.name +
                    " exists with more partitions than the backup has; delete it, or use --as"
            );
    }
    for (ReportedLink link : links) {
        std::erase_if(link.topics, [&new_topics](const kafka::MirrorLinkTopic& pin) {
            return !new_topics.contains(pin.target_topic);
        });
        if (link.state == kafka::kLinkPaused && !link.topics.empty())
            found.aggregates.push_back(std::move(link));
    }
    SEALANE_CO_CHECK(co_await check_creation_allowed(target, std::move(new_topics), deadline));
    co_return found;
}

struct TargetSettings {
    std::map<std::string, std::string> defaults;
    std::set<Setting> refused;
};

// Has the target validate, but not create, one topic without settings and one for each setting.
Task<Result<TargetSettings>> try_settings(
    ClusterClient& target, const RestorePlan& plan, Instant deadline
) {
    std::set<Setting> settings{{}};
    for (const PlannedTopic& topic : plan.topics)
        for (const auto& setting : settings_at(target, topic)) settings.insert(setting);
    kafka::CreateTopicsRequest request;
    request.validate_only = true;
    std::map<std::string, Setting> tried;  // by topic
    for (const Setting& setting : settings) {
        auto& topic = request.topics.emplace_back();
        topic.name = concat("sealane-restore-check-", tried.size());
        topic.num_partitions = 1;
        topic.replication_factor = static_cast<std::int16_t>(target.metadata().broker_ids().size());
        if (!setting.first.empty()) topic.configs.push_back({setting.first, setting.second});
        tried[topic.name] = setting;
    }
    const auto take_any = [](const kafka::CreateTopicsResponse&) { return Status{}; };
    SEALANE_CO_TRY(
        const auto response,
        co_await client::ask_controller(target, std::move(request), take_any, deadline)
    );
    TargetSettings found;
    for (const auto& topic : response.topics) {
        const Setting& setting = tried[topic.name];
        if (topic.error_code == ErrorCode::kInvalidConfig) found.refused.insert(setting);
        if (!setting.first.empty() || !topic.configs) continue;
        for (const auto& one : *topic.configs) found.defaults[one.name] = one.value.value_or("");
    }
    co_return found;
}

}  // namespace

Task<Result<RestoreTarget>> check_restore_target(
    ClusterClient& target, const RestorePlan& plan, Instant deadline, std::set<std::string> to_pause
) {
    SEALANE_CO_TRY(
        RestoreTarget found, co_await check_topic_names(target, plan, to_pause, deadline)
    );
    SEALANE_CO_TRY(found.missing_acls, co_await acls_to_add(target, plan, deadline));
    const bool replaces = plan.choice.replaces_topics && !found.replaced.empty();
    if (plan.groups.empty() && !replaces) co_return found;
    SEALANE_CO_TRY(const auto groups, co_await client::Admin(target).list_groups(deadline));
    std::set<std::string> existing;
    std::set<std::string> active;
    for (const auto& group : groups) {
        existing.insert(group.group_id);
        if (group.group_state != "Empty" && group.group_state != "Dead")
            active.insert(group.group_id);
    }
    SEALANE_CO_TRY(auto served, co_await groups_of_served_pairs(target, plan, deadline));
    served.insert(existing.begin(), existing.end());
    found.groups = groups_for_target(plan.groups, served);
    if (replaces)
        found.groups_losing_offsets = co_await groups_losing_offsets(
            target, found, std::move(existing), std::min(deadline, target.world().now() + 10s)
        );
    for (const SavedGroup& group : found.groups) {
        if (!active.contains(group.name) || group.offsets.empty()) continue;
        found.active_groups.push_back(group.name);
        for (const SavedOffset& offset : group.offsets)
            if (const auto old = found.replaced.find(offset.topic);
                old != found.replaced.end() && old->second > 0)
                co_return fail(
                    ErrorCode::kNonEmptyGroup,
                    concat(
                        "group ",
                        group.name,
                        " has members, so replacing ",
                        offset.topic,
                        " would delete its offsets without setting the point's. Nothing was "
                        "changed. Stop its consumers and rerun the command, or add --skip-groups "
                        "to let every group start at its auto.offset.reset"
                    )
                );
    }
    co_return found;
}

Task<Result<std::vector<ReportedLink>>> links_of_target(ClusterClient& target, Instant deadline) {
    const auto judge = [](const kafka::MirrorLinksResponse& response) -> Status {
        if (response.error_code == ErrorCode::kNone) return {};
        return fail(response.error_code, "list links");
    };
    auto response =
        co_await client::ask_anyone(target, kafka::MirrorLinksRequest{}, judge, deadline);
    if (response) co_return std::move(response->links);
    if (response.error().code() != ErrorCode::kUnsupportedVersion) co_return fail(response.error());
    co_return fail(
        ErrorCode::kUnsupportedVersion,
        "to keep the offsets, the target must be a Sealane cluster, and you must be one of its "
        "super.users; for a "
        "listener without authentication, set super.users: [\"User:ANONYMOUS\"] in its brokers. To "
        "restore into a pair, use --pair instead of its listener. To restore into Apache Kafka, "
        "add --new-offsets"
    );
}

Task<Result<std::map<std::string, ProducerId>>> topics_marked_by(
    ClusterClient& target, std::string group, Instant deadline
) {
    SEALANE_CO_TRY(
        const auto marks, co_await client::fetch_committed(target, group, std::nullopt, deadline)
    );
    std::map<std::string, ProducerId> topics;
    if (!marks.empty()) SEALANE_CO_CHECK(co_await target.refresh_all(deadline));
    for (const auto& [id, mark] : marks) {
        const client::TopicInfo* const topic = target.metadata().topic(id.topic);
        if (topic == nullptr) continue;
        const std::string prefix =
            restore_claim_prefix(group, target.metadata().cluster_id(), topic->id);
        if (!mark.metadata.starts_with(prefix)) continue;
        if (const auto producer = config::parse_int(mark.metadata.substr(prefix.size())))
            topics[id.topic] = ProducerId(*producer);
    }
    co_return topics;
}

Task<Result<std::set<std::string>>> incomplete_topics(
    ClusterClient& target, std::vector<std::string> names, Instant deadline
) {
    const std::string key(kafka::kUnfinishedRestore);
    SEALANE_CO_TRY(
        auto all, co_await client::read_topic_settings(target, std::move(names), {key}, deadline)
    );
    std::set<std::string> marked;
    for (auto& [name, settings] : all)
        if (settings.contains(key) && settings[key].value != kafka::kNoRestore) marked.insert(name);
    co_return marked;
}

Task<Result<std::map<std::string, std::int64_t>>> existing_topics(
    ClusterClient& target, std::set<std::string> names, Instant deadline
) {
    std::map<std::string, std::int64_t> existing;
    if (names.empty()) co_return existing;
    SEALANE_CO_CHECK(co_await target.refresh_all(deadline));
    std::map<TopicPartition, client::StartAt> asked;
    for (const std::string& name : names)
        if (const client::TopicInfo* const topic = target.metadata().topic(name))
            for (const client::PartitionInfo& partition : topic->partitions)
                asked[{name, partition.id}] = client::StartAt::latest();
    for (const auto& [id, end] : co_await client::list_offsets(target, asked, false, deadline)) {
        if (!end && end.error().code() == ErrorCode::kLeaderNotAvailable)
            co_return fail(
                end.error().code(),
                "the existing " + id.to_string() +
                    " has no leader, so its topic cannot be replaced. Start "
                    "its broker, or restore with --as='{topic}.restored'. If that broker is gone, "
                    "you can also "
                    "save the records of the other partitions, and delete the topic"
            );
        SEALANE_CO_CHECK(end);
        existing[id.topic] += end->offset.value;
    }
    co_return existing;
}

std::int16_t replicas_at(ClusterClient& target, const PlannedTopic& topic) {
    const auto brokers = std::ssize(target.metadata().broker_ids());
    return static_cast<std::int16_t>(std::min<std::int64_t>(topic.saved.replication_factor, brokers)
    );
}

std::map<std::string, std::string> settings_at(ClusterClient& target, const PlannedTopic& topic) {
    std::map<std::string, std::string> settings = topic.settings;
    const std::int16_t replicas = replicas_at(target, topic);
    if (const auto least = settings.find("min.insync.replicas");
        least != settings.end() && config::parse_int(least->second).value_or(0) > replicas)
        least->second = std::to_string(replicas);
    return settings;
}

Task<Result<RestoreDifferences>> restore_differences(
    ClusterClient& target, const RestorePlan& plan, Instant deadline
) {
    SEALANE_CO_TRY(const TargetSettings known, co_await try_settings(target, plan, deadline));
    RestoreDifferences differences;
    for (const PlannedTopic& topic : plan.topics) {
        const auto add = [&](const std::string& text) { differences[text].push_back(topic.name); };
        std::int64_t replicas = replicas_at(target, topic);
        if (plan.choice.has_new_offsets) {
            add("offsets count from 0, aborted records are left out, and batches are compressed "
                "with lz4");
            if (const auto* const reused =
                    target.metadata().partition({topic.name, PartitionId(0)}))
                replicas = std::ssize(reused->replicas);
        }
        if (topic.name == topic.saved.name &&
            target.metadata().cluster_id() == plan.generation.source_cluster_id)
            add("the topic ID is new, so a link outside a pair that replicated the old topic needs "
                "`sealane link renew`");
        if (replicas != topic.saved.replication_factor)
            add(concat(
                "the replication factor is ",
                replicas,
                " instead of ",
                topic.saved.replication_factor
            ));
        std::map<std::string, std::string> settings = settings_at(target, topic);
        settings.insert(known.defaults.begin(), known.defaults.end());
        for (const SavedSetting& saved : topic.saved.settings) {
            const auto now = settings.find(saved.name);
            if (now == settings.end()) continue;
            if (known.refused.contains(*now))
                add(concat("the cluster refuses ", saved.name, "=", saved.value));
            else if (now->second != saved.value)
                add(concat(saved.name, " is ", now->second, " instead of ", saved.value));
        }
    }
    co_return differences;
}

}  // namespace sealane::backup
