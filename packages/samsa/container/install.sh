#!/bin/sh
# Creates the script names, directories and permissions that programs expect in the images of Apache Kafka,
# Confluent, Bitnami and wurstmeister.
# The argument is the user that the node runs as.
set -e
for name in acls broker-api-versions client-metrics cluster configs console-consumer console-producer console-share-consumer consumer-groups consumer-perf-test \
  delegation-tokens delete-records dump-log e2e-latency features get-offsets groups jmx leader-election log-dirs metadata-quorum metadata-shell producer-perf-test \
  reassign-partitions replica-verification run-class server-start server-stop share-consumer-perf-test share-groups storage streams-application-reset streams-groups \
  topics transactions verifiable-consumer verifiable-producer; do
  ln -sf kafka-tool "/opt/kafka/bin/kafka-$name.sh"
  # Confluent's image has the scripts without .sh.
  for link in "/usr/local/bin/kafka-$name.sh" "/usr/local/bin/kafka-$name" "/usr/bin/kafka-$name" "/bin/kafka-$name"; do
    ln -sf /opt/kafka/bin/kafka-tool "$link"
  done
done
# A new volume gets the owner of the image's directory at its path, and belongs to root if there is none.
data="/var/lib/kafka /bitnami /opt/bitnami /kafka /kafka-logs /data /var/log/kafka /var/lib/kafka-logs /var/lib/kraft-combined-logs /tmp/kafka-logs /tmp/kraft-combined-logs"
mkdir -p $data /var/lib/kafka/data /var/lib/kafka/tables /bitnami/kafka/data /opt/bitnami/kafka/data /kafka/data /kafka/logs /kafka/kafka-logs /opt/kafka/data /opt/kafka/kafka-logs
# Testcontainers for Rust writes its start script to /opt/kafka.
chown -R "$1" $data /etc/kafka /etc/confluent /opt/kafka
# A user id that the image does not know has the group root: `docker run --user 1234`, or any pod on OpenShift.
chgrp -R 0 $data /etc/kafka /etc/confluent /opt/kafka
find $data /etc/kafka /etc/confluent /opt/kafka -type d -exec chmod g+w {} +
# Services with another user write here, such as Bitnami's 1001.
chmod 1777 /tmp/kafka-logs /tmp/kraft-combined-logs /bitnami/kafka/data
for home in /kafka /opt/bitnami/kafka; do ln -sfn /opt/kafka/bin "$home/bin"; done
for link in /usr/bin/start-kafka.sh /opt/bitnami/scripts/kafka/run.sh /run.sh; do ln -sf /etc/kafka/docker/run "$link"; done
for link in /opt/bitnami/scripts/kafka/setup.sh /entrypoint.sh /__cacert_entrypoint.sh; do
  ln -sf /opt/bitnami/scripts/kafka/entrypoint.sh "$link"
done
