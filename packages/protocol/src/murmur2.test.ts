/**
 * Compares the hash of keys with a thousand vectors of Apache Kafka's `Utils.murmur2`, which `npm run interop --
 * client-keys` records.
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { murmur2 } from "./murmur2.ts";

test("murmur2 gives the same key hashes as the Java client", () => {
  const lines = readFileSync(join(import.meta.dirname, "testdata", "murmur2.txt"), "utf8")
    .trimEnd()
    .split("\n");
  assert.equal(lines.length, 1000);
  for (const line of lines) {
    const [hash, key = ""] = line.split(" ");
    assert.equal(murmur2(Buffer.from(key, "hex")), Number(hash), key);
  }
});
