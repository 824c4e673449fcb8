/** The variables and volumes of each kind of compose file give a valid configuration, or a message. */
import assert from "node:assert/strict";
import fs, { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { readMetaProperties } from "@samsa/log";
import { buildNodeConfig } from "../settings/node-config.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { prepareLogDirectories } from "../storage/prepare-directories.ts";
import { type ContainerStart, readContainerStart } from "./container-start.ts";
import type { Environment } from "./variables.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-container-"));
after(() => rmSync(folder, { recursive: true }));
const zooKeeper = { KAFKA_ZOOKEEPER_CONNECT: "zookeeper:2181" };
const data = "/var/lib/kafka/data";

/** The image's own volume is anonymous unless `volumes` has it. */
function start(
  environment: Environment,
  volumes: readonly string[] = [],
  files: readonly string[] = [],
  kafkaFiles: readonly string[] = [],
): ContainerStart {
  const root = mkdtempSync(join(folder, "root-"));
  const points = [...new Set([data, ...volumes])];
  for (const path of [...points, "/proc/self", ...[...files, ...kafkaFiles].map(dirname)])
    mkdirSync(join(root, path), { recursive: true });
  for (const path of files) writeFileSync(join(root, path), "#written by Samsa\n");
  for (const path of kafkaFiles) writeFileSync(join(root, path), "version=0\n");
  const nameOf = (path: string): string => (volumes.includes(path) ? "shop" : "a".repeat(64));
  const table = points.map((path) => `9 1 8:1 /docker/volumes/${nameOf(path)}/_data ${path} rw - ext4 /dev/sda1 rw\n`);
  writeFileSync(join(root, "proc/self/mountinfo"), table.join(""));
  const found = readContainerStart({ environment, root });
  buildNodeConfig(validateServerProperties(found.settings).config);
  return found;
}

const twoProtocols = { KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "A:PLAINTEXT,B:PLAINTEXT" };
const loopback = "CONTROLLER://127.0.0.1:0";
const kinds: readonly (readonly [string, Environment, Environment])[] = [
  ["listeners", { KAFKA_LISTENERS: "PLAINTEXT://:1" }, { listeners: `PLAINTEXT://:1,${loopback}` }],
  [
    "a protocol map",
    { ...twoProtocols, KAFKA_ADVERTISED_LISTENERS: "A://a:1, B://b:2" },
    { listeners: `A://:1,B://:2,${loopback}`, "inter.broker.listener.name": "A" },
  ],
  [
    "clients on 9093",
    { KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://a:9093" },
    { listeners: `PLAINTEXT://:9093,${loopback}` },
  ],
  [
    "room for 9093",
    { KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://a:1" },
    { listeners: "PLAINTEXT://:1,CONTROLLER://:9093" },
  ],
  ["a broker id", { KAFKA_BROKER_ID: "0" }, { "node.id": "0" }],
  ["a generated id and empty roles", { KAFKA_BROKER_ID: "-1", KAFKA_PROCESS_ROLES: "" }, { "node.id": "1" }],
  [
    "an advertised host and port",
    { KAFKA_ADVERTISED_HOST_NAME: "a", KAFKA_ADVERTISED_PORT: "1" },
    { listeners: `PLAINTEXT://:9092,${loopback}`, "advertised.listeners": "PLAINTEXT://a:1" },
  ],
  ["a link's port", { KAFKA_PORT: "tcp://a:1" }, { "advertised.listeners": "PLAINTEXT://localhost:9092" }],
  ["three replicas", { KAFKA_DEFAULT_REPLICATION_FACTOR: "3" }, { "default.replication.factor": "1" }],
  ["Confluent's reporter", { KAFKA_METRIC_REPORTERS: "io.confluent.Reporter" }, { "metric.reporters": "" }],
];
for (const [kind, variables, expected] of kinds)
  test(`a file for ZooKeeper with ${kind} gives a single node, which says that it is alone`, () => {
    const { settings, warnings } = start({ ...zooKeeper, ...variables });
    for (const [key, value] of Object.entries(expected)) assert.equal(settings.get(key), value);
    assert.match(warnings.join(), /this broker is alone/);
  });

test("a node that was formatted without its advertised host name keeps its address", () => {
  const advertised = (...names: string[]): string | undefined =>
    start(
      { KAFKA_ADVERTISED_HOST_NAME: "a" },
      [],
      names.map((name) => `${data}/${name}`),
    ).settings.get("advertised.listeners");
  assert.equal(advertised("meta.properties"), "PLAINTEXT://localhost:9092");
  assert.equal(advertised("meta.properties", ".advertised-host-name"), "PLAINTEXT://a:9092");
});

test("Bitnami's variables without a listener get a warning that clients are sent to localhost", () => {
  const plain = { ALLOW_PLAINTEXT_LISTENER: "yes" };
  const warns = (environment: Environment): boolean => /sent to localhost/.test(start(environment).warnings.join());
  assert(warns(plain) && warns({ KAFKA_CFG_PROCESS_ROLES: "controller,broker" }));
  assert(!warns({}) && !warns({ ...plain, KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://a:9092" }));
});

test("the variables of another service and shell commands get a message with the remedy", () => {
  assert.match(start({ SCHEMA_REGISTRY_HOST_NAME: "a" }).warnings.join(), /add registry to .*KAFKA_SAMSA_SERVERS/);
  assert.deepEqual(start({ SCHEMA_REGISTRY_URL: "a" }).warnings, []);
  assert.throws(() => start({ KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT://_{HOSTNAME_COMMAND}:1" }), /is not run/);
});

test("KAFKA_CREATE_TOPICS names topics with their partitions and cleanup policy", () => {
  assert.deepEqual(start({ KAFKA_CREATE_TOPICS: '"a:3:1,\n b:1:1:compact,c"' }).topics, [
    { name: "a", numPartitions: 3, configs: [] },
    { name: "b", numPartitions: 1, configs: [{ name: "cleanup.policy", value: "compact" }] },
    { name: "c", numPartitions: -1, configs: [] },
  ]);
});

test("Bitnami's users get logins, and there is no default password", () => {
  const variables = { KAFKA_CFG_LISTENERS: "SASL_PLAINTEXT://:1", KAFKA_CLIENT_USERS: "a,b" };
  const { settings, prepare } = start({ ...variables, KAFKA_CLIENT_PASSWORDS: "x,y" });
  assert.match(settings.get("listener.name.sasl_plaintext.plain.sasl.jaas.config") ?? "", /user_b"?="y"/);
  assert.equal(prepare.scramUsers?.length, 4);
  assert.throws(() => start({ ...variables, KAFKA_CLIENT_PASSWORDS: "x" }), /one password for each/);
  assert.throws(() => start(variables), /SASL/);
});

test("the volume of another image gets the records, unless the default directory has data or a named volume", () => {
  for (const [volume, directory] of [
    ["/bitnami", "/bitnami/kafka/data"],
    ["/bitnami/kafka", "/bitnami/kafka/data"],
    ["/var/lib/kafka", "/var/lib/kafka/kafka-logs"],
    ["/kafka", "/kafka/kafka-logs"],
    ["/tmp/kafka-logs", "/tmp/kafka-logs"],
  ] as const) {
    for (const { settings, warnings } of [start({}, [volume]), start({}, [volume], [`${directory}/meta.properties`])])
      assert.deepEqual([settings.get("log.dirs"), warnings], [directory, []]);
    for (const { settings, warnings } of [
      start({}, [volume], [`${data}/meta.properties`]),
      start({}, [volume, data]),
    ]) {
      assert.equal(settings.get("log.dirs"), "data");
      assert.match(warnings.join(), new RegExp(`${volume} is not used`));
    }
  }
});

test("a volume or configuration file that is not used is reported, and other mounts are not", () => {
  const warned = (...args: Parameters<typeof start>): string => start(...args).warnings.join();
  assert.match(warned({ KAFKA_LOG_DIRS: "/tmp/logs" }, [data]), /data is not used.*mount it at \/tmp\/logs/);
  assert.match(warned({}, ["/srv/events"]), /will not have them/);
  assert.match(warned({}, ["/kafka"], [], ["/kafka/kafka-logs-a/meta.properties"]), /kafka-logs-a is from .*ZooKeeper/);
  assert.match(warned({}, [], ["/opt/kafka/config/server.properties"]), /is not read/);
  assert.equal(warned({}, [data, "/scripts"]) + warned({}, ["/etc/kafka/secrets"]), "");
});

test("Bitnami's cluster id replaces the image's in a new directory, and a formatted one keeps its id", async () => {
  const world = createRealWorld({ logger: silentLogger });
  const [ofImage, ofBitnami] = ["5L6g3nShT-eMCtK--X86sw", "AAAAAAAAQACAAAAAAAAAAg"];
  const idIn = async (name: string, variables: Environment): Promise<string | undefined> => {
    const own = { KAFKA_LOG_DIRS: join(folder, name), KAFKA_LISTENERS: "PLAINTEXT://127.0.0.1:0" };
    const { settings, prepare } = readContainerStart({ environment: { CLUSTER_ID: ofImage, ...own, ...variables } });
    const { config } = validateServerProperties(settings);
    await prepareLogDirectories(world, config, { formatEmpty: true, configFile: undefined, ...prepare });
    return (await readMetaProperties(world, own.KAFKA_LOG_DIRS))?.clusterId;
  };
  assert.equal(await idIn("new", { KAFKA_KRAFT_CLUSTER_ID: ofBitnami }), ofBitnami);
  await idIn("named", { KAFKA_ADVERTISED_HOST_NAME: "a" });
  assert(await world.files.status(join(folder, "named/.advertised-host-name")));
  assert.equal(await idIn("old", {}), ofImage);
  assert.equal(await idIn("old", { KAFKA_KRAFT_CLUSTER_ID: ofBitnami }), ofImage);
  await assert.rejects(idIn("old", { CLUSTER_ID: ofBitnami }), /Invalid cluster.id/);
  writeFileSync(join(folder, "old/meta.properties"), "version=0\nbroker.id=1\n");
  await assert.rejects(idIn("old", {}), /ZooKeeper.*new volume.*standby/);
});

test("Bitnami's cluster id does not apply with several controllers, so an empty node joins a cluster of 0.6", () => {
  const { prepare, warnings } = start({
    CLUSTER_ID: "5L6g3nShT-eMCtK--X86sw",
    KAFKA_KRAFT_CLUSTER_ID: "AAAAAAAAQACAAAAAAAAAAg",
    KAFKA_CFG_NODE_ID: "1",
    KAFKA_CFG_PROCESS_ROLES: "broker,controller",
    KAFKA_CFG_LISTENERS: "PLAINTEXT://:1,CONTROLLER://:2",
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: "1@a:2,2@b:2,3@c:2",
  });
  assert.equal(prepare.clusterId, "5L6g3nShT-eMCtK--X86sw");
  assert.match(warnings.join(), /KAFKA_KRAFT_CLUSTER_ID is ignored/);
});

test("Kafka's data in another image's volume is reported, and the records go beside it if the volume has room", () => {
  const [old, beside] = ["/bitnami/kafka/data", "/bitnami/kafka/data-samsa"];
  const [ofKafka, own] = [[`${old}/meta.properties`], [`${beside}/meta.properties`]];
  for (const [{ settings, warnings }, directory] of [
    [start({}, ["/bitnami"], [], ofKafka), beside],
    [start({}, ["/bitnami"], own, ofKafka), beside],
    [start({}, [old], [], ofKafka), "data"],
  ] as const) {
    assert.equal(settings.get("log.dirs"), directory);
    assert.match(warnings.join(), /kafka\/data is from .* not served.*standby/);
  }
  assert.equal(start({}, ["/bitnami"], own).settings.get("log.dirs"), beside);
});

test("a list in a variable loses its empty entries, and other values keep their commas", () => {
  const { settings } = start({
    KAFKA_ADVERTISED_LISTENERS: "A://a:1, B://b:2, ",
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "A:PLAINTEXT,,B:PLAINTEXT,",
    KAFKA_BROKER_RACK: "north,",
  });
  assert.equal(settings.get("advertised.listeners"), "A://a:1,B://b:2");
  assert.equal(settings.get("broker.rack"), "north,");
});

test("an unwritable volume of another image stops the start, unless the records are kept elsewhere", (t) => {
  // Root may write everywhere.
  const denied = t.mock.method(fs, "accessSync", () => assert.fail("permission denied"));
  syncBuiltinESMExports();
  try {
    assert.throws(() => start({}, ["/bitnami/kafka"]), /volume at \/bitnami\/kafka is not writable.*chown -R \S+:\S+ /);
    assert.equal(start({}, ["/bitnami/kafka", data]).settings.get("log.dirs"), "data");
    assert.match(start({}, ["/bitnami/kafka"], [`${data}/meta.properties`]).warnings.join(), /cannot write/);
  } finally {
    denied.mock.restore();
    syncBuiltinESMExports();
  }
});
