/** Which Iceberg tables a backup cannot fill again. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TopicBackup } from "./manifest.ts";
import { topicsWithUnsavedTableRows } from "./unsaved-tables.ts";

function topic(name: string, configs: TopicBackup["configs"], startOffset: number, isCompacted = false): TopicBackup {
  const partitions = [{ startOffset, endOffset: 10, lastBatch: "", objects: [] }];
  return { name, id: name, partitionCount: 1, replicationFactor: 1, isCompacted, configs, partitions };
}

test("a table is saved only while its topic has every record that the table needs", () => {
  const table = { "samsa.table.name": "t" };
  const latest = { ...table, "samsa.table.latest": "true" };
  const topics = [
    topic("no-table", { "samsa.table.name": "" }, 5),
    topic("whole", table, 0),
    topic("expired", table, 5),
    topic("compacted", table, 0, true),
    topic("compacted-latest", latest, 0, true),
    topic("expired-latest", latest, 5),
  ];
  assert.deepEqual(topicsWithUnsavedTableRows(topics), ["expired", "compacted", "expired-latest"]);
});
