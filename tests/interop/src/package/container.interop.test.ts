/**
 * Samsa in a container. Its environment variables mean the same as in Apache Kafka's image, according to its
 * KafkaDockerWrapper. The node stops cleanly as process 1, which only gets signals that it has a handler for. A
 * namespace makes it process 1 without a container engine.
 */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import kafkajs from "kafkajs";
import { type Daemon, startDaemon } from "../processes.ts";
import { freePorts, kafkaTool, samsaCommand } from "../targets.ts";
import { composeServices } from "./compose-services.ts";
import { containerAddress, installGlobally, instructions, startContainer } from "./image.ts";
import { newExternalDirectory as newInstalledPlace } from "./packed-package.ts";

function newFolder(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), "samsa-container-"));
  context.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The broker's configuration, without the values that differ in each run. */
async function configurationOf(port: number): Promise<Map<string, string>> {
  const kafka = new kafkajs.Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: kafkajs.logLevel.ERROR });
  const admin = kafka.admin();
  await admin.connect();
  try {
    const { resources } = await admin.describeConfigs({ resources: [{ type: 4, name: "1" }], includeSynonyms: false });
    return new Map(resources[0]?.configEntries.map(({ configName, configValue }) => [configName, configValue]));
  } finally {
    await admin.disconnect();
  }
}

/** The unknown keys that Samsa ignores and logs a warning for. */
const unknownKeys = (node: Daemon) =>
  [...node.output().matchAll(/WARN.*samsa: (\S+) is not a configuration key/g)].map(([, name]) => name).sort();

test("KAFKA_* variables become the same settings as in Apache Kafka's image", async (context) => {
  const folder = newFolder(context);
  const [port = 0, controllerPort = 0] = await freePorts(2);
  const env = {
    CLUSTER_ID: "4L6g3nShT-eMCtK--X86sw",
    KAFKA_NODE_ID: "1",
    KAFKA_PROCESS_ROLES: "broker,controller",
    KAFKA_LISTENERS: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${controllerPort}`,
    KAFKA_CONTROLLER_LISTENER_NAMES: "CONTROLLER",
    KAFKA_CONTROLLER_QUORUM_VOTERS: `1@127.0.0.1:${controllerPort}`,
    KAFKA_LOG_DIRS: join(folder, "data"),
    KAFKA_NUM_PARTITIONS: " 3",
    KAFKA_BROKER_RACK: String.raw`one \u0041\
      two`,
    KAFKA_A_B__C___D____E_____F: "x",
    KAFKA_KAFKA_X: "1",
    KAFKA_Mixed_Case: "1",
    KAFKA_OPTS: "-Da=b",
    KAFKA_HEAP_OPTS: "-Xmx1g",
    KAFKA_LOG4J_ROOT_LOGLEVEL: "INFO",
  };
  for (const name of ["default", "mounted", "final"]) mkdirSync(join(folder, name));
  for (const name of ["default/log4j2.yaml", "default/tools-log4j2.yaml", "final/server.properties"])
    writeFileSync(join(folder, name), "");
  const directories = ["default", "mounted", "final"].flatMap((name) => [`--${name}-configs-dir`, join(folder, name)]);
  await kafkaTool("kafka.docker.KafkaDockerWrapper", ["setup", ...directories], { env });
  const seen = [];
  for (const source of [join(folder, "final/server.properties"), "--from-environment"]) {
    const node = startDaemon(...samsaCommand(["start", source]), { cwd: folder, env });
    await node.printed(/Samsa is ready/);
    seen.push({ configuration: await configurationOf(port), unknown: unknownKeys(node) });
    assert.equal(await node.end("SIGTERM"), 0);
  }
  const [expected, actual] = seen;
  assert.equal(expected?.configuration.get("broker.rack"), "one Atwo");
  assert.deepEqual(expected.unknown, ["a.b_c-d-.e-_f", "kafka.x", "mixed.case"]);
  assert.deepEqual(actual, expected);
});

/** In the new namespace the node is process 1. Outside of it, the node is a child of `unshare`. */
function startAsProcessOne(folder: string) {
  const env = { KAFKA_LISTENERS: "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0" };
  const command = samsaCommand(["start", "--from-environment"]);
  const namespace = ["--pid", "--fork", "--kill-child", "--mount-proc", ...command.flat()];
  const daemon = startDaemon("unshare", namespace, { cwd: folder, env });
  const { pid } = daemon.process;
  const child = () => Number(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").trim());
  return { daemon, child };
}

test("as PID 1 of a container, the node stops cleanly, and its data is in the volume", async (context) => {
  const folder = newFolder(context);
  const { daemon, child } = startAsProcessOne(folder);
  await daemon.printed(/Samsa is ready/);
  process.kill(child(), "SIGTERM");
  assert.equal(await daemon.ended(), 0);
  assert(existsSync(join(folder, "data/.kafka_cleanshutdown")));
});

test("as PID 1 of a container, the process exits on a signal, also before the node has started", async (context) => {
  const { daemon, child } = startAsProcessOne(newFolder(context));
  // The node sets its process name when its signal handlers are installed.
  const isNamed = () => child() !== 0 && readFileSync(`/proc/${child()}/comm`, "utf8").startsWith("samsa");
  while (!isNamed()) await new Promise((resolve) => setImmediate(resolve));
  process.kill(child(), "SIGTERM");
  assert.equal(await daemon.ended(), 143);
});

let installed: Promise<string> | undefined;
/** Installed once for all tests. */
function installedPackage(): Promise<string> {
  installed ??= installGlobally(newInstalledPlace());
  return installed;
}

test("TLS keystores and their passwords are read from /etc/kafka/secrets", async (context) => {
  const stores = join(import.meta.dirname, "../../../../packages/metadata/src/tls/testdata");
  const { daemon, exec, copy } = await startContainer(context, await installedPackage(), {
    command: [
      "sh",
      "-c",
      "echo waiting; while [ ! -f /tmp/go ]; do sleep 0.1; done; exec samsa start --from-environment",
    ],
    variables: {
      KAFKA_ADVERTISED_LISTENERS: "SSL://localhost:9092",
      KAFKA_SECURITY_INTER_BROKER_PROTOCOL: "SSL",
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "SSL:SSL,CONTROLLER:PLAINTEXT",
      KAFKA_SSL_KEYSTORE_FILENAME: "node.p12",
      KAFKA_SSL_KEYSTORE_CREDENTIALS: "password",
      KAFKA_SSL_KEY_CREDENTIALS: "password",
      KAFKA_SSL_TRUSTSTORE_FILENAME: "trust.p12",
      KAFKA_SSL_TRUSTSTORE_CREDENTIALS: "password",
      KAFKA_SSL_CLIENT_AUTH: "required",
      // The certificate is for another host name.
      KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: "",
    },
  });
  await daemon.printed(/waiting/);
  copy("/etc/kafka/secrets/node.p12", readFileSync(join(stores, "rsa.p12")));
  copy("/etc/kafka/secrets/trust.p12", readFileSync(join(stores, "trust.p12")));
  copy("/etc/kafka/secrets/password", "secret1\n");
  const own = ["keystore", "truststore"].flatMap((kind) => [
    `ssl.${kind}.location=/etc/kafka/secrets/${kind === "keystore" ? "node" : "trust"}.p12`,
    `ssl.${kind}.password=secret1`,
  ]);
  const client = ["security.protocol=SSL", "ssl.endpoint.identification.algorithm=", ...own];
  copy("/tmp/client.properties", client.join("\n"));
  copy("/tmp/go", "");
  await daemon.printed(/Samsa is ready/);
  const asClient = ["--bootstrap-server", "localhost:9092", "--command-config", "/tmp/client.properties"];
  assert.match(
    (await exec(["kafka-topics", "--create", "--topic", "orders", ...asClient])).stdout.toString(),
    /orders/,
  );
});

test("the Dockerfile's steps give an image whose servers respond on all exposed ports", async (context) => {
  const { daemon, exec } = await startContainer(context, await installedPackage(), {
    variables: { KAFKA_SAMSA_SERVERS: "all" },
    isFullBuild: true,
  });
  await daemon.printed(/Samsa is ready/, 120_000);
  const output = async (...command: string[]) => (await exec(command)).stdout.toString();
  const [kafkaPort, ...httpPorts] = instructions("EXPOSE").join(" ").split(" ");
  const ready = /Samsa is ready.*/.exec(daemon.output())?.[0] ?? "";
  const served = Array.from(ready.matchAll(/:\/\/\S+?:(\d+)/g), ([, port]) => port);
  assert.deepEqual(served.toSorted(), httpPorts.toSorted(), ready);
  // As from the host's browser or curl, with `-p PORT:PORT`.
  const get = (port: string, path: string) =>
    output("curl", "-sS", "--fail", "--connect-to", `::${containerAddress}:`, `http://localhost:${port}${path}`);
  for (const port of httpPorts) await get(port, "/healthz");
  assert.deepEqual([await get("8081", "/subjects"), await get("8083", "/connectors")], ["[]", "[]"]);
  assert.match(await get("8088", "/info"), /RUNNING/);
  await output(
    "samsa",
    "topics",
    "create",
    "orders",
    "--table",
    "--bootstrap-server",
    `${containerAddress}:${kafkaPort}`,
  );
  let table = "";
  while (!table.includes("metadata-location"))
    table = await get("8181", "/v1/namespaces/kafka/tables/orders").catch(() => "");
  const folder = /"file:\/\/([^"]+)\/orders\//.exec(table)?.[1] ?? "";
  assert(instructions("VOLUME").join(" ").split(" ").includes(folder), `the table in ${folder} is in a volume`);
});

test("the container image has Kafka's scripts, with their names and options", async (context) => {
  const { daemon, exec } = await startContainer(context, await installedPackage(), {
    variables: {},
  });
  await daemon.printed(/Samsa is ready/);
  const call = async (...[name, ...args]: string[]) => {
    const command = [`/opt/kafka/bin/kafka-${name}.sh`, ...args];
    const { exitCode, stdout, stderr } = await exec(command, { exitCodes: [0, 1] });
    return { exitCode, text: stdout.toString() + stderr };
  };
  const broker = ["--bootstrap-server", "localhost:9092"];
  assert.match((await call("broker-api-versions", ...broker)).text, /^localhost:9092 \(id: 1 .*\n\tProduce\(0\)/);
  assert.match((await call("cluster", "cluster-id", ...broker)).text, /^Cluster ID: 5L6g3nShT-eMCtK--X86sw$/m);
  for (const command of [
    ["topics", "--create", "--topic", "orders"],
    ["configs", "--alter", "--entity-type", "topics", "--entity-name", "orders", "--add-config", "retention.ms=1000"],
    ["configs", "--describe", "--entity-type", "topics", "--entity-name", "orders"],
    ["consumer-groups", "--list"],
    ["get-offsets", "--topic", "orders"],
    ["log-dirs", "--describe"],
    ["metadata-quorum", "describe", "--status"],
    ["features", "describe"],
    ["transactions", "list"],
    ["leader-election", "--election-type", "preferred", "--all-topic-partitions"],
    ["reassign-partitions", "--list"],
  ])
    assert.equal((await call(...command, ...broker)).exitCode, 0, command.join(" "));
  assert.equal((await exec(["kafka-topics", "--list", ...broker])).stdout.toString(), "orders\n");
  assert.deepEqual(await call("jmx", "--list"), {
    exitCode: 1,
    text: "kafka-jmx is not in this image: Samsa has no command that does its work.\n",
  });
});

for (const { kind, checks, ...service } of composeServices)
  test(`a service for ${kind} starts, and passes its checks`, async (context) => {
    const { daemon, exec } = await startContainer(context, await installedPackage(), service);
    await daemon.printed(/Samsa is ready/);
    const variables = Object.entries(service.variables).map((pair) => pair.join("="));
    for (const check of checks) assert.equal((await exec([...variables, "sh", "-c", check])).exitCode, 0, check);
  });

test("the container of deploy/compose.yaml serves registry, Connect and SQL under their usual names", async (context) => {
  const file = readFileSync(join(import.meta.dirname, "../../../../deploy/compose.yaml"), "utf8");
  const pairs = file.replaceAll("//kafka:", `//${containerAddress}:`).matchAll(/^ +(KAFKA_\w+): (.*)$/gm);
  const variables = Object.fromEntries(Array.from(pairs, ([, name, value]) => [name, value]));
  const { daemon, exec } = await startContainer(context, await installedPackage(), { variables });
  await daemon.printed(/Samsa is ready/, 120_000);
  const urls = ["schema-registry:8081/subjects", "connect:8083/connectors", "ksqldb-server:8088/info"];
  const { stdout } = await exec(["curl", "-sS", "--connect-to", `::${containerAddress}:`, ...urls]);
  assert.match(stdout.toString(), /^\[\]\[\].*RUNNING/);
});
