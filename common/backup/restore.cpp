#include "common/backup/restore.hpp"

#include "common/backup/log_loader.hpp"
#include "common/base/text.hpp"
#include "common/client/access_rights.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"
#include "common/config/scalar.hpp"
#include "common/runtime/at_once.hpp"

#include <algorithm>

namespace sealane::backup {

using runtime::Task;

namespace {

using client::ClusterClient;
using ReportedLink = kafka::MirrorLinksResponse::Link;

constexpr Duration kRestoreStepTimeout = 60s;
constexpr Duration kRestoreDiagnosisTimeout = 3s;

// While a topic is filled, nothing may delete or compact it, and every stored batch must fit.
const std::map<std::string, std::string>& settings_while_loading() {
    static const std::map<std::string, std::string> settings{
        {"cleanup.policy", "delete"},
        {"retention.ms", "-1"},
        {"retention.bytes", "-1"},
        {"max.message.bytes", "104857600"}
    };
    return settings;
}

Instant restore_step_deadline(ClusterClient& target) {
    return target.world().now() + kRestoreStepTimeout;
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
        "the target must be a Sealane cluster, and you must be one of its super.users; for a "
        "listener without authentication, set super.users: [\"User:ANONYMOUS\"] in its brokers"
    );
}

Task<Result<kafka::AlterMirrorLinkResponse>> alter_restore_link(
    ClusterClient& target,
    std::string link,
    std::int8_t operation,
    kafka::AlterMirrorLinkRequest request = {}
) {
    request.link_name = std::move(link);
    request.operation = operation;
    const auto judge = [operation](const kafka::AlterMirrorLinkResponse& response) -> Status {
        const bool is_gone =
            operation == kafka::kLinkDelete && response.error_code == ErrorCode::kResourceNotFound;
        if (response.error_code != ErrorCode::kNone && !is_gone)
            return fail(response.error_code, response.error_message.value_or(""));
        for (const auto& topic : response.topics)
            if (topic.error_code != ErrorCode::kNone)
                return fail(
                    topic.error_code, topic.source_topic + ": " + topic.error_message.value_or("")
                );
        return {};
    };
    return client::ask_anyone(target, std::move(request), judge, restore_step_deadline(target));
}

class Restoration {
 public:
    Restoration(ClusterClient& target, const RestorePlan& plan)
        : target_(target), admin_(target), plan_(plan) {}

    Task<Result<std::vector<std::string>>> run(Archive& archive, ByteProgress progress) {
        SEALANE_CO_TRY(
            const RestoreTarget found, co_await check_restore_target(target_, plan_, soon())
        );
        // The ACLs come first, so that no record is ever readable without its DENY entries.
        if (!found.missing_acls.empty())
            SEALANE_CO_CHECK(co_await client::add_acls(
                target_, {found.missing_acls.begin(), found.missing_acls.end()}, soon()
            ));
        for (const ReportedLink& aggregate : found.aggregates)
            SEALANE_CO_CHECK(co_await release_names(aggregate));
        SEALANE_CO_TRY(ReportedLink link, co_await open_link());
        if (link.state == kafka::kLinkPromoted)
            SEALANE_CO_CHECK(co_await target_.refresh_all(soon()));
        const auto exists = [this](const PlannedTopic& topic) {
            return target_.metadata().topic(topic.name) != nullptr;
        };
        // An earlier run was interrupted at its very end, and its topics have been deleted since.
        if (link.state == kafka::kLinkPromoted && std::ranges::none_of(plan_.topics, exists)) {
            SEALANE_CO_CHECK(co_await alter_restore_link(target_, plan_.link, kafka::kLinkDelete));
            SEALANE_CO_TRY(link, co_await open_link());
        }
        if (link.state == kafka::kLinkRunning) {
            SEALANE_CO_CHECK(co_await create_topics());
            SEALANE_CO_CHECK(co_await load_logs(archive, target_, plan_, link, std::move(progress))
            );
        }
        SEALANE_CO_CHECK(co_await restore_groups(found.groups, link.state != kafka::kLinkRunning));
        has_asked_promotion_ = true;
        SEALANE_CO_CHECK(co_await alter_restore_link(target_, plan_.link, kafka::kLinkPromote));
        SEALANE_CO_CHECK(co_await wait_for_aborts());
        SEALANE_CO_CHECK(co_await finish_topics());
        SEALANE_CO_CHECK(co_await alter_restore_link(target_, plan_.link, kafka::kLinkDelete));
        std::ranges::sort(refused_);
        co_return refused_;
    }

    // Two runs of one plan share their link, so the quicker one takes it away from the other.
    Task<Error> explain(Error error) {
        if (!has_link_ || error.is_stopped() || error.code() == ErrorCode::kCorrupt)
            co_return error;
        const Instant deadline = target_.world().now() + kRestoreDiagnosisTimeout;
        const auto links = co_await links_of_target(target_, deadline);
        if (!links || !co_await target_.refresh_all(deadline)) co_return error;
        const auto link = std::ranges::find(*links, plan_.link, &ReportedLink::name);
        const bool is_gone = link == links->end();
        // This run has created the link again after the other one deleted it.
        if (!is_gone && link->topics.empty() && error.code() == ErrorCode::kTopicAlreadyExists) {
            UnfinishedRestores empty{{plan_.link, {}}};
            (void)co_await abort_restores(target_, std::move(empty));
        }
        const bool was_promoted =
            !is_gone && !has_asked_promotion_ &&
            (link->state == kafka::kLinkPromoting || link->state == kafka::kLinkPromoted);
        if (!is_gone && !was_promoted) co_return error;
        const bool has_topics = std::ranges::all_of(plan_.topics, [this](const PlannedTopic& one) {
            return target_.metadata().topic(one.name) != nullptr;
        });
        co_return Error(
            ErrorCode::kAlreadyExists,
            has_topics
                ? "another run of the same restore was quicker and has restored all records; "
                  "its output says how it ended"
                : "another command has aborted this restore"
        );
    }

 private:
    [[nodiscard]] Instant soon() { return restore_step_deadline(target_); }

    // The link pins the topics again when it is resumed, which the broker refuses until they are
    // complete. It then continues from the origins in the restored logs.
    Task<Status> release_names(const ReportedLink& aggregate) {
        kafka::AlterMirrorLinkRequest request;
        request.expected_epoch = aggregate.epoch;
        request.topics = aggregate.topics;
        const auto released =
            co_await alter_restore_link(target_, aggregate.name, kafka::kLinkUnpinTopics, request);
        if (!released) co_return fail(released.error().in("link " + aggregate.name));
        co_return Status{};
    }

    Task<Result<ReportedLink>> open_link() {
        // Promotion needs a source cluster id that is not the target's own.
        kafka::AlterMirrorLinkRequest upsert;
        upsert.source_cluster_id = "backup-of-" + plan_.generation.source_cluster_id;
        SEALANE_CO_TRY(
            auto response,
            co_await alter_restore_link(target_, plan_.link, kafka::kLinkUpsert, upsert)
        );
        has_link_ = true;
        ReportedLink link;
        link.name = plan_.link;
        link.source_cluster_id = upsert.source_cluster_id;
        link.state = response.link_state;
        if (link.state == kafka::kLinkPaused)
            co_return fail(
                ErrorCode::kInvalidRequest, "this restore is being aborted; rerun it with --abort"
            );
        if (link.state != kafka::kLinkRunning) co_return link;
        // Each topic gets a new id, because clients and links must not take it for the original.
        SEALANE_CO_TRY(const auto links, co_await links_of_target(target_, soon()));
        std::map<std::string, Uuid> pinned;
        if (const auto earlier = std::ranges::find(links, plan_.link, &ReportedLink::name);
            earlier != links.end())
            for (const kafka::MirrorLinkTopic& pin : earlier->topics)
                pinned[pin.source_topic] = pin.source_topic_id;
        kafka::AlterMirrorLinkRequest pins;
        for (const PlannedTopic& topic : plan_.topics) {
            const Uuid id =
                pinned.try_emplace(topic.name, target_.world().random_uuid()).first->second;
            pins.topics.push_back({topic.name, id, topic.name});
        }
        link.topics = pins.topics;
        SEALANE_CO_TRY(
            response, co_await alter_restore_link(target_, plan_.link, kafka::kLinkPinTopics, pins)
        );
        link.epoch = response.link_epoch;
        co_return link;
    }

    [[nodiscard]] std::int16_t replicas_for(const PlannedTopic& topic) const {
        const auto brokers = std::ssize(target_.metadata().broker_ids());
        return static_cast<std::int16_t>(
            std::min<std::int64_t>(topic.saved.replication_factor, brokers)
        );
    }

    Task<Status> create_topics() {
        std::vector<client::NewTopic> topics;
        for (const PlannedTopic& topic : plan_.topics)
            topics.push_back(
                {topic.name,
                 static_cast<std::int32_t>(topic.saved.partitions.size()),
                 replicas_for(topic),
                 settings_while_loading()}
            );
        for (const auto& [name, created] : co_await admin_.create_topics(std::move(topics), soon()))
            if (!created && created.error().code() != ErrorCode::kTopicAlreadyExists)
                co_return created;
        co_return Status{};
    }

    Task<std::map<TopicPartition, Result<client::ListedOffset>>> offsets_at(client::StartAt place) {
        std::map<TopicPartition, client::StartAt> asked;
        for (const auto& [id, saved] : saved_partitions()) asked[id] = place;
        return client::list_offsets(target_, std::move(asked), true, soon());
    }
    [[nodiscard]] std::map<TopicPartition, SavedPartition> saved_partitions() const {
        std::map<TopicPartition, SavedPartition> all;
        for (const PlannedTopic& topic : plan_.topics) {
            std::int32_t index = 0;
            for (const SavedPartition& saved : topic.saved.partitions)
                all[{topic.name, PartitionId(index++)}] = saved;
        }
        return all;
    }

    Task<Result<bool>> has_offsets(
        std::string group, std::map<TopicPartition, client::CommittedOffset> offsets
    ) {
        SEALANE_CO_TRY(
            const auto committed,
            co_await client::fetch_committed(target_, std::move(group), std::nullopt, soon())
        );
        co_return std::ranges::all_of(offsets, [&committed](const auto& wanted) {
            const auto found = committed.find(wanted.first);
            return found != committed.end() && found->second.offset == wanted.second.offset;
        });
    }

    // After the promotion, consumers may have moved on, so their offsets are only checked.
    Task<Status> restore_groups(std::vector<SavedGroup> groups, bool is_promoted) {
        const auto starts = co_await offsets_at(client::StartAt::earliest());
        for (const auto& [id, start] : starts) SEALANE_CO_CHECK(start);
        const auto partitions = saved_partitions();
        Status all;
        const auto commit = [&](SavedGroup group) -> Task<void> {
            std::map<TopicPartition, client::CommittedOffset> offsets;
            std::string listed;
            for (const SavedOffset& saved : group.offsets) {
                const auto partition = partitions.find({saved.topic, saved.partition});
                if (partition == partitions.end()) continue;
                // An offset outside the log would send consumers to auto.offset.reset.
                const Offset start =
                    std::max(starts.at(partition->first)->offset, partition->second.start);
                const Offset offset =
                    std::min(std::max(saved.offset, start), partition->second.end);
                offsets[partition->first] = {offset, kNoLeaderEpoch, saved.metadata};
                listed += concat(" ", partition->first.to_string(), "=", offset.value);
            }
            if (is_promoted) {
                const auto same = co_await has_offsets(group.name, offsets);
                if (!same) all = fail(same.error());
                if (same && !*same)
                    refused_.push_back(concat(
                        "group ",
                        group.name,
                        " keeps other offsets than the point's, because an earlier run has "
                        "opened the topics to clients; the point has",
                        listed
                    ));
                co_return;
            }
            const Status done =
                co_await client::commit_offsets(target_, group.name, offsets, {}, soon());
            if (done) co_return;
            const ErrorCode code = done.error().code();
            if (code == ErrorCode::kUnknownMemberId || code == ErrorCode::kIllegalGeneration ||
                code == ErrorCode::kRebalanceInProgress || code == ErrorCode::kStaleMemberEpoch)
                refused_.push_back(concat(
                    "group ", group.name, " has members, so its offsets were not set to", listed
                ));
            else
                all = done;
        };
        co_await runtime::for_each_at_once<SavedGroup>(target_.world(), std::move(groups), commit);
        co_return all;
    }

    // Leaders abort the open transactions only while the promoted link exists.
    Task<Status> wait_for_aborts() {
        const Instant deadline = soon();
        while (true) {
            const auto stable = co_await offsets_at(client::StartAt::latest());
            std::string open;
            for (const auto& [id, saved] : saved_partitions())
                if (!stable.at(id) || stable.at(id)->offset < saved.end) open = id.to_string();
            if (open.empty()) co_return Status{};
            if (target_.world().now() >= deadline)
                co_return fail(
                    ErrorCode::kDeadlineExceeded, open + " still has an open transaction"
                );
            if (!co_await target_.pause(50ms)) co_return fail(Error::stopped());
        }
    }

    Task<Status> finish_topics() {
        Status all;
        const auto finish = [&](const PlannedTopic* topic) -> Task<void> {
            Status done = co_await trim(*topic);
            if (done) done = co_await apply_settings(*topic);
            if (!done) all = fail(done.error().in(topic->name));
        };
        std::vector<const PlannedTopic*> topics;
        for (const PlannedTopic& topic : plan_.topics) topics.push_back(&topic);
        starts_ = co_await offsets_at(client::StartAt::earliest());
        co_await runtime::for_each_at_once<const PlannedTopic*>(target_.world(), topics, finish);
        co_return all;
    }

    // A log that began in the middle of a batch got the whole batch.
    Task<Status> trim(const PlannedTopic& topic) {
        std::int32_t index = 0;
        for (const SavedPartition& saved : topic.saved.partitions) {
            const TopicPartition id{topic.name, PartitionId(index++)};
            SEALANE_CO_TRY(const client::ListedOffset start, starts_.at(id));
            if (start.offset < saved.start)
                SEALANE_CO_CHECK(co_await admin_.delete_records(id, saved.start, soon()));
        }
        co_return Status{};
    }

    Task<Status> apply_settings(const PlannedTopic& topic) {
        using Change = client::ConfigChange;
        const client::ConfigResource resource{client::ConfigResource::Type::kTopic, topic.name};
        std::vector<Change> changes;
        for (const auto& [name, value] : settings_while_loading())
            if (!topic.settings.contains(name))
                changes.push_back({name, Change::Operation::kDelete, {}});
        for (auto [name, value] : topic.settings) {
            if (name == "min.insync.replicas" &&
                config::parse_int(value).value_or(0) > replicas_for(topic))
                value = std::to_string(replicas_for(topic));
            changes.push_back({name, Change::Operation::kSet, value});
        }
        if (co_await admin_.alter_configs(resource, changes, soon())) co_return Status{};
        // Apache Kafka has settings that Sealane lacks.
        for (const Change& change : changes) {
            Status changed = co_await admin_.alter_configs(resource, {change}, soon());
            if (changed) continue;
            if (changed.error().code() != ErrorCode::kInvalidConfig) co_return changed;
            refused_.push_back(concat(
                topic.name,
                " did not get ",
                change.key,
                "=",
                change.value.value_or(""),
                ": ",
                changed.error().detail()
            ));
        }
        co_return Status{};
    }

    ClusterClient& target_;
    client::Admin admin_;
    const RestorePlan& plan_;
    std::map<TopicPartition, Result<client::ListedOffset>> starts_;
    std::vector<std::string> refused_;
    bool has_link_ = false;
    bool has_asked_promotion_ = false;
};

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
            if (topic.error_code != ErrorCode::kNone)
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
    const std::string& topic, bool exists, const std::vector<const ReportedLink*>& owners
) {
    std::string advice = "; choose another name with --as='{topic}.restored'";
    std::string pauses;
    const ReportedLink* replica = nullptr;
    for (const ReportedLink* const link : owners) {
        if (link->name.starts_with(kRestoreLinkPrefix))
            return fail(
                ErrorCode::kTopicAlreadyExists,
                topic +
                    " belongs to an unfinished restore of another point or other topics; "
                    "rerun that one with its --time, or discard it with --abort"
            );
        if (link->kind == kafka::kReplicaLink) replica = link;
        if (link->kind == kafka::kAggregateLink && link->state != kafka::kLinkPaused)
            pauses += concat("\n  sealane link pause '", link->name, "'");
    }
    if (replica == nullptr && !pauses.empty())
        advice += concat(
            ".\nTo restore it in its place, ",
            exists ? "delete it after you have paused" : "first pause",
            " the aggregate links that fill it:",
            pauses
        );
    if (exists)
        return fail(
            ErrorCode::kTopicAlreadyExists,
            topic + " exists, and a restore overwrites nothing" + advice
        );
    if (replica == nullptr && pauses.empty()) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        concat(
            topic,
            " is deleted, but ",
            replica != nullptr ? "the link " + replica->name + " still owns that name"
                               : "a running link would recreate it",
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

}  // namespace

Task<Result<RestoreTarget>> check_restore_target(
    ClusterClient& target, const RestorePlan& plan, Instant deadline
) {
    SEALANE_CO_TRY(const auto links, co_await links_of_target(target, deadline));
    SEALANE_CO_CHECK(co_await target.refresh_all(deadline));
    std::map<std::string, std::vector<const ReportedLink*>> filled_by;
    std::set<std::string> resumed_topics;
    RestoreTarget found;
    for (const ReportedLink& link : links) {
        found.is_resumed = found.is_resumed || link.name == plan.link;
        for (const kafka::MirrorLinkTopic& pin : link.topics) {
            if (link.name == plan.link)
                resumed_topics.insert(pin.target_topic);
            else if (link.state != kafka::kLinkPromoted)
                filled_by[pin.target_topic].push_back(&link);
        }
    }
    std::set<std::string> new_topics;
    for (const PlannedTopic& topic : plan.topics) {
        if (resumed_topics.contains(topic.name)) continue;
        const bool exists = target.metadata().topic(topic.name) != nullptr;
        SEALANE_CO_CHECK(check_name_is_free(topic.name, exists, filled_by[topic.name]));
        new_topics.insert(topic.name);
    }
    for (ReportedLink link : links) {
        std::erase_if(link.topics, [&new_topics](const kafka::MirrorLinkTopic& pin) {
            return !new_topics.contains(pin.target_topic);
        });
        if (link.state == kafka::kLinkPaused && !link.topics.empty())
            found.aggregates.push_back(std::move(link));
    }
    SEALANE_CO_CHECK(co_await check_creation_allowed(target, std::move(new_topics), deadline));
    SEALANE_CO_TRY(found.missing_acls, co_await acls_to_add(target, plan, deadline));
    if (plan.groups.empty()) co_return found;
    SEALANE_CO_TRY(const auto groups, co_await client::Admin(target).list_groups(deadline));
    std::set<std::string> existing;
    std::set<std::string> active;
    for (const auto& group : groups) {
        existing.insert(group.group_id);
        if (group.group_state != "Empty" && group.group_state != "Dead")
            active.insert(group.group_id);
    }
    found.groups = groups_for_target(plan.groups, existing);
    for (const SavedGroup& group : found.groups)
        if (active.contains(group.name)) found.active_groups.push_back(group.name);
    co_return found;
}

Task<Result<std::vector<std::string>>> run_restore(
    Archive& archive, ClusterClient& target, const RestorePlan& plan, ByteProgress progress
) {
    Restoration restoration(target, plan);
    auto refused = co_await restoration.run(archive, std::move(progress));
    if (!refused) co_return fail(co_await restoration.explain(refused.error()));
    co_return refused;
}

Task<Result<UnfinishedRestores>> unfinished_restores(ClusterClient& target, Instant deadline) {
    SEALANE_CO_TRY(const auto links, co_await links_of_target(target, deadline));
    UnfinishedRestores restores;
    for (const ReportedLink& link : links) {
        // Clients may have written to the topics of a promoted one.
        const bool is_loading =
            link.state == kafka::kLinkRunning || link.state == kafka::kLinkPaused;
        if (!link.name.starts_with(kRestoreLinkPrefix) || !is_loading) continue;
        std::vector<std::string>& topics = restores[link.name];
        for (const kafka::MirrorLinkTopic& pin : link.topics) topics.push_back(pin.target_topic);
    }
    co_return restores;
}

Task<Status> abort_restores(ClusterClient& target, UnfinishedRestores restores) {
    client::Admin admin(target);
    for (const auto& [link, topics] : restores) {
        // The link goes last: without it, an incomplete topic would look like any other.
        SEALANE_CO_CHECK(co_await alter_restore_link(target, link, kafka::kLinkPause));
        for (const std::string& topic : topics) {
            Status deleted = co_await admin.delete_topic(topic, restore_step_deadline(target));
            if (!deleted && deleted.error().code() != ErrorCode::kUnknownTopicOrPartition)
                co_return deleted;
        }
        SEALANE_CO_CHECK(co_await alter_restore_link(target, link, kafka::kLinkDelete));
    }
    co_return Status{};
}

}  // namespace sealane::backup
