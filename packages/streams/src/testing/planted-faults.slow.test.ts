/**
 * Checks that the recorded topologies detect faults: with a fault in one kind of step, the results must differ from
 * those of Kafka Streams.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isDeepStrictEqual } from "node:util";
import type { Builder } from "../dsl/builder.ts";
import type { OperatorFactory } from "../operators/operator.ts";
import type { RowChange } from "../records/stream-record.ts";
import {
  buildRecordedTopology,
  type RecordedDslCall,
  type RecordedTopology,
  runRecordedTopology,
  type WindowDefinition,
  withoutOptionalResponses,
} from "./recorded-graph.ts";

const file = join(import.meta.dirname, "../testdata/random-graphs.jsonl");
/** The first line states how the file was made. */
const recorded = readFileSync(file, "utf8").trim().split("\n").slice(1);

type Plant = (builder: Builder, graph: readonly RecordedDslCall[]) => void;

/** Puts the steps of the same graph with other windows into this one. */
function withWindows(change: (windows: WindowDefinition) => WindowDefinition): Plant {
  return (builder, graph) => {
    const other = new (builder.constructor as typeof Builder)();
    buildRecordedTopology(
      other,
      graph.map((call) => (call.op === "window" ? { ...call, windows: change(call.windows) } : call)),
    );
    for (const [name, operator] of other.topology.operators) operatorsOf(builder).set(name, operator);
  };
}

const operatorsOf = ({ topology }: Builder): Map<string, OperatorFactory> =>
  topology.operators as Map<string, OperatorFactory>;

const faults: Record<string, Plant> = {
  "grace is ignored": withWindows((windows) => ({ ...windows, graceMs: 0 })),
  "windows end too late": withWindows((windows) =>
    "sizeMs" in windows ? { ...windows, sizeMs: windows.sizeMs + 1 } : windows,
  ),
  "old values are not subtracted"(builder) {
    const operators = operatorsOf(builder);
    for (const [name, create] of operators) {
      if (!/^KTABLE-(AGGREGATE|REDUCE)-/.test(name)) continue;
      operators.set(name, (context) => {
        const operator = create(context);
        return {
          process: (record) => operator.process({ ...record, value: { ...(record.value as RowChange), old: null } }),
        };
      });
    }
  },
};

function isNoticed(plant: Plant): boolean {
  return recorded.some((line) => {
    const { graph, input, topics } = JSON.parse(line) as RecordedTopology;
    const ours = runRecordedTopology(input, (builder) => {
      buildRecordedTopology(builder, graph);
      plant(builder, graph);
    });
    return !isDeepStrictEqual(withoutOptionalResponses(ours.topics, topics), topics);
  });
}

for (const [fault, plant] of Object.entries(faults))
  test(`the comparison with Kafka Streams fails when ${fault}`, () => assert(isNoticed(plant)));

test("the comparison with Kafka Streams passes when steps are replaced by identical ones", () => {
  assert(!isNoticed(withWindows((windows) => windows)));
});

test("the comparison with Kafka Streams allows neither a missing response nor a subscription that requests fewer", () => {
  const hash = "ab".repeat(16);
  const recordsOf = (instruction: string, ...responses: string[]): RecordedTopology["topics"] => ({
    "subscription-registration-topic": [["61", `01${instruction}${hash}`, 0]],
    "subscription-response-topic": responses.map((response) => ["62", response, 0]),
  });
  const [less, more] = [recordsOf("03"), recordsOf("02", `00${hash}`)];
  assert.deepEqual(withoutOptionalResponses(more, less), less);
  assert.deepEqual(withoutOptionalResponses(more, more), more);
  assert.deepEqual(withoutOptionalResponses(less, more), less);
});
