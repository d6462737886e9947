#pragma once
// IdsInUse: collects what looks like schema IDs in the records of a link's source, and finds out
// what they mean there. It keeps a bounded number for each topic.

#include "common/client/cluster_client.hpp"
#include "common/schemas/registry.hpp"
#include "common/schemas/schema_ids.hpp"

#include <set>

namespace sealane::schemas {

// Returns the topic in which a registry stores its schemas at this cluster, or an empty name.
[[nodiscard]] std::string registry_topic_in(const client::MetadataCache& metadata);

class IdsInUse {
 public:
    [[nodiscard]] Status add(const TopicPartition& partition, const kafka::RecordBatch& batch);

    enum class Sample : std::uint8_t { kNewest, kOldestAndNewest, kNewestOfAllPartitions };
    // Reads a few records from up to four partitions of each topic, or from all. A later call
    // continues with other partitions and newer records, and forgets the IDs of records that are
    // gone. After an error or at the deadline, the sample is incomplete.
    [[nodiscard]] runtime::Task<Status> sample(
        client::ClusterClient& cluster, std::set<std::string> topics, Sample which, Instant deadline
    );

    // Returns the meanings of the IDs that `is_wanted` accepts, and forgets the bytes that are no
    // IDs. `registry` is the source's, and null if the source declares none.
    [[nodiscard]] runtime::Task<std::vector<IdMeaning>> resolve(
        Registry* registry, std::function<bool(const UsedId&)> is_wanted = nullptr
    );
    // Returns the IDs that a copy of the source's registry lacks. Without the source, it takes a
    // prefix for an ID if the copy has the topic's subject, or a slightly smaller ID.
    [[nodiscard]] runtime::Task<Result<std::vector<UsedId>>> missing_from(Registry& copy) const;
    [[nodiscard]] bool contains(const UsedId& id) const;
    // A sample in progress ends after its current request.
    void stop() { is_stopped_ = true; }

 private:
    struct Sighting {
        PartitionId partition;
        IdUse use;  // the latest one that was read
    };
    using Part = std::pair<std::string, bool>;  // a topic, and whether it is its keys
    struct PartIds {
        std::map<WireId, Sighting> ids;
        bool is_incomplete = false;  // it had no room for some
    };
    using Offsets = std::map<TopicPartition, Offset>;

    void add_part(const TopicPartition& partition, const IdUses& found);
    void forget_expired(const std::set<std::string>& topics, const Offsets& starts);
    [[nodiscard]] runtime::Task<Status> read_from(
        client::ClusterClient& cluster, TopicPartition partition, Offset from, Offset end
    );
    [[nodiscard]] runtime::Task<std::vector<IdMeaning>> resolve_part(
        Registry* registry, Part part, const std::function<bool(const UsedId&)>& is_wanted
    );

    std::map<Part, PartIds> parts_;
    struct Sampled {
        Offset end = kNoOffset;
        std::int64_t round = 0;
    };
    std::map<TopicPartition, Sampled> sampled_;
    std::int64_t round_ = 0;
    bool is_stopped_ = false;
};

}  // namespace sealane::schemas
