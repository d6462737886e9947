apiVersion: v2
name: sealane
description: A Kafka-compatible cluster, a mirror between clusters, and their web console
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.27.0-0"
