#include "broker/config/settings.hpp"

namespace sealane::broker {

namespace {

std::string code(std::string_view text) {
    return text.empty() ? std::string() : "`" + std::string(text) + "`";
}

// "604800000" with "7d" beside it.
std::string with_unit(const Setting& setting, const std::string& text) {
    constexpr std::int64_t kMostMillis = INT64_MAX / 1'000'000;
    const auto number = config::parse_int(text);
    std::string spoken = text;
    if (number && *number > 0 && setting.unit == config::Unit::kBytes)
        spoken = config::format_bytes(*number);
    if (number && *number > 0 && *number < kMostMillis && setting.unit == config::Unit::kMillis)
        spoken = config::format_duration(std::chrono::milliseconds(*number));
    return code(text) + (spoken == text ? "" : " (" + spoken + ")");
}

std::string names_of(const Setting& setting) {
    std::string names;
    for (const BrokerName& name : setting.broker) {
        if (!name.name.empty()) names += (names.empty() ? "" : ", ") + code(name.name);
    }
    return names;
}

std::string line(std::initializer_list<std::string_view> cells) {
    std::string text = "|";
    for (const std::string_view cell : cells) {
        text += ' ';
        for (const char c : cell) text += c == '|' ? std::string("\\|") : std::string(1, c);
        text += cell.empty() ? "|" : " |";
    }
    return text + "\n";
}

}  // namespace

std::string settings_reference() {
    std::string page = "### Topics\n\n";
    page += line(
        {"topic", "default for topics, in a broker's file", "type", "default", "allowed", "meaning"}
    );
    page += "|---|---|---|---|---|---|\n";
    for (const Setting& setting : topic_rows()) {
        page += line(
            {code(setting.topic),
             names_of(setting),
             kind_of(setting),
             with_unit(setting, text_of(setting, TopicConfig{})),
             bounds_of(setting),
             setting.meaning}
        );
    }
    page += "\n### Brokers\n\n";
    page += line({"key", "type", "default", "allowed", "at run time", "meaning"});
    page += "|---|---|---|---|---|---|\n";
    const BrokerConfig defaults;
    for (const auto& rows : all_rows()) {
        for (const Setting& setting : rows) {
            if (!setting.topic.empty()) continue;
            const NamedSetting named{setting.broker[0], &setting};
            page += line(
                {names_of(setting),
                 kind_of(setting),
                 setting.required ? "required" : with_unit(setting, *text_of(named, defaults)),
                 bounds_of(setting),
                 setting.changes_at_run_time() ? "yes" : "",
                 setting.meaning}
            );
        }
    }
    return page;
}

}  // namespace sealane::broker
