/**
 * Samsa's consumer of share groups: each record is delivered to a single member, and again if it was not accepted.
 * `samsa share-groups` reports the same as Apache Kafka's tool.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { setTimeout as passes } from "node:timers/promises";
import { type Job, Kafka, KafkaError, type ShareConsumerOptions, type ShareRecord, text } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { run } from "../processes.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  samsaCommand,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { normalizeToolOutput, runTools } from "../tools/tool-transcript.ts";

/** The shortest lock duration that this broker allows. */
const shortLockMs = 1000;

let setup: NodeSetup;
let broker: RunningBroker;
let kafka: Kafka;

before(async () => {
  setup = await setUpNode({
    properties: {
      "group.share.min.record.lock.duration.ms": `${shortLockMs}`,
      // Apache Kafka creates these partitions at the first use, which takes time.
      "offsets.topic.num.partitions": "1",
      "share.coordinator.state.topic.num.partitions": "1",
    },
  });
  broker = await startBroker(brokerUnderTest, setup);
  kafka = new Kafka({ brokers: setup.bootstrap });
});

after(async () => {
  await kafka?.close();
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

type Queue = Pick<ShareConsumerOptions<Buffer | null, string>, "group" | "topics" | "value">;

/** Creates a topic with `count` records, numbered and each in its own batch, and a group that starts with the first. */
let queues = 0;
async function queueOf(count: number, settings: Readonly<Record<string, string>> = {}): Promise<Queue> {
  const name = `queue-${++queues}`;
  const { topics, configs } = kafka.admin();
  await topics.create([{ name, partitions: 1 }]);
  const set = { "share.auto.offset.reset": "earliest", ...settings };
  const [configured] = await configs.alter([{ type: "group", name, set }]);
  assert.equal(configured?.error, undefined);
  const producer = kafka.producer();
  for (let number = 0; number < count; number++) await producer.send(name, { value: `${number}` });
  return { group: name, topics: name, value: text };
}

async function lagOf({ group }: Queue): Promise<number> {
  const offsets = await kafka.admin().shareGroups.offsets(group);
  return offsets.reduce((sum, { lag }) => sum + (lag ?? 0), 0);
}

const format = ({ value, deliveryCount }: ShareRecord<unknown, string>) => `${value} by delivery ${deliveryCount}`;

test("each record goes to one share consumer, and is accepted when that consumer requests the next record", async () => {
  const queue = await queueOf(100);
  const seen: string[] = [];
  const consumers = Array.from({ length: 3 }, () => kafka.shareConsumer({ ...queue, recordsMax: 5 }));
  await Promise.all(
    consumers.map(async (consumer) => {
      for await (const record of consumer) {
        seen.push(format(record));
        if (seen.length === 100) for (const each of consumers) void each.close();
      }
    }),
  );
  await Promise.all(consumers.map((consumer) => consumer.close()));
  assert.deepEqual(seen.toSorted(), Array.from({ length: 100 }, (_, number) => `${number} by delivery 1`).toSorted());
  assert.equal(await lagOf(queue), 0);
});

test("a share consumer's record is redelivered with a higher delivery count if the consumer's loop breaks or throws", async () => {
  const queue = await queueOf(2);
  const consumer = kafka.shareConsumer(queue);
  const seen: string[] = [];
  for await (const record of consumer) {
    seen.push(format(record));
    break;
  }
  const failing = async () => {
    for await (const record of consumer) {
      seen.push(format(record));
      if (record.value === "0") throw new Error("no paper");
    }
  };
  await assert.rejects(failing, /no paper/);
  for await (const record of consumer) {
    seen.push(format(record));
    record.accept();
    break;
  }
  await consumer.close();
  assert.deepEqual(seen.toSorted(), ["0 by delivery 1", "0 by delivery 2", "0 by delivery 3", "1 by delivery 1"]);
  assert.equal(await lagOf(queue), 0);
});

test("a record whose handler always throws is archived after five deliveries, and does not block other records", async () => {
  const queue = await queueOf(20);
  const consumer = kafka.shareConsumer(queue);
  const seen: string[] = [];
  const working = consumer.run((record) => {
    seen.push(format(record));
    if (record.value === "7") throw new Error("a bad one");
    if (record.value === "8") record.reject();
  });
  while ((await lagOf(queue)) > 0 || seen.length < 24) await passes(50);
  await consumer.close();
  await working;
  assert.deepEqual(
    seen.filter((each) => each.startsWith("7 ")),
    [1, 2, 3, 4, 5].map((count) => `7 by delivery ${count}`),
  );
  assert.equal(seen.length, 24);
});

test("a share consumer renews a record's lock if processing takes longer than the lock duration", async () => {
  const queue = await queueOf(3, { "share.record.lock.duration.ms": `${shortLockMs}` });
  const consumers = [kafka.shareConsumer(queue), kafka.shareConsumer(queue)];
  const seen: string[] = [];
  const working = consumers.map((consumer) =>
    consumer.run(async (record) => {
      seen.push(format(record));
      await passes(2.5 * shortLockMs);
    }),
  );
  while (seen.length < 3) await passes(50);
  await Promise.all(consumers.map((consumer) => consumer.close()));
  await Promise.all(working);
  assert.deepEqual(seen.toSorted(), ["0 by delivery 1", "1 by delivery 1", "2 by delivery 1"]);
  assert.equal(await lagOf(queue), 0);
});

test("without lock renewal, a late acknowledgement is reported to onRefused", async () => {
  const queue = await queueOf(1, {
    "share.record.lock.duration.ms": `${shortLockMs}`,
    "share.renew.acknowledge.enable": "false",
  });
  const refused: unknown[] = [];
  const consumer = kafka.shareConsumer({ ...queue, onRefused: (records) => void refused.push(...records) });
  for await (const record of consumer) {
    await passes(1.5 * shortLockMs);
    record.accept();
    await assert.rejects(consumer.flush(), (error) => KafkaError.is(error) && error.code === "INVALID_RECORD_STATE");
    break;
  }
  for await (const record of consumer) {
    assert.equal(format(record), "0 by delivery 2");
    record.accept();
    await consumer.flush();
    break;
  }
  await consumer.close();
  assert.deepEqual(refused, [{ topic: queue.topics, partition: 0, offset: 0 }]);
});

test("a share consumer releases its records when it closes, and with record_limit acquires only as many as it requests", async () => {
  const queue = await queueOf(10);
  const first = kafka.shareConsumer(queue);
  for await (const _ of first) {
    await first.close();
    break;
  }
  const single = kafka.shareConsumer({ ...queue, acquireMode: "record_limit", recordsMax: 1 });
  const others = kafka.shareConsumer(queue);
  const seen: string[] = [];
  for await (const record of single) {
    seen.push(format(record));
    for await (const other of others) {
      seen.push(format(other));
      if (seen.length === 10) void others.close();
    }
    void single.close();
  }
  await Promise.all([single.close(), others.close()]);
  assert.equal(new Set(seen.map((each) => each.split(" ")[0])).size, 10);
  assert(seen.some((each) => each.endsWith("delivery 2")));
  assert.equal(await lagOf(queue), 0);
});

test("samsa share-groups reports the same as Apache Kafka's tool", async () => {
  const queue = await queueOf(5);
  const { group } = queue;
  const consumer = kafka.shareConsumer({ ...queue, autoAccept: false });
  for await (const record of consumer) {
    record.accept();
    if (record.value === "2") break;
  }
  await consumer.flush();
  const views = ["--offsets", "--offsets --verbose", "--members --verbose", "--state --verbose"];
  const calls = views.map((view) => `--describe --group ${group} ${view}`);
  const compare = async (args: readonly string[]) => {
    const outputs = await runTools(
      args.map((call) => `kafka-share-groups ${call}`),
      setup,
    );
    for (const [index, call] of args.entries()) {
      const [command, all] = samsaCommand(["share-groups", "--bootstrap-server", setup.bootstrap, ...call.split(" ")]);
      const { stdout } = await run(command, all);
      const ours = normalizeToolOutput(stdout.toString().replaceAll(setup.bootstrap, "BROKER")).trim().split("\n");
      const theirs = (outputs[index] ?? "")
        .split("\n")
        .filter((line) => line.startsWith("GROUP ") || line.includes("queue-"));
      assert.deepEqual(ours.toSorted(), theirs.toSorted(), call);
    }
  };
  await compare([`--list`, ...calls]);
  await consumer.close();
  const goals = ["--to-earliest", "--to-latest", "--to-datetime 2020-01-01T00:00:00.000"];
  await compare(goals.map((goal) => `--reset-offsets --group ${group} --topic ${group} --dry-run ${goal}`));
});

test("a share consumer continues after a broker outage", async () => {
  const queue = await queueOf(1);
  const consumer = kafka.shareConsumer(queue);
  const seen: string[] = [];
  for await (const record of consumer) {
    seen.push(record.value);
    if (seen.length === 2) void consumer.close();
    else {
      record.accept();
      await consumer.flush();
      await broker.stop();
      broker = await startBroker(brokerUnderTest, setup);
      await kafka.producer().send(queue.group, { value: "after" });
    }
  }
  await consumer.close();
  assert.deepEqual(seen, ["0", "after"]);
});

test("a queue delays, retries, gives up and redrives a job", async () => {
  await using queue = kafka.queue<string>("jobs");
  const dueMs = Date.now() + 1000;
  const id = await queue.add("mail", { delayMs: 1000 });
  const seen: string[] = [];
  const handler = (job: Job<string>): void => {
    seen.push(`${job.id} ${job.attempt}${Date.now() < dueMs ? " early" : ""}`);
    if (seen.length <= 2) throw new Error("the provider is down");
  };
  const working = queue.work(handler, { attempts: 2, backoffMs: 200 });
  await eventuallyEquals(() => queue.counts(), { pending: 0, delayed: 0, dead: 1 });
  assert.equal(await queue.redrive(), 1);
  await eventuallyEquals(() => queue.counts(), { pending: 0, delayed: 0, dead: 0 });
  await Promise.all([queue.close(), working]);
  assert.deepEqual(seen, [`${id} 1`, `${id} 2`, `${id} 1`]);
});
