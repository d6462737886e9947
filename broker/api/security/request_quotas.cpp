#include "broker/api/security/request_quotas.hpp"

#include "broker/api/own_clients.hpp"
#include "common/kafka/codec/api_key.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

constexpr std::size_t kSweepMuted = 4096;

quotas::QuotaClient client_of(const RequestContext& context) {
    constexpr std::string_view kPrefix = "User:";
    std::string_view user = context.principal;
    if (user.starts_with(kPrefix)) user.remove_prefix(kPrefix.size());
    return {user, context.client_id};
}

bool is_limited(const RequestContext& context) {
    return context.connection != 0 && !context.cluster_action && !context.trusted;
}

}  // namespace

bool RequestQuotas::active() const {
    const auto has_quotas = [](const auto& pair) {
        return !pair.second->image().security().quotas.empty();
    };
    return !metadata_.current().security().quotas.empty() ||
           std::ranges::any_of(access_.pairs(), has_quotas);
}

template <class Visit>
void RequestQuotas::for_each_table(const RequestContext& context, Visit visit) {
    const auto image = metadata_.image();
    const std::lock_guard guard(mutex_);
    if (context.pair == nullptr) return visit(image->security().quotas, used_);
    PairMeters& meters = used_in_pairs_[context.pair->name];
    visit(image->security().quotas, meters.under_cluster);
    visit(access_.pairs().at(context.pair->name)->image().security().quotas, meters.under_pair);
}

Duration RequestQuotas::charge(const RequestContext& context, std::size_t body, Duration spent) {
    if (!is_limited(context)) return Duration::zero();
    const quotas::QuotaClient client = client_of(context);
    const Instant now = world_.now();
    Duration rest{};
    for_each_table(context, [&](const quotas::QuotaTable& table, quotas::ClientQuotas& used) {
        rest = std::max(rest, used.use_time(table, client, spent, now));
        if (kafka::ApiKey{context.api_key} != kafka::ApiKey::kProduce) return;
        const auto bytes = static_cast<double>(body);
        rest = std::max(rest, used.use(table, quotas::kProducerByteRate, client, bytes, now));
    });
    mute(context.connection, rest);
    return rest;
}

std::size_t RequestQuotas::fetch_allowance(const RequestContext& context) {
    std::size_t allowance = SIZE_MAX;
    if (!is_limited(context)) return allowance;
    for_each_table(context, [&](const quotas::QuotaTable& table, quotas::ClientQuotas& used) {
        const auto bytes =
            used.remaining(table, quotas::kConsumerByteRate, client_of(context), world_.now());
        if (bytes && *bytes < INT32_MAX)
            allowance = std::min(allowance, static_cast<std::size_t>(*bytes));
    });
    return allowance;
}

RequestQuotas::FetchCharge RequestQuotas::charge_fetch(
    const RequestContext& context, std::size_t bytes
) {
    if (!is_limited(context)) return {};
    const quotas::QuotaClient client = client_of(context);
    const Instant now = world_.now();
    const auto use = [&](std::size_t size) {
        const auto amount = static_cast<double>(size);
        Duration rest{};
        for_each_table(context, [&](const quotas::QuotaTable& table, quotas::ClientQuotas& used) {
            rest = std::max(rest, used.use(table, quotas::kConsumerByteRate, client, amount, now));
        });
        return rest;
    };
    FetchCharge charge{.rest = use(0)};
    charge.withheld = charge.rest > Duration::zero();
    if (!charge.withheld) charge.rest = use(bytes);
    mute(context.connection, charge.rest);
    return charge;
}

Duration RequestQuotas::charge_mutations(const RequestContext& context, std::int64_t partitions) {
    Duration rest{};
    if (context.cluster_action || context.trusted || is_trusted_mirror(context)) return rest;
    const auto amount = static_cast<double>(partitions);
    for_each_table(context, [&](const quotas::QuotaTable& table, quotas::ClientQuotas& used) {
        rest = std::max(rest, used.mutate(table, client_of(context), amount, world_.now()));
    });
    return rest;
}

Duration RequestQuotas::connection_rest(std::string_view ip) {
    const auto image = metadata_.image();
    const std::string_view host = hosts_.host_of(ip);
    const std::lock_guard guard(mutex_);
    return used_.connect(image->security().quotas, host.empty() ? ip : host, world_.now());
}

void RequestQuotas::mute(std::uint64_t connection, Duration rest) {
    if (rest <= Duration::zero() || connection == 0) return;
    const Instant now = world_.now();
    const std::lock_guard guard(mutex_);
    // A handler may end after its connection: nobody forgets that one.
    if (muted_.size() >= kSweepMuted) {
        std::erase_if(muted_, [now](const auto& one) { return one.second <= now; });
    }
    Instant& until = muted_[connection];
    until = std::max(until, now + rest);
}

Instant RequestQuotas::muted_until(std::uint64_t connection) const {
    const std::lock_guard guard(mutex_);
    const auto found = muted_.find(connection);
    return found == muted_.end() ? Instant{} : found->second;
}

void RequestQuotas::collect(runtime::MetricSink& sink) const {
    const auto now = world_.now();
    const auto muted =
        std::ranges::count_if(muted_, [now](const auto& one) { return one.second > now; });
    sink.gauge(
        "sealane_quota_muted_connections",
        "Connections that rest because their client is over a quota.",
        static_cast<double>(muted)
    );
    std::uint64_t throttled = used_.throttled();
    std::size_t meters = used_.meters();
    for (const auto& [pair, used] : used_in_pairs_) {
        throttled += used.under_cluster.throttled() + used.under_pair.throttled();
        meters += used.under_cluster.meters() + used.under_pair.meters();
    }
    sink.counter(
        "sealane_quota_throttled_total",
        "Answers that told a client to rest.",
        static_cast<double>(throttled)
    );
    sink.gauge("sealane_quota_meters", "Clients measured now.", static_cast<double>(meters));
}

}  // namespace sealane::broker
