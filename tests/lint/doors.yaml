# Who may include whom. Debian puts Boost into the default include path, so the linker cannot
# enforce this; tests/lint/run does. A folder may include itself, what its row allows, and nothing
# else. `external` are third-party include prefixes.
#
# Why these arrows: deciders (core: true) must replay from a seed, so they see no clock, thread,
# socket or file. Shells reach the world only through common/runtime, so that the simulated World
# can run them. Option parsing, YAML and exporters stay at the edge (app, cli and their own folders).

external:
  boost: [boost/]
  openssl: [openssl/]
  yaml: [yaml-cpp/]
  gflags: [gflags/]
  prometheus: [prometheus/]
  spdlog: [spdlog/, fmt/]
  codecs: [lz4, zstd, snappy, zlib.h]
  isal: [isa-l/, xxhash.h]
  re2: [re2/]
  curl: [curl/]
  kerberos: [gssapi/, dlfcn.h]
  xml: [pugixml]
  protobuf: [google/protobuf/]
  posix: [sys/, netinet/, arpa/, unistd.h, fcntl.h, dirent.h, pwd.h, grp.h, poll.h, linux/]

folders:
  common/base: {core: true, allow: [], external: [isal]}
  common/kafka: {core: true, allow: [common/base], external: [codecs, isal]}
  # Where replicas go, for the controller and for the tools that plan; neither includes the other.
  common/placement: {core: true, allow: [common/base]}
  common/runtime: {allow: [common/base], external: [boost]}
  common/runtime_asio: {allow: [common/base, common/runtime, common/identity], external: [boost, curl, kerberos, openssl, posix]}
  common/identity: {allow: [common/base, common/runtime], external: [boost, openssl, posix, re2]}  # Boost.JSON for tokens
  common/config: {allow: [common/base, common/runtime], external: [yaml]}
  common/telemetry: {allow: [common/base, common/runtime, common/config, common/identity], external: [boost, prometheus, spdlog, posix]}
  common/client: {allow: [common/base, common/identity, common/kafka, common/runtime], external: [boost]}
  # Roles, loss and rejoin plans: the broker, the mirror and the command line must decide them alike.
  common/failover: {core: true, allow: [common/base, common/kafka]}
  # The link protocol, as mirrors and the command line speak it to clusters.
  common/link: {allow: [common/base, common/client, common/config, common/failover, common/identity, common/kafka, common/runtime], external: [boost]}
  # Objects in a folder or a bucket, and the backups in them: the mirror writes these, and the command line reads them.
  common/store: {allow: [common/base, common/client, common/config, common/identity, common/runtime], external: [boost, openssl, curl, xml]}
  common/backup: {allow: [common/base, common/client, common/config, common/identity, common/kafka, common/link, common/runtime, common/store], external: [openssl]}
  common/login: {allow: [common/base, common/client, common/config, common/identity, common/runtime, common/store]}
  common/schemas: {allow: [common/base, common/client, common/config, common/identity, common/kafka, common/link, common/login, common/runtime, common/store], external: [boost, protobuf]}
  common/masking: {allow: [common/base, common/config, common/identity, common/kafka, common/runtime, common/schemas], external: [boost, openssl]}
  common/audit: {allow: [common/base], external: [boost]}
  broker/log: {allow: [common/base, common/kafka, common/runtime], external: [boost, isal]}
  broker/transactions: {allow: [common/base, common/kafka, common/runtime, broker/log, broker/coordinator], external: [boost]}
  broker/peers: {allow: [common/base, common/kafka, common/runtime, common/client], external: [boost]}
  broker/quorum: {allow: [common/base, common/kafka, common/runtime, broker/log, broker/peers], external: [boost]}
  broker/replication: {allow: [common/base, common/kafka, common/runtime, common/client, broker/config, broker/log, broker/transactions, broker/metadata, broker/peers], external: [boost]}
  broker/failover: {allow: [broker/errors, common/base, common/config, common/kafka, common/failover, common/link, common/runtime, broker/log, broker/metadata, broker/replication, broker/api, broker/peers, broker/coordinator, broker/transactions], external: [boost]}
  broker/mirrored: {allow: [broker/errors, broker/failover, common/base, common/config, common/kafka, common/failover, common/link, common/runtime, broker/log, broker/metadata, broker/replication, broker/api, broker/peers, broker/coordinator, broker/transactions], external: [boost]}
  # A pair listener stands in front of the ordinary handlers, and takes its cluster's role from the links.
  broker/pair: {allow: [common/base, common/config, common/identity, common/kafka, common/failover, common/link, common/runtime, broker/api, broker/config, broker/coordinator, broker/metadata, broker/replication, broker/failover, broker/mirrored, broker/peers, broker/transactions], external: [boost]}
  broker/metadata: {allow: [broker/errors, broker/config, common/base, common/config, common/identity, common/kafka, common/placement, broker/quotas, common/runtime, broker/log, broker/quorum], external: [boost]}
  broker/errors: {core: true, allow: [common/base, common/kafka]}
  # Meters of what clients use up.
  broker/quotas: {core: true, allow: [common/base]}
  broker/config: {allow: [common/base, common/config, common/identity, common/runtime, broker/log]}
  broker/coordinator: {allow: [broker/errors, common/base, common/kafka, common/runtime, broker/log], external: [boost, re2]}
  broker/groups: {allow: [common/base, common/kafka, common/runtime, broker/coordinator], external: [boost]}
  broker/server: {allow: [common/base, common/identity, common/kafka, common/runtime, common/telemetry, broker/config, broker/api], external: [boost]}
  broker/api: {allow: [broker/errors, common/base, common/config, common/identity, common/kafka, common/runtime, broker/config, broker/quotas, broker/log, broker/transactions, broker/replication, broker/metadata, broker/coordinator, broker/groups, broker/peers, broker/quorum], external: [boost]}
  # The leader's side of share groups. It shares the decisions about a snapshot with the group coordinator.
  broker/queues: {allow: [common/base, common/config, common/kafka, common/runtime, broker/api, broker/config, broker/errors, broker/groups, broker/log, broker/metadata, broker/replication]}
  broker/stepdown: {allow: [common/base, common/kafka, common/runtime, broker/api, broker/metadata, broker/peers], external: [boost]}
  broker/disks: {allow: [common/base, common/kafka, common/runtime, broker/api, broker/log, broker/metadata, broker/replication, broker/stepdown], external: [boost]}
  broker/audit: {allow: [common/audit, common/base, common/identity, common/kafka, common/runtime, broker/api, broker/config, broker/peers]}
  # Old segments in a store. It shares the backups' envelopes and keys, and none of their objects.
  broker/tier: {allow: [common/backup, common/base, common/config, common/kafka, common/runtime, common/store, broker/api, broker/config, broker/log, broker/metadata, broker/replication], external: [boost]}
  broker/app: {allow: [common, broker], external: [boost, gflags, posix]}
  mirror/config: {allow: [common/base, common/client, common/config, common/identity, common/kafka, common/runtime]}
  mirror/transport: {allow: [common/schemas, common/base, common/identity, common/kafka, common/failover, common/link, common/runtime, mirror/config], external: [boost, codecs]}
  mirror/link: {allow: [common/audit, common/base, common/identity, common/kafka, common/runtime, common/client, common/failover, common/link, common/config, mirror/config, mirror/offsets, mirror/transport], external: [boost, re2]}
  mirror/witness: {allow: [common/base, common/kafka, common/runtime, common/failover, common/link, mirror/link, mirror/transport], external: [boost]}
  # The two sides run with the credentials of different security domains. Neither includes the other: they meet in frames only.
  mirror/source: {allow: [common/masking, common/schemas, common/base, common/identity, common/kafka, common/runtime, common/client, common/failover, common/link, common/config, mirror/config, mirror/link, mirror/transport, mirror/witness, mirror/offsets], external: [boost]}
  mirror/target: {allow: [common/schemas, common/base, common/identity, common/kafka, common/runtime, common/client, common/failover, common/link, common/config, mirror/config, mirror/link, mirror/transport, mirror/witness, mirror/offsets, mirror/ledger], external: [boost]}
  # A backup link has one side: it reads a cluster and writes a store of the same domain.
  mirror/backup: {allow: [common, mirror/config, mirror/link, mirror/ledger, mirror/source, mirror/transport]}
  mirror/mirrormaker: {allow: [common/base, common/config, common/identity, common/login, mirror/config, mirror/link]}
  mirror/offsets: {allow: [common/base, common/kafka]}
  mirror/ledger: {allow: [common/base, common/kafka, common/runtime], external: [boost]}
  mirror/control: {allow: [common/base, common/kafka, common/runtime, common/client, common/failover, common/link, common/telemetry, mirror/config, mirror/link, mirror/offsets, mirror/ledger], external: [boost]}
  mirror/app: {allow: [common, mirror], external: [boost, gflags, posix]}
  topology/model: {allow: [common/base, common/config, common/identity]}
  topology/rules: {core: true, allow: [common/base, topology/model]}
  topology/plan: {allow: [common/base, common/config, common/identity, topology/base, topology/model, topology/rules]}
  topology/base: {allow: [common/base, common/runtime], external: [spdlog, posix, codecs]}
  # Operations. They return typed results, so that commands, drills, the console and the simulation share them.
  topology/cluster: {allow: [common, topology/base, topology/judge], external: [boost]}
  topology/judge: {core: true, allow: [common/audit, common/base, common/config, common/failover, common/identity, common/kafka, common/link, topology/base, topology/model]}
  topology/links: {allow: [common, topology/base, topology/judge, topology/model], external: [boost, posix]}
  topology/report: {allow: [common, topology/base, topology/judge, topology/links, topology/model], external: [boost]}
  topology/recovery: {allow: [common, topology/base, topology/judge, topology/model, topology/links, topology/verify], external: [boost]}
  topology/verify: {allow: [common, topology/base, topology/model, topology/links], external: [boost]}
  topology/audit: {allow: [common, topology/base, topology/judge, topology/recovery, topology/verify], external: [boost]}
  topology/backup: {allow: [common, topology/base, topology/model, topology/links], external: [boost]}
  topology/deploy: {allow: [common, topology/base, topology/model, topology/rules, topology/plan, topology/cluster, topology/links], external: [boost, posix]}
  topology/drill: {allow: [common, topology/base, topology/judge, topology/model, topology/plan, topology/cluster, topology/links, topology/report, topology/recovery, topology/status], external: [boost, spdlog, posix]}
  topology/demo: {allow: [common, topology/base, topology/model, topology/rules, topology/plan, topology/links, topology/deploy], external: [boost, posix]}
  topology/status: {allow: [common, topology/base, topology/judge, topology/model, topology/rules, topology/cluster, topology/links, topology/report, topology/recovery, topology/deploy], external: [boost]}
  topology/console: {allow: [common, topology/audit, topology/base, topology/status, topology/judge, topology/model, topology/rules, topology/cluster, topology/links, topology/report, topology/deploy, topology/drill, topology/demo], external: [boost, posix]}
  # Only the command line prints, prompts, reads flags and returns exit codes. No other folder includes it.
  topology/cli: {allow: [common, topology], external: [boost, gflags, posix, spdlog, codecs]}
