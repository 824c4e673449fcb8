/** Live queries that read too much for runs. `live-joins.slow.test.ts` checks random ones under faults. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { LsmStore, PagedStore, runLimits, temporaryViewLimits } from "@samsa/sql/testing";
import { Tracker } from "./live-tracker.ts";

const counts = "SELECT project, count(*)::int FROM issues GROUP BY project ORDER BY project";
const insertIssues = (first: number, last: number): string =>
  `INSERT INTO issues SELECT n, n % 2, n FROM generate_series(${first}, ${last}) n;`;

/** A run can read 100 rows. */
function scenario(
  title: string,
  work: (tracker: Tracker, t: TestContext) => Promise<void>,
  options?: Parameters<typeof Tracker.play>[1],
): void {
  test(title, (t) => {
    t.mock.property(runLimits, "readsMax", 100);
    return Tracker.play((tracker) => work(tracker, t), options);
  });
}

async function sumOf(tracker: Tracker, field: "temporaryViews" | "temporaryViewBytes", host = "one"): Promise<number> {
  return (await tracker.servers.on(host).live.reports.statements()).reduce((sum, each) => sum + each[field], 0);
}

scenario(
  "a query that grows past the limit gets one view, which stores nothing and ends with its last subscriber",
  async (tracker) => {
    await tracker.change(insertIssues(1, 50));
    const listTopics = async () => (await tracker.node.kafka.admin().topics.list()).map(({ name }) => name).sort();
    const [topics, states] = [await listTopics(), [] as string[]];
    const follow = () =>
      tracker.servers.on("one").live.follow({ sql: [counts], values: [] }, (update) => {
        states.push("rows" in update ? update.rows.join() : update.message);
      });
    const endFirst = follow();
    await tracker.until(states, "[0,25],[1,25]");
    assert.equal(await sumOf(tracker, "temporaryViews"), 0);
    await tracker.change(insertIssues(51, 200));
    await tracker.until(states, "[0,100],[1,100]");
    const runs = await tracker.runCount();
    const endSecond = follow();
    await tracker.node.sleep(100);
    assert.deepEqual([await sumOf(tracker, "temporaryViews"), await tracker.runCount()], [1, runs]);
    endFirst();
    await tracker.change("DELETE FROM issues WHERE id = 1;");
    await tracker.until(states, "[0,100],[1,99]");
    assert.deepEqual([...new Set(states)], ["[0,25],[1,25]", "[0,100],[1,100]", "[0,100],[1,99]"]);
    assert.deepEqual(await listTopics(), topics);
    endSecond();
    assert.equal(await sumOf(tracker, "temporaryViews"), 0);
  },
);

scenario("a change costs the same at ten times the rows", async (tracker, t) => {
  await tracker.change(`CREATE TABLE labels (id int PRIMARY KEY, name text) WITH (STORED = true);`);
  const states = tracker.follow([
    `SELECT l.name, max(i.modified), count(*)::int FROM issues i JOIN labels l ON l.id = i.id
    GROUP BY l.name ORDER BY 2 DESC LIMIT 1`,
  ]);
  const costs: number[][] = [];
  for (const [first, last] of [
    [1, 200],
    [201, 2000],
  ] as const) {
    await tracker.change(
      `${insertIssues(first, last)} INSERT INTO labels SELECT n, 'l' || n % 50 FROM generate_series(${first}, ${last}) n;`,
    );
    await tracker.until(states, `["l0",${last},${last / 50}]`);
    await tracker.run(`UPDATE issues SET modified = ${last + 1} WHERE id = ${last};`);
    await tracker.until(states, `["l0",${last + 1},${last / 50}]`);
    const take = t.mock.method(LsmStore.prototype, "take");
    const calls = (["get", "write", "scan"] as const).map((name) => t.mock.method(PagedStore.prototype, name));
    await tracker.servers.put("issues", 7, { project: 1, modified: last + 2 });
    await tracker.until(states, `["l7",${last + 2},${last / 50}]`);
    const rowsRead = take.mock.calls.reduce((sum, { result }) => sum + (result?.entries.length ?? 0), 0);
    costs.push([rowsRead, ...calls.map(({ mock }) => mock.callCount())]);
    for (const { mock } of [take, ...calls]) mock.restore();
  }
  assert.deepEqual(costs[1], costs[0]);
  assert.equal(costs[0]?.[0], 1);
});

for (const host of ["one", "two"])
  scenario(
    `a view on server ${host} follows a large step, a refresh, a new column, TRUNCATE and DROP`,
    async (tracker, t) => {
      await tracker.change(`CREATE TABLE tags (id int PRIMARY KEY, size int) WITH (STORED = true);
      INSERT INTO tags SELECT n, 1 FROM generate_series(1, 300) n;`);
      if (host === "two") await tracker.servers.start(host);
      const total = tracker.follow(["SELECT sum(size)::int FROM tags WHERE size < 5"], [], host);
      const expect = async (text: string, state: string): Promise<void> => {
        await tracker.run(text);
        await tracker.until(total, state);
        assert.equal(await sumOf(tracker, "temporaryViews", host), 1, text);
      };
      await expect("UPDATE tags SET size = 5 WHERE id = 1;", "[299]");
      // The keys of this step are not known, so all rows are compared.
      const { result } =
        [...tracker.servers.on(tracker.servers.ownerOf("TAGS") ?? "").tableCopies.values()]
          .flatMap(({ target, view }) => (target.name === "TAGS" && view?.task ? [view.task.circuit] : []))
          .at(0) ?? assert.fail("No server has the table.");
      const { mock } = t.mock.method(result ?? assert.fail("The table has no store."), "keyChanges", () => undefined);
      await expect("DELETE FROM tags WHERE id % 3 = 0 OR id < 3; UPDATE tags SET size = 2 WHERE id = 4;", "[199]");
      assert(mock.callCount() > 0);
      mock.restore();
      await expect("REFRESH TABLE tags; UPDATE tags SET size = 3 WHERE id = 4;", "[200]");
      await expect("ALTER TABLE tags ADD COLUMN name text; UPDATE tags SET size = 4 WHERE id = 4;", "[201]");
      await tracker.run("TRUNCATE tags;");
      await tracker.until(total, "[null]");
      await expect("INSERT INTO tags SELECT n, 1 FROM generate_series(1, 300) n;", "[300]");
      await tracker.run("DROP TABLE tags;");
      await tracker.until(total, /^invalid: .*does not exist/);
      assert.equal(await sumOf(tracker, "temporaryViews", host), 0);
    },
  );

scenario(
  "a view beyond their number is refused with its index, and gets the place of one whose index is created",
  async (tracker, t) => {
    t.mock.property(temporaryViewLimits, "countMax", 1);
    await tracker.change(insertIssues(1, 200));
    const found = tracker.follow(["SELECT id FROM issues WHERE modified = 7"]);
    await tracker.until(found, "[7]");
    const [all, other] = [tracker.follow([counts]), tracker.follow(["SELECT id FROM issues WHERE modified = 8"])];
    await tracker.until(all, /^invalid: .* its limit of 1 temporary views\. No index would help/);
    await tracker.until(
      other,
      /^invalid: .* its limit of 1 temporary views\. .* CREATE INDEX ON issues \(modified\);$/,
    );
    await tracker.change("CREATE INDEX ON issues (modified); DELETE FROM issues WHERE id = 7;");
    await Promise.all([tracker.until(all, "[0,100],[1,99]"), tracker.until(other, "[8]"), tracker.until(found, "")]);
    assert.deepEqual(found, ["[7]", ""]);
  },
);

scenario("a search that has become a view runs again once its search index is built", async (tracker) => {
  await tracker.change(`CREATE TABLE notes (id int PRIMARY KEY, body text) WITH (STORED = true);
    INSERT INTO notes SELECT n, 'note ' || n || '.' FROM generate_series(1, 200) n;`);
  const found = tracker.follow(["SELECT id FROM notes WHERE body LIKE '% 77.%'"]);
  await tracker.until(found, "[77]");
  assert.equal(await sumOf(tracker, "temporaryViews"), 1);
  await tracker.change("CREATE INDEX ON notes USING gin (body gin_trgm_ops); DELETE FROM notes WHERE id = 77;");
  await tracker.until(found, "");
  assert.equal(await sumOf(tracker, "temporaryViews"), 0);
});

scenario(
  "views stay within their share of queryBytesMax, keep only the rows that they need, and are not loaded again soon after a refusal",
  async (tracker, t) => {
    await tracker.change(`CREATE TABLE notes (id int PRIMARY KEY, kind int, body text) WITH (STORED = true);`);
    for (let first = 1; first < 1000; first += 100)
      await tracker.change(
        `INSERT INTO notes SELECT n, n % 100, repeat('x', 3000) || n FROM generate_series(${first}, ${first + 99}) n;`,
      );
    const few = tracker.follow(["SELECT sum(length(body))::int FROM notes WHERE kind = 1"]);
    await tracker.until(few, "[30028]");
    assert((await sumOf(tracker, "temporaryViewBytes")) < 50_000);
    const all = tracker.follow(["SELECT sum(length(body))::int FROM notes"]);
    await tracker.until(all, /^invalid: .* temporary views would need more than 1 MiB\./);
    assert((await sumOf(tracker, "temporaryViewBytes")) < 50_000);
    const { mock } = t.mock.method(PagedStore.prototype, "write");
    await tracker.node.sleep(30_000);
    assert(mock.callCount() < 100, `${mock.callCount()} rows were loaded`);
    mock.restore();
    await tracker.change("DELETE FROM notes WHERE id > 110;");
    await Promise.all([tracker.until(few, "[6004]"), tracker.until(all, "[330222]")]);
    assert.equal(few.length, 2);
  },
  { queryBytesMax: 4 * 2 ** 20 },
);

scenario("a view fails only while its result needs a value with an error", async (tracker) => {
  await tracker.change(insertIssues(1, 200));
  const first = tracker.follow(["SELECT 1000 / modified FROM issues ORDER BY id + 0 LIMIT 2 OFFSET 1"]);
  await tracker.until(first, "[500],[333]");
  await tracker.change(
    "UPDATE issues SET modified = 0 WHERE id IN (1, 50); UPDATE issues SET modified = 1 WHERE id = 2;",
  );
  await tracker.until(first, "[1000],[333]");
  await tracker.change("UPDATE issues SET modified = 0 WHERE id = 3;");
  await tracker.until(first, /^invalid: .*ivision by zero/);
  await tracker.change("UPDATE issues SET modified = 4 WHERE id = 3;");
  await tracker.until(first, "[1000],[250]");
  assert.equal(first.length, 4);
  const filtered = tracker.follow(["SELECT count(*) FROM issues WHERE 1000 / modified > 1"]);
  await tracker.until(filtered, /^invalid: .*ivision by zero/);
});

scenario(
  "a view follows now() and sorts with COLLATE, and a query that no view can compute is refused",
  async (tracker) => {
    const soon = new Date(tracker.node.nowMs + 20_000).toISOString();
    await tracker.change(`CREATE TABLE visits (id int PRIMARY KEY, at timestamptz, name text) WITH (STORED = true);
    INSERT INTO visits SELECT n, '${soon}', CASE n WHEN 1 THEN 'ä' ELSE 'b' END FROM generate_series(1, 200) n;`);
    const past = tracker.follow(["SELECT count(*)::int FROM visits WHERE at < now()"]);
    const names = tracker.follow([`SELECT name FROM visits GROUP BY name ORDER BY name COLLATE "de-x-icu"`]);
    const ages = tracker.follow(["SELECT max(now() - at) FROM visits"]);
    await Promise.all([tracker.until(past, "[200]"), tracker.until(names, '["ä"],["b"]')]);
    assert.deepEqual(past, ["[0]", "[200]"]);
    await tracker.until(ages, /^invalid: .* because no view can compute it: /);
  },
);

scenario(
  "a slow load delays no other query, marks its old rows, and has the changes that it has missed",
  async (tracker, t) => {
    await tracker.change(insertIssues(1, 50));
    const [all, cheap] = [tracker.follow([counts]), tracker.follow(["SELECT modified FROM issues WHERE id = 1"])];
    await tracker.until(all, "[0,25],[1,25]");
    // Each row takes half a millisecond, and each turn of the event loop 100 ms.
    const { clock } = tracker.node.simulation.world("one");
    const [monotonicMs, write] = [clock.monotonicMs.bind(clock), PagedStore.prototype.write];
    let spentMs = 0;
    t.mock.method(clock, "monotonicMs", () => monotonicMs() + spentMs);
    await tracker.run(insertIssues(51, 3000));
    const slowDefer = t.mock.method(clock, "defer", (work: () => void) => void clock.setTimer(100, work));
    t.mock.method(PagedStore.prototype, "write", function (this: PagedStore, ...given: Parameters<typeof write>) {
      spentMs += 0.5;
      return write.apply(this, given);
    });
    await tracker.node.until("the load", () => spentMs > 50, 60_000);
    await tracker.servers.put("issues", 1, { project: 0, modified: 77 });
    await tracker.until(cheap, "[77]");
    assert.deepEqual(all, ["[0,25],[1,25]"]);
    await tracker.until(all, "[0,25],[1,25]view-stale");
    await tracker.until(all, "[0,1501],[1,1499]");
    await tracker.run("REFRESH TABLE issues;");
    await tracker.until(all, "[0,1501],[1,1499]view-stale");
    await tracker.until(all, "[0,1501],[1,1499]");
    slowDefer.mock.restore();
    t.mock.property(temporaryViewLimits, "workMsMax", 1000);
    await tracker.until(tracker.follow(["SELECT sum(id) FROM issues"]), /^invalid: .* takes more than 1 seconds/);
  },
);

scenario(
  "a view that loses the step of its group on another server still shows only whole commits",
  async (tracker, t) => {
    const { servers, node } = tracker;
    await tracker.change("INSERT INTO issues SELECT n, 1, 0 FROM generate_series(1, 200) n;");
    await servers.start("two");
    await node.sleep(30_000);
    const owner = servers.on(servers.ownerOf("ISSUES") ?? "");
    const host = owner === servers.on("one") ? "two" : "one";
    const states = tracker.follow(["SELECT sum(modified)::int, max(modified) FROM issues"], [], host);
    await tracker.until(states, "[0,0]");
    // The changed keys arrive late, and every second read fails.
    const query = owner.query.bind(owner);
    let reads = 0;
    t.mock.method(owner, "query", async (...given: Parameters<typeof query>) => {
      const request = given[1].properties.get("request.samsa.view.ranges") ?? "";
      if (request.includes("changedAfter")) await node.sleep(400);
      else if (!request.includes('"ranges":[]') && ++reads % 2 === 1) throw new Error("The step is lost.");
      return query(...given);
    });
    for (let id = 1; id <= 30; id++) {
      await tracker.run(`UPDATE issues SET modified = modified + CASE id WHEN ${id} THEN -${id} ELSE ${id} END
      WHERE id IN (${id}, ${id + 1});`);
      await node.sleep(100);
    }
    await tracker.until(states, "[0,30]");
    assert(states.length > 3 && states.every((state) => state.startsWith("[0,")), states.join(" "));
    assert.equal(await sumOf(tracker, "temporaryViews", host), 1);
  },
);
