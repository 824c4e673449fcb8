# The manual is docs/operate/production.md.

# Required. Build it from the Dockerfile, and push it to your registry.
image: ""
imagePullSecrets: []

# The number of nodes. Node ids start at 1.
replicas: 3
# The first nodes are also controllers. This cannot be changed after the installation.
controllers: 3
# Before `replicas` is lowered, run `samsa cluster remove` for each node that goes, and list its id here.
removedNodes: []

# 22 characters from `samsa storage random-uuid`. By default it follows from the namespace and the release's name.
clusterId: ""
clusterDomain: cluster.local

# Servers on each node, from: registry, connect, sql, tables, web.
servers: []

# The protocol of the listeners BROKER and CONTROLLER. With PLAINTEXT, every pod that reaches them has full access.
securityProtocol: PLAINTEXT

# Keys of server.properties. They override those of the chart.
config: {}
# For secrets, such as KAFKA_SAMSA_METRICS_TOKEN, and for keystores.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

storage:
  size: 20Gi
  # Empty for the default class.
  className: ""

resources:
  requests:
    cpu: 500m
    memory: 1Gi

# A clean shutdown moves the node's leaders and flushes its logs.
terminationGracePeriodSeconds: 120
podAnnotations: {}
nodeSelector: {}
tolerations: []
