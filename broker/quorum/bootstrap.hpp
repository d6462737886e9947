#pragma once
// What the answers of the bootstrap servers (controller.quorum.bootstrap.servers) mean: whether a
// new quorum may form, and which voter change brings the quorum closer to the list. Deciders only.

#include "broker/quorum/voter_set.hpp"
#include "common/kafka/messages/quorum_admin.hpp"

#include <optional>
#include <vector>

namespace sealane::broker::quorum {

// One bootstrap server's answer.
struct ServerView {
    VoterNode
        node;  // with the address at which it answered; kNoBroker: a version that does not say
    bool is_controller = false;
    bool is_blank = false;  // it holds no metadata and knows of no quorum
    VoterSet voters;        // empty: it knows none
    LeaderEpoch epoch{0};
    bool is_leader = false;
    Offset log_end{0};  // kNoOffset: a version that does not say
    friend bool operator==(const ServerView&, const ServerView&) = default;
};
[[nodiscard]] kafka::DescribeQuorumRequest server_view_request();
// kInconsistentClusterId, or the error of the response.
[[nodiscard]] Result<ServerView> server_view(
    const kafka::DescribeQuorumResponse& response, const std::string& cluster_id, VoterEndpoint at
);
// The answers of one round, in the order of the list. No value: that server did not answer.
using ServerViews = std::vector<std::optional<ServerView>>;

// The voters of a new quorum, or no value if none may form. Every server must have answered that it
// is blank, twice and with the same directory. Between the two rounds there was then a moment at
// which no server held a committed record. One server that is down may hold the only copy of the
// metadata, so a majority is not enough.
[[nodiscard]] std::optional<VoterSet> founding_voters(
    const ServerViews& earlier, const ServerViews& later
);

// The voters that the servers know of, without `self`: only a node's own log makes it a voter of an
// existing quorum. No value: no server knows of a quorum.
[[nodiscard]] std::optional<VoterSet> reported_voters(const ServerViews& views, BrokerId self);

// The static voters that the servers report, if `self` is one of them and all reports name the same
// nodes. Static votes belong to no directory, so `self` may count as a voter without its own log.
[[nodiscard]] std::optional<VoterSet> reported_static_voters(
    const ServerViews& views, BrokerId self
);

struct VoterChange {
    enum class Kind : std::uint8_t { kAdd, kRemove, kUpdate };
    Kind kind = Kind::kAdd;
    VoterNode node;
};
// The changes that make the listed controllers voters, the most urgent first. A server that answers
// with another directory has lost its disk, so its old vote is removed before the new one is added.
// A voter that does not answer, or is not listed, is never removed.
[[nodiscard]] std::vector<VoterChange> wanted_voter_changes(
    const VoterSet& voters, const ServerViews& views
);

}  // namespace sealane::broker::quorum
