/**
 * Compares queries over finite input with PostgreSQL: 1,000 seeded ones, each both as a persistent query, whose final
 * rows are read, and as a pull query. `SAMSA_SEED` chooses others, `SAMSA_QUERIES` their number.
 */

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { testSeed as seed } from "@samsa/env/seeds";
import {
  formatSqlValue,
  openTestService,
  queryFinalRows,
  runStatements,
  type TestService,
  valueToJson,
} from "@samsa/sql/testing";
import { createRandom } from "../../../crash/src/random.ts";
import { finishedInput } from "./finished-input.ts";
import { Postgres } from "./postgres.ts";
import { type RandomQuery, randomQuery } from "./random-queries.ts";

const queryCount = Number(process.env.SAMSA_QUERIES ?? 1_000);
/** How many queries share one input. */
const togetherMax = 50;
const shownMax = 10;

type Texts = readonly (readonly (string | null)[])[];

const random = createRandom(seed);
const input = finishedInput(random);
let postgres: Postgres;

before(async () => {
  postgres = await Postgres.open(input.postgres);
});
after(() => postgres?.[Symbol.asyncDispose]());

/** DOUBLE values are compared as numbers, because the two databases format them differently. */
function sameForm(texts: Texts, isDouble: readonly boolean[]): string[] {
  return texts.map((row) =>
    JSON.stringify(row.map((text, column) => (isDouble[column] && text !== null ? String(Number(text)) : text))),
  );
}

async function run(
  service: TestService,
  text: string,
): Promise<{ readonly rows: Texts; readonly isDouble: boolean[] }> {
  const { columns, rows } = await queryFinalRows(service, text);
  const texts = rows.map((row) =>
    columns.map(({ type }, index) => {
      const value = row[index] ?? null;
      if (value === null) return null;
      return type.kind === "ARRAY" ? valueToJson(value, type) : formatSqlValue(value, type);
    }),
  );
  return { rows: texts, isDouble: columns.map(({ type }) => type.kind === "DOUBLE") };
}

async function verify(service: TestService, query: RandomQuery, name: string): Promise<void> {
  const { columns, orderBy } = query;
  const ending = ` ORDER BY ${orderBy}${random.chance(0.3) ? ` LIMIT ${random.integer(20)}` : ""}`;
  const asText = columns.map((column) => (column.isArray ? `to_json(${column.name})::text` : `${column.name}::text`));
  const expected = await postgres.rows(
    `SELECT ${asText.join(", ")} FROM (${query.postgres}) AS result${ending.replace("BY ", "BY result.").replaceAll(", ", ", result.")}`,
  );
  const final = `SELECT ${columns.map((column) => column.name).join(", ")} FROM ${name}${ending}`;
  for (const text of [final, `${query.ksqldb}${ending}`]) {
    const { rows, isDouble } = await run(service, text);
    const [own, others] = [sameForm(rows, isDouble), sameForm(expected, isDouble)];
    const index = own.concat(others).findIndex((_, at) => own[at] !== others[at]);
    if (index === -1) continue;
    throw new Error(`${text}\n  row ${index} of ${own.length} is ${own[index]}, and PostgreSQL has ${others[index]}`);
  }
}

test(`${queryCount} SQL queries return the same rows as PostgreSQL (seed ${seed})`, async () => {
  const failures: string[] = [];
  for (let done = 0; done < queryCount; done += togetherMax) {
    const service = openTestService();
    runStatements(service, input.creations.join("\n"));
    const queries = Array.from({ length: Math.min(togetherMax, queryCount - done) }, () => randomQuery(random));
    const fail = ({ ksqldb, postgres: same }: RandomQuery, error: unknown) =>
      failures.push(`${ksqldb}\n  PostgreSQL: ${same}\n  ${Error.isError(error) ? error.message : error}`);
    const running = queries.filter((query, index) => {
      try {
        runStatements(service, `CREATE ${query.makes} q${index} WITH (FORMAT='JSON') AS ${query.ksqldb} EMIT CHANGES;`);
        return true;
      } catch (error) {
        fail(query, error);
        return false;
      }
    });
    for (const change of input.changes)
      if (typeof change === "string") runStatements(service, change);
      else service.write(change.topic, { key: Buffer.from(change.key), value: null, timestamp: 0 });
    for (const query of running)
      await verify(service, query, `q${queries.indexOf(query)}`).catch((error: unknown) => fail(query, error));
    await service.close();
  }
  assert.equal(failures.length, 0, `${failures.length} differ:\n${failures.slice(0, shownMax).join("\n\n")}`);
});
