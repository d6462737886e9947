#pragma once
// The target side's part in a site call (common/link/site_call.hpp). It reads nothing but the
// site's reply, and holds 64 KiB for each direction.

#include "common/link/site_call.hpp"
#include "common/runtime/world.hpp"

namespace sealane::mirror {

// Passes the call and its reply on, and then all bytes in both directions until either stream ends.
[[nodiscard]] runtime::Task<void> relay_site_call(
    runtime::World& world, client::SiteCall call, runtime::Stream& caller, runtime::Stream& site
);

}  // namespace sealane::mirror
