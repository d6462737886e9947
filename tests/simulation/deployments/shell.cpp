#include "tests/simulation/deployments/shell.hpp"

#include "common/base/text.hpp"
#include "common/config/text_file.hpp"
#include "common/runtime/on_shard.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/parse.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <unistd.h>

namespace sealane::simulation::deployments {
namespace {

// Sends this process's standard output to a file while it lives.
class Redirection {
 public:
    explicit Redirection(const std::string& path) : original_(::dup(STDOUT_FILENO)) {
        replace_output(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC, 0600));
    }
    Redirection(const Redirection&) = delete;
    Redirection& operator=(const Redirection&) = delete;
    ~Redirection() { replace_output(original_); }

 private:
    static void replace_output(int descriptor) {
        SEALANE_ASSERT(descriptor >= 0);
        std::fflush(stdout);
        ::dup2(descriptor, STDOUT_FILENO);
        ::close(descriptor);
    }
    int original_;
};

// No name of a drawn deployment has a space or a quote.
Result<topology::ParsedLine> parse_typed_line(std::string line, const std::string& directory) {
    std::erase(line, '\'');
    std::istringstream text(line.substr(line.find(' ')));
    std::vector<std::string> words;
    for (std::string word; text >> word;) words.push_back(word);
    words.push_back("--topology=" + directory + "/topology.yaml");
    words.emplace_back("--output=json");
    SEALANE_TRY(const auto parsed, topology::parse_line(words));
    if (parsed.command == nullptr) return fail(ErrorCode::kBadConfig, "the line names no command");
    if (parsed.command->takes("yes")) words.emplace_back("--yes");
    return topology::parse_line(words);
}

}  // namespace

std::string Reply::summary() const {
    constexpr std::size_t kLengthMax = 600;
    boost::system::error_code absent;
    const boost::json::value* const error = json.find_pointer("/error/message", absent);
    const std::string text = error != nullptr ? text_of(*error) : boost::json::serialize(json);
    return concat("exit code ", exit_code, ": ", text.substr(0, kLengthMax));
}

std::string text_of(const boost::json::value& value) {
    return value.is_null() ? "" : std::string(value.as_string());
}

Shell::Shell(Machines& machines)
    : machines_(machines),
      directory_(std::filesystem::temp_directory_path() / "sealane-drawn-XXXXXX") {
    const char* const created = ::mkdtemp(directory_.data());
    SEALANE_ASSERT(created != nullptr);
    const std::string key_file = concat(directory_, "/", kHashKeyFile);
    std::ofstream(key_file) << kHashKey;
    std::filesystem::permissions(key_file, std::filesystem::perms::owner_read);
}

Shell::~Shell() {
    std::error_code ignored;
    std::filesystem::remove_all(directory_, ignored);
}

void Shell::save_topology(const std::string& text) {
    std::ofstream(directory_ + "/topology.yaml") << text;
}

Reply Shell::run(const std::string& line, const char* host) {
    machines_.say("$ " + line);
    const auto parsed = parse_typed_line(line, directory_);
    if (!parsed)
        return {
            static_cast<int>(topology::ExitCode::kUsage),
            boost::json::string(parsed.error().detail())
        };
    Reply reply;
    const std::string output_file = directory_ + "/output";
    {
        const Redirection redirection(output_file);
        topology::begin_json_output();
        machines_.run(host, [&](SimWorld& world) -> runtime::Task<void> {
            const topology::CommandContext context{world, parsed->invocation, [] { return false; }};
            const auto code = co_await runtime::on_shard(world, runtime::kFirstShard, [&] {
                return parsed->command->body(context);
            });
            topology::end_json_output(code);
            reply.exit_code = static_cast<int>(code);
        });
    }
    std::string output = config::read_text_file(output_file).value();
    // The directory's random name must not reach the trace.
    for (auto at = output.find(directory_); at != std::string::npos; at = output.find(directory_))
        output.replace(at, directory_.size(), ".");
    boost::system::error_code malformed;
    reply.json = boost::json::parse(output, malformed);
    if (malformed) reply.json = output;
    if (!reply.succeeded()) machines_.say(reply.summary());
    return reply;
}

}  // namespace sealane::simulation::deployments
