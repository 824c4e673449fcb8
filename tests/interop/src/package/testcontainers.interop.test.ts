/**
 * Testcontainers' modules for Kafka start the image instead of Apache Kafka's or Confluent's: with their variables,
 * command and copied script, and the log message that they wait for (Java 2.0, Node 12.2, Go 0.40, Python 4.15).
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { before, test } from "node:test";
import { type Container, installGlobally, startContainer } from "./image.ts";
import { newExternalDirectory } from "./packed-package.ts";

const folder = newExternalDirectory();
let global = "";
before(async () => {
  global = await installGlobally(folder);
});

const everywhere = {
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
  KAFKA_INTER_BROKER_LISTENER_NAME: "BROKER",
  KAFKA_PROCESS_ROLES: "broker,controller",
  KAFKA_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
  KAFKA_CONTROLLER_QUORUM_VOTERS: "1@localhost:9094",
  KAFKA_NODE_ID: "1",
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1",
  KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: "1",
  KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: "9223372036854775807",
  KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: "0",
};
const forTransactions = {
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1",
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1",
};
const clientsAt9093 = { KAFKA_LISTENERS: "PLAINTEXT://0.0.0.0:9093,BROKER://0.0.0.0:9092,CONTROLLER://0.0.0.0:9094" };
const advertised = "PLAINTEXT://localhost:9093,BROKER://localhost:9092";
/** For Confluent's image, the modules format the directory themselves. */
const formatting = (id: string) =>
  `sed -i '/KAFKA_ZOOKEEPER_CONNECT/d' /etc/confluent/docker/configure
echo 'kafka-storage format --ignore-formatted -t ${id} -c /etc/kafka/kafka.properties' >> /etc/confluent/docker/configure`;

const stores = join(import.meta.dirname, "../../../../packages/metadata/src/tls/testdata");
const storePassword = "secret1";

interface Module {
  readonly variables: Readonly<Record<string, string>>;
  readonly startScript: string;
  /** The command that runs the script. */
  readonly call: string;
  readonly script: string;
  readonly waitsFor: RegExp;
  /** The client's configuration, if port 9096 requires authentication. */
  readonly login?: string;
}

const java = {
  variables: {
    ...everywhere,
    ...forTransactions,
    CLUSTER_ID: "4L6g3nShT-eMCtK--X86sw",
    KAFKA_LISTENERS: "PLAINTEXT://:9092,BROKER://:9093,CONTROLLER://:9094",
  },
  startScript: "/tmp/testcontainers_start.sh",
  call: "",
  waitsFor: /Transitioning from RECOVERY to RUNNING/,
};
const javaScript = (path: string) =>
  `#!/bin/bash\nexport KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092,BROKER://localhost:9093\n${path} \n`;

const modules: Readonly<Record<string, Module>> = {
  "Java, KafkaContainer": { ...java, script: javaScript("/etc/kafka/docker/run") },
  "Java, ConfluentKafkaContainer": { ...java, script: javaScript("/etc/confluent/docker/run") },
  Node: {
    variables: {
      ...everywhere,
      ...clientsAt9093,
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1",
      KAFKA_BROKER_ID: "1",
      KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE: "false",
      CLUSTER_ID: "4L6g3nShT-eMCtK--X86sw",
    },
    startScript: "/tmp/testcontainers_start.sh",
    call: "",
    script: `#!/bin/bash\nexport KAFKA_ADVERTISED_LISTENERS=${advertised}\n/etc/confluent/docker/run \n`,
    // This module waits until the port is open, not for a log message.
    waitsFor: /Samsa is ready/,
  },
  "Node, withSaslSslListener": {
    variables: {
      ...everywhere,
      KAFKA_LISTENERS: `SECURE://0.0.0.0:9096,${clientsAt9093.KAFKA_LISTENERS}`,
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: `${everywhere.KAFKA_LISTENER_SECURITY_PROTOCOL_MAP},SECURE:SASL_SSL`,
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1",
      KAFKA_BROKER_ID: "1",
      KAFKA_SSL_PROTOCOL: "TLSv1.2",
      KAFKA_SSL_KEYSTORE_LOCATION: "/etc/kafka/secrets/server.keystore.pfx",
      KAFKA_SSL_KEYSTORE_PASSWORD: storePassword,
      KAFKA_SSL_KEYSTORE_TYPE: "PKCS12",
      KAFKA_SASL_ENABLED_MECHANISMS: "SCRAM-SHA-512",
      "KAFKA_LISTENER_NAME_SECURE_SCRAM-SHA-512_SASL_JAAS_CONFIG":
        "org.apache.kafka.common.security.scram.ScramLoginModule required;",
      CLUSTER_ID: "4L6g3nShT-eMCtK--X86sw",
    },
    startScript: "/testcontainers_start.sh",
    call: "",
    script: `#!/bin/bash
export KAFKA_ADVERTISED_LISTENERS=${advertised},SECURE://localhost:9096
echo 'kafka-storage format --ignore-formatted -t "4L6g3nShT-eMCtK--X86sw" -c /etc/kafka/kafka.properties --add-scram "SCRAM-SHA-512=[name=app-user,password=userPassword]"' >> /etc/confluent/docker/configure
/etc/confluent/docker/run
`,
    waitsFor: /Samsa is ready/,
    login: `security.protocol=SASL_SSL
ssl.truststore.location=${stores}/trust.p12
ssl.truststore.password=${storePassword}
ssl.endpoint.identification.algorithm=
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
  username="app-user" \\
  password="userPassword";
`,
  },
  Go: {
    variables: { ...everywhere, ...forTransactions, ...clientsAt9093, KAFKA_BROKER_ID: "1" },
    startScript: "/usr/sbin/testcontainers_start.sh",
    call: "bash ",
    script: `#!/bin/bash
source /etc/confluent/docker/bash-config
export KAFKA_ADVERTISED_LISTENERS=${advertised}
${formatting('"$(kafka-storage random-uuid)"')}
echo '' > /etc/confluent/docker/ensure
/etc/confluent/docker/configure
/etc/confluent/docker/launch`,
    waitsFor: /Transitioning from RECOVERY to RUNNING/,
  },
  Python: {
    variables: { ...everywhere, ...clientsAt9093, KAFKA_BROKER_ID: "1", CLUSTER_ID: "8H2p3aQ8S4K5v7T2m0zXxA==" },
    startScript: "/tc-start.sh",
    call: "sh ",
    script: `#!/bin/bash
${formatting("8H2p3aQ8S4K5v7T2m0zXxA==")}
export KAFKA_ADVERTISED_LISTENERS=${advertised}
. /etc/confluent/docker/bash-config
/etc/confluent/docker/configure
/etc/confluent/docker/launch`,
    waitsFor: /Kafka Server started/,
  },
};

for (const [name, { variables, startScript, call, script, waitsFor, login }] of Object.entries(modules))
  test(`the container image starts with the commands of the Testcontainers module: ${name}`, async (context) => {
    const wait = `echo waiting; while [ ! -f ${startScript} ]; do sleep 0.1; done; ${call}${startScript}`;
    const container = await startContainer(context, global, { command: ["sh", "-c", wait], variables });
    await container.daemon.printed(/waiting/);
    container.copy("/etc/kafka/secrets/server.keystore.pfx", readFileSync(join(stores, "rsa.p12")));
    container.copy(startScript, script);
    await container.daemon.printed(waitsFor);
    assert.doesNotMatch(container.daemon.output(), /ERROR|denied|not found/);
    await serves(container, name.startsWith("Java") ? "localhost:9092" : "localhost:9093");
    if (login === undefined) return;
    container.copy("/tmp/client.properties", login);
    const asUser = ["--bootstrap-server", "localhost:9096", "--command-config", "/tmp/client.properties"];
    assert.match((await container.exec(["kafka-topics", "--list", ...asUser])).stdout.toString(), /^orders$/m);
  });

/** Checks the broker with Kafka's scripts, as health checks and compose files call them. */
async function serves({ exec }: Container, bootstrap: string): Promise<void> {
  const tool = async (name: string, args: string, input = "") => {
    const words = [`/opt/kafka/bin/kafka-${name}.sh`, "--bootstrap-server", bootstrap, ...args.split(" ")];
    return (await exec(words, { input })).stdout.toString();
  };
  await tool("topics", "--create --if-not-exists --topic orders --partitions 2 --replication-factor 1");
  assert.equal(await tool("topics", "--list"), "orders\n");
  await tool("console-producer", "--topic orders --property parse.key=true --property key.separator=:", "a:b\n");
  assert.equal(await tool("console-consumer", "--topic orders --from-beginning --max-messages 1 --group g"), "b\n");
}
