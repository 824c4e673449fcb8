/** Names in certificates are formatted exactly as in Java. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { formatDistinguishedName } from "./distinguished-name.ts";

test("certificate subjects are formatted like X500Principal.getName() of Java 17", () => {
  const lines = readFileSync(join(import.meta.dirname, "testdata", "java-names.tsv"), "utf8")
    .trimEnd()
    .split("\n");
  assert(lines.length > 10);
  for (const line of lines) {
    const [encoded = "", expected] = line.split("\t");
    const name = Buffer.from(encoded, "hex");
    // Without the tag and the length, which take one byte each here.
    assert.equal(formatDistinguishedName(name.subarray(2)), expected);
  }
});

test("reading the subject of a truncated certificate throws an error", () => {
  assert.throws(() => formatDistinguishedName(Buffer.from("300d310b30090603", "hex")), RangeError);
});
