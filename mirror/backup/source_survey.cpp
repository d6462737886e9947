#include "mirror/backup/source_survey.hpp"

#include "common/backup/pair_epoch.hpp"
#include "common/backup/restore_plan.hpp"
#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/client/access_rights.hpp"
#include "common/client/committed_answer.hpp"
#include "common/client/committed_offsets.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/group_admin.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "common/kafka/messages/transaction_admin.hpp"
#include "common/link/far_role.hpp"
#include "common/link/pair_of_clusters.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kSurveyTimeout = 10s;
constexpr std::int16_t kOffsetFetchOfManyGroups = 8;
// Apache Kafka 3 applies a transaction's offsets in the background, after the commit has completed.
constexpr Duration kOffsetsAppliedWithin = 1s;

// They decide which records a topic keeps or accepts, so they are saved even if the topic takes
// them from its cluster.
constexpr auto kInheritedSettingsSaved = std::to_array<std::string_view>(
    {"cleanup.policy",
     "delete.retention.ms",
     "max.message.bytes",
     "message.timestamp.type",
     "min.compaction.lag.ms",
     "retention.bytes",
     "retention.ms"}
);

bool is_group_log(std::string_view topic) {
    return topic == "__consumer_offsets" ||
           (config::is_pair_log(topic) && topic.ends_with(config::kPairGroupsSuffix));
}

bool is_coordinator_log(std::string_view topic) {
    return topic == "__consumer_offsets" || topic == "__transaction_state" ||
           config::is_pair_log(topic);
}

std::unexpected<Error> commit_in_progress() {
    return fail(ErrorCode::kConcurrentTransactions, "a transaction was being committed");
}

std::unexpected<Error> offsets_in_transaction(const std::string& group) {
    return fail(
        ErrorCode::kConcurrentTransactions, "group " + group + " had offsets in a transaction"
    );
}

backup::SavedGroup group_among(
    const std::map<std::string, backup::SavedGroup>& groups, const std::string& name
) {
    const auto found = groups.find(name);
    return found == groups.end() ? backup::SavedGroup{} : found->second;
}

// A far standby keeps the pair's groups under their plain names until they join there. A near
// cluster has them as the pair's, and would not adopt the restored offsets of a plain group.
void add_groups_of_pair(
    const std::string& pair, std::map<std::string, backup::SavedGroup>& groups
) {
    std::map<std::string, backup::SavedGroup> adopted;
    for (const auto& [name, group] : groups) {
        if (config::PairKey::parse(name) || is_restore_group(name) || group.offsets.empty())
            continue;
        const std::string qualified = config::PairKey{pair, name}.qualified();
        adopted[qualified] = {qualified, group.offsets, group.type};
    }
    groups.merge(adopted);
}

std::unexpected<Error> roles_have_changed() {
    return fail(ErrorCode::kFencedLeaderEpoch, "a link changed while a point was taken");
}

bool has_same_leaders(
    const kafka::MetadataResponse::MetadataResponseTopic& now, const client::TopicInfo& before
) {
    if (now.topic_id != before.id || now.partitions.size() != before.partitions.size())
        return false;
    return std::ranges::all_of(now.partitions, [&before](const auto& partition) {
        const auto index = static_cast<std::size_t>(partition.partition_index.value);
        return index < before.partitions.size() &&
               before.partitions[index].leader_epoch == partition.leader_epoch &&
               before.partitions[index].leader == partition.leader_id;
    });
}

}  // namespace

BackupSource::BackupSource(client::ClusterClient& cluster, const BackupConfig& config)
    : cluster_(cluster),
      topics_(config.topics_include, config.topics_exclude),
      groups_(config.groups_include, config.groups_exclude),
      with_acls_(config.acls),
      is_of_pair_(config.is_of_pair()),
      pair_links_(config.pair_links),
      is_first_of_pair_(config.is_first_of_pair),
      far_link_(config.far_link),
      far_pair_(config.far_pair) {}

Instant BackupSource::soon() const {
    return cluster_.world().now() + kSurveyTimeout;
}

bool BackupSource::takes(const std::string& topic) const {
    return (topic.starts_with(config::kBackupDrillPrefix) &&
            !topic.starts_with(config::kBackupSamplePrefix)) ||
           (!topic.starts_with("__") && topics_.takes(topic));
}

Task<Result<SourceSurvey>> BackupSource::survey() {
    SEALANE_CO_CHECK(co_await cluster_.refresh_all(soon()));
    SourceSurvey found;
    const client::MetadataCache& metadata = cluster_.metadata();
    found.cluster_id = metadata.cluster_id();
    found.brokers = metadata.broker_ids();
    for (const std::string& name : metadata.topic_names())
        if (takes(name) || is_coordinator_log(name)) found.layout[name] = *metadata.topic(name);
    // After the metadata, because a link pins its topics before it creates them.
    SEALANE_CO_TRY(found.roles, co_await read_roles(found));
    for (const auto& [name, info] : found.layout) {
        if (!takes(name) || found.roles.being_restored.contains(name)) continue;
        if (info.id.is_zero() || info.partitions.empty())
            co_return fail(
                ErrorCode::kUnknownTopicId, name + " has no topic id or no partitions yet"
            );
        const auto replicas = static_cast<std::int16_t>(info.partitions.front().replicas.size());
        found.topics[name] = {name, info.id, replicas, {}, {}};
        found.topics[name].partitions.resize(info.partitions.size());
    }
    SEALANE_CO_CHECK(co_await read_settings(found));
    // A restore has no link with new offsets, or after a failover. A standby's copies are in no
    // point anyway.
    std::erase_if(found.topics, [&found](const auto& entry) {
        return !found.roles.replicas.contains(entry.first) &&
               backup::is_being_restored(entry.second);
    });
    find_offline(found);
    co_await find_hidden(found);
    if (!with_acls_) co_return found;
    const auto acls = co_await client::read_acls(cluster_, identity::ResourceType::kAny, soon());
    if (!acls && acls.error().code() == ErrorCode::kSecurityDisabled) co_return found;
    if (!acls)
        co_return fail(acls.error().in("the mirror needs DESCRIBE on the cluster to read ACLs"));
    for (const identity::AclEntry& acl : *acls)
        if (acl.resource_type == identity::ResourceType::kTopic ||
            acl.resource_type == identity::ResourceType::kGroup ||
            acl.resource_type == identity::ResourceType::kTransactionalId)
            found.acls.insert(backup::saved_acl_of(acl));
    co_return found;
}

// A listing leaves out a hidden topic like a deleted one. Only a request for its name differs.
Task<void> BackupSource::find_hidden(const SourceSurvey& survey) {
    std::set<std::string> gone = std::exchange(listed_, {});
    gone.insert(hidden_.begin(), hidden_.end());
    for (const auto& [name, topic] : survey.layout) {
        if (!name.starts_with("__")) listed_.insert(name);
        gone.erase(name);
    }
    if (!gone.empty() && !co_await cluster_.refresh(gone, soon())) {
        listed_.merge(gone);
        co_return;
    }
    std::erase_if(gone, [this](const std::string& name) {
        return cluster_.metadata().topic_error(name) != ErrorCode::kTopicAuthorizationFailed;
    });
    hidden_ = std::move(gone);
}

void BackupSource::find_offline(SourceSurvey& survey) {
    const Instant now = cluster_.world().now();
    auto earlier = std::exchange(leaderless_since_, {});
    for (const auto& [name, topic] : survey.layout) {
        const bool is_in_points =
            survey.topics.contains(name) && !survey.roles.replicas.contains(name);
        if (!is_in_points && !is_coordinator_log(name)) continue;
        auto& offline = is_in_points         ? survey.offline
                        : is_group_log(name) ? survey.offline_group_logs
                                             : survey.offline_transaction_logs;
        for (const client::PartitionInfo& partition : topic.partitions) {
            if (std::ranges::binary_search(survey.brokers, partition.leader)) continue;
            const TopicPartition id{name, partition.id};
            const Instant since = leaderless_since_[id] =
                earlier.try_emplace(id, now).first->second;
            if (now - since >= kOfflineAfter &&
                std::cmp_less(partition.id.value, topic.partitions.size()))
                offline.insert(id);
        }
    }
}

SourceRoles BackupSource::roles_in(
    const kafka::MirrorLinksResponse& response, const SourceSurvey& survey
) const {
    SourceRoles roles;
    roles.is_sealane = true;
    const auto add = [&](std::set<std::string>& topics, const std::string& topic) {
        if (takes(topic) && survey.layout.contains(topic)) topics.insert(topic);
    };
    for (const auto& link : response.links) {
        if (link.kind != kafka::kReplicaLink || kafka::has_opened(link.state)) continue;
        const bool is_restore = link.name.starts_with(backup::kRestoreLinkPrefix);
        for (const kafka::MirrorLinkTopic& pin : link.topics)
            add(is_restore ? roles.being_restored : roles.replicas, pin.target_topic);
    }
    // An old primary has records that its successor lacks, until it rejoins.
    for (const auto& fence : response.fences)
        if (fence.writer_cluster_id != response.cluster_id)
            for (const kafka::MirrorLinkTopic& fenced : fence.topics)
                add(roles.replicas, fenced.source_topic);
    if (!is_of_pair_) return roles;
    backup::PairEpoch epoch;
    if (far_pair_.empty()) {
        const client::PairOfClusters pair(response, pair_links_);
        if (!pair.standing(is_first_of_pair_).is_primary) return roles;
        epoch.near_authority = pair.standing().authority;
    }
    if (!far_link_.empty()) {
        using enum failover::FarSide;
        const auto role =
            client::far_role_of(response, far_link_, far_pair_.empty() ? kNear : kFar);
        if (!role.is_open) return roles;
        epoch.far_turn = role.turn.value;
    }
    roles.pair_epoch = epoch.stored();
    return roles;
}

// A broker lists a pair's groups and transactions only while it knows its cluster to be the
// primary, so each broker is asked.
Task<Result<SourceRoles>> BackupSource::read_roles(const SourceSurvey& survey) {
    std::optional<SourceRoles> agreed;
    const auto read = [&](BrokerId broker) -> Task<Status> {
        const auto response = co_await cluster_.send_to(
            broker, client::Lane::kControl, kafka::MirrorLinksRequest{}, soon()
        );
        // Apache Kafka has no links. A Sealane broker hides them from other principals.
        if (!response && response.error().code() == ErrorCode::kUnsupportedVersion) {
            if (!is_of_pair_) co_return Status{};
            co_return fail(
                ErrorCode::kClusterAuthorizationFailed,
                "the backup of a pair needs the mirror among the brokers' mirror.principals"
            );
        }
        if (!response) co_return fail(response.error());
        if (response->error_code != ErrorCode::kNone)
            co_return fail(response->error_code, "list links");
        SourceRoles roles = roles_in(*response, survey);
        if (agreed && *agreed != roles) co_return roles_have_changed();
        agreed = std::move(roles);
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await at_each_broker(survey, read));
    co_return std::move(agreed).value_or(SourceRoles{});
}

Task<Status> BackupSource::read_settings(SourceSurvey& survey) {
    std::vector<std::string> names;
    for (const auto& [name, topic] : survey.topics) names.push_back(name);
    std::set<std::string> forbidden;
    SEALANE_CO_TRY(
        const auto all,
        co_await client::read_topic_settings(cluster_, names, {}, soon(), &forbidden)
    );
    for (auto& [name, topic] : survey.topics) {
        topic.has_stale_settings = forbidden.contains(name);
        if (topic.has_stale_settings) continue;
        const auto settings = all.find(name);
        if (settings == all.end())
            co_return fail(
                ErrorCode::kUnknownTopicOrPartition, "cannot read the settings of " + name
            );
        survey.marks_restores = settings->second.contains(std::string(kafka::kUnfinishedRestore));
        for (const auto& [key, setting] : settings->second)
            if (setting.own || std::ranges::count(kInheritedSettingsSaved, key) > 0)
                topic.settings.push_back({key, setting.value, !setting.own && setting.is_default});
    }
    co_return Status{};
}

Task<Status> BackupSource::at_each_broker(
    const SourceSurvey& survey, std::function<Task<Status>(BrokerId)> body
) {
    Status all;
    runtime::TaskGroup requests(cluster_.world());
    for (const BrokerId broker : survey.brokers)
        requests.spawn([&all, &body, broker]() -> Task<void> {
            if (Status one = co_await body(broker); !one) all = std::move(one);
        });
    co_await requests.join();
    co_return all;
}

Task<LogExtents> BackupSource::extents(
    const SourceSurvey& survey, bool with_replicas, std::map<TopicPartition, LeaderEpoch> epochs
) {
    LogExtents all;
    std::map<BrokerId, std::map<TopicPartition, LeaderEpoch>> by_leader;
    for (const auto& [name, topic] : survey.topics) {
        if (!with_replicas && survey.roles.replicas.contains(name)) continue;
        for (std::size_t i = 0; i < topic.partitions.size(); ++i) {
            const TopicPartition id{name, PartitionId(static_cast<std::int32_t>(i))};
            if (survey.offline.contains(id)) continue;
            const BrokerId leader = survey.layout.at(name).partitions[i].leader;
            by_leader[leader][id] = epochs.try_emplace(id, kNoLeaderEpoch).first->second;
            if (!std::ranges::binary_search(survey.brokers, leader))
                all.emplace(
                    id, fail(ErrorCode::kLeaderNotAvailable, id.to_string() + " has no leader")
                );
        }
    }
    (void)co_await at_each_broker(survey, [&](BrokerId broker) -> Task<Status> {
        if (const auto asked = by_leader.find(broker); asked != by_leader.end())
            all.merge(co_await client::log_extents(cluster_, broker, asked->second, false, soon()));
        co_return Status{};
    });
    co_return all;
}

Task<Result<kafka::ListTransactionsResponse>> BackupSource::transactions_at(
    BrokerId broker, std::vector<std::string> states
) {
    kafka::ListTransactionsRequest request;
    request.state_filters = std::move(states);
    auto response = co_await cluster_.send_to(broker, client::Lane::kControl, request, soon());
    if (!response) co_return fail(response.error().in("list transactions"));
    if (response->error_code != ErrorCode::kNone)
        co_return fail(response->error_code, "list transactions");
    co_return response;
}

Task<Result<std::set<ProducerId>>> BackupSource::producers(const SourceSurvey& survey) {
    std::set<ProducerId> found;
    const auto list = [&](BrokerId broker) -> Task<Status> {
        SEALANE_CO_TRY(const auto listed, co_await transactions_at(broker, {}));
        for (const auto& transaction : listed.transaction_states)
            found.insert(transaction.producer_id);
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await at_each_broker(survey, list));
    co_return found;
}

// A commit that waits for a partition must not hold up the points of all topics.
Task<Status> BackupSource::check_no_commit(const SourceSurvey& survey, SourceRound& round) {
    std::vector<client::TransactionDescription> commits;
    const auto describe = [&](BrokerId broker) -> Task<Status> {
        SEALANE_CO_TRY(const auto listed, co_await transactions_at(broker, {"PrepareCommit"}));
        kafka::DescribeTransactionsRequest request;
        for (const auto& one : listed.transaction_states)
            request.transactional_ids.push_back(one.transactional_id);
        if (request.transactional_ids.empty()) co_return Status{};
        SEALANE_CO_TRY(
            auto described,
            co_await cluster_.send_to(broker, client::Lane::kControl, request, soon())
        );
        if (described.transaction_states.size() != request.transactional_ids.size())
            co_return commit_in_progress();
        std::ranges::move(described.transaction_states, std::back_inserter(commits));
        co_return Status{};
    };
    SEALANE_CO_CHECK(co_await at_each_broker(survey, describe));
    const Instant now = cluster_.world().now();
    auto earlier = std::exchange(committing_since_, {});
    Status all;
    for (const client::TransactionDescription& commit : commits) {
        const std::pair key{commit.producer_id, commit.transaction_start_time_ms};
        const Instant since = committing_since_[key] = earlier.try_emplace(key, now).first->second;
        if (commit.transaction_state != "PrepareCommit" || now - since < kOfflineAfter) {
            if (!SEALANE_MUTANT("backup-ignores-coordinators")) all = commit_in_progress();
            continue;
        }
        round.waiting_commits.insert(commit.producer_id);
        for (const auto& written : commit.topics)
            if (is_group_log(written.topic) && round.stale_groups_cause.empty())
                round.stale_groups_cause = "a commit with group offsets is waiting for a partition";
    }
    co_return all;
}

Task<Result<BackupSource::FetchedGroups>> BackupSource::fetch_groups(
    BrokerId broker, const SourceSurvey& survey, std::vector<std::string> names, bool stable
) {
    FetchedGroups fetched;
    if (names.empty()) co_return fetched;
    kafka::OffsetFetchRequest request;
    request.require_stable = stable;
    for (std::string& name : names) {
        auto& asked = request.groups.emplace_back();
        asked.group_id = std::move(name);
        asked.topics = std::nullopt;
    }
    // The response can wait for a pair's standby, and would hold up leases on the control lane.
    SEALANE_CO_TRY(
        const client::RawAnswer raw,
        co_await cluster_.send_message(
            broker,
            client::Lane::kFetch,
            kafka::MessageView::of(request),
            soon(),
            kOffsetFetchOfManyGroups
        )
    );
    SEALANE_CO_TRY(const auto response, raw.decode<kafka::OffsetFetchResponse>());
    for (const auto& group : response.groups) {
        const ErrorCode code = group.error_code != ErrorCode::kNone
                                   ? group.error_code
                                   : client::error_in(group.topics);
        if (code == ErrorCode::kUnstableOffsetCommit) {
            fetched.unstable.push_back(group.group_id);
            continue;
        }
        if (code == ErrorCode::kGroupAuthorizationFailed) {
            fetched.groups[group.group_id] = {group.group_id, {}};
            continue;
        }
        if (code != ErrorCode::kNone) co_return fail(code, "offsets of group " + group.group_id);
        backup::SavedGroup saved{group.group_id, {}};
        for (const auto& [id, committed] : client::committed_in(group.topics))
            if (survey.topics.contains(id.topic) && !survey.roles.replicas.contains(id.topic))
                saved.offsets.push_back(
                    {id.topic, id.partition, committed.offset, committed.metadata}
                );
        if (!saved.offsets.empty()) fetched.groups[group.group_id] = std::move(saved);
    }
    co_return fetched;
}

// A broker lists the groups that it coordinates.
Task<Status> BackupSource::read_groups_at(
    BrokerId broker, const SourceSurvey& survey, Groups& groups, std::vector<std::string>& unstable
) {
    SEALANE_CO_TRY(
        const auto listed,
        co_await cluster_.send_to(
            broker, client::Lane::kControl, kafka::ListGroupsRequest{}, soon()
        )
    );
    if (listed.error_code != ErrorCode::kNone) co_return fail(listed.error_code, "list groups");
    std::vector<std::string> names;
    client::GroupTypes others;
    for (const auto& group : listed.groups) {
        const auto type = client::classify_group(group.group_type, group.protocol_type);
        // Patterns name a pair's groups as its applications do.
        const auto of_pair = config::PairKey::parse(group.group_id);
        const bool is_wanted = is_restore_group(group.group_id)
                                   ? !survey.marks_restores
                                   : groups_.takes(of_pair ? of_pair->key : group.group_id);
        if (!is_wanted) continue;
        if (type.kind == client::GroupKind::kConsumer || type.kind == client::GroupKind::kStreams)
            names.push_back(group.group_id);
        if (!type.name.empty()) others.emplace(group.group_id, type);
    }
    // Sealane applies a transaction's offsets before the commit completes. The offsets of an open
    // transaction then do no harm.
    SEALANE_CO_TRY(
        FetchedGroups fetched,
        co_await fetch_groups(broker, survey, std::move(names), !survey.roles.is_sealane)
    );
    groups.merge(fetched.groups);
    unstable = std::move(fetched.unstable);
    SEALANE_CO_TRY(fetched, co_await fetch_groups(broker, survey, unstable, false));
    groups.merge(fetched.groups);
    const auto is_saved = [&survey](const std::string& topic) {
        return survey.topics.contains(topic) && !survey.roles.replicas.contains(topic);
    };
    co_return co_await add_typed_groups(cluster_, std::move(others), is_saved, groups, soon());
}

// Waiting for check_unchanged() pays only if the transactions are likely to stay open, as that of a
// crashed application does. Otherwise the next round comes sooner.
Status BackupSource::check_long_open(const UnstableGroups& unstable, const Groups& groups) {
    const Instant now = cluster_.world().now();
    const auto earlier = std::exchange(unstable_since_, {});
    Status all;
    for (const auto& [broker, names] : unstable) {
        for (const std::string& name : names) {
            backup::SavedGroup group = group_among(groups, name);
            const auto seen = earlier.find(name);
            const Instant since =
                seen != earlier.end() && seen->second.first == group ? seen->second.second : now;
            unstable_since_[name] = {std::move(group), since};
            if (now - since < kOffsetsAppliedWithin) all = offsets_in_transaction(name);
        }
    }
    return all;
}

// If a commit had completed before the round, its offsets would have been applied by now.
Task<Status> BackupSource::check_unchanged(
    const SourceSurvey& survey, const UnstableGroups& unstable, const Groups& groups
) {
    if (std::ranges::all_of(unstable, [](const auto& entry) { return entry.second.empty(); }))
        co_return Status{};
    if (!co_await cluster_.pause(kOffsetsAppliedWithin)) co_return fail(Error::stopped());
    for (const auto& [broker, names] : unstable) {
        SEALANE_CO_TRY(const auto now, co_await fetch_groups(broker, survey, names, false));
        for (const std::string& name : names)
            if (group_among(now.groups, name).offsets != group_among(groups, name).offsets)
                co_return offsets_in_transaction(name);
    }
    co_return Status{};
}

Task<Result<SourceRound>> BackupSource::round(const SourceSurvey& survey) {
    // A coordinator without a leader lists nothing, and reports no error.
    for (const auto& [name, topic] : survey.layout)
        for (const client::PartitionInfo& partition : topic.partitions)
            if (is_coordinator_log(name) &&
                !survey.offline_group_logs.contains({name, partition.id}) &&
                !survey.offline_transaction_logs.contains({name, partition.id}) &&
                !std::ranges::binary_search(survey.brokers, partition.leader))
                co_return fail(
                    ErrorCode::kLeaderNotAvailable,
                    concat(name, "-", partition.id.value, " has no leader")
                );
    SourceRound round;
    for (const auto* const logs : {&survey.offline_transaction_logs, &survey.offline_group_logs})
        if (!logs->empty())
            round.stale_groups_cause = logs->begin()->to_string() + " has no leader";
    for (const auto& [id, extent] : co_await extents(survey)) {
        SEALANE_CO_CHECK(extent);
        round.first_ends[id] = extent->end;
    }
    SEALANE_CO_CHECK(co_await check_no_commit(survey, round));
    UnstableGroups unstable;
    if (!groups_.takes_nothing()) {
        const auto read = [&](BrokerId broker) {
            return read_groups_at(broker, survey, round.groups, unstable[broker]);
        };
        SEALANE_CO_CHECK(co_await at_each_broker(survey, read));
        SEALANE_CO_CHECK(check_long_open(unstable, round.groups));
        SEALANE_CO_CHECK(co_await check_no_commit(survey, round));
    }
    for (const auto& [id, extent] : co_await extents(survey)) {
        SEALANE_CO_CHECK(extent);
        round.extents[id] = *extent;
    }
    if (groups_.takes_nothing()) round.stale_groups_cause.clear();
    round.time = cluster_.world().wall();
    SEALANE_CO_CHECK(co_await check_unchanged(survey, unstable, round.groups));
    co_await group_settings_.add_to(round.groups, groups_, soon());
    if (!far_pair_.empty()) add_groups_of_pair(far_pair_, round.groups);
    co_return round;
}

// A deposed leader may still respond with an old high watermark, but its successor knows better.
Task<Status> BackupSource::confirm(const SourceSurvey& survey) {
    kafka::MetadataRequest request;
    request.topics.reset();
    const auto compare = [&](BrokerId broker) -> Task<Status> {
        SEALANE_CO_TRY(
            const auto now,
            co_await cluster_.send_to(broker, client::Lane::kControl, request, soon())
        );
        std::size_t matched = 0;
        for (const auto& topic : now.topics) {
            const std::string name = topic.name.value_or("");
            if (!takes(name) && !is_coordinator_log(name)) continue;
            const auto before = survey.layout.find(name);
            if (before == survey.layout.end() || !has_same_leaders(topic, before->second))
                co_return fail(
                    ErrorCode::kFencedLeaderEpoch, name + " changed while a point was taken"
                );
            ++matched;
        }
        if (matched == survey.layout.size() && now.cluster_id == survey.cluster_id)
            co_return Status{};
        co_return fail(
            ErrorCode::kFencedLeaderEpoch, "a topic was deleted while a point was taken"
        );
    };
    SEALANE_CO_CHECK(co_await at_each_broker(survey, compare));
    SEALANE_CO_TRY(const SourceRoles roles, co_await read_roles(survey));
    if (roles != survey.roles) co_return roles_have_changed();
    co_return Status{};
}

}  // namespace sealane::mirror
