/** Cases for TimestampConverter and TimestampRouter, and so for the patterns of Java's SimpleDateFormat. */
import { date, digits, type Json, of, schemaless, struct, time, timestamp } from "./case-values.ts";

const transform = "TimestampConverter$Value";
const iso = "yyyy-MM-dd'T'HH:mm:ss.SSSX";

const parsed: Readonly<Record<string, readonly string[]>> = {
  "yyyy-MM-dd hh:mm:ss": ["2024-03-05 09:15:30", "2024-03-05 12:15:30", "2024-03-05 15:15:30", "2024-03-05"],
  "yyyy-MM-dd": [
    ...["2024-3-5", "2024-02-30", "2024-13-00", "2024-03-05T10:00", " 2024- 03-05", "24-03-05", "124-03-05"],
    ...["1582-10-04", "1582-10-10", "1582-10-15", "0001-01-01", "0000-01-01", "-5-01-01", "12024-01-01"],
    ...["2024/03/05", "March", "2024--1-05", "2024-Mar-05"],
  ],
  "yyyy-MM": ["2024-03"],
  yyyy: ["2024"],
  "M/d/yy": ["3/5/98", "3/5/24", "3/5/2024", "3/5/4"],
  "d.M.y": ["5.3.24", "5.3.2024"],
  yyyyMMdd: ["20240305", "2024035", "202403051", "2024"],
  yyMMddHHmmssSSS: ["240305091530123"],
  "dd-MMM-yyyy HH:mm:ss": ["05-Mar-2024 09:15:30", "05-MARCH-2024 24:00:60", "05-Mrz-2024 09:15:30"],
  "EEE, d MMMM yyyy": ["Tue, 5 March 2024", "friday, 5 jun 2024", "Di, 5 March 2024"],
  "LLL yyyy G": ["Mar 0044 BC", "Mar 2024 AD"],
  "h:mm a": ["12:05 AM", "12:05 pm", "1:05 PM", "1:05"],
  "K:mm a": ["0:05 PM", "11:05 AM"],
  "HH:mm a": ["09:05 PM", "21:05 AM"],
  "kk:mm": ["24:05", "01:05"],
  "yyyy-DDD": ["2024-060", "2023-400"],
  "YYYY-MM-dd": ["2024-03-05"],
  "YYYY-'W'ww-u": ["2024-W10-2", "2021-W01-7"],
  "YYYY ww": ["2025 01"],
  "yyyy ww EEE": ["2024 10 Fri"],
  "yyyy-MM W EEE": ["2024-03 2 Mon"],
  "yyyy-MM F EEE": ["2024-03 2 Mon"],
  "uuuu-MM-dd": ["2024-03-05"],
  "HH:mm:ss.S": ["09:15:30.5", "09:15:30.123"],
  "HH:mm:ss.SSS": ["09:15:30.012", "09:15:30.5", "09:15:30.123456"],
  "HH:mm:ss.SSSSSS": ["09:15:30.123456"],
  "yyyy HH:mm z": [
    ...["UTC", "GMT", "GMT+01:30", "GMT-8:00", "-0800", "PST", "pdt", "EST", "EDT", "CST", "CDT", "MST", "MDT"],
    ...["CET", "CEST", "EET", "EEST", "WET", "WEST", "JST", "KST", "AEST", "AEDT", "NZST", "NZDT", "HST", "AKST"],
    ...["AKDT", "MSK", "Z", "+01:00", "Europe/Rome"],
  ].map((zone) => `2024 09:15 ${zone}`),
  "HH:mmZ": ["09:15+0530", "09:15UTC", "09:15+2400", "09:15+05"],
  "HH:mmX": ["09:15Z", "09:15+05", "09:15-05:30"],
  "HH:mmXX": ["09:15-0530", "09:15-05:30"],
  "HH:mmXXX": ["09:15-05:30", "09:15-0530", "09:15Z"],
  "h 'o''clock' ''": ["5 o'clock '"],
};

const printed = [
  "G y yy yyy yyyyy Y YY YYYY",
  "M MM MMM MMMM L LLL LLLL",
  "w ww W D DDD d dd F E EEEE u",
  "a H HH k kk K KK h hh m mm s ss S SS SSS",
  "z zzzz Z X XX XXX",
  "'at' HH'h' '' [#]",
];
const moments = [
  0, -1, 1_709_630_130_005, 1_735_560_000_000, 1_609_675_200_000, -12_219_292_800_001, -63_500_000_000_000,
];

const sources = [
  of("string", "2024-03-05T09:15:30.123Z"),
  of("int64", -1500),
  of(date, 19787),
  of(time, 33_330_123),
  of(timestamp, -1),
  of({ ...timestamp, optional: true }, null),
  of({ ...timestamp, optional: true, default: 86_400_001 }, 1_709_630_130_123),
  of("boolean", true),
];

export const timeCases: readonly Json[] = [
  ...Object.entries(parsed).flatMap(([format, texts]) =>
    texts.map((text) => ({ transform, settings: { "target.type": "unix", format }, value: schemaless(text) })),
  ),
  ...printed.flatMap((format) =>
    moments.map((ms) => ({ transform, settings: { "target.type": "string", format }, value: schemaless(ms) })),
  ),
  ...["ss.SSSSSS", "yyyy-MM-ddTHH", "XXXX", "'open", ""].map((format) => ({
    transform,
    settings: { "target.type": "string", format },
    value: schemaless(123),
  })),
  ...["string", "unix", "Date", "Time", "Timestamp"].flatMap((target) =>
    sources.map((a) => ({
      transform,
      settings: { "target.type": target, field: "a", format: iso },
      value: struct({ a }),
    })),
  ),
  ...["seconds", "microseconds", "nanoseconds"].flatMap((precision) =>
    [
      ["Timestamp", of("int64", -1500)],
      ["Timestamp", of("int64", digits("1709630130123999999"))],
      ["unix", of(timestamp, -1500)],
      ["unix", of(timestamp, 1_709_630_130_123)],
      ["unix", of(timestamp, 253_402_300_799_999)],
    ].map(([target, value]) => ({
      transform,
      settings: { "target.type": target, "unix.precision": precision },
      value,
    })),
  ),
  ...[
    schemaless({ b: 1 }),
    struct({ b: of("int32", 1) }),
    schemaless({ a: 1.5 }),
    schemaless({ a: "1" }),
    schemaless(1),
  ].map((value) => ({ transform, settings: { "target.type": "unix", field: "a" }, value })),
  ...[
    {},
    { "timestamp.format": "YYYY.ww" },
    { "timestamp.format": "MMM", "topic.format": `\${timestamp}.$1.\${topic}.\${topic}` },
    { "timestamp.format": "q" },
  ].map((settings) => ({ transform: "TimestampRouter", settings })),
];
