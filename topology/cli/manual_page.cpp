// The command table as sealane(1), in the macros of man(7).

#include "common/base/version.hpp"
#include "topology/cli/command.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/help.hpp"

#include <fmt/format.h>

namespace sealane::topology {
namespace {

// Text as it shall be seen: roff takes backslashes, hyphens and what begins a line for itself.
std::string escaped(std::string_view text) {
    std::string out;
    bool line_begins = true;
    for (const char letter : text) {
        if (line_begins && (letter == '.' || letter == '\'')) out += "\\&";
        line_begins = letter == '\n';
        if (letter == '\\') {
            out += "\\e";
        } else if (letter == '-') {
            out += "\\-";
        } else {
            out += letter;
        }
    }
    return out;
}

std::string flag_entry(const std::string& name) {
    const FlagSpec& flag = *find_flag(name);
    std::string usage = "\\fB\\-\\-" + escaped(flag.name) + "\\fR";
    if (!flag.value_name.empty()) usage += "=\\fI" + escaped(flag.value_name) + "\\fR";
    std::string meaning = escaped(flag.meaning);
    if (!flag.value_name.empty() && !flag.default_value.empty())
        meaning += " (" + escaped(flag.default_value) + ")";
    return fmt::format(".TP\n{}\n{}\n", usage, meaning);
}

// Details have lines and columns of their own.
std::string verbatim(std::string_view text) {
    return fmt::format(".PP\n.nf\n{}\n.fi\n", escaped(text));
}

std::string command_section(const CommandSpec& command) {
    std::string text = fmt::format(
        ".SS \"sealane {} {}\"\n{}.\n",
        escaped(command.words),
        escaped(command.arguments),
        escaped(command.summary)
    );
    if (!command.details.empty()) text += verbatim(command.details);
    for (const std::string& name : command.flags) text += flag_entry(name);
    return text;
}

}  // namespace

std::string manual_page() {
    std::string text =
        ".TH SEALANE 1 \"\" \"sealane " + std::string(release_version()) +
        "\" \"Sealane\"\n"
        ".SH NAME\n"
        "sealane \\- manage clusters, replication between them, and disaster recovery\n"
        ".SH SYNOPSIS\n"
        ".B sealane\n"
        "\\fICOMMAND\\fR [\\fIARGUMENT\\fR ...] [\\-\\-\\fIflag\\fR=\\fIvalue\\fR ...]\n"
        ".SH COMMANDS\n";
    for (const CommandSpec& command : command_table()) text += command_section(command);
    text += ".SH ALIASES\n" + verbatim(alias_list());
    text += ".SH FLAGS OF EVERY COMMAND\n";
    for (const std::string& name : global_flags()) text += flag_entry(name);
    text += fmt::format(".SH EXIT STATUS\n{}.\n", escaped(exit_code_summary()));
    text += ".SH SEE ALSO\n.BR sealane\\-broker (8),\n.BR sealane\\-mirror (8)\n";
    return text;
}

}  // namespace sealane::topology
