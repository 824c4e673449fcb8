/** The verdicts of a sweep. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { BrokerName } from "../broker-names.ts";
import { drawSweep } from "./chart.ts";
import { formatSummary, type Sample, summarize } from "./summary.ts";

const rounds = (broker: BrokerName, size: number, rates: number[]): Sample[] =>
  rates.map((rate, round) => ({ kind: "logs", codec: "lz4", size, broker, round, rate, cpu: 1 / rate }));

test("a cell that ties in one round and loses in two is named, although the geometric mean is reached", () => {
  const { missed, means } = summarize([
    ...rounds("samsa", 10, [8, 8, 8]),
    ...rounds("kafka", 10, [1, 1, 1]),
    ...rounds("samsa", 100, [2, 1, 2]),
    ...rounds("kafka", 100, [2, 2, 4]),
  ]);
  assert.deepEqual(missed, ["logs, lz4, batches of 100: 0.50 × the throughput of Apache Kafka 4.3.1"]);
  assert.deepEqual(
    means.map(({ rate, cpu }) => [rate.toFixed(2), cpu.toFixed(2)]),
    [["2.00", "0.50"]],
  );
});

test("an unfinished sweep compares only the rounds that both brokers have, and can be shown", () => {
  const summary = summarize([...rounds("samsa", 1, [1, 9]), ...rounds("kafka", 1, [1]), ...rounds("0.8", 10, [1])]);
  assert.deepEqual(summary.means, [{ peer: "kafka", rate: 1, cpu: 1 }]);
  assert.equal(summary.missed.length, 2);
  assert.doesNotMatch(formatSummary(summary, []) + drawSweep(summary, "rate", ""), /NaN|undefined|Infinity/);
});
