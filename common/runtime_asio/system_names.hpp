#pragma once
// The real World's NameService. It calls getaddrinfo, so /etc/hosts, nsswitch.conf and search
// domains apply as in every other program of the host.

#include "common/runtime/resolver.hpp"
#include "common/runtime_asio/remote_calls.hpp"

#include <deque>

namespace sealane::asio_runtime {

class SystemNames final : public runtime::NameService {
 public:
    explicit SystemNames(runtime::WaitQueue& waits);

    [[nodiscard]] bool is_address(const std::string& host) const override;
    void look_up(const std::string& host, std::size_t first_server, Done done) override;
    void stop();

 private:
    // By first server, so that the lookups at a silent one occupy no thread of the others.
    std::deque<RemoteCalls> lookups_;
};

}  // namespace sealane::asio_runtime
