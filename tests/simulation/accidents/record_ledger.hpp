#pragma once
// RecordLedger: every record that clients wrote, and what the cluster owes for it. A committed
// record is served, unless retention, compaction or a user deleted it. After an accident to several
// replicas it may be set aside instead, and it may be missing only if no disk held it any more.

#include "common/kafka/records/record.hpp"
#include "tests/checker/report.hpp"
#include "tests/simulation/scenario/transaction_ledger.hpp"

namespace sealane::simulation {

// Records are numbered in the order in which they were sent. Each key has one writer, which sends
// one record at a time, so the numbers of a key's records are in log order.
using RecordNumber = std::size_t;
using RecordNumbers = std::set<RecordNumber>;

// The number is in a header, because a tombstone has no value.
void set_record_number(kafka::Record& record, RecordNumber number);
[[nodiscard]] std::optional<RecordNumber> record_number(const kafka::Record& record);

struct SentRecord {
    std::string topic;
    std::string key;
    bool is_tombstone = false;
    Instant sent_at;
    std::size_t transaction = 0;
};

struct DeletionRules {
    std::optional<Duration> retention;
    std::optional<Duration> delete_retention;  // set if the topic is compacted
    Offset trimmed_to{0};  // the highest offset that DeleteRecords was sent with
};

// What one replica served to a read_committed consumer, from its log start to its end.
struct ServedLog {
    std::string topic;
    std::string host;
    Instant read_at;
    std::map<Offset, RecordNumber> records;
};

class RecordLedger {
 public:
    explicit RecordLedger(checker::Report& report) : report_(report) {}

    [[nodiscard]] DeletionRules& rules(const std::string& topic) { return rules_[topic]; }
    // A write outside a transaction counts as a transaction of one record.
    [[nodiscard]] std::size_t begin_transaction();
    void set_outcome(std::size_t transaction, TransactionOutcome outcome);
    [[nodiscard]] RecordNumber add(SentRecord record);
    void acknowledge(RecordNumber number, Offset offset);
    // A read_committed consumer got the record, so its whole transaction must be committed.
    void note_read(RecordNumber number, const std::string& reader);

    // The topic's records that are committed now may be set aside, except for `still_served`.
    void allow_setting_aside(const std::string& topic, const RecordNumbers& still_served);
    // Of the records that may be set aside, the accident destroyed those that are not `on_disks`.
    void forget_destroyed(const RecordNumbers& on_disks);

    // No write may be in flight. `on_disks` only tells hidden records from destroyed ones.
    void check(const ServedLog& log, const RecordNumbers& set_aside, const RecordNumbers& on_disks);
    [[nodiscard]] std::int64_t committed() const;

 private:
    enum class Obligation { kServe, kServeOrSetAside, kNone };
    struct Entry {
        SentRecord record;
        Offset offset = kNoOffset;  // as acknowledged
        Obligation obligation = Obligation::kServe;
    };
    [[nodiscard]] bool is_committed(const Entry& entry) const;
    [[nodiscard]] bool is_served(RecordNumber number, const ServedLog& log) const;
    [[nodiscard]] bool may_be_deleted(RecordNumber number, Instant now);
    void check_deleted_keys(const ServedLog& log);
    [[nodiscard]] std::string describe(RecordNumber number) const;

    checker::Report& report_;
    std::map<std::string, DeletionRules> rules_;
    std::vector<TransactionOutcome> outcomes_;
    std::vector<Entry> entries_;
};

}  // namespace sealane::simulation
