/** Each kind of consumer reads a backlog with synchronous handlers, for longer than its session and its locks. */
import assert from "node:assert/strict";
import { on } from "node:events";
import { after, before, describe, test } from "node:test";
import { Worker } from "node:worker_threads";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import type { BusyReport, BusyTask } from "./testdata/busy-consumer.ts";

/** Both the sessions and the locks last so long. */
const timeoutMs = 6000;
const short = { records: 450, handlerMs: 20 };
/** Each takes nearly half of a lock's duration. */
const long = { records: 5, handlerMs: 2400 };
const tasks: readonly Pick<BusyTask, "kind" | "records" | "handlerMs">[] = [
  { kind: "for await", ...short },
  { kind: "batches", ...short },
  { kind: "run", ...long },
  { kind: "two consumers whose handlers await first", ...short },
  { kind: "a share consumer's for await", ...short },
  { kind: "a share consumer's run", ...long },
  { kind: "a queue", ...long },
  { kind: "a table's evolve", ...short },
  { kind: "a table's changes", ...short },
];

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({
    properties: {
      "log.retention.ms": "-1",
      "group.consumer.min.session.timeout.ms": `${timeoutMs}`,
      "group.consumer.session.timeout.ms": `${timeoutMs}`,
      "group.consumer.min.heartbeat.interval.ms": "500",
      "group.consumer.heartbeat.interval.ms": "500",
      "group.share.min.session.timeout.ms": `${timeoutMs}`,
      "group.share.session.timeout.ms": `${timeoutMs}`,
      "group.share.min.heartbeat.interval.ms": "500",
      "group.share.heartbeat.interval.ms": "500",
      "group.share.min.record.lock.duration.ms": `${timeoutMs}`,
      "group.share.record.lock.duration.ms": `${timeoutMs}`,
    },
  });
  kafka = new Kafka({ brokers: node.bootstrapServers });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

async function write(kind: BusyTask["kind"], name: string, values: readonly string[]): Promise<void> {
  if (kind === "a queue") await Promise.all(values.map((value) => kafka.queue(name).add(value)));
  else
    await kafka.producer().send(
      name,
      values.map((value) => ({ key: value, value })),
    );
}

describe("synchronous handlers", { concurrency: true }, () => {
  for (const [index, task] of tasks.entries())
    test(`${task.kind}: each record is handled once, and timers wait for one handler at most`, async (context) => {
      const { kind, records } = task;
      const name = `busy-${index}`;
      const values = Array.from({ length: records }, (_, number) => `record ${number}`);
      const admin = kafka.admin();
      if (kind !== "a queue") await admin.topics.create([{ name, partitions: 2 }]);
      if (kind !== "a table's changes") await write(kind, name, values);
      const workerData: BusyTask = { ...task, name, brokers: node.bootstrapServers, sessionTimeoutMs: timeoutMs };
      const worker = new Worker(new URL("./testdata/busy-consumer.ts", import.meta.url), { workerData });
      context.after(() => worker.terminate());
      for await (const [message] of on(worker, "message")) {
        if (message === "listening") {
          await write(kind, name, values);
          continue;
        }
        const { handled, handlersInRowMax, warnings }: BusyReport = message;
        assert.deepEqual({ handlersInRowMax, warnings }, { handlersInRowMax: 1, warnings: [] });
        assert.deepEqual(handled.toSorted(), values.toSorted());
        break;
      }
      if (kind.includes("table")) return;
      const isShared = kind.includes("share") || kind === "a queue";
      if (isShared) {
        const offsets = await admin.shareGroups.offsets(name);
        assert.deepEqual(
          offsets.filter((each) => each.error !== undefined || each.lag !== 0),
          [],
        );
      } else await admin.groups.caughtUp(name, { timeoutMs });
    });
});
