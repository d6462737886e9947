#pragma once
// The topic of a coordinator (__consumer_offsets, __transaction_state, or a log of a pair) over
// this broker's metadata and partitions. A pair's log is led only while this cluster may write it,
// and broker/pair creates it.

#include "broker/api/services.hpp"
#include "broker/coordinator/coordinator_log.hpp"

namespace sealane::broker {

// Where a key is coordinated, as far as this broker knows.
struct CoordinatorPlace {
    TopicPartition partition;
    BrokerId leader = kNoBroker;
    LeaderEpoch epoch = kNoLeaderEpoch;
};
// Returns no leader if the topic does not exist.
[[nodiscard]] CoordinatorPlace coordinator_place(
    const Image& image, std::string_view topic, std::string_view key
);

class InternalTopic final : public CoordinatorTopic {
 public:
    // `services` and `pair` must outlive this. `pair` is null for the cluster's own topics.
    InternalTopic(Services& services, std::string_view name, const PairConfig* pair)
        : services_(services), name_(name), pair_(pair) {}
    [[nodiscard]] const std::string& name() const { return name_; }
    // False for a pair's log that is missing, or that this cluster is not the primary of.
    [[nodiscard]] bool is_open() const;

    [[nodiscard]] std::optional<PairTakeover> takeover() const override;
    [[nodiscard]] runtime::Task<Result<std::int32_t>> ensure(std::int32_t partitions) override;
    [[nodiscard]] std::int32_t partition_count() const override;
    [[nodiscard]] Leaderships led() const override;
    [[nodiscard]] std::optional<Leadership> leadership(PartitionId partition) const override;
    [[nodiscard]] runtime::Event& changed() override { return services_.metadata.changed(); }
    [[nodiscard]] bool is_in_touch() const override { return services_.is_in_touch(); }
    [[nodiscard]] runtime::Task<void> wait_for_controller() override {
        return services_.wait_for_controller();
    }
    [[nodiscard]] Result<std::unique_ptr<CoordinatorLog>> open(
        PartitionId partition, Leadership leadership
    ) override;
    [[nodiscard]] std::optional<Uuid> topic_id(const std::string& topic) const override;

 private:
    Services& services_;
    std::string name_;
    const PairConfig* pair_;
};

}  // namespace sealane::broker
