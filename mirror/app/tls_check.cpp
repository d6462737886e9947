#include "mirror/app/tls_check.hpp"

#include "common/client/handshake.hpp"
#include "common/runtime/on_shard.hpp"

#include <algorithm>
#include <set>

namespace sealane::mirror {

using runtime::Task;

namespace {

constexpr Duration kTlsFilesPause = 1s;
constexpr Duration kTlsTrialPause = 10s;
constexpr Duration kRemoteTlsTrialPause = std::chrono::minutes(10);
constexpr Duration kTlsTrialTimeout = 3s;

// A trial takes 3 kB, and the line of such a site is often metered.
bool has_remote_site(const HalfConfig& half) {
    return half.has_intermittent_peer || half.dial == config::Dial::kSource;
}

}  // namespace

void TlsCheck::watch(const MirrorConfig& config, std::vector<runtime::TlsIdentity> identities) {
    SEALANE_ASSERT(runtime::holds_shard(runtime::kEveryShard));
    config_ = &config;
    identities_ = std::move(identities);
    for (const auto& [peer, file] : config.peer_ca_files)
        if (const auto trust = config.peer_trust(peer)) identities_.push_back(*trust);
    files_.watch(identities_);
    const bool has_files =
        std::ranges::any_of(stamps(), [](const auto& file) { return file.size >= 0; });
    if (has_files && !std::exchange(is_running_, true))
        tasks_.spawn_on(runtime::kFirstShard, [this] { return run(); });
}

std::string TlsCheck::problem() const {
    const std::lock_guard guard(mutex_);
    std::string own = files_.problem();
    if (!own.empty() || refusals_.empty()) return own;
    return "check fails for new connections: " + refusals_.begin()->second;
}

std::vector<identity::FileStamp> TlsCheck::stamps() const {
    std::vector<identity::FileStamp> all;
    for (const runtime::TlsIdentity& tls : identities_)
        std::ranges::copy(asio_runtime::tls_file_stamps(tls), std::back_inserter(all));
    return all;
}

Task<void> TlsCheck::run() {
    std::vector<identity::FileStamp> tried;
    Instant next_trial;
    Instant next_remote_trial;
    std::string logged;
    while (co_await tasks_.sleep(kTlsFilesPause)) {
        const bool is_urgent = stamps() != tried || !refusals_.empty();
        if (!is_urgent && world_.now() < next_trial) continue;
        tried = stamps();
        next_trial = world_.now() + kTlsTrialPause;
        const bool includes_remote = is_urgent || world_.now() >= next_remote_trial;
        if (includes_remote) next_remote_trial = world_.now() + kRemoteTlsTrialPause;
        co_await try_all(includes_remote);
        const std::string found = problem();
        if (std::exchange(logged, found) != found && !found.empty())
            world_.log("tls").warning(
                "TLS files are unusable", {{"cause", "the certificate " + found}}
            );
    }
}

Task<void> TlsCheck::try_all(bool includes_remote) {
    std::map<std::pair<std::string, runtime::Endpoint>, client::ClientOptions> brokers;
    co_await runtime::on_every_shard(world_, [&]() -> Task<void> {
        for (const auto& [key, cluster] : clusters_) {
            if (!cluster->options().tls) continue;
            const client::MetadataCache& known = cluster->metadata();
            // The options include the tokens, which belong to a shard.
            const auto own = clusters_.find({key.first, runtime::kFirstShard});
            if (own == clusters_.end()) continue;
            for (const BrokerId id : known.broker_ids())
                brokers.try_emplace(
                    {key.first, known.broker(id)->endpoint}, own->second->options()
                );
        }
        co_return;
    });
    std::set<runtime::Endpoint> peers;
    runtime::TaskGroup trials(world_);
    for (const auto& broker : brokers) {
        peers.insert(broker.first.second);
        trials.spawn([this, &broker] { return try_broker(broker.second, broker.first.second); });
    }
    for (const HalfConfig& half : config_->halves)
        for (const CalledMirror& peer : called_mirrors(half))
            if ((includes_remote || !has_remote_site(half)) && peers.insert(peer.address).second)
                trials.spawn([this, peer] { return try_mirror(peer); });
    co_await trials.join();
    const std::lock_guard guard(mutex_);
    std::erase_if(refusals_, [&peers](const auto& entry) { return !peers.contains(entry.first); });
}

Task<void> TlsCheck::try_broker(client::ClientOptions options, runtime::Endpoint address) {
    const Status done = co_await client::try_handshake(
        world_, std::move(options), address, world_.now() + kTlsTrialTimeout
    );
    record(address, done ? nullptr : &done.error());
}

Task<void> TlsCheck::try_mirror(CalledMirror peer) {
    const auto done =
        co_await probe_mirror(world_, *config_, peer, world_.now() + kTlsTrialTimeout);
    record(peer.address, done ? nullptr : &done.error());
}

// A link's verdict reports peers that are down. A reset may have overtaken the peer's TLS alert.
void TlsCheck::record(const runtime::Endpoint& address, const Error* error) {
    const std::lock_guard guard(mutex_);
    if (error != nullptr && error->code() == ErrorCode::kTlsFailed) {
        refusals_[address] = error->detail();
    } else if (error == nullptr || error->code() != ErrorCode::kConnectionReset) {
        refusals_.erase(address);
    }
}

}  // namespace sealane::mirror
