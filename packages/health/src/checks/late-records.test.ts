/** The notice about late records, on offsets written by hand. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Writer } from "@samsa/protocol";
import type { ClusterState } from "../state/cluster-state.ts";
import { checkLateRecords } from "./late-records.ts";

const nowMs = 100_000_000;
const late = { ":late": 2, ":late-at": nowMs - 60_000 };

function metadataOf(entries: Record<string, number>): string {
  const writer = new Writer();
  writer.int8(2);
  writer.int64(0);
  writer.arrayLength(Object.keys(entries).length);
  for (const [name, value] of Object.entries(entries)) {
    writer.bytes(Buffer.from(name));
    writer.int64(value);
  }
  return writer.toBuffer().toString("base64");
}

function noticeOf(topics: Record<string, string>): string {
  const offsets = Object.entries(topics).map(([topic, metadata]) => ({ topic, metadata }));
  const state: Partial<ClusterState> = { nowMs, applicationOffsets: new Map([["shop", offsets]]) };
  return checkLateRecords(state as ClusterState)
    .map(({ cause, advice }) => `${cause} ${advice}`)
    .join();
}

test("the notice of late records names watermarks only if the application mixes partitions without them", () => {
  assert.match(noticeOf({ a: metadataOf(late), b: metadataOf(late) }), /shop has had 4 late records.*With watermarks/);
  assert.match(noticeOf({ a: metadataOf(late) }), /A longer graceMs/);
  assert.match(noticeOf({ a: metadataOf({ ":mark": 5 }), b: metadataOf(late) }), /A longer graceMs/);
});

test("late records of more than a day ago and foreign metadata cause no notice", () => {
  assert.equal(noticeOf({ a: metadataOf({ ...late, ":late-at": 1 }), b: "", c: "AgAAAAAAAAAAf////w==" }), "");
});
