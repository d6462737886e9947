# Alerts for Prometheus on brokers and mirrors. Load them with `rule_files`, and give each target the label
# `cluster` in the scrape configuration when one Prometheus watches several clusters.
# Each runbook URL leads to the manual that `sealane console` serves. To change that address, see
# ops/docs/cluster/monitoring.md#alerts.
groups:
  # A process that is down pages once. The alerts that follow from it stay quiet through these series.
  - name: sealane-causes
    rules:
      # The label `site` is optional, and defaults to `cluster`.
      - record: sealane:up
        expr: up{job=~"sealane.*", site!=""} or label_replace(up{job=~"sealane.*", site=""}, "site", "$1", "cluster", "(.*)")
      - record: sealane:site_down
        expr: max by (site) (sealane:up{site!=""}) == 0
      # The links of each mirror, which are remembered while it is down.
      - record: sealane:mirror_link
        expr: |
          group by (cluster, instance, link) (sealane_mirror_link_connected{role!="witness"})
          or (sealane:mirror_link and on (cluster, instance) sealane:up == 0)
      - record: sealane:link_site_down
        expr: |
          max by (site, link) (
            sealane:mirror_link * on (cluster, instance) group_left (site) max by (cluster, instance, site) (sealane:up)
          ) == 0
      - record: sealane:link_end_down
        expr: group by (link) (sealane:link_site_down)
      # The links to intermittent sites that are not connected, unless the cluster at this end is lost.
      - record: sealane:link_offline
        expr: |
          group by (link) (max by (link, role) (sealane_mirror_link_connected) == 0 and on (link, role) sealane_mirror_peer_intermittent)
          unless on (link) sealane_mirror_link_verdict{verdict="TARGET_LOST"} == 1
      # Only the mirror at a link's other end says so, so the loss of a hub still pages.
      - record: sealane:site_intermittent
        expr: |
          group by (site) (
            label_replace(sealane_mirror_peer_intermittent{source!=""}, "site", "$1", "source", "(.*)")
            or (sealane:link_site_down and on (link) sealane_mirror_peer_intermittent)
          )
      # The present time, while the loss of one of the link's sites pages.
      - record: sealane:link_site_paged_seconds
        expr: |
          time() * group by (link) (sealane:link_site_down and on (site) ALERTS{alertname="SealaneSiteDown", alertstate="firing"})
      - record: sealane:process_down
        expr: label_replace(sealane:up == 0, "down_host", "$1", "instance", "(.*?)(:[0-9]+)?")
      # Prometheus renames the metric's label `site` if the mirror's target has that label too.
      - record: sealane:complete_until_seconds
        expr: |
          max by (target, site) (label_replace(sealane_mirror_complete_until_seconds, "site", "$1", "exported_site", "(.+)"))
      - record: sealane:at_primary
        expr: group by (cluster) (sealane_pair_primary{cluster!=""} == 1)
      # The idle link of a pair, while its link to the standby has stalled.
      - record: sealane:idle_link_follows_stall
        expr: |
          group by (link) (label_replace(
            sealane_mirror_link_verdict{verdict="STALLED", link=~".+->.+"} == 1 unless on (cluster) sealane:at_primary,
            "link", "$2->$1", "link", "(.+)->(.+)"
          ))
          and on (link) (sealane_mirror_link_verdict == 1 and on (cluster) sealane:at_primary)
      - record: sealane:at_standby
        expr: group by (cluster) (sealane_pair_primary{cluster!=""} and on (pair) sealane_pair_primary == 1) unless sealane:at_primary
      # While a far standby is the primary, both near clusters are standbys.
      - record: sealane:link_into_served_pair
        expr: group by (link) (sealane_mirror_link_verdict and on (cluster) (sealane:at_primary or sealane:at_standby))
      # The present time, while the cluster is a primary whose standby is in sync.
      - record: sealane:in_sync_seconds
        expr: time() * (group by (cluster) (sealane_pair_sync_state{state="in_sync"} == 1) and sealane:at_primary)
      - record: sealane:link_taken_over
        expr: |
          group by (link) (
            sealane_pair_automatic_failover_timestamp_seconds > time() - 3600 and on (cluster) sealane:at_primary
            unless sealane_pair_automatic_failover_timestamp_seconds <= on (cluster) group_left () max_over_time(sealane:in_sync_seconds[1h])
          )
      # The links whose interruption another alert explains. After an automatic failover, that holds for an hour at most.
      - record: sealane:link_explained
        expr: |
          sealane:link_end_down or sealane:link_offline or sealane:idle_link_follows_stall or sealane:link_taken_over
          or label_replace(sealane:link_taken_over, "link", "$2->$1", "link", "(.+)->(.+)")
      - alert: SealaneSiteDown
        expr: sealane:site_down unless on (site) sealane:site_intermittent
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: cluster-unreachable
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/failover.md
          summary: "no broker or mirror of {{ $labels.site }} answers"
          description: "`sealane status` shows whether its standby has taken over, and what to run if not."

  - name: sealane-brokers
    rules:
      - alert: SealaneDown
        # A mirror does not page beside the broker of its host.
        expr: |
          up{job=~"sealane.*"} == 0
          unless on (cluster, instance) (sealane:up and on (site) sealane:site_down)
          unless on (cluster, instance) (
            sealane:process_down and on (cluster, instance) sealane:mirror_link
            and on (cluster, down_host) (sealane:process_down unless on (cluster, instance) sealane:mirror_link)
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md#a-broker-does-not-start
          summary: "{{ $labels.instance }} does not answer"
          description: A broker or mirror is down, or its admin address cannot be reached.
      - alert: SealaneCertificateExpiresSoon
        expr: sealane_tls_certificate_needs_renewal == 1
        labels: {severity: warning}
        annotations:
          finding: certificate-expiring
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/security.md#certificate-rotation
          summary: "{{ $labels.file }} of {{ $labels.instance }} expires soon"
          description: >-
            Renew it with `sealane domain issue`, and deploy it with `sealane topology apply`. For ca.crt or chain.pem, rotate the CA.
      - alert: SealaneClientCertificateExpiresSoon
        expr: max by (principal) (sealane_client_certificate_needs_renewal) == 1
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/administration.md#connected-clients
          summary: "The client certificate of {{ $labels.principal }} expires soon"
          description: Renew it, and restart the application. `sealane client list` shows its hosts and the date.
      - alert: SealaneTlsFilesUnusable
        expr: sealane_tls_files_unusable == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          finding: certificate-expiring
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/security.md#certificate-rotation
          summary: "{{ $labels.instance }} could not restart or reconnect because of TLS files"
          description: Open connections still work. `sealane status` or the log of the process names the file and the cause.
      - alert: SealaneWritesRefused
        expr: sealane_replication_under_min_isr_partitions > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: under-min-isr
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/scale.md#replace-a-failed-broker
          summary: "{{ $value }} partitions led by {{ $labels.instance }} refuse acks=all"
          description: Fewer replicas are in sync than min.insync.replicas. `sealane status` names the brokers.
      - alert: SealaneUnderReplicated
        expr: sealane_replication_under_replicated_partitions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          finding: under-replicated
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/scale.md#replace-a-failed-broker
          summary: "{{ $value }} partitions led by {{ $labels.instance }} are under-replicated"
          description: Losing another broker may stop writes. `sealane status` names the replicas that are out of sync.
      - alert: SealaneNoController
        expr: sum by (cluster) (sealane_controller_active) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: quorum
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md#the-metadata-quorum-is-lost
          summary: "cluster {{ $labels.cluster }} has {{ $value }} active controllers"
          description: No topic, broker or leader can change until the metadata quorum has a leader.
      - alert: SealaneLogOffline
        expr: sealane_log_offline_partitions > 0
        labels: {severity: critical}
        annotations:
          finding: log-offline
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/disk-full.md
          summary: "{{ $value }} logs of {{ $labels.instance }} refuse appends after a disk error"
          description: The broker's log names file and position. Look at the disk, then restart the broker.
      - alert: SealaneDiskFilling
        expr: sealane_disk_filling == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          finding: disk-filling
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/disk-full.md
          summary: "the disk of {{ $labels.instance }} will be full soon"
          description: "`sealane status` shows the time that is left. Shorten retention or enlarge the disk."
      - alert: SealaneDiskOffline
        expr: sealane_disk_offline == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: disk-offline
          summary: "The data directory {{ $labels.log_dir }} of {{ $labels.instance }} is offline"
          description: Its replicas stay out of sync. Repair the disk and restart the broker, or run sealane cluster disk replace or abandon.
          runbook_url: http://127.0.0.1:9600/ops/docs/routine.md#several-disks
      - alert: SealaneDiskSaturated
        # An older broker reports only its highest latency.
        expr: sealane_broker_disk_saturated == 1 or (sealane_broker_disk_latency_seconds > 0.1 unless sealane_broker_disk_saturated)
        for: 5m
        labels: {severity: warning}
        annotations:
          finding: disk-saturated
          summary: "{{ $labels.instance }} keeps waiting for its disk for over 100 ms"
          description: Give the volume more IOPS or throughput, raise the producers' linger.ms, or add brokers and reassign partitions to them.
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/deploy.md#a-saturated-disk-or-shard
      - alert: SealaneShardSaturated
        expr: rate(sealane_shard_cpu_seconds_total[5m]) > 0.9 and ignoring (shard) sealane_broker_ready
        for: 5m
        labels: {severity: warning}
        annotations:
          finding: shard-saturated
          summary: "shard {{ $labels.shard }} of {{ $labels.instance }} uses over 90 % of a core"
          description: Raise the producers' linger.ms and batch.size. Add cores or brokers, or partitions if only one shard is busy.
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/deploy.md#a-saturated-disk-or-shard
      - alert: SealaneShardsPaused
        expr: rate(sealane_shards_paused_seconds_total[5m]) > 0.25 and sealane_shards_in_use > 1 and sealane_broker_ready
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "all shards of {{ $labels.instance }} pause for over 25 % of the time"
          description: Look for clients that keep reconnecting or poll admin APIs, for frequent scrapes, and for a CPU limit that throttles the broker.
          runbook_url: http://127.0.0.1:9600/ops/docs/reference/limits.md#shards
      - alert: SealaneRetentionHeldBack
        expr: sealane_log_future_timestamp_partitions > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          finding: future-timestamp
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/disk-full.md
          summary: "a future timestamp holds back retention in {{ $value }} partitions of {{ $labels.instance }}"
          description: "`sealane status` names the partition and the offset."
      - alert: SealaneBrokerCannotCommit
        expr: sealane_broker_cannot_commit == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          finding: '{{ if eq $labels.cause "isolated" }}isolated{{ else }}disk-stalled{{ end }}'
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md#a-disk-hangs-or-a-broker-is-isolated
          summary: "{{ $labels.instance }} cannot commit: {{ $labels.cause }}"
          description: "`sealane status` shows whether other brokers have taken over. Check the broker's volume or network."
      - alert: SealaneDiskFull
        expr: sealane_disk_writable == 0 or sealane_replication_lack_room > 0 or increase(sealane_log_no_space_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          finding: disk-full
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/disk-full.md
          summary: "the disk of {{ $labels.instance }} is full"
          description: Its partitions are led elsewhere meanwhile. Free room or shorten retention; the broker goes on by itself.
      - alert: SealaneStoredBytesDamaged
        expr: increase(sealane_log_corrupt_reads_total[5m]) > 0 or increase(sealane_replication_scrub_finds_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md#a-replica-is-damaged
          summary: "{{ $labels.instance }} found corrupt data on disk"
          description: The replica is repaired from its leader. If this repeats, the disk is failing.
      - alert: SealaneUpkeepOverdue
        expr: sealane_log_upkeep_overdue > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          finding: upkeep-overdue
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md#a-background-task-is-overdue
          summary: "the {{ $labels.task }} of {{ $labels.log_dir }} on {{ $labels.instance }} does not finish"
          description: Look for errors in the broker's log, and check the task's rate limit.
      - alert: SealaneRecordsLost
        expr: sealane_log_lost_record_sets > 0
        labels: {severity: critical}
        annotations:
          finding: records-lost
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md#records-were-set-aside
          summary: "{{ $labels.instance }} has set aside records that their partition has lost"
          description: Run sealane status, which names the records, when they expire, and the command that reads them.
      - alert: SealaneCleanupPaused
        expr: sealane_log_cleanup_paused > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          finding: cleanup-paused
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md#retention-and-compaction-are-paused
          summary: "Retention and compaction are paused on {{ $labels.instance }}"
          description: Check the settings of the topics, then run the command that sealane status prints.
      - alert: SealaneCompactionStuck
        expr: sealane_cleaner_uncleanable_partitions > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md
          summary: "{{ $value }} compacted logs of {{ $labels.instance }} grow without bound"
          description: The broker's log says why they cannot be compacted.
      - alert: SealaneTierBehind
        expr: sealane_tier_waiting_seconds > 900
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/tiered-storage.md#when-the-store-fails
          summary: "segments of {{ $labels.instance }} have waited over 15 minutes for their upload"
          description: Run sealane status, which names the cause and says how long the disks will last.
      - alert: SealaneTierDamaged
        expr: sealane_tier_damaged_partitions > 0
        labels: {severity: critical}
        annotations:
          finding: tier-damaged
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/tiered-storage.md#when-the-store-fails
          summary: "{{ $labels.instance }} cannot read some old records from the tier"
          description: Run sealane status, which names the object and the offsets.
      - alert: SealaneHandshakesFail
        expr: increase(sealane_server_failed_handshakes_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/security.md#certificate-rotation
          summary: "TLS handshakes with {{ $labels.instance }} fail"
          description: A peer's certificate is wrong, expired or revoked. The broker's log names it.
      - alert: SealaneConnectionsRefused
        expr: increase(sealane_server_refused_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/deploy.md#sizing
          summary: "{{ $labels.instance }} refuses connections"
          description: The broker's connection limit, or that of one client address, is reached.

      - alert: SealaneConfigurationOutdated
        expr: sealane_configuration_outdated == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/rolling-upgrades.md
          summary: "{{ $labels.instance }} has not applied a change to its configuration file"
          description: A broker applies a changed file when it restarts. A mirror has refused the file, and its log says why.

  - name: sealane-links
    rules:
      - alert: SealaneLinkBroken
        expr: |
          max without (instance) (sealane_mirror_link_verdict{verdict="BROKEN"}) == 1
          or (max without (instance) (sealane_mirror_link_verdict{verdict="STALLED"}) == 1 unless on (link) sealane:link_explained)
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: '{{ if eq $labels.verdict "BROKEN" }}link-broken{{ else }}link-stalled{{ end }}'
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#verdicts
          summary: "link {{ $labels.link }} is {{ $labels.verdict }}"
          description: "`sealane status` says why."
      - alert: SealaneLinkPartitionsStopped
        expr: sealane_mirror_stopped_partitions > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: link-broken
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#causes-of-stopped-partitions
          summary: "{{ $value }} partitions of {{ $labels.link }} are not being replicated"
          description: They stay stopped until an operator acts. `sealane status` has the causes.
      - alert: SealaneLinkBehind
        expr: sealane_mirror_lag_seconds > 5 unless sealane_mirror_backup_age_seconds unless on (link) (sealane:link_end_down or sealane:link_offline)
        for: 1m
        labels: {severity: warning}
        annotations:
          finding: lagging
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#find-the-cause
          summary: "link {{ $labels.link }} is {{ $value | humanizeDuration }} behind"
          description: A failover now would lose more than 5 s of records. Set this threshold to your RPO.
      - alert: SealaneBackupBehind
        expr: sealane_mirror_backup_age_seconds > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          finding: lagging
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/backup.md
          summary: "the newest restore point of {{ $labels.link }} is {{ $value | humanizeDuration }} old"
          description: "`sealane status` says why. Set this threshold to the backup's RPO."
      - alert: SealaneCompletenessBehind
        # One path from a site is enough. A site that is down or intermittent raises no second alert.
        expr: |
          time() - sealane:complete_until_seconds > 600
          unless on (site) (sealane:site_down or sealane:site_intermittent)
        for: 5m
        labels: {severity: warning}
        annotations:
          finding: completeness-stalled
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/regions.md#completeness
          summary: "{{ $labels.target }} is not complete for the last 10 minutes of {{ $labels.site }}"
          description: "`sealane status` names the cause, such as an open transaction or a slow clock."
      - alert: SealaneLinkApart
        # A standby mirror need not be connected, and SealaneLinkBroken reports a link that has stalled.
        expr: |
          min by (link) (max by (link, role) (sealane_mirror_link_connected)) == 0
          unless on (link) (sealane:link_explained or sealane_mirror_link_verdict{verdict="STALLED"} == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: link-stalled
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#connection-problems
          summary: "the source and target sides of {{ $labels.link }} are not connected"
          description: A mirror process is down, or the link's address cannot be reached.
      - alert: SealaneRecordsSkipped
        expr: increase(sealane_mirror_gaps_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          finding: records-skipped
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#the-gap-ledger
          summary: "records of {{ $labels.link }} were lost at the source before they were replicated"
          description: The gap ledger of the target's mirror lists them (gaps.jsonl).
      - alert: SealaneSourceGaveUp
        expr: sealane_mirror_hold_lost_records > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: records-expired
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#retention-hold-at-the-source
          summary: "records for {{ $labels.link }} expired at {{ $labels.instance }} before they were replicated"
          description: The source's retention hold has a time limit. Start the link's mirror; see sealane status.
      - alert: SealaneLeaseVoterLost
        expr: min without (instance) (sealane_mirror_lease_seconds) == 0 unless on (link) sealane:link_end_down
        for: 1m
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/pairs.md#split-brain-protection
          summary: "a broker of {{ $labels.cluster }} has no lease from the {{ $labels.voter }} of {{ $labels.link }}"
          description: Writes stop when the last lease expires, and a failover needs the witness. See sealane status.
      - alert: SealaneLeaseExpired
        # The standby of a pair needs no lease.
        expr: |
          min without (instance) (max without (voter) (sealane_mirror_lease_seconds)) == 0
          unless on (cluster, link) (sealane_mirror_lease_seconds and on (cluster) sealane:at_standby and on (link) sealane:link_into_served_pair)
        for: 30s
        labels: {severity: critical}
        annotations:
          finding: lease-expired
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/recovery.md#override-the-lease
          summary: "clients cannot write the topics of {{ $labels.link }} at a broker of {{ $labels.cluster }}"
          description: Its lease has run out. The standby may have taken over, so run `sealane status` before anything else.

  - name: sealane-pairs
    rules:
      # The second line keeps it quiet in a Prometheus that scrapes only a healthy standby.
      - alert: SealanePairUnavailable
        expr: |
          max by (pair) (sealane_pair_primary) == 0
          and (max by (pair) (sealane_pair_connected) == 0 or count by (pair) (group by (pair, cluster) (sealane_pair_primary)) > 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          finding: not-serving
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/failover.md
          summary: "no broker that Prometheus reaches serves the clients of pair {{ $labels.pair }}"
          description: The primary is lost, its lease has expired, or a switchover is stuck. `sealane status` says what to run.
      - alert: SealanePairSplitBrain
        expr: count by (pair) (max by (pair, cluster) (sealane_pair_primary) == 1) > 1
        for: 30s
        labels: {severity: critical}
        annotations:
          finding: split-brain
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/recovery.md#rejoin-the-old-primary
          summary: "more than one cluster of pair {{ $labels.pair }} accepts writes"
          description: The old primary has not been fenced after a failover. Stop it, or restore the connection between the mirrors.
      - alert: SealanePairImpaired
        expr: min by (pair, cluster) (sealane_pair_impaired) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          finding: cannot-commit
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/troubleshooting.md
          summary: "partitions of pair {{ $labels.pair }} cannot commit at {{ $labels.cluster }}"
          description: This cluster can neither serve the pair nor take it over. `sealane status` says why.
      - alert: SealaneLinkHasOneMirrorLeft
        expr: |
          max by (link) (sealane_mirror_link_members) == 1
          and max by (link) (max_over_time(sealane_mirror_link_members[1d])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          finding: mirror-missing
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/links.md#run-several-mirrors
          summary: "only one mirror still runs link {{ $labels.link }}"
          description: Its loss would stop replication. `sealane status` names the mirror that is down.
      - alert: SealaneMirrorCannotReachPeer
        expr: sealane_mirror_unreachable_peers > 0 unless on () sealane:link_end_down
        for: 10m
        labels: {severity: warning}
        annotations:
          finding: peer-unreachable
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#connection-problems
          summary: "mirror {{ $labels.instance }} cannot reach a broker or mirror of its pair"
          description: The pair may not survive the loss of another mirror. `sealane status` names both ends.
      - alert: SealanePairDisconnected
        expr: min by (pair, cluster) (sealane_pair_connected) == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          finding: no-contact
          runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#connection-problems
          summary: "brokers of {{ $labels.cluster }} have no view of the other cluster of pair {{ $labels.pair }}"
          description: After five minutes clients forget the standby, and some would not follow a failover. Check the other cluster and the mirrors.
      - alert: SealanePairPrimaryChanged
        expr: max by (pair, cluster) (sealane_pair_primary) == 1 and max by (pair, cluster) (max_over_time(sealane_pair_primary[5m] offset 10m)) == 0
        labels: {severity: info}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/failover.md#3-check-the-applications
          summary: "{{ $labels.cluster }} has become the primary of pair {{ $labels.pair }}"
          description: A switchover or failover has happened. `sealane status` shows whether the old primary is a standby again.
      - alert: SealanePairOutOfSync
        expr: max by (pair, cluster) (sealane_pair_sync_state{state="in_sync"}) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          finding: out-of-sync
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/pairs.md#2-check-the-protection
          summary: "the standby of pair {{ $labels.pair }} is out of sync"
          description: A failover now may lose records, and none happens automatically. `sealane status` says why.
      - alert: SealanePairWritesStalled
        expr: max by (pair, cluster) (sealane_pair_sync_stalled_seconds) > 2
        for: 30s
        labels: {severity: critical}
        annotations:
          finding: writes-stalled
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/recovery.md#override-the-lease
          summary: "writes to pair {{ $labels.pair }} have waited {{ $value | humanizeDuration }} for the standby"
          description: The primary may not continue alone, or cannot reach the witness. `sealane status` says what to run.
      - alert: SealaneAutomaticFailoverNotReady
        expr: max by (link) (sealane_pair_automatic_failover_ready) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          finding: no-automatic-failover
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/pairs.md#2-check-the-protection
          summary: "the standby of link {{ $labels.link }} would not take over by itself"
          description: It is out of sync, cannot reach the witness, is on hold, or has just failed over. See `sealane status`.
      - alert: SealaneAutomaticFailover
        # Each failover is an alert of its own. It pages unless the loss of a site of that link has paged since.
        expr: |
          count_values by (link) ("failed_over_at",
            max by (link) (sealane_pair_automatic_failover_timestamp_seconds) > time() - 3600
            unless on (link) (max_over_time(sealane:link_site_paged_seconds[1h])
              >= on (link) max by (link) (sealane_pair_automatic_failover_timestamp_seconds))
          )
        for: 3m
        labels: {severity: critical}
        annotations:
          finding: failed-over-recently
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/failover.md#3-check-the-applications
          summary: "the standby of link {{ $labels.link }} has taken over by itself"
          description: The primary's site was lost within the last hour. `sealane status` reports what happened.

  - name: sealane-evidence
    rules:
      - alert: SealaneAuditLogIncomplete
        expr: sealane_audit_pending_events > 0 or increase(sealane_audit_dropped_events_total[15m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/security.md#when-events-are-missing
          summary: "{{ $labels.instance }} has audit events that are not in the audit log"
          description: The audit topic refuses writes, or a client sends many refused requests. See `sealane events`.
      - alert: SealaneDrillFailed
        # A site that was down has missed the latest verdict.
        expr: |
          min by (subject, kind) (
            sealane_drill_passed and topk by (subject, kind) (1, sealane_drill_last_attempt_timestamp_seconds)
          ) == 0
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/drills.md#read-the-result
          summary: "the last {{ $labels.kind }} of {{ $labels.subject }} did not pass"
          description: "`sealane events drill` has the reason."
      - alert: SealaneDrillOverdue
        expr: min by (subject) (sealane_drill_last_passed_age_seconds) > 8 * 86400
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/drills.md#schedule-rehearsals
          summary: "no drill of {{ $labels.subject }} has passed for {{ $value | humanizeDuration }}"
          description: Run `sealane drill run --rehearse`, and set this threshold to your schedule.
      - alert: SealaneDrillMissing
        expr: |
          group by (subject) (label_replace(sealane_pair_primary, "subject", "$1", "pair", "(.*)"))
          unless on (subject) sealane_drill_last_passed_age_seconds
        for: 2d
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/disaster-recovery/drills.md#schedule-rehearsals
          summary: "no passed drill of pair {{ $labels.subject }} is on record"
          description: None has passed, or the topic of the drill records was deleted. Run `sealane drill run --rehearse`.

  # Written by `sealane topology drift --metrics=FILE`.
  - name: sealane-topology
    rules:
      - alert: SealaneDrift
        expr: sealane_topology_differences > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/monitoring.md#configuration-drift
          summary: "{{ $value }} differences from topology {{ $labels.topology }}"
          description: "`sealane topology drift` names them."
      - alert: SealaneDriftUnknown
        expr: sealane_topology_unknown > 0 or time() - sealane_topology_compared_time_seconds > 86400
        for: 30m
        labels: {severity: warning}
        annotations:
          runbook_url: http://127.0.0.1:9600/ops/docs/cluster/monitoring.md#configuration-drift
          summary: "the drift of topology {{ $labels.topology }} is unknown"
          description: A host or cluster did not answer, or nothing has been compared for a day.
