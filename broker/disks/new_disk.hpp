#pragma once
// Checks the disk that is to replace a lost one.

#include "broker/log/directory/log_store.hpp"

namespace sealane::broker {

struct NewDiskNeeds {
    std::uint64_t bytes = 0;
    bool may_be_shared = false;
};

// Fails if the directory `path` has too little space, or if its mount seems to be forgotten.
[[nodiscard]] runtime::Task<Status> check_new_disk(
    runtime::FileSystem& files, const LogStore& store, std::string path, NewDiskNeeds needs
);

}  // namespace sealane::broker
