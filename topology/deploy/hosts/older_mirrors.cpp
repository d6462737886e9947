#include "topology/deploy/hosts/older_mirrors.hpp"

#include "common/base/printable.hpp"
#include "common/base/shell_word.hpp"
#include "common/base/text.hpp"
#include "common/runtime/at_once.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/deploy/hosts/host_access.hpp"

namespace sealane::topology {
namespace {

constexpr ResponseTimeout kFileTrialTimeout{30s};
constexpr std::string_view kFileObjection = "sealane-objection ";

// The host may lack the keys that the file names. Only an objection to its text has a line number.
std::string file_trial_script(std::string_view file) {
    return concat(
        "{\nprintf '%s' ",
        shell_word(file),
        " | sealane-mirror --config=/dev/stdin --check_config 2>&1 |\n",
        "    sed -n 's|.*/dev/stdin:[0-9][0-9:]* *|",
        kFileObjection,
        "|p'\n} </dev/null\n"
    );
}

bool is_mirror_with_new_file(const PlannedProcess& one) {
    return one.process.cluster.empty() && !one.is_retired && !one.trouble &&
           one.wanted.front().content != one.configuration_there();
}

}  // namespace

runtime::Task<std::vector<std::string>> find_older_mirrors(
    OperationContext context, const Topology& topology, const std::vector<PlannedProcess>& all
) {
    std::vector<const PlannedProcess*> mirrors;
    for (const PlannedProcess& one : all)
        if (is_mirror_with_new_file(one)) mirrors.push_back(&one);
    std::set<std::string> refusals;
    const auto ask = [&](const PlannedProcess* one) -> runtime::Task<void> {
        const auto output = co_await run_on_host(
            context,
            topology.reach,
            one->process.host,
            file_trial_script(one->wanted.front().content),
            context.world.now() + kFileTrialTimeout
        );
        const std::size_t found = output ? output->find(kFileObjection) : std::string::npos;
        if (found == std::string::npos) co_return;
        const std::string rest = output->substr(found + kFileObjection.size());
        refusals.insert(concat(
            one->name,
            " on ",
            one->process.host,
            " would refuse its new file (",
            printable(rest.substr(0, rest.find_first_of(";\n"))),
            "), so it may be too old. Upgrade Sealane on that host first"
        ));
    };
    co_await runtime::for_each_at_once<const PlannedProcess*>(
        context.world, std::move(mirrors), ask
    );
    co_return std::vector(refusals.begin(), refusals.end());
}

}  // namespace sealane::topology
