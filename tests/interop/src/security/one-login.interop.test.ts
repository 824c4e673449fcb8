/**
 * `samsa start --all`, with `--bootstrap-server` and `--command-config` as the only options of every command: on the node
 * of `security init`, whose administrator has a certificate and no password, and on a cluster of two nodes.
 */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { firstPortOfCluster } from "@samsa/env/free-ports";
import { type RunOptions, run, startDaemon } from "../processes.ts";

const main = join(import.meta.dirname, "../../../../packages/samsa/src/main.ts");
const servers = ["registry", "connect", "sql", "tables", "web", "console"];
const freePorts = servers.flatMap((name) => ["--override", `samsa.${name}.port=0`]);
const port = await firstPortOfCluster();
const schema = '{"type":"record","name":"Order","fields":[{"name":"city","type":"string"}]}';

function project(context: TestContext, ...connection: readonly string[]) {
  const cwd = mkdtempSync(join(tmpdir(), "samsa-one-login-"));
  context.after(() => rmSync(cwd, { recursive: true, force: true }));
  const samsa = async (words: string | readonly string[], options: RunOptions = {}) => {
    const args = typeof words === "string" ? words.split(" ") : words;
    const { stdout, stderr } = await run(process.execPath, [main, ...args, ...connection], { cwd, ...options });
    return `${stdout}${stderr}`;
  };
  const start = (...args: readonly string[]) => {
    const node = startDaemon(process.execPath, [main, "start", ...args], { cwd });
    context.after(() => node.process.kill("SIGKILL"));
    return node;
  };
  return { cwd, samsa, start };
}

test("the client configuration from samsa security init works for every command, and its ACLs apply", async (context) => {
  const bootstrap = ["--bootstrap-server", `127.0.0.1:${port}`];
  const { cwd, samsa, start } = project(context, ...bootstrap, "--command-config", "secure/client.properties");
  await run(process.execPath, [main, "security", "init", "--port", String(port)], { cwd });
  writeFileSync(join(cwd, "order.avsc"), schema);
  mkdirSync(join(cwd, "out"));
  const settings = ["secure/server.properties", "--override", "group.initial.rebalance.delay.ms=0"];
  // With another host than loopback the registry uses HTTPS.
  const node = start(...settings, "--all", "--files", "out", ...freePorts, "--override", "samsa.registry.host=0.0.0.0");
  await node.printed(/Samsa is ready.*registry=https:.*connect=http:.*sql=http:.*tables=http:.*web=ws:.*console=http:/);

  const status = JSON.parse(await samsa("status --json")) as { servers: { name: string; state: string }[] };
  assert.deepEqual(
    status.servers.map(({ name, state }) => `${name} ${state}`),
    ["broker", ...servers].map((name) => `${name} ready`),
  );
  assert.match(await samsa("schemas register orders-value order.avsc"), /orders-value version 1/);
  assert.doesNotMatch(await samsa("topics create orders --table"), /could not|not exist/);
  await samsa("produce orders --registry", { input: '{"city":"Oslo"}\n' });
  const consume = "consume orders --from-beginning --max-messages 1";
  assert.match(await samsa(`${consume} --registry`), /^\{"city":"Oslo"\}\n/);
  assert.equal((await samsa(consume)).charCodeAt(0), 0);
  assert.match(await samsa("tables"), /orders +orders/);
  const select = "CREATE STREAM orders WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='AVRO'); SELECT * FROM orders;";
  assert.match(await samsa(["sql", "--execute", `${select} SHOW CONNECTORS;`]), /Oslo/);
  assert.match(await samsa("connect add out file-sink topics=orders file=orders.txt value.converter=avro"), /RUNNING/);
  let records = 0;
  while (records === 0) {
    const [{ status: own, progress }] = JSON.parse(await samsa("connect --json"));
    assert.doesNotMatch(JSON.stringify(own), /trace/);
    records = progress.records;
  }
  assert.equal(await samsa("tokens describe --json"), "[]\n", "each command has expired its token");

  await run(process.execPath, [main, "security", "certificate", "shop"], { cwd });
  const asShop = [main, "connect", ...bootstrap, "--command-config", "secure/shop.properties"];
  const refused = await run(process.execPath, asShop, { cwd, exitCodes: [1] });
  assert.match(refused.stderr, /User:shop has no permission to DESCRIBE the cluster/);
  assert.equal(await node.end("SIGTERM"), 0);

  const plain = start(...settings, "--override", "samsa.console.port=-1");
  await plain.printed(/Samsa is ready/);
  for (const flag of ["--registry", "--connect", "--sql"])
    assert.match(plain.output(), RegExp(`WARN.*${flag} starts it`));
  assert.match(await samsa("schemas", { exitCodes: [1] }), /runs no schema registry.*start --registry/);
  assert.equal(await plain.end("SIGTERM"), 0);
});

test("in a cluster started with --brokers, commands find the registry and the other servers through any broker", async (context) => {
  const first = port + 10;
  const { samsa: anywhere, start } = project(context);
  const ports = ["samsa.registry.port=0", "samsa.console.port=0"].flatMap((each) => ["--override", each]);
  const cluster = start("--brokers", "2", "--port", String(first), "--registry", ...ports);
  await cluster.printed(/All nodes are ready/);
  const second = /bootstrap\.servers=\S+,(\S+)/.exec(cluster.output())?.[1];
  const samsa = (words: string) => anywhere(`${words} --bootstrap-server ${second}`);
  assert.match(await samsa("status"), /registry +1 +ready +http:.*tables +1 +idle.*broker +2 +ready/s);
  assert.equal(await samsa("schemas --json"), "[]\n");
  assert.match(await samsa("tables"), /There are no tables/);
  assert.match(await samsa("topics describe _schemas --json"), /"replicas":\[\d,\d\]/);
  assert.equal(await cluster.end("SIGTERM"), 0);
});

test("a node fails to start, with the cause, if one of its servers cannot start", async (context) => {
  const { start } = project(context);
  const node = start(
    "--port",
    String(port + 16),
    "--secret-env",
    "NO_SUCH_SECRET",
    ...freePorts.slice(2, 4),
    ...freePorts.slice(-2),
  );
  assert.equal(await node.ended(), 1);
  assert.match(node.output(), /The Connect worker could not start: The variable NO_SUCH_SECRET/);
  assert.doesNotMatch(node.output(), /Samsa is ready/);
});
