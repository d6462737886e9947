#include "topology/demo/demo_console.hpp"

#include "topology/base/child_process.hpp"
#include "topology/model/load.hpp"

#include <csignal>
#include <filesystem>
#include <fstream>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAtConsole = 10ms;
constexpr Duration kStopPatience = 5s;

std::string stdout_of(const DemoHome& home) {
    return home.directory() + "/console/stdout";
}
std::string log_of(const DemoHome& home) {
    return home.directory() + "/console/log";
}

// The line that it prints when it serves.
std::string printed_address(const DemoHome& home) {
    const std::string said = read_text_file(stdout_of(home)).value_or("");
    const auto end = said.find('\n');
    return end == std::string::npos ? std::string() : said.substr(0, end);
}

// Its address holds a key, so the folder is closed to others.
Status prepare_folder(const DemoHome& home) {
    const std::string folder = home.directory() + "/console";
    std::error_code failure;
    std::filesystem::create_directories(folder, failure);
    if (!failure) std::filesystem::permissions(folder, std::filesystem::perms::owner_all, failure);
    for (const std::string& file : {stdout_of(home), log_of(home)})
        std::filesystem::remove(file, failure);
    if (failure) return fail(ErrorCode::kIo, folder + ": " + failure.message());
    return {};
}

// `port` 0: any free one.
Task<Result<std::string>> start_at(DemoRun& run, std::uint16_t port, Instant deadline) {
    SEALANE_CO_CHECK(prepare_folder(run.home));
    DemoConsole& console = run.state.console;
    SEALANE_CO_TRY(console.program, sibling_program("sealane"));
    ChildSpec spec;
    spec.command = {
        console.program,
        "console",
        "--home=" + run.home.directory(),
        "--listen=127.0.0.1:" + std::to_string(port),
        run.home.topology_file()
    };
    spec.stdout_file = stdout_of(run.home);
    spec.stderr_file = log_of(run.home);
    SEALANE_CO_TRY(console.pid, start_child(spec));
    while (printed_address(run.home).empty()) {
        if (!is_running(console.pid, console.program))
            co_return fail(
                ErrorCode::kUnknownServerError,
                "the console exited at start: " + read_text_file(log_of(run.home)).value_or("")
            );
        if (run.context.world.now() >= deadline)
            co_return fail(ErrorCode::kDeadlineExceeded, "the console is not serving yet");
        co_await run.context.world.sleep(kLookAtConsole);
    }
    co_return printed_address(run.home);
}

}  // namespace

std::string demo_console_address(const DemoHome& home, const DemoState& state) {
    const DemoConsole& console = state.console;
    return is_running(console.pid, console.program) ? printed_address(home) : std::string();
}

Task<Result<std::string>> start_demo_console(DemoRun& run, Instant deadline) {
    if (std::string there = demo_console_address(run.home, run.state); !there.empty())
        co_return there;
    // Where another one serves already, or something else, this one goes elsewhere.
    constexpr std::uint16_t kUsual = 9600;
    auto address = co_await start_at(run, kUsual, deadline);
    if (!address) address = co_await start_at(run, 0, deadline);
    if (!address) run.state.console = {};
    SEALANE_CO_CHECK(run.home.save(run.state));
    co_return address;
}

Task<void> stop_demo_console(runtime::World& world, const DemoState& state) {
    const DemoConsole& console = state.console;
    signal_child(console.pid, console.program, SIGTERM);
    const Instant limit = world.now() + kStopPatience;
    while (is_running(console.pid, console.program) && world.now() < limit)
        co_await world.sleep(kLookAtConsole);
    signal_child(console.pid, console.program, SIGKILL);
    while (is_running(console.pid, console.program)) co_await world.sleep(kLookAtConsole);
}

}  // namespace sealane::topology
