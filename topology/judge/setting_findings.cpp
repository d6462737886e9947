#include "topology/judge/setting_findings.hpp"

#include "common/config/pair_settings.hpp"

namespace sealane::topology {
namespace {

SiteSettings::Setting setting_at(const SiteSettings& site, const std::string& name) {
    const auto found = site.settings.find(name);
    return found == site.settings.end() ? SiteSettings::Setting{} : found->second;
}

std::string site_values_text(const SiteSettings::Setting& setting) {
    std::string text;
    for (const std::string& value : setting.values) text += (text.empty() ? "" : " or ") + value;
    return text.empty() ? "not set" : text;
}

}  // namespace

StatusFindings judge_pair_settings(
    const std::string& pair, const SiteSettings& primary, const SiteSettings& standby
) {
    StatusFindings found;
    for (const std::string_view key : config::kPairBrokerSettings) {
        const std::string name(key);
        const SiteSettings::Setting now = setting_at(primary, name);
        const SiteSettings::Setting then = setting_at(standby, name);
        // Built-in defaults differ only with the size of a cluster, which is the operator's choice.
        if (now.values == then.values || (!now.is_set && !then.is_set)) continue;
        StatusFinding finding{
            FindingKind::kSettingsDiffer,
            name,
            name + " is " + site_values_text(now) + " at " + primary.cluster + " but " +
                site_values_text(then) + " at " + standby.cluster +
                ", so it changes with the primary; "
        };
        if (now.needs_restart) {
            finding.text += "set it in the pair's `options`, and run: " +
                            SuggestedCommand{"topology apply"}.text();
        } else if (now.values.size() == 1 && then.values.size() <= 1) {
            finding.remedy = SuggestedCommand{
                "cluster config set", {name + "=" + *now.values.begin()}, {{"pair", pair}}
            };
            finding.text += "to keep the present value, run: " + finding.remedy->text();
        } else {
            finding.text += "give all brokers one value with sealane cluster config set";
        }
        found.push_back(std::move(finding));
    }
    return found;
}

}  // namespace sealane::topology
