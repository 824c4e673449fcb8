/**
 * Secures three machines as the manual states it, without editing a file, and uses each feature as the team `shop`. The
 * team `bank` must not reach it. This program needs its own namespaces, and its nodes end with it.
 */
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { Kafka, type KafkaOptions } from "@samsa/client";
import { Builder, run as runStreams, text } from "@samsa/streams";
import { eventuallyEquals } from "../connect/conditions.ts";
import { paths } from "../install.ts";
import { startTokenProvider, tokenLoginSettings } from "../logins/token-provider.ts";
import { run } from "../processes.ts";
import { samsaCommand } from "../targets.ts";
import { createBridge, createMachine } from "./machines.ts";

const pageOf = (name: string): string => readFileSync(join(import.meta.dirname, "../../../../docs", name), "utf8");
const guide = pageOf("operate/security.md");
const hosts = ["10.0.0.1", "10.0.0.2", "10.0.0.3"] as const;
const ownHost = "10.0.0.9";
const mountPoint = resolve("machine");
const brokersAt = (port: number): string => hosts.map((host) => `${host}:${port}`).join();

/** The arguments of the guide's command that begins like this. */
function stated(start: string): string[] {
  const line = guide.split("\n").find((each) => each.startsWith(`npx samsa ${start}`));
  assert(line !== undefined, `security.md does not state: ${start}`);
  return line
    .split(" ")
    .slice(2)
    .map((word) => word.replace("/var/lib/samsa", mountPoint));
}

async function samsa(user: string, command: string | string[], input = "", exitCodes = [0]): Promise<string> {
  const args = typeof command === "string" ? command.split(" ") : command;
  const env = {
    SAMSA_BOOTSTRAP_SERVER: brokersAt(user === "admin" ? 9092 : 9094),
    SAMSA_COMMAND_CONFIG: user === "admin" ? "secure/client.properties" : `${user}.properties`,
  };
  const { stdout, stderr } = await run(...samsaCommand(args), { env, input, exitCodes, timeoutMs: 120_000 });
  console.log(`${user}$ samsa ${args.join(" ")}\n${stdout}${stderr}`);
  return `${stdout}${stderr}`;
}

const refused = (user: string, command: string | string[]): Promise<string> => samsa(user, command, "x\n", [1]);

function shows(user: string, command: string, pattern: RegExp): Promise<void> {
  return eventuallyEquals(
    async () => {
      const output = await samsa(user, command, "", [0, 1, 2]);
      return pattern.test(output) ? pattern : output;
    },
    pattern,
    120_000,
  );
}

async function statusOf(url: string, ...options: string[]): Promise<number> {
  const fixed = ["-sS", "--noproxy", "*", "--cacert", "secure/ca.pem", "-o", "response", "-w", "%{http_code}"];
  return Number((await run("curl", [...fixed, ...options, url], { timeoutMs: 120_000 })).stdout);
}

function connectionOf(username: string): Pick<KafkaOptions, "tls" | "sasl"> & { readonly brokers: string } {
  const sasl = { mechanism: "SCRAM-SHA-512", username, password: `${username}-secret` } as const;
  return { brokers: brokersAt(9094), tls: { ca: readFileSync("secure/ca.pem", "utf8") }, sasl };
}

async function addTeams(): Promise<void> {
  const [, login = ""] = /<<'END_OF_FILE'\n(.*?)END_OF_FILE/s.exec(guide) ?? [];
  for (const team of ["shop", "bank"]) {
    await samsa("admin", `users add ${team}`, `${team}-secret\n`);
    await samsa("admin", `acls add --allow User:${team} --owner ${team}.`);
    writeFileSync(`${team}.properties`, login.replaceAll("shop", team));
    await samsa(team, `topics create ${team}.orders ${team}.counts`);
  }
  const token = Object.entries({ ...tokenLoginSettings(provider, "shop"), "sasl.mechanism": "OAUTHBEARER" });
  writeFileSync("token.properties", login + token.map((setting) => setting.join("=")).join("\n"));
}

async function useLibraries(): Promise<void> {
  await using kafka = new Kafka(connectionOf("shop"));
  const order = { key: "ann", value: '{"city":"Oslo"}' };
  await kafka.producer({ transactionalId: "shop.checkout" }).transaction((each) => each.send("shop.orders", order));
  const mails = kafka.queue<string>("shop.mails");
  await mails.add("welcome");
  const sent = new Promise((resolve, reject) => mails.work(({ value }) => resolve(value)).catch(reject));
  assert.equal(await sent, "welcome");
  const builder = new Builder({ key: text, value: text });
  builder
    .stream("shop.orders")
    .groupBy(() => "all")
    .count()
    .toStream()
    .mapValues((count) => `${count} order`)
    .to("shop.counts");
  const application = await runStreams(builder, { ...connectionOf("shop"), applicationId: "shop.counter" });
  assert.match(
    await samsa("shop", "consume shop.counts --group shop.reader --from-beginning --max-messages 1"),
    /^1 order/,
  );
  await application.close();
  assert.doesNotMatch(await samsa("bank", "topics"), /shop/);
  assert.match(await refused("bank", "consume shop.orders --from-beginning --until-end"), /READ.*shop\.orders/);
  assert.match(await refused("bank", "produce shop.orders"), /shop\.orders.*WRITE/);
}

/** Each machine gets a change, because two of them must forward it. */
async function useRegistryAndConnect(): Promise<void> {
  const folder = `file=${resolve("files/orders")}`;
  await samsa("admin", ["connect", "add", "shop.export", "file-sink", "topics=shop.orders", folder]);
  await shows("shop", "connect", /shop\.export +sink +RUNNING/);
  const schema = ["--json", JSON.stringify({ schema: '"int"' })];
  for (const [index, host] of hosts.entries())
    for (const [team, isAllowed] of [
      ["shop", true],
      ["bank", false],
    ] as const) {
      const login = ["-u", `${team}:${team}-secret`];
      const subject = `https://${host}:8081/subjects/shop.item${index}-value/versions`;
      await eventuallyEquals(() => statusOf(subject, ...login, ...schema), isAllowed ? 200 : 403);
      const pause = `https://${host}:8083/connectors/shop.export/pause`;
      await eventuallyEquals(() => statusOf(pause, ...login, "-XPUT"), isAllowed ? 202 : 403);
    }
  await samsa("shop", "connect resume shop.export");
  await eventuallyEquals(() => readFileSync("files/orders", "utf8").includes("Oslo"), true);
  assert.match(await refused("shop", "connect remove shop.export"), /ALTER/);
  assert.doesNotMatch(await samsa("bank", "schemas"), /shop/);
}

async function useSqlAndTables(): Promise<void> {
  const sql = (statement: string) => ["sql", "--dialect", "ksqldb", "--execute", statement];
  await samsa("shop", sql("CREATE STREAM orders (city STRING) WITH (KAFKA_TOPIC='shop.orders', VALUE_FORMAT='JSON');"));
  const counts =
    "CREATE TABLE cities WITH (KAFKA_TOPIC='shop.cities') AS SELECT city, COUNT(*) FROM orders GROUP BY city;";
  await samsa("shop", sql(`SET 'auto.offset.reset' = 'earliest'; ${counts}`));
  const lookup = JSON.stringify({ sql: "SELECT * FROM cities WHERE city = 'Oslo';" });
  for (const host of hosts)
    await eventuallyEquals(async () => {
      await statusOf(`https://${host}:8088/query-stream`, "-u", "shop:shop-secret", "--json", lookup);
      return readFileSync("response", "utf8").replace(/.*"Oslo",1.*/s, "found");
    }, "found");
  for (const statement of ["SELECT * FROM orders;", "DROP STREAM orders;"])
    assert.match(await refused("bank", sql(statement)), /shop\.orders|ORDERS/);
  await samsa("shop", "topics alter shop.orders --table");
  await shows("shop", "tables", /shop.orders/);
  assert.doesNotMatch(await samsa("bank", "tables"), /shop/);
}

async function useTokensAndConsole(): Promise<void> {
  assert.match(await samsa("token", "topics"), /shop\.orders/);
  assert.match(await samsa("token", "schemas"), /shop\.item0-value/);
  for (const path of ["8081/subjects", "8083/connectors"])
    for (const [kind, status] of [
      ["shop", 200],
      ["stranger", 401],
    ] as const)
      assert.equal(await statusOf(`https://${hosts[1]}:${path}`, "--oauth2-bearer", provider.token(kind)), status);
  assert.equal(await statusOf("https://kafka.example:9080/", "--resolve", `kafka.example:9080:${hosts[2]}`), 200);
}

async function administer(): Promise<void> {
  await samsa("bank", "topics delete bank.counts");
  await shows("admin", "consume audit --from-beginning --until-end", /^(?=.*User:bank)(?=.*delete).*bank\.counts/im);
  assert.doesNotMatch(
    await samsa("admin", "health", "", [0, 1]),
    /min-insync|single-replicas|settings-differ|node-down/,
  );
  await using kafka = new Kafka(connectionOf("bank"));
  await kafka.admin().topics.list();
  await samsa("admin", "users remove bank");
  const list = () => kafka.admin().topics.list({ timeoutMs: 5000 });
  await eventuallyEquals(async () => /SASL_AUTHENTICATION_FAILED/.test(String(await list().catch(String))), true);
  mkdirSync("safe");
  await samsa("admin", "backup safe");
  const readable = await run("find", ["safe", "disk-2/data", "-type", "f", "-size", "+0", "-perm", "-o=r"]);
  assert.equal(String(readable.stdout), "");
}

process.env.NODE_COMPILE_CACHE = join(paths.cache, "compiled-sources");
await createBridge(ownHost);
for (const folder of [mountPoint, "files"]) mkdirSync(folder);
const provider = await startTokenProvider(600, ownHost);
const [, oauth = ""] = /# Logins by token.*?```properties\n(.*?)\n```/s.exec(pageOf("operate/authentication.md")) ?? [];
const settings = [
  ...oauth
    .replace(/issuer=.*/, "issuer=provider")
    .replaceAll("https://login.example.org", provider.url)
    .split("\n"),
  ...[
    "samsa.audit.topic=audit",
    `samsa.tables.location=${resolve("tables")}`,
    `samsa.connect.files=${resolve("files")}`,
  ],
];
const options = ["--host", "kafka.example", ...settings.flatMap((setting) => ["--override", setting])];
await run(...samsaCommand([...stated("security init --node"), ...options]));
const nodes = await Promise.all(
  hosts.map(async (host, index) => {
    const disk = `disk-${index + 1}`;
    renameSync(`secure/node-${index + 1}`, disk);
    const machine = await createMachine(`machine${index + 1}`, host, disk, mountPoint);
    return machine.start(samsaCommand(stated("start /var/lib/samsa")).flat());
  }),
);
try {
  await Promise.all(nodes.map((node) => node.printed(/Samsa is ready/, 240_000)));
  for (const step of [addTeams, useLibraries, useRegistryAndConnect, useSqlAndTables, useTokensAndConsole, administer])
    await step();
  await nodes[0]?.end("SIGKILL");
  await samsa("shop", "produce shop.counts", "without the first node\n");
  await shows("shop", "consume shop.counts --group shop.reader --max-messages 1", /^without the first node/m);
} catch (error) {
  for (const node of nodes) console.log(node.output().slice(-4000));
  throw error;
}
process.exit(0);
