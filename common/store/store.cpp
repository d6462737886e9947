#include "common/store/store.hpp"

#include "common/store/bucket_store.hpp"
#include "common/store/folder_store.hpp"

#include <algorithm>
#include <numeric>
#include <tuple>

namespace sealane::store {

using runtime::Task;

Task<Result<std::vector<StoredObject>>> Store::list(std::string prefix) {
    std::vector<StoredObject> found;
    const auto add = [&found](StoredObject object) { found.push_back(std::move(object)); };
    SEALANE_CO_CHECK(co_await for_each_object(std::move(prefix), add));
    if (lists_newest_version_first()) std::ranges::reverse(found);
    // Not every server sorts by key. A backup has hundreds of thousands of manifests, so they are
    // moved and never copied.
    std::vector<std::size_t> order(found.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::sort(order, [&found](std::size_t one, std::size_t other) {
        return std::tie(found[one].key, one) < std::tie(found[other].key, other);
    });
    std::vector<StoredObject> sorted;
    sorted.reserve(order.size());
    for (const std::size_t index : order) sorted.push_back(std::move(found[index]));
    co_return sorted;
}

bool is_transient_store_error(ErrorCode code) {
    return code == ErrorCode::kBusy || is_absent_server(code) ||
           code == ErrorCode::kConnectionReset || code == ErrorCode::kEndOfStream ||
           code == ErrorCode::kDeadlineExceeded || code == ErrorCode::kNetworkException;
}

Result<std::unique_ptr<Store>> open_store(
    runtime::World& world, const StoreAccess& access, Duration retry_for
) {
    if (access.url.empty() || !access.is_folder())
        return open_bucket_store(world, access, retry_for);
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
        "other; use a store that supports them. For Google Cloud Storage, write gs:// instead of "
        "s3://"
    );
}

}  // namespace sealane::store
