/** A lease at a lock server that has replayed more statements. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { LeaseReply } from "./lease-messages.ts";
import { RemoteLease } from "./remote-lease.ts";

test("a server that is behind the lock server replays its statements before it uses a lock", async () => {
  const awaited: number[] = [];
  const reply: LeaseReply = { status: "done", result: true, lockCount: 1, after: 7 };
  const lockAfter = (last: number): Promise<boolean> =>
    new RemoteLease({
      lockServer: { id: "one", endpoint: "one:1" },
      world: createSimulation({ seed: 1 }).world("two"),
      async *forwardQuery() {
        yield JSON.stringify([JSON.stringify(reply)]);
      },
      lastStatement: () => last,
      caughtUp(number) {
        awaited.push(number);
        return Promise.reject(new Error("The log has failed."));
      },
      onUnreachable: (error) => assert.ifError(error),
    }).lock(["row"], { timeoutMs: 1000, signal: new AbortController().signal });
  assert.equal(await lockAfter(7), true);
  await assert.rejects(lockAfter(6), /The log has failed/);
  assert.deepEqual(awaited, [7]);
});
