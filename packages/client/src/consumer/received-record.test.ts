/** A received record is a plain value. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ReceivedRecord } from "./received-record.ts";

test("adding a header to a consumed record does not change the headers of other records", () => {
  const fields = { topic: "a", partition: 0, offset: 0, timestamp: 0, key: null, value: null, leaderEpoch: 0 };
  const [first, second] = [new ReceivedRecord(fields, undefined), new ReceivedRecord(fields, undefined)];
  Object.assign(first.headers, { customer: "17" });
  assert.deepEqual([{ ...first }.headers, second.headers], [{ customer: "17" }, {}]);
});
