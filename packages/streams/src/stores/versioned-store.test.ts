/** Compares a versioned store with a plain list of all its changes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows } from "./memory/memory-rows.ts";
import type { ChangelogRecord } from "./store-definition.ts";
import { versionedStore } from "./versioned-store.ts";

const definition = versionedStore({ key: text, value: text }, 50);

interface Change {
  readonly value: string | null;
  readonly timestamp: number;
}

test("a versioned store returns each key's value as of any timestamp, despite late updates and deletes", () => {
  const { random } = createSimulation({ seed: 3 }).world("versions");
  const rows = new InMemoryStoreRows(definition.groupBytes);
  const changelog: ChangelogRecord[] = [];
  const store = definition.open({
    name: "v",
    rows,
    writeChange: (key, value, timestamp) => void changelog.push({ key, value, timestamp, headers: [] }),
  });
  const changes = new Map(["a", "b", "c"].map((key) => [key, [] as Change[]]));
  const expected = (key: string, asOfMs: number): Change | null => {
    const before = changes.get(key)!.filter(({ timestamp }) => timestamp <= asOfMs);
    const last = before.at(-1);
    return last === undefined || last.value === null ? null : last;
  };
  let now = 0;
  for (let step = 0; step < 3000; step++) {
    const key = ["a", "b", "c"][random.integer(3)]!;
    const timestamp = Math.max(0, now + 3 - random.integer(80));
    const change: Change = { value: random.integer(4) === 0 ? null : String(step), timestamp };
    const list = changes.get(key)!;
    const isTooLate = timestamp < now - 50;
    const isLatest = !list.some((other) => other.timestamp > timestamp);
    assert.equal(store.put(key, change.value, timestamp), isTooLate ? "too late" : isLatest ? "latest" : "earlier");
    now = Math.max(now, timestamp);
    if (!isTooLate) {
      const index = list.findLastIndex((other) => other.timestamp <= timestamp);
      if (list[index]?.timestamp === timestamp) list[index] = change;
      else list.splice(index + 1, 0, change);
    }
    for (const each of changes.keys()) {
      const latest = expected(each, now);
      assert.deepEqual(store.get(each), latest);
      const asOfMs = now - random.integer(60);
      const isKnown = asOfMs >= now - 50 || (latest !== null && latest.timestamp <= asOfMs);
      assert.deepEqual(store.get(each, asOfMs), isKnown ? expected(each, asOfMs) : null, `${each} as of ${asOfMs}`);
    }
  }
  assert(Array.from(rows.range()).length < 200, "what is too old for the history goes");
  const restored = new InMemoryStoreRows(definition.groupBytes);
  for (const record of changelog) definition.restore?.(restored, record);
  const again = definition.open({ name: "v", rows: restored, writeChange() {} });
  for (const key of changes.keys())
    for (let asOfMs = now - 50; asOfMs <= now; asOfMs++)
      assert.deepEqual(again.get(key, asOfMs), store.get(key, asOfMs));
});
