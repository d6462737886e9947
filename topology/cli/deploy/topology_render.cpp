// sealane topology render: the configuration of every process as files to copy to its host.

#include "topology/cli/deploy/topology_render.hpp"

#include "common/base/text.hpp"
#include "common/config/yaml.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/deploy/option_check.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/deploy/access/former_users.hpp"
#include "topology/deploy/certificates/certificate_ends.hpp"
#include "topology/deploy/certificates/certificate_names.hpp"
#include "topology/deploy/certificates/domain_keys.hpp"
#include "topology/deploy/certificates/git_ignore.hpp"
#include "topology/deploy/hosts/host_plan.hpp"
#include "topology/plan/chart_values.hpp"
#include "topology/plan/host_folders.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>

namespace sealane::topology {
namespace {

using runtime::Task;
namespace fs = std::filesystem;

Error io_error(const fs::path& path, const std::error_code& why) {
    return {ErrorCode::kIo, path.string() + ": " + why.message()};
}

constexpr fs::perms kSecret = fs::perms::owner_read | fs::perms::owner_write;
constexpr fs::perms kPublic = kSecret | fs::perms::group_read | fs::perms::others_read;

// Returns whether the file has changed. The mode holds before the file has any content.
Result<bool> write_changed(
    const fs::path& path, const std::string& text, std::optional<fs::perms> mode
) {
    std::error_code why;
    const bool is_exposed = mode == kSecret && (fs::status(path, why).permissions() &
                                                ~fs::perms::owner_all) != fs::perms::none;
    const auto before = read_text_file(path.string());
    if (before && *before == text && !is_exposed) return false;
    fs::create_directories(path.parent_path(), why);
    if (why) return fail(io_error(path.parent_path(), why));
    if (mode == kSecret) {
        if (const Status ignored = keep_out_of_git(path.parent_path(), path.filename()); !ignored)
            note("warning: " + ignored.error().detail());
    }
    const fs::path next = path.string() + ".new";
    std::ofstream file(next);
    if (mode) fs::permissions(next, *mode, why);
    if (why) return fail(io_error(next, why));
    file << text;
    file.close();
    if (!file) return fail(ErrorCode::kIo, "cannot write " + next.string());
    fs::rename(next, path, why);
    if (why) return fail(io_error(path, why));
    return true;
}

struct Written {
    std::size_t changed = 0;
    std::vector<std::string> missing;  // keys that are not there
};

Result<Written> write_folder(const HostFolder& folder, const fs::path& into) {
    Written written;
    const fs::path place = into / folder.name;
    SEALANE_TRY(
        const bool changed,
        write_changed(place / folder.configuration.name, folder.configuration.content, std::nullopt)
    );
    written.changed += changed ? 1 : 0;
    for (const CopiedFile& key : folder.keys) {
        const auto absent = std::ranges::find_if(key.from, [](const std::string& file) {
            return !fs::exists(file);
        });
        if (absent != key.from.end()) {
            written.missing.push_back(*absent);
            continue;
        }
        SEALANE_TRY(const std::string content, read_copied(key));
        SEALANE_TRY(
            const bool renewed,
            write_changed(place / key.to, content, key.secret ? kSecret : kPublic)
        );
        written.changed += renewed ? 1 : 0;
    }
    return written;
}

// values.yaml holds no key, so it can be kept in version control. secrets.yaml cannot.
Result<Written> write_release(const ChartRelease& release, const fs::path& into) {
    Written written;
    SEALANE_TRY(
        const bool changed, write_changed(into / release.values_file, release.values, std::nullopt)
    );
    written.changed += changed ? 1 : 0;
    for (const ChartSecret& secret : release.secrets) {
        for (const CopiedFile& key : secret.files) {
            std::ranges::copy_if(
                key.from,
                std::back_inserter(written.missing),
                [](const std::string& file) { return !fs::exists(file); }
            );
        }
    }
    if (!written.missing.empty() || release.secrets.empty()) return written;
    SEALANE_TRY(const std::string manifests, secret_manifests(release, read_copied));
    SEALANE_TRY(const bool renewed, write_changed(into / release.secrets_file, manifests, kSecret));
    written.changed += renewed ? 1 : 0;
    return written;
}

std::size_t files_of_release(const ChartRelease& release, const Written& written) {
    return written.missing.empty() && !release.secrets.empty() ? 2 : 1;
}

// The job cannot log in to hosts, and a pipe cannot be read again.
bool fits_apply_job(const Topology& topology, const std::vector<HostFolder>& folders) {
    std::error_code unknown;
    return !folders.empty() && std::ranges::all_of(folders, &HostFolder::in_pod) &&
           fs::is_regular_file(topology.file, unknown);
}

// The job is optional, so a file that only the job needs does not fail the command.
Result<Written> write_apply_job(const Topology& topology, const fs::path& into) {
    SEALANE_TRY(const std::string text, read_text_file(topology.file, config::kYamlBytesMax));
    SEALANE_TRY(const ChartRelease release, apply_release(topology, text));
    SEALANE_TRY(Written written, write_release(release, into));
    if (!written.missing.empty())
        note(concat(
            "warning: ",
            release.secrets_file,
            " was not written, because ",
            written.missing.front(),
            " is missing"
        ));
    return written;
}

Task<ExitCode> render(CommandContext context) {
    const auto topology = sound_topology(context, "nothing was written");
    if (!topology) co_return refused(topology.error());
    if (!context.invocation.has("to"))
        co_return refused({ErrorCode::kBadConfig, "name the output folder: --to=DIR"});
    const fs::path into = context.invocation.text("to");
    const auto folders = host_folders(
        *topology, {.base_dir = {}, .names_peer_authorities = has_anonymous_authority(*topology)}
    );
    if (!folders) co_return refused(folders.error());
    for (const std::string& warning : certificate_warnings(*topology, context.world.wall()))
        note(warning);
    for (const std::string& warning : unrendered_access_warnings(*topology)) note(warning);
    if (const Status kept = check_former_viewers(*topology); !kept) co_return refused(kept.error());
    // Missing keys are listed below.
    const Status usable = check_identities(*topology, *folders);
    if (!usable && usable.error().code() == ErrorCode::kBadConfig)
        co_return refused(usable.error());
    if (const Status accepted = co_await check_broker_options(context.operation(), *topology);
        !accepted)
        co_return refused(accepted.error());
    for (const std::string& warning : mark_viewers(*topology)) note(warning);
    Table table({"FOLDER", "FILES", "CHANGED"});
    bool whole = true;
    const auto report = [&](const fs::path& place, std::size_t files, const Written& written) {
        table.row({place.string(), std::to_string(files), std::to_string(written.changed)});
        for (const std::string& key : written.missing) note("missing: " + key);
        whole = whole && written.missing.empty();
    };
    for (const HostFolder& folder : *folders) {
        if (folder.in_pod) continue;
        const auto written = write_folder(folder, into);
        if (!written) co_return refused(written.error());
        report(into / folder.name, 1 + folder.keys.size() - written->missing.size(), *written);
    }
    const std::vector<ChartRelease> releases = chart_releases(*topology, *folders);
    const std::vector<ChartRelease> sites = site_releases(*topology, releases);
    for (const ChartRelease& release : releases) {
        auto written = write_release(release, into);
        if (!written) co_return refused(written.error());
        std::size_t files = files_of_release(release, *written);
        if (const auto site = std::ranges::find(sites, release.name, &ChartRelease::name);
            site != sites.end()) {
            const auto more = write_release(*site, into);
            if (!more) co_return refused(more.error());
            files += files_of_release(*site, *more);
            written->changed += more->changed;
        }
        report(into / release.name, files, *written);
    }
    if (fits_apply_job(*topology, *folders)) {
        const auto written = write_apply_job(*topology, into);
        if (!written) co_return refused(written.error());
        report(into, written->missing.empty() ? 2 : 1, {written->changed, {}});
    }
    print(table.text());
    if (whole) co_return ExitCode::kOk;
    note("create the keys with `sealane domain issue DOMAIN`, then rerun");
    co_return ExitCode::kUnhealthy;
}

}  // namespace

Result<RenderedSecrets> render_secrets(const Topology& topology, const std::string& into) {
    SEALANE_TRY(
        const auto folders,
        host_folders(
            topology, {.base_dir = {}, .names_peer_authorities = has_anonymous_authority(topology)}
        )
    );
    SEALANE_CHECK(check_identities(topology, folders));
    const auto write = [&into](const ChartRelease& release) -> Result<std::string> {
        if (release.secrets.empty()) return "";
        SEALANE_TRY(const std::string manifests, secret_manifests(release, read_copied));
        const fs::path file = fs::path(into) / release.secrets_file;
        SEALANE_CHECK(write_changed(file, manifests, kSecret));
        return file.string();
    };
    RenderedSecrets rendered;
    const std::vector<ChartRelease> releases = chart_releases(topology, folders);
    std::set<std::string> in_sites;  // Secrets
    for (const ChartRelease& site : site_releases(topology, releases)) {
        SEALANE_TRY(std::string file, write(site));
        if (!file.empty()) rendered.releases[site.name] = std::move(file);
        for (const ChartSecret& secret : site.secrets) in_sites.insert(secret.name);
    }
    // A file that stayed behind would bring the old certificates back.
    for (const ChartRelease& release : releases) {
        SEALANE_TRY(std::string file, write(release));
        if (!file.empty() && !in_sites.contains(release.secrets.front().name))
            rendered.releases[release.name] = std::move(file);
    }
    if (!fits_apply_job(topology, folders)) return rendered;
    SEALANE_TRY(const std::string text, read_text_file(topology.file, config::kYamlBytesMax));
    SEALANE_TRY(const ChartRelease job, apply_release(topology, text));
    auto file = write(job);
    if (!file) note("warning: " + file.error().in(job.secrets_file).detail());
    rendered.apply_job = std::move(file).value_or("");
    return rendered;
}

std::vector<CommandSpec> render_commands() {
    return {
        {.words = "topology render",
         .arguments = "[FILE]",
         .summary = "Write the configurations and keys that each host needs in /etc/sealane",
         .details =
             "Writes one folder for each broker and for each domain's mirror. Copy a folder "
             "to its host, as in\n"
             "  rsync -a hosts/korea-1/ root@broker1.korea.example:/etc/sealane/\n"
             "In a datacenter on Kubernetes, each cluster and mirror gets a folder with "
             "values.yaml for the\n"
             "Helm chart, and secrets.yaml with its keys. A cluster's site.yaml and "
             "site-secrets.yaml also\n"
             "hold its mirrors. apply.yaml and apply-secrets.yaml are for the job that runs "
             "`sealane apply`.\n"
             "Unchanged files are not rewritten. A CA key is copied only with `renewal: hosts`.",
         .flags = {"topology", "to"},
         .arguments_min = 0,
         .arguments_max = 1,
         .body = render},
    };
}

}  // namespace sealane::topology
