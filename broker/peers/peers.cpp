#include "broker/peers/peers.hpp"

#include "common/kafka/messages/api_versions.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::broker {

using runtime::Task;

namespace {

bool leads_to_voters(PeerLane lane) {
    return lane == PeerLane::kQuorum || lane == PeerLane::kMetadata ||
           lane == PeerLane::kController || lane == PeerLane::kForward;
}

}  // namespace

Peers::Peers(runtime::World& world, PeerOptions options)
    : world_(world), options_(std::move(options)), tasks_(world), settled_(world.waits()) {}

Task<void> Peers::stop() {
    tasks_.stop();
    for (const auto& [key, link] : links_.all() | std::views::join) {
        if (link->connection) link->connection->close();
        link->changed.notify_all();
    }
    settled_.notify_all();
    co_await tasks_.join();
}

void Peers::set_address(BrokerId node, AddressSource source, runtime::Endpoint address) {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    NodeAddresses& known = addresses_[node];
    const std::optional<runtime::Endpoint> before = known.from(source);
    known.set(source, std::move(address));
    if (!before || known.contains(*before)) return;
    for (const auto& [key, link] : links_.all() | std::views::join) {
        if (key.first == *before && link->connection) link->connection->close();
    }
}

std::vector<runtime::Endpoint> Peers::addresses_of(BrokerId node, PeerLane lane) const {
    const std::lock_guard guard(mutex_);
    const auto found = addresses_.find(node);
    if (found == addresses_.end()) return {};
    const bool one_listener = !options_.controller.has_value();
    if (leads_to_voters(lane)) return found->second.for_quorum(one_listener);
    if (const auto& at = found->second.from(AddressSource::kRegistration)) return {*at};
    return one_listener ? found->second.for_quorum(false) : std::vector<runtime::Endpoint>();
}

std::optional<runtime::Endpoint> Peers::voter_address(BrokerId node) const {
    const auto all = addresses_of(node, PeerLane::kQuorum);
    return all.empty() ? std::nullopt : std::optional(all.front());
}

void Peers::disconnect(BrokerId node, PeerLane lane) {
    for (const runtime::Endpoint& at : addresses_of(node, lane)) {
        for (runtime::ShardId shard = 0; shard < world_.shard_count(); ++shard) {
            if (!runtime::holds_shard(shard)) continue;
            const auto& links = links_.at(shard);
            const auto found = links.find(LinkKey{at, lane});
            if (found != links.end() && found->second->connection)
                found->second->connection->close();
        }
    }
}

Task<bool> Peers::refuses_connections(BrokerId node, Instant deadline) {
    const auto all = addresses_of(node, PeerLane::kBroker);
    if (all.empty()) co_return false;
    // Plain: a process that is there accepts before it speaks TLS.
    const auto opened = co_await world_.network().connect(all.front(), std::nullopt, deadline);
    if (opened) (*opened)->close();
    co_return !opened && is_absent_server(opened.error().code());
}

void Peers::note(BrokerId node, const std::optional<Error>& error) {
    std::unique_lock lock(mutex_);
    if (!error) {
        answering_.insert(node);
        lock.unlock();
        return give_up(node);
    }
    const bool broken = error->code() == ErrorCode::kConnectionReset ||
                        is_absent_server(error->code()) || error->code() == ErrorCode::kEndOfStream;
    if (!broken || error->detail() == kClosedHere) return;
    if (answering_.erase(node) != 0) vanished_.insert_or_assign(node, world_.now());
}

void Peers::give_up(BrokerId node) {
    const std::lock_guard guard(mutex_);
    if (vanished_.erase(node) != 0) settled_.notify_all();
}

Task<void> Peers::wait_for_vanished(Duration patience, std::function<bool(BrokerId)> matters) {
    const auto last_end = [&] {
        const std::lock_guard guard(mutex_);
        Instant until;
        for (const auto& [node, since] : vanished_) {
            if (matters(node)) until = std::max(until, since + patience);
        }
        return until;
    };
    while (!tasks_.stopping()) {
        const Instant until = last_end();
        if (until <= world_.now()) co_return;
        (void)co_await settled_.wait_unless([&] { return last_end() < until; }, until);
    }
}

Task<Result<std::shared_ptr<client::Connection>>> Peers::connection_to(
    BrokerId node, PeerLane lane, Instant deadline
) {
    const std::vector<runtime::Endpoint> all = addresses_of(node, lane);
    std::optional<Error> failure;
    for (const runtime::Endpoint& at : all) {
        auto open = co_await connection(at, lane, deadline);
        if (all.size() == 1 || tasks_.stopping()) co_return open;
        std::unique_lock lock(mutex_);
        const bool configured = addresses_[node].from(AddressSource::kConfiguration) == at;
        lock.unlock();
        if (open && !configured) {
            const Status confirmed = co_await confirm_node({at, lane}, node, deadline);
            if (!confirmed) open = fail(confirmed.error());
        }
        if (open) co_return open;
        lock.lock();
        addresses_[node].note_failure(at);
        if (!failure || configured) failure = open.error();
        if (world_.now() >= deadline) break;
    }
    if (failure) co_return fail(*failure);
    co_return fail(
        ErrorCode::kNotFound, "no address of node " + std::to_string(node.value) + " is known"
    );
}

// A stored address may belong to another node by now, as the addresses of pods do (KIP-1242).
Task<Status> Peers::confirm_node(LinkKey key, BrokerId node, Instant deadline) {
    const std::shared_ptr<Link> link = links_.local().at(key);
    if (link->confirmed == node || cluster_id_.empty()) co_return Status{};
    kafka::ApiVersionsRequest request;
    request.client_software_name = "sealane";
    request.client_software_version = "peer";
    request.cluster_id = cluster_id_;
    request.node_id = node;
    SEALANE_CO_TRY(
        const auto answer, co_await exchange(link->connection, std::move(request), deadline)
    );
    if (answer.error_code == ErrorCode::kRebootstrapRequired) {
        co_return fail(
            ErrorCode::kConnectionRefused,
            key.first.to_string() + " is no longer the address of node " +
                std::to_string(node.value)
        );
    }
    link->confirmed = node;
    co_return Status{};
}

Task<Result<std::shared_ptr<client::Connection>>> Peers::connection(
    runtime::Endpoint to, PeerLane lane, Instant deadline
) {
    const LinkKey key{std::move(to), lane};
    auto& slot = links_.local()[key];
    if (!slot) slot = std::make_shared<Link>(world_.waits());
    const std::shared_ptr<Link> link = slot;
    if (tasks_.stopping()) co_return fail(Error::stopped());
    if (link->connection && link->connection->is_open()) co_return link->connection;
    if (!link->connecting) {
        link->connecting = true;
        const Instant until = std::min(deadline, world_.now() + options_.connect_timeout);
        tasks_.spawn_on(runtime::local_shard(), [this, key, until] { return connect(key, until); });
    }
    while (link->connecting && !tasks_.stopping()) {
        if (co_await link->changed.wait_until(deadline) || !link->connecting) continue;
        co_return fail(ErrorCode::kDeadlineExceeded, "connecting to " + key.first.to_string());
    }
    if (tasks_.stopping()) co_return fail(Error::stopped());
    if (link->connection && link->connection->is_open()) co_return link->connection;
    co_return fail(
        link->last_error.value_or(Error(ErrorCode::kConnectionReset, key.first.to_string()))
    );
}

// Shared by everyone who waits for the lane; the first one's patience counts.
Task<void> Peers::connect(LinkKey key, Instant deadline) {
    const std::shared_ptr<Link> link = links_.local().at(key);
    client::ConnectionOptions options;
    options.client_id = options_.client_id;
    options.sasl = options_.sasl;
    std::optional<runtime::TlsIdentity> tls = options_.tls;
    if (options_.controller && leads_to_voters(key.second)) {
        options.sasl = options_.controller->sasl;
        tls = options_.controller->tls;
    }
    auto opened = co_await client::Connection::open(
        client::ConnectionSetup{world_, tasks_, key.first, std::move(tls), std::move(options)},
        deadline
    );
    link->connecting = false;
    if (opened && tasks_.stopping()) {
        (*opened)->close();
    } else if (opened) {
        link->connection = *std::move(opened);
        link->confirmed = kNoBroker;
        link->last_error.reset();
    } else {
        link->last_error = opened.error();
    }
    link->changed.notify_all();
}

}  // namespace sealane::broker
