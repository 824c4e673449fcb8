/**
 * Reads the output of RecordGraphs.java and prints where the results of this package differ: `compare-graphs.ts <
 * recorded.jsonl`.
 */
import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import {
  buildRecordedTopology,
  type RecordedTopology,
  runRecordedTopology,
  withoutOptionalResponses,
} from "../src/testing/recorded-graph.ts";

const differencesMax = 5;
let compared = 0;
let different = 0;
for await (const line of createInterface({ input: process.stdin })) {
  compared++;
  const { graph, input, optimize, ...expected } = JSON.parse(line) as RecordedTopology;
  try {
    const results = runRecordedTopology(input, (builder) => buildRecordedTopology(builder, graph), optimize);
    const { coPartitionGroups } = results;
    assert.deepEqual(
      { ...results, topics: withoutOptionalResponses(results.topics, expected.topics) },
      { coPartitionGroups, ...expected },
      JSON.stringify(graph),
    );
  } catch (error) {
    different++;
    if (different <= differencesMax) console.log(error, JSON.stringify(input));
  }
}
console.log(`${compared} graphs, ${different} differ`);
process.exitCode = different === 0 ? 0 : 1;
