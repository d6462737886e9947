#pragma once
// The simulated World's NameService. A host's address is its name, unless a record says otherwise.
// Healthy name servers respond inside the call and draw nothing, so they change no run.

#include "common/runtime/resolver.hpp"

namespace sealane::simulation {

// The name servers that all hosts list, in this order.
struct NameServers {
    enum class State : std::uint8_t {
        kUp,
        kSilent,   // costs a lookup the C library's 5 s
        kFailing,  // responds with an error
        kDenying,  // knows no name, as a public server does
    };
    std::vector<State> states{State::kUp, State::kUp};
    Duration delay{};  // of every response
    std::map<std::string, runtime::Addresses> records = {};
    std::vector<std::string> with_hosts_file = {};  // these hosts ask no server
};

class SimNames final : public runtime::NameService {
 public:
    // `after` runs a function in the process after a delay.
    using After = std::function<void(Duration, std::function<void()>)>;
    SimNames(const NameServers& servers, std::string own_host, After after)
        : servers_(servers), own_host_(std::move(own_host)), after_(std::move(after)) {}

    [[nodiscard]] bool is_address(const std::string& /*host*/) const override { return false; }
    void look_up(const std::string& host, std::size_t first_server, Done done) override;

 private:
    const NameServers& servers_;
    std::string own_host_;
    After after_;
};

}  // namespace sealane::simulation
