#include "topology/drill/drill_loss.hpp"

#include <sys/wait.h>
#include <unistd.h>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr Duration kLookAtLoss = 50ms;

// Its output is for people, beside the progress.
Result<pid_t> start_shell(const std::string& command) {
    const pid_t child = fork();
    if (child < 0) return fail(ErrorCode::kIo, "cannot start /bin/sh");
    if (child > 0) return child;
    dup2(STDERR_FILENO, STDOUT_FILENO);
    execl("/bin/sh", "sh", "-c", command.c_str(), nullptr);
    _exit(127);
}

Task<Status> run_shell(OperationContext context, std::string command) {
    SEALANE_CO_TRY(const pid_t child, start_shell(command));
    int ended = 0;
    while (waitpid(child, &ended, WNOHANG) == 0) {
        if (context.interrupted()) co_return fail(Error::stopped());
        co_await context.world.sleep(kLookAtLoss);
    }
    if (WIFEXITED(ended) && WEXITSTATUS(ended) == 0) co_return Status{};
    const std::string how = WIFEXITED(ended) ? "exit code " + std::to_string(WEXITSTATUS(ended))
                                             : "signal " + std::to_string(WTERMSIG(ended));
    co_return fail(
        ErrorCode::kInvalidRequest,
        "the --lose command failed (" + how + "); the drill has ordered no failover"
    );
}

// The result and the errors are stored, so they never quote the command: it may hold a password.
Task<Result<std::string>> lose(
    OperationContext context,
    ClusterPool& pool,
    std::string primary,
    std::string command,
    Instruct instruct
) {
    SEALANE_CO_TRY(client::ClusterClient* const cluster, pool.get(primary));
    if (!co_await answers(*cluster)) co_return primary + " has already stopped answering";
    if (command.empty()) {
        instruct(
            "Now take " + primary +
            " down. The drill continues by itself when that site has failed."
        );
        co_return primary + " is taken down by hand";
    }
    SEALANE_CO_CHECK(co_await run_shell(context, command));
    co_return "the --lose command for " + primary + " has ended";
}

}  // namespace

LosePrimary lose_by(
    OperationContext context,
    ClusterPool& pool,
    std::string primary,
    std::string command,
    Instruct instruct
) {
    return [context, &pool, primary, command, instruct] {
        return lose(context, pool, primary, command, instruct);
    };
}

}  // namespace sealane::topology
