#include "topology/cli/backup_store.hpp"

#include "topology/cli/cluster_session.hpp"
#include "topology/cli/topology_source.hpp"

#include <filesystem>

namespace sealane::topology {

Result<ChosenStore> choose_store(const Invocation& invocation) {
    const std::string& name = invocation.arguments.front();
    ChosenStore chosen{{name}, std::nullopt};
    if (!name.contains('/')) {
        const std::string hint =
            "; without a topology, write s3://BUCKET/PREFIX or a path such as ./" + name;
        const auto file = topology_file(invocation);
        if (!file)
            return fail(
                ErrorCode::kBadConfig, "the store '" + name + "' needs --topology=FILE" + hint
            );
        SEALANE_TRY(const Topology topology, load_topology(*file));
        const BackupStore* const store = topology.find_store(name);
        std::string names;
        for (const BackupStore& one : topology.stores)
            names += (names.empty() ? "" : ", ") + one.name.value;
        if (store == nullptr)
            return fail(
                ErrorCode::kBadConfig,
                "no store '" + name + "'; the topology has " + (names.empty() ? "none" : names) +
                    hint
            );
        chosen.access = store->access;
        if (!chosen.access.is_s3())
            chosen.access.url =
                (std::filesystem::absolute(*file).parent_path() / chosen.access.url).string();
        if (const BackupLink* const link = topology.find_backup(name)) chosen.link = *link;
    }
    config::StoreAccess& access = chosen.access;
    for (const auto& [flag, value] :
         {std::pair{"key-file", &access.key_file},
          std::pair{"credentials", &access.credentials_file},
          std::pair{"endpoint", &access.endpoint},
          std::pair{"region", &access.region},
          std::pair{"addressing", &access.addressing},
          std::pair{"store-ca", &access.ca_file}})
        if (invocation.has(flag)) *value = invocation.text(flag);
    if (access.is_s3() && access.credentials_file.empty())
        return fail(ErrorCode::kBadConfig, name + " needs --credentials=FILE");
    return chosen;
}

std::vector<std::string> with_store_access(std::vector<std::string> own) {
    own.insert(
        own.end(), {"key-file", "credentials", "endpoint", "region", "addressing", "store-ca"}
    );
    return own;
}

runtime::Task<ExitCode> with_archive(CommandContext context, ArchiveBody body) {
    const auto chosen = choose_store(context.invocation);
    const auto deadline = command_deadline(context);
    if (!chosen || !deadline) co_return refused(!chosen ? chosen.error() : deadline.error());
    const auto archive =
        backup::Archive::open(context.world, chosen->access, *deadline - context.world.now());
    if (!archive) co_return refused(archive.error());
    const auto code = co_await body(context, *chosen, **archive);
    (*archive)->store().stop();
    co_return code ? *code : refused(code.error().in(context.invocation.arguments.front()));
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
