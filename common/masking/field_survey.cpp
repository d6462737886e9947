#include "common/masking/field_survey.hpp"

#include <utility>

namespace sealane::masking {

FieldSurvey::FieldSurvey(runtime::World& world, LinkTransforms::Settings settings) {
    constexpr auto kField = config::RecordCondition::Part::kField;
    for (const config::RecordRule& rule : std::exchange(settings.rules, {})) {
        std::vector<std::string> paths = rule.hash;
        for (std::string& path : rule.tested_fields()) paths.push_back(std::move(path));
        const std::string row = rule.envelope == config::Envelope::kNone ? "" : "after.";
        for (const std::string& path : paths) {
            config::RecordRule& filter = settings.rules.emplace_back();
            filter.topics.push_back(std::to_string(fields_.size()));
            filter.where.push_back({kField, row + path});
            filter.format = rule.format;
            fields_.push_back({rule, path});
        }
    }
    filters_.emplace(world, std::move(settings));
}

runtime::Task<Status> FieldSurvey::add(std::string topic, kafka::RecordBatch batch) {
    using enum Field::State;
    for (std::size_t i = 0; i < fields_.size(); ++i) {
        Field& field = fields_[i];
        if (field.state == kFound || !field.rule.selects(topic)) continue;
        SEALANE_CO_TRY(const auto* const filter, filters_->of(std::to_string(i)));
        SEALANE_CO_TRY(const auto found, co_await filters_->apply(*filter, batch, Offset(0)));
        if (field.state != kFound) field.state = found.records.empty() ? kMissing : kFound;
    }
    co_return Status{};
}

std::set<std::string> FieldSurvey::missing_fields() const {
    std::set<std::string> paths;
    for (const Field& field : fields_)
        if (field.state == Field::State::kMissing) paths.insert(field.path);
    return paths;
}

}  // namespace sealane::masking
