#include "topology/cli/output.hpp"

#include "common/base/printable.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <cerrno>
#include <cstdio>
#include <unistd.h>
#include <utility>

namespace sealane::topology {
namespace {

// A command that runs for long must not collect messages without end.
constexpr std::size_t kJsonMessagesMax = 1000;

// Like standard output itself, this belongs to the process.
struct JsonOutput {
    bool is_on = false;
    bool has_printed = false;
    bool is_lines = false;
    boost::json::array messages;
    boost::json::value error;
};

JsonOutput& json_output() {
    static JsonOutput state;
    return state;
}

std::error_code& first_output_error() {
    static std::error_code error;
    return error;
}

// A failure is ignored, because there is nowhere left to report it.
void write_to_stderr(std::string_view bytes) {
    (void)std::fwrite(bytes.data(), 1, bytes.size(), stderr);
}

void print_to_stderr(std::string_view text) {
    write_to_stderr(printable(text, Layout::kKept) + "\n");
}

void indent_json(std::string& out, const boost::json::value& value, std::size_t depth) {
    const std::string pad(2 * (depth + 1), ' ');
    const std::string close(2 * depth, ' ');
    const auto* object = value.if_object();
    const auto* array = value.if_array();
    if (object != nullptr && !object->empty()) {
        out += "{\n";
        bool first = true;
        for (const auto& [key, member] : *object) {
            if (!first) out += ",\n";
            first = false;
            out += pad + boost::json::serialize(boost::json::string(key)) + ": ";
            indent_json(out, member, depth + 1);
        }
        out += "\n" + close + "}";
    } else if (array != nullptr && !array->empty()) {
        out += "[\n";
        for (std::size_t i = 0; i < array->size(); ++i) {
            out += pad;
            indent_json(out, (*array)[i], depth + 1);
            out += i + 1 < array->size() ? ",\n" : "\n";
        }
        out += close + "]";
    } else {
        out += boost::json::serialize(value);
    }
}

}  // namespace

void print_bytes(std::string_view bytes) {
    if (!bytes.empty()) json_output().has_printed = true;
    std::fwrite(bytes.data(), 1, bytes.size(), stdout);
    std::fflush(stdout);
    if (std::ferror(stdout) != 0 && !first_output_error())
        first_output_error() = {errno, std::generic_category()};
}

void print(std::string_view text) {
    if (!json_output().is_on) return print_bytes(printable(text, Layout::kKept));
    while (text.ends_with('\n')) text.remove_suffix(1);
    if (!text.empty()) note(text);
}

void print_json(const boost::json::value& document) {
    std::string text;
    indent_json(text, document, 0);
    print_json_text(text + "\n");
}

void print_json_text(std::string_view document) {
    print_bytes(printable_json(document));
}

bool on_terminal() {
    return isatty(STDOUT_FILENO) != 0;
}

void print_error(const Error& error) {
    const std::string text =
        error.code() == ErrorCode::kBadConfig ? error.detail() : error.to_string();
    print_to_stderr("error: " + text);
    set_json_error(name_of(error.code()), error.detail());
}

void set_json_error(std::string_view code, std::string_view message) {
    json_output().error =
        boost::json::object{{"code", code}, {"message", printable(message, Layout::kKept)}};
}

void note(std::string_view text) {
    print_to_stderr(text);
    JsonOutput& json = json_output();
    if (json.is_on && json.messages.size() < kJsonMessagesMax)
        json.messages.emplace_back(printable(text, Layout::kKept));
}

std::error_code output_error() {
    return first_output_error();
}

void begin_json_output() {
    json_output() = {};
    json_output().is_on = true;
}

void begin_json_lines() {
    json_output().is_lines = true;
}

void end_json_output(ExitCode code) {
    const JsonOutput json = std::exchange(json_output(), {});
    if (!json.is_on || json.has_printed || (json.is_lines && json.error.is_null())) return;
    print_json(boost::json::object{
        {"ok", code == ExitCode::kOk},
        {"exit_code", static_cast<int>(code)},
        {"error", json.error},
        {"messages", json.messages}
    });
}

ExitCode exit_code_for(const Error& error) {
    switch (error.code()) {
        case ErrorCode::kStopped:
            return ExitCode::kInterrupted;
        case ErrorCode::kDeadlineExceeded:
        case ErrorCode::kConnectionRefused:
        case ErrorCode::kUnknownHost:
        case ErrorCode::kConnectionReset:
        case ErrorCode::kEndOfStream:
        case ErrorCode::kRequestTimedOut:
        case ErrorCode::kNetworkException:
            return ExitCode::kUnreachable;
        case ErrorCode::kTlsFailed:
        case ErrorCode::kPermissionDenied:
        case ErrorCode::kClusterAuthorizationFailed:
        case ErrorCode::kTopicAuthorizationFailed:
        case ErrorCode::kGroupAuthorizationFailed:
            return ExitCode::kNotTrusted;
        case ErrorCode::kBadConfig:
            return ExitCode::kBadConfig;
        case ErrorCode::kMalformed:
        case ErrorCode::kCorrupt:
            return ExitCode::kBadData;
        default:
            return ExitCode::kFailed;
    }
}

ExitCode refused(const Error& error) {
    print_error(error);
    return exit_code_for(error);
}

Progress::Progress(bool quiet) : quiet_(quiet), terminal_(isatty(STDERR_FILENO) != 0) {}

Progress::~Progress() {
    if (open_) std::fputs("\r\x1b[K", stderr);
}

void Progress::update(std::string_view text) {
    if (quiet_ || !terminal_) return;
    write_to_stderr("\r\x1b[K  " + printable(text));
    std::fflush(stderr);
    open_ = true;
}

void Progress::done(std::string_view text) {
    if (quiet_) return;
    write_to_stderr((open_ ? "\r\x1b[K  " : "  ") + printable(text, Layout::kKept) + "\n");
    open_ = false;
}

}  // namespace sealane::topology
