/** DELIMITED lines, quoted as in ksqlDB: keys are compared by their bytes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { Row, SqlValue } from "../../common/values/sql-value.ts";
import { parseFormatColumns } from "../../testing/parse-columns.ts";
import { createRowFormat } from "./create-format.ts";

function delimited(columns: string, delimiter?: string) {
  const settings = delimiter === undefined ? {} : { delimiter };
  const format = createRowFormat({ name: "DELIMITED", ...settings }, parseFormatColumns(columns), "value");
  return {
    read(line: string): Row {
      const row: SqlValue[] = [];
      format.decode(Buffer.from(line), row, 0);
      return row;
    },
    write: (...row: SqlValue[]) => format.encode(row, 0),
  };
}

test("DELIMITED parses lines into column values", () => {
  const cases: [columns: string, line: string, row: Row][] = [
    ["a INT, b STRING, c DOUBLE", "1,x y,1.5", [1, "x y", 1.5]],
    ["a INT, b STRING", ",", [null, null]],
    ["a INT, b STRING", "1,x\r\n", [1, "x"]],
    ["a STRING, b STRING", '"x, ""y""" ,"z"', ['x, "y"', "z"]],
    ["a STRING, b STRING", '"line\nbreak",5" pipe', ["line\nbreak", '5" pipe']],
    ["a DECIMAL(6, 4), b BIGINT", ".5,9007199254740993", [5000n, 9007199254740993n]],
    ["a BYTES, b BOOLEAN, c DATE, d TIMESTAMP", "AQI=,true,-1,5", [Buffer.from([1, 2]), true, -1, 5]],
  ];
  for (const [columns, line, row] of cases) assert.deepStrictEqual(delimited(columns).read(line), row, line);
});

test("DELIMITED quotes the same values as ksqlDB", () => {
  const { write } = delimited("a STRING, b STRING");
  const cases: [first: string | null, second: string | null, line: string][] = [
    ["x", "y z", "x,y z"],
    ["", "", '"",'],
    [null, null, ","],
    ["-5", "-5", '"-5",-5'],
    ["Åse", "Åse", '"Åse",Åse'],
    ["a,b", 'a"b', '"a,b","a""b"'],
    ["a ", "#1", '"a ","#1"'],
    ["a\n", "\ta", '"a\n","\ta"'],
  ];
  for (const [first, second, line] of cases) assert.equal(write(first, second), line);
  assert.equal(delimited("a INT, b DOUBLE, c DECIMAL(4, 2)").write(-5, 3, 110n), '"-5",3.0,1.10');
  assert.equal(delimited("a INT").write(null), null);
});

test("DELIMITED round-trips random rows", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", "é", '"', ",", ";", "\t", " ", "\n", "\r", "#"), minLength: 1 });
  const delimiter = fc.constantFrom(",", ";", "TAB", "SPACE", "a", "#");
  await fc.assert(
    fc.property(text, text, fc.integer(), delimiter, (first, second, number, delimiter) => {
      const { read, write } = delimited("a STRING, b INT, c STRING", delimiter);
      assert.deepEqual(read(String(write(first, number, second))), [first, number, second]);
    }),
    { numRuns: 2000 },
  );
});

test("DELIMITED rejects malformed lines and invalid delimiters", () => {
  const { read } = delimited("a INT, b STRING");
  assert.throws(() => read("1"), {
    message: "The line has 1 values, but there are 2 columns.",
  });
  assert.throws(() => read("x,y"), { message: "`A` is INTEGER, but the line has 'x'." });
  assert.throws(() => delimited("t TIME").read("-5"), { message: "`T` is TIME, but the line has '-5'." });
  assert.throws(() => read('1,"x'), { message: "The quote at character 3 is not closed." });
  assert.throws(() => read('"1"2,x'), { message: "Expected a delimiter after the closing quote at character 3." });
  for (const wrong of ["", " ", "\t", "<~>"])
    assert.throws(() => delimited("a INT", wrong), /single character, TAB or SPACE/);
});
