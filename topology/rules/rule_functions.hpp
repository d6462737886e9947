#pragma once
// The functions behind the table in rules.cpp, one a rule, grouped into files by what they look at.

#include "topology/rules/rules.hpp"

namespace sealane::topology {

// reference_rules.cpp
void judge_unknown_names(Judgement& judgement);
void judge_repeated_names(Judgement& judgement);
void judge_unused_parts(Judgement& judgement);
void judge_drills(Judgement& judgement);

// crossing_rules.cpp
void judge_permissions(Judgement& judgement);
void judge_unused_crossings(Judgement& judgement);
void judge_crossings_within(Judgement& judgement);
void judge_plain_between_domains(Judgement& judgement);
void judge_rights_between_domains(Judgement& judgement);
void judge_schemas_between_domains(Judgement& judgement);
void judge_users_between_domains(Judgement& judgement);

// flow_rules.cpp
void judge_links_to_self(Judgement& judgement);
void judge_empty_links(Judgement& judgement);
void judge_loops(Judgement& judgement);
void judge_two_owners(Judgement& judgement);
void judge_overwritten_groups(Judgement& judgement);
void judge_replicas_in_kafka(Judgement& judgement);
void judge_rights_to_others(Judgement& judgement);
void judge_contested_settings(Judgement& judgement);
void judge_merged_registries(Judgement& judgement);
void judge_possibly_merged_registries(Judgement& judgement);

// path_rules.cpp
void judge_double_paths(Judgement& judgement);

// sibling_rules.cpp
void judge_groups_link_ends(Judgement& judgement);
void judge_groups_of_pairs(Judgement& judgement);
void judge_sibling_sources(Judgement& judgement);
void judge_refill_links(Judgement& judgement);
void judge_merged_compaction(Judgement& judgement);

// target_topic_rules.cpp
void judge_renames(Judgement& judgement);
void judge_link_replication_factors(Judgement& judgement);
void judge_overrides_of_listed_topics(Judgement& judgement);  // part of judge_contested_settings

// pair_rules.cpp
void judge_split_pairs(Judgement& judgement);
void judge_links_from_half_a_pair(Judgement& judgement);
void judge_links_behind_far_standby(Judgement& judgement);
void judge_far_links(Judgement& judgement);
void judge_far_topics(Judgement& judgement);
void judge_unnamed_far_standbys(Judgement& judgement);
void judge_links_of_far_members(Judgement& judgement);
void judge_pairs(Judgement& judgement);
void judge_reverse_links(Judgement& judgement);
// pair_listener_rules.cpp
void judge_pair_clusters(Judgement& judgement);
void judge_topics_in_two_pairs(Judgement& judgement);
void judge_pairs_without_acls(Judgement& judgement);
// lease_rules.cpp
void judge_leases(Judgement& judgement);
void judge_witnesses(Judgement& judgement);

// secret_rules.cpp
void judge_shared_authorities(Judgement& judgement);
void judge_shared_keys(Judgement& judgement);
void judge_reused_roles(Judgement& judgement);
void judge_cleartext_logins(Judgement& judgement);

// access_rules.cpp
void judge_unenforced_access(Judgement& judgement);
void judge_misspelled_subjects(Judgement& judgement);
void judge_regular_expressions(Judgement& judgement);

// failover_rules.cpp
void judge_automatic_failover(Judgement& judgement);
void judge_synchronous_topics(Judgement& judgement);
void judge_single_mirrors(Judgement& judgement);
void judge_second_mirrors(Judgement& judgement);
void judge_remote_sites(Judgement& judgement);
void judge_renewing_hosts(Judgement& judgement);
void judge_spread_partitions(Judgement& judgement);
void judge_partition_counts(Judgement& judgement);
void judge_unstable_spread(Judgement& judgement);

// place_rules.cpp
void judge_addresses(Judgement& judgement);
void judge_data_dirs(Judgement& judgement);
void judge_plain_listeners(Judgement& judgement);
void judge_standby_places(Judgement& judgement);

// quorum_rules.cpp
void judge_voters(Judgement& judgement);
void judge_quorum_sizes(Judgement& judgement);
void judge_meeting_points(Judgement& judgement);
void judge_nameless_brokers(Judgement& judgement);
void judge_racks(Judgement& judgement);

// backup_rules.cpp
void judge_impossible_backups(Judgement& judgement);
void judge_weak_backups(Judgement& judgement);

// tier_rules.cpp
[[nodiscard]] std::span<const Rule> tier_rules();  // they follow all others

// reach_rules.cpp
void judge_unreachable_listeners(Judgement& judgement);
void judge_listeners_without_address(Judgement& judgement);
void judge_pod_names_of_pairs(Judgement& judgement);

// masking_rules.cpp
void judge_unusable_record_rules(Judgement& judgement);
void judge_bypassed_record_rules(Judgement& judgement);
void judge_withheld_deletions(Judgement& judgement);
void judge_open_record_rules(Judgement& judgement);

// schema_rules.cpp
void judge_schema_translations(Judgement& judgement);
void judge_untranslated_schemas(Judgement& judgement);

// objective_rules.cpp
void judge_impossible_objectives(Judgement& judgement);
void judge_empty_objectives(Judgement& judgement);

}  // namespace sealane::topology
