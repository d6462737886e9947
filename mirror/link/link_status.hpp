#pragma once
// What a mirror process knows about its links, as plain data: filled by the halves, shown by the
// admin pages and metrics.

#include "common/kafka/records/link_note.hpp"
#include "mirror/link/lasting_error.hpp"
#include "mirror/link/link_types.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace sealane::mirror {

struct Lag {
    std::int64_t records = 0;
    std::int64_t bytes = 0;
    std::int64_t ms = 0;   // age of the oldest record that is not at the target
    bool is_dated = true;  // as in LagGauge
    friend bool operator==(const Lag&, const Lag&) = default;
};

// How far the target is behind. What the source has not confirmed for a while is not known any
// more, but what was known last says what is lost if the source never comes back.
struct LagStatus {
    std::optional<Lag> now;   // nothing: not known
    std::optional<Lag> last;  // nothing: never known
    std::int64_t age_ms = 0;  // since it was known last, or since the half began
};

struct PartitionStatus {
    std::string source_topic;
    std::string target_topic;
    PartitionId partition{};
    Verdict verdict = Verdict::kStarting;
    StopCause cause;      // when BROKEN
    std::string trouble;  // that passes by itself
    Offset position;      // everything below is durable at the target (source offset)
    Offset source_end;
    std::optional<double> source_rate;  // records a second, until the source was last heard
    LagStatus lag;
    std::int64_t copied_records = 0;  // since this process started
    std::int64_t copied_bytes = 0;
};

// Who has changed a link's state last, in words, and when.
struct LinkChange {
    std::string by;
    std::int64_t at_ms = -1;
};

struct TopicStatus {
    std::string source_topic;
    std::string target_topic;
    StopCause cause;
    std::string trouble;
};

struct GroupStatus {
    std::string group;  // at the source
    std::string target_group;
    std::int64_t offsets = 0;  // written since this process started
    std::string trouble;       // why offsets are not written now
    LastingError failure = {};
    bool is_held_back = false;  // it has members at the target, which own its offsets
    // At the target, it would get at most so many of the records that it has read at the source.
    std::int64_t reread = 0;
    // As in client::GroupObstacle; empty if the target serves this kind of group.
    std::string obstacle = {};
    bool loses_position = false;
};

// Access control entries that follow the source's.
struct RightsStatus {
    bool follow = false;
    std::size_t carried = 0;
    std::string trouble;
    LastingError failure = {};  // at the target
};

// One reason for a link's verdict.
struct LinkFinding {
    Verdict verdict = Verdict::kOk;  // kOk is a note, which changes no verdict
    std::string text;
    std::string_view code = kafka::report_code::kOther;  // unless it has `stop`
    std::string topic = {};
    Cause stop = Cause::kNone;
};

struct LinkStatus {
    std::string link;
    std::string role;     // "consumer" or "producer"
    std::string cluster;  // that this half talks to
    std::string target;   // the one that this half works for, if the link has two targets
    bool is_second_target = false;
    std::string kind;
    std::string socket;
    bool connected = false;  // the halves to each other
    Verdict verdict = Verdict::kStarting;
    std::string cause;                // in words, when the verdict is not OK
    Cause stopped_by = Cause::kNone;  // if `cause` is about a stopped topic or partition
    std::vector<LinkFinding> findings;
    Verdict verdict_of_cause = Verdict::kOk;
    std::int64_t line_bytes = 0;  // as in Line, since this process started
    // Producer half only.
    std::optional<std::int64_t> line_rate;  // these two are as in LinkTrend
    std::optional<Duration> catch_up_time;  // 0: the link is OK
    std::string source_cluster_id;
    std::string target_cluster_id;
    std::int8_t link_state = kafka::kLinkAbsent;
    std::int32_t link_epoch = -1;
    LinkChange changed;
    std::optional<std::int64_t> source_heard_ms_ago;  // that it answers; nothing: never
    LagStatus lag;  // sums of the partitions, and their largest ages
    std::int64_t copied_records = 0;
    std::int64_t copied_bytes = 0;
    std::int64_t queued_bytes = 0;
    std::int64_t gaps = 0;             // entries written to the ledger
    std::int64_t bandwidth_limit = 0;  // bytes per second; 0: none
    bool throttled = false;            // records are waiting because of the limit
    // What an operator should know although the link replicates, such as different partition
    // counts.
    std::vector<std::string> warnings;
    std::map<std::string, kafka::LinkWarningCode> warning_codes;  // by text; the others are OTHER
    std::vector<TopicStatus> topics;
    std::vector<PartitionStatus> partitions;
    std::vector<GroupStatus> groups;
    RightsStatus rights;
    std::size_t members = 0;  // mirrors that run the link at its target; 0: another one leads it
    // Consumer half only.
    std::int64_t sent_bytes = 0;
    std::int64_t credit_bytes = 0;

    // The link gets the worst verdict of its findings, and the first such finding is its cause. A
    // finding without a text only counts for the verdict.
    void add(LinkFinding finding);
    void warn_of_topic(const std::string& topic, std::string_view code, const std::string& text) {
        warning_codes[warnings.emplace_back(topic + ": " + text)] = {std::string(code), topic};
    }
    [[nodiscard]] kafka::LinkWarningCode code_of_warning(const std::string& warning) const {
        const auto found = warning_codes.find(warning);
        return found == warning_codes.end() ? kafka::LinkWarningCode{} : found->second;
    }
    [[nodiscard]] std::string_view cause_code() const {
        if (cause.empty()) return "";
        return stopped_by == Cause::kNone ? kafka::report_code::kOther : name_of(stopped_by);
    }
};

inline constexpr std::size_t kMostReportedFindings = 20;

// A topic has one finding for each code. If there are too many, each code keeps at least one.
[[nodiscard]] kafka::LinkReport report_of(const LinkStatus& status);

}  // namespace sealane::mirror
