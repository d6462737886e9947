#pragma once
// A Store in a folder: a key is a relative path. The folder is created with the first object.

#include "common/store/store.hpp"

namespace sealane::store {

[[nodiscard]] std::unique_ptr<Store> open_folder_store(runtime::World& world, std::string path);

}  // namespace sealane::store
