#include "topology/console/console_board.hpp"

#include <algorithm>
#include <ranges>

namespace sealane::topology {
namespace {

namespace json = boost::json;

constexpr std::size_t kEventsOfRow = 30;
constexpr std::size_t kEventsOfAll = 50;

json::value field(const json::object& row, std::string_view name) {
    const json::value* found = row.if_contains(name);
    return found != nullptr ? *found : json::value();
}

}  // namespace

void ConsoleBoard::put(const std::string& list, json::object row, WallTime now) {
    const json::value verdict = field(row, "verdict");
    Row& kept = lists_[list][std::string(row.at("name").as_string())];
    const bool holds = !kept.told.empty() && field(kept.told, "verdict") == verdict;
    row["since_ms"] = holds ? field(kept.told, "since_ms") : json::value(now.ms);
    if (kept.told == row) return;
    std::swap(kept.told, row);
    kept.version = ++version_;
    if (!holds && !verdict.is_null()) note_event(list, kept, row);
}

void ConsoleBoard::note_event(const std::string& list, Row& row, const json::object& before) {
    json::object event{{"list", list}, {"was", field(before, "verdict")}};
    for (const char* name : {"name", "verdict", "cause", "next"})
        event[name] = field(row.told, name);
    event["at_ms"] = field(row.told, "since_ms");
    row.events.push_back(event);
    if (row.events.size() > kEventsOfRow) row.events.pop_front();
    // That all is well at the beginning is no news.
    if (event["was"].is_null()) return;
    events_.push_back({version_, std::move(event)});
    if (events_.size() > kEventsOfAll) events_.pop_front();
}

void ConsoleBoard::set(const std::string& name, json::value value) {
    Single& kept = singles_[name];
    if (kept.version != 0 && kept.told == value) return;
    kept.told = std::move(value);
    kept.version = ++version_;
}

json::object ConsoleBoard::changes_since(std::uint64_t version) const {
    json::object changes;
    for (const auto& [name, single] : singles_)
        if (single.version > version) changes[name] = single.told;
    for (const auto& [list, rows] : lists_) {
        json::array changed;
        for (const auto& [name, row] : rows)
            if (row.version > version) changed.push_back(row.told);
        changes[list] = std::move(changed);
    }
    json::array events;
    for (const Single& event : events_ | std::views::reverse)
        if (event.version > version) events.push_back(event.told);
    changes["events"] = std::move(events);
    return changes;
}

const json::object* ConsoleBoard::row(const std::string& list, const std::string& name) const {
    const auto rows = lists_.find(list);
    if (rows == lists_.end()) return nullptr;
    const auto found = rows->second.find(name);
    return found == rows->second.end() ? nullptr : &found->second.told;
}

json::array ConsoleBoard::events_of(const std::string& list, const std::string& name) const {
    json::array events;
    const auto rows = lists_.find(list);
    if (rows == lists_.end()) return events;
    const auto found = rows->second.find(name);
    if (found == rows->second.end()) return events;
    for (const json::object& event : found->second.events | std::views::reverse)
        events.push_back(event);
    return events;
}

}  // namespace sealane::topology
