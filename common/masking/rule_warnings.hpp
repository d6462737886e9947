#pragma once
// RuleWarnings: collects the ways in which record rules have changed the meaning of records.

#include "common/masking/record_transform.hpp"

namespace sealane::masking {

class RuleWarnings {
 public:
    void add(const std::string& topic, const TransformedBatch& batch);
    // One sentence for each topic and problem, with its fix. They name fields, but quote no record.
    [[nodiscard]] std::vector<std::string> texts() const;

 private:
    struct Topic {
        bool withholds_tombstones = false;
        bool withholds_doubtful_deletions = false;
        FieldPaths made_up_fields;
    };
    std::map<std::string, Topic> topics_;  // the first few that have a problem
    std::map<std::string, OldRows> old_rows_;
};

}  // namespace sealane::masking
