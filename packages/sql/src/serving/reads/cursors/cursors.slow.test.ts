/** What cursors read and keep, and that they leave the event loop to others. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { PagedStore } from "../../../storage/stores/paged-store.ts";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";
import { QueryMemory } from "../query-memory.ts";

const messageCount = 20_000;
const list = <Item>(length: number, itemOf: (id: number) => Item): Item[] =>
  Array.from({ length }, (_, id) => itemOf(id));
const chat = new MemoryStores(
  `CREATE TABLE t_members (person int, channel int, last_read int, PRIMARY KEY (person, channel));
  CREATE TABLE t_messages (id int PRIMARY KEY, channel int, author int);
  CREATE MATERIALIZED VIEW members WITH (TASKS = 1) AS SELECT * FROM t_members;
  CREATE MATERIALIZED VIEW messages WITH (TASKS = 1) AS SELECT * FROM t_messages;
  CREATE INDEX ON messages (channel, author); CREATE INDEX by_id ON messages (channel, id);`,
  {
    members: list(200, (at) => ({ person: at >> 1, channel: at % 2, last_read: messageCount - 31 - (at >> 1) })),
    messages: list(messageCount, (id) => ({ id, channel: id % 2, author: (id * 7) % 1009 })),
  },
);
const unread = "x.channel = m.channel AND x.id > m.last_read";

for (const [form, text] of Object.entries({
  "a subquery": `SELECT m.channel, (SELECT count(*) FROM messages x WHERE ${unread}) FROM members m WHERE m.person = 0`,
  "a join": `SELECT m.channel, count(x.id) FROM members m LEFT JOIN messages x ON ${unread} WHERE m.person = 0 GROUP BY 1`,
  "a LIMIT": `SELECT m.channel, (SELECT count(*) FROM (SELECT 1 FROM messages x WHERE ${unread} LIMIT 99) y) FROM members m WHERE m.person = 0`,
  EXISTS: `SELECT m.channel, 15 FROM members m WHERE m.person = 0 AND EXISTS (SELECT FROM messages x WHERE ${unread})`,
  "a join without an equality":
    "SELECT m.channel, count(*) / 2 FROM messages x JOIN members m ON x.id > m.last_read WHERE m.person = 0 GROUP BY 1",
  "a scalar subquery":
    "SELECT channel, count(*) FROM messages WHERE id > (SELECT max(last_read) FROM members WHERE person = 0) GROUP BY 1",
}))
  test(`the range in ${form} reads only the 30 unread messages`, async () => {
    const { rows, rowsRead } = await chat.select(text);
    assert.equal(rows.join(" "), "0,15 1,15");
    assert(rowsRead <= 34, `${rowsRead} rows`);
  });

test("overlapping ranges read no message twice, also after the stops of a LIMIT", async () => {
  const text = `SELECT m.person FROM members m WHERE (SELECT count(*) FROM messages x WHERE ${unread}) > 60 ORDER BY m.person, m.channel LIMIT 3`;
  const { rows, rowsRead } = await chat.select(text);
  assert.deepEqual(rows, (await chat.select(text, true, { needsOperators: true })).rows);
  assert(rowsRead <= 2 * 200 + 130, `${rowsRead} rows`);
});

test("a LIMIT without an order stops a join and DISTINCT early, and repeats no row", async () => {
  for (const text of [
    "SELECT x.id FROM messages x JOIN members m ON x.id < m.last_read WHERE m.person = 0 AND m.channel = 0 LIMIT 5",
    "SELECT DISTINCT id / 7 FROM messages LIMIT 5",
  ]) {
    const { rows, rowsRead } = await chat.select(text);
    assert.equal(rows.join(), "0,1,2,3,4");
    assert(rowsRead < 100, `${rowsRead} rows`);
  }
});

test("a prepared query has the values of each run, also after one that has failed", async () => {
  const run = chat.prepare(
    `SELECT count(*), 6 / $2::int FROM members m JOIN messages x ON ${unread} WHERE m.person = $1`,
  );
  assert.deepEqual((await run(0, 1)).rows, [[30, 6]]);
  await assert.rejects(run(1, 0), /by zero/);
  assert.deepEqual((await run(10, 2)).rows, [[40, 3]]);
});

test("a join on a narrow range tests few pairs", async () => {
  let steps = 0;
  const text = "SELECT count(*) FROM messages a JOIN messages b ON b.id BETWEEN a.id - 1 AND a.id + 1";
  const { rows } = await chat.select(text, true, {
    onWork: (count) => {
      steps += count;
    },
  });
  assert.deepEqual(rows, [[3 * messageCount - 2]]);
  assert(steps < 10 * messageCount, `${steps} steps`);
});

test("EXPLAIN says whether cursors or operators run, and names the index for a join's ranges", () => {
  assert.match(
    chat.explain(`SELECT x.id FROM members m JOIN messages x ON ${unread} WHERE m.person = 0`),
    /INDEX by_id \(channel, id\) FOR EACH KEY OF THE JOIN WITHIN THE RANGES OF THE JOIN.*It runs on cursors\.$/s,
  );
  assert.match(
    chat.explain("SELECT rank() OVER (ORDER BY author) FROM messages"),
    /It runs on operators, because it has a window function\.$/,
  );
});

test("rows and groups without ORDER BY have the order of the operators", async () => {
  for (const text of [
    "SELECT id FROM messages WHERE channel = 1 AND author < 3",
    "SELECT author, count(*) FROM messages WHERE id < 3000 GROUP BY author",
    "SELECT DISTINCT (author % 13)::text, channel FROM messages WHERE id < 3000 LIMIT 9",
  ])
    assert.deepEqual(
      (await chat.select(text)).rows,
      (await chat.select(text, true, { needsOperators: true })).rows,
      text,
    );
});

/** Each keeps all messages, and does most of its work after it has read them. */
const largeQueries = {
  sort: "SELECT id FROM messages ORDER BY author, id",
  "top-N": "SELECT id FROM messages ORDER BY author OFFSET 19990",
  groups: "SELECT count(*) FROM (SELECT id + 1, sum(author) FROM messages GROUP BY 1) x",
  list: "SELECT cardinality(array_agg(id)) FROM messages",
  join: "SELECT count(*) FROM messages a JOIN messages b ON a.author + 1 = b.author + 1",
  expansion: "SELECT count(*) FROM messages, generate_series(1, 5)",
};

/** Its slice is over at each check, and each pause calls `onPause`. */
function hastyClock(onPause: () => void): Clock {
  let ms = 0;
  const defer = (resume: () => void): void => {
    onPause();
    queueMicrotask(resume);
  };
  const { clock } = createSimulation({ seed: 1 }).world("sql");
  return Object.create(clock, { monotonicMs: { value: () => (ms += 10) }, defer: { value: defer } });
}

for (const [name, text] of Object.entries(largeQueries))
  test(`a large ${name} pauses also after its scan, ends at once if it is cancelled, and frees its memory`, async () => {
    assert.match(chat.explain(text), /It runs on cursors/);
    const run = async (cancelsAt: number) => {
      const [cancelling, counts] = [new AbortController(), { pauses: 0, bytes: 0 }];
      const clock = hastyClock(() => ++counts.pauses === cancelsAt && cancelling.abort());
      const memory = {
        add: (bytes: number): void => {
          counts.bytes += bytes;
        },
        close: () => {},
      };
      const { rows } = await chat.select(text, true, { clock, memory, signal: cancelling.signal });
      return { ...counts, hasRows: rows.length > 0 };
    };
    const whole = await run(0);
    const scanPauses = ((name === "join" ? 2 : 1) * messageCount) / 500;
    assert(whole.pauses > scanPauses + 35 && whole.hasRows, JSON.stringify(whole));
    assert.equal(whole.bytes, 0);
    assert.deepEqual(await run(scanPauses + 10), { pauses: scanPauses + 10, bytes: 0, hasRows: false });
  });

test("a query above the memory limit fails, unless the operators need less", async (t) => {
  const select = (text: string, megabytes: number) =>
    chat.select(text, true, { memory: new QueryMemory(megabytes * 2 ** 20).openAccount() });
  for (const name of ["sort", "top-N", "groups", "list", "join"] as const)
    await assert.rejects(select(largeQueries[name], 1.1), /needs more memory/, name);
  const { mock } = t.mock.method(PagedStore.prototype, "save");
  assert.deepEqual((await select("SELECT id FROM messages ORDER BY author DESC, id LIMIT 1", 1.1)).rows, [[144]]);
  const wide = `SELECT count(*) FROM (SELECT DISTINCT ${list(40, (at) => `id % ${at + 2} AS c${at}`).join()}, id FROM messages) x`;
  assert.deepEqual([(await select(wide, 100)).rows, mock.callCount()], [[[messageCount]], 0]);
  assert.deepEqual((await select(wide, 14)).rows, [[messageCount]]);
  assert(mock.callCount() > 0);
});
