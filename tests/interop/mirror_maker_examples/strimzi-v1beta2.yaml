apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata:
  name: disaster-recovery
  annotations:
    sealane.data.dir: "@DATA@"
    sealane.secrets.dir: "@SECRETS@"
spec:
  version: 4.0.0
  replicas: 2
  connectCluster: standby
  clusters:
    - alias: primary
      bootstrapServers: "@A_SSL@"
      tls:
        trustedCertificates:
          - secretName: cluster-ca
            pattern: "*.crt"
      authentication:
        type: tls
        certificateAndKey:
          secretName: mirror-user
          certificate: user.crt
          key: user.key
    - alias: standby
      bootstrapServers: "@B@"
      config:
        offset.storage.replication.factor: 1
  mirrors:
    - sourceCluster: primary
      targetCluster: standby
      topicsPattern: "orders.*|bills-internal"
      topicsExcludePattern: ".*-eu"
      groupsPattern: "billing"
      sourceConnector:
        tasksMax: 1
        config:
          offset.lag.max: 0
          replication.factor: 1
          offset-syncs.topic.replication.factor: 1
          refresh.topics.interval.seconds: 1
          sync.topic.configs.interval.seconds: 1
      checkpointConnector:
        config:
          checkpoints.topic.replication.factor: 1
          sync.group.offsets.enabled: "true"
          sync.group.offsets.interval.seconds: 1
          emit.checkpoints.interval.seconds: 1
          refresh.groups.interval.seconds: 1
  resources:
    limits: {memory: 2Gi}
