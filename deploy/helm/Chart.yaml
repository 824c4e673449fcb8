apiVersion: v2
name: samsa
description: A cluster of Samsa nodes, which speak Apache Kafka's protocol
type: application
version: 0.14.0
appVersion: 0.14.0
# The label apps.kubernetes.io/pod-index gives the node id.
kubeVersion: ">=1.28.0-0"
