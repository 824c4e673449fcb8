/** Large loads of COPY beside the writes of two SQL servers. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { seedsOf, testSeed } from "@samsa/env/seeds";
import { SqlFailure, WritingServers } from "./writing-servers.ts";

/** More than the size up to which a load locks only its rows. */
const rowCount = 150;
const rowsOf = (keyOf: (index: number) => string): string =>
  Array.from({ length: rowCount }, (_, index) => `${keyOf(index)}${"x".repeat(1000)}\n`).join("");
const codeOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => "done",
    (error: unknown) => (error instanceof SqlFailure ? error.code : Promise.reject(error)),
  );
const table = [
  "CREATE TABLE t (id serial PRIMARY KEY, body text) WITH (PARTITIONS = 2)",
  "INSERT INTO t VALUES (0, '')",
];

test("a large load waits for a transaction with rows of its table, and finds its keys", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    await servers.define(...table);
    const one = servers.connect("one");
    for (const text of ["BEGIN", "INSERT INTO t VALUES (-1, '')"]) await one(text);
    const loading = codeOf(
      servers.connect("two")(
        "COPY t FROM STDIN",
        rowsOf((index) => `${index + 1}\t`),
      ),
    );
    await sleep(servers.clock, 1000);
    for (const text of ["INSERT INTO t VALUES (7, '')", "COMMIT"]) await one(text);
    assert.equal(await loading, "23505");
    assert.deepEqual(await one("SELECT count(*) FROM t"), ["3"]);
  });
});

test("a transaction with a large load commits all its tables at any server, and fails if its lock was lost", async () => {
  await new WritingServers(testSeed).play(async (servers) => {
    await servers.define(...table, "CREATE TABLE log (id serial, body text)");
    const [one, two] = [servers.connect("one"), servers.connect("two")];
    const begin = async (sql: typeof one, first: number): Promise<void> => {
      for (const text of ["BEGIN", "INSERT INTO log (body) VALUES ('')"]) await sql(text);
      const rows = rowsOf((index) => `${first + index}\t`);
      await sql("COPY t FROM STDIN", rows);
    };
    for (const [sql, other, first] of [
      [one, two, 1000],
      [two, one, 2000],
    ] as const) {
      await begin(sql, first);
      const inserting = codeOf(other(`INSERT INTO t VALUES (${first}, '')`));
      await sleep(servers.clock, 1000);
      await sql("COMMIT");
      assert.equal(await inserting, "23505");
    }
    for (const [sql, other, first] of [
      [one, two, 3000],
      [two, one, 4000],
    ] as const) {
      servers.isCut = true;
      await sql("BEGIN");
      await sql(
        "COPY t FROM STDIN",
        rowsOf((index) => `${first + index}\t`),
      );
      await other(`INSERT INTO t VALUES (${first}, '')`);
      assert.equal(await codeOf(sql("COMMIT")), "40001");
    }
    assert.deepEqual(await one("SELECT count(*) FROM t"), [String(2 * rowCount + 3)]);
    assert.deepEqual(await one("SELECT count(DISTINCT id) FROM log"), ["2"]);
  });
});

for (const seed of seedsOf(3))
  test(`large loads and inserts through two servers get distinct serial numbers, and a load is whole or absent (seed ${seed})`, async () => {
    await new WritingServers(seed).play(async (servers) => {
      await servers.define(...table);
      const { random } = servers.simulation.world("director");
      const outcomes = new Map<string, string>();
      const write = async (host: string, tag: string, isLoad: boolean): Promise<void> => {
        await sleep(servers.clock, random.integer(60));
        const sql = servers.connect(host);
        const work = isLoad
          ? sql(
              "COPY t (body) FROM STDIN",
              rowsOf(() => tag),
            )
          : sql(`INSERT INTO t (body) VALUES ('${tag}')`);
        outcomes.set(tag, await codeOf(work));
      };
      // In the second round each server regards itself as the owner, so only the fence is left.
      for (const round of ["a", "b"]) {
        servers.isCut = round === "b";
        const writers = ["one", "two", "one", "two", "one", "two", "one", "two"];
        await Promise.all(writers.map((host, index) => write(host, `${round}${index}`, index < 2)));
      }
      const expected = [...outcomes].map(([tag, outcome]) => {
        assert(outcome === "done" || (tag > "b" && outcome === "40001"), `${tag}: ${outcome}`);
        return outcome === "done" ? [`${tag}|${/[01]/.test(tag) ? rowCount : 1}`] : [];
      });
      const counts = "SELECT left(body, 2), count(*) FROM t WHERE id > 0 GROUP BY 1 ORDER BY 1";
      assert.deepEqual(await servers.connect("one")(counts), expected.flat().sort());
    });
  });
