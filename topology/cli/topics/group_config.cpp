// sealane group config: the settings of one group.

#include "common/base/printable.hpp"
#include "common/client/admin_request.hpp"
#include "topology/cli/cluster/setting_changes.hpp"
#include "topology/cli/commands.hpp"
#include "topology/cli/output.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <algorithm>

namespace sealane::topology {
namespace {

using runtime::Task;
using DescribedGroupSetting = kafka::DescribeConfigsResponse::DescribeConfigsResourceResult;

constexpr std::size_t kGroupSettingsMax = 100;
constexpr std::int8_t kSetOnGroupSource = 8;
constexpr std::int8_t kBuiltInSource = 5;

Task<Result<std::vector<DescribedGroupSetting>>> described_group_settings(
    ClusterSession& session, client::ConfigResource group
) {
    kafka::DescribeConfigsRequest request;
    request.resources.push_back({std::to_underlying(group.type), group.name, std::nullopt});
    const auto judge = [what = "the settings of group " + group.name](
                           const kafka::DescribeConfigsResponse& response
                       ) -> Status {
        if (response.results.empty())
            return fail(ErrorCode::kMalformed, "the broker's response lacks " + what);
        const auto& result = response.results.front();
        if (result.error_code == ErrorCode::kNone) return {};
        const bool is_unknown = result.error_code == ErrorCode::kInvalidRequest;
        return fail(client::refusal_of(
            result.error_code,
            result.error_message,
            what + (is_unknown ? ", which need Sealane 0.4 or Kafka 4" : "")
        ));
    };
    SEALANE_CO_TRY(
        auto response,
        co_await client::ask_anyone(session.cluster, request, judge, session.deadline)
    );
    std::ranges::sort(response.results.front().configs, {}, &DescribedGroupSetting::name);
    co_return std::move(response.results.front().configs);
}

void print_group_settings(
    const ClusterSession& session, const std::vector<DescribedGroupSetting>& settings
) {
    const Invocation& invocation = session.context.invocation;
    Table table({"SETTING", "SOURCE", "VALUE"});
    boost::json::array rows;
    for (const DescribedGroupSetting& one : settings) {
        const bool is_default = one.config_source == kBuiltInSource;
        const bool has_effect =
            config::why_without_effect(config::SettingOf::kGroup, one.name).empty();
        if (is_default && !has_effect && !invocation.enabled("all")) continue;
        const std::string source = one.config_source == kSetOnGroupSource ? "group"
                                   : is_default                           ? "default"
                                                                          : "inherited";
        const std::string value = one.value.value_or("");
        table.row({one.name, source, printable(value)});
        rows.push_back(boost::json::object{{"name", one.name}, {"value", value}, {"source", source}}
        );
    }
    if (!invocation.json()) return print(table.text());
    print_json(boost::json::object{
        {"cluster", session.name},
        {"group", invocation.arguments.front()},
        {"settings", std::move(rows)}
    });
}

Task<Result<ExitCode>> show_or_change_group_settings(ClusterSession& session) {
    const Invocation& invocation = session.context.invocation;
    const client::ConfigResource group{
        client::ConfigResource::Type::kGroup, invocation.arguments.front()
    };
    SEALANE_CO_TRY(
        auto changes, setting_changes(std::span(invocation.arguments).subspan(1), invocation)
    );
    SEALANE_CO_TRY(const auto settings, co_await described_group_settings(session, group));
    if (changes.empty()) {
        print_group_settings(session, settings);
        co_return ExitCode::kOk;
    }
    // A broker accepts the removal of any name.
    for (const std::string& name : invocation.list("unset")) {
        if (std::ranges::count(settings, name, &DescribedGroupSetting::name) > 0) continue;
        const Error unknown(ErrorCode::kInvalidConfig, "groups have no setting '" + name + "'");
        co_return fail(co_await with_nearest_setting(session, group, {name}, unknown));
    }
    co_return co_await change_settings(
        session, group, group, "group " + printable(group.name), std::move(changes)
    );
}

}  // namespace

CommandSpec group_config_command() {
    return {
        .words = "group config",
        .arguments = "GROUP [NAME=VALUE ...]",
        .summary = "Show or change the settings of a consumer group or share group",
        .details =
            "sealane group config billing consumer.session.timeout.ms=60000\n"
            "The timeouts apply to members with group.protocol=consumer, from their next "
            "heartbeat.\n"
            "The group need not exist yet, and its settings remain when it is deleted.",
        .flags = with_access({"unset", "all"}),
        .arguments_min = 1,
        .arguments_max = kGroupSettingsMax,
        .body = [](CommandContext context
                ) { return with_cluster(context, show_or_change_group_settings); },
    };
}

}  // namespace sealane::topology
