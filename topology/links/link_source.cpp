#include "topology/links/link_source.hpp"

#include "common/base/text.hpp"
#include "common/link/site_call.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/model/identity_files.hpp"

#include <utility>

namespace sealane::topology {

using runtime::Task;

namespace {

using StreamResult = Result<std::unique_ptr<runtime::Stream>>;

constexpr ResponseTimeout kLinkPortTimeout{10s};
// The target's mirror waits for a connection of the site, and then for its reply.
constexpr ResponseTimeout kSiteReplyTimeout{20s};

// A network in which every address leads to one site's mirror.
class SiteNetwork final : public runtime::Network {
 public:
    SiteNetwork(runtime::World& world, const Topology& topology, const Link& link, SourceForm form)
        : world_(world),
          hub_(*topology.find_domain(topology.domain_of(link.to.value))),
          call_{link.name.value, link.or_to ? link.to.value : "", form == SourceForm::kDigests} {
        const Domain& site = *topology.find_domain(topology.domain_of(link.from.value));
        const IdentityFiles files = acting_identity(site);
        tls_ = {site.name.value, client_identity(hub_).ca, files.certificate, files.key};
        for (const MirrorProcess* mirror : topology.mirrors_of(hub_.name.value))
            if (const auto address = mirror->reach())
                link_ports_.push_back({address->host, address->port, ""});
    }

    // Opens the connection that the next connect() returns.
    Task<Status> prepare() {
        SEALANE_CO_TRY(prepared_, co_await call_site());
        co_return Status{};
    }

    Task<StreamResult> connect(
        runtime::Endpoint /*to*/, std::optional<runtime::TlsIdentity> /*tls*/, Instant /*deadline*/
    ) override {
        if (prepared_) co_return std::exchange(prepared_, nullptr);
        co_return co_await call_site();
    }
    Task<Result<std::unique_ptr<runtime::Listener>>> listen(
        runtime::Endpoint at, std::optional<runtime::TlsIdentity> tls
    ) override {
        return world_.network().listen(std::move(at), std::move(tls));
    }
    Task<Status> handshake(runtime::Stream& accepted, Instant deadline) override {
        return world_.network().handshake(accepted, deadline);
    }

 private:
    // The site dials every mirror of the target, so any of them will do.
    Task<StreamResult> call_site() {
        std::string failures;
        for (const runtime::Endpoint& address : link_ports_) {
            StreamResult stream = co_await call_through(address);
            if (stream) co_return stream;
            const Error& error = stream.error();
            failures += concat(
                failures.empty() ? "" : "; ",
                "at ",
                address.to_string(),
                ": ",
                error.detail().empty() ? error.to_string() : error.detail()
            );
        }
        co_return fail(
            ErrorCode::kNetworkException,
            failures.empty() ? "the topology has no address of that mirror" : failures
        );
    }

    Task<StreamResult> call_through(runtime::Endpoint address) {
        SEALANE_CO_TRY(
            auto stream,
            co_await world_.network().connect(address, tls_, world_.now() + kLinkPortTimeout)
        );
        const Status accepted = co_await greet(*stream);
        if (accepted) co_return std::move(stream);
        stream->close();
        co_return fail(accepted.error());
    }

    Task<Status> greet(runtime::Stream& stream) {
        if (const std::string mirror = links_identity(hub_).principal;
            stream.peer().principal != mirror)
            co_return fail(
                ErrorCode::kTlsFailed, "the peer is " + stream.peer().principal + ", not " + mirror
            );
        const auto reply =
            co_await client::make_site_call(stream, call_, world_.now() + kSiteReplyTimeout);
        if (reply) co_return *reply;
        const ErrorCode code = reply.error().code();
        if (code != ErrorCode::kEndOfStream && code != ErrorCode::kConnectionReset)
            co_return fail(reply.error());
        co_return fail(
            ErrorCode::kUnsupportedVersion,
            "the target's mirror has closed the connection; if it has version 0.4.0, upgrade it"
        );
    }

    runtime::World& world_;
    const Domain& hub_;
    client::SiteCall call_;
    runtime::TlsIdentity tls_;
    std::vector<runtime::Endpoint> link_ports_;
    std::unique_ptr<runtime::Stream> prepared_;
};

// The same World with another network.
class ReroutedWorld final : public runtime::World {
 public:
    ReroutedWorld(runtime::World& world, runtime::Network& network)
        : world_(world), network_(network) {}
    [[nodiscard]] Instant now() const override { return world_.now(); }
    [[nodiscard]] WallTime wall() const override { return world_.wall(); }
    Rng& rng() override { return world_.rng(); }
    Uuid random_uuid() override { return world_.random_uuid(); }
    runtime::Network& network() override { return network_; }
    runtime::FileSystem& files() override { return world_.files(); }
    runtime::WaitQueue& waits() override { return world_.waits(); }
    runtime::Executor executor() override { return world_.executor(); }
    runtime::LogSink& log_sink() override { return world_.log_sink(); }
    runtime::Shards& shards() override { return world_.shards(); }

 private:
    runtime::World& world_;
    runtime::Network& network_;
};

client::ClientOptions site_view_options(const std::string& site, Duration timeout) {
    client::ClientOptions options;
    options.client_id = "sealane-cli";
    options.bootstrap.push_back({site, client::kSiteViewPort, ""});
    options.one_connection = true;
    options.connect_timeout = kSiteReplyTimeout;
    options.request_timeout = std::max(options.request_timeout, timeout);
    return options;
}

}  // namespace

class SiteConnection {
 public:
    SiteConnection(ClusterPool& pool, const Link& link, SourceForm form, Duration timeout)
        : network(pool.world(), pool.topology(), link, form),
          world(pool.world(), network),
          cluster(world, site_view_options(link.from.value, timeout)) {}

    SiteNetwork network;
    ReroutedWorld world;
    client::ClusterClient cluster;
};

bool can_call_site(const Topology& topology, const Link& link) {
    return link.dial == config::Dial::kSource && link.kind == LinkKind::kAggregate &&
           topology.crosses_hosts(link);
}

LinkSource::LinkSource(ClusterPool& pool, Link link, SourceForm through_mirrors)
    : pool_(pool), link_(std::move(link)), through_mirrors_(through_mirrors) {
    SEALANE_ASSERT(through_mirrors != SourceForm::kStored);
}

LinkSource::~LinkSource() = default;

Task<Result<client::ClusterClient*>> LinkSource::open(Duration timeout) {
    const std::string& name = link_.from.value;
    if (!can_call_site(pool_.topology(), link_)) co_return pool_.get(name);
    const std::set sites{name};
    if (pool_.silent(name) == nullptr) co_await pool_.call(sites, pool_.world().now() + timeout);
    if (pool_.silent(name) == nullptr) co_return pool_.get(name);
    site_ = std::make_unique<SiteConnection>(pool_, link_, through_mirrors_, timeout);
    const Status called = co_await site_->network.prepare();
    if (called) co_return &site_->cluster;
    if (const Error* const refusal = pool_.refusal(name)) co_return fail(refusal->in(name));
    co_return fail(
        called.error().code(),
        concat(
            name,
            " responds neither directly nor through the mirror of ",
            link_.to.value,
            " (",
            called.error().detail(),
            ")"
        )
    );
}

Task<void> LinkSource::stop() {
    if (site_) co_await site_->cluster.stop();
}

Task<Status> check_link_source(ClusterPool& pool, Link link, Duration timeout) {
    LinkSource source(pool, std::move(link), SourceForm::kDigests);
    const auto opened = co_await source.open(timeout);
    co_await source.stop();
    SEALANE_CO_CHECK(opened);
    co_return Status{};
}

}  // namespace sealane::topology
