/** Where a group at `latest` starts in a partition without a committed offset, in virtual time. */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { text } from "@samsa/client";
import { follow, OneNode } from "./one-node.ts";

const scene = new OneNode();
const { sleep, until } = scene;

before(() => scene.start());
after(() => scene.stop());

async function grow(topic: string, partitions: number): Promise<void> {
  const [outcome] = await scene.kafka.admin().topics.addPartitions([{ name: topic, partitions }]);
  assert.equal(outcome?.error, undefined);
}

async function send(topic: string, partition: number, value: string): Promise<void> {
  await using kafka = scene.connect();
  await kafka.producer().send(topic, { partition, value });
}

for (const protocol of ["classic", "consumer"] as const) {
  /** Resolves when the member has a position in each of its partitions. */
  async function join(group: string, topics: string[], autoCommit = true) {
    const kafka = scene.connect();
    const consumer = kafka.consumer({ group, topics, protocol, autoCommit, value: text, from: "latest" });
    const { read, over } = follow(consumer);
    const isIdle = () => consumer.assignment.length > 0 && consumer.lag().every(({ records }) => records === 0);
    await until("the member has read its partitions", isIdle);
    return { consumer, read, close: () => Promise.all([kafka.close(), over]) };
  }

  describe(`a group that starts at latest (${protocol})`, () => {
    test("a member that joins after a partition was added reads it from its start", () =>
      scene.play(async () => {
        const topic = `scaled-${protocol}`;
        await scene.createTopic(topic, 2);
        const first = await join(topic, [topic]);
        await sleep(6000);
        await grow(topic, 2);
        await send(topic, 1, "new");
        const second = await join(topic, [topic]);
        await until("it is read", () => first.read.length + second.read.length > 0);
        assert.deepEqual([...first.read, ...second.read], ["new"]);
        await Promise.all([first.close(), second.close()]);
      }));

    test("a partition that is added while the group is stopped is read from its start, but not again without its offset", () =>
      scene.play(async () => {
        const topic = `stopped-${protocol}`;
        const { groups } = scene.kafka.admin();
        await scene.createTopic(topic, 2);
        await (await join(topic, [topic])).close();
        await grow(topic, 2);
        await send(topic, 1, "new");
        const second = await join(topic, [topic]);
        await second.close();
        assert.deepEqual(second.read, ["new"]);
        const metadata = (await groups.offsets(topic)).map((each) => each.metadata);
        assert.deepEqual(metadata, ["", ""]);
        await groups.deleteOffsets(topic, [{ topic, partition: 1 }]);
        const third = await join(topic, [topic]);
        await third.close();
        assert.deepEqual(third.read, []);
      }));

    test("an old partition that was never committed and a further topic start at their ends", () =>
      scene.play(async () => {
        const [topic, further] = [`partial-${protocol}`, `further-${protocol}`];
        await scene.createTopic(topic, 2);
        await scene.createTopic(further, 2);
        await grow(topic, 2);
        await send(topic, 1, "old");
        const first = await join(topic, [topic], false);
        await first.consumer.commitOffsets([{ topic, partition: 0, offset: 2 }]);
        const second = await join(topic, [topic, further], false);
        await Promise.all([first.close(), second.close()]);
        assert.deepEqual([...first.read, ...second.read], []);
      }));

    test("an open transaction with the offsets of the old partitions does not hide that a partition is new", () =>
      scene.play(async () => {
        const topic = `pending-${protocol}`;
        await scene.createTopic(topic, 2);
        await (await join(topic, [topic])).close();
        await grow(topic, 2);
        await send(topic, 1, "new");
        await using kafka = scene.connect();
        const identity = { groupId: topic, memberId: "", instanceId: null, generation: -1 };
        const consumer = kafka.consumer({ group: topic, topics: topic, protocol, value: text, from: "latest" });
        const read: string[] = [];
        let over: Promise<void> | undefined;
        await kafka.producer({ transactionalId: topic }).transaction(async (transaction) => {
          await transaction.commitOffsets(identity, [{ topic, partition: 0, offset: 2 }]);
          over = follow(consumer, read).over;
          await until("it is read", () => read.length > 0);
        });
        assert.deepEqual(read, ["new"]);
        await Promise.all([consumer.close(), over]);
      }));
  });
}
