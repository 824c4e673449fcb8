/** Header names with invalid UTF-8, which only clients in other languages can write. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { RawRecord } from "@samsa/client/internals";
import { RecordView } from "@samsa/protocol/records";
import { formatExportLine } from "../selection/export-format.ts";
import { produceRecordCopies } from "../selection/write-copies.ts";
import { toRecordDto } from "./to-record-dto.ts";

function recordWithHeader(name: Buffer): RawRecord {
  const bytes = Buffer.of(2 * name.length, ...name, 1);
  const headers = Object.assign(new RecordView(), { bytes, headerCount: 1, end: bytes.length });
  return { offset: 7, timestamp: 0, timestampType: "create", leaderEpoch: 0, key: null, value: null, headers };
}

const [invalid, valid] = [recordWithHeader(Buffer.of(0xe9)), recordWithHeader(Buffer.from("\ufffd"))];

test("the console flags a header name with invalid UTF-8, and exports its bytes as nameBase64", () => {
  const marks = [invalid, valid].map((record) => toRecordDto(0, record).headers[0]?.hasInvalidName);
  assert.deepEqual(marks, [true, undefined]);
  const saved = [invalid, valid].map((record) => JSON.parse(formatExportLine("jsonl", { partition: 0, record })));
  assert.deepEqual(
    saved.map(({ headers }) => headers[0].nameBase64),
    ["6Q==", undefined],
  );
});

test("the console refuses to copy a record whose header name has invalid UTF-8", async () => {
  const records = [valid, invalid].map((record) => ({ partition: 0, record }));
  const options = { keepsPartition: false, keepsTime: false, before: 0 };
  await assert.rejects(
    produceRecordCopies({ send: async () => ({}) } as never, "orders", records, options),
    /offset 7 in partition 0 was refused: .* invalid UTF-8.* 1 records were written/,
  );
});
