#include "broker/app/metadata_loss.hpp"

#include "broker/api/controller_channel.hpp"
#include "broker/metadata/cleanup_pause.hpp"
#include "broker/metadata/controller_history.hpp"
#include "broker/metadata/metadata_batch.hpp"
#include "broker/metadata/topic_decisions.hpp"
#include "common/base/text.hpp"
#include "common/kafka/messages/configs.hpp"

#include <algorithm>

namespace sealane::broker {

using runtime::Task;

namespace {

// This file in a set-aside metadata log says that the cluster has paused its cleanup for it.
constexpr const char* kLossReportedFile = "/reported";
constexpr Duration kLossReportInterval = 1s;
// This file in the data directory keeps the logs suspect across a restart.
constexpr std::string_view kSuspectLogsFile = "suspect-leader-epochs";

bool has_set_aside(const SetAsideStore& store, const std::string& name) {
    return std::ranges::count(store.entries(), name, &SetAsideStore::Entry::name) > 0;
}

}  // namespace

bool snapshot_lacks_committed(
    const std::vector<BufferSlice>& snapshot,
    const std::vector<BufferSlice>& own,
    quorum::SnapshotId end
) {
    const auto later = image_of_batches(snapshot);
    const auto known = image_of_batches(own);
    // The leader's snapshot repairs metadata that cannot be read, but one that cannot be read
    // itself proves nothing.
    return known && (!later || lacks_committed_metadata(*later, *known, end.epoch, end.end));
}

void MetadataLoss::record_epoch() {
    const bool is_alone = services_.quorum.voters().size() == 1 &&
                          services_.config.cluster.has(NodeRole::kBroker) &&
                          services_.metadata.image()->brokers().size() < 2;
    if (is_alone) return;
    services_.tasks.spawn([this]() -> Task<void> {
        (void)co_await services_.metadata.change([this](const Image& image) -> Result<Records> {
            return note_controller_epoch(
                image,
                services_.metadata.active_epoch(),
                services_.quorum.epoch_start(),
                services_.world.random_uuid()
            );
        });
    });
}

// The quorum sets its log aside without this broker's store.
Task<PartitionTable::History> MetadataLoss::examine() {
    using enum PartitionTable::History;
    auto& files = services_.world.files();
    auto history = services_.partitions.history();
    const auto entries = co_await files.list(services_.config.log_dir);
    if (!entries) co_return kReplaced;  // the logs are compared, because a loss cannot be ruled out
    for (const auto& entry : *entries) {
        if (entry.name == kSuspectLogsFile) history = std::max(history, kReplaced);
        if (!entry.name.starts_with(quorum::kMetadataLogTopic)) continue;
        const auto kind = set_aside_kind(entry.name);
        if (!has_set_aside(store(), entry.name)) {
            co_await store().load(entry.name);
            if (kind == SetAsideKind::kDiverged) history = std::max(history, kRecovered);
        }
        if (kind != SetAsideKind::kLost) continue;
        const std::string mark = store().path(entry.name) + kLossReportedFile;
        if (co_await files.open(mark, runtime::OpenMode::kRead)) continue;
        history = kLost;
        ++unreported_;
        services_.tasks.spawn([this, name = entry.name] { return report(name); });
    }
    if (history >= kReplaced) services_.tasks.spawn([this] { return remember_suspect_logs(); });
    co_return history;
}

Task<void> MetadataLoss::remember_suspect_logs() {
    auto& files = services_.world.files();
    const PartitionTable& table = services_.partitions;
    const std::string path = concat(services_.config.log_dir, "/", kSuspectLogsFile);
    const auto is_suspect = [](const auto& entry) {
        return entry.second->history().has_suspect_epochs();
    };
    for (bool is_saved = false;;) {
        if (!is_saved)
            is_saved =
                (co_await runtime::write_file_atomically(files, path, BufferSlice())).has_value();
        if (!co_await services_.tasks.sleep(kLossReportInterval)) co_return;
        if (table.history() == PartitionTable::History::kContinued &&
            std::ranges::none_of(table.all(), is_suspect))
            break;
    }
    // If the file stays, the next start only compares the logs again.
    (void)co_await files.remove(path);
}

// A controller of version 0.2 refuses the setting. This broker then pauses alone, for as long as it
// keeps the directory.
Task<void> MetadataLoss::report(std::string name) {
    for (bool is_set = false; has_set_aside(store(), name);) {
        if (!is_set) is_set = (co_await pause_cluster()).has_value();
        if (!co_await services_.tasks.sleep(kLossReportInterval)) co_return;
        const bool is_current = services_.is_in_touch() &&
                                services_.metadata.applied() >= services_.quorum.high_watermark();
        if (is_set && is_current) break;
    }
    // Without the mark, the next start only pauses the cleanup again.
    (void)co_await runtime::write_file_atomically(
        services_.world.files(), store().path(name) + kLossReportedFile, BufferSlice()
    );
    --unreported_;
}

Task<Status> MetadataLoss::pause_cluster() {
    kafka::IncrementalAlterConfigsRequest request;
    request.resources.push_back(
        {kBrokerResource, "", {{.name = std::string(kCleanupPausedSetting), .value = "true"}}}
    );
    const Instant deadline = services_.world.now() + kLossReportInterval;
    SEALANE_CO_TRY(
        const auto response, co_await services_.controller.send(std::move(request), deadline)
    );
    if (response.responses.empty()) co_return fail(ErrorCode::kMalformed);
    if (const ErrorCode code = response.responses.front().error_code; code != ErrorCode::kNone)
        co_return fail(code);
    services_.world.log("broker").warning(
        "retention and compaction are paused, because the cluster has lost metadata; run sealane "
        "status"
    );
    co_return Status{};
}

bool MetadataLoss::pauses_cleanup() const {
    return unreported_ > 0 || is_cleanup_paused(*services_.metadata.image());
}

// The partitions take their settings from an image before it is published.
bool MetadataLoss::pauses_cleanup_of(const Partition& partition) const {
    return !is_internal_topic(partition.id().topic) && pauses_cleanup_of_user_topics();
}

bool MetadataLoss::pauses_cleanup_of_user_topics() const {
    // A broker that is cut off may have missed a longer retention or another cleanup policy.
    return !services_.is_in_touch() || pauses_cleanup() ||
           is_cleanup_paused(*services_.partitions.image());
}

}  // namespace sealane::broker
