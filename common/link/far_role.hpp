#pragma once
// Reads a cluster's role on the far link of its pair from its links and fences.

#include "common/failover/far_role.hpp"
#include "common/kafka/messages/mirror.hpp"

#include <string_view>

namespace sealane::client {

[[nodiscard]] failover::FarRole far_role_of(
    const kafka::MirrorLinksResponse& report, std::string_view far_link, failover::FarSide side
);

}  // namespace sealane::client
