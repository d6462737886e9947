#pragma once
// FieldSurvey: finds the fields that record rules hash or test, and that no record has. Such a
// field may be optional, or misspelled, in which case the target lacks data that it should get.

#include "common/masking/link_transforms.hpp"

#include <set>

namespace sealane::masking {

class FieldSurvey {
 public:
    FieldSurvey(runtime::World& world, LinkTransforms::Settings settings);

    // Takes a data batch as the source has it.
    [[nodiscard]] runtime::Task<Status> add(std::string topic, kafka::RecordBatch batch);
    [[nodiscard]] std::set<std::string> missing_fields() const;
    void stop() { filters_->stop(); }

 private:
    struct Field {
        enum class State : std::uint8_t { kUnread, kMissing, kFound };
        config::RecordRule rule;
        std::string path;
        State state = State::kUnread;
    };
    std::vector<Field> fields_;
    // For each field, a filter that passes the records with it. Its topic is the field's index.
    std::optional<LinkTransforms> filters_;
};

}  // namespace sealane::masking
