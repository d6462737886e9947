#pragma once
// RefusedBatches: keeps a producer's batch from overtaking one that the broker has refused. A core.
//
// A gap in the sequence numbers may be real, because the partition has forgotten the producer or
// has lost its records in a failover. Or an earlier batch was refused and will be sent again. If
// the later batch were stored then, librdkafka would report the earlier one as delivered. If it got
// OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka would bump its epoch and duplicate the unacknowledged
// batches of all partitions. So a gap counts as real only in front of the producer's oldest
// unacknowledged batch, and this class recognizes that batch:
//
// A  Batches in flight have rising sequences, and a retry begins with the oldest. So a batch is the
//    oldest if it does not follow the last refused one. Every refusal must be noted for that.
// B  Requests that are left over on an older connection say nothing about the current retry.
// C  After a retriable refusal, a leader awaits that batch however often later ones arrive. That
//    ends with its leadership, because another leader may store the batch.
// D  Without an entry, no batch is the oldest. So a restart, a new leader or an eviction costs the
//    producer one more retry, and never a record.

#include "broker/log/segment/digest_chain.hpp"
#include "common/base/ids.hpp"
#include "common/base/rng.hpp"

#include <map>
#include <optional>

namespace sealane::broker {

// Sequences wrap, so the later one is less than half of their range ahead.
[[nodiscard]] bool is_later_sequence(std::int32_t sequence, std::int32_t than);

struct BatchAttempt {
    DigestHash stream{};  // identifies the partition, the producer and its epoch
    std::int32_t sequence = 0;
    std::uint64_t connection = 0;  // later connections have higher numbers
};

class RefusedBatches {
 public:
    static constexpr std::size_t kMaxStreams = 4096;

    struct Leadership {
        Uuid topic_id;
        LeaderEpoch epoch;
        friend bool operator==(const Leadership&, const Leadership&) = default;
    };

    // `awaited_by` is the leadership for which rule C holds, if there is one.
    void on_refused(const BatchAttempt& batch, std::optional<Leadership> awaited_by);
    void on_stored(const BatchAttempt& batch) { streams_.erase(batch.stream); }

    [[nodiscard]] bool is_oldest(const BatchAttempt& batch, const Leadership& leadership) const;
    [[nodiscard]] std::size_t size() const { return streams_.size(); }

 private:
    struct Awaited {
        std::int32_t sequence = 0;
        Leadership by;
    };
    struct Stream {
        std::uint64_t connection = 0;
        std::int32_t last_refused = 0;
        std::optional<Awaited> awaited;

        [[nodiscard]] bool awaits_before(std::int32_t sequence, const Leadership& leadership) const;
    };

    void evict();

    std::map<DigestHash, Stream> streams_;
    std::uint64_t evicted_connection_ = 0;  // the newest one whose refusals may be forgotten
    Rng victims_{0};
};

}  // namespace sealane::broker
