/** Dates and times as text: formatting, parsing, and invalid input. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatIsoDate } from "@samsa/values";
import { formatTime, formatTimestamp, parseDate, parseTime, parseTimestamp } from "./time-text.ts";

test("dates, times and timestamps round-trip through strings", () => {
  for (const [ms, text] of [
    [0, "1970-01-01T00:00:00.000"],
    [1_615_968_365_120, "2021-03-17T08:06:05.120"],
    [-1, "1969-12-31T23:59:59.999"],
    [-62_135_596_800_000, "0001-01-01T00:00:00.000"],
  ] as const) {
    assert.equal(formatTimestamp(ms), text);
    assert.equal(parseTimestamp(text), ms);
  }
  for (const [days, text] of [
    [0, "1970-01-01"],
    [-1, "1969-12-31"],
    [11_016, "2000-02-29"],
  ] as const) {
    assert.equal(formatIsoDate(days), text);
    assert.equal(parseDate(text), days);
  }
  for (const [ms, text] of [
    [0, "00:00"],
    [5000, "00:00:05"],
    [86_399_990, "23:59:59.990"],
  ] as const) {
    assert.equal(formatTime(ms), text);
    assert.equal(parseTime(text), ms);
  }
});

test("SQL parses a partial timestamp string, and a timestamp string with a time zone", () => {
  for (const [text, sameMoment] of [
    ["2018", "2018-01-01T00:00:00.000"],
    ["2018-04", "2018-04-01T00:00:00.000"],
    ["2018-04-05", "2018-04-05T00:00:00.000"],
    ["2018-04-05T", "2018-04-05T00:00:00.000"],
    ["2018-04-05T06", "2018-04-05T06:00:00.000"],
    ["2018-04-05T24", "2018-04-06T00:00:00.000"],
    ["2018-04-05T06:07", "2018-04-05T06:07:00.000"],
    ["2018-04-05T06:07:08.9", "2018-04-05T06:07:08.900"],
    ["2018-04-05T06:07:08.123456789Z", "2018-04-05T06:07:08.123"],
    ["2019-01-01T00:00:00+0445", "2018-12-31T19:15:00.000"],
    ["2018-12-31T23-03:30", "2019-01-01T02:30:00.000"],
  ] as const)
    assert.equal(formatTimestamp(parseTimestamp(text)), sameMoment, text);
});

test("an invalid date or time string is rejected with an example of the format", () => {
  const wrong = ["", "foo", "2018-13", "2018-00-01", "2019-02-29", "2018-01-01T24:01", "2018-01-01T00:60", "18-01-01"];
  for (const text of [...wrong, "2018-01-01T00:00:00+1", "2018-01-01T00:00TT", " 2018", "2018-01-01 "])
    assert.throws(() => parseTimestamp(text), {
      message: /is not a TIMESTAMP. Expected for example '2021-03-17T08:06:05.123'/,
    });
  for (const text of ["", "2019-02-29", "2019-02-28T00:00"]) assert.throws(() => parseDate(text), /is not a DATE/);
  for (const text of ["", "1:00", "24:00", "01:00Z"]) assert.throws(() => parseTime(text), /is not a TIME/);
});
