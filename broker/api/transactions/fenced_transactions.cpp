// Transactions in topics that another cluster takes over: it waits for their end, so that a planned
// move loses none that was committed. Whoever has one open gets a moment to end it, then it is
// aborted.

#include "broker/api/transactions/transaction_handlers.hpp"
#include "broker/metadata/settle_images.hpp"
#include "common/config/pair_logs.hpp"

#include <algorithm>

namespace sealane::broker {
namespace {

using runtime::Task;
using transactions::Transaction;

constexpr Duration kGrace = 1s;
// The family of the metadata in which broker/failover keeps them.
constexpr std::string_view kFences = "fence";

// A pair's transactions move with its log to the other cluster, but not to a far standby.
bool moves_with_pair(const TransactionServices& services) {
    return services.pair != nullptr &&
           services.broker.pair_log_mode(config::pair_transactions_log(services.pair->name)) !=
               PairLogMode::kOpen;
}

bool is_fenced(
    const TransactionServices& services, const Image& image, const Transaction& transaction
) {
    const Services& broker = services.broker;
    if (moves_with_pair(services)) return false;
    return std::ranges::any_of(transaction.partitions, [&](const TopicPartition& partition) {
        if (services.pair != nullptr) return broker.is_fenced(partition.topic);
        const Status may = broker.may_produce(image, partition.topic);
        return !may && may.error().code() == ErrorCode::kNotLeaderOrFollower;
    });
}

// False: some of this node's coordinators could not be asked.
Task<bool> abort_fenced(TransactionServices& services) {
    if (moves_with_pair(services)) co_return true;
    const auto all = co_await services.coordinator.list();
    if (!all) co_return false;
    const auto image = services.broker.metadata.image();
    bool done = true;
    for (const auto& [id, transaction] : *all) {
        if (transaction.status != transactions::TransactionStatus::kOngoing) continue;
        if (!is_fenced(services, *image, transaction)) continue;
        // As its owner that begins anew: whoever that is may go on afterwards.
        transactions::InitRequest anew;
        anew.id = id;
        anew.timeout_ms = transaction.timeout_ms;
        anew.expected = transaction.owner();
        const auto aborted = co_await services.coordinator.init(std::move(anew));
        done = done && aborted;
        if (!aborted) continue;
        services.log.info(
            "aborted a transaction in topics that another cluster takes over",
            {{"transactional_id", id}}
        );
    }
    co_return done;
}

}  // namespace

Task<void> end_fenced_transactions(TransactionServicesPtr services) {
    Services& broker = services->broker;
    return settle_images(
        broker.metadata,
        broker.tasks,
        Duration::zero(),
        [services](MetadataStore::ImagePtr image) -> Task<bool> {
            if (image->extensions(kFences).empty()) co_return true;
            if (!co_await services->broker.tasks.sleep(kGrace)) co_return false;
            co_return co_await abort_fenced(*services);
        }
    );
}

}  // namespace sealane::broker
