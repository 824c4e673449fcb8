/** Statements about connectors, which a Connect worker carries out. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { openTestWorker, type TestWorker } from "@samsa/connect/testing";
import { silentLogger } from "@samsa/env";
import { openSqlService, type Session, type SqlService } from "@samsa/sql";
import { type RunningNode, startNode } from "samsa";
import { createAuthenticator } from "../connect-server/login.ts";
import { createConnectServer } from "../connect-server/server.ts";
import { createConnectClientFactory } from "./connect-requester.ts";

const folder = mkdtempSync(join(tmpdir(), "samsa-sql-connect-"));
const session: Session = { properties: new Map(), variables: new Map() };
const options = {
  bootstrapServer: "",
  serviceId: "",
  stateDirectory: "",
  logFormat: "json",
  logLevel: "info",
} as const;
let node: RunningNode;
let opened: TestWorker;
let server: ReturnType<typeof createConnectServer>;
let service: SqlService;

before(async () => {
  node = await startNode();
  opened = await openTestWorker(node.bootstrapServers);
  server = createConnectServer({ worker: opened.worker, authenticate: createAuthenticator(undefined), version: "1" });
  const connect = await server.listen({ host: "127.0.0.1", port: 0 });
  const file = join(folder, "ksql.properties");
  writeFileSync(file, `ksql.connect.url=${connect}\n`);
  const requester = createConnectClientFactory({ ...options, commandConfig: file });
  assert(requester !== undefined);
  service = await openSqlService({
    brokers: node.bootstrapServers,
    stateDirectory: join(folder, "state"),
    logger: silentLogger,
    sendToConnect: requester(),
  });
});
after(async () => {
  await service[Symbol.asyncDispose]();
  await server.close();
  await opened[Symbol.asyncDispose]();
  await node.stop();
  rmSync(folder, { recursive: true });
});

async function run(text: string) {
  const [entity] = await service.execute(text, session);
  assert(entity !== undefined);
  return entity;
}

test("SQL statements create, show, describe and drop a connector", async () => {
  const file = join(folder, "orders.jsonl");
  writeFileSync(file, '{"item":"a lamp"}\n');
  const create = `CREATE SOURCE CONNECTOR IF NOT EXISTS \`orders-in\` WITH ("connector.class"='file-source', file='${file}', topic='orders', "batch.size"=10);`;
  const created = await run(create);
  assert(created["@type"] === "connector_info");
  assert.deepEqual(created.info.config, {
    "connector.class": "file-source",
    file,
    topic: "orders",
    "batch.size": "10",
    name: "orders-in",
  });
  assert.equal((await run(create))["@type"], "warning_entity");
  assert.deepEqual(await opened.read("orders", 1), [{ key: null, value: '{"item":"a lamp"}' }]);
  await run("CREATE STREAM orders (item VARCHAR) WITH (KAFKA_TOPIC='orders', VALUE_FORMAT='JSON');");
  const shown = await run("SHOW CONNECTORS;");
  assert(shown["@type"] === "connector_list");
  const state = "RUNNING (1/1 tasks RUNNING)";
  assert.deepEqual(shown.connectors, [{ name: "orders-in", type: "source", className: "file-source", state }]);
  const sinks = await run("SHOW SINK CONNECTORS;");
  assert(sinks["@type"] === "connector_list");
  assert.deepEqual(sinks.connectors, []);
  const plugins = await run("SHOW CONNECTOR PLUGINS;");
  assert(plugins["@type"] === "connector_plugins_list");
  assert.ok(plugins.connectorsPlugins.some(({ className, type }) => className === "webhook" && type === "source"));
  const described = await run("DESCRIBE CONNECTOR `orders-in`;");
  assert(described["@type"] === "connector_description");
  assert.equal(described.status.connector.state, "RUNNING");
  assert.deepEqual(described.topics, ["orders"]);
  assert.deepEqual(
    described.sources.map(({ name }) => name),
    ["ORDERS"],
  );
  await assert.rejects(run('DROP CONNECTOR "ORDERS-IN";'), /There is no connector ORDERS-IN\. .*`orders-in`/);
  const dropped = await run("DROP CONNECTOR `orders-in`;");
  assert(dropped["@type"] === "drop_connector");
  assert.deepEqual(opened.worker.names, []);
  assert.equal((await run("DROP CONNECTOR IF EXISTS `orders-in`;"))["@type"], "warning_entity");
});

test("the SQL server reports a rejected connector configuration with the Connect worker's errors", async () => {
  const create = `CREATE SINK CONNECTOR calls WITH ("connector.class"='http', topics='orders', url='nowhere');`;
  await assert.rejects(run(create), /url.*not a URL that begins with http/s);
  assert.deepEqual(opened.worker.names, []);
});

test("SQL connector statements need cluster permissions, and call Connect as the user unless ksql.connect.url has a login", async () => {
  const seen: (string | undefined)[] = [];
  const worker = createServer(({ headers }, response) => {
    seen.push(headers.authorization);
    response.end("[]");
  });
  worker.listen(0, "127.0.0.1");
  await once(worker, "listening");
  const host = `127.0.0.1:${(worker.address() as AddressInfo).port}`;
  const credentials = { name: "anna", password: "a:b" };
  const mayRead = async (permission: string) => {
    if (permission !== "DESCRIBE") throw new Error(`no permission to ${permission}`);
  };
  for (const connect of [`http://${host}`, `shared:p%20w@${host}`]) {
    const request = createConnectClientFactory({ ...options, connect })?.({ credentials, permissions: mayRead });
    assert(request !== undefined);
    await request("GET", "/connectors");
    await assert.rejects(request("DELETE", "/connectors/orders"), /no permission to ALTER/);
  }
  assert.deepEqual(
    seen.map((header) => Buffer.from(header?.split(" ")[1] ?? "", "base64").toString()),
    ["anna:a:b", "shared:p w"],
  );
  worker.closeAllConnections();
  worker.close();
});

test("PostgreSQL's dialect folds a name to lower case, and finds a connector that has it in upper case", async () => {
  const create = (name: string): string =>
    `CREATE SINK CONNECTOR ${name} WITH ("connector.class"='http', topics='quiet', url='http://127.0.0.1:1');`;
  const inPostgresql = (): Session => ({
    properties: new Map([["samsa.sql.dialect", "postgresql"]]),
    variables: new Map(),
  });
  await run(create("earlier"));
  const changes: string[] = [];
  const request = { dryRun: false, drop: false, signal: new AbortController().signal };
  for await (const event of service.apply?.(create("earlier") + create("Later"), inPostgresql(), request) ?? [])
    if ("change" in event) changes.push(`${event.change.action} ${event.change.name}`);
  assert.deepEqual(changes, ["create later"]);
  await service.execute("DESCRIBE CONNECTOR later; DROP CONNECTOR earlier; DROP CONNECTOR LATER;", inPostgresql());
  assert.deepEqual(
    opened.worker.names.filter((name) => /earlier|later/i.test(name)),
    [],
  );
});
