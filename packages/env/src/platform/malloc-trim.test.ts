/** The resident memory of this process. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { loadMallocTrim } from "./malloc-trim.ts";

const trim = loadMallocTrim();

test("freed buffers between live ones go back to the system", { skip: trim === undefined }, () => {
  const buffers = Array.from({ length: 1000 }, () => new Uint8Array(64_000).fill(1).buffer);
  for (const [index, buffer] of buffers.entries()) if (index % 10 > 0) buffer.transfer(0);
  const before = process.memoryUsage.rss();
  trim?.();
  assert(before - process.memoryUsage.rss() > 20_000_000);
});
