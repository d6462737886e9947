#include "common/masking/rule_warnings.hpp"

namespace sealane::masking {
namespace {

// The texts travel in every ping.
constexpr std::size_t kWarnedTopicsMax = 10;
constexpr std::size_t kWarnedFieldsMax = 30;
constexpr std::size_t kWarnedPathBytesMax = 100;

}  // namespace

void RuleWarnings::add(const std::string& topic, const TransformedBatch& batch) {
    if (batch.old_rows != OldRows::kUnused)
        old_rows_[topic] = std::max(old_rows_[topic], batch.old_rows);
    if (!batch.withholds_tombstones && !batch.withholds_doubtful_deletions &&
        batch.made_up_fields.empty())
        return;
    if (topics_.size() == kWarnedTopicsMax && !topics_.contains(topic)) return;
    Topic& known = topics_[topic];
    known.withholds_tombstones = known.withholds_tombstones || batch.withholds_tombstones;
    if (batch.withholds_doubtful_deletions) known.withholds_doubtful_deletions = true;
    for (const std::string& path : batch.made_up_fields)
        if (known.made_up_fields.size() < kWarnedFieldsMax)
            known.made_up_fields.insert(path.substr(0, kWarnedPathBytesMax));
}

std::vector<std::string> RuleWarnings::texts() const {
    std::vector<std::string> texts;
    for (const auto& [name, topic] : topics_) {
        if (topic.withholds_tombstones)
            texts.push_back(
                "the record rules withhold tombstones of " + name +
                ", so the target may keep deleted rows; add envelope: debezium to the rule, or "
                "deletions with tombstones, all_keys or withhold"
            );
        if (topic.withholds_doubtful_deletions)
            texts.push_back(
                "the record rules withhold deletions of " + name +
                " whose old row is null, empty or zero in a tested column, so the target may keep "
                "deleted rows; give the table REPLICA IDENTITY FULL, and then set deletions: "
                "withhold in the rule, or let all keys cross with deletions: all_keys"
            );
        std::string fields;
        for (const std::string& path : topic.made_up_fields)
            fields += (fields.empty() ? "" : ", ") + path;
        if (!fields.empty())
            texts.push_back(
                "the record rules write made-up values, such as zero or an enum's first symbol, "
                "into these fields of " +
                name + ": " + fields +
                "; add schema: reduced to the rule (the link needs schemas: true)"
            );
    }
    std::size_t unproven = 0;
    for (const auto& [name, old_rows] : old_rows_) {
        const auto topic = topics_.find(name);
        const bool is_reported =
            topic != topics_.end() && topic->second.withholds_doubtful_deletions;
        if (old_rows == OldRows::kTrusted && !is_reported && unproven++ < kWarnedTopicsMax)
            texts.push_back(
                "the record rules filter deletions of " + name +
                " by their old row, and no update has shown that it is complete; if it has a "
                "column's DEFAULT instead, the target keeps deleted rows or gets withheld keys; "
                "give the table REPLICA IDENTITY FULL, and then set deletions: withhold in the rule"
            );
    }
    return texts;
}

}  // namespace sealane::masking
