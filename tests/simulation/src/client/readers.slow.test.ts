/**
 * Consumers of one node, in virtual time: after errors, deletions, leader changes and delays they continue at the right
 * offset, and none gets stuck.
 */

import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { type ConsumerOptions, nullable, text } from "@samsa/client";
import { seedsOf } from "@samsa/env/seeds";
import { errorCode } from "@samsa/protocol";
import { follow, numbers, OneNode, type TextConsumer } from "./one-node.ts";

const scene = new OneNode();
const { node, sleep, until } = scene;

const seeds = seedsOf(2);

before(() => scene.start());
after(() => scene.stop());

test("OffsetFetch is retried after a stale member epoch", () =>
  scene.play(async () => {
    await scene.createTopic("epochs", 3);
    await scene.kafka.admin().groups.alterOffsets("epochs", [{ topic: "epochs", partition: 0, offset: 1 }]);
    const refused = scene.connect();
    const send = refused.cluster.send.bind(refused.cluster);
    let refusals = 3;
    refused.cluster.send = async (...args) => {
      const response = await send(...args);
      if (args[1].request.name !== "OffsetFetchRequest" || refusals === 0) return response;
      refusals--;
      const { groups } = response as { groups: { errorCode: number; topics: unknown[] }[] };
      for (const group of groups) Object.assign(group, { errorCode: errorCode.STALE_MEMBER_EPOCH, topics: [] });
      return response;
    };
    const { read, over } = follow(
      refused.consumer({ group: "epochs", protocol: "consumer", topics: "epochs", value: text }),
    );
    await until("it reads from the committed offset on", () => read.length === 2);
    assert.deepEqual([read, refusals], [["1", "2"], 0]);
    await refused.close();
    await over;
  }));

test("a consumer processes its buffered records and resumes at the log start after retention has deleted its position", () =>
  scene.play(async () => {
    await scene.createTopic("kept", 3, { partitions: 2 });
    const consumer = scene.kafka.consumer({ group: "kept", topics: "kept", from: "earliest", value: text });
    const read: string[][] = [[], []];
    const over = (async () => {
      for await (const { partition, value } of consumer) {
        read[partition]?.push(value);
        if (partition > 0 || value !== "0") continue;
        consumer.pause([{ topic: "kept", partition: 0 }]);
        await scene.write("kept", 3, 9, 2);
        await scene.kafka.admin().records.delete([{ topic: "kept", partition: 0, offset: 7 }]);
        consumer.resume();
      }
    })();
    await until("both are read", () => read.every((values) => values.at(-1) === "8"));
    assert.deepEqual(read, [["0", "1", "2", "7", "8"], numbers(0, 9)]);
    await consumer.close();
    await over;
  }));

describe("a recreated topic is read from its first record", () => {
  const kinds: Record<string, Partial<ConsumerOptions<Buffer, string>> & { readonly isPaused?: boolean }> = {
    alone: {},
    "paused meanwhile": { isPaused: true },
    "in a group": { group: "again" },
    "in a consumer group": { group: "again-consumer", protocol: "consumer" },
  };
  for (const [kind, { isPaused = false, ...options }] of Object.entries(kinds)) {
    for (const records of [2, 9]) {
      test(`a consumer (${kind}) reads from the first record after a topic of 5 records is recreated with ${records} records`, () =>
        scene.play(async () => {
          const topic = `again-${records}-${kind.replaceAll(" ", "-")}`;
          await scene.createTopic(topic, 0);
          const consumer = scene.kafka.consumer({ ...options, topics: topic, value: text });
          const { read, over } = follow(consumer as unknown as TextConsumer);
          await until("it has begun", () => consumer.lag()[0]?.records === 0);
          await scene.write(topic, 0, 5);
          await until("the old one is read", () => read.length === 5);
          if (isPaused) consumer.pause();
          // Waits until the current fetch is complete.
          await sleep(isPaused ? 1000 : 0);
          await scene.kafka.admin().topics.delete([topic]);
          await scene.createTopic(topic, records);
          consumer.resume();
          await until("the new one is read", () => read.length >= 5 + records).catch(() => {});
          assert.deepEqual(read.slice(5), numbers(0, records));
          await consumer.close();
          await over;
        }));
    }
  }
});

test("a record of a deleted topic is not committed for a new topic with the same name", () =>
  scene.play(async () => {
    const topic = "renewed";
    await scene.createTopic(topic, 2);
    const producer = scene.kafka.producer({ transactionalId: topic });
    const consumer = scene.kafka.consumer({ group: topic, topics: topic, from: "earliest" });
    for await (const record of consumer) {
      if (record.offset === 0) continue;
      await scene.kafka.admin().topics.delete([topic]);
      await scene.createTopic(topic, 5);
      await scene.kafka.admin().topics.list();
      await consumer.commit(record);
      await producer.transaction((transaction) => transaction.commit(record));
      break;
    }
    assert.deepEqual(await scene.kafka.admin().groups.offsets(topic), []);
    await consumer.close();
  }));

test("a seek stays in effect when the partition is paused and resumed afterwards", () =>
  scene.play(async () => {
    await scene.createTopic("sought", 6);
    const target = { topic: "sought", partition: 0 };
    const consumer = scene.kafka.consumer({ topics: "sought", from: "earliest", value: text });
    const read: string[] = [];
    for await (const { value } of consumer) {
      read.push(value);
      if (read.length === 4) break;
      if (read.length !== 2) continue;
      await consumer.seek({ ...target, offset: 4 });
      consumer.pause([target]);
      void sleep(2000).then(() => consumer.resume([target]));
    }
    assert.deepEqual(read, ["0", "1", "4", "5"]);
    await consumer.close();
  }));

for (const protocol of ["classic", "consumer"] as const) {
  test(`members that commit each record read every record once while they join and leave (${protocol})`, () =>
    scene.play(async () => {
      const topic = `coming-${protocol}`;
      await scene.createTopic(topic, 0, { partitions: 2 });
      const read: string[] = [];
      const options = {
        group: topic,
        protocol,
        sessionTimeoutMs: 1000,
        topics: topic,
        from: "earliest",
        value: text,
      } as const;
      const consumers = [scene.kafka.consumer(options), scene.kafka.consumer(options)];
      let isOver = false;
      /** Stops after some records, and starts again. */
      const work = async (consumer: TextConsumer, each: number): Promise<void> => {
        while (!isOver) {
          let count = 0;
          for await (const record of consumer) {
            await sleep(3);
            await consumer.commit(record);
            read.push(`${record.partition} ${record.value}`);
            if (++count === each) break;
          }
          await sleep(30);
        }
      };
      const working = [work(consumers[0] as TextConsumer, 7)];
      const writing = scene.write(topic, 0, 30, 2);
      await until("the first one reads", () => read.length > 10);
      working.push(work(consumers[1] as TextConsumer, 11));
      await until("each has a partition", () => consumers.every(({ assignment }) => assignment.length === 1));
      await writing;
      await scene.write(topic, 30, 60, 2);
      await until("all is read", () => new Set(read).size === 120);
      isOver = true;
      await Promise.all(consumers.map((consumer) => consumer.close()));
      await Promise.all(working);
      assert.equal(read.length, 120);
    }));
}

test("a consumer that starts before its brokers reads as soon as they are up", () =>
  scene.play(async () => {
    await scene.createTopic("early", 2);
    await node.stop();
    node.kill();
    const early = scene.connect();
    const { read, over } = follow(early.consumer({ group: "early", topics: "early", from: "earliest", value: text }));
    await sleep(20_000);
    await node.start();
    await until("it reads", () => read.length === 2, 5000);
    await early.close();
    await over;
  }));

test("records and batches removed by compaction do not stall a consumer, and its lag reaches 0", () =>
  scene.play(async () => {
    const configs = {
      "cleanup.policy": "compact",
      "segment.ms": "1000",
      "min.cleanable.dirty.ratio": "0.0",
      "delete.retention.ms": "0",
    };
    await scene.createTopic("compacted", 0, { configs });
    const producer = scene.kafka.producer();
    /** Writes the records as one batch. */
    const write = async (...records: [key: string, value: string | null][]): Promise<void> => {
      await producer.send(
        "compacted",
        records.map(([key, value]) => ({ key, value })),
      );
      await sleep(1500);
    };
    await write(["a", "first"], ["b", "in vain"]);
    await write(["c", "in vain"], ["d", "in vain"]);
    await write(["b", null], ["c", null], ["d", null]);
    await write(["e", "fifth"]);
    const options = {
      topics: "compacted",
      from: "earliest",
      value: nullable(text),
      fetchPartitionBytesMax: 1,
    } as const;
    const left = async () => {
      const values: (string | null)[] = [];
      for await (const { value } of scene.kafka.consumer(options)) {
        values.push(value);
        if (value === "fifth") break;
      }
      return values;
    };
    // The active segment is not compacted; the next record closes it.
    for (let tries = 0; (await left()).length > 2; tries++) {
      assert(tries < 20, `${await left()}`);
      await write(["f", "later"]);
    }
    const consumer = scene.kafka.consumer({ ...options, group: "compacted" });
    const read: (string | null)[] = [];
    const over = (async () => {
      for await (const { value } of consumer) read.push(value);
    })();
    await until("the lag is 0", () => consumer.lag()[0]?.records === 0);
    await consumer.close();
    await over;
    assert.deepEqual(read.slice(0, 2), ["first", "fifth"]);
    assert.equal((await scene.kafka.admin().groups.offsets("compacted"))[0]?.lag, 0);
  }));

test("a share consumer sends its acknowledgements promptly, also when no more records arrive", () =>
  scene.play(async () => {
    await scene.createTopic("shared", 0);
    const set = { "share.auto.offset.reset": "earliest" };
    await scene.kafka.admin().configs.alter([{ type: "group", name: "shared", set }]);
    const consumer = scene.kafka.shareConsumer({ group: "shared", topics: "shared", value: text });
    let done = 0;
    const over = consumer.run(async () => {
      await sleep(20);
      done++;
    });
    for (let count = 1; count <= 5; count++) {
      await scene.write("shared", count, count + 1);
      await until("the record is done", () => done === count);
      await sleep(count);
      const startedMs = scene.simulation.nowMs;
      await consumer.flush();
      const tookMs = scene.simulation.nowMs - startedMs;
      assert(tookMs < 150, `flush took ${tookMs} ms`);
    }
    await consumer.close();
    await over;
  }));

for (const seed of seeds) {
  test(`seed ${seed}: small buffers, pauses, seeks and dropped connections never stall a consumer`, () =>
    scene.play(async () => {
      const topic = `silent-${seed}`;
      await scene.createTopic(topic, 0, { partitions: 3 });
      const { random } = scene.simulation.world("client");
      const consumer = scene.kafka.consumer({
        topics: topic,
        from: "earliest",
        value: text,
        bufferBytes: 1000 + random.integer(6000),
        fetchPartitionBytesMax: 300 + random.integer(3000),
        fetchBytesMin: random.integer(2) * random.integer(2000),
        fetchWaitMsMax: 10 + random.integer(500),
      });
      const read = new Set<string>();
      const over = (async () => {
        for await (const { partition, offset, value } of consumer) {
          read.add(value.trimEnd());
          const target = { topic, partition };
          if (random.integer(3) === 0) await sleep(random.integer(40));
          if (random.integer(15) === 0) {
            consumer.pause([target]);
            void sleep(random.integer(300)).then(() => consumer.resume([target]));
          }
          if (random.integer(40) === 0) await consumer.seek({ ...target, offset: Math.max(0, offset - 3) });
        }
      })();
      const producer = scene.kafka.producer({ value: text });
      for (let number = 0; number < 80; number++) {
        const value = `${number}`.padEnd(random.integer(10) === 0 ? 5000 : random.integer(600));
        await producer.send(topic, { value, partition: random.integer(3) });
        if (random.integer(4) === 0) await sleep(random.integer(100));
        if (random.integer(30) > 0) continue;
        scene.simulation.network.partition("client", "node");
        await sleep(random.integer(2) * 20_000);
        scene.simulation.network.healAll();
      }
      await until("all is read", () => read.size === 80, 60_000);
      await until("the lag is 0", () => consumer.lag().every(({ records }) => records === 0));
      await consumer.close();
      await over;
    }));
}
