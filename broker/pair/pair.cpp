#include "broker/pair/pair.hpp"

#include "broker/api/internal_topics.hpp"
#include "broker/api/topic_creation.hpp"
#include "broker/failover/fence.hpp"
#include "broker/failover/lease.hpp"
#include "broker/failover/standby.hpp"
#include "broker/failover/standby_restart.hpp"
#include "broker/failover/sync_table.hpp"
#include "broker/metadata/retired_topic_ids.hpp"
#include "broker/metadata/settle_images.hpp"
#include "broker/pair/view_settings.hpp"
#include "broker/peers/peers.hpp"
#include "common/base/crc32c.hpp"
#include "common/config/pair_logs.hpp"
#include "common/link/pair_of_clusters.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// Longer than a switchover, and shorter than the request timeout of clients.
constexpr Duration kLongestHold = 3s;
// How long a cluster that starts as the primary waits for the other one before it serves clients.
constexpr Duration kConfirmationTimeout = 30s;
// After that, how long it waits to hear whether a far standby has taken over. Views come each
// second.
constexpr Duration kAwaitFarViewFor = 2s;
constexpr Duration kAskPeersEvery = 500ms;
constexpr Duration kFollowRoleAgain = 500ms;

// A pair's log has the partitions and settings of the cluster's own topic of that kind.
Task<Status> ensure_pair_log(Services& services, std::string name, std::string_view like) {
    NewTopic topic = internal_topic(services.config, like).value_or(NewTopic{});
    topic.name = std::move(name);
    return ensure_topic(services, std::move(topic));
}

}  // namespace

Pair::Pair(Services& services, const ListenerConfig& listener)
    : services_(services),
      listener_(listener),
      log_(services.world.log("broker.pair")),
      changed_(services.world.waits()) {}

void Pair::start() {
    runtime::TaskGroup& tasks = services_.tasks;
    tasks.on_stop([this] { changed_.notify_all(); });
    changes_.start();
    tasks.on_stop([this] { changes_.wake(); });
    tasks.spawn([this] { return confirm(); });
    if (services_.config.tier.has_store()) tasks.spawn([this] { return ask_peers_for_damage(); });
    tasks.spawn([this] {
        return settle_images(
            services_.metadata,
            services_.tasks,
            kFollowRoleAgain,
            [this](const MetadataStore::ImagePtr&) { return follow_role(); }
        );
    });
}

void Pair::read_new_image() {
    const bool is_first = image_ == nullptr;
    image_ = services_.metadata.image();
    own_view_.reset();
    if (is_first || link_records_ != image_->extensions(kLinkFamily) ||
        fence_records_ != image_->extensions(kFenceFamily))
        read_role();
    is_blank_ =
        !has_changed_roles_ && image_->topic(config::pair_groups_log(config().name)) == nullptr;
    is_restored_ = sync_.state().is_restored();
    // A drill's probes match the pair's patterns too, and fail over on their own.
    const auto is_written_here = [this](const auto& entry) {
        const std::string& topic = entry.first;
        return config().has_topic(topic) && !services_.is_fenced(topic) &&
               !services_.is_replica(topic);
    };
    leased_topic_.clear();
    if (!role_.is_primary) return;
    const auto topic = std::ranges::find_if(image_->topics(), is_written_here);
    if (topic != image_->topics().end()) leased_topic_ = topic->first;
}

void Pair::read_role() {
    link_records_ = image_->extensions(kLinkFamily);
    fence_records_ = image_->extensions(kFenceFamily);
    const LinkTable links = LinkTable::of(*image_);
    const FenceTable fences = FenceTable::of(*image_);
    if (has_far_standby()) read_far_role(links, fences);
    if (config().is_far) {
        role_ = {far_role_.is_open, 0};
        has_changed_roles_ = true;  // it never begins as the primary
        return;
    }
    kafka::MirrorLinksResponse report;
    report.cluster_id = services_.cluster_id;
    for (const std::string& name : config().links) {
        if (const LinkState* link = links.find(name)) report.links.push_back(report_of(*link));
        const auto fence = fences.fences().find(name);
        if (fence != fences.fences().end()) report.fences.push_back(report_of(fence->second));
    }
    has_changed_roles_ =
        !report.fences.empty() || std::ranges::any_of(report.links, [](const auto& link) {
            return kafka::has_opened(link.state);
        });
    const client::PairOfClusters pair(std::move(report), config().links);
    role_ = pair.standing(config().node_id_offset == 0);
    if (role_.is_primary) role_.authority = std::max(role_.authority, authority_after_takeover_);
}

bool Pair::is_rebuilt() const {
    // A snapshot may be from a time when this cluster was the standby.
    if (is_restored_) return role_.is_primary || (other_ && !other_->is_primary);
    return role_.is_primary && is_blank_ && other_has_history();
}

PairFacts Pair::facts() {
    read_image();
    PairFacts facts;
    facts.own = role_;
    if (is_rebuilt()) facts.own.is_primary = false;
    facts.is_confirmed = is_confirmed_ && !may_be_rebuilt();
    facts.has_lease =
        leased_topic_.empty() || services_.may_acknowledge(*image_, leased_topic_).has_value();
    if (has_far_standby()) facts.far = far_facts();
    if (!other_) return facts;
    facts.other = PairRole{other_->is_primary, other_->authority};
    facts.other_age = other_.age(services_.world.now());
    facts.other_certificate_is_invalid = other_->certificate_is_invalid;
    return facts;
}

kafka::PairHealth Pair::health() {
    const BlockedPartitions& blocked = health_.blocked();
    return {
        .impairment = blocked.text,
        .cannot_serve = blocked.is_outage || certificate_.is_invalid(),
        .other_is_impaired = other_ && (other_->is_impaired || other_->certificate_is_invalid),
        .cause = std::to_underlying(blocked.cause),
    };
}

Task<PairRoute> Pair::await_route(Instant since) {
    const Instant deadline = since + kLongestHold;
    for (;;) {
        const PairRoute route = route_of(facts());
        if (route != PairRoute::kWait) co_return route;
        if (services_.world.now() >= deadline || services_.tasks.stopping())
            co_return PairRoute::kClose;
        (void)co_await changed_.wait_until(deadline);
    }
}

Error Pair::turn_away() {
    ++turned_away_;
    return Error::stopped();
}

std::vector<kafka::PairView::Broker> Pair::own_brokers() const {
    return pair_brokers(*services_.metadata.image(), config(), listener_.name);
}

const kafka::PairView& Pair::primary_view() {
    return across_ && (!other_ || writer_is_across(facts())) ? *across_ : *other_;
}

std::vector<kafka::PairView::Broker> Pair::standby_brokers() {
    const PairFacts now = facts();
    std::vector<kafka::PairView::Broker> brokers;
    if (lists_standby(now)) brokers = other_->brokers;
    if (lists_standby_across(now))
        brokers.insert(brokers.end(), across_->brokers.begin(), across_->brokers.end());
    return brokers;
}

Task<bool> Pair::follow_role() {
    read_image();
    changes_.wake();
    changed_.notify_all();
    if (!std::exchange(was_rebuilt_, is_rebuilt()) && was_rebuilt_)
        log_.warning(
            "this cluster does not serve the pair, because only the other cluster has its data",
            {{"pair", config().name}}
        );
    if (role_.is_primary && (may_be_rebuilt() || is_rebuilt())) co_return false;
    const bool was_primary = std::exchange(was_primary_, role_.is_primary);
    if (!was_primary && role_.is_primary)
        log_.info("this cluster is the pair's primary", {{"pair", config().name}});
    if (was_primary && !role_.is_primary)
        log_.info("this cluster is no longer the pair's primary", {{"pair", config().name}});
    // A far standby has logs of its own, to which its link replicates the groups' offsets.
    if (!role_.is_primary && !config().is_far) co_return true;
    if (!is_confirmed_) co_return false;  // most brokers of a new cluster may still be starting
    if (!config().is_far && !is_current_primary(facts())) co_return false;
    // The standby names the primary's coordinators, and cannot have their logs created.
    const std::string& name = config().name;
    const Status groups =
        co_await ensure_pair_log(services_, config::pair_groups_log(name), kConsumerOffsetsTopic);
    const Status transactions = co_await ensure_pair_log(
        services_, config::pair_transactions_log(name), kTransactionStateTopic
    );
    co_return groups&& transactions;
}

// An old primary starts without a fence. Clients that know its addresses would write there until
// the fence arrives, and those records would end in the salvage.
Task<void> Pair::confirm() {
    const Instant deadline = services_.world.now() + kConfirmationTimeout;
    const bool began_as_primary = facts().own.is_primary;
    const WallTime began = services_.world.wall();
    while (!is_confirmed_ && !holds_lease() && !co_await is_served_by_a_peer()) {
        if (!began_as_primary && facts().own.is_primary) break;  // it has just taken over
        if (sync_.state().waived && sync_.state().since_ms >= began.ms) break;
        if (!is_confirmed_ && services_.world.now() >= deadline) {
            read_image();
            log_.warning(
                is_blank_ ? "a new or rebuilt cluster serves its pair only when it has heard the "
                            "other cluster; start that cluster and the mirrors"
                          : "the pair's other cluster has not been heard since this broker started",
                {{"pair", config().name}}
            );
            break;
        }
        if (!co_await services_.tasks.sleep(kAskPeersEvery)) co_return;
    }
    is_confirmed_ = true;
    changed_.notify_all();
    if (has_far_standby() && !config().is_far && began_as_primary && !across_)
        (void)co_await services_.tasks.sleep(kAwaitFarViewFor);
    awaits_far_view_ = false;
    changed_.notify_all();
}

bool Pair::holds_lease() {
    if (!facts().has_lease || leased_topic_.empty()) return false;
    const LeaseTable leases = LeaseTable::of(*image_);
    return std::ranges::any_of(config().links, [&](const std::string& link) {
        return leases.of_link(link).covers(*image_->topic(leased_topic_));
    });
}

Task<bool> Pair::is_served_by_a_peer() {
    const MetadataStore::ImagePtr image = services_.metadata.image();
    for (const auto& [id, broker] : image->brokers()) {
        if (id == services_.config.node_id || broker.fenced) continue;
        const auto response = co_await services_.peers.send(
            id,
            PeerLane::kBroker,
            kafka::DescribePairRequest{config().name},
            services_.world.now() + kAskPeersEvery
        );
        if (response && response->route == kafka::kPairServes) co_return true;
    }
    co_return false;
}

std::vector<Uuid> Pair::deleted_topics(PairRole role) const {
    std::vector<Uuid> ids;
    if (!other_ || other_->is_primary == role.is_primary) return ids;
    if (role.is_primary) {
        for (const Uuid& id : other_->deleted_topics)
            if (image_->topic(id) == nullptr && !is_unused_topic_id(*image_, id)) ids.push_back(id);
        return ids;
    }
    const LinkTable links = LinkTable::of(*image_);
    for (const std::string& name : config().links) {
        const LinkState* const link = links.find(name);
        if (link == nullptr || !kafka::follows_source(link->state)) continue;
        for (const kafka::MirrorLinkTopic& bound : link->topics)
            if (config().has_topic(bound.source_topic) &&
                topic_in(*other_, bound.source_topic) == nullptr)
                ids.push_back(bound.source_topic_id);
    }
    return ids;
}

void Pair::encode_view(ViewRole shown) {
    const PairRole role{shown.is_primary, role_.authority};
    kafka::PairView view = make_pair_view(*image_, config(), listener_.name, role);
    if (role.is_primary)
        add_settings(view, *image_, config(), services_.file_config.topic_defaults);
    view.deleted_topics = deleted_topics(role);
    if (has_far_standby()) add_far_link_to(view, shown.is_writer);
    identities_.add_to(view);
    for (const std::string& link : config().links)
        view.seen_mark =
            std::max(view.seen_mark, stored_sync_state(*image_, kPrimarySyncFamily, link).mark);
    view.needs_join =
        !role_.is_primary && std::ranges::any_of(config().links, [this](const std::string& link) {
            return standby_restart(*image_, link) == StandbyRestart::kNeedsJoin;
        });
    look_for_damaged_copy();
    view.needs_join |= !role_.is_primary && (damage_.is_here || damage_.is_at_a_peer);
    view.certificate_is_invalid = own_view_has_invalid_certificate_ = certificate_.is_invalid();
    view.is_impaired = own_view_is_impaired_ = !health_.blocked().text.empty();
    auto bytes = kafka::encode(view, 0);
    SEALANE_ASSERT(bytes.has_value());
    own_stamp_ = static_cast<std::int64_t>(bytes->size() << 32U | crc32c(bytes->view()));
    own_view_ = *std::move(bytes);
    own_view_role_ = shown;
}

kafka::DescribePairResponse Pair::describe(const kafka::DescribePairRequest& request) {
    const PairFacts now = facts();
    kafka::DescribePairResponse response;
    const PairRoute route = route_without_far_standby(now);
    response.route = static_cast<std::int8_t>(route);
    if (now.other) response.other_view_age_ms = to_ms(now.other_age);
    response.is_rebuilt = is_rebuilt();
    if (services_.world.now() >= damage_.next_look) look_for_damaged_copy();
    response.has_damaged_copy = damage_.is_here;
    response.refuses_share_group = refuses_share_group();
    if (route == PairRoute::kRedirect && other_)
        response.deleted_at_primary = other_->deleted_topics;
    // A new pair has no primary either if only its second cluster has topics.
    const bool is_new_pair = is_blank_ && !other_has_history();
    response.awaits_takeover =
        (is_restored_ && is_rebuilt()) ||
        (!has_changed_roles_ && !is_new_pair && !now.own.is_primary && route == PairRoute::kWait);
    response.identities_digest = identities_.digest();
    response.other_has_identities = identities_.are_at(other_);
    if (has_far_standby()) describe_far_link(now, response);
    response.certificate_is_invalid = certificate_.is_invalid();
    if (response.certificate_is_invalid != own_view_has_invalid_certificate_) own_view_.reset();
    response.health = health();
    if (response.health.impairment.empty() == own_view_is_impaired_) own_view_.reset();
    // The sync state of a rebuilt cluster would replace the witness's record that the standby is in
    // sync, which is what allows the standby to take over.
    const bool is_primary = now.own.is_primary && !may_be_rebuilt();
    if (!request.wants_view) {
        sync_.describe(request, is_primary, response);
        response.sync.change_stalled_ms = static_cast<std::int32_t>(
            std::min<std::int64_t>(to_ms(changes_.stalled_for()), INT32_MAX)
        );
        if (other_) response.sync.seen_mark = other_->seen_mark;
        response.sync.needs_join =
            other_ && other_->needs_join && now.other_age <= kPairViewTimeout;
        return response;
    }
    if (!services_.is_in_touch()) {
        response.error_code = ErrorCode::kBrokerNotAvailable;
        return response;
    }
    const ViewRole shown{is_primary && is_current_primary(now), is_primary && is_writer(now)};
    damage_.view_wanted_at = services_.world.now();
    if (!own_view_ || own_view_role_ != shown) encode_view(shown);
    response.stamp = own_stamp_;
    if (request.known_stamp != own_stamp_) response.view = own_view_;
    return response;
}

Task<Result<kafka::DescribePairResponse>> Pair::poll_changes(kafka::ChangePoll poll) {
    kafka::DescribePairResponse response;
    response.pending = co_await changes_.poll(poll);
    read_image();
    response.pending.may_be_restored =
        (is_restored_ && is_rebuilt()) ||
        (role_.is_primary && sync_.state().mark > 0 && !is_confirmed_);
    co_return response;
}

kafka::UpdatePairResponse Pair::update(const kafka::UpdatePairRequest& request) {
    if (request.pair.starts_with(kafka::kFarViewPrefix)) return update_across(request);
    if (config().is_far)
        return {0, ErrorCode::kInvalidRequest, "this is a far standby; the link needs far.pair"};
    const kafka::UpdatePairResponse response =
        other_.update(request, config(), services_.config.node_id, services_.world.now());
    if (response.error_code != ErrorCode::kNone || response.needs_view) return response;
    // The own view holds the identities only while another cluster lacks them.
    if (request.view) own_view_.reset();
    read_image();
    if (!role_.is_primary && services_.is_in_touch() && other_->authority < INT32_MAX)
        authority_after_takeover_ = other_->authority + (other_->is_primary ? 1 : 0);
    // Only the controller can tell a snapshot from a broker that lags.
    if (!role_.is_primary || !sync_.state().is_behind(other_->seen_mark)) is_confirmed_ = true;
    changed_.notify_all();
    identities_.on_other_view();
    remember_partner_shares();
    if (has_far_standby() && other_->is_primary) follow_epochs_of(*other_);
    return response;
}

Status Pair::may_produce(std::string_view topic) {
    read_image();
    const bool is_behind =
        is_restored_ || (!is_confirmed_ && other_ && sync_.state().is_behind(other_->seen_mark));
    if (!is_behind || !role_.is_primary || !config().has_topic(topic)) return {};
    return fail(
        ErrorCode::kNotLeaderOrFollower,
        "this cluster has lost data of pair " + config().name + "; see sealane status"
    );
}

Status Pair::may_create(std::string_view topic) {
    if (!config().has_topic(topic)) return {};
    if (services_.metadata.image() == nullptr)
        return fail(ErrorCode::kNotController, "this broker is starting");
    read_image();
    if (config().is_far) return may_create_at_far_standby(topic);
    if (!is_blank_ || (other_ && !other_has_history())) return {};
    // A cluster with topics of its own has kept its disks, and is being made part of a pair.
    const auto is_own = [this](const auto& entry) {
        return config().has_topic(entry.first) && !services_.is_replica(entry.first);
    };
    if (std::ranges::any_of(image_->topics(), is_own)) return {};
    const LinkTable links = LinkTable::of(*image_);
    const LinkState* const link = links.owner_of(topic);
    if (link != nullptr && std::ranges::count(config().links, link->name) > 0) return {};
    return fail(
        ErrorCode::kPolicyViolation,
        "this cluster has no data of pair " + config().name +
            (other_ ? ", and the other cluster has. Create the pair's topics at its primary"
                    : ", and has not heard whether the other cluster has. Start that cluster and "
                      "the mirrors") +
            "; see sealane status"
    );
}

std::string Pair::deletion_refusal(const std::string& topic) {
    const PairFacts now = facts();
    const std::string& pair = config().name;
    const bool is_log = config::is_log_of_pair(topic, pair);
    const LinkTable links = LinkTable::of(*image_);
    const LinkState* link = links.owner_of(topic);
    if (link == nullptr) {
        if (!is_log || !now.own.is_primary) return {};
        return topic + " holds the groups or transactions of pair " + pair +
               ". To delete it, remove the pair from the topology first";
    }
    if (std::ranges::count(config().links, link->name) == 0) return {};
    const bool is_synchronous = is_synchronous_copy(*image_, link->name, topic);
    if (!is_synchronous && !is_log) return {};
    if (!now.other || !now.other->is_primary || now.other_age > kPairViewTimeout)
        return "this may be the only copy of " + topic + ", because the primary of pair " + pair +
               " is not heard; see sealane status";
    if (!is_synchronous) return {};
    const Uuid& id = std::ranges::find(link->topics, topic, &kafka::MirrorLinkTopic::target_topic)
                         ->source_topic_id;
    const kafka::PairView::Topic* original = topic_in(*other_, topic);
    if (!is_log && (original == nullptr || original->id != id)) return {};
    return "this cluster is the synchronous standby of pair " + pair +
           ", and a failover relies on its copy of " + topic + ". " +
           (is_log ? "To delete it, remove the pair from the topology first"
                   : "Delete the topic at the primary first");
}

}  // namespace sealane::broker
