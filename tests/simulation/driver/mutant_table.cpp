#include "tests/simulation/driver/mutant_table.hpp"

#include "common/base/mutants.hpp"

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <memory>
#include <sys/resource.h>

namespace sealane::simulation {
namespace {

constexpr Mutant kMutants[] = {
    {"survivor-not-eligible",
     "Sealane",
     "a broker that registers before the sessions begin leaves the ISR to a lost machine",
     "broker/metadata/controller.cpp: silent_brokers",
     "simulation_regression_test --gtest_filter=ControllerPlan.ASurvivor*"},
    {"resigning-controller-spins",
     "Sealane",
     "a resigning controller repeats a refused change without a pause",
     "broker/metadata/controller.cpp: fence_expired",
     "simulation_regression_test --gtest_filter=ControllerPlan.AResigning*"},
    {"reused-epoch-in-own-snapshot",
     "Sealane",
     "a voter continues a snapshot of an epoch that another leader has used again",
     "broker/quorum/quorum_repair.cpp: check_last_batch",
     "simulation_regression_test --gtest_filter=QuorumPlan.ASnapshot*"},
    {"unverified-metadata-tail",
     "Sealane",
     "a starting voter keeps a last batch that it cannot compare with the leader's",
     "broker/quorum/quorum_repair.cpp: check_last_batch",
     "simulation_regression_test --gtest_filter=QuorumPlan.ALastBatch*"},
    {"hasty-first-election",
     "Sealane",
     "a restored voter and a lagging one elect a leader before the third listens",
     "broker/quorum/quorum_repair.cpp: survey_loop",
     "simulation_regression_test --gtest_filter=QuorumPlan.AVoterThatStartsLast*"},
    {"repair-forgets-aborts",
     "Sealane",
     "a repair brings the first segments back without their aborted transactions",
     "broker/log/log_states.cpp: restore_snapshot",
     "simulation_regression_test --gtest_filter=ThreeBrokerPlan.RepairedFirst*"},
    {"client-stays-isolated",
     "Sealane",
     "a producer keeps asking an isolated broker for metadata",
     "common/client/cluster_client.cpp: candidates",
     "simulation_regression_test --gtest_filter=ThreeBrokerPlan.AProducerLeaves*"},
    {"torn-base-offset",
     "Sealane",
     "recovery discards an intact batch whose base offset was in a lost sector",
     "broker/log/batch_stream.cpp: find_batch_after",
     "simulation_regression_test --gtest_filter=LogPlan.ABatchWhose*"},
    {"scrub-during-truncation",
     "Sealane",
     "a scrub reads a log while its segments are being removed",
     "broker/log/log_scrub.cpp: scrub",
     "simulation_regression_test --gtest_filter=LogPlan.AScrub*"},
    {"renewal-ignores-order",
     "Sealane",
     "a renewal misses that a restored region has its records in a new order",
     "topology/recovery/resume_point.cpp: compare_own_copy",
     "simulation_regression_test --gtest_filter=RegionPlan.ARenewalFinds*"},
    {"renewal-ignores-batches",
     "Sealane",
     "a renewal keeps a position that is inside a batch",
     "topology/recovery/resume_point.cpp: source_has_diverged",
     "simulation_regression_test --gtest_filter=RegionPlan.ARenewalMoves*"},
    {"pin-not-repeated",
     "Sealane",
     "a mirror does not pin a topic again whose pin a restored target has lost",
     "mirror/target/topic_binding.cpp: settled_pins",
     "simulation_regression_test --gtest_filter=RegionPlan.ALinkPins*"},
    {"commit-reaches-restored-target",
     "Sealane",
     "a translated offset is committed at a target that was restored meanwhile",
     "mirror/target/group_keeper.cpp: write",
     "simulation_regression_test --gtest_filter=RegionPlan.AnOffset*"},
    {"forgotten-high-watermark",
     "KAFKA-1647",
     "a new leader forgets the high watermark it knew as a follower, and tells clients so",
     "broker/replication/partition.cpp: lead",
     "outages",
     4},
    {"restart-on-divergence",
     "KAFKA-2143",
     "a follower whose log does not fit starts over at the leader's log start",
     "broker/replication/partition_follower.cpp: on_answer",
     "broker_replication_core_test --gtest_filter=PartitionFollower.*"},
    {"high-watermark-as-end",
     "KAFKA-2477",
     "a leader calls a follower's fetch above the high watermark out of range",
     "broker/replication/partition_replicas.cpp: on_replica_fetch",
     "replicated",
     1},
    {"cut-to-high-watermark",
     "KAFKA-1211 (KIP-101)",
     "a follower truncates to its high watermark, not by epoch",
     "broker/replication/partition.cpp: follow",
     "replicated",
     14},
    {"next-epoch-only",
     "KAFKA-6361 (KIP-279)",
     "an unknown epoch is answered with the next one's start only",
     "broker/log/epoch_cache.cpp: EpochCache::end_of",
     "broker_replication_core_test --gtest_filter=PartitionFollower.AnyHistory*"},
    {"unsaved-epoch-start",
     "KAFKA-7415",
     "the epoch's start is not persisted when a leader begins",
     "broker/log/partition_log.cpp: start_epoch",
     "broker_log_test --gtest_filter=LogDirectory.*Epoch*"},
    {"unsynced-directory",
     "KAFKA-3968",
     "nothing syncs the directory of a log",
     "broker/log/log_sync.cpp: sync_pass",
     "mirrored",
     22},
    {"lasting-clean-stop",
     "KAFKA-10471",
     "the clean-stop note survives the next start, and is believed",
     "broker/log/log_directory_open.cpp: read_checkpoint",
     "outages",
     8},
    {"early-recovery-point",
     "KAFKA-10101",
     "the recovery point runs ahead of what is synced",
     "broker/log/log_checkpoint.cpp: recovery_point",
     "outages",
     6},
    {"lasting-generation",
     "journal",
     "a truncation or a repair does not end the log's generation",
     "broker/log/journal_marker.cpp: remove_journal_markers",
     "broker_journal_test"},
    {"replay-into-cleaned",
     "journal",
     "compaction does not end the log's generation",
     "broker/log/log_clean_swap.cpp: put_in_place",
     "broker_journal_test"},
    {"replay-creates-segments",
     "journal",
     "a replay creates missing segments, and writes behind their ends",
     "broker/log/journal_replay.cpp: open",
     "broker_journal_test"},
    {"journal-passes-bypass",
     "journal",
     "the durable offset passes a large append that is not synced",
     "broker/log/log_sync.cpp: advance_durable",
     "broker_journal_test"},
    {"journaled-recovery-point",
     "journal",
     "the recovery point counts records that are only in the journal",
     "broker/log/log_checkpoint.cpp: recovery_point",
     "broker_journal_test"},
    {"early-journal-release",
     "journal",
     "a journal file is reused before the segments are synced",
     "broker/log/log_journal.cpp: on_journaled",
     "broker_journal_test"},
    {"lost-journal-as-torn-end",
     "journal",
     "recovery ignores the durable offsets, and so a lost journal",
     "broker/log/log_directory_open.cpp: opening_of",
     "broker_journal_test"},
    {"failed-journal-sync-counts",
     "journal",
     "a failed sync of the journal acknowledges its appends",
     "broker/log/journal.cpp: write",
     "broker_journal_test"},
    {"offline-log-loses-entries",
     "journal",
     "a log whose segment sync has failed gives up its entries",
     "broker/log/journal_recovery.cpp: keep",
     "broker_journal_test"},
    {"unannounced-journal",
     "journal",
     "older versions can open a directory that needs its journal",
     "broker/log/log_directory_open.cpp: note_journal",
     "broker_journal_test"},
    {"journal-without-checksums",
     "journal",
     "a replay copies torn and damaged blocks",
     "broker/log/journal_block.cpp: intact_block",
     "broker_journal_test"},
    {"unsynced-journal-name",
     "journal",
     "a journal file is used before its name is durable",
     "broker/log/journal_files.cpp: create",
     "broker_journal_test"},
    {"unsynced-journal-marker",
     "journal",
     "a generation is used before its marker is durable",
     "broker/log/log_journal.cpp: begin_generation",
     "broker_journal_test"},
    {"unsynced-replay",
     "journal",
     "the journal is removed before the replayed segments are synced",
     "broker/log/journal_replay.cpp: finish",
     "broker_journal_test"},
    {"quorum-cut-too-far",
     "KAFKA-12460",
     "a quorum follower that diverges truncates below its high watermark",
     "broker/quorum/raft_follower.cpp: diverge",
     "broker_quorum_core_test --gtest_filter=RaftSimulation.*Promises*"},
    {"unsynced-epochs",
     "KAFKA-15046",
     "the leader-epoch checkpoint is written without a sync, and an empty one is believed",
     "common/runtime/files.cpp: write_file_atomically",
     "broker_log_test --gtest_filter=CleaningCrash.PowerLoss*"},
    {"offsets-expire-on-load",
     "KAFKA-8069",
     "committed offsets expire when a coordinator has loaded them",
     "broker/groups/coordinator_expiry.cpp: expire",
     "broker_groups_core_test --gtest_filter=GroupOffsets.*"},
    {"sequences-not-replicated",
     "redpanda #3039 (as KAFKA-9144)",
     "replicas do not learn producers' sequences",
     "broker/transactions/producer_state.cpp: ProducerState::apply",
     "replicated",
     2},
    {"group-ahead-of-data",
     "KAFKA-2942",
     "a mirror's group offset is carried before its data is there",
     "mirror/target/group_places.cpp: find_replica_places",
     "mirrored",
     3},
    {"empty-disk-in-sync",
     "KIP-903 (KAFKA-14139)",
     "a broker with an emptied disk stays in its in-sync sets",
     "broker/metadata/broker_decisions.cpp: register_broker",
     "broker_metadata_test --gtest_filter=BrokerDecisions.*"},
    {"high-watermark-below-min-isr",
     "KIP-966 (KAFKA-15332)",
     "the high watermark advances below min.insync.replicas",
     "broker/replication/partition_leader.cpp: high_watermark",
     "broker_replication_core_test --gtest_filter=PartitionLeader.*"},
    {"forgotten-vote",
     "redpanda 9ff1818",
     "the vote is forgotten when a voter changes its role",
     "broker/quorum/raft_election.cpp: leave_role",
     "broker_quorum_core_test --gtest_filter=RaftSimulation.*Promises*"},
    {"recovery-point-not-cut",
     "redpanda #9711",
     "a truncation does not take the recovery point back",
     "broker/log/log_cut.cpp: truncate_to",
     "broker_journal_test --gtest_filter=JournalCrash.ThePowerIsCutAtEveryStep*"},
    {"append-below-min-isr",
     "Kafka 0.8 (Jepsen 2013)",
     "acks=all is accepted below min.insync.replicas",
     "broker/replication/partition_leader.cpp: under_min_isr",
     "broker_replication_core_test --gtest_filter=PartitionLeader.*"},
    {"failed-sync-counts",
     "fsyncgate (ATC'20)",
     "a failed sync counts as one that succeeded",
     "broker/log/log_sync.cpp: sync_pass",
     "mirrored",
     3},
    {"unsynced-position",
     "redpanda #3003",
     "a follower's position counts before it has synced",
     "broker/replication/replica_fetcher.cpp: ready",
     "broker_replication_test --gtest_filter=SlowFollower.*"},
    {"early-acks",
     "KAFKA-8 (acks)",
     "acks=all is answered before the high watermark passes",
     "broker/api/produce.cpp: must_wait",
     "replicated",
     23},
    {"unsynced-vote",
     "etcd 3.5 (2022)",
     "votes are answered before they are durable",
     "common/runtime/files.cpp: write_file_atomically",
     "broker_quorum_test --gtest_filter=Quorum.*AllCrashTogether"},
    {"any-replica-leads",
     "Kafka unclean election",
     "a leader is elected out of all replicas, not the in-sync ones",
     "broker/metadata/partition_change.cpp: choose_leader_with_loss",
     "broker_metadata_test --gtest_filter=ReplicaProperties.NoElection*"},
    {"read-above-high-watermark",
     "KAFKA-9807 (no transactions)",
     "consumers are served above the high watermark",
     "broker/replication/partition.cpp: read",
     "broker_replication_test --gtest_filter=SlowFollower.*"},
    {"committed-reads-to-high-watermark",
     "KAFKA-9807",
     "who reads what is committed is served above the last stable offset",
     "broker/replication/partition.cpp: read",
     "transactional",
     1},
    {"aborted-not-listed",
     "KAFKA-5376",
     "a fetch of committed records does not name the transactions that were aborted",
     "broker/api/fetch_read.cpp: FetchReader::read",
     "transactional",
     1},
    {"aborted-offsets-count",
     "none known",
     "offsets of an aborted transaction are committed",
     "broker/groups/coordinator_transactions.cpp: apply_end",
     "transactional",
     7},
    {"early-marker-removal",
     "KAFKA-8351",
     "compaction removes a transaction's marker while records of it are left",
     "broker/log/transaction_remains.cpp: ends_nothing",
     "broker_log_core_test"},
    {"unsynced-cleaning",
     "as KAFKA-3968",
     "cleaned segments take the place of the old ones before they are durable",
     "broker/log/cleaned_segment.cpp: CleanedSegment::finish",
     "broker_log_test --gtest_filter=CleaningCrash.*"},
    {"partition-of-two",
     "KAFKA-16147",
     "a partition is given to a member while another one still has it",
     "broker/groups/consumer/reconciler.cpp: towards",
     "broker_consumer_groups_test --gtest_filter=ConsumerGroupModel.*"},
    {"unseen-revocation",
     "KAFKA-16249",
     "the coordinator does not notice that a member has given up its partitions",
     "broker/groups/consumer/reconciler.cpp: may_own",
     "broker_consumer_groups_test --gtest_filter=ConsumerGroupModel.*"},
    {"alone-before-the-witness",
     "none known",
     "leaders stop waiting for the standby before the witness has answered",
     "broker/failover/sync_plan.cpp: from_leaving",
     "broker_failover_test --gtest_filter=SyncPlanTest.*"},
    {"old-receipt-counts",
     "none known",
     "an old answer of the witness is taken for the newest",
     "broker/failover/sync_plan.cpp: is_recorded",
     "broker_failover_test --gtest_filter=SyncPlanTest.*"},
    {"stale-leader-joins",
     "none known",
     "log ends are taken from leaders that do not wait for the standby yet",
     "broker/failover/sync_plan.cpp: SyncDecision",
     "broker_failover_test --gtest_filter=SyncPlanTest.*"},
    {"coordinator-ignores-standby",
     "none known",
     "a pair's coordinator acts on what only the primary has",
     "broker/failover/sync_table.cpp: policy_of",
     "broker_failover_test --gtest_filter=SyncPlanTest.*"},
    {"in-sync-too-early",
     "none known",
     "the pair is in sync before the standby has caught up",
     "broker/replication/standby_replica.cpp: has_joined",
     "broker_replication_core_test --gtest_filter=StandbyReplicaTest.*"},
    {"readers-ignore-standby",
     "none known",
     "readers see what only the primary has",
     "broker/replication/standby_replica.hpp: readable_end",
     "broker_replication_core_test --gtest_filter=StandbyReplicaTest.*"},
    {"new-leader-shows-unconfirmed",
     "none known",
     "a new leader shows readers what was never confirmed",
     "broker/replication/standby_replica.cpp: lead",
     "broker_replication_core_test --gtest_filter=StandbyReplicaTest.*"},
    {"open-fence",
     "none known",
     "a cluster that was taken over from goes on acknowledging",
     "broker/mirrored/mirror_apis.cpp: check_fences",
     "moves",
     1},
    {"fence-only-first-shard",
     "none known",
     "shards other than the first ignore fences and leases",
     "broker/mirrored/mirror_apis.cpp: check_fences",
     "moves",
     1,
     4},
    {"shared-epochs",
     "none known",
     "both clusters of a pair go on with the last leader epoch plus one",
     "broker/failover/promotion_plan.cpp: first_epoch_of",
     "broker_failover_test --gtest_filter=Cuts.*"},
    {"early-switchover",
     "none known",
     "the new writer opens before it has the end of the old one's log",
     "mirror/target/producer_half.cpp: hear_farewell",
     "moves",
     41},
    {"cut-before-kept",
     "none known",
     "the old writer is cut, and its tail not kept",
     "common/link/salvage_keeper.cpp: keep_salvage",
     "moves",
     1},
    {"groups-above-cut",
     "none known",
     "group offsets stay above the cut",
     "common/link/rejoin.cpp: lower_groups",
     "moves",
     36},
    {"group-past-takeover",
     "none known",
     "a mirror that has not heard of the failover moves a group over the new writer's records",
     "mirror/target/group_places.cpp: find_replica_places",
     "mirror_link_days_test --gtest_filter=OnePrimary.AGroupIsNotMoved*"},
    {"hasty-failover",
     "none known",
     "the new writer does not wait for the old one's lease",
     "broker/mirrored/lease_votes.cpp: check_leases_ended",
     "leases",
     3},
    {"hasty-witness",
     "none known",
     "the witness consents while its promise runs",
     "broker/mirrored/lease_votes.cpp: vote_as_witness",
     "leases",
     58},
    {"forgotten-promise",
     "none known",
     "a voter forgets in a restart that it has promised",
     "broker/failover/lease_times.cpp: GivenLeases::rule",
     "broker_failover_test --gtest_filter=Lease.*"},
    {"lease-past-claim",
     "none known",
     "a lease counts that was given after the other side's claim",
     "broker/failover/lease_times.cpp: HeldLease::renew",
     "broker_failover_test --gtest_filter=Lease.*"},
    {"overtaken-note",
     "none known",
     "the witness takes a sync note that was overtaken",
     "broker/failover/pair_witness.cpp: PairWitness::note",
     "broker_failover_test --gtest_filter=PairWitnessTest.*"},
    {"note-after-grant",
     "none known",
     "the witness takes a note from a primary that it has replaced",
     "broker/failover/pair_witness.cpp: PairWitness::note",
     "broker_failover_test --gtest_filter=PairWitnessTest.*"},
    {"grant-out-of-sync",
     "none known",
     "the standby takes over although the witness's record says out of sync",
     "broker/failover/pair_witness.cpp: PairWitness::verdict_on",
     "broker_failover_test --gtest_filter=PairWitnessTest.*"},
    {"in-sync-after-grant",
     "none known",
     "a failover leaves the witness's record in sync",
     "broker/failover/pair_witness.cpp: PairWitness::grant",
     "broker_failover_test --gtest_filter=PairWitnessTest.*"},
    {"refusal-recorded",
     "none known",
     "the witness records a claim that it refuses",
     "broker/failover/pair_witness.cpp: PairWitness::claim_if_in_sync",
     "broker_failover_test --gtest_filter=PairWitnessTest.*"},
    {"forced-no-loss",
     "none known",
     "a forced failover always reports that nothing was lost",
     "broker/failover/pair_witness.cpp: PairWitness::claim_by_force",
     "broker_failover_test --gtest_filter=PairWitnessTest.*"},
    {"lease-from-answer",
     "none known",
     "a lease is counted from the answer, not from the question",
     "broker/failover/lease_times.cpp: HeldLease::renew",
     "broker_failover_test --gtest_filter=Lease*"},
    {"backup-ignores-coordinators",
     "a mistake that a backup invites",
     "a round does not ask the coordinators for commits in progress",
     "mirror/backup/source_survey.cpp: check_no_commit",
     "mirror_backup_test --gtest_filter=ExactPoints.TearNoCommitWhose*"},
    {"backup-ignores-markers",
     "a mistake that a backup invites",
     "a round is accepted although a commit marker lies between its high watermarks",
     "mirror/backup/generation_writer.cpp: check_exact",
     "mirror_backup_test --gtest_filter=ExactPoints.TearNoCommitWhile*"},
    {"backup-point-before-records",
     "a mistake that a backup invites",
     "a point is stored before its records have been read",
     "mirror/backup/generation_writer.cpp: check_read",
     "mirror_backup_test --gtest_filter=Restore.TheFirstPoint*"},
    {"backup-ignores-fencing",
     "a mistake that a backup invites",
     "a writer continues although its manifest was taken",
     "mirror/backup/generation_writer.cpp: commit",
     "mirror_backup_test --gtest_filter=BackupFaults.ASecondWriter*"},
    {"backup-misses-truncation",
     "a mistake that a backup invites",
     "the writer does not compare leader epochs with the source",
     "mirror/backup/log_copier.cpp: follow",
     "mirror_backup_test --gtest_filter=Restore.EachPoint*"},
    {"backup-names-pending-packs",
     "a mistake that a backup invites",
     "a manifest is written before its packs are durable",
     "mirror/backup/log_copier.cpp: flush",
     "mirror_backup_test --gtest_filter=BackupFaults.NoManifestNames*"},
    {"backup-trusts-sections",
     "a mistake that a backup invites",
     "a section is not compared with the digest in its manifest",
     "common/backup/archive.cpp: open_section",
     "mirror_backup_test --gtest_filter=BackupFaults.APackThatIsForged*"},
    {"backup-reads-newest-version",
     "a mistake that a backup invites",
     "a reader takes the newest version of a manifest",
     "common/backup/archive.cpp: generations",
     "mirror_backup_test --gtest_filter=BackupFaults.DeleteMarkers*"},
    {"backup-follows-old-primary",
     "a mistake that a backup invites",
     "the later point of a pair wins, even if its cluster had been replaced",
     "common/backup/pair_backup.cpp: find_pair_point",
     "mirror_backup_test --gtest_filter=PairBackup.Prefers*"},
    {"backup-expires-early",
     "a mistake that a backup invites",
     "a generation expires as soon as a newer one has a point",
     "common/backup/archive.cpp: expired_generations",
     "mirror_backup_test --gtest_filter=BackupExpiry.*"},
    {"source-repartitions-hub",
     "Sealane 0.4.0",
     "a link adds partitions beyond the declared count",
     "mirror/target/topic_fitting.cpp: most_partitions",
     "simulation_deployments_test --gtest_filter=SavedDeployments.ADeclared*"},
    {"unnoticed-clone",
     "Sealane 0.4.0",
     "two sites with the same cluster and topic IDs share one position",
     "mirror/target/site_identity.cpp: find_cloned_topics",
     "simulation_deployments_test --gtest_filter=SavedDeployments.ACloned*"},
    {"spread-by-link-name",
     "Sealane 0.4.0",
     "each region spreads a site to another partition",
     "mirror/target/partition_spread.cpp: rotation_name_of",
     "simulation_deployments_test --gtest_filter=SavedDeployments.BothRegions*"},
    {"spread-follows-growth",
     "Sealane 0.4.0",
     "a rebuilt site is spread over the present partition count",
     "mirror/target/partition_spread.cpp: noted_rotation",
     "simulation_deployments_test --gtest_filter=SavedDeployments.ARebuiltSite*"},
    {"silently-split-keys",
     "Sealane 0.4.0",
     "no warning says that equal keys are in two compacted partitions",
     "mirror/target/topic_fitting.cpp: placement_mismatch",
     "simulation_deployments_test --gtest_filter=SavedDeployments.SplitKeys*"},
    {"uncounted-beginning",
     "Sealane 0.4.0",
     "records that expired before a region was rebuilt count as 0 lost",
     "topology/links/topic_origins.cpp: wants_whole_log",
     "simulation_deployments_test --gtest_filter=SavedDeployments.ARebuiltRegion*"},
    {"early-member-stays",
     "Sealane 0.4.0",
     "a member that joins a rebuilt region early keeps its offsets out",
     "mirror/target/group_siblings.cpp: remove_early_members",
     "simulation_deployments_test --gtest_filter=SavedDeployments.AWaiting*"},
    {"uncompared-sibling",
     "Sealane 0.4.0",
     "records that only another region has count as 0 lost",
     "topology/links/sibling_losses.cpp: add_sibling_losses",
     "simulation_deployments_test --gtest_filter=SavedDeployments.WhatOnly*"},
};

std::vector<Mutant> chosen(const HuntOptions& options) {
    std::vector<Mutant> all;
    for (const Mutant& mutant : kMutants) {
        const bool named = std::ranges::find(options.names, mutant.name) != options.names.end();
        if (named || options.names.empty()) all.push_back(mutant);
    }
    return all;
}

struct Catch {
    bool found = false;
    std::string kind = "NOT FOUND";
    std::uint64_t seed = 0;
    std::uint64_t seeds = 0;
    double seconds = 0;  // of processor time
    double simulated_seconds = 0;
};

// Processor time of all runs so far: a busy machine gives no mutant less of a hunt.
double processor_seconds() {
    rusage used{};
    (void)::getrusage(RUSAGE_CHILDREN, &used);
    const auto seconds = [](const timeval& time) {
        return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
    };
    return seconds(used.ru_utime) + seconds(used.ru_stime);
}

// A seed that breaks something without the mutant as well says nothing about it.
bool fails_anyway(RunRequest request) {
    request.mutant.clear();
    return !IsolatedRun(request).wait().violations.empty();
}

// The same test with and without the mutant.
bool passes(const Mutant& mutant, std::string_view planted) {
    const auto programs = std::filesystem::read_symlink("/proc/self/exe").parent_path();
    const std::string command = "SEALANE_MUTANT=" + std::string(planted) + " '" +
                                programs.string() + "'/" + std::string(mutant.hunter) +
                                " --gtest_fail_fast >/dev/null 2>&1";
    return std::system(command.c_str()) == 0;
}

Catch hunt_in_test(const Mutant& mutant) {
    const double start = processor_seconds();
    Catch result;
    if (!passes(mutant, "")) {
        result.kind = "FAILS WITHOUT MUTANT";
    } else if (!passes(mutant, mutant.name)) {
        result.found = true;
        result.kind = "unit test";
    }
    result.seconds = processor_seconds() - start;
    return result;
}

// Seeds from 1 on (quick: before them the one that is known) until one fails because of the mutant.
Catch hunt(const Mutant& mutant, const HuntOptions& options) {
    const double start = processor_seconds();
    const auto elapsed = [start] { return processor_seconds() - start; };
    Catch result;
    std::deque<std::unique_ptr<IsolatedRun>> running;
    const bool knows = options.quick && mutant.seed != 0;
    std::uint64_t next = knows ? 0 : 1;
    while (true) {
        const bool more = elapsed() < options.budget_seconds;
        while (more && running.size() < static_cast<std::size_t>(options.jobs)) {
            const std::uint64_t seed = next == 0 ? mutant.seed : next;
            ++next;
            RunRequest request{std::string(mutant.hunter), seed, options.scenario};
            request.mutant = mutant.name;
            request.options.shards = mutant.shards;
            running.push_back(std::make_unique<IsolatedRun>(request));
        }
        if (running.empty()) break;
        const ScenarioResult run = running.front()->wait();
        const RunRequest request = running.front()->request();
        running.pop_front();
        ++result.seeds;
        result.simulated_seconds += run.virtual_seconds;
        if (run.violations.empty() || fails_anyway(request)) continue;
        result.found = true;
        result.kind = run.violations.front().kind;
        result.seed = run.seed;
        break;
    }
    result.seconds = elapsed();
    return result;
}

}  // namespace

const Mutant* find_mutant(std::string_view name) {
    const auto* const found = std::ranges::find(kMutants, name, &Mutant::name);
    return found == std::end(kMutants) ? nullptr : found;
}

int hunt_mutants(const HuntOptions& options) {
    if (!kMutantsBuilt) {
        std::fprintf(stderr, "this build has no mutants: use tests/simulation/mutants\n");
        return 64;
    }
    std::printf(
        "%-33s  %-30s  %-13s  %-22s  %6s  %6s  %8s  %8s\n",
        "mutant",
        "historical bug",
        "hunter",
        "found by",
        "seed",
        "seeds",
        "cpu s",
        "sim. h"
    );
    int missed = 0;
    for (const Mutant& mutant : chosen(options)) {
        const Catch result =
            mutant.is_for_unit_test() ? hunt_in_test(mutant) : hunt(mutant, options);
        std::printf(
            "%-33s  %-30s  %-13s  %-22s  %6llu  %6llu  %8.1f  %8.2f\n",
            std::string(mutant.name).c_str(),
            std::string(mutant.history).c_str(),
            mutant.is_for_unit_test() ? "a unit test" : std::string(mutant.hunter).c_str(),
            result.kind.c_str(),
            static_cast<unsigned long long>(result.seed),
            static_cast<unsigned long long>(result.seeds),
            result.seconds,
            result.simulated_seconds / 3600
        );
        std::fflush(stdout);
        if (!result.found) ++missed;
    }
    std::printf("%d not found, of %zu\n", missed, chosen(options).size());
    return missed == 0 ? 0 : 1;
}

}  // namespace sealane::simulation
