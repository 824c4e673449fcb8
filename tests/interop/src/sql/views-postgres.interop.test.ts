/** Compares random views with PostgreSQL. `SAMSA_SEED` and `SAMSA_QUERIES` choose them. */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { seedsOf, testSeed } from "@samsa/env/seeds";
import {
  clockQueries,
  clockSteps,
  digestOfResults,
  liveCaseTables,
  randomLiveCase,
  randomViewCase,
  resultsOfLiveCase,
  resultText,
  runClockView,
  runViewCase,
  type ViewCase,
} from "@samsa/sql/testing";
import { applyInputs, expectedRows, openViewOracle } from "./view-oracle.ts";

const firstSeed = testSeed;
const count = Number(process.env.SAMSA_QUERIES ?? 2000);
const recordedCount = 80;
const recordings = new URL("../../../../packages/sql/src/testing/views/testdata/", import.meta.url);
const postgres = await openViewOracle();
after(() => postgres[Symbol.asyncDispose]());

/** Returns the digests of PostgreSQL's results. */
async function compare(dialect: ViewCase["dialect"], first: number, length: number): Promise<string[]> {
  const [digests, differences]: [string[], string[]] = [[], []];
  let [withRows, tooLarge] = [0, 0];
  for (let seed = first; seed < first + length; seed++) {
    const given = randomViewCase(seed, 8, dialect);
    await postgres.rows("TRUNCATE s, t, u");
    try {
      const expected: string[][] = [];
      // The pull query follows the last step.
      for (const inputs of [...given.steps, []]) {
        await applyInputs(postgres, inputs);
        expected.push(await expectedRows(postgres, given.query));
      }
      digests.push(digestOfResults(expected));
      if (expected.flat().length > 0) withRows++;
      for (const [step, rows] of (await runViewCase(given)).entries())
        assert.deepEqual({ step, rows }, { step, rows: expected[step] });
    } catch (error) {
      // Nested domains can exceed the limits of a view.
      if (dialect === "postgresql" && /Make a part of it (a|another) view/.test(String(error))) tooLarge++;
      else differences.push(`seed ${seed}: ${given.query}\n${String(error).slice(0, 600)}`);
    }
  }
  const shortest = differences.sort((one, other) => one.indexOf("\n") - other.indexOf("\n")).slice(0, 10);
  assert.ok(differences.length === 0, `${differences.length} differ:\n${shortest.join("\n\n")}`);
  assert.ok(withRows > length * 0.8, `only ${withRows} queries have rows`);
  assert.ok(tooLarge <= length / 100, `${tooLarge} queries are too large`);
  return digests;
}

for (const [dialect, file] of [
  ["ksqldb", "postgres-digests.txt"],
  ["postgresql", "postgres-digests-4.txt"],
] as const) {
  test(`the views of the quick tier equal PostgreSQL after each step, in the dialect ${dialect}`, async () => {
    const digests = await compare(dialect, 0, recordedCount);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(new URL(file, recordings), `${digests.join("\n")}\n`);
  });

  test(`${count} random views equal PostgreSQL after each step, and so do pull queries, in the dialect ${dialect} (seed ${firstSeed})`, async () => {
    await compare(dialect, firstSeed, count);
  });
}

test(`random views with the clock equal PostgreSQL at each time (seed ${firstSeed})`, async (t) => {
  await postgres.rows("CREATE TEMP TABLE s (id int, n int, at timestamptz, due date)");
  await postgres.rows(
    "CREATE TEMP VIEW t AS SELECT DISTINCT ON (s.id % 8) s.id % 8 AS id, n, at, due FROM s ORDER BY s.id % 8, s.id DESC",
  );
  t.after(() => postgres.rows("DISCARD TEMP"));
  const time = (ms: number | null): string => `to_timestamp(${ms} / 1000.0)`;
  for (let seed = firstSeed; seed < firstSeed + count / 50; seed++) {
    const steps = clockSteps(seed, 16);
    const results = clockQueries.map((query) => runClockView(query, steps));
    await postgres.rows("TRUNCATE s");
    for (const [step, { nowMs, rows }] of steps.entries()) {
      for (const [id, n, atMs, day] of rows)
        await postgres.rows(`INSERT INTO s VALUES (${id}, ${n}, ${time(atMs)}, date '1970-01-01' + ${day})`);
      for (const [index, query] of clockQueries.entries()) {
        const fixed = query
          .replaceAll("CURRENT_DATE", "now()::date")
          .replaceAll("LOCALTIMESTAMP", "now()::timestamp")
          .replaceAll(/now\(\)|CURRENT_TIMESTAMP/g, time(nowMs));
        const expected = (await postgres.rows(fixed)).map((row) => row.join()).sort();
        assert.deepEqual(results[index]?.[step], expected, `seed ${seed}, step ${step}: ${query}`);
      }
    }
  }
});

// `live-joins.slow.test.ts` of the simulation has the same cases, and compares each state with these results.
for (const seed of seedsOf([1]))
  test(`the results that live queries must have are PostgreSQL's after each commit (seed ${seed})`, async (t) => {
    const given = randomLiveCase(seed);
    const results = await resultsOfLiveCase(given);
    t.after(() => postgres.rows("DISCARD TEMP"));
    for (const [name, columns] of Object.entries(liveCaseTables))
      await postgres.rows(`CREATE TEMP TABLE ${name} (${columns.replaceAll("text", 'text COLLATE "C"')})`);
    for (const [commit, { table, rows }] of given.commits.entries()) {
      await postgres.rows(`DELETE FROM ${table} WHERE id = ANY('{${[...rows.keys()]}}')`);
      const json = JSON.stringify([...rows.values()].filter((row) => row !== null));
      await postgres.rows(`INSERT INTO ${table} SELECT * FROM json_populate_recordset(NULL::${table}, '${json}')`);
      for (const [index, query] of given.queries.entries())
        assert.equal(results[index]?.[commit], resultText(query, await postgres.rows(query.text)), query.text);
    }
  });
