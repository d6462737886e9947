#pragma once
// The settings that a bucket needs, as the JSON documents that its provider's API takes.

#include "common/base/result.hpp"
#include "common/config/backup_settings.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// Has the keys writer_policy, object_lock and lifecycle.
[[nodiscard]] Result<boost::json::object> bucket_setup(
    const config::StoreAccess& access, const config::BackupSchedule& schedule
);
// Compares the schedule with one that has a single full copy in each `keep`.
[[nodiscard]] std::string full_copy_costs(const config::BackupSchedule& schedule);

}  // namespace sealane::topology
