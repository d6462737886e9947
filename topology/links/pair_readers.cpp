// The readers of what a survey holds about a pair and its witness.

#include "common/client/admin.hpp"
#include "common/client/admin_cluster.hpp"
#include "common/config/name_scope.hpp"
#include "common/config/pair_settings.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/identity/identity_files.hpp"
#include "common/kafka/messages/broker_conditions.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/links/dropped_copies.hpp"
#include "topology/links/link_mirrors.hpp"
#include "topology/links/link_release.hpp"
#include "topology/links/pair_histories.hpp"
#include "topology/links/pair_hold.hpp"
#include "topology/links/pair_loss.hpp"
#include "topology/links/pair_risks.hpp"
#include "topology/links/part_reader.hpp"

#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kPairBrokerTimeout{3s};
constexpr ResponseTimeout kAllBrokersTimeout{2s};
constexpr ResponseTimeout kOrphanedFencesTimeout{5s};

const Pair& pair_of_request(const PartRequest& request) {
    return *request.pool.topology().find_pair(request.link.pair);
}

Task<Status> call_site(PartRequest request) {
    co_await request.pool.call({request.name}, request.deadline);
    if (const Error* const silence = request.pool.silent(request.name)) co_return fail(*silence);
    co_return Status{};
}

Task<Result<std::optional<TopicPartition>>> find_damaged_log(
    client::ClusterClient& cluster, BrokerId broker, const Pair& pair
) {
    const Instant deadline = cluster.world().now() + kPairBrokerTimeout;
    client::ClusterAdmin admin(cluster);
    SEALANE_CO_TRY(const auto conditions, co_await admin.conditions(broker, deadline));
    for (const client::BrokerCondition& one : conditions) {
        if (one.kind != kafka::condition::kLogDamaged && one.kind != kafka::condition::kTierDamaged)
            continue;
        for (const auto& [topic, index] : one.partitions) {
            const TopicPartition log{topic, index};
            if (!pair.topics.selects(topic)) continue;
            const auto leader = co_await cluster.leader(log, deadline);
            if (leader && leader->broker == broker) co_return log;
        }
    }
    co_return std::nullopt;
}

// The digest covers the pair's credentials, and a survey may be passed on.
Result<kafka::DescribePairResponse> without_digest(Result<kafka::DescribePairResponse> response) {
    if (response) response->identities_digest.clear();
    return response;
}

// The request's link begins at the primary.
Task<Result<std::vector<PairBroker>>> fetch_pair_brokers(PartRequest request) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, request.pool.get(request.name));
    std::vector<PairBroker> brokers;
    for (const BrokerId id : cluster->metadata().broker_ids()) {
        // The bootstrap addresses are those of all brokers in the topology file.
        const std::string& host = cluster->metadata().broker(id)->endpoint.host;
        const bool is_listed =
            std::ranges::count(cluster->options().bootstrap, host, &runtime::Endpoint::host) > 0;
        brokers.push_back({id, is_listed ? "" : host, {}, {}});
    }
    const kafka::DescribePairRequest describe{request.link.pair};
    for (PairBroker& broker : brokers) {
        broker.pair = without_digest(co_await cluster->send_to(
            broker.id, client::Lane::kControl, describe, request.within(kPairBrokerTimeout)
        ));
        if (broker.pair && request.link.from == request.name)
            broker.damaged_log.emplace(
                co_await find_damaged_log(*cluster, broker.id, pair_of_request(request))
            );
    }
    co_return brokers;
}

Task<Result<bool>> fetch_is_rebuilt(PartRequest request) {
    SEALANE_CO_TRY(
        const auto broker,
        co_await describe_sync_at(request.pool, request.link, request.name, request.deadline)
    );
    co_return broker.is_rebuilt;
}

Task<Result<std::map<std::string, Uuid>>> fetch_topic_ids(PartRequest request) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, request.pool.get(request.name));
    client::Admin admin(*cluster);
    SEALANE_CO_TRY(const auto topics, co_await admin.list_topics(request.deadline));
    std::map<std::string, Uuid> ids;
    for (const client::TopicInfo& topic : topics)
        if (!config::is_reserved_topic(topic.name)) ids[topic.name] = topic.id;
    co_return ids;
}

Task<Result<std::map<std::string, std::string>>> fetch_orphaned_fences(PartRequest request) {
    SEALANE_CO_TRY(
        const auto fences,
        co_await read_orphaned_fences(
            request.pool, request.name, request.within(kOrphanedFencesTimeout)
        )
    );
    std::map<std::string, std::string> advice;
    for (const OrphanedFence& fence : fences)
        if (fence.covers(pair_of_request(request))) advice[fence.link] = fence.failback_advice();
    co_return advice;
}

// The request's link leads to the site.
Task<Result<std::vector<LinkMirror>>> fetch_site_mirrors(PartRequest request) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, request.pool.get(request.name));
    co_return co_await link_mirrors(
        *cluster, request.link.name.value, request.within(kPairBrokerTimeout)
    );
}

Task<Result<BrokerRisks>> fetch_broker_risks(PartRequest request) {
    constexpr std::size_t kBrokersAtOnce = 64;
    SEALANE_CO_TRY(client::ClusterClient* const cluster, request.pool.get(request.name));
    const Instant deadline = request.within(kAllBrokersTimeout);
    if (cluster->metadata().broker_ids().empty())
        SEALANE_CO_CHECK(co_await cluster->refresh({}, deadline));
    kafka::MirrorLeaseRequest lease;
    lease.link_name = request.link.name.value;
    lease.wants_risks = true;
    BrokerRisks risks;
    const auto ask = [&](BrokerId broker) -> Task<void> {
        auto response = co_await cluster->send_to(broker, client::Lane::kControl, lease, deadline);
        if (response && response->error_code != ErrorCode::kNone)
            response = fail(response->error_code);
        risks.emplace(broker, std::move(response));
    };
    co_await runtime::for_each_at_once<BrokerId>(
        request.pool.world(), cluster->metadata().broker_ids(), ask, kBrokersAtOnce
    );
    co_return risks;
}

Task<Result<std::string>> find_expiring_local_certificate(PartRequest request) {
    const Topology& topology = request.pool.topology();
    const Domain* const domain = topology.find_domain(topology.domain_of(request.name));
    if (domain == nullptr) co_return "";
    const WallTime now = request.pool.world().wall();
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator(domain->secrets.value, none)) {
        const std::string name = entry.path().filename().string();
        const bool is_needed =
            name.starts_with("mirror") || name == "operator.crt" || name == "ca.crt";
        if (!is_needed || !name.ends_with(".crt")) continue;
        const auto pem = identity::read_pem_file(entry.path().string());
        const auto chain = identity::read_certificates(pem.value_or(""));
        if (chain && chain->front().needs_renewal_at(now))
            co_return identity::expiry_text(entry.path().string(), chain->front(), now);
    }
    co_return "";
}

Task<Result<std::string>> try_pair_listener(PartRequest request) {
    const Pair& pair = pair_of_request(request);
    const std::size_t side = pair.index_of(request.name).value_or(0);
    co_return co_await pair_listener_problem(request.pool, pair, side, request.deadline);
}

// Keeps only the defaults and limits that clients notice.
// Fails only if no broker responds, because the status names silent brokers elsewhere.
Task<Result<SiteSettings>> read_site_settings(PartRequest request) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, request.pool.get(request.name));
    const Instant deadline = request.within(kAllBrokersTimeout);
    client::Admin admin(*cluster);
    SiteSettings site{request.name};
    Error error(ErrorCode::kBrokerNotAvailable);
    const auto ask = [&](BrokerId broker) -> Task<void> {
        const client::ConfigResource resource{
            client::ConfigResource::Type::kBroker, std::to_string(broker.value)
        };
        const auto entries = co_await admin.describe_configs(resource, deadline);
        if (!entries) {
            error = entries.error();
            co_return;
        }
        for (const auto& [key, entry] : *entries) {
            if (std::ranges::count(config::kPairBrokerSettings, key) == 0) continue;
            SiteSettings::Setting& setting = site.settings[key];
            setting.values.insert(entry.value.value_or(""));
            setting.is_set = setting.is_set || !entry.is_default;
            setting.needs_restart = entry.read_only;
        }
    };
    co_await runtime::for_each_at_once<BrokerId>(
        request.pool.world(), cluster->metadata().broker_ids(), ask
    );
    if (site.settings.empty()) co_return fail(error.in(request.name));
    co_return site;
}

Task<Result<kafka::WitnessAnswer>> fetch_witness_verdict(PartRequest request) {
    const auto& standby = request.survey.links.at(request.name).standby;
    const kafka::StandbyReport report = standby && *standby ? **standby : kafka::StandbyReport{};
    co_return co_await read_witness_verdict(request.pool, request.link, report, request.deadline);
}

}  // namespace

const std::vector<PartReader>& pair_readers() {
    static const std::vector<PartReader> kReaders{
        {&PairSiteSurvey::contact, call_site},
        {&PairSiteSurvey::brokers, fetch_pair_brokers},
        {&PairSiteSurvey::is_rebuilt, fetch_is_rebuilt},
        {&PairSiteSurvey::topics, fetch_topic_ids},
        {&PairSiteSurvey::orphaned_fences, fetch_orphaned_fences},
        {&PairSiteSurvey::mirrors, fetch_site_mirrors},
        {&PairSiteSurvey::risks, fetch_broker_risks},
        {&PairSiteSurvey::expiring_local_certificate, find_expiring_local_certificate},
        {&PairSiteSurvey::listener_problem, try_pair_listener},
        {&PairSiteSurvey::settings, read_site_settings},
        {&LinkSurvey::standby,
         [](PartRequest r) { return read_standby_report(r.pool, r.link, r.deadline); },
         PartBudget::kSurvey},
        {&LinkSurvey::witness_record,
         [](PartRequest r) { return read_witness_record(r.pool, r.link, r.deadline); },
         PartBudget::kSurvey},
        {&LinkSurvey::witness_verdict, fetch_witness_verdict, PartBudget::kSurvey},
        {&LinkSurvey::two_histories,
         [](PartRequest r) { return two_histories_advice(r.pool, r.link, r.deadline); },
         PartBudget::kSurvey},
        {&LinkSurvey::dropped_copy,
         [](PartRequest r) { return dropped_copy_advice(r.pool, r.link, r.status, r.deadline); },
         PartBudget::kSurvey},
    };
    return kReaders;
}

}  // namespace sealane::topology
