/** Of several writers only the last one writes, also when an earlier one wakes up in the middle of its work. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { Deadline } from "../cluster/deadline.ts";
import { Kafka } from "../kafka.ts";

async function valuesIn(kafka: Kafka, count: number): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of kafka.consumer({ topics: "state", from: "earliest" })) {
    values.push(String(value));
    if (values.length === count) break;
  }
  return values;
}

test("a new FencedWriter fences earlier writers without writing transaction markers", async () => {
  await using node: RunningNode = await startNode({ topics: { state: 1 } });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const deadline = () => new Deadline(kafka.cluster.world.clock, 10_000);
  const writer = () => kafka.fencedWriter({ topic: "state", partition: 0, transactionalId: "state" });
  const append = (to: ReturnType<typeof writer>, value: string) => to.append([{ key: "a", value }], deadline());
  const [first, second] = [writer(), writer()];
  const refused = { code: "INVALID_PRODUCER_EPOCH" };
  await assert.rejects(append(first, "too early"), refused);
  await first.takeOver(deadline());
  assert.equal(await append(first, "1"), 1);
  await second.takeOver(deadline());
  assert.equal(await append(first, "2"), 2, "nothing of the second one is in the log yet");
  assert.equal(await append(second, "3"), 3);
  await assert.rejects(append(first, "late"), refused);
  assert.equal(await append(second, "4"), 4);
  await first.takeOver(deadline());
  assert.equal(await append(first, "5"), 5);
  await assert.rejects(append(second, "late"), refused);
  assert.deepEqual(await valuesIn(kafka, 5), ["1", "2", "3", "4", "5"]);
});
