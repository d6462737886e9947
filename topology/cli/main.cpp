// sealane: parse the command line, make the real World, run one command.

#include "common/config/scalar.hpp"
#include "common/runtime/on_shard.hpp"
#include "common/runtime_asio/start_world.hpp"
#include "common/telemetry/log_sink.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/build_commit.hpp"
#include "topology/cli/command.hpp"
#include "topology/cli/environment.hpp"
#include "topology/cli/flags.hpp"
#include "topology/cli/help.hpp"
#include "topology/cli/interruption.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/parse.hpp"

#include <exception>
#include <malloc.h>
#include <string>
#include <vector>

namespace sealane::topology {
namespace {

ExitCode print_help(const ParsedLine& line) {
    const bool lists_all = line.help_words.empty() && line.invocation.enabled("all");
    const std::string text = lists_all ? all_commands_text() : help_text(line.help_words);
    if (text.empty()) {
        print_error({ErrorCode::kBadConfig, "no such command; see: sealane help"});
        return ExitCode::kUsage;
    }
    print_bytes(text);
    return ExitCode::kOk;
}

ExitCode run_command(const ParsedLine& line) {
    telemetry::LogOptions options;
    options.level =
        line.invocation.enabled("verbose") ? runtime::LogLevel::kInfo : runtime::LogLevel::kError;
    telemetry::SpdlogSink sink(std::move(options));
    // Only these commands have work for several processors: they decrypt and decompress.
    const bool reads_backups = line.invocation.words.starts_with("backup ");
    if (reads_backups) {
        // Their large buffers are reused instead of being mapped and cleared for each pack.
        mallopt(M_MMAP_THRESHOLD, 32 << 20);
        mallopt(M_TRIM_THRESHOLD, 256 << 20);
        mallopt(M_ARENA_MAX, 1);  // one thread frees what another has allocated
    }
    const auto started = asio_runtime::start_world(sink, {.shards = reads_backups ? 0U : 1U});
    if (!started) {
        print_error(started.error());
        return ExitCode::kFailed;
    }
    // A command that uses --timeout reports a malformed value itself.
    if (const auto timeout = config::parse_duration(line.invocation.text("timeout")))
        ResponseTimeout::follow(
            *timeout, *config::parse_duration(find_flag("timeout")->default_value)
        );
    set_command_place(command_place(*line.command, line.invocation));
    // The commands that ask first are those that change something in several steps.
    set_interruption_note(
        line.command->takes("yes")
            ? "interrupted; finished steps stay in effect. To resume, rerun: " +
                  line.invocation.command_line()
            : "interrupted"
    );
    asio_runtime::AsioWorld& world = **started;
    return static_cast<ExitCode>(world.run([&](asio_runtime::StopSignal&) -> runtime::Task<int> {
        limit_time_after_interruption();
        const CommandContext context{world, line.invocation, was_interrupted, build_commit()};
        const ExitCode code = co_await runtime::on_shard(world, runtime::kFirstShard, [&] {
            return line.command->body(context);
        });
        co_return static_cast<int>(was_interrupted() ? ExitCode::kInterrupted : code);
    }));
}

ExitCode run_line(const std::vector<std::string>& words) {
    try {
        const auto line = parse_line(words);
        if (line ? line->invocation.json() : asks_for_json(words)) begin_json_output();
        if (!line) {
            print_error(line.error());
            return ExitCode::kUsage;
        }
        return line->command == nullptr ? print_help(*line) : run_command(*line);
    } catch (const std::exception& failure) {
        print_error({ErrorCode::kUnknownServerError, failure.what()});
        return ExitCode::kFailed;
    }
}

}  // namespace
}  // namespace sealane::topology

int main(int argc, char** argv) {
    using namespace sealane::topology;
    const ExitCode code = run_line({argv + 1, argv + argc});
    forget_interruption_note();
    end_json_output(code);
    return static_cast<int>(code);
}
