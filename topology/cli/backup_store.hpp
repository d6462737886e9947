#pragma once
// The store that a backup command works on: one of the topology by name, or any by its URL.

#include "common/backup/catalog.hpp"
#include "topology/cli/command.hpp"
#include "topology/cli/output.hpp"
#include "topology/model/topology.hpp"

namespace sealane::topology {

struct ChosenStore {
    config::StoreAccess access;
    std::optional<BackupLink> link;  // the topology's link that writes to it
};
// From the command's first argument, and the flags that override the topology.
[[nodiscard]] Result<ChosenStore> choose_store(const Invocation& invocation);
// The flags that say how a store is reached, behind a command's own.
[[nodiscard]] std::vector<std::string> with_store_access(std::vector<std::string> own);

using ArchiveBody = std::function<
    runtime::Task<Result<ExitCode>>(const CommandContext&, const ChosenStore&, backup::Archive&)>;
// Opens the chosen store and runs the body. Errors are printed and become exit codes.
[[nodiscard]] runtime::Task<ExitCode> with_archive(CommandContext context, ArchiveBody body);
// Shows "VERB: 12 MiB", and stops the operation at Ctrl-C.
[[nodiscard]] backup::ByteProgress byte_progress(
    const CommandContext& context, Progress& progress, std::string verb
);

// backup_restore.cpp
[[nodiscard]] runtime::Task<ExitCode> backup_restore_command(CommandContext context);
[[nodiscard]] runtime::Task<ExitCode> backup_drill_command(CommandContext context);

}  // namespace sealane::topology
