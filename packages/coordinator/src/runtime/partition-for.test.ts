/** Partitions chosen by Java's hash, compared with values from Java. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { coordinatorPartitionFor } from "./partition-for.ts";

test("a group id maps to the same __consumer_offsets partition as in Kafka", () => {
  // Java: "my-group".hashCode() is -1906497762, "polygenelubricants".hashCode() the lowest integer.
  assert.equal(coordinatorPartitionFor("my-group", 50), 1906497762 % 50);
  assert.equal(coordinatorPartitionFor("polygenelubricants", 50), 0);
  assert.equal(coordinatorPartitionFor("", 50), 0);
});
