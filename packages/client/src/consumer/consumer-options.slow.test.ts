/** Each option of a consumer keeps its promise with a real node. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import type { TopicPartition } from "../offsets/topic-partition.ts";
import { text } from "../values/value-type.ts";
import type { Consumer } from "./consumer.ts";
import { consumerOptionRules } from "./consumer-option-rules.ts";
import type { ConsumerOptions } from "./consumer-options.ts";

const quick = { from: "earliest", value: text, fetchWaitMsMax: 20, sessionTimeoutMs: 3000 } as const;

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({
    properties: {
      "group.initial.rebalance.delay.ms": "0",
      "group.min.session.timeout.ms": "100",
      "group.consumer.min.heartbeat.interval.ms": "100",
      "group.consumer.heartbeat.interval.ms": "100",
      "group.consumer.assignment.interval.ms": "0",
    },
  });
  kafka = new Kafka({ brokers: node.bootstrapServers });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

/** Creates a topic with `count` records, from "0" on, which go to its partitions in turn. */
async function createTopic(topic: string, count: number, partitions = 1): Promise<void> {
  await kafka.admin().topics.create([{ name: topic, partitions }]);
  const producer = kafka.producer();
  for (let index = 0; index < count; index++)
    producer.send(topic, { value: `${index}`, partition: index % partitions });
  await producer.flush();
}

async function committed(group: string): Promise<(number | undefined)[]> {
  return (await kafka.admin().groups.offsets(group)).map(({ offset }) => offset);
}

for (const protocol of ["classic", "consumer"] as const) {
  test(`rebalance callbacks are awaited before the first record and before the last commit (${protocol})`, async () => {
    const topic = `callbacks-${protocol}`;
    await createTopic(topic, 3);
    const events: string[] = [];
    const note = async (event: string) => {
      events.push(`${event} begins`);
      await setImmediate();
      events.push(`${event} ends`);
    };
    const consumer = kafka.consumer({
      ...quick,
      group: topic,
      topics: topic,
      protocol,
      commitIntervalMs: 0,
      async onAssigned([partition]) {
        await note("assigned");
        if (partition !== undefined) await consumer.seek({ ...partition, offset: 1 });
      },
      async onRevoked() {
        await note("revoked");
        assert.deepEqual(await committed(topic), []);
        await consumer.commit();
      },
    });
    for await (const { value } of consumer) {
      events.push(value);
      if (value === "2") void consumer.close();
    }
    await consumer.close();
    const expected = ["assigned begins", "assigned ends", "1", "2", "revoked begins", "revoked ends"];
    assert.deepEqual(events, expected);
    assert.deepEqual(await committed(topic), [3]);
  });
}

test("an error in a rebalance callback ends the consumer's loop", async () => {
  await createTopic("bad-callback", 1);
  const onAssigned = (): void => {
    throw new Error("not today");
  };
  const consumer = kafka.consumer({ ...quick, topics: "bad-callback", onAssigned });
  await assert.rejects(async () => {
    for await (const _ of consumer);
  }, /not today/);
});

test("manually assigned partitions resume from their group's committed offsets", async () => {
  const topic = "chosen";
  await createTopic(topic, 6, 2);
  const options = { ...quick, group: topic, partitions: [{ topic, partition: 1 }] };
  const read: string[] = [];
  for (let time = 0; time < 2; time++) {
    const consumer = kafka.consumer(options);
    for await (const { value } of consumer) {
      read.push(value);
      if (read.length % 2 === 0 || read.length === 3) void consumer.close();
    }
    await consumer.close();
  }
  assert.deepEqual(read, ["1", "3", "5"]);
  assert.deepEqual(await committed(topic), [3]);
});

describe("a handler that exceeds handlerTimeoutMs", () => {
  const hanging = new Promise<never>(() => {});

  test("a handler timeout in consumer.run skips the record or stops the consumer, as onBadRecord specifies", async () => {
    await createTopic("hanging-run", 3);
    const consumer = kafka.consumer({ ...quick, topics: "hanging-run", handlerTimeoutMs: 50, onBadRecord: "skip" });
    const handled: string[] = [];
    await consumer.run(async ({ value }) => {
      if (value === "1") await hanging;
      handled.push(value);
      if (value === "2") void consumer.close();
    });
    assert.deepEqual(handled, ["0", "2"]);
    const stopping = kafka.consumer({ ...quick, topics: "hanging-run", handlerTimeoutMs: 50 });
    await assert.rejects(
      stopping.run(() => hanging),
      { code: "TIMED_OUT", message: /offset 0 of hanging-run-0/ },
    );
  });

  for (const protocol of ["classic", "consumer"] as const) {
    test(`a consumer whose loop body exceeds handlerTimeoutMs leaves its group, and rejoins for the next record (${protocol})`, async () => {
      const topic = `hanging-loop-${protocol}`;
      await createTopic(topic, 2);
      const options = { ...quick, group: topic, topics: topic, protocol, handlerTimeoutMs: 100 };
      const lost: (readonly TopicPartition[])[] = [];
      const slow = kafka.consumer({ ...options, onLost: (partitions) => lost.push(partitions) });
      const read: string[] = [];
      for await (const { value } of slow) {
        read.push(`slow ${value}`);
        if (read.length > 1) break;
        const other = kafka.consumer(options);
        for await (const { value: again } of other) {
          read.push(`other ${again}`);
          void other.close();
        }
        await other.close();
      }
      assert.deepEqual(lost, [[{ topic, partition: 0 }]]);
      assert.deepEqual(read, ["slow 0", "other 0", "slow 1"]);
    });
  }
});

describe("the subscription can be changed while the consumer is running", () => {
  const kinds: Record<string, Partial<ConsumerOptions<Buffer, string>>> = {
    alone: {},
    classic: { group: "changing" },
    cooperative: { group: "changing-cooperative", assignors: ["cooperative-sticky"] },
    consumer: { group: "changing-consumer", protocol: "consumer" },
  };
  for (const [kind, how] of Object.entries(kinds)) {
    test(`a running consumer follows changes of its subscription (${kind})`, async () => {
      const [before, after, pattern] = ["before", "after", "by-pattern"].map((name) => `${name}-${kind}`);
      assert(before !== undefined && after !== undefined && pattern !== undefined);
      for (const topic of [before, after, pattern]) await createTopic(topic, 1);
      const consumer = kafka.consumer({ ...quick, ...how, topics: before });
      const read: string[] = [];
      for await (const { topic } of consumer) {
        read.push(topic);
        if (topic === before) consumer.subscribe([after]);
        if (topic === after) consumer.subscribe(new RegExp(`by-.*-${kind}`));
        if (topic === pattern) break;
      }
      assert.deepEqual(read, [before, after, pattern]);
      assert.deepEqual(consumer.assignment, [{ topic: pattern, partition: 0 }]);
    });
  }
});

test("paused partitions leave their share of the fetch buffer to the other partitions", async () => {
  const topic = "paused";
  await kafka.admin().topics.create([{ name: topic, partitions: 8 }]);
  const producer = kafka.producer();
  const value = Buffer.alloc(10_000);
  const each = 10;
  for (let index = 0; index < 8 * each; index++) producer.send(topic, { value, partition: index % 8 });
  await producer.flush();
  const room = { bufferBytes: 200_000, fetchPartitionBytesMax: 50_000 };
  const consumer = kafka.consumer({ topics: topic, from: "earliest", fetchWaitMsMax: 20, ...room });
  const read = new Map<number, number>();
  const last = 7;
  for await (const { partition } of consumer) {
    if (read.size === 0) consumer.pause(consumer.assignment.filter((other) => other.partition !== last));
    read.set(partition, (read.get(partition) ?? 0) + 1);
    if (read.get(last) === each && read.size < 8) consumer.resume();
    if ([...read.values()].reduce((sum, count) => sum + count) === 8 * each) break;
  }
  assert.deepEqual([...read.values()], Array(8).fill(each), "each record once");
});

test("`close()` awaited in a handler of `run` stops the consumer like `break` in a loop", async () => {
  const topic = "close-in-run";
  await createTopic(topic, 4);
  const consumer: Consumer<Buffer | null, string> = kafka.consumer({ ...quick, group: topic, topics: topic });
  const startedMs = performance.now();
  await consumer.run(async ({ value }) => {
    if (value === "2") await consumer.close();
  });
  assert(performance.now() - startedMs < 20_000, "it waited for itself");
  assert.deepEqual(await committed(topic), [2]);
});

describe("invalid consumer options are rejected by name", () => {
  for (const [options, expected] of [
    [{ topics: [undefined] }, /topics is a list; expected a topic name/],
    [{ topics: "a", group: "" }, /group is ""/],
    [{ topics: "a", from: "begin" }, /from is "begin"/],
    [{ topics: "a", sessionTimeoutMs: 1.5 }, /sessionTimeoutMs is 1.5; expected a whole number/],
    [{ partitions: [{ topic: "a" }] }, /partitions is a list/],
    [{ topics: "a", onBadRecord: "ignore" }, /onBadRecord is "ignore"/],
    [{ topics: "a", group: "b", autoCommit: "no" }, /autoCommit is "no"; expected true or false/],
    [{ topics: "a", autoCommit: false }, /autoCommit is false; expected no value without a `group`/],
    [{ topics: "a", partitions: [] }, /`topics` or `partitions`, not both/],
    [{}, /requires `topics` or `partitions`/],
  ] as const) {
    test(`the consumer options ${JSON.stringify(options)} are rejected with BAD_OPTION`, () => {
      assert.throws(() => kafka.consumer(options as never), { code: "BAD_OPTION", message: expected });
    });
  }
});

test("a consumer option set to null gets its default", async () => {
  await createTopic("nulls", 1);
  const options = { topics: "nulls", partitions: null, group: null, from: "earliest", onAssigned: null, key: null };
  for await (const { offset } of kafka.consumer(options as never)) {
    assert.equal(offset, 0);
    break;
  }
});

test("the manual documents every consumer option", () => {
  const manual = readFileSync(new URL("../../../../docs/reference/api/client.md", import.meta.url), "utf8");
  const options = manual.split("### ").find((section) => section.startsWith("ConsumerOptions")) ?? "";
  for (const name of Object.keys(consumerOptionRules)) assert(options.includes(`| \`${name}?:`), name);
});
