#include "broker/server/client_table.hpp"

#include "broker/config/pair_config.hpp"
#include "common/base/printable.hpp"
#include "common/identity/certificate_facts.hpp"
#include "common/kafka/messages/api_versions.hpp"
#include "common/kafka/messages/consumer_groups.hpp"
#include "common/kafka/messages/fetch.hpp"
#include "common/kafka/messages/groups.hpp"
#include "common/kafka/messages/offsets.hpp"
#include "common/kafka/messages/produce.hpp"
#include "common/kafka/messages/share_fetch.hpp"
#include "common/kafka/messages/share_groups.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

constexpr std::size_t kMostRenewalSeries = 100;

bool is_due_for_renewal(const kafka::ClientIdentity& client, WallTime now) {
    // Sealane's processes reload their files while they stay connected, and report those.
    if (client.certificate_expiry_ms < 0 || client.is_sealane()) return false;
    identity::CertificateFacts facts;
    facts.not_before = {client.certificate_start_ms};
    facts.not_after = {client.certificate_expiry_ms};
    return facts.needs_renewal_at(now);
}

}  // namespace

void ClientTable::record(const RequestContext& context, AnyMessage& request) {
    using enum kafka::ApiKey;
    const kafka::ApiKey key{request.view().schema.number};
    const std::lock_guard guard(mutex_);
    Session* const session = session_of(context);
    if (session == nullptr) return;
    session->last_request = context.received;
    Usage& usage = session->usage;
    if (key == kProduce) {
        for (const auto& topic : request.as<kafka::ProduceRequest>().topic_data)
            add_name(usage, usage.writes, topic.name, topic.topic_id);
    } else if (key == kFetch) {
        for (const auto& topic : request.as<kafka::FetchRequest>().topics)
            add_name(usage, usage.reads, topic.topic, topic.topic_id);
    } else if (key == kJoinGroup) {
        add_name(usage, usage.groups, request.as<kafka::JoinGroupRequest>().group_id);
    } else if (key == kHeartbeat) {
        add_name(usage, usage.groups, request.as<kafka::HeartbeatRequest>().group_id);
    } else if (key == kConsumerGroupHeartbeat) {
        add_name(usage, usage.groups, request.as<kafka::ConsumerGroupHeartbeatRequest>().group_id);
    } else if (key == kShareGroupHeartbeat) {
        add_name(usage, usage.groups, request.as<kafka::ShareGroupHeartbeatRequest>().group_id);
    } else if (key == kShareFetch) {
        for (const auto& topic : request.as<kafka::ShareFetchRequest>().topics)
            add_name(usage, usage.reads, "", topic.topic_id);
    } else if (key == kOffsetCommit) {
        add_name(usage, usage.groups, request.as<kafka::OffsetCommitRequest>().group_id);
    } else if (key == kApiVersions && usage.identity.library.empty()) {
        const auto& hello = request.as<kafka::ApiVersionsRequest>();
        usage.identity.library = hello.client_software_name.substr(0, kMostTextBytes);
        usage.identity.library_version = hello.client_software_version.substr(0, kMostTextBytes);
    }
}

std::string ClientTable::library_of(std::uint64_t connection) {
    const std::lock_guard guard(mutex_);
    const auto known = connected_.find(connection);
    return known == connected_.end() ? "" : known->second.usage.identity.library;
}

ClientTable::Session* ClientTable::session_of(const RequestContext& context) {
    const auto known = connected_.find(context.connection);
    if (known != connected_.end() && known->second.is_identified) return &known->second;
    const std::optional<ClientPeer> peer = ports_.peer(context.connection);
    if (!peer) return nullptr;
    Session& session = connected_[context.connection];
    session.is_identified = kafka::ApiKey{context.api_key} != kafka::ApiKey::kApiVersions;
    kafka::ClientIdentity& client = session.usage.identity;
    client.principal = context.principal.substr(0, kMostTextBytes);
    client.client_id = context.client_id.substr(0, kMostTextBytes);
    client.host = peer->host;
    client.listener = context.listener;
    if (context.pair != nullptr) client.pair = context.pair->name;
    if (!peer->certificate) return &session;
    client.certificate_start_ms = peer->certificate->not_before.ms;
    client.certificate_expiry_ms = peer->certificate->not_after.ms;
    return &session;
}

void ClientTable::add_name(Usage& usage, Names& to, std::string_view name, const Uuid& topic_id) {
    name = name.substr(0, kMostTextBytes);
    if (name.empty() ? to.topic_ids.contains(topic_id) : to.names.contains(name)) return;
    if (usage.name_count >= kMostNamesOfConnection || names_connected_ >= kMostNamesConnected) {
        usage.has_more_names = true;
        return;
    }
    if (name.empty()) {
        to.topic_ids.insert(topic_id);
    } else {
        to.names.emplace(name);
    }
    ++usage.name_count;
    ++names_connected_;
}

void ClientTable::close(std::uint64_t connection) {
    auto closed = connected_.extract(connection);
    if (closed.empty()) return;
    Session& session = closed.mapped();
    names_connected_ -= session.usage.name_count;
    if (session.usage.name_count == 0 || session.usage.identity.is_sealane()) return;
    const auto [kept, is_new] =
        disconnected_.try_emplace(std::move(session.usage), session.last_request);
    kept->second = std::max(kept->second, session.last_request);
    if (is_new) names_disconnected_ += kept->first.name_count;
    while (disconnected_.size() > kMostDisconnected || names_disconnected_ > kMostNamesDisconnected
    ) {
        const auto oldest =
            std::ranges::min_element(disconnected_, {}, [](const auto& one) { return one.second; });
        names_disconnected_ -= oldest->first.name_count;
        disconnected_.erase(oldest);
    }
}

std::vector<ClientTable::Entry> ClientTable::entries(Instant now, WallTime wall) const {
    std::vector<Entry> all;
    for (const auto& [number, session] : connected_)
        if (session.is_identified) all.push_back({&session.usage, session.last_request, true});
    for (const auto& [usage, last_request] : disconnected_)
        if (now - last_request < kDisconnectedRetention)
            all.push_back({&usage, last_request, false});
    std::set<std::string_view> renewed;
    for (Entry& entry : all) {
        const kafka::ClientIdentity& client = entry.usage->identity;
        entry.needs_renewal = is_due_for_renewal(client, wall);
        if (!entry.needs_renewal && !client.is_sealane()) renewed.insert(client.principal);
    }
    // A client that has restarted with a new certificate leaves its old entry behind.
    for (Entry& entry : all)
        if (!entry.is_connected && renewed.contains(entry.usage->identity.principal))
            entry.needs_renewal = false;
    return all;
}

std::vector<std::string> ClientTable::resolved(const Names& names) const {
    std::vector<std::string> all(names.names.begin(), names.names.end());
    for (const Uuid& id : names.topic_ids)
        if (std::string name = ports_.topic_name(id); !name.empty()) all.push_back(std::move(name));
    return all;
}

kafka::DescribeClientsResponse ClientTable::describe(
    const kafka::DescribeClientsRequest& request, Instant now, WallTime wall
) const {
    kafka::DescribeClientsResponse response;
    for (const Entry& entry : entries(now, wall)) {
        const Usage& usage = *entry.usage;
        if (usage.identity.is_sealane() && !request.include_sealane) continue;
        if (entry.is_connected && response.clients.size() >= kMostDescribed) {
            ++response.omitted_connections;
            continue;
        }
        response.clients.push_back({
            .identity = usage.identity,
            .is_connected = entry.is_connected,
            .idle_ms = to_ms(now - entry.last_request),
            .certificate_needs_renewal = entry.needs_renewal,
            .writes = resolved(usage.writes),
            .reads = resolved(usage.reads),
            .groups = resolved(usage.groups),
            .has_more_names = usage.has_more_names,
        });
    }
    return response;
}

void ClientTable::collect(runtime::MetricSink& sink, Instant now, WallTime wall) const {
    std::set<std::string> principals;
    for (const Entry& entry : entries(now, wall))
        if (entry.needs_renewal && principals.size() < kMostRenewalSeries)
            principals.insert(printable(entry.usage->identity.principal));
    for (const std::string& principal : principals)
        sink.gauge(
            "sealane_client_certificate_needs_renewal",
            "1 for each principal that has connected with a certificate that expires soon.",
            1,
            {{"principal", principal}}
        );
}

}  // namespace sealane::broker
