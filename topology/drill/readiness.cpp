#include "topology/drill/readiness.hpp"

#include "topology/base/suggested_command.hpp"
#include "topology/base/text_format.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>

namespace sealane::topology {
namespace {

using Verdict = ReadinessCheck::Verdict;

constexpr std::int64_t kMsOfDay = 86'400'000;
constexpr std::int64_t kWarnDays = 30;
constexpr double kMsOfHour = 3'600'000;
constexpr int kOutlookHours = 30 * 24;
constexpr std::size_t kNamesShown = 20;
constexpr double kSpare = 0.1;  // of the disk, to work with

std::string day_text(WallTime at) {
    return fmt::format("{:%F}", fmt::gmtime(static_cast<std::time_t>(at.ms / 1000)));
}

std::string gib(std::int64_t bytes) {
    return fmt::format("{:.1f} GiB", static_cast<double>(bytes) / (1U << 30U));
}

std::optional<int> hours_until_full(const BrokerRoom& room) {
    const auto left = static_cast<double>(room.free_bytes - room.missing_bytes);
    for (int hours = 1; hours <= kOutlookHours; ++hours) {
        double grown = 0;
        for (const PartitionGrowth& one : room.growth)
            grown += std::min(one.bytes_per_hour * hours, one.most_bytes);
        if (grown > left) return hours;
    }
    return std::nullopt;
}

ReadinessCheck judge_broker_room(const std::string& standby, const BrokerRoom& room) {
    if (room.free_bytes < 0)
        return {"room", Verdict::kUnknown, room.broker + " does not report its free space", ""};
    const std::int64_t left = room.free_bytes - room.missing_bytes;
    const auto whole = static_cast<double>(room.free_bytes + room.used_bytes);
    ReadinessCheck check{
        "room",
        left < 0 ? Verdict::kFailed : Verdict::kWarning,
        room.broker + " has " + gib(room.free_bytes) + " free",
        "give " + standby + " larger disks, or the topics a shorter retention"
    };
    const auto hours = left < 0 ? std::nullopt : hours_until_full(room);
    if (!hours && static_cast<double>(left) >= whole * kSpare)
        return {"room", Verdict::kOk, gib(left) + " are free on the fullest broker", ""};
    check.what += " of " + gib(room.free_bytes + room.used_bytes);
    if (room.missing_bytes > 0) check.what += " and has yet to receive " + gib(room.missing_bytes);
    if (hours)
        check.what += *hours <= 48
                          ? fmt::format("; at the recent rate it is full within {} h", *hours)
                          : fmt::format("; at the recent rate it is full in {} days", *hours / 24);
    return check;
}

int severity_of(Verdict verdict) {
    constexpr std::array kRising{
        Verdict::kOk, Verdict::kUnknown, Verdict::kWarning, Verdict::kFailed
    };
    return static_cast<int>(std::ranges::find(kRising, verdict) - kRising.begin());
}

}  // namespace

std::string names_text(const std::vector<std::string>& names) {
    std::string text;
    for (std::size_t i = 0; i < std::min(names.size(), kNamesShown); ++i)
        text += (i == 0 ? "" : ", ") + names[i];
    if (names.size() > kNamesShown) text += fmt::format(" and {} more", names.size() - kNamesShown);
    return text;
}

PartitionGrowth growth_of(const PartitionHistory& partition) {
    if (partition.records <= 0 || partition.recent_records <= 0) return {};
    const auto bytes = static_cast<double>(partition.bytes);
    // A burst that has just begun is spread over an hour.
    const double hours = std::max(1.0, static_cast<double>(partition.recent_ms) / kMsOfHour);
    const double rate = bytes * static_cast<double>(partition.recent_records) /
                        static_cast<double>(partition.records) / hours;
    double largest = std::numeric_limits<double>::infinity();
    if (partition.retention_ms >= 0)
        largest = rate * static_cast<double>(partition.retention_ms) / kMsOfHour;
    if (partition.retention_bytes >= 0)
        largest = std::min(largest, static_cast<double>(partition.retention_bytes));
    return {rate, std::max(0.0, largest - bytes)};
}

ReadinessCheck judge_certificate(const std::string& file, WallTime not_after, WallTime now) {
    const std::int64_t days = (not_after.ms - now.ms) / kMsOfDay;
    ReadinessCheck check{
        "certificates", Verdict::kOk, file + " is good until " + day_text(not_after), ""
    };
    if (not_after < now) {
        check.verdict = Verdict::kFailed;
        check.what = file + " ended on " + day_text(not_after);
    } else if (days < kWarnDays) {
        check.verdict = Verdict::kWarning;
        check.what = fmt::format("{} ends on {}, in {} days", file, day_text(not_after), days);
    }
    if (check.verdict != Verdict::kOk) check.mend = "renew it; running programs take the new file";
    return check;
}

ReadinessCheck judge_room(const std::string& standby, const std::vector<BrokerRoom>& brokers) {
    ReadinessCheck worst{
        "room", Verdict::kUnknown, standby + " does not report its free space", ""
    };
    std::optional<std::pair<int, std::int64_t>> highest;
    for (const BrokerRoom& room : brokers) {
        ReadinessCheck check = judge_broker_room(standby, room);
        const std::pair rank{severity_of(check.verdict), room.missing_bytes - room.free_bytes};
        if (highest && rank <= *highest) continue;
        highest = rank;
        worst = std::move(check);
    }
    return worst;
}

ReadinessCheck judge_lag(
    std::int64_t records,
    std::optional<Duration> behind,
    bool may_be_older,
    const Objectives& objectives
) {
    ReadinessCheck check{"lag", Verdict::kOk, fmt::format("{} records", records), ""};
    if (behind)
        check.what += fmt::format(", {}{} ms", may_be_older ? "at least " : "", to_ms(*behind));
    if (!objectives.rpo) {
        check.what += "; the link has no objective";
        return check;
    }
    check.what += fmt::format("; objective {} ms", to_ms(*objectives.rpo));
    // A lower bound can prove that the objective is missed, but not that it is met.
    if (records > 0 && (!behind || may_be_older)) check.verdict = Verdict::kUnknown;
    if (behind && *behind > *objectives.rpo) check.verdict = Verdict::kFailed;
    if (check.verdict == Verdict::kUnknown)
        check.mend =
            "name the mirrors' admin addresses in the topology: they know how old it is. If a "
            "mirror has just started, wait for its first records";
    if (check.verdict == Verdict::kFailed)
        check.mend = SuggestedCommand{"status"}.text() + " says what holds it up";
    return check;
}

ReadinessCheck judge_groups(const std::string& standby, const GroupsSeen& groups) {
    ReadinessCheck check{"groups", Verdict::kOk, "", ""};
    const std::string unchecked =
        groups.forbidden == 0
            ? ""
            : fmt::format("; groups outside the link that may not be read: {}", groups.forbidden);
    if (groups.at_primary == 0) {
        check.what = "no consumer group has offsets in the link's topics" + unchecked;
        return check;
    }
    check.what = fmt::format(
        "{} of {} are at {}",
        groups.at_primary - static_cast<std::int64_t>(groups.missing.size()),
        groups.at_primary,
        standby
    );
    if (groups.behind > 0)
        check.what +=
            fmt::format("; {} would read {} records again", groups.furthest, groups.behind);
    check.what += unchecked;
    if (groups.missing.empty()) return check;
    check.verdict = Verdict::kWarning;
    check.what += "; missing: " + groups.missing.front();
    if (groups.missing.size() > 1)
        check.what += fmt::format(" and {} more", groups.missing.size() - 1);
    check.mend = "their consumers would lose their positions: add them to the link's groups";
    return check;
}

ReadinessCheck check_of_warning(
    std::string name, const std::string& warning, const StatusFindings& findings
) {
    const auto found = std::ranges::find(findings, warning, &StatusFinding::text);
    const bool is_unchecked = found != findings.end() && found->is_unchecked;
    return {
        std::move(name),
        is_unchecked ? ReadinessCheck::Verdict::kUnknown : ReadinessCheck::Verdict::kWarning,
        warning,
        ""
    };
}

bool is_ready(const std::vector<ReadinessCheck>& checks) {
    return std::ranges::none_of(checks, [](const ReadinessCheck& check) {
        return check.verdict == Verdict::kFailed;
    });
}

std::vector<std::string> unknown_checks(const std::vector<ReadinessCheck>& checks) {
    std::vector<std::string> names;
    for (const ReadinessCheck& check : checks)
        if (check.verdict == Verdict::kUnknown && std::ranges::count(names, check.name) == 0)
            names.push_back(check.name);
    return names;
}

std::optional<ReadinessCheck> judge_takeover_time(const Link& link, Duration time) {
    if (!link.objectives.rto || time < *link.objectives.rto) return std::nullopt;
    return ReadinessCheck{
        kRtoCheck,
        ReadinessCheck::Verdict::kFailed,
        "a failover takes " + duration_text(time) +
            " before clients can move, and the objective is " + duration_text(*link.objectives.rto),
        "allow a longer rto, or shorten the lease and the detection time"
    };
}

}  // namespace sealane::topology
