/** A program of `kubernetes.interop.test.ts`, which gives it namespaces of its own and a directory. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, silentLogger } from "@samsa/client";
import { run } from "../processes.ts";
import { samsaCommand } from "../targets.ts";
import { startControlPlane } from "./control-plane.ts";
import { createPodNetwork, FakeKubelet } from "./fake-kubelet.ts";

assert.equal(process.pid, 1, "this program changes its network and its mounts, so it must run in its own namespaces");
const directory = process.argv[2] ?? assert.fail("no directory");
const chart = join(import.meta.dirname, "../../../../deploy/helm");
const brokers = [0, 1, 2].map((index) => `kafka-${index}.kafka-nodes.default.svc.cluster.local:9092`);
const bytesPerSecond = 100_000;

await createPodNetwork();
const plane = await startControlPlane(directory);
const kafka = new Kafka({ brokers, logger: silentLogger });
const producer = kafka.producer();
const admin = kafka.admin();
let isRolling = false;
let sentCount = 0;
/** The pods that served clients while their replicas were behind. */
const slowFollowers = new Set<string>();

const send = (bytes: number) => producer.send("orders", { key: String(sentCount++), value: Buffer.alloc(bytes) });

async function partitions() {
  const [topic] = await admin.topics.describe(["orders"]);
  return topic?.error === undefined ? (topic?.partitions ?? []) : assert.fail(topic.error);
}

const kubelet = new FakeKubelet(plane, directory, {
  async beforeStart() {
    // Throttled followers need half a minute for this.
    if (isRolling) await Promise.all(Array.from({ length: 60 }, () => send(bytesPerSecond)));
  },
  async beforeStop(name) {
    if (!isRolling) return;
    for (const { inSyncReplicas } of await partitions())
      assert.equal(inSyncReplicas.length, 3, `${name} stops while another replica is out of sync`);
  },
  async notReady(name, address) {
    const response = await fetch(`http://${address}:9404/readyz`).catch(() => undefined);
    await response?.arrayBuffer();
    if (isRolling && response?.ok === true) slowFollowers.add(name);
  },
});

const helm = (...values: string[]) =>
  plane.command(
    "helm",
    "upgrade",
    "--install",
    "kafka",
    chart,
    "--wait",
    "--timeout=10m",
    "--reuse-values",
    ...values.map((value) => `--set=${value}`),
  );

async function samsa(...args: string[]): Promise<void> {
  await run(...samsaCommand([...args, "--bootstrap-server", brokers.join()]), { timeoutMs: 600_000 });
}

async function rollWithSlowFollowers(): Promise<void> {
  const replicas = "follower.replication.throttled.replicas";
  await samsa("configs", "alter", "topic", "orders", `${replicas}=*`);
  for (const id of ["1", "2", "3"])
    await samsa("configs", "alter", "broker", id, `follower.replication.throttled.rate=${2 * bytesPerSecond}`);
  isRolling = true;
  await helm("config.log\\.retention\\.ms=604800000");
  await plane.command("kubectl", "rollout", "status", "statefulset/kafka");
  isRolling = false;
  await samsa("configs", "alter", "topic", "orders", "--delete-config", replicas);
  assert.equal(kubelet.startCount, 6);
  assert.ok(slowFollowers.size > 0, "no follower was slow");
}

async function scaleUpAndDown(): Promise<void> {
  const isOnFourth = async () => (await partitions()).some(({ replicas }) => replicas.includes(4));
  await helm("replicas=4");
  await samsa("reassign", "--balance", "--yes");
  assert.ok(await isOnFourth());
  await assert.rejects(helm("replicas=3"), /Run `samsa cluster remove 4`/);
  await assert.rejects(helm("controllers=1"), /cannot be changed/);
  await samsa("cluster", "remove", "4");
  await helm("replicas=3", "removedNodes={4}");
  await plane.command("kubectl", "wait", "--for=delete", "pod/kafka-3", "--timeout=5m");
  assert.ok(!(await isOnFourth()));
  assert.equal(kubelet.startCount, 7, "scaling restarts no other pod");
}

async function scenario(): Promise<void> {
  await helm("image=samsa", "securityProtocol=PLAINTEXT");
  await samsa("topics", "create", "orders", "--partitions", "6");
  let isProducing = true;
  const producing = async () => {
    for (; isProducing; await sleep(50)) await send(100);
  };
  const operating = async () => {
    await rollWithSlowFollowers();
    console.log(`rolled; slow followers: ${[...slowFollowers]}`);
    await scaleUpAndDown();
    isProducing = false;
  };
  await Promise.all([producing(), operating()]);
  const keys: number[] = [];
  for await (const { key } of kafka.consumer({ topics: "orders", from: "earliest", until: "end" }))
    keys.push(Number(key));
  assert.deepEqual(
    keys.sort((one, other) => one - other),
    [...Array(sentCount).keys()],
  );
  await samsa("health");
  console.log(`${sentCount} records`);
}

try {
  await Promise.race([kubelet.run(), scenario()]);
  process.exit(0);
} catch (error) {
  console.error(kubelet.logs, error);
  process.exit(1);
}
