# ops/docs/cluster/kubernetes.md explains these values, and values.schema.json checks them.

# The number of brokers. `helm upgrade` drains brokers before it removes them.
replicas: 3
# The first brokers vote in the metadata quorum, at most this many. An upgrade that lowers their number is refused.
voters: 3
# The node id of the first broker, which is also the ordinal of its pod. It cannot be changed later.
firstNodeId: 0
# Default: derived from the namespace and the release's name. It cannot be changed later.
clusterId: ""
# A new broker gets its share of the replicas.
autoBalance: true
# More broker settings, such as `num.partitions: 6`. A change restarts the brokers one at a time.
config: {}

image:
  repository: sealane
  tag: ""  # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []
fullnameOverride: ""
clusterDomain: cluster.local
# Replaces the release's name in selectors, for a parent chart that includes this one twice. It cannot be changed later.
instanceOverride: ""
# Binds [::], which also accepts IPv4. Pods that have only IPv6 need it.
ipv6: false

# Admits only the pods of the namespace, and these peers in the syntax of a NetworkPolicy's `from`.
networkPolicy:
  enabled: false
  clients: []  # of the brokers and the console
  mirrors: []  # of the mirror's link port
  monitoring: []

tls:
  # Without TLS, every pod that reaches a broker may do everything.
  enabled: true
  # A Secret with tls.crt, tls.key and ca.crt. Set this or `issuerRef`.
  secretName: ""
  # A cert-manager issuer, such as {name: ca, kind: ClusterIssuer}. The chart then requests the certificate.
  issuerRef: {}
  # The subject of the certificate in `secretName`. Its holder is a super user. Default: CN=NAME.NAMESPACE
  subject: ""
  # required, requested or none. Default: required, or none with SASL.
  clientAuth: ""

sasl:
  # SCRAM-SHA-256, SCRAM-SHA-512, PLAIN. SCRAM users are created with `sealane user set`.
  mechanisms: []
  # For PLAIN: a Secret whose key `users` holds the users file.
  plainUsersSecret: ""

# Tiered storage. Other sealane.tier.* settings, such as the region, go into `config`.
tier:
  url: ""  # s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or az://ACCOUNT/CONTAINER/PREFIX
  # A Secret with `key`, unless `encrypt` is false, and `credentials`, unless `config` has sealane.tier.auth.method.
  secretName: ""
  encrypt: true
  # An existing account for the brokers' workload identity.
  serviceAccount: ""

# A Service for each broker, for clients outside Kubernetes.
external:
  enabled: false
  type: LoadBalancer  # or NodePort
  # The host name that a broker advertises, with {id} for its node id. With NodePort and `tls.secretName` the
  # default is the node's address, which the certificate must name.
  host: ""
  port: 9094
  # With NodePort: the first broker's port. The others count up from it, within the cluster's range of node ports.
  firstNodePort: 30094
  # Of each Service. {id} in a value stands for the node id.
  annotations: {}
  sourceRanges: []  # CIDRs that may use a LoadBalancer; empty: all

rack:
  # Where a broker finds its zone, which becomes its broker.rack. podLabel: Kubernetes 1.35 and later copy the node's
  # label to the pod. node: an init container reads the node, which needs a ClusterRole. none: brokers have no rack.
  source: podLabel
  label: topology.kubernetes.io/zone

metrics:
  port: 9644
  # Both need the Prometheus Operator. The alerts cover all clusters, so enable them in one release only.
  serviceMonitor: false
  alerts: false
  # The alerts link to the manual at this address: a console, or your copy of the source tree.
  runbookUrl: http://127.0.0.1:9600
  kafkaNames: false  # also scrape /metrics/kafka
  # Releases with the same site page once when all of them are down. Default: the namespace.
  site: ""
  labels: {}  # of both, for the selectors of your Prometheus

brokers:
  enabled: true
  storage: {size: 100Gi, className: ""}
  # More volumes for each broker, such as [{name: disk2, size: 1Ti, className: ""}]. Each adds /var/lib/sealane/disks/NAME to log.dirs.
  disks: []
  # A broker runs a shard for each requested CPU, up to eight, but one for two CPUs. sealane.shards in `config` overrides that.
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  # An update continues after a pod has been ready for this long, so that it stops at a pod with a wrong address.
  minReadySeconds: 60
  # Spreading over zones and nodes: ScheduleAnyway or DoNotSchedule.
  whenUnsatisfiable: ScheduleAnyway
  env: []

# Of all pods.
pod:
  annotations: {}
  labels: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName: ""
  # Leaves out runAsUser, runAsGroup and fsGroup, which OpenShift assigns: auto, always or never.
  platformAssignsUser: auto
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}

# `sealane topology render` writes these values. They replace the configuration that the chart would write.
rendered:
  configs: {}  # by node id
  ports: []
  keysSecret: ""
  keys: []  # {key, path}, with paths below /etc/sealane
  bootstrap: ""
  operatorSecret: ""

mirror:
  enabled: false
  config: ""  # the mirror's file
  keysSecret: ""
  keys: []  # {key, path}, with paths below /etc/sealane
  port: 9790  # for other mirrors
  socketDirectory: /run/sealane
  # A second Service, for mirrors outside Kubernetes: LoadBalancer or NodePort.
  external: {type: "", annotations: {}, sourceRanges: []}
  # For workload identity. The chart creates the account if it has annotations; a name alone must exist already.
  serviceAccount: {name: "", annotations: {}}
  podLabels: {}
  volumes: []  # {path, claim}: existing volume claims, such as the folder of a backup store
  # The releases of mirrors that stand in for each other share a group. They avoid each other's nodes, and exactly one
  # of them has the disruption budget.
  group: ""
  disruptionBudget: true
  # In a site's release, a mirror that is stopped waits this long at most until the mirrors before it are ready.
  stopDelaySeconds: 300
  storage: {size: 1Gi, className: ""}
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {memory: 1Gi}

# The mirrors of a site's release, from site.yaml. Each entry has values of this chart for that mirror alone, which
# override those of the release: {mirror-korea: {mirror: {storage: {size: 2Gi}}}}.
mirrors: {}

# A Job that runs `sealane apply` after each installation, upgrade and rollback. apply.yaml has the first three values.
# With `networkPolicy`, list its namespace under the `clients` and `monitoring` of each site.
apply:
  topology: ""  # the topology file
  keysSecret: ""
  keys: []  # {key, path}, with paths as the topology file has them
  timeoutSeconds: 900  # for clusters that do not respond, and for pending changes
  args: []  # more flags, such as --skip=tokyo

console:
  enabled: false
  topology: ""  # the topology file
  # By security domain: a Secret with ca.crt, operator.crt and operator.key.
  secrets: {}
  # Browsers present this domain's operator certificate. Its Secret also holds console.crt and console.key.
  login: ""
  # With the name of a viewer, the Secrets hold its certificate and key instead of the operator's.
  role: operator
  publicUrl: ""  # of a proxy in front of the console
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 512Mi}

# A CronJob that rehearses the failover of a pair or of a replica link.
rehearsal:
  schedule: ""  # such as "0 3 * * *"
  pair: ""
  link: ""
  topology: ""  # the topology file
  # By security domain: a Secret with ca.crt, operator.crt and operator.key, or client.crt and client.key for the clients.
  secrets: {}
  args: []  # more flags of `sealane drill run`
