/** A consumer that closes commits its finished records, and never passes one that is not finished. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { text } from "@samsa/client";
import { numbers, OneNode, type TextConsumer } from "./one-node.ts";

const scene = new OneNode();
const topic = "orders";
const topicWithOneKey = "payments";
const count = 8;
const unfinishedOffset = 4;

before(async () => {
  await scene.start();
  await scene.play(async () => {
    const producer = scene.kafka.producer();
    for (const name of [topic, topicWithOneKey]) await scene.createTopic(name, 0);
    for (const value of numbers(0, count)) {
      await producer.send(topic, { key: value, value });
      await producer.send(topicWithOneKey, { key: "same", value });
    }
  });
});
after(() => scene.stop());

/** Each function leaves the record at `unfinishedOffset` unfinished, and closes the consumer. */
const cases: Record<string, (consumer: TextConsumer) => Promise<void>> = {
  async "its loop ends with break"(consumer) {
    for await (const { offset } of consumer) if (offset === unfinishedOffset) break;
    await consumer.close();
  },
  async "later records are fetched and not yet delivered"(consumer) {
    let closing: Promise<void> | undefined;
    for await (const { offset } of consumer) if (offset === unfinishedOffset - 1) closing = consumer.close();
    await closing;
  },
  async "its loop throws during the close"(consumer) {
    let closing: Promise<void> | undefined;
    await assert.rejects(async () => {
      for await (const { offset } of consumer) {
        if (offset < unfinishedOffset) continue;
        closing = consumer.close();
        await scene.sleep(50);
        throw new Error("down");
      }
    }, /down/);
    await closing;
  },
  async "its loop over batches ends with break"(consumer) {
    for await (const [first] of consumer.batches({ recordsMax: 2 })) if (first?.offset === unfinishedOffset) break;
    await consumer.close();
  },
  "a handler waits for its retry, and a later record is finished": (consumer) =>
    closeDuringRun(consumer, () => Promise.reject(new Error("down"))),
  "a handler is aborted by the close, and a later record is finished": (consumer) =>
    closeDuringRun(
      consumer,
      (signal) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason))),
    ),
};

async function closeDuringRun(consumer: TextConsumer, fail: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const finished: number[] = [];
  const running = consumer.run(
    ({ offset }, { signal }) => (offset === unfinishedOffset ? fail(signal) : finished.push(offset)),
    { attempts: 2, backoffMs: 60_000 },
  );
  await scene.until("the last record is finished", () => finished.includes(count - 1));
  await consumer.close();
  await running;
}

function open(group: string, options: { topics?: string; value?: typeof text } = {}): TextConsumer {
  return scene.kafka.consumer({ group, topics: topic, from: "earliest", value: text, ...options });
}

async function assertCommitted(group: string): Promise<void> {
  const committed = await scene.kafka.admin().groups.offsets(group);
  assert.deepEqual(
    committed.map(({ offset }) => offset),
    [unfinishedOffset],
  );
}

for (const [condition, consumeAndClose] of Object.entries(cases)) {
  test(`a closing consumer commits up to its first unfinished record if ${condition}`, () =>
    scene.play(async () => {
      await consumeAndClose(open(condition));
      await assertCommitted(condition);
    }));
}

test("a closing consumer does not commit records that wait for their key", () =>
  scene.play(async () => {
    const consumer = open("one key", { topics: topicWithOneKey });
    let closing: Promise<void> | undefined;
    await consumer.run(async ({ offset }) => {
      await scene.sleep(10);
      if (offset === unfinishedOffset - 1) closing = consumer.close();
    });
    await closing;
    await assertCommitted("one key");
  }));

const readers: Record<string, (consumer: TextConsumer) => Promise<void>> = {
  async "a loop"(consumer) {
    for await (const _ of consumer);
  },
  async "a loop over batches"(consumer) {
    for await (const _ of consumer.batches({ recordsMax: 2 }));
  },
  run: (consumer) => consumer.run(() => {}),
};

for (const [name, read] of Object.entries(readers)) {
  test(`a closing consumer does not commit a record whose schema ${name} still waits for`, () =>
    scene.play(async () => {
      let isWaiting = false;
      const prepare = (bytes: Buffer): Promise<never> | undefined => {
        if (bytes.toString() !== `${unfinishedOffset}`) return undefined;
        isWaiting = true;
        return new Promise(() => {});
      };
      const consumer = open(name, { value: { ...text, prepare } });
      const reading = read(consumer);
      await scene.until("the schema is requested", () => isWaiting);
      await consumer.close();
      await reading;
      await assertCommitted(name);
    }));
}
