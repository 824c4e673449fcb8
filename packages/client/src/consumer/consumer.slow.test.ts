/**
 * A consumer with a real node: its partitions take turns, a member with a slow handler stays in the group, and a topic
 * may be created later.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import { text } from "../values/value-type.ts";
import type { Consumer } from "./consumer.ts";

let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({
    topics: { turns: 3, slow: 2, "slow-cooperative": 2 },
    properties: {
      "auto.create.topics.enable": "false",
      "group.initial.rebalance.delay.ms": "0",
      "group.min.session.timeout.ms": "100",
    },
  });
  kafka = new Kafka({ brokers: node.bootstrapServers });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

/** Resolves when the condition holds. It is checked again after each event that `changed` announces. */
function condition() {
  const waiting: { readonly holds: () => boolean; readonly resolve: () => void }[] = [];
  return {
    changed() {
      for (const { holds, resolve } of waiting) if (holds()) resolve();
    },
    until: (holds: () => boolean) =>
      new Promise<void>((resolve) => {
        if (holds()) resolve();
        else waiting.push({ holds, resolve });
      }),
  };
}

test("a partition with a long backlog does not starve a consumer's other partitions", async () => {
  const producer = kafka.producer();
  const value = "x".repeat(1000);
  for (let index = 0; index < 9000; index++) producer.send("turns", { value, partition: index % 3 });
  await producer.flush();
  const consumer = kafka.consumer({
    topics: "turns",
    from: "earliest",
    fetchPartitionBytesMax: 100_000,
    bufferBytes: 400_000,
  });
  const read = [0, 0, 0];
  for await (const { partition } of consumer) {
    read[partition] = (read[partition] ?? 0) + 1;
    await setImmediate();
    if (Math.max(...read) === 1500) break;
  }
  assert(Math.min(...read) >= 500, `read of each partition: ${read}`);
  await consumer.close();
});

for (const [topic, assignor] of [
  ["slow", "range"],
  ["slow-cooperative", "cooperative-sticky"],
] as const) {
  test(`a group member whose handler outlasts the session timeout stays in the group while other members join (${assignor})`, async () => {
    const sessionTimeoutMs = 1500;
    const options = { group: topic, topics: topic, from: "earliest", value: text, sessionTimeoutMs } as const;
    const { changed, until } = condition();
    const first = kafka.consumer({ ...options, assignors: [assignor], onAssigned: changed });
    const producer = kafka.producer();
    for (let index = 0; index < 6; index++) await producer.send(topic, { value: `${index}`, partition: index % 2 });
    const taken: string[] = [];
    const second = kafka.consumer({ ...options, assignors: [assignor], onAssigned: changed });
    const read = async (consumer: Consumer<Buffer | null, string>, handle: () => Promise<void>) => {
      for await (const record of consumer) {
        taken.push(record.value);
        if (taken.length === 1) await handle();
        changed();
      }
    };
    const reading = [
      read(first, async () => {
        reading.push(read(second, async () => {}));
        await new Promise((resolve) => setTimeout(resolve, 2.5 * sessionTimeoutMs));
      }),
    ];
    await until(() => taken.length >= 6 && second.assignment.length === 1 && first.assignment.length === 1);
    await Promise.all([first.close(), second.close()]);
    await Promise.all(reading);
    assert.deepEqual(taken.toSorted(), ["0", "1", "2", "3", "4", "5"], "each once: nobody was taken for dead");
  });
}

test("a subscribed topic that is created later is consumed promptly", async () => {
  const consumer = kafka.consumer({ group: "early", topics: "later", from: "earliest", value: text });
  const reading = (async () => {
    for await (const { value } of consumer) return value;
  })();
  while ((await kafka.admin().groups.describe(["early"]))[0]?.members?.length !== 1) await setImmediate();
  await kafka.admin().topics.create([{ name: "later", partitions: 1 }]);
  await kafka.producer().send("later", { value: "here" });
  const startedMs = performance.now();
  assert.equal(await reading, "here");
  assert(performance.now() - startedMs < 10_000);
  await consumer.close();
});

describe("`close()` awaited in the consumer's own loop", () => {
  const options = { from: "earliest", value: text } as const;

  /** Creates a group and a topic of its own with `count` records. */
  async function ofItsOwn(topic: string, count = 3) {
    await kafka.admin().topics.create([{ name: topic, partitions: 1 }]);
    for (let index = 0; index < count; index++) await kafka.producer().send(topic, { value: `${index}` });
    return { ...options, group: topic, topics: topic };
  }

  async function committedOffset(group: string): Promise<number | undefined> {
    return (await kafka.admin().groups.offsets(group))[0]?.offset;
  }

  for (const protocol of ["classic", "consumer"] as const) {
    test(`close() in the consumer's loop acts like break: the current record is delivered again (${protocol})`, async () => {
      const group = await ofItsOwn(`close-inside-${protocol}`);
      const consumer = kafka.consumer({ ...group, protocol });
      const taken: string[] = [];
      const startedMs = performance.now();
      for await (const { value } of consumer) {
        taken.push(value);
        await setImmediate();
        if (taken.length === 2) await consumer.close();
      }
      assert(performance.now() - startedMs < 20_000, "it waited for itself");
      assert.deepEqual(taken, ["0", "1"]);
      assert.equal(await committedOffset(group.group), 1);
    });
  }

  test("closing two consumers inside their nested loops does not deadlock", async () => {
    const group = await ofItsOwn("close-nested");
    const outer = kafka.consumer(group);
    const inner = kafka.consumer({ ...options, topics: group.topics });
    const startedMs = performance.now();
    for await (const records of outer.batches({ recordsMax: 2 })) {
      for await (const _ of inner) {
        await outer.commit(records[0]);
        await Promise.all([outer.close(), inner.close()]);
      }
    }
    assert(performance.now() - startedMs < 20_000, "it waited for itself");
    assert.equal(await committedOffset(group.group), 1);
  });

  test("if close() is not awaited in the consumer's loop, the current record is still finished", async () => {
    const group = await ofItsOwn("close-unawaited");
    const consumer = kafka.consumer(group);
    for await (const _ of consumer) void consumer.close();
    await consumer.close();
    assert.equal(await committedOffset(group.group), 1);
  });

  test("close() from outside the consumer's loop waits until the current record is finished", async () => {
    const group = await ofItsOwn("close-outside");
    const consumer = kafka.consumer(group);
    const isTaken = Promise.withResolvers<void>();
    const work = Promise.withResolvers<void>();
    const read = async () => {
      for await (const _ of consumer) {
        isTaken.resolve();
        await work.promise;
      }
    };
    const reading = read();
    await isTaken.promise;
    let isClosed = false;
    const closing = consumer.close().then(() => {
      isClosed = true;
    });
    // These requests take longer than a close that does not wait for the record, so such a close would be seen here.
    for (let round = 0; round < 20; round++) await kafka.admin().groups.describe([group.group]);
    assert.equal(isClosed, false);
    work.resolve();
    await Promise.all([reading, closing]);
    assert.equal(await committedOffset(group.group), 1);
  });

  test("a consumer's `close()` waits for a running handler, also after an earlier `for await` loop has ended", async () => {
    const group = await ofItsOwn("close-after-loop", 1);
    const consumer = kafka.consumer(group);
    for await (const _ of consumer) break;
    const isTaken = Promise.withResolvers<void>();
    const work = Promise.withResolvers<void>();
    const running = consumer.run(async () => {
      isTaken.resolve();
      await work.promise;
    });
    await isTaken.promise;
    const closing = consumer.close();
    for (let round = 0; round < 20; round++) await kafka.admin().groups.describe([group.group]);
    work.resolve();
    await Promise.all([running, closing]);
    assert.equal(await committedOffset(group.group), 1);
  });
});
