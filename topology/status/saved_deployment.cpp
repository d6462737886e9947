#include "topology/status/saved_deployment.hpp"

#include "topology/links/saved_survey.hpp"
#include "topology/links/saved_value.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace sealane::topology {

BOOST_DESCRIBE_STRUCT(ReportedCondition, (), (kind, message, partitions, node))
BOOST_DESCRIBE_STRUCT(ClusterBroker, (), (id, address, rack, fenced, conditions, unreachable))
BOOST_DESCRIBE_STRUCT(
    ClusterPartition,
    (),
    (id,
     internal,
     leader,
     leader_epoch,
     replicas,
     in_sync,
     eligible,
     offline,
     adding,
     removing,
     min_in_sync)
)
BOOST_DESCRIBE_STRUCT(QuorumNode, (), (id, directory, log_end, last_fetch_ms, last_caught_up_ms))
BOOST_DESCRIBE_STRUCT(QuorumState, (), (leader, epoch, high_watermark, voters, observers, listener))
BOOST_DESCRIBE_STRUCT(ExpiredForLink, (), (link, records, partitions))
BOOST_DESCRIBE_STRUCT(
    ClusterState,
    (),
    (cluster_id,
     controller,
     brokers,
     partitions,
     quorum,
     quorum_error,
     expired,
     standby_of,
     being_restored,
     restores_error,
     is_quorum_forbidden,
     declared)
)
BOOST_DESCRIBE_STRUCT(CompletenessFacts, (), (read_at, route, transactions))
BOOST_DESCRIBE_STRUCT(WaitingSalvage, (), (records, is_upper_bound))
BOOST_DESCRIBE_STRUCT(DeploymentScope, (), (clusters, links, is_whole))
// survey_json() saves `replication`.
BOOST_DESCRIBE_STRUCT(
    DeploymentSurvey,
    (),
    (scope, clusters, completeness, salvage, removed_pairs, unfinished, was_cut_short)
)

std::string saved_deployment_text(const Topology& topology, const DeploymentSurvey& survey) {
    boost::json::object document = survey_json(topology, survey.replication);
    document["deployment"] = to_saved(survey);
    return boost::json::serialize(document) + "\n";
}

Result<SavedDeployment> parse_saved_deployment(std::string_view text) {
    boost::system::error_code error;
    const boost::json::value document = boost::json::parse(text, error);
    if (error || !document.is_object() || !document.get_object().contains("deployment"))
        return fail(
            ErrorCode::kBadConfig, "this is no survey; save one with: sealane status --to=FILE"
        );
    SEALANE_TRY(auto read, read_survey(document));
    SavedDeployment saved{std::move(read.topology), {}};
    saved.survey.replication = std::move(read.survey);
    SEALANE_CHECK(from_saved(document.at("deployment"), saved.survey));
    return saved;
}

}  // namespace sealane::topology
