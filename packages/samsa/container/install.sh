#!/bin/sh
# Creates the script names, directories and permissions that programs expect in the images of Apache Kafka and Confluent.
# The argument is the user that the node runs as.
set -e
for name in acls broker-api-versions client-metrics cluster configs console-consumer console-producer console-share-consumer consumer-groups consumer-perf-test \
  delegation-tokens delete-records dump-log e2e-latency features get-offsets groups jmx leader-election log-dirs metadata-quorum metadata-shell producer-perf-test \
  reassign-partitions replica-verification run-class server-start server-stop share-consumer-perf-test share-groups storage streams-application-reset streams-groups \
  topics transactions verifiable-consumer verifiable-producer; do
  ln -sf kafka-tool "/opt/kafka/bin/kafka-$name.sh"
  # Confluent's image has the scripts in the PATH, without .sh.
  ln -sf /opt/kafka/bin/kafka-tool "/usr/local/bin/kafka-$name"
done
mkdir -p /var/lib/kafka/data /var/lib/kafka/tables
# Testcontainers for Rust writes its start script to /opt/kafka.
chown -R "$1" /var/lib/kafka /etc/kafka /etc/confluent /opt/kafka
