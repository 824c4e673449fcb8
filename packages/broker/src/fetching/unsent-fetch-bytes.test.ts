/**
 * The bound on records that clients have not received: its room, the release of bytes, and which clients are
 * disconnected when it is full.
 */

import assert from "node:assert";
import { test } from "node:test";
import { sleep } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { stalledConsumerTimeoutMs } from "../limits.ts";
import { UnsentFetchBytes } from "./unsent-fetch-bytes.ts";

function readOf(sizeInBytes: number) {
  return { error: 0, parts: [], sizeInBytes, cutShort: undefined, abortedTransactions: [], release() {} };
}

test("the bytes of unsent fetch responses count against the broker's memory limit until they are released", () => {
  const { clock } = createSimulation({ seed: 1 }).world("node");
  const unsent = new UnsentFetchBytes({ clock, readers: [], bytesMax: 100 });
  const [first, second] = [unsent.hold(readOf(60)), unsent.hold(readOf(70))];
  assert.strictEqual(unsent.room, 0);
  first?.release();
  assert.strictEqual(unsent.room, 30);
  second?.release();
  assert.strictEqual(unsent.room, 100);
});

test("above the limit on unsent fetch bytes, only as many stalled consumers as needed are disconnected", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("node");
  const requested: number[][] = [];
  const closing = (closes: number) => ({
    closeStalled(stalledMs: number, bytes: number) {
      requested.push([stalledMs, bytes]);
      return closes;
    },
  });
  const unsent = new UnsentFetchBytes({ clock, readers: [closing(30), closing(50), closing(0)], bytesMax: 100 });
  unsent.hold(readOf(100));
  assert.deepStrictEqual(requested, []);
  unsent.hold(readOf(50));
  assert.deepStrictEqual(requested, [
    [stalledConsumerTimeoutMs, 50],
    [stalledConsumerTimeoutMs, 20],
  ]);
  unsent.hold(readOf(1));
  assert.strictEqual(requested.length, 2);
  const later = sleep(clock, stalledConsumerTimeoutMs);
  await simulation.settle(later, { eventsMax: 100 });
  unsent.hold(readOf(1));
  assert.strictEqual(requested.length, 4);
});
