/** Reassignments of a partition below `min.insync.replicas`, while a producer with `acks=1` keeps sending. */
import assert from "node:assert";
import { test } from "node:test";
import { Kafka } from "@samsa/client";
import { sleep } from "@samsa/env";
import { brokerAndControllerRoles, TestCluster } from "../node/test-cluster.ts";

interface Move {
  readonly from: number[];
  readonly to: number[];
  readonly valueBytes: number;
  /** The records that exist before the move. */
  readonly backlog: number;
}

/** Node 1 leads, node 2 is new, and the other replicas are down. Returns the times until node 2 is in sync. */
async function moveUnderLoad({ from, to, valueBytes, backlog }: Move) {
  const cluster = new TestCluster({ 1: brokerAndControllerRoles, 2: ["broker"], 3: ["broker"], 4: ["broker"] });
  cluster.simulation.network.conditions.latencyUs = { min: 2000, max: 3000 };
  const world = cluster.simulation.world("client");
  const kafka = new Kafka({ brokers: cluster.bootstrapServers, world });
  const { topics, partitions } = kafka.admin();
  const isr = () => cluster.imageOf(1).topics.topic("t")?.partitions.get(0)?.isr ?? [];
  const times = { copyMs: 0, sendMsMax: 0 };
  await cluster.settle(async () => {
    await cluster.start();
    await topics.create([
      { name: "t", assignments: [from], configs: { "min.insync.replicas": `${from.length}` } },
      { name: "idle", assignments: [[1, 2]] },
    ]);
    for (const id of from.slice(1)) cluster.kill(id);
    await cluster.until(() => isr().join() === "1");
    const producer = kafka.producer({ acks: 1, idempotent: false, lingerMs: 0, compression: "none" });
    const send = async () => {
      const sentMs = cluster.simulation.nowMs;
      await producer.send("t", { value: Buffer.alloc(valueBytes) });
      times.sendMsMax = Math.max(times.sendMsMax, cluster.simulation.nowMs - sentMs);
    };
    for (let count = 0; count < backlog; count++) await send();
    const startMs = cluster.simulation.nowMs;
    await partitions.reassign([{ topic: "t", partition: 0, replicas: to }]);
    const sent: Promise<void>[] = [];
    while (!isr().includes(2) && times.copyMs < 5000) {
      sent.push(send());
      await sleep(world.clock, Math.max(2, valueBytes / 6000));
      times.copyMs = cluster.simulation.nowMs - startMs;
    }
    await Promise.all(sent);
    await kafka.close();
    for (const id of cluster.ids) cluster.kill(id);
  });
  return times;
}

test("a new replica catches up with a leader that receives 6 MB/s, even if it shares its fetcher with an idle partition", async () => {
  const { copyMs } = await moveUnderLoad({ from: [1, 3], to: [2, 3], valueBytes: 600_000, backlog: 10 });
  assert(copyMs < 2000, `the copy took ${copyMs} ms`);
});

test("Produce with acks=1 continues when a new replica joins the ISR in the middle of a reassignment", async () => {
  const { sendMsMax } = await moveUnderLoad({ from: [1, 3, 4], to: [2, 3], valueBytes: 1, backlog: 1 });
  assert(sendMsMax < 2000, `a record took ${sendMsMax} ms`);
});
