// Finding, opening and closing the data directories.

#include "broker/disks/directory_survey.hpp"
#include "broker/disks/disks.hpp"
#include "broker/log/segment/segment_name.hpp"
#include "broker/stepdown/step_down_rule.hpp"
#include "common/base/text.hpp"
#include "common/runtime/separate_disks.hpp"

namespace sealane::broker {

using runtime::Task;

namespace {

// The directory for the metadata of a new node comes first.
std::vector<FoundDirectory> configured_directories(const BrokerConfig& config) {
    std::vector<FoundDirectory> all;
    for (const std::string& path : config.log_dirs()) all.push_back({path});
    const std::string& metadata = config.disks.metadata_log_dir;
    if (metadata.empty()) return all;
    const auto listed = std::ranges::find_if(all, [&metadata](const FoundDirectory& one) {
        return is_same_directory(one.path, metadata);
    });
    if (listed == all.end()) {
        all.insert(all.begin(), {.path = metadata, .takes_replicas = false});
    } else {
        std::rotate(all.begin(), listed, listed + 1);
    }
    return all;
}

}  // namespace

// The threads of a former disk at this path are used again, unless that disk still holds them.
Status Disks::add_guard(const std::string& path) {
    DiskGuards& guards = ports_.guards;
    auto place = std::ranges::find(guards, path, &DiskGuard::path);
    const bool may_reuse = place != guards.end() && !(*place)->has_operations();
    runtime::FileSystem* files = may_reuse ? &(*place)->files() : nullptr;
    if (files == nullptr) {
        SEALANE_TRY(files, runtime::add_disk_to(ports_.unguarded.files()));
    }
    if (place == guards.end()) place = guards.emplace(place);
    *place = std::make_shared<DiskGuard>(ports_.unguarded, *files, path);
    return {};
}

DiskGuard& Disks::guard_of(const std::string& path) const {
    const auto found = std::ranges::find(ports_.guards, path, &DiskGuard::path);
    SEALANE_ASSERT(found != ports_.guards.end());
    return **found;
}

Task<void> Disks::check_guards() {
    while (co_await tasks_.sleep(250ms)) {
        // A recovery syncs whole file systems, and the test writes wait for that too.
        constexpr int kTimeoutsOfARecovery = 8;
        const Duration timeout =
            services_.config.disks.stall_timeout * (is_opening_ ? kTimeoutsOfARecovery : 1);
        const auto nodes = ports_.nodes();
        for (const auto& guard : ports_.guards) {
            if (nodes && needs_disk_test(*nodes)) guard->test_if_idle();
            guard->check(timeout, nodes ? successors_of(*guard, *nodes) : Successors::kNone);
        }
    }
}

Successors Disks::successors_of(const DiskGuard& guard, const NodeViews& nodes) const {
    const DiskReading disk = guard.reading();
    if (guard.failure() || !disk.is_slow()) return Successors::kNotFaster;
    std::vector<TopicPartition> replicas;
    for (const auto& [id, replica] : table_.replicas())
        if (replica.directory != nullptr && replica.directory->path() == guard.path())
            replicas.push_back(id);
    const auto image = services_.metadata.image();
    return successors_of_replicas(
        *image,
        services_.controller_duties.policy(*image),
        nodes.self.id,
        replicas,
        brokers_faster_than(disk, nodes)
    );
}

std::int64_t Disks::data_disk_ms() const {
    std::int64_t highest = 0;
    bool is_known = true;
    for (const auto& guard : ports_.guards) {
        if (guard->failure()) continue;
        highest = std::max(highest, guard->reading().latency_ms);
        is_known = is_known &&
                   guard->timer().has_synced_within(services_.world.now(), kSyncEvidenceLifetime);
    }
    return is_known || highest >= kSlowDiskMs ? highest : -1;
}

Task<Result<std::vector<FoundDirectory>>> Disks::survey() {
    std::vector<FoundDirectory> all = configured_directories(services_.config);
    const bool has_several = all.size() > 1;
    if (has_several) tasks_.spawn([this] { return check_guards(); });
    for (FoundDirectory& one : all) {
        if (has_several) SEALANE_CO_CHECK(add_guard(one.path));
        SEALANE_CO_TRY(
            auto surveyed, co_await survey_directory(services_.world.files(), one, has_several)
        );
        one = std::move(surveyed.found);
        found_logs_ += surveyed.partitions;
        for (KnownDirectory& known : one.list) {
            for (const FoundDirectory& other : all)
                if (is_same_directory(known.path, other.path)) known.path = other.path;
        }
    }
    co_return plan_directories(std::move(all));
}

Task<Status> Disks::open() {
    SEALANE_CO_TRY(const auto planned, co_await survey());
    std::erase_if(ports_.guards, [&planned](const auto& guard) {
        return std::ranges::count(
                   planned.begin() + 1, planned.end(), guard->path(), &FoundDirectory::path
               ) == 0;
    });
    for (const FoundDirectory& one : planned) {
        LogDirectoryConfig config = ports_.config_of(one.path);
        config.directory_count = planned.size();
        config.takes_replicas = one.takes_replicas;
        config.last_id = one.id;
        if (&one == &planned.front()) {
            store_.directory().reset(std::move(config));
            SEALANE_CO_CHECK(co_await open_one(store_.directory()));
            continue;
        }
        config.cluster_id = store_.directory().cluster_id();
        LogDirectory& directory = store_.add(std::move(config));
        table_.attach(directory);
        if (one.id.is_zero()) store_.note_new(directory);
        if (one.failure) {
            store_.set_lost(directory, one.is_lost);
            take_offline(directory, *one.failure);
            continue;
        }
        Status opened = co_await open_guarded(directory);
        if (opened) watch(directory);
        if (!opened && (opened.error().code() == ErrorCode::kBadConfig ||
                        opened.error().code() == ErrorCode::kLocked))
            co_return opened;
    }
    if (!store_.has_several() && planned.front().list.empty()) co_return Status{};
    co_await moves_.load();
    if (is_list_current(planned)) co_return Status{};
    SEALANE_CO_CHECK(co_await save_list());
    for (const FoundDirectory& one : planned) {
        if (one.accepts_loss)
            (void)co_await services_.world.files().remove(concat(one.path, "/", kAcceptLossFile));
    }
    co_return Status{};
}

Task<Status> Disks::open_one(LogDirectory& directory) {
    is_opening_ = true;
    Status opened =
        co_await directory.open([this, &directory](const TopicPartition& partition, const Uuid&) {
            if (table_.image() == nullptr)
                ports_.on_progress(concat(
                    directory.was_clean() ? "opening " : "recovering ",
                    ++opened_logs_,
                    " of ",
                    found_logs_,
                    " partitions"
                ));
            return partition.topic == kMetadataTopic ? ports_.metadata_settings
                                                     : table_.settings_for(directory, partition);
        });
    is_opening_ = false;
    co_return opened;
}

Task<Status> Disks::open_guarded(LogDirectory& directory) {
    DiskGuard& guard = guard_of(directory.path());
    if (!directory.directory_id().is_zero()) guard.allow_tests();
    Status opened = co_await open_one(directory);
    if (guard.failure()) opened = fail(*guard.failure());
    if (!opened) {
        guard.fail_disk(opened.error().detail());
        take_offline(directory, opened.error());
        co_return opened;
    }
    guard.allow_tests();
    co_return opened;
}

void Disks::watch(LogDirectory& directory) {
    DiskGuard& guard = guard_of(directory.path());
    guard.on_failure([this, &directory](const Error& cause) { take_offline(directory, cause); });
    if (guard.failure()) take_offline(directory, *guard.failure());
}

DirectoryList Disks::list() const {
    DirectoryList all;
    for (const LogDirectory* one : store_.all()) {
        // A new disk that did not open is tried again at the next start.
        if (store_.is_lost(*one) || !one->directory_id().is_zero())
            all.push_back({store_.is_lost(*one) ? Uuid() : one->directory_id(), one->path()});
    }
    return all;
}

// An unchanged list is not written, so that a broker starts on a full disk.
bool Disks::is_list_current(const std::vector<FoundDirectory>& planned) const {
    return std::ranges::all_of(planned, [current = list()](const FoundDirectory& one) {
        return one.failure || one.list == current;
    });
}

// The copy in the metadata directory counts. The others tell where that directory was.
Task<Status> Disks::save_list() {
    const auto text = BufferSlice::copy_of(encode_directory_list(list()));
    for (const LogDirectory* one : store_.online()) {
        Status saved = co_await runtime::write_file_atomically(
            services_.world.files(), concat(one->path(), "/", kDirectoryListFile), text
        );
        if (!saved && one == &store_.directory()) co_return saved;
    }
    co_return Status{};
}

Task<void> Disks::close(BrokerEpoch epoch) {
    if (store_.has_several() && store_.all().size() == 1) store_.directory().note_others_removed();
    for (LogDirectory* directory : store_.all()) {
        if (epoch != kNoBrokerEpoch) directory->set_broker_epoch(epoch);
        const Status closed = co_await directory->close();
        if (!closed) log_.error("data directory not closed well", {{"error", closed.error()}});
    }
    for (const auto& guard : ports_.guards) guard->on_failure(nullptr);
    co_await tasks_.stop_and_join();
}

}  // namespace sealane::broker
