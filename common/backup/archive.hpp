#pragma once
// Archive: a backup in its store. It consists of generations. Each begins with a full copy of the
// source, has one chain of manifests, and needs no object of another generation.
//
// Every read checks digests. It takes the oldest version of an object, because a bucket with Object
// Lock still accepts delete markers and newer versions.

#include "common/backup/checkpoint.hpp"
#include "common/backup/envelope.hpp"
#include "common/backup/restore_point.hpp"
#include "common/store/store.hpp"

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>

namespace sealane::backup {

// An idle writer finds out this soon that it was fenced, or that the store is gone.
inline constexpr Duration kIdleManifestEvery = 5min;

struct Generation {
    std::int64_t number = 0;
    std::map<std::int64_t, std::string> versions;  // of its manifests, by their numbers
    std::set<std::int64_t> large = {};             // a walk holds only one of these at a time
    // As its last readable manifest says. Empty or -1 if it has none.
    std::string source_cluster_id;
    WallTime began;
    WallTime first_point;
    WallTime last_point;
    std::optional<Error> problem;  // why its last manifest cannot be read
    bool is_closed = false;        // the mirror must not continue it
    WallTime earlier_point = {0};  // as in Manifest
    // Set if a later generation knows of points after this one's last manifest.
    std::optional<Error> lost_end = std::nullopt;
    WallTime current_as_of = {0};  // as in Manifest
    std::int64_t keep_ms = 0;      // as in Manifest
    bool has_expiry_mark = false;
    std::map<ManifestRange, std::string> checkpoints = {};  // their versions

    [[nodiscard]] std::int64_t last_manifest() const { return versions.rbegin()->first; }
    // No manifest of it could be read.
    [[nodiscard]] bool is_unreadable() const { return source_cluster_id.empty(); }
    [[nodiscard]] bool has_points() const { return first_point.ms >= 0; }
    // Expiry deletes the first manifest first, by a lifecycle rule as well.
    [[nodiscard]] bool has_beginning() const { return versions.contains(0); }
    [[nodiscard]] bool is_intact() const {
        return !problem && !lost_end && std::ssize(versions) == last_manifest() + 1;
    }
};

struct ChainedManifest {
    std::int64_t number = 0;
    BufferSlice digest;
    Manifest manifest;
};

[[nodiscard]] Error broken_chain_at(std::int64_t generation, std::int64_t manifest);

struct ReadOptions {
    // generations() repeats its first result. A listing takes a request for every 1,000 manifests.
    bool lists_once = false;
    bool uses_checkpoints = true;
    // An object that keeps getting server errors counts as damaged, although it may be intact.
    bool skips_unavailable = false;
};

// Reads the key file. The result is empty for a store without encryption.
[[nodiscard]] Result<BackupKeys> keys_of_store(const store::StoreAccess& access);

class Archive {
 public:
    // Reads the key file, and does no other I/O.
    [[nodiscard]] static Result<std::unique_ptr<Archive>> open(
        runtime::World& world, const store::StoreAccess& access, Duration retry_for
    );
    Archive(runtime::World& world, std::unique_ptr<store::Store> store, BackupKeys keys)
        : world_(world), store_(std::move(store)), keys_(std::move(keys)) {}

    [[nodiscard]] runtime::World& world() { return world_; }
    [[nodiscard]] store::Store& store() { return *store_; }
    [[nodiscard]] const BackupKeys& keys() const { return keys_; }
    void set_options(ReadOptions options) { options_ = options; }

    // The oldest first.
    [[nodiscard]] runtime::Task<Result<std::vector<Generation>>> generations();
    // Lists the manifests of one generation, and reads none. kCorrupt: it has none.
    [[nodiscard]] runtime::Task<Result<Generation>> list_generation(std::int64_t number);
    // Returns whether to continue.
    using Visitor = std::function<runtime::Task<Result<bool>>(const ChainedManifest&)>;
    // `is_recovered`: the next manifest has a copy, which is visited instead.
    using OnDamage = std::function<void(const Error&, bool is_recovered)>;
    // Visits the manifests from number `first` on. kCorrupt names one that is missing, damaged or
    // not part of the chain; all before it have been visited. With `on_damage`, the walk continues
    // after missing and damaged ones.
    [[nodiscard]] runtime::Task<Status> walk(
        const Generation& generation,
        std::int64_t first,
        Visitor visit,
        OnDamage on_damage = nullptr
    );
    // Reads the current version without checking the chain. kNotFound: it is not written yet.
    [[nodiscard]] runtime::Task<Result<Manifest>> read_manifest(
        std::int64_t generation, std::int64_t number
    );
    // The generation must list it. kCorrupt: it is missing or damaged.
    [[nodiscard]] runtime::Task<Result<Checkpoint>> read_checkpoint(
        const Generation& generation, ManifestRange range
    );
    // Succeeds if it exists already.
    [[nodiscard]] runtime::Task<Status> write_checkpoint(
        std::int64_t generation, ManifestRange range, const Checkpoint& checkpoint
    );
    // Returns the sections in order, with one request for consecutive entries of a pack. Their runs
    // are as the entries list them. kCorrupt names a pack that is missing, damaged or forbidden.
    [[nodiscard]] runtime::Task<std::vector<Result<Section>>> read_sections(
        std::vector<SectionEntry> entries
    );
    // Why an earlier read found the section damaged. Empty if none did.
    [[nodiscard]] std::string known_damage(const SectionEntry& entry) const;
    [[nodiscard]] bool has_known_damage() const { return !damage_.empty(); }
    // Ends the newest generation with a manifest that fences its writer, which then begins a full
    // copy. Returns the key of that manifest, or an empty one if the generation was closed already.
    [[nodiscard]] runtime::Task<Result<std::string>> close_newest_generation();
    // Deletes every version of a generation's objects, and returns their size in bytes.
    [[nodiscard]] runtime::Task<Result<std::uint64_t>> remove(std::int64_t generation);
    // Records that the generations before this one have expired, so their absence is no damage.
    [[nodiscard]] runtime::Task<Status> mark_as_oldest(std::int64_t generation);

 private:
    [[nodiscard]] runtime::Task<Result<BufferSlice>> fetch_manifest(
        const Generation& generation, std::int64_t number
    );
    [[nodiscard]] Result<Manifest> open_manifest(const BufferSlice& bytes, const std::string& key)
        const;
    [[nodiscard]] runtime::Task<Status> summarize(Generation& generation);
    [[nodiscard]] runtime::Task<Status> find_lost_ends(std::vector<Generation>& all);
    [[nodiscard]] runtime::Task<Result<std::vector<Generation>>> list_manifests(std::string prefix);
    [[nodiscard]] runtime::Task<bool> store_responds();
    [[nodiscard]] bool may_be_about_object(const Error& error) const;
    [[nodiscard]] runtime::Task<Status> check_removed(
        const std::vector<store::StoredObject>& objects
    );
    // kCorrupt: the trouble is with this object, and not with the store.
    [[nodiscard]] runtime::Task<Result<BufferSlice>> read_object(
        store::StoredObject object, std::optional<store::ByteRange> range
    );
    // These fill the `sections` that hold an error.
    [[nodiscard]] runtime::Task<void> read_version(
        std::span<const SectionEntry> entries,
        std::string version,
        std::span<Result<Section>> sections
    );
    [[nodiscard]] runtime::Task<void> read_pack(
        std::span<const SectionEntry> entries, std::span<Result<Section>> sections
    );

    runtime::World& world_;
    std::unique_ptr<store::Store> store_;
    BackupKeys keys_;
    std::map<std::string, std::string> damage_;  // by the place of the section
    ReadOptions options_;
    std::optional<std::vector<Generation>> listed_;
};

// The start of the last `keep`. That period ends at the latest when the mirror's next manifest was
// due, so a stopped backup or a fast clock does not expire the history.
[[nodiscard]] WallTime oldest_kept_time(
    const std::vector<Generation>& all, WallTime now, Duration keep
);
// A folder has no clock of its own, so a mirror that starts with its clock far ahead would find
// every generation expired. This many cover `keep`, whatever the time is now.
[[nodiscard]] std::size_t generations_to_keep(
    const std::vector<Generation>& all, const config::BackupSchedule& schedule
);
// The generations that no restore to a time in that period needs. The newest `at_least` generations
// stay in any case.
[[nodiscard]] std::vector<std::int64_t> expired_generations(
    const std::vector<Generation>& all, WallTime now, Duration keep, std::size_t at_least = 1
);

}  // namespace sealane::backup
