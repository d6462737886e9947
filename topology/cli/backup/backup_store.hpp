#pragma once
// The store that a backup command works on: one of the topology by name, or any by its URL.

#include "common/backup/pair_backup.hpp"
#include "topology/cli/command.hpp"
#include "topology/cli/output.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

struct ChosenStore {
    std::string name;  // as a command takes it
    config::StoreAccess access;
    std::optional<BackupLink> link = std::nullopt;  // the topology's link that writes to it
    // The stores of all members, if the topology says that this is the store of a pair.
    std::vector<ChosenStore> parts = {};
    bool is_tier = false;
};
// From the command's first argument, and the flags that override the topology.
[[nodiscard]] Result<ChosenStore> choose_store(const Invocation& invocation);
// The flags that say how a store is reached, behind a command's own.
[[nodiscard]] std::vector<std::string> with_store_access(std::vector<std::string> own);

struct OpenBackup {
    ChosenStore store;
    std::unique_ptr<backup::Archive> archive;
};
// One backup, or those of the members of a pair.
using OpenBackups = std::vector<OpenBackup>;
[[nodiscard]] std::vector<backup::NamedArchive> named_archives(const OpenBackups& backups);
// Those of the pair's other members. The result is empty outside a pair.
[[nodiscard]] std::vector<backup::Archive*> other_archives(
    const OpenBackups& backups, std::size_t part
);
using ArchiveBody =
    std::function<runtime::Task<Result<ExitCode>>(const CommandContext&, const OpenBackups&)>;
// Opens the chosen store and runs the body. Errors are printed and become exit codes.
[[nodiscard]] runtime::Task<ExitCode> with_archive(CommandContext context, ArchiveBody body);
// Sets how the archives are read, by the flags of `backup restore`.
void prepare_for_restore(const Invocation& invocation, const OpenBackups& backups);
// Adds to an error of a pair's backup how to read the backup of one cluster alone.
[[nodiscard]] Error with_pair_advice(const Error& error, const OpenBackups& backups);
// That of the topology's link, of --keep, or the default.
[[nodiscard]] Result<config::BackupSchedule> schedule_of(
    const Invocation& invocation, const ChosenStore& store
);
// What is wrong with the lifecycle and lock rules of the backup's bucket.
[[nodiscard]] runtime::Task<Result<store::RuleFindings>> check_bucket_rules(
    const Invocation& invocation, const OpenBackup& backup
);
// A warning if the point is later than this machine's clock allows. Otherwise it is empty.
[[nodiscard]] std::string future_point_warning(WallTime point, WallTime now);
// Shows "VERB: 12 MiB", and stops the operation at Ctrl-C.
[[nodiscard]] backup::ByteProgress byte_progress(
    const CommandContext& context, Progress& progress, std::string verb
);

// backup_abort.cpp
[[nodiscard]] runtime::Task<ExitCode> backup_abort_command(CommandContext context);
// backup_restore.cpp
[[nodiscard]] runtime::Task<ExitCode> backup_restore_command(CommandContext context);
// backup_drill_command.cpp
[[nodiscard]] runtime::Task<ExitCode> backup_drill_command(CommandContext context);

}  // namespace sealane::topology
