/** Truncate records of tables that share a topic. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SinkRecord } from "../connector/index.ts";
import { truncateHeader } from "../connector/truncate-header.ts";
import { isStoredRow } from "../connectors/redis/stored-rows.ts";
import { hasMergedTables, rowChangeOf } from "../connectors/row-changes/row-change.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { isOldRowDropped, isTruncateDropped, Routes } from "./truncate-records.ts";

function routed(routes: Routes, table: string, op: string): ConnectRecord {
  const value = { op, before: null, after: op === "t" ? null : { id: 1 }, source: { schema: "public", table } };
  const given: ConnectRecord = {
    ...{ topic: table, key: { value: null }, value: { value }, headers: [] },
    ...{ partition: undefined, offset: undefined, timestampMs: undefined },
  };
  return routes.add(given, { ...given, topic: "orders" });
}

const isMerged = (record: ConnectRecord, format: string): boolean =>
  hasMergedTables(rowChangeOf(record as SinkRecord, false)!, format);

test("a truncate record does not apply to a target with other tables of its topic, also after a restart", () => {
  const first = new Routes(() => undefined);
  routed(first, "a", "c");
  assert.equal(isMerged(routed(first, "a", "t"), "${topic}"), false);
  const [stored] = first.take();
  assert.deepEqual(first.take(), []);
  const second = new Routes(() => stored?.offset);
  const truncate = routed(second, "b", "t");
  assert.equal(isMerged(truncate, "${topic}"), true);
  assert.equal(isMerged(truncate, "${schema}.${table}"), false);
  const [merged] = second.take();
  assert.equal(isMerged(routed(new Routes(() => merged?.offset), "a", "t"), "${topic}"), true);
});

test("a truncate record is dropped if the transforms leave neither a value nor its header", () => {
  const envelope = routed(new Routes(() => undefined), "a", "t");
  const empty = { ...envelope, value: { value: null } };
  const unwrapped = { ...empty, headers: [{ key: truncateHeader, value: true }] };
  assert.equal(isTruncateDropped(envelope, unwrapped), false);
  assert.equal(isTruncateDropped(envelope, empty), true);
  assert.equal(isTruncateDropped(unwrapped, undefined), true);
  assert.equal(isTruncateDropped(empty, undefined), false);
});

test("the old row is dropped if an update or a deletion has neither a key nor its envelope", () => {
  const event = (op: string): ConnectRecord => routed(new Routes(() => undefined), "a", op);
  const row = { ...event("u"), value: { value: { id: 1 } } };
  assert.equal(isOldRowDropped(event("u"), row), true);
  assert.equal(isOldRowDropped(event("d"), { ...row, value: { value: null } }), true);
  assert.equal(isOldRowDropped(event("c"), row), false);
  assert.equal(isOldRowDropped(event("u"), event("u")), false);
  assert.equal(isOldRowDropped(event("u"), { ...row, key: row.value }), false);
});

test("a Redis key is treated as a row only if its name is built from the row's values", () => {
  for (const [name, stored, expected] of [
    ["users:7", { id: 7, name: "Ada" }, true],
    ["users:7:2026-01-01Z", { id: "7", day: "2026-01-01" }, true],
    ["users:x,y%3Az", { a: "x", b: "y:z" }, true],
    ["users:count", 5, false],
    ["users:7:profile", { id: 7, theme: "dark" }, false],
  ] as const)
    assert.equal(isStoredRow(name, stored, "users:${key}"), expected, name);
  assert.equal(isStoredRow("app:7:users", { id: 7 }, "app:${key}:users"), true);
});
