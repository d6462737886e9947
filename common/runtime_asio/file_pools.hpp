#pragma once
// The threads for file operations that block. Each kind has its own, so that a commit waits neither
// behind cold reads nor behind the syncs of other files.

#include "common/runtime_asio/blocking_pool.hpp"

namespace sealane::asio_runtime {

struct FilePools {
    BlockingPool& reads;
    BlockingPool& syncs;
    BlockingPool& urgent_syncs;
    BlockingPool& other;
    BlockingPool* writes = nullptr;  // null: writes run on the event loops
};

}  // namespace sealane::asio_runtime
