#include "broker/failover/standby_restart.hpp"

#include "common/config/name_scope.hpp"
#include "common/kafka/codec/instantiate.hpp"

#include <algorithm>

namespace sealane::broker {

struct RestartCheck {
    static constexpr kafka::MessageSchema kSchema{
        "SealaneRestartCheck", kafka::MessageKind::kData, -1, {0, 0}, 0
    };
    BrokerEpoch checked = kNoBrokerEpoch;  // no registration up to this one began from a snapshot
    BrokerEpoch newest = kNoBrokerEpoch;
    std::int64_t marked_ms = 0;  // the primary's, when `newest` was first seen
    bool has_left_sync = false;  // since then
    static void fields(auto& io, auto& m) {
        io.field("Checked", m.checked, kafka::Since{0});
        io.field("Newest", m.newest, kafka::Since{0});
        io.field("MarkedMs", m.marked_ms, kafka::Since{0});
        io.field("HasLeftSync", m.has_left_sync, kafka::Since{0});
    }
    friend bool operator==(const RestartCheck&, const RestartCheck&) = default;
};

}  // namespace sealane::broker

template struct sealane::kafka::MessageCodec<sealane::broker::RestartCheck>;

namespace sealane::broker {
namespace {

constexpr std::int16_t kRestartCheckVersion = 0;
// The registrations that a snapshot brings back are fenced within this time.
constexpr std::int64_t kOutliveSnapshotMs = 10'000;

std::optional<RestartCheck> stored_restart_check(const Image& image, const std::string& link) {
    const auto& entries = image.extensions(kStandbyRestartFamily);
    const auto found = entries.find(link);
    if (found == entries.end()) return std::nullopt;
    return kafka::decode<RestartCheck>(found->second, kRestartCheckVersion)
        .value_or(RestartCheck{});
}

BrokerEpoch newest_registration(const Image& image) {
    BrokerEpoch newest = kNoBrokerEpoch;
    for (const auto& [id, broker] : image.brokers()) newest = std::max(newest, broker.epoch);
    return newest;
}

// Whether a checked broker runs, and each synchronous copy has one among its in-sync replicas.
bool has_checked_replicas(const Image& image, const std::string& link, const RestartCheck& check) {
    const auto is_checked = [&](BrokerId id) {
        const auto broker = image.brokers().find(id);
        return broker != image.brokers().end() && broker->second.epoch <= check.checked;
    };
    const bool runs = std::ranges::any_of(image.brokers(), [&](const auto& entry) {
        return !entry.second.fenced && is_checked(entry.first);
    });
    if (!runs) return false;
    const kafka::SyncState primary = stored_sync_state(image, kPrimarySyncFamily, link);
    for (const auto& [name, topic] : image.topics()) {
        if (!is_synchronous_under(primary, name) ||
            !(config::is_pair_log(name) || config::covers_topic(primary.terms.scope, name)))
            continue;
        for (std::size_t i = 0; i < topic->partitions.size(); ++i)
            if (std::ranges::none_of(topic->partitions[i].isr, is_checked)) return false;
    }
    return true;
}

// Earlier versions do not join at a standby's request.
bool joins_on_request(const kafka::SyncState& primary) {
    return primary.is_on() && primary.confirms_changes && primary.mark > 0;
}

}  // namespace

StandbyRestart standby_restart(const Image& image, const std::string& link) {
    const auto check = stored_restart_check(image, link);
    const BrokerEpoch newest = newest_registration(image);
    if (!check || newest <= check->checked || has_checked_replicas(image, link, *check) ||
        !joins_on_request(stored_sync_state(image, kPrimarySyncFamily, link)))
        return StandbyRestart::kChecked;
    return check->has_left_sync && check->newest == newest ? StandbyRestart::kJoining
                                                           : StandbyRestart::kNeedsJoin;
}

Records void_restart_check(const Image& image, const std::string& link) {
    if (!stored_restart_check(image, link)) return {};
    auto value = kafka::encode(RestartCheck{}, kRestartCheckVersion);
    SEALANE_ASSERT(value.has_value());
    return {ExtensionRecord{std::string(kStandbyRestartFamily), link, *std::move(value)}};
}

Result<Records> record_restart_check(
    const Image& image, const std::string& link, const kafka::SyncState& primary
) {
    if (!joins_on_request(primary)) return Records{};
    const BrokerEpoch newest = newest_registration(image);
    const auto before = stored_restart_check(image, link);
    RestartCheck check = before.value_or(RestartCheck{newest});
    if (check.newest != newest) check = {check.checked, newest, primary.marked_ms};
    const bool was_rolling = check.checked != newest &&
                             primary.marked_ms - check.marked_ms >= kOutliveSnapshotMs &&
                             has_checked_replicas(image, link, check);
    if (!primary.is_in_sync()) {
        check.has_left_sync = true;
    } else if (check.has_left_sync || was_rolling) {
        check.checked = newest;
    }
    if (check == before) return Records{};
    SEALANE_TRY(BufferSlice value, kafka::encode(check, kRestartCheckVersion));
    return Records{ExtensionRecord{std::string(kStandbyRestartFamily), link, std::move(value)}};
}

}  // namespace sealane::broker
