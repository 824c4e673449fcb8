/** How the cost of IMPORT FOREIGN SCHEMA grows with the tables of a database. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertGrowth } from "@samsa/env/simulated";
import { StreamsNode } from "../streams/streams-node.ts";
import { SqlServers } from "../views/sql-servers.ts";

const columns = ["id", "owner"].map((name) => ({ name, type: "int32", sqlType: "integer" }));
const indexes = [[{ name: "owner", descending: false, nulls_first: false }]];

function importTables(count: number) {
  const names = Array.from({ length: count }, (_, at) => `public.t${at}`);
  const tables = names.map((table) => ({ table, topic: `shop.${table}`, columns, key: ["id"], indexes }));
  const described = { key_format: "plain", value_format: "plain", creates_topics: true, tables };
  return StreamsNode.with(Object.fromEntries(tables.map(({ topic }) => [topic, 1])), async (node) => {
    const producer = node.kafka.producer();
    const row = { key: '{"id":1}', value: '{"op":"r","source":{},"after":{"id":1,"owner":7}}' };
    await Promise.all(tables.map(({ topic }) => producer.send(topic, row)));
    const servers = new SqlServers(node, "memory");
    await servers.start("one", {
      sendToConnect: async (_, path) => (path.startsWith("/connectors?") ? ["shop"] : described),
    });
    node.simulation.startCounting();
    await servers.execute(
      "one",
      "SET 'samsa.sql.dialect' = 'postgresql'; IMPORT FOREIGN SCHEMA public FROM SERVER shop;",
    );
    const copies = [...servers.on("one").tableCopies.values()];
    assert.equal(copies.length, count);
    await node.until("each table has its rows", () => copies.every(({ view }) => view?.steps.length), 600_000);
    const costs = node.simulation.costs("one");
    assert.deepEqual(await servers.select("one", `SELECT id FROM t${count - 1} WHERE owner = 7;`, "on"), ["[1]"]);
    await servers.stop("one");
    return costs;
  });
}

test("an import of ten times the tables sends ten times the bytes, over the same connections", async () => {
  await assertGrowth(10, importTables, {
    networkBytes: "linear",
    roundTrips: "linear",
    connectionsOpened: "constant",
  });
});
