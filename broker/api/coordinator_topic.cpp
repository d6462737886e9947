#include "broker/api/coordinator_topic.hpp"

#include "broker/api/topic_creation.hpp"
#include "broker/coordinator/key_partition.hpp"
#include "common/config/pair_logs.hpp"

namespace sealane::broker {
namespace {

using runtime::Task;

// A partition in one leadership. A reign is what Partition calls it when this node never stopped
// leading in between; the epoch ends with every election.
class LedPartition final : public CoordinatorLog {
 public:
    LedPartition(PartitionPtr partition, bool is_fenced, std::function<bool()> may_write)
        : partition_(std::move(partition)),
          may_write_(std::move(may_write)),
          reign_(partition_->reign()),
          epoch_(partition_->leader_epoch()),
          was_fenced_(is_fenced) {}

    Task<Result<Offset>> append(BufferSlice batch, AppendOrigin origin) override {
        SEALANE_CO_CHECK(check());
        SEALANE_CO_CHECK(partition_->check_min_isr());
        SEALANE_CO_CHECK(partition_->check_standby(Commit::kTransaction));
        SEALANE_CO_TRY(
            const AppendOutcome outcome, co_await partition_->append(std::move(batch), origin)
        );
        SEALANE_CO_CHECK(check());
        co_return outcome.last_offset + 1;
    }
    Task<Status> wait_durable(Offset end, Instant deadline) override {
        SEALANE_CO_CHECK(co_await partition_->wait_visible(end, deadline, reign_, commit()));
        co_return check();
    }
    Task<Result<BufferSlice>> read(Offset from, std::size_t max_bytes) override {
        SEALANE_CO_CHECK(check());
        SEALANE_CO_TRY(
            const ReadResult result,
            co_await partition_->read(from, max_bytes, true, Partition::UpTo::kLogEnd)
        );
        SEALANE_CO_CHECK(check());
        co_return result.records.joined();
    }
    Offset start_offset() const override { return partition_->log_start(); }
    Offset end_offset() const override { return partition_->log_end(); }
    Offset durable_offset() const override {
        return check() ? partition_->acknowledged_end(commit()) : Offset(0);
    }

 private:
    // A coordinator that was loaded under a fence has no clients, and only ends what was open.
    [[nodiscard]] Commit commit() const {
        return was_fenced_ ? partition_->standby().commit_of_clean_up() : Commit::kTransaction;
    }
    [[nodiscard]] Status check() const {
        const bool same = partition_->leads() && partition_->reign() == reign_ &&
                          partition_->leader_epoch() == epoch_ && may_write_();
        if (same) return {};
        return fail(
            ErrorCode::kNotLeaderOrFollower,
            partition_->id().to_string() + " is not led in epoch " + std::to_string(epoch_.value)
        );
    }

    PartitionPtr partition_;
    // A fence ends a pair's coordinator but not the partition's leadership. Nothing waits between
    // this check and the append, so whoever asks for the end of the fenced log sees the append.
    std::function<bool()> may_write_;
    std::uint64_t reign_;
    LeaderEpoch epoch_;
    bool was_fenced_;
};

}  // namespace

CoordinatorPlace coordinator_place(
    const Image& image, std::string_view topic, std::string_view key
) {
    const auto known = image.topic(topic);
    if (known == nullptr) return {};
    const PartitionId index =
        partition_of_key(key, static_cast<std::int32_t>(known->partitions.size()));
    const PartitionState& state = known->partitions[static_cast<std::size_t>(index.value)];
    return {{known->name, index}, state.leader, state.leader_epoch};
}

bool InternalTopic::is_open() const {
    return pair_ == nullptr ||
           (partition_count() > 0 && services_.pair_log_mode(name_) == PairLogMode::kOpen);
}

std::optional<PairTakeover> InternalTopic::takeover() const {
    if (pair_ == nullptr) return std::nullopt;
    return services_.pair_takeover(*pair_, name_);
}

Task<Result<std::int32_t>> InternalTopic::ensure(std::int32_t partitions) {
    if (partition_count() == 0) {
        if (pair_ != nullptr)
            co_return fail(ErrorCode::kCoordinatorNotAvailable, name_ + " is not created yet");
        NewTopic topic;  // the controller knows the rest
        topic.name = name_;
        topic.partitions = partitions;
        SEALANE_CO_CHECK(co_await ensure_topic(services_, std::move(topic)));
    }
    co_return partition_count();
}

std::int32_t InternalTopic::partition_count() const {
    const auto image = services_.metadata.image();
    if (image == nullptr) return 0;
    const auto topic = image->topic(name_);
    return topic == nullptr ? 0 : static_cast<std::int32_t>(topic->partitions.size());
}

CoordinatorTopic::Leaderships InternalTopic::led() const {
    Leaderships all;
    for (std::int32_t i = 0; i < partition_count(); ++i) {
        const PartitionId partition(i);
        if (const auto mine = leadership(partition)) all.emplace(partition, *mine);
    }
    return all;
}

std::optional<Leadership> InternalTopic::leadership(PartitionId partition) const {
    const auto image = services_.metadata.image();
    if (image == nullptr) return std::nullopt;
    const auto topic = image->topic(name_);
    const auto index = static_cast<std::size_t>(partition.value);
    if (topic == nullptr || index >= topic->partitions.size()) return std::nullopt;
    const PartitionState& state = topic->partitions[index];
    if (state.leader != services_.config.node_id) return std::nullopt;
    const PairLogMode mode = pair_ == nullptr ? PairLogMode::kOpen : services_.pair_log_mode(name_);
    const bool drains =
        mode == PairLogMode::kDraining && name_.ends_with(config::kPairTransactionsSuffix);
    if (mode != PairLogMode::kOpen && !drains) return std::nullopt;
    return Leadership{
        topic->id, state.leader_epoch, drains, pair_ == nullptr ? -1 : services_.far_turn(*pair_)
    };
}

Result<std::unique_ptr<CoordinatorLog>> InternalTopic::open(
    PartitionId partition, Leadership leadership
) {
    PartitionPtr found = services_.partitions.find(name_, partition);
    const bool led = found != nullptr && found->leads() &&
                     found->topic_id() == leadership.topic_id &&
                     found->leader_epoch() == leadership.epoch;
    if (!led)
        return fail(
            ErrorCode::kNotLeaderOrFollower,
            "its partition is not led here in epoch " + std::to_string(leadership.epoch.value)
        );
    return std::make_unique<LedPartition>(
        std::move(found),
        services_.is_fenced(name_),
        [this, partition, leadership] {
            return pair_ == nullptr || this->leadership(partition) == leadership;
        }
    );
}

std::optional<Uuid> InternalTopic::topic_id(const std::string& topic) const {
    const auto found = services_.metadata.image()->topic(topic);
    return found == nullptr ? std::nullopt : std::optional(found->id);
}

}  // namespace sealane::broker
