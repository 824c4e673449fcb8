/** Which batches may leave for a partition while older ones are still on their way. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { PartitionQueue } from "./partition-queue.ts";
import { ProducerBatch } from "./producer-batch.ts";

function queueOf(count: number): PartitionQueue {
  const queue = new PartitionQueue("t", 0);
  for (let index = 0; index < count; index++)
    queue.waiting.push(new ProducerBatch({ topic: "t", partition: 0, createdMs: 0, initialBytes: 64 }));
  return queue;
}

function take(queue: PartitionQueue): ProducerBatch {
  assert(queue.isDue(0, 0));
  const batch = queue.take();
  assert(batch !== undefined);
  return batch;
}

test("the producer sends at most four batches of a partition after its oldest unacknowledged batch", () => {
  const queue = queueOf(10);
  const first = take(queue);
  for (let index = 1; index < 5; index++) queue.arrived(take(queue));
  assert.equal(queue.isDue(0, 0), false, "the sixth would make the broker forget the first");
  queue.again(first);
  assert.equal(take(queue), first);
  assert.equal(queue.isDue(0, 0), false, "its second try may get no answer either");
  queue.arrived(first);
  for (let index = 0; index < 5; index++) take(queue);
  assert.equal(queue.isDue(0, 0), false, "five are under way");
});
