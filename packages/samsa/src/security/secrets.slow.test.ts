/**
 * Secrets never leak: a node's log at any level, its responses, errors and dumps contain none. Planted secrets are
 * found.
 */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { inspect, promisify } from "node:util";
import { Kafka } from "@samsa/client";
import { callCommand } from "@samsa/commands/testing";
import { createRealWorld, silentLogger } from "@samsa/env";
import { formatLoginModule, loginModuleClassNames } from "@samsa/metadata/configuration";
import { randomUuid } from "@samsa/protocol";
import { allClusterCommands } from "../cluster-commands.ts";
import { oneNodeSettingsForPort } from "../settings/one-node-defaults.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { type RunningNode, startNode } from "../start/start-node.ts";
import { formatStorage } from "../storage/format-storage.ts";
import { parseScramUserRecord } from "../storage/scram-users.ts";
import { SecretLeakDetector } from "./secret-leak-detector.ts";

const secrets = {
  first: "first-password-0",
  admin: 'admin"s pass,word=1',
  shop: "shop-password-é",
  changed: "changed-password-2",
  guessed: "guessed-password-3",
  rejected: "rejected-password-4",
  unknown: "unknown-password-5",
  tokens: "key-of-all-tokens-6",
};
const search = new SecretLeakDetector();
for (const [name, secret] of Object.entries(secrets)) search.add(name, secret);

const directory = mkdtempSync(join(tmpdir(), "samsa-secrets-"));
const lines: string[] = [];
let node: RunningNode;
let connection: string;

before(async () => {
  const note = (line: string, ...more: readonly unknown[]) =>
    void lines.push(line, ...more.map((each) => inspect(each)));
  const logger = { debug: note, info: note, warn: note, error: note, child: () => logger, writesDebug: true };
  await formatWithUser("zoe", secrets.first);
  node = await startNode({
    users: { admin: secrets.admin, shop: secrets.shop },
    tls: true,
    topics: { orders: 1 },
    directory: join(directory, "data"),
    logger,
    properties: {
      "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users": "User:admin;User:samsa-node",
      "delegation.token.secret.key": secrets.tokens,
    },
  });
  const { tls } = node.clientOptions;
  assert(typeof tls === "object" && typeof tls.key === "string" && typeof tls.ca === "string");
  search.addKey("the node's key", tls.key);
  writeFileSync(join(directory, "ca.pem"), tls.ca);
  connection = clientFile("admin", `password='${secrets.admin}'`);
  const { output: token } = await samsa(["tokens", "create", "--json"]);
  search.add("a token's secret", Buffer.from((JSON.parse(token) as { hmac: string }).hmac, "base64"));
});

after(async () => {
  await node?.stop();
  rmSync(directory, { recursive: true });
});

/** The stored SCRAM credentials are secret, too, because they allow the password to be guessed. */
async function formatWithUser(name: string, password: string): Promise<void> {
  const world = createRealWorld({ logger: silentLogger });
  const user = parseScramUserRecord(`SCRAM-SHA-256=[name=${name},password=${password}]`, world.random);
  assert(user.type === "UserScramCredentialRecord");
  const { storedKey, serverKey } = user.message;
  assert(storedKey !== undefined && serverKey !== undefined);
  search.add("a stored key", storedKey);
  search.add("a server key", serverKey);
  const { config } = validateServerProperties(
    new Map([...oneNodeSettingsForPort(0), ["log.dirs", join(directory, "data")]]),
  );
  const clusterId = randomUuid(world.random.bytes(16));
  const format = { config, clusterId, voters: undefined, ignoreFormatted: false, features: new Map(), users: [user] };
  await formatStorage(world, format, (line) => void lines.push(line));
}

function clientFile(name: string, password: string): string {
  const file = join(directory, `${name}.properties`);
  const module = "org.apache.kafka.common.security.plain.PlainLoginModule";
  const settings = [
    "security.protocol=SASL_SSL",
    "sasl.mechanism=PLAIN",
    `sasl.jaas.config=${module} required username=admin ${password};`,
    "ssl.truststore.type=PEM",
    `ssl.truststore.location=${join(directory, "ca.pem")}`,
  ];
  writeFileSync(file, `${settings.join("\n")}\n`);
  return file;
}

/** Returns everything that the command prints. */
async function samsa(args: readonly string[], file = connection): Promise<{ code: number; output: string }> {
  const call = { brokers: node.bootstrapServers };
  const { code, output, stderr } = await callCommand(call, [...args, "--command-config", file], allClusterCommands);
  return { code, output: `${output}${stderr}` };
}

const listener = "listener.name.sasl_ssl";
/** Admin keeps its login; one user is added. */
function plainUsers(password: string): string {
  const options = new Map([
    ["user_admin", secrets.admin],
    ["user_new", password],
  ]);
  return formatLoginModule({ name: loginModuleClassNames.PLAIN, options });
}

test("describe and list commands print no secrets, as text or as JSON", async () => {
  const { output: changed } = await samsa([
    "configs",
    "alter",
    "broker",
    "1",
    `${listener}.plain.sasl.jaas.config=[${plainUsers(secrets.changed)}]`,
  ]);
  assert.match(changed, /^Updated the configuration/);
  const commands = [
    ["configs", "describe", "broker", "1", "--all"],
    ["configs", "describe", "broker", "", "--all"],
    ["users"],
    ["acls"],
    ["cluster"],
    ["topics", "describe"],
    ["log-dirs"],
    ["quorum"],
  ];
  for (const args of commands)
    for (const form of [[], ["--json"]]) {
      const { code, output } = await samsa([...args, ...form]);
      assert.equal(code, 0, output);
      search.mustNotBeIn(args.join(" "), output);
    }
});

test("errors for rejected configuration changes do not contain the secret values", async () => {
  const { rejected, unknown } = secrets;
  for (const [setting, stderr] of [
    [`${listener}.plain.sasl.jaas.config=[${plainUsers(rejected).replace(";", "")}]`, /;/],
    [`${listener}.plain.sasl.jaas.config=[${rejected}]`, /jaas/],
    [`${listener}.ssl.keystore.key=${rejected}`, /ssl.keystore/],
    [`${listener}.ssl.key.password=${rejected}`, /./],
    [`some.plugin.password=${unknown}`, /./],
  ] as const) {
    const { output } = await samsa(["configs", "alter", "broker", "1", setting]);
    assert.match(output, stderr);
    search.mustNotBeIn(`the response to ${setting.split("=")[0]}`, output);
  }
  search.mustNotBeIn("what holds now", (await samsa(["configs", "describe", "broker", "1", "--all"])).output);
});

test("neither an authentication error nor an inspected client reveals the password", async () => {
  const { brokers, tls } = node.clientOptions;
  for (const mechanism of ["PLAIN", "SCRAM-SHA-256"] as const) {
    const sasl = { mechanism, username: "shop", password: secrets.guessed };
    await using kafka = new Kafka({ brokers, sasl, ...(tls === undefined ? {} : { tls }) });
    const refused = kafka.admin().topics.list();
    await assert.rejects(refused, (error) => {
      search.mustNotBeIn("the error", inspect(error, { depth: 20 }));
      return true;
    });
    search.mustNotBeIn("the client", inspect([kafka, kafka.producer(), kafka.admin()], { depth: 20 }));
  }
  for (const text of [`password=${secrets.guessed}=`, `pass="${secrets.guessed}"`, `password="${secrets.guessed}`]) {
    const { output } = await samsa(["topics"], clientFile("wrong", text));
    assert.match(output, /sasl.jaas.config/);
    search.mustNotBeIn("what the command says", output);
  }
});

test("a node's failed start does not print passwords", async () => {
  const { rejected } = secrets;
  for (const properties of [
    { "listener.name.plaintext.plain.sasl.jaas.config": plainUsers(rejected).replace(";", "") },
    { "ssl.keystore.key": rejected, "ssl.keystore.certificate.chain": rejected },
    { "ssl.keystore.location": join(directory, "ca.pem"), "ssl.keystore.password": rejected },
  ]) {
    const settings = {
      "listener.security.protocol.map": "PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT",
      "sasl.enabled.mechanisms": "PLAIN",
      "inter.broker.listener.name": "PLAINTEXT",
      "ssl.keystore.type": "PEM",
      ...properties,
    };
    await assert.rejects(startNode({ properties: settings }), (error) => {
      search.mustNotBeIn("the error", inspect(error, { depth: 20 }));
      return true;
    });
  }
});

test("metadata dumps and the node's most verbose log contain no secrets", async () => {
  const metadata = join(directory, "data", "__cluster_metadata-0");
  const main = join(import.meta.dirname, "..", "main.ts");
  const files = readdirSync(metadata).filter((name) => /\.(log|checkpoint)$/.test(name));
  const args = [
    main,
    "dump-log",
    "--cluster-metadata-decoder",
    "--files",
    files.map((name) => join(metadata, name)).join(),
  ];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  assert.match(stdout, /UserScramCredentialRecord|USER_SCRAM/);
  search.mustNotBeIn("the dump", stdout);
  const log = lines.join("\n");
  assert.match(log, /Principal = User:admin is Allowed/);
  search.mustNotBeIn("the log", log);
});

test("the leak detector finds a secret in plain text, JSON and base64", () => {
  for (const [name, secret] of Object.entries(secrets)) {
    const basic = Buffer.from(secret).toString("base64");
    for (const text of [`x${secret}x`, JSON.stringify({ secret }), `Basic ${basic}`])
      assert.deepEqual(search.foundIn(text), [name]);
  }
});
