/** Requests whose connection has gone silent. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { Clock } from "@samsa/env";
import { rejectIfSilent } from "./silent-connection.ts";

/** Returns what has happened to a request without a response after ten intervals. */
async function outcomeOf(isExecuting: () => Promise<boolean>): Promise<string[]> {
  const events: string[] = [];
  const timers: (() => void)[] = [];
  const setTimer = (_: number, run: () => void) => {
    timers.push(run);
    return { cancel() {} };
  };
  const probe = {
    system: "PostgreSQL",
    clock: { setTimer } as unknown as Clock,
    isExecuting,
    close: () => events.push("closed"),
  };
  rejectIfSilent(new Promise(() => {}), probe).catch((error: Error) => events.push(error.message));
  for (let interval = 0; interval < 10; interval++) {
    timers.shift()?.();
    await setImmediate();
  }
  return events;
}

test("a request continues while the server executes it", async () => {
  assert.deepEqual(await outcomeOf(async () => true), []);
});

test("a request fails if the server is idle, refuses the probe or does not respond to it", async () => {
  for (const probe of [
    async () => false,
    () => Promise.reject(new Error("refused")),
    () => new Promise<boolean>(() => {}),
  ])
    assert.deepEqual(await outcomeOf(probe), [
      "closed",
      "PostgreSQL has not responded for 120 s, so the connection is closed.",
    ]);
});
