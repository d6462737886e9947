apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata:
  name: disaster-recovery
  annotations:
    sealane.data.dir: "@DATA@"
    sealane.secrets.dir: "@SECRETS@"
spec:
  replicas: 1
  target:
    alias: new
    bootstrapServers: "@B@"
    groupId: mirrormaker2-cluster
    configStorageTopic: mirrormaker2-cluster-configs
    statusStorageTopic: mirrormaker2-cluster-status
    offsetStorageTopic: mirrormaker2-cluster-offsets
  mirrors:
    - source:
        alias: old
        bootstrapServers: "@A_SASL_PLAINTEXT@"
        authentication:
          type: plain
          username: mirror
          passwordSecret: {secretName: mirror-user, password: password}
      topicsPattern: 'logs\.app[0-9]+,payments'
      sourceConnector:
        config:
          replication.policy.class: org.apache.kafka.connect.mirror.IdentityReplicationPolicy
          replication.factor: 1
          offset-syncs.topic.replication.factor: 1
          refresh.topics.interval.seconds: 1
          sync.topic.configs.interval.seconds: 1
