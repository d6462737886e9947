#include "common/runtime/resolver.hpp"

#include <algorithm>

namespace sealane::runtime {
namespace {

constexpr Duration kAddressesFreshFor = 1s;
// Well below the shortest timeout of a connection, which is the 1 s of a vote.
constexpr Duration kLookupIsSlowAfter = 200ms;
// The least that resolv.conf allows. A lookup that takes this long has met a silent server.
constexpr Duration kShortestNameServerTimeout = 1s;
constexpr Duration kWarnOfLookupsEvery = 1min;

Error unresolved(ErrorCode code, const std::string& host, const std::string& why) {
    return Error(code, "cannot resolve '" + host + "': " + why);
}

}  // namespace

Resolver::Resolver(
    NameService& service, WaitQueue& waits, std::function<Instant()> now, LogSink& sink
)
    : service_(service), now_(std::move(now)), log_(sink, "runtime"), responded_(waits) {}

Task<Result<Addresses>> Resolver::addresses(std::string host, Instant deadline) {
    const Name before = state_of(host);
    const bool has_addresses = before.known && *before.known;
    if (has_addresses && now_() < before.known_at + kAddressesFreshFor) co_return *before.known;

    const auto has_response = [&] { return state_of(host).version > before.version; };
    const Instant slow_from = ask(host, 0) + kLookupIsSlowAfter;
    // The caller needs some of its time to connect.
    const Instant limit = has_addresses ? now_() + (deadline - now_()) / 2 : deadline;
    if (!co_await wait_for(has_response, std::min(slow_from, limit))) {
        if (now_() >= slow_from) ask_other_servers(host);
        if (!has_addresses) (void)co_await wait_for(has_response, deadline);
    }

    const Name after = state_of(host);
    if (after.known && *after.known) co_return *after.known;
    // Names come and go with the network, so callers retry as after a refused connection.
    if (after.version > before.version)
        co_return fail(unresolved(ErrorCode::kUnknownHost, host, after.known->error().detail()));
    co_return fail(
        unresolved(ErrorCode::kDeadlineExceeded, host, "no name server responded in time")
    );
}

Task<void> Resolver::warm_up(std::vector<std::string> hosts, Instant deadline) {
    std::erase_if(hosts, [this](const std::string& host) { return service_.is_address(host); });
    const auto has_ended = [this](const std::string& host) { return state_of(host).version > 0; };
    const auto has_any_ended = [&] {
        return hosts.empty() || std::ranges::any_of(hosts, has_ended);
    };
    for (const std::string& host : hosts)
        if (!has_ended(host)) ask(host, 0);
    const Instant slow_from = now_() + kLookupIsSlowAfter;
    if (co_await wait_for(has_any_ended, std::min(deadline, slow_from)) || deadline < slow_from)
        co_return;
    for (const std::string& host : hosts) ask_other_servers(host);
    (void)co_await wait_for(has_any_ended, deadline);
}

Instant Resolver::ask(const std::string& host, std::size_t server) {
    const Instant now = now_();
    {
        const std::lock_guard guard(mutex_);
        if (names_.size() >= kNamesMax && !names_.contains(host)) forget_oldest();
        std::optional<Instant>& asked_at = names_[host].asked_at.at(server);
        if (asked_at) return *asked_at;
        asked_at = now;
    }
    service_.look_up(host, server, std::bind_front(&Resolver::on_response, this, host, server));
    return now;
}

void Resolver::ask_other_servers(const std::string& host) {
    for (std::size_t server = 1; server < NameService::kServersMax; ++server) ask(host, server);
}

void Resolver::on_response(
    const std::string& host, std::size_t server, Result<Addresses> response
) {
    {
        const std::lock_guard guard(mutex_);
        Name& name = names_.at(host);
        const Duration took = now_() - *std::exchange(name.asked_at.at(server), std::nullopt);
        // The servers may differ, as an internal and a public one do. The system's own order
        // decides, so another server only supplies addresses while that lookup is in flight.
        if (server > 0 && (!response || !name.asked_at.front())) return;
        const bool is_late = took >= kShortestNameServerTimeout;
        // Only other addresses replace the known ones. A denial may come from a public server that
        // stands in for a lost internal one.
        const bool keeps_addresses = !response && name.known && *name.known;
        if (is_late || keeps_addresses) warn(host, took, response);
        if (!keeps_addresses) name.known = std::move(response);
        name.known_at = now_();
        ++name.version;
    }
    responded_.notify_all();
}

Task<bool> Resolver::wait_for(std::function<bool()> condition, Instant deadline) {
    while (!condition()) {
        if (now_() >= deadline) co_return false;
        (void)co_await responded_.wait_unless(condition, deadline);
    }
    co_return true;
}

Resolver::Name Resolver::state_of(const std::string& host) {
    const std::lock_guard guard(mutex_);
    const auto found = names_.find(host);
    return found == names_.end() ? Name{} : found->second;
}

// Names without addresses go first, and one with a lookup in flight stays.
void Resolver::forget_oldest() {
    const auto rank = [](const auto& entry) {
        const Name& name = entry.second;
        const bool is_asked =
            std::ranges::any_of(name.asked_at, [](auto at) { return at.has_value(); });
        return std::tuple(is_asked, name.known && *name.known, name.known_at);
    };
    const auto oldest = std::ranges::min_element(names_, {}, rank);
    if (!std::get<0>(rank(*oldest))) names_.erase(oldest);
}

void Resolver::warn(const std::string& host, Duration took, const Result<Addresses>& response) {
    if (now_() < next_warning_) return;
    next_warning_ = now_() + kWarnOfLookupsEvery;
    log_.warning(
        "DNS lookups are slow or fail, and the last known addresses stay in use; check the name "
        "servers in /etc/resolv.conf",
        {{"host", host},
         {"took_ms", to_ms(took)},
         {"result", response ? response->front() : response.error().detail()}}
    );
}

}  // namespace sealane::runtime
