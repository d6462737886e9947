#include "broker/failover/sync_coverage.hpp"

#include "broker/failover/standby_restart.hpp"
#include "broker/failover/sync_table.hpp"
#include "common/base/text.hpp"
#include "common/config/name_scope.hpp"

#include <algorithm>

namespace sealane::broker {

namespace {

// Compares the patterns as texts. A wrong "no" only qualifies the verdict.
bool leaves_no_topic_asynchronous(const kafka::SyncTerms& terms) {
    const auto is_listed = [&terms](const std::string& glob) {
        return std::ranges::count(terms.topics.include, glob) > 0;
    };
    return terms.topics.exclude.empty() &&
           (is_listed("*") || std::ranges::all_of(terms.scope.include, is_listed));
}

// Returns an empty text if the copy keeps every record that it has confirmed.
std::string weakness_of(const TopicState& copy, const TopicConfig& defaults) {
    const TopicConfig config = effective_config(defaults, copy.configs);
    if (config.flush != FlushMode::kSynced)
        return copy.name +
               " has sealane.flush=os, so the standby confirms records that are not on its disks";
    bool has_followers = false;
    for (std::size_t i = 0; i < copy.partitions.size(); ++i)
        has_followers = has_followers || copy.partitions[i].replicas.size() > 1;
    if (config.unclean_leader_election && has_followers)
        return copy.name + " has unclean.leader.election.enable=true at the standby";
    for (std::size_t i = 0; i < copy.partitions.size(); ++i)
        for (const auto& [replica, tail] : copy.partitions[i].tails)
            if (is_overruled(tail) || tail == ReplicaTail::kUncompared)
                return concat(
                    copy.name,
                    "-",
                    i,
                    " had an unclean election at the standby, without broker ",
                    replica.value
                );
    return {};
}

}  // namespace

kafka::SyncCoverage sync_coverage(
    const Image& image, const LinkState& link, const TopicConfig& defaults
) {
    const kafka::SyncTerms terms = stored_sync_state(image, kPrimarySyncFamily, link.name).terms;
    if (!terms.is_on()) return {};
    kafka::SyncCoverage coverage{0, 0, leaves_no_topic_asynchronous(terms)};
    coverage.patterns = terms.topics;
    if (!coverage.is_complete) coverage.unmatched_patterns = terms.topics.include;
    coverage.deleted_copy = deleted_synchronous_copy(image, link);
    for (const kafka::MirrorLinkTopic& bound : link.topics) {
        const std::string& name = bound.target_topic;
        const bool is_data = !config::is_reserved_topic(name);
        // The copy of a topic that was removed from the link stays bound until it is deleted.
        if (is_data && !link.scope.empty() && !config::scope_covers(link.scope, name)) continue;
        const bool is_synchronous =
            is_data ? config::patterns_select(terms.topics, name) : config::is_pair_log(name);
        const Image::TopicPtr copy = image.topic(name);
        if (is_synchronous && copy != nullptr && coverage.weakness.empty())
            coverage.weakness = weakness_of(*copy, defaults);
        if (!is_data) continue;
        ++(is_synchronous ? coverage.synchronous_topics : coverage.asynchronous_topics);
        std::erase_if(coverage.unmatched_patterns, [&name](const std::string& glob) {
            return config::glob_matches(glob, name);
        });
    }
    if (coverage.weakness.empty() && standby_restart(image, link.name) != StandbyRestart::kChecked)
        coverage.weakness =
            "the primary has not checked the standby since its restart, so the standby lacks "
            "records if a broker started from a snapshot or with an empty disk, or if the primary "
            "continued alone under a waiver";
    return coverage;
}

bool has_heard_of_waiver(const Image& image, const LinkState& link) {
    const kafka::SyncState state = stored_sync_state(image, kPrimarySyncFamily, link.name);
    return state.waived && state.authority_epoch >= link.authority_epoch - 1;
}

kafka::Takeover checked_by_standby(
    const Image& image, const LinkState& link, kafka::Takeover takeover
) {
    takeover.was_waived =
        has_heard_of_waiver(image, link) ||
        (link.takeover.grant.claim == takeover.grant.claim && link.takeover.was_waived);
    if (takeover.was_waived || !deleted_synchronous_copy(image, link).empty())
        takeover.grant.in_sync = false;
    return takeover;
}

}  // namespace sealane::broker
