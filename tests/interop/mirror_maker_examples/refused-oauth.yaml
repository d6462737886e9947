apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata:
  name: disaster-recovery
spec:
  connectCluster: standby
  clusters:
    - alias: primary
      bootstrapServers: "@A@"
      authentication:
        type: oauth
        tokenEndpointUri: https://login.example/token
    - alias: standby
      bootstrapServers: "@B@"
  mirrors:
    - sourceCluster: primary
      targetCluster: standby
      sourceConnector: {}
