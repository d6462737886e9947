#include "mirror/transport/eviction.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace sealane::mirror {

std::size_t choose_evicted(std::span<const WaitingCaller> callers) {
    const auto host_of = [](const WaitingCaller& caller) {
        return caller.address.substr(0, caller.address.rfind(':'));
    };
    std::map<std::string_view, int> held;
    for (const WaitingCaller& caller : callers) ++held[host_of(caller)];
    const auto chosen = std::ranges::min_element(callers, {}, [&](const WaitingCaller& caller) {
        return std::pair(-held.at(host_of(caller)), caller.stage);
    });
    return static_cast<std::size_t>(chosen - callers.begin());
}

}  // namespace sealane::mirror
