/** The new offsets of a group for each kind of reset. A dry run returns exactly what is then committed. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../../kafka.ts";
import type { OffsetResetTarget } from "./offset-plan.ts";

const hourMs = 3_600_000;
let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({ topics: { bills: 2 } });
  kafka = new Kafka({ brokers: node.bootstrapServers });
  const producer = kafka.producer();
  const startMs = Date.now() - 10 * hourMs;
  for (let index = 0; index < 10; index++)
    producer.send("bills", { value: `${index}`, partition: 0, timestamp: startMs + index * hourMs });
  await producer.flush();
  await kafka.admin().records.delete([{ topic: "bills", partition: 0, offset: 2 }]);
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

test("an offset reset plan has the old and new offsets, clamped to the log, and applying the plan commits the new offsets", async () => {
  const { groups } = kafka.admin();
  const partition = { topic: "bills", partition: 0 };
  const goals: [OffsetResetTarget, number, number][] = [
    [{ to: "earliest" }, 2, 2],
    [{ to: "latest" }, 10, 10],
    [{ to: "current" }, 5, 5],
    [{ offset: 7 }, 7, 7],
    [{ offset: 0 }, 0, 2],
    [{ shiftBy: -2 }, 3, 3],
    [{ shiftBy: 100 }, 105, 10],
    [{ time: Date.now() - 3.5 * hourMs }, 7, 7],
    [{ time: Date.now() + hourMs }, 10, 10],
    [{ offsets: [{ ...partition, offset: 4 }] }, 4, 4],
  ];
  for (const [goal, requested, offset] of goals) {
    await groups.alterOffsets("billing", [{ ...partition, offset: 5 }]);
    const planned = await groups.planOffsets("billing", goal);
    await groups.alterOffsets(
      "billing",
      planned.filter((each) => each.error === undefined),
    );
    assert.deepEqual(planned, [
      {
        ...partition,
        current: 5,
        requestedOffset: requested,
        offset,
        startOffset: 2,
        endOffset: 10,
      },
    ]);
    assert.equal((await groups.offsets("billing"))[0]?.offset, offset, JSON.stringify(goal));
  }
});

test("an offset reset by shiftBy is refused for a partition without a committed offset", async () => {
  const { groups } = kafka.admin();
  const partitions = [
    { topic: "bills", partition: 1 },
    { topic: "bills", partition: 9 },
  ];
  const [unread, gone] = await groups.planOffsets("new", { to: "current" }, { partitions });
  assert.deepEqual([unread?.current, unread?.offset], [null, 0]);
  assert.equal(gone?.error?.message, "topic bills has no partition 9");
  await assert.rejects(groups.planOffsets("new", { shiftBy: 1 }, { partitions: partitions.slice(0, 1) }), {
    message: "The group has no committed offset for bills-1, so it cannot be shifted.",
  });
});
