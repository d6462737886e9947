#include "tests/simulation/world/sim_names.hpp"

#include <algorithm>

namespace sealane::simulation {

void SimNames::look_up(const std::string& host, std::size_t first_server, Done done) {
    if (std::ranges::count(servers_.with_hosts_file, own_host_) > 0) return done(std::vector{host});
    using enum NameServers::State;
    constexpr std::size_t kAttempts = 2;
    const std::size_t count = servers_.states.size();
    Result<runtime::Addresses> response = fail(ErrorCode::kConnectionRefused, "temporary failure");
    Duration took{};
    for (std::size_t i = 0; first_server < count && i < kAttempts * count; ++i) {
        const NameServers::State state = servers_.states[(first_server + i) % count];
        took += state == kSilent ? Duration(5s) : servers_.delay;
        if (state == kSilent || state == kFailing) continue;
        const auto record = servers_.records.find(host);
        response = record == servers_.records.end() ? std::vector{host} : record->second;
        if (state == kDenying || response->empty())
            response = fail(ErrorCode::kNotFound, "no such name");
        break;
    }
    if (took == Duration(0)) return done(std::move(response));
    after_(took, [done = std::move(done), response] { done(response); });
}

}  // namespace sealane::simulation
