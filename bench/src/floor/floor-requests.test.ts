/** The floor does the work that it is measured for. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { decodeMessage, decodeResponseHeader, errorCode } from "@samsa/protocol";
import { produceResponse } from "@samsa/protocol/messages/produce-response";
import { buildRecordBatch, compression, recordBatch } from "@samsa/protocol/records";
import { produceFrame, produceVersion } from "../raw-load.ts";
import { FloorLog } from "./floor-log.ts";
import { handleRequest } from "./floor-requests.ts";

function batchOf(valueBytes: number): Buffer {
  const record = { timestamp: Date.now(), key: null, value: Buffer.alloc(valueBytes) };
  return buildRecordBatch({ records: [record, record], compression: compression.GZIP });
}

/** Its header counts a record that it does not have, and its CRC is right. */
function withMissingRecord(valid: Buffer): Buffer {
  const batch = Buffer.from(valid);
  recordBatch.setRecordCount(batch, 0, 3);
  recordBatch.setLastOffsetDelta(batch, 0, 2);
  recordBatch.setCrc(batch, 0, recordBatch.computeCrc(batch, 0));
  return batch;
}

test("the floor writes small and large batches with their offsets, and refuses those with invalid records", (context) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-floor-"));
  const log = new FloorLog(directory);
  log.create("orders", 1);
  context.after(() => {
    log.delete("orders");
    rmSync(directory, { recursive: true });
  });
  const [small, large] = [batchOf(10), batchOf(500_000)];
  const batches = [small, withMissingRecord(small), withMissingRecord(large), large];
  const request = produceFrame("orders", [0, 0, 0, 0], (at) => batches[at]!);
  const frame = Buffer.concat(handleRequest(log, request.subarray(4))).subarray(4);
  const body = frame.subarray(decodeResponseHeader(produceResponse, produceVersion, frame).bodyStart);
  assert.deepEqual(
    decodeMessage(produceResponse, produceVersion, body).responses[0]?.partitionResponses.map((each) => each.errorCode),
    [errorCode.NONE, errorCode.INVALID_RECORD, errorCode.INVALID_RECORD, errorCode.NONE],
  );
  log.write();
  const file = readFileSync(join(directory, "orders-0", "batches.log"));
  assert.equal(file.length, small.length + large.length);
  assert.equal(recordBatch.lastOffset(file, small.length), 3);
});
