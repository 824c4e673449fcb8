/**
 * `samsa start --registry --sql --connect` on a node with authentication: the servers require a login, the SQL server
 * uses the registry, and the console uses the registry and the Connect worker.
 */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { freePort } from "@samsa/env/free-ports";
import { loginSettingsForUsers } from "samsa/initial-users";

const main = join(import.meta.dirname, "../../../samsa/src/main.ts");

interface LogLine {
  readonly message: string;
  readonly address?: string;
  readonly console?: string;
}

/** Logs in to the console. Returns a function that calls its operations. */
async function atConsole(address: string | undefined, name: string, password: string) {
  const post = (operation: string, body: object, cookie = "") => {
    const headers = { "content-type": "application/json", origin: `${address}`, cookie };
    return fetch(`${address}/api/${operation}`, { method: "POST", headers, body: JSON.stringify(body) });
  };
  const cookie = (await post("signIn", { name, password })).headers.get("set-cookie") ?? "";
  return async (operation: string, body: object) => (await post(operation, body, cookie)).text();
}

async function request(address: string | undefined, path: string, login: string, body?: object): Promise<string> {
  const headers = { authorization: `Basic ${btoa(login)}` };
  const request = body === undefined ? { headers } : { method: "POST", headers, body: JSON.stringify(body) };
  return (await fetch(`${address}${path}`, request)).text();
}

test("a node runs a schema registry and a Connect worker, which its SQL server and console use", async (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-registry-"));
  context.after(() => rmSync(directory, { recursive: true }));
  // Chosen in advance, because the SQL server needs the port before the registry listens.
  const port = await freePort();
  const connectPort = await freePort();
  const overrides = [
    ...loginSettingsForUsers({ anna: "secret" }, { port: 0, isEncrypted: false }),
    ["samsa.console.port", "0"],
    ["samsa.sql.port", "0"],
    ["samsa.registry.port", String(port)],
    ["samsa.connect.port", String(connectPort)],
    ["group.initial.rebalance.delay.ms", "0"],
  ].flatMap((each) => ["--override", each.join("=")]);
  const args = [main, "start", "--sql", "--registry", "--log-format", "json", ...overrides];
  const node = spawn(process.execPath, args, { cwd: directory, stdio: ["ignore", "pipe", "inherit"] });
  context.after(() => node.kill("SIGKILL"));
  const ready = new Map<string, string | undefined>();
  let page: string | undefined;
  let isUsed = false;
  for await (const line of createInterface(node.stdout)) {
    const { message, address, console } = JSON.parse(line) as LogLine;
    ready.set(message, address);
    page ??= console;
    const registry = ready.get("The schema registry is ready");
    const sql = ready.get("The SQL server is ready");
    const isReady = ready.has("Samsa is ready") && ready.has("The Connect worker is ready");
    if (isUsed || registry === undefined || sql === undefined || !isReady) continue;
    isUsed = true;
    assert.match(await request(registry, "/subjects", "anna:wrong"), /"error_code":401/);
    const create = "CREATE STREAM visits (page STRING) WITH (KAFKA_TOPIC='visits', PARTITIONS=1, VALUE_FORMAT='AVRO');";
    assert.match(await request(sql, "/ksql", "anna:secret", { ksql: create }), /"SUCCESS"/);
    assert.equal(await request(registry, "/subjects", "anna:secret"), '["visits-value"]');
    const insert = "INSERT INTO visits (page) VALUES ('home');";
    assert.match(await request(sql, "/ksql", "anna:secret", { ksql: insert }), /"SUCCESS"/);
    const call = await atConsole(page, "anna", "secret");
    assert.equal(await call("listConnectors", {}), '{"result":[]}');
    const write = (json: string) => call("produceRecord", { topic: "visits", key: null, value: { json }, headers: [] });
    assert.match(await write('{"PAGE":5}'), /visits-value: PAGE is 5; the schema has null or string there/);
    assert.match(await write('{"PAGE":"about"}'), /"offset":1/);
    const location = { topic: "visits", from: [{ partition: 0, offset: 0 }], direction: "newer", limit: 2 };
    const shown = JSON.parse(await call("readRecords", location)).result.records;
    assert.deepEqual(
      shown.map(({ value }: { readonly value: { readonly bySchema: object } }) => value.bySchema),
      ["home", "about"].map((name) => ({ text: `{"PAGE":"${name}"}`, schema: "visits-value version 1" })),
    );
    node.kill("SIGTERM");
  }
  if (node.exitCode === null) await once(node, "exit");
  assert.equal(node.exitCode, 0);
  assert(isUsed);
});
