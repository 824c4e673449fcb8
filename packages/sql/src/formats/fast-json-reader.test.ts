/** The fast path for common rows returns the same as the general one, and leaves everything else to it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseIsoTimestamp } from "@samsa/values";
import fc from "fast-check";
import { parseFormatColumns } from "../testing/parse-columns.ts";
import type { SqlValue } from "../values/sql-value.ts";
import { fastJsonRowReader } from "./fast-json-reader.ts";
import { jsonFormat } from "./json.ts";

const columns = parseFormatColumns("s STRING, i INT, b BIGINT, d DOUBLE, m DECIMAL(6, 2), f BOOLEAN, t TIMESTAMP");
const general = jsonFormat(columns, true);
const readPlain = fastJsonRowReader(columns);
assert(readPlain !== undefined);

const numbers = ["0", "-0", "01", "1.", "-", "1e3", "1.10", "12345.67", "123456.78", "2147483648", "-7", "12"];
const longNumbers = ["9007199254740993", "0.30000000000000004", "1234567890123456.5", "-1766293650000"];
const texts = [
  '"a longer text with é"',
  '"a longer text\\t"',
  '"a longer\ttext"',
  '"x"',
  '"Åse 😀"',
  '"a longer text"',
  '""',
  '"a\\"b"',
  '"12"',
  '"a\nb"',
];
const words = ["true", "false", "null", "nul"];
const pick = (...lists: string[][]) => fc.constantFrom(...lists.flat());
const named = (names: string[], value: fc.Arbitrary<string>) => fc.tuple(fc.constantFrom(...names), value);

const space = fc.constantFrom("", "", "", "", " ", "\n", "\t \r");
const field = fc
  .tuple(
    fc.oneof(
      { weight: 3, arbitrary: named(["s", "S"], pick(texts)) },
      { weight: 8, arbitrary: named(["i", "b", "d", "D", "m", "t"], pick(numbers, longNumbers)) },
      { weight: 2, arbitrary: named(["f"], pick(words)) },
      named(["other", "\\u0073", "ß", "i", "s"], pick(numbers, texts, words, ["[]", '{"a":1}', "", ".5"])),
    ),
    space,
    space,
  )
  .map(([[key, value], before, after]) => `${before}"${key}"${after}:${before}${value}${after}`);
const row = fc
  .tuple(
    fc.array(field, { maxLength: 5 }),
    fc.constantFrom(",", ",", ",", ",,"),
    fc.constantFrom("}", "}", "}", "}", "} ", "", "} x", ",}"),
  )
  .map(([fields, comma, end]) => `{${fields.join(comma)}${end}`);

test("the JSON fast path returns the same rows as the general parser", () => {
  let plain = 0;
  fc.assert(
    fc.property(row, (json) => {
      const values: SqlValue[] = [];
      if (!readPlain(Buffer.from(json), values, 0)) return;
      plain++;
      // Nested values take the general path.
      const expected: SqlValue[] = [];
      general.decode(Buffer.from(json.replace(/\}\s*$/, `${/"/.test(json) ? "," : ""}"nested":[]}`)), expected, 0);
      assert.deepStrictEqual(values, expected, json);
    }),
    { seed: 1, numRuns: 20_000 },
  );
  assert(plain > 1000, `${plain} rows were common ones`);
});

test("a typical JSON row is parsed by the fast path", () => {
  const json = '{"s":"x","I":-5,"b":1766293650000,"d":0.30000000000000004,"m":1.1,"f":true,"t":5,"other":"x"}';
  const values: SqlValue[] = [];
  assert(readPlain(Buffer.from(json), values, 0));
  assert.deepEqual(values, ["x", -5, 1766293650000, 0.30000000000000004, 110n, true, 5]);
});

test("the JSON fast path reads a time as the general parser does, whichever character is changed", () => {
  for (const time of ["2024-02-29T23:59:59.1234Z", "0000-12-31 00:00:00", "1969-04-30T14:06:05.5+02:00"])
    for (let at = 0; at <= time.length; at++)
      for (const other of ["", ..."01346:-./TZ é"])
        for (const text of [time.slice(0, at) + other + time.slice(at + 1), time.slice(0, at) + other]) {
          const values: SqlValue[] = [];
          const found: unknown = readPlain(Buffer.from(`{"t":"${text}"}`), values, 0) ? values[6] : undefined;
          assert.equal(found, parseIsoTimestamp(text, 3), text);
        }
});

test("an unused text is not decoded, and an invalid value of an unused column is still an error", () => {
  const format = jsonFormat(columns, true, { unused: new Set([0, 6]) });
  const values: SqlValue[] = [];
  format.decode(Buffer.from('{"s":"x","i":1}'), values, 0);
  assert.deepEqual(values.slice(0, 2), [null, 1]);
  assert.throws(() => format.decode(Buffer.from('{"t":"soon"}'), values, 0), /TIMESTAMP/);
});
