/** What the report of live queries says of slow, failed and closed ones, on one server and on two. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { runLimits } from "@samsa/sql/testing";
import { Tracker } from "./live-tracker.ts";

const reportOf = (tracker: Tracker, host = "one") => tracker.servers.on(host).live.reports.queries();

async function named(tracker: Tracker, name: string) {
  const { queries } = await reportOf(tracker);
  const found = queries.find(({ names }) => names.includes(name)) ?? assert.fail(`${name} is not reported`);
  const plan = found.plan.map(({ depth, text }) => " ".repeat(depth) + text);
  return { ...found, plan, codes: found.findings.map(({ code }) => code) };
}

/** Resolves to the function that ends it, after its first rows or its failure. */
async function follow(tracker: Tracker, label: unknown, text: string, values: unknown[] = [], host = "one") {
  let hasUpdate = false;
  const stop = tracker.servers.on(host).live.follow({ sql: text.split("?"), values, label: label as string }, () => {
    hasUpdate = true;
  });
  await tracker.node.until("the first update", () => hasUpdate);
  return stop;
}

test("a query that scans is reported by its names with its plan, rows, delay and index, until that index serves it", () =>
  Tracker.play(async (tracker) => {
    await tracker.change(`CREATE TABLE messages (id int PRIMARY KEY, "issueId" int, body text) WITH (STORED = true);
      INSERT INTO messages SELECT n, n % 300, 'hello' FROM generate_series(1, 1200) n;
      INSERT INTO issues VALUES (7, 1, 1);`);
    const text = `SELECT m.body FROM messages m JOIN issues i ON i.id = m."issueId"
      WHERE m."issueId" = ? AND m.body || 'secret' <> ? ORDER BY m.body || 'secret'`;
    const stops = [
      await follow(tracker, "chat", text, [7, "secret"]),
      await follow(tracker, "<b>\n", text, [7, "secret"]),
    ];
    const slow = await named(tracker, "chat");
    assert.deepEqual([slow.names, slow.subscribers, slow.inputs, slow.runs], [["<b> ", "chat"], 2, 1, 1]);
    assert.deepEqual([slow.codes, slow.advice], [["missing-index"], ['CREATE INDEX ON messages ("issueId");']]);
    assert.deepEqual(slow.plan, [
      "SORT BY f(messages.body)",
      " JOIN ON messages.issueId = issues.id",
      "  FILTER messages.issueId = ? AND f(messages.body)",
      "   READ messages (all rows)",
      "  READ issues USING KEY (id) FOR EACH KEY OF THE JOIN",
    ]);
    const rows = Object.fromEntries(slow.sources.map(({ name, rowsRead }) => [name, rowsRead?.max]));
    assert.deepEqual(
      [rows, slow.recent.rowsReturned?.max, slow.recent.delayMs],
      [{ messages: 1200, issues: 1 }, 4, null],
    );
    assert.doesNotMatch(JSON.stringify(await reportOf(tracker)), /secret/);

    await tracker.change(slow.advice.join());
    await tracker.change("INSERT INTO messages VALUES (2000, 7, 'new');");
    const quick = await named(tracker, "chat");
    assert.deepEqual([quick.codes, quick.advice, quick.recent.rowsRead?.max], [[], [], 6]);
    assert.match(quick.plan.join(), /READ messages USING INDEX/);

    for (const stop of stops) stop();
    await tracker.node.sleep(120_000);
    assert.equal((await named(tracker, "chat")).state, "closed");
    assert.deepEqual(await tracker.servers.on("one").live.reports.statements(), []);
  }));

test("a search that scans is advised a search index, by a statement that its database takes too", () =>
  Tracker.play(async (tracker) => {
    await tracker.change(`CREATE TABLE "blog.Post" (id int PRIMARY KEY, n int, "Body" text) WITH (STORED = true);
      INSERT INTO blog."Post" SELECT n, n, 'word' || n FROM generate_series(1, 1200) n;`);
    const cases = [
      [`to_tsvector('english', "Body") @@ to_tsquery(?)`, "word7", `USING gin (to_tsvector('english', "Body"))`],
      [`lower("Body") LIKE ?`, "%ord777%", `USING gin (lower("Body") gin_trgm_ops)`],
      ["n = ?", 7, "(n)"],
      // No index serves a pattern without a trigram, and no advice may have a value.
      [`"Body" LIKE ?`, "%x%", undefined],
      [`"Body" || 'secret' LIKE ?`, "%ord777%", undefined],
    ] as const;
    for (const [condition, value, index] of cases) {
      await follow(tracker, condition, `SELECT id FROM blog."Post" WHERE ${condition}`, [value]);
      const { codes, advice } = await named(tracker, condition);
      const expected = index
        ? [["missing-index"], [`CREATE INDEX ON blog."Post" ${index};`]]
        : [["many-rows-read"], []];
      assert.deepEqual([codes, advice], expected);
      if (index === undefined) continue;
      await tracker.change(advice.join());
      await tracker.node.sleep(5000);
      await tracker.change(`UPDATE blog."Post" SET n = n + 1 WHERE id = 7 OR id = 777;`);
      await tracker.node.sleep(5000);
      const quick = await named(tracker, condition);
      assert.deepEqual([quick.codes, quick.advice], [[], []]);
    }
  }));

test("the delay of each kind of query is the time from its change to its result", (t) =>
  Tracker.play(async (tracker) => {
    const { readsMax } = runLimits;
    t.after(() => Object.assign(runLimits, { readsMax }));
    runLimits.readsMax = 50;
    await tracker.change(
      "INSERT INTO issues SELECT n, 1, n FROM generate_series(1, 60) n; INSERT INTO member_rows VALUES (1, 1), (2, 2);",
    );
    const texts = {
      runs: "SELECT id FROM issues WHERE project = 2",
      rows: "SELECT person FROM members WHERE project = 2",
      view: "SELECT count(*) FROM issues",
    };
    const sentMs = new Map<string, number>();
    for (const [label, text] of Object.entries(texts)) {
      let last: unknown;
      tracker.servers.on("one").live.follow({ sql: [text], values: [], label }, (update) => {
        if ("rows" in update && update.rows !== last) sentMs.set(label, tracker.node.nowMs);
        last = "rows" in update && update.rows;
      });
    }
    await tracker.node.sleep(20_000);
    const { recent, plan } = await named(tracker, "rows");
    assert.deepEqual(
      [recent.rowsRead?.max, recent.rowsReturned?.max, plan.at(-1)?.trim()],
      [2, 1, "READ members (all rows)"],
    );
    assert.deepEqual((await named(tracker, "view")).codes, ["temporary-view"]);
    const changedMs = tracker.node.nowMs;
    await tracker.change("INSERT INTO issues VALUES (100, 2, 1); INSERT INTO member_rows VALUES (3, 2);");
    for (const label of Object.keys(texts)) {
      const { delayMs } = (await named(tracker, label)).recent;
      const actualMs = (sentMs.get(label) ?? 0) - changedMs;
      assert(
        delayMs !== null && delayMs.max > 0 && delayMs.max <= actualMs + 1,
        `${label}: ${delayMs?.max} of ${actualMs} ms`,
      );
    }
  }));

test("a query that has failed is reported with its reason, unless that quotes a value", () =>
  Tracker.play(async (tracker) => {
    await tracker.change("INSERT INTO issues VALUES (1, 0, 1);");
    const failures = [
      ["SELECT title FROM issues WHERE project = ?", [4711], /title/i],
      ["SELECT id FROM issues WHERE project = ?", ["secret"], /Invalid text representation\./],
      ["SELECT id / project FROM issues", [], /Division by zero\./],
      ["SELECT id FROM issues ? ?", ["secret", "secret"], /failed/],
      ["SELECT id FROM members 'secret' 'secret'", [], /Syntax error\./],
      ["SELECT id FROM issues WHERE 'secret", [], /Syntax error\./],
    ] as const;
    for (const [at, [text, values, reason]] of failures.entries()) {
      await follow(tracker, `query ${at}`, text, [...values]);
      const { state, subscribers, findings } = await named(tracker, `query ${at}`);
      assert.deepEqual([state, subscribers, findings[0]?.code], ["failed", 1, "failed"]);
      assert.match(findings[0]?.message ?? "", reason);
    }
    assert.doesNotMatch(JSON.stringify(await reportOf(tracker)), /secret|4711/i);
  }));

test("a statement keeps its last ten names, shortens long ones, and ignores those that are no text", () =>
  Tracker.play(async (tracker) => {
    for (const label of [..."abcdefghijk", "x".repeat(5000), { name: 1 }])
      await follow(tracker, label, "SELECT id FROM issues");
    assert.deepEqual((await named(tracker, "k")).names, [..."cdefghijk", `${"x".repeat(100)}…`]);
  }));

test("a query that waits for a snapshot is reported as loading, with its source", () =>
  Tracker.play(async (tracker) => {
    await tracker.node.kafka.admin().topics.create([{ name: "posts", partitions: 1 }]);
    await tracker.servers.reportSnapshot(["posts"], "running");
    await tracker.node.sleep(60_000);
    await tracker.run(`SET 'samsa.wait.timeout.ms' = '1';
      CREATE TABLE posts (id int PRIMARY KEY, n int) WITH (KAFKA_TOPIC = 'posts', FORMAT = 'JSON', STORED = true);`);
    tracker.servers.on("one").live.follow({ sql: ["SELECT id FROM posts"], values: [], label: "posts" }, () => {});
    await tracker.node.sleep(3000);
    const { state, codes } = await named(tracker, "posts");
    assert.deepEqual([state, codes], ["loading", ["loading", "source-behind"]]);
  }));

test("the report and DESCRIBE have every kind of live query of both servers, and the report names one that is down", (t) =>
  Tracker.play(async (tracker) => {
    const { readsMax } = runLimits;
    t.after(() => Object.assign(runLimits, { readsMax }));
    runLimits.readsMax = 50;
    await tracker.change("INSERT INTO issues SELECT n, 1, n FROM generate_series(1, 60) n;");
    await tracker.servers.start("two");
    await tracker.node.sleep(10_000);
    for (const host of ["one", "two"]) {
      await follow(tracker, "view", "SELECT count(*) FROM issues", [], host);
      await follow(tracker, "join", "SELECT id FROM issues, members WHERE id = person AND id = 1", [], host);
    }
    await follow(tracker, "rows", "SELECT * FROM members", [], "two");
    const countOf = async (name: string, host: string) =>
      /"liveQueryCount":(\d+)/.exec(await tracker.servers.run(`DESCRIBE ${name};`, host))?.[1];
    for (const host of ["one", "two"]) {
      assert.deepEqual([await countOf("issues", host), await countOf("members", host)], ["4", "3"]);
      const { queries, missingServers } = await reportOf(tracker, host);
      assert.deepEqual(
        [queries.map(({ names, server }) => `${names} ${server}`).sort(), missingServers],
        [["join one:8088", "join two:8088", "rows two:8088", "view one:8088", "view two:8088"], []],
      );
    }
    await tracker.servers.kill("two");
    const { queries, missingServers } = await reportOf(tracker);
    assert.deepEqual([queries.length, missingServers.map(({ server }) => server)], [2, ["two:8088"]]);
    assert.equal(await countOf("issues", "one"), "2");
  }));
