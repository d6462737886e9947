#include "topology/cli/backup/backup_store.hpp"

#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/model/tier_store.hpp"

#include <filesystem>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kToleratedPointAhead = 1min;
// S3 throttles for minutes while it scales a prefix.
constexpr Duration kBusyStoreWait = 10min;
constexpr Duration kBusyStoreNoteEvery = 10s;

void wait_while_busy(const CommandContext& context, store::Store& store) {
    if (context.invocation.has("timeout") || context.invocation.enabled("skip-unavailable")) return;
    store.on_busy([&context, next_note = Instant{}](const Error& error, Duration waited) mutable {
        if (context.interrupted() || waited >= kBusyStoreWait) return false;
        if (context.world.now() < next_note) return true;
        next_note = context.world.now() + kBusyStoreNoteEvery;
        note("the store is busy, so the command waits: " + error.detail());
        return true;
    });
}

Result<ChosenStore> store_of_topology(const Invocation& invocation, const std::string& name) {
    const std::string hint =
        "; without a topology, write s3://BUCKET/PREFIX or a path such as ./" + name;
    const auto file = topology_file(invocation);
    if (!file)
        return fail(ErrorCode::kBadConfig, "the store '" + name + "' needs --topology=FILE" + hint);
    SEALANE_TRY(const Topology topology, load_topology(*file));
    const BackupStore* const store = topology.find_store(name);
    std::string names;
    for (const BackupStore& one : topology.stores)
        names += (names.empty() ? "" : ", ") + one.name.value;
    if (store == nullptr)
        return fail(
            ErrorCode::kBadConfig,
            "no store '" + name + "'; the topology has " + (names.empty() ? "none" : names) + hint
        );
    ChosenStore chosen{name, store->access};
    if (chosen.access.is_folder())
        chosen.access.url =
            (std::filesystem::absolute(*file).parent_path() / chosen.access.url).string();
    if (const BackupLink* const link = topology.find_backup(name)) chosen.link = *link;
    for (const BackupLink& link : topology.backups)
        if (link.pair_store == name) chosen.parts.push_back({link.to.value, {}, link});
    chosen.is_tier = find_tiered_cluster(topology, name) != nullptr;
    return chosen;
}

enum class StoreLayout : std::uint8_t { kCluster, kPair };

// A store has both layouts once its link's source has changed between a cluster and a pair.
// Returns the number of that layout's backups.
Task<Result<std::size_t>> count_backups(
    const CommandContext& context,
    config::StoreAccess access,
    StoreLayout layout,
    Duration retry_for
) {
    SEALANE_CO_TRY(const auto whole, store::open_store(context.world, access, retry_for));
    if (retry_for > 0s) wait_while_busy(context, *whole);
    Result<std::size_t> count = 0;
    if (layout == StoreLayout::kPair) {
        count = co_await backup::count_pair_parts(*whole);
    } else {
        const auto manifests = co_await whole->list("log/");
        count =
            manifests ? Result<std::size_t>(manifests->empty() ? 0 : 1) : fail(manifests.error());
    }
    whole->stop();
    co_return count;
}

Task<Result<StoreLayout>> choose_layout(
    const CommandContext& context, const ChosenStore& chosen, Duration retry_for
) {
    using enum StoreLayout;
    if (context.invocation.has("layout")) {
        const std::string wanted = context.invocation.text("layout");
        if (wanted == "cluster" || wanted == "pair") co_return wanted == "pair" ? kPair : kCluster;
        co_return fail(ErrorCode::kBadConfig, "--layout is cluster or pair, not '" + wanted + "'");
    }
    if (chosen.link) {
        const bool is_pair = !chosen.parts.empty();
        // The command itself reports a store that cannot be read.
        const auto others =
            co_await count_backups(context, chosen.access, is_pair ? kCluster : kPair, Duration(0));
        if (others.value_or(0) > 0)
            note(concat(
                "warning: ",
                chosen.name,
                " also holds the backup of a ",
                is_pair ? "single cluster" : "pair",
                ", which no link continues or expires; to read that one, add --layout=",
                is_pair ? "cluster" : "pair"
            ));
        co_return is_pair ? kPair : kCluster;
    }
    SEALANE_CO_TRY(
        const auto parts, co_await count_backups(context, chosen.access, kPair, retry_for)
    );
    if (parts == 0) co_return kCluster;
    SEALANE_CO_TRY(
        const auto single, co_await count_backups(context, chosen.access, kCluster, retry_for)
    );
    if (single == 0) co_return kPair;
    co_return fail(
        ErrorCode::kBadConfig,
        "the store holds the backups of a single cluster and of a pair; choose one with "
        "--layout=cluster or --layout=pair. With either flag, `sealane backup list` shows its "
        "points"
    );
}

Task<Result<OpenBackups>> open_backups(
    const CommandContext& context, ChosenStore chosen, Duration retry_for
) {
    runtime::World& world = context.world;
    SEALANE_CO_TRY(const StoreLayout layout, co_await choose_layout(context, chosen, retry_for));
    if ((layout == StoreLayout::kPair) == chosen.parts.empty()) {
        chosen = {chosen.name, chosen.access};
        std::size_t parts = 0;
        if (layout == StoreLayout::kPair) {
            SEALANE_CO_TRY(
                parts, co_await count_backups(context, chosen.access, layout, retry_for)
            );
            parts = std::max(parts, backup::kFarPart);
        }
        for (std::size_t i = 0; i < parts; ++i) {
            const config::StoreAccess part = config::pair_cluster_store(chosen.access, i);
            chosen.parts.push_back({part.url, part});
        }
    }
    OpenBackups backups;
    for (const ChosenStore& one : chosen.parts.empty() ? std::vector{chosen} : chosen.parts) {
        SEALANE_CO_TRY(auto archive, backup::Archive::open(world, one.access, retry_for));
        wait_while_busy(context, archive->store());
        backups.push_back({one, std::move(archive)});
    }
    co_return backups;
}

}  // namespace

Result<ChosenStore> choose_store(const Invocation& invocation) {
    const std::string& name = invocation.arguments.front();
    ChosenStore chosen{name, {name}};
    if (!name.contains('/')) {
        SEALANE_TRY(chosen, store_of_topology(invocation, name));
    }
    config::StoreAccess& access = chosen.access;
    if (invocation.has("credentials") && invocation.has("store-auth"))
        return fail(ErrorCode::kBadConfig, "use either --credentials or --store-auth");
    // The topology's auth is the mirror's, and may not work on this machine.
    if (invocation.has("credentials") || invocation.has("store-auth")) access.auth = {};
    for (const auto& [flag, value] :
         {std::pair{"key-file", &access.key_file},
          std::pair{"credentials", &access.credentials_file},
          std::pair{"endpoint", &access.endpoint},
          std::pair{"region", &access.region},
          std::pair{"addressing", &access.addressing},
          std::pair{"store-auth", &access.auth.method},
          std::pair{"store-auth-endpoint", &access.auth.endpoint},
          std::pair{"kms-key", &access.kms_key},
          std::pair{"sse", &access.sse},
          std::pair{"store-ca", &access.ca_file}}) {
        if (!invocation.has(flag)) continue;
        *value = invocation.text(flag);
        // An empty shell variable must not send the request to AWS, or drop the key.
        if (value->empty()) return fail(ErrorCode::kBadConfig, concat("--", flag, " is empty"));
    }
    if (access.ca_file == config::kSystemCa) access.ca_file.clear();
    for (std::size_t i = 0; i < chosen.parts.size(); ++i)
        chosen.parts[i].access = config::pair_cluster_store(access, i);
    return chosen;
}

std::vector<std::string> with_store_access(std::vector<std::string> own) {
    own.insert(
        own.end(),
        {"key-file",
         "credentials",
         "endpoint",
         "region",
         "addressing",
         "store-ca",
         "store-auth",
         "store-auth-endpoint",
         "layout"}
    );
    return own;
}

Task<ExitCode> with_archive(CommandContext context, ArchiveBody body) {
    const auto chosen = choose_store(context.invocation);
    const auto deadline = command_deadline(context);
    if (!chosen || !deadline) co_return refused(!chosen ? chosen.error() : deadline.error());
    const auto backups = co_await open_backups(context, *chosen, *deadline - context.world.now());
    if (!backups) co_return refused(backups.error().in(chosen->name));
    const auto code = co_await body(context, *backups);
    for (const OpenBackup& one : *backups) one.archive->store().stop();
    if (code) co_return *code;
    // The errors of a pair name their cluster's store themselves.
    const bool is_named = code.error().detail().starts_with(chosen->name) && backups->size() > 1;
    co_return refused(is_named ? code.error() : code.error().in(chosen->name));
}

std::vector<backup::NamedArchive> named_archives(const OpenBackups& backups) {
    std::vector<backup::NamedArchive> all;
    for (const OpenBackup& one : backups) all.push_back({one.store.name, one.archive.get()});
    return all;
}

std::vector<backup::Archive*> other_archives(const OpenBackups& backups, std::size_t part) {
    std::vector<backup::Archive*> others;
    for (std::size_t i = 0; i < backups.size(); ++i)
        if (i != part) others.push_back(backups[i].archive.get());
    return others;
}

void prepare_for_restore(const Invocation& invocation, const OpenBackups& backups) {
    for (const OpenBackup& one : backups)
        one.archive->set_options(
            {.lists_once = true,
             .uses_checkpoints = !invocation.enabled("accept-gaps"),
             .skips_unavailable = invocation.enabled("skip-unavailable")}
        );
}

Error with_pair_advice(const Error& error, const OpenBackups& backups) {
    if (backups.size() == 1 || error.code() == ErrorCode::kNotFound) return error;
    return {
        error.code(),
        concat(
            error.detail(),
            "; to read the backup of one cluster alone, which may not be the primary's, name ",
            backups.front().store.name,
            backups.size() > 2 ? ", " + backups.at(1).store.name : "",
            " or ",
            backups.back().store.name
        )
    };
}

Result<config::BackupSchedule> schedule_of(const Invocation& invocation, const ChosenStore& store) {
    config::BackupSchedule schedule = store.link ? store.link->schedule : config::BackupSchedule{};
    if (!invocation.has("keep")) return schedule;
    const auto keep = config::parse_duration(invocation.text("keep"));
    if (!keep) return fail(ErrorCode::kBadConfig, "--keep: " + keep.error().detail());
    if (*keep < 10s) return fail(ErrorCode::kBadConfig, "--keep must be at least 10s");
    schedule.keep = *keep;
    if (!store.link) schedule.full_every = *keep / 3;
    return schedule;
}

Task<Result<store::RuleFindings>> check_bucket_rules(
    const Invocation& invocation, const OpenBackup& backup
) {
    SEALANE_CO_TRY(const auto schedule, schedule_of(invocation, backup.store));
    store::RuleFindings found =
        store::judge_rules(co_await backup.archive->store().rules(), schedule);
    for (std::string& problem : found.problems)
        problem += backup.store.link || invocation.has("keep")
                       ? "; change the rule"
                       : "; change the rule, or add --keep if the link keeps less";
    co_return found;
}

std::string future_point_warning(WallTime point, WallTime now) {
    const std::chrono::milliseconds ahead(point.ms - now.ms);
    if (ahead <= kToleratedPointAhead) return {};
    return concat(
        "warning: the point ",
        backup::point_time_text(point),
        " is ",
        duration_text(ahead),
        " in the future, so the mirror's clock or this machine's is wrong\n"
    );
}

backup::ByteProgress byte_progress(
    const CommandContext& context, Progress& progress, std::string verb
) {
    return [&context, &progress, verb = std::move(verb)](std::int64_t bytes) -> Status {
        if (context.interrupted()) return fail(Error::stopped());
        if (bytes > 0) progress.update(verb + ": " + bytes_text(static_cast<double>(bytes)));
        return {};
    };
}

}  // namespace sealane::topology
