/** Timestamps of the application become whole milliseconds before they count as stream time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { Builder, test as testDriver } from "../index.ts";

const texts = { key: text, value: text };

test("a streams record's fractional timestamp is rounded down, and an infinite timestamp is an error", () => {
  const builder = new Builder(texts);
  builder
    .stream<string, string>("in", { timestamp: ({ value }) => Number(value) })
    .processValues<string>(() => ({
      process: ({ timestamp }, { forward, streamTimeMs }) =>
        forward({ value: `${streamTimeMs}`, timestamp: timestamp + 1.9 }),
    }))
    .to("out");
  const driver = testDriver(builder);
  const send = (value: string): void => driver.topic("in").send({ key: "a", value });
  assert.throws(() => send("Infinity"), /at offset 0 of in-0: the timestamp is Infinity/);
  for (const value of ["-1", "no time", "1700000000000.75"]) send(value);
  assert.deepEqual(
    driver.read("out").map(({ value, timestamp }) => [value, timestamp]),
    [["1700000000000", 1_700_000_000_001]],
  );
});
