apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
metadata:
  name: disaster-recovery
  annotations:
    sealane.data.dir: "/d"
    sealane.secrets.dir: "/d"
spec:
  replicas: 1
  target:
    alias: new
    bootstrapServers: "B:1"
    groupId: mirrormaker2-cluster
    configStorageTopic: mirrormaker2-cluster-configs
    statusStorageTopic: mirrormaker2-cluster-status
    offsetStorageTopic: mirrormaker2-cluster-offsets
  mirrors:
    - source:
        alias: old
        bootstrapServers: "A:1"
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
