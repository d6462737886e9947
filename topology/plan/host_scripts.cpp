#include "topology/plan/host_scripts.hpp"

#include "common/base/shell_word.hpp"
#include "common/base/text.hpp"
#include "topology/model/data_directories.hpp"

#include <algorithm>
#include <charconv>

namespace sealane::topology {
namespace {

constexpr std::string_view kAnswer = "sealane-host 1 ";

// A shell reads all of it before it begins, and no command takes the script for its input.
std::string whole(std::string_view script) {
    return "{\n" + std::string(script) + "} </dev/null\n";
}

constexpr std::string_view kLookScript = R"sh(d=/etc/sealane
digest() { set -- "$(sha256sum <"$d/$1")"; printf '%s' "${1%% *}"; }
key() { [ ! -f "$d/$1" ] || printf 'file %s 0 %s\n' "$(digest "$1")" "$1"; }
secret() {
    open=$(find -L "$d/$1" -perm /077 ! \( -user 0 -perm 440 \) 2>/dev/null)
    [ -z "$open" ] || echo "exposed $1"
    key "$1"
}
text() {
    [ -f "$d/$1" ] || return 0
    printf 'file %s %d %s\n' "$(digest "$1")" "$(wc -c <"$d/$1")" "$1"
    cat "$d/$1"
    echo
}
disabled() {
    [ "$(systemctl show --property=UnitFileState --value "$1" 2>/dev/null)" != disabled ] || echo disabled
}
unread() {
    began=$(TZ=UTC systemctl show --property=ExecMainStartTimestamp --value "$1" 2>/dev/null)
    [ -n "$began" ] && [ -f "$d/$2" ] || return 0
    [ "$(stat -c %Z "$d/$2")" -le "$(date -d "$began" +%s)" ] || echo unread
}
)sh";

constexpr std::string_view kChange = R"sh(set -e
umask 022
d=/etc/sealane
seen() {
    now=none
    [ ! -f "$d/$1" ] || { now=$(sha256sum <"$d/$1"); now=${now%% *}; }
    wanted=$2
    [ $# -lt 3 ] || wanted=$(printf '%b' "$3" | sha256sum)
    [ "$now" = "$2" ] || [ "$now" = "${wanted%% *}" ] ||
        { echo "$d/$1 was changed by somebody else meanwhile" >&2; exit 3; }
}
put() {
    mkdir -p "$(dirname "$d/$1")"
    rm -f "$d/$1.new"
    (umask 077 && printf '%b' "$4" >"$d/$1.new")
    chown "$3" "$d/$1.new"
    chmod "$2" "$d/$1.new"
    sync "$d/$1.new"
    mv -f "$d/$1.new" "$d/$1"
    sync "$(dirname "$d/$1")"
}
folder() {
    [ ! -e "$1" ] && [ ! -L "$1" ] && [ -d "$(dirname "$1")" ] || return 0
    mkdir -m 0750 "$1"
    chown sealane: "$1"
}
)sh";

// Every partition has a folder, also an internal one and one that was set aside.
constexpr std::string_view kUnusedFunction = R"sh(unused() (
    cd "$d" && cd "$1" 2>/dev/null && [ -r . ] || exit 1
    for entry in * .[!.]* ..?*; do
        case $entry in
            __cluster_metadata-0 | lost+found) ;;
            *) [ ! -d "$entry" ] && [ ! -L "$entry" ] || exit 1 ;;
        esac
    done
)
)sh";

// A client can create a topic until the broker has stopped. The directory may be a mount point, so
// only its contents move, and meta.properties moves last so that a rerun finishes the move.
constexpr std::string_view kTakeoverFunctions = R"sh(retire() {
    if unused "$2"; then
        systemctl stop "$1"
        ! unused "$2" || return 0
        systemctl start "$1"
    fi
    echo "the package's broker has got a topic in $2 meanwhile, so it was kept" >&2
    exit 3
}
vacate() (
    cd "$d"
    cd "$1"
    aside=$(mktemp -d "$PWD.unused-XXXXXX")
    for entry in * .[!.]*; do
        case $entry in
            meta.properties | lost+found) ;;
            *) [ ! -e "$entry" ] || mv -- "$entry" "$aside" ;;
        esac
    done
    mv meta.properties "$aside"
)
)sh";

std::string takeover_script(std::string_view unit, const UnusedBroker& broker) {
    const std::string directory = shell_word(broker.directory) + "\n";
    return std::string(kUnusedFunction) + std::string(kTakeoverFunctions) + "retire " +
           shell_word(unit) + " " + directory + (broker.is_in_the_way ? "vacate " + directory : "");
}

// For printf's %b. A shell drops the zero bytes of its input, and a keytab has many.
std::string content_word(std::string_view content) {
    std::string escaped;
    for (const char c : content) {
        const unsigned byte = static_cast<unsigned char>(c);
        if (c == '\n' || (byte >= ' ' && byte <= '~' && c != '\\'))
            escaped += c;
        else
            escaped += concat("\\0", byte / 64, byte / 8 % 8, byte % 8);
    }
    return shell_word(escaped);
}

// The next line, without its end.
std::string_view take_line(std::string_view& text) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    return line;
}

std::string_view take_word(std::string_view& line) {
    const std::size_t end = std::min(line.find(' '), line.size());
    const std::string_view word = line.substr(0, end);
    line.remove_prefix(std::min(end + 1, line.size()));
    return word;
}

}  // namespace

bool is_authority_file(const WantedFile& file) {
    return file.path.ends_with("/ca.crt");
}

std::string look_script(
    std::string_view unit,
    const std::vector<WantedFile>& files,
    const std::vector<std::string>& others,
    std::string_view packaged_directory
) {
    const std::string program(unit.substr(0, unit.find('@')));
    std::string script(kLookScript);
    script += "program=no; ! command -v " + program + " >/dev/null 2>&1 || program=yes\n";
    script += "printf '" + std::string(kAnswer) +
              "%s %s\\n' \"$program\" \"$(systemctl is-active " + shell_word(unit) +
              " 2>/dev/null)\"\n";
    script += "disabled " + shell_word(unit) + "\n";
    // Mirrors read theirs again by themselves.
    if (!unit.contains('@') && !files.empty())
        script += "unread " + shell_word(unit) + " " + shell_word(files.front().path) + "\n";
    for (const WantedFile& file : files)
        script += (!file.is_key || file.path.ends_with(".crt") ? "text "
                   : file.is_secret                            ? "secret "
                                                               : "key ") +
                  shell_word(file.path) + "\n";
    for (const std::string& path : others)
        script += std::string(path.starts_with('/') ? "(d=; " : "(") +
                  (path.ends_with(".key") ? "key " : "text ") + shell_word(path) + ")\n";
    if (!packaged_directory.empty())
        script += std::string(kUnusedFunction) + "! unused " + shell_word(packaged_directory) +
                  " || printf 'unused %s\\n' " + shell_word(packaged_directory) + "\n";
    return whole(script + "echo end\n");
}

Result<ServiceState> parse_look(std::string_view answer) {
    const auto malformed = [] { return fail(ErrorCode::kMalformed, "its shell gave no answer"); };
    const std::size_t begin = answer.find(kAnswer);
    if (begin == std::string_view::npos) return malformed();
    answer.remove_prefix(begin + kAnswer.size());
    std::string_view head = take_line(answer);
    ServiceState state;
    state.installed = take_word(head) == "yes";
    state.active = head == "active";
    std::string_view exposed;
    for (;;) {
        std::string_view line = take_line(answer);
        const std::string_view what = take_word(line);
        // The line that ends the text of an empty file.
        if (what.empty() && !answer.empty()) continue;
        if (what == "end") return state;
        if (what == "unread") {
            state.unread = state.active;
            continue;
        }
        if (what == "disabled") {
            state.is_disabled = true;
            continue;
        }
        if (what == "unused") {
            state.unused_broker = UnusedBroker{std::string(line)};
            continue;
        }
        if (what == "exposed") {
            exposed = line;
            continue;
        }
        if (what != "file") return malformed();
        FileThere file;
        file.digest = take_word(line);
        const std::string_view size_text = take_word(line);
        std::size_t size = 0;
        std::from_chars(size_text.data(), size_text.data() + size_text.size(), size);
        if (size > answer.size()) return malformed();
        if (size > 0) {
            file.text = answer.substr(0, size);
            answer.remove_prefix(size);
            (void)take_line(answer);
        }
        file.is_exposed = line == exposed;
        state.files.emplace(line, std::move(file));
    }
}

std::string change_script(
    std::string_view unit,
    std::string_view data_dir,
    const ServiceState& seen,
    const std::vector<const WantedFile*>& changed,
    ServiceAction action
) {
    std::string script(kChange);
    for (const WantedFile* file : changed) {
        const auto there = seen.files.find(file->path);
        const std::string digest = there == seen.files.end() ? "none" : there->second.digest;
        script += "seen " + shell_word(file->path) + " " + digest;
        // Another process of the host may have brought a key that both have.
        if (file->is_key) script += " " + content_word(file->content);
        script += "\n";
    }
    if (seen.unused_broker) script += takeover_script(unit, *seen.unused_broker);
    for (const WantedFile* file : changed) {
        // With the CA's files, a broker or mirror could obtain certificates of its choice.
        const bool is_for_service =
            file->is_key && !is_authority_file(*file) && !file->path.ends_with("/ca.key");
        script += "put " + shell_word(file->path) + (file->is_secret ? " 600 " : " 644 ") +
                  (is_for_service ? "sealane: " : "root: ") + content_word(file->content) + "\n";
    }
    const bool waits = unit.contains('@');
    const char* command = "";
    switch (action) {
        case ServiceAction::kNone:
            return whole(script);
        case ServiceAction::kStart:
            command = waits ? "start " : "start --no-block ";
            break;
        case ServiceAction::kReload:
            command = "reload-or-restart ";
            break;
        case ServiceAction::kRestart:
            command = "restart ";
            break;
        case ServiceAction::kRemove:
            script += "systemctl disable --quiet --now " + shell_word(unit) + "\n";
            for (const auto& [path, file] : seen.files)
                script += "rm -f \"$d\"/" + shell_word(path) + "\n";
            return whole(script);
    }
    for (const std::string& path : split_directories(data_dir))
        if (path.starts_with('/')) script += "folder " + shell_word(path) + "\n";
    const std::string service = shell_word(unit) + "\n";
    return whole(script + "systemctl enable --quiet " + service + "systemctl " + command + service);
}

}  // namespace sealane::topology
