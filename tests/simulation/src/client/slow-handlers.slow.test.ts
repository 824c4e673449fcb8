/** `run` of both consumers with handlers that are slow or fail, in virtual time. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type ConsumerRunOptions, PermanentError, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1" });
const { simulation, sleep, until } = scene;

before(() => scene.start());
after(() => scene.stop());

const startAtEarliest = (name: string): Promise<unknown> =>
  scene.kafka.admin().configs.alter([{ type: "group", name, set: { "share.auto.offset.reset": "earliest" } }]);

/** Each record is `PARTITION KEY VALUE`. */
async function write(topic: string, records: readonly string[]): Promise<void> {
  await scene.createTopic(topic, 0, { partitions: 2 });
  await startAtEarliest(topic);
  const fields = records.map((record) => record.split(" "));
  await scene.kafka.producer().send(
    topic,
    fields.map(([partition, key = "", value = ""]) => ({ partition: Number(partition), key, value })),
  );
}

const optionsOf = (topic: string) => ({ group: topic, topics: topic, key: text, value: text });
const consumerOf = (topic: string, options = {}) =>
  scene.kafka.consumer({ ...optionsOf(topic), from: "earliest", ...options });
const busy = (count: number): string[] => Array.from({ length: count }, (_, index) => `0 busy ${index}`);
const aborted = (signal: AbortSignal): Promise<never> =>
  new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));

test("a consumer retries in the key's order while other keys run, but not after a permanent error", () =>
  scene.play(async () => {
    await write("retried", ["0 a flaky", "0 a next", "0 b permanent", "0 c hopeless", "0 d other"]);
    const seen: string[] = [];
    const consumer = consumerOf("retried", { onBadRecord: { deadLetterTopic: "retried-dead" } });
    await scene.createTopic("retried-dead", 0);
    const running = consumer.run(
      ({ value }, { attempt }) => {
        seen.push(`${value} ${attempt}`);
        if (value === "permanent") throw new PermanentError("never");
        if (value === "hopeless" || (value === "flaky" && attempt < 2)) throw new Error("later");
      },
      { attempts: 3, concurrency: 2 },
    );
    await until("all attempts are made", () => seen.length === 8);
    await consumer.close();
    await running;
    assert.deepEqual(seen.slice(0, 4), ["flaky 1", "permanent 1", "hopeless 1", "other 1"]);
    assert(seen.indexOf("flaky 2") < seen.indexOf("next 1") && seen.at(-1) === "hopeless 3", `${seen}`);
    const dead: string[] = [];
    for await (const { value, headers } of consumerOf("retried-dead", { until: "end" }))
      dead.push(`${value} ${headers["dead-letter.group"]}`);
    assert.deepEqual(dead, ["permanent retried", "hopeless retried"]);
  }));

test("a key with a backlog beyond the buffer delays no other partition, and close does not work it off", () =>
  scene.play(async () => {
    await write("backlog", busy(3000));
    const seen: string[] = [];
    const consumer = consumerOf("backlog");
    const running = consumer.run(({ key }) => sleep(250).then(() => seen.push(key)));
    await sleep(1000);
    await scene.kafka.producer().send("backlog", { partition: 1, key: "small", value: "" });
    await until("the other key has run", () => seen.includes("small"), 1500);
    const closedMs = simulation.nowMs;
    await consumer.close();
    await running;
    assert(simulation.nowMs - closedMs < 1000);
    const offsets = await scene.kafka.admin().groups.offsets("backlog");
    assert.deepEqual(
      offsets.map(({ offset }) => offset),
      [seen.length - 1, 1],
    );
  }));

test("close finishes the waiting records before one that has started, so that none is delivered twice", () =>
  scene.play(async () => {
    await write("drained", [...busy(15), "0 small x", ...busy(15)]);
    const seen: string[] = [];
    const consumer = consumerOf("drained");
    const running = consumer.run(({ key }, _context) => sleep(250).then(() => seen.push(key)));
    await until("the other key has run", () => seen.includes("small"));
    assert(seen.length <= 2);
    await consumer.close();
    await running;
    const [committed] = await scene.kafka.admin().groups.offsets("drained");
    assert.deepEqual([committed?.offset, seen.length], [16, 16]);
  }));

const backlogs: [handlerMs: number, ConsumerRunOptions, closeMsMin: number, closeMsMax: number][] = [
  [50, {}, 0, 1200],
  [1000, {}, 0, 11_000],
  [50, { concurrency: 100 }, 0, 6000],
  [50, { backlogMsMax: 0 }, 0, 600],
  [50, { backlogMsMax: 4000 }, 3000, 5000],
  [30, { attempts: 2 }, 10_000, 25_000],
  [300, { attempts: 2 }, 10_000, 25_000],
];
for (const [row, [handlerMs, options, closeMsMin, closeMsMax]] of backlogs.entries())
  test(`with busy keys, handlers of ${handlerMs} ms and ${JSON.stringify(options)}, close commits every finished record within ${closeMsMax} ms`, () =>
    scene.play(async () => {
      const topic = `skewed-${row}`;
      await write(
        topic,
        Array.from({ length: 6000 }, (_, index) => `${index % 2} ${index % 4 < 2 ? "busy" : index} ${index}`),
      );
      let finished = 0;
      const consumer = consumerOf(topic);
      const running = consumer.run(({ key }) => sleep(key === "busy" ? handlerMs : 1).then(() => finished++), options);
      await sleep(10_000);
      const startMs = simulation.nowMs;
      await consumer.close();
      await running;
      const closeMs = simulation.nowMs - startMs;
      assert(closeMs >= closeMsMin && closeMs <= closeMsMax, `${closeMs} ms`);
      const committed = await scene.kafka.admin().groups.offsets(topic);
      assert.equal(
        committed.reduce((sum, { offset }) => sum + offset, 0),
        finished,
      );
    }));

test("records that wait for their key do not start while paused, or after a seek", () =>
  scene.play(async () => {
    await write("paused", busy(50));
    const seen: string[] = [];
    const consumer = consumerOf("paused");
    const running = consumer.run(({ value }) => {
      seen.push(value);
      return sleep(100).then(() => value === "1" && consumer.pause());
    });
    await sleep(3000);
    await consumer.seek({ topic: "paused", partition: 0, offset: 48 });
    consumer.resume();
    await until("the last record has run", () => seen.includes("49"));
    await consumer.close();
    await running;
    assert.deepEqual(seen, ["0", "1", "48", "49"]);
  }));

test("a revocation and close abort a handler's signal, and its record is delivered again", () =>
  scene.play(async () => {
    await write("revoked", ["0 a slow"]);
    const reasons: string[] = [];
    let started = 0;
    const consumers = [consumerOf("revoked", { onBadRecord: "skip" }), consumerOf("revoked", { onBadRecord: "skip" })];
    const running: Promise<void>[] = [];
    for (const consumer of consumers) {
      running.push(
        consumer.run((_, { signal }) => {
          started++;
          return aborted(signal).finally(() => reasons.push(signal.reason.message));
        }),
      );
      await until("the record has started", () => started === running.length, 10_000);
    }
    await Promise.all([...consumers.map((consumer) => consumer.close()), ...running]);
    assert.deepEqual(reasons, [
      "the partition revoked-0 is no longer assigned to this consumer",
      "the consumer is closed",
    ]);
    const [committed] = await scene.kafka.admin().groups.offsets("revoked");
    assert.equal(committed?.offset ?? 0, 0);
  }));

for (const [attempts, expected] of [
  [undefined, 5],
  [7, 7],
] as const)
  test(`a share consumer with attempts ${attempts} makes ${expected} with backoff, and logs that it gives up`, () =>
    scene.play(async () => {
      const topic = `shared-${expected}`;
      await write(topic, ["0 a failing", "0 a permanent", "0 a good"]);
      const errors: string[] = [];
      await using kafka = scene.connect({ logger: { ...silentLogger, error: (message) => void errors.push(message) } });
      const seen: string[] = [];
      const startedMs = simulation.nowMs;
      const consumer = kafka.shareConsumer(optionsOf(topic));
      const running = consumer.run(
        ({ value }, { attempt }) => {
          seen.push(`${value} ${attempt}`);
          if (value !== "good") throw value === "permanent" ? new PermanentError("never") : new Error("later");
        },
        { concurrency: 1, ...(attempts && { attempts }) },
      );
      await until("both records are given up", () => errors.length === 2, 120_000);
      assert(simulation.nowMs - startedMs >= 1000 * (2 ** (expected - 1) - 1));
      await sleep(60_000);
      await consumer.close();
      await running;
      const retries = Array.from({ length: expected - 1 }, (_, index) => `failing ${index + 2}`);
      assert.deepEqual(seen, ["failing 1", "permanent 1", "good 1", ...retries]);
      assert.match(errors.join(), /given up/);
    }));

test("share consumers acquire only the slow records that they can start, and close aborts their signals", () =>
  scene.play(async () => {
    await startAtEarliest("spread");
    await scene.createTopic("spread", 60);
    const signals: AbortSignal[] = [];
    const consumers = [0, 1, 2].map(() => scene.kafka.shareConsumer(optionsOf("spread")));
    const running = consumers.map((consumer) =>
      consumer.run((_, { signal }) => signals.push(signal) && aborted(signal), { concurrency: 2 }),
    );
    await until("each consumer has two records", () => signals.length === 6);
    await Promise.all([...consumers.map((consumer) => consumer.close()), ...running]);
    assert(signals.every((signal) => signal.aborted));
  }));
