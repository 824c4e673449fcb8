/** One service for each kind of compose file. */

interface ComposeService {
  readonly kind: string;
  readonly variables: Readonly<Record<string, string>>;
  readonly command?: readonly string[];
  /** Shell commands that must succeed in the container. */
  readonly checks: readonly string[];
}

export const composeServices: readonly ComposeService[] = [
  {
    kind: "Confluent's image with ZooKeeper",
    variables: {
      KAFKA_BROKER_ID: "2",
      KAFKA_ZOOKEEPER_CONNECT: "zookeeper:2181",
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "PLAINTEXT:PLAINTEXT, HOST:PLAINTEXT",
      KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://localhost:29092, HOST://localhost:9093",
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "3",
      KAFKA_METRIC_REPORTERS: "io.confluent.metrics.reporter.ConfluentMetricsReporter",
      KAFKA_AUTHORIZER_CLASS_NAME: "kafka.security.authorizer.AclAuthorizer",
      KAFKA_ALLOW_EVERYONE_IF_NO_ACL_FOUND: "true",
    },
    checks: [
      "cub kafka-ready -b localhost:29092 1 60",
      "! cub kafka-ready -b localhost:29092 2 0",
      "echo book | /bin/kafka-console-producer --broker-list localhost:9093 --topic orders",
    ],
  },
  {
    kind: "a command that starts a server.properties for ZooKeeper",
    variables: {},
    command: [
      "sh",
      "-c",
      "printf '%s\\n' broker.id=3 zookeeper.connect=zookeeper:2181 listeners=PLAINTEXT://localhost:9095 > /tmp/own && exec kafka-server-start /tmp/own",
    ],
    checks: ["kafka-broker-api-versions --bootstrap-server localhost:9095 | grep 'id: 3'"],
  },
  {
    kind: "wurstmeister's image",
    variables: {
      KAFKA_BROKER_ID: "-1",
      KAFKA_ZOOKEEPER_CONNECT: "zookeeper:2181",
      KAFKA_ADVERTISED_HOST_NAME: "127.0.0.1",
      KAFKA_PORT: "9094",
      KAFKA_CREATE_TOPICS: "orders:3:1, prices:1:2:compact,wrong:x",
    },
    command: ["start-kafka.sh"],
    checks: ["kafka-topics.sh --zookeeper zookeeper:2181 --describe -topic prices | grep cleanup.policy=compact"],
  },
  {
    kind: "Bitnami's image with KRaft",
    variables: {
      KAFKA_KRAFT_CLUSTER_ID: "AAAAAAAAQACAAAAAAAAAAg",
      KAFKA_CFG_PROCESS_ROLES: "controller,broker",
      KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: "0@localhost:9093",
      KAFKA_CFG_LISTENERS: "INTERNAL://localhost:9092,CONTROLLER://:9093",
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: "INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
    },
    command: ["/entrypoint.sh", "/run.sh"],
    checks: ["/opt/bitnami/kafka/bin/kafka-cluster.sh cluster-id -b localhost:9092 | grep QACAAA"],
  },
  {
    kind: "Bitnami's image with logins",
    variables: {
      KAFKA_CFG_ZOOKEEPER_CONNECT: "zookeeper:2181",
      KAFKA_CFG_ADVERTISED_LISTENERS: "SASL_PLAINTEXT://localhost:9092",
      KAFKA_CFG_AUTHORIZER_CLASS_NAME: "kafka.security.authorizer.AclAuthorizer",
      KAFKA_CFG_SUPER_USERS: "User:admin",
      KAFKA_CLIENT_USERS: "admin,shop",
      KAFKA_CLIENT_PASSWORDS: "first,second",
    },
    checks: [
      "printf '%s\\n' security.protocol=SASL_PLAINTEXT sasl.mechanism=SCRAM-SHA-512 'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username=\"admin\" password=\"first\";' > /tmp/login",
      "/usr/bin/kafka-topics --bootstrap-server localhost:9092 --command-config /tmp/login --create --topic orders",
    ],
  },
];
