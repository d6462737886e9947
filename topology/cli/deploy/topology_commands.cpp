// sealane topology validate, graph, status, explain.

#include "common/base/printable.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/deploy/option_check.hpp"
#include "topology/cli/link_choice.hpp"
#include "topology/cli/monitor/explain_command.hpp"
#include "topology/cli/monitor/status_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/deploy/access/principal_names.hpp"
#include "topology/model/graph.hpp"
#include "topology/rules/rules.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <fstream>

namespace sealane::topology {
namespace {

using runtime::Task;

Task<ExitCode> validate(CommandContext context) {
    const auto topology = argument_topology(context);
    if (!topology) co_return refused(topology.error());
    const Findings findings = judge(*topology);
    if (!has_errors(findings)) {
        if (const Status named = check_principal_names(*topology); !named)
            co_return refused(named.error());
        if (const Status accepted = co_await check_broker_options(context.operation(), *topology);
            !accepted)
            co_return refused(accepted.error());
    }
    if (context.invocation.json()) {
        boost::json::array rows;
        for (const Finding& finding : findings) {
            rows.push_back(boost::json::object{
                {"rule", finding.rule},
                {"severity", finding.severity == Severity::kError ? "error" : "warning"},
                {"line", finding.mark.line},
                {"column", finding.mark.column},
                {"where", finding.where},
                {"what", finding.what},
                {"mend", finding.mend}
            });
        }
        print_json(boost::json::object{{"file", topology->file}, {"findings", std::move(rows)}});
    } else {
        for (const Finding& finding : findings) print(to_string(finding, topology->file) + "\n");
        if (findings.empty()) {
            print(
                topology->file + ": " + std::to_string(topology->clusters.size()) + " clusters, " +
                std::to_string(topology->links.size() + topology->backups.size()) +
                " links, no findings by " + std::to_string(all_rules().size()) + " rules\n"
            );
        } else {
            print("more on a rule: sealane explain " + findings.front().rule + "\n");
        }
    }
    co_return has_errors(findings) ? ExitCode::kBadConfig : ExitCode::kOk;
}

Task<ExitCode> graph(CommandContext context) {
    const auto topology = argument_topology(context);
    if (!topology) co_return refused(topology.error());
    const std::string format = context.invocation.text("format");
    std::string picture;
    if (format == "svg") {
        picture = draw_svg(*topology);
    } else if (format == "mermaid") {
        picture = draw_mermaid(*topology);
    } else if (format == "ascii") {
        picture = draw_ascii(*topology);
    } else {
        print_error(
            {ErrorCode::kBadConfig, "--format is svg, mermaid or ascii, not '" + format + "'"}
        );
        co_return ExitCode::kUsage;
    }
    if (!context.invocation.has("to")) {
        print_bytes(printable(picture, Layout::kKept));
        co_return ExitCode::kOk;
    }
    const std::string path = context.invocation.text("to");
    std::ofstream file(path);
    file << picture;
    file.close();
    if (!file) co_return refused({ErrorCode::kIo, "cannot write " + path});
    note("written to " + path);
    co_return ExitCode::kOk;
}

CommandSpec command(
    std::string words, std::string summary, std::vector<std::string> flags, CommandBody body
) {
    flags.insert(flags.begin(), "topology");
    return {
        .words = std::move(words),
        .arguments = "[FILE]",
        .summary = std::move(summary),
        .details = "",
        .flags = std::move(flags),
        .arguments_min = 0,
        .arguments_max = 1,
        .body = std::move(body)
    };
}

}  // namespace

std::vector<CommandSpec> topology_commands() {
    return {
        command(
            "topology validate", "Check a topology file: syntax, names and rules", {}, validate
        ),
        command("topology graph", "Draw a topology", {"format", "to"}, graph),
        command(
            "topology status",
            "Show the live state of the topology's clusters and links",
            {"exit-code"},
            show_topology_status
        ),
        {.words = "topology explain",
         .arguments = "RULE",
         .summary = "Explain a validation rule",
         .details = "",
         .flags = {},
         .arguments_min = 1,
         .arguments_max = 1,
         .body = explain_command().body},
    };
}

}  // namespace sealane::topology
