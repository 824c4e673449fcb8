/** The share of the pool that each path gets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ThreadShares, threadsNeeded } from "./thread-shares.ts";

test("a log directory's share grows with the pool, and shrinks to two threads of each kind", () => {
  const slots = [4, threadsNeeded(1), 2 * threadsNeeded(1)].map((threads) => {
    const shares = new ThreadShares(threads);
    shares.addLogDirectories(["/data"]);
    const { read, write, sync } = shares.of("/data/orders-0");
    return [read.slots, write.slots, sync.slots].join();
  });
  assert.deepEqual(slots, ["2,2,2", "4,8,8", "8,16,16"]);
});
