#pragma once
// The audit logs of several clusters, merged by their brokers' clocks.

#include "common/audit/audit_event.hpp"
#include "common/client/cluster_client.hpp"

#include <boost/json/object.hpp>

#include <functional>
#include <map>
#include <set>
#include <tuple>

namespace sealane::topology {

struct TimelineEntry {
    std::string cluster;
    audit::Event event;
};

// The time, cluster, action, result, principal, host and subject, as `sealane events` prints them.
[[nodiscard]] std::vector<std::string> event_columns(
    const std::string& cluster, const audit::Event& event
);

class Timeline {
 public:
    struct Filter {
        WallTime since{0};
        std::string text = {};   // that the printed line or a field contains; `*` matches any text
        std::size_t newest = 0;  // older entries are dropped
        std::function<bool(const std::string& cluster, const audit::Event&)> selects = {
        };  // empty: all
    };
    explicit Timeline(Filter filter) : filter_(std::move(filter)) {}

    // Adds what the cluster has recorded since the last call. A failure is listed in gaps().
    [[nodiscard]] runtime::Task<void> read(
        std::string name, client::ClusterClient& cluster, Duration timeout
    );
    void set_unreadable(const std::string& cluster, const std::string& why);

    // The oldest first.
    [[nodiscard]] std::vector<TimelineEntry> entries() const;
    // Why the events of a cluster may be missing, by cluster.
    [[nodiscard]] std::map<std::string, std::string> gaps() const;
    // The event that records the cluster's last gap, if nothing else is wrong with its log. The log
    // is then complete since that event. Otherwise null.
    [[nodiscard]] const audit::Event* closed_gap(const std::string& cluster) const;
    // Whether any cluster's log could be read, even with gaps.
    [[nodiscard]] bool has_read_any() const { return !positions_.empty(); }
    [[nodiscard]] bool is_truncated() const { return is_truncated_; }
    [[nodiscard]] boost::json::object json() const;

 private:
    struct Position {
        Uuid topic_id;
        Offset next{0};
        std::int64_t unreadable = 0;          // records
        std::optional<WallTime> begins = {};  // empty if retention has removed the first event
        std::set<std::string> pairs = {};
        std::optional<audit::Event> last_gap = {};
    };
    void note_coverage(Position& position, Offset offset, const audit::Event& event);
    // Says why the log may lack events of the period that is shown. Empty if nothing suggests that.
    [[nodiscard]] std::string past_gap(const Position& position) const;
    [[nodiscard]] runtime::Task<Status> read_on(
        const std::string& name, client::ClusterClient& cluster, Duration timeout
    );
    void add(const std::string& cluster, Offset offset, audit::Event event);

    Filter filter_;
    std::map<std::tuple<WallTime, std::string, Offset>, audit::Event> events_;
    std::set<std::pair<std::string, std::string>> ids_;  // of `events_`, with their clusters
    std::map<std::string, Position> positions_;
    std::map<std::string, std::string> gaps_;
    std::map<std::string, WallTime> first_in_sync_;  // by pair
    bool is_truncated_ = false;
};

}  // namespace sealane::topology
