#include "broker/metadata/broker_decisions.hpp"

#include "broker/metadata/auto_balance.hpp"
#include "broker/metadata/feature_decisions.hpp"
#include "broker/metadata/replica_sets.hpp"
#include "common/base/mutants.hpp"

#include <functional>
#include <set>

namespace sealane::broker {

namespace {

using Registration = kafka::BrokerRegistrationRequest;

bool contains(const std::vector<Uuid>& directories, const Uuid& directory) {
    return std::ranges::find(directories, directory) != directories.end();
}

using DepartureOf = std::function<Departure(const TopicRules&, const PartitionState&)>;

bool concerns(const PartitionState& state, BrokerId broker) {
    return state.leader == broker || has(state.isr, broker) || has(state.elr, broker) ||
           has(state.last_known_elr, broker);
}

// Takes the broker out of whatever its departure costs it, in every partition.
void add_departures(
    Records& records,
    const Image& image,
    const ClusterPolicy& policy,
    BrokerId broker,
    const DepartureOf& departure_of,
    const SilentBrokers& silent = {}
) {
    const ActiveBrokers active{.image = image, .leaving = broker};
    for_each_partition(
        image,
        policy,
        [&](const TopicState& topic,
            const TopicRules& rules,
            PartitionId id,
            const PartitionState& state) {
            if (!concerns(state, broker)) return;
            PartitionChange change(state, rules, active);
            change.remove(broker, departure_of(rules, state));
            if (has(state.isr, broker) && has_all(silent, without(state.isr, {broker})) &&
                compares_logs(state, active))
                change.set_isr({});
            if (auto record = change.build(topic.id, id)) records.emplace_back(*std::move(record));
        }
    );
}

Departure with_log(const TopicRules& /*rules*/, const PartitionState& /*state*/) {
    return Departure::kWithLog;
}

kafka::BrokerRegistrationChangeRecord change_of(const BrokerState& broker) {
    kafka::BrokerRegistrationChangeRecord record;
    record.broker_id = broker.id;
    record.broker_epoch = broker.epoch;
    return record;
}

kafka::RegisterBrokerRecord registration_record(const Registration& request, BrokerEpoch epoch) {
    kafka::RegisterBrokerRecord record;
    record.broker_id = request.broker_id;
    record.broker_epoch = epoch;
    record.incarnation_id = request.incarnation_id;
    for (const auto& one : request.listeners) {
        record.end_points.push_back({one.name, one.host, one.port, one.security_protocol});
    }
    for (const auto& one : request.features) {
        record.features.push_back({one.name, one.min_supported_version, one.max_supported_version});
    }
    record.rack = request.rack;
    record.fenced = true;
    record.log_dirs = request.log_dirs;
    record.file_defaults = request.file_defaults;
    return record;
}

Status check_registration(const Image& image, const Registration& request) {
    if (request.broker_id.value < 0 || request.listeners.empty()) {
        return fail(ErrorCode::kInvalidRegistration, "a broker needs an id and a listener");
    }
    for (const Uuid& directory : request.log_dirs) {
        if (!is_real_directory(directory)) {
            return fail(ErrorCode::kInvalidRegistration, "a log directory has a reserved id");
        }
        for (const auto& [id, other] : image.brokers()) {
            if (id == request.broker_id || !contains(other.log_dirs, directory)) continue;
            return fail(
                ErrorCode::kInvalidRegistration,
                "log directory " + directory.to_string() + " belongs to broker " +
                    std::to_string(id.value)
            );
        }
    }
    for (const auto& [name, level] : image.features()) {
        if (level == 0 || has_level(request, name, level)) continue;
        return fail(
            ErrorCode::kUnsupportedVersion,
            "the broker cannot work with " + name + " at level " + std::to_string(level)
        );
    }
    return {};
}

}  // namespace

bool brings_all_disks(const Registration& request, const BrokerState& old) {
    return std::ranges::all_of(old.log_dirs, [&request](const Uuid& directory) {
        return contains(request.log_dirs, directory);
    });
}

Result<RegistrationDecision> register_broker(
    const Image& image,
    const ClusterPolicy& policy,
    const Registration& request,
    SessionState session,
    BrokerEpoch next_epoch,
    const SilentBrokers& silent
) {
    const BrokerState* old = image.broker(request.broker_id);
    if (old != nullptr && old->incarnation == request.incarnation_id) {
        return RegistrationDecision{.records = {}, .epoch = old->epoch};
    }
    if (old != nullptr && session == SessionState::kAlive) {
        return fail(
            ErrorCode::kDuplicateBrokerRegistration,
            "another process is broker " + std::to_string(request.broker_id.value)
        );
    }
    SEALANE_CHECK(check_registration(image, request));
    RegistrationDecision decision{.records = {}, .epoch = next_epoch};
    const bool same_disks = old == nullptr || brings_all_disks(request, *old);
    const bool keeps_a_disk =
        same_disks ||
        std::ranges::find_first_of(old->log_dirs, request.log_dirs) != old->log_dirs.end();
    const bool clean = old != nullptr && request.previous_broker_epoch == old->epoch;
    // The note of a clean stop is removed at the next start, so only a snapshot brings it back.
    const bool is_restored = old != nullptr && request.previous_broker_epoch != kNoBrokerEpoch &&
                             request.previous_broker_epoch < old->epoch;
    auto registration = registration_record(request, next_epoch);
    registration.is_restored = is_restored && same_disks;
    decision.records.emplace_back(std::move(registration));
    add_departures(
        decision.records,
        image,
        policy,
        request.broker_id,
        [&](const TopicRules& rules, const PartitionState& state) {
            const auto directory = state.directory_of(request.broker_id);
            const bool has_it =
                directory ? keeps_a_disk && contains(request.log_dirs, *directory) : same_disks;
            if (!has_it && !SEALANE_MUTANT("empty-disk-in-sync")) return Departure::kEmpty;
            if (is_restored && state.replicas.size() > 1) return Departure::kEmpty;
            // What was synced before it was acknowledged is still there.
            return clean || rules.flush == FlushMode::kSynced ? Departure::kWithLog
                                                              : Departure::kUnsynced;
        },
        silent
    );
    for (auto& level : finalize_features(image, request)) {
        decision.records.emplace_back(std::move(level));
    }
    return decision;
}

Records unfence_broker(const Image& image, const ClusterPolicy& policy, BrokerId broker) {
    const BrokerState* state = image.broker(broker);
    if (state == nullptr || !state->fenced || state->in_controlled_shutdown) return {};
    auto unfenced = change_of(*state);
    unfenced.fenced = kFlagCleared;
    Records records{unfenced};
    const ActiveBrokers active{.image = image, .arriving = broker};
    for_each_partition(
        image,
        policy,
        [&](const TopicState& topic,
            const TopicRules& rules,
            PartitionId id,
            const PartitionState& partition) {
            if (partition.leader != kNoBroker || !has(partition.replicas, broker)) return;
            PartitionChange change(partition, rules, active);
            if (auto record = change.build(topic.id, id)) records.emplace_back(*std::move(record));
        }
    );
    return records;
}

Records fence_broker(
    const Image& image, const ClusterPolicy& policy, BrokerId broker, const SilentBrokers& silent
) {
    const BrokerState* state = image.broker(broker);
    if (state == nullptr || state->fenced) return {};
    auto fenced = change_of(*state);
    fenced.fenced = kFlagSet;
    Records records{fenced};
    add_departures(records, image, policy, broker, with_log, silent);
    return records;
}

Records start_controlled_shutdown(
    const Image& image, const ClusterPolicy& policy, BrokerId broker
) {
    const BrokerState* state = image.broker(broker);
    if (state == nullptr || !state->is_active()) return {};
    auto stopping = change_of(*state);
    stopping.in_controlled_shutdown = kFlagSet;
    Records records{stopping};
    add_departures(records, image, policy, broker, with_log);
    return records;
}

Result<Records> unregister_broker(
    const Image& image, const ClusterPolicy& policy, BrokerId broker
) {
    const BrokerState* state = image.broker(broker);
    if (state == nullptr) {
        return fail(
            ErrorCode::kBrokerIdNotRegistered,
            "broker " + std::to_string(broker.value) + " is not registered"
        );
    }
    kafka::UnregisterBrokerRecord gone;
    gone.broker_id = broker;
    gone.broker_epoch = state->epoch;
    Records records{gone};
    forget_balancing(records, image, broker);
    add_departures(
        records,
        image,
        policy,
        broker,
        [](const TopicRules& /*rules*/, const PartitionState& /*partition*/) {
            return Departure::kEmpty;
        }
    );
    return records;
}

Result<Records> assign_directory(
    const Image& image, const ClusterPolicy& policy, const ReplicaDirectory& asked
) {
    const BrokerState* broker = image.broker(asked.broker);
    if (broker == nullptr) return fail(ErrorCode::kBrokerIdNotRegistered);
    if (broker->epoch != asked.epoch) return fail(ErrorCode::kStaleBrokerEpoch);
    const Image::TopicPtr topic = image.topic(asked.topic);
    if (topic == nullptr) return fail(ErrorCode::kUnknownTopicId, asked.topic.to_string());
    const PartitionState* state = image.partition(asked.topic, asked.partition);
    if (state == nullptr) return fail(ErrorCode::kUnknownTopicOrPartition, topic->name);
    if (!has(state->replicas, asked.broker)) return fail(ErrorCode::kNotLeaderOrFollower);
    const Uuid known = state->has_lost_log(asked.broker)
                           ? kLostDirectory
                           : state->directory_of(asked.broker).value_or(kUnassignedDirectory);
    if (known == asked.directory) return Records{};
    const ActiveBrokers active{.image = image};
    const TopicRules rules = rules_of(policy, *topic);
    PartitionChange change(*state, rules, active);
    change.set_directory(asked.broker, asked.directory);
    if (asked.directory == kLostDirectory) {
        change.remove(asked.broker, Departure::kDamaged);
        change.raise_leader_epoch();
    }
    // A leader that has reopened its log on another disk needs its coordinators loaded again.
    if (broker->log_dirs.size() > 1 && state->leader == asked.broker && is_real_directory(known))
        change.raise_leader_epoch();
    auto record = change.build(asked.topic, asked.partition);
    Records records = record ? Records{*std::move(record)} : Records{};
    // A disk that was replaced without a restart is not in the registration yet.
    if (broker->log_dirs.size() > 1 && is_real_directory(asked.directory) &&
        !contains(broker->log_dirs, asked.directory)) {
        auto registration = change_of(*broker);
        registration.log_dirs = broker->log_dirs;
        registration.log_dirs.push_back(asked.directory);
        records.emplace_back(std::move(registration));
    }
    return records;
}

bool leads_any(const Image& image, BrokerId broker) {
    for (const auto& [name, topic] : image.topics()) {
        for (const PartitionState& state : topic->partitions) {
            if (state.leader == broker) return true;
        }
    }
    return false;
}

Records settle_partitions(const Image& image, const ClusterPolicy& policy) {
    Records records;
    for (const auto& [name, topic] : image.topics()) {
        settle_topic(records, image, *topic, rules_of(policy, *topic));
    }
    return records;
}

}  // namespace sealane::broker
