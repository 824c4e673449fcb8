/** Queries as ORMs write them read about as few rows as in PostgreSQL, and have the rows of a plan without indexes. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { MemoryStores } from "../../../testing/views/memory-stores.ts";
import { ReadRecorder, runLimits } from "../../live-server/read-set.ts";
import { RunMeter } from "../../live-server/run-meter.ts";
import { QueryMemory } from "../query-memory.ts";
import type { ScanReader } from "../select/pull.ts";

const size = 8000;
const list = <Item>(length: number, itemOf: (id: number) => Item): Item[] =>
  Array.from({ length }, (_, id) => itemOf(id));
const tables = {
  users: "id int PRIMARY KEY, team int, seen int",
  posts: `id bigint PRIMARY KEY, author int, team int, status text, title varchar(40), at int, deleted int, body text,
    published timestamptz`,
  tags: "id int PRIMARY KEY, post bigint, tag int, at int",
  teams: "owner int PRIMARY KEY, name text",
};
const indexes = ["deleted", "status", "author, at", "team, at", "at", "title", "published"];
const blog = new MemoryStores(
  `${Object.entries(tables)
    .map(
      ([name, columns]) =>
        `CREATE TABLE t_${name} (${columns}); CREATE MATERIALIZED VIEW ${name} WITH (TASKS = 1) AS SELECT * FROM t_${name};`,
    )
    .join("")}
  ${indexes.map((columns) => `CREATE INDEX ON posts (${columns});`).join("")}
  CREATE INDEX ON tags (post); CREATE INDEX ON tags (tag); CREATE INDEX ON tags (at);`,
  {
    users: list(1500, (id) => ({ id, team: id % 4, seen: id })),
    posts: list(size, (id) => ({
      id,
      author: id % 400,
      team: id % 4,
      status: id % 20 === 3 ? "draft" : "open",
      title: `title ${id}`,
      at: id % 100 === 99 ? null : id >> 1,
      deleted: id % 1000 === 0 ? 1 : null,
      body: "x".repeat(600),
      published: id < 3 ? Date.UTC(2500, 0, 1) : 0,
    })),
    teams: list(100, (owner) => ({ owner, name: `team ${owner}` })),
    tags: list(4000, (id) => ({ id, post: id, tag: id % 200, at: id })),
  },
);
const both = "(SELECT id, author, at FROM posts UNION ALL SELECT post, tag, at FROM tags) x";
const unseen = "FROM posts p WHERE p.team = u.team AND p.at > u.seen";
const newest = "SELECT id FROM posts WHERE author = t.owner ORDER BY at DESC, id";
const ranked = "SELECT id, author, row_number() OVER (PARTITION BY author ORDER BY at DESC, id) n FROM posts";

const queries: Readonly<Record<string, number>> = {
  "SELECT id FROM posts WHERE title::text LIKE 'title 123%' ORDER BY id": 11,
  "SELECT id FROM posts WHERE title::varchar(7) = 'title 1' ORDER BY id": size,
  "SELECT id FROM posts WHERE starts_with(title, 'title 123') ORDER BY id": 11,
  "SELECT id FROM posts WHERE NOT (id <= 7990 OR title = 'title 7995') ORDER BY id": 9,
  "SELECT id FROM posts WHERE NOT (7 IS NOT NULL AND author <> 7) ORDER BY id": 20,
  "SELECT id FROM posts WHERE published > now() ORDER BY id": 3,
  // The planner first takes a wide condition for the narrow one.
  "SELECT id FROM posts WHERE deleted IS NULL AND author = 7 ORDER BY id": 1600,
  "SELECT id FROM posts WHERE deleted IS NULL AND status = 'open' AND at > 3990 ORDER BY id": 2100,
  "SELECT count(*) FROM posts WHERE status = 'open' AND author = 7": 1600,
  "SELECT 1 FROM posts WHERE deleted IS NULL AND author = 7 AND id + 0 = 7607 LIMIT 1": 2100,
  "SELECT id FROM posts WHERE deleted IS NOT NULL ORDER BY id": 1600,
  "SELECT p.id FROM posts p JOIN tags t ON t.post = p.id WHERE p.status = 'open' AND t.tag = 5 ORDER BY 1": 1600,
  "SELECT p.id FROM posts p JOIN teams t ON t.owner = p.author WHERE p.deleted IS NULL AND t.name = 'team 7' ORDER BY 1": 1700,
  "SELECT id FROM posts WHERE author = ANY (ARRAY(SELECT id FROM users WHERE id < 3 ORDER BY seen)) ORDER BY 1": 70,
  // Only the first rows of a range that depends on the outer row are needed.
  "SELECT id FROM posts WHERE id >= (SELECT id FROM posts WHERE id = 5000) ORDER BY id LIMIT 20 OFFSET 1": 25,
  "SELECT id FROM posts WHERE at <= (SELECT at FROM posts WHERE id = 500) ORDER BY at DESC, id LIMIT 20": 70,
  "SELECT id FROM posts WHERE (at, id) < (SELECT at, id FROM posts WHERE id = 500) ORDER BY at DESC, id DESC LIMIT 20": 70,
  "SELECT id FROM posts WHERE (at, id) < ((SELECT at FROM posts WHERE id = 500), 500) ORDER BY at DESC, id DESC LIMIT 20": 70,
  "SELECT id FROM posts WHERE (at, id) > (SELECT at, id FROM posts WHERE id IN (500, -1)) ORDER BY at, id LIMIT 20": 70,
  "SELECT (SELECT n.id FROM posts n WHERE n.id > p.id ORDER BY n.id LIMIT 1) FROM posts p WHERE p.id = 500": 5,
  "SELECT (SELECT max(n.at) FROM posts n WHERE n.at < p.at) FROM posts p WHERE p.id = 7000": 5,
  [`SELECT id, EXISTS (SELECT ${unseen} AND p.author <> u.id) FROM users u WHERE id < 4 ORDER BY 1`]: 30,
  [`SELECT id, (SELECT count(*) FROM (SELECT 1 ${unseen} LIMIT 99) y) FROM users u WHERE id < 3 ORDER BY 1`]: 310,
  [`SELECT id, (SELECT sum(id) FROM (SELECT id ${unseen} LIMIT 9) y) FROM users u WHERE id < 3 ORDER BY 1`]: size,
  // The newest rows for each row of a whole table.
  [`SELECT t.name, p.id FROM teams t, LATERAL (${newest} LIMIT 2) p ORDER BY 1, 2`]: 420,
  [`SELECT t.name, p.id FROM teams t JOIN (${ranked}) p ON p.author = t.owner WHERE p.n <= 2 ORDER BY 1, 2`]: 420,
  [`SELECT t.name, p.id FROM teams t, LATERAL (${newest} LIMIT 2 OFFSET 1) p ORDER BY 1, 2`]: 2100,
  // EXISTS stops at the first match of each row of a small table.
  "SELECT name FROM teams t WHERE EXISTS (SELECT FROM posts WHERE author = t.owner) ORDER BY 1": 1700,
  "SELECT name FROM teams WHERE owner IN (SELECT author FROM posts WHERE status = 'open') ORDER BY 1": 1700,
  "SELECT name FROM teams t WHERE NOT EXISTS (SELECT FROM posts WHERE author = t.owner AND status = 'open') ORDER BY 1": 1700,
  "SELECT (SELECT max(at) FROM posts WHERE author = t.owner AND deleted IS NULL) FROM teams t ORDER BY owner": 1700,
  // Each branch of an OR has its index.
  "SELECT id FROM users u WHERE id = 7 AND EXISTS (SELECT FROM posts WHERE author = u.id OR at = u.seen)": 30,
  "SELECT NOT EXISTS (SELECT FROM tags WHERE tag = u.id OR post = u.seen) FROM users u WHERE id = 999": 30,
  "SELECT x FROM users u JOIN (SELECT *, at + 1 x FROM posts) p ON author = u.id OR at = seen WHERE u.id = 7 ORDER BY 1": 30,
  // Short reads end at their limit, or do not begin.
  [`SELECT id FROM users u WHERE id < 30 AND NOT EXISTS (SELECT ${unseen} AND p.id + u.id = 7900) ORDER BY 1`]: 29_000,
  [`SELECT id, (SELECT count(*) FROM (SELECT 1 ${unseen} AND p.id % 500 < 4 LIMIT 20) y) FROM users u WHERE id < 30 ORDER BY 1`]: 29_000,
  [`SELECT count(*) FROM users u WHERE NOT EXISTS (SELECT ${unseen} AND p.at < 1000)`]: size + 1500,
  [`SELECT id FROM ${both} WHERE author = 7 AND id % 2 = 1 ORDER BY 1`]: 40,
  [`SELECT id, at FROM ${both} ORDER BY at DESC NULLS LAST, id LIMIT 10`]: 70,
  [`SELECT max(at) FROM ${both}`]: 20,
  // The filter has more rows than a race keeps, and the order has no match among its first ones.
  "SELECT id, length(body) FROM posts WHERE team = 1 AND id + 0 < 20 ORDER BY id DESC LIMIT 3": 6500,
};

for (const [text, rowsMax] of Object.entries(queries))
  test(`${text} reads at most ${rowsMax} rows`, async () => {
    const { rows, rowsRead } = await blog.select(text);
    assert.notDeepEqual(rows, []);
    assert.deepEqual(rows, (await blog.select(text, false)).rows);
    assert.deepEqual(rows, (await blog.select(text, true, { needsOperators: true })).rows);
    assert(rowsRead <= rowsMax, `${rowsRead} rows`);
  });

test("the advice names an index only if it spares more than the sort of some ties", () => {
  const adviceFor = (rest: string): string =>
    blog.advise(`SELECT id FROM posts ${rest}`).join(" ").replace("CREATE INDEX ON posts ", "");
  assert.deepEqual(
    [
      "ORDER BY at DESC, id LIMIT 20",
      "WHERE author = 7 ORDER BY at DESC, id LIMIT 20",
      "WHERE author = 7 ORDER BY id",
      "WHERE author = 7 ORDER BY id DESC LIMIT 20",
      "ORDER BY status, at LIMIT 20",
      "WHERE status = 'open' AND at > 5",
    ].map(adviceFor),
    ["", "", "", "(author);", "(status, at);", "(status, at);"],
  );
});

test("races, trials and short reads do not count for the limit of a live query", async (t) => {
  const { clock } = createSimulation({ seed: 1 }).world("sql");
  const wrap = (read: ScanReader): ScanReader =>
    new ReadRecorder(read, new RunMeter(clock, Number.POSITIVE_INFINITY, () => {}), () => undefined).reader;
  for (const [text, needed] of Object.entries({
    "SELECT id FROM posts WHERE title > '' AND id % 2 = 2 ORDER BY id LIMIT 1": size,
    "SELECT id, body FROM posts WHERE team = 1 AND id % 2 = 2 ORDER BY id DESC LIMIT 3": size / 4,
    "SELECT count(*) FROM posts WHERE deleted IS NULL AND status = 'open'": size - 8,
    [`SELECT id, EXISTS (SELECT ${unseen} AND p.id + u.id < 0) FROM users u WHERE id < 30`]: size - 80,
  })) {
    const { mock } = t.mock.property(runLimits, "readsMax", needed + 40);
    assert((await blog.select(text, true, { wrap })).rowsRead > needed + 400, text);
    mock.mockImplementation(needed - 40);
    await assert.rejects(blog.select(text, true, { wrap }), /can read/, text);
    mock.restore();
  }
});

test("a join without ORDER BY has its rows with any memory that suffices for operators", async () => {
  // Small numbers take much less memory as bytes.
  const columns = list(90, (at) => `c${at}`);
  const join = `SELECT a.id, ${columns.join(" + ")} + a.id FROM posts a
    JOIN (SELECT id, ${columns.map((name, at) => `id::int % ${at + 2} AS ${name}`)} FROM posts) b ON b.id = a.id + 1 WHERE a.at >= 0`;
  for (const text of [join, `SELECT 1, 2 FROM users UNION ALL ${join}`]) {
    let [bytes, peak] = [0, 0];
    const add = (more: number): void => {
      bytes += more;
      peak = Math.max(peak, bytes);
    };
    const { rows } = await blog.select(text, true, { needsOperators: true, memory: { add, close: () => {} } });
    const memory = new QueryMemory(peak).openAccount();
    assert.deepEqual((await blog.select(text, true, { memory })).rows.sort(), rows.sort());
  }
});

test("a join with more results than are held back has each once", async () => {
  const { rows } = await blog.select(
    "SELECT p.id, u.id, p.body FROM posts p JOIN users u ON u.team = p.team WHERE u.id < 16",
  );
  assert.deepEqual([rows.length, new Set(rows.map(([post, user]) => `${post} ${user}`)).size], [4 * size, 4 * size]);
});
