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

test("random searches have the same rows on cursors, on operators and without their indexes", async () => {
  const stores = open(Array.from({ length: 700 }, (_, id) => searches.post(id)));
  let indexed = 0;
  for (let round = 0; round < 120; round++) {
    const text = searches.select("posts");
    indexed += Number(stores.explain(text).includes("SEARCH INDEX"));
    const { rows } = await stores.select(text, false);
    assert.deepEqual((await stores.select(text)).rows, rows, text);
    assert.deepEqual((await stores.select(text, true, { needsOperators: true })).rows, rows, text);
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
    ["id = 5 OR body ILIKE '%walrus%'", 20],
    [`id BETWEEN 5 AND 9 OR ${matches("walrus")} OR body ILIKE '%zebra%' OR channel = 7`, 30],
    [`channel = 1 OR ${matches("walrus")} ${newest}`, 60],
    [`(channel > 3 OR ${matches("walrus")}) AND id > 3`, 20],
    [`(channel = 0 AND body ILIKE '%walrus%') OR id IN (1, 2)`, 30],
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

test("a live search in an OR depends on the ranges of each branch, but on no other change", async () => {
  const rows = messages(1000);
  const stores = open(rows, ofMessages);
  const runs = await Promise.all(
    ["id = 1000", "channel = 7", "channel > 5"].map((each) =>
      recorded(stores, `SELECT * FROM posts WHERE ${each} OR body ILIKE '%walrus%' ORDER BY id DESC LIMIT 20`),
    ),
  );
  const touchedBy = (added: object): boolean[] => {
    const keys = stores.replace("posts", [...rows, added] as NamedRow[]);
    stores.replace("posts", rows);
    return runs.map(({ reads }) => isTouched(reads, keys));
  };
  assert.deepEqual(touchedBy(message(1001)), [false, false, false]);
  assert.deepEqual(touchedBy(message(1000)), [true, false, false]);
  assert.deepEqual(touchedBy({ ...message(1001), channel: 7 }), [false, true, true]);
  assert.deepEqual(touchedBy(message(1001, "Walrus")), [true, true, true]);
});

test("a search in an OR with a long range has all its rows, and a limit ends it early", async () => {
  const rows = Array.from({ length: 56_000 }, (_, id) => ({
    id,
    rank: (id * 7) % 56_000,
    body: id % 9000 ? "" : "walrus",
  }));
  const stores = open(rows, "CREATE INDEX ON posts USING gin (body gin_trgm_ops); CREATE INDEX ON posts (rank);");
  for (const end of [999, 1000, 4000, 55_000]) {
    const found = `FROM posts WHERE rank < ${end} OR body LIKE '%walrus%'`;
    const ids = rows.filter(({ rank, body }) => rank < end || body).map(({ id }) => id);
    const all = await stores.select(`SELECT count(*), sum(id) ${found}`);
    assert.deepEqual(all.rows, [[ids.length, ids.reduce((sum, id) => sum + id)]], found);
    assert(all.rowsRead < 3 * end, `${all.rowsRead} entries: ${found}`);
    const last = await stores.select(`SELECT id ${found} ORDER BY id DESC LIMIT 5`);
    assert.deepEqual(last.rows.flat(), ids.slice(-5).reverse(), found);
    assert(last.rowsRead < 6000, `${last.rowsRead} entries: ${found}`);
  }
});

const ofSaved = `${ofMessages} CREATE TABLE own (id int PRIMARY KEY, channel int, word text);
  CREATE MATERIALIZED VIEW saved WITH (TASKS = 1) AS SELECT * FROM own;`;
function openSaved(rows: readonly object[], words: readonly (string | null)[]): MemoryStores {
  const stores = open(rows, ofSaved);
  stores.replace(
    "saved",
    words.map((word, id) => ({ id, channel: 0, word })),
  );
  return stores;
}
const bySaved = "to_tsvector('english', p.body) @@ to_tsquery(s.word)";
const savedSearches = [
  `SELECT s.id, p.id FROM saved s JOIN posts p ON ${bySaved}`,
  "SELECT s.id, p.id FROM saved s LEFT JOIN posts p ON p.body ILIKE '%' || s.word || '%' AND p.id > s.id",
  `SELECT s.id, p.id FROM posts p JOIN saved s ON ${bySaved} AND p.channel = s.channel`,
  "SELECT p.id FROM posts p, saved s, to_tsquery(word) q WHERE q @@ to_tsvector(body) ORDER BY p.id DESC LIMIT 9",
  `SELECT s.id, p.id, r.id FROM saved s JOIN posts p ON ${bySaved} JOIN posts r ON r.id = p.rank`,
  `SELECT id, (SELECT count(*) FROM posts p WHERE ${bySaved} OR p.id = 3) FROM saved s`,
  `SELECT id FROM saved s WHERE NOT EXISTS (SELECT FROM posts p WHERE ${bySaved})`,
  `SELECT id FROM posts p WHERE EXISTS (SELECT FROM saved s WHERE ${bySaved} AND p.channel = s.channel)`,
  `SELECT s.id, n FROM saved s, LATERAL (SELECT id AS n FROM posts p WHERE ${bySaved} ORDER BY id DESC LIMIT 2) l`,
  "SELECT id FROM posts WHERE to_tsvector(body) @@ to_tsquery((SELECT word FROM saved WHERE id = 0))",
  "SELECT id FROM posts WHERE body LIKE (SELECT '%' || min(word) || '%' FROM saved)",
  "SELECT id FROM posts, unnest(ARRAY['walrus', 'zebra']) word WHERE body LIKE '%' || word || '%'",
];

test("a search whose query comes from another table reads as few entries at ten times the size", async () => {
  const words = ["walrus", "zebra", null, "walrus"];
  const [small, large] = [openSaved(messages(1000), words), openSaved(messages(10_000), words)];
  for (const text of savedSearches) {
    const rows = (await small.select(text, false)).rows.map(String).sort();
    assert(rows.length > 0 && small.explain(text).endsWith("cursors."), text);
    for (const needsOperators of [false, true]) {
      const [few, many] = [
        await small.select(text, true, { needsOperators }),
        await large.select(text, true, { needsOperators }),
      ];
      assert.deepEqual(few.rows.map(String).sort(), rows, text);
      assert.equal(many.rowsRead, few.rowsRead, text);
      assert(many.rowsRead < 60, `${many.rowsRead} entries: ${text}`);
    }
  }
});

test("a live search whose query comes from another table depends only on the terms of its queries", async () => {
  const rows = messages(1000);
  const stores = openSaved(rows, ["walrus", "zebra", null]);
  const runs = await Promise.all(savedSearches.map((text) => recorded(stores, text)));
  for (const [body, isExpected] of [
    ["No meeting", false],
    ["A walrus and a zebra", true],
  ] as const) {
    const keys = stores.replace("posts", [...rows, message(1000, body)]);
    stores.replace("posts", rows);
    for (const [at, { reads }] of runs.entries())
      assert.equal(isTouched(reads, keys), isExpected, `${savedSearches[at]}`);
  }
});

test("many saved searches have their rows, also those without terms and those beyond the limit of lookups", async () => {
  const stores = openSaved(messages(40), [...Array.from({ length: 5600 }, (_, at) => `ticket ${at % 70} `), "wa"]);
  for (const text of [
    "SELECT count(*), sum(p.id) FROM saved s LEFT JOIN posts p ON p.channel = s.channel AND body LIKE '%' || word || '%'",
    "SELECT count(*) FROM posts p WHERE EXISTS (SELECT FROM saved s WHERE p.channel = s.channel AND s.id > p.id AND body LIKE '%' || word || '%')",
    "SELECT count(*), sum(p.id) FROM saved s JOIN posts p ON body LIKE '%' || word || '%' WHERE s.id > 5500",
  ]) {
    assert.match(stores.explain(text), /FOR EACH ROW OF THE JOIN/);
    const { rows } = await stores.select(text, false);
    for (const needsOperators of [false, true])
      assert.deepEqual((await stores.select(text, true, { needsOperators })).rows, rows, text);
  }
});

test("an invalid query in another table fails the search", async () => {
  await assert.rejects(openSaved(messages(10), ["walrus", "a b"]).select(savedSearches[0] as string), /not a tsquery/);
});

test("a search fails at a row whose document fails, as a scan does, unless its other conditions exclude the row", async () => {
  const posts = ['{"text":"a walrus"}', '{"text":"a seal"}', '{"text":'].map((doc, id) => ({ id, doc }));
  const stores = new MemoryStores(
    `${declared.replace(postColumns, "id int PRIMARY KEY, doc text")} CREATE INDEX ON posts USING gin ((doc->>'text') gin_trgm_ops)`,
    { posts },
  );
  const search = "SELECT id FROM posts WHERE doc->>'text' LIKE '%walrus%'";
  assert.match(stores.explain(search), /SEARCH INDEX/);
  for (const usesIndexes of [false, true]) await assert.rejects(stores.select(search, usesIndexes), /JSON/i);
  assert.equal((await stores.select(`${search} AND id < 2`)).rows.length, 1);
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
