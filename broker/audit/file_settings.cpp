#include "broker/audit/file_settings.hpp"

#include "broker/config/settings.hpp"
#include "common/base/printable.hpp"
#include "common/base/text.hpp"

#include <map>
#include <ranges>

namespace sealane::broker {
namespace {

constexpr std::size_t kMostSettingsBytes = 1U << 20U;

struct SettingChange {
    std::string before = "the default";
    std::string after = "the default";
};

std::map<std::string, SettingChange> setting_changes(
    std::string_view before, std::string_view after
) {
    std::map<std::string, SettingChange> changes;
    const auto read = [&changes](std::string_view text, std::string SettingChange::* side) {
        for (const auto part : std::views::split(text, '\n')) {
            const std::string_view line(part);
            if (const std::size_t sign = line.find('='); sign != std::string_view::npos)
                changes[std::string(line.substr(0, sign))].*side = line.substr(sign + 1);
        }
    };
    read(before, &SettingChange::before);
    read(after, &SettingChange::after);
    std::erase_if(changes, [](const auto& one) { return one.second.before == one.second.after; });
    return changes;
}

}  // namespace

std::string file_settings_text(const BrokerConfig& config) {
    const BrokerConfig defaults;
    std::string text;
    for (const NamedSetting& named : broker_settings()) {
        const bool is_alias = named.name.name != named.setting->broker.front().name;
        if (is_alias || named.setting->type == ConfigType::kPassword) continue;
        if (const auto value = text_of(named, config); value && value != text_of(named, defaults))
            text += concat(named.name.name, "=", printable(*value), "\n");
    }
    return text;
}

runtime::Task<void> record_file_settings(
    Services& services, AuditWriter& writer, std::string settings
) {
    auto& files = services.world.files();
    const std::string path = services.config.log_dir + "/audited-settings";
    const auto before = co_await runtime::read_file(files, path, kMostSettingsBytes);
    if (before && before->text() == settings) co_return;
    const std::string node = concat("broker ", services.config.node_id.value);
    if (before) {
        for (const auto& [name, change] : setting_changes(before->text(), settings)) {
            audit::Event event;
            event.action = "cluster.configure-file";
            event.resource = node;
            event.details = concat(name, " is ", change.after, ", and was ", change.before);
            event.result = audit::kResultOk;
            event.automatic = true;
            writer.add(std::move(event));
        }
    } else if (before.error().code() != ErrorCode::kNotFound) {
        writer.add(audit_gap(node + " cannot compare its settings: " + before.error().to_string()));
    }
    co_await writer.flush();
    const Status stored =
        co_await runtime::write_file_atomically(files, path, BufferSlice::copy_of(settings));
    if (!stored)
        services.world.log("broker.audit")
            .warning("the settings of this start were not saved", {{"error", stored.error()}});
}

}  // namespace sealane::broker
