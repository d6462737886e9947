#include "common/audit/audit_event.hpp"

#include "common/base/printable.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <array>
#include <utility>

namespace sealane::audit {
namespace {

namespace json = boost::json;

// Clients choose most of these texts.
constexpr std::size_t kLongestAuditText = 2048;
constexpr std::size_t kLongestAuditRecord = 256U << 10U;

template <class Record>
using TextField = std::pair<const char*, std::string Record::*>;

constexpr std::array<TextField<Event>, 11> kEventTexts{{
    {"action", &Event::action},
    {"resource", &Event::resource},
    {"details", &Event::details},
    {"result", &Event::result},
    {"error", &Event::error},
    {"principal", &Event::principal},
    {"address", &Event::address},
    {"client_id", &Event::client_id},
    {"listener", &Event::listener},
    {"pair", &Event::pair},
    {"id", &Event::id},
}};
constexpr std::array<TextField<DrillVerdict>, 7> kVerdictTexts{{
    {"drill", &DrillVerdict::drill},
    {"subject", &DrillVerdict::subject},
    {"kind", &DrillVerdict::kind},
    {"verdict", &DrillVerdict::verdict},
    {"reason", &DrillVerdict::reason},
    {"version", &DrillVerdict::version},
    {"by", &DrillVerdict::by},
}};

json::object write_fields(const auto& record, const auto& fields) {
    json::object object{{"time_ms", record.time.ms}};
    for (const auto& [key, member] : fields) {
        const std::string& text = record.*member;
        object[key] =
            text.size() <= kLongestAuditText ? text : text.substr(0, kLongestAuditText) + "...";
    }
    return object;
}

// Returns the whole object, or nothing if the text is no object with a time.
std::optional<json::object> read_fields(std::string_view text, auto& record, const auto& fields) {
    if (text.size() > kLongestAuditRecord) return std::nullopt;
    boost::system::error_code malformed;
    json::value value = json::parse(text, malformed);
    if (!value.is_object()) return std::nullopt;
    json::object& object = value.get_object();
    if (!object["time_ms"].is_int64()) return std::nullopt;
    record.time.ms = object["time_ms"].get_int64();
    for (const auto& [key, member] : fields)
        if (const json::string* found = object[key].if_string()) record.*member = *found;
    return std::move(object);
}

}  // namespace

std::vector<Event> split_details(Event event) {
    constexpr std::string_view kSeparator = ", ";
    const std::string details = std::exchange(event.details, {});
    // Each part repeats the other texts, so they are shortened first.
    for (const auto& [key, member] : kEventTexts)
        event.*member = (event.*member).substr(0, kLongestAuditText + 1);
    std::string_view rest = details;
    std::vector<Event> parts;
    do {
        std::string_view part = rest.substr(0, kLongestAuditText);
        if (part.size() < rest.size()) part = part.substr(0, part.rfind(kSeparator));
        parts.emplace_back(event).details = part;
        rest.remove_prefix(part.size());
        if (rest.starts_with(kSeparator)) rest.remove_prefix(kSeparator.size());
        event.id.clear();
    } while (!rest.empty());
    return parts;
}

std::string to_json(const Event& event) {
    json::object object = write_fields(event, kEventTexts);
    object["automatic"] = event.automatic;
    object["broker"] = event.broker;
    return printable_json(json::serialize(object));
}

std::optional<Event> parse_event(std::string_view text) {
    Event event;
    auto object = read_fields(text, event, kEventTexts);
    if (!object || event.action.empty() || event.id.empty()) return std::nullopt;
    if (const bool* automatic = (*object)["automatic"].if_bool()) event.automatic = *automatic;
    if (const std::int64_t* id = (*object)["broker"].if_int64())
        event.broker = static_cast<std::int32_t>(*id);
    return event;
}

std::string to_json(const DrillVerdict& verdict) {
    return printable_json(json::serialize(write_fields(verdict, kVerdictTexts)));
}

std::optional<DrillVerdict> parse_verdict(std::string_view text) {
    DrillVerdict verdict;
    if (!read_fields(text, verdict, kVerdictTexts) || verdict.verdict.empty()) return std::nullopt;
    return verdict;
}

}  // namespace sealane::audit
