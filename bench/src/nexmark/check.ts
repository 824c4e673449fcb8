/** Compares the committed result of a run with DuckDB's. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Kafka } from "@samsa/client";
import { paths } from "@samsa/interop-tests/install";
import { toDuckDb } from "@samsa/interop-tests/nexmark-queries";
import { run as runProgram } from "@samsa/interop-tests/processes";
import { root } from "../brokers.ts";
import { digestOf } from "./digest.ts";
import { type Run, stepMsMax, topicOf } from "./engine.ts";

/** By query; its input is the same in all runs. */
const expectedDigests = new Map<string, string>();

/** Returns undefined if the results are equal. */
export async function findDifference(kafka: Kafka, run: Run): Promise<string | undefined> {
  // The topic is read first, so that a result which comes after the measurement is missing.
  const actual = digestOf(await readRows(kafka, topicOf(run, "result")));
  const expected = expectedDigests.get(run.query) ?? digestOf(await queryDuckDb(run));
  expectedDigests.set(run.query, expected);
  return actual === expected ? undefined : `${actual}, but DuckDB has ${expected}`;
}

export async function readRows(kafka: Kafka, topics: string): Promise<object[]> {
  const rows = new Map<string | number, Buffer>();
  await using consumer = kafka.consumer({ topics, from: "earliest", until: "end", isolation: "read_committed" });
  for await (const { key, value } of consumer) {
    // Flink writes no keys if it only appends.
    const id = key?.toString() ?? rows.size;
    if (value === null) rows.delete(id);
    else rows.set(id, value);
  }
  return [...rows.values()].map((value) => JSON.parse(value.toString()));
}

async function queryDuckDb({ select, input }: Run): Promise<object[]> {
  const directory = mkdtempSync(join(tmpdir(), "duckdb-"));
  const newline = Buffer.from("\n");
  for (const [source, own] of Map.groupBy([...input.warmUp, ...input.measured], (each) => each.source))
    writeFileSync(
      join(directory, `${source}.jsonl`),
      Buffer.concat(own.flatMap(({ record }) => [record.value, newline])),
    );
  writeFileSync(join(directory, "queries.json"), JSON.stringify({ rows: toDuckDb(select) }));
  await runProgram(paths.tablesPython, [join(root, "tests/interop/clients/run_duckdb.py"), directory], {
    timeoutMs: stepMsMax,
  });
  const { rows } = JSON.parse(readFileSync(join(directory, "rows.json"), "utf8"));
  rmSync(directory, { recursive: true });
  return rows;
}
