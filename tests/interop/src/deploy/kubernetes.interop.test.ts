/** The Helm chart on a real control plane. Images, volumes, DNS and liveness probes are not part of this. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { paths } from "../install.ts";
import { run } from "../processes.ts";

function runScenario(context: TestContext, file: string): void {
  const directory = mkdtempSync(join(tmpdir(), "samsa-kubernetes-"));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  const asRoot = process.getuid?.() === 0 ? [] : ["--user", "--map-root-user"];
  const namespaces = [...asRoot, "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const program = [process.execPath, join(import.meta.dirname, file), directory];
  const options = { stdio: "inherit", timeout: 1_200_000, killSignal: "SIGKILL" } as const;
  assert.equal(spawnSync("unshare", [...namespaces, ...program], options).status, 0);
}

test("the Helm chart installs, does a rolling restart with slow followers, and scales to four nodes and back without a failed send", (context) =>
  runScenario(context, "helm-scenario.ts"));

test("the Helm chart with TLS serves a client outside during a rollout with a pod down, larger volumes, a new volume and a backup, and scales to 0", (context) =>
  runScenario(context, "second-day-scenario.ts"));

test("an upgrade of the Helm chart keeps the number of cores, and fewer cores close no port", (context) =>
  runScenario(context, "cores-scenario.ts"));

test("the Helm chart requires a choice of security and of a location for tables, and its inter-broker listener", async () => {
  const chart = join(import.meta.dirname, "../../../../deploy/helm");
  const rendered = async (values: string, ...options: string[]) => {
    const args = ["template", "kafka", chart, `--set=image=samsa,securityProtocol=PLAINTEXT,${values}`, ...options];
    return String((await run(join(paths.kubernetes, "bin/helm"), args, { env: { KUBECONFIG: "/dev/null" } })).stdout);
  };
  await assert.rejects(rendered("securityProtocol="), /Choose how the cluster is secured/);
  assert.match(await rendered("securityProtocol=,tls.secretName=tls"), /BROKER:SSL/);
  await assert.rejects(rendered("servers={tables}"), /Each pod would write its own tables/);
  await assert.rejects(rendered("servers={tables}", "--is-upgrade"), /tablesOnEachPod=true/);
  for (const values of ["servers={sql}", "servers={tables},tablesOnEachPod=true"])
    assert.match(await rendered(values), /kind: StatefulSet/);
  // The automatic minimum applies only if the chart sets none.
  assert.doesNotMatch(await rendered("replicas=3"), /MIN_INSYNC|MIN_ISR/);
  assert.doesNotMatch(await rendered("controllers=1"), /KAFKA_DEFAULT_REPLICATION_FACTOR/);
  assert.match(await rendered("servers={tables},config.samsa\\.tables\\.location=s3://lake/t"), /s3:\/\/lake\/t/);
  await assert.rejects(rendered("config.listeners=PLAINTEXT://:9092"), /lacks the inter-broker listener BROKER/);
  assert.match(await rendered("config.listeners={BROKER://:9092,USERS://:9094}"), /KAFKA_LISTENERS='BROKER.*,USERS/);
});
