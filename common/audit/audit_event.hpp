#pragma once
// The records of a cluster's history, and their JSON form.

#include "common/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::audit {

inline constexpr std::string_view kResultOk = "OK";
// The broker got no response, so the change may have been made.
inline constexpr std::string_view kResultUnknown = "UNKNOWN";

struct Event {
    std::string id;  // records with the same id in one cluster are one event
    WallTime time;
    std::string action;  // "topic.delete"
    std::string resource;
    std::string details;
    std::string result;  // one of the two above, a Kafka error name, or a drill's verdict
    std::string error;
    bool automatic = false;  // a mirror or a broker decided it
    std::string principal;
    std::string address;
    std::string client_id;
    std::string listener;
    std::string pair;
    std::int32_t broker = -1;  // that received the request
    friend bool operator==(const Event&, const Event&) = default;
};
// to_json() shortens long texts. Returns as many events as a list of details needs to stay whole.
[[nodiscard]] std::vector<Event> split_details(Event event);
[[nodiscard]] std::string to_json(const Event& event);
// Returns nothing if the text is not an event.
[[nodiscard]] std::optional<Event> parse_event(std::string_view text);

// In the drill topic, the key of a verdict is the drill's name with this suffix.
inline constexpr std::string_view kVerdictKeySuffix = "/verdict";
// A final verdict that was copied from the other cluster. It counts for the metrics, but causes no
// event, because the principal that copies it has not run the drill.
inline constexpr std::string_view kCopiedVerdictKeySuffix = "/copied-verdict";
// A drill announces itself in the same form, so that one that is killed still leaves an event.
inline constexpr std::string_view kStartKeySuffix = "/start";
inline constexpr std::string_view kDrillStarted = "started";
// The probe topics of drills begin with this text.
inline constexpr std::string_view kProbeTopicPrefix = "drill.";
// A drill that moves only its probes does so through a link with this suffix.
inline constexpr std::string_view kProbeLinkSuffix = "/drill";
inline constexpr std::string_view kDrillPassed = "objectives met";

struct DrillVerdict {
    std::string drill;
    std::string subject;  // a pair, or a link outside of pairs
    std::string kind;     // "rehearsal", "switchover" or "failover"
    std::string verdict;
    std::string reason;
    std::string version;  // of the program that ran it
    std::string by;       // as that program says; the audit log has the authenticated principal
    WallTime time;
    friend bool operator==(const DrillVerdict&, const DrillVerdict&) = default;
};
[[nodiscard]] std::string to_json(const DrillVerdict& verdict);
[[nodiscard]] std::optional<DrillVerdict> parse_verdict(std::string_view text);

}  // namespace sealane::audit
