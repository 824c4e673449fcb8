/** A seed's query and its input: insertions into the stream `s`, and upserts and deletions in the tables `t` and `u`. */

import { hash } from "node:crypto";
import type { Random } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { queryFinalRows } from "../final-rows.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import { builderQueries } from "./builder-queries.ts";
import { postgresqlGrammar } from "./random-postgresql-queries.ts";
import { randomQuery } from "./random-queries.ts";
import { type SimulatedInput, SimulatedView, sourcePartitions } from "./simulated-view.ts";
import { TestCircuit } from "./test-circuit.ts";

export interface ViewCase {
  readonly dialect: "ksqldb" | "postgresql";
  readonly query: string;
  readonly steps: readonly (readonly SimulatedInput[])[];
  readonly random: Random;
}

export const viewCaseSources = `
  CREATE STREAM s (a INT, b INT, c VARCHAR, ts TIMESTAMP, WATERMARK FOR ts AS ts - INTERVAL '3' SECOND) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON');
  CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT, c VARCHAR) WITH (KAFKA_TOPIC = 't', FORMAT = 'JSON');
  CREATE TABLE u (id INT PRIMARY KEY, a INT, b INT, c VARCHAR) WITH (KAFKA_TOPIC = 'u', FORMAT = 'JSON');`;

/** Rows are out of order, but not late. A key's records go to any partition, as with different partitioners. */
export function randomViewCase(seed: number, stepCount = 8, dialect: ViewCase["dialect"] = "ksqldb"): ViewCase {
  const { random } = createSimulation({ seed }).world("views");
  const query =
    dialect === "ksqldb"
      ? randomQuery(random, seed % 4)
      : (Object.values(builderQueries)[seed] ?? randomQuery(random, 1 + (seed % 2), postgresqlGrammar));
  const orNull = <Value>(value: Value): Value | null => (random.integer(7) === 0 ? null : value);
  let [timestamp, seconds] = [0, 10];
  const input = (): SimulatedInput => {
    const topic = ["s", "t", "u"][random.integer(3)] as string;
    const row = {
      a: orNull(random.integer(4)),
      b: orNull(random.integer(5)),
      c: orNull(["x", "y", "é"][random.integer(3)]),
    };
    const position = { topic, partition: random.integer(sourcePartitions), timestamp: ++timestamp };
    if (topic !== "s")
      return {
        ...position,
        key: String(random.integer(9)),
        value: random.integer(5) === 0 ? null : JSON.stringify(row),
      };
    seconds += random.integer(3);
    return { ...position, key: null, value: JSON.stringify({ ...row, ts: 1000 * (seconds - random.integer(4)) }) };
  };
  return {
    dialect,
    query,
    random,
    steps: Array.from({ length: stepCount }, (_, step) =>
      Array.from({ length: step && 1 + random.integer(20) }, input),
    ),
  };
}

/** Returns the sorted rows of the view after each step, and then those of a pull query, in JSON. */
export async function runViewCase({ dialect, query, steps, random }: ViewCase): Promise<string[][]> {
  const sources = `${viewCaseSources} SET 'samsa.sql.dialect' = '${dialect}';`;
  const view = new SimulatedView(`${sources} CREATE MATERIALIZED VIEW v AS ${query};`, random, 1 + random.integer(3));
  const results = steps.map((inputs) => {
    for (const input of inputs) view.send(input);
    view.stir(random.integer(40));
    view.settle();
    return view.rows;
  });
  if (query.includes("WITH ") || random.integer(4) === 0)
    assertSameInOneTask(new TestCircuit(sources, query, random.integer(2) === 0 ? 50 : undefined), steps, results);
  const service = openTestService();
  runStatements(service, sources);
  const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text));
  for (const { topic, key, value, timestamp } of steps.flat())
    service.write(topic, { key: bytesOf(key), value: bytesOf(value), timestamp });
  const { rows } = await queryFinalRows(service, `${query};`);
  const [problem] = [...view.problems, ...service.problems];
  if (problem !== undefined) throw new Error(`While ${problem.doing}: ${problem.reason}`);
  return [...results, rows.map(([a, b, c]) => JSON.stringify({ a, b, c })).sort()];
}

/** A consistent view shares steps, and one in stages does not. */
function assertSameInOneTask(circuit: TestCircuit, steps: ViewCase["steps"], results: readonly string[][]): void {
  let watermarkMs = 0;
  for (const [step, inputs] of steps.entries()) {
    circuit.send(inputs);
    for (const { value } of inputs) watermarkMs = Math.max(watermarkMs, (JSON.parse(value ?? "{}").ts ?? 0) - 3000);
    const expected = results[step]?.map((row) => Object.values(JSON.parse(row)).join()).sort();
    const [inOneTask, inStages] = [circuit.settle(0, watermarkMs), expected].map((rows) => JSON.stringify(rows));
    if (inOneTask !== inStages) throw new Error(`In step ${step}, one task has ${inOneTask} instead of ${inStages}.`);
  }
}

export function digestOfResults(results: readonly (readonly string[])[]): string {
  return hash("sha256", JSON.stringify(results)).slice(0, 8);
}
