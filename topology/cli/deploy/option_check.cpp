#include "topology/cli/deploy/option_check.hpp"

#include "common/base/shell_word.hpp"
#include "common/base/text.hpp"
#include "common/base/words.hpp"
#include "topology/base/child_process.hpp"
#include "topology/cli/cluster/setting_changes.hpp"
#include "topology/cli/output.hpp"
#include "topology/deploy/hosts/host_access.hpp"
#include "topology/plan/render.hpp"

#include <algorithm>
#include <set>

namespace sealane::topology {
namespace {

using runtime::Task;

struct OptionVerdict {
    bool is_accepted = false;
    std::string output;  // the broker's warnings, or why it refuses the configuration
};

// The settings may hold passwords, so they pass through pipes only.
Task<Result<OptionVerdict>> broker_verdict(OperationContext context, std::string configuration) {
    constexpr Duration kOptionCheckTimeout = 30s;
    SEALANE_CO_TRY(const std::string program, sibling_program("sealane-broker"));
    const std::string script = concat(
        "said=$(printf %s ",
        shell_word(configuration),
        " | ",
        shell_word(program),
        " --config=/dev/stdin --check_settings 2>&1)\n",
        R"(code=$?; case $code in 0|2) printf %s "$code$said" ;; )",
        R"(*) printf %s "$said" >&2; exit 1 ;; esac)",
        "\n"
    );
    SEALANE_CO_TRY(
        const std::string printed,
        co_await run_on_host(context, {}, "", script, context.world.now() + kOptionCheckTimeout)
    );
    if (printed.empty()) co_return fail(ErrorCode::kMalformed, "the check printed no exit code");
    co_return OptionVerdict{printed.front() == '0', printed.substr(1)};
}

// The options are the last lines of the configuration. Errors name their places in the topology.
std::string with_option_places(
    std::string refusal,
    const std::string& configuration,
    const Topology& topology,
    const Cluster& cluster
) {
    const auto replace_each = [&refusal](const std::string& from, const std::string& to) {
        for (auto at = refusal.find(from); at != std::string::npos;
             at = refusal.find(from, at + to.size()))
            refusal.replace(at, refusal.find(' ', at + from.size() - 1) + 1 - at, to);
    };
    replace_each("sealane-broker: BAD_CONFIG: ", "");
    auto line = std::ranges::count(configuration, '\n') - std::ssize(cluster.options);
    for (const BrokerOption& option : cluster.options) {
        const Mark& mark = option.key.mark;
        replace_each(
            concat("/dev/stdin:", ++line, ":"),
            concat(topology.file, ":", mark.line, ":", mark.column, ": ")
        );
    }
    replace_each("/dev/stdin:", "");
    return refusal;
}

Task<Result<std::string>> refusal_of_options(
    OperationContext context, const Topology& topology, const Cluster& cluster
) {
    constexpr std::string_view kWarningPrefix = "sealane-broker: warning: /dev/stdin: ";
    std::set<std::string> warnings;
    for (const Broker& broker : cluster.brokers) {
        SEALANE_CO_TRY(
            const std::string text, render_broker(topology, cluster.name.value, broker.id)
        );
        SEALANE_CO_TRY(const OptionVerdict verdict, co_await broker_verdict(context, text));
        if (!verdict.is_accepted)
            co_return with_option_places(verdict.output, text, topology, cluster);
        for (const std::string& line : words_of(verdict.output, '\n'))
            if (line.starts_with(kWarningPrefix))
                warnings.insert(line.substr(kWarningPrefix.size()));
    }
    for (const std::string& warning : warnings)
        note(concat("warning: the options of cluster ", cluster.name.value, ": ", warning));
    co_return std::string();
}

// A configuration provider reads the files or the environment of the broker's host.
void drop_provided_options(Cluster& cluster) {
    const auto declares = [](const BrokerOption& one) { return one.key == "config.providers"; };
    if (std::ranges::none_of(cluster.options, declares)) return;
    std::erase_if(cluster.options, [&cluster](const BrokerOption& option) {
        if (!option.value.contains("${")) return false;
        note(concat(
            "warning: option ",
            option.key.value,
            " of cluster ",
            cluster.name.value,
            " was not checked, because its value is read on the broker's host"
        ));
        return true;
    });
}

void note_ineffective_topic_settings(const Cluster& cluster) {
    if (cluster.kind != ClusterKind::kSealane) return;
    std::set<std::string> keys;
    for (const WantedTopic& topic : cluster.topics)
        for (const auto& [key, value] : topic.config) keys.insert(key);
    for (const std::string& key : keys) note_if_without_effect(config::SettingOf::kTopic, key);
}

}  // namespace

Task<Status> check_broker_options(OperationContext context, Topology topology) {
    for (Cluster& cluster : topology.clusters) {
        note_ineffective_topic_settings(cluster);
        drop_provided_options(cluster);
        if (cluster.options.empty()) continue;
        const std::string subject = "the options of cluster " + cluster.name.value;
        const auto refusal = co_await refusal_of_options(context, topology, cluster);
        if (context.interrupted()) co_return fail(Error::stopped());
        if (!refusal) {
            note(concat("warning: ", subject, " were not checked: ", refusal.error().detail()));
        } else if (!refusal->empty()) {
            co_return fail(
                ErrorCode::kBadConfig,
                concat("a broker cannot start with ", subject, ": ", *refusal)
            );
        }
    }
    co_return Status{};
}

}  // namespace sealane::topology
