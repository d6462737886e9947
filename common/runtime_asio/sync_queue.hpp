#pragma once
// SyncQueue: syncs of files and directories. Each is a call on the pool, unless they are gathered:
// then all that wait are served by one syncfs(2), and thousands of small files cost one flush.
//
// A large backlog is written back in pieces before its sync. All at once, it would fill the disk's
// queue for seconds. Every read waits behind that queue, including those of ext4's block allocator,
// which holds a lock that appends to the file need: the event loop would stop for as long.

#include "common/runtime/event.hpp"
#include "common/runtime_asio/file_pools.hpp"

#include <memory>
#include <optional>
#include <vector>

namespace sealane::asio_runtime {

struct OpenFile;

class SyncQueue {
 public:
    enum class Of : unsigned char { kFile, kDirectory };
    struct Request {
        std::shared_ptr<OpenFile> file;
        Of what;
        std::optional<int> failure = std::nullopt;  // none: it has to sync by itself
    };

    explicit SyncQueue(FilePools pools)
        : pool_(pools.syncs), urgent_pool_(pools.urgent_syncs), served_(pool_.waits()) {}
    void gather(bool on) { gathers_ = on; }
    // 0 or the error number.
    [[nodiscard]] runtime::Task<int> sync(std::shared_ptr<OpenFile> file, Of what);

 private:
    struct Round {
        std::vector<Request> requests;
        bool over = false;
    };

    [[nodiscard]] runtime::Task<int> write_back(std::shared_ptr<OpenFile> file);

    BlockingPool& pool_;
    BlockingPool& urgent_pool_;
    bool gathers_ = false;
    bool serving_ = false;
    std::shared_ptr<Round> next_ = std::make_shared<Round>();
    runtime::Event served_;
};

}  // namespace sealane::asio_runtime
