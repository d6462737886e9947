#pragma once
// The settings that a bucket needs, as the JSON documents that AWS's API takes.

#include "common/config/backup_settings.hpp"
#include "common/store/s3_protocol.hpp"

#include <boost/json/object.hpp>

namespace sealane::topology {

// How long every object must exist: no restore point younger than `keep` needs an older one, as
// long as a full copy takes less than two days.
[[nodiscard]] std::int64_t object_lifetime_days(const config::BackupSchedule& schedule);
// Has the keys writer_policy, object_lock and lifecycle.
[[nodiscard]] boost::json::object bucket_setup(
    const store::S3Address& address, const config::BackupSchedule& schedule
);

}  // namespace sealane::topology
