/** The results of the functions for dates and times. The patterns have a test of their own. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { TimePattern } from "../../../common/values/time-patterns/time-pattern.ts";
import { takeValueLosses } from "../../../common/values/value-losses.ts";
import { evaluateSql } from "../../../testing/evaluate-sql.ts";

function check(table: Readonly<Record<string, string>>): void {
  const found = Object.fromEntries(Object.keys(table).map((expression) => [expression, evaluateSql(expression)]));
  assert.deepEqual(found, table);
}

test("SQL functions format and parse dates, times and timestamps with patterns", () => {
  check({
    "FORMAT_DATE(FROM_DAYS(17662), 'dd-MMM-yyyy''T''')": "11-May-2018T",
    "FORMAT_DATE(FROM_DAYS(17662), 'HH')":
      "FORMAT_DATE failed: The pattern contains the letter H, but the value has no time.",
    "DATETOSTRING(-1, 'dd/MM/yyyy')": "31/12/1969",
    "PARSE_DATE('JAN-2022', 'MMM-yyyy')": "2022-01-01",
    "PARSE_DATE('2020-01-01T10:00:00', 'yyyy-MM-dd')": "2020-01-01",
    "PARSE_DATE('2020-1-5', 'yyyy-MM-dd')": "2020-01-05",
    "PARSE_DATE('2021-06-31', 'yyyy-MM-dd')": "2021-07-01",
    "PARSE_DATE('2021-13-01', 'yyyy-MM-dd')": "2022-01-01",
    "PARSE_DATE('20210105', 'yyyyMMdd')": "2021-01-05",
    "PARSE_DATE('5 december 99', 'd MMM yy')": "1999-12-05",
    "PARSE_DATE('2021 366', 'yyyy D')": "2022-01-01",
    "PARSE_DATE('2021-06', 'yyyy-MM-dd')": "PARSE_DATE failed: '2021-06' does not match the pattern 'yyyy-MM-dd'.",
    "PARSE_DATE('Mon 03.01.2021', 'EEE dd.MM.yyyy')": "2021-01-03",
    "PARSE_DATE('2021-01-03 05:40', 'yyyy-MM-dd HH:mm')":
      "PARSE_DATE failed: The pattern letter H is for times, but this is a date.",
    "STRINGTODATE('2021-06-31', 'yyyy-MM-dd')": "18808",
    "STRINGTODATE('2021-06-32', 'yyyy-MM-dd')":
      "STRINGTODATE failed: The text has 32 for the pattern letter d, which must be from 1 to 31.",
    "STRINGTODATE('Mon 03.01.2021', 'EEE dd.MM.yyyy')":
      "STRINGTODATE failed: The day of the week in the text does not match the date 2021-01-03.",
    "PARSE_DATE('2021-05-01', 'YYYY-MM-dd')":
      "PARSE_DATE failed: YYYY is only supported for formatting, not for parsing.",
    "PARSE_DATE('2021 Q3', 'yyyy QQQ')": "PARSE_DATE failed: QQQ is only supported for formatting, not for parsing.",
    "PARSE_DATE('2021', 'yyyy T')": "PARSE_DATE failed: Unknown pattern letter T. Literal text needs quotes.",
    "STRINGTODATE('11/05/2019', 'dd/MM/yyyy')": "18027",
    "FORMAT_TIME(CAST('00:20:34.567' AS TIME), 'HHmmss.SSS')": "002034.567",
    "PARSE_TIME('01:00 Pm', 'hh:mm a')": "13:00",
    "PARSE_TIME('01:00', 'hh:mm')":
      "PARSE_TIME failed: The pattern contains h or K, so it also needs the letter a for AM or PM. For hours from 0 to 23 use HH.",
    "PARSE_TIME('24:00', 'HH:mm')": "00:00",
    "PARSE_TIME('24:01', 'HH:mm')": "PARSE_TIME failed: The time of day must not be later than 24:00.",
  });
});

test("timestamp functions convert between time zones", () => {
  check({
    "TIMESTAMPTOSTRING(1526075913000, 'yyyy-MM-dd HH:mm:ss zzz', 'America/Los_Angeles')": "2018-05-11 14:58:33 PDT",
    "TIMESTAMPTOSTRING(1526075913000, 'HH:mm z', 'Europe/London')": "22:58 BST",
    "FORMAT_TIMESTAMP(FROM_UNIXTIME(1526075913000), 'yyyy-MM-dd HH:mm:ss')": "2018-05-11 21:58:33",
    "FORMAT_TIMESTAMP(FROM_UNIXTIME(0), 'HH:mm z', 'PDT')": "16:00 PST",
    "FORMAT_TIMESTAMP(FROM_UNIXTIME(0), 'HH', 'Nowhere')":
      "FORMAT_TIMESTAMP failed: Unknown time zone 'Nowhere'. Use for example Europe/London or +02:00.",
    "STRINGTOTIMESTAMP('2020-05-11T21:58:33z', 'yyyy-MM-dd''T''HH:mm:ssX')": "1589234313000",
    "STRINGTOTIMESTAMP('2019-08-27T13:31:09.2+0000', 'yyyy-MM-dd''T''HH:mm:ss.SX')": "1566912669200",
    "PARSE_TIMESTAMP('2018-05-11 21:58 PST', 'yyyy-MM-dd HH:mm zzz')": "2018-05-12T04:58:00.000",
    "PARSE_TIMESTAMP('2018-05-11 21:58', 'yyyy-MM-dd HH:mm', '+0200')": "2018-05-11T19:58:00.000",
    "PARSE_TIMESTAMP('2018', 'yyyy[-MM]')": "2018-01-01T00:00:00.000",
    "CONVERT_TZ(FROM_UNIXTIME(100), '+0200', '+0500')": "1970-01-01T03:00:00.100",
    "CONVERT_TZ(CAST('2020-05-11T12:00' AS TIMESTAMP), 'America/Los_Angeles', 'Europe/London')":
      "2020-05-11T20:00:00.000",
  });
});

test("time intervals are added to and subtracted from dates, times and timestamps", () => {
  check({
    "DATEADD(DAYS, 10, FROM_DAYS(10))": "1970-01-21",
    "DATESUB(HOURS, 1, FROM_DAYS(1))": "1970-01-01",
    "TIMEADD(MINUTES, 90, CAST('23:00' AS TIME))": "00:30",
    "TIMESUB(MILLISECONDS, 10, CAST('00:00' AS TIME))": "23:59:59.990",
    "TIMESTAMPADD(SECONDS, -5, FROM_UNIXTIME(0))": "1969-12-31T23:59:55.000",
    "TIMESTAMPSUB(DAY, CAST(NULL AS INT), FROM_UNIXTIME(0))": "NULL",
    "UNIX_DATE(FROM_DAYS(7)) + UNIX_TIMESTAMP(FROM_UNIXTIME(5))": "12",
    "UNIX_TIMESTAMP() / 86400000 = UNIX_DATE()": "true",
  });
});

test("a text whose fields contradict each other is not parsed", () => {
  for (const [call, letter] of [
    ["PARSE_TIMESTAMP('2021-03-17 08:06:05', 'yyyy-MM-dd HH:MM:ss')", "M"],
    ["PARSE_TIMESTAMP('2021-03-17 08:06', 'yyyy-mm-dd HH:mm')", "m"],
    ["PARSE_TIMESTAMP('2021-03-17', 'yyyy-MM-DD')", "M"],
    ["PARSE_TIMESTAMP('2021-03-17 Apr', 'yyyy-MM-dd LLL')", "L"],
    ["PARSE_TIMESTAMP('2021-03-17 Apr', 'yyyy-MM-dd[ MMM]')", "M"],
    ["STRINGTODATE('2021-17 18', 'yyyy-DD dd')", "d"],
    ["STRINGTODATE('0044 BC', 'uuuu G')", "G"],
    ["PARSE_DATE('2021-03-17', 'yyyy-MM-DD')", "M"],
    ["PARSE_DATE('2021-03-11', 'yyyy-MM-MM')", "M"],
    ["PARSE_TIME('01:06 PM', 'HH:mm a')", "a"],
    ["PARSE_TIME('08:06:05.123', 'HH:mm:SS.SSS')", "S"],
  ] as const)
    assert.match(evaluateSql(call), new RegExp(`failed: .* letter ${letter} contradicts`), call);
  check({
    "PARSE_TIMESTAMP('2021-03-17 076 Mar 13:06 PM', 'yyyy-MM-dd DDD MMM HH:mm a')": "2021-03-17T13:06:00.000",
    "PARSE_TIMESTAMP('2021-03-17 24:00 AM', 'yyyy-MM-dd HH:mm a')": "2021-03-18T00:00:00.000",
    "PARSE_DATE('2021-03-17 076', 'yyyy-MM-dd DDD')": "2021-03-17",
    "PARSE_TIME('PM', 'a')": "12:00",
  });
});

test("an offset in the text overrides its zone, and a zone name resolves an ambiguous hour", () => {
  for (const [zone, pattern, time] of [
    ["-08:00 America/Los_Angeles", "XXX VV", "07T09:30"],
    ["+0800 CST", "Z z", "06T17:30"],
    ["PST", "z", "07T09:30"],
    ["Pacific Standard Time", "zzzz", "07T09:30"],
    ["PDT", "z", "07T08:30"],
    ["GMT+01:00", "z", "07T00:30"],
    ["UTC+01:00", "VV", "07T00:30"],
    ["GMT+01:00", "zXXX", "07T00:30"],
  ])
    check({ [`PARSE_TIMESTAMP('2021-11-07 01:30 ${zone}', 'yyyy-MM-dd HH:mm ${pattern}')`]: `2021-11-${time}:00.000` });
});

test("time zones have summer time in all future years", () => {
  for (const year of [2498, 2499, 2500, 2600, 9999])
    check({
      [`PARSE_TIMESTAMP('${year}-07-01 12', 'yyyy-MM-dd HH', 'Europe/Paris')`]: `${year}-07-01T10:00:00.000`,
      [`FORMAT_TIMESTAMP('${year}-07-01T10:00:00', 'HH z', 'Europe/Paris') = '12 CEST'`]: "true",
      [`FORMAT_TIMESTAMP('${year}-12-31T10:00:00', 'HH', 'Australia/Sydney') = '21'`]: "true",
    });
});

test("GMT has the offset 0 in all years", () => {
  check({ "PARSE_TIMESTAMP('1900-01-01 00:00 GMT', 'yyyy-MM-dd HH:mm z')": "1900-01-01T00:00:00.000" });
});

test("an ambiguous zone abbreviation means the zone of the argument if that has it, and is reported otherwise", () => {
  for (const [name, zone, utcTime, isReported] of [
    ["IST", "UTC", "06:30", true],
    ["ist", "Europe/Dublin", "11:00", false],
    ["IST", "Asia/Calcutta", "06:30", false],
    ["BST", "Europe/Paris", "11:00", true],
    ["BST", "Europe/London", "11:00", false],
    ["IDT", "UT", "09:00", true],
    ["Irish Standard Time", "UTC", "11:00", false],
    ["", "IST", "06:30", true],
    ["WEST", "UTC", "11:00", false],
  ] as const) {
    takeValueLosses();
    const ms = new TimePattern("yyyy-MM-dd HH:mm[ z]").readTimestamp(`1995-07-01 12:00 ${name}`.trim(), zone);
    const found = [new TimePattern("HH:mm").writeTimestamp(ms), takeValueLosses().length > 0];
    assert.deepEqual(found, [utcTime, isReported], `${name} in ${zone}`);
  }
});

test("PARSE_DATE adds a century only to a year of up to two digits", () => {
  check({ "PARSE_DATE('0021-03-05', 'y-MM-dd')": "0021-03-05", "PARSE_DATE('21-03-05', 'uu-MM-dd')": "2021-03-05" });
});

test("PARSE_DATE takes no field from an optional section that does not match, and reports the remaining text", () => {
  check({
    "PARSE_DATE('05.03.2021', '[yyyy-MM-dd][dd.MM.yyyy]')": "2021-03-05",
    "PARSE_DATE('2021-3-15', '[yyyy-M-d][d.M.yyyy]')": "2021-03-15",
    "PARSE_DATE('05.03.2021', '[dd.MM.yy][dd.MM.yyyy]')": "2021-03-05",
    "PARSE_DATE('202103', 'yyyy[MM[dd]]')": "2021-03-01",
    "PARSE_DATE('05.03.2021', '[yyyy-MM-dd]')":
      "PARSE_DATE failed: '05.03.2021' does not match the pattern '[yyyy-MM-dd]'.",
  });
  takeValueLosses();
  new TimePattern("yyyy[-MM-dd]").readLenientDate("2021/03/05");
  assert.deepEqual(takeValueLosses(), ["'/03/05' does not match the pattern 'yyyy[-MM-dd]', so it is ignored."]);
});

test("PARSE_DATE prefers the optional section whose letters have as many digits as the text", () => {
  check({
    "PARSE_DATE('05.03.21', '[dd.MM.yyyy][dd.MM.yy]')": "2021-03-05",
    "PARSE_DATE('20210305', '[yyyyDDD][yyyyMMdd]')": "2021-03-05",
    "PARSE_DATE('2021064', '[yyyyMMdd][yyyyDDD]')": "2021-03-05",
    "PARSE_DATE('20210305', 'yyyy[MM][dd]')": "2021-03-05",
    "PARSE_DATE('5.3.21', '[dd.MM.yyyy][dd.MM.yy]')": "2021-03-05",
    "PARSE_DATE('05.03.21 10:00', '[dd.MM.yyyy][dd.MM.yy]')": "2021-03-05",
  });
});

test("PARSE_DATE ignores the text after a complete date in an optional section without a report", () => {
  for (const [text, pattern, date] of [
    ["2021-03-05 10:00", "[yyyy-MM-dd][dd.MM.yyyy]", "2021-03-05"],
    ["0001-01-01T00:00:00", "[yyyy-MM-dd][dd.MM.yyyy]", "0001-01-01"],
    ["2021-064 10:00", "[yyyy-MM-dd][yyyy-DDD]", "2021-03-05"],
    ["2021-03-05 10:00", "[yyyy-DDD][yyyy-MM-dd]", "2021-03-05"],
    ["2021-03-05 10:00", "[yyyy-MM-dd][yyyy]", "2021-03-05"],
    ["2021-03-05", "yyyy[-MM]", "2021-03-01"],
    ["2021-03 ", "yyyy-MM[-dd]", "2021-03-01"],
  ] as const) {
    takeValueLosses();
    const days = new TimePattern(pattern).readLenientDate(text);
    assert.deepEqual([new TimePattern("yyyy-MM-dd").writeDate(days), takeValueLosses()], [date, []], text);
  }
});

test("WET and WEST have their own offset in the years in which their zones differed", () => {
  check({
    "PARSE_TIMESTAMP('1940-01-01 12:00 WET', 'yyyy-MM-dd HH:mm z')": "1940-01-01T12:00:00.000",
    "PARSE_TIMESTAMP('1970-01-01 12:00 WET', 'yyyy-MM-dd HH:mm z')": "1970-01-01T12:00:00.000",
    "PARSE_TIMESTAMP('1978-07-01 12:00 WEST', 'yyyy-MM-dd HH:mm z')": "1978-07-01T11:00:00.000",
    "PARSE_TIMESTAMP('1978-07-01 12:00 Western European Summer Time', 'yyyy-MM-dd HH:mm zzzz')":
      "1978-07-01T11:00:00.000",
    "PARSE_TIMESTAMP('1995-07-01 12:00 Europe/Lisbon', 'yyyy-MM-dd HH:mm z')": "1995-07-01T10:00:00.000",
    "FORMAT_TIMESTAMP('1978-07-01T11:00', 'HH:mm VV', 'WEST')": "12:00 Europe/Lisbon",
  });
});

test("a zone name means the zone of the argument if that has the name at that time", () => {
  for (const [text, zone, utcTime] of [
    ["2021-07-01 12:00 MST", "America/Phoenix", "19:00"],
    ["2021-07-01 12:00 Mountain Standard Time", "America/Phoenix", "19:00"],
    ["2021-01-01 12:00 AEST", "Australia/Brisbane", "02:00"],
    ["2021-07-01 12:00 CST", "Asia/Shanghai", "04:00"],
    ["2021-07-01 12:00 GMT", "Europe/London", "12:00"],
    ["2010-01-01 12:00 EST", "America/Cancun", "17:00"],
    ["2021-11-07 01:30 MST", "America/Denver", "08:30"],
    ["2021-07-01 12:00 MST", "UTC", "18:00"],
    ["2021-07-01 12:00 MDT", "unused", "18:00"],
  ] as const)
    check({ [`FORMAT_TIMESTAMP(PARSE_TIMESTAMP('${text}', 'yyyy-MM-dd HH:mm z', '${zone}'), 'HH:mm')`]: utcTime });
});

test("FORMAT_TIMESTAMP names a zone without a name by its offset at that time", () => {
  check({
    "FORMAT_TIMESTAMP('2024-03-20T12:00', 'HH:mm z', 'Africa/Casablanca')": "12:00 GMT",
    "FORMAT_TIMESTAMP('2024-07-20T12:00', 'HH:mm z', 'Africa/Casablanca')": "13:00 GMT+01:00",
  });
});

test("PARSE_TIMESTAMP reads the names that FORMAT_TIMESTAMP prints for the same zone", () => {
  for (const zone of ["Europe/Istanbul", "Asia/Taipei", "America/Santiago", "America/Miquelon", "Asia/Aqtobe"])
    for (const time of ["2021-01-01 12:00", "2021-07-01 12:00"]) {
      const pattern = `'yyyy-MM-dd z HH:mm', '${zone}'`;
      const text = `FORMAT_TIMESTAMP('${time.replace(" ", "T")}', ${pattern})`;
      check({ [`FORMAT_TIMESTAMP(PARSE_TIMESTAMP(${text}, ${pattern}), 'yyyy-MM-dd HH:mm')`]: time });
    }
});

test("PARSE_TIMESTAMP reads a zone id that begins with an abbreviation", () => {
  for (const letters of ["z", "VV"]) {
    const parsed = `PARSE_TIMESTAMP('2021-07-01 12:00 EST5EDT', 'yyyy-MM-dd HH:mm ${letters}')`;
    check({ [`FORMAT_TIMESTAMP(${parsed}, 'HH:mm')`]: "16:00" });
  }
});

test("PARSE_TIMESTAMP reads a zone name that begins with an abbreviation", () => {
  const parsed = "PARSE_TIMESTAMP('2021-07-01 12:00 West Africa Time', 'yyyy-MM-dd HH:mm zzzz')";
  check({ [`FORMAT_TIMESTAMP(${parsed}, 'HH:mm')`]: "11:00" });
});

test("in a repeated hour, the zone name selects an offset of the zone in the argument", () => {
  for (const [name, time] of Object.entries({ EEST: "20:15", EET: "21:15" })) {
    const parsed = `PARSE_TIMESTAMP('2025-10-25 23:15 ${name}', 'yyyy-MM-dd HH:mm z', 'Asia/Beirut')`;
    check({ [`FORMAT_TIMESTAMP(${parsed}, 'HH:mm')`]: time });
  }
});
