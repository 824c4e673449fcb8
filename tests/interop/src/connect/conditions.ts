/** Waits for what connectors do in the background. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ConnectWorker } from "./workers.ts";

const pollMs = 50;

/** Fails with the difference if the value does not become the expected one. */
export async function eventuallyEquals(read: () => unknown, expected: unknown, timeoutMs = 60_000): Promise<void> {
  const endMs = Date.now() + timeoutMs;
  for (let value = await read(); !isDeepStrictEqual(value, expected); value = await read()) {
    if (Date.now() > endMs) assert.deepEqual(value, expected);
    await sleep(pollMs);
  }
}

/** The state of the first task with its trace, or that of the connector if it has no task. */
export async function statusOf(worker: ConnectWorker, name: string): Promise<string> {
  type Status = { readonly state: string; readonly trace?: string };
  const status = await worker.call("GET", `/connectors/${name}/status`).catch(() => ({}));
  const { connector, tasks } = status as { readonly connector?: Status; readonly tasks?: readonly Status[] };
  const { state = "", trace = "" } = tasks?.[0] ?? connector ?? {};
  return `${state} ${trace}`.trim();
}

export function statusMatches(worker: ConnectWorker, name: string, pattern: RegExp): Promise<void> {
  return eventuallyEquals(async () => {
    const status = await statusOf(worker, name);
    return pattern.test(status) ? pattern : status;
  }, pattern);
}
