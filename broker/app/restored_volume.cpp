#include "broker/app/restored_volume.hpp"

#include "common/base/text.hpp"

namespace sealane::broker {

runtime::Task<void> note_restored_volume(
    PartitionTable& table, std::shared_ptr<const Image> image
) {
    const BrokerState* self = image->broker(table.context().self);
    LogDirectory& directory = table.directory();
    if (self == nullptr || !(self->is_restored || directory.lacked_checkpoints())) co_return;
    std::vector<TopicPartition> unreplicated;
    for (const auto& [name, topic] : image->topics()) {
        for (std::size_t i = 0; i < topic->partitions.size(); ++i) {
            if (topic->partitions[i].replicas != std::vector{self->id}) continue;
            const TopicPartition id{name, PartitionId(static_cast<std::int32_t>(i))};
            const bool is_there =
                table.store().holder_of(id) != nullptr || table.store().awaited() != nullptr;
            if (self->is_restored || !is_there) unreplicated.push_back(id);
        }
    }
    if (unreplicated.empty()) co_return;
    const std::string loss = concat(
        self->is_restored
            ? "the data directory is an old copy, so later records are lost in every partition "
              "whose only replica is here ("
            : "the data directory has lost its checkpoint files, and all records of partitions "
              "whose only replica was here (",
        unreplicated.size(),
        ", such as ",
        unreplicated.front().to_string(),
        ")"
    );
    const Status noted = co_await directory.set_aside_store().note_loss(unreplicated.front(), loss);
    if (!noted) table.context().world.log("broker").error(loss, {{"error", noted.error()}});
}

}  // namespace sealane::broker
