#include "common/runtime_asio/system_names.hpp"

#include "common/runtime_asio/socket_address.hpp"

#include <algorithm>
#include <resolv.h>

namespace sealane::asio_runtime {
namespace {

constexpr std::size_t kLookupThreadsMax = 16;  // for each name server
static_assert(runtime::NameService::kServersMax == MAXNS);

// Reorders the name servers for this thread, which has its own `_res` (resolver(3)). Returns false
// if resolv.conf lists no such server.
bool begin_with_name_server(std::size_t index) {
    if (res_init() != 0 || std::cmp_greater_equal(index, _res.nscount)) return false;
    const auto rotate = [index](auto* all) { std::rotate(all, all + index, all + _res.nscount); };
    rotate(_res.nsaddr_list);
    rotate(_res._u._ext.nsaddrs);  // those with IPv6 addresses
    _res.options &= ~static_cast<unsigned long>(RES_ROTATE);
    return true;
}

Result<runtime::Addresses> ask_system(const std::string& host, std::size_t first_server) {
    if (first_server > 0 && !begin_with_name_server(first_server))
        return fail(ErrorCode::kUnsupported, "there is no such name server");
    SEALANE_TRY(const std::vector<SocketAddress> found, resolve(host, 0, Resolve::kToConnect));
    runtime::Addresses addresses;
    for (const SocketAddress& one : found)
        if (std::string text = one.host_with_zone(); std::ranges::count(addresses, text) == 0)
            addresses.push_back(std::move(text));
    return addresses;
}

}  // namespace

SystemNames::SystemNames(runtime::WaitQueue& waits) {
    while (lookups_.size() < kServersMax) lookups_.emplace_back(waits, kLookupThreadsMax);
}

bool SystemNames::is_address(const std::string& host) const {
    return !host.empty() && is_numeric_host(host);
}

void SystemNames::look_up(const std::string& host, std::size_t first_server, Done done) {
    // Digits and dots are an address or nothing, so no name server is asked about them.
    const bool has_only_digits = host.find_first_not_of("0123456789.") == std::string::npos;
    if (host.contains('\0') || (has_only_digits && !is_address(host)))
        return done(fail(ErrorCode::kNotFound, "it is not a host name"));
    if (is_address(host)) return done(ask_system(host, 0));
    lookups_.at(first_server).start([host, first_server, done = std::move(done)] {
        return [done, response = ask_system(host, first_server)] { done(response); };
    });
}

void SystemNames::stop() {
    for (RemoteCalls& lookups : lookups_) lookups.stop();
}

}  // namespace sealane::asio_runtime
