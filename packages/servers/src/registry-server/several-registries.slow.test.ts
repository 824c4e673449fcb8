/**
 * Two registries of one cluster, each a process of its own. One is frozen in the middle of registrations, and wakes up
 * when the other one writes; then that one is killed. No id is given twice, and what was registered is there.
 */
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { startNode } from "samsa";

const main = join(import.meta.dirname, "../../../samsa/src/main.ts");
const sessionTimeoutMs = 800;
/** A frozen registry serves nobody. */
const responseTimeoutMs = 1500;

interface Served {
  readonly address: string;
  readonly child: ChildProcess;
}

async function startRegistry(context: TestContext, brokers: string, config: string): Promise<Served> {
  const args = ["registry", "--bootstrap-server", brokers, "--port", "0", "--command-config", config];
  const child = spawn(process.execPath, [main, ...args, "--log-format", "json"], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  context.after(() => child.kill("SIGKILL"));
  for await (const line of createInterface(child.stdout)) {
    const { message, address } = JSON.parse(line) as { readonly message: string; readonly address: string };
    if (message !== "The schema registry is ready") continue;
    child.stdout.resume();
    return { address, child };
  }
  throw new Error("the registry has ended");
}

/** Returns the id; undefined if the registry does not respond, or refuses for the moment. */
async function register({ address }: Served, subject: string): Promise<number | undefined> {
  const schema = JSON.stringify({ type: "record", name: subject, fields: [] });
  const request = { method: "POST", body: JSON.stringify({ schema }), signal: AbortSignal.timeout(responseTimeoutMs) };
  try {
    const response = await fetch(`${address}/subjects/${subject}/versions`, request);
    const { id, message } = (await response.json()) as { readonly id?: number; readonly message?: string };
    assert(response.ok || response.status >= 500, `${subject}: ${response.status} ${message}`);
    return id;
  } catch (error) {
    if (error instanceof assert.AssertionError) throw error;
    return undefined;
  }
}

test("schema ids stay unique when one of two registries is frozen and the other is killed", async (context) => {
  await using node = await startNode({ properties: { "group.min.session.timeout.ms": "100" } });
  const directory = mkdtempSync(join(tmpdir(), "samsa-registry-"));
  context.after(() => rmSync(directory, { recursive: true }));
  const config = join(directory, "registry.properties");
  writeFileSync(config, `kafkagroup.session.timeout.ms=${sessionTimeoutMs}\n`);
  const start = () => startRegistry(context, node.bootstrapServers, config);
  const registries = await Promise.all([start(), start()]);
  const ids = new Map<string, number>();
  let isOver = false;
  const work = async (worker: number) => {
    for (let number = 0; !isOver; number++) {
      const subject = `s${worker}x${number}`;
      for (let turn = worker; !ids.has(subject) && !isOver; turn++) {
        const registry = registries[turn % registries.length];
        const id = registry === undefined ? undefined : await register(registry, subject);
        if (id !== undefined) ids.set(subject, id);
      }
    }
  };
  const workers = Promise.all([0, 1, 2, 3].map(work));
  const untilMore = async (more: number) => {
    const requested = ids.size + more;
    while (ids.size < requested) await new Promise((resolve) => setTimeout(resolve, 10));
  };
  const [first, second] = registries.toSorted((a, b) => (a.address < b.address ? -1 : 1));
  assert(first !== undefined && second !== undefined);
  await untilMore(20);
  first.child.kill("SIGSTOP");
  await untilMore(20);
  first.child.kill("SIGCONT");
  await untilMore(20);
  second.child.kill("SIGKILL");
  await untilMore(20);
  isOver = true;
  await workers;
  assert.equal(new Set(ids.values()).size, ids.size, "no id is given twice");
  for (const [subject, id] of ids) {
    const response = await fetch(`${first.address}/schemas/ids/${id}/versions`);
    assert.deepEqual(await response.json(), [{ subject, version: 1 }]);
  }
});
