#pragma once
// Where a partition's bytes are in the store, and which objects may go. A core.
//
//   CLUSTER/TOPIC-ID/PARTITION/ID.catalogue
//   CLUSTER/TOPIC-ID/PARTITION/ID.log.N      a segment's batches
//   CLUSTER/TOPIC-ID/PARTITION/ID.index.N    its other files, and then its table of contents
//
// The last two are streams: their bytes are cut into envelopes of equal size, and those are joined
// into objects of equal size. So the place of a byte follows from arithmetic.

#include "broker/tier/catalogue.hpp"

#include <map>
#include <set>
#include <span>

namespace sealane::broker {

// A download is rounded to whole envelopes.
inline constexpr std::uint64_t kEnvelopeContent = 64U << 10U;
inline constexpr std::uint64_t kEnvelopesInObject = 128;
[[nodiscard]] constexpr std::uint64_t envelopes_for(std::uint64_t bytes) {
    return (bytes + kEnvelopeContent - 1) / kEnvelopeContent;
}

struct TierFolder {
    TierFolder(std::string_view cluster_id, const Uuid& topic, PartitionId number);
    [[nodiscard]] static std::string prefix_of_topic(
        std::string_view cluster_id, const Uuid& topic
    );
    [[nodiscard]] std::string key_of(const TierObjectId& id, std::string_view kind) const;

    std::string prefix;
    Uuid topic_id;
    PartitionId partition;
};
inline constexpr std::string_view kCatalogueKind = "catalogue";

struct TierStream {
    std::string key;  // without the number of the object
    std::uint64_t size = 0;

    [[nodiscard]] static TierStream of_batches(
        const TierFolder& folder, const TieredSegment& segment
    );
    [[nodiscard]] static TierStream of_indexes(
        const TierFolder& folder, const TieredSegment& segment
    );
    [[nodiscard]] std::string object_key(std::uint64_t envelope) const;
    // An envelope opens only at its place.
    [[nodiscard]] std::string place_of(std::uint64_t envelope) const;
};

// Empty for a key that the tier has not written.
[[nodiscard]] std::optional<TierObjectId> id_in_key(std::string_view key);

// Compares the listing of a partition's objects with its segments. It keeps one sum for each
// segment.
class ObjectTally {
 public:
    ObjectTally(std::span<const TieredSegment> segments, std::uint64_t envelope_overhead);
    void add(std::string_view key, std::uint64_t size);
    [[nodiscard]] bool is_complete(const TieredSegment& segment) const;
    [[nodiscard]] bool is_absent(const TieredSegment& segment) const {
        return sums_.at(segment.id).listed == 0;
    }

 private:
    struct Sum {
        std::uint64_t wanted = 0;
        std::uint64_t listed = 0;
    };
    std::map<TierObjectId, Sum> sums_;
};

// Decides which objects of a partition are no longer needed.
class SweepPlan {
 public:
    // Objects stay unless they were created in [current.since_ms, cutoff).
    SweepPlan(const TierCommit& current, WallTime cutoff);
    void keep(const TierObjectId& id) { kept_.insert(id); }
    void keep(const Catalogue& catalogue);
    [[nodiscard]] bool may_delete(std::string_view key) const;
    // The catalogue that was current at the cutoff, if that is another one. It stays, and so must
    // its segments.
    [[nodiscard]] std::optional<TierObjectId> catalogue_at_cutoff(std::span<const std::string> keys
    ) const;

 private:
    TierCommit current_;
    WallTime cutoff_;
    std::set<TierObjectId> kept_;
};

}  // namespace sealane::broker
