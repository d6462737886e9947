#pragma once
// Store: objects under keys, in a folder or a bucket. An object is created whole and is never
// replaced.

#include "common/config/backup_settings.hpp"
#include "common/runtime/world.hpp"
#include "common/store/bucket_rules.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace sealane::store {

using config::StoreAccess;

// One version of an object.
struct StoredObject {
    std::string key;
    std::string version = {};  // empty: the current one
    std::uint64_t size = 0;
    bool is_delete_marker = false;
    friend bool operator==(const StoredObject&, const StoredObject&) = default;
};

struct ByteRange {
    std::uint64_t first = 0;
    std::uint64_t count = 0;  // above 0
};

// A read of more fails with kOutOfBounds.
inline constexpr std::uint64_t kLargestObjectRead = 512ULL << 20U;

class Store {
 public:
    virtual ~Store() = default;
    // The object is durable when this succeeds. A call may be repeated with the same bytes.
    // kAlreadyExists: the key holds other bytes. After any other error the object may yet appear.
    [[nodiscard]] virtual runtime::Task<Status> create(std::string key, BufferSlice bytes) = 0;
    // Returns fewer bytes than asked for if the object is shorter. kNotFound: there is no such
    // object.
    [[nodiscard]] virtual runtime::Task<Result<BufferSlice>> read(
        StoredObject object, std::optional<ByteRange> range
    ) = 0;
    // All versions of all objects whose keys begin with `prefix`, by key, the oldest version first.
    [[nodiscard]] runtime::Task<Result<std::vector<StoredObject>>> list(std::string prefix);
    // Visits the same in the store's own order, without holding all of them.
    using ObjectVisitor = std::function<void(StoredObject)>;
    [[nodiscard]] virtual runtime::Task<Status> for_each_object(
        std::string prefix, ObjectVisitor visit
    ) = 0;
    // Leaves out what a read would not find: earlier versions, and deleted objects.
    [[nodiscard]] virtual runtime::Task<Status> for_each_current_object(
        std::string prefix, ObjectVisitor visit
    ) {
        return for_each_object(std::move(prefix), std::move(visit));
    }
    [[nodiscard]] virtual bool lists_newest_version_first() const { return false; }
    [[nodiscard]] virtual runtime::Task<BucketRules> rules() { co_return BucketRules{}; }
    // Succeeds if the object is absent.
    [[nodiscard]] virtual runtime::Task<Status> remove(StoredObject object) = 0;
    // Calls that wait for the network end with kStopped.
    virtual void stop() {}
    // Whether a delete marker is the key's current version. S3 tells even credentials that may not
    // list versions. create() would succeed there, although readers take the older version.
    [[nodiscard]] virtual runtime::Task<Result<bool>> is_hidden(std::string /*key*/) {
        co_return false;
    }
    // Removes the folder of a prefix that has no objects and will get none. A bucket has no
    // folders.
    [[nodiscard]] virtual runtime::Task<Status> remove_empty_folder(std::string /*prefix*/) {
        co_return Status{};
    }
    // The handler is called whenever a request has been throttled for another retry period. It
    // returns whether to continue.
    using BusyHandler = std::function<bool(const Error&, Duration waited)>;
    virtual void on_busy(const BusyHandler& /*handler*/) {}
};

// Whether the error may pass by itself. Such an error says nothing about an object.
[[nodiscard]] bool is_transient_store_error(ErrorCode code);

// Does no I/O. A transient error is retried for `retry_for`. kBadConfig says what is wrong with
// `access`.
[[nodiscard]] Result<std::unique_ptr<Store>> open_store(
    runtime::World& world, const StoreAccess& access, Duration retry_for
);
// The object that probe_conditional_writes() leaves in the store.
inline constexpr std::string_view kStoreProbeKey = "probe";
// kUnsupported: the store lets one writer replace another's object, so it cannot fence.
[[nodiscard]] runtime::Task<Status> probe_conditional_writes(runtime::World& world, Store& store);

}  // namespace sealane::store
