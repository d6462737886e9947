#include "topology/console/console_changes.hpp"

#include "common/kafka/messages/mirror.hpp"
#include "topology/base/child_process.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/drill/report_files.hpp"
#include "topology/model/load.hpp"

#include <filesystem>

namespace sealane::topology {
namespace {

namespace json = boost::json;
using runtime::Task;

constexpr ResponseTimeout kChangePatience{15s};
constexpr Duration kLookAtChange = 200ms;

std::string words_file() {
    return drills_home() + "/console.log";
}
std::string result_file() {
    return drills_home() + "/console.out";
}

std::string said_so_far() {
    std::string said;
    for (const std::string& file : {words_file(), result_file()})
        said += read_text_file(file).value_or("");
    return said;
}

}  // namespace

Result<const Link*> ConsoleChanges::confirmed_link(const telemetry::HttpRequest& request) const {
    const std::string name = request.parameter("link");
    const Link* link = state_.topology().find_link(name);
    if (link == nullptr) return fail(ErrorCode::kNotFound, "the topology has no link " + name);
    if (request.parameter("typed") == name) return link;
    return fail(
        ErrorCode::kBadConfig, "to confirm it, type the link's name, " + name + "; nothing was done"
    );
}

Task<Result<json::object>> ConsoleChanges::alter(
    telemetry::HttpRequest request, std::int8_t operation
) {
    SEALANE_CO_TRY(const Link* const link, confirmed_link(request));
    kafka::AlterMirrorLinkRequest order;
    order.link_name = link->name.value;
    order.operation = operation;
    const Instant limit = state_.context().world.now() + kChangePatience;
    SEALANE_CO_TRY(
        const auto answer, co_await alter_link(state_.pool(), *link, std::move(order), limit)
    );
    co_return json::object{
        {"link", link->name.value}, {"state", name_of(link_state_of(answer.link_state))}
    };
}

Task<Result<json::object>> ConsoleChanges::pause(telemetry::HttpRequest request) {
    return alter(std::move(request), kafka::kLinkPause);
}
Task<Result<json::object>> ConsoleChanges::resume(telemetry::HttpRequest request) {
    return alter(std::move(request), kafka::kLinkResume);
}

Task<Result<json::object>> ConsoleChanges::rehearse(telemetry::HttpRequest request) {
    SEALANE_CO_TRY(const Link* const link, confirmed_link(request));
    const std::string& name = link->name.value;
    if (link->kind != LinkKind::kReplica)
        co_return fail(
            ErrorCode::kInvalidRequest,
            name + " is not a replica link: there is nothing to rehearse"
        );
    if (rehearses_) co_return fail(ErrorCode::kInvalidRequest, "a rehearsal is in progress");
    std::error_code failure;
    std::filesystem::create_directories(drills_home(), failure);
    const std::string program = std::filesystem::read_symlink("/proc/self/exe", failure).string();
    ChildSpec spec;
    spec.command = {
        program,
        "drill",
        "run",
        "--rehearse",
        "--topology=" + state_.topology().file,
        "--link=" + name
    };
    spec.command.push_back("--home=" + state_.context().home.directory());
    spec.stdout_file = result_file();
    spec.stderr_file = words_file();
    std::filesystem::remove(words_file(), failure);
    SEALANE_CO_TRY(const pid_t process, start_child(spec));
    rehearses_ = true;
    state_.tasks().spawn([this, name, process, program] { return follow(name, process, program); });
    co_return json::object{{"link", name}, {"state", "rehearsing"}};
}

Task<void> ConsoleChanges::follow(std::string link, pid_t process, std::string program) {
    const std::int64_t begun_ms = state_.context().world.wall().ms;
    bool runs = true;
    while (runs && !state_.tasks().stopping()) {
        runs = is_running(process, program);
        state_.set(
            "rehearsal",
            json::object{
                {"link", link}, {"begun_at_ms", begun_ms}, {"runs", runs}, {"said", said_so_far()}
            }
        );
        if (runs) (void)co_await state_.tasks().sleep(kLookAtChange);
    }
    rehearses_ = false;
}

}  // namespace sealane::topology
