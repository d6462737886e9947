#pragma once
// What pages show: rows by list ("clusters", "links", ...) and name. Each knows when it
// changed last, so that a page that watches hears of that alone, and since when its verdict holds.

#include "common/base/time.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

#include <cstdint>
#include <deque>
#include <map>
#include <string>

namespace sealane::topology {

class ConsoleBoard {
 public:
    // The row is {"name", "verdict", "cause", "next", ...}. Another verdict than before is an
    // event.
    void put(const std::string& list, boost::json::object row, WallTime now);
    // Something there is only one of.
    void set(const std::string& name, boost::json::value value);

    [[nodiscard]] std::uint64_t version() const { return version_; }
    // What is newer than `version`; 0: everything.
    [[nodiscard]] boost::json::object changes_since(std::uint64_t version) const;
    // Null: there is no such row.
    [[nodiscard]] const boost::json::object* row(const std::string& list, const std::string& name)
        const;
    // The last events of one row, the newest first.
    [[nodiscard]] boost::json::array events_of(const std::string& list, const std::string& name)
        const;

 private:
    struct Row {
        std::uint64_t version = 0;
        boost::json::object told;
        std::deque<boost::json::object> events;  // the newest last
    };
    struct Single {
        std::uint64_t version = 0;
        boost::json::value told;
    };
    void note_event(const std::string& list, Row& row, const boost::json::object& before);

    std::uint64_t version_ = 0;
    std::map<std::string, std::map<std::string, Row>> lists_{
        {"clusters", {}}, {"links", {}}, {"pairs", {}}, {"drills", {}}, {"backups", {}}
    };
    std::map<std::string, Single> singles_;
    std::deque<Single> events_;  // of all rows, the newest last
};

}  // namespace sealane::topology
