/** Key columns that are also in the value, and the fast path for change events. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUnavailablePlaceholder, JsonScanner, parseType } from "@samsa/values";
import * as fc from "fast-check";
import { postgresqlDialect } from "../../common/dialects.ts";
import { newRow } from "../../common/values/new-row.ts";
import { parseFormatColumns } from "../../testing/parse-columns.ts";
import {
  type ChangeEventMetadata,
  changeEventKeyReader,
  changeEventValueReader,
  isSameKeyValue,
} from "./database-format.ts";
import type { FormatColumn } from "./row-format.ts";
import { sqlTypeOfValueType } from "./typed/sql-types.ts";

test("a REAL key in JSON equals its float in Avro, whichever database has printed it", () => {
  for (const key of [0.1, 150_039.12, 150_039.13, 8.999_999e9])
    assert(isSameKeyValue(key, Math.fround(key)) && isSameKeyValue(Math.fround(key), key), String(key));
  assert(!isSameKeyValue(16_777_217, 16_777_216));
});

const uuid = '"2f379dbf-db7a-926b-4f5f-77d222f980ca"';
/** Types of the header, each with valid values. */
const samples: Readonly<Record<string, readonly string[]>> = {
  uuid: [uuid, uuid.replace("2", "3"), uuid.toUpperCase()],
  int32: ["0", "-12", "2147483647"],
  int64: ["7", "2147483648", "9007199254740993"],
  float64: ["1.50", "-0", "1e3", "0.30000000000000004", '"NaN"'],
  float32: ["0.1"],
  boolean: ["true", "false"],
  string: ['"x"', '""', '"20240101"', '"Åse 😀"', '"a\\"b\\n"', `"${defaultUnavailablePlaceholder}"`],
  "decimal(10,2) as text": ['"1.37"', '"-0.50"', '"12345678.00"'],
  "decimal(10,2) as bytes": ['"1234"'],
  "numeric as text": ['"0.125"', `"0.${"3".repeat(50)}"`],
  "timestamptz(6) as text": ['"2027-01-02T03:47:03.803263Z"', '"1969-12-31T23:59:59Z"', '"infinity"'],
  "timestamp(6)": ["179886163221701"],
  "date as text": ['"2027-01-03Z"'],
  "time(6) as text": ['"03:47:03.803263"'],
  json: ['"{\\"a\\": 1}"', '"{\\"b\\":1,\\"a\\":1.0}"'],
  bytes: ['"AAE="'],
  "list<string>": ['["a",null]', "[]"],
};
const declaredTypes = [
  ...Object.keys(samples).map((text) =>
    sqlTypeOfValueType(parseType(text), { dialect: postgresqlDialect, isJson: true }),
  ),
  ...parseFormatColumns("a TIMESTAMP, b TIME, c DECIMAL(3, 1)").map(({ type }) => type),
];

function eventOf(op: string, before: string, after: string, lsn = 10): string {
  const source = `{"connector":"postgresql","sequence":"[null,\\"${lsn}\\"]","lsn":${lsn},"xmin":null}`;
  return `{"before":${before},"after":${after},"source":${source},"transaction":null,"op":"${op}","ts_ms":${lsn}}`;
}

/** The first field is the key. The result has the row and the notes, or the kind of the error. */
function eventReader(
  written: readonly string[],
  all: readonly FormatColumn[],
  watched?: readonly number[],
): (key: Buffer, value: Buffer) => unknown {
  const structOf = (some: readonly string[]) => parseType(`struct<${some.map((type, index) => `f${index} ${type}`)}>`);
  const types = { topic: "t", key: structOf(written.slice(0, 1)), value: structOf(written) };
  const notes: ChangeEventMetadata = {
    operation: undefined,
    isTombstone: false,
    unchanged: [],
    failed: [],
    losses: new Set(),
    firstMeanings: new Map(),
  };
  const [keys, columns] = [all.slice(0, 1), all.slice(1)];
  const options = {
    types,
    notes,
    watched,
    keysAt: columns.length,
    isPrimary: true,
    isStream: false,
    isDeclared: true,
  };
  const readKey = changeEventKeyReader({ name: "JSON" }, keys, options);
  const readValue = changeEventValueReader({ name: "JSON" }, { keys, columns }, "DEBEZIUM", options);
  return (key, value) => {
    const row = newRow(all.length);
    Object.assign(notes, { operation: undefined, fits: undefined, unchanged: [] }).losses.clear();
    try {
      readKey(key, row, columns.length);
      readValue(value, row, 0);
      return [row, notes];
    } catch (error) {
      return (error as Error).name;
    }
  };
}

/** White space at the start needs the general path. */
const withSpace = (json: Buffer): Buffer => Buffer.concat([Buffer.from(" "), json]);

test("the fast path for change events has the rows, losses and fits of the general one", async () => {
  const [names, anyValues] = [Object.keys(samples), Object.values(samples).flat()];
  for (const numbers of await fc.sample(fc.iterator(fc.noBias(fc.nat())), { seed: 1, numRuns: 200 })) {
    const below = (limit: number): number => (numbers.next().value ?? 0) % limit;
    const pick = <Item>(items: readonly Item[]): Item => items[below(items.length)] as Item;
    const written = [pick(["uuid", pick(names)]), pick(names), pick(names)];
    const columns = written.map((type, index) => ({
      name: below(30) === 0 ? `OLD${index}` : `F${index}`,
      type: (below(5) > 0 && declaredTypes[names.indexOf(type)]) || pick(declaredTypes),
    }));
    const watched = pick([undefined, [1], [0, 1]]);
    const [fast, general] = [eventReader(written, columns, watched), eventReader(written, columns, watched)];
    for (let count = 0; count < 20; count++) {
      const values = written.map((type) =>
        below(8) > 0 ? pick(samples[type] ?? []) : pick(["null", pick(anyValues)]),
      );
      const row = `{${values.map((value, index) => `"f${index}":${value}`)}}`;
      const key = Buffer.from(`{"f0":${below(10) > 0 ? values[0] : pick([uuid, ...anyValues])}}`);
      const value = Buffer.from(
        eventOf(pick([..."rcuuddt"]), pick([row, "null"]), pick([row, row, "null"]), below(120)),
      );
      assert.deepEqual(fast(key, value), general(withSpace(key), withSpace(value)), `${written} ${key} ${value}`);
    }
  }
});

test("a usual change event is not parsed, and is refused like any other if a byte makes it invalid", (t) => {
  const open = () =>
    eventReader(["int32", "string", "string"], parseFormatColumns("f0 INT, f1 STRING, f2 STRING"), [0]);
  const [fast, general] = [open(), open()];
  const [key, valid] = [Buffer.from('{"f0":1}'), Buffer.from(eventOf("u", "null", '{"f0":1,"f1":"é","f2":"é"}'))];
  for (let at = 0; at < valid.length; at++)
    for (const byte of Buffer.from('07d"\\,\xff', "latin1")) {
      const changed = Buffer.from(valid).fill(byte, at, at + 1);
      fast(key, valid);
      assert.deepEqual(fast(key, changed), general(key, withSpace(changed)), String(changed));
    }
  const { mock } = t.mock.method(JsonScanner.prototype, "readValue");
  fast(key, valid);
  assert.equal(mock.callCount(), 0);
});
