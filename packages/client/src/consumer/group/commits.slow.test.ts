/**
 * Automatic commits never overwrite newer offsets that were committed explicitly or in a transaction, and never include
 * records that are still being processed.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../../kafka.ts";

const topic = "orders";
const count = 100;
/** This is as short as possible, so that these commits come between everything else. */
const commitIntervalMs = 1;
const options = { topics: topic, from: "earliest", commitIntervalMs } as const;

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({ topics: { [topic]: 1, bills: 1 } });
  kafka = new Kafka({ brokers: node.bootstrapServers });
  const producer = kafka.producer();
  for (let index = 0; index < count; index++) producer.send(topic, { value: `${index}` });
  await producer.flush();
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

async function kept(group: string): Promise<number | undefined> {
  const [found] = await kafka.admin().groups.offsets(group);
  assert(found?.error === undefined, String(found?.error));
  return found?.offset;
}

/** The offsets of a transaction become visible only when its marker is written. */
async function untilKept(group: string, offset: number): Promise<void> {
  while ((await kept(group)) !== offset) await setImmediate();
}

test("commit(record) commits the offset after that record", async () => {
  const group = "by-hand";
  const consumer = kafka.consumer({ group, ...options });
  for await (const record of consumer) {
    await consumer.commit(record);
    assert.equal(await kept(group), record.offset + 1);
    if (record.offset === count - 1) break;
  }
  await consumer.close();
  assert.equal(await kept(group), count);
});

test("consumer.commitOffsets stores the given offsets for the consumer's group", async () => {
  const group = "by-offsets";
  const consumer = kafka.consumer({ group, ...options });
  const commit = (offset: number) => consumer.commitOffsets([{ topic, partition: 0, offset }]);
  for await (const record of consumer) {
    await commit(record.offset + 1);
    assert.equal(await kept(group), record.offset + 1);
    if (record.offset === 9) break;
  }
  for await (const records of consumer.batches({ recordsMax: 20 })) {
    assert.equal(records[0]?.offset, 10);
    await commit(15);
    await consumer.commit();
    assert.equal(await kept(group), 15);
    break;
  }
  await consumer.close();
  assert.equal(await kept(group), 15);
});

test("an automatic commit keeps the metadata of an offset that has not moved", async () => {
  const group = "with-metadata";
  const consumer = kafka.consumer({ group, ...options });
  const stored = async () => (await kafka.admin().groups.offsets(group)).map((each) => !each.error && each.metadata);
  for await (const { offset } of consumer) {
    await consumer.commitOffsets([{ topic, partition: 0, offset, metadata: `at ${offset}` }]);
    for (let read = 0; read < 20; read++) assert.deepEqual(await stored(), [`at ${offset}`]);
    if (offset === 3) break;
  }
  await consumer.close();
});

test("a consumer's offsets can be committed in a transaction", { timeout: 60_000 }, async () => {
  const group = "in-a-transaction";
  const producer = kafka.producer({ transactionalId: group });
  const consumer = kafka.consumer({ group, ...options });
  for await (const record of consumer) {
    await producer.transaction(async (transaction) => {
      const committing = transaction.commit(record);
      // The transaction waits for the commit and the record by itself, so it works with and without `await`.
      if (record.offset % 2 === 0) await committing;
      transaction.send("bills", { value: record.value });
    });
    await untilKept(group, record.offset + 1);
    if (record.offset === count - 1) break;
  }
  await consumer.close();
  assert.equal(await kept(group), count);
});

test("an aborted transaction commits no consumer offset, and the consumed record is delivered again", async () => {
  const group = "aborted";
  const producer = kafka.producer({ transactionalId: group });
  const consumer = kafka.consumer({ group, ...options });
  const read = async (failure?: Error) => {
    for await (const record of consumer) {
      await producer.transaction(async (transaction) => {
        await transaction.commit(record);
        if (failure !== undefined) throw failure;
      });
      return record.offset;
    }
  };
  await assert.rejects(read(new Error("no")), /^Error: no$/);
  assert.equal((await kept(group)) ?? 0, 0);
  assert.equal(await read(), 0);
  await consumer.close();
  assert.equal(await kept(group), 1);
});

test("committing the last record of a batch commits the whole batch", async () => {
  const group = "a-batch";
  const consumer = kafka.consumer({ group, ...options });
  for await (const records of consumer.batches({ recordsMax: 10 })) {
    await consumer.commit(records[4]);
    assert.equal(await kept(group), 5);
    await consumer.commit(records.at(-1));
    assert.equal(await kept(group), 10);
    break;
  }
  await consumer.close();
  assert.equal(await kept(group), 10);
});

test("a commit in `run` does not include records that other handlers are still processing", async () => {
  const group = "side-by-side";
  const consumer = kafka.consumer({ group, ...options, commitIntervalMs: 0 });
  const first = Promise.withResolvers<void>();
  await consumer.run(async (record) => {
    if (record.offset === 0) await first.promise;
    if (record.offset !== 2) return;
    await consumer.commit(record);
    assert.equal((await kept(group)) ?? 0, 0);
    void consumer.close();
    first.resolve();
  });
  await consumer.close();
  assert(((await kept(group)) ?? 0) > 2);
});
