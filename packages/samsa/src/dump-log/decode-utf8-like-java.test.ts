/** Malformed text is decoded like Java's `new String(bytes, UTF_8)`; the expected values are from JDK 21. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeUtf8LikeJava } from "./decode-utf8-like-java.ts";

test("dump-log replaces malformed UTF-8 with the same replacement characters as Java", () => {
  const replacement = "�";
  const expected: readonly (readonly [string, string])[] = [
    ["61c3b662", "aöb"],
    ["61eda08062", `a${replacement}b`],
    ["61eda062", `a${replacement}b`],
    ["61eda0", `a${replacement}`],
    ["ed9fbf", "\ud7ff"],
    ["ed61", `${replacement}a`],
    ["ed", replacement],
    ["e180", replacement],
    ["f09f9880", "😀"],
    ["f09f98", replacement],
    ["c080", replacement + replacement],
  ];
  for (const [bytes, text] of expected) assert.equal(decodeUtf8LikeJava(Buffer.from(bytes, "hex")), text, bytes);
});
