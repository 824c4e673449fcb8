/**
 * Compares windows, grace periods, late rows and joins with Kafka Streams: seeded queries, and the same topologies
 * written in Java. `SAMSA_SEED` chooses others; with `SAMSA_RECORD=1` some of them are recorded for `npm test`.
 */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { test } from "node:test";
import { testSeed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import {
  type KafkaStreamsReferenceCase,
  randomReferenceCase,
  referenceCaseToSql,
  runReferenceCase,
} from "@samsa/sql/testing";
import { paths } from "../install.ts";
import { run } from "../processes.ts";

const isRecording = process.env.SAMSA_RECORD === "1";
const queryCount = isRecording ? 60 : 200;
const room = join(import.meta.dirname, "..", "..", "..", "..", "packages", "sql");
const timeoutMs = 600_000;

test(`${queryCount} SQL queries write the same records as equivalent Kafka Streams topologies`, async (context) => {
  const seed = testSeed;
  context.diagnostic(`SAMSA_SEED=${seed}`);
  const { random } = createSimulation({ seed }).world("queries");
  const queries = Array.from({ length: queryCount }, () => `${JSON.stringify(randomReferenceCase(random))}\n`);
  const libraries = [paths.streamsTestDriver, paths.kafkaLibs].map((directory) => join(directory, "*")).join(delimiter);
  const program = join(room, "tools", "RecordQueries.java");
  // Most of the time is the JVM's start, which is faster with only one compiler.
  const options = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", libraries, program];
  const { stdout } = await run("java", options, { input: queries.join(""), timeoutMs });
  const lines = stdout.toString().trimEnd().split("\n");
  assert.equal(lines.length, queryCount);
  for (const line of lines) {
    const recorded = JSON.parse(line) as KafkaStreamsReferenceCase;
    const what = `${referenceCaseToSql(recorded.query)}\n${JSON.stringify(recorded.input)}`;
    assert.deepEqual(await runReferenceCase(recorded), recorded.output, what);
  }
  if (isRecording) writeFileSync(join(room, "src", "testing", "testdata", "kafka-streams.jsonl"), stdout);
});
