/** `admin.groups.caughtUp` against a node. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type RunningNode, startNode } from "samsa";
import { Kafka, silentLogger } from "../../index.ts";

let node: RunningNode;
let kafka: Kafka;
before(async () => {
  node = await startNode({ topics: { orders: 3, marked: 2 } });
  kafka = new Kafka({ brokers: node.bootstrapServers, logger: silentLogger });
  await kafka.producer().send(
    "orders",
    [0, 1].map((partition) => ({ partition, value: "x" })),
  );
});
after(async () => {
  await kafka?.close();
  await node?.stop();
});

for (const protocol of ["classic", "consumer"] as const)
  test(`caughtUp waits for a ${protocol} group that starts later and is slow in one partition`, async () => {
    const slow = Promise.withResolvers<void>();
    const done: number[] = [];
    const waiting = kafka
      .admin()
      .groups.caughtUp(protocol, { onProgress: (behind) => behind.length === 1 && slow.resolve() });
    await using consumer = kafka.consumer({
      group: protocol,
      protocol,
      topics: "orders",
      from: "earliest",
      commitIntervalMs: 20,
    });
    void consumer.run(async ({ partition }) => {
      if (partition === 1) await slow.promise;
      done.push(partition);
    });
    await waiting;
    assert.deepEqual(done, [0, 1]);
  });

test("caughtUp names a partition without a commit, and does not wait for markers or deleted records", async () => {
  const { groups, records } = kafka.admin();
  await kafka.producer({ transactionalId: "marked" }).transaction((transaction) =>
    transaction.send(
      "marked",
      [0, 1].map((partition) => ({ partition, value: "x" })),
    ),
  );
  await groups.alterOffsets("stopped", [{ topic: "marked", partition: 0, offset: 1 }]);
  await assert.rejects(groups.caughtUp("stopped", { timeoutMs: 2000 }), /is behind in marked-1 by \d$/);
  await records.delete([{ topic: "marked", partition: 1, offset: 1 }]);
  await groups.caughtUp("stopped");
});

test("caughtUp waits for the jobs of a queue", async () => {
  await using queue = kafka.queue("mails");
  await queue.add("a");
  const release = Promise.withResolvers<void>();
  let count = 0;
  void queue.work(() => release.promise.then(() => count++));
  await kafka.admin().groups.caughtUp("mails", { onProgress: () => release.resolve() });
  assert.equal(count, 1);
});

test("a timeout of caughtUp during a rebalance names it as the cause", async (t) => {
  const { groups } = kafka.admin();
  const options = { group: "moving", topics: "orders", from: "earliest", assignors: ["range"] } as const;
  await using first = kafka.consumer(options);
  await using second = kafka.consumer(options);
  for await (const _unfinished of first) {
    void second.run(() => {});
    await t.waitFor(async () => assert.equal((await groups.describe(["moving"]))[0]?.state, "PreparingRebalance"), {
      timeout: 30_000,
    });
    await assert.rejects(groups.caughtUp("moving", { timeoutMs: 2000 }), /the group is rebalancing/);
    break;
  }
});
