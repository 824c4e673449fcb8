/** The first total of a key or a window subtracts nothing from the groups of a later `groupBy`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { int64, text } from "@samsa/client";
import { session, sliding, tumbling } from "../dsl/aggregations/windows.ts";
import { Builder } from "../dsl/builder.ts";
import type { Table } from "../dsl/table.ts";
import { test as driverOf } from "../testing/test-driver.ts";

const texts = { key: text, value: text };
const windows = {
  keys: undefined,
  tumbling: tumbling({ sizeMs: 10, graceMs: 50 }),
  sliding: sliding({ differenceMs: 10, graceMs: 50 }),
  sessions: session({ gapMs: 5, graceMs: 50 }),
};

for (const [name, window] of Object.entries(windows))
  test(`the count of a table of counts is its number of rows: ${name}`, () => {
    const builder = new Builder();
    const byKey = builder.stream("in", texts).groupByKey();
    const counts = (window === undefined ? byKey.count() : byKey.window(window as never).count()) as Table<
      unknown,
      number
    >;
    const rows = new Map<string, number | null>();
    let total = 0;
    counts.toStream().forEach((count, key) => void rows.set(JSON.stringify(key), count));
    counts
      .filter(() => true)
      .groupBy((count) => ["all", count], { key: text, value: int64 })
      .count()
      .toStream()
      .forEach((count) => {
        total = count;
      });
    const driver = driverOf(builder);
    for (const [index, key] of [..."abcaab"].entries())
      driver.topic("in").send({ key, value: "x", timestamp: 100 + 3 * index });
    assert.equal(total, [...rows.values()].filter((count) => count !== null).length);
    assert.ok(total >= 3);
  });
