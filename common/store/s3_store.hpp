#pragma once
// A Store in an S3 bucket. It uses single PUTs, follows no redirect and no proxy, and takes its
// credentials from one file, which it reads again when it changes.

#include "common/store/store.hpp"

namespace sealane::store {

[[nodiscard]] Result<std::unique_ptr<Store>> open_s3_store(
    runtime::World& world, const StoreAccess& access, Duration retry_for
);

}  // namespace sealane::store
