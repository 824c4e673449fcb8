/** The check of a store that several nodes share. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryObjectStore } from "../testing/memory-store.ts";

test("the check of a warehouse accepts the store while other nodes check it, too", async () => {
  const store = new MemoryObjectStore();
  const checks: Promise<void>[] = [];
  for (let node = 0; node < 6; node++) {
    checks.push(store.warehouse.check());
    // Each node is one request behind the previous one.
    await store.warehouse.writeNew("s3://lake/shop/other", Buffer.of());
  }
  await Promise.all(checks);
  assert.deepEqual([...store.objects.keys()], ["shop/other"]);
});
