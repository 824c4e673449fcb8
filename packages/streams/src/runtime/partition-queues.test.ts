/** The order in which a task processes the records of several partitions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { TaskInputQueues } from "./partition-queues.ts";

test("partition queues return the record with the lowest timestamp next, and keep each partition's order", () => {
  const queues = new TaskInputQueues();
  const add = (topic: string, timestamp: number) =>
    queues.add({ topic, partition: 0, offset: 0, timestamp, key: null, value: null, headers: [] });
  const take = () => {
    const record = queues.take();
    return record && `${record.topic}${record.timestamp}`;
  };
  add("a", 5);
  add("a", 1);
  add("b", 3);
  assert.deepEqual([take(), take()], ["b3", "a5"]);
  add("b", 2);
  assert.deepEqual([take(), take(), take()], ["a1", "b2", undefined]);
});

test("a partition queue that never becomes empty returns its records in order", () => {
  const queues = new TaskInputQueues();
  let added = 0;
  const add = () =>
    queues.add({ topic: "a", partition: 0, offset: 0, timestamp: added++, key: null, value: null, headers: [] });
  add();
  for (let taken = 0; taken < 5000; taken++) {
    add();
    assert.equal(queues.take()?.timestamp, taken);
  }
});
