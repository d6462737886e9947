#pragma once
// Synchronous replication in the metadata log, and what follows from it for each topic. A cluster
// keeps its own state under the name of its outgoing link, and the other cluster's last known state
// under the name of the incoming one. Deciders.

#include "broker/failover/fence.hpp"
#include "broker/replication/standby_replica.hpp"
#include "common/kafka/messages/pair_sync_state.hpp"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace sealane::broker {

inline constexpr std::string_view kSyncFamily = "sync";
inline constexpr std::string_view kPrimarySyncFamily = "primary-sync";

[[nodiscard]] Result<kafka::SyncState> decode_sync_state(const BufferSlice& value);
// Returns the default state, which is off, if there is no record.
[[nodiscard]] kafka::SyncState stored_sync_state(
    const Image& image, std::string_view family, const std::string& link
);
// Returns no record if the image has that state already.
[[nodiscard]] Result<Records> record_sync_state(
    const Image& image, std::string_view family, const std::string& link, kafka::SyncState state
);
// This cluster takes over by force with the link `taken`, and stops waiting for the old primary.
[[nodiscard]] Result<Records> continue_alone(
    const Image& image, const std::string& taken, WallTime now
);
// At a standby: whether the primary counts on this cluster's copy of the topic, as last heard.
[[nodiscard]] bool is_synchronous_copy(
    const Image& image, const std::string& link, std::string_view topic
);
// Whether the state's patterns make the topic synchronous, whatever its phase is.
[[nodiscard]] bool is_synchronous_under(const kafka::SyncState& state, std::string_view topic);
// At a standby: a synchronous topic that the link binds and whose copy was deleted, or no name.
// A failover cannot tell then whether the primary had deleted the topic too.
[[nodiscard]] std::string deleted_synchronous_copy(const Image& image, const LinkState& link);

class SyncTable {
 public:
    [[nodiscard]] static SyncTable of(const Image& image);
    [[nodiscard]] bool empty() const { return states_.empty(); }
    [[nodiscard]] bool confirms_changes(std::string_view pair) const;
    [[nodiscard]] StandbyPolicy policy_of(const TopicState& topic) const;
    // The topics whose confirmations the outgoing link brings.
    [[nodiscard]] std::vector<Image::TopicPtr> topics_of(const Image& image, std::string_view link)
        const;

 private:
    [[nodiscard]] StandbyPolicy policy_of(const kafka::SyncState& state, const TopicState& topic)
        const;

    std::map<std::string, kafka::SyncState, std::less<>> states_;  // those that are on, by link
    LinkTable links_;
    FenceTable fences_;
    std::set<std::string, std::less<>> split_off_;
};

// The pair's link that leads away from this cluster. Empty until its mirror has reported it.
[[nodiscard]] std::string outgoing_link(const Image& image, const std::string& incoming);

}  // namespace sealane::broker
