#pragma once
// What the primary and its standby must hold, as it follows from what the operator did. Pure.
//
// Each fact is a number, and the model keeps the values that it may have. A change that the primary
// confirmed leaves one value. Replication is asynchronous, so after a failover a fact may have any
// value that it had since the last quiet moment. At the next quiet moment both clusters must agree
// on one of them, and that value holds from then on.

#include "tests/checker/report.hpp"

#include <compare>
#include <map>
#include <set>
#include <string>

namespace sealane::simulation {

// A fact is 0 while the thing does not exist.
struct Fact {
    enum class Kind : std::uint8_t {
        kPartitions,
        kSetting,      // a number; 1 for cleanup.policy=compact
        kAcl,          // 1: the principal may read the topic
        kGroupOffset,  // of partition 0, plus 1
    };
    std::string topic;
    Kind kind = Kind::kPartitions;
    std::string name = {};  // of the setting, principal or group
    friend auto operator<=>(const Fact&, const Fact&) = default;
};
using Facts = std::map<Fact, std::int64_t>;

class ReferenceModel {
 public:
    // A request is about to be sent. It may take effect even if it fails.
    void may_change(const Fact& fact, std::int64_t value);
    // The primary has confirmed it.
    void change(const Fact& fact, std::int64_t value);
    // The primary has the topic.
    void topic_exists(const std::string& topic);
    void may_delete(const std::string& topic);
    void deleted(const std::string& topic);
    void failed_over(const std::string& team);
    // A rejoin may give the primary the topics and partitions that only the old primary had.
    void rejoined(const std::string& team);

    [[nodiscard]] std::set<std::int64_t> possible(const Fact& fact) const;
    // Reports wrong-topic, wrong-setting, wrong-acl and wrong-offset.
    void judge(
        const std::string& team, const Facts& primary, const Facts& standby, checker::Report& report
    ) const;
    // A quiet moment, at which judge() has found nothing.
    void settle(const std::string& team, const Facts& primary, const Facts& standby);

 private:
    struct Values {
        std::set<std::int64_t> possible{0};
        std::set<std::int64_t> since_quiet{0};
        std::set<std::int64_t> left_behind;  // at the old primary, until it rejoins
    };
    [[nodiscard]] bool allows(const Fact& fact, std::int64_t value) const;

    std::map<Fact, Values> facts_;
};

}  // namespace sealane::simulation
