#pragma once
// PointFile: the time of a store's newest restore point, in the mirror's data directory. After a
// restart, it gives the backup's age without the store, and shows that an empty folder is not new.

#include "common/runtime/world.hpp"

#include <string>

namespace sealane::mirror {

struct NewestPoint {
    WallTime time;
    WallTime current_as_of;       // the source was unchanged until then
    std::int64_t generation = 0;  // the highest number that the mirror has used
};

class PointFile {
 public:
    PointFile(runtime::World& world, const std::string& data_dir, const std::string& store_url);

    [[nodiscard]] const std::string& path() const { return path_; }
    // The times are -1 if the file is absent or unreadable.
    [[nodiscard]] runtime::Task<NewestPoint> read();
    // Writes at most every 10 s, so the file may be that much behind.
    [[nodiscard]] runtime::Task<Status> update(NewestPoint point);

 private:
    runtime::World& world_;
    std::string path_;
    WallTime written_;
    Instant next_write_;
};

}  // namespace sealane::mirror
