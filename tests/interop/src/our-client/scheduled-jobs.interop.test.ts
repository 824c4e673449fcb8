/** Jobs with ids, groups and limits on a real broker. Apache Kafka has no index of keys, so the client scans there. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type Job, Kafka, PermanentError, silentLogger } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { brokerUnderTest, removeSetup, setUpNode, startBroker } from "../targets.ts";

const waitMsMax = 120_000;

test("ids, cancel, ordered groups, a rate, a pause and onDead work, and another worker takes over as the scheduler", async (context) => {
  const properties = { "offsets.topic.num.partitions": "1", "share.coordinator.state.topic.num.partitions": "1" };
  const setup = await setUpNode({ properties });
  const broker = await startBroker(brokerUnderTest, setup);
  context.after(() => broker.stop().then(() => removeSetup(setup)));
  const connect = (): Kafka => new Kafka({ brokers: setup.bootstrap, logger: silentLogger });
  await using kafka = connect();
  const queue = kafka.queue<string>("mails");
  await queue.pause();
  await queue.add("old", { id: "edited", delayMs: 3_600_000 });
  await queue.add("new", { id: "edited", replace: true });
  for (const id of ["cancelled", "hopeless"]) await queue.add(id, { id });
  assert.deepEqual([await queue.cancel("cancelled"), await queue.cancel("cancelled")], [true, false]);
  const ordered = Array.from({ length: 20 }, (_, index) => `ordered ${index}`);
  for (const value of ordered.slice(0, 10)) await queue.add(value, { group: "acme" });
  assert.deepEqual([await queue.isPaused(), await queue.counts()], [true, { pending: 12, delayed: 0, dead: 0 }]);

  const ran: string[] = [];
  const dead: string[] = [];
  const handler = async ({ value, attempt }: Job<string>): Promise<string> => {
    await sleep(10);
    if (value === "hopeless") throw new PermanentError("hopeless");
    if (value === "ordered 3" && attempt === 1) throw new Error("flaky");
    ran.push(value);
    return value;
  };
  const work = (client: Kafka): void =>
    void client.queue<string>("mails").work(handler, {
      groupConcurrency: 1,
      rate: { jobs: 20, perMs: 1000 },
      onDead: ({ id }) => dead.push(id),
    });
  await using first = connect();
  work(first);
  await queue.resume();
  assert.equal((await Array.fromAsync(queue.follow("edited"))).at(-1)?.result, "new");
  await using second = connect();
  work(second);
  await eventuallyEquals(() => [ran.length, dead], [11, ["hopeless"]], waitMsMax);
  await first.close();
  for (const value of ordered.slice(10)) await queue.add(value, { group: "acme" });
  await eventuallyEquals(() => ran.filter((value) => value !== "new"), ordered, waitMsMax);
  const states = await Promise.all(["edited", "cancelled", "hopeless"].map(async (id) => (await queue.get(id))?.state));
  assert.deepEqual(states, ["completed", "cancelled", "dead"]);
});
