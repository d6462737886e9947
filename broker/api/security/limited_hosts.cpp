#include "broker/api/security/limited_hosts.hpp"

#include "common/runtime/resolver.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::broker {

using runtime::Task;

namespace {

constexpr Duration kGathering = 500ms;    // changes of the metadata come in bursts
constexpr Duration kLookUpPatience = 6s;  // for one; a name server that is away takes five
constexpr Duration kRenewal = std::chrono::minutes(5);
constexpr Duration kRetry = 30s;

}  // namespace

Task<HostAddresses> look_up(runtime::World& world, std::set<std::string> hosts, Instant deadline) {
    HostAddresses found;
    for (const std::string& host : hosts) {
        if (world.now() < deadline) {
            found.emplace(host, co_await resolver_of(world).addresses(host, deadline));
        } else {
            found.emplace(
                host, fail(ErrorCode::kDeadlineExceeded, "looking up the hosts took too long")
            );
        }
    }
    co_return found;
}

void LimitedHosts::follow(runtime::TaskGroup& tasks) {
    tasks.on_stop([this] { metadata_.changed().notify_all(); });
    tasks.spawn([this, &tasks]() -> Task<void> {
        while (!tasks.stopping()) {
            const auto hosts = limited_hosts(metadata_.image()->security().quotas);
            if (world_.now() >= again_ || !std::ranges::equal(hosts, known_ | std::views::keys)) {
                co_await renew(hosts, tasks);
                continue;
            }
            (void)co_await metadata_.changed().wait_until(again_);
            (void)co_await tasks.sleep(kGathering);
        }
    });
}

Task<void> LimitedHosts::renew(std::set<std::string> hosts, const runtime::TaskGroup& tasks) {
    HostAddresses found;
    for (const std::string& host : hosts) {
        if (tasks.stopping()) co_return;
        found.merge(co_await look_up(world_, {host}, world_.now() + kLookUpPatience));
    }
    bool all = true;
    for (auto& [host, addresses] : found) {
        if (addresses) continue;
        all = false;
        const auto before = known_.find(host);
        const bool had = before != known_.end() && before->second;
        if (before == known_.end() || had) {
            log_.warning(
                had ? "the host of a quota is not found any more: its last addresses hold"
                    : "the host of a quota is not found: it holds for nobody yet",
                {{"host", host}, {"error", addresses.error()}}
            );
        }
        if (had) addresses = before->second;
    }
    known_ = std::move(found);
    by_address_.clear();
    for (const auto& [host, addresses] : known_) {
        if (!addresses) continue;
        for (const std::string& address : *addresses) by_address_.emplace(address, host);
    }
    again_ = known_.empty() ? Instant::never() : world_.now() + (all ? kRenewal : kRetry);
}

std::string_view LimitedHosts::host_of(std::string_view ip) const {
    const auto found = by_address_.find(ip);
    return found == by_address_.end() ? std::string_view() : std::string_view(found->second);
}

}  // namespace sealane::broker
