/** The table of `samsa connect` shows where tasks run if there are several workers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ListedConnector } from "./connect-service.ts";
import { formatConnectorTable } from "./connector-table.ts";

function connector(name: string, ...workers: readonly string[]): ListedConnector {
  const tasks = workers.map((worker, id) => ({ id, state: "RUNNING", worker_id: worker }));
  return { status: { name, type: "source", connector: { state: "RUNNING", worker_id: "a:8083" }, tasks } };
}

test("the connector table lists each connector's workers, unless there is only one worker", () => {
  const rows = connector("rows", "b:8083", "a:8083", "a:8083");
  const lines = formatConnectorTable([rows, connector("files", "b:8083")], 0).split("\n");
  assert.match(lines[0] ?? "", /TASKS AT$/);
  assert.match(lines[1] ?? "", /a:8083 \(2\), b:8083$/);
  assert.match(lines[2] ?? "", /1 {2}b:8083$/);
  assert.doesNotMatch(formatConnectorTable([connector("files", "b:8083")], 0), /8083/);
});

test("the connector table prints a lag that is not available as unknown", () => {
  const unknown = { behind_records: null, behind_bytes: null, behind_ms: null, newest_change_ms: null };
  const shown = (known: object): string =>
    formatConnectorTable(
      [{ ...connector("rows", "a:8083"), progress: { records: 5, skipped: 1, ...unknown, ...known } }],
      0,
    );
  assert.match(shown({}), /5 +1 +unknown +-$/m);
  assert.match(shown({ behind_records: 0 }), /5 +1 +0 /);
});

test("the connector table is followed by the progress of a snapshot, as far as it is known", () => {
  const lag = { behind_records: null, behind_bytes: null, behind_ms: null, newest_change_ms: null };
  const shown = (estimatedRows: number | null, leftMs: number | null): string | undefined => {
    const snapshot = { tables: 4, tables_done: 1, rows: 2500, estimated_rows: estimatedRows, left_ms: leftMs };
    const progress = { records: 5, skipped: 0, ...lag, snapshot };
    return formatConnectorTable([{ ...connector("shop", "a:8083"), progress }], 0)
      .split("\n")
      .at(-2);
  };
  assert.equal(shown(10_000, 2100), "Snapshot of shop: 1 of 4 tables, 2,500 of about 10,000 rows, about 3 s left.");
  assert.equal(shown(null, null), "Snapshot of shop: 1 of 4 tables, 2,500 rows.");
});
