/** Amounts as users write them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseDurationMs, parseSettingValue, parseSizeInBytes } from "./amounts.ts";

test("the console parses durations and sizes only if they have a unit", () => {
  const day = 86_400_000;
  const durations = [
    "14d",
    "3 days",
    "1 day",
    "90 min",
    "1h 30m",
    "1 hour and 30 minutes",
    "2 Weeks",
    "1.5 h",
    "40 ms",
  ];
  assert.deepEqual(durations.map(parseDurationMs), [
    ...[14 * day, 3 * day, day, 5_400_000, 5_400_000],
    ...[5_400_000, 14 * day, 5_400_000, 40],
  ]);
  const sizes = ["1 GB", "512MB", "10k", "1.5 KiB", "100 bytes"];
  assert.deepEqual(sizes.map(parseSizeInBytes), [1024 ** 3, 512 * 1024 ** 2, 10_240, 1536, 100]);
  for (const wrong of ["", "5", "-1", "soon", "3 dogs", "d", "1 GB"])
    assert.equal(parseDurationMs(wrong), undefined, wrong);
  for (const wrong of ["", "5", "3 days", "GB"]) assert.equal(parseSizeInBytes(wrong), undefined, wrong);
});

test("a config value with a unit is converted to the config's unit, and other text is unchanged", () => {
  assert.equal(parseSettingValue("retention.ms", "14d"), "1209600000");
  assert.equal(parseSettingValue("log.retention.hours", "3 days"), "72");
  assert.equal(parseSettingValue("log.retention.hours", "90 min"), "90 min");
  assert.equal(parseSettingValue("segment.bytes", "1 GB"), "1073741824");
  assert.equal(parseSettingValue("retention.bytes", "no limit"), "-1");
  assert.equal(parseSettingValue("leader.replication.throttled.rate", "10 MB"), "10485760");
  assert.equal(parseSettingValue("retention.ms", "604800000"), "604800000");
  assert.equal(parseSettingValue("cleanup.policy", "compact"), "compact");
});
