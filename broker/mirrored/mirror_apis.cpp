// The private APIs in the registry, AlterMirrorLink, and what the rest of the broker asks about
// mirrored topics.

#include "broker/api/registry.hpp"
#include "broker/errors/error_map.hpp"
#include "broker/failover/pair_identity_family.hpp"
#include "broker/failover/pair_takeover.hpp"
#include "broker/failover/pair_witness.hpp"
#include "broker/failover/recent_failover.hpp"
#include "broker/failover/rejoin.hpp"
#include "broker/failover/restore_link.hpp"
#include "broker/failover/standby.hpp"
#include "broker/failover/standby_restart.hpp"
#include "broker/failover/standby_retention.hpp"
#include "broker/failover/sync_table.hpp"
#include "broker/failover/witness.hpp"
#include "broker/metadata/producer_id_blocks.hpp"
#include "broker/mirrored/mirror_services.hpp"
#include "broker/mirrored/sync_changes.hpp"
#include "common/base/mutants.hpp"
#include "common/config/pair_logs.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/kafka/messages/mirror_queries.hpp"
#include "common/kafka/messages/mirror_restore.hpp"
#include "common/runtime/locked.hpp"

#include <algorithm>
#include <memory>

namespace sealane::broker {
namespace {

using runtime::Task;

// Adds a handler that works on the shared MirrorServices.
template <class Request>
void serve(
    ApiRegistry& registry,
    const std::shared_ptr<MirrorServices>& mirror,
    Task<Reply<typename Request::Response>> (*handler)(MirrorServices&, Request),
    RunsOn where = RunsOn::kEveryShard,
    ApiEntry::Placer placer = nullptr
) {
    registry.add<Request>(ServedVersions(0, 0), [mirror, handler](RequestContext, Request request) {
        return handler(*mirror, std::move(request));
    });
    registry.run_on(kafka::ApiTraits<Request>::kKey, where, std::move(placer));
}

// Long enough for leaders to be elected and followers to catch up, and shorter than clients wait.
constexpr Duration kPromotionPatience = 25s;

void refuse_request(kafka::AlterMirrorLinkResponse& response, const Error& error) {
    response.error_code = plain_code(error.code());
    response.error_message = error.detail();
}

// Where the partitions of a promoted link were opened, as the metadata has it.
std::vector<kafka::AlterMirrorLinkResponse::PromotedPartition> opened_before(
    const Image& image, const LinkState& link
) {
    std::vector<kafka::AlterMirrorLinkResponse::PromotedPartition> opened;
    for (const kafka::MirrorLinkEnd& end : link.ends) {
        if (config::is_pair_log(end.topic)) continue;
        const auto topic = image.topic(end.topic);
        const auto index = static_cast<std::size_t>(end.partition_index.value);
        if (topic == nullptr || index >= topic->partitions.size()) continue;
        const LeaderEpoch epoch = topic->partitions[index].leader_epoch;
        opened.push_back({end.topic, end.partition_index, end.end_offset, epoch});
    }
    return opened;
}

// Waits for the promotion that `response` began; it goes on when nobody waits any more.
Task<Result<kafka::AlterMirrorLinkResponse>> when_promoted(
    MirrorServices& mirror,
    std::string link,
    bool takes_over,
    kafka::AlterMirrorLinkResponse response
) {
    const Instant deadline = mirror.broker.world.now() + kPromotionPatience;
    const std::shared_ptr<Promotion> promotion = begin_promotion(mirror, link);
    while (promotion->running && mirror.broker.world.now() < deadline)
        (void)co_await promotion->changed.wait_until(deadline);
    if (promotion->done) {
        response.promoted = *promotion->done;
    } else if (promotion->running) {
        refuse_request(
            response,
            Error(
                ErrorCode::kRequestTimedOut,
                "the promotion continues; it waits for: " + promotion->trouble.to_string()
            )
        );
    } else if (promotion->trouble.code() != ErrorCode::kNone) {
        refuse_request(response, promotion->trouble);
    }
    if (const LinkState* now = mirror.table().find(link)) {
        response.link_state = now->state;
        response.link_epoch = now->epoch;
        // A transient error would make the caller order the failover again.
        if (takes_over && kafka::follows_source(now->state))
            refuse_request(
                response,
                Error(
                    ErrorCode::kPolicyViolation,
                    "the failover was aborted, by an operator or because the other cluster has "
                    "taken over; see sealane status"
                )
            );
        // Another controller opened them.
        if (response.promoted.empty() && kafka::has_opened(now->state))
            response.promoted = opened_before(*mirror.broker.metadata.image(), *now);
    }
    co_return response;
}

// What producers retry, so that they go on by themselves wherever they are led to next.
Status check_fences(MirrorServices& mirror, std::string_view topic, bool appended = false) {
    if (SEALANE_MUTANT("fence-only-first-shard") && !runtime::holds_shard(runtime::kFirstShard))
        return {};
    const FenceTable& fences = mirror.fences.get();
    if (fences.fences().empty() || SEALANE_MUTANT("open-fence")) return {};
    const auto known = mirror.broker.metadata.current().topic(topic);
    const std::string* link = known == nullptr ? nullptr : fences.link_over(known->id);
    if (link == nullptr) return {};
    // Who takes over in a planned move waits for what was appended before.
    if (appended && fences.fences().at(*link).planned) return {};
    return fail(
        ErrorCode::kNotLeaderOrFollower,
        "link " + *link + " has failed over: its target's clients write this topic now"
    );
}

Status may_produce(MirrorServices& mirror, std::string_view topic) {
    SEALANE_CHECK(mirror.check_readable());
    // First: an old writer that follows meanwhile may write again one day.
    SEALANE_CHECK(check_fences(mirror, topic));
    const LinkState* owner = mirror.table().owner_of(topic);
    SEALANE_CHECK(check_not_being_restored(mirror.broker.metadata.current(), owner, topic));
    if (owner == nullptr) return mirror.leases.check(topic);
    if (owner->released)
        return fail(
            ErrorCode::kPolicyViolation,
            "the topic is a read-only copy of the removed link " + owner->name +
                "; delete it to use its name here"
        );
    return fail(
        ErrorCode::kPolicyViolation,
        "the topic is a replica filled by link " + owner->name + "; promote the link to write here"
    );
}

Status check_settings_change(
    const Image& image,
    const TopicState& topic,
    const ConfigChanges& changes,
    std::string_view client_id
) {
    SEALANE_CHECK(check_standby_settings(image, topic, changes, client_id));
    if (client_id.starts_with(kafka::kMirrorClientIdPrefix)) return {};
    return check_restore_settings(image, topic, changes);
}

// What somebody says of himself, and who he has proved to be.
std::string who_asks(const RequestContext& context, const std::string& says) {
    const bool is_known = context.principal != "User:ANONYMOUS";
    if (says.empty() || !is_known) return says.empty() ? context.principal : says;
    return says + " as " + context.principal;
}

// The target of a replica link takes its own producer ids at once: clients may keep theirs until
// they write these topics one day.
LinkDecision register_link(
    const Image& image, const kafka::AlterMirrorLinkRequest& request, std::string_view own_id
) {
    LinkDecision decision = decide_link(image, request);
    const bool joins =
        request.kind == kafka::kReplicaLink && decision.answer.error_code == ErrorCode::kNone;
    if (joins)
        for (MetadataRecord& record : keep_producer_ids_apart(image, own_id))
            decision.records.push_back(std::move(record));
    // A standby that had a retention of its own may lack records.
    const LinkTable links = LinkTable::of(image);
    const LinkState* const before = links.find(request.link_name);
    if (joins && request.follows_log_start && before != nullptr && !before->follows_log_start)
        std::ranges::move(
            void_restart_check(image, before->name), std::back_inserter(decision.records)
        );
    if (!joins) return decision;
    auto fences = follow_pair_scope(image, request.scope);
    if (!fences) return broker::refuse(fences.error().code(), fences.error().detail());
    std::ranges::move(*fences, std::back_inserter(decision.records));
    return decision;
}

// A far standby that is released from its link gives up the pair's users, ACLs and quotas, unless
// it has taken over. If the link runs again, they arrive again.
void forget_pair_identities(
    const Image& image, const BrokerConfig& config, const std::string& link, Records& records
) {
    const std::string family(kPairIdentityFamily);
    const LinkTable links = LinkTable::of(image);
    if (const LinkState* known = links.find(link); known && !kafka::follows_source(known->state))
        return;
    for (const ListenerConfig& listener : config.listeners)
        if (const auto& pair = listener.pair; pair && pair->is_far && pair->far_link == link &&
                                              image.extensions(family).contains(pair->name))
            records.emplace_back(ExtensionRecord{family, pair->name, std::nullopt});
}

// All that this cluster keeps for a link as its source, target or witness.
LinkDecision release_link(
    const Image& image, const kafka::AlterMirrorLinkRequest& request, const BrokerConfig& config
) {
    if (Records unreadable = delete_unreadable(image, request.link_name); !unreadable.empty())
        return {std::move(unreadable), {}};
    LinkDecision decision = decide_hold(image, request);
    for (const std::string_view family :
         {kLeaseFamily,
          kWitnessFamily,
          kSyncFamily,
          kPrimarySyncFamily,
          kStandbyRestartFamily,
          kStandbyRetentionFamily})
        if (image.extensions(family).contains(request.link_name))
            decision.records.emplace_back(
                ExtensionRecord{std::string(family), request.link_name, std::nullopt}
            );
    for (const auto& more :
         {release_scope(image, request.link_name),
          release_standby(image, request.link_name),
          forget_witnessed_link(image, request.link_name)}) {
        if (!more) return broker::refuse(more.error().code(), more.error().detail());
        decision.records.insert(decision.records.end(), more->begin(), more->end());
    }
    forget_pair_identities(image, config, request.link_name, decision.records);
    if (decision.records.empty())
        return broker::refuse(
            ErrorCode::kResourceNotFound, "there is no retention hold for link " + request.link_name
        );
    return decision;
}

Task<Reply<kafka::MirrorLeaseResponse>> mirror_lease(
    MirrorServices& mirror, RequestContext context, kafka::MirrorLeaseRequest request
) {
    if (request.promise.seen_mark > 0 &&
        stored_sync_state(*mirror.broker.metadata.image(), kSyncFamily, request.link_name)
            .is_behind(request.promise.seen_mark))
        request.promise = {};
    kafka::MirrorLeaseResponse response = mirror.leases.answer(request);
    if (response.terms.witnessed) {
        constexpr Duration kSuccessorHoldsFor = 1s;
        Instant& until = mirror.successor_until[request.link_name];
        if (request.has_successor) until = context.received + kSuccessorHoldsFor;
        response.has_successor = context.received < until;
    }
    if (request.heartbeat.id != 0) {
        const auto peer = runtime::Endpoint::parse(context.client_address);
        if (request.heartbeat.host.empty())
            request.heartbeat.host = peer ? peer->host : context.client_address;
        mirror.live_mirrors.hear(std::move(request.heartbeat), context.received);
    }
    if (request.wants_risks) {
        response.mirrors = mirror.live_mirrors.at(context.received);
        response.expiring_certificate = mirror.broker.expiring_certificate();
    }
    co_return response;
}

void register_leases(ApiRegistry& registry, const std::shared_ptr<MirrorServices>& mirror) {
    registry.add<kafka::MirrorLeaseRequest>(
        ServedVersions(0, 0),
        [mirror](RequestContext context, kafka::MirrorLeaseRequest request) {
            return mirror_lease(*mirror, std::move(context), std::move(request));
        }
    );
    mirror->broker.on_ready.emplace_back([mirror] { mirror->is_registered = true; });
    registry.add_controller<kafka::AlterMirrorLeaseRequest>(
        ServedVersions(0, 0),
        [mirror](const RequestContext& context, kafka::AlterMirrorLeaseRequest request) {
            if (is_sync_operation(request)) return alter_sync_state(*mirror, std::move(request));
            request.hold.by = who_asks(context, request.hold.by);
            return alter_mirror_lease(*mirror, std::move(request));
        }
    );
    mirror->broker.metric_sources.push_back(&mirror->leases);
    mirror->broker.metric_sources.push_back(&mirror->watch);
}

// What the other handlers ask before they change a topic.
void register_write_checks(Services& services, const std::shared_ptr<MirrorServices>& mirror) {
    services.may_produce = [mirror](const Image&, std::string_view topic) {
        return may_produce(*mirror, topic);
    };
    services.conditions = [mirror, others = std::move(services.conditions)] {
        auto all = others();
        if (const Status& readable = mirror->check_readable(); !readable)
            all.push_back(
                {std::string(kafka::condition::kLinkUnreadable), readable.error().detail(), {}}
            );
        return all;
    };
    services.is_replica = [mirror](std::string_view topic) {
        return mirror->table().owner_of(topic) != nullptr;
    };
    services.is_aggregate = [mirror](std::string_view topic) {
        return mirror->table().is_aggregate(topic);
    };
    services.is_fenced = [mirror](std::string_view topic) { return !check_fences(*mirror, topic); };
    const auto guard = std::make_shared<runtime::Locked<CreationGuard>>();
    services.may_create = [guard](const Image& image, std::string_view topic) {
        return guard->lock()->check(image, topic);
    };
    services.id_of_copy = [guard](const Image& image, std::string_view topic) {
        return guard->lock()->id_of_copy(image, topic);
    };
    services.last_takeover = [mirror] {
        return last_takeover(mirror->table(), mirror->fences.get());
    };
    services.end_at_recent_failover = [mirror](const TopicPartition& partition) {
        return end_at_recent_failover(mirror->table(), partition, mirror->broker.world.wall());
    };
    services.may_acknowledge = [mirror](const Image& image, std::string_view topic) -> Status {
        SEALANE_CHECK(check_fences(*mirror, topic, true));
        SEALANE_CHECK(check_not_being_restored(image, nullptr, topic));
        return mirror->leases.check(topic);
    };
    services.cuts_transactions = [mirror] {
        return mirror->fences.get().cuts_transactions() || mirror->leases.lacks_any();
    };
}

void register_pair_checks(Services& services, const std::shared_ptr<MirrorServices>& mirror) {
    services.may_configure = check_settings_change;
    services.may_grow = check_standby_growth;
    services.is_taken_over = [mirror](const TopicState& topic) {
        return is_taken_over(mirror->table(), mirror->fences.get(), topic);
    };
    const auto view = std::make_shared<PublishedView<SyncTable>>(services.metadata);
    services.waits_for_standby = [&services, view](std::string_view name) {
        const auto topic = services.metadata.current().topic(name);
        if (topic == nullptr) return false;
        const StandbyPolicy::Mode mode = view->get().policy_of(*topic).mode;
        return mode == StandbyPolicy::Mode::kWaits || mode == StandbyPolicy::Mode::kRefuses;
    };
    services.has_synchronous_pair = [view] { return !view->get().empty(); };
    services.pair_log_mode = [mirror](std::string_view log) {
        const Image& image = mirror->broker.metadata.current();
        return pair_log_mode({image, mirror->table(), mirror->fences.get()}, log);
    };
    services.pair_takeover = [mirror](const PairConfig& pair, std::string_view log) {
        const Image& image = mirror->broker.metadata.current();
        return pair_takeover({image, mirror->table(), mirror->fences.get()}, pair.links, log);
    };
}

LinkDecision decide_link(
    const Image& image, const kafka::AlterMirrorLinkRequest& request, const Services& broker
) {
    switch (request.operation) {
        case kafka::kLinkUpsert:
            return register_link(image, request, broker.cluster_id);
        case kafka::kLinkFence:
            return decide_fence(image, request, broker.cluster_id);
        case kafka::kLinkRejoin:
            return decide_rejoin(image, request);
        case kafka::kLinkTruncateCopies:
            return decide_standby_rejoin(image, request);
        case kafka::kLinkHold:
            return decide_hold(image, request);
        case kafka::kLinkRelease:
            return release_link(image, request, broker.file_config);
        default:
            return decide_link(image, request);
    }
}

}  // namespace

Result<PartitionPtr> MirrorServices::led(std::string_view topic, PartitionId partition) const {
    const std::string name = std::string(topic) + "-" + std::to_string(partition.value);
    const auto known = broker.metadata.current().topic(topic);
    const auto index = static_cast<std::size_t>(partition.value);
    if (known == nullptr || partition.value < 0 || index >= known->partitions.size())
        return fail(ErrorCode::kUnknownTopicOrPartition, name + " is unknown");
    PartitionPtr found = broker.partitions.find(topic, partition);
    if (found == nullptr || !found->leads() || found->topic_id() != known->id)
        return fail(ErrorCode::kNotLeaderOrFollower, name + " is not led here");
    return found;
}

Task<Reply<kafka::AlterMirrorLinkResponse>> alter_mirror_link(
    MirrorServices& mirror, kafka::AlterMirrorLinkRequest request
) {
    kafka::AlterMirrorLinkResponse response;
    const Status changed = co_await mirror.broker.metadata.change(
        [&](const Image& image) -> Result<std::vector<MetadataRecord>> {
            // A decider would take an unreadable record for a missing one, and replace it.
            if (request.operation != kafka::kLinkRelease) SEALANE_CHECK(mirror.check_readable());
            LinkDecision decision = decide_link(image, request, mirror.broker);
            response = std::move(decision.answer);
            return std::move(decision.records);
        }
    );
    if (!changed) refuse_request(response, changed.error());
    const bool waits = request.operation == kafka::kLinkPromote ||
                       request.operation == kafka::kLinkRejoin ||
                       request.operation == kafka::kLinkTruncateCopies;
    if (response.error_code != ErrorCode::kNone || !waits) co_return response;
    co_return Reply<kafka::AlterMirrorLinkResponse>::later([&mirror, request, response] {
        return when_promoted(mirror, request.link_name, request.takes_authority, response);
    });
}

void register_mirror_apis(ApiRegistry& registry, Services& services) {
    auto mirror = std::make_shared<MirrorServices>(services);
    serve(registry, mirror, &mirror_positions);
    serve(registry, mirror, &mirror_append, RunsOn::kAnyShard, ApiRegistry::anywhere);
    serve(registry, mirror, &mirror_links);
    serve(registry, mirror, &mirror_translate, RunsOn::kAnyShard);
    serve(registry, mirror, &partition_digest);
    registry.let_nodes_use(kafka::kPartitionDigestApi);
    serve(registry, mirror, &mirror_runs, RunsOn::kAnyShard);
    serve(registry, mirror, &mirror_roots, RunsOn::kAnyShard);
    register_leases(registry, mirror);
    registry.add_controller<kafka::AlterMirrorLinkRequest>(
        ServedVersions(0, 0),
        [mirror](const RequestContext& context, kafka::AlterMirrorLinkRequest request) {
            request.asked_by = who_asks(context, request.asked_by);
            request.asked_at_ms = mirror->broker.world.wall().ms;
            return alter_mirror_link(*mirror, std::move(request));
        }
    );
    registry.add_cluster<kafka::MirrorPromoteRequest>(
        ServedVersions(0, 0),
        [mirror](
            RequestContext, kafka::MirrorPromoteRequest request
        ) -> Task<Reply<kafka::MirrorPromoteResponse>> {
            co_return Reply<kafka::MirrorPromoteResponse>::later(
                [mirror, request]() -> Task<Result<kafka::MirrorPromoteResponse>> {
                    co_return co_await mirror_promote(*mirror, request);
                }
            );
        }
    );
    services.partitions.add_state_factory([](const TopicPartition&) {
        std::vector<std::unique_ptr<LogState>> states;
        states.push_back(std::make_unique<OriginIndex>());
        return states;
    });
    // A view of its own: it is asked for images that are not published yet.
    services.partitions.set_epochs_from_elsewhere([view = std::make_shared<LinkView>()](
                                                      const std::shared_ptr<const Image>& image,
                                                      std::string_view topic
                                                  ) { return view->at(image).is_filled(topic); });
    const auto is_owned = [view = std::make_shared<LinkView>()](
                              const std::shared_ptr<const Image>& image, std::string_view topic
                          ) { return view->at(image).owner_of(topic) != nullptr; };
    services.partitions.set_truncated_by_link(is_owned);
    register_write_checks(services, mirror);
    register_pair_checks(services, mirror);
    follow_sync_states(services.partitions);
    services.on_ready.push_back([mirror] {
        mirror->broker.tasks.spawn([mirror] { return end_abandoned_transactions(*mirror); });
    });
    // When the node has started, and whenever it becomes the active controller later.
    services.on_ready.push_back([mirror] { resume_promotions(*mirror); });
    services.on_active.push_back([mirror] { resume_promotions(*mirror); });
}

}  // namespace sealane::broker
