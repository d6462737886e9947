# What each alert of ops/prometheus/sealane.rules.yml fires on, and that a healthy cluster fires none.
rule_files: [sealane.rules.yml]
evaluation_interval: 30s
group_eval_order: [sealane-causes, sealane-brokers, sealane-links, sealane-pairs, sealane-evidence, sealane-topology]

tests:
  - name: all is well
    interval: 30s
    input_series:
      - {series: 'up{job="sealane", instance="a"}', values: "1x40"}
      - {series: 'sealane_controller_active{cluster="korea", instance="a"}', values: "1x40"}
      - {series: 'sealane_controller_active{cluster="korea", instance="b"}', values: "0x40"}
      - {series: 'sealane_replication_under_min_isr_partitions{instance="a"}', values: "0x40"}
      - {series: 'sealane_replication_under_replicated_partitions{instance="a"}', values: "0x5 3x6 0x30"}
      - {series: 'sealane_disk_filling{instance="a"}', values: "0x5 1x4 0x30"}
      - {series: 'sealane_disk_writable{instance="a"}', values: "1x40"}
      - {series: 'sealane_tier_waiting_seconds{instance="a"}', values: "0+30x10 0x30"}
      - {series: 'sealane_server_failed_handshakes_total{instance="a"}', values: "7x40"}
      - {series: 'sealane_mirror_link_verdict{link="a->b", verdict="OK"}', values: "1x40"}
      - {series: 'sealane_mirror_link_verdict{link="a->b", verdict="BROKEN"}', values: "0x40"}
      - {series: 'sealane_mirror_lag_seconds{link="a->b"}', values: "0.2x40"}
      - {series: 'sealane_mirror_gaps_total{link="a->b"}', values: "2x40"}
      - {series: 'sealane_mirror_hold_lost_records{link="a->b", instance="a"}', values: "0x40"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: []}
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: []}

  - name: brokers in trouble
    interval: 30s
    input_series:
      - {series: 'up{job="sealane", instance="a"}', values: "1x3 0x40"}
      - {series: 'sealane_controller_active{cluster="korea", instance="b"}', values: "0x40"}
      - {series: 'sealane_replication_under_min_isr_partitions{instance="b"}', values: "4x40"}
      - {series: 'sealane_replication_under_replicated_partitions{instance="b"}', values: "4x40"}
      - {series: 'sealane_log_offline_partitions{instance="b"}', values: "1x40"}
      - {series: 'sealane_disk_filling{instance="b"}', values: "1x40"}
      - {series: 'sealane_broker_cannot_commit{instance="b", cause="disk-stalled"}', values: "1x40"}
      - {series: 'sealane_broker_cannot_commit{instance="b", cause="isolated"}', values: "0x40"}
      - {series: 'sealane_disk_writable{instance="c"}', values: "0x40"}
      - {series: 'sealane_log_future_timestamp_partitions{instance="b"}', values: "1x40"}
      - {series: 'sealane_log_no_space_total{instance="b"}', values: "0+1x40"}
      - {series: 'sealane_log_corrupt_reads_total{instance="b"}', values: "0+1x40"}
      - {series: 'sealane_log_upkeep_overdue{instance="b", task="scrub"}', values: "1x40"}
      - {series: 'sealane_log_cleanup_paused{instance="b"}', values: "1x40"}
      - {series: 'sealane_log_lost_record_sets{instance="b"}', values: "1x40"}
      - {series: 'sealane_cleaner_uncleanable_partitions{instance="b"}', values: "1x40"}
      - {series: 'sealane_tier_waiting_seconds{instance="b"}', values: "600+30x40"}
      - {series: 'sealane_tier_damaged_partitions{instance="b"}', values: "1x40"}
      - {series: 'sealane_server_failed_handshakes_total{instance="b"}', values: "0+1x40"}
      - {series: 'sealane_server_refused_total{instance="b"}', values: "0+1x40"}
      - {series: 'sealane_configuration_outdated{instance="b"}', values: "1x40"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="SealaneDown"}', value: 1}
          - {labels: '{alertname="SealaneNoController"}', value: 1}
          - {labels: '{alertname="SealaneWritesRefused"}', value: 1}
          - {labels: '{alertname="SealaneUnderReplicated"}', value: 1}
          - {labels: '{alertname="SealaneLogOffline"}', value: 1}
          - {labels: '{alertname="SealaneBrokerCannotCommit"}', value: 1}
          - {labels: '{alertname="SealaneDiskFull"}', value: 2}
          - {labels: '{alertname="SealaneDiskFilling"}', value: 1}
          - {labels: '{alertname="SealaneRetentionHeldBack"}', value: 1}
          - {labels: '{alertname="SealaneStoredBytesDamaged"}', value: 1}
          - {labels: '{alertname="SealaneRecordsLost"}', value: 1}
          - {labels: '{alertname="SealaneUpkeepOverdue"}', value: 1}
          - {labels: '{alertname="SealaneCleanupPaused"}', value: 1}
          - {labels: '{alertname="SealaneCompactionStuck"}', value: 1}
          - {labels: '{alertname="SealaneTierBehind"}', value: 1}
          - {labels: '{alertname="SealaneTierDamaged"}', value: 1}
          - {labels: '{alertname="SealaneHandshakesFail"}', value: 1}
          - {labels: '{alertname="SealaneConnectionsRefused"}', value: 1}
          - {labels: '{alertname="SealaneConfigurationOutdated"}', value: 1}

  - name: only lasting saturation fires
    interval: 30s
    input_series:
      - {series: 'sealane_broker_disk_saturated{instance="lasting"}', values: "1x40"}
      - {series: 'sealane_broker_disk_saturated{instance="brief"}', values: "0x5 1x6 0x30"}
      - {series: 'sealane_broker_disk_saturated{instance="outliers"}', values: "0x40"}
      - {series: 'sealane_broker_disk_latency_seconds{instance="outliers"}', values: "0.3x40"}
      - {series: 'sealane_broker_disk_latency_seconds{instance="older"}', values: "0.3x40"}
      - {series: 'sealane_broker_disk_latency_seconds{instance="older-brief"}', values: "0.05x5 2x6 0.05x30"}
      - {series: 'sealane_broker_ready{instance="lasting"}', values: "1x40"}
      - {series: 'sealane_broker_ready{instance="brief"}', values: "1x40"}
      - {series: 'sealane_shard_cpu_seconds_total{instance="lasting", shard="0"}', values: "0+29x40"}
      - {series: 'sealane_shard_cpu_seconds_total{instance="brief", shard="0"}', values: "0+30x10 315+15x30"}
      - {series: 'sealane_shard_cpu_seconds_total{instance="lasting", shard="1"}', values: "0+30x40"}
      - {series: 'sealane_shard_cpu_seconds_total{instance="mirror", shard="0"}', values: "0+30x40"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SealaneDiskSaturated", instance="lasting"}', value: 1}
          - {labels: '{alertname="SealaneDiskSaturated", instance="older"}', value: 1}
          - {labels: '{alertname="SealaneShardSaturated", instance="lasting"}', value: 2}

  - name: only lasting pauses of a broker with several shards fire
    interval: 30s
    input_series:
      - {series: 'sealane_shards_paused_seconds_total{instance="lasting"}', values: "0+9x40"}
      - {series: 'sealane_shards_in_use{instance="lasting"}', values: "4x40"}
      - {series: 'sealane_broker_ready{instance="lasting"}', values: "1x40"}
      - {series: 'sealane_shards_paused_seconds_total{instance="low"}', values: "0+6x40"}
      - {series: 'sealane_shards_in_use{instance="low"}', values: "4x40"}
      - {series: 'sealane_broker_ready{instance="low"}', values: "1x40"}
      - {series: 'sealane_shards_paused_seconds_total{instance="brief"}', values: "0+0x10 20+20x3 80+0x26"}
      - {series: 'sealane_shards_in_use{instance="brief"}', values: "4x40"}
      - {series: 'sealane_broker_ready{instance="brief"}', values: "1x40"}
      - {series: 'sealane_shards_paused_seconds_total{instance="single"}', values: "0+9x40"}
      - {series: 'sealane_shards_in_use{instance="single"}', values: "1x40"}
      - {series: 'sealane_broker_ready{instance="single"}', values: "1x40"}
      - {series: 'sealane_shards_paused_seconds_total{instance="mirror"}', values: "0+9x40"}
      - {series: 'sealane_shards_in_use{instance="mirror"}', values: "4x40"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (max_over_time(ALERTS{alertstate="firing"}[20m]))'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SealaneShardsPaused", instance="lasting"}', value: 1}

  - name: one of two disks is offline
    interval: 30s
    input_series:
      - {series: 'sealane_disk_offline{log_dir="/a"}', values: "0x10"}
      - {series: 'sealane_disk_offline{log_dir="/b"}', values: "0 1x9"}
    promql_expr_test:
      - expr: 'count by (alertname, log_dir) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="SealaneDiskOffline", log_dir="/b"}', value: 1}

  - name: a link in trouble
    interval: 30s
    input_series:
      - {series: 'sealane_mirror_link_verdict{link="a->b", verdict="STALLED"}', values: "0x3 1x40"}
      - {series: 'sealane_mirror_stopped_partitions{link="a->b"}', values: "2x40"}
      - {series: 'sealane_mirror_lag_seconds{link="a->b"}', values: "0+30x40"}
      - {series: 'sealane_mirror_link_connected{link="a->b", role="producer"}', values: "0x40"}
      - {series: 'sealane_mirror_link_connected{link="a->c", role="consumer"}', values: "0x40"}
      - {series: 'sealane_mirror_gaps_total{link="a->b"}', values: "0x3 1x40"}
      - {series: 'sealane_mirror_hold_lost_records{link="a->b", instance="a"}', values: "1200x40"}
    alert_rule_test:
      - alertname: SealaneLinkBroken
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, link: a->b, verdict: STALLED}
            exp_annotations:
              finding: link-stalled
              runbook_url: http://127.0.0.1:9600/ops/docs/replication/troubleshooting.md#verdicts
              summary: link a->b is STALLED
              description: "`sealane status` says why."
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SealaneLinkBroken"}', value: 1}
          - {labels: '{alertname="SealaneLinkPartitionsStopped"}', value: 1}
          - {labels: '{alertname="SealaneLinkBehind"}', value: 1}
          - {labels: '{alertname="SealaneLinkApart"}', value: 1}
          - {labels: '{alertname="SealaneRecordsSkipped"}', value: 1}
          - {labels: '{alertname="SealaneSourceGaveUp"}', value: 1}

  - name: a backup is judged by its own threshold
    interval: 30s
    input_series:
      - {series: 'sealane_mirror_lag_seconds{link="a->vault"}', values: "12x20 12+30x40"}
      - {series: 'sealane_mirror_backup_age_seconds{link="a->vault"}', values: "12x20 12+30x40"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="SealaneBackupBehind"}', value: 1}

  - name: completeness needs one path from each site that should be connected
    interval: 1m
    input_series:
      - {series: 'sealane_mirror_complete_until_seconds{link="k->g", target="g", site="seoul"}', values: "0x30"}
      - {series: 'sealane_mirror_complete_until_seconds{link="t->g", target="g", site="seoul"}', values: "0+60x30"}
      - {series: 'sealane_mirror_complete_until_seconds{link="t->g", target="g", site="hq", exported_site="busan"}', values: "60x30"}
      - {series: 'sealane_mirror_complete_until_seconds{link="t->g", target="g", site="ship"}', values: "60x30"}
      - {series: 'sealane_mirror_peer_intermittent{link="ship->t", source="ship"}', values: "1x30"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 14m, exp_samples: []}
      - expr: 'count by (alertname, site) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SealaneCompletenessBehind", site="busan"}', value: 1}

  - name: something runs differently from the topology file
    interval: 30s
    input_series:
      - {series: 'sealane_topology_differences{topology="t"}', values: "2x200"}
      - {series: 'sealane_topology_unknown{topology="t"}', values: "0x200"}
      - {series: 'sealane_topology_compared_time_seconds{topology="t"}', values: "0x200"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="SealaneDrift"}', value: 1}

  - name: nobody has compared for two days
    interval: 2m
    input_series:
      - {series: 'sealane_topology_differences{topology="t"}', values: "0x1600"}
      - {series: 'sealane_topology_unknown{topology="t"}', values: "0x1600"}
      - {series: 'sealane_topology_compared_time_seconds{topology="t"}', values: "0x1600"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 20h, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 48h
        exp_samples:
          - {labels: '{alertname="SealaneDriftUnknown"}', value: 1}

  - name: the standby gives no lease, and later the witness neither
    interval: 30s
    input_series:
      - {series: 'sealane_mirror_lease_seconds{link="a->b", voter="target"}', values: "0x60"}
      - {series: 'sealane_mirror_lease_seconds{link="a->b", voter="witness"}', values: "14x30 0x30"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SealaneLeaseVoterLost"}', value: 1}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="SealaneLeaseVoterLost"}', value: 2}
          - {labels: '{alertname="SealaneLeaseExpired"}', value: 1}

  - name: a healthy pair, one of whose brokers restarts
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="korea", instance="korea"}', values: "1x60"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="korea", instance="korea-2"}', values: "1x20 0 1x39"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="tokyo", instance="tokyo"}', values: "0x60"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="korea", instance="korea"}', values: "1x60"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="tokyo", instance="tokyo"}', values: "1x60"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 11m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 21m
        exp_samples: []

  - name: only the healthy standby of a pair is scraped
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="tokyo", instance="tokyo"}', values: "0x60"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="tokyo", instance="tokyo"}', values: "1x60"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: []

  - name: a pair loses its primary, and is failed over five minutes later
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="korea", instance="korea"}', values: "1x40 stale"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="korea", instance="korea"}', values: "1x40 stale"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="tokyo", instance="tokyo"}', values: "0x50 1x60"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="tokyo", instance="tokyo"}', values: "1x40 0x70"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 23m
        exp_samples:
          - {labels: '{alertname="SealanePairUnavailable"}', value: 1}
          - {labels: '{alertname="SealanePairDisconnected"}', value: 1}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 27m
        exp_samples:
          - {labels: '{alertname="SealanePairPrimaryChanged"}', value: 1}
          - {labels: '{alertname="SealanePairDisconnected"}', value: 1}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 45m
        exp_samples:
          - {labels: '{alertname="SealanePairDisconnected"}', value: 1}

  - name: the switchover of a pair is stuck
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="korea", instance="korea"}', values: "0x20"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="tokyo", instance="tokyo"}', values: "0x20"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="korea", instance="korea"}', values: "1x20"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="tokyo", instance="tokyo"}', values: "1x20"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="SealanePairUnavailable"}', value: 1}

  - name: both clusters of a pair accept writes
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="korea", instance="korea"}', values: "1x20"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="tokyo", instance="tokyo"}', values: "1x20"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="SealanePairSplitBrain"}', value: 1}

  - name: the far standby is the primary, and is lost after 20 minutes
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="a"}', values: "0x60"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="a"}', values: "1x60"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="b"}', values: "0x60"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="b"}', values: "1x60"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="far"}', values: "1x40 stale"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="far"}', values: "1x40 stale"}
      - {series: 'sealane_mirror_link_verdict{cluster="a", link="b->a", verdict="PROMOTED"}', values: "1x60"}
      - {series: 'sealane_mirror_lease_seconds{cluster="b", link="b->a", voter="target"}', values: "0x39 stale"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", severity="critical"})', eval_time: 15m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="SealanePairUnavailable"}', value: 1}

  - name: a far standby is cut off, and fails over while the pair still writes
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="a"}', values: "1x60"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="a"}', values: "1x60"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="b"}', values: "0x60"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="b"}', values: "1x60"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="far"}', values: "0x30 1x30"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="far"}', values: "1x10 0x50"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SealanePairDisconnected"}', value: 1}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="SealanePairDisconnected"}', value: 1}
          - {labels: '{alertname="SealanePairSplitBrain"}', value: 1}
          - {labels: '{alertname="SealanePairPrimaryChanged"}', value: 1}

  - name: both near sites are lost, and the far standby has not taken over
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="a"}', values: "1x10 stale"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="a"}', values: "1x10 stale"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="b"}', values: "0x10 stale"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="b"}', values: "1x10 stale"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="far"}', values: "0x30"}
      - {series: 'sealane_pair_connected{pair="shop", cluster="far"}', values: "1x10 0x20"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SealanePairDisconnected"}', value: 1}
          - {labels: '{alertname="SealanePairUnavailable"}', value: 1}

  - name: an automatic pair loses its standby after 10 minutes, and cannot continue alone
    interval: 30s
    input_series:
      - {series: 'sealane_pair_sync_state{pair="shop", cluster="korea", state="in_sync"}', values: "1x20 0x20"}
      - {series: 'sealane_pair_sync_state{pair="shop", cluster="korea", state="leaving"}', values: "0x20 1x20"}
      - {series: 'sealane_pair_sync_stalled_seconds{pair="shop", cluster="korea"}', values: "0.04x20 30+30x20"}
      - {series: 'sealane_pair_automatic_failover_ready{link="korea->tokyo"}', values: "1x20 0x20"}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: []}
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="SealanePairOutOfSync"}', value: 1}
          - {labels: '{alertname="SealanePairWritesStalled"}', value: 1}
          - {labels: '{alertname="SealaneAutomaticFailoverNotReady"}', value: 1}

  - name: an automatic failover is reported for an hour
    interval: 30s
    input_series:
      - {series: 'sealane_pair_automatic_failover_timestamp_seconds{link="korea->tokyo"}', values: "_x20 600x140"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 69m
        exp_samples:
          - {labels: '{alertname="SealaneAutomaticFailover"}', value: 1}
      - {expr: 'count(ALERTS{alertstate="firing"})', eval_time: 71m, exp_samples: []}

  - name: a lost site pages once, and hides no trouble of another link
    interval: 30s
    input_series:
      - {series: 'up{job="sealane", cluster="a", instance="a1"}', values: "1x20 0x60 1x60"}
      - {series: 'up{job="sealane", cluster="mirror-a", site="a", instance="am"}', values: "1x20 0x60 1x60"}
      - {series: 'up{job="sealane", cluster="b", instance="bm"}', values: "1x142"}
      - {series: 'sealane_mirror_link_connected{cluster="mirror-a", instance="am", link="a->b", role="consumer"}', values: "1x20 stale _x60 1x60"}
      - {series: 'sealane_mirror_link_connected{cluster="b", instance="bm", link="a->b", role="producer"}', values: "1x20 0x60 1x60"}
      - {series: 'sealane_mirror_link_verdict{cluster="b", instance="bm", link="a->b", verdict="STALLED"}', values: "0x20 1x60 0x60"}
      - {series: 'sealane_mirror_link_verdict{cluster="b", instance="bm", link="c->b", verdict="STALLED"}', values: "0x60 1x20 0x60"}
      - {series: 'sealane_pair_automatic_failover_timestamp_seconds{link="a->b"}', values: "_x21 630x120"}
    promql_expr_test:
      - expr: 'count by (alertname, link) (max_over_time(ALERTS{alertstate="firing"}[2h]))'
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="SealaneSiteDown"}', value: 1}
          - {labels: '{alertname="SealaneLinkBroken", link="c->b"}', value: 1}

  - name: a failover pages although the standby's site has paged before it
    interval: 30s
    input_series:
      - {series: 'up{job="sealane", cluster="b", instance="bm"}', values: "1x4 0x10 1x60"}
      - {series: 'sealane_mirror_link_connected{cluster="b", instance="bm", link="a->b", role="producer"}', values: "1x4 stale _x10 1x60"}
      - {series: 'sealane_pair_automatic_failover_timestamp_seconds{link="a->b"}', values: "_x30 900x40"}
    promql_expr_test:
      - expr: 'count by (alertname) (max_over_time(ALERTS{alertstate="firing"}[1h]))'
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="SealaneSiteDown"}', value: 1}
          - {labels: '{alertname="SealaneAutomaticFailover"}', value: 1}

  - name: a lost host pages once, and a mirror on another host pages too
    interval: 30s
    input_series:
      - {series: 'up{job="sealane", cluster="a", instance="a1:9644"}', values: "1x4 0x20"}
      - {series: 'up{job="sealane", cluster="a", instance="a1:9744"}', values: "1x4 0x20"}
      - {series: 'up{job="sealane", cluster="a", instance="a2:9644"}', values: "1x24"}
      - {series: 'up{job="sealane", cluster="a", instance="a2:9744"}', values: "1x4 0x20"}
      - {series: 'sealane_mirror_link_connected{cluster="a", instance="a1:9744", link="a->b", role="consumer"}', values: "1x4 stale"}
      - {series: 'sealane_mirror_link_connected{cluster="a", instance="a2:9744", link="a->b", role="consumer"}', values: "1x4 stale"}
    promql_expr_test:
      - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="SealaneDown", instance="a1:9644"}', value: 1}
          - {labels: '{alertname="SealaneDown", instance="a2:9744"}', value: 1}

  - name: a network partition between the sites pages once for each pair
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="a"}', values: "1x20"}
      - {series: 'sealane_mirror_link_verdict{cluster="b", link="a->b", verdict="STALLED"}', values: "1x20"}
      - {series: 'sealane_mirror_link_verdict{cluster="a", link="b->a", verdict="STALLED"}', values: "1x20"}
      - {series: 'sealane_pair_primary{pair="bank", cluster="d"}', values: "1x20"}
      - {series: 'sealane_mirror_link_verdict{cluster="c", link="d->c", verdict="STALLED"}', values: "1x20"}
      - {series: 'sealane_mirror_link_verdict{cluster="d", link="c->d", verdict="PROMOTED"}', values: "1x20"}
      - {series: 'sealane_mirror_link_connected{cluster="d", link="c->d", role="producer"}', values: "0x20"}
    promql_expr_test:
      - expr: 'count by (alertname, link) (ALERTS{alertstate="firing"})'
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="SealaneLinkBroken", link="a->b"}', value: 1}
          - {labels: '{alertname="SealaneLinkBroken", link="d->c"}', value: 1}

  - name: an isolated primary pages once, and so does each later fault
    interval: 30s
    input_series:
      - {series: 'sealane_pair_primary{pair="shop", cluster="a"}', values: "1x3 0x60"}
      - {series: 'sealane_pair_primary{pair="shop", cluster="b"}', values: "0x3 1x60"}
      - {series: 'sealane_pair_sync_state{pair="shop", cluster="b", state="in_sync"}', values: "_x4 0x25 1x9 0x24"}
      - {series: 'sealane_pair_automatic_failover_timestamp_seconds{cluster="b", link="a->b"}', values: "_x4 110x60"}
      - {series: 'sealane_mirror_lease_seconds{cluster="a", link="a->b", voter="target"}', values: "9x3 0x25 9x9 0x24"}
      - {series: 'sealane_mirror_link_verdict{cluster="b", link="a->b", verdict="STALLED"}', values: "0x3 1x25 0x9 1x24"}
      - {series: 'sealane_mirror_link_verdict{cluster="a", link="b->a", verdict="STALLED"}', values: "0x39 1x24"}
      - {series: 'sealane_mirror_link_connected{cluster="a", link="b->a", role="producer"}', values: "1x3 0x25 1x9 0x24"}
    promql_expr_test:
      - expr: 'count by (alertname) (max_over_time(ALERTS{alertstate="firing", severity="critical"}[1h]))'
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="SealaneAutomaticFailover"}', value: 1}
      - expr: 'count by (alertname, link) (ALERTS{alertstate="firing", severity="critical"})'
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="SealaneAutomaticFailover", link="a->b"}', value: 1}
          - {labels: '{alertname="SealaneLinkBroken", link="b->a"}', value: 1}

  - name: a second failover within the hour pages again
    interval: 30s
    input_series:
      - {series: 'sealane_pair_automatic_failover_timestamp_seconds{link="a->b"}', values: "60x20 600x20"}
    promql_expr_test:
      - expr: 'count by (alertname) (max_over_time(ALERTS{alertstate="firing"}[1h]))'
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="SealaneAutomaticFailover"}', value: 2}

  - name: drills fail, and the audit log is behind
    interval: 30s
    input_series:
      - {series: 'sealane_audit_pending_events{instance="a"}', values: "3x20"}
      - {series: 'sealane_drill_passed{subject="shop", kind="rehearsal"}', values: "0x20"}
      - {series: 'sealane_drill_last_attempt_timestamp_seconds{subject="shop", kind="rehearsal"}', values: "5x20"}
      - {series: 'sealane_drill_passed{kind="failover", instance="was down"}', values: "0x20"}
      - {series: 'sealane_drill_last_attempt_timestamp_seconds{kind="failover", instance="was down"}', values: "5x20"}
      - {series: 'sealane_drill_passed{kind="failover", instance="a"}', values: "1x20"}
      - {series: 'sealane_drill_last_attempt_timestamp_seconds{kind="failover", instance="a"}', values: "9x20"}
      - {series: 'sealane_drill_last_passed_age_seconds{subject="shop", kind="rehearsal"}', values: "700000x20"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="SealaneAuditLogIncomplete"}', value: 1}
          - {labels: '{alertname="SealaneDrillFailed"}', value: 1}
          - {labels: '{alertname="SealaneDrillOverdue"}', value: 1}

  - name: one of two pairs has no drill on record
    interval: 4m
    input_series:
      - {series: 'sealane_pair_primary{pair="shop"}', values: "1x20"}
      - {series: 'sealane_pair_primary{pair="bank"}', values: "1x20"}
      - {series: 'sealane_drill_last_passed_age_seconds{subject="bank"}', values: "60x20"}
    promql_expr_test:
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="pending"})'
        eval_time: 1h
        exp_samples:
          - {labels: '{alertname="SealaneDrillMissing", subject="shop"}', value: 1}

  - name: an intermittent site is offline, and other links have faults
    interval: 30s
    input_series:
      - {series: 'up{job="sealane", cluster="offline", instance="o"}', values: "0x10"}
      - {series: 'up{job="sealane", cluster="steady", instance="s"}', values: "0x10"}
      - {series: 'sealane_mirror_lag_seconds{link="offline"}', values: "900x10"}
      - {series: 'sealane_mirror_link_connected{link="offline", role="producer"}', values: "0x10"}
      - {series: 'sealane_mirror_link_verdict{link="offline", verdict="STALLED"}', values: "1x10"}
      - {series: 'sealane_mirror_peer_intermittent{link="offline", role="producer", source="offline"}', values: "1x10"}
      - {series: 'sealane_mirror_link_connected{link="steady", role="producer"}', values: "0x10"}
      - {series: 'sealane_mirror_link_verdict{link="steady", verdict="STALLED"}', values: "1x10"}
      - {series: 'sealane_mirror_link_connected{link="connected", role="producer"}', values: "1x10"}
      - {series: 'sealane_mirror_link_verdict{link="connected", verdict="STALLED"}', values: "1x10"}
      - {series: 'sealane_mirror_peer_intermittent{link="connected", role="producer", source="connected"}', values: "1x10"}
      - {series: 'sealane_mirror_link_connected{link="replaced", role="producer"}', values: "0x10"}
      - {series: 'sealane_mirror_link_verdict{link="replaced", verdict="BROKEN"}', values: "1x10"}
      - {series: 'sealane_mirror_peer_intermittent{link="replaced", role="producer", source="replaced"}', values: "1x10"}
      - {series: 'sealane_mirror_link_connected{link="hub-lost", role="producer"}', values: "0x10"}
      - {series: 'sealane_mirror_link_verdict{link="hub-lost", verdict="STALLED"}', values: "1x10"}
      - {series: 'sealane_mirror_link_verdict{link="hub-lost", verdict="TARGET_LOST"}', values: "1x10"}
      - {series: 'sealane_mirror_peer_intermittent{link="hub-lost", role="producer", source="hub-lost"}', values: "1x10"}
    promql_expr_test:
      - expr: 'count by (alertname, link, site) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="SealaneSiteDown", site="steady"}', value: 1}
          - {labels: '{alertname="SealaneLinkBroken", link="steady"}', value: 1}
          - {labels: '{alertname="SealaneLinkBroken", link="connected"}', value: 1}
          - {labels: '{alertname="SealaneLinkBroken", link="replaced"}', value: 1}
          - {labels: '{alertname="SealaneLinkBroken", link="hub-lost"}', value: 1}

  - name: a pair loses its margins
    interval: 30s
    input_series:
      - {series: 'sealane_tls_files_unusable{instance="a"}', values: "1x40"}
      - {series: 'sealane_tls_certificate_needs_renewal{instance="a", file="cert.pem"}', values: "1x40"}
      - {series: 'sealane_pair_impaired{pair="shop", cluster="b"}', values: "1x40"}
      - {series: 'sealane_mirror_unreachable_peers{instance="m"}', values: "1x40"}
      - {series: 'sealane_mirror_link_members{link="a->b"}', values: "2x5 1x35"}
      - {series: 'sealane_mirror_link_members{link="c->b"}', values: "1x40"}
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="SealaneTlsFilesUnusable"}', value: 1}
          - {labels: '{alertname="SealaneCertificateExpiresSoon"}', value: 1}
          - {labels: '{alertname="SealanePairImpaired"}', value: 1}
          - {labels: '{alertname="SealaneMirrorCannotReachPeer"}', value: 1}
          - {labels: '{alertname="SealaneLinkHasOneMirrorLeft"}', value: 1}
