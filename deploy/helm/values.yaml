# The manual is docs/operate/production.md.

# Required. Build it from the Dockerfile, and push it to your registry.
image: ""
imagePullSecrets: []

# The number of nodes. Node ids start at 1.
replicas: 3
# The first nodes are also controllers. This cannot be changed after the installation.
controllers: 3
# The brokers of each node: a number, or auto for one on each core, with 512Mi of the memory limit or request for each.
# A new cluster gets auto, and an upgrade keeps what is installed.
cores: ""
# Before `replicas` is lowered, run `samsa cluster remove` for each node that goes, and list its id here.
removedNodes: []

# 22 characters from `samsa storage random-uuid`. By default it follows from the namespace and the release's name.
clusterId: ""
clusterDomain: cluster.local

# Servers on each node, from: registry, connect, sql, tables, web.
# Several nodes with tables need one location: samsa.tables.location in `config`, such as s3://lake/tables.
servers: []
# Lets each pod write its own tables instead. A new volume then loses the rows that the topics no longer have.
tablesOnEachPod: false

# Set tls.secretName, or this protocol of the listeners BROKER and CONTROLLER.
# With PLAINTEXT, every pod that reaches them has full access.
securityProtocol: ""

tls:
  # A Secret with node.pem, ca.pem and client.properties of `samsa security init`. It replaces securityProtocol, and
  # enables ACLs. Clients log in with a certificate on port 9092, or with a SCRAM password on port 9094.
  secretName: ""

# A listener for clients outside of Kubernetes, with TLS and SCRAM passwords. Each pod gets a Service.
external:
  # With example.com, the pod kafka-0 is advertised as kafka-0.example.com:9095. Requires tls.secretName.
  domain: ""
  type: LoadBalancer
  annotations: {}

# The pod's label that has its rack. From 1.35 on, Kubernetes copies topology.kubernetes.io/zone from the machine.
rackLabel: ""
# Or the rack of each pod, in their order. This does not place the pods, so name the zones of their volumes.
racks: []

# A CronJob for `samsa backup`. It gets serviceAccountName, extraEnv and extraVolumes, too.
backup:
  # s3://BUCKET/PREFIX, or a folder in extraVolumeMounts. Empty for no backups.
  location: ""
  schedule: "0 * * * *"
  keep: 48
  # Such as [--exclude-topics, "logs-*"].
  extraArgs: []

# A Deployment for `samsa standby follow`, which makes this cluster a standby.
standby:
  # The brokers of the source, such as old:9092. Empty for no follower.
  from: ""
  # A Secret with source.properties, which has the source's TLS and login. Its files are in /etc/samsa/source.
  secretName: ""
  # Such as [--topics, "orders,payments"].
  extraArgs: []

# An existing service account, for example with a role for a bucket.
serviceAccountName: ""

# Keys of server.properties. They override those of the chart. `listeners` needs the inter-broker listener.
config: {}
# For secrets, such as KAFKA_SAMSA_METRICS_TOKEN, and for keystores.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

storage:
  # The manual has the steps to enlarge it.
  size: 20Gi
  # Empty for the default class.
  className: ""

resources:
  requests:
    cpu: 500m
    memory: 1Gi

# A clean shutdown moves the node's leaders and flushes its logs.
terminationGracePeriodSeconds: 120
# Before that, a pod waits this long while another node is down or not in sync. With 0 it stops at once.
stopWaitSeconds: 3600
podAnnotations: {}
affinity: {}
nodeSelector: {}
tolerations: []
