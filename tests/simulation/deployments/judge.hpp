#pragma once
// Compares what producers were told with what consumers read. It does no I/O, and knows nothing of
// offsets, origins or links.

#include "tests/checker/violation.hpp"
#include "tests/simulation/deployments/layout.hpp"

#include <algorithm>
#include <limits>
#include <optional>
#include <set>
#include <utility>

namespace sealane::simulation::deployments {

using Violations = std::vector<checker::Violation>;
// A record's place in the Ledger. Consumers find it by the record's timestamp, which is unique and
// which no record rule changes.
using RecordId = std::size_t;
using Fields = std::map<std::string, std::string>;  // of a decoded value

struct SeenRecord {
    RecordId id = 0;
    std::string key;
    std::optional<Fields> value;
    bool has_private_header = false;  // which a mask removes

    [[nodiscard]] std::string text() const;
    friend bool operator==(const SeenRecord&, const SeenRecord&) = default;
};

struct SentRecord {
    enum class Fate : std::uint8_t {
        kUnacknowledged,
        kStored,
        kExpired,    // the site has deleted it, and its log continues
        kDestroyed,  // the site may have lost it with a disk, a topic or an asynchronous primary
    };
    SeenRecord content;
    std::string site;
    Fate fate = Fate::kUnacknowledged;
    std::int32_t partition = -1;
    std::int64_t acknowledged_ms = 0;
    std::int64_t timestamp_ms = 0;
    bool is_aborted = false;  // its transaction is never committed

    [[nodiscard]] std::string text() const;
};
using Ledger = std::vector<SentRecord>;

// A topic from its beginning, by partition.
using TopicContent = std::vector<std::vector<SeenRecord>>;
[[nodiscard]] std::set<RecordId> ids_in(const TopicContent& content);

// What the product has admitted about one place. Nothing else excuses it.
struct Admissions {
    struct Loss {
        std::int64_t least = 0;
        std::int64_t most = 0;
    };
    std::map<std::string, Loss> losses;  // by site
    bool has_uncounted_loss = false;     // of a cluster that was replaced
    bool splits_keys = false;
};

class Judge {
 public:
    // `contents` has the places that could be read, no later than `now_ms`.
    Judge(
        const Layout& layout,
        const Ledger& ledger,
        std::map<std::string, TopicContent> contents,
        std::int64_t now_ms
    );

    [[nodiscard]] bool could_read(const Place& place) const { return ids_.contains(place.name); }
    [[nodiscard]] const std::set<RecordId>& ids_at(const Place& place) const {
        return ids_.at(place.name);
    }
    // Whether the place has the record, has one that replaces it in a compacted topic, or must not
    // have it.
    [[nodiscard]] bool covers(const Place& place, const SentRecord& record) const;

    // What holds at every moment: each record is as the rules leave it, single, and in its key's
    // order.
    [[nodiscard]] Violations check_log(const Place& place) const;
    // The place has every record that was acknowledged before that time.
    [[nodiscard]] Violations check_complete(
        const Place& place,
        const Admissions& admitted,
        std::int64_t until_ms = std::numeric_limits<std::int64_t>::max()
    ) const;
    // The topic has its declared partitions, and a compacted one yields one table.
    [[nodiscard]] Violations check_placement(const Place& place, const Admissions& admitted) const;
    // Each record is in the same partition at both places.
    [[nodiscard]] Violations check_placed_alike(const Place& one, const Place& other) const;

 private:
    [[nodiscard]] bool is_deliverable(const Place& place, const SentRecord& record) const;

    const Layout& layout_;
    const Ledger& ledger_;
    std::map<std::string, TopicContent> contents_;
    std::int64_t now_ms_;
    std::map<std::string, std::set<RecordId>> ids_;
    std::set<RecordId> anywhere_;
};

// What a consumer group with auto.offset.reset=latest has read, and what it is owed. As in Kafka,
// it is owed the records of a site's partition only after it has committed one of them.
class GroupHistory {
 public:
    void add(RecordId id) {
        if (!read_.insert(id).second) reread_.insert(id);
        unsettled_.insert(id);
    }
    // The group's cluster has lost its recent commits.
    void forget_unsettled() { unsettled_.clear(); }
    // The records that the group has read again since the last call.
    std::set<RecordId> take_reread() { return std::exchange(reread_, {}); }
    [[nodiscard]] bool has_read(const std::set<RecordId>& ids) const {
        return std::ranges::includes(read_, ids);
    }
    // All that the group has read is committed, and links have had time to replicate the commits.
    void note_commits(const Ledger& ledger);
    [[nodiscard]] bool is_empty() const { return read_.empty(); }
    // Those of `available` that the group is owed, and has not read.
    [[nodiscard]] std::vector<RecordId> unread(
        const Ledger& ledger, const std::set<RecordId>& available
    ) const;

 private:
    std::set<RecordId> read_;
    std::set<RecordId> reread_;
    std::set<RecordId> unsettled_;  // read since the last note_commits()
    std::map<std::pair<std::string, std::int32_t>, RecordId> owed_after_;  // by site and partition
};

}  // namespace sealane::simulation::deployments
