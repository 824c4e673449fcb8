/** The command `samsa tables`, against a fake catalog. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type TestContext, test } from "node:test";
import { callCommand } from "../testing/call-command.ts";

const commands = { tables: { description: "", load: () => import("./tables.ts") } };
const own = { name: "shared", topic: "orders", uuid: "u", rows: 7, problem: null, isRefused: false };
const refused = { ...own, topic: "notes", uuid: null, rows: 0, problem: "It belongs to orders.", isRefused: true };

async function rebuild(context: TestContext, states: readonly object[], isTyped: boolean) {
  const server = createServer((_, response) => response.end(JSON.stringify(states))).listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return callCommand({ isTyped, input: "no\n" }, ["tables", "rebuild", "shared", "--url", url], commands);
}

test("tables rebuild without a terminal fails and names --yes", async (context) => {
  const { code, stderr } = await rebuild(context, [own], false);
  assert.equal(code, 1);
  assert.match(stderr, /Nothing was changed\. --yes/);
});

test("samsa tables rebuild prefers the topic that owns an Iceberg table to other topics that name the table", async (context) => {
  assert.match((await rebuild(context, [refused, own], true)).stderr, /has 7 rows\. .* in the topic orders/);
  assert.match((await rebuild(context, [refused], true)).stderr, /^It belongs to orders\. .* in the topic notes/);
});
