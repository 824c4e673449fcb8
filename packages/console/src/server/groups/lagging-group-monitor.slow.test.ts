/** The overview's groups while the end of a partition is unknown, and after their unread records were deleted. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KafkaError } from "@samsa/client";
import { readGroups } from "../data-flow/read-groups.ts";
import { startConsoleTestNode } from "../testing/console-node.ts";
import { TopicGroupOffsets } from "../topic-log/topic-group-offsets.ts";
import { LaggingGroupMonitor } from "./lagging-group-monitor.ts";

test("a partition that returns after an outage does not make a stopped group look as if it were reading", async (t) => {
  await using running = await startConsoleTestNode({ topics: { orders: 2 } });
  const { kafka, admin, clock } = running.context;
  const producer = kafka.producer();
  for (let index = 0; index < 20; index++) producer.send("orders", { value: `${index}`, partition: index % 2 });
  await producer.flush();
  const offsets = [0, 1].map((partition) => ({ topic: "orders", partition, offset: 4 }));
  await admin.groups.alterOffsets("billing", offsets);
  let nowMs = 0;
  const laterClock = Object.create(clock, { monotonicMs: { value: () => nowMs } });
  const monitor = new LaggingGroupMonitor({ ...running.context, clock: laterClock });
  const look = () => {
    nowMs += 5000;
    return monitor.look();
  };

  const error = new KafkaError("LEADER_NOT_AVAILABLE", "orders-1 has no leader");
  const duringOutage = (await admin.groups.offsetsOf(["billing"])).map((group) => ({
    ...group,
    offsets: group.offsets?.map((each) =>
      each.partition === 0 ? each : { ...each, endOffset: null, lag: null, error },
    ),
  }));
  const outage = t.mock.method(admin.groups, "offsetsOf", async () => duringOutage);
  await look();
  const { late: partial, missing } = await look();
  outage.mock.restore();
  await look();
  const { late: whole } = await look();

  assert.deepEqual(
    [...partial, ...whole].map(({ lag, hasMembers }) => ({ lag, hasMembers })),
    [
      { lag: 6, hasMembers: false },
      { lag: 12, hasMembers: false },
    ],
  );
  assert.deepEqual([partial[0]?.trouble, whole[0]?.trouble, missing], [error.message, null, [error.message]]);
});

test("the overview, the data flow and a topic's page count only the unread records that still exist", async () => {
  await using running = await startConsoleTestNode({ topics: { orders: 1 } });
  const { context } = running;
  const { kafka, admin } = context;
  const log = { topic: "orders", partition: 0 };
  const producer = kafka.producer();
  await Promise.all(Array.from({ length: 50 }, () => producer.send("orders", { value: "paid" })));
  await admin.groups.alterOffsets("billing", [{ ...log, offset: 4 }]);
  for (const start of [30, 50]) {
    const lag = 50 - start;
    await admin.records.delete([{ ...log, offset: start }]);
    const { late } = await new LaggingGroupMonitor(context).look();
    assert.deepEqual(
      late.map((group) => group.lag),
      lag === 0 ? [] : [lag],
    );
    const [group] = await readGroups(context, assert.fail);
    assert.deepEqual(group?.topics.get("orders"), { position: 4, lag });
    const offsets = new TopicGroupOffsets(context, "orders");
    await offsets.step([0]);
    assert.equal(
      offsets.groupsAt([{ partition: 0, leader: 1, start, end: 50, highWatermark: 50 }]).groups[0]?.lag,
      lag,
    );
  }
});
