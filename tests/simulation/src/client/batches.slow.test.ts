/** Lists of records, as consumers deliver them and producers send them, in virtual time. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { json } from "@samsa/client";
import { OneNode } from "./one-node.ts";

const scene = new OneNode();

before(() => scene.start());
after(() => scene.stop());

async function committed(group: string): Promise<number | undefined> {
  return (await scene.kafka.admin().groups.offsets(group))[0]?.offset;
}

async function writeWithBadRecord(topic: string): Promise<void> {
  await scene.createTopic(topic, 0);
  const records = ["0", "1", "{", "3"].map((value) => ({ value }));
  await scene.kafka.producer().send(topic, records);
}

test("committing the first record of a batch commits no later record, even if the batch spans several fetches", () =>
  scene.play(async () => {
    const topic = "spanning";
    await scene.createTopic(topic, 1);
    const consumer = scene.kafka.consumer({ group: topic, topics: topic, from: "earliest" });
    for await (const records of consumer.batches()) {
      if (records[0]?.offset === 0) {
        for (const _ of [1, 2]) {
          await scene.kafka.producer().send(topic, [{ value: "a" }, { value: "b" }]);
          await scene.sleep(1000);
        }
        continue;
      }
      assert.equal(records.length, 4);
      await consumer.commit(records[0]);
      break;
    }
    await consumer.close();
    assert.equal(await committed(topic), 2);
  }));

test("batches() delivers and commits the valid records before an undecodable record, and then throws", () =>
  scene.play(async () => {
    const topic = "bad";
    await writeWithBadRecord(topic);
    const consumer = scene.kafka.consumer({ group: topic, topics: topic, from: "earliest", value: json() });
    const read: unknown[] = [];
    const loop = async (): Promise<void> => {
      for await (const records of consumer.batches()) read.push(records.map(({ value }) => value));
    };
    await assert.rejects(loop, /offset 2/);
    await assert.rejects(loop, /offset 2/);
    await consumer.close();
    assert.deepEqual([read, await committed(topic)], [[[0, 1]], 2]);
  }));

test("batches() does not throw for an undecodable record that a seek has skipped", () =>
  scene.play(async () => {
    const topic = "passed";
    await writeWithBadRecord(topic);
    const consumer = scene.kafka.consumer({ topics: topic, from: "earliest", value: json() });
    const read: unknown[] = [];
    for await (const records of consumer.batches()) {
      read.push(...records.map(({ value }) => value));
      if (read.length > 2) break;
      await consumer.seek({ topic, partition: 0, offset: 3 });
    }
    await consumer.close();
    assert.deepEqual(read, [0, 1, 3]);
  }));

test("a consumed record that is produced again keeps its duplicate headers, unless the application changed them", () =>
  scene.play(async () => {
    const topic = "forwarded";
    await scene.createTopic(topic, 0);
    const producer = scene.kafka.producer();
    const headers = ["via", "id", "via", "id"].map((key, index) => ({ key, value: `${index}` }));
    await producer.send(topic, { value: "", headers });
    const consumer = scene.kafka.consumer({ topics: topic, from: "earliest" });
    const read: string[] = [];
    for await (const record of consumer) {
      read.push(record.headerList.map(({ key, value }) => `${key}=${value}`).join(" "));
      if (record.offset === 3) break;
      if (record.offset === 1) Object.assign(record.headers, { id: "new" });
      await producer.send(
        topic,
        record.offset === 2 ? { value: "", headers: { ...record.headers, more: "4" } } : { ...record, value: "copy" },
      );
    }
    await consumer.close();
    assert.deepEqual(read, [
      "via=0 id=1 via=2 id=3",
      "via=0 id=1 via=2 id=3",
      "via=0 via=2 id=new",
      "via=0 via=2 id=new more=4",
    ]);
  }));

test("a burst of records with the default options gives requests below the size limit of Azure Event Hubs", () =>
  scene.play(async () => {
    const [topic, partitions] = ["burst", 8];
    await scene.createTopic(topic, 0, { partitions });
    const kafka = scene.connect();
    const sizes: number[] = [];
    const { cluster } = kafka;
    const open = cluster.connection.bind(cluster);
    cluster.connection = async (...target) => {
      const connection = await open(...target);
      const { call } = Object.getPrototypeOf(connection) as typeof connection;
      connection.call = (api, messageOf, options) => {
        if (api.request.name === "ProduceRequest") sizes.push(recordBytesOf(messageOf(12) as ProduceMessage));
        return call.bind(connection)(api, messageOf, options);
      };
      return connection;
    };
    // Together the batches are between that limit and 1 MiB.
    const records = Array.from({ length: partitions }, (_, partition) => ({ partition, value: "x".repeat(130_900) }));
    await kafka.producer().send(topic, records);
    await kafka.close();
    assert(Math.max(...sizes) > 900_000 && Math.max(...sizes) <= 1_046_528, `${sizes}`);
  }));

interface ProduceMessage {
  readonly topicData: readonly { readonly partitionData: readonly { readonly records: Buffer }[] }[];
}

function recordBytesOf({ topicData }: ProduceMessage): number {
  return topicData.flatMap(({ partitionData }) => partitionData).reduce((sum, { records }) => sum + records.length, 0);
}

test("batches() starves no partition if each gets a new record during every batch", () =>
  scene.play(async () => {
    const topic = "busy";
    await scene.kafka.admin().topics.create([{ name: topic, partitions: 3 }]);
    const producer = scene.kafka.producer();
    const records = [0, 1, 2].map((partition) => ({ value: "v", partition }));
    await producer.send(topic, records);
    const consumer = scene.kafka.consumer({ topics: topic, from: "earliest" });
    const turns: (number | undefined)[] = [];
    for await (const [first] of consumer.batches()) {
      if (turns.push(first?.partition) === 9) break;
      await producer.send(topic, records);
      await scene.sleep(1000);
    }
    await consumer.close();
    assert.deepEqual(turns.sort(), [0, 0, 0, 1, 1, 1, 2, 2, 2]);
  }));
