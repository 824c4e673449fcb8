/** A program of `kubernetes.interop.test.ts`, which gives it namespaces of its own and a directory. No pod runs. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { startControlPlane } from "./control-plane.ts";
import { createPodNetwork } from "./fake-kubelet.ts";

assert.equal(process.pid, 1, "this program changes its network and its mounts, so it must run in its own namespaces");
await createPodNetwork();
const plane = await startControlPlane(process.argv[2] ?? assert.fail("no directory"));
const chart = join(import.meta.dirname, "../../../../deploy/helm");
const external = "--set=image=samsa,tls.secretName=kafka-tls,external.domain=example.com";

/** Returns the installed number of cores, and the number of ports that a pod has for clients outside. */
async function upgrade(cores: string): Promise<[cores: string, ports: number]> {
  await plane.command("helm", "upgrade", "--install", "kafka", chart, external, `--set=cores=${cores}`);
  const annotation = "--output=jsonpath={.metadata.annotations.samsa/cores}";
  const { spec } = await plane.request<{ spec: { ports: unknown[] } }>("GET", "services/kafka-0-external");
  return [await plane.command("kubectl", "get", "statefulset/kafka", annotation), spec.ports.length];
}

assert.deepEqual(await upgrade("1"), ["1", 1]);
assert.deepEqual(await upgrade(""), ["1", 1]);
assert.deepEqual(await upgrade("auto"), ["auto", 16]);
// The pods still run the brokers that have partitions.
assert.deepEqual(await upgrade("1"), ["1", 16]);
process.exit(0);
