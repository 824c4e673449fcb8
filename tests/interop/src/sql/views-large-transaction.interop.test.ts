/** One transaction over two tables goes from PostgreSQL through views on views to a sink. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { json } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { startViewPipeline } from "./view-pipeline.ts";

const rows = 1_000_000;
const readIntervalMs = 500;
const schema = `CREATE TABLE payers (id int PRIMARY KEY, cents int);
  CREATE TABLE payments (id int PRIMARY KEY, payer int, cents int);
  INSERT INTO payers VALUES (0, 0); INSERT INTO payments VALUES (0, 0, 0)`;
const views = {
  paid: "SELECT id, cents FROM payments WHERE cents >= 0",
  ledger: "SELECT count(*)::int AS n, (sum(cents) + (SELECT sum(cents) FROM payers))::int AS total FROM paid",
};

test("a transaction of a million rows stays whole with heaps of 256 MB", async (t) => {
  await using stack = new AsyncDisposableStack();
  const { database, copy, kafka, select, mustRun } = await startViewPipeline(stack, {
    nodes: 1,
    sqlServers: 1,
    nodeOptions: ["--max-old-space-size=256"],
    schema,
    views,
    copiedView: "paid",
  });
  const ledger = ["1,0", `${rows + 1},0`];
  const readers = [
    { read: () => select(0, "SELECT n, total FROM ledger;"), states: ledger },
    { read: () => select(0, `SELECT count(*) FROM paid WHERE id IN (1, ${rows / 2}, ${rows});`), states: ["0", "3"] },
    { read: () => copy`SELECT count(*) FROM paid`.values(), states: ["1", `${rows + 1}`] },
  ];
  for (const { read, states } of readers) assert.equal(String(await read()), states[0]);

  await database.unsafe(`UPDATE payers SET cents = -${rows};
    INSERT INTO payments SELECT generate_series(1, ${rows}), 0, 1`);
  await Promise.all(
    readers.map(async ({ read, states: [before, after] }) => {
      for (let state = before; state !== after; state = String(await read())) {
        assert.equal(state, before);
        await sleep(readIntervalMs, undefined, { signal: t.signal });
        mustRun();
      }
    }),
  );
  const history = await kafka.table("ledger", {
    value: json<{ n: number; total: number }>(),
    allowExpiry: true,
    by: () => "all",
    initial: (): string[] => [],
    evolve: (states, { n, total }) => [...states, `${n},${total}`],
  });
  await eventuallyEquals(() => history.rows.get("all"), ledger);
});
