/** What a consumer reads of partitions that are created or assigned while it runs, in virtual time. */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { text } from "@samsa/client";
import { follow, numbers, OneNode } from "./one-node.ts";

const scene = new OneNode();
const { sleep, until } = scene;

before(() => scene.start());
after(() => scene.stop());

for (const kind of ["alone", "classic", "consumer"] as const) {
  const optionsOf = (group: string) => ({
    value: text,
    from: "latest" as const,
    ...(kind === "alone" ? {} : { group, protocol: kind }),
  });

  describe(`a consumer that starts at latest (${kind})`, () => {
    for (const form of ["name", "pattern"]) {
      test(`a consumer that starts at the latest offset still reads a topic created later from its start (${form})`, () =>
        scene.play(async () => {
          const name = `late-${kind}-${form}`;
          await scene.createTopic(`${name}-old`, 5);
          const kafka = scene.connect({ metadataAgeMsMax: 3000 });
          const topics = form === "name" ? [`${name}-old`, `${name}-new`] : new RegExp(`${name}-.*`);
          const { read, over } = follow(kafka.consumer({ ...optionsOf(name), topics }));
          await sleep(2500);
          await scene.createTopic(`${name}-new`, 3);
          await until("the new topic is read", () => read.length >= 3, 700_000);
          assert.deepEqual(read, numbers(0, 3));
          await kafka.close();
          await over;
        }));
    }

    test("a consumer that starts at the latest offset reads a newly added partition from its start, also after subscribe()", () =>
      scene.play(async () => {
        const [topic, other] = [`grown-${kind}`, `other-${kind}`];
        await scene.createTopic(topic, 5);
        const kafka = scene.connect({ metadataAgeMsMax: 3000 });
        const consumer = kafka.consumer({ ...optionsOf(topic), topics: topic });
        const { read, over } = follow(consumer);
        await until("it has started", () => consumer.lag()[0]?.records === 0);
        await scene.createTopic(other, 5);
        await scene.kafka.admin().topics.addPartitions([{ name: topic, partitions: 2 }]);
        const writer = scene.connect();
        await writer.producer().send(topic, { value: "first", partition: 1 });
        consumer.subscribe([topic, other]);
        await until("all are read", () => consumer.lag().filter(({ records }) => records === 0).length === 3);
        assert.deepEqual(read, ["first"]);
        await Promise.all([kafka.close(), writer.close(), over]);
      }));

    test("a consumer that starts at the latest offset reads the records produced during its onAssigned callback", () =>
      scene.play(async () => {
        const topic = `assigned-${kind}`;
        await scene.createTopic(topic, 2);
        const onAssigned = () => scene.write(topic, 2, 4);
        const consumer = scene.kafka.consumer({ ...optionsOf(topic), topics: topic, onAssigned });
        const { read, over } = follow(consumer);
        await until("they are read", () => read.length >= 2);
        assert.deepEqual(read, ["2", "3"]);
        await Promise.all([consumer.close(), over]);
      }));
  });
}

test("a manually assigned partition of a topic that is created later is read from its first record", () =>
  scene.play(async () => {
    const consumer = scene.kafka.consumer({ partitions: [{ topic: "fixed", partition: 0 }], value: text });
    const { read, over } = follow(consumer);
    await sleep(2500);
    await scene.createTopic("fixed", 3);
    await until("it is read", () => read.length === 3);
    await Promise.all([consumer.close(), over]);
  }));

for (const protocol of ["classic", "consumer"] as const) {
  for (const form of ["all", "named"]) {
    test(`paused partitions stay paused while a member joins and leaves (${protocol}, ${form})`, () =>
      scene.play(async () => {
        const topic = `paused-${protocol}-${form}`;
        await scene.createTopic(topic, 0, { partitions: 2 });
        const options = { group: topic, protocol, topics: topic, from: "earliest", value: text } as const;
        const [paused, other] = [scene.kafka.consumer(options), scene.kafka.consumer(options)];
        const { read, over } = follow(paused);
        await until("it has both", () => paused.assignment.length === 2);
        paused.pause(form === "all" ? undefined : paused.assignment);
        const ofOther = follow(other);
        await until("each has one", () => other.assignment.length === 1 && paused.assignment.length === 1);
        await Promise.all([other.close(), ofOther.over]);
        await until("it has both again", () => paused.assignment.length === 2);
        await scene.write(topic, 0, 1, 2);
        await sleep(5000);
        assert.equal(read.length, 0);
        paused.resume();
        await until("both are read", () => read.length === 2);
        await Promise.all([paused.close(), over]);
      }));
  }
}

test("resuming all assigned partitions also clears the pause of a partition that was revoked and is later reassigned", () =>
  scene.play(async () => {
    const topic = "resumed";
    await scene.createTopic(topic, 0, { partitions: 2 });
    const options = { group: topic, topics: topic, from: "earliest", value: text } as const;
    const [paused, other] = [scene.kafka.consumer(options), scene.kafka.consumer(options)];
    const { read, over } = follow(paused);
    await until("it has both", () => paused.assignment.length === 2);
    paused.pause(paused.assignment);
    const ofOther = follow(other);
    await until("each has one", () => other.assignment.length === 1 && paused.assignment.length === 1);
    paused.resume(paused.assignment);
    await Promise.all([other.close(), ofOther.over]);
    await scene.write(topic, 0, 1, 2);
    await until("both are read", () => read.length === 2);
    await Promise.all([paused.close(), over]);
  }));

async function setTransactionVersion(level: number): Promise<void> {
  const update = { name: "transaction.version", level, change: level === 1 ? "downgrade" : "upgrade" } as const;
  const [result] = await scene.kafka.admin().cluster.updateFeatures([update]);
  assert.ifError(result?.error);
}

// With version 1, the offsets of a transaction have no topic ids, as with Apache Kafka before 4.4.
for (const [form, version] of [
  ["a transaction that has not noticed it", 1],
  ["a transaction", 1],
  ["a transaction that has not noticed it", 2],
  ["a transaction", 2],
  ["commit", 2],
] as const) {
  test(`a record of a deleted topic is not committed for the recreated topic by ${form} (transaction.version ${version})`, () =>
    scene.play(async () => {
      const topic = `${form.replaceAll(" ", "-")}-${version}`;
      await setTransactionVersion(version);
      await scene.createTopic(topic, 5);
      const kafka = scene.connect();
      const options = { group: topic, topics: topic, from: "earliest", value: text, autoCommit: false } as const;
      const consumer = kafka.consumer({ ...options, protocol: "classic" });
      const records = consumer[Symbol.asyncIterator]();
      for (let skipped = 0; skipped < 4; skipped++) await records.next();
      const { value: old } = await records.next();
      assert(old !== undefined);
      consumer.pause();
      await sleep(1000);
      const { topics, groups } = scene.kafka.admin();
      await topics.delete([topic]);
      await scene.createTopic(topic, 8);
      const inTransaction = () =>
        kafka.producer({ transactionalId: topic }).transaction((transaction) => transaction.commit(old));
      if (form.endsWith("noticed it"))
        await assert.rejects(
          inTransaction,
          version === 1 ? /was deleted and created again/ : /the topic of the records was deleted/,
        );
      else {
        consumer.resume();
        assert.equal((await records.next()).value?.offset, 0);
      }
      await (form === "commit" ? consumer.commit(old) : inTransaction());
      assert.deepEqual(await groups.offsets(topic), []);
      await kafka.close();
    }));
}
