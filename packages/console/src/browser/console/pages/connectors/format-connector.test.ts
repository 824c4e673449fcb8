/** What the page says about a connector that has failed, and about one that is behind. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Connector, extractTraceMessages, formatConnectorLag } from "./format-connector.ts";

test("the connector page shows only the messages of a Java stack trace, without the frames", () => {
  const trace = [
    "org.apache.kafka.connect.errors.ConnectException: Tolerance exceeded in error handler",
    "\tat org.apache.kafka.connect.runtime.WorkerSinkTask.execute(WorkerSinkTask.java:206)",
    "Caused by: java.net.ConnectException: Connection refused",
    "\t... 14 more",
  ];
  assert.equal(extractTraceMessages(trace.join("\n")), `${trace[0]}\n${trace[2]}`);
  assert.equal(extractTraceMessages("orders.csv is missing\n at the place"), "orders.csv is missing\n at the place");
});

test("a connector's lag is shown in records or bytes, with the age of the oldest record", () => {
  const lag = (behindRecords: number | null, behindBytes: number | null, waitingMs: number | null, label = "Running") =>
    formatConnectorLag({
      status: { label },
      progress: { records: 1, skipped: 0, behindRecords, behindBytes, waitingMs },
    } as Connector);
  assert.equal(lag(null, 0, null, "Not current"), "unknown");
  assert.equal(lag(1204, null, 180_000), "1,204 records, 3 minutes");
  assert.equal(lag(1, null, null), "1 record");
  assert.equal(lag(0, null, 0), "nothing");
  assert.equal(lag(null, 2048, 1000), "2 KB, 1 second");
  assert.equal(lag(null, null, null), "unknown");
  assert.equal(formatConnectorLag({ progress: null } as Connector), "");
});

test("a source in a snapshot shows its progress and the time left instead of its lag", () => {
  const lag = (estimatedRows: number | null, leftMs: number | null) =>
    formatConnectorLag({ progress: { behindBytes: 0, snapshot: { rows: 2500, estimatedRows, leftMs } } } as Connector);
  assert.equal(lag(10_000, 2100), "snapshot: 25 %, 3 seconds left");
  assert.equal(lag(null, null), "snapshot: 2,500 records");
});
