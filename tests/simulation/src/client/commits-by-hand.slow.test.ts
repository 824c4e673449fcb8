/**
 * With `autoCommit: false` only the offsets that the application commits are stored. Time, rebalances and `close()`
 * commit nothing, so records that were collected but not written yet are delivered again.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { type ConsumedRecord, text } from "@samsa/client";
import { follow, numbers, OneNode, type TextConsumer } from "./one-node.ts";

const scene = new OneNode();
const { sleep, until } = scene;
const topic = "orders";
const count = 10;
const commitIntervalMs = 10;
const options = { topics: topic, from: "earliest", value: text, autoCommit: false, commitIntervalMs } as const;
const longMs = 10 * commitIntervalMs;

type TextRecord = ConsumedRecord<Buffer | null, string>;

before(async () => {
  await scene.start();
  await scene.play(() => scene.createTopic(topic, count));
});

after(() => scene.stop());

async function kept(group: string): Promise<(number | undefined)[]> {
  return (await scene.kafka.admin().groups.offsets(group)).map(({ offset }) => offset);
}

/** Reads all records of the topic. They count as processed, and the loop waits for more. */
async function collect(consumer: TextConsumer): Promise<{ records: TextRecord[]; over: Promise<void> }> {
  const records: TextRecord[] = [];
  const over = (async () => {
    for await (const record of consumer) records.push(record);
  })();
  await until("all records are read", () => records.length === count);
  return { records, over };
}

/** Reads what a new member of the group gets. */
async function readNext(group: string): Promise<string[]> {
  const consumer = scene.kafka.consumer({ ...options, group });
  const { read, over } = follow(consumer);
  await until("the last record is read", () => read.at(-1) === `${count - 1}`);
  await consumer.close();
  await over;
  return read;
}

describe("with manual commits, nothing is committed automatically", () => {
  const readers: Record<string, (consumer: TextConsumer, done: () => void) => Promise<void>> = {
    async loop(consumer, done) {
      for await (const _ of consumer) done();
    },
    async batches(consumer, done) {
      for await (const records of consumer.batches({ recordsMax: 3 })) for (const _ of records) done();
    },
    run: (consumer, done) => consumer.run(done),
  };
  const kinds = {
    classic: {},
    consumer: { protocol: "consumer" },
    "chosen partitions": { topics: null as never, partitions: [{ topic, partition: 0 }] },
  } as const;
  for (const [reader, read] of Object.entries(readers)) {
    for (const [kind, how] of Object.entries(kinds)) {
      test(`with manual commits, a consumer that reads with ${reader} commits nothing automatically (${kind})`, () =>
        scene.play(async () => {
          const group = `${reader} ${kind}`;
          const consumer = scene.kafka.consumer({ ...options, ...how, group });
          let done = 0;
          const over = read(consumer, () => done++);
          await until("all records are read", () => done === count);
          await sleep(longMs);
          assert.deepEqual(await kept(group), []);
          await consumer.close();
          await over;
          assert.deepEqual(await kept(group), []);
          assert.deepEqual(await readNext(group), numbers(0, count));
        }));
    }
  }
});

describe("a manual commit below the processed position is not raised", () => {
  const commits: Record<string, (consumer: TextConsumer, records: readonly TextRecord[]) => Promise<void>> = {
    "of a record": (consumer, records) => consumer.commit(records[3]),
    "of several records": (consumer, records) => consumer.commit(records.slice(0, 4)),
    "of records in any order": async (consumer, records) => {
      for (const index of [1, 3, 0, 2]) await consumer.commit(records[index]);
    },
    "of a record, then of none": async (consumer, records) => {
      await consumer.commit(records[3]);
      await consumer.commit([]);
    },
    "of an offset": (consumer) => consumer.commitOffsets([{ topic, partition: 0, offset: 4 }]),
    "of an offset below an earlier commit": async (consumer, records) => {
      await consumer.commit(records[7]);
      await consumer.commitOffsets([{ topic, partition: 0, offset: 2 }]);
      await consumer.commit(records[3]);
    },
    "in a transaction": async (consumer, records) => {
      const producer = scene.kafka.producer({ transactionalId: "by hand" });
      await producer.transaction((transaction) => transaction.commit(records[3] as TextRecord));
      await consumer.commit(records[1]);
    },
  };
  for (const [kind, commit] of Object.entries(commits)) {
    test(`a manual commit ${kind} is not advanced although the consumer has read further`, () =>
      scene.play(async () => {
        const consumer = scene.kafka.consumer({ ...options, group: kind });
        const { records, over } = await collect(consumer);
        await commit(consumer, records);
        await sleep(longMs);
        assert.deepEqual(await kept(kind), [4]);
        await consumer.close();
        await over;
        assert.deepEqual(await kept(kind), [4]);
        assert.deepEqual(await readNext(kind), numbers(4, count));
      }));
  }
});

test("`commit()` commits all processed records, and a late commit of an older record does not rewind", () =>
  scene.play(async () => {
    const group = "all";
    const consumer = scene.kafka.consumer({ ...options, group });
    const { records, over } = await collect(consumer);
    await consumer.commit();
    await consumer.commit(records[3]);
    assert.deepEqual(await kept(group), [count]);
    await consumer.close();
    await over;
  }));

test("a consumer starts at the offsets that it commits in its onAssigned callback", () =>
  scene.play(async () => {
    const group = "assigned";
    const first = scene.kafka.consumer({ ...options, group });
    const { records, over } = await collect(first);
    await first.close();
    await over;
    const second: TextConsumer = scene.kafka.consumer({
      ...options,
      group,
      onAssigned: () => second.commit(records[3]),
    });
    const { read, over: overToo } = follow(second);
    await until("the last record is read", () => read.at(-1) === `${count - 1}`);
    await second.close();
    await overToo;
    assert.deepEqual(read, numbers(4, count));
  }));

test("a manual commit in a batch commits only up to the record that the application names", () =>
  scene.play(async () => {
    const group = "a batch";
    const consumer = scene.kafka.consumer({ ...options, group });
    for await (const records of consumer.batches()) {
      assert.equal(records.length, count);
      for (const index of [4, 7]) {
        await consumer.commit(records[index]);
        assert.deepEqual(await kept(group), [index + 1]);
      }
      void consumer.close();
    }
    await consumer.close();
    assert.deepEqual(await kept(group), [8]);
  }));

test("in `run`, commits include every processed record and no record that is still being processed", () =>
  scene.play(async () => {
    const group = "side by side";
    const consumer = scene.kafka.consumer({ ...options, group });
    const first = Promise.withResolvers<void>();
    let committed = 0;
    const over = consumer.run(async (record) => {
      if (record.offset === 0) await first.promise;
      if (record.offset > 5) return;
      await consumer.commit(record);
      committed++;
    });
    await until("the others are committed", () => committed === 5);
    assert.deepEqual(await kept(group), [0]);
    first.resolve();
    await until("all are committed", () => committed === 6);
    assert.deepEqual(await kept(group), [6]);
    await consumer.close();
    await over;
    assert.deepEqual(await kept(group), [6]);
  }));

for (const protocol of ["classic", "consumer"] as const) {
  test(`after a rebalance the next member starts at the last manual commit (${protocol})`, () =>
    scene.play(async () => {
      const shared = `shared-${protocol}`;
      await scene.createTopic(shared, count, { partitions: 2 });
      const how = { ...options, topics: shared, group: shared, protocol };
      const first = scene.kafka.consumer(how);
      let done = 0;
      const over = (async () => {
        for await (const record of first) {
          if (record.offset === 3) await first.commit(record);
          done++;
        }
      })();
      await until("all records are read", () => done === 2 * count);
      const second = scene.kafka.consumer(how);
      const { read, over: overToo } = follow(second);
      await until("the second member reads its partition", () => read.at(-1) === `${count - 1}`);
      assert.deepEqual(read, numbers(4, count));
      await Promise.all([first.close(), second.close()]);
      await Promise.all([over, overToo]);
      assert.deepEqual(await kept(shared), [4, 4]);
    }));
}

test("buffered records can be written and committed in `onRevoked`", () =>
  scene.play(async () => {
    const group = "revoked";
    const collected: TextRecord[] = [];
    const consumer: TextConsumer = scene.kafka.consumer({
      ...options,
      group,
      onRevoked: () => consumer.commit(collected),
    });
    const over = (async () => {
      for await (const record of consumer) collected.push(record);
    })();
    await until("all records are read", () => collected.length === count);
    await consumer.close();
    await over;
    assert.deepEqual(await kept(group), [count]);
  }));
