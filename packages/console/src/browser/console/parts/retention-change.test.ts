/** The records that a change of settings deletes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findMissingUnit, findRetentionLosses, type SettingValues } from "./retention-change.ts";

const topic = { "cleanup.policy": "delete", "retention.ms": "604800000", "retention.bytes": "-1" };
const lossesOf = (before: SettingValues, change: SettingValues) =>
  findRetentionLosses(before, { ...before, ...change });

test("a shorter retention, a size limit and compaction each lose records, and a longer retention loses none", () => {
  assert.deepEqual(lossesOf(topic, { "retention.ms": "30" }), [{ kind: "age", ms: 30 }]);
  assert.deepEqual(lossesOf(topic, { "retention.bytes": "1024" }), [{ kind: "size", bytes: 1024 }]);
  assert.deepEqual(lossesOf(topic, { "cleanup.policy": "compact" }), [{ kind: "compaction" }]);
  assert.deepEqual(lossesOf({ "remote.storage.enable": "true" }, { "remote.storage.enable": "false" }), [
    { kind: "remote" },
  ]);
  assert.deepEqual(lossesOf(topic, { "retention.ms": null }), [{ kind: "default age" }]);
  for (const value of ["-1", "1209600000"]) assert.deepEqual(lossesOf(topic, { "retention.ms": value }), []);
});

test("the retention of a compacted topic only applies once its policy has delete", () => {
  const compacted = { ...topic, "cleanup.policy": "compact" };
  assert.deepEqual(lossesOf(compacted, { "retention.ms": "30" }), []);
  assert.deepEqual(lossesOf(compacted, { "cleanup.policy": "compact, delete" }), [{ kind: "age", ms: 604_800_000 }]);
});

test("a broker's retention falls back to its hours", () => {
  const broker = { "log.cleanup.policy": "delete", "log.retention.ms": null, "log.retention.hours": "168" };
  assert.deepEqual(lossesOf(broker, { "log.retention.ms": "1209600000" }), []);
  assert.deepEqual(lossesOf(broker, { "log.retention.ms": "1000" }), [{ kind: "age", ms: 1000 }]);
  assert.deepEqual(findRetentionLosses({ ...broker, "log.retention.ms": "-1" }, broker), [
    { kind: "age", ms: 604_800_000 },
  ]);
});

test("a retention needs a unit, and other numbers do not", () => {
  for (const setting of ["retention.ms", "log.retention.bytes", "delete.retention.ms"])
    assert.match(findMissingUnit(setting, " 30 ") ?? "", /unit/);
  for (const text of ["30 days", "-1", "-2", "no limit"])
    assert.equal(findMissingUnit("retention.ms", text), undefined);
  assert.equal(findMissingUnit("min.insync.replicas", "2"), undefined);
});
