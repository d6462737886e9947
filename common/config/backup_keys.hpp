#pragma once
// The keys of stores and backup links that the topology file and the mirror's file have in common.

#include "common/config/backup_settings.hpp"
#include "common/config/object_reader.hpp"

namespace sealane::config {

// Reads all but the URL, which must be set already. `separator` joins the words of a key.
void read_store_access(ObjectReader& reader, StoreAccess& access, char separator = '_');

struct BackupScheduleKeys {
    std::string_view interval;
    std::string_view keep;
    std::string_view full_every;
    std::string_view full_bandwidth;
};
// Without its key, `full_every` is a third of `keep`.
void read_backup_schedule(ObjectReader& reader, BackupScheduleKeys keys, BackupSchedule& schedule);

}  // namespace sealane::config
