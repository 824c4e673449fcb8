/** Partitions chosen by Java's hash, compared with values from Java. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { partitionFor } from "./partition-for.ts";

test("a group id maps to the same __consumer_offsets partition as in Kafka", () => {
  // Java: "my-group".hashCode() is -1906497762, "polygenelubricants".hashCode() the lowest integer.
  assert.equal(partitionFor("my-group", 50), 1906497762 % 50);
  assert.equal(partitionFor("polygenelubricants", 50), 0);
  assert.equal(partitionFor("", 50), 0);
});
