/** When live joins run again, what they may cost, and what their users see. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { LsmStore, RunMeter, temporaryViewLimits } from "@samsa/sql/testing";
import { dialect, Tracker } from "./live-tracker.ts";

const issuesOf = [
  "SELECT i.id FROM issues i JOIN members m ON m.project = i.project AND m.person = ",
  " ORDER BY i.modified DESC, i.id LIMIT 2",
];

for (const [count, host] of [
  [10, "one"],
  [100, "one"],
  [10, "two"],
] as const)
  test(`a change runs only the queries that have read its range, and equal ones once, with ${count} people on server ${host}`, () =>
    Tracker.play(async (tracker) => {
      await tracker.change(`INSERT INTO member_rows SELECT n, n FROM generate_series(1, ${count}) n;
        INSERT INTO issues SELECT n, 1, n FROM generate_series(1, 50) n;`);
      if (host === "two") await tracker.servers.start(host);
      const all = Array.from({ length: 2 * count }, (_, at) => tracker.follow(issuesOf, [1 + (at % count)], host));
      await tracker.node.until("all are loaded", () => all.every((states) => /^(\[|$)/.test(states.at(-1) ?? "none")));
      // The first reads of the second server can come before it knows the owner.
      await tracker.change("INSERT INTO issues VALUES (99, 1000, 1); INSERT INTO member_rows VALUES (1000, 1000);");
      const runsOf = async (text: string): Promise<number> => {
        const before = await tracker.runCount(host);
        await tracker.change(text);
        return (await tracker.runCount(host)) - before;
      };
      assert.equal(await runsOf("INSERT INTO issues VALUES (100, 1000, 1);"), 0, "nobody has read that project");
      assert.equal(await runsOf("UPDATE issues SET modified = 0 WHERE id = 3;"), 0, "the LIMIT has ended before it");
      assert.equal(await runsOf("INSERT INTO issues VALUES (101, 2, 1);"), 1, "the range was empty");
      assert.equal(await runsOf("UPDATE issues SET project = 3 WHERE id = 50;"), 2, "it leaves one, and enters one");
      const rows = ["[49],[48]", "[101]", "[50]", ""];
      for (const first of [0, count])
        assert.deepEqual(
          all.slice(first, first + 4).map((states) => states.at(-1)),
          rows,
        );
    }));

for (const host of ["one", "two"])
  test(`an optional filter and a rare filter under another order watch only their rows, on server ${host}`, () =>
    Tracker.play(async (tracker) => {
      await tracker.change("INSERT INTO issues SELECT n, n / 2, n FROM generate_series(1, 400) n;");
      if (host === "two") await tracker.servers.start(host);
      // Both subscribers share a template, whose plan differs with the value.
      const optional = ["SELECT count(*)::int FROM issues WHERE 0 = ", " OR project = ", ""];
      const [some, all] = [7, 0].map((value) => tracker.follow(optional, [value, value], host)) as [string[], string[]];
      const rare = tracker.follow(
        ["SELECT id FROM issues, (SELECT 1) one WHERE project < 2 ORDER BY id DESC LIMIT 2"],
        [],
        host,
      );
      await Promise.all([tracker.until(some, "[2]"), tracker.until(all, "[400]"), tracker.until(rare, "[3],[2]")]);
      await tracker.change("INSERT INTO issues VALUES (500, 100, 1);");
      await tracker.until(all, "[401]");
      const before = await tracker.runCount(host);
      await tracker.change("DELETE FROM issues WHERE id = 200;");
      assert.equal((await tracker.runCount(host)) - before, 1, "only the query without a filter has read that row");
      await tracker.change(
        "UPDATE issues SET project = 1 WHERE id = 100; UPDATE issues SET project = 7 WHERE id = 101;",
      );
      await Promise.all([tracker.until(some, "[3]"), tracker.until(all, "[400]"), tracker.until(rare, "[100],[3]")]);
    }));

test("the reported time of a run is measured, and has no share for each row", (t) =>
  Tracker.play(async (tracker) => {
    await tracker.change("INSERT INTO issues SELECT n, 1, n FROM generate_series(1, 500) n;");
    const { clock } = tracker.node.simulation.world("one");
    const [monotonicMs, take] = [clock.monotonicMs.bind(clock), LsmStore.prototype.take];
    let spentMs = 0;
    await tracker.until(tracker.follow(["SELECT max(id) FROM issues WHERE id < 9"]), "[8]");
    t.mock.method(clock, "monotonicMs", () => monotonicMs() + spentMs);
    t.mock.method(LsmStore.prototype, "take", function (this: LsmStore, ...given: Parameters<typeof take>) {
      spentMs = 2;
      return take.apply(this, given);
    });
    await tracker.until(tracker.follow(["SELECT sum(modified)::int FROM issues"]), "[125250]");
    const [statement, cheapest] = await tracker.servers.on("one").live.reports.statements();
    assert.deepEqual([statement?.runs, statement?.runMs, statement?.rowsRead], [1, 2, 501]);
    assert.deepEqual([cheapest?.text, cheapest?.load], ["SELECT max(id) FROM issues WHERE id < ?", 0]);
  }));

test("a run looks up only the new keys of a join, unless a step has touched that table", (t) =>
  Tracker.play(async (tracker) => {
    await tracker.change(`CREATE TABLE comments (id int PRIMARY KEY, issue int) WITH (STORED = true);
      CREATE INDEX ON comments (issue);
      INSERT INTO issues SELECT n, 1, n FROM generate_series(1, 40) n;
      INSERT INTO comments SELECT n, 2 * n FROM generate_series(1, 20) n;`);
    const states = tracker.follow([
      `SELECT sum((SELECT count(*) FROM comments c WHERE c.issue = i.id))::int
      FROM (SELECT * FROM issues WHERE project = 1 ORDER BY modified DESC LIMIT 30) i`,
    ]);
    await tracker.until(states, "[15]");
    const { mock } = t.mock.method(LsmStore.prototype, "take");
    await tracker.change("UPDATE issues SET modified = 100 WHERE id = 2;");
    await tracker.until(states, "[16]");
    assert(mock.callCount() < 15, `${mock.callCount()} ranges`);
    await tracker.change("INSERT INTO comments VALUES (100, 31); UPDATE issues SET modified = 101 WHERE id = 35;");
    await tracker.until(states, "[17]");
    // The query does not watch the comments of an issue that has left.
    await tracker.change("INSERT INTO comments VALUES (101, 11), (102, 11);");
    await tracker.change("UPDATE issues SET modified = 102 WHERE id = 11;");
    await tracker.until(states, "[18]");
  }));

test("the lookups that live queries keep leave most of the query memory to SELECTs", () =>
  Tracker.play(
    async (tracker) => {
      await tracker.change(`CREATE TABLE comments (id int PRIMARY KEY, body text) WITH (STORED = true);
        INSERT INTO issues SELECT n, 1, n FROM generate_series(1, 4) n;
        INSERT INTO comments SELECT n, repeat('x', 15000) FROM generate_series(1, 4) n;`);
      const sql = ["SELECT count(c.body) FROM issues i LEFT JOIN comments c ON c.id = i.id WHERE i.modified < ", ""];
      const all = Array.from({ length: 60 }, (_, at) => tracker.follow(sql, [10 + at]));
      for (const states of all) await tracker.until(states, /4/);
      const large = "SELECT count(DISTINCT body || n) FROM comments, generate_series(1, 40) n WHERE id = 1";
      assert.equal(await tracker.servers.read(large), "40");
    },
    { queryBytesMax: 4 * 2 ** 20 },
  ));

test("once a membership is deleted, its user gets no row of a later transaction, also while the members' view is paused", () =>
  Tracker.play(async (tracker) => {
    await tracker.change("INSERT INTO member_rows VALUES (1, 7), (2, 7), (3, 7); INSERT INTO issues VALUES (1, 7, 1);");
    const [first, second, third] = [1, 2, 3].map((person) => tracker.follow(issuesOf, [person])) as [
      string[],
      string[],
      string[],
    ];
    await tracker.until(third, "[1]");
    await tracker.run("DELETE FROM member_rows WHERE person = 1; INSERT INTO issues VALUES (2, 7, 2);");
    await tracker.until(third, "[2],[1]");
    const [id] =
      [...tracker.servers.on("one").runningQueries].find(([, { target }]) => target.name === "MEMBERS") ?? [];
    await tracker.run(`PAUSE ${id};`);
    await tracker.node.sleep(1000);
    await tracker.run("DELETE FROM member_rows WHERE person = 2; INSERT INTO issues VALUES (3, 7, 3);");
    await tracker.until(tracker.follow(["SELECT max(id) FROM issues"]), "[3]");
    const late = tracker.follow([issuesOf[0] as string, " ORDER BY 1"], [2]);
    await tracker.node.sleep(3000);
    await tracker.run(`RESUME ${id};`);
    await Promise.all([tracker.until(third, "[3],[2]"), tracker.until(second, ""), tracker.until(late, "")]);
    assert.deepEqual(first, ["[1]", ""]);
    assert.doesNotMatch([...second, ...late].join(), /\[3\]/);
  }));

test("a query beyond all limits is refused with its index, a costly one is paced, and neither delays a cheap one", (t) =>
  Tracker.play(async (tracker) => {
    t.mock.property(temporaryViewLimits, "countMax", 0);
    // Pauses follow the measured time, and the simulation computes in none.
    t.mock.getter(RunMeter.prototype, "durationMs", function (this: RunMeter) {
      return this.workMs;
    });
    await tracker.change(`INSERT INTO member_rows VALUES (1, 7); INSERT INTO issues VALUES (1, 7, 1);
      CREATE MATERIALIZED VIEW notes AS SELECT n AS id, n % 4 AS kind, n % 1000 AS issue FROM generate_series(1, 10500) n, members;`);
    // Ten scans of the view exceed the limit.
    const sumOf = (condition: string): string =>
      `SELECT ${Array.from({ length: 10 }, (_, at) => `(SELECT count(*) FROM notes WHERE ${condition} = ${at})`).join(" + ")}`;
    const [refused, hopeless] = [tracker.follow([sumOf("issue")]), tracker.follow([sumOf("id % 7")])];
    await tracker.until(refused, /^invalid: .* 100000 rows .* from notes\. .*: CREATE INDEX ON notes \(issue\);$/);
    await tracker.until(hopeless, /^invalid: .* No index would help\. .* notes in a materialized view/);
    const explain = async (text: string) =>
      JSON.stringify(
        await tracker.servers
          .on("one")
          .execute(`${dialect} EXPLAIN ${text};`, { properties: new Map(), variables: new Map() }),
      );
    assert.match(await explain(sumOf("issue")), /Hint: .* CREATE INDEX ON notes \(issue\);/);
    assert.match(await explain(sumOf("id % 7")), /Hint: It reads all rows of notes\. .* materialized view/);
    assert.doesNotMatch(await explain(issuesOf.join("1")), /Hint/);
    const costly = tracker.follow(
      ["SELECT max(modified) FROM issues, notes a JOIN notes b ON a.id = b.id + 0 WHERE a.kind + b.issue > ", ""],
      [42],
    );
    const cheap = tracker.follow(["SELECT max(modified) FROM issues, notes WHERE notes.id = 1"]);
    for (let modified = 2; modified <= 9; modified++) {
      await tracker.run(`UPDATE issues SET modified = ${modified};`);
      await tracker.until(cheap, `[${modified}]`);
    }
    await tracker.until(costly, "[9]");
    assert((await tracker.runCount("one", /b\.issue/)) <= 5);
    const statements = await tracker.servers.on("one").live.reports.statements();
    assert.equal(statements.filter(({ refusals }) => refusals > 0).length, 2);
    await tracker.run("CREATE INDEX ON notes (issue);");
    await tracker.until(refused, '["109"]');
  }));

test("a query with now() changes without a step", () =>
  Tracker.play(async (tracker) => {
    await tracker.change(`INSERT INTO issues VALUES (1, 7, ${(Math.floor(tracker.node.nowMs / 1000) % 1e6) + 10});`);
    const due = tracker.follow(["SELECT id FROM issues WHERE modified < extract(epoch FROM now()) % 1000000"]);
    await tracker.until(due, "[1]");
    assert.deepEqual(due, ["", "[1]"]);
  }));

test("a query of one table is refused until that is stored, and then follows it through a new column", () =>
  Tracker.play(async (tracker) => {
    await tracker.run("CREATE TABLE tags (id int PRIMARY KEY) WITH (STORED = false); INSERT INTO tags VALUES (1);");
    const tags = tracker.follow(["SELECT * FROM tags ORDER BY id"]);
    await tracker.until(tags, /^invalid: .*ALTER TABLE tags SET \(STORED = true\)/);
    await tracker.run("ALTER TABLE tags SET (STORED = true);");
    await tracker.until(tags, "[1]");
    await tracker.run("ALTER TABLE tags ADD COLUMN name text; INSERT INTO tags VALUES (2, 'new');");
    await tracker.until(tags, '[1,null],[2,"new"]');
    await tracker.run("DROP TABLE tags;");
    await tracker.until(tags, /^invalid: .*does not exist/);
  }));

test("a bad value in an indexed column fails the query as it fails the SELECT, until the row is repaired", () =>
  Tracker.play(async (tracker) => {
    await tracker.change("INSERT INTO member_rows VALUES (1, 7); INSERT INTO issues VALUES (1, 7, 1);");
    const list = tracker.follow(issuesOf, [1]);
    await tracker.until(list, "[1]");
    await tracker.servers.put("issues", 2, { project: "seven", modified: 2 });
    await tracker.until(list, /^invalid: .*project has a value that is no integer/);
    await tracker.servers.put("issues", 2, { project: 7, modified: 2 });
    await tracker.until(list, /^\[2\],\[1\]/);
  }));

test("equal live queries in different time zones each have their own rows, with and without runs", () =>
  Tracker.play(async (tracker) => {
    await tracker.run(`CREATE TABLE visits (id int PRIMARY KEY, at timestamptz);
      CREATE MATERIALIZED VIEW seen AS SELECT * FROM visits;
      INSERT INTO visits VALUES (1, '2026-03-28 23:30Z');`);
    const follow = (select: string, zone: string | undefined): string[] =>
      tracker.follow([`SELECT ${select} FROM seen WHERE at >= `, ""], ["2026-03-29"], "one", zone);
    const [hours, sum] = ["extract(hour FROM at)::int", "sum(extract(hour FROM at))::int"];
    const followed = [
      { zone: "Europe/Oslo", rows: "[0],[5]", total: "[5]" },
      { zone: undefined, rows: "[3]", total: "[3]" },
      { zone: "Asia/Tokyo", rows: "[8],[12]", total: "[20]" },
      { zone: "Nowhere", rows: /^invalid: .*Unknown time zone/, total: /^invalid: .*Unknown time zone/ },
    ].flatMap(({ zone, rows, total }) => [
      { states: follow(hours, zone), expected: rows },
      { states: follow(sum, zone), expected: total },
    ]);
    for (const { states } of followed) await tracker.until(states, /^(?!none)/);
    await tracker.run("INSERT INTO visits VALUES (2, '2026-03-29 03:00Z');");
    for (const { states, expected } of followed) await tracker.until(states, expected);
  }));

test("a join keeps its rows with a warning while its server has no broker", () =>
  Tracker.play(async (tracker) => {
    await tracker.change("INSERT INTO member_rows VALUES (1, 7); INSERT INTO issues VALUES (1, 7, 1);");
    const list = tracker.follow(issuesOf, [1]);
    await tracker.until(list, "[1]");
    await tracker.node.node.stop();
    await tracker.until(list, "[1]view-stale");
    await tracker.node.node.start();
    await tracker.until(list, "[1]");
    assert.deepEqual(list, ["[1]", "[1]view-stale", "[1]"]);
  }));
