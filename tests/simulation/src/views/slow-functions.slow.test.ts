/** A user's function blocks its server for longer than the short session of views. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { scalar } from "@samsa/sql/program";
import { StreamsNode } from "../streams/streams-node.ts";
import { TableServers } from "./table-servers.ts";

const slowValue = 2;

async function withDefaultSessions(play: (node: StreamsNode) => Promise<void>): Promise<void> {
  const node = new StreamsNode({ "connections.max.idle.ms": "600000" });
  await node.start();
  await node.play(async () => {
    await node.createTopic("t", 0, { partitions: 1 });
    await play(node);
  });
  await node.stop();
}

for (const [view, hosts, seconds] of [
  ["a view", ["one"], 12],
  ["a view", ["one", "two"], 40],
  ["a view in stages", ["one", "two"], 12],
  ["a view in the task of a stored table", ["one", "two"], 12],
] as const)
  test(`${view} gets a row whose function takes ${seconds} s on ${hosts.join(" and ")}, and then fails over within 15 s`, () =>
    withDefaultSessions(async (node) => {
      const { simulation } = node;
      const sql = new TableServers(node, "memory");
      const callers: string[] = [];
      const start = (host: string): Promise<void> => {
        const score = scalar("SCORE", ["INT"], "INT", (n) => {
          if (n !== slowValue) return n;
          callers.push(host);
          simulation.freeze(host);
          void node.sleep(1000 * seconds).then(() => simulation.thaw(host));
          return n;
        });
        return sql.start(host, { functions: [score] });
      };
      for (const host of hosts) await start(host);
      await sql.run(`CREATE TABLE t (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', STORED = ${view.includes("stored")});
        CREATE MATERIALIZED VIEW v ${view.includes("stages") ? "WITH (TASKS = 2)" : ""} AS SELECT id, score(n) FROM t`);
      await using rows = await node.kafka.table("v");
      await sql.put("t", 1, { n: 1 });
      await node.until("the view has its first row", () => rows.rows.size === 1);
      await node.sleep(12_000);

      await sql.put("t", 2, { n: slowValue });
      await node.until("the view has the slow row", () => rows.rows.size === 2, 1000 * (3 * seconds + 30));
      assert(callers.length <= hosts.length + 1, callers.join());

      await node.sleep(1000);
      await start("next");
      sql.kill(callers.at(-1) as string);
      await sql.put("t", 3, { n: 3 });
      await node.until("the view continues", () => rows.rows.size === 3, 15_000);
      for (const host of [...sql.running.keys()]) await sql.stop(host);
    }));
