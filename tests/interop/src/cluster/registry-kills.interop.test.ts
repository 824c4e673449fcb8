/**
 * Two schema registries are killed and frozen again and again while schemas are registered at both. In the end each
 * schema has one id of its own, and none that was registered is missing.
 *
 * 10 times by default; `SAMSA_REGISTRY_KILLS=100` for more.
 */

import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { after, before, test } from "node:test";
import { randomInt } from "@samsa/env/seeds";
import { brokerUnderTest, samsaCommand } from "../targets.ts";
import { RunningCluster } from "./running-cluster.ts";

const kills = Number(process.env.SAMSA_REGISTRY_KILLS ?? 10);
const sessionTimeoutMs = 1000;
/** Requests to a frozen registry time out after this. */
const responseMsMax = 2000;
const workers = 4;

interface RunningRegistry {
  address: string;
  child: ChildProcess;
}

let directory: string;
let cluster: RunningCluster;
const registries: RunningRegistry[] = [];

before(async () => {
  directory = mkdtempSync(join(tmpdir(), "samsa-registry-kills-"));
  cluster = await RunningCluster.start({
    nodes: 1,
    properties: { "group.min.session.timeout.ms": "100", "group.initial.rebalance.delay.ms": "0" },
  });
  writeFileSync(join(directory, "registry.properties"), `kafkagroup.session.timeout.ms=${sessionTimeoutMs}\n`);
  registries.push(...(await Promise.all([startRegistry(), startRegistry()])));
});

after(async () => {
  for (const { child } of registries) child.kill("SIGKILL");
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

async function startRegistry(): Promise<RunningRegistry> {
  const config = join(directory, "registry.properties");
  const options = ["--bootstrap-server", cluster.bootstrap, "--port", "0", "--command-config", config];
  const [command, args] = samsaCommand(["registry", ...options, "--log-format", "json"]);
  const child = spawn(command, args, { stdio: ["ignore", "pipe", "inherit"] });
  for await (const line of createInterface(child.stdout)) {
    const { message, address } = JSON.parse(line) as { readonly message: string; readonly address: string };
    if (message !== "The schema registry is ready") continue;
    child.stdout.resume();
    return { address, child };
  }
  throw new Error("the registry has ended during its start");
}

/** Returns the schema's id, or undefined if the registry is down or refuses temporarily. */
async function register(address: string, subject: string): Promise<number | undefined> {
  const schema = JSON.stringify({ type: "record", name: subject, fields: [] });
  const request = { method: "POST", body: JSON.stringify({ schema }), signal: AbortSignal.timeout(responseMsMax) };
  const response = await fetch(`${address}/subjects/${subject}/versions`, request).catch(() => undefined);
  const text = await response?.text().catch(() => undefined);
  if (response === undefined || text === undefined) return undefined;
  assert(response.ok || response.status >= 500, `${subject}: ${text}`);
  return (JSON.parse(text) as { readonly id?: number }).id;
}

async function killOrFreeze(registry: RunningRegistry): Promise<void> {
  if (randomInt(2) === 0) {
    registry.child.kill("SIGSTOP");
    await new Promise((resolve) => setTimeout(resolve, randomInt(3 * sessionTimeoutMs)));
    registry.child.kill("SIGCONT");
    return;
  }
  registry.child.kill("SIGKILL");
  await once(registry.child, "exit");
  Object.assign(registry, await startRegistry());
}

test(`each schema keeps one id while two registries are killed or frozen ${kills} times (${brokerUnderTest})`, async () => {
  const ids = new Map<string, number>();
  let isOver = false;
  const work = async (worker: number) => {
    for (let number = 0; !isOver; number++) {
      const subject = `s${worker}x${number}`;
      for (let turn = worker; !ids.has(subject) && !isOver; turn++) {
        const id = await register(registries[turn % registries.length]?.address ?? "", subject);
        if (id !== undefined) ids.set(subject, id);
      }
    }
  };
  const working = Promise.all(Array.from({ length: workers }, (_, worker) => work(worker)));
  for (let kill = 0; kill < kills; kill++) {
    const target = ids.size + randomInt(1, 50);
    while (ids.size < target) await new Promise((resolve) => setTimeout(resolve, 10));
    const registry = registries[randomInt(registries.length)];
    if (registry !== undefined) await killOrFreeze(registry);
  }
  isOver = true;
  await working;
  assert.equal(new Set(ids.values()).size, ids.size, "no id is given twice");
  const later = await startRegistry();
  registries.push(later);
  for (const { address } of registries)
    for (const [subject, id] of ids) {
      const response = await fetch(`${address}/schemas/ids/${id}/versions`);
      assert.deepEqual(await response.json(), [{ subject, version: 1 }], `${subject} at ${address}`);
    }
});
