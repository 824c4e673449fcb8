/** A connector is the same whether it is created in the console, by SQL, by REST or on the command line. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { callCommand } from "@samsa/commands/testing";
import { source } from "@samsa/connect/connector";
import { openTestWorker, waitUntil } from "@samsa/connect/testing";
import { silentLogger } from "@samsa/env";
import { openSqlService } from "@samsa/sql";
import { startNode } from "samsa";
import { allClusterCommands } from "samsa/cluster-commands";
import { createConsoleConnectClient } from "../console/upstream/connect-worker.ts";
import { createConnectClientFactory } from "../sql-server/connect-requester.ts";
import { createAuthenticator } from "./login.ts";
import { createConnectServer } from "./server.ts";

const decimals = { type: "string", default: "precise" } as const;
const prices = source({
  config: { topic: "string", "decimal.handling.mode": decimals, "slot.name": { type: "string", default: "debezium" } },
  async *read({ config, offset }) {
    const value = { value: `${config["decimal.handling.mode"]} ${config["slot.name"]}` };
    if (offset === undefined) yield { records: [{ value }], offset: { done: true } };
  },
});
const javaClass = "com.example.PricesConnector";

test("a connector gets the same configuration whether it is created by console, SQL, REST or command line", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "samsa-same-"));
  context.after(() => rmSync(folder, { recursive: true }));
  await using node = await startNode();
  await using opened = await openTestWorker(node.bootstrapServers, {
    connectors: { prices },
    replaces: { prices: [javaClass] },
  });
  const server = createConnectServer({
    worker: opened.worker,
    authenticate: createAuthenticator(undefined),
    version: "1",
  });
  context.after(() => server.close());
  const url = await server.listen({ host: "127.0.0.1", port: 0 });

  const file = join(folder, "ksql.properties");
  writeFileSync(file, `ksql.connect.url=${url}\n`);
  const location = {
    bootstrapServer: "",
    serviceId: "",
    stateDirectory: "",
    logFormat: "json",
    logLevel: "info",
  } as const;
  const requester = createConnectClientFactory({ ...location, commandConfig: file });
  assert.ok(requester !== undefined);
  await using sql = await openSqlService({
    brokers: node.bootstrapServers,
    stateDirectory: join(folder, "state"),
    logger: silentLogger,
    sendToConnect: requester(),
  });
  const { connect: page } = createConsoleConnectClient({ url }, false);
  assert.ok(page !== undefined);

  const waysOf = (plugin: string, topic: string) => ({
    console: (connector: string) => page.add({ connector, plugin, settings: { topic } }),
    sql: (name: string) =>
      sql.execute(`CREATE SOURCE CONNECTOR \`${name}\` WITH ("connector.class"='${plugin}', topic='${topic}');`, {
        properties: new Map(),
        variables: new Map(),
      }),
    async rest(name: string) {
      const body = JSON.stringify({ name, config: { "connector.class": plugin, topic } });
      const headers = { "content-type": "application/json" };
      assert.equal((await fetch(`${url}/connectors`, { method: "POST", headers, body })).status, 201);
    },
    async command(name: string) {
      const args = ["connect", "add", name, plugin, `topic=${topic}`, "--url", url];
      const { code, stderr } = await callCommand({}, args, allClusterCommands);
      assert.equal(code, 0, stderr);
    },
  });
  for (const [plugin, mode, slot] of [
    ["prices", "string", "samsa_shop"],
    [javaClass, "precise", "debezium"],
  ] as const) {
    for (const [way, create] of Object.entries(waysOf(plugin, plugin))) {
      await create("shop");
      const { name: _, ...config } = opened.worker.connector("shop").config;
      assert.deepEqual(config, { "connector.class": plugin, topic: plugin }, way);
      await opened.reaches("shop", "RUNNING", 0);
      await waitUntil(opened.kafka, () => opened.worker.storage.offsets.of("shop").length > 0);
      await opened.worker.setTarget("shop", "STOPPED");
      await opened.reaches("shop", "STOPPED");
      await opened.worker.offsets.change(opened.worker.connector("shop"), "source", undefined);
      await opened.worker.delete("shop");
    }
    const records = await opened.read(plugin, 4);
    assert.deepEqual(new Set(records.map(({ value }) => value)), new Set([`${mode} ${slot}`]), plugin);
  }
});
