/** What errors and warnings say about the program. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { Builder, test as drive, json, nullable, type StepError, text, type ValueType } from "../index.ts";

test("a StepError names the call with its line, keeps the generated step, and prints the record as text", () => {
  const builder = new Builder({ key: text, value: json() });
  builder.stream("scans").mapValues(() => assert.fail("no depot"));
  assert.throws(
    () =>
      drive(builder)
        .topic("scans")
        .send({ key: "p1", value: { kilos: 2 } }),
    (error: StepError) => {
      assert.equal(error.message, "mapValues (messages.test.ts:9) failed at offset 0 of scans-0: no depot");
      assert.equal(error.step, "KSTREAM-MAPVALUES-0000000001");
      assert.equal(String(error.record?.key), "p1");
      assert.match(inspect(error), /key: 'p1', value: '{"kilos":2}'/);
      assert.doesNotMatch(inspect(error), /Buffer/);
      return true;
    },
  );
});

/** Returns what a later step gets from a repartition topic or a store. */
function readBack(place: "topic" | "store", at: unknown, value: ValueType<unknown> = json()): unknown {
  const builder = new Builder({ key: text, value });
  const scans = builder.stream("scans", { value: text }).mapValues(() => ({ at }));
  let read: unknown;
  if (place === "topic") scans.repartition({ name: "all" }).mapValues((scan) => (read = scan));
  else scans.groupByKey().reduce((stored) => (read = stored), { store: "latest" });
  const driver = drive(builder);
  for (const key of ["a", "a"]) driver.topic("scans").send({ key, value: "" });
  return Object(read).at;
}

for (const place of ["topic", "store"] as const) {
  test(`a ${place} of json() refuses a value that would come back with another type`, () => {
    assert.throws(() => readBack(place, new Date(0)), /at is a Date, which would come back as a string; use/);
    assert.throws(() => readBack(place, Buffer.of(1)), /at is bytes/);
    assert.throws(() => readBack(place, Float32Array.of(1)), /at is a typed array/);
    assert.throws(() => readBack(place, 5n, nullable(json())), /at is a bigint below 2\^53/);
    assert.throws(() => readBack(place, Number.NaN), /at is NaN/);
  });

  test(`a ${place} returns large numbers and bigints, and a Date that its type revives`, () => {
    for (const at of [2 ** 60, 2n ** 60n + 1n, new Date(0).toISOString()]) assert.equal(readBack(place, at), at);
    const decode = (bytes: Buffer): unknown =>
      JSON.parse(String(bytes), (_, part) => (typeof part === "string" ? new Date(part) : part));
    assert.deepEqual(readBack(place, new Date(0), { encode: JSON.stringify, decode }), new Date(0));
  });
}
