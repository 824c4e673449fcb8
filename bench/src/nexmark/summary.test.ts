/** The ratios and the verdict of the benchmark. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { EngineName } from "./engine.ts";
import { compare, findFailures, type RunResult } from "./summary.ts";

function measured(query: string, engine: EngineName, cpuUs: readonly number[]): RunResult[] {
  const rest = { eventsPerSecond: 1, compilerUs: 7, peakMb: engine === "samsa" ? 1 : 4, topicMb: 0, checkpointMb: 0 };
  return cpuUs.map((us, at) => ({
    query,
    engine,
    round: at + 1,
    status: "measured",
    figures: { ...rest, engineUs: us - 1, brokerUs: 1 },
  }));
}

test("the mean is geometric over the medians of the rounds, and leaves out a query that Flink refuses", () => {
  const runs: RunResult[] = [
    ...measured("q0", "samsa", [20, 90, 10]),
    ...measured("q0", "flink", [10, 10, 10]),
    ...measured("q1", "samsa", [2]),
    ...measured("q1", "flink", [16]),
    ...measured("q6", "samsa", [99]),
    { query: "q6", engine: "flink", round: 1, status: "unsupported", reason: "" },
  ];
  assert.deepEqual(
    compare(runs).map(({ meanRatio, worstQuery }) => [meanRatio.toFixed(2), worstQuery]),
    [["0.50", "q0"]],
  );
  assert.deepEqual(findFailures({ caption: "", runs, latencies: [] }), ["the worst CPU ratio is 2.00, above 1.5"]);
});

test("a wrong result of Samsa and a slow change fail the benchmark", () => {
  const runs: RunResult[] = [{ query: "q0", engine: "samsa", round: 1, status: "wrong", reason: "" }];
  const latencies = [{ eventsPerSecond: 1, changes: 1, p50Ms: 1, p99Ms: 1001 }];
  assert.deepEqual(findFailures({ caption: "", runs, latencies }), [
    "q0 on samsa: wrong",
    "the p99 in ms is 1001.00, above 1000",
  ]);
});
