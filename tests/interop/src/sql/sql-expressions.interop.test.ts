/** Compares the types, values and failures of standard expressions with PostgreSQL. `SAMSA_SEED` chooses the random ones. */

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { testSeed as seed } from "@samsa/env/seeds";
import { evaluateStandard, openZoneSample, sampleColumns, zoneSample } from "@samsa/sql/testing";
import { createRandom } from "../../../crash/src/random.ts";
import { Postgres } from "./postgres.ts";
import { randomStandardExpression } from "./standard-expressions.ts";

const count = Number(process.env.SAMSA_QUERIES ?? 3_000);
const transcript = new URL(
  "../../../../packages/sql/src/language/postgresql/expressions/testdata/postgres.txt",
  import.meta.url,
);
let postgres: Postgres;

before(async () => {
  const columns = Object.entries(sampleColumns).map(([name, value]) => `${value} AS ${name}`);
  postgres = await Postgres.open([
    `SET TIME ZONE 'UTC'; CREATE TABLE sample AS SELECT ${columns.join(", ")};`,
    `CREATE FUNCTION outcome(expression text) RETURNS text LANGUAGE plpgsql AS $$ DECLARE result text; BEGIN
      EXECUTE format($q$ SELECT pg_typeof(v) || ': ' || CASE WHEN v IS NULL THEN 'NULL' ELSE to_json(concat(v))::text END
        FROM (SELECT %s AS v FROM sample) t $q$, expression) INTO result;
      RETURN result;
    EXCEPTION WHEN OTHERS THEN RETURN 'error: ' || SQLERRM; END $$;`,
  ]);
});
after(() => postgres?.[Symbol.asyncDispose]());

/** Removes the words of errors, and the differences among the types that are one in Samsa. */
function comparable(outcome: string): string {
  return outcome
    .replace(/^error.*/s, "error")
    .replace(/^[^:]*\[\]/, "array")
    .replace(/^(?:character varying|uuid)/, "text")
    .replace(/^(json|double|timestamp|time)[^:]*/, "$1");
}

async function assertSame(expressions: readonly string[], normalize: (outcome: string) => string): Promise<void> {
  const differences: string[] = [];
  let values = 0;
  for (const expression of expressions) {
    const expected = String(await postgres.rows(`SELECT outcome($text$${expression}$text$)`));
    const actual = evaluateStandard(expression);
    if (/^(?!error).*"$/.test(expected)) values++;
    if (normalize(actual) !== normalize(expected))
      differences.push(`${expression}\n  ${actual}\n  PostgreSQL: ${expected}`);
  }
  assert.ok(
    differences.length === 0,
    `${differences.length} differ:\n${differences
      .sort((one, other) => one.length - other.length)
      .slice(0, 25)
      .join("\n")}`,
  );
  assert.ok(values > expressions.length / 2, `only ${values} expressions have a value`);
}

test("the expressions of the transcript have PostgreSQL's results", async () => {
  await assertSame(readFileSync(transcript, "utf8").match(/^.*(?= → )/gm) ?? [], comparable);
});

test(`${count} random expressions have PostgreSQL's results, except for the trailing zeros of decimals (seed ${seed})`, async () => {
  const random = createRandom(seed);
  const expressions = Array.from({ length: count }, () => randomStandardExpression(random));
  await assertSame(expressions, (outcome) =>
    comparable(outcome).replace(/(?<=^numeric: "-?\d+)(?:\.0+|(\.\d*[1-9])0*)"/, '$1"'),
  );
});

for (const zone of ["Europe/Oslo", "America/New_York", "Australia/Lord_Howe"])
  test(`${count / 5} random expressions have PostgreSQL's results in ${zone} (seed ${seed})`, async () => {
    const random = createRandom(seed);
    const evaluate = openZoneSample(zone);
    await postgres.run(`BEGIN; DROP TABLE sample; SET LOCAL TIME ZONE '${zone}'; ${zoneSample}`);
    const differences: string[] = [];
    try {
      for (let left = count / 5; left > 0; left--) {
        const expression = randomStandardExpression(random, "zoned");
        const [row] = await postgres.rows(`SELECT (${expression})::text FROM sample`);
        const [actual, expected] = [await evaluate(expression), JSON.stringify(row?.[0])];
        if (actual !== expected) differences.push(`${expression}\n  ${actual}\n  PostgreSQL: ${expected}`);
      }
    } finally {
      await postgres.run("ROLLBACK");
    }
    assert.deepEqual(differences.sort((one, other) => one.length - other.length).slice(0, 10), []);
  });
