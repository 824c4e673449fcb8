/** Values of settings in words, and the command for a change. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildAlterConfigCommand, formatConfigValue } from "./settings.ts";

test("large config values are displayed with readable units", () => {
  const of = (name: string, value: string | null) => formatConfigValue({ name, value, source: "DEFAULT_CONFIG" });
  assert.equal(of("retention.ms", "604800000"), "7 days");
  assert.equal(of("retention.ms", "-1"), "no limit");
  assert.equal(of("segment.bytes", "1073741824"), "1 GB");
  assert.equal(of("flush.messages", "9223372036854775807"), "no limit");
  assert.deepEqual(
    [of("min.insync.replicas", "2"), of("cleanup.policy", "delete"), of("broker.rack", null)],
    ["", "", ""],
  );
});

test("the equivalent command for a config change names the same resource as the console page", () => {
  const change = { type: "topic", name: "orders", setting: "cleanup.policy" } as const;
  assert.equal(
    buildAlterConfigCommand({ ...change, value: "compact,delete" }).join(" "),
    "configs alter --topic orders --add-config cleanup.policy=[compact,delete]",
  );
  assert.equal(
    buildAlterConfigCommand({ ...change, value: null }).join(" "),
    "configs alter --topic orders --delete-config cleanup.policy",
  );
  assert.equal(
    buildAlterConfigCommand({ type: "broker", name: "", setting: "x", value: "1" }).join(" "),
    "configs alter --broker-defaults --add-config x=1",
  );
});
