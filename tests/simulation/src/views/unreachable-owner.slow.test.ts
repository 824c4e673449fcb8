/** Reads of a view with a long topic, on a server that cannot reach the view's owner. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { StreamsNode } from "../streams/streams-node.ts";
import { SqlServers } from "./sql-servers.ts";

const statements = `SET 'samsa.sql.dialect' = 'postgresql';
  CREATE TABLE t (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON', CLEANUP_POLICY = 'delete', STORED = false);
  CREATE MATERIALIZED VIEW many AS SELECT g AS id, n FROM t, generate_series(1, 10001) g;`;

function forwardQuery(): never {
  throw Object.assign(new Error("connection refused"), { code: "ECONNREFUSED" });
}

function scenario(title: string, play: (servers: SqlServers, read: () => Promise<number>) => Promise<void>): void {
  test(title, () =>
    StreamsNode.with({ t: 1 }, async (node) => {
      const servers = new SqlServers(node, "memory");
      await node.kafka.producer().send("t", { key: "1", value: '{"n":5}' });
      await servers.start("one", { endpoint: "one:8088" });
      await servers.execute("one", statements);
      await servers.select("one", "SELECT n FROM many WHERE id = 7", "on");
      await servers.start("two", { endpoint: "two:8088", forwardQuery });
      await node.sleep(2000);
      await play(servers, async () => {
        const startMs = node.nowMs;
        assert.deepEqual(await servers.select("two", "SELECT n FROM many WHERE id = 7", "off"), ["[5]"]);
        return node.nowMs - startMs;
      });
      for (const host of [...servers.running.keys()]) await servers.stop(host);
    }),
  );
}

scenario(
  "a lookup waits for the next owner of a killed server's view, instead of reading its topic",
  async (servers, read) => {
    servers.kill("one");
    assert((await read()) < 8000);
    assert([...servers.on("two").runningQueries.values()].some(({ view }) => view?.task !== undefined));
  },
);

scenario("an owner that is alive but unreachable delays only the first lookup", async (_, read) => {
  assert((await read()) < 16_000);
  assert((await read()) < 1000);
});
