// sealane cluster upgrade status, finish: what a cluster may use once all its brokers are new.

#include "common/base/version.hpp"
#include "common/kafka/messages/api_versions.hpp"
#include "common/kafka/messages/cluster.hpp"
#include "topology/base/response_timeout.hpp"
#include "topology/cli/cluster/cluster_command.hpp"
#include "topology/cli/output.hpp"
#include "topology/cli/question.hpp"
#include "topology/cluster/cluster_reader.hpp"
#include "topology/cluster/feature_levels.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;

constexpr ResponseTimeout kBrokerPatience{5s};  // with one broker

struct Upgrade {
    std::vector<FeatureLevel> levels;
    std::vector<BrokerId> silent;
};

Task<Result<Upgrade>> read_upgrade(ClusterSession& session) {
    SEALANE_CO_TRY(
        const ClusterState state,
        co_await read_cluster_state(session.cluster, session.access, session.deadline)
    );
    std::map<std::string, std::int16_t> used;
    std::vector<BrokerFeatures> brokers;
    Upgrade found;
    for (const ClusterBroker& broker : state.brokers) {
        kafka::ApiVersionsRequest request;
        request.client_software_name = "sealane";
        request.client_software_version = release_version();
        const Instant deadline =
            std::min(session.deadline, session.context.world.now() + kBrokerPatience);
        BrokerFeatures& features = brokers.emplace_back(BrokerFeatures{.broker = broker.id});
        if (broker.fenced) {
            found.silent.push_back(broker.id);
            continue;
        }
        const auto answer = co_await session.cluster.send_to(
            broker.id, client::Lane::kControl, std::move(request), deadline
        );
        if (!answer || answer->error_code != ErrorCode::kNone) {
            found.silent.push_back(broker.id);
            continue;
        }
        features.answers = true;
        for (const auto& one : answer->supported_features) {
            features.newest[one.name] = one.max_version;
        }
        for (const auto& one : answer->finalized_features) {
            used[one.name] = std::max(used[one.name], one.max_version_level);
        }
    }
    found.levels = feature_levels(used, brokers);
    // Brokers report this feature for consoles. Its level is fixed, so there is nothing to
    // finalize.
    std::erase_if(found.levels, [](const auto& one) { return one.name == "metadata.version"; });
    co_return found;
}

std::string who(const std::vector<BrokerId>& brokers) {
    return (brokers.size() == 1 ? "broker " : "brokers ") + id_list(brokers);
}

std::vector<FeatureLevel> to_raise(const Upgrade& upgrade) {
    std::vector<FeatureLevel> raised;
    std::ranges::copy_if(upgrade.levels, std::back_inserter(raised), [](const FeatureLevel& one) {
        return one.possible > one.used;
    });
    return raised;
}

std::vector<BrokerId> older(const Upgrade& upgrade) {
    std::vector<BrokerId> brokers;
    for (const FeatureLevel& one : upgrade.levels) {
        for (const BrokerId broker : one.behind) {
            if (!contains(brokers, broker)) brokers.push_back(broker);
        }
    }
    std::ranges::sort(brokers);
    return brokers;
}

std::string next_step(const ClusterSession& session, const Upgrade& upgrade) {
    if (!upgrade.silent.empty()) {
        return who(upgrade.silent) +
               " did not report their versions: start them, or remove them (" +
               "sealane cluster remove)\n";
    }
    if (const auto behind = older(upgrade); !behind.empty()) {
        return who(behind) + " run an older version; restart them with the new one\n";
    }
    if (to_raise(upgrade).empty())
        return "All brokers support the same feature levels, and all are in use: there is nothing "
               "to finalize.\n"
               "The brokers may still run different versions, which the metric sealane_build_info "
               "shows.\n";
    return "All brokers support the same feature levels. A downgrade is possible until you run:\n"
           "  sealane cluster upgrade finish " +
           session.access + "\n";
}

Task<Result<ExitCode>> upgrade_status(ClusterSession& session) {
    SEALANE_CO_TRY(const Upgrade upgrade, co_await read_upgrade(session));
    Table table({"FEATURE", "IN USE", "ALL KNOW", "NEWEST", "OLDER BROKERS"});
    boost::json::array rows;
    for (const FeatureLevel& one : upgrade.levels) {
        table.row(
            {one.name,
             std::to_string(one.used),
             upgrade.silent.empty() ? std::to_string(one.possible) : "?",
             std::to_string(one.newest),
             one.behind.empty() ? "-" : id_list(one.behind)}
        );
        boost::json::array behind;
        for (const BrokerId broker : one.behind) behind.push_back(broker.value);
        rows.push_back(boost::json::object{
            {"feature", one.name},
            {"used", one.used},
            {"possible",
             upgrade.silent.empty() ? boost::json::value(one.possible) : boost::json::value()},
            {"newest", one.newest},
            {"older_brokers", std::move(behind)}
        });
    }
    if (session.context.invocation.json()) {
        print_json(boost::json::object{{"cluster", session.name}, {"features", std::move(rows)}});
    } else {
        print(table.text() + "\n" + next_step(session, upgrade));
    }
    co_return ExitCode::kOk;
}

Task<Result<ExitCode>> finish(ClusterSession& session) {
    SEALANE_CO_TRY(const Upgrade upgrade, co_await read_upgrade(session));
    const std::vector<FeatureLevel> raised = to_raise(upgrade);
    if (!upgrade.silent.empty() || !older(upgrade).empty()) {
        std::string why = next_step(session, upgrade);
        why.pop_back();
        co_return fail(ErrorCode::kInvalidRequest, "nothing was done: " + why);
    }
    if (raised.empty()) {
        note(
            "nothing to finalize: every feature that the brokers of " + session.name +
            " support is enabled"
        );
        co_return ExitCode::kOk;
    }
    kafka::UpdateFeaturesRequest request;
    std::string changes;
    for (const FeatureLevel& one : raised) {
        auto& update = request.feature_updates.emplace_back();
        update.feature = one.name;
        update.max_version_level = one.possible;
        changes += (changes.empty() ? "" : ", ") + one.name + " from " + std::to_string(one.used) +
                   " to " + std::to_string(one.possible);
    }
    if (const auto ends = co_await confirm(
            session.context,
            changes + ". Afterwards, brokers of the previous version can no longer join " +
                session.name + "."
        )) {
        co_return *ends;
    }
    SEALANE_CO_TRY(
        const auto answer, co_await session.cluster.send_any(std::move(request), session.deadline)
    );
    if (answer.error_code != ErrorCode::kNone)
        co_return fail(answer.error_code, answer.error_message.value_or(""));
    for (const auto& one : answer.results) {
        if (one.error_code == ErrorCode::kNone) continue;
        co_return fail(one.error_code, one.feature + ": " + one.error_message.value_or(""));
    }
    note(session.name + " uses " + changes);
    co_return ExitCode::kOk;
}

}  // namespace

std::vector<CommandSpec> upgrade_commands() {
    return {
        cluster_command({
            .words = "upgrade status",
            .summary = "Show which features are waiting for a rolling upgrade to be finalized",
            .details = "Restart the brokers with the new version one at a time. They can be "
                       "downgraded until you run\n"
                       "`sealane cluster upgrade finish`.",
            .body = upgrade_status,
        }),
        cluster_command({
            .words = "upgrade finish",
            .summary = "Finalize the upgrade; brokers cannot be downgraded afterwards",
            .details =
                "The command refuses while a broker runs an older version or does not answer.",
            .flags = {"yes"},
            .body = finish,
        }),
    };
}

}  // namespace sealane::topology
