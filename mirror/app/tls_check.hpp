#pragma once
// TlsCheck: whether this mirror could restart and reconnect with the present TLS files of both
// ends. Open connections hide a bad renewal, and only a peer knows what it accepts, so the check
// opens new connections: when a file has changed, and every 10 s. To or from a site that dials or
// is intermittent, that interval is 10 minutes.

#include "common/client/cluster_client.hpp"
#include "common/runtime_asio/tls_file_watch.hpp"
#include "mirror/link/called_mirrors.hpp"

#include <map>
#include <mutex>

namespace sealane::mirror {

class TlsCheck {
 public:
    using Clusters =
        std::map<std::pair<std::string, runtime::ShardId>, std::unique_ptr<client::ClusterClient>>;
    TlsCheck(runtime::World& world, const Clusters& clusters)
        : world_(world), clusters_(clusters), tasks_(world) {}

    // Starts the check, or changes what it covers. `config` outlives the check.
    void watch(const MirrorConfig& config, std::vector<runtime::TlsIdentity> identities);
    [[nodiscard]] runtime::Task<void> stop() { return tasks_.stop_and_join(); }
    // Continues the words "the certificate". Empty if all is well. Any shard may call this.
    [[nodiscard]] std::string problem() const;

 private:
    [[nodiscard]] std::vector<identity::FileStamp> stamps() const;
    [[nodiscard]] runtime::Task<void> run();
    [[nodiscard]] runtime::Task<void> try_all(bool includes_remote);
    [[nodiscard]] runtime::Task<void> try_broker(
        client::ClientOptions options, runtime::Endpoint address
    );
    [[nodiscard]] runtime::Task<void> try_mirror(CalledMirror peer);
    // `error` is null after a success.
    void record(const runtime::Endpoint& address, const Error* error);

    runtime::World& world_;
    const Clusters& clusters_;
    const MirrorConfig* config_ = nullptr;
    std::vector<runtime::TlsIdentity> identities_;
    mutable std::mutex mutex_;  // for the next two
    asio_runtime::TlsFileWatch files_{
        world_, asio_runtime::TlsFileWatch::Side::kCaller, std::not_equal_to{}
    };
    std::map<runtime::Endpoint, std::string> refusals_;
    bool is_running_ = false;
    runtime::TaskGroup tasks_;
};

}  // namespace sealane::mirror
