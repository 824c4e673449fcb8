/** The due times of cron expressions, at changes of daylight saving time too. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatDueTime, parseDueTimes } from "./due-times.ts";

async function dueTimes(cron: string, timeZone: string, from: string, count: number): Promise<string[]> {
  let timeMs = Date.parse(from);
  const times = await parseDueTimes("the job", cron, timeZone, timeMs);
  return Array.from({ length: count }, () => {
    const before = timeMs;
    timeMs = times.after(timeMs);
    assert.deepEqual([times.upTo(timeMs), times.upTo(timeMs + 999)], [timeMs, timeMs]);
    assert((times.upTo(timeMs - 1) ?? 0) <= before);
    return formatDueTime(timeMs).slice(5, 16);
  });
}

test("a fixed time runs once on the days when the clocks change", async () => {
  const spring = await dueTimes("30 2 * * *", "Europe/Oslo", "2027-03-27T00:00Z", 3);
  assert.deepEqual(spring, ["03-27T01:30", "03-28T01:00", "03-29T00:30"]);
  const autumn = await dueTimes("30 2,14 * * *", "Europe/Oslo", "2027-10-30T20:00Z", 3);
  assert.deepEqual(autumn, ["10-31T00:30", "10-31T13:30", "11-01T01:30"]);
});

test("an interval keeps its distance while the clocks change", async () => {
  const spring = await dueTimes("30 * * * *", "Europe/Oslo", "2027-03-28T00:00Z", 3);
  assert.deepEqual(spring, ["03-28T00:30", "03-28T01:30", "03-28T02:30"]);
  const autumn = await dueTimes("30 * * * *", "Europe/Oslo", "2027-10-31T00:00Z", 3);
  assert.deepEqual(autumn, ["10-31T00:30", "10-31T01:30", "10-31T02:30"]);
});

test("a step from a number continues to the end of its field", async () => {
  for (const [short, long] of [
    ["0/5 * * * *", "0-59/5 * * * *"],
    ["7/20 3/6 * * *", "7-59/20 3-23/6 * * *"],
    ["0 0 2/10 2/3 *", "0 0 2-31/10 2-12/3 *"],
    ["0 0 * * 1/2", "0 0 * * 1-6/2"],
  ] as const)
    assert.deepEqual(
      await dueTimes(short, "UTC", "2027-01-01T00:00Z", 14),
      await dueTimes(long, "UTC", "2027-01-01T00:00Z", 14),
      short,
    );
});

test("an expression or a time zone that gives no times is refused with its reason", async () => {
  for (const [cron, timeZone, reason] of [
    ["0 3 * *", "UTC", /invalid expression "0 3 \* \*"/],
    ["0 25 * * *", "UTC", /invalid expression/],
    ["0 3 30 2 *", "UTC", /is never due/],
    ["2030-01-01T03:00:00", "UTC", /expected an expression such as/],
    ["0 3 * * *", "Europe/Olso", /unknown time zone "Europe\/Olso"/],
  ] as const)
    await assert.rejects(parseDueTimes("the job", cron, timeZone, 0), { code: "BAD_OPTION", message: reason });
});
