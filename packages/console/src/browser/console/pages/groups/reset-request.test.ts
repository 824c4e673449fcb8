/** Every kind of offset reset, as input for the server and as a command. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type OffsetResetMode, parseOffsetResetRequest } from "./reset-request.ts";

const nowMs = Date.parse("2026-12-31T12:00:00Z");
const of = (way: OffsetResetMode, value = "", selection = "") =>
  parseOffsetResetRequest("billing", { way, value, selection }, nowMs);

test("the offset reset form builds the request and the equivalent CLI command for each kind of reset", () => {
  const expected: [OffsetResetMode, string, unknown, string][] = [
    ["earliest", "", { to: "earliest" }, "--to-earliest"],
    ["latest", "", { to: "latest" }, "--to-latest"],
    ["current", "", { to: "current" }, "--to-current"],
    ["offset", " 7 ", { offset: 7 }, "--to-offset 7"],
    ["shift", "-3", { shiftBy: -3 }, "--shift-by -3"],
    ["time", "2026-12-31T11:00Z", { time: nowMs - 3_600_000 }, "--to-datetime 2026-12-31T11:00:00.000Z"],
    ["duration", "90m", { time: nowMs - 5_400_000 }, "--by-duration PT90M"],
    ["duration", "2 hours", { time: nowMs - 7_200_000 }, "--by-duration PT2H"],
    ["duration", "7d", { time: nowMs - 604_800_000 }, "--by-duration P7D"],
  ];
  for (const [way, value, goal, words] of expected) {
    const requested = of(way, value);
    assert(typeof requested !== "string", `${requested}`);
    assert.deepEqual(requested.goal, goal);
    assert.equal(requested.command.join(" "), `groups reset-offsets billing --all-topics ${words} --execute`);
  }
});

test("the offset reset form selects topics and partitions with the command line's syntax", () => {
  const requested = of("earliest", "", "orders paid:0,2");
  assert(typeof requested !== "string");
  assert.deepEqual(requested.topics, [{ name: "orders" }, { name: "paid", partitions: [0, 2] }]);
  assert.match(requested.command.join(" "), /--topic orders --topic paid:0,2 --to-earliest/);
});

test("the offset reset form accepts the CSV that the reset command exports", () => {
  const requested = of("list", '"orders",0,5\npaid,1,7\n');
  assert(typeof requested !== "string");
  const offsets = [
    { topic: "orders", partition: 0, offset: 5 },
    { topic: "paid", partition: 1, offset: 7 },
  ];
  assert.deepEqual(requested.goal, { offsets });
  assert.equal(requested.command.join(" "), "groups reset-offsets billing --from-file /dev/stdin --execute");
});

test("the offset reset form reports missing and invalid input", () => {
  assert.match(String(of("offset", "-1")), /Enter an offset/);
  assert.match(String(of("shift", "")), /number of records/);
  assert.match(String(of("time", "soon")), /date/);
  assert.match(String(of("duration", "2")), /Enter a duration/);
  assert.match(String(of("list", "orders,0")), /topic,partition,offset/);
  assert.match(String(of("earliest", "", "orders:x")), /names no topic/);
});
