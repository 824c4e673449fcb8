/** Where a share group at `latest` starts in an added partition, in virtual time. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { text } from "@samsa/client";
import { follow, OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1" });

before(() => scene.start());
after(() => scene.stop());

/** Returns what a member reads until `meanwhile` has run and the group has had time for its changes. */
async function read(topic: string, meanwhile = async () => {}): Promise<string[]> {
  const set = { "share.auto.offset.reset": "latest" };
  await scene.kafka.admin().configs.alter([{ type: "group", name: topic, set }]);
  const consumer = scene.kafka.shareConsumer({ group: topic, topics: topic, value: text });
  const { read: values, over } = follow(consumer);
  await scene.sleep(20_000);
  await meanwhile();
  await scene.sleep(20_000);
  await Promise.all([consumer.close(), over]);
  return values;
}

async function growAndSend(topic: string, partitions: number): Promise<void> {
  await scene.kafka.admin().topics.addPartitions([{ name: topic, partitions }]);
  await using kafka = scene.connect();
  await kafka.producer().send(topic, { partition: partitions - 1, value: `first of ${partitions}` });
}

test("a share group at latest skips old records, and reads an added partition from its start, also after a stop", () =>
  scene.play(async () => {
    await scene.createTopic("grown", 3, { partitions: 2 });
    assert.deepEqual(await read("grown", () => growAndSend("grown", 3)), ["first of 3"]);
    await growAndSend("grown", 4);
    assert.deepEqual(await read("grown"), ["first of 4"]);
  }));

test("a new share group with an offset for one partition starts the others at latest", () =>
  scene.play(async () => {
    await scene.createTopic("altered", 3, { partitions: 2 });
    await scene.kafka.admin().shareGroups.alterOffsets("altered", [{ topic: "altered", partition: 0, offset: 2 }]);
    assert.deepEqual(await read("altered"), ["2"]);
  }));
