/**
 * Windows, late rows and joins have the same results as in Kafka Streams, in the same order and with the same
 * timestamps. `npm run interop -- sql-streams` compares random queries; `SAMSA_RECORD=1` records them.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type KafkaStreamsReferenceCase, referenceCaseToSql, runReferenceCase } from "./recorded-queries.ts";

test("queries produce the same records as the equivalent Kafka Streams topologies", async () => {
  const lines = readFileSync(join(import.meta.dirname, "testdata", "kafka-streams.jsonl"), "utf8")
    .trimEnd()
    .split("\n");
  for (const line of lines) {
    const recorded = JSON.parse(line) as KafkaStreamsReferenceCase;
    assert.deepEqual(await runReferenceCase(recorded), recorded.output, referenceCaseToSql(recorded.query));
  }
});
