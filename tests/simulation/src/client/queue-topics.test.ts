/** A queue whose topic exists before it. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1" });

before(() => scene.start());
after(() => scene.stop());

test("a queue refuses a topic that has records, until its delayed topic says that they are jobs", () =>
  scene.play(async () => {
    await using kafka = scene.connect();
    await scene.createTopic("prepared", 0);
    await scene.createTopic("orders", 3);
    for (const name of ["new", "prepared"]) await kafka.queue(name).add("job");
    const orders = kafka.queue("orders");
    for (const use of [() => orders.add("job"), () => orders.work(() => {}), () => orders.empty()])
      await assert.rejects(use, /has records but is no queue.*samsa topics create orders\.delayed --partitions 20/);
    await scene.createTopic("orders.delayed", 0, { partitions: 20 });
    await orders.add("job");
    assert.equal((await orders.counts()).pending, 4);
  }));
