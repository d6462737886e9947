#pragma once
// ListenerCertificate: whether clients would refuse a listener's certificate, because of its dates
// or because a renewal has dropped the advertised host. If no certificate has named that host, the
// clients may not be checking it.

#include "broker/config/broker_config.hpp"
#include "common/runtime/world.hpp"

#include <mutex>

namespace sealane::broker {

class ListenerCertificate {
 public:
    ListenerCertificate(runtime::World& world, const ListenerConfig& listener)
        : world_(world), listener_(listener) {}

    // False without TLS, and for a file that is not readable PEM. It follows a renewal within 1 s.
    [[nodiscard]] bool is_invalid();

 private:
    runtime::World& world_;
    const ListenerConfig& listener_;
    std::mutex mutex_;  // for the following
    Instant next_reading_;
    bool is_invalid_ = false;
    bool has_named_host_ = false;
};

}  // namespace sealane::broker
