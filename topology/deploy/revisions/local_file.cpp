#include "topology/deploy/revisions/local_file.hpp"

#include "common/base/shell_word.hpp"
#include "common/base/text.hpp"
#include "common/config/scalar.hpp"
#include "topology/deploy/hosts/host_access.hpp"
#include "topology/links/who_asks.hpp"

#include <algorithm>
#include <filesystem>
#include <ranges>

namespace sealane::topology {
namespace {

constexpr Duration kGitTimeout = 60s;

// A revision is in the history if its commit is. It also is if a later commit has its file, as
// after a rebase, a squash, or an `apply` that came before the commit.
constexpr std::string_view kDescribeLocalFile = R"sh(exec 2>/dev/null
cd "$folder" || exit 0
echo "folder_created $(stat -c %.3W . | tr -cd 0-9)"
echo "written $(stat -L -c %.3Z "$file" | tr -cd 0-9)"
git ls-files --error-unmatch "$file" >/dev/null && head=$(git rev-parse --verify HEAD) || exit 0
log() { git -c log.showSignature=false log -1 --no-patch "$@"; }
echo "commit $head"
echo "commit_time $(log --format=%ct)"
echo "blob $(git hash-object "$file")"
echo "committed_blob $(git rev-parse --verify "HEAD:$file")"
echo "shallow $(git rev-parse --is-shallow-repository)"
stop_at() {
    has_commit=yes
    git merge-base --is-ancestor "$2" HEAD || { has_commit=; echo "lacks $2"; }
    { [ "$5" = committed ] && [ -n "$has_commit" ]; } ||
        [ -n "$(log --format=%H --ignore-missing --since="@$3" --find-object="$4" HEAD "^$2" -- "$file")" ] ||
        return 0
    echo "revision $1"
    exit 0
}
)sh";

// The history comes from other hosts, and git must not take a part of it for an option.
bool is_git_hash(std::string_view text) {
    return !text.empty() && text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

std::string local_file_script(const std::filesystem::path& file, const RevisionHistory& history) {
    std::string script = concat(
        "{\nfolder=",
        shell_word(file.parent_path().string()),
        " file=",
        shell_word("./" + file.filename().string()),
        "\n",
        kDescribeLocalFile
    );
    for (const PastRevision& past : std::views::reverse(history)) {
        const Checkout& from = past.checkout;
        if (!is_git_hash(from.commit) || !is_git_hash(from.blob)) continue;
        script += concat("stop_at ", past.revision, " ", from.commit, " ", from.commit_time_s);
        script += concat(" ", from.blob, from.is_committed ? " committed\n" : " edited\n");
    }
    return script + "} </dev/null\n";
}

LocalFile parse_local_file(std::string_view output) {
    std::map<std::string, std::string> facts;
    std::set<std::string> lacked;
    for (const auto part : std::views::split(output, '\n')) {
        const std::string line(part.begin(), part.end());
        const std::size_t space = line.find(' ');
        if (space == std::string::npos) continue;
        facts[line.substr(0, space)] = line.substr(space + 1);
        if (line.starts_with("lacks ")) lacked.insert(line.substr(space + 1));
    }
    const auto number = [&facts](const char* name) {
        return config::parse_int(facts[name]).value_or(0);
    };
    LocalFile local;
    local.folder_created_ms = number("folder_created");
    local.written_ms = number("written");
    if (!is_git_hash(facts["commit"]) || !is_git_hash(facts["blob"])) return local;
    local.checkout.commit = facts["commit"];
    local.checkout.commit_time_s = number("commit_time");
    local.checkout.blob = facts["blob"];
    local.checkout.is_committed = facts["blob"] == facts["committed_blob"];
    local.is_shallow_clone = facts["shallow"] == "true";
    if (!local.is_shallow_clone) local.lacked_commits = std::move(lacked);
    local.revision_in_git = number("revision");
    return local;
}

}  // namespace

runtime::Task<LocalFile> look_at_local_file(
    OperationContext context, std::string file, const RevisionHistory& history
) {
    std::error_code unknown;
    const std::filesystem::path path = std::filesystem::absolute(file, unknown).lexically_normal();
    const auto output = co_await run_here(
        context, local_file_script(path, history), context.world.now() + kGitTimeout
    );
    LocalFile local = parse_local_file(output.value_or(""));
    local.checkout.person = percent_escaped(who_sits_here());
    local.checkout.folder = percent_escaped(path.parent_path().string());
    co_return local;
}

}  // namespace sealane::topology
