/** A table's decoder returns the columns of the whole entry, and decodes no others. */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Row } from "../../../common/values/sql-value.ts";
import { notesOf } from "../../../engine/views/table/row-layout.ts";
import type { TableEntry } from "../../../engine/views/table/table-rows.ts";
import { ValueReader } from "../../../storage/formats/read-row.ts";
import { encodeRowBytes } from "../../../storage/formats/write-row.ts";
import { type TableLayout, tableDecoder } from "./row-decoders.ts";

const values: Row = [
  null,
  true,
  7,
  -300,
  2 ** 20,
  2 ** 40,
  1.5,
  10n ** 30n,
  "é",
  "x".repeat(200),
  "\ud800",
  [1, ["a"]],
  Buffer.of(0, 1),
  new Map([["k", 1]]),
];
/** The row has the stored columns backwards, one that the copy lacks, the timestamp and the partition. */
const positions = [...values.keys()].reverse().concat(-1, -1, -1);
const layout: TableLayout = {
  positions,
  timeAt: values.length + 1,
  rowOf([, entry]) {
    const [timestamp, partition, , stored] = entry as TableEntry;
    if (notesOf(stored) !== null) throw new Error("a bad value");
    return [...values.map((_, at) => stored[positions[at] as number] ?? null), null, timestamp, partition];
  },
};

function decode(entry: TableEntry, columns: readonly number[]): Row {
  const reader = new ValueReader(Buffer.from(encodeRowBytes([entry])), true);
  reader.count();
  return tableDecoder(layout, columns).fromBytes(reader, reader.bytes.length);
}

test("each column is decoded alone, after values of any type and after older versions", () => {
  for (const older of [null, [[1, 5, ["old", 3, null]]]] as const) {
    const entry: TableEntry = [1_800_000_000_000, 3, older, [...values, 42, null]];
    const whole = layout.rowOf(["", entry]);
    for (const column of positions.keys()) {
      const isPseudo = column >= layout.timeAt;
      assert.deepEqual(
        decode(entry, [column]),
        whole.map((value, at) => (at === column || isPseudo ? value : null)),
      );
    }
  }
});

test("a row with a bad value is checked as a whole, also if its list of bad columns ends with a zero byte", () => {
  const wide = [...values, ...new Array<number>(250).fill(42)];
  assert.throws(() => decode([0, 0, null, [...values, 42, [1]]], [0]), /a bad value/);
  assert.throws(() => decode([0, 0, null, [...wide, [256]]], [0]), /a bad value/);
  assert.deepEqual(decode([0, 0, null, [...wide, null]], [0])[0], values.at(-1));
});

test("short texts keep their values, also with equal hashes or characters beyond ASCII", () => {
  const texts = ["", "Aa", "BB", "Aa", "Ã©", "é", "Ã©", "\0", "", "\0\0", "a".repeat(16), "a".repeat(17)];
  const column = positions.indexOf(0);
  for (const text of [...texts, ...texts]) assert.equal(decode([0, 0, null, [text, null]], [column])[column], text);
});
