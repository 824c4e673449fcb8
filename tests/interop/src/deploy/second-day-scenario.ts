/** A program of `kubernetes.interop.test.ts`: the steps of production.md for a secured cluster. */
import assert from "node:assert/strict";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka, silentLogger } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { assertKeys } from "../drills/steady-producer.ts";
import { run } from "../processes.ts";
import { samsaCommand } from "../targets.ts";
import { startControlPlane } from "./control-plane.ts";
import { createPodNetwork, FakeKubelet } from "./fake-kubelet.ts";

assert.equal(process.pid, 1, "this program changes its network and its mounts, so it must run in its own namespaces");
const directory = process.argv[2] ?? assert.fail("no directory");
const root = join(import.meta.dirname, "../../../..");
const secure = (file: string) => join(directory, "secure", file);
const inside = [0, 1, 2].map((index) => `kafka-${index}.kafka-nodes.default.svc.cluster.local:9092`).join();
const connection = ["--bootstrap-server", inside, "--command-config", secure("client.properties")];
/** The polls of the kubelet after which a hook counts as waiting. */
const waitingPolls = 15;

await createPodNetwork();
const plane = await startControlPlane(directory);
const kubectl = (...args: string[]) => plane.command("kubectl", ...args);
const erased = new Set<string>();
let waitCount = 0;
let isEnding = false;

const kubelet: FakeKubelet = new FakeKubelet(plane, directory, {
  async beforeStart(name) {
    if (erased.delete(name)) rmSync(join(directory, `volume-${name}`), { recursive: true });
  },
  async beforeStop(name) {
    assert(isEnding || kubelet.broken.size === 0, `${name} stops while another pod is down`);
  },
  waitsToStop: () => void waitCount++,
});

function helm(...values: string[]): Promise<string> {
  const args = ["upgrade", "--install", "kafka", join(root, "deploy/helm"), "--reuse-values"];
  return plane.command("helm", ...args, ...values.map((value) => `--set=${value}`));
}

async function samsa(...args: string[]): Promise<string> {
  return String((await run(...samsaCommand([...args, ...connection]))).stdout);
}

async function install(): Promise<void> {
  const [init = ""] =
    /(?<=^samsa )security init .*/m.exec(readFileSync(`${root}/docs/operate/production.md`, "utf8")) ?? [];
  await run(...samsaCommand([...init.replaceAll("'", "").split(" "), secure("")]));
  const files = ["node.pem", "ca.pem", "client.properties"].map((file) => `--from-file=${secure(file)}`);
  await kubectl("create", "secret", "generic", "kafka-tls", ...files);
  await assert.rejects(helm("image=samsa", "external.domain=example.com"), /requires tls.secretName/);
  const security = ["tls.secretName=kafka-tls", "external.domain=example.com", "serviceAccountName=kafka"];
  await helm("image=samsa", ...security, "racks={a,b,c}", `backup.location=${directory}/safe`);
  await kubectl("rollout", "status", "statefulset/kafka");
  await samsa("topics", "create", "orders", "--partitions", "3");
  await run(...samsaCommand(["users", "add", "admin", ...connection]), { input: "secret\n" });
}

async function rollWithPodDown(): Promise<void> {
  kubelet.broken.add("kafka-0");
  await kubectl("wait", "--for=condition=Ready=false", "pod/kafka-0");
  await eventuallyEquals(async () => /orders/.test(await samsa("topics", "--under-replicated")), true);
  await helm("image=samsa:2");
  await eventuallyEquals(() => waitCount >= waitingPolls, true);
  kubelet.broken.clear();
  await kubectl("rollout", "status", "statefulset/kafka");
}

async function enlargeVolumes(): Promise<void> {
  await assert.rejects(helm("storage.size=40Gi"), /kubectl patch pvc.*--cascade=orphan/);
  await kubectl("delete", "statefulset", "kafka", "--cascade=orphan");
  await helm("storage.size=40Gi");
  await kubectl("rollout", "status", "statefulset/kafka");
  const path = "jsonpath={.spec.volumeClaimTemplates[0].spec.resources.requests.storage}";
  assert.equal(await kubectl("get", "statefulset", "kafka", "-o", path), "40Gi");
}

async function replaceVolume(): Promise<void> {
  await samsa("health", "--without", "1", "--erase", "--wait");
  erased.add("kafka-0");
  await kubectl("delete", "pod", "kafka-0");
  await eventuallyEquals(() => erased.size, 0);
  await kubectl("wait", "--for=condition=Ready", "pod/kafka-0", "--timeout=3m");
}

async function runBackupJob(): Promise<void> {
  const path = "jsonpath={.spec.jobTemplate.spec.template.spec.containers[0].command}";
  const [, ...args]: string[] = JSON.parse(await kubectl("get", "cronjob", "kafka-backup", "-o", path));
  const { stdout } = await run(...samsaCommand(args.map((each) => kubelet.mounted(each))));
  assert.match(String(stdout), /Backup 1 .* is complete/);
}

/** The other two keep their quorum, and would wait for the first one. */
async function stopAllWithPodDown(): Promise<void> {
  kubelet.broken.add("kafka-0");
  await kubectl("wait", "--for=condition=Ready=false", "pod/kafka-0");
  await eventuallyEquals(async () => /orders/.test(await samsa("topics", "--under-replicated")), true);
  isEnding = true;
  await kubectl("scale", "statefulset/kafka", "--replicas=0");
  await kubectl("wait", "--for=delete", "pod/kafka-1", "pod/kafka-2", "--timeout=3m");
}

async function scenario(): Promise<void> {
  await install();
  await using kafka = new Kafka({
    brokers: [0, 1, 2].map((index) => `kafka-${index}.example.com:9095`),
    tls: { ca: readFileSync(secure("ca.pem"), "utf8") },
    sasl: { mechanism: "SCRAM-SHA-256", username: "admin", password: "secret" },
    logger: silentLogger,
  });
  const { brokers } = await kafka.admin().cluster.describe();
  assert.deepEqual(brokers.map(({ host, rack }) => `${host} ${rack}`).sort(), [
    "kafka-0.example.com a",
    "kafka-1.example.com b",
    "kafka-2.example.com c",
  ]);
  const producer = kafka.producer();
  let sentCount = 0;
  let isProducing = true;
  const producing = async () => {
    for (; isProducing; await sleep(50)) await producer.send("orders", { key: String(sentCount++), value: "an order" });
  };
  const operating = async () => {
    for (const step of [runBackupJob, rollWithPodDown, enlargeVolumes, replaceVolume]) {
      await step();
      console.log(`${step.name}: ${sentCount} records`);
    }
    isProducing = false;
  };
  await Promise.all([producing(), operating()]);
  const keys: number[] = [];
  for await (const { key } of kafka.consumer({ topics: "orders", from: "earliest", until: "end" }))
    keys.push(Number(key));
  assertKeys(
    keys.sort((one, other) => one - other),
    0,
    sentCount,
  );
}

try {
  await Promise.race([kubelet.run(), scenario().then(stopAllWithPodDown)]);
  process.exit(0);
} catch (error) {
  console.error(kubelet.logs, error);
  process.exit(1);
}
