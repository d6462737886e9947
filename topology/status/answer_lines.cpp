#include "topology/status/answer_lines.hpp"

#include "common/base/text.hpp"
#include "topology/report/answer_report.hpp"

#include <algorithm>
#include <array>

namespace sealane::topology {
namespace {

constexpr std::size_t kAnswerLabelWidth = 11;
constexpr std::size_t kAnswerWidth = 100 - kAnswerLabelWidth;

// The places that have the worst answer to one question.
struct WorstPlaces {
    std::set<std::string> names;
    std::set<std::string> reasons;
};

template <class Grade>
WorstPlaces worst_places(const std::vector<Place>& places, Graded<Grade> Place::* question) {
    std::map<Grade, WorstPlaces> by_grade;
    for (const Place& place : places) {
        const auto& [grade, text] = place.*question;
        by_grade[grade].names.insert(place.name);
        by_grade[grade].reasons.insert(text);
    }
    return by_grade.rbegin()->second;
}

// "3 sites", "2 pairs", "4 places"
std::string places_text(const std::vector<Place>& places) {
    const auto pairs = std::ranges::count(places, true, &Place::is_pair);
    if (pairs == 0) return concat(places.size(), " sites");
    return concat(places.size(), pairs == std::ssize(places) ? " pairs" : " places");
}

std::string all_places_text(const std::vector<Place>& places) {
    const std::string text = places_text(places);
    return places.size() == 2 ? "both" + text.substr(1) : "all " + text;
}

std::set<std::string> clusters_that_are_down(const TopologyAnswer& answer) {
    std::set<std::string> names;
    for (const auto& [name, cause] : answer.causes)
        if (cause.finding.kind == FindingKind::kClusterUnreachable)
            names.insert(cause.finding.subject);
    return names;
}

// What the places `names` have in common although their reasons differ. It may be empty.
std::string shared_writes_reason(const TopologyAnswer& answer, const std::set<std::string>& names) {
    if (answer.writes != Writes::kUnknown && names == clusters_that_are_down(answer))
        return down_text(names);
    const bool are_out_of_reach = std::ranges::all_of(answer.places, [&names](const Place& one) {
        return one.is_out_of_reach || !names.contains(one.name);
    });
    return are_out_of_reach && names.size() > 1 ? few_names(names) + " are out of reach" : "";
}

// Empty unless the line Protected would seem to cover topics that have no copy by design.
std::string protection_exceptions(const TopologyAnswer& answer) {
    std::size_t count = 0;
    for (const auto& [cluster, topics] : answer.unselected_topics) count += topics.size();
    if (count == 0 || answer.protection > Protected::kAtRisk) return "";
    return concat(" (", count, count == 1 ? " topic has" : " topics have", " no link)");
}

// Returns the first line that fits. If none does, the last one loses its end.
std::string fitting_line(const std::vector<std::string>& lines) {
    for (const std::string& line : lines)
        if (line.size() <= kAnswerWidth) return line;
    const std::string& line = lines.back();
    if (const auto clause = line.rfind("; ", kAnswerWidth); clause != std::string::npos)
        return line.substr(0, clause);
    return line.substr(0, line.rfind(' ', kAnswerWidth - 4)) + " ...";
}

// An instruction must stay whole, so it continues on the next line.
std::string next_step_lines(const NextStep& next) {
    if (next.advice.empty()) return "nothing to do";
    const std::string line_break = "\n" + std::string(kAnswerLabelWidth, ' ');
    std::string text;
    std::string rest = next.advice + (next.command ? ":" : "");
    while (rest.size() > kAnswerWidth && rest.find(' ') <= kAnswerWidth) {
        const std::size_t space = rest.rfind(' ', kAnswerWidth);
        text += rest.substr(0, space) + line_break;
        rest.erase(0, space + 1);
    }
    if (!next.command) return text + rest;
    const std::string command = next.command->text();
    return text + rest + (rest.size() + command.size() < kAnswerWidth ? " " : line_break) + command;
}

}  // namespace

std::string writes_line(const TopologyAnswer& answer) {
    constexpr std::array kLabels{"yes", "UNKNOWN", "PARTLY", "NO", "SPLIT BRAIN"};
    const std::string label = kLabels.at(static_cast<std::size_t>(answer.writes));
    const std::vector<Place>& places = answer.places;
    if (places.empty()) return "not checked";
    const auto [names, reasons] = worst_places(places, &Place::writes);
    const std::string& reason = *reasons.begin();
    if (places.size() == 1) return fitting_line({label + ", " + reason});
    std::string everywhere = label + ", at " + all_places_text(places);
    if (answer.writes == Writes::kYes) return everywhere;
    const std::string shared = shared_writes_reason(answer, names);
    if (names.size() == places.size()) {
        const std::string summary = shared.empty() ? "for example, " + reason : shared;
        return fitting_line({everywhere + "; " + (reasons.size() == 1 ? reason : summary)});
    }
    const auto open =
        std::ranges::count(places, Writes::kYes, [](const Place& one) { return one.writes.grade; });
    const std::string count = concat(label, ", yes at ", open, " of ", places_text(places), "; ");
    const std::string named = count + (shared.empty() ? "see " + few_names(names) : shared);
    return fitting_line({reasons.size() == 1 ? count + reason : named, named});
}

std::string protection_line(const TopologyAnswer& answer) {
    constexpr std::array kLabels{"yes", "AT RISK", "UNKNOWN", "NO"};
    const std::string label =
        kLabels.at(static_cast<std::size_t>(answer.protection)) + protection_exceptions(answer);
    const std::vector<Place>& places = answer.places;
    if (places.empty()) return "not checked";
    const auto [names, reasons] = worst_places(places, &Place::protection);
    const std::string& reason = *reasons.begin();
    if (names.size() == places.size() && reasons.size() == 1)
        return fitting_line({label + ", " + reason});
    if (answer.protection == Protected::kYes)
        return fitting_line({label + ", " + all_places_text(places) + " have a copy elsewhere"});
    const std::string count = concat(
        label,
        ", for ",
        names.size() == places.size() ? all_places_text(places)
                                      : concat(names.size(), " of ", places_text(places))
    );
    const std::string named =
        names.size() == places.size() ? count : count + " (" + few_names(names) + ")";
    std::vector<std::string> lines;
    if (reasons.size() == 1) lines = {named + "; " + reason, count + "; " + reason};
    if (const auto down = clusters_that_are_down(answer);
        !down.empty() && answer.protection != Protected::kUnknown)
        lines.push_back(named + "; " + down_text(down));
    lines.insert(lines.end(), {named, count});
    return fitting_line(lines);
}

std::string three_lines_text(const TopologyAnswer& answer) {
    return "Writes:    " + writes_line(answer) + "\nProtected: " + protection_line(answer) +
           "\nNext:      " + next_step_lines(answer.next);
}

std::string answer_text(const TopologyAnswer& answer) {
    std::string text = three_lines_text(answer) + "\n\n";
    std::vector<std::string> lines = cause_lines(answer.causes);
    if (!protection_exceptions(answer).empty()) {
        const auto& [cluster, topics] = *answer.unselected_topics.begin();
        const bool has_more = answer.unselected_topics.size() > 1 || topics.size() > 2;
        lines.push_back(
            cluster + ": no link or backup selects " + few_names(topics) +
            (has_more ? "; --output=json lists all such topics" : "")
        );
    }
    for (const std::string& line : lines) text += line + "\n";
    return lines.empty() ? text : text + "\n";
}

std::string answer_beside(TopologyAnswer answer, const std::string& tables) {
    std::erase_if(answer.causes, [&tables](const NamedCause& one) {
        const StatusFinding& finding = one.cause.finding;
        return finding.kind == FindingKind::kClusterUnreachable || tables.contains(finding.text);
    });
    std::string text = answer_text(answer);
    text.pop_back();
    return text;
}

boost::json::object topology_answer_json(const TopologyAnswer& answer) {
    boost::json::array places;
    for (const Place& place : answer.places)
        places.push_back(boost::json::object{
            {"name", place.name},
            {"primary",
             place.primary.empty() ? boost::json::value() : boost::json::value(place.primary)},
            {"writes", name_of(place.writes.grade)},
            {"writes_text", place.writes.text},
            {"protected", name_of(place.protection.grade)},
            {"protected_text", place.protection.text},
            {"copies", boost::json::array(place.copies.begin(), place.copies.end())}
        });
    boost::json::array causes;
    for (const auto& [name, cause] : answer.causes) {
        causes.push_back(status_findings_json({cause.finding}).front());
        causes.back().as_object()["name"] = name;
    }
    boost::json::object document = status_answer_json(
        {.name = "", .writes = answer.writes, .protection = answer.protection, .next = answer.next}
    );
    document["writes_text"] = writes_line(answer);
    document["protected_text"] = protection_line(answer);
    document["places"] = std::move(places);
    document["causes"] = std::move(causes);
    boost::json::object& unselected = document["unselected_topics"].emplace_object();
    for (const auto& [cluster, topics] : answer.unselected_topics)
        unselected[cluster] = boost::json::array(topics.begin(), topics.end());
    return document;
}

}  // namespace sealane::topology
