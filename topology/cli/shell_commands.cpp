// sealane completion, reference, version: what the shell and the documentation ask for.

#include "common/base/version.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/completion.hpp"
#include "topology/cli/help.hpp"
#include "topology/cli/output.hpp"

namespace sealane::topology {
namespace {

runtime::Task<ExitCode> completion(CommandContext context) {
    const std::string script = completion_script(context.invocation.arguments.front());
    if (script.empty()) {
        print_error({ErrorCode::kBadConfig, "shells are bash, zsh and fish"});
        co_return ExitCode::kUsage;
    }
    print_bytes(script);
    co_return ExitCode::kOk;
}

runtime::Task<ExitCode> reference(CommandContext context) {
    const auto& arguments = context.invocation.arguments;
    const std::string form = arguments.empty() ? "markdown" : arguments.front();
    if (form != "markdown" && form != "man") {
        print_error(
            {ErrorCode::kBadConfig, "the reference is available as markdown or man, not " + form}
        );
        co_return ExitCode::kUsage;
    }
    print_bytes(form == "man" ? manual_page() : reference_markdown());
    co_return ExitCode::kOk;
}

runtime::Task<ExitCode> version(CommandContext context) {
    const std::string commit(context.commit);
    if (context.invocation.json()) {
        const auto known = commit.empty() ? boost::json::value() : boost::json::value(commit);
        print_json({{"name", "sealane"}, {"version", release_version()}, {"commit", known}});
    } else {
        print(
            "sealane " + std::string(release_version()) +
            (commit.empty() ? "" : " (commit " + commit + ")") + "\n"
        );
    }
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> shell_commands() {
    return {
        {.words = "completion",
         .arguments = "bash|zsh|fish",
         .summary = "Print a completion script for a shell",
         .details = "Put into ~/.bashrc:  source <(sealane completion bash)\n"
                    "It completes commands, flags, and the names of clusters, topics, groups, "
                    "links and profiles.",
         .flags = {},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = completion},
        {.words = "reference",
         .arguments = "[markdown|man]",
         .summary = "Print the reference of all commands, as Markdown or as a manual page",
         .details = "Read the manual page:  sealane reference man | man -l -",
         .flags = {},
         .arguments_max = 1,
         .body = reference},
        {.words = "version",
         .arguments = "",
         .summary = "Print the version and the commit that it was built from",
         .details = "",
         .flags = {},
         .body = version},
    };
}

}  // namespace sealane::topology
