#include "topology/cli/monitor/explain_command.hpp"

#include "common/config/problems.hpp"
#include "topology/cli/output.hpp"
#include "topology/console/manual_files.hpp"
#include "topology/status/explanations.hpp"

namespace sealane::topology {
namespace {

std::vector<Explanation> built_in_explanations() {
    std::string_view page;
    for (const ManualFile& file : manual_files())
        if (std::string_view(file.path).ends_with("/reference/exit-codes.md")) page = file.markdown;
    return all_explanations(page, alert_rules_file());
}

runtime::Task<ExitCode> explain_code(CommandContext context) {
    const std::vector<Explanation> all = built_in_explanations();
    const auto& words = context.invocation.arguments;
    Table table({"CODE", "KIND", "MEANING"});
    std::vector<std::string_view> codes;
    for (const Explanation& one : all) {
        if (!words.empty() && one.code == words.front()) {
            print(explanation_text(one));
            co_return ExitCode::kOk;
        }
        table.row({one.code, one.kind, one.title});
        codes.push_back(one.code);
    }
    if (words.empty()) {
        print(table.text());
        co_return ExitCode::kOk;
    }
    const std::string near = config::nearest(words.front(), codes);
    print_error(
        {ErrorCode::kBadConfig,
         "no rule '" + words.front() + "', and no such finding or alert; " +
             (near.empty() ? "`sealane explain` lists them" : "did you mean '" + near + "'?")}
    );
    co_return ExitCode::kUsage;
}

}  // namespace

CommandSpec explain_command() {
    return {
        .words = "explain",
        .arguments = "[CODE]",
        .summary = "Explain a finding of the status, a validation rule or an alert",
        .details = "Without a code, it lists them all.",
        .flags = {},
        .arguments_max = 1,
        .body = explain_code
    };
}

}  // namespace sealane::topology
