#include "topology/base/suggested_command.hpp"

#include "common/base/shell_word.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace sealane::topology {
namespace {

CommandFlags& place_of_process() {
    static CommandFlags place;
    return place;
}

bool needs_place_flag(const SuggestedCommand& command, const std::string& name) {
    const auto has = [&command](const std::string& flag) {
        return std::ranges::find(command.flags, flag, &CommandFlag::name) != command.flags.end();
    };
    if (has(name) || has("bootstrap")) return false;
    // For `demo up`, --topology would mean another demo.
    if (command.words.starts_with("demo ")) return name == "home";
    // These name their file as an argument.
    return !command.words.starts_with("topology ") || command.arguments.empty();
}

struct KeptNouns {
    bool all = false;
    std::set<std::string> before;
};

KeptNouns& nouns_of_process() {
    static KeptNouns nouns;
    return nouns;
}

std::string shortest_words(const SuggestedCommand& command) {
    const KeptNouns& kept = nouns_of_process();
    if (kept.all || command.arguments.empty() || kept.before.contains(command.arguments.front()))
        return command.words;
    for (const char* verb : {"switchover", "failover", "failback", "rejoin"})
        if (command.words.ends_with(verb)) return verb;
    return command.words;
}

std::string line_of_command(
    const SuggestedCommand& command, const std::string& words, const CommandFlags& all
) {
    const std::string options = all.empty() ? "" : " " + flags_text(all);
    std::string operands;
    for (const std::string& argument : command.arguments) {
        // Most links have "->" in their name, so a reader who edits the line needs the quotes.
        const bool is_link = operands.empty() && command.words.starts_with("link ");
        const std::string word = shell_argument(argument);
        operands += " " + (is_link && word == argument ? shell_word(argument) : word);
    }
    const bool looks_like_flag = std::ranges::any_of(
        command.arguments, [](const std::string& argument) { return argument.starts_with('-'); }
    );
    return "sealane " + words + (looks_like_flag ? options + " --" + operands : operands + options);
}

}  // namespace

SuggestedCommand SuggestedCommand::with(const CommandFlags& more) const {
    SuggestedCommand longer = *this;
    longer.flags.insert(longer.flags.end(), more.begin(), more.end());
    return longer;
}

std::string SuggestedCommand::text(const CommandFlags& place) const {
    CommandFlags all = flags;
    for (const CommandFlag& flag : place)
        if (needs_place_flag(*this, flag.name)) all.push_back(flag);
    return line_of_command(*this, shortest_words(*this), all);
}

std::string SuggestedCommand::verbatim() const {
    return line_of_command(*this, words, flags);
}

std::string SuggestedCommand::text() const {
    return text(place_of_process());
}

std::string flags_text(const CommandFlags& flags) {
    std::string text;
    for (const CommandFlag& flag : flags) {
        text += (text.empty() ? "--" : " --") + flag.name;
        if (flag.value) text += "=" + shell_argument(*flag.value);
    }
    return text;
}

void set_command_place(CommandFlags place) {
    place_of_process() = std::move(place);
}

void keep_noun_before(const std::string& name) {
    nouns_of_process().before.insert(name);
}

void keep_all_nouns() {
    nouns_of_process().all = true;
}

}  // namespace sealane::topology
