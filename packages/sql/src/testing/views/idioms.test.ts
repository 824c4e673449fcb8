/** `testdata/idioms.txt` has queries, and below each its rows in PostgreSQL 15, with `sent` as timestamptz and `lines` as jsonb. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { SimulatedView } from "./simulated-view.ts";

const { random } = createSimulation({ seed: 1 }).world("views");
const source =
  "CREATE TABLE e (id INT PRIMARY KEY, n INT, tag VARCHAR, sent VARCHAR, lines VARCHAR) WITH (KAFKA_TOPIC = 'e', FORMAT = 'JSON');";
const rows = [
  {
    n: 5,
    tag: "x",
    sent: "2026-05-04T09:10:00Z",
    lines: [
      { sku: "a", id: 3, tags: ["p", null] },
      { sku: "b", id: 1 },
    ],
  },
  { n: 2, tag: "x", sent: "2026-05-04T11:40:00+02:00", lines: [] },
  { n: 7, tag: "y", sent: "2026-05-04T10:00:00Z", lines: [{ sku: "a", id: 2 }] },
  { tag: "w" },
];

/** Each row replaces another one. */
function resultOf(query: string): string {
  const view = new SimulatedView(`${source} CREATE MATERIALIZED VIEW v AS ${query};`, random, 2);
  for (const [timestamp, version] of [rows.toReversed(), rows].entries()) {
    for (const [index, row] of version.entries())
      view.send({ topic: "e", partition: 0, key: String(index + 1), value: JSON.stringify(row), timestamp });
    view.settle();
  }
  assert.deepEqual(view.problems, []);
  return view.rows.join(" ");
}

const recorded = readFileSync(join(import.meta.dirname, "testdata", "idioms.txt"), "utf8");
for (const [, query = "", result] of recorded.matchAll(/^(.+)\n {2}(.+)$/gm))
  test(`a view has PostgreSQL's rows for ${query}`, () => assert.equal(resultOf(query), result));

test("a window over an ISO text applies the text's offset", () => {
  assert.equal(
    resultOf("SELECT window_start::text FROM TUMBLE(TABLE e, DESCRIPTOR(sent), INTERVAL '1' HOUR) WHERE id = 2"),
    '{"window_start":"2026-05-04 09:00:00"}',
  );
});
