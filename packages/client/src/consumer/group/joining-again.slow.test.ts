/** When a group refuses a member once, the heartbeat is sent again. After an error, a new loop joins again. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../../kafka.ts";
import { alterResponses } from "../../testing/altered-responses.ts";
import { text } from "../../values/value-type.ts";

/** A busy machine may hold a heartbeat up for some hundred milliseconds. */
const options = { topics: "orders", from: "earliest", value: text, sessionTimeoutMs: 1500 } as const;

let node: RunningNode;

before(async () => {
  node = await startNode({
    topics: { orders: 1 },
    properties: { "group.initial.rebalance.delay.ms": "0", "group.min.session.timeout.ms": "100" },
  });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  await kafka.producer().send("orders", { value: "first" });
});

after(async () => {
  await node?.stop();
});

test("a consumer stays in its group when one heartbeat is rejected", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const refused = Promise.withResolvers<void>();
  const after = Promise.withResolvers<void>();
  const arrived = Promise.withResolvers<void>();
  let heartbeats = 0;
  alterResponses(kafka, {
    Heartbeat(response) {
      if (++heartbeats === 3) after.resolve();
      if (heartbeats > 1) return;
      response.errorCode = errorCode.GROUP_AUTHORIZATION_FAILED;
      refused.resolve();
    },
  });
  let assignments = 0;
  const consumer = kafka.consumer({ ...options, group: "beating", onAssigned: () => assignments++ });
  const read: string[] = [];
  const reading = (async () => {
    for await (const { value } of consumer) {
      read.push(value);
      if (value === "second") arrived.resolve();
    }
  })();
  await refused.promise;
  await kafka.producer().send("orders", { value: "second" });
  await Promise.all([after.promise, arrived.promise]);
  await consumer.close();
  await reading;
  assert.deepEqual([read, assignments], [["first", "second"], 1]);
});

test("a fenced consumer loses its partitions, and rejoins its group when the application iterates it again", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  let isRefused = false;
  alterResponses(kafka, {
    Heartbeat(response) {
      if (isRefused) response.errorCode = errorCode.FENCED_INSTANCE_ID;
    },
  });
  const group = "joining";
  const lost: number[] = [];
  const consumer = kafka.consumer({ ...options, group, onLost: (partitions) => lost.push(partitions.length) });
  const refusedLoop = async () => {
    for await (const _ of consumer) isRefused = true;
  };
  await assert.rejects(refusedLoop(), { code: "FENCED_INSTANCE_ID" });
  assert.deepEqual(lost, [1]);
  assert.deepEqual(consumer.assignment, []);
  isRefused = false;
  for await (const { value } of consumer) {
    assert.equal(value, "first", "nothing was committed");
    assert.equal((await kafka.admin().groups.describe([group]))[0]?.members?.length, 1);
    break;
  }
});

test("a static leader that returns rebalances only if one of its topics was created meanwhile", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const join = async (): Promise<{ partitions: number; generation: number | undefined }> => {
    const assigned = Promise.withResolvers<number>();
    await using consumer = kafka.consumer({
      ...{ group: "static", instanceId: "a", topics: ["orders", "later"] },
      onAssigned: (partitions) => assigned.resolve(partitions.length),
    });
    consumer.run(() => {}).catch(assigned.reject);
    return { partitions: await assigned.promise, generation: consumer.group?.generation };
  };
  assert.deepEqual(await join(), { partitions: 1, generation: 1 });
  assert.deepEqual(await join(), { partitions: 1, generation: 1 });
  await kafka.admin().topics.create([{ name: "later", partitions: 2 }]);
  assert.deepEqual(await join(), { partitions: 3, generation: 2 });
});

for (const role of ["leader", "follower"])
  test(`a static ${role} that returns without one of its topics is not assigned that topic`, async () => {
    await using kafka = new Kafka({ brokers: node.bootstrapServers });
    await kafka.admin().topics.create(["kept", "dropped"].map((name) => ({ name: `${name}-${role}`, partitions: 1 })));
    const join = async (instanceId: string, topics: string[]) => {
      const assigned = Promise.withResolvers<string[]>();
      const consumer = kafka.consumer({
        ...{ group: role, instanceId, topics },
        onAssigned: (partitions) => assigned.resolve(partitions.map(({ topic }) => topic)),
      });
      consumer.run(() => {}).catch(assigned.reject);
      return { consumer, topics: await assigned.promise };
    };
    if (role === "follower") await join("other", ["orders"]);
    const first = await join("a", [`kept-${role}`, `dropped-${role}`]);
    assert.equal(first.topics.length, 2);
    await first.consumer.close();
    assert.deepEqual((await join("a", [`kept-${role}`])).topics, [`kept-${role}`]);
  });
