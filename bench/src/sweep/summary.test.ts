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

test("long rounds decide whether a weak cell is behind Apache Kafka, and the page names those that are", () => {
  const short = [1, 10, 30, 100].flatMap((size) => [...rounds("samsa", size, [1]), ...rounds("kafka", size, [2])]);
  const summary = summarize(short, [
    ...rounds("samsa", 1, [8, 8, 11]),
    ...rounds("samsa", 10, [9.5, 9.5, 9.9]),
    ...rounds("samsa", 30, [9.5, 9.5, 11]),
    ...[1, 10, 30].flatMap((size) => rounds("kafka", size, [10, 10, 10])),
  ]);
  assert.deepEqual(formatSummary(summary, []).split("\n").slice(1, 3), [
    "- Confirmed to be behind Apache Kafka 4.3.1, of 3 with long rounds: logs, lz4, batches of 1 (0.80 ×); logs, lz4, batches of 10 (0.95 ×).",
    "- Below 0.9 × without long rounds: logs, lz4, batches of 100 (0.50 ×).",
  ]);
  assert.deepEqual(
    summary.missed.filter((text) => text.startsWith("logs")).map((text) => text.split(" ×")[0]),
    ["logs, lz4, batches of 1: 0.80", "logs, lz4, batches of 100: 0.50"],
  );
});

test("a cell that is slower than the floor misses no limit", () => {
  assert.deepEqual(summarize([...rounds("samsa", 1, [1]), ...rounds("floor", 1, [2])]).missed, []);
});
