# Topologies that together have every key, for test_topology_keys.py. No value is its key's default, and the first use of a key is the
# one that is tested. Only a file with `reach` is also planned, which takes longer, so it has the keys that are not rendered.
planned pair:
  version: 1
  name: shop
  reach: [sh, host, "{host}1"]
  domains: [{name: east}]
  clusters: [{name: east, domain: east, hosts: [127.0.0.11]}, {name: west, domain: east, hosts: [127.0.0.21]}]
  pairs: [{name: main, clusters: [east, west], topics: ["*"], clients: {domain: east, certificate_names: [kafka1.example]}}]

planned:
  version: 1
  name: shop
  reach: [sh, host, "{host}1"]
  domains: [{name: east, revoked: [gone]}]
  clusters:
    - name: east
      domain: east
      hosts: [127.0.0.11]
      certificate_names: [kafka1.example]
      options: {num.partitions: 2}
      topics: [{name: orders, partitions: 2, replication_factor: 1, config: {retention.ms: 5000}}]
      quotas:
        - {user: billing, client_id: job, limits: {producer_byte_rate: 1000}}
        - {host: 10.0.0.1, limits: {connection_creation_rate: 5}}
      access:
        trial: true
        users: [{name: billing, password_file: password1}]
        acls:
          - {allow: billing, operations: [read], topics: [orders], groups: [billing], host: 10.0.0.1}
          - {deny: audit, operations: [all], transactional_ids: [t], cluster: true}

listeners:
  version: 1
  name: shop
  paths: {data: /data, secrets: keys}
  domains:
    - {name: west, secrets: elsewhere, ca: west.crt, admins: [alice], viewers: [bob]}
    - {name: east}
  clusters:
    - {name: west, domain: west, cluster_id: MkU3OEVBNTcwNTJENDM2Qg, voters: [2], address_map: {"w1:9093": "tunnel:1"}, tls_server_name: w,
       brokers: [{id: 1, host: w1, rack: a, identity: own, data_dir: /disk, admin: "0.0.0.0:1"}, {id: 2, host: w2}]}
    - name: east
      domain: east
      brokers:
        - id: 1
          host: e1
          listeners:
            - {name: tls, address: "0.0.0.0:9000", advertised: "e1:9001"}
            - {name: optional, address: "0.0.0.0:9002", client_auth: requested}
            - {name: plain, address: "127.0.0.1:9003", tls: none}
            - name: sasl
              address: "0.0.0.0:9004"
              sasl:
                mechanisms: [PLAIN, GSSAPI, OAUTHBEARER]
                or_certificate: true
                plain_users_file: users
                kerberos: {keytab: keytab, principal_to_local_rules: "RULE:[1:$1]"}
                oauthbearer: {jwks_url: "https://idp/keys", issuer: idp, audience: [kafka], principal_claim: email}
            - {name: tokens, address: "0.0.0.0:9005", sasl: {mechanisms: [OAUTHBEARER], oauthbearer: {jwks_file: jwks, issuer: i, audience: [k]}}}
  crossings: [{from: west, to: east, topics: [logs], why: reports}]
  links: [{from: west, to: east, kind: aggregate, topics: [logs]}]
  mirrors: [{domain: west, host: m1, data_dir: /mirror, admin: "0.0.0.0:2", address: "0.0.0.0:3", advertised: "nat:4"}, {domain: east, host: m2}]

pair:
  version: 1
  name: shop
  domains: [{name: east}, {name: west}, {name: third}, {name: apps}]
  datacenters: [{name: east, region: r1}, {name: west}, {name: third}]
  clusters:
    - {name: east, domain: east, datacenter: east, brokers: [{id: 1, host: e1, pair_listeners: [{pair: main, address: "0.0.0.0:7000", advertised: "e:7001"}]}]}
    - {name: west, domain: west, datacenter: west, hosts: [w1]}
    - {name: third, domain: third, datacenter: third, hosts: [t1]}
  crossings:
    - {from: east, to: west, topics: ["*"], why: pair, acls: true, users: true}
    - {from: west, to: east, topics: ["*"], why: pair, acls: true, users: true}
  pairs:
    - name: main
      clusters: [east, west]
      topics: {include: ["*"], exclude: [local]}
      groups: [billing]
      synchronous: [payments]
      degrade_after: 7s
      witness: third
      failover: automatic
      options: {num.partitions: 3}
      links: [there, back]
      clients: {ports: [8000, 8002], domain: apps, client_auth: requested, names: kafka.example, sasl: {mechanisms: [SCRAM-SHA-512]}}
      access: {users: [{name: billing, password_file: password1}]}
      acls: true
      objectives: {rpo: 3s, rto: 5m}
      detection: 7s
      lease: 20s
      queue_bytes: 8MiB
      connections: 3
      compression: false
      replication_factor: 1
      bandwidth: 5MiB/s
      topic_config: {override: {retention.ms: 5000}}
  drills: [{name: monthly, link: there, records_per_second: 5, record_bytes: 100, probe_partitions: 1, baseline: 2s, after: 2s}]

asynchronous pair:
  version: 1
  name: shop
  paths: {run: /sockets}
  domains: [{name: east}]
  clusters:
    - {name: east, domain: east, hosts: [e1], schema_registry: {url: "https://r1"}}
    - {name: west, domain: east, hosts: [w1], schema_registry: {url: "https://r2"}}
  pairs:
    - {name: main, clusters: [east, west], topics: ["*"], clients: {tls: none, advertised: "k{id}.{cluster}.example"},
       on_isolation: stop, on_gap: ledger, standby: true, linger: 5ms, schemas: import}
  mirrors: [{domain: east, host: m1, rack: a}]

far standby:
  version: 1
  name: shop
  domains: [{name: east}]
  clusters: [{name: east, domain: east, hosts: [e1]}, {name: west, domain: east, hosts: [w1]}, {name: far, domain: east, hosts: [f1]}]
  pairs: [{name: main, clusters: [east, west], far_standby: far, topics: ["*"], clients: {tls: none}}]
  mirrors: [{domain: east, host: m1}]

links:
  version: 1
  name: shop
  domains: [{name: east, hash_key: hash1}, {name: west}, {name: third}, {name: hub}]
  clusters:
    - {name: east, domain: east, hosts: [e1], schema_registry: {url: "https://r1", user: u, secret_file: password1, ca: r.crt}}
    - {name: west, domain: west, hosts: [w1]}
    - {name: third, domain: third, hosts: [t1]}
    - name: hub
      domain: hub
      hosts: [h1]
      schema_registry:
        {url: "https://r2", secret_file: password2, tls: {ca: c.crt, certificate: r.crt, key: r.key}, extensions: {logicalCluster: c1},
         oauth: {token_url: "https://idp/token", client_id: mirror, scope: registry, ca: idp.crt}}
  crossings:
    - {from: east, to: west, topics: [orders], why: standby, acls: true}
    - {from: east, to: hub, topics: ["logs*", users, people, table], why: reports, schemas: true}
    - {from: west, to: hub, topics: [secret], why: reports, records: [{key: drop}], compression: false}
  links:
    - name: standby
      from: east
      to: west
      kind: replica
      topics: [orders]
      groups: [billing]
      objectives: {rpo: 3s, rto: 5m}
      detection: 7s
      on_isolation: stop
      witness: third
      lease: 20s
      on_gap: ledger
      acls: true
      acl_principals: "RULE:^(.*)$/$1/L"
      standby: true
      linger: 5ms
      queue_bytes: 8MiB
      connections: 3
      compression: false
      topic_config: {override: {retention.ms: 5000}, exclude: [segment.ms], follow_retention: true}
      replication_factor: 1
      bandwidth: 5MiB/s
    - name: logs
      from: east
      to: hub
      kind: aggregate
      topics: ["logs*"]
      groups: [readers]
      begin: latest
      target_topic: "east.{topic}"
      rename: [{from: logs1, to: first}]
      group_prefix: east.
      alter_shared_topics: true
      topic_config: {sync: false}
      schemas: {values: [logs1], keys: [logs2], exclude: [logs3], detect: true, subject_prefix: e., copy_unframed: true, deleted_ids: [7],
                allow_split_keys: true}
    - {from: west, to: hub, kind: aggregate, topics: [secret]}
    - name: masked
      from: east
      to: hub
      kind: aggregate
      topics: [users, people, table]
      schemas: true
      records:
        - topics: [users]
          where:
            - {header: kind, in: [a]}
            - {field: country, not_in: [b]}
            - {any: [{part: key, exists: true}, {all: [{header: h, exists: true}, {header: i, exists: true}]}]}
          allow_stale_values: true
          format: json
          keep: [id]
          hash: [email]
          key: hash
          headers: [trace]
          add_headers: [{name: site, value: east, where: {header: kind, in: [a]}}]
        - {topics: [people], format: avro, keep: [id], key: drop, schema: reduced}
        - {topics: [table], format: json, envelope: debezium, where: {field: country, in: [a]}, deletions: all_keys}

fleet:
  version: 1
  name: shop
  domains: [{name: hub}]
  datacenters: [{name: hub}]
  clusters: [{name: hub, domain: hub, datacenter: hub, hosts: [h1]}]
  fleets:
    - name: stores
      sites: [store1]
      domain: {renewal: hosts}
      datacenter: {region: r}
      cluster: {hosts: ["{site}.example"], intermittent: true}
      mirrors: [{host: "mirror.{site}.example"}]
      crossings: [{to: hub, topics: [sales], why: reports}]
      links: [{to: hub, kind: aggregate, topics: [sales], dial: source, partitions: spread, spread_over: 12}]

regions:
  version: 1
  name: shop
  domains: [{name: all}]
  clusters: [{name: site, domain: all, hosts: [s1]}, {name: one, domain: all, hosts: [o1]}, {name: two, domain: all, hosts: [t1]}]
  links:
    - {from: site, to: one, kind: aggregate, topics: [sales]}
    - {from: site, to: two, kind: aggregate, topics: [sales]}
    - {from: one, to: two, kind: aggregate, topics: [sales], refill: true}
    - {from: two, to: one, kind: groups, topics: [sales], groups: [readers]}

kafka:
  version: 1
  name: shop
  domains: [{name: all}]
  clusters:
    - {name: own, domain: all, hosts: [s1]}
    - {name: old, domain: all, kind: kafka, bootstrap: ["k:9092"], tls: {ca: k.crt, certificate: m.crt, key: m.key}, fence: acls,
       mirror_principal: "User:m"}
    - {name: kerberos, domain: all, kind: kafka, bootstrap: ["g:9092"], sasl: {mechanism: GSSAPI, user: m@R, secret_file: keytab, service_name: k}}
    - name: cloud
      domain: all
      kind: kafka
      bootstrap: ["c:9092"]
      sasl: {mechanism: OAUTHBEARER, secret_file: password1, extensions: {logicalCluster: c1},
             oauth: {token_url: "https://idp/token", client_id: mirror, scope: kafka, ca: idp.crt}}
    - name: msk
      domain: all
      kind: kafka
      bootstrap: ["a:9098"]
      sasl: {mechanism: OAUTHBEARER,
             aws_msk_iam: {region: eu-west-1, method: web-identity, role_arn: "arn:aws:iam::1:role/r", token_file: /token, endpoint: "https://sts"}}
  links:
    - {from: old, to: own, kind: replica, topics: [a]}
    - {from: own, to: old, kind: replica, topics: [a]}
    - {from: kerberos, to: own, kind: aggregate, topics: [b]}
    - {from: cloud, to: own, kind: aggregate, topics: [c]}
    - {from: msk, to: own, kind: aggregate, topics: [d]}

tier:
  version: 1
  name: shop
  domains: [{name: east}]
  clusters: [{name: east, domain: east, hosts: [e1], tier: cold}]
  stores: [{name: cold, url: /cold}]

backups on Kubernetes:
  version: 1
  name: shop
  domains: [{name: east}]
  datacenters: [{name: east, kubernetes: {namespace: east, cluster_domain: k8s.example}}]
  clusters: [{name: east, domain: east, datacenter: east, brokers: [{id: 1}]}]
  mirrors: [{domain: east, volumes: [{path: /backups, claim: backups}]}]
  stores:
    - {name: bucket, url: "s3://b/p", key: store.key, credentials: aws, sse: "aws:kms:dsse", kms_key: k1, storage_class: STANDARD_IA,
       proxy: "http://proxy:1", endpoint: "https://s3.example", region: eu-west-1, addressing: host, ca: s3.crt}
    - {name: role, url: "s3://b/r", key: store.key, auth: {method: web-identity, endpoint: "https://sts", token_file: /token, role_arn: "arn:aws:iam::1:role/r"}}
    - {name: azure, url: "az://account/container/p", key: store.key, auth: {method: workload-identity, client_id: c1, tenant_id: t1}}
  links:
    - {from: east, to: bucket, kind: backup, topics: [a], interval: 20s, keep: 7d, full_every: 1d, full_bandwidth: 5MiB/s}
    - {from: east, to: role, kind: backup, topics: [b]}
    - {from: east, to: azure, kind: backup, topics: [c]}
