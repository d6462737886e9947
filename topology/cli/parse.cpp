#include "topology/cli/parse.hpp"

#include "common/config/problems.hpp"
#include "topology/cli/aliases.hpp"
#include "topology/cli/completion.hpp"
#include "topology/cli/environment.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/help.hpp"
#include "topology/cli/spellings.hpp"
#include "topology/cli/topics/record_template.hpp"
#include "topology/model/subject.hpp"

#include <algorithm>
#include <cctype>
#include <charconv>
#include <iterator>

namespace sealane::topology {
namespace {

std::vector<std::string> split(std::string_view text, char separator) {
    std::vector<std::string> parts;
    while (!text.empty()) {
        const auto at = text.find(separator);
        if (at != 0) parts.emplace_back(text.substr(0, at));
        if (at == std::string_view::npos) break;
        text.remove_prefix(at + 1);
    }
    return parts;
}

std::string did_you_mean(
    std::string_view prefix, std::string_view word, const std::vector<std::string_view>& known
) {
    const std::string near = config::nearest(word, known);
    if (near.empty()) return "; see: sealane help";
    return "; did you mean " + std::string(prefix) + near + "?";
}

// "--name=value" or "-n5", in its two parts.
struct FlagWord {
    std::string typed;
    std::optional<std::string> value;
    [[nodiscard]] std::string long_name() const {
        return typed.starts_with("--") ? typed.substr(2) : "";
    }
};

// Returns nothing for an argument, which "-" and negative numbers are too.
std::optional<FlagWord> flag_word(const std::string& word) {
    if (word.size() < 2 || word[0] != '-' || std::isdigit(static_cast<unsigned char>(word[1])) != 0)
        return std::nullopt;
    if (word[1] != '-')
        return FlagWord{
            word.substr(0, 2), word.size() > 2 ? std::optional(word.substr(2)) : std::nullopt
        };
    const auto equals = word.find('=');
    FlagWord flag{word.substr(0, equals), std::nullopt};
    std::ranges::replace(flag.typed, '_', '-');
    if (equals != std::string::npos) flag.value = word.substr(equals + 1);
    return flag;
}

struct FoundCommand {
    const CommandSpec* command = nullptr;
    std::size_t words = 0;  // that name it, not counting "help"
    bool is_kcat = false;
    std::vector<std::size_t> plain_at = {};  // the positions of the words that are no flags
};

FoundCommand longest_match(const std::vector<std::string>& plain) {
    FoundCommand best;
    for (const CommandName& name : command_names()) {
        const auto wanted = split(name.words, ' ');
        if (wanted.size() > best.words && wanted.size() <= plain.size() &&
            std::equal(wanted.begin(), wanted.end(), plain.begin()))
            best = {name.command, wanted.size()};
    }
    return best;
}

// Flags may stand before the command, and the command decides what they mean. So a first pass
// looks for the command alone.
FoundCommand find_command(std::span<const std::string> words) {
    std::vector<std::string> plain;
    std::vector<std::size_t> plain_at;
    std::vector<std::string> flags;
    bool flags_ended = false;
    for (std::size_t i = 0; i < words.size(); ++i) {
        const auto flag = flags_ended ? std::nullopt : flag_word(words[i]);
        if (!flag) {
            if (plain.empty() && words[i] == "help") continue;
            plain.push_back(words[i]);
            plain_at.push_back(i);
            continue;
        }
        flags_ended = flag->typed == "--";
        if (flag->typed == "--version" && plain.empty()) plain.emplace_back("version");
        // Behind the words of a command, -P is no longer kcat's mode.
        if (plain.empty()) flags.push_back(flag->typed);
        const FlagSpec* const own = find_flag(flag->long_name());
        const FlagSpelling* const other = find_spelling(nullptr, flag->typed);
        const bool takes_value =
            own != nullptr ? !own->value_name.empty() : other != nullptr && other->takes_value();
        if (takes_value && !flag->value) ++i;
    }
    if (const CommandSpec* const command = kcat_command(flags)) return {command, 0, true};
    FoundCommand found = longest_match(plain);
    found.plain_at = std::move(plain_at);
    return found;
}

// Kafka's scripts have plural names and take their verb as a flag, as in `topics --describe`. A
// line that names a command already stays as it is.
std::vector<std::string> with_own_noun_and_verb(std::span<const std::string> typed) {
    std::vector<std::string> words(typed.begin(), typed.end());
    const FoundCommand found = find_command(words);
    if (found.command != nullptr || found.plain_at.empty()) return words;
    const auto noun = words.begin() + static_cast<std::ptrdiff_t>(found.plain_at.front());
    *noun = own_noun(*noun);
    if (find_command(words).command != nullptr) return words;
    const auto verb = std::find_if(noun + 1, words.end(), [&noun](const std::string& word) {
        return word.starts_with("--") && command_called(*noun + " " + word.substr(2)) != nullptr;
    });
    if (verb == words.end()) return words;
    const std::vector<std::string> without_verb = words;
    verb->erase(0, 2);
    std::rotate(noun + 1, verb, verb + 1);
    // The scripts take no arguments. In `group set g --delete NAME`, the flag is not the verb.
    return find_command(words).plain_at.size() == 2 ? words : without_verb;
}

Error unknown_flag(const FlagWord& flag, const CommandSpec* command) {
    const std::string name = flag.long_name();
    if (name.empty() && (command == nullptr || find_spelling(nullptr, flag.typed) == nullptr))
        return {
            ErrorCode::kBadConfig,
            "unknown flag '" + flag.typed + "'; flags are written --name=value"
        };
    if (name.empty()) {
        std::string own;
        for (const std::string& one : command->flags)
            own += (own.empty() ? ", but --" : ", --") + one;
        return {ErrorCode::kBadConfig, "'" + command->words + "' takes no " + flag.typed + own};
    }
    std::vector<std::string_view> names;
    for (const FlagSpec& known : flag_table())
        if (command == nullptr || command->takes(known.name)) names.push_back(known.name);
    return {ErrorCode::kBadConfig, "unknown flag " + flag.typed + did_you_mean("--", name, names)};
}

// The second pass. Flags may stand anywhere; `--` ends them.
class FlagReader {
 public:
    FlagReader(std::span<const std::string> words, const CommandSpec* command)
        : words_(words), command_(command) {}

    Status read() {
        bool flags_ended = false;
        for (; at_ < words_.size(); ++at_) {
            const auto flag = flags_ended ? std::nullopt : flag_word(words_[at_]);
            if (!flag) {
                plain.push_back(words_[at_]);
            } else if (flag->typed == "--") {
                flags_ended = true;
            } else if (flag->typed == "--help" || words_[at_] == "-h") {
                help = true;
            } else if (flag->typed == "--version" && plain.empty()) {
                plain.emplace_back("version");
            } else {
                SEALANE_CHECK(read_flag(*flag));
            }
        }
        return {};
    }

    std::vector<std::string> plain;
    // Arguments that were written as a flag's value, to stand before and after the others.
    std::vector<std::string> flag_names;
    std::vector<std::string> flag_arguments;
    std::map<std::string, std::vector<std::string>> flags;
    bool help = false;
    bool needs_tls = false;
    bool needs_sasl = false;

 private:
    Status read_flag(const FlagWord& flag) {
        if (is_cluster_resource(flag)) return keep({"cluster-wide", "true"});
        const FlagSpec* const own = find_flag(flag.long_name());
        const bool is_taken = own != nullptr && (command_ == nullptr || command_->takes(own->name));
        const FlagSpelling* const other = is_taken ? nullptr : find_spelling(command_, flag.typed);
        if (other == nullptr && own == nullptr) return fail(unknown_flag(flag, command_));
        if (other == nullptr) {
            SEALANE_TRY(std::string value, value_of(flag, !own->value_name.empty()));
            return keep({own->name, std::move(value)});
        }
        if (!other->takes_value() && flag.value && flag.long_name().empty())
            return fail(
                ErrorCode::kBadConfig,
                "write each flag as a word of its own, not as '" + words_[at_] + "'"
            );
        SEALANE_TRY(const std::string value, value_of(flag, other->takes_value()));
        const auto meant = other->meaning(value);
        if (!meant) return fail(meant.error().in(flag.typed));
        for (const CommandFlag& one : *meant) SEALANE_CHECK(keep(one));
        return {};
    }

    // For rpk, --cluster without a name is the resource of an ACL.
    [[nodiscard]] bool is_cluster_resource(const FlagWord& flag) const {
        return flag.typed == "--cluster" && !flag.value && command_ != nullptr &&
               command_->takes("cluster-wide") &&
               (at_ + 1 == words_.size() || words_[at_ + 1].starts_with('-'));
    }

    Result<std::string> value_of(const FlagWord& flag, bool takes_value) {
        if (flag.value || !takes_value) return flag.value.value_or("true");
        if (at_ + 1 < words_.size()) return words_[++at_];
        const FlagSpec* const own = find_flag(flag.long_name());
        const std::string form = own == nullptr ? "" : ": " + flag.typed + "=" + own->value_name;
        return fail(ErrorCode::kBadConfig, flag.typed + " needs a value" + form);
    }

    Status keep(const CommandFlag& flag) {
        const std::string value = flag.value.value_or("true");
        if (flag.name == kNeedsTls) {
            needs_tls = true;
        } else if (flag.name == kNeedsSasl) {
            needs_sasl = true;
        } else if (flag.name == kAsName) {
            flag_names.push_back(value);
        } else if (flag.name == kAsArgument) {
            flag_arguments.push_back(value);
        } else {
            SEALANE_CHECK(set_flag(*find_flag(flag.name), value));
            flags[flag.name].push_back(value);
        }
        return {};
    }

    std::span<const std::string> words_;
    const CommandSpec* command_;
    std::size_t at_ = 0;
};

void spell_out_links(const CommandSpec& command, Invocation& invocation) {
    const auto spell_out = [](std::string& name) { name = spelled_out_link(name); };
    for (std::size_t i = 0; i < invocation.arguments.size(); ++i)
        if (argument_name(command, i) == "LINK") spell_out(invocation.arguments[i]);
    if (invocation.has("link")) std::ranges::for_each(invocation.flags["link"], spell_out);
}

Error unknown_command(const std::vector<std::string>& plain) {
    std::string typed;
    bool short_of_a_verb = true;
    for (const std::string& word : plain) {
        typed += (typed.empty() ? "" : " ") + word;
        short_of_a_verb = !command_list(typed).empty();
        if (!short_of_a_verb) break;
    }
    if (short_of_a_verb)
        return {
            ErrorCode::kBadConfig,
            "'" + typed + "' needs a verb:\n" + command_list(typed) + "see: sealane help " + typed
        };
    std::vector<std::string_view> known;
    for (const CommandName& name : command_names()) known.push_back(name.words);
    // With its verb a misspelt noun is recognised more surely. The second word may also be a name.
    if (typed == plain.front() && plain.size() > 1) {
        const std::string both = typed + " " + plain[1];
        if (!config::nearest(both, known).empty() || config::nearest(typed, known).empty())
            typed = both;
    }
    // The nearest command may belong to another noun, as `user list` for `pair list`.
    const std::string& noun = plain.front();
    if (!command_list(noun).empty() && !config::nearest(typed, known).starts_with(noun + " "))
        return {
            ErrorCode::kBadConfig, "unknown command '" + typed + "'; see: sealane help " + noun
        };
    return {
        ErrorCode::kBadConfig,
        "unknown command '" + typed + "'" + did_you_mean("sealane ", typed, known)
    };
}

Status check_arguments(const CommandSpec& command, const Invocation& invocation) {
    const std::string usage = "usage: sealane " + command.words +
                              (command.arguments.empty() ? "" : " ") + command.arguments;
    if (invocation.arguments.size() < command.arguments_min) {
        return fail(ErrorCode::kBadConfig, "an argument is missing; " + usage);
    }
    if (invocation.arguments.size() > command.arguments_max) {
        return fail(
            ErrorCode::kBadConfig,
            "'" + invocation.arguments[command.arguments_max] + "' is an extra argument; " + usage
        );
    }
    for (const auto& [name, values] : invocation.flags) {
        if (!command.takes(name)) {
            return fail(
                ErrorCode::kBadConfig,
                "'" + command.words + "' takes no --" + name + "; see: sealane help " +
                    command.words
            );
        }
    }
    const std::string output = invocation.text("output");
    if (output != "text" && output != "json") {
        return fail(ErrorCode::kBadConfig, "--output is text or json, not '" + output + "'");
    }
    return {};
}

struct ReadLine {
    ParsedLine line;
    bool help = false;
    bool needs_tls = false;
    bool needs_sasl = false;
};

// kcat reads escapes in -K, and consumes committed records only.
void follow_kcat_defaults(const CommandSpec& command, Invocation& invocation) {
    if (invocation.has("key-separator"))
        invocation.flags["key-separator"] = {without_escapes(invocation.text("key-separator"))};
    if (command.takes("isolation") && !invocation.has("isolation"))
        invocation.flags["isolation"] = {"read_committed"};
}

Result<ReadLine> read_line(std::span<const std::string> typed) {
    const std::vector<std::string> words = with_own_noun_and_verb(typed);
    const FoundCommand found = find_command(words);
    FlagReader reader(words, found.command);
    if (const Status has_flags = reader.read(); !has_flags) {
        if (found.command != nullptr || found.plain_at.empty() || reader.plain.empty() ||
            reader.plain.front() == "help")
            return fail(has_flags.error());
        return fail(unknown_command(reader.plain));
    }
    std::vector<std::string>& plain = reader.plain;
    ReadLine read{{}, reader.help, reader.needs_tls, reader.needs_sasl};
    if (!found.is_kcat && !plain.empty() && plain.front() == "help") {
        read.help = true;
        plain.erase(plain.begin());
    }
    Invocation& invocation = read.line.invocation;
    invocation.flags = std::move(reader.flags);
    if (found.command == nullptr || plain.size() < found.words) {
        read.line.help_words = std::move(plain);
        return read;
    }
    read.line.command = found.command;
    invocation.words = found.command->words;
    invocation.arguments.assign(
        plain.begin() + static_cast<std::ptrdiff_t>(found.words), plain.end()
    );
    if (found.is_kcat && found.command->takes("file") && !invocation.arguments.empty() &&
        !reader.flag_names.empty())
        return fail(
            ErrorCode::kBadConfig,
            "a whole file cannot be sent as one record; to send each line of '" +
                invocation.arguments.front() + "', put -l before it"
        );
    invocation.arguments.insert(
        invocation.arguments.begin(), reader.flag_names.begin(), reader.flag_names.end()
    );
    std::ranges::move(reader.flag_arguments, std::back_inserter(invocation.arguments));
    spell_out_links(*found.command, invocation);
    if (found.is_kcat) follow_kcat_defaults(*found.command, invocation);
    return read;
}

}  // namespace

Result<ParsedLine> parse_unfinished_line(std::span<const std::string> words) {
    SEALANE_TRY(ReadLine read, read_line(words));
    if (read.line.command != nullptr)
        SEALANE_CHECK(add_environment(*read.line.command, read.line.invocation));
    return std::move(read.line);
}

bool asks_for_json(std::span<const std::string> words) {
    for (std::size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
        const auto flag = flag_word(words[i]);
        if (!flag) continue;
        const std::string value = flag->value.value_or(i + 1 < words.size() ? words[i + 1] : "");
        const bool chooses =
            flag->typed == "--output" || flag->typed == "--format" || flag->typed == "-o";
        if (flag->typed == "-J" || flag->typed == "--json" || (chooses && value == "json"))
            return true;
    }
    return false;
}

Result<ParsedLine> parse_line(std::span<const std::string> words) {
    if (!words.empty() && words.front() == kCompleteWord) {
        ParsedLine line{&completion_command(), {}, {}};
        line.invocation.arguments.assign(words.begin() + 1, words.end());
        return line;
    }
    SEALANE_TRY(ReadLine read, read_line(words));
    ParsedLine& line = read.line;
    if (line.command == nullptr) {
        if (!read.help && line.help_words.empty() && line.invocation.has("topic"))
            return fail(
                ErrorCode::kBadConfig, "add -C to consume the topic, or -P to produce to it"
            );
        if (read.help || line.help_words.empty()) return std::move(line);
        return fail(unknown_command(line.help_words));
    }
    if (read.help) return ParsedLine{nullptr, {}, split(line.command->words, ' ')};
    SEALANE_CHECK(add_environment(*line.command, line.invocation));
    SEALANE_CHECK(check_arguments(*line.command, line.invocation));
    if (read.needs_tls && !line.invocation.has("tls-ca"))
        return fail(
            ErrorCode::kBadConfig, "TLS needs --tls-ca=FILE, the certificate authority to trust"
        );
    if (read.needs_sasl && !line.invocation.has("sasl-mechanism"))
        return fail(
            ErrorCode::kBadConfig, "SASL needs --sasl-mechanism, --sasl-user and --sasl-secret-file"
        );
    return std::move(line);
}

bool CommandSpec::takes(std::string_view flag) const {
    return std::ranges::find(flags, flag) != flags.end() ||
           std::ranges::find(global_flags(), flag) != global_flags().end();
}

std::string Invocation::text(std::string_view flag) const {
    const auto found = flags.find(std::string(flag));
    if (found != flags.end()) return found->second.back();
    const FlagSpec* spec = find_flag(flag);
    SEALANE_ASSERT(spec != nullptr);
    return spec->default_value;
}

std::string Invocation::command_line(std::string_view extra_flag) const {
    SuggestedCommand command{words, arguments};
    for (const auto& [name, values] : flags) {
        for (const std::string& value : values) {
            const bool is_switch = find_flag(name)->value_name.empty() && value == "true";
            command.flags.push_back({name, is_switch ? std::nullopt : std::optional(value)});
        }
    }
    if (const auto extra = flag_word(std::string(extra_flag)))
        command.flags.push_back({extra->long_name(), extra->value});
    return command.verbatim();
}

std::int64_t Invocation::number(std::string_view flag) const {
    const std::string value = text(flag);
    std::int64_t parsed = 0;
    // set_flag has checked the type already.
    std::from_chars(value.data(), value.data() + value.size(), parsed);
    return parsed;
}

bool Invocation::enabled(std::string_view flag) const {
    const std::string value = text(flag);
    return value == "true" || value == "1" || value == "t" || value == "yes" || value == "y";
}

std::vector<std::string> Invocation::list(std::string_view flag) const {
    std::vector<std::string> all;
    const auto found = flags.find(std::string(flag));
    if (found == flags.end()) return all;
    for (const std::string& value : found->second) {
        for (std::string& part : split(value, ',')) all.push_back(std::move(part));
    }
    return all;
}

}  // namespace sealane::topology
