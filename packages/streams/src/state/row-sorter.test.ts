/** The external sort of a restore, on a simulated disk. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryRowLog } from "./row-log.ts";
import { FileRowSorter } from "./row-sorter.ts";

test("the sorter yields the latest row of each key in order, also for empty keys and prefixes of other keys", () => {
  const { files, random } = createSimulation({ seed: 1 }).world("application");
  for (const prefix of ["", "common-"]) {
    const sorter = new FileRowSorter({ files, path: "/0.sorting", bytesMax: () => 10_000 });
    const expected = new Map<string, unknown>();
    for (let timestamp = 0; timestamp < 2000; timestamp++) {
      const id = prefix + Array.from({ length: random.integer(8) }, () => "\0aÿ"[random.integer(3)]).join("");
      const row = random.integer(5) === 0 ? null : { value: Buffer.alloc(random.integer(3), 7), timestamp };
      sorter.set(Buffer.from(id, "latin1"), row);
      expected.set(id, row);
    }
    assert.deepEqual(
      Array.from(sorter.sorted(), ([key, row]) => [key.toString("latin1"), row]),
      [...expected.keys()].sort().map((id) => [id, expected.get(id)]),
    );
    assert(sorter.runCount > 1);
    sorter.close();
  }
});

test("the sorter keeps one run in memory, whatever the number of rows", (context) => {
  const { files } = createSimulation({ seed: 1 }).world("application");
  const append = context.mock.method(InMemoryRowLog.prototype, "append");
  for (const rows of [100, 1000]) {
    const sorter = new FileRowSorter({ files, path: "/0.sorting", bytesMax: () => 10_000 });
    for (let row = 0; row < rows; row++) sorter.set(Buffer.from(`${row}`), { value: Buffer.alloc(500), timestamp: 0 });
    const log = append.mock.calls.at(-1)?.this as InMemoryRowLog;
    assert(log.bytes < 30_000, `${log.bytes} bytes for ${rows} rows`);
    sorter.close();
  }
});
