/** A node joins a secured cluster: it copies the settings that brokers report, and takes secrets from a file. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { readProperties } from "@samsa/commands/properties";
import { createRealWorld, silentLogger } from "@samsa/env";
import { makeCertificate } from "../security/make-certificate.ts";
import { formatProperties } from "../settings/write-properties.ts";
import { joinCluster } from "./join-cluster.ts";
import { type RunningNode, startNode } from "./start-node.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-join-"));
const password = 'a "secret", \\ that is long';
let first: RunningNode;
/** The configuration file of the joining node. */
let own: Readonly<Record<string, string>>;
before(async () => {
  first = await startNode({
    users: { node: password },
    tls: true,
    properties: { "connections.max.reauth.ms": "60000", "ssl.enabled.protocols": "TLSv1.3", "log.retention.ms": "-1" },
  });
  const { tls } = first.clientOptions;
  assert(typeof tls === "object");
  writeFileSync(join(directory, "node.pem"), `${String(tls.key)}${String(tls.cert)}`);
  writeFileSync(join(directory, "ca.pem"), String(tls.ca));
  own = {
    "security.protocol": "SASL_SSL",
    "sasl.mechanism": "PLAIN",
    "sasl.jaas.config": `x required username="node" password="${password.replace(/["\\]/g, "\\$&")}";`,
    "ssl.truststore.type": "PEM",
    "ssl.truststore.location": join(directory, "ca.pem"),
    "ssl.keystore.type": "PEM",
    "ssl.keystore.location": join(directory, "node.pem"),
  };
});
after(async () => {
  await first.stop();
  rmSync(directory, { recursive: true });
});

const warnings: string[] = [];
const logger = { ...silentLogger, warn: (line: string) => void warnings.push(line) };

function joined(name: string, properties: Readonly<Record<string, string>>, overrides: [string, string][] = []) {
  const commandConfig = join(directory, `${name}.properties`);
  writeFileSync(commandConfig, formatProperties(Object.entries(properties)));
  return joinCluster(createRealWorld({ logger }), {
    bootstrap: first.bootstrapServers,
    commandConfig,
    directories: [join(directory, name)],
    isController: false,
    port: undefined,
    overrides,
  });
}

test("a node with its own credentials and certificate joins a SASL_SSL cluster and inherits the cluster's settings", async () => {
  const file = await joined("second", own);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  const settings = readProperties(file);
  assert.match(settings.get("listeners") ?? "", /^SASL_SSL:\/\/127\.0\.0\.1:\d+$/);
  // Otherwise the new node would enforce weaker rules for clients.
  assert.equal(settings.get("connections.max.reauth.ms"), "60000");
  assert.equal(settings.get("ssl.enabled.protocols"), "TLSv1.3");
  assert.equal(settings.get("log.retention.ms"), "-1");
  await using second = await startNode({
    properties: { ...Object.fromEntries(settings), "controller.quorum.voters": "" },
  });
  await using kafka = new Kafka({ ...first.clientOptions, brokers: second.bootstrapServers });
  const { brokers } = await kafka.admin().cluster.describe();
  assert.deepEqual(
    brokers.map(({ id }) => id),
    [1, 2],
  );
});

test("start --join reports missing security settings before it writes any file", async () => {
  const { "ssl.keystore.location": _, ...withoutCertificate } = own;
  await assert.rejects(
    joined("third", withoutCertificate),
    /^StartError: .*ssl\.keystore\.location in \S+third\.properties/,
  );
  const { cert, key } = await makeCertificate({ name: "other", days: 1, hosts: ["other.example"] });
  writeFileSync(join(directory, "other.pem"), key + cert);
  const elsewhere: [string, string][] = [["ssl.keystore.location", join(directory, "other.pem")]];
  await assert.rejects(
    joined("third", own, elsewhere),
    /^StartError: The node's certificate is not valid for 127\.0\.0\.1/,
  );
  assert.throws(() => readFileSync(join(directory, "third/server.properties")), { code: "ENOENT" });
});

test("a joining node without a tables location logs a warning only if a topic is written to an Iceberg table", async () => {
  await using kafka = new Kafka(first.clientOptions);
  await kafka.admin().topics.create([
    { name: "plain", replicationFactor: 1 },
    { name: "ended", replicationFactor: 1, configs: { "samsa.table.name": "" } },
  ]);
  await joined("without-tables", own);
  assert.doesNotMatch(warnings.join(), /--tables/);
  await kafka.admin().topics.create([{ name: "orders", replicationFactor: 1, configs: { "samsa.table.name": "t" } }]);
  await joined("fourth", own, [["samsa.tables.location", join(directory, "tables")]]);
  assert.doesNotMatch(warnings.join(), /--tables/);
  await joined("fifth", own);
  assert.match(warnings.join(), /topic orders.*--tables/);
});
