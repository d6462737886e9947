#include "topology/cli/completion.hpp"

#include "common/base/printable.hpp"
#include "common/client/admin.hpp"
#include "topology/cli/aliases.hpp"
#include "topology/cli/cluster_session.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/pair_choice.hpp"
#include "topology/cli/parse.hpp"
#include "topology/cli/profiles.hpp"
#include "topology/cli/spellings.hpp"
#include "topology/cli/topology_source.hpp"
#include "topology/model/subject.hpp"

#include <algorithm>
#include <cctype>
#include <ranges>

namespace sealane::topology {
namespace {

using runtime::Task;

// The user waits at the Tab key.
constexpr Duration kCompletionTimeout = 2s;

// Names come from clusters, so no script lets the shell expand a candidate. Bash splits words at
// = and :, and replaces only the last part.
constexpr std::string_view kBashCompletion = R"sh(_sealane() {
    local words=() word glued= i
    for ((i = 1; i <= COMP_CWORD; i++)); do
        word=${COMP_WORDS[i]}
        if [[ ${#words[@]} -gt 0 && ( $glued || $word == [=:] ) ]]; then words[-1]+=$word; else words+=("$word"); fi
        if [[ $word == [=:] ]]; then glued=yes; else glued=; fi
    done
    local kept=${words[-1]%"${words[-1]##*[=:]}"}
    COMPREPLY=()
    while IFS= read -r word; do
        printf -v word %q "${word#"$kept"}"
        COMPREPLY+=("$word")
    done < <(sealane __complete "${words[@]}" 2>/dev/null)
}
complete -o default -F _sealane sealane
)sh";

// Serves both as a file `_sealane` in $fpath, which is run at the first completion, and when
// sourced.
constexpr std::string_view kZshCompletion = R"sh(#compdef sealane
_sealane() {
    local -a found
    found=(${(f)"$(sealane __complete "${(@Q)words[2,CURRENT-1]}" "${(Q)PREFIX}" 2>/dev/null)"})
    if (( $#found )); then compadd -- $found; else compset -P '--*='; _files; fi
}
if [[ ${funcstack[1]} == _sealane ]]; then _sealane; else compdef _sealane sealane; fi
)sh";

constexpr std::string_view kFishCompletion = R"sh(function __sealane_complete
    set -l words (commandline -opc)
    set -e words[1]
    set -l current (commandline -ct)
    sealane __complete $words "$current" 2>/dev/null; or __fish_complete_path "$current"
end
complete -c sealane -f -a '(__sealane_complete)'
)sh";

// The alternatives of "text|json"; none for a word in capitals, which stands for a name.
std::vector<std::string> alternatives_of(const std::string& form) {
    std::vector<std::string> words;
    for (const auto word : std::views::split(form, '|'))
        if (!word.empty() && std::islower(static_cast<unsigned char>(word.front())) != 0)
            words.emplace_back(word.begin(), word.end());
    return words;
}

// The flag whose value follows this word; null if none does.
const FlagSpec* flag_before_value(const CommandSpec* command, const std::string& word) {
    const FlagSpec* flag = word.starts_with("--") ? find_flag(word.substr(2)) : nullptr;
    const FlagSpelling* const other = flag == nullptr ? find_spelling(command, word) : nullptr;
    if (other != nullptr && other->takes_value())
        flag = find_flag(word == "-t" ? "topic" : other->flag);
    return flag != nullptr && !flag->value_name.empty() ? flag : nullptr;
}

std::vector<std::string> names_in_topology(const Invocation& invocation, const std::string& kind) {
    const auto file = topology_file(invocation);
    const auto topology = file ? load_topology(*file) : Result<Topology>(fail(file.error()));
    std::vector<std::string> names;
    if (!topology) return names;
    const auto add = [&names](const auto& all) {
        for (const auto& one : all) names.push_back(one.name.value);
    };
    if (kind == "CLUSTER") add(topology->clusters);
    if (kind == "DOMAIN") add(topology->domains);
    if (kind == "PAIR") add(topology->pairs);
    if (kind == "LINK") add(topology->links);
    if (kind == "DATACENTER") add(topology->datacenters);
    // Behind a noun, NAME is the name of something else, such as a setting.
    if (kind == "NAME" && !invocation.words.contains(' '))
        std::ranges::copy(subject_names(*topology), std::back_inserter(names));
    for (std::string& name : names)
        if (const auto arrow = name.find("->"); arrow != std::string::npos)
            name.replace(arrow, 2, ":");
    return names;
}

// Both clusters have the pair's topics, and finding the primary would take too long.
Invocation at_any_cluster_of_pair(Invocation invocation) {
    if (!has_topology(invocation)) return invocation;
    const auto topology = load_topology(topology_file(invocation).value_or(""));
    if (const Pair* const pair = topology ? targeted_pair(invocation, *topology) : nullptr)
        invocation.flags["cluster"] = {pair->clusters[0].value};
    return invocation;
}

Task<std::vector<std::string>> look_up_names(runtime::World& world, const Completion& wanted) {
    std::vector<std::string> names;
    if (wanted.kind == "PROFILE") {
        const Profiles saved = load_profiles().value_or(Profiles{});
        for (const auto& entry : saved.all) names.push_back(entry.first);
    } else if (wanted.kind == "TOPIC" || wanted.kind == "GROUP") {
        auto chosen = choose_cluster(
            wanted.kind == "TOPIC" ? at_any_cluster_of_pair(wanted.invocation) : wanted.invocation
        );
        if (!chosen) co_return names;
        client::ClusterClient cluster(world, std::move(chosen->options));
        const Instant deadline = world.now() + kCompletionTimeout;
        if (co_await cluster.any_connection(deadline))
            names = co_await names_in_cluster(cluster, wanted.kind, deadline);
        co_await cluster.stop();
    } else if (!wanted.kind.empty()) {
        names = names_in_topology(wanted.invocation, wanted.kind);
    }
    co_return names;
}

Task<ExitCode> print_candidates(CommandContext context) {
    const std::vector<std::string>& typed = context.invocation.arguments;
    const Completion wanted = plan_completion(typed);
    std::vector<std::string> candidates = co_await look_up_names(context.world, wanted);
    candidates.insert(candidates.end(), wanted.words.begin(), wanted.words.end());
    std::string lines;
    for (const std::string& name : candidates) {
        const std::string word = wanted.prefix + name;
        if (printable(word) == word && (typed.empty() || word.starts_with(typed.back())))
            lines += word + "\n";
    }
    print(lines);
    co_return lines.empty() ? ExitCode::kFailed : ExitCode::kOk;
}

}  // namespace

std::string completion_script(std::string_view shell) {
    if (shell == "bash") return std::string(kBashCompletion);
    if (shell == "zsh") return std::string(kZshCompletion);
    return shell == "fish" ? std::string(kFishCompletion) : "";
}

const CommandSpec& completion_command() {
    static const CommandSpec command{
        .words = std::string(kCompleteWord),
        .arguments = "",
        .summary = "",
        .details = "",
        .flags = {},
        .body = print_candidates
    };
    return command;
}

Completion plan_completion(std::vector<std::string> words) {
    Completion wanted;
    const std::string current = words.empty() ? "" : words.back();
    if (!words.empty()) words.pop_back();
    auto line = parse_unfinished_line(words);
    std::string flag_word;
    if (const auto equals = current.find('=');
        current.starts_with("--") && equals != std::string::npos) {
        flag_word = current.substr(0, equals);
        wanted.prefix = flag_word + "=";
    } else if (!line && !words.empty()) {  // the last word may be a flag that lacks its value
        flag_word = words.back();
        words.pop_back();
        line = parse_unfinished_line(words);
    }
    if (!line) return wanted;
    wanted.invocation = line->invocation;
    const CommandSpec* const command = line->command;
    if (!flag_word.empty()) {
        const FlagSpec* const flag = flag_before_value(command, flag_word);
        if (flag == nullptr) return wanted;
        wanted.words = alternatives_of(flag->value_name);
        for (const char letter : flag->name) wanted.kind += static_cast<char>(std::toupper(letter));
    } else if (current.starts_with('-')) {
        for (const FlagSpec& flag : flag_table())
            if (command == nullptr || command->takes(flag.name))
                wanted.words.push_back("--" + flag.name);
    } else if (command != nullptr) {
        wanted.kind = argument_name(*command, line->invocation.arguments.size());
        wanted.words = alternatives_of(wanted.kind);
    } else {
        std::string typed;
        for (const std::string& word : line->help_words) typed += (typed.empty() ? "" : " ") + word;
        wanted.words = next_words(typed);
        for (const CommandAlias& alias : command_aliases())
            if (typed.empty() && !alias.words.contains(' ')) wanted.words.emplace_back(alias.words);
    }
    return wanted;
}

std::vector<std::string> next_words(const std::string& typed) {
    const std::string start = typed.empty() ? "" : typed + " ";
    std::vector<std::string> words;
    for (const CommandSpec& command : command_table()) {
        if (!command.words.starts_with(start)) continue;
        const std::string rest = command.words.substr(start.size());
        std::string word = rest.substr(0, rest.find(' '));
        if (std::ranges::find(words, word) == words.end()) words.push_back(std::move(word));
    }
    return words;
}

std::string argument_name(const CommandSpec& command, std::size_t index) {
    std::string before;
    std::size_t at = 0;
    for (const auto part : std::views::split(command.arguments, ' ')) {
        std::string name(part.begin(), part.end());
        std::erase_if(name, [](char letter) { return letter == '[' || letter == ']'; });
        if (name == "...") return before;
        if (at++ == index) return name;
        before = std::move(name);
    }
    return "";
}

Task<std::vector<std::string>> names_in_cluster(
    client::ClusterClient& cluster, std::string kind, Instant deadline
) {
    client::Admin admin(cluster);
    std::vector<std::string> names;
    if (kind == "GROUP") {
        if (const auto groups = co_await admin.list_groups(deadline))
            for (const auto& group : *groups) names.push_back(group.group_id);
    } else if (const auto topics = co_await admin.list_topics(deadline)) {
        for (const client::TopicInfo& topic : *topics) names.push_back(topic.name);
    }
    co_return names;
}

}  // namespace sealane::topology
