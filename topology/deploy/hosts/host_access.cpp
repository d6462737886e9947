#include "topology/deploy/hosts/host_access.hpp"

#include "common/base/text.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

namespace sealane::topology {
namespace {

using runtime::Task;

// The command is not the World's; between two looks at it Ctrl-C gets through.
constexpr Duration kLookAtCommand = 5ms;
// Hundreds of commands may be waiting for hosts that are offline.
constexpr Duration kLookAtSlowCommand = 50ms;
constexpr std::size_t kMostAnswer = std::size_t{16} << 20U;

// A pair of connected sockets: writing to a command that has ended is an error there, not a signal.
class SocketPair {
 public:
    [[nodiscard]] bool open() {
        return socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends_.data()) == 0 &&
               fcntl(ends_[0], F_SETFL, O_NONBLOCK) == 0;
    }
    SocketPair() = default;
    SocketPair(const SocketPair&) = delete;
    SocketPair& operator=(const SocketPair&) = delete;
    ~SocketPair() {
        close_end(0);
        close_end(1);
    }
    [[nodiscard]] int ours() const { return ends_[0]; }
    [[nodiscard]] int theirs() const { return ends_[1]; }
    void close_end(std::size_t which) {
        if (ends_[which] >= 0) ::close(ends_[which]);
        ends_[which] = -1;
    }

 private:
    std::array<int, 2> ends_{-1, -1};
};

struct Running {
    SocketPair in;
    SocketPair out;
    SocketPair err;
    pid_t pid = -1;
    std::string answer;
    std::string complaint;

    Running() = default;
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;
    ~Running() {
        if (pid <= 0) return;
        kill(pid, SIGKILL);
        waitpid(pid, nullptr, 0);
    }
};

Status start(Running& running, std::vector<std::string>& words) {
    if (!running.in.open() || !running.out.open() || !running.err.open())
        return fail(ErrorCode::kIo, std::strerror(errno));
    std::vector<char*> arguments;
    for (std::string& word : words) arguments.push_back(word.data());
    arguments.push_back(nullptr);
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, running.in.theirs(), STDIN_FILENO);
    posix_spawn_file_actions_adddup2(&actions, running.out.theirs(), STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, running.err.theirs(), STDERR_FILENO);
    const int why =
        posix_spawnp(&running.pid, arguments.front(), &actions, nullptr, arguments.data(), environ);
    posix_spawn_file_actions_destroy(&actions);
    if (why != 0) {
        running.pid = -1;
        return fail(ErrorCode::kIo, "cannot run " + words.front() + ": " + std::strerror(why));
    }
    for (SocketPair* pair : {&running.in, &running.out, &running.err}) pair->close_end(1);
    return {};
}

void write_some(SocketPair& to, std::string_view& left) {
    while (!left.empty()) {
        const ssize_t sent = send(to.ours(), left.data(), left.size(), MSG_NOSIGNAL);
        if (sent < 0 && (errno == EAGAIN || errno == EINTR)) return;
        if (sent < 0) left = {};
        if (sent > 0) left.remove_prefix(static_cast<std::size_t>(sent));
    }
    to.close_end(0);
}

void read_some(const SocketPair& from, std::string& into) {
    std::array<char, 16384> bytes;
    for (;;) {
        const ssize_t got = recv(from.ours(), bytes.data(), bytes.size(), 0);
        if (got <= 0) return;
        if (into.size() < kMostAnswer) into.append(bytes.data(), static_cast<std::size_t>(got));
    }
}

std::string last_line(std::string_view text) {
    while (text.ends_with('\n') || text.ends_with('\r')) text.remove_suffix(1);
    return std::string(text.substr(text.rfind('\n') + 1));
}

Status ended(int status, const std::string& complaint) {
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0) return {};
    const std::string said = last_line(complaint);
    const std::string code = WIFEXITED(status) ? concat("status ", WEXITSTATUS(status))
                                               : concat("signal ", WTERMSIG(status));
    return fail(ErrorCode::kIo, said.empty() ? "the command exited with " + code : said);
}

}  // namespace

Task<Result<std::string>> run_on_host(
    OperationContext context,
    std::vector<std::string> reach,
    std::string host,
    std::string script,
    Instant deadline
) {
    if (host.starts_with('-'))
        co_return fail(
            ErrorCode::kBadConfig,
            "'" + host + "' is not a host name; ssh would take it for an option"
        );
    constexpr std::string_view kHost = "{host}";
    for (std::string& word : reach) {
        const std::size_t at = word.find(kHost);
        if (at != std::string::npos) word.replace(at, kHost.size(), host);
    }
    reach.insert(reach.end(), {"sh", "-s"});
    Running running;
    SEALANE_CO_CHECK(start(running, reach));
    std::string_view left = script;
    const Instant slow_from = context.world.now() + 1s;
    for (;;) {
        if (running.in.ours() >= 0) write_some(running.in, left);
        int status = 0;
        const pid_t over = waitpid(running.pid, &status, WNOHANG);
        read_some(running.out, running.answer);
        read_some(running.err, running.complaint);
        if (over == running.pid) {
            running.pid = -1;
            SEALANE_CO_CHECK(ended(status, running.complaint));
            co_return std::move(running.answer);
        }
        if (context.interrupted()) co_return fail(Error::stopped());
        if (context.world.now() >= deadline)
            co_return fail(ErrorCode::kDeadlineExceeded, "it did not answer in time");
        co_await context.world.sleep(
            context.world.now() < slow_from ? kLookAtCommand : kLookAtSlowCommand
        );
    }
}

Task<Result<std::string>> run_here(OperationContext context, std::string script, Instant deadline) {
    return run_on_host(std::move(context), {}, "", std::move(script), deadline);
}

}  // namespace sealane::topology
