#include "broker/disks/disks.hpp"

#include "broker/disks/directory_reports.hpp"
#include "broker/disks/directory_survey.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/broker_conditions.hpp"

namespace sealane::broker {

using runtime::Task;

Disks::Disks(Services& services, Ports ports)
    : services_(services),
      table_(services.partitions),
      store_(table_.store()),
      ports_(std::move(ports)),
      log_(services.world.log("broker.disk")),
      moves_(table_, services.config.disks, ports_.replication),
      turns_(services.world.waits()),
      tasks_(services.world) {
    table_.set_cordon([&services](const LogDirectory& directory) {
        return services.config.disks.is_cordoned(directory.path());
    });
}

void Disks::start() {
    if (!store_.has_several()) return;
    moves_.start();
    services_.tasks.spawn([this] {
        return report_directories(services_, ports_.replication.broker_epoch);
    });
    services_.tasks.spawn([this] { return forget_emptied(); });
    for (LogDirectory* one : store_.all()) {
        if (one != &store_.directory() && one->config().takes_replicas)
            services_.tasks.spawn([this, one] { return reopen_after_stalls(*one); });
    }
}

std::vector<Uuid> Disks::ids() const {
    std::vector<Uuid> all;
    for (const KnownDirectory& one : list())
        if (!one.id.is_zero()) all.push_back(one.id);
    return all;
}

BrokerEpoch Disks::previous_epoch() const {
    return store_.was_clean() ? store_.directory().previous_broker_epoch() : kNoBrokerEpoch;
}

void Disks::take_offline(LogDirectory& directory, const Error& cause) {
    log_.error("a data directory is offline", {{"directory", directory.path()}, {"cause", cause}});
    directory.take_offline(cause);
    tasks_.spawn([this, &directory]() -> Task<void> {
        co_await services_.world.waits().give_way();  // the caller may be one of its logs
        co_await table_.close_offline(directory);
    });
}

Result<LogDirectory*> Disks::find(const std::string& path) const {
    std::string known;
    for (LogDirectory* one : store_.all()) {
        if (!one->config().takes_replicas) continue;
        if (is_same_directory(one->path(), path)) return one;
        known += (known.empty() ? "" : ", ") + one->path();
    }
    return fail(ErrorCode::kLogDirNotFound, concat(path, " is not in log.dirs, which has ", known));
}

Result<LogDirectory*> Disks::find_offline(const std::string& path) const {
    for (LogDirectory* one : store_.all())
        if (one->offline_cause() && is_same_directory(one->path(), path)) return one;
    SEALANE_CHECK(find(path));
    return fail(
        ErrorCode::kInvalidRequest, path + " is online; empty it with sealane cluster disk drain"
    );
}

Task<Status> Disks::declare_lost(LogDirectory& directory) {
    co_await table_.close_offline(directory);
    const bool was_lost = store_.is_lost(directory);
    store_.set_lost(directory, true);
    Status saved = co_await save_list();
    if (!saved) store_.set_lost(directory, was_lost);
    co_return saved;
}

Task<Status> Disks::abandon(std::string path, Destinations destinations) {
    const auto turn = co_await turns_.take();
    SEALANE_CO_TRY(LogDirectory* const directory, find_offline(path));
    SEALANE_CO_CHECK(co_await declare_lost(*directory));
    log_.info("a data directory is given up", {{"directory", path}});
    for (const auto& one : offline_replicas(*directory))
        table_.destinations().insert(
            destinations.extract(TopicPartition{one.topic, one.partition_index})
        );
    if (!directory->config().takes_replicas) store_.remove(*directory);
    co_await table_.give_up(*directory);
    co_return Status{};
}

Task<Status> Disks::replace(std::string path, NewDiskNeeds needs) {
    const auto turn = co_await turns_.take();
    SEALANE_CO_TRY(LogDirectory* const directory, find_offline(path));
    if (!directory->config().takes_replicas)
        co_return fail(
            ErrorCode::kLogDirNotFound,
            "the disk of " + path + " is no longer in log.dirs; use sealane cluster disk abandon"
        );
    path = directory->path();
    // The old logs must be closed before the path works again.
    co_await table_.close_offline(*directory);
    SEALANE_CO_CHECK(add_guard(path));
    auto& files = services_.world.files();
    SEALANE_CO_TRY(const auto surveyed, co_await survey_directory(files, {path}, true));
    if (surveyed.found.failure) co_return fail(*surveyed.found.failure);
    if (!surveyed.found.id.is_zero() || surveyed.partitions > 0)
        co_return fail(
            ErrorCode::kInvalidRequest,
            path +
                " is not empty. If its disk works again, restart the broker. Otherwise mount an "
                "empty disk there"
        );
    // Nothing is given up for a disk that the broker cannot write to.
    SEALANE_CO_CHECK(co_await files.make_directories(path));
    const std::vector<TopicPartition> replicas = replicas_for_new_disk(*directory);
    if (const std::size_t listed = offline_replicas(*directory).size(); listed > replicas.size())
        needs.bytes = needs.bytes / listed * replicas.size();
    SEALANE_CO_CHECK(co_await check_new_disk(files, store_, path, needs));
    SEALANE_CO_CHECK(co_await guard_of(path).write_test_file());
    SEALANE_CO_CHECK(co_await declare_lost(*directory));
    LogDirectoryConfig config = directory->config();
    config.last_id = {};
    directory->reset(std::move(config));
    store_.note_new(*directory);
    SEALANE_CO_CHECK(co_await open_guarded(*directory));
    watch(*directory);
    store_.set_lost(*directory, false);
    Status saved = co_await save_list();
    log_.info("a data directory has a new disk", {{"directory", path}});
    for (const TopicPartition& id : replicas) table_.destinations()[id] = directory;
    co_await table_.give_up(*directory);
    co_return saved;
}

// After a restart, a replica may have been on any of the offline disks. Each takes an equal share.
std::vector<TopicPartition> Disks::replicas_for_new_disk(const LogDirectory& directory) const {
    const auto disks = std::ranges::count_if(store_.all(), [&](const LogDirectory* one) {
        return one == &directory || (one->offline_cause() && !store_.is_lost(*one));
    });
    std::vector<TopicPartition> found;
    std::ptrdiff_t unplaced = 0;
    for (const auto& [id, replica] : table_.replicas()) {
        if (!replica.is_offline()) continue;
        if (replica.directory == &directory) found.push_back(id);
        if (replica.directory != nullptr || table_.destinations().contains(id)) continue;
        if (unplaced++ % disks == 0) found.push_back(id);
    }
    return found;
}

// The wait doubles with each stall, so that a dying disk does not keep taking leaderships.
Task<void> Disks::reopen_after_stalls(LogDirectory& directory) {
    constexpr Duration kFirstWait = 5s;
    constexpr Duration kLongestWait = std::chrono::minutes(5);
    const auto has_recovered = [&] {
        return !store_.is_lost(directory) && guard_of(directory.path()).has_recovered();
    };
    // Only for a disk that was online is it known which of its logs count.
    bool was_online = false;
    Duration wait = kFirstWait;
    Instant returned;
    do {
        was_online = was_online || !directory.offline_cause();
        if (!was_online || !has_recovered()) continue;
        if (services_.world.now() - returned > 2 * kLongestWait) wait = kFirstWait;
        if (!co_await services_.tasks.sleep(wait)) co_return;
        const auto turn = co_await turns_.take();
        if (!has_recovered()) continue;
        if (const Status reopened = co_await reopen(directory); !reopened)
            directory.take_offline(reopened.error());
        returned = services_.world.now();
        wait = std::min(2 * wait, kLongestWait);
    } while (co_await services_.tasks.sleep(1s));
}

// The logs are recovered as after a crash.
Task<Status> Disks::reopen(LogDirectory& directory) {
    LogDirectoryConfig config = directory.config();
    config.last_id = directory.directory_id();
    co_await table_.close_offline(directory);
    SEALANE_CO_CHECK(add_guard(config.path));
    SEALANE_CO_TRY(
        const auto surveyed, co_await survey_directory(services_.world.files(), {config.path}, true)
    );
    if (surveyed.found.id != config.last_id)
        co_return fail(ErrorCode::kLogDirNotFound, "its disk hung, and is no longer there");
    directory.reset(std::move(config));
    directory.take_offline(Error(ErrorCode::kBusy, "its logs are being recovered after a stall"));
    SEALANE_CO_CHECK(co_await open_guarded(directory));
    co_await table_.bring_online(directory);
    watch(directory);
    log_.info("a data directory is online again", {{"directory", directory.path()}});
    co_return Status{};
}

// A directory that was emptied and then removed from log.dirs needs no command.
Task<void> Disks::forget_emptied() {
    for (const LogDirectory* one : store_.all()) {
        if (one->offline_cause() && !one->config().takes_replicas && offline_replicas(*one).empty())
            (void)co_await abandon(one->path(), {});  // health reports it if this fails
    }
}

std::vector<Disks::Condition::Partition> Disks::offline_replicas(const LogDirectory& directory
) const {
    std::vector<Condition::Partition> found;
    for (const auto& [id, replica] : table_.replicas()) {
        if (replica.is_offline() &&
            (replica.directory == &directory || replica.directory == nullptr))
            found.push_back({id.topic, id.partition});
    }
    return found;
}

void Disks::add_conditions(std::vector<Condition>& conditions) const {
    for (const LogDirectory* one : store_.all()) {
        if (!one->offline_cause()) continue;
        conditions.push_back(
            {.kind = std::string(
                 store_.is_lost(*one) ? kafka::condition::kDiskAbandoned
                                      : kafka::condition::kDiskOffline
             ),
             .message = concat(
                 "the data directory ",
                 one->path(),
                 store_.is_lost(*one) ? " was abandoned, but is still in log.dirs: "
                                      : " is offline: ",
                 one->offline_cause()->detail()
             ),
             .partitions = offline_replicas(*one),
             .directory = one->path()}
        );
    }
    for (const auto& [id, move] : moves_.all()) {
        if (!move->obstacle) continue;
        conditions.push_back(
            {std::string(kafka::condition::kDiskMoveBlocked),
             concat(
                 id.to_string(),
                 " cannot move to ",
                 move->to->path(),
                 " yet: ",
                 move->obstacle->detail()
             ),
             {}}
        );
        break;
    }
}

void Disks::collect(runtime::MetricSink& sink) const {
    sink.gauge(
        "sealane_disk_moves",
        "Replicas that are moving to another disk of this broker.",
        static_cast<double>(moves_.all().size())
    );
}

}  // namespace sealane::broker
