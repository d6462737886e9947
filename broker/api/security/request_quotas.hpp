#pragma once
// RequestQuotas: quotas at work. Charges clients for what they send, receive and take time for, and
// remembers which connections are muted. All decisions are those of broker/quotas. Nodes of the
// cluster and super users are not limited. On a pair listener both the pair's quotas and the
// cluster's hold, so neither cluster can lift the other one's limits.

#include "broker/api/request_meter.hpp"
#include "broker/api/security/access.hpp"
#include "broker/api/security/limited_hosts.hpp"
#include "broker/metadata/metadata_store.hpp"
#include "broker/quotas/client_quotas.hpp"
#include "common/runtime/metrics.hpp"
#include "common/runtime/world.hpp"

#include <map>
#include <mutex>

namespace sealane::broker {

class RequestQuotas final : public RequestMeter, public runtime::MetricSource {
 public:
    RequestQuotas(runtime::World& world, MetadataStore& metadata, const Access& access)
        : world_(world), metadata_(metadata), access_(access), hosts_(world, metadata) {}

    [[nodiscard]] bool active() const override;
    [[nodiscard]] Instant now() const override { return world_.now(); }
    [[nodiscard]] Duration charge(const RequestContext& context, std::size_t body, Duration spent)
        override;
    // The bytes to which a consumer's fetch is trimmed, so that it fits into the quota's window.
    [[nodiscard]] std::size_t fetch_allowance(const RequestContext& context);
    struct FetchCharge {
        Duration rest{};        // the connection is muted for this long
        bool withheld = false;  // the consumer was over its quota already, and gets no records now
    };
    // Charges the bytes that a consumer is about to get. A consumer within its quota always gets
    // them and rests afterwards, so that a batch larger than the window is delivered too.
    [[nodiscard]] FetchCharge charge_fetch(const RequestContext& context, std::size_t bytes);
    // Charges created or deleted partitions, or refunds a negative number. Returns the time until
    // the client may make its next change. It also applies to forwarded requests.
    Duration charge_mutations(const RequestContext& context, std::int64_t partitions);
    [[nodiscard]] Duration connection_rest(std::string_view ip);

    // Follows the addresses of hosts that quotas name, until `tasks` stop.
    void follow_hosts(runtime::TaskGroup& tasks) { hosts_.follow(tasks); }

    void mute(std::uint64_t connection, Duration rest);
    [[nodiscard]] Instant muted_until(std::uint64_t connection) const;
    void forget(std::uint64_t connection) {
        const std::lock_guard guard(mutex_);
        muted_.erase(connection);
    }
    void collect(runtime::MetricSink& sink) const override;

 private:
    // A pair's user may have the name of one of the cluster's, and must not use up that one's
    // quota.
    struct PairMeters {
        quotas::ClientQuotas under_cluster;
        quotas::ClientQuotas under_pair;
    };
    // Calls visit(QuotaTable, ClientQuotas) for each table that holds for the request.
    template <class Visit>
    void for_each_table(const RequestContext& context, Visit visit);

    runtime::World& world_;
    const MetadataStore& metadata_;
    const Access& access_;
    LimitedHosts hosts_;
    // A quota holds for the whole broker, so all shards charge the same meters.
    mutable std::mutex mutex_;
    quotas::ClientQuotas used_;
    std::map<std::string, PairMeters> used_in_pairs_;
    std::map<std::uint64_t, Instant> muted_;  // at most one for each open connection
};

}  // namespace sealane::broker
