/** The start of a queue and of its workers, and what a queue refuses. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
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

test("add refuses a header of the queue's own, and a handler can pass on the headers of its job", () =>
  scene.play(async () => {
    await using kafka = scene.connect();
    const queue = kafka.queue("headers");
    for (const headers of [{ "samsa.job.id": "7" }, [{ key: "samsa.job.at", value: "1" }]])
      await assert.rejects(queue.add(1, { headers }), { code: "BAD_OPTION", message: /the header samsa\.job\./ });
    const seen: string[] = [];
    void queue.work(async ({ id, value, headers }) => {
      if (value === 1) await queue.add(2, { headers: { ...headers, step: "2" } });
      seen.push(`${value} ${headers.tenant} ${String(headers["samsa.job.id"]) === id}`);
    });
    await queue.add(1, { headers: { tenant: "a" } });
    await scene.until("both jobs have run", () => seen.length === 2);
    assert.deepEqual(seen.sort(), ["1 a true", "2 a true"]);
  }));

test("a worker waits for a broker that is down at its start, but fails for an invalid name", () =>
  scene.play(async () => {
    await scene.node.stop();
    await using kafka = scene.connect({ logger: silentLogger });
    const seen: unknown[] = [];
    const working = kafka.queue("early").work(({ value }) => seen.push(value));
    const invalid = assert.rejects(
      kafka.queue("no name").work(() => {}),
      { code: "INVALID_TOPIC_EXCEPTION" },
    );
    const closed = kafka.queue("closed");
    const closedWorking = closed.work(() => {});
    await scene.sleep(100_000);
    await Promise.all([closed.close(), closedWorking]);
    await scene.node.start();
    await kafka.queue("early").add("job");
    await scene.until("the job has run", () => seen.length === 1);
    await invalid;
    await Promise.all([kafka.close(), working]);
  }));
