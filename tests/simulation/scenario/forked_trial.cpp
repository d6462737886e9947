#include "tests/simulation/scenario/forked_trial.hpp"

#include "common/base/assert.hpp"

#include <cstdio>
#include <memory>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

namespace sealane::simulation {
namespace {

// Returns the text up to the next NUL; an empty text is the end of the file.
std::string next_text(std::FILE* file) {
    std::string text;
    for (int c = std::fgetc(file); c > 0; c = std::fgetc(file)) text += static_cast<char>(c);
    return text;
}

}  // namespace

std::vector<checker::Violation> run_forked(
    const std::function<std::vector<checker::Violation>()>& trial
) {
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::tmpfile(), std::fclose);
    SEALANE_ASSERT(file != nullptr);
    std::fflush(nullptr);
    const pid_t child = ::fork();
    SEALANE_ASSERT(child >= 0);
    if (child == 0) {
        // The driver's timer is not inherited.
        const rlimit seconds{180, 180};
        ::setrlimit(RLIMIT_CPU, &seconds);
        for (const checker::Violation& one : trial())
            std::fprintf(file.get(), "%s%c%s%c", one.kind.c_str(), 0, one.detail.c_str(), 0);
        std::fflush(nullptr);
        ::_exit(0);
    }
    int status = 0;
    if (::waitpid(child, &status, 0) != child || status != 0)
        return {{"crashed", "a trial ended with wait status " + std::to_string(status)}};
    std::vector<checker::Violation> found;
    SEALANE_ASSERT(std::fseek(file.get(), 0, SEEK_SET) == 0);
    for (std::string kind = next_text(file.get()); !kind.empty(); kind = next_text(file.get()))
        found.push_back({kind, next_text(file.get())});
    return found;
}

}  // namespace sealane::simulation
