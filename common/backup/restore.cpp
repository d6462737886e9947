#include "common/backup/restore.hpp"

#include "common/backup/log_loader.hpp"
#include "common/backup/log_producer.hpp"
#include "common/backup/restore_group.hpp"
#include "common/backup/restore_mark.hpp"
#include "common/base/text.hpp"
#include "common/base/tier_setting.hpp"
#include "common/client/access_rights.hpp"
#include "common/client/admin.hpp"
#include "common/client/admin_request.hpp"
#include "common/client/topic_settings.hpp"
#include "common/runtime/at_once.hpp"

#include <algorithm>

namespace sealane::backup {

using runtime::Task;

namespace {

using client::ClusterClient;
using ReportedLink = kafka::MirrorLinksResponse::Link;

constexpr Duration kRestoreStepTimeout = 60s;
constexpr Duration kRestoreDiagnosisTimeout = 3s;
constexpr int kRestoreCreationAttempts = 10;

// While a topic is filled, nothing may delete or compact it, and every stored batch must fit.
std::map<std::string, std::string> settings_while_loading() {
    return {
        {"cleanup.policy", "delete"},
        {"retention.ms", "-1"},
        {"retention.bytes", "-1"},
        {"message.timestamp.type", "CreateTime"},
        {"max.message.bytes", "104857600"}
    };
}

// A tiered topic may be larger than the disks, so it must upload while it is filled.
std::map<std::string, std::string> tier_settings_while_loading(const PlannedTopic& topic) {
    if (!enables_tier(topic.settings)) return {};
    std::map<std::string, std::string> settings{{kTierSetting, "true"}};
    for (const char* const name : {"local.retention.ms", "local.retention.bytes", "segment.bytes"})
        if (const auto found = topic.settings.find(name); found != topic.settings.end())
            settings.insert(*found);
    return settings;
}

Instant restore_step_deadline(ClusterClient& target) {
    return target.world().now() + kRestoreStepTimeout;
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
        if (!plan_.is_scanned) SEALANE_CO_CHECK(plan_.check_no_gaps());
        SEALANE_CO_TRY(
            const RestoreTarget found, co_await check_restore_target(target_, plan_, soon())
        );
        // The ACLs come first, so that no record is ever readable without its DENY entries.
        if (!found.missing_acls.empty())
            SEALANE_CO_CHECK(co_await client::add_acls(
                target_, {found.missing_acls.begin(), found.missing_acls.end()}, soon()
            ));
        if (plan_.choice.has_new_offsets) {
            SEALANE_CO_CHECK(co_await produce_again(archive, found, std::move(progress)));
        } else {
            SEALANE_CO_CHECK(co_await replicate(archive, found, std::move(progress)));
        }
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
            (kafka::is_changing_role(link->state) || kafka::has_opened(link->state));
        if (!is_gone && !was_promoted) co_return error;
        if (is_gone) {
            std::vector<std::string> names;
            for (const PlannedTopic& topic : plan_.topics) names.push_back(topic.name);
            const auto marked = co_await incomplete_topics(target_, std::move(names), deadline);
            if (!marked) co_return error;
            if (!marked->empty())
                co_return Error(
                    ErrorCode::kAlreadyExists,
                    "a switchover or failover has ended this restore, and its incomplete topics "
                    "refuse producers; rerun it at the primary with --replace"
                );
        }
        const bool has_topics = std::ranges::all_of(plan_.topics, [this](const PlannedTopic& one) {
            return target_.metadata().topic(one.name) != nullptr;
        });
        co_return Error(
            ErrorCode::kAlreadyExists,
            has_topics ? "another run of the same restore was quicker, or it was aborted and its "
                         "topics were recreated; the other command's "
                         "output says how it ended"
                       : "another command has aborted this restore"
        );
    }

 private:
    [[nodiscard]] Instant soon() { return restore_step_deadline(target_); }

    [[nodiscard]] std::string mark() const {
        return std::string(
            plan_.choice.has_new_offsets ? kafka::kRestoreAtNewOffsets
                                         : kafka::kRestoreAtSameOffsets
        );
    }

    Task<Status> replicate(Archive& archive, const RestoreTarget& found, ByteProgress progress) {
        for (const ReportedLink& aggregate : found.aggregates)
            SEALANE_CO_CHECK(co_await release_names(aggregate));
        SEALANE_CO_TRY(ReportedLink link, co_await open_link());
        if (kafka::has_opened(link.state)) SEALANE_CO_CHECK(co_await target_.refresh_all(soon()));
        const auto exists = [this](const PlannedTopic& topic) {
            return target_.metadata().topic(topic.name) != nullptr;
        };
        // An earlier run was interrupted at its very end, and its topics have been deleted since.
        if (kafka::has_opened(link.state) && std::ranges::none_of(plan_.topics, exists)) {
            SEALANE_CO_CHECK(co_await alter_restore_link(target_, plan_.link, kafka::kLinkDelete));
            SEALANE_CO_TRY(link, co_await open_link());
        }
        if (link.state == kafka::kLinkRunning) {
            SEALANE_CO_CHECK(co_await create_pinned_topics(link));
            SEALANE_CO_CHECK(co_await load_logs(archive, target_, plan_, link, std::move(progress))
            );
        }
        SEALANE_CO_CHECK(co_await restore_groups(found.groups, link.state != kafka::kLinkRunning));
        has_asked_promotion_ = true;
        SEALANE_CO_CHECK(co_await alter_restore_link(target_, plan_.link, kafka::kLinkPromote));
        SEALANE_CO_CHECK(co_await wait_for_aborts());
        SEALANE_CO_CHECK(co_await finish_topics());
        SEALANE_CO_CHECK(co_await alter_restore_link(target_, plan_.link, kafka::kLinkDelete));
        co_return Status{};
    }

    Task<Status> produce_again(
        Archive& archive, const RestoreTarget& found, ByteProgress progress
    ) {
        SEALANE_CO_TRY(const auto existing, co_await create_topics());
        for (const PlannedTopic* const topic : existing) {
            SEALANE_CO_TRY(const auto info, co_await admin_.describe_topic(topic->name, soon()));
            const auto wanted = static_cast<std::int32_t>(topic->saved.partitions.size());
            if (std::ssize(info.partitions) != wanted)
                SEALANE_CO_CHECK(co_await admin_.create_partitions(topic->name, wanted, soon()));
            SEALANE_CO_CHECK(co_await set_loading_settings(topic->name));
            SEALANE_CO_CHECK(co_await set_restore_mark(target_, topic->name, mark(), soon()));
        }
        RestoreWriter writer(target_, plan_);
        SEALANE_CO_CHECK(co_await writer.claim(soon()));
        SEALANE_CO_TRY(
            translation_, co_await produce_logs(archive, target_, writer, plan_, progress)
        );
        SEALANE_CO_CHECK(co_await writer.check_claim(soon()));
        // Apache Kafka cannot refuse a change of settings, but stops compacting when it is undone.
        SEALANE_CO_CHECK(co_await for_each_topic([this](const PlannedTopic& topic) {
            return set_loading_settings(topic.name);
        }));
        SEALANE_CO_CHECK(co_await check_produced_logs(target_, plan_, std::move(progress)));
        SEALANE_CO_CHECK(co_await writer.check_claim(soon()));
        SEALANE_CO_CHECK(co_await restore_groups(found.groups, false));
        SEALANE_CO_CHECK(co_await finish_topics());
        co_return co_await admin_.delete_group(plan_.link, soon());
    }

    Task<Status> set_loading_settings(std::string topic) {
        std::vector<client::ConfigChange> changes;
        for (const auto& [name, value] : settings_while_loading())
            changes.push_back({name, client::ConfigChange::Operation::kSet, value});
        return admin_.alter_configs({.name = std::move(topic)}, std::move(changes), soon());
    }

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
        // A client may create a topic just before it is pinned.
        Status pinned = co_await pin_topics(link);
        for (int i = 1; i < kRestoreCreationAttempts && !pinned &&
                        pinned.error().code() == ErrorCode::kTopicAlreadyExists;
             ++i) {
            if (!co_await target_.pause(20ms)) co_return fail(Error::stopped());
            pinned = co_await pin_topics(link);
        }
        SEALANE_CO_CHECK(pinned);
        co_return link;
    }

    // Each topic gets a new id, because clients and links must not take it for the original.
    Task<Status> pin_topics(ReportedLink& link) {
        SEALANE_CO_TRY(const auto links, co_await links_of_target(target_, soon()));
        if (const auto earlier = std::ranges::find(links, plan_.link, &ReportedLink::name);
            earlier != links.end())
            for (const kafka::MirrorLinkTopic& pin : earlier->topics)
                pins_[pin.source_topic] = pin.source_topic_id;
        std::set<std::string> unpinned;
        for (const PlannedTopic& topic : plan_.topics)
            if (!pins_.contains(topic.name)) unpinned.insert(topic.name);
        SEALANE_CO_CHECK(co_await replace_existing(std::move(unpinned)));
        kafka::AlterMirrorLinkRequest request;
        for (const PlannedTopic& topic : plan_.topics) {
            const auto pin = pins_.find(topic.name);
            const Uuid id = pin == pins_.end() ? target_.world().random_uuid() : pin->second;
            request.topics.push_back({topic.name, id, topic.name});
        }
        SEALANE_CO_TRY(
            const auto response,
            co_await alter_restore_link(target_, plan_.link, kafka::kLinkPinTopics, request)
        );
        link.topics = std::move(request.topics);
        link.epoch = response.link_epoch;
        co_return Status{};
    }

    Task<Status> replace_existing(std::set<std::string> names) {
        SEALANE_CO_TRY(
            const auto existing, co_await existing_topics(target_, std::move(names), soon())
        );
        if (existing.empty()) co_return Status{};
        kafka::AlterMirrorLinkRequest request;
        std::vector<std::string> writable;  // by producers, although the plan takes them for empty
        for (const auto& [name, offsets] : existing) {
            request.topics.push_back({name, target_.world().random_uuid(), name});
            if (plan_.choice.replaces_topics) continue;
            if (offsets > 0) co_return fail(has_got_records(name));
            if (!pins_.contains(name)) writable.push_back(name);
        }
        SEALANE_CO_TRY(
            const auto were_marked, co_await incomplete_topics(target_, writable, soon())
        );
        Status done;
        for (const std::string& name : writable)
            if (done) done = co_await close_empty_topic(target_, name, soon());
        if (done) done = co_await replace_topics(std::move(request));
        if (done) co_return done;
        const Instant deadline = soon();
        for (const std::string& name : writable)
            if (!were_marked.contains(name))
                (void)co_await set_restore_mark(target_, name, std::nullopt, deadline);
        co_return done;
    }

    Task<Status> replace_topics(kafka::AlterMirrorLinkRequest request) {
        const auto replaced =
            co_await alter_restore_link(target_, plan_.link, kafka::kLinkReplaceTopics, request);
        if (!replaced && replaced.error().code() == ErrorCode::kInvalidRequest)
            co_return fail(replaced.error().in(
                "the brokers cannot replace " + request.topics.front().target_topic +
                "; upgrade them, or delete the topic"
            ));
        SEALANE_CO_CHECK(replaced);
        for (const kafka::MirrorLinkTopic& pin : request.topics)
            pins_[pin.source_topic] = pin.source_topic_id;
        co_return co_await wait_for_pin(request.topics.front());
    }

    // A broker that lags would report the offsets of a replaced topic as the restore's progress.
    Task<Status> wait_for_pin(kafka::MirrorLinkTopic pin) {
        kafka::MirrorLinksRequest request;
        request.link_name = plan_.link;
        const auto has_pin = [&pin](const kafka::MirrorLinksResponse& response) -> Status {
            if (!response.links.empty() &&
                std::ranges::count(response.links.front().topics, pin) > 0)
                return {};
            return fail(
                ErrorCode::kLeaderNotAvailable, "a broker still has the old " + pin.target_topic
            );
        };
        for (const BrokerId broker : target_.metadata().broker_ids())
            SEALANE_CO_CHECK(co_await client::ask(target_, broker, request, has_pin, soon()));
        co_return co_await target_.refresh_all(soon());
    }

    // Returns the topics that were there already.
    Task<Result<std::vector<const PlannedTopic*>>> create_topics() {
        std::vector<client::NewTopic> topics;
        for (const PlannedTopic& topic : plan_.topics)
            topics.push_back(
                {topic.name,
                 static_cast<std::int32_t>(topic.saved.partitions.size()),
                 replicas_at(target_, topic),
                 settings_while_loading()}
            );
        std::vector<client::NewTopic> marked = topics;
        for (client::NewTopic& topic : marked)
            topic.configs[std::string(kafka::kUnfinishedRestore)] = mark();
        std::vector<client::NewTopic> tiered = marked;
        for (std::size_t i = 0; i < tiered.size(); ++i)
            tiered[i].configs.merge(tier_settings_while_loading(plan_.topics[i]));
        auto results = co_await admin_.create_topics(std::move(tiered), soon());
        // The target may lack a tier. Apache Kafka and older Sealane brokers do not know the mark.
        for (std::vector<client::NewTopic>* const simpler : {&marked, &topics}) {
            std::erase_if(*simpler, [&results](const client::NewTopic& topic) {
                const Status& created = results.at(topic.name);
                return created || !client::refuses_settings(created.error().code());
            });
            if (simpler->empty()) break;
            for (const auto& [name, created] : co_await admin_.create_topics(*simpler, soon()))
                results.at(name) = created;
        }
        std::vector<const PlannedTopic*> existing;
        for (const PlannedTopic& topic : plan_.topics) {
            const Status& created = results.at(topic.name);
            if (created) continue;
            if (created.error().code() != ErrorCode::kTopicAlreadyExists)
                co_return fail(created.error());
            existing.push_back(&topic);
        }
        co_return existing;
    }

    // An application may create a pinned topic first, in its own way. It cannot write to it.
    Task<Status> create_pinned_topics(ReportedLink& link) {
        for (int attempt = 0; attempt < kRestoreCreationAttempts; ++attempt) {
            SEALANE_CO_TRY(const auto existing, co_await create_topics());
            std::set<std::string> foreign;
            for (const PlannedTopic* const topic : existing) {
                SEALANE_CO_CHECK(co_await admin_.describe_topic(topic->name, soon()));
                SEALANE_CO_TRY(
                    auto settings, co_await admin_.describe_configs({.name = topic->name}, soon())
                );
                auto wanted = settings_while_loading();
                wanted[std::string(kafka::kUnfinishedRestore)] = mark();
                for (const auto& [name, value] : wanted)
                    if (settings.contains(name) && settings[name].value != value)
                        foreign.insert(topic->name);
            }
            // Records in a pinned topic are those of an earlier run.
            SEALANE_CO_TRY(const auto sizes, co_await existing_topics(target_, foreign, soon()));
            for (const auto& [name, offsets] : sizes)
                if (offsets > 0) foreign.erase(name);
            if (foreign.empty()) co_return Status{};
            SEALANE_CO_CHECK(co_await replace_existing(foreign));
            for (kafka::MirrorLinkTopic& pin : link.topics)
                if (sizes.contains(pin.source_topic) && foreign.contains(pin.source_topic))
                    pin.source_topic_id = pins_.at(pin.source_topic);
        }
        co_return fail(ErrorCode::kBusy, "an application keeps creating the topics first; stop it");
    }

    Task<std::map<TopicPartition, Result<client::ListedOffset>>> offsets_at(client::StartAt place) {
        std::map<TopicPartition, client::StartAt> asked;
        for (const auto& [id, saved] : plan_.partitions()) asked[id] = place;
        return client::list_offsets(target_, std::move(asked), true, soon());
    }

    Task<Result<bool>> has_offsets(
        std::string group,
        client::GroupKind kind,
        std::map<TopicPartition, client::CommittedOffset> offsets
    ) {
        SEALANE_CO_TRY(
            const auto committed,
            co_await client::fetch_offsets_of(target_, std::move(group), kind, soon())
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
        const auto partitions = plan_.partitions();
        Status all;
        const auto commit = [&](SavedGroup group) -> Task<void> {
            const auto is_taken = co_await prepare_restored_group(target_, group, refused_, soon());
            if (!is_taken) all = fail(is_taken.error());
            if (!is_taken.value_or(false)) co_return;
            std::map<TopicPartition, client::CommittedOffset> offsets;
            std::string listed;
            for (const SavedOffset& saved : group.offsets) {
                const auto partition = partitions.find({saved.topic, saved.partition});
                if (partition == partitions.end()) continue;
                // An offset outside the log would send consumers to auto.offset.reset.
                const Offset start =
                    std::max(starts.at(partition->first)->offset, partition->second.start);
                const Offset offset =
                    plan_.choice.has_new_offsets
                        ? translation_.at(partition->first).at(saved.offset)
                        : std::min(std::max(saved.offset, start), partition->second.end);
                offsets[partition->first] = {offset, kNoLeaderEpoch, saved.metadata};
                listed += concat(" ", partition->first.to_string(), "=", offset.value);
            }
            const client::GroupKind kind = client::classify_group(group.type).kind;
            if (is_promoted) {
                const auto same = co_await has_offsets(group.name, kind, offsets);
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
                co_await client::set_group_offsets(target_, group.name, kind, offsets, soon());
            if (done) co_return;
            const ErrorCode code = done.error().code();
            if (code == ErrorCode::kUnknownMemberId || code == ErrorCode::kIllegalGeneration ||
                code == ErrorCode::kRebalanceInProgress || code == ErrorCode::kStaleMemberEpoch)
                refused_.push_back(concat(
                    "group ",
                    group.name,
                    " has members, so its offsets were not set to",
                    listed,
                    "; it starts at its auto.offset.reset unless you stop it and set them with "
                    "`sealane group reset`"
                ));
            else if (code == ErrorCode::kNonEmptyGroup)
                refused_.push_back(concat(
                    "share group ",
                    group.name,
                    " has members, so its start offsets were not set to",
                    listed,
                    "; it may skip the restored jobs unless you stop it and set them with "
                    "`sealane group reset`"
                ));
            else if (kind == client::GroupKind::kShare && is_wire_code(code) && !is_retriable(code))
                refused_.push_back(concat(done.error().to_string(), "; the point has", listed));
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
            for (const auto& [id, saved] : plan_.partitions())
                if (!stable.at(id) || stable.at(id)->offset < saved.end) open = id.to_string();
            if (open.empty()) co_return Status{};
            if (target_.world().now() >= deadline)
                co_return fail(
                    ErrorCode::kDeadlineExceeded, open + " still has an open transaction"
                );
            if (!co_await target_.pause(50ms)) co_return fail(Error::stopped());
        }
    }

    Task<Status> for_each_topic(std::function<Task<Status>(const PlannedTopic&)> step) {
        Status all;
        const auto run_step = [&](const PlannedTopic* topic) -> Task<void> {
            const Status done = co_await step(*topic);
            if (!done) all = fail(done.error().in(topic->name));
        };
        std::vector<const PlannedTopic*> topics;
        for (const PlannedTopic& topic : plan_.topics) topics.push_back(&topic);
        co_await runtime::for_each_at_once<const PlannedTopic*>(target_.world(), topics, run_step);
        co_return all;
    }

    Task<Status> finish_topics() {
        starts_ = co_await offsets_at(client::StartAt::earliest());
        co_return co_await for_each_topic([this](const PlannedTopic& topic) {
            return finish_topic(topic);
        });
    }

    // Only a promoted link lets settings change under the mark, which keeps producers out until
    // they apply.
    Task<Status> finish_topic(const PlannedTopic& topic) {
        if (plan_.choice.has_new_offsets) {
            SEALANE_CO_CHECK(co_await unmark(topic));
            co_return co_await apply_settings(topic);
        }
        SEALANE_CO_CHECK(co_await trim(topic));
        SEALANE_CO_CHECK(co_await apply_settings(topic));
        SEALANE_CO_CHECK(co_await unmark(topic));
        co_return Status{};
    }

    Task<Result<bool>> unmark(const PlannedTopic& topic) {
        return set_restore_mark(target_, topic.name, std::nullopt, soon());
    }

    // A log that began in the middle of a batch got the whole batch.
    Task<Status> trim(const PlannedTopic& topic) {
        bool is_marked = true;
        std::int32_t index = 0;
        for (const SavedPartition& saved : topic.saved.partitions) {
            const TopicPartition id{topic.name, PartitionId(index++)};
            SEALANE_CO_TRY(const client::ListedOffset start, starts_.at(id));
            if (start.offset >= saved.start) continue;
            // The mark forbids trimming, and so may the topic's own settings.
            if (std::exchange(is_marked, false)) {
                SEALANE_CO_CHECK(co_await set_loading_settings(topic.name));
                SEALANE_CO_CHECK(co_await unmark(topic));
            }
            SEALANE_CO_CHECK(co_await delete_records(id, saved.start));
        }
        co_return Status{};
    }

    // The leader refuses until it has learned that the mark is gone.
    Task<Result<Offset>> delete_records(TopicPartition id, Offset before) {
        const Instant deadline = soon();
        while (true) {
            auto start = co_await admin_.delete_records(id, before, deadline);
            if (start || !is_retriable(start.error().code()) || target_.world().now() >= deadline)
                co_return start;
            if (!co_await target_.pause(50ms)) co_return fail(Error::stopped());
        }
    }

    Task<Status> apply_settings(const PlannedTopic& topic) {
        using Change = client::ConfigChange;
        const client::ConfigResource resource{client::ConfigResource::Type::kTopic, topic.name};
        std::vector<Change> changes;
        for (const auto& [name, value] : settings_while_loading())
            if (!topic.settings.contains(name))
                changes.push_back({name, Change::Operation::kDelete, {}});
        for (const auto& [name, value] : settings_at(target_, topic))
            changes.push_back({name, Change::Operation::kSet, value});
        if (co_await admin_.alter_configs(resource, changes, soon())) co_return Status{};
        // Apache Kafka and Sealane each have settings that the other lacks.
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
    std::map<std::string, Uuid> pins_;  // that the link is known to have
    OffsetTranslation translation_;
    std::vector<std::string> refused_;
    bool has_link_ = false;
    bool has_asked_promotion_ = false;
};

}  // namespace

Task<Result<std::vector<std::string>>> run_restore(
    Archive& archive, ClusterClient& target, const RestorePlan& plan, ByteProgress progress
) {
    Restoration restoration(target, plan);
    auto refused = co_await restoration.run(archive, std::move(progress));
    if (!refused) co_return fail(co_await restoration.explain(refused.error()));
    co_return refused;
}

Task<Result<UnfinishedRestores>> unfinished_restores(ClusterClient& target, Instant deadline) {
    UnfinishedRestores restores;
    SEALANE_CO_TRY(const auto groups, co_await client::Admin(target).list_groups(deadline));
    for (const auto& group : groups) {
        if (!is_restore_group(group.group_id)) continue;
        SEALANE_CO_TRY(
            const auto marked, co_await topics_marked_by(target, group.group_id, deadline)
        );
        if (marked.empty()) continue;
        std::vector<std::string>& topics = restores[group.group_id];
        for (const auto& [name, producer] : marked) topics.push_back(name);
        // Without the setting, a topic is complete, or its operator has chosen to keep it.
        const std::string key(kafka::kUnfinishedRestore);
        SEALANE_CO_TRY(
            auto settings, co_await client::read_topic_settings(target, topics, {key}, deadline)
        );
        std::erase_if(topics, [&](const std::string& name) {
            return settings[name][key].value == kafka::kNoRestore;
        });
    }
    const auto links = co_await links_of_target(target, deadline);
    if (!links && links.error().code() == ErrorCode::kUnsupportedVersion) co_return restores;
    SEALANE_CO_CHECK(links);
    for (const ReportedLink& link : *links) {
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
        const bool is_link = link.starts_with(kRestoreLinkPrefix);
        if (is_link) SEALANE_CO_CHECK(co_await alter_restore_link(target, link, kafka::kLinkPause));
        for (const std::string& topic : topics) {
            Status deleted = co_await admin.delete_topic(topic, restore_step_deadline(target));
            if (!deleted && deleted.error().code() != ErrorCode::kUnknownTopicOrPartition)
                co_return deleted;
        }
        if (is_link) {
            SEALANE_CO_CHECK(co_await alter_restore_link(target, link, kafka::kLinkDelete));
            continue;
        }
        Status unmarked = co_await admin.delete_group(link, restore_step_deadline(target));
        if (!unmarked && unmarked.error().code() != ErrorCode::kGroupIdNotFound) co_return unmarked;
    }
    co_return Status{};
}

Task<Status> set_pinned_topics_aside(
    ClusterClient& target, std::string link, std::vector<std::string> topics
) {
    kafka::AlterMirrorLinkRequest request;
    for (const std::string& name : topics)
        request.topics.push_back({name, target.world().random_uuid(), name});
    SEALANE_CO_CHECK(
        co_await alter_restore_link(target, std::move(link), kafka::kLinkReplaceTopics, request)
    );
    co_return Status{};
}

Task<Status> set_topics_aside(ClusterClient& target, std::vector<std::string> topics) {
    if (topics.empty()) co_return Status{};
    const std::string link = concat(
        kRestoreLinkPrefix,
        "abort-",
        hex32(static_cast<std::uint32_t>(target.world().rng().below(UINT32_MAX)))
    );
    kafka::AlterMirrorLinkRequest request;
    request.source_cluster_id = "backup";
    SEALANE_CO_CHECK(co_await alter_restore_link(target, link, kafka::kLinkUpsert, request));
    const Status replaced = co_await set_pinned_topics_aside(target, link, std::move(topics));
    UnfinishedRestores without_topics{{link, {}}};
    const Status removed = co_await abort_restores(target, std::move(without_topics));
    SEALANE_CO_CHECK(replaced);
    co_return removed;
}

}  // namespace sealane::backup
