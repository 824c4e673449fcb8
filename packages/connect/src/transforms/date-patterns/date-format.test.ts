/** Date formats that worked in the first release, and that SimpleDateFormat refuses or misreads. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compileDateFormat } from "./date-format.ts";

for (const [pattern, text, timeMs] of [
  ["yyyy-MM-dd HH:mmxxx", "1970-01-02 03:00+02:00", 25 * 3_600_000],
  ["yyyy-MM-dd HH:mm VV", "1970-01-02 03:00 +02:00", 25 * 3_600_000],
  ["HH:mmX", "05:31+05:30", 60_000],
  ["HH:mm[:ss]", "00:01", 60_000],
  ["HH:mm[:ss]", "00:01:02", 62_000],
  ["[HH:mm]", "[00:01]", 60_000],
  ["ss.S", "05.5", 5500],
  ["HHmmssSSSSSS", "000005123456", 5123],
  ["ss.S", "05.123", 5123],
  ["ss'.'SSSSSS", "05.123456", 5123],
  ["HH:mmX", "05:31+0530", 60_000],
  ["HH:mmX yyyy", "05:31+0530 1970", 60_000],
  ["XHHmm", "+050501", 60_000],
  ["HH:mmZZZZZ", "05:31+05:30", 60_000],
  ["HH:mmZZZZZ", "05:31+0530", 60_000],
  ["HH:mmZZZZZ", "00:01Z", 60_000],
  ["uu", "60", Date.UTC(2060, 0)],
  ["uu", "00", Date.UTC(2000, 0)],
] as const)
  test(`the date format ${pattern} reads ${text} as ${timeMs} ms`, () => {
    assert.equal(compileDateFormat(pattern).parse(text, 0), timeMs);
  });

test("a date format with a short fraction prints all milliseconds", () => {
  assert.deepEqual([5000, 5500, 5005, 5120].map(compileDateFormat("ss.S").format), ["05.0", "05.5", "05.005", "05.12"]);
});

test("a date format of java.time refuses a text with only a part of its date or time", () => {
  assert.throws(() => compileDateFormat("yyyy-Q").parse("2024-2", 0), /LocalDate/);
  assert.throws(() => compileDateFormat("hh:mmxxx").parse("03:00+02:00", 0), /LocalTime/);
});

test("a date format reads and prints early dates as ISO 8601 and databases do", () => {
  const { parse, format } = compileDateFormat("yyyy-MM-dd");
  for (const text of ["1582-10-10", "0001-01-01", "0000-12-31"]) {
    assert.equal(parse(text, 0), Date.parse(text));
    assert.equal(format(Date.parse(text)), text);
  }
  assert.equal(format(parse("-0043-03-15", 0)), "-0043-03-15");
  assert.equal(compileDateFormat("y G").format(parse("-0043-03-15", 0)), "44 BC");
});

test("a date format keeps a year with a sign, also without separators", () => {
  const { parse, format } = compileDateFormat("yyyyMMdd");
  const [earlyMs, lateMs] = [Date.UTC(-43, 2, 15), Date.UTC(10_000, 0, 1)];
  assert.deepEqual([parse("-00430315", 0), parse("+100000101", 0)], [earlyMs, lateMs]);
  assert.deepEqual([format(earlyMs), format(lateMs)], ["-00430315", "+100000101"]);
  assert.equal(compileDateFormat("yyyy-MM-dd").parse("+10000-01-01", 0), lateMs);
});

test("a date format prints two digits for yy of a year BC", () => {
  assert.equal(compileDateFormat("yyMMdd").format(Date.UTC(-4712, 0, 1)), "120101");
});

test("a date format reads the whole year for y, yyy and yyyyy without separators", () => {
  for (const pattern of ["yMMdd", "yyyMMdd", "yyyyyMMdd"]) {
    const { parse, format } = compileDateFormat(pattern);
    for (const timeMs of [Date.UTC(2024, 2, 15), Date.UTC(100_000, 2, 15)])
      assert.equal(parse(format(timeMs), 0), timeMs, pattern);
  }
});

test("a date format refuses a year with a sign if its end is ambiguous", () => {
  const { parse } = compileDateFormat("yyyyMMd");
  assert.throws(() => parse("-10001231", 0), /does not match/);
  assert.equal(parse("-1000123", 0), Date.UTC(-1000, 11, 3));
  assert.equal(parse("20241231", 0), Date.UTC(2024, 11, 31));
});

test("a date format reads literal digits after a number", () => {
  const { parse } = compileDateFormat("yyyy-MM-dd HH:mm:ss.SSS'000'");
  assert.equal(parse("2024-03-15 01:02:03.456000", 0), Date.UTC(2024, 2, 15, 1, 2, 3, 456));
});
