/** Retention settings in words. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatRetention } from "./retention.ts";

const of = (policy: string, ms: string, bytes: string) =>
  formatRetention({ "cleanup.policy": policy, "retention.ms": ms, "retention.bytes": bytes });

test("the console's retention summary of a topic combines time, size and compaction", () => {
  assert.equal(of("delete", "604800000", "-1"), "7 days");
  assert.equal(of("delete", "604800000", "1073741824"), "7 days or 1 GB a partition");
  assert.equal(of("delete", "-1", "-1"), "everything");
  assert.equal(of("delete", "9223372036854775807", "-1"), "everything");
  assert.equal(of("", "604800000", "-1"), "everything");
  assert.equal(of("compact", "604800000", "-1"), "compacted");
  assert.equal(of("compact,delete", "3600000", "-1"), "compacted, for 1 hour");
  assert.equal(formatRetention({}), "");
});
