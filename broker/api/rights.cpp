#include "broker/api/rights.hpp"

#include "common/kafka/messages/node_status.hpp"
#include "common/kafka/messages/replica_logs.hpp"
#include "common/kafka/messages/tier.hpp"

namespace sealane::broker {

bool accepts_as_node(
    const BrokerConfig& config,
    std::string_view listener,
    std::string_view principal,
    std::optional<SaslMechanism> mechanism
) {
    if (!config.is_node_listener(listener)) return false;
    if (config.cluster.trusts_node_listeners) return true;
    // Only the operator can set these passwords: those of PLAIN are in a file, and only a super
    // user may change the SCRAM credential of a super user.
    if (mechanism == SaslMechanism::kPlain) return config.may_act_as_broker(principal);
    const bool scram =
        mechanism == SaslMechanism::kScramSha256 || mechanism == SaslMechanism::kScramSha512;
    return scram && rights_of(config, principal, Proof::kSecret).super_user;
}

bool is_from_node(const BrokerConfig& config, const RequestContext& context) {
    if (context.trusted) return true;
    const bool says_so =
        context.client_id.starts_with(kNodeClientId) || context.client_id.starts_with("broker-");
    if (!context.node || !says_so) return false;
    const ClusterConfig& cluster = config.cluster;
    if (cluster.broker_principals.empty())
        return !cluster.voters.empty() || !cluster.bootstrap_servers.empty();
    return std::ranges::count(cluster.broker_principals, context.principal) > 0;
}

bool is_served_by_controllers(const ApiEntry& api, std::int16_t key) {
    using enum kafka::ApiKey;
    switch (kafka::ApiKey{key}) {
        case kApiVersions:
        case kDescribeAcls:
        case kDescribeCluster:
        case kDescribeConfigs:
        case kDescribeUserScramCredentials:
        case kFetch:
        case kafka::kCommitTierApi:
        case kafka::kNodeStatusApi:
        case kafka::kReportReplicaLogsApi:
        case kSaslAuthenticate:
        case kSaslHandshake:
            return true;
        case kWriteTxnMarkers:
            return false;
        default:
            return key < ApiRegistry::kFirstPrivateKey && (api.is_controller || api.is_cluster);
    }
}

}  // namespace sealane::broker
