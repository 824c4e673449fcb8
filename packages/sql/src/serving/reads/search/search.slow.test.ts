/** Searches with indexes in memory: their rows, their costs, and the changes that a live one depends on. */

import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { test } from "node:test";
import { testSeed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { findSearchConfiguration } from "../../../language/postgresql/text-search/lexemes.ts";
import { termsOf, termsVersion } from "../../../language/postgresql/text-search/terms.ts";
import { MemoryStores, type NamedRow } from "../../../testing/views/memory-stores.ts";
import { postColumns, postIndexes, RandomSearches, weighted } from "../../../testing/views/random-searches.ts";
import { touches } from "../../live-server/key-changes.ts";
import { ReadRecorder, type ReadSet } from "../../live-server/read-set.ts";
import type { RunMeter } from "../../live-server/run-meter.ts";

const { random } = createSimulation({ seed: testSeed }).world("searches");
const searches = new RandomSearches(random);
const declared = `CREATE TABLE source (${postColumns}); CREATE MATERIALIZED VIEW posts WITH (TASKS = 1) AS SELECT * FROM source;`;
const open = (rows: readonly object[], indexes = postIndexes("posts")) =>
  new MemoryStores(declared + indexes, { posts: rows as NamedRow[] });
const matches = (query: string): string => `to_tsvector('english', body) @@ to_tsquery('english', '${query}')`;

async function recorded(stores: MemoryStores, text: string): Promise<{ rows: unknown; reads: ReadSet }> {
  let recorder: ReadRecorder | undefined;
  const { rows } = await stores.select(text, true, {
    wrap(read) {
      recorder = new ReadRecorder(read, { add: () => {} } as unknown as RunMeter, () => undefined);
      return recorder.reader;
    },
  });
  return { rows, reads: (recorder as ReadRecorder).readSetOf("POSTS") };
}

const isTouched = (reads: ReadSet, keys: string[]): boolean =>
  touches({ keys: keys.toSorted(), indexes: reads.indexes }, reads);

test("random searches have the same rows with and without their indexes", async () => {
  const stores = open(Array.from({ length: 700 }, (_, id) => searches.post(id)));
  let indexed = 0;
  for (let round = 0; round < 120; round++) {
    const text = searches.select("posts");
    indexed += Number(stores.explain(text).includes("SEARCH INDEX"));
    assert.deepEqual((await stores.select(text)).rows, (await stores.select(text, false)).rows, text);
  }
  assert(indexed > 60, `${indexed} searches use an index`);
});

test("a change that touches no range of a random search leaves its rows as they are", async () => {
  const rows = Array.from({ length: 100 }, (_, id) => searches.post(2 * id));
  const stores = open(rows);
  const texts = Array.from({ length: 60 }, () => searches.select("posts"));
  const runs = new Map<string, Awaited<ReturnType<typeof recorded>>>();
  for (const text of texts) runs.set(text, await recorded(stores, text));
  let spared = 0;
  for (let round = 0; round < 15; round++) {
    const at = random.integer(rows.length);
    rows[at] = searches.post(2 * at + random.integer(2));
    const keys = stores.replace("posts", rows as object[] as NamedRow[]);
    for (const [text, last] of runs) {
      const run = await recorded(stores, text);
      if (isTouched(last.reads, keys)) runs.set(text, run);
      else assert.deepEqual(run.rows, last.rows, `${spared++} ${text}`);
    }
  }
  assert(spared > 200, `${spared} runs were spared`);
});

const message = (id: number, body = `Please look at ticket ${id} before the meeting`) => ({
  id,
  channel: id % 4,
  rank: id % 50,
  body,
});
const messages = (length: number) =>
  Array.from({ length }, (_, id) => message(id, id % (length / 5) === 8 ? "A walrus is at the meeting" : undefined));
const ofMessages = `CREATE INDEX words ON posts USING gin (to_tsvector('english', body));
  CREATE INDEX letters ON posts USING gin (body gin_trgm_ops); CREATE INDEX ON posts (channel);`;

test("a rare word, and a common one with a limit, read as few entries at ten times the size", async () => {
  const [small, large] = [open(messages(1000), ofMessages), open(messages(10_000), ofMessages)];
  const newest = "ORDER BY id DESC LIMIT 20";
  for (const [condition, entriesMax] of [
    [matches("walrus"), 10],
    [matches("meeting & walrus"), 50],
    [`${matches("meeting <-> walrus | walrus & !ticket")} ${newest}`, 60],
    [matches("t:* & wal:*"), 300],
    [`channel = 0 AND ${matches("walrus")} ${newest}`, 20],
    [`${matches("meeting")} ${newest}`, 40],
    [`channel = 1 AND ${matches("meeting")} ${newest}`, 400],
    ["body ILIKE '%WALRUS is at the meeting%'", 60],
    [`body LIKE '%meeting%' ${newest}`, 200],
    [matches("the"), 0],
    [`id IN (SELECT id + 1 FROM posts WHERE ${matches("walrus")})`, 20],
  ] as const) {
    const text = `SELECT id FROM posts WHERE ${condition}`;
    const [few, many] = [await small.select(text), await large.select(text)];
    assert.deepEqual([many.rows.length, many.rows.length > 0], [few.rows.length, entriesMax > 0], text);
    assert.equal(many.rowsRead, few.rowsRead, text);
    assert(many.rowsRead <= entriesMax, `${many.rowsRead} entries: ${text}`);
  }
});

test("a live search depends on its rarest word and on its rows, but on no other change", async () => {
  const rows = messages(1000);
  const stores = open(rows, ofMessages);
  const conditions = [matches("meeting & walrus"), `channel = 0 AND ${matches("walrus")}`, "body ILIKE '%walrus%'"];
  const runs = await Promise.all(
    conditions.map((each) => recorded(stores, `SELECT * FROM posts WHERE ${each} ORDER BY id DESC LIMIT 20`)),
  );
  const touchedBy = (changed: object[]): boolean[] => {
    const keys = stores.replace("posts", changed as NamedRow[]);
    stores.replace("posts", rows);
    return runs.map(({ reads }) => isTouched(reads, keys));
  };
  assert.deepEqual(touchedBy([...rows.with(996, message(996, "No meeting")), message(1000)]), [false, false, false]);
  assert.deepEqual(touchedBy([...rows, message(1000, "walrus meeting")]), [true, true, true]);
  assert.deepEqual(touchedBy(rows.with(8, { ...message(8, rows[8]?.body), rank: 0 })), [true, true, true]);
});

test("a prepared search uses the index for each value that has terms", async () => {
  const stores = open(messages(1000), ofMessages);
  const like = stores.prepare("SELECT id FROM posts WHERE body ILIKE '%' || $1 || '%'");
  const search = stores.prepare(
    "SELECT id FROM posts WHERE to_tsvector($1::regconfig, body) @@ websearch_to_tsquery($2)",
  );
  const runs = [await like("walrus"), await like("wa"), await like(null)];
  runs.push(await search("english", "walrus"), await search("simple", "walrus"), await search("english", "-walrus"));
  assert.deepEqual(
    runs.map(({ rows, rowsRead }) => `${rows.length} ${rowsRead < 1000}`),
    ["5 true", "5 false", "0 true", "5 true", "5 false", "995 false"],
  );
  await assert.rejects(
    stores.prepare("SELECT id FROM posts WHERE to_tsvector(body) @@ to_tsquery($1)")("a b"),
    /not a tsquery/,
  );
});

test("a search uses the index for a query that FROM, WITH or a subquery computes once", async () => {
  const stores = open(messages(1000), ofMessages);
  const words = "to_tsvector('english', body)";
  for (const text of [
    `SELECT id FROM posts, to_tsquery($1) q WHERE q @@ ${words} ORDER BY ts_rank_cd(${words}, q) DESC, id LIMIT 9`,
    `SELECT id FROM plainto_tsquery($1) q JOIN posts ON ${words} @@ q`,
    `SELECT id FROM posts CROSS JOIN LATERAL (SELECT to_tsquery($1) AS q) s WHERE ${words} @@ s.q`,
    `WITH s AS (SELECT $1::text AS word) SELECT id FROM s, posts, to_tsquery(word) q WHERE ${words} @@ q OR body ILIKE '%' || word || '%'`,
    `WITH s AS (SELECT to_tsquery($1) AS q) SELECT id FROM posts WHERE ${words} @@ (SELECT q FROM s)`,
  ]) {
    const search = stores.prepare(text);
    const runs = [await search("walrus"), await search("zebra"), await search(null)];
    const literal = await stores.select(text.replace("$1", "'walrus'"));
    assert.deepEqual(
      [...runs, literal].map(({ rows, rowsRead }) => `${rows.length} ${rowsRead < 100}`),
      ["5 true", "0 true", "0 true", "5 true"],
      text,
    );
  }
});

test("a search does not take a query for constant if a join pads it, or if it differs by row", async () => {
  const stores = open(messages(1000), ofMessages);
  const search = "WHERE to_tsvector('english', body) @@ coalesce(q, to_tsquery('zebra'))";
  for (const [from, count] of [
    ["posts LEFT JOIN (SELECT to_tsquery('walrus') AS q) s ON id < 10", 1],
    ["posts LEFT JOIN (SELECT to_tsquery('walrus') AS q WHERE 1 = 0) s ON true", 0],
    ["(SELECT to_tsquery('walrus') AS q, 8 AS n) s FULL JOIN posts ON id = n", 1],
    ["posts, to_tsquery(CASE WHEN id < 10 THEN 'walrus' END) q", 1],
  ] as const)
    assert.equal((await stores.select(`SELECT id FROM ${from} ${search}`)).rows.length, count, from);
  assert.doesNotMatch(stores.explain(`SELECT id FROM posts, to_tsquery(random()::text) q ${search}`), /SEARCH/);
});

test("an index serves each spelling of its expression, and no other expression", () => {
  const stores = open(
    [],
    `CREATE INDEX django ON posts USING gin (to_tsvector('english'::regconfig, (((COALESCE(title, ''::character varying))::text || ' '::text) || COALESCE(body, ''::text))));
    CREATE INDEX drizzle ON posts USING gin ((setweight(to_tsvector('english'::regconfig, COALESCE(title, '')::text), 'A'::"char") || setweight(to_tsvector('english', COALESCE("body", '')), 'B'::"char")));
    CREATE INDEX caseless ON posts USING gin ((UPPER("title")) extensions.gin_trgm_ops);`,
  );
  const indexOf = (condition: string) =>
    /SEARCH INDEX (\w+)/.exec(stores.explain(`SELECT 1 FROM posts p WHERE ${condition}`))?.[1];
  const joined = `COALESCE(("p"."title")::text, '') || ' ' || COALESCE(p.body, '')`;
  assert.deepEqual(
    [
      `to_tsvector('english'::regconfig, ${joined}) @@ (plainto_tsquery('english'::regconfig, 'cat'))`,
      `(${joined}) @@ to_tsquery('cat')`,
      `to_tsquery('cat') @@ (${weighted})`,
      `UPPER("p"."title"::text) LIKE UPPER('%cat%')`,
      `to_tsvector('simple', ${joined}) @@ to_tsquery('cat')`,
      "upper(body) LIKE '%CAT%'",
      "upper(title) LIKE '%CA%'",
      "upper(title) NOT LIKE '%CAT%'",
      "upper(title) LIKE '%CAT%' OR rank = 1",
    ].map(indexOf),
    ["django", "django", "drizzle", "caseless", ...Array(5).fill(undefined)],
  );
});

test("the terms of texts change only together with their version", () => {
  const text = `The runners' generously-sized O'Neil a_b x@y.org https://a.org/b?c=1 /usr/bin 1.2.3 -4e5 <b>skies</b> &amp;
    dying agreed ÜBER Größe İstanbul ΟΔΟΣ naïve 東京都 😀 communities relational`;
  const terms = [
    ...["english", "simple"].map((name) => findSearchConfiguration(name)(text)),
    termsOf("trigrams", text),
    termsOf("lexemes", "'it''s':1A é"),
  ];
  assert.deepEqual([termsVersion, hash("sha256", JSON.stringify(terms)).slice(0, 8)], [1, "85b95aec"]);
});
