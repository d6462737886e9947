// TopicKeeper: target topics with enough partitions. Their settings are in topic_configuring.cpp.

#include "common/base/mutants.hpp"
#include "common/base/text.hpp"
#include "common/client/list_offsets.hpp"
#include "common/client/topic_settings.hpp"
#include "common/config/relay_topics.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "common/kafka/records/link_report_codes.hpp"
#include "common/link/link_topic_names.hpp"
#include "common/runtime/at_once.hpp"
#include "mirror/target/kafka/foreign_target.hpp"
#include "mirror/target/key_translation.hpp"
#include "mirror/target/partition_spread.hpp"
#include "mirror/target/refill_wait.hpp"
#include "mirror/target/topic_keeper.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kMakingPatience = 30s;
constexpr std::size_t kTopicsAtOnce = 200;
constexpr std::int32_t kPartitionsAtOnce = 2000;

// Some services take cleanup.policy only when a topic is created, so it is never left out.
enum class CreateWith : std::uint8_t { kAllSettings, kRetention, kCleanupPolicy };

void reduce_settings(client::NewTopic& topic, CreateWith kept) {
    std::erase_if(topic.configs, [kept](const auto& setting) {
        if (kept == CreateWith::kCleanupPolicy) return setting.first != "cleanup.policy";
        return kept == CreateWith::kRetention && !config::is_retention_setting(setting.first);
    });
}

void add_declared_settings(const config::TopicPolicy& policy, client::NewTopic& topic) {
    if (!policy.declared.contains(topic.name)) return;
    if (policy.declares_retention(topic.name))
        std::erase_if(topic.configs, [&policy](const auto& setting) {
            return config::is_retention_setting(setting.first) &&
                   !policy.overrides.contains(setting.first);
        });
    for (const auto& [name, value] : policy.declared.at(topic.name)) topic.configs[name] = value;
}

std::int32_t needed_partitions(const HalfConfig& half, const Topics::Topic& source) {
    return std::max(source.partition_count, compacts(source.configs) ? 0 : half.spread_over);
}

// Partitions cannot be removed again, so no source adds any beyond a declared count.
std::int32_t most_partitions(
    const HalfConfig& half, const std::string& target, std::int32_t wanted
) {
    const std::int32_t declared = half.topic_policy.partitions_of(target);
    return declared == 0 || SEALANE_MUTANT("source-repartitions-hub") ? wanted : declared;
}

std::string unreplicated_partitions_text(
    const Topics::Topic& source, const std::string& target, std::int32_t count
) {
    return concat("partitions ", count, " and above are not replicated: ", target, " has ", count) +
           concat(" partitions at the target and ", source.partition_count, " at the source, and ");
}

// Whether links have written to the partitions, but not from this topic of the link's source.
Task<bool> has_only_other_origins(
    LinkBoard& board, const Topics::Topic& topic, std::string target
) {
    std::set<TopicPartition> asked;
    for (std::int32_t i = 0; i < topic.partition_count; ++i)
        asked.insert({target, placed_partition(board, topic.name, i)});
    const TargetPositions positions =
        co_await ask_target_positions(board, std::move(asked), board.world().now() + kPatience);
    bool has_origins = false;
    for (const auto& [id, partition] : positions.partitions) {
        for (const auto& one : partition.origins) {
            if (one.origin.cluster_id == board.source_cluster_id &&
                one.origin.topic_name == topic.name)
                co_return false;
            has_origins = true;
        }
    }
    co_return has_origins;
}

std::string placement_mismatch(
    const Topics::Topic& source, const client::TopicInfo& target, const HalfConfig& half
) {
    const std::int16_t replication_factor = half.topic_policy.replication_factor;
    const bool spreads = half.partitions == config::PartitionPlacement::kSpread;
    if (half.kind == LinkKind::kAggregate && compacts(source.configs) &&
        std::ssize(target.partitions) > source.partition_count &&
        !SEALANE_MUTANT("silently-split-keys"))
        return concat(target.name, " has ", target.partitions.size(), " partitions at the target") +
               concat(" and ", source.partition_count, " at the source: records keep their ") +
               "partition, so equal keys from writers with different counts do not meet, and "
               "compaction keeps old values and deleted keys; give all these topics the same "
               "count, "
               "or each site its own keys";
    if (spreads && compacts(source.configs))
        return "it is compacted, so new partitions are not spread: a key must stay in one "
               "partition; give it a link without partitions: spread";
    const auto& overrides = half.topic_policy.overrides;
    const auto relay = overrides.find(std::string(config::kRelayOnly));
    const bool has_producers = relay == overrides.end() || relay->second != "true";
    if (!spreads && has_producers && std::ssize(target.partitions) > source.partition_count)
        return target.name + " has " + std::to_string(target.partitions.size()) +
               " partitions at the target and " + std::to_string(source.partition_count) +
               " at the source: records keep their partition, so a producer at the target writes a "
               "key to another partition than the link; give both topics the same count";
    if (replication_factor < 0 || target.partitions.empty()) return {};
    const std::ptrdiff_t replicas = std::ssize(target.partitions.front().replicas);
    if (replicas == replication_factor) return {};
    return target.name + " has replication factor " + std::to_string(replicas) + ", not " +
           std::to_string(replication_factor) +
           ": the link sets it only for new topics; reassign the topic's partitions";
}

ReplicaCounts wanted_replicas(const HalfConfig& half, const Topics::Topic& source) {
    if (!keeps_replication_factor(half)) return {};
    return {source.replication_factor, source.factor_is_minimum};
}

// Returns 0 if no broker says it.
Task<std::int16_t> read_default_factor(client::ClusterClient& cluster) {
    const std::vector<BrokerId> brokers = cluster.metadata().broker_ids();
    if (brokers.empty()) co_return 0;
    client::Admin admin(cluster);
    const client::ConfigResource broker{
        client::ConfigResource::Type::kBroker, std::to_string(brokers.front().value)
    };
    // A broker that has just failed is still listed, and must not delay new topics for long.
    auto settings = co_await admin.describe_configs(broker, cluster.world().now() + 2s);
    if (!settings) co_return 0;
    const std::string value = (*settings)["default.replication.factor"].value.value_or("");
    std::int16_t factor = 0;
    std::from_chars(value.data(), value.data() + value.size(), factor);
    co_return factor;
}

// The target has too few brokers, or a limit such as sealane.topic.max.replication.factor.
bool refuses_factor(const Error& error) {
    return error.code() == ErrorCode::kInvalidReplicationFactor ||
           (error.code() == ErrorCode::kPolicyViolation &&
            error.detail().contains("replication.factor"));
}

// Tries the next of a topic's `factors` while the target refuses the present one, and removes those
// that were refused. A topic without any has its own.
Task<std::map<std::string, Status>> create_with_factors(
    client::ClusterClient& cluster,
    std::vector<client::NewTopic> topics,
    std::map<std::string, std::vector<std::int16_t>>& factors
) {
    client::Admin admin(cluster);
    std::map<std::string, Status> made;
    while (!topics.empty()) {
        for (client::NewTopic& topic : topics)
            if (!factors[topic.name].empty()) topic.replication = factors[topic.name].front();
        auto done = co_await admin.create_topics(topics, cluster.world().now() + kMakingPatience);
        std::erase_if(topics, [&](const client::NewTopic& topic) {
            const Status& status = made[topic.name] = done.at(topic.name);
            return status || !refuses_factor(status.error()) || factors[topic.name].size() <= 1;
        });
        for (const client::NewTopic& topic : topics)
            factors[topic.name].erase(factors[topic.name].begin());
    }
    co_return made;
}

}  // namespace

std::vector<Topics::Config> TopicKeeper::settings_for(const Topics::Topic& topic) const {
    const HalfConfig& half = board_.context.half;
    // An older Sealane broker would stamp the batches of an aggregate too.
    const bool keeps_timestamps =
        half.kind == LinkKind::kReplica || (board_.target_abilities & kafka::kKeepsTimestamps) != 0;
    TargetTraits target =
        board_.foreign == nullptr
            ? TargetTraits{TargetKind::kSealane, false, keeps_timestamps}
            : TargetTraits{TargetKind::kForeign, board_.foreign->limits_times(), false};
    target.takes_other_settings = half.copies_all_topic_settings;
    std::vector<Topics::Config> wanted = wanted_settings(topic, half.topic_policy, target);
    // The mark of a restore is only for a copy that loses it together with its source.
    if (half.kind != LinkKind::kReplica)
        std::erase_if(wanted, [](const Topics::Config& one) {
            return one.name == kafka::kUnfinishedRestore;
        });
    return wanted;
}

Task<void> TopicKeeper::fit_targets(const Topics& told, bool compare) {
    TargetsNow now;
    // All topics have just been listed. Where the notes may not be read, the target is taken as it
    // is.
    if (board_.notebook.is_listed() && !notes_read_) {
        const Status read = co_await board_.notebook.read(board_.world().now() + kPatience);
        if (!read && is_retriable(read.error().code())) {
            unfinished_ = true;
            co_return;
        }
    }
    notes_read_ = true;
    other_sources_.expire();
    if (compare) {
        co_await read_settings(told.topics, now);
        now.shared = co_await shared_targets();
    }
    std::vector<Topics::Topic> slice;
    std::int32_t partitions = 0;
    for (const Topics::Topic& topic : told.topics) {
        const auto carried = board_.topics.find(topic.name);
        if (carried == board_.topics.end() || carried->second.cause) continue;
        const bool full =
            slice.size() == kTopicsAtOnce || partitions + topic.partition_count > kPartitionsAtOnce;
        if (full && !slice.empty()) {
            co_await fit_slice(std::exchange(slice, {}), now);
            partitions = 0;
        }
        slice.push_back(topic);
        partitions += topic.partition_count;
    }
    co_await fit_slice(std::move(slice), now);
}

// What is ready is carried while the next ones are made.
Task<void> TopicKeeper::fit_slice(std::vector<Topics::Topic> slice, TargetsNow& now) {
    const Status noted = co_await note_local_settings(slice);
    if (!noted) {
        unfinished_ = true;
        const std::string why =
            "the link cannot record which settings are local: " + noted.error().to_string();
        for (const Topics::Topic& topic : slice) block(topic.name, why);
        co_return;
    }
    co_await note_size_limits(slice);
    now.made = co_await create_missing(slice);
    const std::vector<Topics::Topic> topics = slice;
    // The target's defaults show only now.
    std::vector<Topics::Topic> created = slice;
    std::erase_if(created, [&](const Topics::Topic& one) {
        return !now.made.contains(target_of(one.name));
    });
    co_await read_settings(created, now);
    co_await runtime::for_each_at_once<Topics::Topic>(
        board_.world(),
        std::move(slice),
        [this, &now](Topics::Topic topic) -> Task<void> {
            const std::string name = topic.name;
            const bool told = now.made.contains(target_of(name)) || !now.settings.empty();
            const auto fitted = co_await fit_target(std::move(topic), now);
            if (!fitted) unfinished_ = true;
            if (fitted && told) warn(name, &CarriedTopic::trouble, *fitted);
            const auto carried = board_.topics.find(name);
            if (carried == board_.topics.end()) co_return;
            if (fitted) co_return carried->second.failure.clear();
            carried->second.trouble = fitted.error().to_string();
            carried->second.failure.note(fitted, board_.world().now());
        }
    );
    board_.tell();
    co_await note_settings(topics);
}

Task<Result<std::string>> TopicKeeper::fit_target(Topics::Topic topic, const TargetsNow& now) {
    client::ClusterClient& cluster = board_.context.cluster;
    const std::string target = target_of(topic.name);
    if (const auto made = now.made.find(target); made != now.made.end()) {
        SEALANE_CO_CHECK(take_made(topic, made->second));
    }
    const client::TopicInfo* existing = cluster.metadata().topic(target);
    if (existing == nullptr)
        co_return fail(ErrorCode::kLeaderNotAvailable, "topic " + target + " is not visible yet");
    client::TopicInfo copy = *existing;
    if (!board_.topics[topic.name].ready) {
        SEALANE_CO_TRY(std::string obstacle, co_await check_key_translation(board_, topic, copy));
        std::string_view code = kafka::report_code::kTopicBlocked;
        if (obstacle.empty()) {
            SEALANE_CO_TRY(obstacle, co_await find_pending_refill(board_, target));
            code = kafka::report_code::kAwaitsRefill;
        }
        if (!obstacle.empty()) {
            block(topic.name, std::move(obstacle), code);
            co_return "";
        }
    }
    ReplicaCounts& replicas = board_.topics[topic.name].replicas;
    const std::int16_t of_copy = replication_factor_of(copy, replicas.at_target);
    replicas = wanted_replicas(board_.context.half, topic);
    replicas.at_target = of_copy;
    const std::string mismatch = placement_mismatch(topic, copy, board_.context.half);
    SEALANE_CO_TRY(topic.partition_count, co_await fit_partitions(topic, std::move(copy)));
    SEALANE_CO_CHECK(co_await place_partitions(board_, topic, target));
    const std::string misplacement = describe_misplacement(board_, topic);
    warn(topic.name, &CarriedTopic::mismatch, misplacement.empty() ? mismatch : misplacement);
    SEALANE_CO_TRY(std::string trouble, co_await fit_settings(topic, now));
    // The backlog would expire on arrival, and never be copied again. A copy that has begun
    // continues, because new records are safer at both clusters.
    if (const CarriedTopic& carried = board_.topics[topic.name];
        !carried.ready && carried.may_lose_records && !board_.follows_log_start()) {
        const bool continues = co_await has_begun(topic);
        if (!continues && board_.topics[topic.name].unapplied.empty())
            co_return fail(ErrorCode::kBusy, "the topic's settings are not known yet");
        if (!continues) co_return trouble;
    }
    if (const client::TopicInfo* known = cluster.metadata().topic(target))
        board_.topics[topic.name].target_id = known->id;
    add_copies(topic);
    co_return trouble;
}

Task<bool> TopicKeeper::has_begun(const Topics::Topic& topic) {
    const std::string target = target_of(topic.name);
    // A standby's positions are unknown until the mirror has joined, but only the link writes it.
    if (board_.foreign != nullptr && (board_.foreign->joined() || !board_.context.half.into_kafka))
        co_return board_.foreign->carried_id(topic.name, target).has_value();
    if (board_.context.half.kind == LinkKind::kAggregate) {
        const bool joins = co_await has_only_other_origins(board_, topic, target);
        if (joins) co_return false;
    }
    std::map<TopicPartition, client::StartAt> asked;
    for (std::int32_t i = 0; i < topic.partition_count; ++i)
        asked[{target, placed_partition(board_, topic.name, i)}] = client::StartAt::latest();
    const auto ends = co_await client::list_offsets(
        board_.context.cluster, std::move(asked), false, board_.world().now() + kPatience
    );
    co_return std::ranges::any_of(ends, [](const auto& end) {
        return end.second && end.second->offset > Offset(0);
    });
}

Task<Result<std::int32_t>> TopicKeeper::fit_partitions(
    const Topics::Topic& topic, client::TopicInfo existing
) {
    const auto count = static_cast<std::int32_t>(existing.partitions.size());
    const std::int32_t needed = needed_partitions(board_.context.half, topic);
    const std::int32_t most =
        std::max(count, most_partitions(board_.context.half, existing.name, needed));
    // If only `spread_over` asks for more, place_partitions() finds out whether they are needed.
    const auto keep_count = [&](const std::string& why) {
        block(topic.name, count < topic.partition_count ? why : "");
        return std::min(count, topic.partition_count);
    };
    if (count < std::min(most, needed)) {
        SEALANE_CO_TRY(const LocalProducers spared, co_await producers_to_spare(topic.name));
        if (spared == LocalProducers::kUnknown) {
            co_return keep_count(
                unreplicated_partitions_text(topic, existing.name, count) +
                "the mirror cannot tell whether more would move the keys of local producers; "
                "grant it Read on this topic and on __sealane_link.* at the target, or add the "
                "partitions yourself"
            );
        }
        if (spared == LocalProducers::kFound) {
            co_return keep_count(
                unreplicated_partitions_text(topic, existing.name, count) +
                "more would move the keys of its local producers; add the "
                "partitions yourself, or set alter_shared_topics on the link "
                "(alter.shared.topics in a mirror's own file)"
            );
        }
        const Status added = co_await admin_.create_partitions(
            existing.name, most, board_.world().now() + kPatience
        );
        if (!added && lacks_permission(added.error().code())) {
            co_return keep_count(concat(
                "partitions ",
                count,
                " and above are not replicated; grant the mirror Alter on topic ",
                existing.name,
                " at ",
                board_.context.half.cluster,
                ", or add the partitions yourself"
            ));
        }
        SEALANE_CO_CHECK(added);
    }
    std::string blocker;
    if (most < topic.partition_count)
        blocker =
            unreplicated_partitions_text(topic, existing.name, most) +
            "the target's count is declared; raise `partitions` in the topology and apply it, "
            "or move the source's records to a topic with fewer partitions";
    block(topic.name, std::move(blocker));
    co_return std::min(most, topic.partition_count);
}

LinkRecords TopicKeeper::link_records_in(const std::string& target) const {
    if (board_.foreign == nullptr) return LinkRecords::kInRuns;
    for (const auto& [name, topic] : board_.topics)
        if (topic.target == target && board_.foreign->carried_id(name, target))
            return LinkRecords::kInTransactions;
    const std::string own = kafka::positions_topic_of(board_.context.half.link);
    for (const std::string& name : board_.context.cluster.metadata().topic_names())
        if (client::is_link_topic(name) && name != own) return LinkRecords::kInTransactions;
    return LinkRecords::kNone;
}

// MirrorMaker's records look like those of a local producer, and MirrorMaker altered its topics
// too.
Task<Result<LocalProducers>> TopicKeeper::producers_to_spare(std::string source) {
    const HalfConfig& half = board_.context.half;
    if (half.kind == LinkKind::kReplica || half.topic_policy.alter_shared || half.begin.mirrormaker)
        co_return LocalProducers::kNone;
    if (board_.topics[source].has_local_producers) co_return LocalProducers::kFound;
    client::ClusterClient& cluster = board_.context.cluster;
    const Instant deadline = board_.world().now() + kPatience;
    const std::string target = target_of(source);
    SEALANE_CO_TRY(client::TopicInfo topic, co_await cluster.topic(target, deadline));
    const LinkRecords links = link_records_in(target);
    const auto found = co_await has_local_records(cluster, std::move(topic), links, deadline);
    // The link's first records are in the topic before their transaction gives it a position.
    const bool is_writing = std::ranges::any_of(board_.copies_of(source), [](const auto& entry) {
        return entry.second.copy.parts_in_flight() > 0;
    });
    if (found && *found && links == LinkRecords::kNone &&
        (is_writing || link_records_in(target) != links))
        co_return fail(ErrorCode::kBusy, "the link is writing its first records to " + target);
    if (!found && found.error().code() == ErrorCode::kTopicAuthorizationFailed)
        co_return LocalProducers::kUnknown;
    SEALANE_CO_CHECK(found);
    board_.topics[source].has_local_producers = *found;
    co_return *found ? LocalProducers::kFound : LocalProducers::kNone;
}

// By target. Settings that the target does not take must not keep the others from being set, nor
// the topic from being carried: it is created with fewer, and gets the rest one by one.
Task<std::map<std::string, Status>> TopicKeeper::create_missing(
    const std::vector<Topics::Topic>& topics
) {
    client::ClusterClient& cluster = board_.context.cluster;
    std::map<std::string, client::NewTopic> missing;
    std::map<std::string, ReplicaCounts> kept_replicas;
    for (const Topics::Topic& topic : topics) {
        const std::string target = target_of(topic.name);
        if (cluster.metadata().topic(target) != nullptr) continue;
        if (!may_create(topic)) continue;
        client::NewTopic& one = missing[target];
        one.name = target;
        one.replication = board_.context.half.topic_policy.replication_factor;
        if (const auto wanted = wanted_replicas(board_.context.half, topic); wanted.at_source > 0)
            kept_replicas[target] = wanted;
        const std::int32_t needed = needed_partitions(board_.context.half, topic);
        one.partitions =
            most_partitions(board_.context.half, target, std::max(one.partitions, needed));
        for (const auto& config : settings_for(topic)) one.configs[config.name] = config.value;
        add_declared_settings(board_.context.half.topic_policy, one);
    }
    std::map<std::string, std::vector<std::int16_t>> factors;
    if (!kept_replicas.empty()) {
        const std::int16_t usual = co_await read_default_factor(cluster);
        for (const auto& [name, wanted] : kept_replicas)
            factors[name] = factors_to_try(wanted, usual, cluster.metadata().broker_ids().size());
    }
    std::map<std::string, Status> made;
    for (const CreateWith kept :
         {CreateWith::kAllSettings, CreateWith::kRetention, CreateWith::kCleanupPolicy}) {
        std::vector<client::NewTopic> wanted;
        for (auto& [name, topic] : missing) {
            reduce_settings(topic, kept);
            wanted.push_back(topic);
        }
        if (wanted.empty()) break;
        auto done = co_await create_with_factors(cluster, std::move(wanted), factors);
        for (auto& [name, status] : done) {
            if (status || !client::refuses_settings(status.error().code())) missing.erase(name);
            made[name] = std::move(status);
        }
    }
    std::set<std::string> hidden;  // made by somebody else since they were listed
    for (const auto& [name, one] : made)
        if (!one && one.error().code() == ErrorCode::kTopicAlreadyExists) hidden.insert(name);
    const auto created =
        std::ranges::count_if(made, [](const auto& one) { return one.second.has_value(); });
    if (created > 0)
        log_.info("topics created", {{"link", board_.context.half.link}, {"topics", created}});
    if (!hidden.empty())
        (void)co_await board_.context.cluster.refresh(
            std::move(hidden), board_.world().now() + kPatience
        );
    co_return made;
}

Status TopicKeeper::take_made(const Topics::Topic& topic, const Status& made) {
    if (made) {
        CarriedTopic& carried = board_.topics[topic.name];
        carried.passed = carried.configs = settings_for(topic);
        carried.compared = carried.is_new = true;
        return {};
    }
    const ErrorCode code = made.error().code();
    if (code == ErrorCode::kTopicAlreadyExists) return {};
    if (!is_retriable(code) && !made.error().is_stopped())
        block(
            topic.name,
            concat(
                "the target does not create ",
                target_of(topic.name),
                ": ",
                made.error().to_string(),
                lacks_permission(code) ? "; grant the mirror Create on it" : ""
            )
        );
    return made;
}

Task<std::set<std::string>> TopicKeeper::shared_targets() {
    std::set<std::string> shared;
    if (board_.foreign != nullptr || board_.context.half.kind == LinkKind::kReplica)
        co_return shared;
    if (board_.world().now() < shared_until_) co_return shared_;
    const auto answer = co_await board_.context.cluster.send_any(
        kafka::MirrorLinksRequest{}, board_.world().now() + kPatience
    );
    if (!answer) unfinished_ = true;
    if (!answer) co_return shared;
    for (const auto& link : answer->links) {
        if (link.name == board_.context.half.link) continue;
        for (const auto& topic : link.topics) shared.insert(topic.target_topic);
    }
    shared_.clear();
    for (const auto& [name, topic] : board_.topics)
        if (shared.contains(topic.target)) shared_.insert(topic.target);
    // The response grows with the number of links, so each of them asks less often.
    shared_until_ =
        board_.world().now() + board_.context.config.topic_interval * std::ssize(answer->links);
    co_return shared;
}

}  // namespace sealane::mirror
