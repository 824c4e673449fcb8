/** The fast path for common rows returns the same as the general one, and leaves everything else to it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { SqlValue } from "../../common/values/sql-value.ts";
import { parseFormatColumns } from "../../testing/parse-columns.ts";
import { fastJsonRowReader } from "./fast-json-reader.ts";
import { jsonFormat } from "./json.ts";
import { textValueParser } from "./text-values.ts";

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

test("the JSON fast path returns the same rows as the general parser", async () => {
  let plain = 0;
  await fc.assert(
    fc.property(row, (json) => {
      const values: SqlValue[] = [];
      if (!readPlain(Buffer.from(json), values, 0)) return;
      plain++;
      // Nested values take the general path.
      const expected: SqlValue[] = [];
      general.decode(Buffer.from(json.replace(/\}\s*$/, `${/"/.test(json) ? "," : ""}"nested":[]}`)), expected, 0);
      assert.deepStrictEqual(values, expected, json);
    }),
    { numRuns: 20_000 },
  );
  assert(plain > 1000, `${plain} rows were common ones`);
});

test("a typical JSON row is parsed by the fast path", () => {
  const json = '{"s":"x","I":-5,"b":1766293650000,"d":0.30000000000000004,"m":1.1,"f":true,"t":5,"other":"x"}';
  const values: SqlValue[] = [];
  assert(readPlain(Buffer.from(json), values, 0));
  assert.deepEqual(values, ["x", -5, 1766293650000, 0.30000000000000004, 110n, true, 5]);
});

test("the JSON fast path reads times, decimals and UUIDs in texts as the general parser does, whichever character is changed", () => {
  const times = ["2024-02-29T23:59:59.1234567Z", "0000-12-31 00:00:00.0005", "1969-04-30T14:06:05.5+02:00"];
  const cases: [SqlType, string[]][] = [
    [{ kind: "TIMESTAMP" }, times],
    [{ kind: "TIMESTAMP", variant: "timestamptz", isExact: true }, times],
    [{ kind: "DATE" }, ["2024-02-29Z"]],
    [{ kind: "DECIMAL", precision: 5, scale: 2 }, ["-100.50"]],
    [{ kind: "VARCHAR", variant: "uuid", isExact: true }, ["2f379dbf-db7a-926b-4f5f-77d222f980ca"]],
  ];
  for (const [type, valid] of cases) {
    const [read, parse] = [fastJsonRowReader([{ name: "T", type }]), textValueParser(type)];
    for (const given of valid)
      for (let at = 0; at <= given.length; at++)
        for (const other of ["", ..."01346:-./ATZ é"])
          for (const text of [given.slice(0, at) + other + given.slice(at + 1), given.slice(0, at) + other]) {
            const values: SqlValue[] = [];
            if (read?.(Buffer.from(`{"t":"${text}"}`), values, 0)) assert.equal(values[0], parse(text), text);
            else assert.notEqual(text, given);
          }
  }
});

test("the JSON fast path does not complete a row with the bytes that follow it in memory", () => {
  const json = Buffer.from('{"s":"a longer text","i": 12,"t":"2024-02-29T23:59:59Z","f":true}');
  for (let end = json.length; end >= 0; end--)
    for (const bytes of [json.subarray(0, end), Buffer.alloc(end, json)])
      assert.equal(readPlain(bytes, [], 0), end === json.length);
});

test("an unused text is not decoded, and an invalid value of an unused column is still an error", () => {
  const format = jsonFormat(columns, true, { unused: new Set([0, 6]) });
  const values: SqlValue[] = [];
  format.decode(Buffer.from('{"s":"x","i":1}'), values, 0);
  assert.deepEqual(values.slice(0, 2), [null, 1]);
  assert.throws(() => format.decode(Buffer.from('{"t":"soon"}'), values, 0), /TIMESTAMP/);
});
