/** The dead letters of a consumer's loops: their costs, and what is committed before they are stored. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { json, type Kafka } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { OneNode } from "./one-node.ts";

const scene = new OneNode();
const { simulation } = scene;
const roundTripMs = 30;

before(async () => {
  await scene.start();
  simulation.network.conditions.latencyUs = { min: roundTripMs * 500, max: roundTripMs * 500 };
});
after(() => scene.stop());

/** Writes a record for each value. The dead letter topic is compacted, so it refuses the letter of `refused`. */
async function createTopics(topic: string, values: readonly string[]): Promise<void> {
  await scene.createTopic(topic, 0);
  await scene.createTopic(`${topic}-dead`, 0, { configs: { "cleanup.policy": "compact" } });
  await using producer = scene.kafka.producer();
  await producer.send(
    topic,
    values.map((value, index) => ({ key: value === "refused" ? null : `${index}`, value })),
  );
}

function consumerOf(kafka: Kafka, topic: string) {
  const options = { group: topic, topics: topic, from: "earliest", until: "end", commitIntervalMs: 1 } as const;
  return kafka.consumer({ ...options, value: json<number>(), onBadRecord: { deadLetterTopic: `${topic}-dead` } });
}

async function countLetters(topic: string): Promise<number | undefined> {
  const [end] = await scene.kafka.admin().records.offsets([{ topic: `${topic}-dead`, partition: 0 }], "latest");
  return end?.offset;
}

const committedOffset = async (group: string) => (await scene.kafka.admin().groups.offsets(group))[0]?.offset;

async function* valuesOf(consumer: ReturnType<typeof consumerOf>, loop: "records" | "batches"): AsyncGenerator<number> {
  if (loop === "records") for await (const { value } of consumer) yield value;
  else for await (const records of consumer.batches({ recordsMax: 2000 })) yield* records.map(({ value }) => value);
}

for (const loop of ["records", "batches"] as const) {
  test(`a loop over ${loop} stores 1,200 dead letters in few round trips, before it yields the next record`, () =>
    scene.play(async () => {
      const topic = `many-${loop}`;
      await createTopics(topic, ["1", ...Array.from({ length: 1200 }, () => "bad"), "2", "bad"]);
      await using kafka = scene.connect({ logger: silentLogger });
      const startedMs = simulation.nowMs;
      const values: number[] = [];
      for await (const value of valuesOf(consumerOf(kafka, topic), loop)) {
        if (value === 2) assert(kafka.statistics().recordsSent >= 1200);
        values.push(value);
      }
      await kafka.close();
      const roundTrips = (simulation.nowMs - startedMs) / roundTripMs;
      assert(roundTrips < 60, `${roundTrips} round trips`);
      assert.deepEqual([values, await countLetters(topic), await committedOffset(topic)], [[1, 2], 1201, 1203]);
    }));

  for (const last of ["3", "bad"])
    test(`a loop over ${loop} throws at a refused dead letter before the record ${last}, and commits up to it`, () =>
      scene.play(async () => {
        const topic = `refused-${loop}-${last}`;
        await createTopics(topic, ["1", "bad", "2", "refused", last]);
        await using kafka = scene.connect({ logger: silentLogger });
        const values: number[] = [];
        const reading = async (): Promise<void> => {
          for await (const value of valuesOf(consumerOf(kafka, topic), loop)) values.push(value);
        };
        await assert.rejects(reading, { code: "INVALID_RECORD" });
        await kafka.close();
        assert.deepEqual([values, await committedOffset(topic)], [[1, 2], 3]);
      }));

  test(`a loop over ${loop} has at most 500 dead letters in flight`, () =>
    scene.play(async () => {
      const topic = `bounded-${loop}`;
      await createTopics(
        topic,
        Array.from({ length: 1200 }, () => "refused"),
      );
      let tried = 0;
      const warn = (message: string): void => void (message.startsWith("A record goes to") && tried++);
      await using kafka = scene.connect({ logger: { ...silentLogger, warn } });
      await assert.rejects(valuesOf(consumerOf(kafka, topic), loop).next(), { code: "INVALID_RECORD" });
      assert.equal(tried, 500);
    }));
}

test("a seek while a loop waits for a dead letter drops the record after that", () =>
  scene.play(async () => {
    await createTopics("sought", ["bad", "1", "2"]);
    const seek = (): void =>
      void scene.sleep(1).then(() => consumer.seek({ topic: "sought", partition: 0, offset: 2 }));
    await using kafka = scene.connect({ logger: { ...silentLogger, warn: seek } });
    const consumer = consumerOf(kafka, "sought");
    const values: number[] = [];
    for await (const value of valuesOf(consumer, "records")) values.push(value);
    assert.deepEqual(values, [2]);
  }));

for (const protocol of ["classic", "consumer", undefined] as const)
  test(`a pattern leaves out the consumer's dead letters and their markers (${protocol ?? "no"} group)`, () =>
    scene.play(async () => {
      const topic = `pattern-${protocol}`;
      await createTopics(topic, ["bad"]);
      await scene.createTopic(`${topic}-dead.resolved`, 1);
      await using kafka = scene.connect({ logger: silentLogger });
      const revoked: string[] = [];
      const consumer = kafka.consumer({
        ...(protocol && { group: topic, protocol }),
        topics: new RegExp(`${topic}.*`),
        from: "earliest",
        onBadRecord: { deadLetterTopic: `${topic}-dead` },
        onRevoked: (partitions) => void revoked.push(...partitions.map((each) => each.topic)),
      });
      const running = consumer.run(() => assert.fail("invalid"));
      while ((await countLetters(topic)) === 0) await scene.sleep(500);
      assert.deepEqual(consumer.assignment, [{ topic, partition: 0 }]);
      await Promise.all([consumer.close(), running]);
      assert.deepEqual([await countLetters(topic), revoked], [1, protocol ? [topic] : []]);
    }));

test("a dead letter tells why its record failed, whatever was thrown", () =>
  scene.play(async () => {
    const circular: Record<string, unknown> = {};
    circular.self = circular;
    const cases = [
      [new Error("plain"), "Error: plain"],
      [{ status: 503 }, '{"status":503}'],
      [Object.assign(Object.create(null), { message: "bare" }), "bare"],
      [
        new TypeError("fetch failed", { cause: new AggregateError([new Error("refused")]) }),
        "TypeError: fetch failed: refused",
      ],
      [circular, "an object that cannot be printed"],
      [undefined, "undefined"],
      ["x".repeat(2_000_000), "x".repeat(10_000)],
    ];
    await createTopics("thrown", Object.keys(cases));
    await using kafka = scene.connect({ logger: silentLogger });
    await consumerOf(kafka, "thrown").run(({ value }) => Promise.reject(cases[value]?.[0]), { concurrency: 1 });
    const errors: string[] = [];
    for await (const { headers } of kafka.consumer({ topics: "thrown-dead", from: "earliest", until: "end" }))
      errors.push(String(headers["dead-letter.error"]));
    assert.deepEqual(
      errors,
      cases.map(([, text]) => text),
    );
  }));
