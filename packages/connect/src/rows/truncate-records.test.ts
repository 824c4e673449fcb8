/** Truncate records and old rows that transforms drop, and the keys that a truncate record deletes in Redis. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: users write such texts as settings
import assert from "node:assert/strict";
import { test } from "node:test";
import { truncateHeaderName } from "../connector/rows/truncate-header.ts";
import { isRedisValueSinkRow } from "../connectors/redis/stored-rows.ts";
import type { ConnectRecord } from "../transforms/index.ts";
import { transformsDroppedBeforeImage, transformsDroppedTruncate } from "./truncate-records.ts";

function event(op: string): ConnectRecord {
  const value = { op, before: null, after: op === "t" ? null : { id: 1 }, source: { schema: "public", table: "a" } };
  return {
    ...{ topic: "a", key: { value: null }, value: { value }, headers: [] },
    ...{ partition: undefined, offset: undefined, timestampMs: undefined },
  };
}

test("Connect detects that transforms have dropped a truncate record or stripped its truncate marker", () => {
  const envelope = event("t");
  const empty = { ...envelope, value: { value: null } };
  const unwrapped = { ...empty, headers: [{ key: truncateHeaderName, value: true }] };
  assert.equal(transformsDroppedTruncate(envelope, unwrapped), false);
  assert.equal(transformsDroppedTruncate(envelope, empty), true);
  assert.equal(transformsDroppedTruncate(unwrapped, undefined), true);
  assert.equal(transformsDroppedTruncate(empty, undefined), false);
});

test("Connect detects that transforms have dropped the before image of a keyless update or delete", () => {
  const row = { ...event("u"), value: { value: { id: 1 } } };
  assert.equal(transformsDroppedBeforeImage(event("u"), row), true);
  assert.equal(transformsDroppedBeforeImage(event("d"), { ...row, value: { value: null } }), true);
  assert.equal(transformsDroppedBeforeImage(event("c"), row), false);
  assert.equal(transformsDroppedBeforeImage(event("u"), event("u")), false);
  assert.equal(transformsDroppedBeforeImage(event("u"), { ...row, key: row.value }), false);
});

test("the Redis sink recognizes a key such as users:7 as one of its rows, but not users:count or users:7:profile", () => {
  for (const [name, stored, expected] of [
    ["users:7", { id: 7, name: "Ada" }, true],
    ["users:7:2026-01-01Z", { id: "7", day: "2026-01-01" }, true],
    ["users:x,y%3Az", { a: "x", b: "y:z" }, true],
    ["users:count", 5, false],
    ["users:7:profile", { id: 7, theme: "dark" }, false],
  ] as const)
    assert.equal(isRedisValueSinkRow(name, stored, "users:${key}"), expected, name);
  assert.equal(isRedisValueSinkRow("app:7:users", { id: 7 }, "app:${key}:users"), true);
});
