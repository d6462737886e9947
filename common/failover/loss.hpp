#pragma once
// What the failover of a synchronous pair loses. Every fact comes from a running cluster or from
// the operator, and a missing fact never counts in favour of "nothing".

#include "common/kafka/messages/pair_witness.hpp"

#include <optional>
#include <string>

namespace sealane::failover {

// One cluster's record of whether the standby has everything that was acknowledged.
struct SyncStatement {
    bool in_sync = false;
    std::string reason = {};  // why it is not
};

struct LossFacts {
    // The record that the primary must change before it continues alone: the witness's, or without
    // a witness the standby's. Empty if it cannot be read.
    std::optional<SyncStatement> record = std::nullopt;
    bool is_witnessed = false;
    std::optional<SyncStatement> primary = std::nullopt;  // empty if the primary is silent
    bool was_waived = false;
    kafka::SyncCoverage coverage = {};
    // The protected records that only the old primary has, once a rejoin has compared the logs.
    std::optional<std::int64_t> missing_records = std::nullopt;
};

struct LossVerdict {
    enum class Kind : std::uint8_t {
        kUnknown,
        kNone,          // in the synchronous topics
        kUnreplicated,  // the standby is out of sync, so its lag is lost
        kCounted,
    };
    Kind kind = Kind::kUnknown;
    std::string reason = {};  // empty for kNone
    // The standby has confirmed all of the pair's coordinator logs, so groups and transactions can
    // continue. The kind may still be kUnknown.
    bool in_sync = false;
    // Only the standby vouches for kNone, and it cannot know of a later waiver.
    bool unless_waived = false;
    kafka::SyncCoverage coverage = {};

    [[nodiscard]] bool is_none() const { return kind == Kind::kNone; }
    // Continues "nothing is lost": " (3 topics)", or " in the synchronous topics (1 of 3)".
    [[nodiscard]] std::string scope_text() const;
};

[[nodiscard]] LossVerdict judge_loss(const LossFacts& facts);
// The facts of a failover that has happened, as the new primary has stored them.
[[nodiscard]] LossFacts facts_of(const kafka::Takeover& takeover);

}  // namespace sealane::failover
