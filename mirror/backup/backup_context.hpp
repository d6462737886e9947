#pragma once
// What the parts of a backup link share.

#include "common/backup/archive.hpp"
#include "mirror/backup/point_coverage.hpp"
#include "mirror/backup/source_survey.hpp"
#include "mirror/link/lasting_error.hpp"

#include <optional>

namespace sealane::mirror {

struct BackupContext {
    runtime::World& world;
    const BackupConfig& config;
    client::ClusterClient& cluster;
    PointCoverage coverage;
    BackupSource source;
    std::unique_ptr<backup::Archive> archive = nullptr;
    LastingError source_error = {};
    LastingError store_error = {};
    // The newest point that any writer has begun to store, and its generation.
    WallTime newest_point = {};
    std::int64_t newest_point_generation = 0;
    // The newest point that was ever stored, even if the store has lost it since.
    WallTime last_stored_point = {};
    // When the source was last seen to be as the newest point of any generation has it.
    WallTime current_as_of = {};
    std::int64_t stored_records = 0;
    std::int64_t stored_bytes = 0;

    template <class T>
    void note_store(const Result<T>& result) {
        if (!result && !result.error().is_stopped() && !store_error.error)
            world.log("mirror.backup")
                .warning(
                    "cannot use the store", {{"link", config.link}, {"error", result.error()}}
                );
        store_error.note(result, world.now());
    }

    // Whether the store is a folder with neither its probe nor any manifest, as when its volume is
    // not mounted.
    [[nodiscard]] runtime::Task<bool> is_folder_empty() {
        if (!config.store.is_folder()) co_return false;
        const auto probe =
            co_await archive->store().read({std::string(store::kStoreProbeKey)}, std::nullopt);
        if (probe || probe.error().code() != ErrorCode::kNotFound) co_return false;
        const auto manifests = co_await archive->store().list("log/");
        co_return manifests && manifests->empty();
    }

    // Repeats until the object is stored. It fails only with kAlreadyExists or kStopped.
    [[nodiscard]] runtime::Task<Status> put(
        runtime::TaskGroup& tasks, std::string key, BufferSlice bytes
    ) {
        while (true) {
            Status created = co_await archive->store().create(key, bytes);
            if (!created && created.error().code() == ErrorCode::kAlreadyExists) co_return created;
            note_store(created);
            if (created) co_return created;
            if (!co_await tasks.sleep(1s)) co_return fail(Error::stopped());
        }
    }
};

}  // namespace sealane::mirror
