/**
 * On a node: totals that are emitted when their windows close are emitted once, even if the application restarts in
 * between.
 */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Kafka, text } from "@samsa/client";
import { startNode } from "samsa";
import { tumbling } from "../dsl/aggregations/windows.ts";
import { Builder } from "../dsl/builder.ts";
import type { Table } from "../dsl/table.ts";
import type { Windowed } from "../stores/window-store.ts";
import { run } from "./run.ts";

const texts = { key: text, value: text };

function build(): Builder {
  const builder = new Builder();
  const byKey = builder.stream("in", texts).groupByKey();
  const collect = (how: string, counts: Table<Windowed<string>, number>): void =>
    counts
      .toStream()
      .map((count, { key, startMs }) => [key, `${how}: ${count} from ${startMs}`], texts)
      .to("out");
  const windows = tumbling({ sizeMs: 10, graceMs: 5 });
  collect("emit", byKey.window(windows, { emit: "close" }).count());
  collect("suppress", byKey.window(windows).count().suppress({ untilWindowCloses: true }));
  return builder;
}

test("a window's final result is emitted once, even if the application restarts before the window closes", async () => {
  const stateDirectory = await mkdtemp(join(tmpdir(), "samsa-streams-"));
  const node = await startNode({
    properties: {
      "group.streams.initial.rebalance.delay.ms": "0",
      "group.streams.assignment.interval.ms": "0",
      "group.streams.heartbeat.interval.ms": "100",
      "group.streams.min.heartbeat.interval.ms": "100",
    },
  });
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  try {
    await kafka.admin().topics.create(["in", "out"].map((name) => ({ name, partitions: 1 })));
    await using consumer = kafka.consumer({ topics: "out", from: "earliest", ...texts });
    const emitted = consumer[Symbol.asyncIterator]();
    for (const [times, expected] of [
      [[1, 2, 3, 11, 24], ["3 from 0"]],
      // The window from 10 on was open when the application stopped. The one from 0 on had been emitted.
      [[4, 12, 30], ["2 from 10"]],
      [
        [31, 1000],
        ["1 from 20", "2 from 30"],
      ],
    ] as const) {
      const brokers = node.bootstrapServers;
      await using _application = await run(build(), { brokers, applicationId: "final", stateDirectory });
      const producer = kafka.producer();
      for (const timestamp of times) producer.send("in", { key: "a", value: "x", timestamp });
      await producer.close();
      const records: string[] = [];
      while (records.length < 2 * expected.length) {
        const next = await emitted.next();
        assert(next.done !== true);
        records.push(next.value.value);
      }
      const all = ["emit", "suppress"].flatMap((how) => expected.map((total) => `${how}: ${total}`));
      assert.deepEqual(records.sort(), all);
    }
  } finally {
    await kafka.close();
    await node.stop();
    await rm(stateDirectory, { recursive: true, force: true });
  }
});
