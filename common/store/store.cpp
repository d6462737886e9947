#include "common/store/store.hpp"

#include "common/runtime/shards.hpp"
#include "common/store/folder_store.hpp"
#include "common/store/s3_store.hpp"

namespace sealane::store {

using runtime::Task;

Result<std::unique_ptr<Store>> open_store(
    runtime::World& world, const StoreAccess& access, Duration retry_for
) {
    if (access.is_s3()) return open_s3_store(world, access, retry_for);
    if (access.url.empty() || access.url.contains("://"))
        return fail(
            ErrorCode::kBadConfig,
            "'" + access.url + "' is not a store; write s3://BUCKET/PREFIX or the path of a folder"
        );
    return open_folder_store(world, access.url);
}

Task<Status> probe_conditional_writes(runtime::World& world, Store& store) {
    // The first write may succeed because the key is new. The second one must not.
    for (int attempt = 0; attempt < 2; ++attempt) {
        const auto unique = BufferSlice::copy_of(world.random_uuid().to_string());
        Status created = co_await store.create(std::string(kStoreProbeKey), unique);
        if (created) continue;
        co_return created.error().code() == ErrorCode::kAlreadyExists ? Status{} : created;
    }
    co_return fail(
        ErrorCode::kUnsupported,
        "the store ignores conditional writes (If-None-Match), so two writers could overwrite each "
        "other; use a store that supports them"
    );
}

Task<void> run_on_spare_shard(
    runtime::World& world, std::size_t bytes, std::function<void()> work
) {
    return world.shards().run(world.shards().helper_for(bytes), std::move(work));
}

}  // namespace sealane::store
